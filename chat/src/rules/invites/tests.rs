//! Invitations into groups, and users who ask to join.

use bytes::Bytes;
use folkmoot_wire::proto::{
    Append, ApplicantValue, AskToJoin, CreateBody, InvitationValue, Invite, InvitesValue, JoinBody,
    Kind, Role, RoleBody, SetContact, SetInvite, TurnDown, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use crate::rules::contacts::tests::{contact, deliver};
use crate::testing::{Got, Home, START_MS, check_laws, got, group, open_body, user};

const HOUR: u64 = 3_600_000;

/// A closed group of user 1.
fn closed(member_cap: u32) -> Home {
    closed_at(version::APPLY_14, member_cap)
}

fn closed_at(apply_version: u32, member_cap: u32) -> Home {
    let mut home = Home::at(apply_version);
    let body = CreateBody {
        open: false,
        member_cap,
        ..open_body()
    };
    assert_eq!(home.create(group(1), user(1), body), Got::Seq(1));
    home
}

fn link(secret: u8) -> Invite {
    Invite {
        secret: Bytes::from(vec![secret; 16]),
        until_ms: START_MS + HOUR,
        ..Invite::default()
    }
}

fn personal(who: u8) -> Invite {
    Invite {
        user: user(who).to_bytes(),
        until_ms: START_MS + HOUR,
        ..Invite::default()
    }
}

fn set(home: &mut Home, by: u8, invite: Invite, withdrawn: bool) -> Got {
    let set = SetInvite {
        user: user(by).to_bytes(),
        invite: Some(invite),
        withdrawn,
    };
    got(&home.quiet(Some(group(1)), command::Op::SetInvite(set)))
}

fn invite(home: &mut Home, by: u8, new: Invite) -> Got {
    set(home, by, new, false)
}

fn join_by(home: &mut Home, who: UserId, pass: &Bytes) -> Got {
    let append = Append {
        body: Bytes::new(),
        pass: pass.clone(),
        ..home.fresh(who, Kind::Join)
    };
    home.one(group(1), append)
}

fn ask(home: &mut Home, who: UserId, pass: &Bytes, reason: &str) -> Got {
    let ask = AskToJoin {
        user: who.to_bytes(),
        pass: pass.clone(),
        name: "Bo".into(),
        reason: reason.into(),
    };
    got(&home.quiet(Some(group(1)), command::Op::AskToJoin(ask)))
}

fn turn(home: &mut Home, by: u8, who: u8) -> Got {
    let turn = TurnDown {
        by: user(by).to_bytes(),
        user: user(who).to_bytes(),
    };
    got(&home.quiet(Some(group(1)), command::Op::TurnDown(turn)))
}

fn invites(home: &Home) -> InvitesValue {
    match home.row(group(1), RowKey::Invites) {
        Some(row::Value::Invites(value)) => value,
        other => panic!("no invitations: {other:?}"),
    }
}

fn applicant(home: &Home, who: u8) -> Option<ApplicantValue> {
    match home.row(group(1), RowKey::Applicant(user(who))) {
        None => None,
        Some(row::Value::Applicant(value)) => Some(value),
        other => panic!("not an applicant: {other:?}"),
    }
}

#[test]
fn a_link_lets_as_many_users_join_as_it_allows() {
    let mut home = closed(0);
    let two = Invite { uses: 2, ..link(7) };
    assert_eq!(invite(&mut home, 1, two.clone()), Got::Done);
    assert_eq!(invite(&mut home, 1, two.clone()), Got::Done, "repeated");
    assert_eq!(invites(&home).invites.len(), 1);

    let guess = Bytes::from(vec![8; 16]);
    for wrong in [&Bytes::new(), &guess] {
        assert_eq!(join_by(&mut home, user(2), wrong), Got::No(Code::NotFound));
    }
    assert_eq!(join_by(&mut home, user(2), &two.secret), Got::Seq(2));
    assert_eq!(join_by(&mut home, user(2), &two.secret), Got::Done);
    assert_eq!(join_by(&mut home, user(3), &two.secret), Got::Seq(3));
    assert_eq!(
        join_by(&mut home, user(4), &two.secret),
        Got::No(Code::NotFound),
        "used up"
    );
    assert_eq!(invites(&home).invites[0].used, 2);
    check_laws(&*home.store);
}

#[test]
fn links_end_and_can_be_withdrawn() {
    let mut home = closed(0);
    invite(&mut home, 1, link(7));
    invite(&mut home, 1, link(8));
    assert_eq!(join_by(&mut home, user(2), &link(7).secret), Got::Seq(2));
    assert_eq!(set(&mut home, 2, link(7), true), Got::No(Code::Forbidden));
    assert_eq!(invite(&mut home, 2, link(9)), Got::No(Code::Forbidden));
    assert_eq!(set(&mut home, 1, link(7), true), Got::Done);
    assert_eq!(set(&mut home, 1, link(7), true), Got::Done);
    let refused = Got::No(Code::NotFound);
    assert_eq!(join_by(&mut home, user(3), &link(7).secret), refused);
    home.ms += HOUR;
    assert_eq!(join_by(&mut home, user(3), &link(8).secret), refused);
    // Ended links make room.
    for n in 0..limits::INVITES {
        let until_ms = home.ms + HOUR;
        let next = Invite {
            until_ms,
            ..link(n as u8)
        };
        assert_eq!(invite(&mut home, 1, next), Got::Done);
    }
    let more = Invite {
        until_ms: home.ms + HOUR,
        ..link(200)
    };
    assert_eq!(invite(&mut home, 1, more), Got::No(Code::TooLarge));
}

#[test]
fn a_link_does_not_help_banned_users_or_full_groups() {
    let mut home = closed(2);
    invite(&mut home, 1, link(7));
    home.act(group(1), Kind::Ban, user(1), user(2), &JoinBody::default());
    let secret = link(7).secret;
    assert_eq!(join_by(&mut home, user(2), &secret), Got::No(Code::Banned));
    assert_eq!(invite(&mut home, 1, personal(2)), Got::No(Code::Forbidden));
    assert_eq!(join_by(&mut home, user(3), &secret), Got::Seq(3));
    assert_eq!(
        join_by(&mut home, user(4), &secret),
        Got::No(Code::GroupFull)
    );
}

#[test]
fn a_removed_member_cannot_return_with_an_own_link() {
    let mut home = closed(0);
    invite(&mut home, 1, link(7));
    join_by(&mut home, user(2), &link(7).secret);
    let admin = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &admin);
    assert_eq!(invite(&mut home, 2, link(8)), Got::Done);
    home.act(
        group(1),
        Kind::Leave,
        user(1),
        user(2),
        &JoinBody::default(),
    );
    assert_eq!(invites(&home).invites.len(), 1);
    assert_eq!(
        join_by(&mut home, user(2), &link(8).secret),
        Got::No(Code::Forbidden)
    );
    check_laws(&*home.store);
}

