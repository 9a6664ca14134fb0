//! Plans which nodes vote on a shard and which one leads it. The input is the
//! agreed state and the health from gossip; the output has at most one step for
//! each shard.
//!
//! A step always leaves a quorum of the old and of the new voters alive, and
//! only one change runs at a time. A stable cluster gets no steps: ties are
//! resolved by node number, and load is only balanced if it differs by at least
//! two.

mod choose_voters;
mod goals;
mod moves;
mod survival;
mod temporary_nodes;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::proto::{NodeRecord, RegionRecord};
use folkmoot_wire::{NodeId, RegionId, ShardId};

use super::{Placement, Shard};
use choose_voters::Loads;
use goals::{Strength, VoterRegions};
use moves::Moves;

pub use goals::initial_voters;
pub use survival::{
    Survives, fatal_site, lost_without, survives, survives_with_goal, voters_with_goal,
};
pub use temporary_nodes::to_remove;

/// The health of a node, as this node sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Health {
    /// The node has been reachable for this many milliseconds.
    Up(u64),
    /// The node has been unreachable for this many milliseconds.
    Gone(u64),
}

/// The input of a plan.
pub struct View<'a> {
    /// The agreed state.
    pub placement: &'a Placement,
    /// The health of each node from gossip.
    pub health: &'a dyn Fn(NodeId) -> Health,
    /// The leader of each shard, if known.
    pub leaders: &'a BTreeMap<ShardId, NodeId>,
    /// A voter that is unreachable for this many milliseconds is replaced.
    pub replace_after_ms: u64,
    /// A node must be reachable for this many milliseconds before it becomes a
    /// leader.
    pub lead_after_ms: u64,
    /// Nodes whose build supports fewer apply rules than another node's. They do not become voters
    /// of further shards, because a shard may already use the newer rules.
    pub behind: &'a BTreeSet<NodeId>,
}

/// One step of a plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Change the voters of a shard.
    Move {
        /// The shard.
        shard: ShardId,
        /// The shard's current [`Shard::change`], which the proposal must name.
        change: u64,
        /// The new voters.
        next: Vec<NodeId>,
    },
    /// Make this voter the leader of the shard.
    Lead {
        /// The shard.
        shard: ShardId,
        /// The voter.
        to: NodeId,
    },
}

impl View<'_> {
    fn is_up(&self, node: NodeId) -> bool {
        matches!((self.health)(node), Health::Up(_))
    }

    /// Whether a node may become or remain a voter.
    fn may_vote(&self, node: NodeId) -> bool {
        let record = self.placement.node(node);
        let here = record.is_some_and(|record| !record.left && takes_votes(record));
        let gone = |ms| ms >= self.replace_after_ms;
        here && !matches!((self.health)(node), Health::Gone(ms) if gone(ms))
    }

    fn may_lead(&self, node: NodeId) -> bool {
        let long = |ms| ms >= self.lead_after_ms;
        self.may_vote(node) && matches!((self.health)(node), Health::Up(ms) if long(ms))
    }

    fn is_abroad(&self, node: NodeId, shard: &Shard) -> bool {
        !self.placement.may_store(node, shard.region)
    }

    /// Whether a quorum of these voters is alive.
    pub(crate) fn has_quorum(&self, voters: &BTreeSet<NodeId>) -> bool {
        let up = voters.iter().filter(|node| self.is_up(**node)).count();
        up > voters.len() / 2
    }

    /// The nodes for which `holds` is true, by region.
    fn nodes_that(&self, holds: impl Fn(NodeId) -> bool) -> BTreeMap<&str, BTreeSet<NodeId>> {
        let mut nodes: BTreeMap<&str, BTreeSet<NodeId>> = BTreeMap::new();
        for (id, node) in self.placement.nodes().filter(|(id, _)| holds(*id)) {
            nodes.entry(&node.region).or_default().insert(id);
        }
        nodes
    }

    fn is_led_by_older_build(&self, shard: &Shard) -> bool {
        let leader = self.leaders.get(&shard.id);
        leader.is_some_and(|leader| self.behind.contains(leader))
    }

    /// The nodes that may become voters of further shards, by region. They must be reachable now.
    fn candidates(&self) -> BTreeMap<&str, BTreeSet<NodeId>> {
        self.nodes_that(|node| self.is_candidate(node))
    }

    fn is_candidate(&self, node: NodeId) -> bool {
        self.may_vote(node) && self.is_up(node) && !self.behind.contains(&node)
    }
}

