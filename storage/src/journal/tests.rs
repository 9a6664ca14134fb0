use std::assert_matches;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread;

use bytes::Bytes;
use tempfile::TempDir;

use super::file::JournalFile;
use super::recovery::PIECE_BYTES;
use super::{FILE_BYTES, Journal, SMALL_RECORD_BYTES, ZEROS_BYTES};
use crate::conformance::Harness;
use crate::{Batch, Direction, MemStore, Pair, Read, Store, StoreError, Table, keys};

/// Small, so that tests have many files.
const SMALL: u64 = 2_000;

fn create(file_bytes: u64) -> (TempDir, PathBuf, Journal) {
    let parent = TempDir::new().unwrap();
    let folder = parent.path().join("journal");
    let journal = Journal::create(&folder, file_bytes).unwrap();
    (parent, folder, journal)
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let items = fs::read_dir(folder).unwrap();
    let mut files: Vec<PathBuf> = items.map(|item| item.unwrap().path()).collect();
    files.sort();
    files
}

fn put(number: u64, value: impl Into<Bytes>) -> Batch {
    let mut batch = Batch::new();
    batch.put(Table::Raft, number.to_be_bytes().to_vec(), value);
    batch
}

fn delete(from: u64, to: u64) -> Batch {
    let mut batch = Batch::new();
    let [from, to] = [from, to].map(|number| number.to_be_bytes().to_vec());
    batch.delete_range(Table::Raft, from, to);
    batch
}

fn text(number: u64) -> String {
    format!("value {number:030}")
}

fn commit(journal: &Journal, batch: Batch) {
    journal.write(batch).unwrap();
    journal.sync().unwrap();
}

fn all(read: &dyn Read) -> Vec<Pair> {
    let forward = Direction::Forward;
    let all = read.scan(Table::Raft, b"", keys::TABLE_END, usize::MAX, forward);
    all.unwrap()
}

fn synced(journal: &Journal) -> u64 {
    journal.synced().load(Ordering::Acquire)
}

fn damage(folder: &Path, synced: u64) -> String {
    match Journal::open_read_only(folder, synced) {
        Err(StoreError::Corrupt { detail }) => detail,
        other => panic!("not refused as damaged: {:?}", other.map(drop)),
    }
}

#[derive(Default)]
struct JournalHarness {
    journals: Vec<(Arc<Journal>, PathBuf)>,
    parents: Vec<TempDir>,
}

impl JournalHarness {
    fn add(&mut self, journal: Journal, folder: PathBuf) -> Arc<dyn Store> {
        let journal = Arc::new(journal);
        self.journals.push((Arc::clone(&journal), folder));
        journal
    }

    fn find(&self, store: &Arc<dyn Store>) -> (Arc<Journal>, PathBuf) {
        let mut journals = self.journals.iter();
        let found = journals.find(|(j, _)| std::ptr::addr_eq(Arc::as_ptr(j), Arc::as_ptr(store)));
        found.unwrap().clone()
    }
}

impl Harness for JournalHarness {
    fn open(&mut self) -> Arc<dyn Store> {
        let (parent, folder, journal) = create(SMALL);
        self.parents.push(parent);
        self.add(journal, folder)
    }

    fn reopen(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let (old, folder) = self.find(&store);
        self.add(Journal::open(&folder, synced(&old), SMALL).unwrap(), folder)
    }

    /// Loses everything that is not synced.
    fn crash(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let (old, folder) = self.find(&store);
        old.stop();
        let shared = &old.view.shared;
        let writer = shared.writer.as_ref().unwrap().lock();
        let _ = shared.health.fail(StoreError::Closed);
        let syncing = shared.syncing.lock();
        writer.file.truncate(&folder, synced(&old)).unwrap();
        drop((syncing, writer));
        self.reopen(store)
    }
}

crate::conformance_tests!(JournalHarness::default());

