//! Backs up the archived objects of the shards that this node leads, and erases the copies that no
//! week of the backup needs.

use std::collections::BTreeSet;

use folkmoot_cluster::Cluster;
use folkmoot_ports::archive::{PartName, setting_of};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::ShardId;
use tokio::sync::watch;

use super::{Backups, Round, Task};
use crate::archive::{self, Copies, Missing, PartCopy, WAYS_BACK};
use crate::repository::Repository;

/// Interval between comparisons of the backup with the rows, in milliseconds. After one that has
/// failed, `RETRY_MS` applies instead.
const COMPARE_EVERY_MS: u64 = 3_600_000;
const RETRY_MS: u64 = 5 * 60_000;

impl Backups {
    /// Keeps the backup's copy of the archive up to date. Compares it with the rows periodically,
    /// when an operator asks, and after this node has written objects or taken over a shard.
    pub(super) async fn save_archive(&self, mut rounds: watch::Receiver<Round>) {
        let cluster: &Cluster = &self.node.cluster;
        let (mut due_ms, mut compared) = (0, None);
        let mut failure: Option<String> = None;
        while rounds.changed().await.is_ok() {
            let round = rounds.borrow_and_update().clone();
            let led: BTreeSet<ShardId> = self.writers.lock().keys().copied().collect();
            let written = cluster.archive_counts().written;
            let now = Some((round.requests.comparing, written, led.clone()));
            let is_changed = now != compared;
            if let Some(repository) = &round.repository
                && (is_changed || due_ms <= self.now_ms())
            {
                let result = self.compare_archive(repository, &led).await;
                failure = result.err().map(|error| format!("the archive: {error:#}"));
                // An object's row is written after its upload, so compare once more in the round
                // after a change.
                due_ms = match (&failure, is_changed) {
                    (Some(_), _) => self.now_ms() + RETRY_MS,
                    (None, true) => 0,
                    (None, false) => self.now_ms() + COMPARE_EVERY_MS,
                };
                compared = now;
            }
            let error = failure.clone().map(anyhow::Error::msg);
            self.finish(Task::Archive, round.requests, error.map_or(Ok(()), Err));
        }
    }

    async fn compare_archive(
        &self,
        repository: &Repository,
        led: &BTreeSet<ShardId>,
    ) -> anyhow::Result<()> {
        if led.is_empty() {
            return Ok(());
        }
        let placement = self.node.cluster.view.placement();
        // List the copies even without an archive setting: the cluster may have been restored to a
        // time before it had an archive.
        let mut copies = Copies::list(repository).await?;
        let (mut result, mut missing) = (Ok(()), Missing::default());
        if let Some(setting) = setting_of(placement.state()) {
            if !copies.markers.contains(&setting.marker) {
                archive::save_marker(repository, setting.marker).await?;
            }
            let mut shards = Vec::from_iter(placement.shards());
            shards.retain(|shard| led.contains(&shard.id));
            for shard in shards {
                let saved = self.save_parts(repository, shard, &mut copies, &mut missing);
                result = result.and(saved.await);
            }
        }
        // Erased texts must leave the backup even while the bucket fails.
        for (name, copy) in &copies.parts {
            self.retire(repository, led, name, copy).await?;
        }
        result?;
        anyhow::ensure!(
            missing.objects == 0,
            "the bucket lacks {missing}, of which the backup has no copy. {WAYS_BACK}"
        );
        Ok(())
    }

    /// Saves the shard's archived objects that the backup lacks. If such an object is missing or
    /// damaged in the bucket, adds it to `missing`. Removes all objects that the shard uses from
    /// `copies`.
    async fn save_parts(
        &self,
        repository: &Repository,
        shard: &Shard,
        copies: &mut Copies,
        missing: &mut Missing,
    ) -> anyhow::Result<()> {
        let source = &self.node.archive;
        for group in source.groups_of(shard).await? {
            for part in source.parts_of(group).await? {
                let copy = copies.parts.remove(&part.name).unwrap_or_default();
                copy.keep(repository).await?;
                if copy.is_saved() {
                    continue;
                }
                match source.verified(&part).await? {
                    Some(bytes) => {
                        archive::save(repository, &part.name, bytes, self.now_ms()).await?;
                    }
                    None => missing.add(&part),
                }
            }
        }
        Ok(())
    }

    /// Marks the backup's copy of an archived object as unused if its group no longer uses it, and
    /// erases it once it has expired. Only acts if `led` has the group's home or birth shard.
    async fn retire(
        &self,
        repository: &Repository,
        led: &BTreeSet<ShardId>,
        name: &PartName,
        copy: &PartCopy,
    ) -> anyhow::Result<()> {
        let cluster: &Cluster = &self.node.cluster;
        let home = cluster.view.home_of(&name.group).map(|home| home.id);
        let is_due = copy.is_due(self.now_ms());
        let is_waiting = copy.unused_since_ms().is_some() && !is_due;
        // Nodes can disagree about the home of a group that has moved, but not about the shard in
        // which it was created.
        let placement = cluster.view.placement();
        let first = placement.birth_shard(&name.group).map(|shard| shard.id);
        let is_mine = led.contains(&first.unwrap_or(ShardId::META))
            || home.is_some_and(|home| led.contains(&home));
        if is_waiting || !is_mine {
            return Ok(());
        }
        // A group whose region is gone has no home that could answer.
        let is_used = match home {
            Some(_) => self.node.archive.is_used(name).await,
            None => Some(false),
        };
        match is_used {
            Some(false) if is_due => copy.erase(repository).await,
            Some(false) => archive::mark_unused(repository, name, self.now_ms()).await,
            Some(true) => copy.keep(repository).await,
            None => Ok(()),
        }
    }
}
