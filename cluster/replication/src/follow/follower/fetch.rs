//! Keeps track of fetches: one per group, and a limited number at once. A *fetch* asks the
//! *upstream*, the node from which this one receives the shard, for missing entries or rows.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Head;

use super::{Entries, Reconciled};
use crate::reconcile::{SHAPE, Session};

/// Maximum number of concurrent fetches for one shard. The others wait, ordered by group.
const AT_ONCE: usize = 16;

/// What a fetch asks for.
#[derive(Debug, Clone)]
pub(super) enum Need {
    /// Entries.
    Log(Entries),
    /// The next message of a comparison of rows.
    Rows(Box<RowComparison>),
}

/// A comparison of the rows of a group with the upstream.
#[derive(Debug, Clone)]
pub(super) struct RowComparison {
    pub(super) session: Session,
    /// Whether to replace the local rows with the leader's instead of merging them. Set after an
    /// earlier comparison has left a difference: the local rows are then wrong, or newer than the
    /// upstream's. Versions do not tell which, because an incomplete replica has rows that are
    /// newer than its version.
    pub(super) mirror: bool,
    /// Whether to delete rows that exist only here. Set if this replica is older than the last
    /// deletion of tombstones at the home, so that such rows must have been deleted there.
    pub(super) deletes_local_rows: bool,
    /// The head in the latest answer. `None` before the first answer.
    pub(super) their_head: Option<Head>,
    /// The digest of the local rows when the latest message was sent.
    pub(super) our_digest: Bytes,
    /// Whether the result is unreliable: the other node's rows changed between two answers, or an
    /// answer may be older than the local rows.
    pub(super) is_unreliable: bool,
    /// The cost and the result so far.
    pub(super) cost: Reconciled,
    /// Selects which 32 bits of the digests are compared.
    word: u32,
}

impl RowComparison {
    pub(super) fn new(group: GroupId, word: u32, mirror: bool) -> Box<Self> {
        Box::new(Self {
            session: Session::new(SHAPE, word),
            mirror,
            deletes_local_rows: false,
            their_head: None,
            our_digest: Bytes::new(),
            is_unreliable: false,
            cost: Reconciled::new(group),
            word,
        })
    }

    /// The next comparison, which uses another part of the digests.
    fn next(&self, mirror: bool) -> Box<Self> {
        let mut next = Self::new(self.cost.group, self.word.wrapping_add(1), mirror);
        next.deletes_local_rows = self.deletes_local_rows;
        next
    }
}

/// A fetch that is not finished.
#[derive(Debug)]
pub(super) struct OpenFetch {
    pub(super) need: Need,
    /// The head (the summary of a group's state) that the replica must reach.
    pub(super) target: Head,
}

/// The unfinished fetches of a shard. Each is in `open`, and either waits for its turn, is running,
/// or is paused until the next tick.
#[derive(Debug, Default)]
pub(super) struct Fetches {
    open: BTreeMap<GroupId, OpenFetch>,
    waiting: BTreeSet<GroupId>,
    running: BTreeSet<GroupId>,
    paused: BTreeSet<GroupId>,
}

impl Fetches {
    pub(super) fn is_idle(&self) -> bool {
        self.open.is_empty()
    }

    pub(super) fn want_log(&mut self, group: GroupId, entries: Entries, target: Head) {
        self.need(group, Need::Log(entries), target);
    }

    pub(super) fn want_rows(
        &mut self,
        group: GroupId,
        comparison: Box<RowComparison>,
        target: Head,
    ) {
        self.need(group, Need::Rows(comparison), target);
    }

    /// Registers a fetch. A running fetch continues; one that has not started
    /// takes the newer need. The target only rises: an upstream that is behind
    /// the previous one must not close an open fetch.
    fn need(&mut self, group: GroupId, need: Need, target: Head) {
        let Some(open) = self.open.get_mut(&group) else {
            self.open.insert(group, OpenFetch { need, target });
            self.waiting.insert(group);
            return;
        };
        if open.target.version <= target.version {
            open.target = target;
        }
        let comparing = matches!((&open.need, &need), (Need::Rows(_), Need::Rows(_)));
        if !self.running.contains(&group) && !comparing {
            open.need = need;
        }
    }

