//! Plans for clusters that lose, add and drain nodes: the properties of each
//! step, and the final state.

mod default_goal;
mod elastic_nodes;
mod goals;
mod jurisdictions;
mod preview;
mod sites;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::proto::{
    DrainNode, MetaCommand, MetaState, MoveShard, NodeRecord, RegionRecord, SettleShard,
    ShardRecord, SurvivalGoal, meta_command::Op,
};
use folkmoot_wire::{NodeId, ShardId, limits};
use proptest::prelude::*;

use super::{Action, Health, View, plan};
use crate::meta;
use crate::placement::Placement;

const REPLACE_AFTER: u64 = 300_000;
const LEAD_AFTER: u64 = 60_000;
const REGIONS: [&str; 3] = ["eu", "us", "ap"];

struct World {
    state: MetaState,
    index: u64,
    health: BTreeMap<NodeId, Health>,
    leaders: BTreeMap<ShardId, NodeId>,
    behind: BTreeSet<NodeId>,
}

impl World {
    /// Creates a cluster with `nodes` in each region. Region eu has `shards`
    /// shards, and its first `voters` nodes vote on all of them.
    fn new(nodes: [u32; 3], shards: u32, voters: u32, goal: SurvivalGoal) -> Self {
        let mut state = MetaState::default();
        let mut id = 0;
        for (at, name) in REGIONS.iter().enumerate() {
            state.regions.push(RegionRecord {
                id: at as u32,
                name: (*name).into(),
                voters,
                goal: goal.into(),
                made: true,
                ..RegionRecord::default()
            });
            for _ in 0..nodes[at] {
                id += 1;
                state.nodes.push(NodeRecord {
                    id,
                    region: (*name).into(),
                    ..NodeRecord::default()
                });
            }
        }
        // New shards have an odd number of voters.
        let first = voters.min(nodes[0]);
        let first = first - u32::from(first.is_multiple_of(2));
        for shard in 1..=shards {
            state.shards.push(ShardRecord {
                id: shard,
                voters: (1..=first).collect(),
                ..ShardRecord::default()
            });
        }
        let health = (1..=id).map(|id| (NodeId(id), Health::Up(LEAD_AFTER)));
        let leaders = (1..=shards).map(|shard| (ShardId(shard), NodeId(1)));
        Self {
            state,
            index: 1,
            health: health.collect(),
            leaders: leaders.collect(),
            behind: BTreeSet::new(),
        }
    }

    fn run(&mut self, op: Op) -> u32 {
        self.index += 1;
        let command = MetaCommand {
            now_ms: 0,
            op: Some(op),
        };
        meta::apply(&mut self.state, self.index, command).code
    }

    fn drain(&mut self, node: u32) {
        let draining = true;
        assert_eq!(self.run(Op::DrainNode(DrainNode { node, draining })), 0);
    }

    fn plan(&self) -> Vec<Action> {
        let placement = Placement::new(Arc::new(self.state.clone()));
        plan(&View {
            placement: &placement,
            health: &|node| self.health[&node],
            leaders: &self.leaders,
            replace_after_ms: REPLACE_AFTER,
            lead_after_ms: LEAD_AFTER,
            behind: &self.behind,
        })
    }

    fn up(&self, nodes: &[u32]) -> usize {
        let up = |node: &&u32| matches!(self.health[&NodeId(**node)], Health::Up(_));
        nodes.iter().filter(up).count()
    }

    fn has_quorum(&self, nodes: &[u32]) -> bool {
        self.up(nodes) > nodes.len() / 2
    }

    /// Runs the steps of one plan. With `settle`, changes finish at once.
    fn step(&mut self, settle: bool) -> usize {
        let actions = self.plan();
        let mut touched = BTreeSet::new();
        for action in &actions {
            let shard = match action {
                Action::Move { shard, .. } | Action::Lead { shard, .. } => *shard,
            };
            assert!(touched.insert(shard), "two steps for shard {shard}");
            match action {
                Action::Move { change, next, .. } => self.start(shard.0, *change, next),
                Action::Lead { to, .. } => {
                    let voters = &self.record(shard.0).voters;
                    assert!(voters.contains(&to.0) && self.up(&[to.0]) == 1);
                    self.leaders.insert(shard, *to);
                }
            }
        }
        let open = self.state.shards.iter().filter(|s| !s.next.is_empty());
        assert!(open.count() <= limits::MOVES_AT_ONCE);
        if settle {
            self.settle();
        }
        actions.len()
    }

    fn record(&self, shard: u32) -> &ShardRecord {
        self.state.shards.iter().find(|s| s.id == shard).unwrap()
    }

    fn start(&mut self, shard: u32, change: u64, next: &[NodeId]) {
        let next: Vec<u32> = next.iter().map(|node| node.0).collect();
        assert!(self.has_quorum(&self.record(shard).voters));
        assert!(self.has_quorum(&next), "{next:?} could not commit");
        assert_eq!(next.len() % 2, 1);
        let shard = MoveShard {
            shard,
            change,
            next,
        };
        assert_eq!(self.run(Op::MoveShard(shard)), 0);
    }

