use folkmoot_wire::{RegionId, Slot};
use prost::Message;

use super::*;

fn created(name: &str, nick: &str, member_cap: u32) -> Result<CreateBody, Code> {
    let new = NewGroup {
        name,
        nick,
        member_cap,
        open: true,
        history_from_join: false,
        threads_apart: false,
        in_team: false,
    };
    let append = create_group(new).map_err(|fault| fault.code)?;
    assert_eq!(append.kind(), Kind::Create);
    Ok(CreateBody::decode(append.body).unwrap())
}

#[test]
fn a_new_group_has_a_clean_name_and_nick() {
    let wanted = CreateBody {
        kind: GroupKind::Group as i32,
        name: "green tea".into(),
        nick: "ann".into(),
        member_cap: 7,
        open: true,
        ..CreateBody::default()
    };
    assert_eq!(created(" green\ntea\u{7}", "a\u{202e}nn", 7), Ok(wanted));
}

#[test]
fn the_limits_of_a_new_group_count_characters_after_cleaning() {
    let (name, nick) = ("茶".repeat(limits::NAME_MAX), "é".repeat(limits::NICK_MAX));
    assert!(created(&format!("{name}\n"), &nick, limits::MEMBER_CAP_MAX).is_ok());
    assert_eq!(created(&format!("{name}a"), "", 0), Err(Code::TooLarge));
    assert_eq!(created("tea", &format!("{nick}a"), 0), Err(Code::TooLarge));
    assert_eq!(
        created("tea", "", limits::MEMBER_CAP_MAX + 1),
        Err(Code::Invalid)
    );
}

#[test]
fn a_group_needs_a_name_only_where_it_is_required() {
    for name in ["", " \n", "\u{202e}"] {
        assert_eq!(created(name, "", 0).unwrap().name, "");
        assert_eq!(require_name(name).unwrap_err().code, Code::Invalid);
    }
    assert_eq!(require_name("tea"), Ok(()));
}

#[test]
fn a_direct_group_names_the_peer() {
    let peer = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let append = create_direct(peer, false);
    assert_eq!(append.subject, peer.to_bytes());
    assert_eq!(
        CreateBody::decode(append.body).unwrap().kind(),
        GroupKind::Direct
    );
}

#[test]
fn a_new_sub_leaves_the_access_alone() {
    let fields = |op| match op {
        command::Op::SetAccess(set) => (set.disabled, set.end_sessions, set.sub),
        _ => panic!("another command"),
    };
    assert_eq!(fields(set_sub(" a").unwrap()), (None, false, " a".into()));
}

#[test]
fn a_sub_is_neither_empty_nor_too_long() {
    let allows = |length| set_sub(&"a".repeat(length)).is_ok();
    let lengths = [0, 1, limits::SUBJECT_MAX, limits::SUBJECT_MAX + 1];
    assert_eq!(lengths.map(allows), [false, true, true, false]);
}
