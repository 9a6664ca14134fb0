//! The checkpoint of a shard: the time from which notifications may still wait in the memory of its
//! leader. The next leader goes through the messages since then again, both for the shard's groups
//! and for its users. So a notification can be repeated, and none has to be stored.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use folkmoot_wire::proto::AbsentNews;
use folkmoot_wire::{GroupId, ShardId};
use tokio::time::{sleep, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use crate::{Push, note_earliest};

/// How far the checkpoint stays behind the present. It exceeds the sum of the waits of a message:
/// for readers, for the user's home, for a session in use, and for the first retries. Quiet times
/// and later retries are stored with the user.
pub(crate) const LAG_MS: u64 = 360_000;
/// The least step of a checkpoint, so that a busy shard writes it once a minute.
const STEP_MS: u64 = 60_000;
/// How often to look for shards that this node has begun to lead.
const LOOK: Duration = Duration::from_secs(1);
/// How often to look whether a checkpoint can advance, and to ask homes to catch up.
const TICK: Duration = Duration::from_secs(5);

struct Checkpoint {
    stored_ms: u64,
    /// The last time at which notifications were delayed for longer than usual.
    delayed_ms: u64,
}

impl Checkpoint {
    /// The checkpoint to store now. It rests once it has passed `active_ms`, the time of the last
    /// work, so an idle shard writes nothing.
    fn next(&self, now_ms: u64, active_ms: u64) -> Option<u64> {
        let at = now_ms.saturating_sub(LAG_MS);
        let is_due = self.stored_ms <= active_ms && at >= self.stored_ms + STEP_MS;
        (is_due && at >= self.delayed_ms).then_some(at)
    }
}

impl Push {
    /// Runs one task for each shard and term in which this node leads.
    pub(crate) async fn look_after_shards(self: &Arc<Self>) {
        let mut running = BTreeMap::new();
        loop {
            let led = self.cluster.led_shards();
            for (shard, term) in led.iter().copied() {
                running.entry((shard, term)).or_insert_with(|| {
                    AbortOnDropHandle::new(tokio::spawn(Arc::clone(self).lead(shard)))
                });
            }
            running.retain(|key, _| led.contains(key));
            sleep_until(self.cluster_port.next_beat(LOOK)).await;
        }
    }

    async fn lead(self: Arc<Self>, shard: ShardId) {
        let stored = loop {
            let confirmed = self.cluster.confirm_leader(shard).await;
            match confirmed.and_then(|()| self.cluster.checkpoint(shard)) {
                Ok(stored) => break stored,
                Err(fault) => {
                    tracing::debug!(shard = shard.0, %fault, "cannot read the checkpoint of push notifications now: trying again");
                }
            }
            sleep(TICK).await;
        };
        if let Some(ms) = stored {
            let latest_ms = self.cluster_port.wall_ms().saturating_sub(LAG_MS);
            note_earliest(&self.missed, shard, ms.min(latest_ms));
        }
        let mut checkpoint = Checkpoint {
            stored_ms: stored.unwrap_or(0),
            delayed_ms: 0,
        };
        loop {
            let missed = self.missed.lock().remove(&shard);
            if let Some(since_ms) = missed {
                self.catch_up(shard, since_ms).await;
            }
            let now_ms = self.cluster_port.wall_ms();
            if missed.is_some() || *self.is_paused.borrow() || !self.unreached.lock().is_empty() {
                checkpoint.delayed_ms = now_ms;
            }
            if let Some(ms) = checkpoint.next(now_ms, self.active_ms.load(Ordering::Relaxed)) {
                match self.cluster.set_checkpoint(shard, ms).await {
                    Ok(()) => checkpoint.stored_ms = ms,
                    Err(fault) => {
                        tracing::debug!(shard = shard.0, %fault, "cannot store the checkpoint of push notifications now: trying again");
                    }
                }
            }
            sleep_until(self.cluster_port.next_beat(TICK)).await;
        }
    }

    /// Notes that news of a group did not reach the home of their users.
    pub(crate) fn note_unreached(&self, group: GroupId, news: &AbsentNews) {
        (self.untold).fetch_add(news.users.len() as u64, Ordering::Relaxed);
        let home = self.cluster_port.home_of(&group);
        let stored = home.and_then(|home| self.cluster.checkpoint(home.id).ok().flatten());
        let latest_ms = self.cluster_port.wall_ms().saturating_sub(LAG_MS);
        let since_ms = stored.map_or(latest_ms, |ms| ms.min(latest_ms));
        note_earliest(&self.unreached, ShardId(news.shard), since_ms);
    }

    /// Asks the homes that news did not reach to catch up, until they answer or no longer exist.
    pub(crate) async fn look_after_unreached(&self) {
        loop {
            sleep_until(self.cluster_port.next_beat(TICK)).await;
            let unreached = self.unreached.lock().clone();
            for (home, missed_since_ms) in unreached {
                let request = AbsentNews {
                    shard: home.0,
                    missed_since_ms,
                    ..AbsentNews::default()
                };
                let is_gone = self.cluster_port.placement().shard(home).is_none();
                if is_gone || self.cluster.tell_absent(request).await.is_ok() {
                    self.unreached.lock().remove(&home);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests;
