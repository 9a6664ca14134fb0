use folkmoot_wire::entry::files::{day_of, days_since};
use folkmoot_wire::limits::reports::DAY_MS;
use folkmoot_wire::proto::{Append, Attachment, Content, Kind, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{NodeId, ObjectId, version};
use prost::Message;

use crate::testing::{Got, Home, check_laws, group, user};

fn file(number: u8) -> ObjectId {
    ObjectId::new(NodeId(1), [number; 16])
}

fn new_home(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), user(1), &[]);
    home
}

/// Sends a photo, whose preview has the next number.
fn send(home: &mut Home, number: u8) -> Got {
    let content = Content {
        attachments: vec![Attachment {
            object: file(number).to_bytes(),
            thumbnail: file(number + 1).to_bytes(),
            name: "beach.jpg".into(),
            ..Attachment::default()
        }],
        ..Content::default()
    };
    let append = Append {
        body: content.encode_to_vec().into(),
        ..home.fresh(user(1), Kind::Message)
    };
    home.one(group(1), append)
}

/// What a reader finds about a file that was uploaded at `made_ms`.
fn noted(home: &Home, number: u8, made_ms: u64) -> Vec<u64> {
    let rows = days_since(made_ms, home.ms)
        .filter_map(|day| home.row(group(1), RowKey::SentFile(day, file(number))));
    let seq = |value| match value {
        row::Value::SentFile(sent) => sent.seq,
        other => panic!("{other:?}"),
    };
    rows.map(seq).collect()
}

#[test]
fn the_row_of_a_file_outlasts_the_recall_for_a_day() {
    let mut home = new_home(version::APPLY_16);
    home.ms = (day_of(home.ms) + 2) * DAY_MS - 60_000;
    let made_ms = home.ms;
    assert_eq!(send(&mut home, 1), Got::Seq(2));
    assert_eq!(home.on(group(1), Kind::Recall, user(1), 2), Got::Seq(3));

    home.ms += DAY_MS + 120_000;
    assert_eq!(send(&mut home, 3), Got::Seq(4));
    assert_eq!(noted(&home, 1, made_ms), [2]);
    assert_eq!(noted(&home, 2, made_ms), [2]);
    assert!(noted(&home, 9, made_ms).is_empty());

    home.ms += DAY_MS / 2;
    assert_eq!(send(&mut home, 5), Got::Seq(5));
    assert!(noted(&home, 1, made_ms).is_empty() && noted(&home, 2, made_ms).is_empty());
    assert_eq!(noted(&home, 3, made_ms), [4]);
    check_laws(&*home.store);
}

#[test]
fn older_rules_write_no_row() {
    let mut home = new_home(version::APPLY_16 - 1);
    assert_eq!(send(&mut home, 1), Got::Seq(2));
    assert!(noted(&home, 1, home.ms).is_empty());
}
