//! The regions with their nodes and shards, and the busiest groups of a shard.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use folkmoot_node_core::edge_directory::Published;
use folkmoot_node_core::node::Node;
use folkmoot_node_core::survival;
use folkmoot_replication::placement::outage::Outage;
use folkmoot_replication::placement::plan::{Survives, survives};
use folkmoot_replication::placement::{FOUNDER, Shard};
use folkmoot_wire::proto::{NodeRecord, RegionRecord};
use folkmoot_wire::{Code, Fault, NodeId, ShardId};
use futures_util::future::join_all;
use serde_json::{Value, json};

use super::lookup::Lookup;
use crate::admin::state::{Admin, Refusal};
use crate::findings::{self, Severity};
use crate::report::answers::{self, Wanted};
use crate::survey::Survey;
use crate::words::rounded;

pub(in crate::admin) async fn show(State(admin): State<Arc<Admin>>) -> Json<Value> {
    let lookup = Lookup::new(&admin);
    let wanted = Wanted {
        shard_bytes: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let outage = survey.outage();
    let regions = survey.placement.regions();
    let regions = regions.map(|region| region_json(&admin.running.node, &survey, &outage, region));
    lookup.answer(json!({
        "regions": regions.collect::<Vec<_>>(),
        "round_trips": round_trips(&survey),
    }))
}

fn region_json(here: &Node, survey: &Survey, outage: &Outage, region: &RegionRecord) -> Value {
    let placement = &survey.placement;
    let (mut nodes, mut health, mut location) = (Vec::new(), Severity::Good, None);
    for (id, record) in placement.nodes() {
        if record.region == region.name {
            let (shown, node_health) = node_json(here, survey, id, record);
            nodes.push(shown);
            health = health.min(node_health);
            location = location.or(Published::of(here, id).location);
        }
    }
    let location = location.map(|location| {
        let (latitude, longitude) = location.degrees();
        json!({ "latitude": latitude, "longitude": longitude })
    });
    let is_here = |shard: &&Shard| u32::from(shard.region.0) == region.id;
    let shards = || placement.shards().filter(is_here);
    if shards().any(|shard| outage.stopped_shards().contains(&shard.id)) {
        health = Severity::Critical;
    }
    let survived = shards().map(|shard| survives(placement, shard, |id| survey.has_answered(id)));
    json!({
        "region": region.name,
        "location": location,
        "health": health,
        "survival_goal": survival::name_of(region.goal()),
        "voters": region.voters,
        "survives": survived.min().unwrap_or(Survives::Nothing).name(),
        "nodes": nodes,
        "shards": shards().map(|shard| shard_json(survey, outage, shard)).collect::<Vec<_>>(),
    })
}

fn node_json(here: &Node, survey: &Survey, id: NodeId, record: &NodeRecord) -> (Value, Severity) {
    let troubles = findings::of_node(survey, id, record);
    let health = troubles.iter().map(|trouble| trouble.severity).min();
    let health = health.unwrap_or(Severity::Good);
    let (status, disk) = (survey.statuses.get(&id), survey.disk(id));
    let load = Published::of(here, id).load.filter(|_| status.is_some());
    let shards = survey.placement.shards();
    let shards = shards.filter(|shard| shard.replicas.contains(&id));
    let shards: Vec<u32> = shards.map(|shard| shard.id.0).collect();
    let leads = |shard: &&u32| survey.leader(ShardId(**shard)) == Some(id);
    let shown = json!({
        "node": id.0,
        "name": survey.name(id),
        "region": record.region,
        "address": record.quic_addr,
        "health": health,
        // A lost node is drained and removed too, so the drain comes first.
        "state": match (record.draining, status) {
            (true, _) if survey.is_empty(id) => "drained",
            (true, _) => "draining",
            (false, Some(_)) => "up",
            (false, None) => "unreachable",
        },
        "draining": record.draining,
        "is_this_node": id == here.cluster.me(),
        "is_founder": id == FOUNDER,
        "troubles": troubles,
        "version": status.map(|status| &status.version),
        "uptime_ms": status.map(|status| status.uptime_ms),
        "sessions": status.map(|status| status.sessions_quic + status.sessions_ws),
        "cpu_percent": load.map(|load| load.cpu_percent),
        "disk_free_bytes": disk.map(|disk| disk.free),
        "disk_bytes": disk.map(|disk| disk.size),
        "leads": shards.iter().filter(leads).collect::<Vec<_>>(),
        "shards": shards,
    });
    (shown, health)
}

fn shard_json(survey: &Survey, outage: &Outage, shard: &Shard) -> Value {
    let state = if outage.stopped_shards().contains(&shard.id) {
        "no_majority"
    } else if shard.splitting {
        "splitting"
    } else if shard.next.is_empty() {
        "working"
    } else {
        "moving"
    };
    json!({
        "shard": shard.id.0,
        "slots": format!("{}-{}", shard.own.0, shard.own.1),
        "state": state,
        "voters": shard.voters.iter().map(|node| node.0).collect::<Vec<_>>(),
        "leader": survey.leader(shard.id).map(|node| node.0),
        "bytes": survey.shard_bytes(shard.id),
        "messages_per_minute": survey.entries_per_minute(shard.id).map(rounded),
    })
}

/// The shortest round trip between each two regions.
fn round_trips(survey: &Survey) -> Vec<Value> {
    let mut shortest: BTreeMap<(&str, &str), f64> = BTreeMap::new();
    for (node, report) in &survey.reports {
        let from = survey.placement.region_of_node(*node).unwrap_or_default();
        for (to, ms) in &report.round_trips {
            let pair = (from.min(to.as_str()), from.max(to.as_str()));
            let known = shortest.entry(pair).or_insert(*ms);
            *known = ms.min(*known);
        }
    }
    let pairs = shortest.into_iter();
    pairs
        .map(|((from, to), ms)| json!({ "from": from, "to": to, "ms": rounded(ms) }))
        .collect()
}

pub(in crate::admin) async fn busiest_groups(
    State(admin): State<Arc<Admin>>,
    Path(shard): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let lookup = Lookup::new(&admin);
    let number = shard.parse().ok().map(ShardId);
    let number = number.filter(|number| *number != ShardId::META);
    let Some(shard) = number.and_then(|number| lookup.placement.shard(number)) else {
        let detail = format!("there is no shard {shard}: see `folkmoot shard ls`");
        return Err(Fault::new(Code::NotFound, detail).into());
    };
    let busiest = lookup.ask_voters(shard, answers::BUSIEST, &shard.id.0);
    let busiest: Vec<(String, f64)> = match busiest.await {
        Err(fault) if fault.code.temporary() => Vec::new(),
        answer => answer?,
    };
    let mut reads = Vec::new();
    for (group, rate) in &busiest {
        reads.push(lookup.named_group(group, json!({ "messages_per_minute": rounded(*rate) })));
    }
    let groups: Vec<Value> = join_all(reads).await.into_iter().flatten().collect();
    Ok(lookup.answer(json!({ "shard": shard.id.0, "groups": groups })))
}
