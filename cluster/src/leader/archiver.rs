//! Moves old entries into the archive's S3 bucket, at a shard's leader. Entries are stored in
//! parts, one object each, and a part that contains recalled or expired entries is rewritten. A
//! cluster that never had an archive does no work for this.

mod parts;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::Sequencer;
use folkmoot_ports::restored;
use folkmoot_storage::{Keyspace, keys, log};
use folkmoot_wire::limits::retention::SCAN_EVERY_MS;
use folkmoot_wire::proto::ArchiveSetting;
use folkmoot_wire::{Fault, expiry};
use futures_util::{StreamExt, stream};
use tokio::time::{sleep, timeout};

use super::cuts::{Cuts, HEADS};
use crate::read::local_reads::storage;
use crate::shared::Shared;
use parts::{Failure, GroupParts};

/// Maximum number of groups of a shard that are archived concurrently.
const GROUPS: usize = 4;
/// Maximum pause after a failure if an erasure is waiting for the archiver.
const PAUSE_FOR_ERASURE: Duration = Duration::from_mins(5);

/// Moves the old entries of one shard into the archive while this node leads the shard.
pub(crate) struct Archiver {
    cuts: Cuts,
    shared: Arc<Shared>,
}

impl Archiver {
    pub(crate) fn new(cuts: &Cuts, shared: &Arc<Shared>) -> Self {
        Self {
            cuts: cuts.clone(),
            shared: Arc::clone(shared),
        }
    }

    /// Runs until the replica ends.
    pub(crate) async fn run(self) {
        let mut retry = self.cuts.progress.every;
        loop {
            self.wait_for_other_setting(None).await;
            self.cuts.voter.raft.wait_until_leading().await;
            let Some(setting) = self.setting() else {
                continue;
            };
            let ms = Some(setting.after_ms).filter(|ms| (1..SCAN_EVERY_MS).contains(ms));
            let every = Duration::from_millis(ms.unwrap_or(SCAN_EVERY_MS));
            let every = every.min(self.cuts.progress.purge_every);
            let mut wakes = self.shared.archive.wakes.subscribe();
            let pause;
            // Each failed write may leave an object behind, so the pauses grow.
            (pause, retry) = match Box::pin(self.scan()).await {
                Ok(true) => continue,
                Ok(false) => (every, self.cuts.progress.every),
                Err(fault) => {
                    tracing::warn!(shard = self.cuts.voter.id.0, %fault, "cannot update the archive: the entries stay where they are until the next attempt");
                    (retry.min(every), (retry * 2).min(every))
                }
            };
            let least = retry.min(PAUSE_FOR_ERASURE);
            let woken = async {
                // Ignore wake-ups for a while: an erasure sends one every few seconds, and each
                // scan reads all heads.
                sleep(least).await;
                // `changed` cannot fail, because this task keeps the sender alive.
                let _ = wakes.changed().await;
            };
            tokio::select! {
                biased;
                _ = timeout(pause, self.wait_for_other_setting(Some(setting))) => {}
                () = woken => {}
            }
        }
    }

    /// The archive's setting, if there is one. Also `None` in a restored cluster until it goes
    /// live, because the restore may be only a trial.
    fn setting(&self) -> Option<ArchiveSetting> {
        let placement = self.shared.view.placement();
        let state = Some(placement.state()).filter(|state| !restored::is_paused(state))?;
        state.retention.as_ref()?.archive
    }

    async fn wait_for_other_setting(&self, known: Option<ArchiveSetting>) {
        let has_changed = || self.setting() != known;
        self.shared.view.wait_until(has_changed).await;
    }

    /// Updates the archive for all groups of the shard. Returns whether another scan should follow
    /// at once.
    async fn scan(&self) -> Result<bool, Fault> {
        let (placement, voter) = (self.shared.view.placement(), &self.cuts.voter);
        let Some(shard) = placement.shard(voter.id) else {
            return Ok(false);
        };
        let (slots, sizes) = (voter.extent.slots(), self.shared.archive.sizes);
        let (mut from, to) = keys::slots::range(shard.region, slots.0, slots.1);
        let (mut has_more, mut failure) = (false, None);
        loop {
            let keyspace = Keyspace::new(&*self.shared.store, shard.region);
            let heads = log::heads_in(&keyspace, &from, &to, HEADS).map_err(storage)?;
            let Some((last, _)) = heads.last() else {
                return failure.filter(|_| !has_more).map_or(Ok(has_more), Err);
            };
            from = keys::successor(&shard.place(*last).key());
            let mut updates = Vec::new();
            for (group, head) in heads {
                let is_long = head.seq >= head.seq_before_stored() + sizes.least + sizes.newest;
                if expiry::can_expire(&group) && (is_long || head.has_archive()) {
                    let parts = GroupParts {
                        cuts: &self.cuts,
                        shared: &self.shared,
                        shard,
                        group,
                    };
                    updates.push(parts.update());
                }
            }
            let mut updates = stream::iter(updates).buffer_unordered(GROUPS);
            while let Some(result) = updates.next().await {
                match result {
                    Ok(more) => has_more |= more,
                    Err(Failure::Bucket(fault)) => return Err(fault),
                    Err(Failure::Group(fault)) => failure = Some(fault),
                }
                tokio::task::yield_now().await;
            }
            if !voter.raft.status().is_leader {
                return Ok(true);
            }
            tokio::task::yield_now().await;
        }
    }
}
