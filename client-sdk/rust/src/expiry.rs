//! What views and lists need in order to drop expired messages: the cluster's time, and the
//! retention of each active group.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::GroupId;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

/// Maximum time to sleep before checking a deadline again, because timers fall behind while a
/// device is suspended.
const WAIT_MAX: Duration = Duration::from_mins(1);

/// Which entries a group still has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Retention {
    /// The seq of the last deleted entry.
    pub(crate) floor: u64,
    /// The age at which entries expire, in milliseconds. 0 means never.
    pub(crate) keep_ms: u64,
}

#[derive(Debug, Default)]
pub(crate) struct State {
    /// The latest time of the edge, in milliseconds since 1970, and when it arrived.
    clock: Option<(u64, Instant)>,
    groups: BTreeMap<GroupId, Retention>,
}

/// The cluster's time and each active group's retention. The engine writes them, and the
/// application's handles read them.
#[derive(Debug, Default)]
pub(crate) struct Expiry(watch::Sender<State>);

impl Expiry {
    pub(crate) fn set_time(&self, edge_ms: u64) {
        let clock = (edge_ms, Instant::now());
        self.0
            .send_if_modified(|state| state.clock.replace(clock).is_none());
    }

    /// The cluster's time in milliseconds since 1970, or 1 before the first session. It comes from
    /// the edge, because the device's clock may be wrong.
    pub(crate) fn now_ms(&self) -> u64 {
        let clock = self.0.borrow().clock;
        clock.map_or(1, |(ms, at)| ms + at.elapsed().as_millis() as u64)
    }

    /// The retention of a group; nothing expires if the group is not active.
    pub(crate) fn of(&self, group: &GroupId) -> Retention {
        self.0
            .borrow()
            .groups
            .get(group)
            .copied()
            .unwrap_or_default()
    }

    pub(crate) fn set(&self, group: GroupId, kept: Retention) {
        self.0.send_if_modified(|state| {
            let before = match kept == Retention::default() {
                true => state.groups.remove(&group),
                false => state.groups.insert(group, kept),
            };
            before.unwrap_or_default() != kept
        });
    }

    pub(crate) fn changes(&self) -> watch::Receiver<State> {
        self.0.subscribe()
    }

    /// Sleeps until the cluster time `at_ms`, but at most for `WAIT_MAX`. With `None`, it waits
    /// forever.
    pub(crate) async fn wait_until(&self, at_ms: Option<u64>) {
        let Some(at_ms) = at_ms else {
            return std::future::pending().await;
        };
        let left = Duration::from_millis(at_ms.saturating_sub(self.now_ms()));
        sleep(left.min(WAIT_MAX)).await;
    }
}
