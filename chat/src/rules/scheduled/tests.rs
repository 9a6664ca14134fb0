use bytes::Bytes;
use folkmoot_storage::log;
use folkmoot_wire::proto::{
    AddScheduled, Kind, MoveScheduled, ReplaceScheduled, Role, RoleBody, ScheduledMessage,
    SendScheduled, SlowBody, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};

use crate::dues;
use crate::testing::{Got, Home, SHARD, START_MS, check_laws, got, group, user};

const LATER_MS: u64 = START_MS + 30 * 24 * 3_600_000;

/// A group of user 1, in which user 2 schedules messages. It has two entries.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_15);
    home.open_group(group(1), user(1), &[user(2)]);
    home
}

fn run(home: &mut Home, op: command::Op) -> Got {
    got(&home.quiet(Some(group(1)), op))
}

fn add(home: &mut Home, id: u64, at_ms: u64) -> Got {
    let add = AddScheduled {
        user: user(2).to_bytes(),
        message: Some(ScheduledMessage {
            id,
            at_ms,
            body: Bytes::from_static(b"hello"),
            salt: Bytes::from_static(&[5; 16]),
            ..ScheduledMessage::default()
        }),
    };
    run(home, command::Op::AddScheduled(add))
}

fn reschedule(home: &mut Home, id: u64, at_ms: Option<u64>) -> Got {
    let user = user(2).to_bytes();
    let change = MoveScheduled { user, id, at_ms };
    run(home, command::Op::MoveScheduled(change))
}

fn tasks(home: &Home) -> Vec<SendScheduled> {
    let all = dues(&*home.store, SHARD, (0, u64::MAX - 1), 100).expect("reads");
    let all = all.into_iter();
    all.filter_map(|due| due.task.scheduled).collect()
}

/// Does a task at its time. Returns the number of new entries.
fn send(home: &mut Home, task: &SendScheduled) -> u64 {
    let before = home.head(group(1)).seq;
    home.ms = home.ms.max(task.at_ms);
    let send = command::Op::SendScheduled(task.clone());
    assert_eq!(run(home, send), Got::Done);
    home.head(group(1)).seq - before
}

fn waiting(home: &Home) -> Vec<ScheduledMessage> {
    match home.row(group(1), RowKey::Scheduled(user(2))) {
        Some(row::Value::Scheduled(value)) => value.messages,
        other => panic!("no row: {other:?}"),
    }
}

#[test]
fn a_message_is_posted_once_and_marks_nothing_as_read() {
    let mut home = home();
    assert_eq!(add(&mut home, 1, LATER_MS), Got::Done);
    assert_eq!(add(&mut home, 1, LATER_MS), Got::Done);
    home.say(group(1), user(1));
    let cursor = home.row(group(1), RowKey::Cursor(user(2)));
    let task = tasks(&home).pop().expect("a task");
    assert_eq!((send(&mut home, &task), send(&mut home, &task)), (1, 0));
    assert_eq!(add(&mut home, 1, LATER_MS), Got::Done);
    assert_eq!(waiting(&home), []);

    let entry = log::read_entry(&*home.store, &group(1), 4).expect("reads");
    let entry = entry.expect("posted");
    let header = entry.decode_header().expect("a header");
    assert!(header.scheduled && header.sender == user(2).to_bytes());
    assert_eq!(&entry.body[..], b"hello");
    assert_eq!(home.row(group(1), RowKey::Cursor(user(2))), cursor);
    check_laws(&*home.store);
}

#[test]
fn the_task_of_a_moved_or_cancelled_message_posts_nothing() {
    let mut home = home();
    add(&mut home, 1, LATER_MS);
    let first = tasks(&home).remove(0);
    assert_eq!(reschedule(&mut home, 1, Some(LATER_MS + 5_000)), Got::Done);
    let second = tasks(&home);
    assert_eq!((second.len(), send(&mut home, &first)), (1, 0));
    assert_eq!(reschedule(&mut home, 1, None), Got::Done);
    assert_eq!((tasks(&home).len(), send(&mut home, &second[0])), (0, 0));
    let again = reschedule(&mut home, 1, Some(0));
    assert_eq!(again, Got::No(Code::TargetNotFound));
}

