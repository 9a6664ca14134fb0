//! Names of users.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    CreateBody, CreateSelf, Kind, OutboxDelivery, PersonValue, SetDetails, SetPerson, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};

use crate::testing::{Got, Home, got, group, open_body, user};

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
    let own = user(1).self_group();
    home.quiet(Some(own), command::Op::Delivery(create));
    home
}

fn name(home: &mut Home, name: &str, ms: u64, by_token: bool) -> Got {
    let set = SetPerson {
        person: Some(PersonValue {
            hlc: Hlc::from_parts(ms, 0).as_u64(),
            name: name.into(),
            chosen: !by_token,
            ..PersonValue::default()
        }),
        by_token,
    };
    let own = user(1).self_group();
    got(&home.quiet(Some(own), command::Op::SetPerson(set)))
}

fn person(home: &Home) -> PersonValue {
    match home.row(user(1).self_group(), RowKey::Person) {
        Some(row::Value::Person(person)) => person,
        other => panic!("not a person: {other:?}"),
    }
}

fn named(home: &Home) -> String {
    person(home).name
}

fn details(home: &mut Home, ms: u64, status: Option<&str>, data: Option<&str>) -> Got {
    let set = SetDetails {
        hlc: Hlc::from_parts(ms, 0).as_u64(),
        picture: None,
        status: status.map(Into::into),
        data: data.map(Into::into),
        hides_receipts: None,
    };
    got(&home.quiet(Some(user(1).self_group()), command::Op::SetDetails(set)))
}

#[test]
fn the_latest_change_of_each_detail_wins_and_names_change_none() {
    let mut home = home();
    home.raise(version::APPLY_15);
    name(&mut home, "ann", 1, true);
    assert_eq!(details(&mut home, 5, Some("away"), None), Got::Done);
    let earlier_row = person(&home);
    // These two were on their way for longer.
    assert_eq!(details(&mut home, 4, Some("here"), Some("{}")), Got::Done);
    assert!(
        person(&home).hlc > earlier_row.hlc,
        "copies take the change"
    );
    name(&mut home, "Ann B.", 2, false);
    let now = person(&home);
    assert_eq!([now.name, now.status, now.data], ["Ann B.", "away", "{}"]);

    let long = "x".repeat(limits::ROW_DATA_MAX + 1);
    assert_eq!(
        details(&mut home, 6, Some(&long), None),
        Got::No(Code::TooLarge)
    );
    assert_eq!(
        details(&mut home, 6, None, Some(&long)),
        Got::No(Code::TooLarge)
    );
}

#[test]
fn during_an_upgrade_no_command_stores_details() {
    let mut home = home();
    assert_eq!(
        details(&mut home, 1, Some("away"), None),
        Got::No(Code::UnknownRequest)
    );
    let set = SetPerson {
        person: Some(PersonValue {
            hlc: 1,
            status: "away".into(),
            ..PersonValue::default()
        }),
        by_token: false,
    };
    home.quiet(Some(user(1).self_group()), command::Op::SetPerson(set));
    assert_eq!(person(&home).status, "");
}

#[test]
fn a_chosen_name_wins_over_that_of_a_token() {
    let mut home = home();
    assert_eq!(name(&mut home, "ann", 1, true), Got::Done);
    assert_eq!(named(&home), "ann");
    assert_eq!(name(&mut home, "Ann B.", 2, false), Got::Done);
    assert_eq!(name(&mut home, "ann", 3, true), Got::Done);
    assert_eq!(named(&home), "Ann B.");
    assert_eq!(name(&mut home, "old", 1, false), Got::Done);
    assert_eq!(named(&home), "Ann B.");
    let long = "x".repeat(limits::NICK_MAX + 1);
    assert_eq!(name(&mut home, &long, 4, false), Got::No(Code::TooLarge));
}

#[test]
fn names_count_characters_from_their_apply_version_on() {
    let mut home = home();
    let tamil = "த".repeat(limits::NICK_MAX);
    let body = || CreateBody {
        nick: tamil.clone(),
        name: "த".repeat(limits::NAME_MAX),
        ..open_body()
    };
    assert_eq!(name(&mut home, &tamil, 1, false), Got::No(Code::TooLarge));
    let refused = home.create(group(1), user(1), body());
    assert_eq!(refused, Got::No(Code::TooLarge));
    home.raise(version::APPLY_15);
    assert_eq!(name(&mut home, &tamil, 2, false), Got::Done);
    assert_eq!(home.create(group(1), user(1), body()), Got::Seq(1));
    let longer = format!("{tamil}x");
    assert_eq!(name(&mut home, &longer, 3, false), Got::No(Code::TooLarge));
}

#[test]
fn only_self_groups_have_a_person() {
    let mut home = home();
    home.open_group(group(1), user(1), &[]);
    let set = SetPerson {
        person: Some(PersonValue::default()),
        by_token: false,
    };
    let outcome = home.quiet(Some(group(1)), command::Op::SetPerson(set));
    assert_eq!(got(&outcome), Got::No(Code::NotFound));
}

#[test]
fn entries_have_the_name_of_a_sender_without_a_nick() {
    let mut home = home();
    let nameless = CreateBody {
        nick: String::new(),
        ..open_body()
    };
    home.create(group(1), user(1), nameless);
    let mut append = home.fresh(user(1), Kind::Message);
    append.sender_name = "Ann B.".into();
    home.one(group(1), append);
    let last = home.head(group(1)).seq;
    let entry = log::read_entry(&*home.store, &group(1), last);
    let header = entry.expect("reads").expect("is there").decode_header();
    assert_eq!(header.expect("a header").nick, "Ann B.");
}
