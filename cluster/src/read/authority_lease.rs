//! Limits how long this node may serve a group while its home is unreachable, because its replica
//! of the members and bans becomes outdated.
//!
//! This node renews a lease with an empty proposal. The proposal writes nothing, and succeeds
//! when a quorum has confirmed the leader. Neither a relay of the region nor a voter without a
//! quorum can renew the lease.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Batch, Commit, Store, StoreError, Table, keys, scan_pages};
use folkmoot_wire::{Code, Fault, ShardId, safeguard};
use parking_lot::Mutex;
use tokio::time::sleep_until;

use crate::environment::Clock;
use crate::view::ClusterView;

/// Number of renewals during one lease.
const RENEWALS: u32 = 12;
/// Maximum interval between renewals.
const LONGEST_PAUSE: Duration = Duration::from_secs(600);
/// Maximum interval between renewal attempts after a lease has expired.
const RECHECK: Duration = Duration::from_secs(10);
/// Maximum time until a node notices that a lease has expired, or that its machine was asleep.
const WAKE: Duration = Duration::from_secs(1);
/// Number of leases read at once.
const PAGE: usize = 1_000;

/// The leases of this node. They expire by [`Clock::uptime`], because users may be banned while
/// the machine sleeps.
pub struct AuthorityLeases {
    /// How long a lease is valid after its renewal.
    time: Duration,
    /// The uptime at which the lease of each shard expires.
    ends: Mutex<BTreeMap<ShardId, Duration>>,
    /// When the lease of a shard that is not in `ends` expires: one lease after this node's start.
    unknown: Duration,
    /// Number of shards whose lease had expired at the last check.
    not_served: AtomicUsize,
    commit: Arc<dyn Commit>,
    clock: Arc<dyn Clock>,
}

impl AuthorityLeases {
    /// Restores the leases from before this start. `time`: the length of a lease.
    ///
    /// # Errors
    /// When the store fails.
    pub fn open(
        time: Duration,
        store: Arc<dyn Store>,
        commit: Arc<dyn Commit>,
        clock: Arc<dyn Clock>,
    ) -> Result<Self, StoreError> {
        let (now, wall_ms) = (clock.uptime(), clock.wall_ms());
        let mut ends = BTreeMap::new();
        for page in scan_pages(&*store, Table::Node, keys::node::leases(), PAGE) {
            for (key, heard) in page? {
                let heard = <[u8; 8]>::try_from(&heard[..]).map(u64::from_be_bytes);
                let ago = wall_ms.saturating_sub(heard.unwrap_or_default());
                let left = time.saturating_sub(Duration::from_millis(ago));
                ends.insert(keys::node::parse_lease(&key)?, now + left);
            }
        }
        Ok(Self {
            time,
            ends: Mutex::new(ends),
            unknown: now + time,
            not_served: AtomicUsize::new(0),
            commit,
            clock,
        })
    }

    /// The current time on the clock that measures leases: the uptime.
    pub(crate) fn now(&self) -> Duration {
        self.clock.uptime()
    }

    /// How long a lease is valid.
    pub(crate) fn time(&self) -> Duration {
        self.time
    }

    /// Records how many shards of this node have no valid lease.
    pub(crate) fn note_not_served(&self, shards: usize) {
        self.not_served.store(shards, Ordering::Relaxed);
    }

    /// Checks whether this node may answer from its replica of the shard.
    ///
    /// # Errors
    /// `unavailable` when the lease has expired.
    pub fn check(&self, shard: ShardId) -> Result<(), Fault> {
        match self.has_ended(shard) {
            false => Ok(()),
            true => Err(Fault::new(
                Code::Unavailable,
                format!(
                    "the home of the group has not answered for {} s: this node no longer knows who may see the group",
                    self.time.as_secs()
                ),
            )),
        }
    }

    /// Number of shards on this node whose lease had expired at the last check.
    pub fn not_served(&self) -> usize {
        self.not_served.load(Ordering::Relaxed)
    }

    /// Gives a new shard the lease of the shard from which it was split off.
    pub fn inherit(&self, shard: ShardId, parent: ShardId) {
        let mut ends = self.ends.lock();
        if let Some(end) = ends.get(&parent).copied() {
            ends.entry(shard).or_insert(end);
        }
    }

    pub(crate) fn has_ended(&self, shard: ShardId) -> bool {
        safeguard!(AuthorityLease, self.end(shard) <= self.now())
    }

    fn end(&self, shard: ShardId) -> Duration {
        let end = self.ends.lock().get(&shard).copied();
        end.unwrap_or(self.unknown)
    }

    /// Calls `on_expiry` within [`WAKE`] whenever the lease of one of `shards` expires. Never returns.
    pub(crate) async fn watch(
        &self,
        view: &ClusterView,
        shards: impl Fn() -> BTreeSet<ShardId>,
        on_expiry: impl Fn(ShardId),
    ) {
        let mut checked = self.now();
        loop {
            sleep_until(view.next_beat(self.pause().min(WAKE))).await;
            let now = self.now();
            for shard in shards() {
                let end = self.end(shard);
                if checked < end && end <= now {
                    on_expiry(shard);
                }
            }
            checked = now;
        }
    }

    /// Renews the lease of a shard after its home has answered. The lease counts from `asked`, the
    /// value of [`AuthorityLeases::now`] when the request was sent.
    pub(crate) fn renew(&self, shard: ShardId, asked: Duration) {
        self.ends.lock().insert(shard, asked + self.time);
        let mut batch = Batch::default();
        let heard = Bytes::copy_from_slice(&self.clock.wall_ms().to_be_bytes());
        batch.put(Table::Node, keys::node::lease(shard), heard);
        // If a crash loses this write, the node restarts with the previous lease.
        self.commit.submit(batch, Box::new(|_| ()));
    }

    /// The interval between two renewals.
    fn pause(&self) -> Duration {
        (self.time / RENEWALS).min(LONGEST_PAUSE)
    }

    /// Waits until the leases must be renewed again. Returns early if the lease of one of `shards`
    /// has expired, because this node may have only just begun to serve that shard. Returns at once
    /// after a long sleep of the machine.
    pub(crate) async fn wait_for_next_renewal(
        &self,
        view: &ClusterView,
        shards: impl Fn() -> Vec<ShardId>,
    ) {
        let (pause, began) = (self.pause(), self.now());
        loop {
            sleep_until(view.next_beat(pause.min(WAKE))).await;
            let rested = self.now().saturating_sub(began);
            let ended = |shard| self.has_ended(shard);
            if rested >= pause || (rested >= RECHECK && shards().into_iter().any(ended)) {
                return;
            }
        }
    }
}
