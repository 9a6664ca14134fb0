use folkmoot_wire::proto::{MetaState, Moved, ShardRecord};
use folkmoot_wire::{RegionId, Slot};

use super::*;

const GROUP_SLOT: u16 = 500;

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(GROUP_SLOT), [1; 11])
}

/// Shards, each with its id, its region and its slots.
fn meta(version: u64, shards: &[(u32, u32, u16, u16)]) -> MetaState {
    let record = |&(id, region, from, to): &(u32, u32, u16, u16)| ShardRecord {
        id,
        region,
        slot_from: from.into(),
        slot_to: to.into(),
        ..ShardRecord::default()
    };
    MetaState {
        version,
        shards: shards.iter().map(record).collect(),
        ..MetaState::default()
    }
}

/// The shards that name the group (true) or end that (false) in the next round.
fn round(
    names: &mut Names,
    groups: &NamedGroups,
    view: &ClusterView,
    feeds: &[u32],
) -> Vec<(u32, bool)> {
    let pending = take(&mut *groups.pending.lock());
    let round = names.update(pending, view, &|shard| feeds.contains(&shard.0));
    let changes = round.changes.into_iter();
    changes
        .map(|(shard, named)| (shard.0, named[0].1))
        .collect()
}

#[test]
fn a_name_follows_its_group_through_a_split_and_a_move() {
    let (other, last) = ((2, 2, 0, u16::MAX), u16::MAX);
    let view = ClusterView::new(meta(1, &[(1, 1, 0, last), other]));
    let (groups, names) = (NamedGroups::default(), &mut Names::default());
    groups.set(group(), true);
    assert_eq!(round(names, &groups, &view, &[1, 2]), [(1, true)]);
    assert_eq!(round(names, &groups, &view, &[1, 2]), []);

    // A session that comes right after the last one needs the head again.
    groups.set(group(), false);
    groups.set(group(), true);
    assert_eq!(round(names, &groups, &view, &[1, 2]), [(1, true)]);

    // The feed of the new shard starts later.
    let halves = [(1, 1, 0, GROUP_SLOT - 1), other, (3, 1, GROUP_SLOT, last)];
    view.set_meta(meta(2, &halves));
    assert_eq!(round(names, &groups, &view, &[1, 2]), [(1, false)]);
    assert_eq!(round(names, &groups, &view, &[1, 2, 3]), [(3, true)]);

    let _ask_again = view.moved(&group(), ShardId(3), Moved { shard: 2, epoch: 1 });
    groups.moved(group());
    let moved = round(names, &groups, &view, &[1, 2, 3]);
    assert_eq!(moved, [(2, true), (3, false)]);

    groups.set(group(), false);
    assert_eq!(round(names, &groups, &view, &[1, 2, 3]), [(2, false)]);
    assert!(names.homes.is_empty() && names.waiting.is_empty());
}
