use bytes::Bytes;
use folkmoot_wire::proto::{ApiKey, ClaimRole, ProviderRole, RoleRecord, Setting};

use super::*;

fn provider(name: &str) -> Provider {
    Provider {
        name: name.to_owned(),
        issuer: "https://id.test".to_owned(),
        client_id: "chat".to_owned(),
        ..Provider::default()
    }
}

#[test]
fn a_full_list_still_takes_changes_of_its_providers() {
    let mut state = MetaState::default();
    for number in 0..PROVIDERS_MAX {
        set(&mut state, 1, provider(&format!("p{number}"))).unwrap();
    }
    let refused = set(&mut state, 1, provider("more")).unwrap_err();
    assert_eq!(refused.code, Code::TooLarge);
    let mut changed = provider("p3");
    changed.label = "Company".to_owned();
    set(&mut state, 1, changed.clone()).unwrap();
    assert_eq!(state.providers[3], changed);
    remove(&mut state, 1, "p0").unwrap();
    let refused = remove(&mut state, 1, "p0").unwrap_err();
    assert_eq!(refused.code, Code::TargetNotFound);
    set(&mut state, 1, provider("more")).unwrap();
}

#[test]
fn unusable_providers_are_refused() {
    let mut state = MetaState::default();
    for name in ["", "Company", "a/b", &"a".repeat(NAME_MAX + 1)] {
        assert!(set(&mut state, 1, provider(name)).is_err(), "{name}");
    }
    let mut large = provider("large");
    large.client_secret = "s".repeat(PROVIDER_BYTES_MAX);
    assert_eq!(set(&mut state, 1, large).unwrap_err().code, Code::TooLarge);
    assert!(state.providers.is_empty());
}

fn upgraded() -> MetaState {
    MetaState {
        apply_version: version::APPLY_16,
        ..MetaState::default()
    }
}

#[test]
fn the_last_provider_stays_while_only_owners_have_passwords() {
    let mut state = upgraded();
    state.providers = vec![provider("old"), provider("new")];
    state.settings.push(Setting {
        key: providers::PASSWORDS.into(),
        value: providers::OWNERS.into(),
    });
    remove(&mut state, 1, "old").unwrap();
    let refused = remove(&mut state, 1, "new").unwrap_err();
    assert!(refused.detail.contains("passwords everybody"), "{refused}");
    assert_eq!(state.providers.len(), 1);
    state.settings.clear();
    remove(&mut state, 1, "new").unwrap();
}

#[test]
fn only_other_people_end_the_sessions_of_a_provider() {
    let with = |realm: &str, subs_realm: &str| Provider {
        issuer: "https://new.test".to_owned(),
        realm: realm.to_owned(),
        subs_realm: subs_realm.to_owned(),
        ..provider("company")
    };
    let mut state = MetaState::default();
    set(&mut state, 1, with("dropped by older voters", "")).unwrap();
    assert_eq!(state.providers, [with("", "")]);

    let mut state = upgraded();
    let mut since_after = |now, provider| {
        set(&mut state, now, provider).unwrap();
        state.providers[0].since_ms
    };
    assert_eq!(since_after(1, provider("company")), 1);
    assert_eq!(since_after(2, with("https://id.test", "")), 1);
    assert_eq!(since_after(3, with("by oid", "https://id.test")), 1);
    assert_eq!(since_after(4, with("others", "")), 4);
    assert_eq!(since_after(5, with("others", "")), 4);
    remove(&mut state, 6, "company").unwrap();
    let former = state.former_providers.iter().map(providers::realm);
    assert_eq!(former.collect::<Vec<_>>(), ["by oid", "others"]);
}

#[test]
fn a_role_from_a_group_ends_with_the_group_its_mapping_or_its_provider() {
    let mapping = |role: &str| Provider {
        roles: vec![ProviderRole {
            group: "admins".to_owned(),
            role: role.to_owned(),
        }],
        ..provider("company")
    };
    let (ann, bob) = (Bytes::from_static(b"ann"), Bytes::from_static(b"bob"));
    let claim = |state: &mut MetaState, user: &Bytes, provider: &str, groups: &[&str]| {
        let claim = ClaimRole {
            user: user.clone(),
            provider: provider.to_owned(),
            groups: groups.iter().map(|group| (*group).to_owned()).collect(),
        };
        provider_roles::claim(state, 2, claim).unwrap();
    };
    let roles = |state: &MetaState| {
        let roles = state.roles.iter().map(|held| held.role.as_str());
        roles.collect::<Vec<_>>().join(" ")
    };
    let mut start = upgraded();
    set(&mut start, 1, mapping("owner")).unwrap();
    start.roles.push(RoleRecord {
        user: ann.clone(),
        role: "moderator".to_owned(),
        ..RoleRecord::default()
    });
    claim(&mut start, &ann, "company", &["admins"]);
    claim(&mut start, &bob, "company", &["admins", "staff"]);
    start.api_keys.push(ApiKey {
        user: bob.clone(),
        ..ApiKey::default()
    });
    claim(&mut start, &bob, "other", &[]);
    assert_eq!((&*roles(&start), start.api_keys.len()), ("owner owner", 1));
    assert_eq!(providers::source_of_role(&start.roles[0]), Some("company"));

    let mut state = start.clone();
    claim(&mut state, &bob, "company", &[]);
    assert_eq!((&*roles(&state), state.api_keys.len()), ("owner", 0));
    let mut state = start.clone();
    set(&mut state, 3, mapping("auditor")).unwrap();
    assert_eq!(roles(&state), "moderator auditor");
    assert_eq!(providers::source_of_role(&state.roles[0]), None);
    set(&mut state, 4, provider("company")).unwrap();
    assert_eq!(roles(&state), "moderator");
    let mut state = start.clone();
    let mut others = mapping("owner");
    others.realm = "others".to_owned();
    set(&mut state, 3, others).unwrap();
    assert_eq!(roles(&state), "moderator");
    remove(&mut start, 3, "company").unwrap();
    assert_eq!(roles(&start), "moderator");
}

#[test]
fn only_the_upgrade_turns_rechecks_on_by_default() {
    use folkmoot_wire::proto::{MetaCommand, meta_command::Op};

    let raise = |state: &mut MetaState, next| -> Vec<u32> {
        let op = Some(Op::RaiseApplyVersion(next));
        let _ = crate::meta::apply(state, 1, MetaCommand { now_ms: 1, op });
        let all = state.providers.iter();
        all.map(providers::recheck_seconds).collect()
    };
    let mut state = upgraded();
    state.providers = vec![provider("unchosen"), provider("chosen")];
    state.providers[1].recheck_seconds = 60;
    assert_eq!(raise(&mut state, version::APPLY_16), [0, 60]);
    assert_eq!(raise(&mut state, version::APPLY_17), [3600, 60]);
    assert_eq!(crate::meta::upgraded_ms(&state), Some(1));
    set(&mut state, 2, provider("unchosen")).unwrap();
    assert_eq!(raise(&mut state, version::APPLY_17), [0, 60]);
}
