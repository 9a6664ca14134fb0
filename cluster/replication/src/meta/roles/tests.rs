use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    AddToken, ApiKey, ClaimedRole, JoinToken, MetaCommand, NodeRecord, OwnerLink, RegisterNode,
};

use super::super::creator_roles::outlasts_creator;
use super::super::{api_keys, apply, provider_roles, role_of_creator};
use super::*;

fn change(
    state: &mut MetaState,
    by: &'static str,
    user: &'static str,
    role: &str,
) -> Result<u32, Code> {
    let command = SetRole {
        user: user.into(),
        role: role.into(),
        by: by.into(),
    };
    set(state, 1, command).map_err(|fault| fault.code)
}

fn with_owners(owners: &[&'static str]) -> MetaState {
    let mut state = MetaState::default();
    for owner in owners {
        change(&mut state, "", owner, OWNER).unwrap();
    }
    state
}

#[test]
fn of_two_owners_who_remove_each_other_the_first_stays() {
    for owners in [&["ann", "bob"][..], &["ann", "bob", "eve"]] {
        let mut state = with_owners(owners);
        state.owner_link = Some(OwnerLink::default());
        assert_eq!(change(&mut state, "ann", "bob", ""), Ok(0));
        assert_eq!(state.owner_link, None);
        assert_eq!(change(&mut state, "bob", "ann", ""), Err(Code::Forbidden));
        assert_eq!(role_of(&state, &"ann".into()), OWNER);
        assert_eq!(role_of(&state, &"bob".into()), "");
    }
}

#[test]
fn the_last_owner_stays_and_a_repeated_command_succeeds() {
    let mut state = with_owners(&["ann", "bob"]);
    for _ in 0..2 {
        assert_eq!(change(&mut state, "bob", "bob", "auditor"), Ok(0));
    }
    assert_eq!(change(&mut state, "ann", "ann", ""), Err(Code::Invalid));
    assert_eq!(change(&mut state, "", "ann", "auditor"), Err(Code::Invalid));
}

#[test]
fn a_change_of_the_role_revokes_only_the_keys_of_that_person() {
    let mut state = with_owners(&["ann", "bob"]);
    let key = |user: &'static str| ApiKey {
        user: user.into(),
        ..ApiKey::default()
    };
    state.api_keys = vec![key("ann"), key("bob"), key("")];
    change(&mut state, "ann", "ann", OWNER).unwrap();
    change(&mut state, "ann", "bob", "operator").unwrap();
    assert_eq!(state.api_keys, [key("ann"), key("")]);
}