/// Whether the operator allows a node to be a voter.
#[must_use]
pub fn takes_votes(node: &NodeRecord) -> bool {
    !node.draining && !node.no_votes
}

/// Counts the nodes that are available for the survival goal of a region. Dead nodes count, because
/// a failure must not change the goal. Draining nodes, those with `no_votes` and those outside the
/// region's jurisdiction do not.
fn strength(placement: &Placement, region: &RegionRecord) -> Strength {
    strength_among(placement, region, |_| true)
}

/// Like [`strength`], but counts only the nodes for which `counts` is true.
fn strength_among(
    placement: &Placement,
    region: &RegionRecord,
    counts: impl Fn(NodeId) -> bool,
) -> Strength {
    let home = RegionId(region.id as u16);
    let nodes = placement
        .nodes()
        .filter(|(id, node)| takes_votes(node) && counts(*id) && placement.may_store(*id, home));
    let of: Vec<&str> = nodes.map(|(_, node)| node.region.as_str()).collect();
    let regions: BTreeSet<&str> = of.iter().copied().collect();
    Strength {
        home: of.iter().filter(|of| **of == region.name).count(),
        nodes: of.len(),
        regions: regions.len(),
    }
}

/// The number of voters in each region.
type Shape<'a> = Vec<(&'a str, usize)>;

/// The steps to take now.
#[must_use]
pub fn plan(view: &View<'_>) -> Vec<Action> {
    let candidates = view.candidates();
    let mut loads = Loads::of(view.placement);
    let mut under_way = Moves::of(view.placement);
    let mut actions = Vec::new();
    let mut moved = BTreeSet::new();
    for shard in view.placement.all_shards() {
        let is_meta = shard.id == ShardId::META;
        let next = match shard.next.is_empty() {
            // The meta shard would refuse the change.
            true if shard.splitting => None,
            // A leader with an older build would send the start of its log, which needs apply rules
            // that the new voter lacks.
            true if !is_meta && view.is_led_by_older_build(shard) => None,
            true if under_way.has_room(shard, &BTreeSet::new()) => {
                let next = next_voters(view, &candidates, &loads, shard, !is_meta);
                next.filter(|next| under_way.has_room(shard, next))
            }
            true => None,
            // The Raft group may not exist yet. After a second change, its initial voters would no
            // longer create it.
            false if shard.may_be_new() && !view.leaders.contains_key(&shard.id) => None,
            // The change continues unless a node that it waits for will not
            // return.
            false if shard.next.iter().all(|node| view.may_vote(*node)) => None,
            false => next_voters(view, &candidates, &loads, shard, false),
        };
        let Some(next) = next else { continue };
        if !is_meta {
            loads.replace(shard, &next);
        }
        under_way.add(shard, &next);
        moved.insert(shard.id);
        actions.push(Action::Move {
            shard: shard.id,
            change: shard.change,
            next: next.into_iter().collect(),
        });
    }
    plan_leaders(view, &moved, &mut actions);
    actions
}

