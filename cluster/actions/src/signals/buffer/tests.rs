use bytes::Bytes;
use folkmoot_wire::limits::live::{
    MERGED_BYTES, MERGED_COUNTS, SIGNAL_NAME_MAX, SIGNAL_VALUE_MAX, STREAM_TEXT_MAX,
};
use folkmoot_wire::proto::{SignalValue, Signals};
use folkmoot_wire::{GroupId, limits};
use prost::Message;

use super::super::tests::{count, group, piece};
use super::Buffer;

fn value(sender: &'static str, name: &str, value: &str) -> Signals {
    let value = SignalValue {
        sender: Bytes::from(sender),
        name: name.into(),
        value: value.into(),
    };
    Signals {
        values: vec![value],
        ..Signals::default()
    }
}

fn merged(all: impl IntoIterator<Item = Signals>) -> Signals {
    let mut buffer = Buffer::default();
    for signals in all {
        buffer.add(group(0), signals);
    }
    let merged = buffer.take().remove(&group(0)).unwrap();
    assert!(buffer.is_empty());
    merged
}

/// Revision, offset and text of what remains of such pieces.
fn joined(pieces: &[(u64, u32, &str)]) -> (u64, u32, String) {
    let pieces = pieces.iter();
    let pieces = pieces.map(|&(revision, offset, text)| piece(7, revision, offset, text));
    let mut pieces = merged(pieces).pieces;
    assert_eq!(pieces.len(), 1);
    let piece = pieces.remove(0);
    (piece.revision, piece.offset, piece.text)
}

#[test]
fn counts_add_up_by_name_and_the_latest_value_of_a_sender_and_name_stays() {
    let all = merged([
        count("heart", 2),
        value("ann", "mood", "sad"),
        count("clap", u64::MAX),
        value("bob", "mood", "calm"),
        count("heart", 3),
        value("ann", "mood", "glad"),
        value("ann", "page", "4"),
        count("clap", 1),
    ]);
    let counts = all.counts.iter().map(|one| (one.name.as_str(), one.count));
    assert_eq!(Vec::from_iter(counts), [("clap", u64::MAX), ("heart", 5)]);
    let values = all.values.iter().map(|one| one.value.as_str());
    assert_eq!(Vec::from_iter(values), ["glad", "4", "calm"]);
}

#[test]
fn pieces_join_in_any_order_and_also_if_they_overlap() {
    let whole = (1, 0, "tea 🍵 time".to_owned());
    let [first, second, third] = [(1, 0, "tea "), (1, 4, "🍵"), (1, 8, " time")];
    assert_eq!(joined(&[first, second, third]), whole);
    assert_eq!(joined(&[third, second, first]), whole);
    assert_eq!(joined(&[(1, 0, "tea 🍵"), first, (1, 4, "🍵 time")]), whole);
    assert_eq!(joined(&[first, third]), (1, 8, " time".to_owned()));
    assert_eq!(
        joined(&[first, (2, 0, "no"), second]),
        (2, 0, "no".to_owned())
    );
    // The end of the known text is inside a character of this piece.
    assert_eq!(joined(&[first, (1, 3, "🍵")]), (1, 0, "tea ".to_owned()));
}

#[test]
fn the_signals_of_a_group_fit_into_a_frame_and_known_names_still_count() {
    let (long_value, long_text) = ("v".repeat(SIGNAL_VALUE_MAX), "t".repeat(STREAM_TEXT_MAX));
    let flood = (0..200).flat_map(|number: u64| {
        let name = format!("{number:x>SIGNAL_NAME_MAX$}");
        [
            count("heart", 1),
            count(&name, 1),
            value("ann", &name, &long_value),
            piece(number, 1, 0, &long_text),
        ]
    });
    let all = merged(flood);
    assert!(all.encoded_len() < limits::CLIENT_FRAME_MAX);
    assert_eq!(all.counts.len(), MERGED_COUNTS);
    assert_eq!(all.counts[0], count("heart", 200).counts[0]);
    assert!(!all.values.is_empty() && !all.pieces.is_empty());
}

#[test]
fn the_signals_of_all_groups_fit_into_a_frame_between_nodes() {
    let (mut buffer, text) = (Buffer::default(), "t".repeat(STREAM_TEXT_MAX));
    let groups: Vec<GroupId> = (0..200).map(group).collect();
    for group in &groups {
        buffer.add(*group, piece(1, 1, 0, &text));
    }
    let bytes: usize = buffer.take().values().map(Signals::encoded_len).sum();
    assert!((MERGED_BYTES / 2..limits::NODE_FRAME_MAX).contains(&bytes));
    buffer.add(groups[199], count("heart", 1));
    assert!(!buffer.is_empty(), "the next interval has room again");
}
