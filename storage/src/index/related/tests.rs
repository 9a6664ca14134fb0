use std::sync::Arc;

use folkmoot_wire::proto::{EntryHeader, Floor, Head, Kind, SealedEntry, Thread};
use folkmoot_wire::{GroupId, RegionId, Slot};
use prost::Message as _;

use super::{latest_change, recalled_entries, replies, threads, without_recalled};
use crate::batch::PASSES;
use crate::{Batch, Indexed, MemStore, Place, Store, Table, check_index, keys, value};

fn place() -> Place {
    Place {
        region: RegionId(1),
        group: GroupId::new(RegionId(1), Slot(3), [1; 11]),
    }
}

struct Log {
    store: Arc<dyn Store>,
    seq: u64,
}

impl Log {
    fn new() -> Self {
        Self {
            store: Indexed::over(Arc::new(MemStore::new())).unwrap(),
            seq: 0,
        }
    }

    fn add(&mut self, kind: Kind, thread: u64, target: u64) -> u64 {
        self.append(EntryHeader {
            kind: kind as i32,
            nick: "Ann".to_owned(),
            thread,
            target,
            ..EntryHeader::default()
        })
    }

    fn entry(&self, seq: u64) -> SealedEntry {
        let entry = crate::log::read_entry(&*self.store, &place().group, seq);
        entry.unwrap().unwrap()
    }

    fn append(&mut self, mut header: EntryHeader) -> u64 {
        self.seq += 1;
        header.seq = self.seq;
        let sealed = SealedEntry {
            header: header.encode_to_vec().into(),
            chain: vec![1; 32].into(),
            ..SealedEntry::default()
        };
        let mut batch = Batch::new();
        let key = keys::log::key(&place().group, self.seq);
        batch.put(Table::Log, key, value::encode_value(&sealed));
        self.store.write(batch).unwrap();
        assert_eq!(check_index(&*self.store).unwrap(), Ok(0));
        self.seq
    }

    fn threads(&self) -> Vec<Thread> {
        threads(&*self.store, &place(), 1, 1_000).unwrap()
    }

    fn replies(&self, root: u64, before: u64, limit: usize) -> (Vec<u64>, bool) {
        replies(&*self.store, &place(), root, before, limit).unwrap()
    }
}

#[test]
fn a_thread_has_its_replies_without_the_recalled_ones() {
    let mut log = Log::new();
    let root = log.add(Kind::Message, 0, 0);
    let first = log.add(Kind::Message, root, 0);
    log.add(Kind::Message, 0, 0);
    let second = log.add(Kind::Action, root, 0);
    let third = log.add(Kind::Message, root, 0);
    let thread = |replies, last| Thread {
        seq: root,
        replies,
        last,
        repliers: Vec::new(),
    };
    assert_eq!(log.threads(), [thread(3, third)]);
    assert_eq!(log.replies(root, 0, 2), (vec![second, third], true));
    assert_eq!(log.replies(root, second, 2), (vec![first], false));

    log.add(Kind::Recall, 0, third);
    log.add(Kind::Recall, 0, third);
    assert_eq!(log.threads(), [thread(2, second)]);
    log.add(Kind::Recall, 0, second);
    log.add(Kind::Recall, 0, first);
    assert_eq!(log.threads(), []);
}

#[test]
fn a_reply_to_a_later_message_is_in_no_thread() {
    let mut log = Log::new();
    log.add(Kind::Message, 7, 0);
    assert_eq!(log.threads(), []);
}

#[test]
fn the_latest_change_of_a_message_is_its_recall_or_its_last_edit() {
    let mut log = Log::new();
    let message = log.add(Kind::Message, 0, 0);
    let latest = |log: &Log| latest_change(&*log.store, &place(), message).unwrap();
    assert_eq!(latest(&log), None);
    log.add(Kind::Edit, 0, message);
    let edit = log.add(Kind::Edit, 0, message);
    assert_eq!(latest(&log), Some(edit));
    let recall = log.add(Kind::Recall, 0, message);
    log.add(Kind::Edit, 0, message);
    assert_eq!(
        latest(&log),
        Some(recall),
        "an edit does not bring the text back"
    );
}

#[test]
fn a_recall_erases_the_message_and_its_edits_also_the_later_ones() {
    let mut log = Log::new();
    let (message, other) = (log.add(Kind::Message, 0, 0), log.add(Kind::Message, 0, 0));
    let edit = log.add(Kind::Edit, 0, message);
    let recall = log.add(Kind::Recall, 0, message);
    let late = log.add(Kind::Edit, 0, message);
    let erased = |seq| {
        let entry = crate::log::read_entry(&*log.store, &place().group, seq).unwrap();
        entry.unwrap().is_erased()
    };
    assert_eq!([message, edit, late].map(erased), [true; 3]);
    assert_eq!([other, recall].map(erased), [false; 2]);
    let noted = recalled_entries(&*log.store, 10).unwrap();
    let noted: Vec<_> = noted.into_iter().map(|entry| entry.log).collect();
    let keys = [message, edit, late].map(|seq| keys::log::key(&place().group, seq));
    assert_eq!(noted, keys);
}

