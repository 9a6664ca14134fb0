//! Lists the regions, and sets their survival goals.

use std::collections::BTreeSet;

use axum::Json;
use folkmoot_cluster::Cluster;
use folkmoot_media::FilesAtRisk;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::survival;
use folkmoot_ops::api::nodes::{
    GoalAnswer, GoalRequest, ListedRegion, RegionList, RegionState, RegionWithGoal,
};
use folkmoot_replication::placement::outage::Outage;
use folkmoot_replication::placement::plan::{Survives, fatal_site, survives, survives_with_goal};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::proto::{RegionRecord, SetGoal, SurvivalGoal, meta_command::Op};
use folkmoot_wire::{Code, Fault, RegionId, ShardId};

use super::node_files;
use super::nodes::run;
use super::state::{Admin, AdminState, Answer};
use crate::words::counted;

/// The shards of a region, including those that it has taken over from removed regions.
pub(super) fn shards_of<'a>(
    placement: &'a Placement,
    region: &RegionRecord,
) -> impl Iterator<Item = &'a Shard> {
    let id = region.id;
    let is_kept = move |shard: &&Shard| {
        let keeper = placement.keeper(shard.region);
        keeper.is_some_and(|keeper| keeper.id == id)
    };
    placement.shards().filter(is_kept)
}

/// The ids of the nodes that have yet to confirm that `region`, or a removed region that it has
/// taken over, has "settled": that the copies of its data outside its jurisdiction are deleted.
pub(super) fn unsettled_nodes(placement: &Placement, region: &RegionRecord) -> BTreeSet<u32> {
    let regions = placement.state().regions.iter();
    let kept = regions.filter(|kept| kept.id == region.id || kept.heir == region.id);
    let nodes = kept.flat_map(|kept| placement.unsettled_nodes(RegionId(kept.id as u16)));
    nodes.map(|node| node.0).collect()
}

/// Returns the largest additional failure that all shards of a region survive, or `None` if it has
/// no shards yet.
fn of_region(cluster: &Cluster, placement: &Placement, region: &RegionRecord) -> Option<Survives> {
    let of_shard = |shard| survives(placement, shard, |node| cluster.reaches(node));
    shards_of(placement, region).map(of_shard).min()
}

/// Returns the largest additional failure that the uploaded files of a region survive.
fn of_files(files: &FilesAtRisk, region: &RegionRecord) -> Survives {
    if files.on_one_node.contains_key(&region.name) {
        Survives::Nothing
    } else if files.in_one_region.contains_key(&region.name) {
        Survives::Node
    } else {
        Survives::Region
    }
}

/// Describes the failures that the cluster would not survive now. Considers the files of all nodes
/// if `all_nodes` is set, and otherwise only this node's.
pub(super) async fn not_survived(running: &Running, all_nodes: bool) -> Vec<String> {
    let files = match all_nodes {
        true => node_files::at_risk(running).await,
        false => node_files::at_risk_here(running),
    };
    let cluster: &Cluster = &running.node.cluster;
    let (placement, mut losses) = (cluster.view.placement(), not_survived_by_shards(cluster));
    for region in placement.regions() {
        let (name, shards) = (&region.name, of_region(cluster, &placement, region));
        let kinds = [
            (Survives::Node, &files.on_one_node, "a node"),
            (Survives::Region, &files.in_one_region, "a region"),
        ];
        for (survived, counts, what) in kinds {
            if let Some(count) = counts.get(name).filter(|_| shards >= Some(survived)) {
                let files = counted(*count, "uploaded file");
                losses.push(format!(
                    "region {name}: the loss of {what} can lose {files}, which not all voters have copied yet"
                ));
            }
        }
    }
    losses
}

fn not_survived_by_shards(cluster: &Cluster) -> Vec<String> {
    let placement = &cluster.view.placement();
    let outage = cluster.outage();
    let meta = placement.shard(ShardId::META).map(|meta| &meta.voters[..]);
    let meta = match meta {
        Some([alone]) if placement.nodes().count() > 1 => Some(format!(
            "the meta shard has a single voter, node {alone}: without this node, the cluster replaces no voters"
        )),
        _ => None,
    };
    let mut holders = placement.ca_holders();
    holders.retain(|node| cluster.reaches(*node));
    let ca = match holders[..] {
        [alone] if placement.nodes().count() > 1 => Some(format!(
            "of the live nodes, only node {alone} has the key of the cluster's CA: without this node, no node can join"
        )),
        _ => None,
    };
    let staying = || placement.regions().filter(|region| region.heir == 0);
    let over = staying().count() > 1;
    let regions = staying().filter_map(|region| {
        let name = &region.name;
        if stopped_shards(&outage, placement, region) > 0 {
            // This failure has already happened, and is reported among the problems.
            return None;
        }
        match of_region(cluster, placement, region) {
            None => Some(format!("region {name}: its shards have no voters yet")),
            Some(Survives::Nothing) => Some(format!(
                "region {name}: the loss of a node stops its shards until the node is back"
            )),
            Some(Survives::Node) if over => Some(match majority_elsewhere(placement, region) {
                Some(other) => format!(
                    "region {name}: the loss of region {other} stops its shards until that region is back"
                ),
                None => format!(
                    "region {name}: the loss of the region stops its shards until the region is back"
                ),
            }),
            Some(_) => None,
        }
    });
    let sites = staying().flat_map(|region| {
        let shards = shards_of(placement, region).filter(|shard| shard.voters.len() > 1);
        let sites: BTreeSet<&str> = shards.filter_map(|shard| fatal_site(placement, shard)).collect();
        let name = &region.name;
        sites.into_iter().map(move |site| {
            format!("region {name}: the loss of site {site} stops shards, which need nodes at three sites")
        })
    });
    let losses = meta.into_iter().chain(ca).chain(regions).chain(sites);
    let mut losses: Vec<String> = losses.collect();
    let is_below_goal = |region: &RegionRecord| {
        of_region(cluster, placement, region)
            .is_some_and(|now| now < survives_with_goal(placement, region))
    };
    let is_moving =
        placement.all_shards().any(|shard| !shard.next.is_empty()) || staying().any(is_below_goal);
    if is_moving && !losses.is_empty() && outage.unreachable_nodes() == 0 {
        losses.push("voters are still moving, so this list may get shorter".to_owned());
    }
    losses
}

