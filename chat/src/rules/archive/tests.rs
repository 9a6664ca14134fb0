use std::assert_matches;

use bytes::Bytes;
use folkmoot_storage::{Place, archive, archived_unread, inbox, log};
use folkmoot_wire::limits::retention::HOOK_WAIT_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{
    AddPart, Append, CursorBatch, CursorChange, CutLog, EntryFiles, HoldCheck, Kind, RecallAll,
    Recalls, ReplacePart, RetentionLimits, SealedEntry, SettingsChange, StalePartValue, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};

use crate::cut_plan::{Plan, Planner};
use crate::rules::settings::tests::set;
use crate::testing::{Got, Home, check_laws, got, group, user};

const LIMITS: RetentionLimits = RetentionLimits {
    keep_ms: 60_000,
    at_least_ms: 0,
    dissolved_ms: 0,
    former: None,
};

struct Chat {
    home: Home,
    entries: Vec<SealedEntry>,
}

impl Chat {
    /// User 2 sends the entries 4 to 12. Entry 7 replies to 4, and 8 edits it.
    fn new() -> Self {
        let mut home = Home::at(version::APPLY_16);
        home.open_group(group(1), user(1), &[user(2), user(3)]);
        for seq in 4..=12 {
            let (kind, thread, target) = match seq {
                7 => (Kind::Message, 4, 0),
                8 => (Kind::Edit, 0, 4),
                _ => (Kind::Message, 0, 0),
            };
            home.ms += 1_000;
            let append = Append {
                thread,
                target,
                ..home.fresh(user(2), kind)
            };
            assert_eq!(home.one(group(1), append), Got::Seq(seq));
        }
        let entry = |seq| log::read_entry(&*home.store, &group(1), seq).unwrap();
        let entries = (1..=12).filter_map(entry).collect();
        Self { home, entries }
    }

    /// Like `new`, but with two archived parts, which end at the entries 6 and 9.
    fn archived() -> Self {
        let mut chat = Self::new();
        for part in [chat.part(0, 6), chat.part(6, 9)] {
            chat.accepts(Op::AddPart(part));
        }
        chat
    }

    fn part(&self, after: usize, last: usize) -> AddPart {
        let mut add = AddPart::of(&self.entries[after..last]).unwrap();
        add.part.as_mut().unwrap().object = "old".into();
        AddPart { read_to: 12, ..add }
    }

    #[track_caller]
    fn accepts(&mut self, op: Op) {
        let result = got(&self.home.quiet(Some(group(1)), op));
        assert_matches!(result, Got::Done | Got::Seq(_));
        check_laws(&*self.home.store);
    }

    /// The head has a digest of the rows, so it shows each change.
    #[track_caller]
    fn refuses(&mut self, op: Op, code: Code) {
        let before = self.home.head(group(1));
        assert_eq!(got(&self.home.quiet(Some(group(1)), op)), Got::No(code));
        assert_eq!(self.home.head(group(1)), before);
    }

    fn with_header(&self, seq: usize) -> HoldCheck {
        HoldCheck {
            archived_headers: vec![self.entries[seq - 1].header.clone()],
            ..HoldCheck::default()
        }
    }

    fn recall(&mut self, sender: u8, target: u64, check: HoldCheck) -> Got {
        let append = Append {
            target,
            hold_check: Some(Box::new(check)),
            ..self.home.fresh(user(sender), Kind::Recall)
        };
        self.home.one(group(1), append)
    }

    fn stale(&self, last: u64) -> StalePartValue {
        let rows = archive::part_and_recalls(&*self.home.store, &group(1), last);
        rows.unwrap().unwrap().1
    }

    fn expire(&mut self, seq: usize) {
        self.home.ms = self.entries[seq - 1].decode_header().unwrap().hlc_ms() + LIMITS.keep_ms;
    }

