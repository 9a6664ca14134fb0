use std::sync::Arc;

use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord};
use folkmoot_wire::{RegionId, ShardId};

use super::*;

const MIDDLE: Result<Slot, Obstacle> = Ok(Slot(500));

/// One region with one overloaded shard, which has the slots 0 to 999 and three voters.
struct World {
    state: MetaState,
    statuses: Vec<NodeStatus>,
    rates: Rates,
    cores: usize,
}

impl World {
    fn new(nodes: u32, cores: usize) -> Self {
        let record = |id| NodeRecord {
            id,
            region: "eu".into(),
            ..NodeRecord::default()
        };
        let status = |node| NodeStatus {
            node,
            uptime_ms: UPTIME_MIN.as_millis() as u64,
            apply_version: version::APPLY,
            ..NodeStatus::default()
        };
        let state = MetaState {
            apply_version: version::APPLY,
            regions: vec![RegionRecord {
                id: 1,
                name: "eu".into(),
                ..RegionRecord::default()
            }],
            nodes: (1..=nodes).map(record).collect(),
            shards: vec![shard(1)],
            ..MetaState::default()
        };
        Self {
            state,
            statuses: (1..=nodes).map(status).collect(),
            rates: rates(1_000.0, &[]),
            cores,
        }
    }

    fn decide(&self) -> Result<Slot, Obstacle> {
        let placement = Placement::new(Arc::new(self.state.clone()));
        let shard = placement.shard(ShardId(1)).unwrap();
        split_slot(&placement, shard, &self.rates, &self.statuses, self.cores)
    }
}

fn shard(id: u32) -> ShardRecord {
    ShardRecord {
        id,
        region: 1,
        slot_from: (id - 1) * 1_000,
        slot_to: id * 1_000 - 1,
        voters: vec![1, 2, 3],
        ..ShardRecord::default()
    }
}

/// `groups` are pairs of a slot and a rate.
fn rates(total: f64, groups: &[(u16, f64)]) -> Rates {
    let group = |slot| GroupId::new(RegionId(1), Slot(slot), [0; 11]);
    let groups = groups.iter().map(|(slot, rate)| (group(*slot), *rate));
    Rates {
        total,
        groups: groups.collect(),
    }
}

/// The decision for three large nodes, after a change.
fn after(change: impl FnOnce(&mut World)) -> Result<Slot, Obstacle> {
    let mut world = World::new(3, 8);
    change(&mut world);
    world.decide()
}

/// The checks, counted from 0, that find an overload. Each number is the apply time in the 100
/// seconds before a check.
fn overloaded_at(seconds: &[u64]) -> Vec<usize> {
    let (mut checks, mut total) = (BusyChecks::default(), Duration::ZERO);
    let is_overloaded = |at: &usize| {
        total += Duration::from_secs(seconds[*at]);
        checks.check(total, Duration::from_secs(100))
    };
    (0..seconds.len()).filter(is_overloaded).collect()
}

#[test]
fn only_sustained_load_is_an_overload() {
    // The first check has no earlier one to compare with.
    assert_eq!(overloaded_at(&[71; 12]), [5, 10]);
    assert!(overloaded_at(&[69; 12]).is_empty());
    assert_eq!(
        overloaded_at(&[0, 99, 99, 99, 99, 9, 99, 99, 99, 99, 99]),
        [10]
    );
}

#[test]
fn the_split_is_as_near_to_the_middle_as_the_load_allows() {
    let with = |total, groups: &[(u16, f64)]| after(|world| world.rates = rates(total, groups));
    assert_eq!(with(1_000.0, &[]), MIDDLE);
    assert_eq!(with(100.0, &[(10, 50.0), (900, 50.0)]), MIDDLE);
    assert_eq!(with(100.0, &[(10, 50.0), (20, 50.0)]), Ok(Slot(20)));
    assert_eq!(with(100.0, &[(998, 50.0), (999, 50.0)]), Ok(Slot(999)));
    for (total, groups) in [
        (100.0, &[(10, 75.0)][..]),
        (100.0, &[(10, 50.0), (1_000, 50.0)][..]),
        (0.0, &[][..]),
    ] {
        assert_eq!(with(total, groups), Err(Obstacle::Indivisible));
    }
}

#[test]
fn the_widest_and_the_narrowest_shard_do_not_overflow() {
    let even = rates(1.0, &[]);
    let last = Slot(u16::MAX);
    assert_eq!(dividing_slot((Slot(0), last), &even), Some(Slot(32_768)));
    assert_eq!(dividing_slot((last, last), &even), None);
}

