use bytes::Bytes;
use folkmoot_wire::proto::{EntryHeader, Floor};
use folkmoot_wire::{RegionId, Slot};
use serde_json::{Value, json};

use super::*;
use crate::tests::log::{Log, group, text};

fn vectors(section: &str) -> Vec<Value> {
    let all = include_str!("../../../../web/test/incoming_vectors.json");
    let all: Value = serde_json::from_str(all).expect("JSON");
    all[section].as_array().expect("a list").clone()
}

fn user(number: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [number; 11])
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

fn log(letters: &str) -> Log {
    Log::new((1..).zip(letters.chars()).map(|(seq, letter)| {
        let kind = match letter {
            'a' => Kind::Action,
            'j' => Kind::Join,
            'e' => Kind::Edit,
            _ => Kind::Message,
        };
        let header = EntryHeader {
            kind: kind as i32,
            hlc: seq * 10,
            sender: user(if letter == 'o' { 1 } else { 2 }).to_bytes(),
            said_ms: u64::from(letter == 'i'),
            ..EntryHeader::default()
        };
        (header, text("tea"), letter == 'x')
    }))
}

fn position(log: &Log, value: &Value) -> Position {
    let seq = number(&value["seq"]);
    let chain = |name| {
        if name == "same" {
            log.chain(seq)
        } else {
            [9; 32]
        }
    };
    Position {
        seq,
        chain: value["chain"].as_str().map(chain),
        hlc: number(&value["hlc"]),
    }
}

fn page(log: &Log, after: u64, floor: u64) -> LogSlice {
    let (from, seq) = (after.max(floor) + 1, log.0.len() as u64);
    let mut page = if from <= seq {
        log.page(from, seq)
    } else {
        LogSlice::default()
    };
    page.gone = after < floor;
    page.head = Some(Head {
        seq,
        chain: Bytes::copy_from_slice(&log.chain(seq)),
        floor: Some(Floor {
            seq: floor,
            ..Floor::default()
        }),
        ..Head::default()
    });
    page
}

#[test]
fn turns_are_as_the_vectors_say() {
    for case in vectors("turns") {
        let log = log(case["log"].as_str().expect("a log"));
        let reader = Reader {
            group: group(),
            user: user(1),
            start: match case["start"].as_str() {
                Some("history") => IncomingStart::History,
                _ => IncomingStart::Joined,
            },
            joined: case["joined"].as_u64(),
        };
        let from = position(&log, &case["position"]).at_least(reader.lowest_seq());
        let page = page(&log, from.seq, number(&case["floor"]));
        let turn = reader.turn(from, &page).expect("a valid page");
        let seqs: Vec<u64> = turn.messages.iter().map(Entry::seq).collect();
        let gap = turn.gap.map(|gap| format!("{gap:?}").to_lowercase());
        assert_eq!(
            json!([seqs, gap]),
            json!([case["messages"], case["gap"]]),
            "{}",
            case["name"]
        );
        assert_eq!(turn.end, position(&log, &case["end"]), "{}", case["name"]);
    }
}

#[test]
fn the_ids_of_answers_are_as_the_vectors_say() {
    for case in vectors("answers") {
        let text = |name: &str| case[name].as_str().expect("a text");
        let hex = |name| u128::from_str_radix(text(name), 16).expect("hexadecimal");
        let asked = Hlc::from_u64(hex("hlc") as u64);
        let id = answer_id(asked, &hex("question").to_be_bytes()[4..], text("key"));
        assert_eq!(id.to_bytes()[..], hex("id").to_be_bytes());
    }
}

#[test]
fn positions_are_read_as_they_were_written_also_by_earlier_releases() {
    for chain in [None, Some([7; 32])] {
        let position = Position {
            seq: 5,
            chain,
            hlc: 6,
        };
        let bytes = position.to_bytes();
        assert_eq!(Position::from_bytes(&bytes), Some(position));
        let released = Position::from_bytes(&bytes[..bytes.len() - 8]);
        assert_eq!(released, Some(Position { hlc: 0, ..position }));
        assert_eq!(Position::from_bytes(&bytes[1..]), None);
    }
    assert_eq!(Position::from_bytes(&[]), None);
}
