//! Deletes what the backup no longer needs, and checks that no later series hides the one that the
//! cluster is writing. The leader of the meta shard does this after each change of the settings,
//! and once a day. A *series* is an unbroken sequence of backups. A restore uses the latest one.

use anyhow::Context;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_wire::{NodeId, ShardId};
use tokio::sync::watch;

use super::{Backups, Round, Task};
use crate::calendar::DAY_MS;
use crate::catalog::Catalog;
use crate::cleanup::delete_old;
use crate::files::losses::erase_deleted;
use crate::repository::Repository;

/// Delay before a failed cleanup is retried, in milliseconds. Each cleanup begins by listing all
/// weeks.
const RETRY_MS: u64 = 5 * 60_000;

impl Backups {
    /// Runs the cleanup whenever it is due. A failure remains reported until a cleanup succeeds, or
    /// another node takes over the task.
    pub(super) async fn clean_up(&self, mut rounds: watch::Receiver<Round>) {
        let mut due_ms = 0;
        // Until this time, other nodes may still write the series of the former settings.
        let settled_ms = self.now_ms() + RETRY_MS;
        // After a failure, the number of requests at that time. A further request triggers a retry
        // at once.
        let mut failed_at = None;
        while rounds.changed().await.is_ok() {
            let round = rounds.borrow_and_update().clone();
            let is_asked = failed_at.is_some_and(|requests| round.requests.all > requests);
            if !self.node.cluster.leads(ShardId::META) {
                self.finish(Task::Cleanup, round.requests, Ok(()));
            } else if let Some(repository) = &round.repository
                && (is_asked || due_ms <= self.now_ms())
            {
                let mut result = self.keep_series_last(repository).await;
                if result.is_ok() {
                    result = self.delete_expired(repository).await;
                }
                failed_at = result.is_err().then_some(round.requests.all);
                let is_done = result.is_ok() && settled_ms <= self.now_ms();
                due_ms = self.now_ms() + if is_done { DAY_MS } else { RETRY_MS };
                let result = result.context("the deletion of old data");
                self.finish(Task::Cleanup, round.requests, result);
            }
        }
    }

    /// Starts a new series if the backup has a later one than the current. Two nodes that each
    /// begin a series can store them in reverse order; a restore would then take the abandoned one,
    /// and lose all that follows it.
    async fn keep_series_last(&self, repository: &Repository) -> anyhow::Result<()> {
        let catalog = Catalog::read(&repository.storage).await?;
        let Some((settings, own)) = self.active_settings() else {
            return Ok(());
        };
        let cluster = &self.node.cluster;
        let mut next = settings.with_new_series(cluster);
        next.series = next
            .series
            .and_then(|new| catalog.series_instead_of(own, new));
        if next.series.is_some() {
            tracing::warn!("the backup has a later series: all shards save their states again");
            next.store(cluster).await?;
        }
        Ok(())
    }

    async fn delete_expired(&self, repository: &Repository) -> anyhow::Result<()> {
        let weeks = delete_old(repository, self.now_ms()).await;
        let placement = self.node.cluster.view.placement();
        for node in FOUNDER.0..placement.state().next_node {
            if placement.has_left(NodeId(node)) {
                erase_deleted(repository, node, self.now_ms()).await?;
            }
        }
        weeks.map(drop)
    }
}
