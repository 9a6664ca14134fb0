//! Waits until the nodes know each other.

use std::collections::BTreeMap;

use serde_json::Value;

use super::Plan;
use super::process::{Process, until};
use crate::cluster::Member;

/// Waits until each node sees all nodes alive, all shards created, and the shards spread
/// evenly. Without an even spread, the cluster would move a shard during the replay, and the
/// data folder that the demo checks at the end could lack this shard.
pub(super) async fn wait_for_cluster(
    plan: &Plan,
    members: &[Member],
    processes: &mut [Process],
) -> anyhow::Result<()> {
    until(processes, || async move {
        let mut missing = None;
        for member in members {
            missing = missing.or(missing_on(plan, member, members.len()).await?);
        }
        Ok(missing)
    })
    .await
}

/// Describes what a node still waits for, or returns `None` if it is ready.
async fn missing_on(plan: &Plan, member: &Member, nodes: usize) -> anyhow::Result<Option<String>> {
    let api = &member.place.api;
    let list = |answer: &Value, key: &str| answer[key].as_array().cloned().unwrap_or_default();
    let says = |what: String| Ok(Some(format!("{} {what}", member.place.name)));
    let seen = list(&api.get("/v1/nodes").await?, "nodes");
    let regions = regions_of(&seen);
    let alive = seen.iter().filter(|node| node["state"] == "alive").count();
    if alive != nodes {
        return says(format!("sees {alive} of {nodes} nodes alive"));
    }
    let seen = list(&api.get("/v1/regions").await?, "regions");
    let made = seen.iter().filter(|region| region["made"] == true).count();
    if made != plan.regions {
        return says(format!(
            "sees the shards of {made} of {} regions",
            plan.regions
        ));
    }
    let shards = list(&api.get("/v1/shards").await?, "shards");
    if shards.len() < plan.regions * plan.shards as usize {
        return says(format!("sees only {} shards", shards.len()));
    }
    match is_spread_evenly(&regions, &shards) {
        true => Ok(None),
        false => says("sees shards that still move to other nodes".to_owned()),
    }
}

/// The name of the region of each node.
fn regions_of(nodes: &[Value]) -> BTreeMap<u64, String> {
    let region = |node: &Value| {
        let name = node["region"].as_str()?.to_owned();
        Some((node["node"].as_u64()?, name))
    };
    nodes.iter().filter_map(region).collect()
}

/// Whether no shard moves, and the nodes of a region vote on equally many shards, give or
/// take one.
fn is_spread_evenly(regions: &BTreeMap<u64, String>, shards: &[Value]) -> bool {
    let mut loads: BTreeMap<u64, usize> = regions.keys().map(|node| (*node, 0)).collect();
    for shard in shards {
        if shard["next"]
            .as_array()
            .is_some_and(|next| !next.is_empty())
        {
            return false;
        }
        let voters = shard["voters"].as_array().into_iter().flatten();
        for node in voters.filter_map(Value::as_u64) {
            *loads.entry(node).or_default() += 1;
        }
    }
    let mut spreads: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    for (node, region) in regions {
        let load = loads[node];
        let (least, most) = spreads.entry(region).or_insert((load, load));
        (*least, *most) = ((*least).min(load), (*most).max(load));
    }
    spreads.values().all(|(least, most)| most - least <= 1)
}

#[cfg(test)]
mod tests;
