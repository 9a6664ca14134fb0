//! What edges and the homes of users tell each other about presence. `folkmoot_actions::presence`
//! has both sides. An *edge* is a node that serves clients. A user's *home* is the leader of the
//! user's shard.

use folkmoot_wire::{GroupId, ShardId, UserId};

/// The presence of a user. The default is the presence of an unknown user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Presence {
    /// Whether an edge has a session of the user.
    pub online: bool,
    /// The group in which the user is typing.
    pub typing: Option<GroupId>,
    /// Whether several edges have sessions of the user. Only those edges are told when this flag
    /// changes.
    pub several: bool,
}

/// Tells a user's other edges that the user has read further in a group, or has changed a setting
/// for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Nudge {
    /// The user whose own state has changed.
    pub user: UserId,
    /// The group in which the state has changed.
    pub group: GroupId,
    /// The running count of the entry up to which the user has read; `None`: a
    /// setting changed.
    pub count: Option<u64>,
}

/// Orders the messages of a home: by the term of the leader, then by number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Stamp {
    /// The shard whose leader is the home.
    pub shard: ShardId,
    /// The term of the leader.
    pub term: u64,
    /// The number within the term.
    pub number: u64,
}

impl Stamp {
    /// Whether the same home sent `other` later, so that this message is
    /// outdated.
    #[must_use]
    pub fn is_before(&self, other: &Self) -> bool {
        self.shard == other.shard && (self.term, self.number) < (other.term, other.number)
    }
}

/// The presence of several users, as reported by their home.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct States {
    /// The position of this report among the messages of its home.
    pub stamp: Stamp,
    /// The reported users, each with their presence.
    pub users: Vec<(UserId, Presence)>,
    /// Changes that users have made to their own state at other edges.
    pub nudges: Vec<Nudge>,
}

/// The answer of a home to an edge that watches users.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Answer {
    /// The watched users who are online, and the edge's own users who are also at other edges.
    pub states: States,
    /// Whether all other watched users are offline. A home that started less
    /// than a lease ago cannot know this, because some edges have not reported
    /// yet.
    pub is_whole: bool,
}

/// A report of an edge to a home.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PresenceUpdate {
    /// Users with sessions at the edge.
    pub here: Vec<UserId>,
    /// Users whose last session at the edge has ended.
    pub gone: Vec<UserId>,
    /// The users of `here` who use none of their sessions at the edge, and those
    /// of `gone` who were not using their last one.
    pub away: Vec<UserId>,
    /// Users who started typing in a group, or stopped (`None`).
    pub typing: Vec<(UserId, Option<GroupId>)>,
    /// Users to watch: the home answers with their presence and pushes changes.
    pub watch: Vec<UserId>,
    /// Users to stop watching.
    pub unwatch: Vec<UserId>,
    /// Changes for the other edges of these users. A lost one does little harm:
    /// the next entry of the group corrects the number of unread entries.
    pub nudges: Vec<Nudge>,
}

impl PresenceUpdate {
    /// Whether the report is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The number of items in all lists of the report. A user can count more than once.
    #[must_use]
    pub fn len(&self) -> usize {
        self.here.len()
            + self.gone.len()
            + self.away.len()
            + self.typing.len()
            + self.watch.len()
            + self.unwatch.len()
            + self.nudges.len()
    }
}