/// The new voters of a shard. With `balance`, a voter may also be replaced just to balance the
/// load. `None` if nothing should change, or nothing can.
fn next_voters(
    view: &View<'_>,
    candidates: &BTreeMap<&str, BTreeSet<NodeId>>,
    loads: &Loads,
    shard: &Shard,
    balance: bool,
) -> Option<BTreeSet<NodeId>> {
    let voters: BTreeSet<NodeId> = shard.voters.iter().copied().collect();
    let Some(shape) = shape(view, shard) else {
        // A change that waits for a lost node would never end and would block
        // the others, so return to the current voters.
        let pending = !shard.next.is_empty() && shard.next != shard.voters;
        return (pending && view.has_quorum(&voters)).then_some(voters);
    };
    let mut next = choose_voters::fill(view, candidates, loads, &shape, shard, &voters);
    // While no node at home can take over, fewer voters abroad would only cost replicas.
    if next.len() < voters.len() && next.iter().all(|node| view.is_abroad(*node, shard)) {
        next.clone_from(&voters);
    }
    let before = match shard.next.is_empty() {
        true => voters.clone(),
        false => shard.next.iter().copied().collect(),
    };
    // Balance the load only while all voters are alive. Otherwise it would replace a live voter,
    // which the shard cannot spare.
    if balance && next == before && voters.iter().all(|node| view.is_up(*node)) {
        next = choose_voters::balance(view.placement, candidates, loads, &shape, &voters)?;
    }
    // The change needs both quorums: the old one to commit it, and the new one
    // to continue afterwards.
    let safe = view.has_quorum(&voters) && view.has_quorum(&next);
    (next != before && safe).then_some(next)
}

/// How many voters the shard should have in each region. `None` if the live nodes allow nothing
/// better than the current voters.
fn shape<'a>(view: &'a View<'_>, shard: &Shard) -> Option<Shape<'a>> {
    if shard.id == ShardId::META {
        return goals::of_meta(view, shard);
    }
    let record = view.placement.keeper(shard.region)?;
    let here = record.name.as_str();
    let strength = strength(view.placement, record);
    let votes_abroad = || shard.voters.iter().any(|node| view.is_abroad(*node, shard));
    match goals::voter_regions(record, strength) {
        // Otherwise the voters abroad would stay for ever, in place of the missing nodes.
        VoterRegions::Home(voters) if strength.home < voters && votes_abroad() => {
            Some(vec![(here, 1)])
        }
        VoterRegions::Home(voters) => Some(vec![(here, voters)]),
        VoterRegions::Regions | VoterRegions::Cluster => goals::over_regions(view, shard, here),
    }
}

/// Adds the actions that move leadership to the home region, balance it there, and take it from
/// nodes that must leave. Skips the shards in `moved`, whose voters are about to change.
fn plan_leaders(view: &View<'_>, moved: &BTreeSet<ShardId>, actions: &mut Vec<Action>) {
    let mut led: BTreeMap<NodeId, usize> = BTreeMap::new();
    // Leading the meta shard costs almost nothing, so it neither counts nor is balanced.
    let weight = |shard: ShardId| usize::from(shard != ShardId::META);
    for (shard, leader) in view.leaders {
        *led.entry(*leader).or_default() += weight(*shard);
    }
    for shard in view.placement.all_shards() {
        let Some(&leader) = view.leaders.get(&shard.id) else {
            continue;
        };
        let voters = shard.voters.iter().copied().collect();
        let busy = moved.contains(&shard.id) || !shard.next.is_empty() || shard.splitting;
        // An unreachable leader cannot hand over. Its voters elect another one.
        if busy || !view.is_up(leader) || !view.has_quorum(&voters) {
            continue;
        }
        let home = view.placement.region_name(shard.region);
        let at_home = |node: NodeId| view.placement.region_of_node(node) == home;
        let count = |node: NodeId| led.get(&node).copied().unwrap_or_default();
        let best = shard
            .voters
            .iter()
            .copied()
            .filter(|node| view.may_lead(*node))
            .min_by_key(|node| (!at_home(*node), count(*node), *node));
        let Some(best) = best.filter(|best| *best != leader) else {
            continue;
        };
        let returns = at_home(best) && !at_home(leader);
        let leaves = !view.may_vote(leader);
        let evens = shard.id != ShardId::META
            && at_home(best) == at_home(leader)
            && count(leader) >= count(best) + 2;
        if returns || leaves || evens {
            *led.entry(leader).or_default() -= weight(shard.id);
            *led.entry(best).or_default() += weight(shard.id);
            actions.push(Action::Lead {
                shard: shard.id,
                to: best,
            });
        }
    }
}