    /// Notes that the replica has everything up to `version`, and cancels a fetch that is not
    /// running and is no longer needed.
    pub(super) fn settled(&mut self, group: &GroupId, version: u64) {
        let reached = |open: &OpenFetch| open.target.version <= version;
        if !self.running.contains(group) && self.open.get(group).is_some_and(reached) {
            self.cancel(group);
        }
    }

    /// The head that a group still has to reach.
    pub(super) fn target(&self, group: &GroupId) -> Option<&Head> {
        self.open.get(group).map(|open| &open.target)
    }

    /// Cancels the fetch of a group and ignores its answer. Returns the head
    /// that the fetch should have reached.
    pub(super) fn cancel(&mut self, group: &GroupId) -> Option<Head> {
        self.waiting.remove(group);
        self.paused.remove(group);
        self.running.remove(group);
        self.open.remove(group).map(|open| open.target)
    }

    /// If the group's rows must be compared again, prepares the successor of the finished
    /// comparison `after`, and delays it until a tick. For `mirror`, see [`RowComparison::mirror`].
    pub(super) fn compare_rows_later(
        &mut self,
        group: &GroupId,
        after: &RowComparison,
        mirror: bool,
    ) {
        if let Some(OpenFetch {
            need: Need::Rows(comparison),
            ..
        }) = self.open.get_mut(group)
        {
            // Whether the home has deleted tombstones since the comparison `after` began. If so,
            // rows that exist only here were deleted there, and the next comparison deletes them
            // too.
            let since = comparison.deletes_local_rows && !after.deletes_local_rows;
            *comparison = after.next(mirror && !since);
            comparison.deletes_local_rows |= since;
            self.pause(group);
        }
    }

    /// Closes the fetch that an answer belongs to and returns it. `rows` tells whether the answer
    /// has rows or entries. `None` if no fetch of that kind was running.
    pub(super) fn answered(&mut self, group: &GroupId, rows: bool) -> Option<OpenFetch> {
        let asked = self.open.get(group)?;
        if matches!(asked.need, Need::Rows(_)) != rows || !self.running.remove(group) {
            return None;
        }
        self.open.remove(group)
    }

    /// Pauses a running fetch that has failed, until the next tick.
    pub(super) fn failed(&mut self, group: GroupId) {
        if !self.running.remove(&group) {
            return;
        }
        self.paused.insert(group);
        if let Some(OpenFetch {
            need: Need::Rows(comparison),
            ..
        }) = self.open.get_mut(&group)
            && comparison.mirror
        {
            // Compare with the upstream again: while the leader is unreachable, the upstream may
            // have new rows.
            *comparison = comparison.next(false);
        }
    }

    /// Delays the next attempt for this group until a tick.
    pub(super) fn pause(&mut self, group: &GroupId) {
        if self.waiting.remove(group) {
            self.paused.insert(*group);
        }
    }

    /// Lets all paused fetches start again.
    pub(super) fn retry(&mut self) {
        self.waiting.append(&mut self.paused);
    }

    /// Starts the next fetch, if one may start.
    pub(super) fn begin(&mut self) -> Option<(GroupId, &mut Need)> {
        if self.running.len() >= AT_ONCE {
            return None;
        }
        let group = self.waiting.pop_first()?;
        self.running.insert(group);
        let open = self.open.get_mut(&group)?;
        Some((group, &mut open.need))
    }

    /// Puts a fetch back that could not start after all.
    pub(super) fn put_back(&mut self, group: GroupId) {
        if self.running.remove(&group) {
            self.waiting.insert(group);
        }
    }
}
