//! What others did with the messages of a view: their reactions and votes, and the
//! replies in threads.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use folkmoot_wire::proto::{self, Kind, MessageReactions, OwnReactions};

use super::messages::{Message, Messages};

/// Messages whose reactions and votes the local store keeps.
const KEPT: usize = 100;

/// The members who reacted to a message with one emoji.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reaction {
    /// The emoji.
    pub emoji: String,
    /// The number of members.
    pub count: u64,
    /// Whether this user is one of them.
    pub own: bool,
}

/// A request for the responses to messages.
#[derive(Debug)]
pub(crate) struct Asked {
    pub(crate) seqs: RangeInclusive<u64>,
    /// The [`Messages::moment`] at which the view sent it.
    pub(crate) since: u64,
}

/// What the edge told about one message.
#[derive(Debug, Default)]
pub(super) struct Told {
    reactions: MessageReactions,
    own: OwnReactions,
    /// The moments at which `reactions` and `own` arrived.
    reactions_moment: u64,
    own_moment: u64,
    /// The replies in its thread up to the entry `counted_to`.
    replies: u64,
    last_reply: u64,
    counted_to: u64,
}

impl Told {
    /// An answer can be older than a push before it, so the higher change wins.
    fn update(&mut self, news: &proto::MessageResponses, moment: u64) {
        if let Some(reactions) = &news.reactions
            && reactions.change >= self.reactions.change
        {
            self.reactions.clone_from(reactions);
            self.reactions_moment = moment;
        }
        if let Some(own) = &news.own
            && own.change >= self.own.change
        {
            self.own.clone_from(own);
            self.own_moment = moment;
        }
    }

    /// Forgets what an answer leaves out, unless it arrived after the request.
    /// A restored backup can lack reactions that the view has.
    fn forget_omitted(&mut self, answer: Option<&proto::MessageResponses>, since: u64) {
        if self.reactions_moment <= since && answer.is_none_or(|answer| answer.reactions.is_none())
        {
            self.reactions = MessageReactions::default();
        }
        if self.own_moment <= since && answer.is_none_or(|answer| answer.own.is_none()) {
            self.own = OwnReactions::default();
        }
    }

    fn reactions(&self) -> Vec<Reaction> {
        let counts = self.reactions.counts.iter();
        let reaction = |count: &proto::ReactionCount| Reaction {
            emoji: count.emoji.clone(),
            count: count.count,
            own: self.own.emoji.contains(&count.emoji),
        };
        counts.map(reaction).collect()
    }
}

impl Messages {
    /// Adds changed reactions. Returns the messages that look different now.
    pub(crate) fn react(&mut self, news: &proto::Responses) -> Vec<u64> {
        self.moment += 1;
        for message in &news.messages {
            if message.seq >= self.first() {
                self.told
                    .entry(message.seq)
                    .or_default()
                    .update(message, self.moment);
            }
        }
        let changed = news.messages.iter().map(|message| message.seq);
        changed.filter(|seq| self.refresh(*seq)).collect()
    }

    /// The reactions and votes of the newest messages, for the local store.
    pub(crate) fn newest_responses(&self) -> proto::Responses {
        let has_any = |(_, told): &(&u64, &Told)| told.reactions.change > 0;
        let newest = self.told.iter().rev().filter(has_any).take(KEPT);
        let message = |(seq, told): (&u64, &Told)| proto::MessageResponses {
            seq: *seq,
            reactions: Some(told.reactions.clone()),
            own: Some(told.own.clone()),
            ..proto::MessageResponses::default()
        };
        proto::Responses {
            messages: newest.map(message).collect(),
            ..proto::Responses::default()
        }
    }

    /// Adds the answer for the messages in `asked`. Returns the messages that
    /// look different now.
    pub(crate) fn answer(&mut self, asked: &Asked, answer: &proto::Responses) -> Vec<u64> {
        self.moment += 1;
        let threads = answer.messages.iter().map(|message| (message.seq, message));
        let threads: BTreeMap<u64, _> = threads.collect();
        let all = self.all().iter().map(Message::seq);
        // An answer can arrive before its messages.
        let all = all.chain(threads.keys().chain(self.told.keys()).copied());
        let all = all.filter(|seq| asked.seqs.contains(seq) && *seq >= self.first());
        let all: BTreeSet<u64> = all.collect();
        for seq in &all {
            let told = self.told.entry(*seq).or_default();
            let thread = threads.get(seq);
            if let Some(message) = thread {
                told.update(message, self.moment);
            }
            told.forget_omitted(thread.copied(), asked.since);
            told.counted_to = answer.counted_to;
            told.replies = thread.map_or(0, |message| message.replies);
            told.last_reply = thread.map_or(0, |message| message.last_reply);
        }
        // Most messages have no responses, and a refresh looks at all later messages.
        let roots: BTreeSet<u64> = self.all().iter().filter_map(Message::thread).collect();
        let had = |message: &Message| message.replies > 0 || !message.reactions.is_empty();
        let mut changed = Vec::from_iter(all);
        changed.retain(|seq| {
            let may_change =
                roots.contains(seq) || threads.contains_key(seq) || self.get(*seq).is_some_and(had);
            may_change && self.refresh(*seq)
        });
        changed
    }

    /// Updates the reactions and replies of a message. Returns whether it looks
    /// different now.
    pub(super) fn refresh(&mut self, seq: u64) -> bool {
        let Some(at) = self.place(seq) else {
            return false;
        };
        let none = Told::default();
        let told = self.told.get(&seq).unwrap_or(&none);
        let (mut replies, mut last) = (told.replies, told.last_reply);
        if self.get(last).is_some_and(|reply| reply.recalled) {
            last = 0;
        }
        for message in self.all().iter().skip(at + 1) {
            let is_reply = matches!(message.entry.kind(), Kind::Message | Kind::Action);
            if message.thread() != Some(seq) || !is_reply {
                continue;
            }
            let is_counted = message.seq() <= told.counted_to;
            if message.recalled {
                let recall = self.recall_of(message.seq());
                let was_counted = is_counted && recall.is_some_and(|by| by > told.counted_to);
                replies = replies.saturating_sub(u64::from(was_counted));
            } else {
                replies += u64::from(!is_counted);
                last = last.max(message.seq());
            }
        }
        let reactions = match self.all()[at].recalled {
            true => Vec::new(),
            false => told.reactions(),
        };
        let mut poll = self.all()[at].poll.clone();
        if let (Some(poll), Some(votes)) = (&mut poll, &told.reactions.poll) {
            poll.count(votes, &told.own.choices);
        }
        let mut packet = self.all()[at].packet.clone();
        if let (Some(packet), Some(value)) = (&mut packet, &told.reactions.packet) {
            packet.update(value, told.own.share_cents);
        }
        let last_reply = Some(last).filter(|_| replies > 0);
        let message = &mut self.messages[at];
        let is_new = message.reactions != reactions
            || message.poll != poll
            || message.packet != packet
            || (message.replies, message.last_reply) != (replies, last_reply);
        message.reactions = reactions;
        message.poll = poll;
        message.packet = packet;
        (message.replies, message.last_reply) = (replies, last_reply);
        is_new
    }
}
