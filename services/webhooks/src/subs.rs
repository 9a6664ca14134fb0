//! Looks up the `sub` of users, which is their id in the application, so that events can include
//! it.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::events::Event;
use folkmoot_wire::limits::erasure::SUB_CACHED;
use folkmoot_wire::proto::row;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, RegionId, UserId};
use futures_util::future::join_all;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::time::{Instant, sleep, timeout};

use crate::event_json::cloud_event;

/// Maximum number of users in the cache. A full cache is cleared.
const USERS_MAX: usize = 50_000;
/// How long an event waits for a `sub`. The first session of a user stores it, and the user can
/// send a message a moment earlier.
const WAIT: Duration = Duration::from_secs(1);
/// Interval between reads while an event waits for a `sub`.
const PAUSE: Duration = Duration::from_millis(200);
/// How long the node caches that a user has no `sub` yet, so that further events do not wait.
/// `UNREACHABLE_FOR` applies instead if the user's home did not respond.
const NOT_STORED_FOR: Duration = Duration::from_secs(2);
const UNREACHABLE_FOR: Duration = Duration::from_secs(30);
/// How long after a failed read no event waits for the recipients of that region.
const OUTAGE_FOR: Duration = Duration::from_secs(5);

#[derive(Clone)]
enum CachedSub {
    /// A cached `sub`, and the time from which the node reads it again. Only an erasure changes a
    /// user's `sub`.
    Sub(String, Instant),
    /// The user's `sub` is missing or could not be read. The node reads it again from this time on.
    MissingUntil(Instant),
    /// Like `MissingUntil`, after a read that did not wait. An event that may wait reads again.
    NotAwaitedUntil(Instant),
}

/// Where the `sub` of users is stored.
#[async_trait]
pub(crate) trait SubStore: Send + Sync {
    /// Reads a user's `sub` for an event; `None` if none is stored. `event_ms` is the event's time,
    /// in milliseconds since 1970.
    async fn read(&self, user: UserId, event_ms: u64) -> Result<Option<String>, Fault>;

    /// Whether this node knows that the user is erased.
    fn is_erased(&self, user: UserId) -> bool;
}

/// A region in which the last read has failed.
struct Outage {
    failed: Instant,
    /// When the last read in the background began.
    probed: Option<Instant>,
}

/// Caches the `sub` of the users in recent events.
pub(crate) struct Subs {
    store: Box<dyn SubStore>,
    known: Mutex<BTreeMap<UserId, CachedSub>>,
    outages: Mutex<BTreeMap<RegionId, Outage>>,
}

impl Subs {
    pub(crate) fn new(store: impl SubStore + 'static) -> Self {
        Self {
            store: Box::new(store),
            known: Mutex::default(),
            outages: Mutex::default(),
        }
    }

    /// Returns the event as a CloudEvent, with the `sub` of each user in it. A `sub` can be
    /// missing, because events do not wait for the end of an outage at a user's home.
    pub(crate) async fn cloud_event(&self, event: &Event) -> Value {
        let mut json = cloud_event(event);
        let header = &event.header;
        for (field, user) in [("sub", &header.sender), ("subject_sub", &header.subject)] {
            if let Ok(user) = UserId::from_slice(user)
                && let Some(sub) = self.sub_of(user, event.time_ms()).await
            {
                json["data"][field] = sub.into();
            }
        }
        let mentioned = header
            .mentions
            .iter()
            .filter_map(|user| UserId::from_slice(user).ok());
        let reads: Vec<_> = mentioned
            .map(|user| self.sub_of(user, event.time_ms()))
            .collect();
        if !reads.is_empty() {
            json["data"]["mention_subs"] = join_all(reads).await.into();
        }
        json
    }

    /// The `sub` of a user, without waiting for a first session that is about to store it, or for a
    /// region that has just failed to answer. Reads in the background find the end of such an outage.
    pub(crate) async fn stored_sub(self: &Arc<Self>, user: UserId) -> Option<String> {
        let former = match self.cached(user, 0) {
            ControlFlow::Break(sub) => return sub,
            ControlFlow::Continue(former) => former,
        };
        match self.probe_if_down(user) {
            true => former,
            false => self.read(user, 0, former).await,
        }
    }

    /// Returns whether the user's region is down. If so, starts at most one read in each `WAIT`.
    fn probe_if_down(self: &Arc<Self>, user: UserId) -> bool {
        let mut outages = self.outages.lock();
        let outage = outages.get_mut(&user.region());
        let Some(outage) = outage.filter(|outage| outage.failed.elapsed() < OUTAGE_FOR) else {
            return false;
        };
        if outage.probed.is_none_or(|at| at.elapsed() >= WAIT) {
            outage.probed = Some(Instant::now());
            let subs = Arc::clone(self);
            tokio::spawn(async move { subs.sub_of(user, 0).await });
        }
        true
    }

    async fn sub_of(&self, user: UserId, event_ms: u64) -> Option<String> {
        match self.cached(user, event_ms) {
            ControlFlow::Break(sub) => sub,
            ControlFlow::Continue(former) => self.read(user, event_ms, former).await,
        }
    }

