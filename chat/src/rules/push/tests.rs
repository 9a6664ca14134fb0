//! Devices that receive push notifications.

use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{
    ChangePush, ClaimPushToken, CreateSelf, Creator, OutboxDelivery, PushDevice, PushTarget,
    PushValue, SetAccess, command, outcome, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use crate::testing::{Got, Home, check_laws, got, user};

/// A home with the self group of user 1.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_14);
    let create = OutboxDelivery {
        source_shard: 9,
        number: 1,
        effect: Some(Effect::CreateSelf(CreateSelf {
            user: user(1).to_bytes(),
        })),
    };
    home.quiet(Some(user(1).self_group()), command::Op::Delivery(create));
    home
}

fn target(token: &str) -> Option<PushTarget> {
    Some(PushTarget {
        service: Some(Service::Apns(token.into())),
        ..PushTarget::default()
    })
}

fn change(home: &mut Home, device: u64, target: Option<PushTarget>, ended: bool) -> Got {
    let change = ChangePush {
        device,
        target,
        ended,
        claimed: true,
        ..ChangePush::default()
    };
    let own = user(1).self_group();
    got(&home.quiet(Some(own), command::Op::ChangePush(change)))
}

fn value(home: &Home) -> PushValue {
    match home.row(user(1).self_group(), RowKey::Push) {
        None => PushValue::default(),
        Some(row::Value::Push(value)) => value,
        other => panic!("not a push row: {other:?}"),
    }
}

fn devices(home: &Home) -> Vec<u64> {
    value(home).devices.iter().map(|one| one.device).collect()
}

#[test]
fn a_device_has_one_target_and_a_target_one_device() {
    let mut home = home();
    assert_eq!(change(&mut home, 1, target("a"), false), Got::Done);
    assert_eq!(change(&mut home, 2, target("b"), false), Got::Done);
    let before = value(&home);
    assert_eq!(change(&mut home, 1, target("a"), false), Got::Done);
    assert_eq!(value(&home), before, "a repetition writes nothing");
    assert_eq!(change(&mut home, 1, target("c"), false), Got::Done);
    assert_eq!(devices(&home), [2, 1]);
    assert!(value(&home).changed > before.changed);
    // The same phone after it was set up again.
    assert_eq!(change(&mut home, 3, target("c"), false), Got::Done);
    assert_eq!(devices(&home), [2, 3]);
    // The service refused the former target of device 3 late.
    assert_eq!(change(&mut home, 3, target("a"), true), Got::Done);
    assert_eq!(devices(&home), [2, 3]);
    assert_eq!(change(&mut home, 3, target("c"), true), Got::Done);
    assert_eq!(change(&mut home, 2, None, false), Got::Done);
    assert_eq!(devices(&home), []);
    check_laws(&*home.store);
}

#[test]
fn the_oldest_device_makes_room() {
    let mut home = home();
    for device in 0..=limits::PUSH_DEVICES as u64 {
        let token = device.to_string();
        assert_eq!(change(&mut home, device, target(&token), false), Got::Done);
    }
    let held = devices(&home);
    assert_eq!((held.len(), held[0]), (limits::PUSH_DEVICES, 1));
    let long = "a".repeat(limits::PUSH_TARGET_MAX);
    let refused = change(&mut home, 1, target(&long), false);
    assert_eq!(refused, Got::No(Code::TooLarge));
}

#[test]
fn older_replicas_refuse_it() {
    let mut home = Home::at(version::APPLY_12);
    let refused = change(&mut home, 1, target("a"), false);
    assert_eq!(refused, Got::No(Code::UnknownRequest));
}

