//! The state of a feed's subscribers. A *head* summarizes the state of a group. The *watermark* is
//! the shard version up to which a node has everything.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::proto::SlotRange;
use folkmoot_wire::{GroupId, limits};

use super::backlog::Backlog;

#[derive(Default)]
pub(super) struct Subscriber {
    /// Whether the subscriber wants every group in full.
    pub(super) all: bool,
    /// The groups that the subscriber wants in full: with entries and rows, not only their heads.
    pub(super) wanted: BTreeSet<GroupId>,
    /// Whether the subscriber names the groups whose heads it needs.
    pub(super) is_naming: bool,
    /// The groups that the subscriber has named. `None`: it gets the heads of all groups.
    pub(super) names: Option<BTreeSet<GroupId>>,
    pub(super) backlog: Backlog,
    /// Number of pushes that the transport has not accepted yet.
    pub(super) in_flight: usize,
    /// Groups that changed without a push to this subscriber. Their heads must still be sent.
    pub(super) missed_heads: BTreeSet<GroupId>,
    /// Groups not wanted in full whose head changed. The next tick sends the
    /// heads.
    pub(super) heads_due: BTreeSet<GroupId>,
    /// Whether a push was dropped because the queue was full, and no later push has reported the
    /// loss yet.
    pub(super) lossy: bool,
    /// The last watermark that was sent.
    pub(super) sent_watermark: u64,
    /// The last slots that were sent.
    pub(super) sent_slots: Option<Slots>,
}

/// How many subscribers want each group: in full, or its head.
#[derive(Default)]
pub(super) struct Wanted {
    pub(super) counts: BTreeMap<GroupId, usize>,
    /// The changes that the feed has yet to pass upstream: true for a group that is now wanted,
    /// false for one that no longer is.
    pub(super) changed: BTreeMap<GroupId, bool>,
}

impl Wanted {
    pub(super) fn add(&mut self, groups: impl IntoIterator<Item = GroupId>) {
        for group in groups {
            let count = self.counts.entry(group).or_default();
            *count += 1;
            if *count == 1 {
                self.changed.insert(group, true);
            }
        }
    }

    pub(super) fn remove(&mut self, groups: impl IntoIterator<Item = GroupId>) {
        for group in groups {
            let Some(count) = self.counts.get_mut(&group) else {
                continue;
            };
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&group);
                self.changed.insert(group, false);
            }
        }
    }
}

impl Subscriber {
    pub(super) fn wants(&self, group: &GroupId) -> bool {
        self.all || self.wanted.contains(group)
    }

    pub(super) fn needs_head(&self, group: &GroupId) -> bool {
        let names = self.names.as_ref();
        names.is_none_or(|names| names.contains(group)) || self.wants(group)
    }

    /// Whether the subscriber has been sent everything that the feed has for it.
    pub(super) fn is_complete(&self) -> bool {
        self.missed_heads.is_empty() && self.heads_due.is_empty() && self.backlog.is_empty()
    }

    /// The slots, if the subscriber has not received them yet.
    pub(super) fn take_new_slots(&mut self, slots: Slots) -> Option<SlotRange> {
        let news = self.sent_slots.replace(slots) != Some(slots);
        let (from, to) = (u32::from(slots.0.0), u32::from(slots.1.0));
        news.then_some(SlotRange { from, to })
    }

    pub(super) fn has_room(&self) -> bool {
        self.in_flight < limits::FOLLOW_QUEUE
    }
}
