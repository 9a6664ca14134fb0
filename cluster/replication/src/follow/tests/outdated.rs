//! A replica has rows that are newer than its version, and its upstream lacks them. The simulator
//! found that the follower took these rows for wrong ones, and moved a read cursor back.

use std::assert_matches;

use folkmoot_storage::log;
use folkmoot_wire::proto::{
    Command, CursorBatch, CursorChange, FollowPush, GroupPush, Head, Kind, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::version;

use crate::follow::follower::{Event, Fetch};
use folkmoot_chat::testing::{Home, SHARD, group, head, user};

use super::net::Tail;
use super::serve::serve;

/// A voter whose members 2 and 3 have read up to seq 4.
fn voter() -> Home {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    for _ in 0..8 {
        home.say(group(1), user(1));
    }
    read(&mut home, 2, 4);
    read(&mut home, 3, 4);
    home
}

/// Moves the cursor of a member, and returns the push that tells of it.
fn read(home: &mut Home, member: u8, seq: u64) -> Event {
    home.pushes.clear();
    let changes = vec![CursorChange {
        user: user(member).to_bytes(),
        seq,
        ..CursorChange::default()
    }];
    home.run(vec![Command {
        group: group(1).to_bytes(),
        op: Some(command::Op::Cursors(CursorBatch { changes })),
    }]);
    push(std::mem::take(&mut home.pushes))
}

fn push(groups: Vec<GroupPush>) -> Event {
    Event::Push(FollowPush {
        shard: SHARD.0,
        groups,
        ..FollowPush::default()
    })
}

fn push_of_head(head: Head) -> Event {
    push(vec![GroupPush {
        group: group(1).to_bytes(),
        head: Some(head),
        ..GroupPush::default()
    }])
}

fn cursor(tail: &Tail, member: u8) -> u64 {
    let row = log::read_row(&*tail.store, &group(1), &RowKey::Cursor(user(member)));
    match row.expect("reads").and_then(|row| row.value) {
        Some(row::Value::Cursor(cursor)) => cursor.seq,
        _ => 0,
    }
}

fn is_for_leader(fetch: &Fetch) -> bool {
    matches!(fetch, Fetch::Rows { of_leader, .. } if *of_leader)
}

/// Answers fetches with `answer` until none is left, or for a while.
fn drive(tail: &mut Tail, mut answer: impl FnMut(&mut Tail, &Fetch) -> Event) {
    for _ in 0..100 {
        tail.handle(Event::Tick);
        if let Some(fetch) = tail.fetches.pop_front() {
            let event = answer(tail, &fetch);
            tail.handle(event);
        }
    }
}

fn answer_of(voter: &Home, fetch: &Fetch) -> Event {
    serve(&voter.store, fetch).expect("an answer")
}

/// The leader, a voter that is cut off from it, and their follower. The follower
/// missed that member 2 read up to 6, learned that member 3 read up to 7,
/// restarted, and now follows the voter that knows neither.
fn behind_an_outdated_voter() -> (Home, Home, Tail) {
    let (mut leader, outdated, mut tail) = (voter(), voter(), Tail::new(true));
    tail.handle(push_of_head(leader.head(group(1))));
    drive(&mut tail, |_, fetch| answer_of(&leader, fetch));
    read(&mut leader, 2, 6);
    tail.handle(read(&mut leader, 3, 7));
    tail.restart();
    assert_eq!((cursor(&tail, 2), cursor(&tail, 3)), (4, 7));
    tail.handle(push_of_head(outdated.head(group(1))));
    (leader, outdated, tail)
}

#[test]
fn an_outdated_upstream_moves_no_cursor_back() {
    let (leader, outdated, mut tail) = behind_an_outdated_voter();
    drive(&mut tail, |tail, fetch| {
        assert_eq!(cursor(tail, 3), 7);
        match is_for_leader(fetch) {
            true => answer_of(&leader, fetch),
            false => answer_of(&outdated, fetch),
        }
    });
    assert_eq!(head(&*tail.store, group(1)), leader.head(group(1)));
}

#[test]
fn a_late_answer_of_the_leader_moves_no_cursor_back() {
    let (mut leader, outdated, mut tail) = behind_an_outdated_voter();
    let mut was_overtaken = false;
    drive(&mut tail, |tail, fetch| {
        if !is_for_leader(fetch) {
            return answer_of(&outdated, fetch);
        }
        assert_eq!(cursor(tail, 2), if was_overtaken { 9 } else { 4 });
        let answer = answer_of(&leader, fetch);
        let has_rows = matches!(&answer, Event::Rows { diff, .. }
            if diff.listed.iter().any(|listed| !listed.rows.is_empty()));
        if has_rows && !was_overtaken {
            tail.handle(read(&mut leader, 2, 9));
            was_overtaken = true;
        }
        answer
    });
    assert!(was_overtaken);
    assert_eq!(cursor(&tail, 2), 9);
}

#[test]
fn without_a_leader_the_copy_keeps_its_rows_and_takes_newer_ones() {
    let (leader, outdated, mut tail) = behind_an_outdated_voter();
    for upstream in [&outdated, &leader] {
        drive(&mut tail, |tail, fetch| {
            assert_eq!(cursor(tail, 3), 7);
            match is_for_leader(fetch) {
                true => Event::FetchFailed { group: group(1) },
                false => answer_of(upstream, fetch),
            }
        });
    }
    assert_eq!(head(&*tail.store, group(1)), leader.head(group(1)));
}

/// The late answer has the rows of a former member, with their name.
#[test]
fn an_answer_of_an_outdated_upstream_brings_no_deleted_row_back() {
    let (mut leader, mut outdated, mut tail) = (voter(), voter(), Tail::new(true));
    for home in [&mut leader, &mut outdated] {
        let leave = home.fresh(user(3), Kind::Leave);
        home.one(group(1), leave);
    }
    let collect = leader.collectable(group(1));
    leader.run(vec![collect]);
    tail.handle(push_of_head(leader.head(group(1))));
    drive(&mut tail, |_, fetch| answer_of(&leader, fetch));

    let change = read(&mut leader, 2, 6);
    tail.handle(push_of_head(leader.head(group(1))));
    let late = answer_of(&outdated, &tail.fetches.pop_front().expect("a fetch"));
    let former = RowKey::Member(user(3)).to_bytes();
    assert_matches!(&late, Event::Rows { diff, .. }
        if diff.listed.iter().flat_map(|listed| &listed.rows).any(|row| row.key == former));
    tail.handle(change);
    tail.handle(late);
    assert_eq!(head(&*tail.store, group(1)), leader.head(group(1)));
}

/// The head is the last one of a quiet group, so nothing else makes the follower compare.
#[test]
fn a_check_removes_a_wrong_row_from_a_copy_with_the_version_of_its_home() {
    let (leader, mut other, mut tail) = (voter(), voter(), Tail::new(true));
    other.join(group(1), user(4));
    let wrong = log::read_row(&*other.store, &group(1), &RowKey::Member(user(4)));
    let right = leader.head(group(1));
    tail.handle(push_of_head(right.clone()));
    drive(&mut tail, |_, fetch| answer_of(&leader, fetch));
    tail.handle(push(vec![GroupPush {
        group: group(1).to_bytes(),
        head: Some(right.clone()),
        rows: vec![wrong.expect("reads").expect("a row")],
        ..GroupPush::default()
    }]));
    tail.restart();
    drive(&mut tail, |_, fetch| answer_of(&leader, fetch));
    assert_eq!(
        head(&*tail.store, group(1)).rows_count,
        right.rows_count + 1
    );

    tail.handle(Event::Check {
        group: group(1),
        head: Box::new(right.clone()),
    });
    drive(&mut tail, |_, fetch| answer_of(&leader, fetch));
    assert_eq!(head(&*tail.store, group(1)), right);
}

/// Both replicas began late, so both have version 0. The relay lacks a cursor, and its head tells
/// of an earlier deletion of tombstones.
#[test]
fn a_relay_that_waits_for_its_rows_deletes_no_cursor() {
    let (mut leader, mut relay) = (Home::at(version::APPLY_12), Home::at(version::APPLY_12));
    for home in [&mut leader, &mut relay] {
        home.open_group(group(1), user(1), &[user(2)]);
    }
    read(&mut leader, 2, 2);
    let incomplete = |home: &Home| Head {
        version: 0,
        tombstones: 1,
        ..home.head(group(1))
    };
    let incomplete_answer = |home: &Home, fetch: &Fetch| {
        let mut answer = answer_of(home, fetch);
        match &mut answer {
            Event::Log { slice, .. } => slice.head = Some(incomplete(home)),
            Event::Rows { diff, .. } => diff.head = Some(incomplete(home)),
            other => panic!("not an answer: {other:?}"),
        }
        answer
    };
    let mut tail = Tail::new(true);
    tail.handle(push_of_head(incomplete(&leader)));
    drive(&mut tail, |_, fetch| incomplete_answer(&leader, fetch));

    tail.handle(push_of_head(incomplete(&relay)));
    drive(&mut tail, |tail, fetch| {
        assert_eq!(cursor(tail, 2), 2);
        match is_for_leader(fetch) {
            true => answer_of(&leader, fetch),
            false => incomplete_answer(&relay, fetch),
        }
    });
    assert_eq!(head(&*tail.store, group(1)), leader.head(group(1)));
}
