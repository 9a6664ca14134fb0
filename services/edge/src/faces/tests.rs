use folkmoot_wire::RegionId;
use tokio::time::advance;

use super::*;

fn user(number: usize) -> UserId {
    let mut unique = [0; 11];
    unique[..8].copy_from_slice(&(number as u64).to_be_bytes());
    UserId::new(RegionId(1), folkmoot_wire::Slot(1), unique)
}

#[tokio::test(start_paused = true)]
async fn no_recent_sender_is_forgotten_when_there_are_too_many() {
    let mut shown = Shown::default();
    for number in 0..10 {
        shown.add(user(number), 10);
    }
    assert!(shown.may_have(user(0)) && !shown.may_have(user(99)));
    shown.add(user(10), 10);
    assert!(shown.may_have(user(0)) && shown.users.len() <= 10);
    advance(SHOWN_FOR).await;
    shown.add(user(11), 10);
    assert!(shown.may_have(user(11)) && !shown.may_have(user(0)));
}

#[tokio::test(start_paused = true)]
async fn a_full_cache_keeps_a_face_that_has_just_changed() {
    let person = PersonValue {
        name: "Ann".into(),
        ..PersonValue::default()
    };
    let mut slots = HashMap::new();
    for number in 0..CACHED {
        slot_of(&mut slots, user(number)).set(user(number), &person);
    }
    advance(KEPT_BRIEFLY).await;
    for changed in [user(0), user(CACHED)] {
        slot_of(&mut slots, changed).set(changed, &person);
    }
    assert!(slots.contains_key(&user(0)) && slots.len() < CACHED / 2);
}