#[test]
fn a_power_cut_at_any_offset_loses_nothing_acknowledged() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    for number in 0..3 {
        commit(&journal, put(number, text(number)));
    }
    let acknowledged = synced(&journal);
    for number in 3..6 {
        journal.write(put(number, text(number))).unwrap();
    }
    let written = all(&journal);
    journal.close().unwrap();
    let path = files(&folder).remove(0);
    let whole = fs::read(&path).unwrap();
    for at in acknowledged as usize..whole.len() {
        let zeroed = |length: usize| {
            let mut bytes = whole.clone();
            bytes[at..whole.len().min(at + length)].fill(0);
            bytes
        };
        // The file ends early, its end was never written, or later pages came before this one.
        for bytes in [whole[..at].to_vec(), zeroed(whole.len()), zeroed(20)] {
            fs::write(&path, bytes).unwrap();
            let kept = all(&Journal::open_read_only(&folder, acknowledged).unwrap());
            assert!(kept.len() >= 3 && written.starts_with(&kept), "at {at}");
        }
    }
}

#[test]
fn records_after_a_gap_do_not_return() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    let gap = synced(&journal) as usize;
    for number in 0..2 {
        journal.write(put(number, text(number))).unwrap();
    }
    drop(journal);
    let path = files(&folder).remove(0);
    let mut bytes = fs::read(&path).unwrap();
    bytes[gap..gap + 20].fill(0);
    fs::write(&path, bytes).unwrap();
    // The new record ends exactly where the second old one began.
    let journal = Journal::open(&folder, 0, FILE_BYTES).unwrap();
    commit(&journal, put(7, text(7)));
    drop(journal);
    let kept = all(&Journal::open_read_only(&folder, 0).unwrap());
    assert_eq!(kept.len(), 1);
    assert_eq!(kept[0].1, text(7));
}

#[test]
fn a_changed_byte_in_the_synced_part_is_refused() {
    let (_parent, folder, journal) = create(200);
    for number in 0..5 {
        commit(&journal, put(number, text(number)));
    }
    let before_last = synced(&journal);
    commit(&journal, put(5, text(5)));
    let end = synced(&journal);
    journal.close().unwrap();
    let starts = JournalFile::list(&folder).unwrap();
    assert_eq!(starts.len(), 3);
    for (path, start) in files(&folder).into_iter().zip(starts) {
        let whole = fs::read(&path).unwrap();
        for at in 0..whole.len() {
            let mut bytes = whole.clone();
            bytes[at] ^= 0x10;
            fs::write(&path, bytes).unwrap();
            // Only the state store can tell that the last record was synced.
            let is_last = start + at as u64 >= before_last;
            let detail = damage(&folder, if is_last { end } else { 0 });
            assert!(detail.contains(&*folder.to_string_lossy()), "{detail}");
        }
        fs::write(&path, whole).unwrap();
    }
}

#[test]
fn a_missing_file_is_refused() {
    let (parent, folder, journal) = create(200);
    for number in 0..6 {
        commit(&journal, put(number, text(number)));
    }
    let end = synced(&journal);
    drop(journal);
    let expected = ["lacks its file", "is not continued", "older than the rest"];
    let aside = parent.path().join("aside");
    assert_eq!(files(&folder).len(), expected.len());
    for (path, expected) in files(&folder).into_iter().zip(expected) {
        fs::rename(&path, &aside).unwrap();
        let detail = damage(&folder, end);
        assert!(detail.contains(expected), "{detail}");
        fs::rename(&aside, &path).unwrap();
    }
    fs::remove_dir_all(&folder).unwrap();
    assert!(damage(&folder, 0).contains("is missing"));
}

#[test]
fn a_value_that_changes_on_the_disk_is_not_returned() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    commit(&journal, put(1, text(1)));
    let path = files(&folder).remove(0);
    let mut bytes = fs::read(&path).unwrap();
    bytes[synced(&journal) as usize - 1] ^= 1;
    fs::write(&path, bytes).unwrap();
    let read = journal.get(Table::Raft, &1u64.to_be_bytes());
    assert_matches!(read, Err(StoreError::Corrupt { .. }));
    let copied = journal.rewrite(Table::Raft, &[]);
    assert_matches!(copied, Err(StoreError::Corrupt { .. }));
}

