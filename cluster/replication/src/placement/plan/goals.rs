//! Turns the survival goal of a region into regions for the voters of its
//! shards.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{RegionRecord, SurvivalGoal};

use super::{Shape, Shard, View, takes_votes};

/// Number of regions with voters that a shard needs to survive the loss of a region.
const REGIONS: usize = 3;
/// Number of voters that a shard needs to survive the loss of a node.
const NODES: usize = 3;

/// Where the voters of a region's shards are placed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum VoterRegions {
    /// Three regions.
    Regions,
    /// Three nodes of the whole cluster or jurisdiction, because the home region has too few and
    /// there is no third region.
    Cluster,
    /// This many nodes of the home region.
    Home(usize),
}

/// Counts of the nodes that can vote on the shards of a region.
#[derive(Debug, Clone, Copy)]
pub(super) struct Strength {
    /// The number of nodes in the region.
    pub home: usize,
    /// The number of nodes in the cluster, or in the region's jurisdiction if it has one.
    pub nodes: usize,
    /// The number of regions with nodes.
    pub regions: usize,
}

/// Decides where a region's shards get their voters, from its goal and the available nodes.
pub(super) fn voter_regions(region: &RegionRecord, strength: Strength) -> VoterRegions {
    let home = strength.home;
    let across = match region.goal() {
        SurvivalGoal::Region => true,
        SurvivalGoal::Topology => home < NODES,
        SurvivalGoal::Node => false,
    };
    if across && strength.regions >= REGIONS {
        return VoterRegions::Regions;
    }
    if across && home < NODES && strength.nodes >= NODES {
        return VoterRegions::Cluster;
    }
    VoterRegions::Home(match region.voters {
        0 if home >= NODES => NODES,
        0 => 1,
        voters => voters as usize,
    })
}

/// The number of voters at the creation of the region's shards. Only a region
/// with an explicit number of voters waits for that many nodes. Otherwise the
/// shards start with one voter and get more when nodes join.
#[must_use]
pub fn initial_voters(region: &RegionRecord) -> u32 {
    match region.goal() {
        SurvivalGoal::Node => region.voters.max(1),
        _ => 1,
    }
}

/// The number of voters of the meta shard in each region. The meta shard changes rarely, and every
/// recovery needs it, so its voters are spread as widely as the nodes allow.
pub(super) fn of_meta<'a>(view: &'a View<'_>, shard: &Shard) -> Option<Shape<'a>> {
    let staying = view.placement.nodes().filter(|(_, node)| takes_votes(node));
    if staying.count() >= NODES {
        return over_regions(view, shard, "");
    }
    let there = view.nodes_that(|node| view.may_vote(node));
    let votes = |nodes: &BTreeSet<NodeId>| !nodes.is_disjoint(&shard.replicas);
    let (region, _) = there.iter().max_by_key(|(_, nodes)| votes(nodes))?;
    Some(vec![(region, 1)])
}

/// Spreads the voters over live regions. In three regions, two of them get two
/// voters if they have the nodes: five voters survive the loss of a region and
/// of another node. With two regions left, or three nodes in the last region,
/// there are three voters, which survive the loss of a node. `None` if the
/// current voters, including dead ones, are as good.
pub(super) fn over_regions<'a>(view: &'a View<'_>, shard: &Shard, home: &str) -> Option<Shape<'a>> {
    // Prefer regions that already have most voters, then regions with two
    // nodes. A region that gains a node therefore attracts no voters.
    let voting = |region: &str| {
        let there = |node: &&NodeId| view.placement.region_of_node(**node) == Some(region);
        shard.voters.iter().filter(there).count()
    };
    // A node that is unreachable for a short time still counts, so that nothing
    // moves.
    let there = view.nodes_that(|node| view.may_vote(node) && !view.is_abroad(node, shard));
    let mut living: Vec<(&str, usize)> = there
        .iter()
        .map(|(region, nodes)| (*region, nodes.len()))
        .collect();
    let rank = |region: &str, count: usize| (region == home, voting(region), count.min(2));
    living.sort_by_key(|(region, count)| Reverse(rank(region, *count)));
    living.truncate(REGIONS);
    // Of the chosen regions, those with at least two nodes come first. The home region wins a tie.
    living.sort_by_key(|(_, count)| *count < 2);
    match living[..] {
        [(first, 2..), (second, 2..), (third, _)] => {
            Some(vec![(first, 2), (second, 2), (third, 1)])
        }
        [(first, _), (second, _), (third, _)] => Some(vec![(first, 1), (second, 1), (third, 1)]),
        [(first, 2..), (second, _)] => Some(vec![(first, 2), (second, 1)]),
        [(only, NODES..)] => Some(vec![(only, NODES)]),
        _ => None,
    }
}
