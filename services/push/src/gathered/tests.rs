use folkmoot_wire::{RegionId, Slot};

use super::*;

fn group(unique: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [unique; 11])
}

fn message(seq: u64, mentions_all: bool) -> Message {
    Message {
        seq,
        sender: None,
        mentions: Vec::new(),
        mentions_all,
        ..Message::default()
    }
}

fn seqs(taken: Option<(GroupId, Vec<Message>)>) -> Vec<u64> {
    let (_, messages) = taken.expect("a group");
    messages.iter().map(|one| one.seq).collect()
}

#[test]
fn the_first_message_of_a_group_starts_its_wait() {
    let (mut gathered, start) = (Gathered::new(10), Instant::now());
    gathered.add(group(1), message(1, false), start);
    gathered.add(group(2), message(1, false), start + GATHER / 2);
    gathered.add(group(1), message(2, false), start + GATHER / 2);
    assert_eq!(gathered.take(start + GATHER / 2), None);
    assert_eq!(seqs(gathered.take(start + GATHER)), [1, 2]);
    assert_eq!(gathered.take(start + GATHER), None);
    assert_eq!(seqs(gathered.take(start + GATHER * 2)), [1]);
    assert_eq!(gathered.take(start + GATHER * 9), None);
}

#[test]
fn mentions_stay_when_there_are_too_many_messages() {
    let (mut gathered, start) = (Gathered::new(10), Instant::now());
    gathered.add(group(1), message(1, true), start);
    for seq in 2..MESSAGES as u64 + 3 {
        gathered.add(group(1), message(seq, false), start);
    }
    let seqs = seqs(gathered.take(start + GATHER));
    assert_eq!((seqs.len(), seqs[0], seqs[1]), (MESSAGES, 1, 4));
}

#[test]
fn only_messages_notify() {
    let header = |kind: Kind, countable| EntryHeader {
        kind: kind as i32,
        countable,
        ..EntryHeader::default()
    };
    assert!(Message::of(&header(Kind::Message, true)).is_some());
    assert!(Message::of(&header(Kind::Edit, true)).is_none());
    assert!(Message::of(&header(Kind::Join, false)).is_none());
}

#[test]
fn an_edit_that_adds_a_mention_stands_for_its_message() {
    let bob = UserId::new(RegionId(1), Slot(1), [2; 11]);
    let edit = |target| {
        Message::of(&EntryHeader {
            seq: 9,
            kind: Kind::Edit as i32,
            target,
            mentions: vec![bob.to_bytes()],
            adds_mentions: true,
            ..EntryHeader::default()
        })
    };
    let (mut gathered, start) = (Gathered::new(10), Instant::now());
    gathered.add(group(1), message(5, false), start);
    for target in [5, 3] {
        gathered.add(group(1), edit(target).expect("news"), start);
    }
    let (_, messages) = gathered.take(start + GATHER).expect("a group");
    let facts = messages
        .iter()
        .map(|one| (one.seq, one.is_edited, &one.mentions[..]));
    let bob = &[bob][..];
    assert_eq!(facts.collect::<Vec<_>>(), [(3, true, bob), (5, false, bob)]);
}

#[test]
fn a_message_that_is_queued_again_after_its_edit_still_notifies_everybody() {
    let bob = UserId::new(RegionId(1), Slot(1), [2; 11]);
    let both = Message {
        mentions: vec![bob],
        ..message(5, false)
    };
    let edit = Message {
        is_edited: true,
        ..both.clone()
    };
    let (mut gathered, start) = (Gathered::new(10), Instant::now());
    gathered.add(group(1), edit, start);
    gathered.add_all(group(1), vec![message(4, false), message(5, false)], start);
    let (_, messages) = gathered.take(start + GATHER).expect("a group");
    assert_eq!(messages, [message(4, false), both]);
}

#[test]
fn a_mention_that_an_edit_removes_in_time_notifies_nobody() {
    let bob = UserId::new(RegionId(1), Slot(1), [2; 11]);
    let (mut gathered, start) = (Gathered::new(10), Instant::now());
    let loud = Message {
        mentions: vec![bob],
        ..message(5, true)
    };
    gathered.add(group(1), loud, start);
    let edit = EntryHeader {
        target: 5,
        removed_mentions: vec![bob.to_bytes()],
        removes_mention_of_all: true,
        ..EntryHeader::default()
    };
    gathered.remove_mentions(&group(1), &edit);
    let (_, messages) = gathered.take(start + GATHER).expect("a group");
    assert_eq!(messages, [message(5, false)]);
}

#[test]
fn messages_of_too_many_groups_count_as_dropped() {
    let (mut gathered, start) = (Gathered::new(1), Instant::now());
    for (unique, seq) in [(1, 1), (2, 1), (1, 2)] {
        gathered.add(group(unique), message(seq, false), start);
    }
    assert_eq!(gathered.dropped, 1);
    assert_eq!(seqs(gathered.take(start + GATHER)), [1, 2]);
}

#[test]
fn the_end_of_a_streamed_message_notifies_about_the_message() {
    let ended = EntryHeader {
        seq: 9,
        target: 5,
        kind: Kind::Message as i32,
        countable: true,
        streaming: folkmoot_wire::proto::Streaming::Finished as i32,
        ..EntryHeader::default()
    };
    assert_eq!(Message::of(&ended), Some(message(5, false)));
}