#[test]
fn the_rights_at_the_time_of_the_message_decide() {
    let mut home = home();
    let assign = |home: &mut Home, role: Role| {
        let body = RoleBody { role: role as u32 };
        home.act(group(1), Kind::Role, user(1), user(2), &body);
    };
    for id in 1..=3 {
        add(&mut home, id, LATER_MS + id);
    }
    let mut all = tasks(&home);
    all[0].disabled = true;
    assert_eq!(send(&mut home, &all[0]), 0);
    assign(&mut home, Role::ReadOnly);
    assert_eq!(send(&mut home, &all[1]), 0);
    let codes: Vec<u32> = waiting(&home).iter().map(|held| held.refused).collect();
    let expected = [Code::UserDisabled as u32, Code::Forbidden as u32, 0];
    assert_eq!(codes, expected);

    assign(&mut home, Role::Member);
    assert_eq!(send(&mut home, &all[1]), 0, "a refusal is final");
    reschedule(&mut home, 2, Some(0));
    let now = tasks(&home).pop().expect("a task");
    assert_eq!((now.id, send(&mut home, &now)), (2, 1));
    home.act(group(1), Kind::Ban, user(1), user(2), &());
    assert_eq!(send(&mut home, &all[2]), 0);
}

#[test]
fn slow_mode_delays_a_message() {
    let mut home = home();
    let slow = SlowBody {
        interval_ms: 60_000,
        reason: String::new(),
    };
    home.act(group(1), Kind::Slow, user(1), user(1), &slow);
    add(&mut home, 1, LATER_MS);
    add(&mut home, 2, LATER_MS);
    let both = tasks(&home);
    assert_eq!(
        (send(&mut home, &both[0]), send(&mut home, &both[1])),
        (1, 0)
    );
    let delayed = tasks(&home).pop().expect("a task");
    assert!(delayed.at_ms >= LATER_MS + 60_000);
    assert_eq!(send(&mut home, &delayed), 1);
}

#[test]
fn the_time_and_the_number_of_messages_are_limited() {
    let mut home = home();
    assert_eq!(add(&mut home, 1, u64::MAX), Got::No(Code::Invalid));
    for id in 1..=limits::SCHEDULED as u64 {
        assert_eq!(add(&mut home, id, LATER_MS), Got::Done);
    }
    assert_eq!(add(&mut home, 1_000, LATER_MS), Got::No(Code::TooLarge));
}

#[test]
fn an_edit_needs_room_only_for_the_new_message_which_is_posted_once() {
    let mut home = home();
    add(&mut home, 1, LATER_MS);
    let (old, outdated) = (waiting(&home).remove(0), tasks(&home).remove(0));
    let replace = |home: &mut Home, bytes| {
        let message = Some(ScheduledMessage {
            at_ms: LATER_MS + 1_000,
            body: vec![b'x'; bytes].into(),
            ..old.clone()
        });
        let user = user(2).to_bytes();
        run(
            home,
            command::Op::ReplaceScheduled(ReplaceScheduled { user, message }),
        )
    };
    assert_eq!(replace(&mut home, 5), Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_16);
    for bytes in [11_000, 12_000, 12_000] {
        assert_eq!(replace(&mut home, bytes), Got::Done);
    }
    assert_eq!(
        replace(&mut home, limits::SCHEDULED_BYTES),
        Got::No(Code::TooLarge)
    );
    assert_eq!(waiting(&home)[0].body.len(), 12_000);
    let due = tasks(&home);
    assert_eq!(due.len(), 1);
    assert_eq!(
        (send(&mut home, &outdated), send(&mut home, &due[0])),
        (0, 1)
    );
    assert_eq!(replace(&mut home, 5), Got::No(Code::TargetNotFound));
    check_laws(&*home.store);
}

/// Gives the earliest task another time, as the leader does after a failure.
fn postpone(home: &mut Home, again_ms: u64) {
    let first = dues(&*home.store, SHARD, (0, u64::MAX - 1), 1).expect("reads");
    home.quiet(None, command::Op::DueDone(first[0].done(again_ms)));
}

#[test]
fn an_outdated_task_that_is_postponed_does_not_replace_the_current_one() {
    let mut home = home();
    home.raise(version::APPLY_16);
    add(&mut home, 1, LATER_MS);
    postpone(&mut home, LATER_MS + 500);
    assert_eq!(reschedule(&mut home, 1, Some(LATER_MS + 1_000)), Got::Done);
    postpone(&mut home, LATER_MS + 1_000);
    let posted: u64 = tasks(&home).iter().map(|task| send(&mut home, task)).sum();
    assert_eq!((posted, waiting(&home)), (1, vec![]));
}

#[test]
fn cancelling_removes_tasks_from_before_and_after_an_upgrade() {
    let mut home = home();
    add(&mut home, 1, LATER_MS);
    let old = dues(&*home.store, SHARD, (LATER_MS, LATER_MS), 1).expect("reads");
    let (group, user) = (group(1).to_bytes(), user(2).to_bytes());
    let released_id = [&group[..], &user[..], &1_u64.to_be_bytes()[..]].concat();
    assert_eq!(old[0].id, released_id);
    home.raise(version::APPLY_16);
    add(&mut home, 2, LATER_MS);
    for id in [1, 2] {
        assert_eq!(reschedule(&mut home, id, None), Got::Done);
    }
    assert_eq!(tasks(&home), []);
}