#[test]
fn idle_values_do_not_keep_purged_files() {
    // One idle value, or several files of them.
    for idle in [1, 100] {
        let (_parent, folder, journal) = create(SMALL);
        for number in 0..idle {
            journal.write(put(number, text(number))).unwrap();
        }
        for number in 1_000..1_500 {
            journal.write(put(number, text(number))).unwrap();
            journal.write(delete(1_000, number - 5)).unwrap();
        }
        journal.sync().unwrap();
        // The sync wakes the cleaner.
        while journal.view.shared.is_cleaning_due() {
            journal.view.shared.check().unwrap();
            thread::yield_now();
        }
        let before = all(&journal);
        assert_eq!(before.len() as u64, idle + 6);
        journal.close().unwrap();
        let sizes = files(&folder).into_iter().map(|path| path.metadata());
        let bytes: u64 = sizes.map(|size| size.unwrap().len()).sum();
        assert!(bytes <= 2 * 61 * (idle + 6) + 2 * SMALL, "{bytes}");
        assert_eq!(all(&Journal::open_read_only(&folder, 0).unwrap()), before);
    }
}

#[test]
fn a_rewrite_removes_dead_values_from_all_files() {
    let (_parent, folder, journal) = create(SMALL);
    let is_on_disk = || {
        let mut contents = files(&folder)
            .into_iter()
            .map(|path| fs::read(path).unwrap());
        contents.any(|bytes| memchr::memmem::find(&bytes, b"secret").is_some())
    };
    for number in 0..50 {
        journal.write(put(number, text(number))).unwrap();
    }
    for number in [100, 101] {
        journal.write(put(number, "secret")).unwrap();
    }
    journal.write(put(100, "")).unwrap();
    commit(&journal, delete(101, 102));
    let before = all(&journal);
    assert!(is_on_disk());
    journal.rewrite(Table::Raft, &[]).unwrap();
    journal.close().unwrap();
    assert!(!is_on_disk());
    assert_eq!(all(&Journal::open_read_only(&folder, 0).unwrap()), before);
}

/// The machine fails after the live values were copied, and before the old file is deleted.
#[test]
fn a_file_that_was_not_deleted_brings_no_value_back() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    commit(&journal, put(1, "deleted later"));
    commit(&journal, put(2, "stays"));
    let path = files(&folder).remove(0);
    let old = fs::read(&path).unwrap();
    journal.rewrite(Table::Raft, &[]).unwrap();
    commit(&journal, delete(1, 2));
    let before = all(&journal);
    drop(journal);
    fs::write(&path, old).unwrap();
    let journal = Journal::open(&folder, 0, FILE_BYTES).unwrap();
    assert_eq!(all(&journal), before);
    journal.view.shared.free_due_files().unwrap();
    assert!(!path.exists());
}

#[test]
fn copies_do_not_overwrite_concurrent_writes() {
    let (_parent, folder, journal) = create(SMALL);
    let model = MemStore::new();
    thread::scope(|scope| {
        let rewrites = scope.spawn(|| {
            for _ in 0..10 {
                journal.rewrite(Table::Raft, &[]).unwrap();
            }
        });
        let mut step = 0u64;
        // A rewrite frees what was written during the previous one. On a slow disk, each would take
        // longer than the last if the writes had no limit.
        while !rewrites.is_finished() && step < 5_000 {
            step += 1;
            let number = step * 7 % 40;
            let batch = match step % 9 {
                0 => delete(number, number + 2),
                1 => put(number, ""),
                _ => put(number, text(step)),
            };
            model.write(batch.clone()).unwrap();
            journal.write(batch).unwrap();
            assert_eq!(all(&journal), all(&model));
        }
    });
    journal.close().unwrap();
    let reopened = Journal::open_read_only(&folder, 0).unwrap();
    assert_eq!(all(&reopened), all(&model));
    assert_eq!(reopened.write(put(1, "")), Err(StoreError::ReadOnly));
}

#[test]
fn a_failed_write_stops_the_journal() {
    let (_parent, folder, journal) = create(100);
    commit(&journal, put(1, text(1)));
    // The next file cannot be created.
    fs::create_dir(folder.join("new")).unwrap();
    let failed = journal.write(put(2, text(2)));
    assert_matches!(failed, Err(StoreError::Io { .. }));
    fs::remove_dir(folder.join("new")).unwrap();
    let read = journal.get(Table::Raft, b"").map(drop);
    for later in [journal.write(put(3, "")), journal.sync(), read] {
        assert_matches!(later, Err(StoreError::Failed { .. }));
    }
    assert!(journal.close().is_err());
    assert_eq!(all(&Journal::open(&folder, 0, 100).unwrap()).len(), 1);
}

