//! The application's keys of groups, and hashed names.

use folkmoot_wire::limits::live::GROUP_KEY_MAX;
use folkmoot_wire::proto::{ClaimGroupKey, Command, Outcome, ResolveUser, command, outcome};
use folkmoot_wire::{Code, version};
use prost::Message;

use super::hash_name;
use crate::testing::{Got, Home, got, group, user};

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
            replaces: group(old).to_bytes(),
            ..ClaimGroupKey::default()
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

/// The two commands that name something, each with the id `number` for it.
fn naming(name: &str, number: u8) -> [command::Op; 2] {
    let resolve = ResolveUser {
        realm: "secret issuer".to_owned(),
        subject: name.to_owned(),
        candidate: user(number).to_bytes(),
        ..ResolveUser::default()
    };
    let claim = ClaimGroupKey {
        key: name.to_owned(),
        group: group(number).to_bytes(),
        ..ClaimGroupKey::default()
    };
    [
        command::Op::ResolveUser(resolve),
        command::Op::ClaimGroupKey(claim),
    ]
}

#[test]
fn a_hashed_name_is_the_same_entry_as_the_plain_one() {
    let ids = [user(1).to_bytes(), group(1).to_bytes()];
    let commands = naming("secret", 1).into_iter().zip(naming("secret", 2));
    for ((mut hashed, plain), id) in commands.zip(ids) {
        hash_name(&mut hashed).unwrap();
        let encoded = Command::for_shard(hashed.clone()).encode_to_vec();
        assert!(!String::from_utf8_lossy(&encoded).contains("secret"));
        let mut home = Home::at(version::APPLY_17);
        let early = home.quiet(None, hashed.clone());
        assert_eq!(got(&early), Got::No(Code::Unavailable));
        home.raise(version::APPLY_18);
        for (op, minted) in [(hashed, true), (plain, false)] {
            let Some(outcome::Result::Resolved(found)) = home.quiet(None, op).result else {
                panic!("the name is not resolved");
            };
            assert_eq!((&found.user, found.minted), (&id, minted));
        }
    }
}

#[test]
fn an_invalid_name_or_hash_is_refused() {
    for (length, code) in [(0, Code::Invalid), (1_000, Code::TooLarge)] {
        for mut op in naming(&"x".repeat(length), 1) {
            assert_eq!(hash_name(&mut op).unwrap_err().code, code);
        }
    }
    let mut home = Home::at(version::APPLY_18);
    // The first is too short, and the second has a slot that does not exist.
    for hashed_name in [vec![0; 17], vec![0xff; 18]] {
        let claim = ClaimGroupKey {
            hashed_name: hashed_name.into(),
            group: group(1).to_bytes(),
            ..ClaimGroupKey::default()
        };
        let answer = home.quiet(None, command::Op::ClaimGroupKey(claim));
        assert_eq!(got(&answer), Got::No(Code::Invalid));
    }
}