/// Another region that has the majority of the voters of one of this region's shards.
fn majority_elsewhere<'a>(placement: &'a Placement, region: &RegionRecord) -> Option<&'a str> {
    shards_of(placement, region).find_map(|shard| {
        let regions = || (shard.voters.iter()).filter_map(|node| placement.region_of_node(*node));
        let has_majority =
            |name: &str| regions().filter(|of| *of == name).count() >= shard.majority();
        regions().find(|name| *name != region.name && has_majority(name))
    })
}

fn stopped_shards(outage: &Outage, placement: &Placement, region: &RegionRecord) -> usize {
    let is_stopped = |shard: &&Shard| outage.stopped_shards().contains(&shard.id);
    shards_of(placement, region).filter(is_stopped).count()
}

fn view(
    cluster: &Cluster,
    placement: &Placement,
    outage: &Outage,
    files: &FilesAtRisk,
    region: &RegionRecord,
) -> ListedRegion {
    let here = || placement.nodes().filter(|(_, n)| n.region == region.name);
    let is_own = |shard: &&Shard| u32::from(shard.region.0) == region.id;
    ListedRegion {
        region: region.name.clone(),
        id: region.id,
        state: match stopped_shards(outage, placement, region) {
            _ if region.heir != 0 => RegionState::BeingRemoved,
            0 => RegionState::Working,
            _ => RegionState::NoMajority,
        },
        nodes: here().count(),
        nodes_alive: here().filter(|(id, _)| cluster.reaches(*id)).count(),
        shards: match region.made {
            true => placement.shards().filter(is_own).count() as u32,
            false => region.shards,
        },
        survival_goal: region.goal().into(),
        voters: region.voters,
        survives: of_region(cluster, placement, region)
            .unwrap_or(Survives::Nothing)
            .min(of_files(files, region))
            .into(),
        made: region.made,
        jurisdiction: placement
            .jurisdiction(RegionId(region.id as u16))
            .map(str::to_owned),
        unsettled_nodes: Vec::from_iter(unsettled_nodes(placement, region)),
    }
}

pub(super) async fn list(admin: AdminState) -> Json<RegionList> {
    let cluster = &admin.running.node.cluster;
    let files = node_files::at_risk(&admin.running).await;
    let (placement, outage) = (cluster.view.placement(), cluster.outage());
    let regions = placement.regions();
    let regions = regions.map(|region| view(cluster, &placement, &outage, &files, region));
    Json(RegionList {
        regions: regions.collect(),
    })
}

pub(super) fn parse_goal(name: &str) -> Result<SurvivalGoal, Fault> {
    let detail = format!("survival_goal: must be {}", survival::EXPECTED);
    survival::named(name).ok_or_else(|| Fault::new(Code::Invalid, detail))
}

/// Sets the survival goal of a region. The cluster then moves the voters of one shard after the
/// other.
pub(super) async fn set_goal(
    admin: &Admin,
    name: &str,
    request: GoalRequest,
) -> Answer<GoalAnswer> {
    let goal = parse_goal(&request.survival_goal)?;
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    placement.check_not_removed(name)?;
    let mut regions = placement.state().regions.iter();
    let present = regions.find(|region| region.name == name);
    let wanted = present.map(|region| RegionRecord {
        goal: goal.into(),
        voters: request.voters,
        ..region.clone()
    });
    if let Some((present, wanted)) = present.zip(wanted.as_ref())
        && request.keep_survival
    {
        check_survival(&placement, present, wanted)?;
    }
    let set = SetGoal {
        region: name.to_owned(),
        goal: goal.into(),
        voters: request.voters,
    };
    run(admin, Op::SetGoal(set)).await?;
    let files = node_files::at_risk(&admin.running).await;
    Ok(Json(GoalAnswer(wanted.map(|region| RegionWithGoal {
        region: view(cluster, &placement, &cluster.outage(), &files, &region),
        will_survive: survives_with_goal(&placement, &region).into(),
    }))))
}

/// Refuses a `wanted` goal with which the region's shards would survive fewer failures.
fn check_survival(
    placement: &Placement,
    present: &RegionRecord,
    wanted: &RegionRecord,
) -> Result<(), Fault> {
    let [before, after] = [present, wanted].map(|region| survives_with_goal(placement, region));
    if after >= before {
        return Ok(());
    }
    let detail = format!(
        "with this goal the shards of region {} survive less: `{}` instead of `{}`. Add --yes to set it anyway",
        present.name,
        after.name(),
        before.name()
    );
    Err(Fault::new(Code::Invalid, detail))
}
