use folkmoot_wire::proto::{TeamGroup, UserKind};

use super::*;

fn upgraded() -> MetaState {
    MetaState {
        apply_version: version::APPLY_16,
        ..MetaState::default()
    }
}

fn kind(name: &str, reach: &[&str], may: &[&str]) -> UserKind {
    UserKind {
        name: name.into(),
        reach: reach.iter().map(|&name| name.into()).collect(),
        may: may.iter().map(|&name| name.into()).collect(),
    }
}

#[test]
fn kinds_name_only_kinds_and_rights_that_exist() {
    let set = |default: &str, kinds: Vec<UserKind>| {
        let (state, default) = (&mut upgraded(), default.into());
        let answer = set_kinds(state, UserKinds { default, kinds });
        assert_eq!(state.kinds.is_some(), answer.is_ok());
        answer.map_err(|fault| fault.code)
    };
    let agent = || kind("agent", &["*"], &["create", "directory"]);
    let customer = || kind("customer", &["agent", "guest"], &[]);
    assert_eq!(set("customer", vec![customer(), agent()]), Ok(0));
    assert_eq!(set("guest", Vec::new()), Ok(0));
    for (default, kinds) in [
        ("", vec![customer()]),
        ("nobody", vec![agent()]),
        ("", vec![agent(), agent()]),
        ("", vec![kind("Agent", &[], &[])]),
        ("", vec![kind("", &[], &[])]),
        ("", vec![kind("agent", &[], &["fly"])]),
        ("", vec![kind("agent", &[], &["join", "join"])]),
    ] {
        assert_eq!(set(default, kinds), Err(Code::Invalid));
    }
    assert_eq!(set("", vec![agent(); KINDS + 1]), Err(Code::TooLarge));
}

#[test]
fn a_team_needs_upgraded_voters_and_has_limits() {
    let team = |groups: usize, off: &str| Team {
        name: "Acme".into(),
        groups: vec![TeamGroup::default(); groups],
        off: vec![off.into()],
    };
    let code = |state: &mut MetaState, team| set_team(state, team).map_err(|fault| fault.code);
    let old = &mut MetaState::default();
    assert_eq!(code(old, team(0, PACKETS)), Err(Code::UnknownRequest));
    let state = &mut upgraded();
    assert_eq!(code(state, team(0, "polls")), Err(Code::Invalid));
    assert_eq!(code(state, team(1, NEARBY)), Err(Code::Invalid));
    let many = team(TEAM_GROUPS + 1, NEARBY);
    assert_eq!(code(state, many), Err(Code::TooLarge));
    assert_eq!(state.team, None);
    assert_eq!(code(state, team(0, NEARBY)), Ok(0));
}
