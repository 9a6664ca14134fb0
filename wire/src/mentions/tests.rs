use prost::Message;

use crate::proto::{EntryHeader, GroupPush, Mentions, SealedEntry};
use crate::{RegionId, Slot, UserId};

fn user(n: u8) -> UserId {
    UserId::new(RegionId(1), Slot(1), [n; 11])
}

fn said(seq: u64, by: u8, named: &[u8], mentions_all: bool) -> SealedEntry {
    let header = EntryHeader {
        seq,
        sender: user(by).to_bytes(),
        countable: true,
        mentions_all,
        mentions: named.iter().map(|n| user(*n).to_bytes()).collect(),
        ..EntryHeader::default()
    };
    SealedEntry {
        header: header.encode_to_vec().into(),
        ..SealedEntry::default()
    }
}

#[test]
fn own_messages_and_seen_entries_are_no_mentions() {
    let push = GroupPush {
        entries: vec![
            said(1, 1, &[2], false),
            said(2, 1, &[1, 3], false),
            said(3, 4, &[], true),
            said(4, 4, &[], false),
        ],
        ..GroupPush::default()
    };
    let told = |seen| {
        let mentions = push.mentions_after(seen).unwrap_or_default();
        [1, 2, 3, 4].map(|n| mentions.include(&user(n)))
    };
    assert_eq!(told(0), [true, true, true, false]);
    assert_eq!(push.mentions_after(1).unwrap().named, [user(3).to_bytes()]);
    assert_eq!(push.mentions_after(3), None);
    // Two users who each mention all: both are mentioned by the other one.
    let both = Mentions {
        to_all: vec![user(1).to_bytes(), user(4).to_bytes()],
        ..Mentions::default()
    };
    assert!(both.include(&user(1)) && both.include(&user(4)));
}

#[test]
fn answers_replies_and_edits_that_add_mentions_name_users() {
    let named = |header: EntryHeader| {
        let header = EntryHeader {
            seq: 1,
            sender: user(1).to_bytes(),
            ..header
        };
        let push = GroupPush {
            entries: vec![SealedEntry {
                header: header.encode_to_vec().into(),
                ..SealedEntry::default()
            }],
            ..GroupPush::default()
        };
        push.mentions_after(0).unwrap_or_default().named
    };
    let bob = vec![user(2).to_bytes()];
    let answer = EntryHeader {
        answers: user(2).to_bytes(),
        in_thread: true,
        ..EntryHeader::default()
    };
    assert_eq!(named(answer), bob);
    let mut edit = EntryHeader {
        mentions: bob.clone(),
        ..EntryHeader::default()
    };
    assert!(named(edit.clone()).is_empty());
    edit.adds_mentions = true;
    assert_eq!(named(edit), bob);
}
