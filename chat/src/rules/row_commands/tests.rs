//! Commands without an entry: read cursors and members' own settings.

use std::assert_matches;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    CursorBatch, CursorChange, CursorValue, Kind, MemberSelf, RenameBody, SelfRowChange, SelfRows,
    command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use crate::testing::{Got, Home, check_laws, got, group, user};

fn chatting() -> Home {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2)]);
    for _ in 0..4 {
        home.say(group(1), user(1));
    }
    home
}

fn read(home: &mut Home, who: UserId, seq: u64) {
    let changes = vec![CursorChange {
        user: who.to_bytes(),
        seq,
        ..CursorChange::default()
    }];
    let outcome = home.quiet(
        Some(group(1)),
        command::Op::Cursors(CursorBatch { changes }),
    );
    assert_eq!(got(&outcome), Got::Done);
}

fn cursor(home: &Home, who: UserId) -> Option<CursorValue> {
    match home.row(group(1), RowKey::Cursor(who))? {
        row::Value::Cursor(cursor) => Some(cursor),
        other => panic!("not a cursor: {other:?}"),
    }
}

fn report(home: &mut Home, who: UserId, seq: u64, hidden: bool, delivered: u64) {
    let changes = vec![CursorChange {
        user: who.to_bytes(),
        seq,
        hidden,
        delivered,
    }];
    home.quiet(
        Some(group(1)),
        command::Op::Cursors(CursorBatch { changes }),
    );
    check_laws(&*home.store);
}

fn delivered(home: &Home, who: UserId) -> Option<u64> {
    match home.row(group(1), RowKey::Delivered(who))? {
        row::Value::Delivered(value) => Some(value.seq),
        other => panic!("no mark of delivery: {other:?}"),
    }
}

#[test]
fn beside_older_nodes_a_shard_applies_cursors_as_they_do() {
    let (mut new, mut old) = (chatting(), chatting());
    for (home, hidden, delivered) in [(&mut new, true, 6), (&mut old, false, 0)] {
        home.raise(version::APPLY_15 - 1);
        report(home, user(2), 4, hidden, delivered);
    }
    assert_eq!(new.head(group(1)), old.head(group(1)));
}

#[test]
fn small_groups_note_what_has_reached_their_members() {
    let mut home = chatting();
    home.raise(version::APPLY_15);
    report(&mut home, user(2), 4, false, 4);
    assert_eq!(delivered(&home, user(2)), None, "the cursor says it");
    for seq in [5, 3, 7, u64::MAX] {
        report(&mut home, user(2), 0, false, seq);
        assert_eq!(delivered(&home, user(2)), Some(5), "after {seq}");
    }
    report(&mut home, user(99), 0, false, 5);
    assert_eq!(delivered(&home, user(99)), None, "no member");
    let most = limits::DELIVERY_GROUP as u8;
    for number in 3..=most {
        home.join(group(1), user(number));
    }
    report(&mut home, user(2), 0, false, 7);
    home.join(group(1), user(most + 1));
    report(&mut home, user(2), 0, false, 8);
    assert_eq!(delivered(&home, user(2)), Some(7), "up to 20 members");

    let leave = home.fresh(user(2), Kind::Leave);
    home.one(group(1), leave);
    let collect = home.collectable(group(1));
    home.run(vec![collect]);
    assert_eq!(delivered(&home, user(2)), None, "it goes with the member");
    check_laws(&*home.store);
}

#[test]
fn a_hidden_cursor_shows_where_it_was_before() {
    let mut home = chatting();
    home.raise(version::APPLY_15);
    for (seq, hidden, shown) in [(3, false, 3), (4, true, 3), (5, true, 3), (6, false, 6)] {
        report(&mut home, user(2), seq, hidden, 0);
        let now = cursor(&home, user(2)).unwrap();
        assert_eq!((now.seq, now.shown_seq()), (seq, shown));
    }
}

#[test]
fn cursors_only_move_forward_and_not_past_the_head() {
    let mut home = chatting();
    assert_eq!(cursor(&home, user(2)), None);
    read(&mut home, user(2), 4);
    let at_four = CursorValue {
        seq: 4,
        count: 2,
        at_all: 0,
        hidden: 0,
    };
    assert_eq!(cursor(&home, user(2)), Some(at_four));
    for seq in [0, 1, 3, 4, 7, u64::MAX] {
        read(&mut home, user(2), seq);
        assert_eq!(cursor(&home, user(2)), Some(at_four), "after {seq}");
    }
    read(&mut home, user(2), 6);
    assert_eq!(
        cursor(&home, user(2)).map(|c| (c.seq, c.count)),
        Some((6, 4))
    );
    check_laws(&*home.store);
}

#[test]
fn a_late_mark_does_not_undo_the_cursor_of_a_message() {
    let mut home = chatting();
    for seq in [8, 10] {
        // Changes nothing, but brings the row into the cache.
        read(&mut home, user(1), 3);
        home.say(group(1), user(1));
        home.say(group(1), user(1));
        read(&mut home, user(1), seq - 1);
        assert_eq!(cursor(&home, user(1)).map(|cursor| cursor.seq), Some(seq));
        check_laws(&*home.store);
    }
}

