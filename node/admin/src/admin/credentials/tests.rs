use folkmoot_audit::Way;
use folkmoot_wire::proto::{ApiKey, RoleRecord, SetRole, Setting, SettingCreator};
use folkmoot_wire::{RegionId, Slot};
use serde_json::json;

use super::super::callers;
use super::*;

#[test]
fn the_effect_of_a_departure_is_known_before_and_after_it() {
    let [ann, bob] = [3, 4].map(|number| UserId::new(RegionId(1), Slot(2), [number; 11]));
    let key = |name: &str, creator: Option<UserId>| ApiKey {
        name: name.into(),
        by: creator.map(|user| Creator {
            user: user.to_bytes(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    };
    let laptop = ApiKey {
        user: bob.to_bytes(),
        ..key("laptop", None)
    };
    let owner = |user: UserId| RoleRecord {
        user: user.to_bytes(),
        role: meta::OWNER.into(),
        ..RoleRecord::default()
    };
    let series = json!({ "began_ms": 1, "first_new_shard": 1 });
    let backup = json!({ "location": { "url": "/old" }, "public_key": "", "series": series });
    let state = MetaState {
        apply_version: version::APPLY_18,
        settings: vec![Setting {
            key: "backup".into(),
            value: backup.to_string(),
        }],
        api_keys: vec![
            key("anns", Some(ann)),
            key("bobs", Some(bob)),
            key("machine", None),
            laptop,
        ],
        roles: vec![owner(ann), owner(bob)],
        ..MetaState::default()
    };
    let left = |state: &MetaState| {
        let left = leaves_behind(&callers::owner(Way::Machine, 0), state, bob, 5).unwrap();
        // The creator of the backup is unknown, so it is named and does not pause.
        assert_eq!(left.backup, Some(false));
        assert_eq!(left.without_maker.backup.as_deref(), Some("/old"));
        json!([left.revoked_keys, left.keys, left.without_maker.keys])
    };
    assert_eq!(left(&state), json!([["laptop"], ["bobs"], ["machine"]]));
    let disabled = Effect::of_disabling(bob, &state, 5).after;
    assert_eq!(left(&disabled), json!([[], ["bobs"], ["machine"]]));

    let demote = Op::SetRole(SetRole {
        user: bob.to_bytes(),
        ..SetRole::default()
    });
    let refused = check_nothing_pauses(&demote, &state, 5).unwrap_err();
    assert!(refused.detail.contains("pause: key bobs."), "{refused}");
    assert!(check_nothing_pauses(&demote, &disabled, 5).is_ok());
}

#[test]
fn disabling_an_owner_names_the_old_settings_and_the_roles_that_this_owner_gave() {
    let [ann, bob] = [3, 4].map(|number| UserId::new(RegionId(1), Slot(2), [number; 11]));
    let owner = |user: UserId| RoleRecord {
        user: user.to_bytes(),
        role: meta::OWNER.into(),
        ..RoleRecord::default()
    };
    let old_provider = SettingCreator {
        name: "provider:work".into(),
        by: None,
    };
    let given_role = SettingCreator {
        name: format!("role:{ann}"),
        by: Some(Creator {
            user: bob.to_bytes(),
            ..Creator::default()
        }),
    };
    let state = MetaState {
        apply_version: version::APPLY_18,
        roles: vec![owner(ann), owner(bob)],
        setting_creators: vec![old_provider, given_role],
        ..MetaState::default()
    };
    let left = leaves_behind(&callers::owner(Way::Machine, 0), &state, bob, 5).unwrap();
    assert_eq!(left.settings, ["provider:work"]);
    assert_eq!(left.without_maker.settings, [format!("role:{ann}")]);

    let demote = Op::SetRole(SetRole {
        user: bob.to_bytes(),
        ..SetRole::default()
    });
    let refused = check_nothing_pauses(&demote, &state, 5).unwrap_err();
    assert!(refused.detail.contains("provider:work"), "{refused}");
}