fn upgraded(owners: &[&'static str]) -> MetaState {
    MetaState {
        apply_version: version::APPLY_16,
        ..with_owners(owners)
    }
}

fn set_disabled(
    state: &mut MetaState,
    by: &'static str,
    user: &'static str,
    disabled: bool,
) -> Result<u32, Code> {
    let command = MarkPerson {
        user: user.into(),
        disabled: Some(disabled),
        by: by.into(),
        keeps_owner: true,
        awaits_home: true,
    };
    mark(state, 5, &command).map_err(|fault| fault.code)
}

fn made_by(user: &'static str) -> Option<Creator> {
    Some(Creator {
        user: user.into(),
        ..Creator::default()
    })
}

fn run(state: &mut MetaState, op: Op) -> Option<Code> {
    let command = MetaCommand {
        now_ms: 9,
        op: Some(op),
    };
    Code::from_u32(apply(state, 1, command).code)
}

fn add_token(state: &mut MetaState, by: &'static str) {
    let token = Some(JoinToken {
        hash: by.into(),
        expires_ms: 100,
        by: made_by(by),
        ..JoinToken::default()
    });
    assert_eq!(run(state, Op::AddToken(AddToken { token })), None);
}

fn join(state: &mut MetaState, token: &'static str) -> Option<Code> {
    let register = RegisterNode {
        node: Some(NodeRecord {
            region: "eu".into(),
            ..NodeRecord::default()
        }),
        token_hash: token.into(),
        ..RegisterNode::default()
    };
    run(state, Op::Register(register))
}

#[test]
fn a_disabled_owner_does_not_count_and_changes_nothing() {
    let state = &mut upgraded(&["ann", "bob"]);
    assert_eq!(set_disabled(state, "ann", "bob", true), Ok(0));
    assert_eq!(
        set_disabled(state, "bob", "ann", true),
        Err(Code::Forbidden)
    );
    assert_eq!(change(state, "bob", "eve", OWNER), Err(Code::Forbidden));
    assert_eq!(change(state, "ann", "ann", ""), Err(Code::Invalid));
    assert_eq!(set_disabled(state, "", "ann", true), Err(Code::Invalid));
    for role in ["auditor", OWNER] {
        assert_eq!(change(state, "ann", "bob", role), Ok(0));
    }
    assert_eq!(
        change(state, "ann", "ann", ""),
        Err(Code::Invalid),
        "the mark stays"
    );
    assert_eq!(set_disabled(state, "ann", "bob", false), Ok(0));
    assert_eq!(change(state, "ann", "ann", ""), Ok(0));
}

#[test]
fn what_a_disabled_person_could_return_with_ends_for_good() {
    let state = &mut upgraded(&["ann", "bob", "eve"]);
    let key = |name: &str, role: &str, user: &'static str, by| ApiKey {
        name: name.into(),
        role: role.into(),
        user: user.into(),
        by: made_by(by),
        ..ApiKey::default()
    };
    state.api_keys = vec![
        key("laptop", "", "bob", ""),
        key("script", "auditor", "", "bob"),
        key("shop", "", "", "bob"),
        key("other", OWNER, "", "ann"),
    ];
    state.owner_link = Some(OwnerLink {
        by: made_by("bob"),
        ..OwnerLink::default()
    });
    for creator in ["ann", "bob", "eve"] {
        add_token(state, creator);
    }
    for disabled in [true, false] {
        assert_eq!(set_disabled(state, "ann", "bob", disabled), Ok(0));
    }
    let names: Vec<&str> = state.api_keys.iter().map(|key| key.name.as_str()).collect();
    assert_eq!(names, ["shop", "other"]);
    assert_eq!(state.owner_link, None);
    assert_eq!(change(state, "ann", "eve", "operator"), Ok(0));
    let joins = ["bob", "eve", "ann"].map(|token| join(state, token));
    assert_eq!(
        joins,
        [
            Some(Code::JoinTokenExpired),
            Some(Code::JoinTokenExpired),
            None
        ]
    );
}

#[test]
fn what_a_key_has_made_ends_with_that_key() {
    let creator = Creator {
        key: "deploy".into(),
        at_ms: 5,
        ..Creator::default()
    };
    let role_with = |created_ms, expires_ms| {
        let key = ApiKey {
            name: "deploy".into(),
            role: OWNER.into(),
            created_ms,
            expires_ms,
            ..ApiKey::default()
        };
        let state = MetaState {
            api_keys: vec![key],
            ..MetaState::default()
        };
        role_of_creator(&state, &creator, 9).to_owned()
    };
    assert_eq!(role_with(1, 0), OWNER);
    assert_eq!(role_with(1, 9), "");
    assert_eq!(role_with(6, 0), "", "another key with the same name");
}

#[test]
fn creators_and_marks_wait_for_the_upgrade_of_all_voters() {
    let state = &mut with_owners(&["ann", "bob"]);
    assert_eq!(
        set_disabled(state, "ann", "bob", true),
        Err(Code::UnknownRequest)
    );
    add_token(state, "ann");
    assert_eq!(state.tokens[0].by, None);
}