#[test]
fn records_that_only_the_cache_had_are_written_again() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    commit(&journal, put(0, text(0)));
    let on_disk = synced(&journal);
    for number in 1..3 {
        journal.write(put(number, text(number))).unwrap();
    }
    journal.close().unwrap();
    let path = files(&folder).remove(0);
    let cached = fs::read(&path).unwrap();
    for known in [0, on_disk] {
        let recovered = super::recovery::recover(&folder, known, true).unwrap();
        // What the disk has after a failed sync.
        let mut disk = cached.clone();
        disk[on_disk as usize..].fill(0);
        fs::write(&path, disk).unwrap();
        recovered.make_durable(&folder).unwrap();
        assert_eq!(fs::read(&path).unwrap(), cached);
    }
}

#[test]
fn small_records_seldom_grow_the_file_and_survive_with_the_zeros_behind_them() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    let size = || files(&folder)[0].metadata().unwrap().len();
    let mut sizes = Vec::new();
    for number in 0..1_000 {
        journal.write(put(number, text(number))).unwrap();
        sizes.push(size());
    }
    sizes.dedup();
    assert_eq!(sizes.len(), 2);

    for number in 1_000..1_000 + (ZEROS_BYTES / SMALL_RECORD_BYTES) as u64 {
        commit(&journal, put(number, vec![1; SMALL_RECORD_BYTES]));
    }
    assert_eq!(size(), synced(&journal));

    commit(&journal, put(2_000, text(0)));
    let (before, end) = (all(&journal), synced(&journal));
    drop(journal);
    assert_eq!(size(), end + ZEROS_BYTES as u64);
    let journal = Journal::open(&folder, end, FILE_BYTES).unwrap();
    assert_eq!(all(&journal), before);
}

#[test]
fn a_file_that_ends_with_zeros_is_continued_by_the_next() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    commit(&journal, put(1, text(1)));
    let shared = &journal.view.shared;
    let begun = shared.with_writer(|writer| shared.begin_file(writer));
    begun.unwrap();
    commit(&journal, put(2, text(2)));
    let (before, end) = (all(&journal), synced(&journal));
    assert_eq!(all(&Journal::open_read_only(&folder, end).unwrap()), before);
}

#[cfg(target_os = "linux")]
#[test]
fn old_records_leave_the_page_cache_and_stay_readable() {
    use crate::page_cache::testing::{shows_evictions, uncached_bytes};

    const MIB: usize = 1024 * 1024;
    let (parent, folder, journal) = create(3 * MIB as u64);
    let value = |number: u64| vec![number as u8; MIB];
    for number in 0..30 {
        commit(&journal, put(number, value(number)));
    }
    if shows_evictions(parent.path()) {
        for file in &files(&folder)[..3] {
            assert!(uncached_bytes(file) >= 2 * MIB, "{}", file.display());
        }
    } else {
        eprintln!("the page cache is not checked: this file system shows no evictions");
    }
    for number in 0..30_u64 {
        let found = journal.get(Table::Raft, &number.to_be_bytes()).unwrap();
        assert!(found.unwrap() == value(number), "value {number}");
    }
}

#[test]
fn recovery_reads_records_across_pieces_and_notices_damage_pieces_before_the_end() {
    let (_parent, folder, journal) = create(FILE_BYTES);
    let third = PIECE_BYTES / 3;
    for (number, bytes) in (0..).zip([third, third, third, 3 * PIECE_BYTES, 1, third]) {
        commit(&journal, put(number, vec![7_u8; bytes]));
    }
    let written = all(&journal);
    assert_eq!(written.len(), 6);
    journal.close().unwrap();
    assert!(all(&Journal::open_read_only(&folder, 0).unwrap()) == written);

    // Only the records after the large one show that it was synced.
    let path = &files(&folder)[0];
    let mut bytes = fs::read(path).unwrap();
    bytes[2 * PIECE_BYTES] ^= 1;
    fs::write(path, bytes).unwrap();
    assert!(damage(&folder, 0).contains("was synced, but has a damaged record"));
}
