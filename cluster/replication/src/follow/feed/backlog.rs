//! The heads that a subscriber has asked for: those of named groups, or all that have changed since
//! a version.
//!
//! There may be millions, and most come from the store. So only one push of them is in flight at a
//! time, and new entries overtake them.

use std::collections::BTreeSet;

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::GroupPush;

use super::heads::Heads;

/// Maximum number of heads that one step reads from the store.
const STEP: usize = 1_000;

#[derive(Default)]
pub(super) struct Backlog {
    /// The groups whose heads are yet to be sent.
    pub(super) groups: BTreeSet<GroupId>,
    walk: Option<Walk>,
    /// Number of pushes that the transport has to accept before the next step.
    pub(super) waits_for: usize,
}

/// A search of the store for heads that changed.
#[derive(Clone, Copy)]
struct Walk {
    since: u64,
    after: Option<GroupId>,
}

impl Backlog {
    /// Adds every head that is newer than `since`. Those in memory come first: after a short
    /// break, they are all that the subscriber lacks.
    pub(super) fn add_all_since(&mut self, since: u64, heads: &Heads) {
        self.groups.extend(heads.changed_in_memory(since));
        self.walk = Some(Walk { since, after: None });
    }

    pub(super) fn is_empty(&self) -> bool {
        self.groups.is_empty() && self.walk.is_none()
    }

    /// Returns the next batch of heads, which may be empty although more follow. `None`: no step is
    /// due.
    pub(super) fn step(&mut self, heads: &mut Heads) -> Option<Vec<GroupPush>> {
        if self.is_empty() || self.waits_for > 0 {
            return None;
        }
        if let Some(Walk { since, after }) = self.walk
            && self.groups.len() < STEP
        {
            let page = heads.changed_in_store(since, after, STEP)?;
            let changed = page.heads.into_iter().map(|(group, _)| group);
            self.groups.extend(changed);
            let after = page.next;
            self.walk = after.is_some().then_some(Walk { since, after });
        }
        let groups = std::iter::from_fn(|| self.groups.pop_first()).take(STEP);
        Some(groups.filter_map(|group| heads.push_of(&group)).collect())
    }
}
