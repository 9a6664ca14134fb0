//! Disabled users.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    CreateSelf, OutboxDelivery, PersonValue, SetAccess, SetPerson, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};

use crate::testing::{Got, Home, got, group, user};

/// A home with the self group of user 1.
fn home(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    let create = OutboxDelivery {
        source_shard: 9,
        number: 1,
        effect: Some(Effect::CreateSelf(CreateSelf {
            user: user(1).to_bytes(),
        })),
    };
    let own = user(1).self_group();
    home.quiet(Some(own), command::Op::Delivery(create));
    home
}

fn set(home: &mut Home, disabled: Option<bool>, end_sessions: bool) -> Got {
    let set = SetAccess {
        disabled,
        end_sessions,
        ..SetAccess::default()
    };
    let own = user(1).self_group();
    got(&home.quiet(Some(own), command::Op::SetAccess(set)))
}

fn person(home: &Home) -> PersonValue {
    match home.row(user(1).self_group(), RowKey::Person) {
        Some(row::Value::Person(person)) => person,
        other => panic!("not a person: {other:?}"),
    }
}

#[test]
fn a_new_name_does_not_enable_a_disabled_user() {
    let mut home = home(version::APPLY_14);
    assert_eq!(set(&mut home, Some(true), true), Got::Done);
    let before = person(&home);
    assert!(before.disabled && before.signed_out_ms > 0);
    let named = SetPerson {
        person: Some(PersonValue {
            hlc: Hlc::from_u64(before.hlc).next().as_u64(),
            name: "ann".into(),
            ..PersonValue::default()
        }),
        by_token: false,
    };
    let own = user(1).self_group();
    home.quiet(Some(own), command::Op::SetPerson(named));
    let after = person(&home);
    assert_eq!(after.name, "ann");
    assert_eq!(
        (after.disabled, after.signed_out_ms),
        (true, before.signed_out_ms)
    );
    assert_eq!(set(&mut home, Some(false), false), Got::Done);
    let enabled = person(&home);
    assert!(!enabled.disabled && enabled.hlc > after.hlc);
    assert_eq!(enabled.signed_out_ms, before.signed_out_ms);
}

#[test]
fn the_first_sub_stays_and_does_not_win_over_a_name() {
    for (apply_version, stored) in [(version::APPLY_15, "ann"), (version::APPLY_15 - 1, "")] {
        let (mut home, own) = (home(apply_version), Some(user(1).self_group()));
        let with_sub = |sub: &str| {
            command::Op::SetAccess(SetAccess {
                sub: sub.into(),
                ..SetAccess::default()
            })
        };
        assert_eq!(got(&home.quiet(own, with_sub("ann"))), Got::Done);
        let stamped_earlier = SetPerson {
            person: Some(PersonValue {
                hlc: Hlc::from_parts(1, 0).as_u64(),
                name: "Ann".into(),
                sub: "bob".into(),
                ..PersonValue::default()
            }),
            by_token: false,
        };
        home.quiet(own, command::Op::SetPerson(stamped_earlier));
        home.quiet(own, with_sub("cid"));
        let person = person(&home);
        assert_eq!((&*person.name, &*person.sub), ("Ann", stored));
    }
}

#[test]
fn only_existing_users_can_be_disabled() {
    let mut home = home(version::APPLY_14);
    home.open_group(group(1), user(1), &[]);
    for other in [group(1), user(2).self_group()] {
        let set = command::Op::SetAccess(SetAccess::default());
        assert_eq!(
            got(&home.quiet(Some(other), set)),
            Got::No(Code::NotFound),
            "{other}"
        );
    }
}

#[test]
fn older_versions_refuse_the_command() {
    let mut home = home(version::APPLY_12);
    let refused = Got::No(Code::UnknownRequest);
    assert_eq!(set(&mut home, Some(true), false), refused);
}

#[test]
fn only_disabling_and_enabling_end_what_a_user_holds() {
    let mut older = home(version::APPLY_16 - 1);
    set(&mut older, Some(true), false);
    assert_eq!(person(&older).disabled_ms, 0);

    let mut home = home(version::APPLY_16);
    let mut ends = |disabled, end_sessions| {
        home.ms += 1_000;
        set(&mut home, disabled, end_sessions);
        person(&home).disabled_ms >= home.ms
    };
    assert!(!ends(None, true));
    assert!(!ends(Some(false), false));
    assert!(ends(Some(true), false));
    assert!(ends(Some(false), false));
    assert!(!ends(Some(false), false));
}

#[test]
fn only_a_change_after_a_loss_creates_the_self_group() {
    for (apply_version, after_loss, creates) in [
        (version::APPLY_17, true, true),
        (version::APPLY_17, false, false),
        (version::APPLY_16, true, false),
    ] {
        let mut home = Home::at(apply_version);
        let disable = command::Op::SetAccess(SetAccess {
            disabled: Some(true),
            after_loss,
            ..SetAccess::default()
        });
        let outcome = got(&home.quiet(Some(user(1).self_group()), disable));
        assert_eq!(outcome == Got::Done, creates);
        assert!(!creates || person(&home).disabled_ms > 0);
    }
}
