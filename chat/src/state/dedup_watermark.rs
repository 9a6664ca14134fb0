//! Decides without a read from the store that a client message id has no dedup
//! record. This works for nearly all ids, because an id begins with a timestamp
//! and timestamps rise.
//!
//! This is only a cache: apply looks up every id that the watermark cannot
//! exclude. All replicas therefore get the same answers.

use std::collections::BTreeMap;

use folkmoot_storage::{Direction, Read, StoreError, Table, keys};
use folkmoot_wire::{ClientMsgId, DeviceId, GroupId, UserId};

/// Senders to remember. Above this limit, the watermark forgets everything and
/// learns it again.
const SENDERS: usize = 65_536;

struct OfGroup {
    /// The highest id that the store held at the first read, of any sender.
    floor: Option<ClientMsgId>,
    /// The highest id of each sender since then.
    since: BTreeMap<(UserId, DeviceId), ClientMsgId>,
}

/// The highest client message ids by group.
#[derive(Default)]
pub(super) struct DedupWatermark {
    groups: BTreeMap<GroupId, OfGroup>,
    senders: usize,
}

impl DedupWatermark {
    /// Whether there can be no record of this id, in `store` or staged for it.
    ///
    /// Call this before each write of a record. The first call for a group
    /// reads the store, so it must precede the first staged record of the
    /// group. [`DedupWatermark::settled`] forgets groups only when nothing is
    /// staged.
    pub(super) fn excludes(
        &mut self,
        store: &dyn Read,
        group: &GroupId,
        sender: (UserId, DeviceId),
        id: &ClientMsgId,
    ) -> Result<bool, StoreError> {
        if !self.groups.contains_key(group) {
            let floor = highest(store, group)?;
            let fresh = OfGroup {
                floor,
                since: BTreeMap::new(),
            };
            self.groups.insert(*group, fresh);
            self.senders += 1;
        }
        let of = &self.groups[group];
        let held = of.since.get(&sender).into_iter().chain(&of.floor);
        Ok(held.max().is_none_or(|held| id > held))
    }

    /// Apply has staged a record of this id.
    pub(super) fn remember(
        &mut self,
        group: &GroupId,
        sender: (UserId, DeviceId),
        id: ClientMsgId,
    ) {
        let Some(of) = self.groups.get_mut(group) else {
            debug_assert!(false, "`excludes` must run before `remember`");
            return;
        };
        let before = of.since.len();
        let held = of.since.entry(sender).or_insert(id);
        *held = id.max(*held);
        self.senders += of.since.len() - before;
    }

    /// The store has written all staged records.
    pub(super) fn settled(&mut self) {
        if self.senders > SENDERS {
            *self = Self::default();
        }
    }
}

fn highest(store: &dyn Read, group: &GroupId) -> Result<Option<ClientMsgId>, StoreError> {
    let (from, to) = keys::dedup::group_range(group);
    let last = store.scan(Table::Dedup, &from, &to, 1, Direction::Backward)?;
    let parsed = last.first().map(|(key, _)| keys::dedup::parse(key));
    Ok(parsed.transpose()?.map(|key| key.id))
}

#[cfg(test)]
mod tests;
