//! The regions with their nodes and shards, and the busiest groups of a shard.

use std::collections::BTreeMap;

use axum::Json;
use axum::extract::Path;
use folkmoot_node_core::edge_directory::Published;
use folkmoot_node_core::node::Node;
use folkmoot_ops::api::overviews::{
    BusiestGroups, BusyGroup, ClusterMap, MapLocation, MapNode, MapNodeState, MapRegion, MapShard,
    MapShardState, RegionRoundTrip,
};
use folkmoot_ops::api::status::Problem;
use folkmoot_replication::placement::outage::Outage;
use folkmoot_replication::placement::plan::{Survives, survives};
use folkmoot_replication::placement::{FOUNDER, Shard};
use folkmoot_wire::proto::{NodeRecord, RegionRecord};
use folkmoot_wire::{Code, Fault, NodeId, ShardId};
use futures_util::future::join_all;

use super::lookup::Lookup;
use crate::admin::state::{AdminState, Answer};
use crate::findings::{self, Severity};
use crate::report::answers::{self, Wanted};
use crate::survey::Survey;
use crate::words::rounded;

pub(in crate::admin) async fn show(admin: AdminState) -> Json<ClusterMap> {
    let lookup = Lookup::new(&admin);
    let wanted = Wanted {
        shard_bytes: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let outage = survey.outage();
    let regions = survey.placement.regions();
    let regions = regions.map(|region| region_view(&admin.running.node, &survey, &outage, region));
    Json(ClusterMap {
        regions: regions.collect(),
        round_trips: round_trips(&survey),
        unreached: lookup.unreached(),
    })
}

fn region_view(here: &Node, survey: &Survey, outage: &Outage, region: &RegionRecord) -> MapRegion {
    let placement = &survey.placement;
    let (mut nodes, mut health, mut location) = (Vec::new(), Severity::Good, None);
    for (id, record) in placement.nodes() {
        if record.region == region.name {
            let node = node_view(here, survey, id, record);
            health = health.min(node.health);
            nodes.push(node);
            location = location.or(Published::of(here, id).location);
        }
    }
    let location = location.map(|location| {
        let (latitude, longitude) = location.degrees();
        MapLocation {
            latitude,
            longitude,
        }
    });
    let is_here = |shard: &&Shard| u32::from(shard.region.0) == region.id;
    let shards = || placement.shards().filter(is_here);
    if shards().any(|shard| outage.stopped_shards().contains(&shard.id)) {
        health = Severity::Critical;
    }
    let survived = shards().map(|shard| survives(placement, shard, |id| survey.has_answered(id)));
    MapRegion {
        region: region.name.clone(),
        location,
        health,
        survival_goal: region.goal().into(),
        voters: region.voters,
        survives: survived.min().unwrap_or(Survives::Nothing).into(),
        nodes,
        shards: shards()
            .map(|shard| shard_view(survey, outage, shard))
            .collect(),
    }
}

fn node_view(here: &Node, survey: &Survey, id: NodeId, record: &NodeRecord) -> MapNode {
    let troubles = findings::of_node(survey, id, record);
    let health = troubles.iter().map(|trouble| trouble.severity).min();
    let health = health.unwrap_or(Severity::Good);
    let (status, disk) = (survey.statuses.get(&id), survey.disk(id));
    let load = Published::of(here, id).load.filter(|_| status.is_some());
    let shards = survey.placement.shards();
    let shards = shards.filter(|shard| shard.replicas.contains(&id));
    let shards: Vec<u32> = shards.map(|shard| shard.id.0).collect();
    let leads = |shard: &&u32| survey.leader(ShardId(**shard)) == Some(id);
    MapNode {
        node: id.0,
        name: survey.name(id),
        region: record.region.clone(),
        address: record.quic_addr.clone(),
        health,
        // An unreachable node can be drained and removed too, so draining takes precedence in the
        // state.
        state: match (record.draining, status) {
            (true, _) if survey.is_empty(id) => MapNodeState::Drained,
            (true, _) => MapNodeState::Draining,
            (false, Some(_)) => MapNodeState::Up,
            (false, None) => MapNodeState::Unreachable,
        },
        draining: record.draining,
        is_this_node: id == here.cluster.me(),
        is_founder: id == FOUNDER,
        troubles: troubles.iter().map(Problem::from).collect(),
        version: status.map(|status| status.version.clone()),
        uptime_ms: status.map(|status| status.uptime_ms),
        sessions: status.map(|status| status.sessions_quic + status.sessions_ws),
        cpu_percent: load.map(|load| load.cpu_percent),
        disk_free_bytes: disk.map(|disk| disk.free),
        disk_bytes: disk.map(|disk| disk.size),
        leads: shards.iter().filter(leads).copied().collect(),
        shards,
    }
}

fn shard_view(survey: &Survey, outage: &Outage, shard: &Shard) -> MapShard {
    let state = if outage.stopped_shards().contains(&shard.id) {
        MapShardState::NoMajority
    } else if shard.splitting {
        MapShardState::Splitting
    } else if shard.next.is_empty() {
        MapShardState::Working
    } else {
        MapShardState::Moving
    };
    MapShard {
        shard: shard.id.0,
        slots: format!("{}-{}", shard.own.0, shard.own.1),
        state,
        voters: shard.voters.iter().map(|node| node.0).collect(),
        leader: survey.leader(shard.id).map(|node| node.0),
        bytes: survey.shard_bytes(shard.id),
        messages_per_minute: survey.entries_per_minute(shard.id).map(rounded),
    }
}

/// The shortest round trip between each two regions.
fn round_trips(survey: &Survey) -> Vec<RegionRoundTrip> {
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
        .map(|((from, to), ms)| RegionRoundTrip {
            from: from.to_owned(),
            to: to.to_owned(),
            ms: rounded(ms),
        })
        .collect()
}

pub(in crate::admin) async fn busiest_groups(
    admin: AdminState,
    Path(shard): Path<String>,
) -> Answer<BusiestGroups> {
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
        reads.push(busy_group(&lookup, group, *rate));
    }
    let groups = join_all(reads).await.into_iter().flatten().collect();
    Ok(Json(BusiestGroups {
        shard: shard.id.0,
        groups,
        unreached: lookup.unreached(),
    }))
}

async fn busy_group(lookup: &Lookup<'_>, id: &str, rate: f64) -> Option<BusyGroup> {
    Some(BusyGroup {
        group: lookup.named_group(id).await?,
        messages_per_minute: rounded(rate),
    })
}
