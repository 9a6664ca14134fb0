use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::limits::MOVES_AT_ONCE;
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord, SurvivalGoal};

use crate::placement::Placement;
use crate::placement::plan::{Action, Health, View, plan};

/// Two regions with four nodes and ten shards each. All shards have a voter that is draining.
fn draining() -> MetaState {
    let mut state = MetaState::default();
    for (region, name, first) in [(1, "eu", 1), (2, "us", 5)] {
        state.regions.push(RegionRecord {
            id: region,
            name: name.into(),
            voters: 3,
            goal: SurvivalGoal::Node.into(),
            made: true,
            ..RegionRecord::default()
        });
        state.nodes.extend((first..first + 4).map(|id| NodeRecord {
            id,
            region: name.into(),
            draining: id == first,
            ..NodeRecord::default()
        }));
        state.shards.extend((0..10).map(|n| ShardRecord {
            id: region * 10 + n,
            region,
            voters: (first..first + 3).collect(),
            ..ShardRecord::default()
        }));
    }
    state
}

/// The number of changes that begin in each home.
fn begun(state: MetaState) -> [usize; 2] {
    let actions = plan(&View {
        placement: &Placement::new(Arc::new(state)),
        health: &|_| Health::Up(1),
        leaders: &BTreeMap::new(),
        replace_after_ms: 1,
        lead_after_ms: 1,
        behind: &BTreeSet::new(),
    });
    let mut begun = [0; 2];
    for action in actions {
        if let Action::Move { shard, .. } = action {
            begun[usize::from(shard.0 >= 20)] += 1;
        }
    }
    begun
}

fn with_changes_in_eu(next: [u32; 3]) -> MetaState {
    let mut state = draining();
    for shard in &mut state.shards[..MOVES_AT_ONCE] {
        shard.next = next.to_vec();
    }
    state
}

#[test]
fn each_region_has_its_own_limit() {
    assert_eq!(begun(draining()), [MOVES_AT_ONCE; 2]);
    assert_eq!(begun(with_changes_in_eu([2, 3, 4])), [0, MOVES_AT_ONCE]);
}

#[test]
fn a_change_also_counts_where_its_copy_arrives() {
    assert_eq!(begun(with_changes_in_eu([2, 3, 8])), [0, 0]);
}
