//! Deletes old weeks. Each week has its own states, so no newer object needs an older one.

use folkmoot_object_store::Listed;
use folkmoot_wire::ShardId;
use futures_util::stream::{self, StreamExt};

use crate::calendar::{DAY_MS, WEEK_MS};
use crate::catalog::Catalog;
use crate::kit;
use crate::location::Storage;
use crate::names::{self, Kind, Series, WEEKS, Week};
use crate::repository::Repository;

/// A week of the backup is deleted this long after its beginning, which is 28 days after its end.
pub const KEPT_MS: u64 = WEEK_MS + 28 * DAY_MS;

/// Maximum number of objects that are deleted concurrently.
const DELETED_AT_ONCE: usize = 32;
/// After this many failures in a row, the cleanup gives up, because the repository is the likely
/// cause.
const FAILURES_IN_A_ROW: usize = 100;

/// Records in the current week that a shard was given up with its region. Without this, the backup
/// would wait for that shard forever: it would offer no later time to restore, and keep all old
/// weeks.
///
/// # Errors
/// When the repository fails.
pub async fn note_lost_shard(
    repository: &Repository,
    series: Series,
    shard: ShardId,
    now_ms: u64,
) -> anyhow::Result<()> {
    let label = Week::of(series, now_ms).lost(shard, now_ms);
    repository.put(&label, Vec::new()).await.map(drop)
}

/// Deletes the weeks and kits that are too old, unless nothing could be restored without them.
/// Returns the number of deleted objects.
///
/// # Errors
/// When the repository fails. A repetition continues.
pub async fn delete_old(repository: &Repository, now_ms: u64) -> anyhow::Result<usize> {
    let storage = &repository.storage;
    let is_old = |object: &Listed| {
        names::parse(&object.name).is_some_and(|(week, _)| week.monday_ms + KEPT_MS <= now_ms)
    };
    let listed = storage.list(WEEKS).await?;
    let (old, kept): (Vec<Listed>, Vec<Listed>) = listed.into_iter().partition(is_old);
    let (before, mut after) = (Catalog::of(old.clone()), Catalog::of(kept));
    after.drop_incomplete(storage).await?;
    // Delete nothing if a shard's only state is among the old objects, as when its region was down
    // for weeks.
    let loses_state = after
        .series
        .last_key_value()
        .is_some_and(|(series, shards)| {
            let mut former = before.series.get(series).into_iter().flatten();
            former.any(|(id, _)| {
                let kept = shards.get(id);
                kept.is_none_or(|shard| shard.points.is_empty() && shard.lost_ms.is_none())
            })
        });
    if loses_state || after.periods().is_empty() {
        return Ok(0);
    }
    let names = old.into_iter().map(|object| object.name);
    let (points, mut others): (Vec<String>, Vec<String>) =
        names.partition(|name| matches!(names::parse(name), Some((_, Kind::Point(..)))));
    let mut kits = kit::list(storage).await?;
    kits.pop();
    kits.retain(|(ms, _)| ms + KEPT_MS <= now_ms);
    others.extend(kits.into_iter().map(|(_, name)| name));
    let count = points.len() + others.len();
    // Points go first, so that no point lacks its pages after an interruption.
    delete_all(storage, points).await?;
    delete_all(storage, others).await?;
    Ok(count)
}

/// Deletes these objects. A failure to delete one does not stop the others.
async fn delete_all(storage: &Storage, names: Vec<String>) -> anyhow::Result<()> {
    let deletions = stream::iter(names).map(|name| {
        let storage = storage.clone();
        async move { storage.delete(&name).await }
    });
    let mut deletions = deletions.buffer_unordered(DELETED_AT_ONCE).boxed();
    let (mut result, mut failures) = (Ok(()), 0);
    while failures < FAILURES_IN_A_ROW
        && let Some(deleted) = deletions.next().await
    {
        failures = if deleted.is_ok() { 0 } else { failures + 1 };
        result = result.and(deleted);
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::backup_in;

    #[tokio::test]
    async fn a_failed_deletion_is_reported_and_the_others_continue() {
        let folder = tempfile::tempdir().unwrap();
        let storage = backup_in(folder.path()).await.repository.storage;
        // A folder cannot be deleted like an object.
        storage.put("old/stays/inside", Vec::new()).await.unwrap();
        let mut names = vec!["old/stays".to_owned()];
        for number in 0..2 * DELETED_AT_ONCE {
            let name = format!("old/{number}");
            storage.put(&name, Vec::new()).await.unwrap();
            names.push(name);
        }
        assert!(delete_all(&storage, names).await.is_err());
        assert_eq!(storage.list("old").await.unwrap().len(), 1);
    }
}