    /// Looks up a user's `sub` in the cache. `Break` has the final result. `Continue` means that
    /// the caller must read the store, and has the outdated `sub`, if any.
    fn cached(&self, user: UserId, event_ms: u64) -> ControlFlow<Option<String>, Option<String>> {
        if self.store.is_erased(user) {
            self.known.lock().remove(&user);
            return ControlFlow::Break(None);
        }
        let (known, now) = (self.known.lock().get(&user).cloned(), Instant::now());
        match known {
            Some(CachedSub::Sub(sub, until)) if now < until => ControlFlow::Break(Some(sub)),
            Some(CachedSub::Sub(sub, _)) => ControlFlow::Continue(Some(sub)),
            Some(CachedSub::MissingUntil(until)) if now < until => ControlFlow::Break(None),
            Some(CachedSub::NotAwaitedUntil(until)) if event_ms == 0 && now < until => {
                ControlFlow::Break(None)
            }
            _ => ControlFlow::Continue(None),
        }
    }

    /// Reads a `sub` and caches it. Keeps the `former` one if the read fails.
    async fn read(&self, user: UserId, event_ms: u64, former: Option<String>) -> Option<String> {
        let missing = |time| CachedSub::MissingUntil(Instant::now() + time);
        let read = self.store.read(user, event_ms).await;
        if read.is_ok() {
            self.outages.lock().remove(&user.region());
        } else {
            let (failed, probed) = (Instant::now(), None);
            self.outages
                .lock()
                .insert(user.region(), Outage { failed, probed });
        }
        let (sub, learned) = match read.or_else(|fault| former.map(Some).ok_or(fault)) {
            Ok(Some(sub)) => (
                Some(sub.clone()),
                CachedSub::Sub(sub, Instant::now() + SUB_CACHED),
            ),
            Ok(None) if event_ms == 0 => (
                None,
                CachedSub::NotAwaitedUntil(Instant::now() + NOT_STORED_FOR),
            ),
            Ok(None) => (None, missing(NOT_STORED_FOR)),
            Err(_) => (None, missing(UNREACHABLE_FOR)),
        };
        let mut known = self.known.lock();
        if known.len() >= USERS_MAX {
            known.clear();
        }
        known.insert(user, learned);
        sub
    }
}

#[async_trait]
impl SubStore for Arc<dyn ClusterPort> {
    /// Retries only while the event is younger than `WAIT`, so that the waits for a group's events
    /// do not add up.
    async fn read(&self, user: UserId, event_ms: u64) -> Result<Option<String>, Fault> {
        let age = Duration::from_millis(self.wall_ms().saturating_sub(event_ms));
        let end = Instant::now() + WAIT.saturating_sub(age);
        loop {
            let row = self.row_at_home(user.self_group(), RowKey::Person);
            let row = match timeout(WAIT, row).await.map_err(|_| Code::Deadline)? {
                Err(fault) if fault.code == Code::NotFound => None,
                row => row?,
            };
            if let Some(row::Value::Person(person)) = row.and_then(|row| row.value)
                && !person.sub.is_empty()
            {
                return Ok(Some(person.sub));
            }
            if Instant::now() >= end {
                return Ok(None);
            }
            sleep(PAUSE).await;
        }
    }

    fn is_erased(&self, user: UserId) -> bool {
        self.is_known_erased(user)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use folkmoot_wire::Slot;

    use super::*;

    /// Counts its reads. Region 2 is unreachable. The users of region 3 are erased after the first
    /// read.
    struct Store(Arc<AtomicUsize>);

    #[async_trait]
    impl SubStore for Store {
        async fn read(&self, user: UserId, _: u64) -> Result<Option<String>, Fault> {
            self.0.fetch_add(1, Ordering::Relaxed);
            if user.region() == RegionId(2) {
                sleep(WAIT).await;
                return Err(Code::Deadline.into());
            }
            Ok(Some("ann".to_owned()))
        }

        fn is_erased(&self, user: UserId) -> bool {
            user.region() == RegionId(3) && self.0.load(Ordering::Relaxed) > 0
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_erasure_ends_a_cached_sub() {
        let subs = Arc::new(Subs::new(Store(Arc::default())));
        let user = UserId::new(RegionId(3), Slot(1), [1; 11]);
        assert_eq!(subs.stored_sub(user).await.as_deref(), Some("ann"));
        assert_eq!(subs.stored_sub(user).await, None);
    }

    #[tokio::test(start_paused = true)]
    async fn the_recipients_of_an_unreachable_region_cost_one_read_and_one_probe() {
        let reads = Arc::new(AtomicUsize::new(0));
        let subs = Arc::new(Subs::new(Store(Arc::clone(&reads))));
        let user = |region, number| UserId::new(RegionId(region), Slot(1), [number; 11]);
        for number in 0..100 {
            assert_eq!(subs.stored_sub(user(2, number)).await, None);
        }
        sleep(PAUSE).await;
        assert_eq!(reads.load(Ordering::Relaxed), 2);
        assert_eq!(subs.stored_sub(user(1, 0)).await.as_deref(), Some("ann"));
    }
}
