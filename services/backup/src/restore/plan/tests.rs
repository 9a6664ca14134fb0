use folkmoot_wire::{RegionId, Slot, version};

use super::*;
use crate::calendar::monday_of;
use crate::catalog::LogPiece;
use crate::names::{Series, Week};
use crate::tests::backup_in;

#[tokio::test]
async fn only_a_copy_that_accepts_loss_gets_an_empty_shard_for_a_lost_state() {
    let folder = tempfile::tempdir().unwrap();
    let reader = backup_in(folder.path()).await;
    let (id, began_ms) = (ShardId(1), monday_of(1_772_333_970_000));
    let series = Series {
        began_ms,
        first_new_shard: 2,
    };
    let mark = Week::of(series, began_ms).mark(id, 10, began_ms + 5_000);
    reader.repository.put(&mark, Vec::new()).await.unwrap();
    let catalog = Catalog::read(&reader.repository.storage).await.unwrap();
    let (_, shards) = catalog.series.iter().next().unwrap();
    let shard = Shard::from(&ShardRecord {
        id: id.0,
        ..ShardRecord::default()
    });
    let own = shard.own.1.0;
    for (is_copy, accepts_loss, last_slot, is_planned) in [
        (true, true, own, true),
        (true, true, own.wrapping_add(1), false),
        (true, false, own, false),
        (false, true, own, false),
    ] {
        let mut planner = Planner {
            reader: &reader,
            catalog: &catalog,
            shards,
            wanted: Wanted {
                accepts_loss,
                is_copy,
                ..Wanted::default()
            },
            at_ms: began_ms + 5_000,
            short_shards: Vec::new(),
        };
        let plan = planner.shard(id, last_slot, Some(&shard)).await;
        let plan = plan.ok().map(|plan| (plan.after, plan.bytes()));
        assert_eq!(plan, is_planned.then_some((0, 0)));
        assert_eq!(planner.short_shards == [(id, 0)], is_planned);
    }
}

#[test]
fn only_a_gap_after_the_newest_state_hides_the_end_of_a_log() {
    let pieces = [(0, 5), (7, 9)].map(|(after, last)| LogPiece {
        after,
        last,
        name: String::new(),
        size: 0,
    });
    for (index, expected) in [(0, true), (6, true), (7, false), (10, false)] {
        let (ms, name) = (0, String::new());
        let objects = ShardObjects {
            points: vec![Dated { ms, index, name }],
            pieces: pieces.to_vec(),
            ..ShardObjects::default()
        };
        assert_eq!(lacks_end(&objects), expected, "a state at {index}");
    }
}

#[test]
fn the_users_of_a_shard_that_begins_empty_are_refused_after_each_restore() {
    // 1 is lost, 2 ends early, 3 has lost only its marks, and 4 and 5 are children of 1 and 2.
    let records = [(1, 0), (2, 0), (3, 0), (4, 1), (5, 2)].map(|(id, parent)| ShardRecord {
        id,
        parent,
        region: 1,
        slot_from: id,
        slot_to: id,
        ..ShardRecord::default()
    });
    let shard_plan = |id: u32| ShardPlan {
        state: matches!(id, 2 | 3).then(|| Point {
            pages: Vec::new(),
            last_slot: u16::MAX,
            groups: String::new(),
        }),
        after: 0,
        log: ShardObjects::default().chain(0),
        later_states: Vec::new(),
        state_bytes: 0,
    };
    let ends = [(1, 0), (2, 5), (3, 0), (4, 0), (5, 0)];
    let mut plan = Plan {
        at_ms: 9,
        is_time_chosen: true,
        meta: MetaState {
            shards: records.to_vec(),
            apply_version: version::APPLY_17 - 1,
            ..MetaState::default()
        },
        short_shards: ends.map(|(id, ms)| (ShardId(id), ms)).to_vec(),
        shards: (1..=5).map(|id| (ShardId(id), shard_plan(id))).collect(),
        series_count: 1,
        may_lack_jurisdiction: false,
    };
    let new = |state: &MetaState, slot| meta::new_user_id(state, RegionId(1), Slot(slot), [7; 11]);
    let restored = plan.meta_with_losses(10);
    let is_lost = |slot| meta::loss_of(&restored, new(&plan.meta, slot)).is_some();
    let lost = [1, 2, 3, 4, 5].map(is_lost);
    assert_eq!(lost, [true, false, false, true, false]);
    assert_eq!(restored.apply_version, version::APPLY_17);

    let later = new(&restored, 1);
    assert!(meta::loss_of(&restored, later).is_none());
    let former = std::mem::replace(&mut plan.meta, restored);
    assert!(meta::loss_of(&plan.meta_with_losses(10), later).is_some());

    // Without a loss, the former release can still run the result.
    (plan.meta, plan.short_shards) = (former, Vec::new());
    assert_eq!(plan.meta_with_losses(10), plan.meta);
}
