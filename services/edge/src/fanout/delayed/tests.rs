//! Which rows wait, and for how long.

use std::time::Duration;

use folkmoot_wire::limits::room::CROWD_COUNT_PAUSE;
use folkmoot_wire::proto::{
    CursorValue, GroupPush, GroupValue, MemberAuthority, MemberStatus, MemberValue, Row,
    SealedEntry, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{RegionId, Slot, UserId};
use tokio::time::Instant;

use super::Delayed;

const CROWD: usize = 1_000;
const SECOND: Duration = Duration::from_secs(1);

fn group_row(member_count: u32, frozen: bool) -> Row {
    let value = GroupValue {
        quiet: member_count.into(),
        member_count,
        frozen,
        ..GroupValue::default()
    };
    Row {
        key: RowKey::Group.to_bytes(),
        value: Some(row::Value::Group(value)),
    }
}

fn push_of(rows: Vec<Row>) -> GroupPush {
    GroupPush {
        rows,
        ..GroupPush::default()
    }
}

/// A crowd has got one count at `now`, and the count 3 waits.
fn with_waiting_count(now: Instant) -> Delayed {
    let mut delayed = Delayed::default();
    delayed.note_settings(&GroupValue::default());
    for (count, due) in [(2, vec![group_row(2, false)]), (3, vec![])] {
        let join = push_of(vec![group_row(count, false)]);
        assert!(delayed.filter(&join, false, now).is_empty());
        assert_eq!(delayed.take_due(CROWD, now), due);
    }
    delayed
}

#[test]
fn only_a_crowd_waits_longer_than_a_second_for_a_count() {
    let (now, exact) = (Instant::now(), [group_row(3, false)]);
    assert_eq!(with_waiting_count(now).take_due(200, now + SECOND), exact);
    let mut delayed = with_waiting_count(now);
    assert!(delayed.take_due(CROWD, now + SECOND).is_empty());
    assert_eq!(delayed.take_due(CROWD, now + CROWD_COUNT_PAUSE), exact);
    assert!(delayed.is_empty());
}

#[test]
fn a_waiting_count_leaves_with_the_next_entry() {
    let now = Instant::now();
    let mut delayed = with_waiting_count(now);
    let message = GroupPush {
        entries: vec![SealedEntry::default()],
        ..GroupPush::default()
    };
    assert_eq!(delayed.filter(&message, false, now), [group_row(3, false)]);
    // The next count waits again, so that a busy group does not get one with each message.
    delayed.filter(&push_of(vec![group_row(4, false)]), false, now);
    assert!(delayed.filter(&message, false, now).is_empty());
}

#[test]
fn a_changed_setting_never_waits() {
    let now = Instant::now();
    let mut delayed = with_waiting_count(now);
    let freeze = push_of(vec![group_row(4, true)]);
    assert_eq!(delayed.filter(&freeze, false, now), freeze.rows);
    assert!(delayed.is_empty(), "the older row must not follow");
}

#[test]
fn only_the_first_cursor_of_a_new_member_waits() {
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let cursor = |seq| Row {
        key: RowKey::Cursor(user).to_bytes(),
        value: Some(row::Value::Cursor(CursorValue {
            seq,
            ..CursorValue::default()
        })),
    };
    let authority = MemberAuthority {
        status: MemberStatus::Member as i32,
        quiet: 1,
        cursor_base: 7,
        ..MemberAuthority::default()
    };
    let member = Row {
        key: RowKey::Member(user).to_bytes(),
        value: Some(row::Value::Member(MemberValue {
            authority: Some(authority),
            self_: None,
        })),
    };
    let (now, mut delayed) = (Instant::now(), Delayed::default());
    let join = push_of(vec![member.clone(), cursor(7)]);
    assert_eq!(delayed.filter(&join, true, now), [member]);
    let read = push_of(vec![cursor(8)]);
    assert_eq!(delayed.filter(&read, true, now), read.rows);
    assert_eq!(delayed.take_due(2, now), read.rows, "it never goes back");
}