#[test]
fn a_key_is_stored_only_when_all_replicas_keep_it() {
    let mut home = home();
    let with_key = |key: u8| PushTarget {
        key: vec![key; limits::PUSH_KEY_BYTES].into(),
        ..target("a").expect("a target")
    };
    let register = |home: &mut Home, key: u8| {
        let change = command::Op::ChangePushWithKey(ChangePush {
            device: 1,
            target: Some(with_key(key)),
            ..ChangePush::default()
        });
        got(&home.quiet(Some(user(1).self_group()), change))
    };
    assert_eq!(register(&mut home, 1), Got::No(Code::UnknownRequest));
    assert_eq!(devices(&home), []);
    home.raise(version::APPLY_15);
    assert_eq!(register(&mut home, 1), Got::Done);
    assert_eq!(register(&mut home, 2), Got::Done);
    assert_eq!(devices(&home), [1]);
    assert_eq!(value(&home).devices[0].target, Some(with_key(2)));
    assert!(format!("{:?}", value(&home)).contains("PushTarget(hidden)"));
    check_laws(&*home.store);
}

#[test]
fn a_token_for_calls_belongs_to_one_device_and_ends_alone() {
    let mut home = home();
    let with_call = |token: &str, call: &str| PushTarget {
        call: call.into(),
        ..target(token).expect("a target")
    };
    let change_call = |home: &mut Home, device: u64, target: PushTarget, ended: bool| {
        let change = command::Op::ChangePushWithCall(ChangePush {
            device,
            target: Some(target),
            ended,
            ..ChangePush::default()
        });
        got(&home.quiet(Some(user(1).self_group()), change))
    };
    let calls = |home: &Home| -> Vec<String> {
        let devices = value(home).devices.into_iter();
        devices.filter_map(|held| Some(held.target?.call)).collect()
    };
    home.raise(version::APPLY_15);
    let early = change_call(&mut home, 1, with_call("a", "c1"), false);
    assert_eq!(early, Got::No(Code::UnknownRequest));
    change(&mut home, 1, Some(with_call("a", "c1")), false);
    assert_eq!(calls(&home), [""], "as on an older replica");

    home.raise(version::APPLY_16);
    change_call(&mut home, 1, with_call("a", "c1"), false);
    assert_eq!(calls(&home), ["c1"]);
    change_call(&mut home, 2, with_call("b", "C1"), false);
    assert_eq!(calls(&home), ["", "C1"]);
    change_call(&mut home, 2, with_call("b", "c2"), false);
    change_call(&mut home, 2, with_call("b", "c1"), true);
    assert_eq!(calls(&home), ["", "c2"], "a late refusal of the old token");
    change_call(&mut home, 2, with_call("b", "c2"), true);
    assert_eq!(value(&home).devices[1].target, target("b"));

    change_call(&mut home, 2, with_call("b", "c3"), false);
    change(&mut home, 2, target("b"), false);
    assert_eq!(calls(&home), ["", ""], "a target replaces both tokens");
    change_call(&mut home, 2, with_call("b", "c3"), false);
    change(&mut home, 2, Some(with_call("b", "c2")), true);
    assert_eq!(devices(&home), [1], "it ends with the ordinary token");
    check_laws(&*home.store);
}

#[test]
fn the_end_of_all_sessions_removes_the_devices() {
    let mut home = home();
    let set_access = |home: &mut Home, end_sessions: bool| {
        let set = command::Op::SetAccess(SetAccess {
            disabled: Some(!end_sessions),
            end_sessions,
            ..SetAccess::default()
        });
        assert_eq!(got(&home.quiet(Some(user(1).self_group()), set)), Got::Done);
    };
    change(&mut home, 1, target("a"), false);
    change(&mut home, 2, target("b"), false);
    set_access(&mut home, true);
    assert_eq!(devices(&home), [1, 2], "as on older replicas");
    home.raise(version::APPLY_15);
    set_access(&mut home, false);
    assert_eq!(devices(&home), [1, 2], "a disabled user may come back");
    set_access(&mut home, true);
    assert_eq!(devices(&home), []);
    change(&mut home, 1, target("a"), false);
    assert_eq!(devices(&home), [1], "after a new sign-in");
    home.raise(version::APPLY_16);
    set_access(&mut home, false);
    assert_eq!(devices(&home), [], "a stolen phone must not come back");
    check_laws(&*home.store);
}

