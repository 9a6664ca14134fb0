//! Runs the collector on each of the 256 slices of the bucket once a week. The living nodes with
//! votes share the slices, and renew the claim of their cluster.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_backup::calendar::WEEK_MS;
use folkmoot_backup::catalog::Catalog;
use folkmoot_backup::settings::Settings;
use folkmoot_cluster::Cluster;
use folkmoot_data_folder::Folder;
use folkmoot_ports::archive::setting_of;
use folkmoot_ports::restored::{is_paused, live_since_ms};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::MetaState;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use super::bucket::Bucket;
use super::claims::Claim;
use super::collector::{Collected, Collector, Times};
use super::same_bucket::living_voters;

/// The file in the data folder that stores [`Progress`]. It is not kept in the bucket, because
/// nodes from before a restore could then report slices as done, and nobody would remove their
/// wrong marks.
const FILE: &str = "archive-collected.json";
/// Interval between checks for slices that are due, which also retry the failed ones.
const POLL_EVERY: Duration = Duration::from_mins(30);

/// The slices that this node has finished in one week. `week` counts the weeks since 1970.
#[derive(Default, Serialize, Deserialize)]
struct Progress {
    week: u64,
    slices: BTreeSet<u8>,
}

impl Progress {
    fn read(folder: &Folder, now_ms: u64) -> Self {
        let (week, json) = (now_ms / WEEK_MS, folder.read(FILE).unwrap_or_default());
        let mut progress: Self = serde_json::from_str(&json).unwrap_or_default();
        if std::mem::replace(&mut progress.week, week) != week {
            progress.slices.clear();
        }
        progress
    }

    async fn finish(&mut self, folder: &Folder, slice: u8) -> anyhow::Result<()> {
        self.slices.insert(slice);
        let (folder, json) = (folder.clone(), serde_json::to_vec(self)?);
        tokio::task::spawn_blocking(move || folder.write(FILE, &json)).await?
    }

    /// Returns the unfinished slices of `me`. The slices are assigned to `nodes` round-robin.
    fn due(&self, me: NodeId, nodes: &[NodeId]) -> Vec<u8> {
        let shares = (0..=u8::MAX).zip(nodes.iter().cycle());
        let due = shares.filter(|(slice, node)| **node == me && !self.slices.contains(slice));
        due.map(|(slice, _)| slice).collect()
    }
}

/// Periodically renews the cluster's claim and collects the slices that are due, until the future
/// is dropped.
pub async fn run(cluster: Arc<Cluster>, bucket: Arc<Bucket>, folder: Folder) {
    loop {
        renew_claim(&cluster, &bucket).await;
        sleep(POLL_EVERY).await;
        if let Err(error) = collect_due(&cluster, &bucket, &folder).await {
            tracing::warn!("unused objects stay in the archive until the next attempt: {error:#}");
        }
    }
}

async fn renew_claim(cluster: &Cluster, bucket: &Bucket) {
    let state = Arc::clone(cluster.view.placement().state());
    if setting_of(&state).is_some()
        && living_voters(cluster).contains(&cluster.me())
        && let Err(error) = Claim::of(&state).renew(bucket).await
    {
        tracing::warn!(%error, "cannot renew the claim on the archive, which keeps other clusters from deleting there: check `s3_bucket` and its access key");
    }
}

/// Whether the collector should run. A cluster that was restored to a time before it had an archive
/// has no archive setting, but may still have objects.
fn has_work(state: &MetaState) -> bool {
    !is_paused(state) && (setting_of(state).is_some() || live_since_ms(state) > 0)
}

async fn collect_due(cluster: &Cluster, bucket: &Bucket, folder: &Folder) -> anyhow::Result<()> {
    let state = Arc::clone(cluster.view.placement().state());
    if !has_work(&state) {
        return Ok(());
    }
    let mut progress = Progress::read(folder, cluster.wall_ms());
    let due = progress.due(cluster.me(), &living_voters(cluster));
    if due.is_empty() {
        return Ok(());
    }
    let restorable_ms = restorable_ms(&state).await.unwrap_or_else(|error| {
        tracing::warn!("cannot list the backup, so unused objects stay in the archive: {error:#}");
        0
    });
    // A failure in one slice does not stop the others.
    let mut result = Ok(());
    for slice in due {
        let times = Times {
            now_ms: cluster.wall_ms(),
            restorable_ms,
            live_since_ms: live_since_ms(&state),
        };
        let collector = Collector {
            bucket,
            usage: cluster,
            times,
        };
        match collector.collect(slice).await {
            Ok(objects) => {
                if objects != Collected::default() {
                    tracing::info!(slice, ?objects, "compared the archive with the rows");
                }
                progress.finish(folder, slice).await?;
            }
            Err(error) => result = Err(anyhow::Error::from(error)),
        }
    }
    result
}

/// Returns the earliest time that the backup can restore, or `u64::MAX` if backups are off. It is
/// read from the backup, which keeps old weeks as long as it can restore no newer one.
async fn restorable_ms(state: &MetaState) -> anyhow::Result<u64> {
    let Some(settings) = Settings::of(state).filter(|settings| settings.series.is_some()) else {
        return Ok(u64::MAX);
    };
    let repository = settings.open().await?;
    let periods = Catalog::read(&repository.storage).await?.periods();
    // Without a restorable period, keep everything: `--accept-loss` may still restore some shards,
    // however old they are.
    Ok(periods.first().map_or(0, |(from, _)| *from))
}

#[cfg(test)]
mod tests;