    fn settle(&mut self) {
        let open: Vec<(u32, u64)> = self
            .state
            .shards
            .iter()
            .filter(|shard| !shard.next.is_empty())
            .map(|shard| (shard.id, shard.change))
            .collect();
        for (shard, change) in open {
            let settled = SettleShard { shard, change };
            assert_eq!(self.run(Op::SettleShard(settled)), 0);
            // The old leader has handed over.
            let voters = self.record(shard).voters.clone();
            let leader = self.leaders.get_mut(&ShardId(shard)).unwrap();
            if !voters.contains(&leader.0) {
                *leader = NodeId(voters[0]);
            }
        }
    }

    /// Runs plans until there is nothing to do.
    fn rest(&mut self) {
        for _ in 0..500 {
            if self.step(true) == 0 {
                return;
            }
        }
        panic!("it does not come to rest: {:?}", self.plan());
    }

    fn loads(&self, nodes: impl Iterator<Item = u32>) -> Vec<usize> {
        let voting = |node| move |shard: &&ShardRecord| shard.voters.contains(&node);
        nodes
            .map(|node| self.state.shards.iter().filter(voting(node)).count())
            .collect()
    }

    fn leads(&self, nodes: impl Iterator<Item = u32>) -> Vec<usize> {
        nodes
            .map(|node| self.leaders.values().filter(|l| l.0 == node).count())
            .collect()
    }
}

fn spread(counts: &[usize]) -> usize {
    counts.iter().max().unwrap() - counts.iter().min().unwrap()
}

#[test]
fn a_voter_that_is_unreachable_too_long_is_replaced() {
    let mut world = World::new([4, 0, 0], 4, 3, SurvivalGoal::Node);
    world.rest();
    world
        .health
        .insert(NodeId(2), Health::Gone(REPLACE_AFTER - 1));
    let moves = |action: &Action| matches!(action, Action::Move { .. });
    assert!(!world.plan().iter().any(moves));
    world.health.insert(NodeId(2), Health::Gone(REPLACE_AFTER));
    world.rest();
    for shard in &world.state.shards {
        assert_eq!(shard.voters, [1, 3, 4]);
    }
    // When the node returns, it gets its fair share of voters.
    world.health.insert(NodeId(2), Health::Up(0));
    world.rest();
    assert_eq!(world.loads(1..=4), [3; 4]);
}

#[test]
fn a_new_node_replaces_the_dead_voter_and_no_living_one() {
    let mut world = World::new([4, 0, 0], 4, 3, SurvivalGoal::Node);
    world.health.insert(NodeId(3), Health::Gone(1));
    world.rest();
    assert_eq!(world.loads(1..=4), [4, 4, 4, 0]);
    world.health.insert(NodeId(3), Health::Gone(REPLACE_AFTER));
    world.rest();
    assert_eq!(world.loads(1..=4), [4, 4, 0, 4]);
}

#[test]
fn dead_voters_stay_without_a_replacement() {
    let mut world = World::new([3, 3, 0], 4, 3, SurvivalGoal::Node);
    world.rest();
    world.health.insert(NodeId(3), Health::Gone(REPLACE_AFTER));
    world.rest();
    for shard in &world.state.shards {
        assert_eq!(
            shard.voters,
            [1, 2, 3],
            "two survive less than two of three"
        );
    }
    // With this goal, nodes of other regions cannot replace it. Without a
    // quorum, nothing can be done.
    world.health.insert(NodeId(2), Health::Gone(REPLACE_AFTER));
    assert_eq!(world.plan(), []);
}

#[test]
fn a_new_node_gets_its_share() {
    let mut world = World::new([1, 0, 0], 16, 1, SurvivalGoal::Node);
    world.rest();
    assert_eq!(world.loads(1..=1), [16]);
    let mut more = World::new([4, 0, 0], 16, 1, SurvivalGoal::Node);
    more.rest();
    assert_eq!(more.loads(1..=4), [4; 4]);
    let mut three = World::new([5, 0, 0], 16, 3, SurvivalGoal::Node);
    three.rest();
    assert!(spread(&three.loads(1..=5)) <= 1);
    assert!(spread(&three.leads(1..=5)) <= 1);
}

#[test]
fn the_leader_of_the_meta_shard_gets_its_share_of_the_other_shards() {
    let mut world = World::new([3, 0, 0], 3, 3, SurvivalGoal::Node);
    world.leaders.insert(ShardId::META, NodeId(3));
    world.rest();
    world.leaders.remove(&ShardId::META);
    assert_eq!(world.leads(1..=3), [1; 3]);
}