#[test]
fn an_invited_user_joins_once() {
    let mut home = closed(0);
    assert_eq!(invite(&mut home, 1, personal(2)), Got::Done);
    deliver(&mut home, None);
    let seen = contact(&home, 2, 1).invitations;
    let expected = InvitationValue {
        group: group(1).to_bytes(),
        name: "tea".into(),
        until_ms: START_MS + HOUR,
        change: 1,
    };
    assert_eq!(seen, [expected]);

    let none = Bytes::new();
    assert_eq!(
        join_by(&mut home, user(3), &none),
        Got::No(Code::NotFound),
        "invited is another one"
    );
    assert_eq!(join_by(&mut home, user(2), &none), Got::Seq(2));
    deliver(&mut home, None);
    assert_eq!(contact(&home, 2, 1).invitations[0].until_ms, 0);
    home.act(
        group(1),
        Kind::Leave,
        user(1),
        user(2),
        &JoinBody::default(),
    );
    assert_eq!(join_by(&mut home, user(2), &none), Got::No(Code::Forbidden));
}

#[test]
fn users_decline_invitations_and_get_none_from_those_whom_they_block() {
    let mut home = closed(0);
    let decide = |home: &mut Home, set: SetContact| {
        let set = SetContact {
            user: user(1).to_bytes(),
            hlc: folkmoot_crdt::hlc::Hlc::from_parts(home.ms, 0).as_u64(),
            ..set
        };
        let own = user(2).self_group();
        got(&home.quiet(Some(own), command::Op::SetContact(set)))
    };
    invite(&mut home, 1, personal(2));
    deliver(&mut home, None);
    let decline = SetContact {
        decline: group(1).to_bytes(),
        ..SetContact::default()
    };
    assert_eq!(decide(&mut home, decline), Got::Done);
    assert_eq!(contact(&home, 2, 1).invitations[0].until_ms, 0);
    // The member can invite the user again.
    invite(&mut home, 1, personal(2));
    deliver(&mut home, None);
    assert!(contact(&home, 2, 1).invitations[0].until_ms > 0);
    let block = SetContact {
        blocked: Some(true),
        ..SetContact::default()
    };
    assert_eq!(decide(&mut home, block), Got::Done);
    assert_eq!(invite(&mut home, 1, personal(2)), Got::Done);
    deliver(&mut home, None);
    assert_eq!(contact(&home, 2, 1).invitations, []);
}

