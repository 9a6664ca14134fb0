//! The reactions and the number of replies of one message.

use folkmoot_wire::proto::{self, MessageReactions, OwnReactions};

use crate::entry::Entry;

/// Decrypts the reactions and votes on a message in an encrypted conversation.
pub(crate) trait ResponseKeys: std::fmt::Debug + Send + Sync {
    fn open_reaction(&self, message: &Entry, encrypted: &str) -> Option<String>;

    /// Returns the poll's option for each position in the nodes' vote counts. Empty if the message
    /// has no poll, or its key is missing.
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
    /// Whether this user reacted with the emoji.
    pub own: bool,
}

/// The reactions, votes and reply counts that the edge has reported for one message.
#[derive(Debug, Default)]
pub(super) struct KnownResponses {
    pub(super) reactions: MessageReactions,
    pub(super) own: OwnReactions,
    /// The values of the view's counter `Messages::moment` when `reactions` and `own` arrived.
    reactions_moment: u64,
    own_moment: u64,
    /// The number of replies in the message's thread, up to the entry `counted_to`.
    pub(super) replies: u64,
    pub(super) last_reply: u64,
    pub(super) counted_to: u64,
}

impl KnownResponses {
    /// Merges reported reactions. A response can be older than a push that arrived before it, so
    /// the higher `change` number wins.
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

    /// Clears the reactions that `answer` omits, unless they arrived after `since`, the value of
    /// `Messages::moment` when the request was sent. A cluster restored from a backup can lack
    /// reactions that the view has.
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
