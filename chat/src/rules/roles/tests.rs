//! Roles, mutes, bans and nicks.

use std::assert_matches;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    Append, BanBody, CreateBody, Kind, MuteBody, RenameBody, Role, RoleBody,
};
use folkmoot_wire::{Code, limits, version};
use prost::Message;

use crate::testing::{Got, Home, check_laws, group, open_body, user};

fn role(role: Role) -> RoleBody {
    RoleBody { role: role as u32 }
}

/// User 1 is the owner, 2 and 3 are admins, 4 and 5 are members.
fn staffed() -> Home {
    staffed_at(version::APPLY)
}

fn staffed_at(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4), user(5)]);
    for n in [2, 3] {
        let made = home.act(group(1), Kind::Role, user(1), user(n), &role(Role::Admin));
        assert_matches!(made, Got::Seq(_));
    }
    home
}

#[test]
fn members_only_assign_lower_roles() {
    let mut home = staffed();
    let no = Got::No(Code::Forbidden);
    let g = group(1);
    assert_eq!(
        home.act(g, Kind::Role, user(4), user(5), &role(Role::ReadOnly)),
        no
    );
    assert_eq!(
        home.act(g, Kind::Role, user(2), user(4), &role(Role::Admin)),
        no
    );
    assert_eq!(
        home.act(g, Kind::Role, user(2), user(4), &role(Role::Owner)),
        no
    );
    assert_eq!(
        home.act(g, Kind::Role, user(2), user(3), &role(Role::Member)),
        no
    );
    assert_eq!(
        home.act(g, Kind::Role, user(2), user(1), &role(Role::Member)),
        no
    );
    assert_eq!(
        home.act(g, Kind::Role, user(4), user(4), &role(Role::Admin)),
        no
    );
    let invalid = Got::No(Code::Invalid);
    assert_eq!(
        home.act(g, Kind::Role, user(1), user(9), &role(Role::Member)),
        invalid
    );
    assert_eq!(
        home.act(g, Kind::Role, user(1), user(4), &role(Role::None)),
        invalid
    );
    assert_eq!(
        home.act(
            g,
            Kind::Role,
            user(1),
            user(4),
            &RoleBody { role: u32::MAX }
        ),
        invalid
    );
    let quiet = home.act(g, Kind::Role, user(2), user(4), &role(Role::ReadOnly));
    assert_matches!(quiet, Got::Seq(_));
    assert_eq!(home.say(g, user(4)), no);
    assert_eq!(home.on(g, Kind::Edit, user(4), 1), no);
}

#[test]
fn a_new_owner_replaces_the_old_one() {
    let mut home = staffed();
    let given = home.act(group(1), Kind::Role, user(1), user(4), &role(Role::Owner));
    assert_matches!(given, Got::Seq(_));
    let of = |home: &Home, n| home.member(group(1), user(n)).authority.expect("a").role();
    assert_eq!((of(&home, 1), of(&home, 4)), (Role::Admin, Role::Owner));
    assert_eq!(home.group_value(group(1)).owner, user(4).to_bytes());
    let leave = home.fresh(user(1), Kind::Leave);
    assert_matches!(home.one(group(1), leave), Got::Seq(_));
    check_laws(&*home.store);
}

#[test]
fn a_mute_ends_by_the_time_of_the_log() {
    let mut home = staffed();
    let until = MuteBody {
        until_ms: home.ms + 1_000,
        reason: String::new(),
    };
    let by_member = home.act(group(1), Kind::Mute, user(4), user(5), &until);
    assert_eq!(by_member, Got::No(Code::Forbidden));
    let stranger = home.act(group(1), Kind::Mute, user(2), user(9), &until);
    assert_eq!(stranger, Got::No(Code::Invalid));
    let muted = home.act(group(1), Kind::Mute, user(2), user(4), &until);
    assert_matches!(muted, Got::Seq(_));
    assert_eq!(home.say(group(1), user(4)), Got::No(Code::Muted));
    // Leaving and joining again does not end the mute.
    let leave = home.fresh(user(4), Kind::Leave);
    assert_matches!(home.one(group(1), leave), Got::Seq(_));
    assert_matches!(home.join(group(1), user(4)), Got::Seq(_));
    assert_eq!(home.say(group(1), user(4)), Got::No(Code::Muted));
    home.ms = until.until_ms;
    assert_matches!(home.say(group(1), user(4)), Got::Seq(_));
}

#[test]
fn a_ban_ends_by_the_time_of_the_log() {
    let mut home = staffed_at(version::APPLY_14);
    let ban = |home: &mut Home, n, until_ms| {
        let reason = "spam".to_owned();
        let body = BanBody { until_ms, reason };
        home.act(group(1), Kind::Ban, user(1), user(n), &body)
    };
    let end = home.ms + 60_000;
    // Older replicas do not read the body.
    assert_matches!(ban(&mut home, 3, end), Got::Seq(_));
    home.raise(version::APPLY_15);
    for n in [4, 5] {
        assert_matches!(ban(&mut home, n, end), Got::Seq(_));
    }
    assert_eq!(ban(&mut home, 5, end), Got::Done);
    assert_matches!(ban(&mut home, 5, 0), Got::Seq(_));
    assert_eq!(home.join(group(1), user(4)), Got::No(Code::Banned));
    home.ms = end;
    assert_eq!(home.say(group(1), user(4)), Got::No(Code::NotFound));
    assert_matches!(home.join(group(1), user(4)), Got::Seq(_));
    for n in [3, 5] {
        assert_eq!(home.join(group(1), user(n)), Got::No(Code::Banned));
    }
    assert_eq!(home.group_value(group(1)).member_count, 3);
    check_laws(&*home.store);
}

