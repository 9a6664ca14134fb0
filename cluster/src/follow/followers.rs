//! Handles for the followers of this node, with the groups that they follow in full and their
//! progress. A *follower* copies a shard from another node, its *upstream*, without being a voter.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_replication::follow::follower::Reconciled;
use folkmoot_storage::keys::slots::{Slots, has_slot};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, NodeId, ShardId};
use parking_lot::Mutex;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::follow::named_groups::NamedGroups;
use crate::replica::slot_ownership::SlotOwnership;

/// What this node asks of a follower about a group.
pub(crate) enum FollowChange {
    /// Follow the group in full: its entries and rows, and not only its head.
    Want(GroupId),
    Unwant(GroupId),
    /// Compare the replica with this head from the leader.
    Check(GroupId, Box<Head>),
}

/// A handle on one follower.
#[derive(Clone)]
pub struct FollowHandle {
    pub(super) change_queue: mpsc::Sender<FollowChange>,
    pub(super) status: watch::Receiver<FollowStatus>,
    /// The slots that the follower follows.
    pub slots: Slots,
    /// The part of `slots` that the upstream has. When it shrinks, the follower has to restart.
    pub(super) upstream_slots: Arc<SlotOwnership>,
    /// Whether the follower follows every group in full, and so needs no [`FollowChange::Want`].
    pub(super) all_groups: bool,
    /// The groups that the follower follows in full.
    pub(super) wanted: Arc<Mutex<BTreeMap<GroupId, MinReadVersion>>>,
    pub(super) stop: CancellationToken,
    pub(super) tasks: TaskTracker,
}

/// The minimum version that the replica of a group needs before it may answer reads.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct MinReadVersion {
    /// The version of the head at the home when this node began to follow the group. `None`:
    /// not known yet.
    from: Option<u64>,
    /// The version that contains the effects of the latest command from this node.
    least: u64,
}

impl MinReadVersion {
    fn version(&self) -> Option<u64> {
        self.from.map(|from| from.max(self.least))
    }
}

/// The status of a follower.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FollowStatus {
    /// The follower has all changes up to this version of the shard.
    pub watermark: u64,
    /// The follower's current upstream.
    pub upstream: Option<NodeId>,
    /// Number of replicas discarded because their chain did not match the chain of the upstream.
    pub diverged: u64,
    /// Number of streams opened since the start.
    pub streams: u64,
    /// Number of rows deleted because the home no longer has them, since the start.
    pub gone: u64,
    /// Statistics of row reconciliation since the start.
    pub rows: RowSessions,
}

/// Statistics of row reconciliation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RowSessions {
    /// Number of completed reconciliations.
    pub sessions: u64,
    /// Total size of the reconciliation messages, in bytes.
    pub bytes: u64,
    /// Rows of the upstream that were missing or different here.
    pub rows: u64,
    /// Rows that were wrong here.
    pub wrong: u64,
}

impl RowSessions {
    pub(crate) fn add(&mut self, session: &Reconciled) {
        self.sessions += 1;
        self.bytes += session.bytes;
        self.rows += session.rows;
        self.wrong += session.wrong;
    }
}

impl FollowHandle {
    /// Follows a group in full.
    pub async fn want(&self, group: GroupId) {
        if !self.all_groups {
            self.wanted.lock().entry(group).or_default();
            let _ = self.change_queue.send(FollowChange::Want(group)).await;
        }
    }

    /// Compares the replica of a followed group with the leader's `head`, and repairs the replica
    /// if it differs.
    pub(crate) async fn check(&self, group: GroupId, head: Head) {
        let _ = self
            .change_queue
            .send(FollowChange::Check(group, Box::new(head)))
            .await;
    }

    /// Allows the replica of a group to answer reads once it has reached `version`.
    pub fn allow_reads_from(&self, group: &GroupId, version: u64) {
        if let Some(answers) = self.wanted.lock().get_mut(group) {
            answers.from = Some(version);
        }
    }

    /// Raises to `version` the minimum at which the replica of a group may answer reads, and
    /// returns true. Does nothing and returns false if the group is not wanted, or if the replica's
    /// version `held` has reached the one given to [`Self::allow_reads_from`].
    pub fn delay_reads_until(&self, group: &GroupId, held: u64, version: u64) -> bool {
        let mut wanted = self.wanted.lock();
        let answers = wanted.get_mut(group);
        let answers = answers.filter(|answers| answers.from.is_none_or(|from| held < from));
        let later = answers.map(|answers| answers.least = answers.least.max(version));
        later.is_some()
    }

