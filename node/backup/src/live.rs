//! Says which cluster may write a backup. After a restore, the old nodes can return with the same
//! id and the same settings, but a restore gives only what the restored cluster saves.

use std::time::Duration;

use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};

use crate::calendar::second;
use crate::catalog::{Catalog, ShardObjects};
use crate::repository::Repository;

/// The object that says when the last restored cluster went live.
const LIVE: &str = "live.json";
/// Longer than another cluster takes from reading that object to writing it. Not every place can
/// write on a condition.
const RIVAL_WRITES_WITHIN: Duration = Duration::from_secs(2);

#[derive(Serialize, Deserialize, PartialEq, Eq)]
struct Live {
    cluster: String,
    since_ms: u64,
    /// When its restore began, if it has [competed](compete) for the backup.
    #[serde(default)]
    restored_ms: u64,
}

/// A restored cluster has taken over the backup, at this time.
#[derive(Debug, thiserror::Error)]
#[error(
    "a cluster that was restored from this backup went live at {}, so this older one no longer saves into it. Stop its nodes, and let them join the restored cluster with empty data folders; first export what users have written here since. If this cluster is the real one, stop the other, begin a backup at an empty place with `folkmoot backup URL`, and restart these nodes",
    second(*.0)
)]
pub struct Replaced(u64);

/// The last time at which any cluster saved a log in this backup; 0: never.
///
/// # Errors
/// When the repository fails.
pub async fn last_write_ms(repository: &Repository) -> anyhow::Result<u64> {
    let catalog = Catalog::read(&repository.storage).await?;
    let shards = catalog.series.values().flat_map(|shards| shards.values());
    Ok(shards.filter_map(ShardObjects::end_ms).max().unwrap_or(0))
}

/// When the cluster that has this backup went live; 0: it was never restored.
///
/// # Errors
/// When the repository fails.
pub async fn claimed_ms(repository: &Repository) -> anyhow::Result<u64> {
    Ok(read(repository).await?.map_or(0, |live| live.since_ms))
}

async fn read(repository: &Repository) -> anyhow::Result<Option<Live>> {
    let storage = &repository.storage;
    let found = storage.get(LIVE).await?;
    let found = found.map(|json| serde_json::from_slice::<Live>(&json));
    let damaged = || format!("{LIVE} in {} is damaged: delete it", storage.url);
    let found = found.transpose().with_context(damaged)?;
    Ok(found.filter(|live| live.cluster == repository.cluster))
}

/// Takes the backup for a cluster that is about to go live at `since_ms`. Of several restores that
/// try this at once, one succeeds.
///
/// # Errors
/// When another cluster has taken it since this restore began, or the repository cannot be read.
pub async fn compete(
    repository: &Repository,
    restored_ms: u64,
    since_ms: u64,
) -> anyhow::Result<()> {
    const TAKEN: &str = "another cluster that was restored from this backup has gone live";
    let is_rival = |live: Live| live.since_ms > restored_ms && live.restored_ms != restored_ms;
    ensure!(!read(repository).await?.is_some_and(is_rival), TAKEN);
    let own = Live {
        cluster: repository.cluster.clone(),
        since_ms,
        restored_ms,
    };
    let json = serde_json::to_vec(&own)?;
    let written = repository.storage.put(LIVE, json).await;
    tokio::time::sleep(RIVAL_WRITES_WITHIN).await;
    let found = read(repository).await?;
    let has_won = match written {
        Ok(()) => found == Some(own),
        // The place may be a replica that takes no writes. The first round reports that.
        Err(_) => !found.is_some_and(is_rival),
    };
    ensure!(has_won, TAKEN);
    Ok(())
}

/// Takes the backup for a cluster that went live at `since_ms`; 0: it was never restored.
///
/// # Errors
/// When the repository fails; [`Replaced`].
pub async fn claim(repository: &Repository, since_ms: u64) -> anyhow::Result<()> {
    let (storage, cluster) = (&repository.storage, repository.cluster.clone());
    let found_ms = claimed_ms(repository).await?;
    if found_ms > since_ms {
        return Err(Replaced(found_ms).into());
    }
    if found_ms < since_ms {
        let live = Live {
            cluster,
            since_ms,
            restored_ms: 0,
        };
        storage.put(LIVE, serde_json::to_vec(&live)?).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::backup_in;

    #[tokio::test]
    async fn only_the_cluster_that_went_live_last_may_write() {
        let folder = tempfile::tempdir().unwrap();
        let mut repository = backup_in(folder.path()).await.repository;
        for since_ms in [0, 5, 5, 9] {
            claim(&repository, since_ms).await.unwrap();
        }
        for since_ms in [0, 5] {
            let error = claim(&repository, since_ms).await.unwrap_err();
            assert!(error.is::<Replaced>());
        }
        repository.cluster = "another".to_owned();
        claim(&repository, 0).await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn of_two_restores_that_go_live_at_once_one_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let repository = &backup_in(folder.path()).await.repository;
        claim(repository, 5).await.unwrap();
        let both = tokio::join!(compete(repository, 10, 20), compete(repository, 11, 20));
        assert_ne!(both.0.is_ok(), both.1.is_ok());
        let (winner, loser) = if both.0.is_ok() { (10, 11) } else { (11, 10) };
        compete(repository, loser, 30).await.unwrap_err();
        // Its command may have been killed.
        compete(repository, winner, 30).await.unwrap();
        claim(repository, 30).await.unwrap();
        // A restore that begins later replaces it, once it has stopped.
        compete(repository, 40, 50).await.unwrap();
    }
}