#[test]
fn a_disabling_waits_for_the_home_also_without_a_role() {
    let state = &mut upgraded(&["ann", "bob"]);
    for user in ["bob", "cat", "cat"] {
        assert_eq!(set_disabled(state, "ann", user, true), Ok(0));
    }
    assert_eq!(change(state, "ann", "bob", ""), Ok(0));
    assert_eq!(state.disabling, ["bob", "cat"]);
    assert_eq!(run(state, Op::SettleDisabling("bob".into())), None);
    assert_eq!(state.disabling, ["cat"]);

    state.disabling = vec![Bytes::new(); DISABLING_MAX];
    assert_eq!(set_disabled(state, "ann", "cat", true), Ok(0));
    assert!(!is_disabling(state, b"cat"));
}

#[test]
fn a_role_keeps_the_latest_ended_sessions() {
    let end = |ids: Vec<u64>| {
        let user = "bob".into();
        Op::MarkSessions(MarkSessions { user, ids })
    };
    let too_early = run(&mut with_owners(&["bob"]), end(vec![1]));
    assert_eq!(too_early, Some(Code::UnknownRequest));
    let state = &mut upgraded(&["ann", "bob"]);
    let most = limits::ACCOUNT_SESSIONS as u64;
    for ids in [(1..=most).collect(), vec![most], vec![most + 1]] {
        assert_eq!(run(state, end(ids)), None);
    }
    assert_eq!(change(state, "ann", "bob", "operator"), Ok(0));
    let ended = &role_record(state, b"bob").unwrap().ended_sessions;
    assert_eq!(*ended, (2..=most + 1).collect::<Vec<_>>());
}

#[test]
fn the_role_of_a_group_counts_as_given_when_an_owner_first_sets_it() {
    let mut state = with_owners(&["ann"]);
    state.roles[0].claimed = Some(ClaimedRole::default());
    for now in [7, 9] {
        let command = SetRole {
            user: "ann".into(),
            role: OWNER.into(),
            by: Bytes::new(),
        };
        set(&mut state, now, command).unwrap();
        let record = &state.roles[0];
        assert_eq!((providers::given_role(record), record.since_ms), (OWNER, 7));
    }
}

