use folkmoot_wire::proto::{GroupRules, GroupValue, MemberAuthority, MemberStatus, Role};
use folkmoot_wire::{Code, limits};

use super::may_signal;

const NOW_MS: u64 = 1_000;
const BOTH: [Option<Code>; 2] = [None, None];
const ONLY_COUNTS: [Option<Code>; 2] = [None, Some(Code::Forbidden)];
const NEITHER: [Option<Code>; 2] = [Some(Code::Forbidden); 2];

fn user(status: MemberStatus, role: Role) -> MemberAuthority {
    MemberAuthority {
        status: status as i32,
        role: role as i32,
        ..MemberAuthority::default()
    }
}

fn member(role: Role) -> MemberAuthority {
    user(MemberStatus::Member, role)
}

fn watcher() -> MemberAuthority {
    MemberAuthority::default()
}

/// The refusals of a count and of a value.
fn refusals(group: &GroupValue, sender: MemberAuthority) -> [Option<Code>; 2] {
    [false, true].map(|is_value| {
        let refusal = may_signal(group, sender, is_value, NOW_MS).err();
        refusal.map(|fault| fault.code)
    })
}

#[test]
fn in_a_large_group_only_admins_send_values_unless_it_allows_more() {
    let mut group = GroupValue {
        member_count: limits::SMALL_GROUP,
        ..GroupValue::default()
    };
    assert_eq!(refusals(&group, member(Role::Member)), BOTH);
    assert_eq!(refusals(&group, watcher()), ONLY_COUNTS);
    group.member_count += 1;
    assert_eq!(refusals(&group, member(Role::Member)), ONLY_COUNTS);
    assert_eq!(refusals(&group, member(Role::Admin)), BOTH);
    group.members_send_values = true;
    assert_eq!(refusals(&group, member(Role::Member)), BOTH);
    assert_eq!(refusals(&group, watcher()), ONLY_COUNTS);
}

#[test]
fn bans_mutes_and_the_read_only_role_hold_also_after_leaving() {
    let group = GroupValue::default();
    let mut banned = user(MemberStatus::Banned, Role::None);
    assert_eq!(refusals(&group, banned), [Some(Code::Banned); 2]);
    banned.banned_until_ms = NOW_MS;
    assert_eq!(refusals(&group, banned), ONLY_COUNTS);
    for status in [MemberStatus::Member, MemberStatus::Left] {
        assert_eq!(refusals(&group, user(status, Role::ReadOnly)), NEITHER);
        let mut muted = user(status, Role::Member);
        muted.muted_until_ms = NOW_MS + 1;
        assert_eq!(refusals(&group, muted), [Some(Code::Muted); 2]);
    }
}

#[test]
fn a_group_that_takes_no_message_takes_no_signal() {
    let mut group = GroupValue {
        rules: Some(GroupRules {
            admins_post: true,
            ..GroupRules::default()
        }),
        ..GroupValue::default()
    };
    assert_eq!(refusals(&group, member(Role::Member)), NEITHER);
    assert_eq!(refusals(&group, watcher()), NEITHER);
    assert_eq!(refusals(&group, member(Role::Admin)), BOTH);
    group.frozen = true;
    assert_eq!(refusals(&group, member(Role::Owner)), NEITHER);
    group.dissolved = true;
    let dissolved = [Some(Code::Dissolved); 2];
    assert_eq!(refusals(&group, member(Role::Owner)), dissolved);
}
