//! Decides without a read from the store that a client message id has no dedup
//! record. This works for nearly all ids, because an id begins with a timestamp
//! and timestamps rise.
//!
//! This is only a cache: apply looks up every id that the watermark cannot
//! exclude. All replicas therefore get the same answers.

use std::collections::hash_map::Entry;

use folkmoot_storage::{Direction, Read, StoreError, Table, keys};
use folkmoot_wire::{ClientMsgId, DeviceId, GroupId, UserId, without};

use super::view::Map;

/// Maximum number of cached groups and senders. Above it, the watermark is cleared and rebuilt on
/// demand.
const SENDERS: usize = 65_536;

/// The highest client message ids by group.
#[derive(Default)]
pub(super) struct DedupWatermark {
    /// For each group, the highest id of any sender that the store held when the group was first
    /// read.
    floors: Map<GroupId, Option<ClientMsgId>>,
    /// For each sender, the highest id since the group was first read, or the group's floor if that
    /// is higher.
    senders: Map<(GroupId, (UserId, DeviceId)), ClientMsgId>,
}

impl DedupWatermark {
    /// Whether this id certainly has no dedup record, neither in `store` nor among the staged
    /// writes.
    ///
    /// Call this before each write of a record. The first call for a group reads the store, so it
    /// must precede the first staged record of the group. [`DedupWatermark::settled`] forgets
    /// groups only when nothing is staged.
    pub(super) fn excludes(
        &mut self,
        store: &dyn Read,
        group: &GroupId,
        sender: (UserId, DeviceId),
        id: &ClientMsgId,
    ) -> Result<bool, StoreError> {
        if let Some(highest) = self.senders.get(&(*group, sender)) {
            return Ok(id > highest);
        }
        let floor = match self.floors.entry(*group) {
            Entry::Occupied(floor) => *floor.get(),
            Entry::Vacant(floor) => *floor.insert(highest(store, group)?),
        };
        Ok(floor.is_none_or(|floor| *id > floor))
    }

    /// Notes that apply has staged a dedup record for this id.
    pub(super) fn remember(
        &mut self,
        group: &GroupId,
        sender: (UserId, DeviceId),
        id: ClientMsgId,
    ) {
        let highest = self.senders.entry((*group, sender)).or_insert_with(|| {
            let floor = self.floors.get(group);
            debug_assert!(floor.is_some(), "`excludes` must run before `remember`");
            floor.copied().flatten().unwrap_or(id)
        });
        *highest = id.max(*highest);
    }

    /// Clears the cache if it is too large. Call it only when the store has written all staged
    /// records.
    pub(super) fn settled(&mut self) {
        if self.floors.len() + self.senders.len() > SENDERS {
            *self = Self::default();
        }
    }
}

fn highest(store: &dyn Read, group: &GroupId) -> Result<Option<ClientMsgId>, StoreError> {
    without!(StoredIds => { return Ok(None); });
    let (from, to) = keys::dedup::group_range(group);
    let last = store.scan(Table::Dedup, &from, &to, 1, Direction::Backward)?;
    let parsed = last.first().map(|(key, _)| keys::dedup::parse(key));
    Ok(parsed.transpose()?.map(|key| key.id))
}

#[cfg(test)]
mod tests;
