use bytes::Bytes;
use folkmoot_wire::paging::Pager;
use folkmoot_wire::proto::{Attachment, Content, EntryHeader, Kind};

use super::{Change, Messages, count_page};
use crate::tests::log::{Log, group, text};

#[test]
fn a_recalled_message_keeps_no_text() {
    let recall = EntryHeader {
        kind: Kind::Recall as i32,
        target: 1,
        ..EntryHeader::default()
    };
    let message = EntryHeader {
        kind: Kind::Message as i32,
        ..EntryHeader::default()
    };
    let log = Log::new([
        (message, text("secret"), false),
        (recall, Content::default(), false),
    ]);
    let mut view = Messages::new(group(), log.point(0), 100);
    for entry in log.entries(1, 2) {
        view.append(entry);
    }
    let message = view.get(1).expect("it stays, without its text");
    assert!(message.recalled && message.entry.body.is_empty());
}

#[test]
fn a_page_of_another_history_is_refused() {
    let (log, other) = (Log::talk(6), {
        let mut other = Log::talk(3);
        other.0[0].salt = Bytes::from(vec![6; 16]);
        other
    });
    let mut view = Messages::new(group(), log.point(3), 100);
    assert!(view.prepend(&other.page(1, 3)).is_err(), "a changed entry");
    assert!(
        view.prepend(&log.page(1, 2)).is_err(),
        "not the page before"
    );
    assert!(view.all().is_empty());
    assert_eq!(view.prepend(&log.page(2, 3)), Ok(log.entries(2, 3)));
    assert!(
        view.prepend(&other.page(1, 1)).is_err(),
        "another beginning"
    );
    assert_eq!(view.prepend(&log.page(1, 1)), Ok(log.entries(1, 1)));
    assert_eq!(view.all().len(), 3);
}

#[test]
fn a_full_view_forgets_its_oldest_messages_which_can_be_loaded_again() {
    let log = Log::talk(50);
    let mut view = Messages::new(group(), log.point(0), 8);
    for entry in log.entries(1, 50) {
        view.append(entry);
        assert!(view.all().len() <= 8);
    }
    let first = view.first();
    assert_eq!(view.all()[0].seq(), first);
    let page = view.prepend(&log.page(first - 5, first - 1));
    assert_eq!(page.expect("a true page").len(), 5);
    assert_eq!(view.all()[0].seq(), first - 5);
}

#[test]
fn a_view_begins_again_when_entries_are_missing() {
    let log = Log::talk(9);
    let mut view = Messages::new(group(), log.point(0), 100);
    let mut entries = log.entries(1, 9);
    view.append(entries.remove(0));
    let mut later = entries.remove(6);
    later.follows = false;
    assert_eq!(view.append(later), [Change::Restarted]);
    assert_eq!(view.all().len(), 1);
    view.prepend(&log.page(1, 7)).expect("a true page");
    assert_eq!(view.all().len(), 8);
}

#[test]
fn edits_neither_push_their_message_out_nor_pile_up() {
    let entry = |kind: Kind, target, content: Content| {
        let header = EntryHeader {
            kind: kind as i32,
            target,
            ..EntryHeader::default()
        };
        (header, content, false)
    };
    let with_file = Content {
        attachments: vec![Attachment::default()],
        ..text("a file")
    };
    let mut entries = vec![
        entry(Kind::Message, 0, text("…")),
        entry(Kind::Edit, 1, with_file),
    ];
    entries.extend((3..=100).map(|n| entry(Kind::Edit, 1, text(&n.to_string()))));
    let log = Log::new(entries);
    // The message arrives before its edits, or after them on an older page.
    for first in [1, 2] {
        let mut view = Messages::new(group(), log.point(first - 1), 8);
        for entry in log.entries(first, 100) {
            view.append(entry);
        }
        if first > 1 {
            view.prepend(&log.page(1, 1)).expect("a true page");
        }
        let message = view.get(1).expect("the message");
        assert_eq!(message.text.as_deref(), Some("100"));
        assert_eq!(message.attachments.len(), 1);
        assert_eq!(view.changes[&1].len(), 2);
    }
}

#[test]
fn events_can_take_half_of_the_first_page() {
    let header = |kind: Kind| EntryHeader {
        kind: kind as i32,
        ..EntryHeader::default()
    };
    for (leaves, next_fetch) in [(25, None), (26, Some(200))] {
        let mut page = vec![header(Kind::Leave); leaves];
        page.resize(50, header(Kind::Message));
        let mut pager = Pager::opening();
        count_page(&mut pager, page.iter());
        assert_eq!(pager.next_fetch(), next_fetch);
    }
}

#[test]
fn a_view_skips_a_long_run_and_shows_the_latest_edit_in_it() {
    let entry = |kind: Kind, (target, thread): (u64, u64), skippable: u64, said: &str| {
        let header = EntryHeader {
            kind: kind as i32,
            target,
            thread,
            skippable,
            ..EntryHeader::default()
        };
        (header, text(said), false)
    };
    let messages = ["one", "two"].map(|said| entry(Kind::Message, (0, 0), 0, said));
    let run = (0..400).map(|before| match before {
        0..100 => entry(Kind::Edit, (1, 0), before, &format!("edit {before}")),
        _ => entry(Kind::Message, (0, 2), before, "reply"),
    });
    let log = Log::new(messages.into_iter().chain(run));
    let mut view = Messages::new(group(), log.point(402), 100);
    view.prepend(&log.page(393, 402)).expect("the newest page");
    assert_eq!((view.older_before(), view.has_skipped()), (3, false));
    view.skip_to(3, log.entries(102, 102));
    view.prepend(&log.page(1, 2))
        .expect("the page before the run");
    assert_eq!((view.all().len(), view.has_skipped()), (12, true));
    let text = view.get(1).and_then(|message| message.text.as_deref());
    assert_eq!(text, Some("edit 99"));
}

#[test]
fn replies_do_not_displace_the_newest_message_of_the_timeline() {
    let entry = |thread: u64| {
        let header = EntryHeader {
            kind: Kind::Message as i32,
            thread,
            ..EntryHeader::default()
        };
        (header, text("hello"), false)
    };
    let replies = std::iter::repeat_n(1, super::MESSAGES_MAX);
    let log = Log::new([0, 0].into_iter().chain(replies).map(entry));
    let mut view = Messages::new(group(), log.point(0), super::MESSAGES_MAX);
    for entry in log.entries(1, super::MESSAGES_MAX as u64 + 2) {
        view.append(entry);
    }
    assert_eq!(view.first(), 2);
}
