//! What others did with the messages of a view: their reactions and votes, and the
//! replies in threads.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use folkmoot_wire::proto::{self, Kind};

use super::call_summary::CallSummary;
use super::messages::{Message, Messages};
use super::reactions::KnownResponses;

/// Maximum number of messages whose reactions and votes the local store keeps.
const KEPT: usize = 100;

/// A pending request for the reactions, votes and reply counts of a range of messages.
#[derive(Debug)]
pub(crate) struct Asked {
    pub(crate) seqs: RangeInclusive<u64>,
    /// The [`Messages::moment`] at which the view sent the request.
    pub(crate) since: u64,
}

impl Messages {
    /// Applies changed reactions. Returns the seqs of the messages that look different now.
    pub(crate) fn react(&mut self, news: &proto::Responses) -> Vec<u64> {
        self.moment += 1;
        for message in &news.messages {
            if message.seq >= self.first() {
                self.responses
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
        let has_any = |(_, known): &(&u64, &KnownResponses)| known.reactions.change > 0;
        let newest = self.responses.iter().rev().filter(has_any).take(KEPT);
        let message = |(seq, known): (&u64, &KnownResponses)| proto::MessageResponses {
            seq: *seq,
            reactions: Some(known.reactions.clone()),
            own: Some(known.own.clone()),
            ..proto::MessageResponses::default()
        };
        proto::Responses {
            messages: newest.map(message).collect(),
            ..proto::Responses::default()
        }
    }

    /// Applies the edge's response to the request `asked`. Returns the seqs of the messages that
    /// look different now.
    pub(crate) fn answer(&mut self, asked: &Asked, answer: &proto::Responses) -> Vec<u64> {
        self.moment += 1;
        let threads = answer.messages.iter().map(|message| (message.seq, message));
        let threads: BTreeMap<u64, _> = threads.collect();
        let all = self.all().iter().map(Message::seq);
        // The response can arrive before the messages that it is about.
        let all = all.chain(threads.keys().chain(self.responses.keys()).copied());
        let all = all.filter(|seq| asked.seqs.contains(seq) && *seq >= self.first());
        let all: BTreeSet<u64> = all.collect();
        let mut had_responses = BTreeSet::new();
        for seq in &all {
            let known = self.responses.entry(*seq).or_default();
            if known.replies > 0 || known.reactions.change > 0 || known.own.change > 0 {
                had_responses.insert(*seq);
            }
            let thread = threads.get(seq);
            if let Some(message) = thread {
                known.update(message, self.moment);
            }
            known.forget_omitted(thread.copied(), asked.since);
            known.counted_to = answer.counted_to;
            known.replies = thread.map_or(0, |message| message.replies);
            known.last_reply = thread.map_or(0, |message| message.last_reply);
        }
        // Refresh only messages that may have changed: most have no responses, and each refresh
        // scans all later messages.
        let roots: BTreeSet<u64> = self.all().iter().filter_map(Message::thread).collect();
        let mut changed = Vec::from_iter(all);
        changed.retain(|seq| {
            let may_change =
                roots.contains(seq) || threads.contains_key(seq) || had_responses.contains(seq);
            may_change && self.refresh(*seq)
        });
        changed
    }

    /// Recomputes a message's reactions, reply count, poll, red packet and call. Returns whether
    /// the message looks different now.
    pub(super) fn refresh(&mut self, seq: u64) -> bool {
        let Some(at) = self.place(seq) else {
            return false;
        };
        let none = KnownResponses::default();
        let known = self.responses.get(&seq).unwrap_or(&none);
        let (mut replies, mut last) = (known.replies, known.last_reply);
        if self.get(last).is_some_and(|reply| reply.recalled) {
            last = 0;
        }
        for message in self.all().iter().skip(at + 1) {
            let is_reply = matches!(message.entry.kind(), Kind::Message | Kind::Action);
            if message.thread() != Some(seq) || !is_reply {
                continue;
            }
            let is_counted = message.seq() <= known.counted_to;
            if message.recalled {
                let recall = self.recall_of(message.seq());
                let was_counted = is_counted && recall.is_some_and(|by| by > known.counted_to);
                replies = replies.saturating_sub(u64::from(was_counted));
            } else {
                replies += u64::from(!is_counted);
                last = last.max(message.seq());
            }
        }
        let mut reactions = match self.all()[at].recalled {
            true => Vec::new(),
            false => known.reactions(),
        };
        let entry = &self.all()[at].entry;
        if let Some(keys) = &self.keys {
            reactions.retain_mut(|reaction| {
                reaction.emoji = keys
                    .open_reaction(entry, &reaction.emoji)
                    .unwrap_or_default();
                !reaction.emoji.is_empty()
            });
        }
        let mut poll = self.all()[at].poll.clone();
        if let (Some(poll), Some(votes)) = (&mut poll, &known.reactions.poll) {
            match &self.keys {
                Some(keys) => {
                    poll.count_shuffled(votes, &known.own.choices, &keys.poll_order(entry))
                }
                None => poll.count(votes, &known.own.choices),
            }
        }
        let mut packet = self.all()[at].packet.clone();
        if let (Some(packet), Some(value)) = (&mut packet, &known.reactions.packet) {
            packet.update(value, known.own.share_cents);
        }
        let call = self.all()[at].call.map(|_| {
            CallSummary::from_state(
                known.reactions.call.unwrap_or_default(),
                known.own.ring_answer(),
            )
        });
        let last_reply = (replies > 0).then_some(last);
        let message = &mut self.messages[at];
        let is_new = message.reactions != reactions
            || message.poll != poll
            || message.packet != packet
            || message.call != call
            || (message.replies, message.last_reply) != (replies, last_reply);
        message.reactions = reactions;
        message.poll = poll;
        message.packet = packet;
        message.call = call;
        (message.replies, message.last_reply) = (replies, last_reply);
        is_new
    }
}
