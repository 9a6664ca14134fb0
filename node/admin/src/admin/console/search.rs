//! Searches for people or groups in all shards, skipping shards that do not answer.
//!
//! There is no index of names: the voters scan a shard's names in key order. A page stops scanning
//! after a second, and the next page continues from there.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_ops::api::people::NameSearch;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys;
use folkmoot_wire::proto::{ScanGroups, ScannedGroup, ScannedGroups};
use folkmoot_wire::{Fault, GroupId, limits, text};
use futures_util::future::join_all;
use tokio::time::Instant;

use super::lookup::{Lookup, page_start};

/// Maximum number of results in a page.
pub(super) const PAGE: usize = 50;
/// Maximum number of shards that one page scans. Their first scans run concurrently, because most
/// shards are far away.
const SHARDS: usize = 64;
/// Time after which a page starts no further scan.
const SCAN_TIME: Duration = Duration::from_secs(1);

/// Validates the query, and returns its search text and the cursor at which the page starts.
pub(super) fn read(query: &NameSearch) -> Result<(&str, Bytes), Fault> {
    text::check_length("search", &query.search, limits::NAME_MAX)?;
    Ok((query.search.trim(), page_start(&query.page)?))
}

/// Returns a page of matches, and the cursor of the next page, which is empty after the last.
/// Searches for people if `users` is set, and otherwise for groups.
pub(super) async fn find(
    lookup: &Lookup<'_>,
    query: &NameSearch,
    users: bool,
) -> Result<(Vec<(GroupId, ScannedGroup)>, Bytes), Fault> {
    let (search, start) = read(query)?;
    let mut ranges = ranges_from(lookup, &start);
    let later = ranges.get(SHARDS).map(|(_, from, _)| from.clone());
    ranges.truncate(SHARDS);
    let mut scans = Vec::new();
    for (shard, from, _) in &ranges {
        scans.push(scan(lookup, shard, from.clone(), search, users));
    }
    let first_scans = join_all(scans).await;
    let until = Instant::now() + SCAN_TIME;
    let mut found = Vec::new();
    for ((shard, _, end), mut scanned) in ranges.into_iter().zip(first_scans) {
        while let Some(ScannedGroups { groups, next }) = scanned? {
            for group in groups {
                let Ok(id) = GroupId::from_slice(&group.group) else {
                    continue;
                };
                if found.len() == PAGE {
                    return Ok((found, shard.place(id).key()));
                }
                // Skip records such as the audit log, which have no group value.
                if users || group.value.is_some() {
                    found.push((id, group));
                }
            }
            if next >= end {
                break;
            }
            if Instant::now() >= until {
                return Ok((found, next));
            }
            scanned = scan(lookup, shard, next, search, users).await;
        }
    }
    Ok((found, later.unwrap_or_default()))
}

/// Returns the shards that have keys at or after `start`, each with the range of those keys, in key
/// order.
fn ranges_from<'a>(lookup: &'a Lookup<'_>, start: &Bytes) -> Vec<(&'a Shard, Bytes, Bytes)> {
    let mut ranges = Vec::new();
    // A shard that is being split off does not answer for its slots yet.
    for shard in lookup.placement.shards().filter(|shard| !shard.unborn) {
        let (begin, end) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        if *start < end {
            ranges.push((shard, begin.max(start.clone()), end));
        }
    }
    ranges.sort_by(|a, b| a.1.cmp(&b.1));
    ranges
}

/// Scans one shard for matches, starting at the key `from`. Returns `None` if the shard does not
/// answer.
async fn scan(
    lookup: &Lookup<'_>,
    shard: &Shard,
    from: Bytes,
    search: &str,
    users: bool,
) -> Result<Option<ScannedGroups>, Fault> {
    // A local scan never yields, so yield here to let the node handle its other messages.
    tokio::task::yield_now().await;
    let scan = ScanGroups {
        shard: shard.id.0,
        from,
        users,
        search: search.to_owned(),
        limit: PAGE as u32 + 1,
        for_operator: true,
        ..ScanGroups::default()
    };
    let scanned = lookup.cluster.cluster_port.scan_shard(shard, scan);
    match lookup.in_region(shard.region, scanned).await {
        Ok(found) => Ok(Some(found)),
        Err(fault) if fault.code.temporary() => Ok(None),
        Err(fault) => Err(fault),
    }
}
