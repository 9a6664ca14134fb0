use folkmoot_wire::proto::{CursorValue, GroupInbox};

use super::*;

/// A group with two mentions, two threads with unread replies, and one without.
fn state(cursor: u64) -> ReadState {
    let thread = |(last, unread)| ThreadState {
        last,
        unread,
        ..ThreadState::default()
    };
    ReadState {
        cursor: Some(CursorValue {
            seq: cursor,
            ..CursorValue::default()
        }),
        mentions: 2,
        inbox: Some(Box::new(GroupInbox {
            threads: [(10, 15), (20, 1), (30, 0)].map(thread).into(),
            ..GroupInbox::default()
        })),
        ..ReadState::default()
    }
}

#[test]
fn a_thread_counts_once_and_a_muted_group_only_with_mentions_and_threads() {
    assert_eq!(badge_of(&state(1), 7, false), 7 + 2);
    assert_eq!(badge_of(&state(1), 7, true), 2 + 2);
    assert_eq!(badge_of(&state(1), 0, true), 2, "deleted mentions");
}

#[test]
fn an_app_that_moves_only_the_cursor_clears_its_icon() {
    let badges = [9, 10, 20].map(|cursor| badge_of(&state(cursor), 0, false));
    assert_eq!(badges, [2, 1, 0]);
}