    /// Whether the follower follows the group in full.
    #[must_use]
    pub fn wants(&self, group: &GroupId) -> bool {
        let all = self.all_groups && has_slot(self.slots, group);
        all || self.wanted.lock().contains_key(group)
    }

    /// Whether a replica at `version` may answer reads. An old replica of a group that is no longer
    /// followed in full may not.
    #[must_use]
    pub fn may_answer(&self, group: &GroupId, version: u64) -> bool {
        let all = self.all_groups && has_slot(self.slots, group);
        let from = || {
            self.wanted
                .lock()
                .get(group)
                .and_then(MinReadVersion::version)
        };
        all || from().is_some_and(|from| version >= from)
    }

    /// For each group, the minimum version at which its replica may answer reads. A follower that
    /// replaces this one takes them over.
    #[must_use]
    pub fn min_read_versions(&self) -> Vec<(GroupId, u64)> {
        let wanted = self.wanted.lock();
        let known =
            |(group, answers): (&GroupId, &MinReadVersion)| Some((*group, answers.version()?));
        wanted.iter().filter_map(known).collect()
    }

    /// Stops following a group in full. The request is dropped when the queue is full: following
    /// one group too many does no harm on disk, and a follower that keeps its replicas in memory
    /// makes up for the lost request.
    pub fn unwant(&self, group: GroupId) {
        if !self.all_groups {
            self.wanted.lock().remove(&group);
            let _ = self.change_queue.try_send(FollowChange::Unwant(group));
        }
    }

    /// The slots that this follower should follow when the shard has `slots`.
    #[must_use]
    pub fn should_follow(&self, slots: Slots) -> Slots {
        let upstream_slots = self.upstream_slots.slots();
        (slots.0, slots.1.min(upstream_slots.1))
    }

    /// Stops the follower. It writes nothing after this returns.
    pub async fn end(&self) {
        self.stop.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }

    /// The status of the follower.
    #[must_use]
    pub fn status(&self) -> FollowStatus {
        *self.status.borrow()
    }
}

/// The followers of this node.
#[derive(Default)]
pub struct Followers {
    handles: Mutex<BTreeMap<ShardId, FollowHandle>>,
    /// The groups that the edge wants in full, each with its shard. The shard may have no
    /// follower on this node.
    wanted: Mutex<BTreeMap<GroupId, ShardId>>,
    /// The groups of which the edge wants only the heads.
    pub named: NamedGroups,
}

impl Followers {
    /// The follower of a shard.
    #[must_use]
    pub fn get(&self, shard: ShardId) -> Option<FollowHandle> {
        self.handles.lock().get(&shard).cloned()
    }

    /// Records that the edge wants a group in full from `shard`. Returns the shard from which it
    /// wanted the group before.
    pub fn want(&self, shard: ShardId, group: GroupId) -> Option<ShardId> {
        self.wanted.lock().insert(group, shard)
    }

    /// Changes the shard of a group, if the edge wants the group at all. Returns the previous
    /// shard.
    pub fn switch(&self, shard: ShardId, group: GroupId) -> Option<ShardId> {
        let mut wanted = self.wanted.lock();
        let of = wanted.get_mut(&group)?;
        Some(std::mem::replace(of, shard))
    }

    /// Records that the edge no longer wants a group. Returns the shard of the group.
    pub fn unwant(&self, group: &GroupId) -> Option<ShardId> {
        self.wanted.lock().remove(group)
    }

    /// The shard from which the edge wants a group in full. `None` if the edge does not want the
    /// group.
    #[must_use]
    pub fn wanted_of(&self, group: &GroupId) -> Option<ShardId> {
        self.wanted.lock().get(group).copied()
    }

    /// The groups that the edge wants from a shard.
    #[must_use]
    pub fn wanted(&self, shard: ShardId) -> Vec<GroupId> {
        let wanted = self.wanted.lock();
        let of_shard = wanted.iter().filter(|(_, of)| **of == shard);
        of_shard.map(|(group, _)| *group).collect()
    }

    /// The shards with a follower on this node.
    pub fn shards(&self) -> Vec<ShardId> {
        self.handles.lock().keys().copied().collect()
    }

    /// Removes a follower.
    pub fn remove(&self, shard: ShardId) -> Option<FollowHandle> {
        self.handles.lock().remove(&shard)
    }

    /// Adds a follower.
    pub fn insert(&self, shard: ShardId, handle: FollowHandle) {
        self.handles.lock().insert(shard, handle);
    }
}
