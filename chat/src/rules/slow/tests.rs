//! Slow mode: who has to wait, and for how long.

use std::assert_matches;

use folkmoot_wire::proto::{Append, Kind, Role, RoleBody, SlowBody, outcome};
use folkmoot_wire::{Code, limits, version};
use prost::Message;

use crate::testing::{Got, Home, check_laws, command, group, user};

const EVERY_MS: u64 = 5_000;

/// User 1 is the owner, 2 and 3 are members.
fn talkers() -> Home {
    let mut home = Home::new();
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home
}

fn slow(home: &mut Home, by: u8, interval_ms: u64) -> Got {
    let append = Append {
        body: SlowBody {
            interval_ms,
            reason: String::new(),
        }
        .encode_to_vec()
        .into(),
        ..home.fresh(user(by), Kind::Slow)
    };
    home.one(group(1), append)
}

/// The home receives a message that `who` sent at `ms`.
fn said_at(home: &mut Home, who: u8, ms: u64) -> Got {
    let now = std::mem::replace(&mut home.ms, ms);
    let append = home.fresh(user(who), Kind::Message);
    home.ms = now;
    home.one(group(1), append)
}

#[test]
fn slow_mode_allows_one_message_per_interval() {
    let mut home = talkers();
    assert_eq!(slow(&mut home, 2, EVERY_MS), Got::No(Code::Forbidden));
    assert_matches!(slow(&mut home, 1, EVERY_MS), Got::Seq(_));
    assert_eq!(slow(&mut home, 1, EVERY_MS), Got::Done, "it is so already");
    assert_eq!(home.group_value(group(1)).slow_ms, EVERY_MS);

    let first = home.ms;
    assert_matches!(home.say(group(1), user(2)), Got::Seq(_));
    let early = home.fresh(user(2), Kind::Message);
    let told = home.run(vec![command(group(1), early.clone())]).remove(0);
    let Some(outcome::Result::Rejected(told)) = told.result else {
        panic!("{told:?}")
    };
    assert_eq!(told.code, Code::SlowMode as u32);
    assert_eq!(told.retry_after_ms, EVERY_MS - 10);
    assert_matches!(home.say(group(1), user(3)), Got::Seq(_), "others");

    home.ms = first + EVERY_MS;
    assert_eq!(home.one(group(1), early), Got::No(Code::SlowMode), "final");
    assert_matches!(said_at(&mut home, 2, first + EVERY_MS), Got::Seq(_));

    assert_matches!(slow(&mut home, 1, 0), Got::Seq(_));
    assert_matches!(home.say(group(1), user(2)), Got::Seq(_));
    check_laws(&*home.store);
}

#[test]
fn a_row_has_the_seq_of_its_last_other_change() {
    let mut home = talkers();
    slow(&mut home, 1, 1);
    let rows = |home: &Home| {
        let authority = home.member(group(1), user(2)).authority.unwrap();
        (authority.seq, authority.changed_seq)
    };
    let (joined, none) = rows(&home);
    assert_eq!(none, 0);
    for _ in 0..2 {
        let Got::Seq(said) = home.say(group(1), user(2)) else {
            panic!("it is slow enough")
        };
        assert_eq!(rows(&home), (said, joined));
    }
    let role = RoleBody {
        role: Role::ReadOnly as u32,
    };
    let Got::Seq(changed) = home.act(group(1), Kind::Role, user(1), user(2), &role) else {
        panic!("an owner may")
    };
    assert_eq!(rows(&home), (changed, 0));
}

#[test]
fn admins_and_edits_are_exempt_from_slow_mode() {
    let mut home = talkers();
    let admin = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(3), &admin);
    slow(&mut home, 1, EVERY_MS);
    for who in [1, 3, 1, 3] {
        assert_matches!(home.say(group(1), user(who)), Got::Seq(_));
    }
    let Got::Seq(said) = home.say(group(1), user(2)) else {
        panic!("the first one passes")
    };
    for kind in [Kind::Edit, Kind::Recall] {
        assert_matches!(home.on(group(1), kind, user(2), said), Got::Seq(_));
    }
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::SlowMode));
}

#[test]
fn joining_again_does_not_reset_slow_mode() {
    let mut home = talkers();
    slow(&mut home, 1, EVERY_MS);
    assert_matches!(home.say(group(1), user(2)), Got::Seq(_));
    let leave = home.fresh(user(2), Kind::Leave);
    assert_matches!(home.one(group(1), leave), Got::Seq(_));
    let collect = home.collectable(group(1));
    home.run(vec![collect]);
    assert_matches!(home.join(group(1), user(2)), Got::Seq(_));
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::SlowMode));
}

#[test]
fn messages_from_an_outage_count_by_the_time_of_sending() {
    let mut home = talkers();
    slow(&mut home, 1, EVERY_MS);
    let cut = home.ms;
    home.ms += 10 * EVERY_MS;
    assert_matches!(home.say(group(1), user(2)), Got::Seq(_), "elsewhere");
    for n in 0..3 {
        let said = said_at(&mut home, 2, cut + n * EVERY_MS);
        assert_matches!(said, Got::Seq(_), "{n}: {said:?}");
    }
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::SlowMode));
}

#[test]
fn the_interval_is_limited() {
    let mut home = talkers();
    let most = limits::SLOW_MAX.as_millis() as u64;
    assert_eq!(slow(&mut home, 1, most + 1), Got::No(Code::Invalid));
    assert_matches!(slow(&mut home, 1, most), Got::Seq(_));
}

/// Older voters commit these entries, so newer ones must do the same.
#[test]
fn a_malformed_new_field_does_not_change_the_outcome_beside_older_voters() {
    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[]);
    let number_as_reason: &[u8] = &[0x08, 0x64, 0xd0, 0x0a, 0x01];
    let bytes_as_period: &[u8] = &[0x12, 0x06, 0x0a, 0x01, b'a', 0xf2, 0x06, 0x00];
    for (kind, body) in [
        (Kind::Slow, number_as_reason),
        (Kind::Profile, bytes_as_period),
    ] {
        let append = Append {
            body: body.into(),
            ..home.fresh(user(1), kind)
        };
        assert_matches!(home.one(group(1), append), Got::Seq(_), "{kind:?}");
    }
    let value = home.group_value(group(1));
    assert_eq!((value.slow_ms, value.name.as_str()), (100, "a"));
}
