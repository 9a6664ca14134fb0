//! Limits the concurrent calls to each push service, so that a slow one holds up no other. Each
//! service has a *lane* with a fixed number of permits (*places*).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout};

/// Maximum wait for a permit. Waiting spreads out a burst of calls to a healthy service.
const WAIT: Duration = Duration::from_secs(1);
/// A service is slow if its last call took longer than this. Calls to it then do not wait for a
/// permit.
const SLOW: Duration = Duration::from_millis(500);
/// Limits all calls together to the permits of this many lanes, because browsers can name any
/// number of services.
const FULL_LANES: usize = 16;

struct Lane {
    permits: Arc<Semaphore>,
    is_slow: AtomicBool,
}

/// A permit for one call. Dropping it records whether the call was slow.
pub(crate) struct CallPermit {
    lane: Arc<Lane>,
    since: Instant,
    _permits: [OwnedSemaphorePermit; 2],
}

impl Drop for CallPermit {
    fn drop(&mut self) {
        let is_slow = self.since.elapsed() > SLOW;
        self.lane.is_slow.store(is_slow, Ordering::Relaxed);
    }
}

pub(crate) struct Lanes {
    /// Number of permits in each lane.
    permits: usize,
    all: Arc<Semaphore>,
    /// The lanes by service. A lane is dropped when its last call ends.
    lanes: Mutex<BTreeMap<String, Weak<Lane>>>,
}

impl Lanes {
    pub fn new(permits: usize) -> Self {
        Self {
            permits,
            all: Arc::new(Semaphore::new(permits * FULL_LANES)),
            lanes: Mutex::default(),
        }
    }

    /// Number of calls in flight, to all services together.
    pub fn under_way(&self) -> usize {
        self.permits * FULL_LANES - self.all.available_permits()
    }

    /// Acquires a permit for one call to `service`. `None` if too many calls are in flight.
    pub async fn enter(&self, service: &str) -> Option<CallPermit> {
        let lane = self.lane(service);
        let permits = Arc::clone(&lane.permits);
        let own = if lane.is_slow.load(Ordering::Relaxed) {
            permits.try_acquire_owned().ok()?
        } else if let Ok(own) = timeout(WAIT, permits.acquire_owned()).await {
            own.ok()?
        } else {
            lane.is_slow.store(true, Ordering::Relaxed);
            return None;
        };
        let common = Arc::clone(&self.all).try_acquire_owned().ok()?;
        Some(CallPermit {
            lane,
            since: Instant::now(),
            _permits: [common, own],
        })
    }

    fn lane(&self, service: &str) -> Arc<Lane> {
        let mut lanes = self.lanes.lock();
        if let Some(lane) = lanes.get(service).and_then(Weak::upgrade) {
            return lane;
        }
        lanes.retain(|_, lane| lane.strong_count() > 0);
        let lane = Arc::new(Lane {
            permits: Arc::new(Semaphore::new(self.permits)),
            is_slow: AtomicBool::new(false),
        });
        lanes.insert(service.to_owned(), Arc::downgrade(&lane));
        lane
    }
}

#[cfg(test)]
mod tests;
