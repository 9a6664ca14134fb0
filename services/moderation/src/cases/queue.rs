//! Pages through the open cases of all regions.

use std::collections::BTreeMap;

use folkmoot_actions::cases::{self, OPEN_PLACES};
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_ports::ReadPort;
use folkmoot_wire::proto::{CaseValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId};
use futures_util::future::{join_all, try_join_all};

use super::found::{self, Case, Subject};
use super::moderator::Moderator;

/// Maximum number of cases in a page of the queue.
const PAGE: usize = 50;

/// An open case of one region.
struct Queued {
    record: GroupId,
    /// The case's position in its region's queue.
    entry: u64,
    subject: Subject,
    value: CaseValue,
}

/// The cursor for paging: for each region, the last position in its queue that earlier pages have
/// shown.
pub type Places = BTreeMap<u16, u64>;

/// A page of the open cases, the oldest first.
pub struct Page {
    pub cases: Vec<Case>,
    /// The number of open cases in all pages.
    pub open: u32,
    /// Each region's record of reports, with its number of open cases; `None` if the region does
    /// not answer.
    pub records: Vec<(GroupId, Option<u32>)>,
    /// The cursor for the next page; `None` on the last one.
    pub next: Option<Places>,
}

/// Reads the page after the cursor `places`, without the cases that the moderator may not see.
pub async fn read(
    lookup: &GroupLookup<'_>,
    moderator: &Moderator,
    mut places: Places,
) -> Result<Page, Fault> {
    let records = cases::records(&*lookup.cluster.cluster_port);
    let mut reads = Vec::new();
    for record in &records {
        let after = places.get(&record.region().0).copied().unwrap_or(0);
        reads.push(queue_of(lookup, *record, after));
    }
    let (mut all, mut counts, mut total) = (Vec::new(), Vec::new(), 0);
    for (record, read) in records.iter().zip(join_all(reads).await) {
        let open = found::unless_unreachable(read)?.map(|(open, queued)| {
            // The count must not give away a case about the moderator.
            let hidden = queued
                .iter()
                .filter(|one| !moderator.may_see(&one.value))
                .count();
            all.extend(queued);
            open.saturating_sub(hidden as u32)
        });
        total += open.unwrap_or(0);
        counts.push((*record, open));
    }
    all.sort_by_key(|queued| queued.value.copied_ms);
    let has_more = all.len() > PAGE;
    let mut joined: Vec<Case> = Vec::new();
    for queued in all.into_iter().take(PAGE) {
        places.insert(queued.record.region().0, queued.entry);
        if queued.value.open && moderator.may_see(&queued.value) {
            found::join(&mut joined, queued.subject, queued.record, queued.value);
        }
    }
    let next = has_more.then_some(places);
    // Count a case that several regions have only once. Only the duplicates in this page are known.
    let repeated: usize = joined.iter().map(|case| case.parts.len() - 1).sum();
    let open = total.saturating_sub(repeated as u32);
    Ok(Page {
        cases: joined,
        open,
        records: counts,
        next,
    })
}

/// Returns the number of open cases in one region's record, and up to `PAGE + 1` of them after the
/// position `after`.
async fn queue_of(
    lookup: &GroupLookup<'_>,
    record: GroupId,
    after: u64,
) -> Result<(u32, Vec<Queued>), Fault> {
    let port = &*lookup.cluster.cluster_port;
    let open = lookup
        .in_group(record, cases::count_open(port, record))
        .await?;
    if open == 0 {
        return Ok((0, Vec::new()));
    }
    let after = RowKey::CasePlace(OPEN_PLACES, after).to_bytes();
    let page = port.rows(record, Some(RowKind::CasePlace), after, PAGE as u32 + 1);
    let mut reads = Vec::new();
    for row in lookup.in_group(record, page).await?.0 {
        if let Ok(RowKey::CasePlace(OPEN_PLACES, entry)) = RowKey::from_slice(&row.key)
            && let Some(row::Value::CasePlace(place)) = row.value
            && let Some(subject) = place.id.as_ref().and_then(Subject::of)
        {
            reads.push(async move {
                let value = subject.read(lookup, record).await?.unwrap_or_default();
                Ok::<Queued, Fault>(Queued {
                    record,
                    entry,
                    subject,
                    value,
                })
            });
        }
    }
    Ok((open, try_join_all(reads).await?))
}
