//! Webhooks that post into a group, and bots that serve it.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::{
    Append, BotsValue, ChangeBots, IncomingWebhook, Kind, Role, RoleBody, Tell, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, UserId, limits, version};
use prost::Message;

use crate::testing::{Got, Home, check_laws, got, group, open_body, user};

/// A group of user 1.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_14);
    assert_eq!(home.create(group(1), user(1), open_body()), Got::Seq(1));
    home
}

/// `by`: an admin, or an application.
fn change(home: &mut Home, by: Option<UserId>, change: Change) -> Got {
    let change = ChangeBots {
        user: by.map(|user| user.to_bytes()).unwrap_or_default(),
        change: Some(change),
    };
    got(&home.quiet(Some(group(1)), command::Op::ChangeBots(change)))
}

fn webhook(number: usize) -> IncomingWebhook {
    IncomingWebhook {
        hash: Bytes::from(number.to_be_bytes().to_vec()),
        name: "build".into(),
        ..IncomingWebhook::default()
    }
}

fn bots(home: &Home) -> BotsValue {
    match home.row(group(1), RowKey::Bots) {
        Some(row::Value::Bots(value)) => value,
        other => panic!("no bots: {other:?}"),
    }
}

#[test]
fn admins_and_applications_decide_about_webhooks_and_bots() {
    let mut home = home();
    let (ann, bob) = (Some(user(1)), Some(user(2)));
    let add = || Change::AddWebhook(webhook(1));
    assert_eq!(change(&mut home, bob, add()), Got::No(Code::NotFound));
    assert_matches!(home.join(group(1), user(2)), Got::Seq(_));
    assert_eq!(change(&mut home, bob, add()), Got::No(Code::Forbidden));
    assert_eq!(change(&mut home, ann, add()), Got::Done);
    let before = bots(&home);
    assert_eq!(change(&mut home, ann, add()), Got::Done);
    assert_eq!(bots(&home), before, "a repeated command changes nothing");
    assert_eq!(
        change(&mut home, None, Change::AddBot("dice".into())),
        Got::Done
    );
    assert_eq!(bots(&home).bots, ["dice"]);
    let revoke = Change::RevokeWebhook(webhook(1).hash);
    assert_eq!(change(&mut home, None, revoke), Got::Done);
    assert_eq!(
        change(&mut home, None, Change::RemoveBot("dice".into())),
        Got::Done
    );
    let after = bots(&home);
    assert_eq!((after.webhooks.len(), after.bots.len()), (0, 0));
    assert_eq!(after.change, 4);
    check_laws(&*home.store);
}

#[test]
fn webhooks_end_when_their_creator_is_no_longer_an_admin() {
    let (ann, bob) = (user(1), user(2));
    let decide = |home: &mut Home, by, kind, role: Role| {
        let append = Append {
            subject: bob.to_bytes(),
            body: RoleBody { role: role as u32 }.encode_to_vec().into(),
            ..home.fresh(by, kind)
        };
        assert_matches!(home.one(group(1), append), Got::Seq(_));
    };
    let rule = version::APPLY_15;
    for (apply_version, by, kind, role, remaining) in [
        (rule, ann, Kind::Ban, Role::None, 1),
        (rule, ann, Kind::Leave, Role::None, 1),
        (rule, bob, Kind::Leave, Role::None, 1),
        (rule, ann, Kind::Role, Role::Member, 1),
        (rule, ann, Kind::Role, Role::Owner, 2),
        (rule - 1, ann, Kind::Ban, Role::None, 2),
    ] {
        let mut home = home();
        home.raise(apply_version);
        home.join(group(1), bob);
        decide(&mut home, ann, Kind::Role, Role::Admin);
        for (number, creator) in [ann, bob].into_iter().enumerate() {
            let new = IncomingWebhook {
                by: creator.to_bytes(),
                ..webhook(number)
            };
            change(&mut home, Some(creator), Change::AddWebhook(new));
        }
        decide(&mut home, by, kind, role);
        let webhooks = bots(&home).webhooks;
        assert_eq!(webhooks.len(), remaining, "{kind:?} {role:?}");
        assert_eq!(webhooks[0].by, ann.to_bytes());
        check_laws(&*home.store);
    }
}

#[test]
fn a_group_has_a_limited_number_of_webhooks() {
    let mut home = home();
    let ann = Some(user(1));
    for number in 0..limits::GROUP_WEBHOOKS {
        let added = change(&mut home, ann, Change::AddWebhook(webhook(number)));
        assert_eq!(added, Got::Done);
    }
    let one_more = change(&mut home, ann, Change::AddWebhook(webhook(1_000)));
    assert_eq!(one_more, Got::No(Code::TooLarge));
    let nameless = IncomingWebhook {
        name: String::new(),
        ..webhook(1)
    };
    let nameless = change(&mut home, ann, Change::AddWebhook(nameless));
    assert_eq!(nameless, Got::No(Code::Invalid));
}

#[test]
fn a_bot_sends_notices_to_members_only() {
    let mut home = home();
    let mut tell = |to: u8, length: usize| {
        let tell = Tell {
            user: user(to).to_bytes(),
            id: Bytes::from_static(&[1; 16]),
            text: "x".repeat(length),
            bot: "dice".into(),
            ..Tell::default()
        };
        got(&home.quiet(Some(group(1)), command::Op::Tell(tell)))
    };
    let most = limits::NOTICE_MAX - "dice".len();
    assert_eq!(tell(1, most), Got::Done);
    assert_eq!(tell(1, most + 1), Got::No(Code::TooLarge));
    assert_eq!(tell(2, 1), Got::No(Code::TargetNotFound));
}

#[test]
fn the_refusal_of_a_bots_name_states_the_limit() {
    let most = limits::NICK_MAX;
    for length in [0, most + 1] {
        let add = Change::AddBot("x".repeat(length));
        let refusal = super::changed(BotsValue::default(), add, Unit::Bytes).unwrap_err();
        assert_eq!(
            refusal.detail,
            format!("a bot needs a name of up to {most} bytes")
        );
    }
}
