//! Where a feed finds the head of a group: in memory, or in the store. A *head* summarizes the
//! state of a group: its last entry, its version and the digest of its rows.

use std::collections::BTreeMap;

use folkmoot_storage::StoreError;
use folkmoot_storage::keys::slots::{Slots, has_slot};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GroupMoved, GroupPush, Head};

use crate::follow::recent_heads::RecentHeads;
use crate::follow::stored_heads::{HeadsPage, StoredHeads};

pub(super) struct Heads {
    stored: StoredHeads,
    pub(super) slots: Slots,
    recent: RecentHeads,
    /// Heads that subscribers may ask for, and that the store lacks because this node does not
    /// copy their groups.
    pub(super) kept: BTreeMap<GroupId, Head>,
    /// Groups that moved to another shard. They have no head here.
    moved: BTreeMap<GroupId, GroupMoved>,
    /// The last failure of the store.
    pub(super) failure: Option<StoreError>,
}

impl Heads {
    pub(super) fn open(stored: StoredHeads, slots: Slots) -> Result<Self, StoreError> {
        let mut moved = stored.moved()?;
        // A follower can have records of moves from before a split.
        moved.retain(|group, _| has_slot(slots, group));
        Ok(Self {
            stored,
            slots,
            recent: RecentHeads::default(),
            kept: BTreeMap::new(),
            moved,
            failure: None,
        })
    }

    pub(super) fn set_slots(&mut self, slots: Slots) {
        self.slots = slots;
        self.kept.retain(|group, _| has_slot(slots, group));
        self.moved.retain(|group, _| has_slot(slots, group));
    }

    pub(super) fn set_moved(&mut self, group: GroupId, moved: GroupMoved) {
        self.recent.remove(&group);
        self.kept.remove(&group);
        self.moved.insert(group, moved);
    }

    /// Forgets that a group has moved away. Returns whether it had.
    pub(super) fn clear_moved(&mut self, group: &GroupId) -> bool {
        self.moved.remove(group).is_some()
    }

    /// Stores a group's new head, and returns the previous one if it is in memory. With `keep`, the
    /// head is not evicted from memory.
    pub(super) fn insert(&mut self, group: GroupId, head: Head, keep: bool) -> Option<Head> {
        let is_kept = keep || self.kept.contains_key(&group);
        let kept = is_kept.then(|| self.kept.insert(group, head.clone()));
        self.recent.insert(group, head).or(kept.flatten())
    }

    /// A push with the head of a group, or with its new home. `None`: this node knows neither.
    pub(super) fn push_of(&mut self, group: &GroupId) -> Option<GroupPush> {
        if !has_slot(self.slots, group) {
            return None;
        }
        if let Some(moved) = self.moved.get(group) {
            return Some(GroupPush::of_move(group, *moved));
        }
        // Memory comes first, because the store can be ahead of what was published.
        let head = match self.recent.get(group).or_else(|| self.kept.get(group)) {
            Some(head) => head.clone(),
            None => {
                let stored = self.stored.head(group);
                self.note_failure(stored).flatten()?
            }
        };
        Some(GroupPush {
            group: group.to_bytes(),
            head: Some(head),
            ..GroupPush::default()
        })
    }

    /// The groups whose head is in memory and has a version above `since`.
    pub(super) fn changed_in_memory(&self, since: u64) -> impl Iterator<Item = GroupId> {
        let heads = self.recent.iter().chain(&self.kept);
        heads.filter_map(move |(group, head)| (head.version > since).then_some(*group))
    }

    pub(super) fn moved_since(&self, since: u64) -> impl Iterator<Item = GroupId> {
        let moved = self.moved.iter();
        moved.filter_map(move |(group, moved)| (moved.version > since).then_some(*group))
    }

    /// As [`StoredHeads::changed_since`]. `None`: the store has failed.
    pub(super) fn changed_in_store(
        &mut self,
        since: u64,
        after: Option<GroupId>,
        limit: usize,
    ) -> Option<HeadsPage> {
        let page = self.stored.changed_since(self.slots, since, after, limit);
        self.note_failure(page)
    }

    fn note_failure<T>(&mut self, read: Result<T, StoreError>) -> Option<T> {
        read.map_err(|error| self.failure = Some(error)).ok()
    }
}
