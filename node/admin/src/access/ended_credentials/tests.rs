use folkmoot_replication::meta::creators::OWNER;
use folkmoot_wire::proto::{ApiKey, Creator, RoleRecord};
use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn keys_that_stop_with_a_role_get_one_entry_each() {
    let bob = UserId::new(RegionId(1), Slot(2), [3; 11]);
    let shop = ApiKey {
        name: "shop".into(),
        hash: vec![1_u8].into(),
        by: Some(Creator {
            user: bob.to_bytes(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    };
    let laptop = ApiKey {
        name: "laptop".into(),
        hash: vec![2_u8].into(),
        user: bob.to_bytes(),
        ..ApiKey::default()
    };
    let as_owner = MetaState {
        roles: vec![RoleRecord {
            user: bob.to_bytes(),
            role: OWNER.into(),
            ..RoleRecord::default()
        }],
        api_keys: vec![shop.clone(), laptop],
        ..MetaState::default()
    };
    let without_role = MetaState {
        api_keys: vec![shop],
        ..MetaState::default()
    };

    let entries = paused(&as_owner, &without_role, 5);
    assert_eq!(entries.len(), 1);
    assert_eq!(entries[0].target, bob.to_string());
    assert_eq!(
        entries[0].new,
        json!({ "kind": "key", "name": "shop", "cause": "creator_left" })
    );
    assert_eq!(paused(&without_role, &without_role, 5).len(), 0);

    let entries = ended_laptop_keys(&as_owner, &without_role);
    assert_eq!(entries.len(), 1);
    assert_eq!(entries[0].new, json!({ "name": "laptop" }));
    // A key that somebody revokes has the entry of that request.
    let revoked = MetaState {
        api_keys: Vec::new(),
        ..as_owner.clone()
    };
    assert_eq!(ended_laptop_keys(&as_owner, &revoked).len(), 0);
}
