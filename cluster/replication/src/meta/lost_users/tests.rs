use super::*;

#[test]
fn a_person_whom_a_lost_directory_may_have_named_is_lost_until_the_admission() {
    let shards = [(1, 0, 99), (2, 100, 199)].map(|(id, slot_from, slot_to)| ShardRecord {
        id,
        region: 1,
        slot_from,
        slot_to,
        ..ShardRecord::default()
    });
    let mut state = MetaState {
        shards: shards.to_vec(),
        ..MetaState::default()
    };
    let new = |state: &MetaState, directory: u32, slot: u16| {
        id_in_lost_directory(state, ShardId(directory), Slot(slot), [7; 11])
    };
    assert_eq!(new(&state, 2, 0), None);

    lose_in_restore(&mut state, 5_000, &shards[1]);
    assert_eq!(new(&state, 1, 150), None);
    for slot in [0, 99, 100, u16::MAX] {
        let user = new(&state, 2, slot).unwrap();
        assert!(loss_of(&state, user).is_some_and(|loss| !loss.admitted));
    }

    admit(&mut state, 1).unwrap();
    assert_eq!(new(&state, 2, 0), None);
}