#[test]
fn only_members_have_cursors_and_invalid_ones_are_skipped() {
    let mut home = chatting();
    let change = |user: UserId, seq| CursorChange {
        user: user.to_bytes(),
        seq,
        ..CursorChange::default()
    };
    let mut changes = vec![change(user(9), 3), change(user(2), 99), change(user(2), 5)];
    changes.insert(
        0,
        CursorChange {
            user: vec![1].into(),
            seq: 1,
            ..CursorChange::default()
        },
    );
    home.quiet(
        Some(group(1)),
        command::Op::Cursors(CursorBatch { changes }),
    );
    assert_eq!(cursor(&home, user(9)), None);
    assert_eq!(cursor(&home, user(2)).map(|c| c.seq), Some(5));
    assert_eq!(home.head(group(1)).seq, 6);
    let changes = vec![change(user(2), 1)];
    home.quiet(
        Some(group(2)),
        command::Op::Cursors(CursorBatch { changes }),
    );
    assert!(home.pushes.is_empty());
}

fn write(home: &mut Home, who: UserId, own: MemberSelf) {
    let changes = vec![SelfRowChange {
        user: who.to_bytes(),
        self_: Some(own),
    }];
    let outcome = home.quiet(Some(group(1)), command::Op::SelfRows(SelfRows { changes }));
    assert_eq!(got(&outcome), Got::Done);
}

fn own(home: &Home) -> MemberSelf {
    home.member(group(1), user(2)).self_.expect("self")
}

fn part(ms: u64, node: u32, muted: bool) -> MemberSelf {
    MemberSelf {
        hlc: Hlc::from_parts(ms, 0).as_u64(),
        node,
        muted,
        ..MemberSelf::default()
    }
}

#[test]
fn the_later_setting_wins_in_any_order() {
    let mut home = chatting();
    let ms = home.ms;
    write(&mut home, user(2), part(ms + 20, 1, false));
    // Late writes: one with an older time, and one with a lower node.
    write(&mut home, user(2), part(ms + 10, 9, true));
    write(&mut home, user(2), part(ms + 20, 0, true));
    assert!(!own(&home).muted);
    write(&mut home, user(2), part(ms + 20, 2, true));
    assert!(own(&home).muted);
    write(&mut home, user(9), part(ms, 1, true));
    assert_eq!(home.row(group(1), RowKey::Member(user(9))), None);
    check_laws(&*home.store);
}

/// Only an entry can change the nick. Values from entries must win every merge,
/// even over settings from an edge whose clock is ahead.
#[test]
fn values_from_entries_win_over_settings() {
    let mut home = chatting();
    let nick = home.member(group(1), user(2)).self_.expect("self").nick;
    let sneaky = MemberSelf {
        nick: "sneaky".into(),
        ..part(home.ms + 400, 7, true)
    };
    write(&mut home, user(2), sneaky);
    assert_eq!(own(&home).nick, nick);
    let held = own(&home);
    let to = RenameBody {
        from: String::new(),
        to: "a".into(),
    };
    let renamed = home.act(group(1), Kind::Rename, user(2), user(2), &to);
    assert_matches!(renamed, Got::Seq(_));
    assert_eq!(own(&home).nick, "a");
    assert!(own(&home).muted);
    assert!((own(&home).hlc, own(&home).node) > (held.hlc, held.node));
    // Leaving and joining again also gives the row a newer timestamp.
    let held = own(&home);
    let leave = home.fresh(user(2), Kind::Leave);
    home.one(group(1), leave);
    home.join(group(1), user(2));
    assert!((own(&home).hlc, own(&home).node) > (held.hlc, held.node));
}

/// A change from an edge must not get lost because of a rename in the log.
#[test]
fn a_rename_keeps_settings() {
    let mut home = chatting();
    let setting = part(home.ms + 5, 3, true);
    let to = RenameBody {
        from: String::new(),
        to: "bo".into(),
    };
    home.act(group(1), Kind::Rename, user(2), user(2), &to);
    write(&mut home, user(2), setting);
    assert!(own(&home).muted);
    assert_eq!(own(&home).nick, "bo");
}

#[test]
fn settings_with_a_timestamp_far_in_the_future_are_ignored() {
    let mut home = chatting();
    let before = own(&home);
    let far = MemberSelf {
        hlc: u64::MAX,
        ..part(0, 1, true)
    };
    write(&mut home, user(2), far);
    assert_eq!(own(&home), before);
}

#[test]
fn cursors_of_an_unknown_group_are_refused_from_version_18() {
    for (apply_version, expected) in [
        (version::APPLY_17, Got::Done),
        (version::APPLY_18, Got::No(Code::NotFound)),
    ] {
        let cursors = command::Op::Cursors(CursorBatch::default());
        let outcome = Home::at(apply_version).quiet(Some(group(1)), cursors);
        assert_eq!(got(&outcome), expected);
    }
}