#[test]
fn keys_with_a_role_end_with_the_role_of_their_creator() {
    let key = |creator: &'static str, role: &str| ApiKey {
        hash: vec![1].into(),
        name: format!("{creator} {role}"),
        role: role.into(),
        by: Some(Creator {
            user: creator.into(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    };
    for by_provider in [false, true] {
        for (apply_version, left) in [(version::APPLY_16, 3), (version::APPLY_17, 2)] {
            let mut state = MetaState {
                apply_version,
                api_keys: vec![key("ann", OWNER), key("bob", ""), key("bob", "auditor")],
                ..with_owners(&["ann", "bob"])
            };
            let kept = state.api_keys[..left].to_vec();
            if by_provider {
                state.roles[1].claimed = Some(ClaimedRole::default());
                provider_roles::settle(&mut state, 2);
            } else {
                change(&mut state, "ann", "bob", "operator").unwrap();
            }
            assert_eq!(state.api_keys, kept);
            let late = api_keys::add_limited(&mut state, 3, key("bob", OWNER));
            assert_eq!(late.is_ok(), apply_version < version::APPLY_17);
        }
    }
}

#[test]
fn the_links_of_a_key_end_if_it_outlasts_its_creator() {
    let role_with = |apply_version, by| {
        let key = ApiKey {
            name: "deploy".into(),
            role: OWNER.into(),
            by,
            ..ApiKey::default()
        };
        let state = MetaState {
            apply_version,
            api_keys: vec![key],
            ..with_owners(&["ann"])
        };
        let creator = Creator {
            key: "deploy".into(),
            ..Creator::default()
        };
        role_of_creator(&state, &creator, 9).to_owned()
    };
    assert_eq!(role_with(version::APPLY_17, made_by("bob")), "");
    assert_eq!(role_with(version::APPLY_16, made_by("bob")), OWNER);
    for by in [made_by("ann"), made_by(""), None] {
        assert_eq!(role_with(version::APPLY_17, by), OWNER);
    }
}

#[test]
fn keys_of_unknown_creators_are_limited_once_an_owner_leaves() {
    let key = |name: &str, created_ms, by_key: Option<&str>| ApiKey {
        hash: vec![1].into(),
        name: name.into(),
        role: OWNER.into(),
        created_ms,
        by: by_key.map(|key| Creator {
            key: key.into(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    };
    let limited = |state: &MetaState| -> Vec<String> {
        let keys = state.api_keys.iter();
        let keys = keys.filter(|key| outlasts_creator(state, key));
        keys.map(|key| key.name.clone()).collect()
    };
    for way in ["command", "provider", "disabling"] {
        let mut state = with_owners(&["ann", "bob"]);
        state.api_keys = vec![key("old", 1, None)];
        let op = Some(Op::RaiseApplyVersion(version::APPLY_17));
        assert_eq!(apply(&mut state, 1, MetaCommand { now_ms: 2, op }).code, 0);
        for new in [key("machine", 3, None), key("child", 9, Some("old"))] {
            api_keys::add_limited(&mut state, 3, new).unwrap();
        }
        change(&mut state, "ann", "eve", "operator").unwrap();
        change(&mut state, "ann", "eve", "").unwrap();
        assert!(limited(&state).is_empty());

        match way {
            "command" => assert_eq!(change(&mut state, "ann", "bob", ""), Ok(0)),
            "provider" => {
                state.roles[1].claimed = Some(ClaimedRole::default());
                provider_roles::settle(&mut state, 5);
            }
            _ => {
                let disable = MarkPerson {
                    user: "bob".into(),
                    disabled: Some(true),
                    ..MarkPerson::default()
                };
                mark(&mut state, 5, &disable).unwrap();
            }
        }
        let late = api_keys::add_limited(&mut state, 10, key("late", 10, Some("old")));
        assert_eq!(late.unwrap_err().code, Code::Forbidden);
        api_keys::add_limited(&mut state, 10, key("new", 10, Some("machine"))).unwrap();
        assert_eq!(limited(&state), ["old", "child"], "{way}");
    }
}

#[test]
fn a_restored_state_loses_the_roles_and_keys_that_ended_later_and_gains_none() {
    let state = |roles: &[(&'static str, &str)], hashes: [&'static str; 2]| MetaState {
        roles: Vec::from_iter(roles.iter().map(|&(user, role)| RoleRecord {
            user: user.into(),
            role: role.into(),
            ..RoleRecord::default()
        })),
        api_keys: Vec::from(hashes.map(|hash| ApiKey {
            hash: hash.into(),
            ..ApiKey::default()
        })),
        ..MetaState::default()
    };
    let roles = [("ada", OWNER), ("bob", OWNER), ("cy", "auditor")];
    let mut restored = state(&roles, ["kept", "revoked"]);
    let roles = [("bob", "auditor"), ("cy", OWNER), ("dan", OWNER)];
    end_access_as_in(&mut restored, &state(&roles, ["kept", "new"]), 1);
    let roles = ["ada", "bob", "cy", "dan"].map(|user| role_of(&restored, &user.into()));
    assert_eq!(roles, ["", "auditor", "auditor", ""]);
    let hashes = Vec::from_iter(restored.api_keys.iter().map(|key| &key.hash[..]));
    assert_eq!(hashes, [b"kept"]);

    let others = ["operator", "moderator", "auditor"];
    for before in others {
        for later in others {
            let mut restored = state(&[("ada", before)], ["a", "b"]);
            end_access_as_in(&mut restored, &state(&[("ada", later)], ["a", "b"]), 1);
            let expected = if before == later { before } else { "" };
            assert_eq!(role_of(&restored, &"ada".into()), expected, "{later}");
        }
    }
}
