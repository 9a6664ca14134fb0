//! Describes for operators which losses the shards survive, and what the
//! cluster would no longer survive without a node.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::proto::RegionRecord;
use folkmoot_wire::{NodeId, RegionId};

use super::choose_voters::{Loads, fill};
use super::goals::{VoterRegions, voter_regions};
use super::{Health, Placement, Shard, View, shape, strength, strength_among};

/// The largest loss after which a shard still works without intervention.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Survives {
    /// The loss of any voter stops the shard.
    Nothing,
    /// The loss of one node.
    Node,
    /// The loss of a whole region.
    Region,
}

impl Survives {
    /// The name that operators see.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::Node => "node",
            Self::Region => "region",
        }
    }
}

/// The largest further loss that a shard would survive, given the regions of its live voters.
#[must_use]
pub fn survives(
    placement: &Placement,
    shard: &Shard,
    is_alive: impl Fn(NodeId) -> bool,
) -> Survives {
    let mut of_region: BTreeMap<Option<&str>, usize> = BTreeMap::new();
    for node in shard.voters.iter().filter(|node| is_alive(**node)) {
        let region = placement.region_of_node(*node);
        *of_region.entry(region).or_default() += 1;
    }
    let most = of_region.values().copied().max().unwrap_or_default();
    let living: usize = of_region.values().sum();
    match living.saturating_sub(shard.majority()) {
        0 => Survives::Nothing,
        spare if spare >= most => Survives::Region,
        _ => Survives::Node,
    }
}

/// The site that has so many voters of a shard that its loss stops the shard.
#[must_use]
pub fn fatal_site<'a>(placement: &'a Placement, shard: &Shard) -> Option<&'a str> {
    let is_fatal = |node: &&NodeId| {
        let elsewhere = |other: &&NodeId| !placement.share_site(**node, **other);
        shard.voters.iter().filter(elsewhere).count() < shard.majority()
    };
    let voter = shard.voters.iter().find(is_fatal)?;
    placement.node(*voter).map(|record| record.site.as_str())
}

/// The loss that the shards of a region survive once their voters match the goal in `region`.
#[must_use]
pub fn survives_with_goal(placement: &Placement, region: &RegionRecord) -> Survives {
    let strength = strength(placement, region);
    match voter_regions(region, strength) {
        VoterRegions::Regions => Survives::Region,
        VoterRegions::Cluster => Survives::Node,
        VoterRegions::Home(voters) if voters.min(strength.home) >= 3 => Survives::Node,
        VoterRegions::Home(_) => Survives::Nothing,
    }
}

/// The number of voters that a shard has once they match the goal of its region, and all nodes are
/// up.
#[must_use]
pub fn voters_with_goal(placement: &Placement, shard: &Shard) -> usize {
    let view = View {
        placement,
        health: &|_| Health::Up(0),
        leaders: &BTreeMap::new(),
        replace_after_ms: u64::MAX,
        lead_after_ms: 0,
        behind: &BTreeSet::new(),
    };
    let Some(shape) = shape(&view, shard) else {
        return shard.voters.len();
    };
    let voters: BTreeSet<NodeId> = shard.voters.iter().copied().collect();
    let (candidates, loads) = (view.candidates(), Loads::default());
    fill(&view, &candidates, &loads, &shape, shard, &voters).len()
}

/// The losses that the cluster would no longer survive if `node` left. Empty if
/// nothing changes.
#[must_use]
pub fn lost_without(view: &View<'_>, node: NodeId) -> Vec<String> {
    let placement = view.placement;
    let mut lost = Vec::new();
    let holders = placement.ca_holders();
    let has_other_holder = (holders.iter()).any(|other| *other != node && view.is_up(*other));
    if holders.contains(&node) && !has_other_holder && placement.nodes().count() > 1 {
        lost.push(format!(
            "no other live node has the private key of the cluster's CA, and no node can join without this key. \
             If node {node} is lost, put its ca.key, or that of a backup, into the data folder of another node, and restart that node"
        ));
    }
    let voting = placement
        .shards()
        .filter(|shard| shard.replicas.contains(&node));
    let homes = voting.filter_map(|shard| placement.keeper(shard.region));
    let homes: BTreeSet<u32> = homes.map(|region| region.id).collect();
    for region in &placement.state().regions {
        if homes.contains(&region.id) {
            lost.extend(lost_in(view, region, node));
        }
    }
    lost
}

/// Describes what the shards of `region` would lose if `node` left. `None` if they would lose
/// nothing.
fn lost_in(view: &View<'_>, region: &RegionRecord, node: NodeId) -> Option<String> {
    let name = &region.name;
    let stays = |other| other != node && view.is_candidate(other);
    let left = strength_among(view.placement, region, stays);
    let (home, nodes, regions) = (left.home, left.nodes, left.regions);
    let whole = match view.placement.jurisdiction(RegionId(region.id as u16)) {
        Some(_) => "jurisdiction",
        None => "cluster",
    };
    let before = voter_regions(region, strength(view.placement, region));
    let after = voter_regions(region, left);
    if before == VoterRegions::Regions && (home == 0 || after != VoterRegions::Regions) {
        return Some(format!(
            "region {name}: its shards must survive the loss of a region. This needs live nodes in \
             three regions, including its own. Only {regions} regions would be left, and {home} nodes \
             in region {name}"
        ));
    }
    if home == 0 {
        return Some(format!(
            "region {name}: its shards would have no node left in their region. To close the region, use `folkmoot region remove {name}`"
        ));
    }
    match (before, after) {
        (VoterRegions::Home(wanted), VoterRegions::Home(_)) if home < wanted => Some(format!(
            "region {name}: each shard needs {wanted} voters to survive the loss of a node, \
             but only {home} live nodes would be left"
        )),
        (VoterRegions::Cluster, VoterRegions::Home(_)) => Some(format!(
            "region {name}: each shard needs 3 voters to survive the loss of a node, \
             but only {nodes} live nodes would be left in the {whole}"
        )),
        _ => None,
    }
}
