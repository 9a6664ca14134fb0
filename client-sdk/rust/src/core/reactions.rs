//! The reactions and the number of replies of one message.

use folkmoot_wire::proto::{self, MessageReactions, OwnReactions};

use crate::entry::Entry;

/// Opens the responses to a message of an encrypted conversation.
pub(crate) trait ResponseKeys: std::fmt::Debug + Send + Sync {
    fn open_reaction(&self, message: &Entry, encrypted: &str) -> Option<String>;

    /// The option of the poll for each position that nodes count. Empty without a poll or its key.
    fn poll_order(&self, message: &Entry) -> Vec<u32>;
}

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

/// What the edge told about one message.
#[derive(Debug, Default)]
pub(super) struct KnownResponses {
    pub(super) reactions: MessageReactions,
    pub(super) own: OwnReactions,
    /// The moments at which `reactions` and `own` arrived.
    reactions_moment: u64,
    own_moment: u64,
    /// The replies in its thread up to the entry `counted_to`.
    pub(super) replies: u64,
    pub(super) last_reply: u64,
    pub(super) counted_to: u64,
}

impl KnownResponses {
    /// An answer can be older than a push before it, so the higher change wins.
    pub(super) fn update(&mut self, news: &proto::MessageResponses, moment: u64) {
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
    pub(super) fn forget_omitted(&mut self, answer: Option<&proto::MessageResponses>, since: u64) {
        if self.reactions_moment <= since && answer.is_none_or(|answer| answer.reactions.is_none())
        {
            self.reactions = MessageReactions::default();
        }
        if self.own_moment <= since && answer.is_none_or(|answer| answer.own.is_none()) {
            self.own = OwnReactions::default();
        }
    }

    pub(super) fn reactions(&self) -> Vec<Reaction> {
        let counts = self.reactions.counts.iter();
        let reaction = |count: &proto::ReactionCount| Reaction {
            emoji: count.emoji.clone(),
            count: count.count,
            own: self.own.emoji.contains(&count.emoji),
        };
        counts.map(reaction).collect()
    }
}
