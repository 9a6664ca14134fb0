use folkmoot_wire::proto::{
    Activated, CursorValue, EntryHeader, GroupInfo, GroupProfile, GroupSummary, GroupValue, Head,
    Inbox, Kind, MemberSelf, MemberValue, Opening, Row, Settings, UnreadMention, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{RegionId, Slot, UserId};

use super::OpenGroup;
use crate::tests::log::{Log, group, text};

fn me() -> UserId {
    UserId::new(RegionId(1), Slot(1), [2; 11])
}

/// A group with an empty log, and its row.
fn open(members: u32) -> (OpenGroup, GroupSummary) {
    let info = GroupInfo {
        value: Some(GroupValue {
            member_count: members,
            ..GroupValue::default()
        }),
        head: Some(Head::default()),
        ..GroupInfo::default()
    };
    let activated = Activated {
        opening: Some(Box::new(Opening {
            info: Some(info),
            profile: Some(GroupProfile::default()),
            inbox: Some(Inbox::default()),
            ..Opening::default()
        })),
        ..Activated::default()
    };
    let open = OpenGroup::new(group(), me(), &activated, None);
    let row = GroupSummary {
        head: Some(Head::default()),
        ..GroupSummary::default()
    };
    (open.expect("an opening"), row)
}

/// An entry of another user, with this running count.
fn entry(kind: Kind, count: u64, target: u64) -> EntryHeader {
    EntryHeader {
        kind: kind as i32,
        sender: UserId::new(RegionId(1), Slot(1), [3; 11]).to_bytes(),
        countable: kind == Kind::Message,
        count,
        target,
        ..EntryHeader::default()
    }
}

/// Each entry has its seq as its text.
fn log(headers: Vec<EntryHeader>) -> Log {
    let numbered = (1_u64..).zip(headers);
    Log::new(numbered.map(|(seq, header)| (header, text(&seq.to_string()), false)))
}

fn messages(count: u64) -> Vec<EntryHeader> {
    (1..=count).map(|n| entry(Kind::Message, n, 0)).collect()
}

/// The last line and the unread count. `None`: the list has to ask.
fn shown(open: &OpenGroup, row: &mut GroupSummary) -> Option<(String, u64)> {
    let is_computed = open.update(row);
    is_computed.then(|| (row.last.clone().unwrap_or_default().text, row.unread))
}

#[test]
fn the_row_follows_messages_marks_edits_and_recalls() {
    let (mut open, mut row) = open(21);
    let mut headers = messages(2);
    headers.extend([
        entry(Kind::Join, 2, 0),
        entry(Kind::Edit, 2, 2),
        entry(Kind::Recall, 2, 2),
    ]);
    let log = log(headers);
    open.take_entries(&log.0[..3]);
    assert_eq!(shown(&open, &mut row), Some(("2".into(), 2)));
    open.take_entries(&log.0[..3]);
    assert_eq!(shown(&open, &mut row), Some(("2".into(), 2)));
    open.read_to(1);
    assert_eq!(shown(&open, &mut row), Some(("2".into(), 1)));
    open.take_entries(&log.0[3..4]);
    open.read_to(4);
    assert_eq!(shown(&open, &mut row), Some(("4".into(), 0)));
    open.take_entries(&log.0[4..]);
    assert_eq!(shown(&open, &mut row), Some((String::new(), 0)));
    assert!(row.last.is_some_and(|last| last.recalled));
}

#[test]
fn the_list_asks_whether_a_migrated_message_is_the_last() {
    let (mut open, mut row) = open(21);
    let mut headers = messages(1);
    headers.push(EntryHeader {
        said_ms: 1,
        countable: false,
        ..entry(Kind::Message, 1, 0)
    });
    open.take_entries(&log(headers).0);
    assert_eq!(shown(&open, &mut row), None);
}

#[test]
fn the_author_of_a_message_has_read_up_to_it() {
    let (mut open, mut row) = open(21);
    let mut headers = messages(3);
    headers[1].sender = me().to_bytes();
    open.take_entries(&log(headers).0);
    assert_eq!(shown(&open, &mut row), Some(("3".into(), 1)));
}

#[test]
fn the_list_asks_for_what_the_entries_do_not_tell() {
    let message = entry(Kind::Message, 2, 0);
    let mention = EntryHeader {
        mentions: vec![me().to_bytes()],
        ..message.clone()
    };
    let answer = EntryHeader {
        answers: me().to_bytes(),
        ..message.clone()
    };
    // The members, the second entry, and the number of entries whose push is lost.
    let cases = [
        (20, message.clone(), 0),
        (21, message, 1),
        (21, mention, 0),
        (21, answer, 0),
        (21, entry(Kind::Recall, 1, 1), 0),
        (21, entry(Kind::Profile, 1, 0), 0),
    ];
    for (case, (members, second, lost)) in cases.into_iter().enumerate() {
        let (mut open, mut row) = open(members);
        let log = log(vec![entry(Kind::Message, 1, 0), second]);
        open.take_entries(&log.0[lost..]);
        assert_eq!(shown(&open, &mut row), None, "case {case}");
    }
}

#[test]
fn a_reply_makes_the_list_ask_only_if_its_user_follows_a_thread() {
    let (mut open, mut row) = open(21);
    let reply = EntryHeader {
        thread: 1,
        in_thread: true,
        countable: false,
        ..entry(Kind::Message, 1, 0)
    };
    let log = log(vec![entry(Kind::Message, 1, 0), reply.clone(), reply]);
    open.take_entries(&log.0[..2]);
    assert_eq!(shown(&open, &mut row), Some(("1".into(), 1)));
    open.threads_changed();
    open.take_entries(&log.0[2..]);
    assert_eq!(shown(&open, &mut row), None);
}

#[test]
fn a_recall_or_a_cut_that_removes_a_pin_outdates_the_settings() {
    let (mut recalled, _) = open(21);
    recalled.profile.pins = vec![1];
    let log = log(vec![entry(Kind::Message, 1, 0), entry(Kind::Recall, 1, 1)]);
    recalled.take_entries(&log.0);
    assert_eq!(recalled.settings(), None);

    let (mut cut, _) = open(21);
    let mut profile = cut.profile().clone();
    cut.profile_changed(&profile);
    assert!(cut.settings().is_some());
    profile.version = vec![1_u8].into();
    cut.profile_changed(&profile);
    assert_eq!(cut.settings(), None);
}

#[test]
fn only_the_edge_knows_whether_a_mark_has_passed_a_mention() {
    let (mut open, mut row) = open(21);
    open.take_entries(&log(messages(3)).0);
    assert!(open.update(&mut row));
    (row.mentions, row.cursor) = (1, Some(CursorValue::default()));
    open.read_to(2);
    assert_eq!(shown(&open, &mut row), None);
    open.read_to(3);
    assert_eq!(shown(&open, &mut row), Some(("3".into(), 0)));
    assert_eq!(row.mentions, 0);
}

#[test]
fn the_list_asks_after_a_change_of_the_settings_of_its_user() {
    let (mut open, _) = open(21);
    let pinned = MemberValue {
        self_: Some(MemberSelf {
            hlc: 1,
            pinned: true,
            ..MemberSelf::default()
        }),
        ..MemberValue::default()
    };
    let rows = [Row {
        key: RowKey::Member(me()).to_bytes(),
        value: Some(row::Value::Member(pinned)),
    }];
    assert!(open.take_rows(&rows));
    assert!(!open.take_rows(&rows));
}

#[test]
fn an_answer_from_before_a_change_does_not_renew_the_settings() {
    let (mut open, _) = open(21);
    let log = log(vec![entry(Kind::Message, 1, 0), entry(Kind::Profile, 1, 0)]);
    open.take_entries(&log.0[..1]);
    let answer: Settings = open.settings().expect("those of the opening");
    open.gap(&Head::default());
    open.ask_settings(1);
    open.take_entries(&log.0[1..]);
    open.ask_settings(2);
    open.take_settings(1, &answer);
    assert_eq!(open.settings(), None);
    open.take_settings(2, &answer);
    assert_eq!(open.settings(), Some(answer));
}

#[test]
fn a_listed_mention_outlasts_the_cursor_until_a_mark_ends_it() {
    let (mut open, mut row) = open(21);
    open.take_entries(&log(messages(3)).0);
    assert!(open.update(&mut row));
    let mention = UnreadMention {
        seq: 2,
        entry: 2,
        ..UnreadMention::default()
    };
    (row.mentions, row.unread_mentions) = (1, vec![mention]);
    open.read_to(3);
    assert!(open.update(&mut row));
    assert_eq!((row.unread, row.mentions), (0, 1));
    open.read_mentions_to(2);
    assert!(open.update(&mut row));
    assert_eq!((row.mentions, row.unread_mentions.len()), (0, 0));
}