fn claim(token_hash: &str, user: UserId, former: Option<UserId>) -> command::Op {
    command::Op::ClaimPushToken(ClaimPushToken {
        token_hash: token_hash.into(),
        user: user.to_bytes(),
        former: former.map(|former| former.to_bytes()).unwrap_or_default(),
    })
}

#[test]
fn a_token_changes_its_owner_only_if_the_claim_names_the_former_one() {
    let mut home = home();
    let early = home.quiet(None, claim("a", user(1), None));
    assert_eq!(got(&early), Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_15);
    for (token, claimant, former, owner) in [
        ("a", 1, None, 1),
        ("a", 1, None, 1),
        ("b", 2, None, 2),
        ("a", 2, None, 1),
        ("a", 2, Some(3), 1),
        ("a", 2, Some(1), 2),
        ("a", 3, Some(1), 2),
    ] {
        let answer = home.quiet(None, claim(token, user(claimant), former.map(user)));
        let Some(outcome::Result::Resolved(resolved)) = answer.result else {
            panic!("{answer:?}");
        };
        assert_eq!(resolved.user, user(owner).to_bytes());
    }
}

#[test]
fn a_device_is_claimed_when_it_registers_after_the_upgrade() {
    let mut home = home();
    change(&mut home, 1, target("a"), false);
    assert!(!value(&home).devices[0].claimed, "as on older replicas");
    home.raise(version::APPLY_15);
    change(&mut home, 1, target("a"), false);
    assert!(value(&home).devices[0].claimed);
}

#[test]
fn a_wait_is_stored_until_it_ends_or_no_device_is_left() {
    let mut home = home();
    let wait = |home: &mut Home, since_ms: u64| {
        let op = command::Op::ChangePush(ChangePush {
            target: Some(PushTarget::default()),
            ended: true,
            waiting_since_ms: Some(since_ms),
            ..ChangePush::default()
        });
        let own = Some(user(1).self_group());
        assert_eq!(got(&home.quiet(own, op)), Got::Done);
        (value(home).waiting_since_ms, devices(home))
    };
    assert_eq!(change(&mut home, 0, target("a"), false), Got::Done);
    assert_eq!(wait(&mut home, 7), (0, vec![0]), "an older shard");
    home.raise(version::APPLY);
    for since_ms in [7, 0, 5] {
        assert_eq!(wait(&mut home, since_ms), (since_ms, vec![0]));
    }
    assert_eq!(change(&mut home, 0, target("b"), false), Got::Done);
    assert_eq!(value(&home).waiting_since_ms, 5);
    assert_eq!(change(&mut home, 0, None, false), Got::Done);
    assert_eq!(wait(&mut home, 7), (0, Vec::new()));
}

#[test]
fn a_device_has_the_creator_of_the_token_that_registered_it_last() {
    let mut home = home();
    let register = |home: &mut Home, creator: Option<Box<Creator>>| {
        let change = command::Op::ChangePush(ChangePush {
            device: 1,
            target: target("a"),
            creator,
            ..ChangePush::default()
        });
        let own = Some(user(1).self_group());
        assert_eq!(got(&home.quiet(own, change)), Got::Done);
        value(home).devices.remove(0).creator
    };
    let owner = Some(Box::new(Creator {
        user: user(2).to_bytes(),
        ..Creator::default()
    }));
    assert_eq!(register(&mut home, owner.clone()), None, "an older shard");
    home.raise(version::APPLY);
    assert_eq!(register(&mut home, owner.clone()), owner);
    assert_eq!(register(&mut home, None), None);
}

#[test]
fn only_a_device_with_neither_session_nor_creator_gets_a_creator_afterwards() {
    let creator = |at_ms| {
        Some(Box::new(Creator {
            at_ms,
            ..Creator::default()
        }))
    };
    let device = |session, creator| PushDevice {
        session,
        creator,
        ..PushDevice::default()
    };
    let change = ChangePush {
        creator: creator(1),
        ..ChangePush::default()
    };
    let before = [device(0, None), device(7, None), device(0, creator(2))];
    let after = [
        device(0, creator(1)),
        device(7, None),
        device(0, creator(2)),
    ];
    assert_eq!(super::with_creator(&before, &change), after);
}
