use folkmoot_wire::proto::{CursorValue, EntryHeader, GroupInbox, Head, Kind, ThreadState};
use folkmoot_wire::{RegionId, Slot};
use prost::Message as _;

use super::*;

#[test]
fn only_unread_entries_are_read_and_their_number_is_bounded() {
    let state = |read| ReadState {
        head: Some(Head {
            seq: 1_000,
            ..Head::default()
        }),
        cursor: Some(CursorValue {
            seq: read,
            ..CursorValue::default()
        }),
        inbox: Some(Box::new(GroupInbox {
            mentions: vec![5, 20],
            threads: vec![ThreadState {
                read: 3,
                named: 2,
                unread: 1,
                last: 8,
                ..ThreadState::default()
            }],
            ..GroupInbox::default()
        })),
        ..ReadState::default()
    };
    assert_eq!(candidates(&state(10), false), [8, 20]);
    assert_eq!(candidates(&state(10), true).len(), 2 + MESSAGES);
    assert_eq!(candidates(&state(998), true), [8, 999, 1_000]);
}

#[test]
fn only_unread_news_since_the_start_of_the_wait_are_found() {
    let message = |seq| EntryHeader {
        seq,
        hlc: Hlc::from_parts(seq * 10, 0).as_u64(),
        kind: Kind::Message as i32,
        countable: true,
        ..EntryHeader::default()
    };
    let mut headers: Vec<EntryHeader> = (1..=7).map(message).collect();
    // The cursor says nothing about a reply that counts apart, and an import is no news.
    for reply in [0, 2] {
        headers[reply].in_thread = true;
    }
    headers[4].said_ms = 1;
    let entries = headers.iter().map(|header| SealedEntry {
        header: header.encode_to_vec().into(),
        ..SealedEntry::default()
    });
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let found = unread_messages(group, entries.collect(), 4, 20);
    let seqs: Vec<u64> = found.iter().map(|message| message.seq).collect();
    assert_eq!(seqs, [3, 6, 7]);
}

#[test]
fn only_a_replica_without_a_recent_entry_is_compared_with_its_home() {
    let state = ReadState {
        head: Some(Head {
            seq: 7,
            hlc: Hlc::from_parts(50_000, 0).as_u64(),
            ..Head::default()
        }),
        ..ReadState::default()
    };
    assert_eq!(idle_head(&state, 50_000 + RECENT_MS), None);
    assert_eq!(idle_head(&state, 50_001 + RECENT_MS), Some(7));
    // The replica does not have the group yet.
    assert_eq!(idle_head(&ReadState::default(), 50_000), Some(0));
}
