use super::*;

#[test]
fn news_that_waits_is_for_all_slots_that_the_home_had() {
    let home = Home {
        shard: ShardId(1),
        region: RegionId(1),
        slots: (Slot(10), Slot(19)),
    };
    let had = |region, slot| home.had(&UserId::new(RegionId(region), Slot(slot), [1; 11]));
    assert!(had(1, 10) && had(1, 19));
    assert!(!had(1, 9) && !had(1, 20) && !had(2, 10));
}