#[test]
fn each_voter_of_the_new_shard_needs_a_core() {
    let no_cores = Err(Obstacle::NoCores);
    assert_eq!(World::new(3, 2).decide(), no_cores);
    assert_eq!(World::new(3, 3).decide(), MIDDLE);
    assert_eq!(World::new(5, 1).decide(), no_cores);
    assert_eq!(World::new(6, 1).decide(), MIDDLE);

    let mut draining = World::new(6, 2);
    draining.state.nodes[5].draining = true;
    assert_eq!(draining.decide(), no_cores);

    let mut two_shards = World::new(3, 3);
    two_shards.state.shards.push(shard(2));
    assert_eq!(two_shards.decide(), no_cores);

    // Voters elsewhere take no cores of this region, and nodes elsewhere add none.
    let mut spread = World::new(3, 3);
    spread.state.nodes[1].region = "us".into();
    spread.state.nodes[2].region = "ap".into();
    assert_eq!(spread.decide(), MIDDLE);
    spread.cores = 2;
    assert_eq!(spread.decide(), no_cores);
}

#[test]
fn no_shard_splits_during_an_outage_an_upgrade_or_another_change() {
    let outage = Err(Obstacle::Outage);
    assert_eq!(after(|world| world.statuses.truncate(2)), outage);
    assert_eq!(after(|world| world.statuses[1].uptime_ms -= 1), outage);
    assert_eq!(
        after(|world| world.statuses[1].must_not_lead = true),
        outage
    );

    let upgrade = Err(Obstacle::Upgrade);
    assert_eq!(after(|world| world.state.apply_version -= 1), upgrade);
    assert_eq!(after(|world| world.statuses[2].apply_version += 1), upgrade);
    assert_eq!(after(|world| world.statuses[2].version.push('1')), upgrade);

    let moving = ShardRecord {
        next: vec![1],
        ..shard(2)
    };
    let unborn = ShardRecord {
        unborn: true,
        parent: 1,
        ..shard(2)
    };
    for other in [moving, unborn] {
        let decided = after(|world| world.state.shards.push(other));
        assert_eq!(decided, Err(Obstacle::OtherChange));
    }
}

#[test]
fn a_split_spreads_data_only_to_a_node_with_one_shard_fewer() {
    let spreads = |world: &World, short_of_disk: &[NodeId]| {
        let placement = Placement::new(Arc::new(world.state.clone()));
        let shard = placement.shard(ShardId(1)).unwrap();
        split_would_spread(&placement, shard, short_of_disk)
    };
    assert!(!spreads(&World::new(3, 1), &[]));

    let mut world = World::new(4, 1);
    assert!(spreads(&world, &[]));
    assert!(spreads(&world, &[NodeId(1)]));
    assert!(!spreads(&world, &[NodeId(4)]));
    world.state.nodes[3].no_votes = true;
    assert!(!spreads(&world, &[]));

    let mut elsewhere = World::new(4, 1);
    elsewhere.state.nodes[3].region = "us".into();
    assert!(!spreads(&elsewhere, &[]));

    // The placement is about to move one of the two shards.
    let mut split = World::new(6, 1);
    split.state.shards.push(shard(2));
    assert!(!spreads(&split, &[]));
    split.state.shards[1].voters = vec![4, 5, 6];
    assert!(!spreads(&split, &[]));
    split.state.shards[1].voters = vec![1, 2, 4];
    assert!(spreads(&split, &[]));
}

#[test]
fn a_half_is_large_only_in_bytes_and_as_a_part_of_the_disk() {
    const GB: u64 = 1_000_000_000;
    assert!(is_large(&[(10 * GB, 100 * GB)]));
    assert!(!is_large(&[(10 * GB - 1, 100 * GB)]));
    assert!(!is_large(&[(GB / 4, GB)]));

    // Files count too, as a part of their own disk.
    assert!(is_large(&[(GB, 100 * GB), (9 * GB, 100 * GB)]));
    assert!(!is_large(&[(GB, 100 * GB), (50 * GB, 1_000 * GB)]));
}

#[test]
fn the_halves_of_a_shard_cover_its_slots() {
    let of = |first, last| (Slot(first), Slot(last));
    let all = [of(0, 32_767), of(32_768, u16::MAX)];
    assert_eq!(halves(of(0, u16::MAX)), Some(all));
    assert_eq!(halves(of(7, 8)), Some([of(7, 7), of(8, 8)]));
    assert_eq!(halves(of(u16::MAX, u16::MAX)), None);
}
