//! Keeps the logs of two clusters from [copied folders](crate::folder_copies) out of one series, in
//! which a restore would mix them. Nobody can tell which is the real one, so neither writes.

use anyhow::{Context, bail};
use folkmoot_backup::calendar::second;
use folkmoot_backup::repository::Repository;
use folkmoot_object_store::Listed;

use super::Backups;
use super::original::SILENCE;
use super::settings::Settings;

impl Backups {
    /// Fails while a copy runs. Returns the objects of those that have stopped.
    pub(super) async fn check_copies(
        &self,
        repository: &Repository,
        since_ms: u64,
    ) -> anyhow::Result<Vec<Listed>> {
        let (objects, place) = repository.storage.folder(&format!("runs/{since_ms}"));
        let copies = self.runs.renew(objects, &place, SILENCE, self.now_ms());
        let copies = copies.await.context("cannot read the backup")?;
        if let Some(copy) = copies.running.iter().min_by_key(|copy| copy.changed_ms) {
            bail!(
                "a node from a copy of a data folder used this backup at {}. Stop the copy, or run `folkmoot backup off` there: the backup goes on two minutes later",
                second(copy.changed_ms)
            );
        }
        Ok(copies.stopped)
    }

    /// Begins a new series after a copy, which may have written into the present one. Only then
    /// deletes its objects, so that a node which dies in between does not forget it.
    pub(super) async fn leave_series_of_copies(
        &self,
        settings: &Settings,
        repository: &Repository,
        stopped: Vec<Listed>,
    ) -> anyhow::Result<()> {
        // Noted first, because the new settings end this task.
        let former = std::mem::replace(&mut *self.stopped_copies.lock(), stopped.clone());
        if stopped.iter().any(|copy| !former.contains(copy)) {
            tracing::warn!("a copy has used the backup: all shards save their states again");
            let cluster = &self.node.cluster;
            let settings = settings.clone().with_new_series(cluster);
            let stored = settings.store(cluster).await;
            stored.inspect_err(|_| *self.stopped_copies.lock() = former)?;
            bail!("this node waits for the new series");
        }
        let (objects, _) = repository.storage.folder("");
        for copy in stopped {
            // The cleanup reports a place that allows no deletion.
            let _ = objects.delete(&copy.name).await;
        }
        Ok(())
    }
}
