use folkmoot_wire::{RegionId, Slot};

use super::*;

fn link(secret: u8, user: Option<u8>) -> OwnerLink {
    let user = user.map(|user| UserId::new(RegionId(1), Slot(2), [user; 11]).to_bytes());
    OwnerLink {
        hash: vec![secret; HASH_LEN].into(),
        until_ms: 100,
        user: user.unwrap_or_default(),
        by: None,
    }
}

#[test]
fn one_user_takes_the_newest_link_in_time() {
    let state = &mut MetaState::default();
    assert!(take(state, 0, link(1, Some(1))).is_err());
    assert_eq!(set(state, link(1, None)), Ok(0));
    assert_eq!(set(state, link(2, None)), Ok(0));
    assert!(take(state, 0, link(1, Some(1))).is_err());
    assert!(take(state, 100, link(2, Some(1))).is_err());
    assert_eq!(take(state, 99, link(2, Some(1))), Ok(0));
    assert_eq!(take(state, 99, link(2, Some(1))), Ok(0));
    assert_eq!(set(state, link(2, None)), Ok(0));
    assert!(take(state, 99, link(2, Some(2))).is_err());
}
