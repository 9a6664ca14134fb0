//! Tracks which users are online and who is typing, with leases in memory at
//! the home of each user. See Gray and Cheriton, "Leases: an efficient
//! fault-tolerant mechanism for distributed file cache consistency", SOSP 1989.
//!
//! The home of a user is the leader of the shard that owns the user's slot. An
//! edge with a session of the user reports this to the home, and repeats the
//! report before the lease ends. The edge also names the users whom its clients
//! watch. The home answers with their presence, and pushes each later change
//! once to every edge that watches the user. The cost of a change therefore
//! depends only on the number of edges that watch the user.
//!
//! A session is in use or away. The edge also reports which of its users use no
//! session. Only push notifications depend on this, so no watcher learns it.
//!
//! Nothing is stored on disk. A new leader starts without any knowledge; the
//! edges notice the new leader and report everything again. The next renewal
//! also repairs lost messages.

mod home;
mod table;
#[cfg(test)]
mod tests;

use std::time::Duration;

use folkmoot_ports::presence::States;
use folkmoot_wire::{NodeId, limits};

pub use home::Home;
pub use table::{PresenceChange, Table, TooMany};

/// The times and limits for edges and homes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// How long a user counts as online after the last report of an edge.
    pub lease: Duration,
    /// Interval at which an edge repeats its reports.
    pub renew: Duration,
    /// A user who leaves one edge and comes to another within this time stays
    /// online.
    pub grace: Duration,
    /// How long a user counts as typing after the last report.
    pub typing: Duration,
    /// Maximum number of users that a home tracks. Further users count as offline.
    pub people: usize,
    /// Maximum number of pairs of an edge and a watched user that a home tracks. An edge with
    /// further pairs learns of changes only at its renewals.
    pub watches: usize,
    /// Maximum number of users that one session may watch. Requests for more are refused.
    pub watched: usize,
    /// Maximum number of users in one message between an edge and a home.
    pub page: usize,
}

/// The limits that every edge and every home uses.
pub const BOUNDS: Bounds = Bounds {
    lease: limits::PRESENCE_LEASE,
    renew: limits::PRESENCE_RENEW,
    grace: limits::PRESENCE_GRACE,
    typing: limits::TYPING,
    people: limits::PRESENCE_PEOPLE,
    watches: limits::PRESENCE_WATCHES,
    watched: limits::WATCHED_USERS,
    page: limits::PRESENCE_PAGE,
};

/// A change that a home pushes to an edge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Push {
    /// The edge that receives the push.
    pub to: NodeId,
    /// The changed users.
    pub states: States,
}
