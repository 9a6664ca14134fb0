//! Tests of windows, revocations and frames.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{
    Covers, CursorValue, Deliver, EntryHeader, Head, Kind, MemberAuthority, MemberStatus,
    MemberValue, Row, SealedEntry, ServerFrame, Tombstone, row, server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, RegionId, Slot, UserId, limits};
use prost::Message;
use tokio::time::Instant;

use super::encode::{deliveries, public_rows};
use super::revocations::{MemberVersion, Revocation, Revocations};
use super::window::{Gathered, Window};
use crate::options::WindowOptions;

fn user(n: u8) -> UserId {
    UserId::new(RegionId(1), Slot(1), [n; 11])
}

fn entry(seq: u64, kind: Kind, subject: Bytes, size: usize) -> (u64, SealedEntry) {
    let header = EntryHeader {
        seq,
        kind: kind as i32,
        subject,
        ..EntryHeader::default()
    };
    let entry = SealedEntry {
        header: header.encode_to_vec().into(),
        body: vec![0; size].into(),
        ..SealedEntry::default()
    };
    (seq, entry)
}

fn messages(from: u64, to: u64, size: usize) -> Vec<(u64, SealedEntry)> {
    let message = |seq| entry(seq, Kind::Message, Bytes::new(), size);
    (from..=to).map(message).collect()
}

fn member(n: u8, seq: u64, status: MemberStatus, visible_from: u64) -> Row {
    let authority = MemberAuthority {
        seq,
        status: status as i32,
        visible_from,
        ..MemberAuthority::default()
    };
    Row {
        key: RowKey::Member(user(n)).to_bytes(),
        value: Some(row::Value::Member(MemberValue {
            authority: Some(authority),
            self_: None,
        })),
    }
}

fn at(seq: u64, quiet: u64) -> MemberVersion {
    MemberVersion::of(&MemberAuthority {
        seq,
        quiet,
        ..MemberAuthority::default()
    })
}

fn read(frames: &[Bytes]) -> Vec<Deliver> {
    let deliver = |frame: &Bytes| {
        assert!(frame.len() <= limits::CLIENT_FRAME_MAX);
        match ServerFrame::decode(frame.clone()).unwrap().body {
            Some(server_frame::Body::Deliver(deliver)) => deliver,
            other => panic!("no delivery: {other:?}"),
        }
    };
    frames.iter().map(deliver).collect()
}

#[test]
fn many_entries_are_split_into_frames_without_a_hole() {
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let mut gathered = Gathered::default();
    gathered.add(
        &messages(10, 40, limits::BODY_MAX),
        &[],
        &Head::default(),
        false,
    );
    let frames = deliveries(&group, &gathered, 10, 40, 0);
    assert!(frames.len() > 5);
    let (mut next, mut count) = (10, 0);
    for deliver in read(&frames) {
        let covers = deliver.covers.unwrap();
        assert_eq!(covers.from, next);
        next = covers.to + 1;
        count += deliver.entries.len();
    }
    assert_eq!((next, count), (41, 31));
}

#[test]
fn hidden_entries_are_covered_but_omitted() {
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let mut gathered = Gathered::default();
    gathered.add(&messages(1, 6, 10), &[], &Head::default(), false);
    let frames = deliveries(&group, &gathered, 2, 5, 4);
    let deliver = read(&frames).pop().unwrap();
    assert_eq!(deliver.covers, Some(Covers { from: 2, to: 5 }));
    let seqs: Vec<_> = deliver
        .entries
        .iter()
        .map(|e| e.decode_header().unwrap().seq)
        .collect();
    assert_eq!(seqs, [4, 5]);
}

#[test]
fn an_edit_has_no_text_for_members_who_may_not_read_its_message() {
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let edit = |seq, target| {
        let header = EntryHeader {
            seq,
            target,
            kind: Kind::Edit as i32,
            ..EntryHeader::default()
        };
        let entry = SealedEntry {
            header: header.encode_to_vec().into(),
            body: "new text".into(),
            ..SealedEntry::default()
        };
        (seq, entry)
    };
    let mut gathered = Gathered::default();
    gathered.add(&[edit(8, 3), edit(9, 4)], &[], &Head::default(), false);
    assert!(gathered.is_visible_from(3) && !gathered.is_visible_from(4));
    let frames = deliveries(&group, &gathered, 8, 9, 4);
    let entries = read(&frames).pop().unwrap().entries;
    let texts: Vec<_> = entries.into_iter().map(|entry| entry.body).collect();
    assert_eq!(texts, ["", "new text"]);
}

