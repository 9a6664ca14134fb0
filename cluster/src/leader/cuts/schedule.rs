//! When the leader looks at which group. Times are in milliseconds since 1970. Reads no clock.

use std::collections::BTreeMap;

use folkmoot_wire::GroupId;
use folkmoot_wire::limits::retention::{DEADLINES, SCAN_EVERY_MS};

/// The groups in which something expires within the next hour. A scan of all groups finds the others
/// in time, so they need no memory.
#[derive(Debug, Default)]
pub(super) struct Schedule {
    groups: BTreeMap<GroupId, Look>,
    next_scan_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
struct Look {
    at_ms: u64,
    /// Since when the group has something that has expired.
    overdue_ms: Option<u64>,
}

impl Schedule {
    /// Asks for a scan of all groups at this time, or earlier.
    pub(super) fn scan_at(&mut self, at_ms: u64) {
        self.next_scan_ms = Some(self.next_scan_ms.map_or(at_ms, |ms| ms.min(at_ms)));
    }

    /// Asks for a look at a group at this time.
    pub(super) fn look_at(&mut self, group: GroupId, at_ms: u64, now_ms: u64) {
        match at_ms >= now_ms.saturating_add(SCAN_EVERY_MS) {
            true => self.scan_at(now_ms.saturating_add(SCAN_EVERY_MS)),
            false => self.insert(group, at_ms, None),
        }
    }

    /// Asks for another look at a group that should have been cut at `overdue_ms`.
    pub(super) fn retry(&mut self, group: GroupId, overdue_ms: u64) {
        self.insert(group, 0, Some(overdue_ms));
    }

    fn insert(&mut self, group: GroupId, at_ms: u64, overdue_ms: Option<u64>) {
        if self.groups.len() >= DEADLINES && !self.groups.contains_key(&group) {
            return self.scan_at(at_ms);
        }
        self.groups.insert(group, Look { at_ms, overdue_ms });
    }

    /// Whether a scan is due. It then replaces everything that was planned.
    pub(super) fn take_scan(&mut self, now_ms: u64) -> bool {
        let is_due = self.next_scan_ms.is_some_and(|ms| ms <= now_ms);
        if is_due {
            *self = Self::default();
        }
        is_due
    }

    /// Removes and returns the groups that are due.
    pub(super) fn take_due(&mut self, now_ms: u64) -> Vec<GroupId> {
        let due = self.groups.extract_if(.., |_, look| look.at_ms <= now_ms);
        due.map(|(group, _)| group).collect()
    }

    /// The time of the next look or scan.
    pub(super) fn next_ms(&self) -> Option<u64> {
        let looks = self.groups.values().map(|look| look.at_ms);
        looks.chain(self.next_scan_ms).min()
    }

    /// The earliest time at which something expired that is still there.
    pub(super) fn overdue_ms(&self) -> Option<u64> {
        self.groups
            .values()
            .filter_map(|look| look.overdue_ms)
            .min()
    }
}
