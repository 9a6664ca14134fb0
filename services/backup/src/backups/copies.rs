//! Keeps two clusters that run from [copied data folders](crate::folder_copies) from writing their
//! logs into one series, where a restore would mix them. Nobody can tell which is the real one, so
//! neither writes. A *series* is an unbroken sequence of backups, in which a log index refers to
//! only one entry.

use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_wire::ShardId;

use super::Backups;
use super::original::SILENCE;
use crate::calendar::format_rfc3339;
use crate::folder_copies::{FOLDER, Place};
use crate::repository::Repository;
use crate::settings::Settings;

impl Backups {
    /// Fails while a node from a copied data folder is using the backup. After such a node has
    /// stopped, begins a new series. Deletes the copy's object only after that, so that a crash in
    /// between does not lose track of the copy.
    pub(super) async fn check_copies(
        &self,
        settings: &Settings,
        repository: &Repository,
        since_ms: u64,
    ) -> anyhow::Result<()> {
        let (objects, folder) = repository.storage.folder(&format!("{FOLDER}/{since_ms}"));
        let place = Place {
            objects,
            folder,
            silence: SILENCE,
            now_ms: self.now_ms(),
        };
        // A copy whose backup is off must not pause that of the other cluster.
        let copies = match settings.series {
            Some(_) => self.runs.renew(&place).await,
            None => self.runs.detect(&place).await,
        };
        let copies = copies.context("cannot read the backup")?;
        if let Some(copy) = copies.running.iter().min_by_key(|copy| copy.changed_ms) {
            bail!(
                "a node from a copy of a data folder used this backup at {}. Stop the copy, or run `folkmoot backup off` there: the backup goes on two minutes later",
                format_rfc3339(copy.changed_ms)
            );
        }
        let Some(series) = settings.series else {
            return Ok(());
        };
        for copy in copies.stopped {
            if may_have_written(series.began_ms, copy.changed_ms, place.now_ms) {
                // Only the leader of the meta shard begins the series: another node may have
                // outdated settings from an old folder.
                let cluster = &self.node.cluster;
                if cluster.leads(ShardId::META) {
                    tracing::warn!(
                        "a copy has used the backup: all shards save their states again"
                    );
                    let settings = settings.clone().with_new_series(cluster);
                    settings.store(cluster).await?;
                }
                bail!("the backup begins again, because a copy of a data folder has used it");
            }
            // Ignore the error: the cleanup reports a location that allows no deletion.
            let _ = objects.delete(&copy.name).await;
        }
        Ok(())
    }
}

/// Whether a copy that has been silent for [`SILENCE`] may have written to a series. A series
/// younger than that counts as untouched whatever the storage's clock says, so that a clock that is
/// ahead does not start one new series after another.
fn may_have_written(series_began_ms: u64, renewed_ms: u64, now_ms: u64) -> bool {
    let age = Duration::from_millis(now_ms.saturating_sub(series_began_ms));
    age >= SILENCE && series_began_ms <= renewed_ms
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_series_from_before_the_end_of_a_copy_must_be_left() {
        assert!(may_have_written(1_000, 5_000, 100_000));
        assert!(!may_have_written(6_000, 5_000, 100_000));
        assert!(!may_have_written(99_000, 500_000, 100_000));
    }
}
