use folkmoot_replication::meta;
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{ApiKey, ClaimRole, Creator, MetaCommand};
use folkmoot_wire::{RegionId, Slot, UserId, version};
use serde_json::{Value, json};

use super::*;

const OLD: &str = "https://old.test";

/// A cluster with the provider "company" at [`OLD`].
fn state() -> MetaState {
    let mut state = MetaState::default();
    let first = changed(&state, json!({ "issuer": OLD, "client_id": "chat" }));
    state.providers.push(first.unwrap());
    state
}

fn changed(state: &MetaState, mut change: Value) -> Result<Provider, Fault> {
    change["name"] = json!("company");
    let change: ProviderChange = serde_json::from_value(change).unwrap();
    apply(change, state, "new")
}

fn realms_after(state: &MetaState, change: Value) -> String {
    let provider = changed(state, change).unwrap();
    format!("{} {}", providers::realm(&provider), provider.subs_realm)
}

#[test]
fn another_issuer_or_client_demands_a_choice() {
    let state = state();
    for (field, other) in [
        ("issuer", "https://new.test#new "),
        ("client_id", "https://old.test#new "),
    ] {
        let with = |people: Value| json!({ field: "https://new.test", "people": people });
        let refused = changed(&state, with(Value::Null)).unwrap_err();
        assert!(refused.detail.contains("--same-people"), "{refused}");
        assert_eq!(
            realms_after(&state, with(json!("same"))),
            "https://old.test "
        );
        assert_eq!(realms_after(&state, with(json!("other"))), other);
    }
    assert_eq!(
        realms_after(&state, json!({ "label": "New" })),
        "https://old.test "
    );
}

#[test]
fn a_provider_that_is_added_again_finds_its_people() {
    let mut state = state();
    let moved = json!({ "issuer": "https://new.test", "client_id": "chat" });
    let mut same = moved.clone();
    same["people"] = json!("same");
    state.former_providers = vec![changed(&state, same).unwrap()];
    state.providers.clear();
    assert_eq!(realms_after(&state, moved), "https://old.test ");
    let mut third = json!({ "issuer": "https://third.test", "client_id": "chat" });
    assert_eq!(realms_after(&state, third.clone()), "https://third.test ");
    third["realm"] = json!(OLD);
    assert_eq!(realms_after(&state, third.clone()), "https://old.test ");
    third["realm"] = json!("https://typo.test");
    assert!(changed(&state, third).is_err());
}

#[test]
fn another_claim_finds_accounts_by_their_sub_only_while_the_client_stays() {
    let mut state = state();
    let by_oid = json!({ "subject_claim": "oid" });
    let both = "https://old.test#new https://old.test";
    assert_eq!(realms_after(&state, by_oid.clone()), both);
    state.providers[0] = changed(&state, by_oid).unwrap();
    assert_eq!(realms_after(&state, json!({})), both);
    let registered_again = json!({ "client_id": "other", "people": "same" });
    assert_eq!(
        realms_after(&state, registered_again),
        "https://old.test#new "
    );
    assert!(changed(&state, json!({ "subject_claim": "sub" })).is_err());
}

#[test]
fn a_new_provider_rechecks_until_an_owner_turns_that_off() {
    let mut state = state();
    assert_eq!(state.providers[0].recheck_seconds, 3600);
    state.providers[0] = changed(&state, json!({ "recheck_seconds": 0 })).unwrap();
    let renamed = changed(&state, json!({ "label": "New" })).unwrap();
    assert_eq!(providers::recheck_seconds(&renamed), 0);

    state.providers[0].recheck_by_default = true;
    let after = |change| providers::recheck_seconds(&changed(&state, change).unwrap());
    assert_eq!(after(json!({ "label": "New" })), 3600);
    assert_eq!(after(json!({ "recheck_seconds": 0 })), 0);
}

#[test]
fn the_keys_of_an_owner_by_a_group_pause_with_the_group_or_the_provider() {
    let mut state = state();
    state.apply_version = version::APPLY_17;
    state.providers[0] = changed(&state, json!({ "roles": { "admins": "owner" } })).unwrap();
    let user = UserId::new(RegionId(1), Slot(2), [3; 11]).to_bytes();
    state.api_keys.push(ApiKey {
        name: "deploy".into(),
        role: "owner".into(),
        by: Some(Creator {
            user: user.clone(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    });
    let op = Some(Op::ClaimRole(ClaimRole {
        user,
        provider: "company".into(),
        groups: vec!["admins".into()],
    }));
    let claimed = meta::apply(&mut state, 1, MetaCommand { now_ms: 1, op });
    assert_eq!(claimed.code, 0);

    let check = |op: Op| crate::admin::credentials::check_nothing_pauses(&op, &state, 2);
    let set = |change: Value| Op::SetProvider(changed(&state, change).unwrap());
    assert!(check(set(json!({ "label": "New" }))).is_ok());
    for op in [
        set(json!({ "roles": {} })),
        Op::RemoveProvider("company".into()),
    ] {
        let refused = check(op).unwrap_err();
        assert!(refused.detail.contains("pause: key deploy."), "{refused}");
    }
}

#[test]
fn unusable_settings_are_refused() {
    for (field, value) in [
        ("subject_claim", json!("email")),
        ("recheck_seconds", json!(1)),
        ("sign_out_url", json!("javascript:alert(1)")),
        ("roles", json!({ "admins": "king" })),
    ] {
        let refused = changed(&state(), json!({ field: value })).unwrap_err();
        assert!(refused.detail.starts_with(field), "{refused}");
    }
}