    fn planned<T>(&self, ask: impl FnOnce(&Planner<'_>) -> T) -> T {
        let (home, head) = (&self.home, self.home.head(group(1)));
        ask(&Planner::new(&*home.store, group(1), &head, LIMITS, home.ms).unwrap())
    }

    fn plan(&self) -> Plan {
        self.planned(|it| it.plan(|| Ok(None)).unwrap())
    }
}

fn cut(floor: u64) -> CutLog {
    CutLog {
        meta_version: 0,
        limits: Some(LIMITS),
        step: Some(Step::Floor(floor)),
    }
}

fn replace(last: u64, (old, new): (&'static str, &'static str), stale_changed: u64) -> ReplacePart {
    ReplacePart {
        last,
        old_object: old.into(),
        object: new.into(),
        stale_changed,
        ..ReplacePart::default()
    }
}

#[test]
fn only_a_part_that_matches_the_oldest_entries_replaces_them() {
    let mut chat = Chat::new();
    let (mut forked, mut unlinked) = (chat.part(0, 6), chat.part(0, 9));
    forked.part.as_mut().unwrap().chain = Bytes::new();
    unlinked.links.clear();
    for add in [AddPart::default(), chat.part(0, 12), unlinked] {
        chat.refuses(Op::AddPart(add), Code::Invalid);
    }
    for add in [chat.part(1, 6), forked] {
        chat.refuses(Op::AddPart(add), Code::Conflict);
    }
    // During the upload.
    assert_eq!(chat.recall(2, 7, HoldCheck::default()), Got::Seq(13));
    chat.refuses(Op::AddPart(chat.part(0, 7)), Code::Conflict);
    chat.accepts(Op::AddPart(chat.part(0, 6)));
    chat.refuses(Op::AddPart(chat.part(0, 6)), Code::Conflict);
    let head = chat.home.head(group(1));
    assert_eq!((head.floor_seq(), head.seq_before_stored()), (0, 6));
}

#[test]
fn a_recall_obeys_rights_and_holds_and_reaches_edits_in_other_parts() {
    let mut chat = Chat::archived();
    let edit = chat.home.on(group(1), Kind::Edit, user(2), 4);
    assert_eq!(edit, Got::No(Code::TargetNotFound));
    assert_eq!(chat.recall(2, 4, chat.with_header(5)), Got::No(Code::Busy));
    let mut check = chat.with_header(4);
    assert_eq!(chat.recall(3, 4, check.clone()), Got::No(Code::Forbidden));
    check.whole_group = true;
    assert_eq!(chat.recall(2, 4, check.clone()), Got::No(Code::Busy));
    assert!(chat.stale(6).recalled.is_empty());
    check.copied_to = 12;
    assert_eq!(chat.recall(2, 4, check), Got::Seq(13));
    assert_eq!(chat.stale(6).recalled, [4]);
    assert_eq!(chat.stale(9).recalled, [4]);
}

#[test]
fn with_its_header_an_archived_message_takes_edits_and_its_author_is_answered() {
    let mut chat = Chat::archived();
    let edit = |chat: &mut Chat, sender: u8| {
        let append = Append {
            target: 5,
            hold_check: Some(Box::new(chat.with_header(5))),
            ..chat.home.fresh(user(sender), Kind::Edit)
        };
        chat.home.one(group(1), append)
    };
    assert_eq!(edit(&mut chat, 2), Got::No(Code::TargetNotFound));
    chat.home.raise(version::APPLY_17);
    assert_eq!(edit(&mut chat, 3), Got::No(Code::Forbidden));
    assert_eq!(edit(&mut chat, 2), Got::Seq(13));

    let answer = Append {
        reply_to: 5,
        hold_check: Some(Box::new(chat.with_header(5))),
        ..chat.home.fresh(user(3), Kind::Message)
    };
    assert_eq!(chat.home.one(group(1), answer), Got::Seq(14));
    let entry = log::read_entry(&*chat.home.store, &group(1), 14).unwrap();
    let header = entry.unwrap().decode_header().unwrap();
    assert_eq!(header.answers, user(2).to_bytes());

    assert_eq!(chat.recall(2, 5, chat.with_header(5)), Got::Seq(15));
    assert_eq!(edit(&mut chat, 2), Got::No(Code::TargetNotFound));
}

#[test]
fn only_a_part_that_is_given_up_forgets_its_files() {
    // A usual rewrite of this part names the chain of entry 6.
    for (apply_version, chain_of, files) in [
        (version::APPLY_17, 6, 1),
        (version::APPLY_17, 9, 0),
        (version::APPLY_16, 9, 1),
    ] {
        let mut chat = Chat::new();
        let mut add = chat.part(6, 9);
        add.part.as_mut().unwrap().files.push(EntryFiles {
            message: 9,
            ..EntryFiles::default()
        });
        for part in [chat.part(0, 6), add] {
            chat.accepts(Op::AddPart(part));
        }
        chat.home.raise(apply_version);
        chat.accepts(Op::ReplacePart(ReplacePart {
            floor_chain: chat.entries[chain_of - 1].chain.clone(),
            ..replace(9, ("old", "new"), 0)
        }));
        let rows = archive::part_and_recalls(&*chat.home.store, &group(1), 9);
        assert_eq!(rows.unwrap().unwrap().0.value.files.len(), files);
    }
}

#[test]
fn a_held_copy_must_not_lack_an_archived_edit() {
    let mut chat = Chat::archived();
    let mut check = chat.with_header(4);
    (check.whole_group, check.copied_to) = (true, 7);
    assert_eq!(chat.recall(2, 4, check), Got::No(Code::Busy));
}

#[test]
fn a_part_stays_stale_until_its_object_obeys_each_recall() {
    let mut chat = Chat::archived();
    chat.recall(2, 4, chat.with_header(4));
    let overtaken = Op::ReplacePart(replace(6, ("old", "new"), chat.stale(6).changed));
    chat.recall(1, 5, chat.with_header(5));
    chat.accepts(overtaken.clone());
    chat.refuses(overtaken, Code::Conflict);
    let stale = chat.stale(6);
    assert_eq!(stale.recalled, [4, 5]);
    chat.accepts(Op::ReplacePart(replace(6, ("new", "last"), stale.changed)));
    assert_eq!(chat.home.row(group(1), RowKey::StalePart(6)), None);
}

#[test]
fn an_erasure_blanks_entries_and_takes_the_user_out_of_threads() {
    let mut chat = Chat::archived();
    let erase = |seq, check| {
        Op::RecallAll(RecallAll {
            user: user(2).to_bytes(),
            seqs: vec![10, seq],
            forgets: true,
            meta_version: 0,
            items: None,
            keeps_before_ms: 0,
            hold_check: Some(check),
        })
    };
    chat.refuses(erase(7, HoldCheck::default()), Code::Busy);
    chat.accepts(erase(7, chat.with_header(7)));
    chat.accepts(erase(8, chat.with_header(8)));
    assert_eq!(chat.stale(6).forgotten, [4]);
    assert_eq!(chat.stale(9).forgotten, [7, 4]);
    let links = chat.home.row(group(1), RowKey::Links(4, 9));
    let Some(row::Value::Links(links)) = links else {
        panic!("no links")
    };
    assert!(links.replies.is_empty() && links.repliers.is_empty());
}

#[test]
fn a_cursor_moves_through_the_archive_with_the_right_counts() {
    let mut chat = Chat::archived();
    for seq in 4..=10 {
        let changes = vec![CursorChange {
            user: user(3).to_bytes(),
            seq,
            ..CursorChange::default()
        }];
        chat.accepts(Op::Cursors(CursorBatch { changes }));
        let cursor = chat.home.row(group(1), RowKey::Cursor(user(3)));
        let Some(row::Value::Cursor(cursor)) = cursor else {
            panic!("no cursor")
        };
        let header = chat.entries[seq as usize - 1].decode_header().unwrap();
        assert_eq!((cursor.seq, cursor.count), (seq, header.count));
    }
}

#[test]
fn a_cut_deletes_whole_parts_with_their_rows() {
    let mut chat = Chat::archived();
    chat.refuses(Op::CutLog(cut(6)), Code::Invalid);
    chat.expire(7);
    assert_eq!(chat.plan(), Plan::Cut(Step::Floor(6)));
    chat.refuses(Op::CutLog(cut(7)), Code::Invalid);
    chat.accepts(Op::CutLog(cut(6)));
    assert_eq!(chat.home.row(group(1), RowKey::Part(6)), None);
    assert_eq!(chat.stale(9).recalled, [4]);
    assert_matches!(chat.plan(), Plan::Wait(ms) if ms > chat.home.ms);
    chat.expire(10);
    assert_eq!(chat.plan(), Plan::Cut(Step::Floor(10)));
    chat.accepts(Op::CutLog(cut(10)));
    for key in [RowKey::Part(9), RowKey::StalePart(9), RowKey::Links(4, 9)] {
        assert_eq!(chat.home.row(group(1), key), None);
    }
}

#[test]
fn a_new_object_raises_the_floor_within_the_first_part() {
    let (mut chat, floor) = (Chat::archived(), Chat::new().home.floor_at(group(1), 4));
    let within = |last, seq| {
        Op::ReplacePart(ReplacePart {
            cut: Some(cut(seq)),
            floor_chain: floor.chain.clone(),
            ..replace(last, ("old", "new"), 0)
        })
    };
    chat.expire(4);
    for (pause_ms, due) in [(0, Some(4)), (LIMITS.keep_ms, None)] {
        assert_eq!(
            chat.planned(|it| it.floor_within_part(pause_ms).unwrap()),
            due
        );
    }
    chat.refuses(within(6, 5), Code::Invalid);
    chat.expire(7);
    chat.refuses(within(6, 6), Code::Invalid);
    chat.refuses(within(9, 7), Code::Invalid);
    chat.accepts(within(6, 4));
    assert_eq!(chat.home.head(group(1)).floor, Some(floor));
    let part = archive::part_with(&*chat.home.store, &group(1), 5).unwrap();
    assert_eq!(part.unwrap().after(), 4);
    assert_eq!(chat.stale(9).recalled, [4]);
}

#[test]
fn the_next_part_has_nothing_young_owed_or_expired() {
    let mut chat = Chat::new();
    let end = |chat: &Chat, age_ms, owed| {
        chat.planned(|it| it.end_of_next_part(5..=10, age_ms, || Ok(owed)).unwrap())
    };
    assert_eq!(end(&chat, 1, None), Some(10));
    assert_eq!(end(&chat, 3_500, None), Some(8));
    assert_eq!(end(&chat, 7_500, None), None);
    assert_eq!(end(&chat, 1, Some(8)), Some(6));
    assert_eq!(end(&chat, 1, Some(6)), None);
    let (head, late_ms) = (chat.home.head(group(1)), chat.home.ms + 2 * HOOK_WAIT_MS);
    for (is_held, expected) in [(false, 10), (true, 6)] {
        let limits = RetentionLimits::default();
        let planner = Planner::new(&*chat.home.store, group(1), &head, limits, late_ms).unwrap();
        let planner = planner.held_for_hook(is_held);
        let last = planner.end_of_next_part(5..=10, 1, || Ok(Some(8)));
        assert_eq!(last.unwrap(), Some(expected));
    }
    chat.expire(1);
    assert_eq!(end(&chat, 1, None), None);
}

#[test]
fn unread_counts_know_the_mentions_and_recalls_in_the_archive() {
    let mut home = Home::at(version::APPLY_18);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    // The entries 4 to 8 mention user 3.
    for _ in 4..=8 {
        let append = Append {
            mentions: vec![user(3).to_bytes()],
            ..home.fresh(user(2), Kind::Message)
        };
        home.one(group(1), append);
    }
    home.on(group(1), Kind::Recall, user(2), 5);
    home.say(group(1), user(2));
    let entry = |seq| log::read_entry(&*home.store, &group(1), seq).unwrap();
    let mut entries: Vec<SealedEntry> = (1..=10).filter_map(entry).collect();
    entries[4] = entries[4].erased();
    let mut chat = Chat { home, entries };
    for (after, last) in [(0, 6), (6, 9)] {
        chat.accepts(Op::AddPart(AddPart {
            read_to: 10,
            ..chat.part(after, last)
        }));
    }
    let unread = |chat: &Chat, who: u8, read_to: u64| {
        let (place, head) = (Place::of_origin(group(1)), chat.home.head(group(1)));
        let (store, mut recalls) = (&*chat.home.store, Recalls::default());
        let found =
            archived_unread(store, &place, head, (&user(who), read_to), &mut recalls).unwrap();
        let listed = inbox(store, &place, user(who), read_to, false, &found).unwrap();
        let recalled: u64 = recalls
            .messages
            .iter()
            .map(|run| run.last - run.before)
            .sum();
        (listed.unwrap_or_default().mentions, recalled)
    };
    assert_eq!(unread(&chat, 3, 0), (vec![4, 6, 7, 8], 1));
    assert_eq!(unread(&chat, 1, 0), (vec![], 1));
    assert_eq!(chat.recall(2, 7, chat.with_header(7)), Got::Seq(11));
    assert_eq!(unread(&chat, 3, 0), (vec![4, 6, 8], 2));
    let changed = chat.stale(9).changed;
    chat.accepts(Op::ReplacePart(replace(9, ("old", "new"), changed)));
    assert_eq!(chat.stale(9), StalePartValue::default());
    assert_eq!(unread(&chat, 3, 5), (vec![6, 8], 1));
    assert_eq!(unread(&chat, 3, 9), (vec![], 0));
}

#[test]
fn a_recalled_reply_at_the_start_of_a_part_leaves_earlier_messages_unread() {
    let mut chat = Chat::new();
    let apart = SettingsChange {
        threads_apart: true,
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut chat.home, 1, apart), Got::Seq(13));
    let reply = Append {
        thread: 5,
        ..chat.home.fresh(user(3), Kind::Message)
    };
    assert_eq!(chat.home.one(group(1), reply), Got::Seq(14));
    let entry = |seq| log::read_entry(&*chat.home.store, &group(1), seq).unwrap();
    chat.entries = (1..=14).filter_map(entry).collect();
    assert!(!chat.entries[13].decode_header().unwrap().countable);
    chat.home.say(group(1), user(1));
    for (after, last) in [(0, 13), (13, 14)] {
        chat.accepts(Op::AddPart(AddPart {
            read_to: 15,
            ..chat.part(after, last)
        }));
    }
    assert_eq!(chat.recall(3, 14, chat.with_header(14)), Got::Seq(16));
    for read_to in [0, 13] {
        let (place, head) = (Place::of_origin(group(1)), chat.home.head(group(1)));
        let (store, mut recalls) = (&*chat.home.store, Recalls::default());
        archived_unread(store, &place, head, (&user(2), read_to), &mut recalls).unwrap();
        assert_eq!(recalls, Recalls::default());
    }
}

#[test]
fn a_followed_thread_counts_its_archived_replies() {
    let mut chat = Chat::new();
    let apart = SettingsChange {
        threads_apart: true,
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut chat.home, 1, apart), Got::Seq(13));
    let reply = Append {
        thread: 5,
        ..chat.home.fresh(user(3), Kind::Message)
    };
    assert_eq!(chat.home.one(group(1), reply), Got::Seq(14));
    let entry = |seq| log::read_entry(&*chat.home.store, &group(1), seq).unwrap();
    chat.entries = (1..=14).filter_map(entry).collect();
    chat.home.say(group(1), user(1));
    chat.accepts(Op::AddPart(AddPart {
        read_to: 15,
        ..chat.part(0, 14)
    }));
    let (place, head) = (Place::of_origin(group(1)), chat.home.head(group(1)));
    let store = &*chat.home.store;
    let found = archived_unread(store, &place, head, (&user(2), 15), &mut Recalls::default());
    let listed = inbox(store, &place, user(2), 15, false, &found.unwrap()).unwrap();
    let threads = listed.unwrap().threads;
    let thread = threads.iter().find(|thread| thread.root == 5).unwrap();
    assert_eq!((thread.unread, thread.last), (1, 14));
}
