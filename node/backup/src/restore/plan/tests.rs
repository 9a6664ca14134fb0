use folkmoot_wire::proto::ShardRecord;

use super::*;
use crate::calendar::monday_of;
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
