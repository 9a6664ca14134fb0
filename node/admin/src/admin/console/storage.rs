//! The disks of all nodes, and the largest groups.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use axum::Json;
use folkmoot_ops::api::overviews::{ClusterStorage, NodeStorage, SizedGroup};
use folkmoot_wire::NodeId;
use futures_util::future::join_all;

use super::lookup::Lookup;
use crate::admin::state::AdminState;
use crate::report::TOP_GROUPS;
use crate::report::answers::{LargeGroup, NodeReport, Wanted};
use crate::report::day::{STEP_MS, STEPS};
use crate::survey::Survey;

/// How far ahead a full disk is forecast: ten years, in milliseconds. A disk that lasts longer gets
/// no date.
const HORIZON_MS: u64 = 3_650 * 86_400_000;

pub(in crate::admin) async fn show(admin: AdminState) -> Json<ClusterStorage> {
    let lookup = Lookup::new(&admin);
    let wanted = Wanted {
        day: true,
        largest_groups: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let now_ms = lookup.cluster.wall_ms();
    let mut nodes = Vec::new();
    let mut largest: Vec<&LargeGroup> = Vec::new();
    for (node, report) in &survey.reports {
        nodes.extend(node_storage(&survey, *node, report, now_ms));
        largest.extend(&report.largest_groups);
    }
    largest.sort_by_key(|group| Reverse(group.bytes));
    // The old and the new leader of a shard can both list a group.
    let mut seen = BTreeSet::new();
    let mut reads = Vec::new();
    for group in largest {
        if reads.len() < TOP_GROUPS && seen.insert(&group.group) {
            reads.push(sized_group(&lookup, group));
        }
    }
    let largest_groups = join_all(reads).await.into_iter().flatten().collect();
    Json(ClusterStorage {
        nodes,
        step_ms: STEP_MS,
        end_ms: now_ms,
        largest_groups,
        unreached: lookup.unreached(),
    })
}

async fn sized_group(lookup: &Lookup<'_>, large: &LargeGroup) -> Option<SizedGroup> {
    Some(SizedGroup {
        group: lookup.named_group(&large.group).await?,
        bytes: large.bytes,
        entries: large.entries,
    })
}

fn node_storage(
    survey: &Survey,
    node: NodeId,
    report: &NodeReport,
    now_ms: u64,
) -> Option<NodeStorage> {
    let disk = report.disk?;
    let last = now_ms / STEP_MS;
    let free_in = |number| {
        let mut steps = report.day.iter();
        steps.find(|step| step.number == number)?.free_bytes
    };
    let free_day = ((last + 1).saturating_sub(STEPS)..=last).map(free_in);
    let full_in_ms = disk.full_in_ms().filter(|ms| *ms < HORIZON_MS);
    Some(NodeStorage {
        node: node.0,
        name: survey.name(node),
        region: survey.placement.region_of_node(node).map(str::to_owned),
        disk_bytes: disk.size,
        free_bytes: disk.free,
        reserve_bytes: disk.reserve,
        store_bytes: disk.store,
        growth_bytes_per_day: disk.growth_per_day,
        full_ms: full_in_ms.map(|ms| now_ms + ms),
        free_day: free_day.collect(),
    })
}