#[test]
fn a_recall_erases_an_edit_that_came_after_its_message_was_archived() {
    let (mut log, group) = (Log::new(), place().group);
    let message = log.add(Kind::Message, 0, 0);
    let mut batch = Batch::new();
    batch.delete(Table::Log, keys::log::key(&group, message));
    log.store.write(batch).unwrap();
    let edit = log.add(Kind::Edit, 0, message);
    log.add(Kind::Recall, 0, message);
    let entry = crate::log::read_entry(&*log.store, &group, edit).unwrap();
    assert!(entry.unwrap().is_erased());
}

#[test]
fn a_cut_erases_the_edits_of_the_messages_that_it_deletes_and_a_snapshot_does_not() {
    let (mut log, group) = (Log::new(), place().group);
    let (old, young) = (log.add(Kind::Message, 0, 0), log.add(Kind::Message, 0, 0));
    let edits = [old, young].map(|message| log.add(Kind::Edit, 0, message));
    let erased = |seq| {
        let entry = crate::log::read_entry(&*log.store, &group, seq).unwrap();
        entry.unwrap().is_erased()
    };

    // A chunk replaces everything up to the first edit.
    let mut chunk = Batch::new();
    chunk.delete_range(Table::Log, "", keys::log::key(&group, young + 1));
    for key in [old, young].map(|seq| keys::log::key(&group, seq)) {
        let stored = log.store.get(Table::Log, &key).unwrap().unwrap();
        chunk.put(Table::Log, key, stored);
    }
    log.store.write(chunk).unwrap();
    assert_eq!(edits.map(erased), [false, false]);

    let floor = Floor {
        seq: old,
        ..Floor::default()
    };
    let head = Head {
        floor: Some(floor),
        ..Head::default()
    };
    let (from, to) = keys::log::range(&group, 0, old + 1);
    let mut cut = Batch::new();
    cut.delete_range(Table::Log, from, to);
    let key = keys::heads::key(&group);
    cut.put(Table::Heads, key, value::encode_value(&head));
    log.store.write(cut).unwrap();
    assert_eq!(edits.map(erased), [true, false]);
    assert_eq!(recalled_entries(&*log.store, 10).unwrap().len(), 1);
    assert_eq!(check_index(&*log.store).unwrap(), Ok(0));
}

#[test]
fn a_recall_that_forgets_blanks_entries_of_any_kind_and_a_repair_keeps_them_so() {
    let mut log = Log::new();
    let [join, message, other] =
        [Kind::Join, Kind::Message, Kind::Message].map(|kind| log.add(kind, 0, 0));
    let edit = log.add(Kind::Edit, 0, message);
    let whole = log.entry(edit);
    let repaired = |log: &Log| without_recalled(&*log.store, &place(), edit, &whole).unwrap();
    assert_eq!(repaired(&log), whole);
    let recall = log.add(Kind::Recall, 0, message);
    assert_eq!(repaired(&log), whole.erased());
    for target in [join, message, recall] {
        log.append(EntryHeader {
            kind: Kind::Recall as i32,
            target,
            forgets: true,
            ..EntryHeader::default()
        });
    }
    let nick = |seq| log.entry(seq).decode_header().unwrap().nick;
    assert_eq!([join, message, edit, recall].map(nick), [""; 4]);
    assert_eq!(nick(other), "Ann");
    assert_eq!(repaired(&log), log.entry(edit));
    assert_eq!(recalled_entries(&*log.store, 9).unwrap().len(), 4);
    let second_notes = crate::deleted_ranges(&*log.store, &[], 9).unwrap();
    assert_eq!(second_notes.len(), 2);
}

#[test]
fn a_recall_does_not_search_its_batch_for_each_edit() {
    let passes = |edits: usize| {
        let mut log = Log::new();
        let message = log.add(Kind::Message, 0, 0);
        for _ in 0..edits {
            log.add(Kind::Edit, 0, message);
        }
        let before = PASSES.get();
        log.add(Kind::Recall, 0, message);
        let passes = PASSES.get() - before;
        let erased = recalled_entries(&*log.store, 1_000).unwrap();
        assert_eq!(erased.len(), edits + 1);
        passes
    };
    assert_eq!(passes(100), passes(10));
}