#[test]
fn admins_answer_the_users_of_a_link_with_approval() {
    let mut home = closed(0);
    let asks = Invite {
        approval: true,
        uses: 2,
        ..link(7)
    };
    invite(&mut home, 1, asks.clone());
    let secret = asks.secret;
    assert_eq!(
        join_by(&mut home, user(2), &secret),
        Got::No(Code::NotFound)
    );
    assert_eq!(
        ask(&mut home, user(2), &link(8).secret, "hi"),
        Got::No(Code::NotFound)
    );
    assert_eq!(ask(&mut home, user(2), &secret, "hi"), Got::Done);
    assert_eq!(ask(&mut home, user(2), &secret, "I am Bo"), Got::Done);
    assert_eq!(ask(&mut home, user(3), &secret, ""), Got::Done);
    assert_eq!(home.group_value(group(1)).applicants, 2);
    assert_eq!(applicant(&home, 2).unwrap().reason, "I am Bo");
    assert_eq!(
        ask(&mut home, user(4), &secret, ""),
        Got::No(Code::NotFound),
        "used up"
    );

    assert_eq!(turn(&mut home, 3, 2), Got::No(Code::NotFound));
    let added = home.act(group(1), Kind::Join, user(1), user(2), &JoinBody::default());
    assert_eq!(added, Got::Seq(2));
    let authority = home.member(group(1), user(2)).authority.unwrap();
    assert!(!authority.only_added, "the user asked for it");
    assert_eq!(turn(&mut home, 2, 3), Got::No(Code::Forbidden));
    assert_eq!(turn(&mut home, 1, 3), Got::Done);
    assert_eq!(turn(&mut home, 1, 3), Got::Done);
    assert_eq!(home.group_value(group(1)).applicants, 0);
    let collect = home.collectable(group(1));
    home.run(vec![collect]);
    assert_eq!((applicant(&home, 2), applicant(&home, 3)), (None, None));
    check_laws(&*home.store);
}

/// A closed group with the owner 1, the admin 2 and the member 3, and the secret of a link that
/// needs approval.
fn with_approval(apply_version: u32) -> (Home, Bytes) {
    let mut home = closed_at(apply_version, 0);
    for who in [2, 3] {
        home.act(
            group(1),
            Kind::Join,
            user(1),
            user(who),
            &JoinBody::default(),
        );
    }
    let admin = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &admin);
    let asks = Invite {
        approval: true,
        ..link(7)
    };
    assert_eq!(invite(&mut home, 1, asks.clone()), Got::Done);
    (home, asks.secret)
}