#[test]
fn a_banned_user_cannot_append() {
    let mut home = staffed();
    assert_matches!(home.say(group(1), user(4)), Got::Seq(_));
    let count = home.group_value(group(1)).member_count;
    let banned = home.act(group(1), Kind::Ban, user(2), user(4), &());
    let Got::Seq(ban) = banned else {
        panic!("{banned:?}")
    };
    assert_eq!(home.group_value(group(1)).member_count, count - 1);
    assert_eq!(
        home.act(group(1), Kind::Ban, user(2), user(4), &()),
        Got::Done
    );
    let kinds = [
        Kind::Message,
        Kind::Action,
        Kind::Notice,
        Kind::Edit,
        Kind::Recall,
        Kind::Join,
        Kind::Leave,
        Kind::Rename,
        Kind::Role,
        Kind::Mute,
        Kind::Ban,
        Kind::Unban,
        Kind::Profile,
        Kind::Dissolve,
        Kind::Create,
    ];
    for kind in kinds {
        let append = Append {
            target: 6,
            ..home.fresh(user(4), kind)
        };
        let answer = home.one(group(1), append);
        assert!(!matches!(answer, Got::Seq(_)), "{kind:?}: {answer:?}");
    }
    assert_eq!(home.head(group(1)).seq, ban);
    assert_eq!(home.join(group(1), user(4)), Got::No(Code::Banned));
    let added = home.act(group(1), Kind::Join, user(1), user(4), &());
    assert_eq!(added, Got::No(Code::Banned));
    assert_eq!(
        home.act(group(1), Kind::Unban, user(3), user(4), &()),
        Got::Seq(ban + 1)
    );
    assert_eq!(home.say(group(1), user(4)), Got::No(Code::NotFound));
    assert_eq!(home.join(group(1), user(4)), Got::Seq(ban + 2));
    check_laws(&*home.store);
}

#[test]
fn members_only_ban_lower_roles_and_also_users_who_never_joined() {
    let mut home = staffed();
    let no = Got::No(Code::Forbidden);
    assert_eq!(home.act(group(1), Kind::Ban, user(2), user(3), &()), no);
    assert_eq!(home.act(group(1), Kind::Ban, user(2), user(1), &()), no);
    assert_eq!(home.act(group(1), Kind::Ban, user(2), user(2), &()), no);
    assert_eq!(home.act(group(1), Kind::Ban, user(4), user(5), &()), no);
    let count = home.group_value(group(1)).member_count;
    assert_matches!(
        home.act(group(1), Kind::Ban, user(2), user(9), &()),
        Got::Seq(_)
    );
    assert_eq!(home.group_value(group(1)).member_count, count);
    assert_eq!(home.join(group(1), user(9)), Got::No(Code::Banned));
    assert_eq!(
        home.act(group(1), Kind::Unban, user(2), user(5), &()),
        Got::Done
    );
}

/// A ban and a message in one payload: the order of the commands decides.
#[test]
fn a_ban_applies_to_later_commands_of_its_payload() {
    let mut home = staffed();
    let ban = Append {
        subject: user(4).to_bytes(),
        body: bytes::Bytes::new(),
        ..home.fresh(user(1), Kind::Ban)
    };
    let before = home.fresh(user(4), Kind::Message);
    let after = home.fresh(user(4), Kind::Message);
    let commands = [before, ban, after].map(|a| crate::testing::command(group(1), a));
    let answers: Vec<_> = home
        .run(commands.to_vec())
        .iter()
        .map(crate::testing::got)
        .collect();
    assert_matches!(answers[..2], [Got::Seq(_), Got::Seq(_)]);
    assert_eq!(answers[2], Got::No(Code::Banned));
}

#[test]
fn members_only_rename_themselves() {
    let mut home = staffed();
    let to = |to: &str| RenameBody {
        from: String::new(),
        to: to.into(),
    };
    let g = group(1);
    assert_eq!(
        home.act(g, Kind::Rename, user(1), user(4), &to("x")),
        Got::No(Code::Forbidden)
    );
    assert_eq!(
        home.act(g, Kind::Rename, user(4), user(4), &to("")),
        Got::No(Code::Invalid)
    );
    let long = to(&"x".repeat(65));
    assert_eq!(
        home.act(g, Kind::Rename, user(4), user(4), &long),
        Got::No(Code::Invalid)
    );
    assert_eq!(
        home.act(g, Kind::Rename, user(9), user(9), &to("x")),
        Got::No(Code::NotFound)
    );
    let renamed = Append {
        body: to("dee").encode_to_vec().into(),
        ..home.fresh(user(4), Kind::Rename)
    };
    assert_matches!(home.one(g, renamed), Got::Seq(_));
    let own = home.member(g, user(4)).self_.expect("self");
    assert_eq!(own.nick, "dee");
    assert!(Hlc::from_u64(own.hlc) > Hlc::ZERO);
}

#[test]
fn a_read_only_member_stays_read_only_after_joining_again() {
    let mut home = Home::new();
    let large = CreateBody {
        member_cap: limits::MEMBER_CAP_MAX,
        ..open_body()
    };
    for (g, body) in [(group(1), open_body()), (group(2), large)] {
        home.create(g, user(1), body);
        home.join(g, user(4));
        home.act(g, Kind::Role, user(1), user(4), &role(Role::ReadOnly));
        let leave = home.fresh(user(4), Kind::Leave);
        assert_matches!(home.one(g, leave), Got::Seq(_));
        // Deleting tombstones does not remove the role either.
        let collect = home.collectable(g);
        home.run(vec![collect]);
        home.join(g, user(4));
        assert_eq!(home.say(g, user(4)), Got::No(Code::Forbidden));
    }
    check_laws(&*home.store);
}