#[test]
fn cursors_are_public_in_small_groups_only() {
    let cursor = Row {
        key: RowKey::Cursor(user(1)).to_bytes(),
        value: Some(row::Value::Cursor(CursorValue::default())),
    };
    let mut gathered = Gathered::default();
    let rows = [cursor, member(1, 1, MemberStatus::Member, 1)];
    gathered.add(&[], &rows, &Head::default(), false);
    assert_eq!(public_rows(&gathered, true).len(), 2);
    assert_eq!(public_rows(&gathered, false).len(), 1);
}

#[test]
fn private_rows_and_rows_of_unknown_kinds_are_not_public() {
    use row::Value;
    let (user, group) = (user(1), user(1).self_group());
    let private = [
        (RowKey::Person, Value::Person(Default::default())),
        (RowKey::Contact(user), Value::Contact(Default::default())),
        (RowKey::Own(group), Value::Own(Default::default())),
        (RowKey::Reactions(1), Value::Reactions(Default::default())),
        (
            RowKey::Reaction(1, user),
            Value::Reaction(Default::default()),
        ),
        (RowKey::Account, Value::Account(Default::default())),
        (RowKey::Payment([1; 16]), Value::Payment(Default::default())),
        (RowKey::Invites, Value::Invites(Default::default())),
        (
            RowKey::Applicant(user),
            Value::Applicant(Default::default()),
        ),
        (RowKey::Push, Value::Push(Default::default())),
        (RowKey::Bots, Value::Bots(Default::default())),
        (RowKey::Note(1), Value::Note(Default::default())),
        (
            RowKey::NoteVersions(1),
            Value::NoteVersions(Default::default()),
        ),
        (
            RowKey::Scheduled(user),
            Value::Scheduled(Default::default()),
        ),
    ];
    let row = |(key, value): (RowKey, Value)| Row {
        key: key.to_bytes(),
        value: Some(value),
    };
    let unknown = Row {
        key: Bytes::from_static(&[200]),
        value: None,
    };
    let public = row((RowKey::Group, Value::Group(Default::default())));
    let mut rows = vec![unknown, public.clone()];
    rows.extend(private.map(row));
    let mut gathered = Gathered::default();
    gathered.add(&[], &rows, &Head::default(), true);
    assert_eq!(public_rows(&gathered, true), [public]);
}

/// In slow mode, each message changes the row of its sender. This concerns the sender alone,
/// unless the row also contains an earlier change.
#[test]
fn a_changed_row_is_public_even_if_its_member_sends_a_message() {
    let spoke = |seq, changed_seq| {
        let mut row = member(1, seq, MemberStatus::Member, 1);
        if let Some(row::Value::Member(MemberValue {
            authority: Some(authority),
            ..
        })) = &mut row.value
        {
            authority.changed_seq = changed_seq;
        }
        row
    };
    let public = |entries: &[(u64, SealedEntry)], row| {
        let mut gathered = Gathered::default();
        gathered.add(entries, &[row], &Head::default(), false);
        public_rows(&gathered, false).len()
    };
    let window = messages(8, 9, 1);
    assert_eq!(public(&window, spoke(9, 7)), 0);
    assert_eq!(
        public(&window, spoke(9, 8)),
        1,
        "both changes are in the window"
    );
    assert_eq!(public(&window, spoke(7, 5)), 1, "a row that arrives late");
    assert_eq!(public(&[], spoke(9, 7)), 1, "a row without its entry");
}

#[test]
fn entries_and_rows_each_revoke_access() {
    let never = MemberVersion::default();
    let result = |one: Option<Revocation>| one.map(|one| (one.seq(), one.code));
    let ban = entry(5, Kind::Ban, user(1).to_bytes(), 0);
    let by_entry = Revocations::of(&[ban], &[], &[]).first(&user(1), never);
    assert_eq!(result(by_entry), Some((5, Code::Banned)));
    let by_row = Revocations::of(&[], &[member(2, 7, MemberStatus::Left, 1)], &[]);
    let by_row = |seq, quiet| result(by_row.first(&user(2), at(seq, quiet)));
    assert_eq!(by_row(6, 9), Some((7, Code::NotFound)));
    assert_eq!(
        [by_row(7, 0), by_row(7, 1)],
        [None, None],
        "joined again later"
    );
    // The tombstone of a member row. The deleted row may have said that the user was a member.
    let deleted = Tombstone {
        key: RowKey::Member(user(4)).to_bytes(),
        seq: 6,
        quiet: 1,
    };
    let by_tombstone = Revocations::of(&[], &[], &[deleted]);
    let by_tombstone = |seq, quiet| result(by_tombstone.first(&user(4), at(seq, quiet)));
    let lost = Some((6, Code::NotFound));
    assert_eq!(
        [by_tombstone(0, 0), by_tombstone(6, 0), by_tombstone(6, 1)],
        [lost; 3]
    );
    assert_eq!([by_tombstone(6, 2), by_tombstone(7, 0)], [None, None]);
    let stays = Revocations::of(
        &messages(1, 3, 0),
        &[member(3, 2, MemberStatus::Member, 2)],
        &[],
    );
    assert!(stays.revoked.is_empty());
    assert_eq!(stays.visible_from[&user(3)].0, 2);
}

