use folkmoot_audit::Way;
use folkmoot_replication::meta::apply;
use folkmoot_replication::meta::creators::{Credential, Pause};
use folkmoot_wire::proto::{ApiKey, MetaCommand, RoleRecord, SetSetting, Setting};
use folkmoot_wire::{RegionId, Slot};
use serde_json::json;

use super::*;

#[test]
fn a_former_owner_is_whoever_the_log_shows_as_an_owner_and_the_state_does_not() {
    let [ann, bob] = [3, 4].map(|number| UserId::new(RegionId(1), Slot(2), [number; 11]));
    let state = MetaState {
        roles: vec![RoleRecord {
            user: ann.to_bytes(),
            role: OWNER.into(),
            ..RoleRecord::default()
        }],
        ..MetaState::default()
    };
    for (action, old, new, result, shows_owner) in [
        ("owner.claim", "", "", Outcome::Ok, true),
        ("role.set", "owner", "none", Outcome::Ok, true),
        ("role.claim", "", "owner", Outcome::Ok, true),
        ("key.create", "", "", Outcome::Ok, true),
        ("key.create", "", "owner", Outcome::Refused, false),
        ("role.set", "moderator", "none", Outcome::Ok, false),
        ("person.erase", "", "", Outcome::Ok, false),
    ] {
        let shows = |user: UserId| {
            let entry = Entry {
                person: Some(user.to_string()),
                target: user.to_string(),
                old: json!({ "role": old }),
                new: json!({ "role": new }),
                result,
                ..Entry::new(Way::Console, action)
            };
            shows_former_owner(&entry, &state)
        };
        assert_eq!([shows(ann), shows(bob)], [false, shows_owner], "{action}");
    }
}

#[test]
fn only_an_upgraded_cluster_searches_and_only_a_departure_pauses_old_keys() {
    let run = |state: &mut MetaState, op| {
        let (now_ms, op) = (5, Some(op));
        assert_eq!(apply(state, 1, MetaCommand { now_ms, op }).code, 0);
    };
    let at_version = |apply_version| MetaState {
        apply_version,
        ..MetaState::default()
    };
    assert!(is_settled(&at_version(version::APPLY_18)));
    for (key, pause) in [
        (OWNERS_SEARCHED, None),
        (OWNER_LEFT, Some(Pause::CreatorUnknown)),
    ] {
        let state = &mut at_version(version::APPLY_16);
        assert!(!is_settled(state));
        run(state, Op::RaiseApplyVersion(version::APPLY_18));
        assert!(!is_settled(state));
        let (key, value) = (key.to_owned(), "5".to_owned());
        let setting = Some(Setting { key, value });
        run(state, Op::SetSetting(SetSetting { setting }));
        assert!(is_settled(state));
        assert_eq!(Credential::Key(&ApiKey::default()).pause(state, 5), pause);
    }
}