/// Delivers all effects, and returns the group's name in the refusal that user 4 has.
fn refusal(home: &mut Home) -> Option<String> {
    deliver(home, None);
    match home.row(user(4).self_group(), RowKey::Own(group(1))) {
        Some(row::Value::Own(own)) => own.join_refusal.map(|refusal| refusal.name),
        _ => None,
    }
}

#[test]
fn an_applicant_has_the_refusal_until_asking_again_or_joining() {
    let (mut home, secret) = with_approval(version::APPLY_18);
    let body = JoinBody::default();
    ask(&mut home, user(4), &secret, "");
    assert_eq!(refusal(&mut home), None);
    turn(&mut home, 2, 4);
    assert_eq!(refusal(&mut home).as_deref(), Some("tea"));
    ask(&mut home, user(4), &secret, "");
    assert_eq!(refusal(&mut home), None, "asked again");
    home.act(group(1), Kind::Ban, user(1), user(4), &body);
    assert_eq!(refusal(&mut home).as_deref(), Some("tea"), "banned");
    home.act(group(1), Kind::Unban, user(1), user(4), &body);
    home.act(group(1), Kind::Join, user(1), user(4), &body);
    assert_eq!(refusal(&mut home), None, "added");
    home.act(group(1), Kind::Leave, user(1), user(4), &body);
    assert_eq!(refusal(&mut home), None, "a removal refuses no request");
    check_laws(&*home.store);

    let (mut home, secret) = with_approval(version::APPLY_17);
    ask(&mut home, user(4), &secret, "");
    turn(&mut home, 2, 4);
    assert_eq!(refusal(&mut home), None, "an older shard");
}

#[test]
fn admins_learn_of_each_request_and_of_its_answer() {
    let listed = |home: &mut Home| {
        deliver(home, None);
        [1, 2, 3].map(|who| home.row(user(who).self_group(), RowKey::Listed(group(1))))
    };
    for (apply_version, told) in [
        (version::APPLY_17, [[true, false, false], [false; 3]]),
        (version::APPLY_18, [[true, true, false]; 2]),
    ] {
        let (mut home, secret) = with_approval(apply_version);
        let before = listed(&mut home);
        ask(&mut home, user(4), &secret, "");
        let asked = listed(&mut home);
        turn(&mut home, 1, 4);
        let answered = listed(&mut home);
        let changes = [(&before, &asked), (&asked, &answered)]
            .map(|(old, new)| [0, 1, 2].map(|at: usize| old[at] != new[at]));
        assert_eq!(changes, told, "version {apply_version}");
    }
}

#[test]
fn a_limited_number_of_users_can_wait() {
    let mut home = closed(0);
    let asks = Invite {
        approval: true,
        ..link(7)
    };
    invite(&mut home, 1, asks.clone());
    let stranger = |n: u32| {
        let mut unique = [0; 11];
        unique[..4].copy_from_slice(&n.to_be_bytes());
        UserId::new(folkmoot_wire::RegionId(1), folkmoot_wire::Slot(9), unique)
    };
    for n in 0..limits::APPLICANTS {
        assert_eq!(ask(&mut home, stranger(n), &asks.secret, ""), Got::Done);
    }
    let late = stranger(limits::APPLICANTS);
    assert_eq!(
        ask(&mut home, late, &asks.secret, ""),
        Got::No(Code::TooLarge)
    );
    assert_eq!(
        ask(&mut home, stranger(0), &asks.secret, "again"),
        Got::Done
    );
    // A ban answers a request too.
    let banned = JoinBody::default();
    home.act(group(1), Kind::Ban, user(1), stranger(1), &banned);
    assert_eq!(ask(&mut home, late, &asks.secret, ""), Got::Done);
}

#[test]
fn older_shards_know_no_invitations() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[]);
    assert_eq!(invite(&mut home, 1, link(7)), Got::No(Code::UnknownRequest));
    assert_eq!(
        ask(&mut home, user(2), &link(7).secret, ""),
        Got::No(Code::UnknownRequest)
    );
}
