//! The clock, the randomness and the name resolver of a node. A simulation replaces these, the
//! transport and the store, and nothing else.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Context;
use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::{Drift, Hlc, HlcClock, RESERVE_MS};
use folkmoot_storage::{Batch, Commit, Store, StoreError, Table};
use folkmoot_wire::{limits, without};
use parking_lot::Mutex;
use rand::Rng;
use rustix::time::{ClockId, clock_gettime};
use tokio_util::sync::CancellationToken;

/// The clocks of a machine.
pub trait Clock: Send + Sync + 'static {
    /// The node's time, in milliseconds since 1970.
    fn wall_ms(&self) -> u64;

    /// The best known real time. It differs from [`Clock::wall_ms`] while the node does not
    /// follow a change of the system clock.
    fn civil_ms(&self) -> u64 {
        self.wall_ms()
    }

    /// The latest time that may be the real one. It is later than [`Clock::civil_ms`] while other
    /// nodes have yet to confirm or contradict a step of the system clock.
    fn latest_ms(&self) -> u64 {
        self.civil_ms()
    }

    /// Whether the system clock has jumped far ahead, and it is not yet known whether the new time
    /// is right.
    fn doubts_step(&self) -> bool {
        false
    }

    /// What the system clock shows, whether the node follows it or not.
    fn system_ms(&self) -> u64 {
        self.wall_ms()
    }

    /// The time since a fixed moment. It never goes back, and it counts the time for which the
    /// machine sleeps. Tokio's timers and `Instant` do not: a laptop may wake up days later.
    fn uptime(&self) -> Duration;
}

/// A source of randomness.
pub trait Random: Send + Sync + 'static {
    /// Fills `out` with random bytes.
    fn fill(&self, out: &mut [u8]);

    /// A random number.
    fn number(&self) -> u64 {
        let mut bytes = [0; 8];
        self.fill(&mut bytes);
        u64::from_be_bytes(bytes)
    }
}

/// The clock of the operating system.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn wall_ms(&self) -> u64 {
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .map_or(0, |since| since.as_millis() as u64)
    }

    fn uptime(&self) -> Duration {
        // On Linux, the monotonic clock stops while the machine sleeps.
        #[cfg(target_os = "linux")]
        let now = clock_gettime(ClockId::Boottime);
        #[cfg(not(target_os = "linux"))]
        let now = clock_gettime(ClockId::Monotonic);
        Duration::new(now.tv_sec as u64, now.tv_nsec as u32)
    }
}

/// The randomness of the operating system.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemRandom;

impl Random for SystemRandom {
    fn fill(&self, out: &mut [u8]) {
        rand::rng().fill_bytes(out);
    }
}

/// Reproducible randomness from a seed, for simulations and tests.
pub struct SeededRandom(Mutex<rand::rngs::StdRng>);

impl SeededRandom {
    /// Starts the sequence of `seed`.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self(Mutex::new(rand::SeedableRng::seed_from_u64(seed)))
    }
}

impl Random for SeededRandom {
    fn fill(&self, out: &mut [u8]) {
        self.0.lock().fill_bytes(out);
    }
}

/// Runs work that blocks for a long time, such as rewriting files.
pub trait Blocking: Send + Sync + 'static {
    /// Runs `work` once.
    fn run(&self, work: Box<dyn FnOnce() + Send>);
}

impl dyn Blocking {
    /// Runs blocking `work` on a store, and waits for its result.
    pub(crate) async fn on_store<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let (done, result) = tokio::sync::oneshot::channel();
        self.run(Box::new(move || drop(done.send(work()))));
        result.await.unwrap_or(Err(StoreError::Closed))
    }
}

/// Runs each job in a thread of its own.
#[derive(Debug, Clone, Copy, Default)]
pub struct Threads;

impl Blocking for Threads {
    fn run(&self, work: Box<dyn FnOnce() + Send>) {
        std::thread::spawn(work);
    }
}

/// Resolves host names.
#[async_trait]
pub trait Names: Send + Sync {
    /// The addresses of `host:port`.
    ///
    /// # Errors
    /// When the name is invalid or unknown.
    async fn resolve(&self, name: &str) -> anyhow::Result<Vec<SocketAddr>>;
}

/// A resolver that accepts only numeric addresses, not host names.
pub struct Numeric;

#[async_trait]
impl Names for Numeric {
    async fn resolve(&self, name: &str) -> anyhow::Result<Vec<SocketAddr>> {
        let addr = name.parse().with_context(|| name.to_owned())?;
        Ok(vec![addr])
    }
}

/// The keys, in [`Table::Node`], of two upper bounds for stamps. The higher bound exceeds every
/// stamp issued so far. The first key is written ahead of time, and the second if that write comes
/// too late. With a single key, the late first write could overwrite the second.
const BOUND_KEYS: [&[u8]; 2] = [b"hlc_bound", b"hlc_bound_late"];

/// Issues the timestamps ("stamps") of this node's hybrid logical clock. Stamps always rise, even
/// across restarts.
pub struct Stamps {
    clock: Arc<dyn Clock>,
    store: Arc<dyn Store>,
    commit: Arc<dyn Commit>,
    state: Arc<Mutex<StampState>>,
    /// Cancelled by [`Stamps::begin`], to signal that stamps may be issued.
    begun: CancellationToken,
}

/// The state from which stamps are issued.
struct StampState {
    hlc: HlcClock,
    /// Whether a background write of the next bound is in progress.
    is_writing: bool,
}

/// Builds the batch that stores an upper bound for timestamps under `key`.
fn bound_batch(key: &'static [u8], bound: Hlc) -> Batch {
    let mut batch = Batch::default();
    let bytes = Bytes::copy_from_slice(&bound.as_u64().to_be_bytes());
    batch.put(Table::Node, Bytes::from_static(key), bytes);
    batch
}