/// With this many sessions, a window counts with its whole time.
const CROWD: usize = 500;

#[test]
fn a_window_closes_by_time_number_and_size() {
    let options = WindowOptions::default();
    let ms = Duration::from_millis;
    let start = Instant::now();
    let mut window = Window::default();
    let add = |window: &mut Window, at: Instant, entries: Vec<(u64, SealedEntry)>| {
        window.open(at).add(&entries, &[], &Head::default(), false);
        window.is_due(at, &options)
    };
    // After a pause, the first entries are sent at once, and the next one waits.
    for _ in 0..4 {
        assert!(add(&mut window, start, messages(1, 1, 10)));
        assert_eq!(window.close(start, CROWD, &options).entries.len(), 1);
    }
    assert!(!add(&mut window, start + ms(1), messages(2, 2, 10)));
    assert_eq!(window.deadline(&options), Some(start + ms(51)));
    assert_eq!(window.deadline(&options), None, "the timer is set");
    assert!(window.is_due(start + ms(51), &options));
    window.close(start + ms(51), CROWD, &options);
    // A full window closes after a moment.
    assert!(!add(&mut window, start + ms(52), messages(3, 11, 10)));
    assert!(!window.is_due(start + ms(57), &options), "not full");
    assert!(!add(&mut window, start + ms(56), messages(12, 12, 10)));
    assert!(window.is_due(start + ms(57), &options));
    window.close(start + ms(57), CROWD, &options);
    assert!(!add(&mut window, start + ms(58), messages(13, 13, 4_096)));
    assert!(add(&mut window, start + ms(63), messages(14, 14, 10)));
    window.close(start + ms(63), CROWD, &options);
    // Entries that arrive faster than that enlarge the window, up to a limit.
    assert!(!add(&mut window, start + ms(64), messages(15, 173, 10)));
    assert!(add(&mut window, start + ms(64), messages(174, 174, 10)));
    window.close(start + ms(64), CROWD, &options);
    assert!(!add(
        &mut window,
        start + ms(65),
        messages(175, 175, 65_000)
    ));
    assert!(add(&mut window, start + ms(65), messages(176, 176, 1_000)));
}

#[test]
fn a_quiet_group_does_not_wait() {
    let options = WindowOptions::default();
    let start = Instant::now();
    let mut window = Window::default();
    // On average one entry for each window, but not evenly.
    for (seq, at) in [(1, 0), (2, 70), (3, 90), (4, 160), (5, 195), (6, 255)] {
        let now = start + Duration::from_millis(at);
        let entry = messages(seq, seq, 10);
        window.open(now).add(&entry, &[], &Head::default(), false);
        assert!(window.is_due(now, &options), "entry {seq}");
        window.close(now, CROWD, &options);
    }
}

#[test]
fn only_a_group_with_many_sessions_waits_at_a_thousand_entries_a_second() {
    let options = WindowOptions::default();
    let ever_waits = |sessions| {
        let (start, mut window) = (Instant::now(), Window::default());
        (0..2_000).any(|ms| {
            let now = start + Duration::from_millis(ms);
            window.open(now);
            let waits = !window.is_due(now, &options);
            window.close(now, sessions, &options);
            waits
        })
    };
    assert_eq!(
        [1, 10, 12, CROWD].map(ever_waits),
        [false, false, true, true]
    );
}

#[test]
fn a_group_is_soon_quiet_after_a_busy_time() {
    let options = WindowOptions::default();
    let mut now = Instant::now();
    let mut window = Window::default();
    for _ in 0..1_000 {
        now += Duration::from_millis(5);
        window.open(now);
        window.close(now, CROWD, &options);
    }
    window.open(now);
    assert!(!window.is_due(now, &options), "busy");
    window.close(now, CROWD, &options);
    now += options.time;
    window.open(now);
    assert!(window.is_due(now, &options), "quiet");
}
