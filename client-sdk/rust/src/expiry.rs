//! What views and lists need to drop messages that have expired: the time of the cluster, and what
//! the active groups keep.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::GroupId;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

/// Longest wait for a deadline. A device that slept has a later time than its timers know.
const WAIT_MAX: Duration = Duration::from_mins(1);

/// Which entries a group still has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Kept {
    /// The last deleted entry.
    pub(crate) floor: u64,
    /// The age at which entries expire, in milliseconds; 0: at none.
    pub(crate) keep_ms: u64,
}

#[derive(Debug, Default)]
pub(crate) struct State {
    /// The latest time of the edge, in milliseconds since 1970, and when it arrived.
    clock: Option<(u64, Instant)>,
    groups: BTreeMap<GroupId, Kept>,
}

/// The engine writes it, and the handles of the application read it.
#[derive(Debug, Default)]
pub(crate) struct Expiry(watch::Sender<State>);

impl Expiry {
    pub(crate) fn set_time(&self, edge_ms: u64) {
        let clock = (edge_ms, Instant::now());
        self.0
            .send_if_modified(|state| state.clock.replace(clock).is_none());
    }

    /// The time of the cluster in milliseconds since 1970; 1 before the first session. The clock of
    /// the device may be wrong.
    pub(crate) fn now_ms(&self) -> u64 {
        let clock = self.0.borrow().clock;
        clock.map_or(1, |(ms, at)| ms + at.elapsed().as_millis() as u64)
    }

    pub(crate) fn of(&self, group: &GroupId) -> Kept {
        self.0
            .borrow()
            .groups
            .get(group)
            .copied()
            .unwrap_or_default()
    }

    pub(crate) fn set(&self, group: GroupId, kept: Kept) {
        self.0.send_if_modified(|state| {
            let before = match kept == Kept::default() {
                true => state.groups.remove(&group),
                false => state.groups.insert(group, kept),
            };
            before.unwrap_or_default() != kept
        });
    }

    pub(crate) fn changes(&self) -> watch::Receiver<State> {
        self.0.subscribe()
    }

    /// Waits until this time of the cluster may have come; without one, for ever.
    pub(crate) async fn wait_until(&self, at_ms: Option<u64>) {
        let Some(at_ms) = at_ms else {
            return std::future::pending().await;
        };
        let left = Duration::from_millis(at_ms.saturating_sub(self.now_ms()));
        sleep(left.min(WAIT_MAX)).await;
    }
}
