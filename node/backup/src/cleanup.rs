//! Deletes old weeks. Each week has its own states, so no newer object needs an older one.

use folkmoot_object_store::Listed;

use crate::calendar::{DAY_MS, WEEK_MS};
use crate::catalog::Catalog;
use crate::kit;
use crate::names::{self, Kind, WEEKS};
use crate::repository::Repository;

/// A week goes this long after its beginning, which is 28 days after its end.
pub const KEPT_MS: u64 = WEEK_MS + 28 * DAY_MS;

/// Deletes the weeks and kits that are too old, unless nothing could be restored without them.
/// Returns the number of deleted objects.
///
/// # Errors
/// When the repository fails.
pub async fn delete_old(repository: &Repository, now_ms: u64) -> anyhow::Result<usize> {
    let storage = &repository.storage;
    let is_old = |object: &Listed| {
        names::parse(&object.name).is_some_and(|(week, _)| week.monday_ms + KEPT_MS <= now_ms)
    };
    let listed = storage.list(WEEKS).await?;
    let (old, kept): (Vec<Listed>, Vec<Listed>) = listed.into_iter().partition(is_old);
    let (before, after) = (Catalog::of(old.clone()), Catalog::of(kept));
    // A shard whose region was away for weeks has its last state among the old objects.
    let loses_state = after
        .series
        .last_key_value()
        .is_some_and(|(series, shards)| {
            let mut former = before.series.get(series).into_iter().flatten();
            former.any(|(id, _)| shards.get(id).is_none_or(|shard| shard.points.is_empty()))
        });
    if loses_state || after.periods().is_empty() {
        return Ok(0);
    }
    let mut old: Vec<String> = old.into_iter().map(|object| object.name).collect();
    // Points go first, so that no point lacks its pages after an interruption.
    old.sort_by_cached_key(|name| !matches!(names::parse(name), Some((_, Kind::Point(..)))));
    let mut kits = kit::list(storage).await?;
    kits.pop();
    kits.retain(|(ms, _)| ms + KEPT_MS <= now_ms);
    old.extend(kits.into_iter().map(|(_, name)| name));
    for name in &old {
        storage.delete(name).await?;
    }
    Ok(old.len())
}
