//! The application's keys of groups.

use folkmoot_wire::limits::live::GROUP_KEY_MAX;
use folkmoot_wire::proto::{ClaimGroupKey, Outcome, command, outcome};
use folkmoot_wire::{Code, version};

use crate::testing::{Got, Home, got, group};

fn claim(home: &mut Home, key: &str, number: u8, is_ready: bool) -> Outcome {
    let claim = ClaimGroupKey {
        key: key.to_owned(),
        group: group(number).to_bytes(),
        is_ready,
        ..ClaimGroupKey::default()
    };
    home.quiet(None, command::Op::ClaimGroupKey(claim))
}

#[test]
fn a_key_keeps_its_first_group_and_only_that_makes_it_ready() {
    let mut home = Home::at(version::APPLY_17);
    for (key, asked, held) in [
        ("a", (1, false), (1, false)),
        ("a", (2, false), (1, false)),
        ("a", (2, true), (1, false)),
        ("b", (2, false), (2, false)),
        ("a", (1, true), (1, true)),
        ("a", (1, false), (1, true)),
        ("a", (3, false), (1, true)),
    ] {
        let answer = claim(&mut home, key, asked.0, asked.1);
        let Some(outcome::Result::Resolved(found)) = answer.result else {
            panic!("{answer:?}");
        };
        assert_eq!(
            (found.user, found.is_ready),
            (group(held.0).to_bytes(), held.1)
        );
    }
}

#[test]
fn a_key_needs_its_apply_version_and_its_form() {
    let mut home = Home::at(version::APPLY_17 - 1);
    assert_eq!(
        got(&claim(&mut home, "a", 1, false)),
        Got::No(Code::UnknownRequest)
    );
    home.raise(version::APPLY_17);
    for (length, answer) in [
        (0, Got::No(Code::Invalid)),
        (GROUP_KEY_MAX, Got::Done),
        (GROUP_KEY_MAX + 1, Got::No(Code::TooLarge)),
    ] {
        assert_eq!(
            got(&claim(&mut home, &"k".repeat(length), 1, false)),
            answer
        );
    }
}

#[test]
fn a_claim_takes_a_key_over_only_from_the_group_that_it_replaces() {
    let mut home = Home::at(version::APPLY_17);
    claim(&mut home, "a", 1, true);
    let replace = |home: &mut Home, old: u8, new: u8| {
        let claim = ClaimGroupKey {
            key: "a".to_owned(),
            group: group(new).to_bytes(),
            is_ready: false,
            replaces: group(old).to_bytes(),
        };
        match home.quiet(None, command::Op::ClaimGroupKey(claim)).result {
            Some(outcome::Result::Resolved(found)) => (found.user, found.is_ready),
            other => panic!("{other:?}"),
        }
    };
    assert_eq!(replace(&mut home, 1, 2), (group(1).to_bytes(), true));
    home.raise(version::APPLY_18);
    assert_eq!(replace(&mut home, 1, 2), (group(2).to_bytes(), false));
    claim(&mut home, "a", 2, true);
    // A competing claim, and a late copy of the winning one.
    assert_eq!(replace(&mut home, 1, 3), (group(2).to_bytes(), true));
    assert_eq!(replace(&mut home, 1, 2), (group(2).to_bytes(), true));
}
