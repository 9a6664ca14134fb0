//! Tracks the [`Role`] of a replica, which changes only with an election or with the members of a
//! shard.
//!
//! The engine's server metrics contain the role, but on a follower they change with each message of
//! the leader. One task therefore reads them, and wakes other tasks only when the role changes.

use openraft::Raft;
use openraft::async_runtime::WatchReceiver;
use openraft::metrics::RaftServerMetrics;
use tokio::sync::watch;

use crate::applier::Applier;
use crate::types::{Types, Vote};

/// The role of a replica in its shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Role {
    pub(crate) vote: Vote,
    pub(crate) leader: Option<u32>,
    /// Whether the engine leads, even if no quorum answers it.
    pub(crate) is_elected: bool,
    /// Whether the shard has no other voter and no learner.
    pub(crate) is_alone: bool,
}

impl Role {
    fn of(metrics: &RaftServerMetrics<Types>) -> Self {
        Self {
            vote: metrics.vote,
            leader: metrics.current_leader,
            is_elected: metrics.state.is_leader(),
            is_alone: metrics.membership_config.nodes().take(2).count() == 1,
        }
    }
}

/// Returns a channel with the replica's current role. The channel closes when the engine has ended.
pub(crate) fn watch_role(raft: &Raft<Types, Applier>) -> watch::Receiver<Role> {
    let mut metrics = raft.server_metrics();
    let first = Role::of(&metrics.borrow_and_update());
    let (sender, role) = watch::channel(first);
    tokio::spawn(async move {
        while metrics.changed().await.is_ok() {
            let now = Role::of(&metrics.borrow_and_update());
            sender.send_if_modified(|last| std::mem::replace(last, now) != now);
        }
    });
    role
}
