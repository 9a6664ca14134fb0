//! Remembers the changed rows that a consumer of rows has not taken yet.
//!
//! Rows have no seq, so the changes of each group are numbered here, and the [`Backlog`] treats
//! these numbers like the seqs of entries. Several changes of one row need only one key. If the keys
//! are unknown, as after a change of the leader, the consumer searches the group's rows.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_chat::events::Position;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::GroupMoved;
use folkmoot_wire::row::RowKey;

use super::backlog::Backlog;
use crate::replica::change_feed::NewEntries;

/// Maximum number of keys that are collected for one group. Beyond it, a search replaces them.
const KEYS_MAX: usize = 256;

/// The changes of one group.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Changes {
    /// The time of the oldest change, in milliseconds since 1970.
    pub(super) since_ms: u64,
    pub(super) keys: BTreeSet<RowKey>,
    /// Whether rows have changed that `keys` lacks.
    pub(super) needs_search: bool,
}

/// For each group in the backlog: the number of its last change, and the changes that no delivery
/// is working on.
#[derive(Debug, Default)]
pub(super) struct ChangedRows(BTreeMap<GroupId, (u64, Changes)>);

impl ChangedRows {
    /// Notes the rows of a batch that the consumer `wants`.
    pub(super) fn add(
        &mut self,
        backlog: &mut Backlog,
        news: &NewEntries,
        wants: impl Fn(&GroupId, &RowKey) -> bool,
    ) {
        // The former home may not have noted the last changes before the move.
        for arrived in &news.arrived {
            self.found(backlog, arrived.group, news.at.hlc.millis());
        }
        let mut by_group: BTreeMap<GroupId, Vec<RowKey>> = BTreeMap::new();
        for (group, key) in &news.rows {
            if wants(group, key) {
                by_group.entry(*group).or_default().push(*key);
            }
        }
        let numbered = by_group.keys().map(|group| (*group, self.next(group)));
        backlog.add(&NewEntries {
            at: news.at,
            groups: numbered.collect(),
            changes_heads: news.changes_heads,
            rows: Vec::new(),
            arrived: Vec::new(),
        });
        for (group, keys) in by_group {
            // The backlog leaves some groups to a scan.
            if backlog.waits_for(&group) {
                let changes = self.count(group, news.at.hlc.millis());
                changes.keys.extend(keys);
                if changes.keys.len() > KEYS_MAX {
                    changes.keys.clear();
                    changes.needs_search = true;
                }
            }
        }
    }

    /// Notes that unknown rows of a group may have changed since `since_ms`.
    pub(super) fn found(&mut self, backlog: &mut Backlog, group: GroupId, since_ms: u64) {
        backlog.found(group, self.next(&group));
        self.count(group, since_ms).needs_search = true;
    }

    /// Notes the groups that have `moved` away since the consumer's position `at`. Their heads are
    /// gone, and their new homes do not know how old the undelivered changes are.
    pub(super) fn found_moved(
        &mut self,
        backlog: &mut Backlog,
        moved: &BTreeMap<GroupId, GroupMoved>,
        at: Position,
    ) {
        for (group, to) in moved {
            if to.version > at.index {
                self.found(backlog, *group, at.hlc.millis());
            }
        }
    }

    /// The number of the group's next change, as the range `(first, last)` with this single number,
    /// which is the form that the backlog takes.
    fn next(&self, group: &GroupId) -> (u64, u64) {
        let number = self.0.get(group).map_or(1, |(last, _)| last + 1);
        (number, number)
    }

    /// Counts a change of the group at `time_ms`.
    fn count(&mut self, group: GroupId, time_ms: u64) -> &mut Changes {
        let (last, changes) = self.0.entry(group).or_default();
        if *last == 0 || time_ms < changes.since_ms {
            changes.since_ms = time_ms;
        }
        *last += 1;
        changes
    }

    /// Hands the changes of a group to a delivery.
    pub(super) fn take(&mut self, group: &GroupId) -> Changes {
        let Some((_, changes)) = self.0.get_mut(group) else {
            return Changes::default();
        };
        Changes {
            since_ms: changes.since_ms,
            keys: std::mem::take(&mut changes.keys),
            needs_search: std::mem::take(&mut changes.needs_search),
        }
    }

    /// Takes back what a failed delivery has left.
    pub(super) fn put_back(&mut self, group: &GroupId, rest: Changes) {
        if let Some((_, changes)) = self.0.get_mut(group) {
            changes.keys.extend(rest.keys);
            changes.needs_search |= rest.needs_search;
        }
    }

    /// Forgets a group if the consumer has all its changes.
    pub(super) fn forget_if_done(&mut self, backlog: &Backlog, group: &GroupId) {
        if !backlog.waits_for(group) {
            self.0.remove(group);
        }
    }
}

#[cfg(test)]
mod tests;
