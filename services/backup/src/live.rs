//! Decides which cluster may write a backup. After a restore, the old nodes can return with the
//! same id and the same settings, but later restores give only what the restored cluster saves.

use std::time::Duration;

use anyhow::{Context, ensure};
use serde::{Deserialize, Serialize};

use crate::calendar::format_rfc3339;
use crate::catalog::{Catalog, ShardObjects};
use crate::repository::Repository;

/// The object that says when the last restored cluster went live.
const LIVE: &str = "live.json";
/// How long a node may serve clients after it has begun to read `live.json`.
pub const LEASE_MS: u64 = 9_000;
/// How long a restored cluster waits after writing `live.json`, so that all leases have ended. A
/// rival that read the object earlier also writes it within this time, so reading it again shows
/// who won. This is needed because not every storage supports conditional writes.
pub const HANDOVER: Duration = Duration::from_millis(LEASE_MS + 1_000);
/// Maximum number of attempts of a restored cluster to claim the backup. `RETRY` is the pause
/// between them.
const ATTEMPTS: usize = 3;
const RETRY: Duration = Duration::from_secs(1);

#[derive(Serialize, Deserialize, PartialEq, Eq)]
struct Live {
    cluster: String,
    since_ms: u64,
    /// When the restore of this cluster began, if it has [competed](compete) for the backup.
    #[serde(default)]
    restored_ms: u64,
}

/// A restored cluster has taken over the backup, at this time.
#[derive(Debug, thiserror::Error)]
#[error(
    "a cluster that was restored from this backup went live at {}, so this older one no longer saves into it. Stop its nodes, and let them join the restored cluster with empty data folders; first export what users have written here since. If this cluster is the real one, `folkmoot doctor` says what to do",
    format_rfc3339(*.0)
)]
pub struct Replaced(pub u64);

/// Why a restored cluster could not claim a backup that it can read.
#[derive(Debug, thiserror::Error)]
pub enum Unclaimed {
    #[error("another cluster that was restored from this backup has gone live")]
    Taken,
    #[error(
        "{0}. Without a claim in the backup, the original and other restored clusters would not learn of this one: let this node write there, and repeat the command. If the place is read-only for good, add --accept-loss"
    )]
    Unwritten(String),
}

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

/// Claims the backup for a cluster that is about to go live, and waits until older clusters have
/// noticed. If several restores try this at once, one succeeds. Returns the time of the claim:
/// `since_ms`, unless the former claim is later.
///
/// # Errors
/// When the repository cannot be read; [`Unclaimed`]. With `replaces_rival`, a claim that another
/// cluster has made since this restore began is no error.
pub async fn compete(
    repository: &Repository,
    restored_ms: u64,
    since_ms: u64,
    replaces_rival: bool,
) -> anyhow::Result<u64> {
    let is_rival = |live: &Live| live.since_ms > restored_ms && live.restored_ms != restored_ms;
    let attempt = || async move {
        let former = read(repository).await?;
        let may_write = replaces_rival || !former.as_ref().is_some_and(is_rival);
        ensure!(may_write, Unclaimed::Taken);
        let own = Live {
            cluster: repository.cluster.clone(),
            since_ms: since_ms.max(former.map_or(0, |live| live.since_ms.saturating_add(1))),
            restored_ms,
        };
        let json = serde_json::to_vec(&own)?;
        let written = repository.storage.put(LIVE, json).await;
        written.map_err(|error| Unclaimed::Unwritten(format!("{error:#}")))?;
        tokio::time::sleep(HANDOVER).await;
        let found = read(repository).await?;
        ensure!(found.as_ref() == Some(&own), Unclaimed::Taken);
        anyhow::Ok(own.since_ms)
    };
    for _ in 1..ATTEMPTS {
        match attempt().await {
            Err(error) if !matches!(error.downcast_ref(), Some(Unclaimed::Taken)) => {}
            decided => return decided,
        }
        tokio::time::sleep(RETRY).await;
    }
    attempt().await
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
    use std::assert_matches;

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
        let compete = |restored_ms, since_ms| compete(repository, restored_ms, since_ms, false);
        let both = tokio::join!(compete(10, 20), compete(11, 20));
        assert_ne!(both.0.is_ok(), both.1.is_ok());
        let (winner, loser) = if both.0.is_ok() { (10, 11) } else { (11, 10) };
        compete(loser, 30).await.unwrap_err();
        // Its command may have been killed.
        compete(winner, 30).await.unwrap();
        claim(repository, 30).await.unwrap();
        // A restore that begins later replaces it, once it has stopped.
        compete(40, 50).await.unwrap();
        // With `replaces_rival`, a restore wins even if its clock is behind.
        assert_eq!(
            super::compete(repository, loser, 45, true).await.unwrap(),
            51
        );
    }

    /// Simulates a backup behind a dangling symbolic link, where reads find nothing and writes
    /// fail.
    #[tokio::test(start_paused = true)]
    async fn a_restore_goes_live_only_once_its_claim_is_written() {
        let folder = tempfile::tempdir().unwrap();
        let repository = &backup_in(folder.path()).await.repository;
        let (place, disk) = (folder.path().join("backup"), folder.path().join("disk"));
        std::fs::remove_dir_all(&place).unwrap();
        std::os::unix::fs::symlink(&disk, &place).unwrap();
        let error = compete(repository, 10, 20, true).await.unwrap_err();
        assert_matches!(error.downcast_ref(), Some(Unclaimed::Unwritten(_)));

        let mounted = async {
            tokio::time::sleep(RETRY / 2).await;
            std::fs::create_dir(&disk).unwrap();
        };
        let (claimed, ()) = tokio::join!(compete(repository, 10, 20, false), mounted);
        assert_eq!(claimed.unwrap(), 20);
        assert_eq!(claimed_ms(repository).await.unwrap(), 20);
    }
}