impl Stamps {
    /// Opens the clock so that new stamps are higher than the stored bound.
    ///
    /// # Errors
    /// When the store fails.
    pub fn open(
        clock: Arc<dyn Clock>,
        store: Arc<dyn Store>,
        commit: Arc<dyn Commit>,
    ) -> Result<Self, StoreError> {
        let state = StampState {
            hlc: HlcClock::new(Self::bound(&*store)?),
            is_writing: false,
        };
        Ok(Self {
            clock,
            store,
            commit,
            state: Arc::new(Mutex::new(state)),
            begun: CancellationToken::new(),
        })
    }

    /// The stored bound: no stamp issued so far is higher.
    ///
    /// # Errors
    /// When the store fails.
    pub fn bound(store: &dyn Store) -> Result<Hlc, StoreError> {
        let mut bound = Hlc::ZERO;
        for key in BOUND_KEYS {
            let bytes = store.get(Table::Node, key)?;
            let bytes = bytes.and_then(|bytes| <[u8; 8]>::try_from(&bytes[..]).ok());
            let stored = bytes.map(|bytes| Hlc::from_u64(u64::from_be_bytes(bytes)));
            bound = bound.max(stored.unwrap_or(Hlc::ZERO));
        }
        Ok(bound)
    }

    /// Waits until the wall clock has almost reached the bound from before the restart. Stamps
    /// issued earlier would be ahead of the clocks of all other nodes, which would refuse them, and
    /// each further restart would push the stamps further ahead. If the wall clock was set back,
    /// the wait ends after [`RESERVE_MS`]: the node starts, logs a warning, and is not ready while
    /// its peers disagree.
    pub async fn reach_bound(&self) {
        let mut left = RESERVE_MS;
        loop {
            let ahead = self.ahead_ms();
            let wait = ahead.saturating_sub(limits::CLOCK_OFF_MS);
            if wait == 0 {
                return;
            }
            if left == 0 {
                tracing::warn!(
                    ahead_ms = ahead,
                    "the system clock is behind the time at which this node stopped: check time synchronisation"
                );
                return;
            }
            let wait = wait.min(left);
            tokio::time::sleep(Duration::from_millis(wait)).await;
            left -= wait;
        }
    }

    /// Releases the callers of [`Stamps::begun`]. Call it once the clock is known to be correct, or
    /// no peer is able to check it.
    pub fn begin(&self) {
        self.begun.cancel();
    }

    /// Waits for [`Stamps::begin`]. A node with a wrong clock must not issue stamps: other nodes
    /// would refuse them, and all later stamps too until real time catches up, because stamps never
    /// go back.
    pub async fn begun(&self) {
        self.begun.cancelled().await;
    }

    /// Issues the next stamp. The bound is written ahead of time, so a stamp waits for the disk
    /// only after an idle period.
    ///
    /// # Errors
    /// When the bound cannot be persisted: after a restart the node could issue the same stamp
    /// again.
    pub fn tick(&self) -> Result<Hlc, StoreError> {
        let mut state = self.state.lock();
        let stamp = state.hlc.tick(self.clock.wall_ms());
        without!(ClockBound => { return Ok(stamp); });
        let Some(bound) = state.hlc.persist_due() else {
            return Ok(stamp);
        };
        let [ahead, late] = BOUND_KEYS;
        if !state.hlc.is_covered(stamp) {
            self.store.write(bound_batch(late, bound))?;
            self.store.sync()?;
            state.hlc.persisted(bound);
            return Ok(stamp);
        }
        if std::mem::replace(&mut state.is_writing, true) {
            return Ok(stamp);
        }
        // `submit` may wait for the callbacks of earlier batches, which need the lock.
        drop(state);
        let state = Arc::clone(&self.state);
        let done = move |written: Result<(), StoreError>| {
            let mut state = state.lock();
            state.is_writing = false;
            // After a failure, a later stamp tries again.
            if written.is_ok() {
                state.hlc.persisted(bound);
            }
        };
        self.commit
            .submit(bound_batch(ahead, bound), Box::new(done));
        Ok(stamp)
    }

    /// Advances this node's hybrid logical clock past a timestamp from another node.
    ///
    /// # Errors
    /// When the stamp is further ahead than the drift bound.
    pub fn observe(&self, stamp: Hlc) -> Result<(), Drift> {
        let hlc = &mut self.state.lock().hlc;
        hlc.observe(stamp, self.clock.wall_ms(), limits::HLC_DRIFT_MS)
    }

    /// How far the last stamp, or the bound from before the restart, is ahead of the clock, in
    /// milliseconds.
    #[must_use]
    pub fn ahead_ms(&self) -> u64 {
        self.state.lock().hlc.ahead_ms(self.clock.wall_ms())
    }

    /// The best known real time in milliseconds since 1970. Used to expire what other systems
    /// issued, such as tokens.
    #[must_use]
    pub fn civil_ms(&self) -> u64 {
        self.clock.civil_ms()
    }

    /// See [`Clock::latest_ms`].
    #[must_use]
    pub fn latest_ms(&self) -> u64 {
        self.clock.latest_ms()
    }

    /// See [`Clock::doubts_step`].
    #[must_use]
    pub fn doubts_step(&self) -> bool {
        self.clock.doubts_step()
    }

    /// See [`Clock::system_ms`].
    #[must_use]
    pub fn system_ms(&self) -> u64 {
        self.clock.system_ms()
    }

    /// The wall clock on which the stamps are based, in milliseconds since 1970.
    #[must_use]
    pub fn wall_ms(&self) -> u64 {
        self.clock.wall_ms()
    }
}

#[cfg(test)]
pub(crate) mod tests;
