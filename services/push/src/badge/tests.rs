use folkmoot_wire::proto::{CursorValue, GroupInbox, Head};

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
    assert_eq!(badge_of(&state(1), 7, NotifyAbout::All), 7 + 2);
    assert_eq!(badge_of(&state(1), 7, NotifyAbout::Nothing), 2 + 2);
    assert_eq!(
        badge_of(&state(1), 0, NotifyAbout::Nothing),
        2,
        "deleted mentions"
    );
}

#[test]
fn a_group_that_notifies_about_mentions_counts_only_those() {
    assert_eq!(badge_of(&state(1), 2_000, NotifyAbout::Mentions), 2 + 2);
    let for_all = ReadState {
        head: Some(Head {
            seq: 2_001,
            count: 2_000,
            at_all: 1,
            ..Head::default()
        }),
        ..ReadState::default()
    };
    assert_eq!(badge_of(&for_all, 2_000, NotifyAbout::Mentions), 1);
    assert_eq!(badge_of(&for_all, 2_000, NotifyAbout::Nothing), 0);
}

#[test]
fn an_app_that_moves_only_the_cursor_clears_its_icon() {
    let badges = [9, 10, 20].map(|cursor| badge_of(&state(cursor), 0, NotifyAbout::All));
    assert_eq!(badges, [2, 1, 0]);
}
