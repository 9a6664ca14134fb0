//! Finds the reports that a new jurisdiction would leave abroad. A case stays in the record of the
//! region in which it was filed, and only its expiry deletes it.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_actions::cases;
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_ports::ClusterPort;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::limits::PAGE_ROWS;
use folkmoot_wire::limits::reports::{CASE_KEEP_MS, DAY_MS};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, RegionId};
use futures_util::future::join_all;

use crate::words::{counted, listed};

/// Maximum number of cases that a refusal names for each region.
const NAMED_CASES: usize = 10;

/// Refuses if a region abroad has cases about the groups or people that enter `jurisdiction`, or
/// if that cannot be found out. `after` is the placement with the jurisdiction.
pub(super) async fn require_none(
    lookup: &GroupLookup<'_>,
    after: &Placement,
    jurisdiction: &str,
) -> Result<(), Fault> {
    let mut entering = BTreeSet::new();
    for region in &after.state().regions {
        let region = RegionId(region.id as u16);
        if after.jurisdiction(region) != lookup.placement.jurisdiction(region) {
            entering.insert(region);
        }
    }
    let (mut lines, mut homes) = (Vec::new(), BTreeMap::new());
    for record in cases::records(&*lookup.cluster.cluster_port) {
        if entering.is_empty() || after.jurisdiction(record.region()) == Some(jurisdiction) {
            continue;
        }
        let found = cases_about(lookup, record, &entering, &mut homes).await;
        let region = lookup.region_name(record.region());
        match found {
            Ok(found) if found.is_empty() => {}
            Ok(found) => lines.push(describe(region, found)),
            Err(fault) => lines.push(format!(
                "Region {region} may have some, but the search has failed: {fault}."
            )),
        }
    }
    if lines.is_empty() {
        return Ok(());
    }
    let detail = format!(
        "reports that were filed abroad would stay there, with their copies of messages and files.\n  {}\n  \
        No command moves or deletes a case: it expires {} days after its last copy. \
        Try again later, or add --accept-reports-abroad",
        lines.join("\n  "),
        CASE_KEEP_MS / DAY_MS,
    );
    Err(Fault::new(Code::Invalid, detail))
}

fn describe(region: &str, mut cases: Vec<String>) -> String {
    let count = cases.len();
    if count > NAMED_CASES {
        cases.truncate(NAMED_CASES);
        cases.push(format!("{} more", count - NAMED_CASES));
    }
    let (count, cases) = (counted(count, "case"), listed(&cases));
    format!("Region {region} has {count}: {cases}.")
}

/// The ids of the cases in `record` about what has its home in `regions`. `homes` caches the home
/// region of each group.
async fn cases_about(
    lookup: &GroupLookup<'_>,
    record: GroupId,
    regions: &BTreeSet<RegionId>,
    homes: &mut BTreeMap<GroupId, RegionId>,
) -> Result<Vec<String>, Fault> {
    let port: &dyn ClusterPort = &*lookup.cluster.cluster_port;
    // The record does not exist until its first report.
    let head = lookup.in_group(record, port.confirmed_head(record)).await?;
    let (mut found, mut after) = (Vec::new(), head.map(|_| Bytes::new()));
    while let Some(from) = after {
        let page = port.rows(record, Some(RowKind::Case), from, PAGE_ROWS);
        let (rows, next) = lookup.in_group(record, page).await?;
        let (mut cases, mut unknown) = (Vec::new(), BTreeSet::new());
        for row in rows {
            if let Ok(RowKey::Case(group, seq)) = RowKey::from_slice(&row.key) {
                cases.push((group, seq));
                unknown.extend((!homes.contains_key(&group)).then_some(group));
            }
        }
        // These reads teach the node about moves.
        let mut reads = Vec::new();
        for group in &unknown {
            reads.push(lookup.in_group(*group, port.home_head(*group)));
        }
        let heads = join_all(reads).await;
        for (group, head) in unknown.into_iter().zip(heads) {
            if let Err(fault) = head
                && fault.code.temporary()
            {
                return Err(fault);
            }
            homes.insert(group, port.home_region(&group));
        }
        for (group, seq) in cases {
            if regions.contains(&homes[&group]) {
                found.push(format!("{group}/{seq}"));
            }
        }
        after = Some(next).filter(|next| !next.is_empty());
    }
    Ok(found)
}