#[test]
fn a_node_with_an_older_build_gets_no_voters() {
    let mut world = World::new([4, 0, 0], 4, 3, SurvivalGoal::Node);
    world.behind.insert(NodeId(4));
    world.rest();
    assert_eq!(world.loads(4..=4), [0]);
    world.behind.clear();
    world.rest();
    assert_ne!(world.loads(4..=4), [0]);
}

#[test]
fn a_shard_keeps_its_voters_while_an_older_build_leads_it() {
    let mut world = World::new([4, 0, 0], 1, 3, SurvivalGoal::Node);
    world.rest();
    let leader = world.leaders[&ShardId(1)];
    let voters = world.record(1).voters.clone();
    let lost = *voters.iter().find(|node| **node != leader.0).unwrap();
    world.behind.insert(leader);
    world
        .health
        .insert(NodeId(lost), Health::Gone(REPLACE_AFTER));
    world.rest();
    assert_eq!(world.record(1).voters, voters);
    world.behind.clear();
    world.rest();
    assert!(!world.record(1).voters.contains(&lost));
}

#[test]
fn a_drained_node_votes_on_nothing() {
    for (nodes, voters) in [(2, 1), (4, 3)] {
        let mut world = World::new([nodes, 0, 0], 8, voters, SurvivalGoal::Node);
        world.rest();
        world.drain(1);
        world.rest();
        assert_eq!(world.loads(1..=1), [0]);
        assert_eq!(world.leads(1..=1), [0]);
    }
}

#[test]
fn a_change_that_waits_for_a_dead_node_is_replaced() {
    let mut world = World::new([5, 0, 0], 1, 3, SurvivalGoal::Node);
    world.start(1, 0, &[1, 2, 4].map(NodeId));
    world
        .health
        .insert(NodeId(4), Health::Gone(REPLACE_AFTER - 1));
    assert_eq!(world.plan(), []);
    world.health.insert(NodeId(4), Health::Gone(REPLACE_AFTER));
    assert_eq!(world.step(false), 1);
    assert_eq!(world.record(1).next, [1, 2, 3]);
    // Node 4 may be a voter until the change has finished.
    let placement = Placement::new(Arc::new(world.state.clone()));
    let replicas = &placement.shard(ShardId(1)).unwrap().replicas;
    assert_eq!(*replicas, BTreeSet::from([1, 2, 3, 4].map(NodeId)));
    world.settle();
    let placement = Placement::new(Arc::new(world.state.clone()));
    assert_eq!(placement.shard(ShardId(1)).unwrap().replicas.len(), 3);
}

#[test]
fn the_first_change_of_a_shard_is_not_replaced_before_it_has_a_leader() {
    let mut world = World::new([5, 0, 0], 1, 3, SurvivalGoal::Node);
    world.leaders.clear();
    world.start(1, 0, &[1, 2, 4].map(NodeId));
    world.health.insert(NodeId(4), Health::Gone(REPLACE_AFTER));
    assert_eq!(world.plan(), []);
    world.leaders.insert(ShardId(1), NodeId(1));
    assert_eq!(world.step(false), 1);
    assert_eq!(world.record(1).next, [1, 2, 3]);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    /// In all clusters, each step keeps the assertions in `start`. In the end,
    /// the plan is empty and the load is balanced.
    #[test]
    fn the_plan_becomes_empty(
        nodes in (1..6u32, 0..5u32, 0..5u32),
        shards in 1..17u32,
        three in any::<bool>(),
        wide in any::<bool>(),
        events in proptest::collection::vec((0..16u32, 0..4u8, any::<bool>()), 0..24),
    ) {
        let goal = if wide { SurvivalGoal::Region } else { SurvivalGoal::Node };
        let count = [nodes.0, nodes.1, nodes.2];
        let mut world = World::new(count, shards, if three { 3 } else { 1 }, goal);
        let all: u32 = count.iter().sum();
        for (node, what, settle) in events {
            let node = node % all + 1;
            match what {
                0 => { world.health.insert(NodeId(node), Health::Gone(1)); }
                1 => { world.health.insert(NodeId(node), Health::Gone(REPLACE_AFTER)); }
                2 => { world.health.insert(NodeId(node), Health::Up(LEAD_AFTER)); }
                _ => world.drain(node),
            }
            world.step(settle);
        }
        for node in 1..=all {
            world.health.insert(NodeId(node), Health::Up(LEAD_AFTER));
            let draining = false;
            world.run(Op::DrainNode(DrainNode { node, draining }));
        }
        world.settle();
        world.rest();
        let home = world.loads(1..=count[0]);
        prop_assert!(spread(&home) <= 1, "{:?}", home);
        let leads = world.leads(1..=count[0]);
        prop_assert_eq!(leads.iter().sum::<usize>(), shards as usize, "they lead at home");
        let sizes: BTreeSet<usize> = world.state.shards.iter().map(|s| s.voters.len()).collect();
        prop_assert_eq!(sizes.len(), 1);
    }
}
