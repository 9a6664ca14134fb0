//! Says which cluster may write a backup. After a restore, the old nodes can return with the same
//! id and the same settings, but a restore gives only what the restored cluster saves.

use anyhow::Context;
use serde::{Deserialize, Serialize};

use crate::calendar::second;
use crate::catalog::{Catalog, ShardObjects};
use crate::repository::Repository;

/// The object that says when the last restored cluster went live.
const LIVE: &str = "live.json";

#[derive(Serialize, Deserialize)]
struct Live {
    cluster: String,
    since_ms: u64,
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
    let storage = &repository.storage;
    let found = storage.get(LIVE).await?;
    let found = found.map(|json| serde_json::from_slice::<Live>(&json));
    let damaged = || format!("{LIVE} in {} is damaged: delete it", storage.url);
    let found = found.transpose().with_context(damaged)?;
    let found = found.filter(|live| live.cluster == repository.cluster);
    Ok(found.map_or(0, |live| live.since_ms))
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
        let json = serde_json::to_vec(&Live { cluster, since_ms })?;
        storage.put(LIVE, json).await?;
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
}
