//! Schedules when the leader checks each group for expired data. Times are in milliseconds since
//! 1970, and are passed in by the caller.

use std::collections::BTreeMap;

use folkmoot_wire::GroupId;
use folkmoot_wire::limits::retention::{DEADLINES, SCAN_EVERY_MS};

/// The groups in which something expires within the next hour. Other groups need not be tracked,
/// because a scan of all groups finds them in time.
#[derive(Debug, Default)]
pub(super) struct Schedule {
    groups: BTreeMap<GroupId, Check>,
    next_scan_ms: Option<u64>,
}

/// A scheduled check of one group.
#[derive(Debug, Clone, Copy)]
struct Check {
    at_ms: u64,
    /// Since when the group has had expired data.
    overdue_ms: Option<u64>,
}

impl Schedule {
    /// Asks for a scan of all groups at this time, or earlier.
    pub(super) fn scan_at(&mut self, at_ms: u64) {
        self.next_scan_ms = Some(self.next_scan_ms.map_or(at_ms, |ms| ms.min(at_ms)));
    }

    /// Schedules a check of a group at `at_ms`. If that is far away, schedules a scan instead.
    pub(super) fn check_at(&mut self, group: GroupId, at_ms: u64, now_ms: u64) {
        match at_ms >= now_ms.saturating_add(SCAN_EVERY_MS) {
            true => self.scan_at(now_ms.saturating_add(SCAN_EVERY_MS)),
            false => self.insert(group, at_ms, None),
        }
    }

    /// Schedules a check of a group for the next round, because its data that expired at
    /// `overdue_ms` is not deleted yet.
    pub(super) fn retry(&mut self, group: GroupId, overdue_ms: u64) {
        self.insert(group, 0, Some(overdue_ms));
    }

    fn insert(&mut self, group: GroupId, at_ms: u64, overdue_ms: Option<u64>) {
        if self.groups.len() >= DEADLINES && !self.groups.contains_key(&group) {
            return self.scan_at(at_ms);
        }
        self.groups.insert(group, Check { at_ms, overdue_ms });
    }

    /// Whether a scan is due. If so, clears the schedule, because the scan replaces all planned
    /// checks.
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

    /// The time of the next check or scan.
    pub(super) fn next_ms(&self) -> Option<u64> {
        let looks = self.groups.values().map(|look| look.at_ms);
        looks.chain(self.next_scan_ms).min()
    }

    /// The earliest expiry time of data that has not been deleted yet.
    pub(super) fn overdue_ms(&self) -> Option<u64> {
        self.groups
            .values()
            .filter_map(|look| look.overdue_ms)
            .min()
    }
}
