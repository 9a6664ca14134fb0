mod everyday;

use std::fs;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::value::encode_value;
use folkmoot_storage::{Batch, Indexed, MemStore, Place, Table, keys, log};
use folkmoot_wire::entry::{chain_from, seal};
use folkmoot_wire::proto::{Content, EntryHeader, Floor, Head, Kind, Search};
use folkmoot_wire::{GroupId, RegionId, Slot};
use folkmoot_words::INDEX_VERSION;
use prost::Message;
use tantivy::Term;
use tempfile::TempDir;

use super::*;
use crate::index::{Searched, SearchedGroups, is_damage};
use crate::query::Query;

const PATIENCE: Duration = Duration::from_secs(60);
const NEVER: Duration = Duration::from_secs(1_000_000);

fn area(first: u16, last: u16) -> Area {
    Area {
        region: RegionId(1),
        slots: (Slot(first), Slot(last)),
    }
}

fn group(slot: u16) -> GroupId {
    GroupId::new(RegionId(1), Slot(slot), [7; 11])
}

fn until(what: &str, mut is_done: impl FnMut() -> bool) {
    let end = Instant::now() + PATIENCE;
    while !is_done() {
        assert!(Instant::now() < end, "{what}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// A store with logs, and a folder for their index.
struct Node {
    folder: TempDir,
    store: Arc<dyn Store>,
    changes: Arc<Changes>,
}

impl Node {
    fn new() -> Self {
        let changes = Arc::<Changes>::default();
        Self {
            folder: tempfile::tempdir().unwrap(),
            store: changes.watch(Indexed::over(Arc::new(MemStore::new())).unwrap()),
            changes,
        }
    }

    fn start(&self, purge_every: Duration) -> Indexer {
        self.start_on_disk(purge_every, |_| u64::MAX)
    }

    fn start_on_disk(&self, purge_every: Duration, free_bytes: fn(&Path) -> u64) -> Indexer {
        self.start_with(IndexOptions {
            purge_every,
            free_bytes,
            ..self.options()
        })
    }

    /// Starts an index whose timers never commit, and waits until it has the existing messages.
    fn start_without_timers(&self) -> Indexer {
        let indexer = self.start_with(IndexOptions {
            commit_after: NEVER,
            ..self.options()
        });
        until("the index", || indexer.status().state == IndexState::Ready);
        indexer
    }

    fn options(&self) -> IndexOptions {
        IndexOptions {
            folder: self.folder.path().to_owned(),
            purge_every: NEVER,
            index_every: Duration::from_millis(20),
            commit_after: Duration::from_millis(20),
            changes: Arc::clone(&self.changes),
            free_bytes: |_| u64::MAX,
        }
    }

    fn start_with(&self, options: IndexOptions) -> Indexer {
        let indexer = Indexer::start(options, Arc::clone(&self.store)).unwrap();
        indexer.set_areas(vec![area(0, 99)], false);
        indexer
    }

    /// Waits until the thread has ended. Changes go unnoticed until the next start.
    fn stop(&mut self, indexer: Indexer) {
        let published = Arc::clone(&indexer.published);
        drop(indexer);
        until("the end of the thread", || {
            Arc::strong_count(&published) == 1
        });
        self.changes = Arc::default();
        self.store = self.changes.watch(Arc::clone(&self.store));
    }

    fn head(&self, group: GroupId) -> Head {
        let head = log::read_head(&*self.store, &group).unwrap();
        head.unwrap_or_default()
    }

    fn append(&self, group: GroupId, kind: Kind, target: u64, text: &str) {
        let mut head = self.head(group);
        head.seq += 1;
        let header = EntryHeader {
            seq: head.seq,
            hlc: Hlc::from_parts(1_000 + head.seq, 0).as_u64(),
            kind: kind.into(),
            target,
            ..EntryHeader::default()
        };
        let content = Content {
            text: text.to_owned(),
            ..Content::default()
        };
        let before = chain_from(&head.chain).unwrap_or_default();
        let salt = Bytes::from_static(&[1; 16]);
        let entry = seal(&before, &header, salt, content.encode_to_vec().into());
        head.chain = entry.chain.clone();
        let mut batch = Batch::new();
        let key = keys::log::key(&group, head.seq);
        batch.put(Table::Log, key, encode_value(&entry));
        batch.put(Table::Heads, keys::heads::key(&group), encode_value(&head));
        self.store.write(batch).unwrap();
    }

    fn say(&self, group: GroupId, texts: &[&str]) {
        for text in texts {
            self.append(group, Kind::Message, 0, text);
        }
    }

    fn cut(&self, group: GroupId, seq: u64) {
        let floor = Floor {
            seq,
            ..Floor::default()
        };
        let head = Head {
            floor: Some(floor),
            ..self.head(group)
        };
        let (from, to) = keys::log::range(&group, 0, seq + 1);
        let mut batch = Batch::new();
        batch.delete_range(Table::Log, from, to);
        batch.put(Table::Heads, keys::heads::key(&group), encode_value(&head));
        self.store.write(batch).unwrap();
    }

    fn remove(&self, group: GroupId) {
        let (from, to) = keys::prefix_range(group.as_bytes());
        let mut batch = Batch::new();
        batch.delete_range(Table::Log, from.clone(), to.clone());
        batch.delete_range(Table::Heads, from, to);
        self.store.write(batch).unwrap();
    }

    fn files(&self, number: u64, extension: &str) -> Vec<PathBuf> {
        let files = fs::read_dir(self.folder.path().join(number.to_string()));
        let paths = files.into_iter().flatten().flatten().map(|f| f.path());
        paths
            .filter(|path| path.extension().is_some_and(|end| end == extension))
            .collect()
    }

    /// The number of committed segments of the first index. Each commit of messages adds one.
    fn segments(&self) -> usize {
        let index = tantivy::Index::open_in_dir(self.folder.path().join("1")).unwrap();
        index.searchable_segment_ids().unwrap().len()
    }

    /// Whether a file of the first index may still have this word, also of a deleted message.
    fn may_have(&self, word: &str) -> bool {
        let look = || -> tantivy::Result<bool> {
            let index = tantivy::Index::open_in_dir(self.folder.path().join("1"))?;
            let field = index.schema().get_field(&format!("words{INDEX_VERSION}"))?;
            let term = Term::from_field_text(field, word);
            let searcher = index.reader()?.searcher();
            let has_old_files = self.files(1, "term").len() != searcher.segment_readers().len();
            Ok(has_old_files || searcher.doc_freq(&term)? > 0)
        };
        look().unwrap_or(true)
    }
}

fn parse(query: &str) -> Query {
    let search = Search {
        query: query.to_owned(),
        ..Search::default()
    };
    Query::parse(&search, None).unwrap()
}

fn searched(slots: &[u16]) -> SearchedGroups {
    let one = |slot: &u16| {
        let (place, hidden) = (Place::of_origin(group(*slot)), Vec::new());
        (place.group, Searched { place, hidden })
    };
    slots.iter().map(one).collect()
}

/// The slots and seqs that the index alone finds; `None` while it lacks a part of the first group.
fn found(indexer: &Indexer, query: &str, is_similar: bool) -> Option<Vec<(u16, u64)>> {
    found_in(indexer, (query, is_similar), &[1, 60], |_, _| true)
}

/// The slots and seqs of the newest 100 hits that the index alone finds in the groups with these
/// slots; `None` while it lacks a part of the first group.
fn found_in(
    indexer: &Indexer,
    (query, is_similar): (&str, bool),
    slots: &[u16],
    may_read: impl FnMut(&Place, u64) -> bool,
) -> Option<Vec<(u16, u64)>> {
    let coverage = indexer.coverage()?;
    let (query, groups) = (parse(query), searched(slots));
    let found = (coverage.index).find((&query, is_similar), &groups, may_read, None, 100);
    let found = found.unwrap().positions.into_iter();
    let is_complete = coverage.has_all_of(&Place::of_origin(group(1)));
    is_complete.then(|| found.map(|at| (at.group.slot().0, at.seq)).collect())
}

#[track_caller]
fn finds(indexer: &Indexer, query: &str, expected: &[(u16, u64)]) {
    let end = Instant::now() + PATIENCE;
    while found(indexer, query, false).as_deref() != Some(expected) {
        let now = found(indexer, query, false);
        assert!(Instant::now() < end, "{query}: {now:?}, not {expected:?}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn the_index_follows_edits_recalls_cuts_and_removals_and_forgets_their_words() {
    let node = Node::new();
    node.say(group(1), &["oolong tea", "sencha tea", "mate tea", "tea"]);
    node.say(group(60), &["rooibos tea"]);
    let indexer = node.start(Duration::from_millis(100));
    finds(&indexer, "tea", &[(1, 4), (1, 3), (1, 2), (60, 1), (1, 1)]);
    assert!(node.may_have("oolong"));

    node.append(group(1), Kind::Edit, 2, "black coffee");
    node.append(group(1), Kind::Recall, 3, "");
    finds(&indexer, "tea", &[(1, 4), (60, 1), (1, 1)]);
    finds(&indexer, "coffee", &[(1, 2)]);
    node.cut(group(1), 1);
    node.remove(group(60));
    finds(&indexer, "tea", &[(1, 4)]);
    for word in ["oolong", "sencha", "mate", "rooibos"] {
        until(word, || !node.may_have(word));
    }
    assert_eq!(indexer.status().messages, 2);
}

#[test]
fn a_search_checks_rights_only_for_the_messages_that_it_keeps() {
    let node = Node::new();
    node.say(group(1), &["tea"; 400]);
    node.say(group(60), &["needle"]);
    node.say(group(99), &["needle"]);
    let indexer = node.start(NEVER);
    until("the index", || {
        let status = indexer.status();
        (status.state, status.messages) == (IndexState::Ready, 402)
    });
    finds(&indexer, "needle", &[(60, 1)]);
    let search = |query: &str, last_readable: u64| {
        let (slots, mut checks) = (Vec::from_iter(1..99), 0);
        let may_read = |_: &Place, seq: u64| {
            checks += 1;
            seq <= last_readable
        };
        let found = found_in(&indexer, (query, false), &slots, may_read);
        (found.unwrap(), checks)
    };
    let newest = |last: u64| Vec::from_iter((last - 99..=last).rev().map(|seq| (1, seq)));
    assert_eq!(search("tea", 400), (newest(400), 100));
    assert_eq!(search("tea", 390), (newest(390), 110));
    assert_eq!(search("needle", 400), (vec![(60, 1)], 1));
}

#[test]
fn the_index_finds_parts_of_chinese_unfinished_words_and_similar_ones() {
    let node = Node::new();
    let texts = ["我家在上海东边", "海上", "Kubernetes 🎉", "kuberntes"];
    node.say(group(1), &texts);
    let indexer = node.start(NEVER);
    finds(&indexer, "\"上海\"", &[(1, 1)]);
    finds(&indexer, "\"在上海东\"", &[(1, 1)]);
    finds(&indexer, "\"上\"", &[(1, 2), (1, 1)]);
    finds(&indexer, "kuber", &[(1, 4), (1, 3)]);
    finds(&indexer, "\"kuber\"", &[]);
    finds(&indexer, "k", &[]);
    finds(&indexer, "🎉", &[(1, 3)]);
    assert_eq!(found(&indexer, "kuberntes", true), Some(vec![(1, 3)]));
}

#[test]
fn exact_hits_come_first_on_all_pages() {
    let node = Node::new();
    let texts = [
        "plan",
        "plans",
        "planet",
        "stadtplan",
        "plans",
        "plan",
        "explanation",
    ];
    node.say(group(1), &texts);
    let indexer = node.start(NEVER);
    let expected = [6, 1, 5, 2, 4, 3];
    finds(&indexer, "plan", &expected.map(|seq| (1, seq)));
    let (coverage, query) = (indexer.coverage().unwrap(), parse("plan"));
    let page = |below| {
        let page = (coverage.index).find((&query, false), &searched(&[1]), |_, _| true, below, 1);
        page.unwrap().positions.pop()
    };
    let pages = std::iter::successors(page(None), |last| page(Some(*last)));
    assert_eq!(Vec::from_iter(pages.map(|at| at.seq)), expected);
}

#[test]
fn an_index_of_the_last_release_is_built_anew() {
    let node = Node::new();
    node.say(group(1), &["stromrechnung"]);
    let old = node.folder.path().join("1");
    drop(crate::index::Index::open(&old).unwrap());
    let meta = fs::read_to_string(old.join("meta.json")).unwrap();
    let meta = meta.replace(&format!("words{INDEX_VERSION}"), "words");
    fs::write(old.join("meta.json"), meta).unwrap();
    let indexer = node.start(NEVER);
    finds(&indexer, "rechnung", &[(1, 1)]);
    assert!(!old.exists());
}

#[test]
fn a_start_continues_the_index_and_notices_another_history() {
    let mut node = Node::new();
    node.say(group(1), &["one tea", "two teas"]);
    node.say(group(60), &["green tea"]);
    let indexer = node.start(NEVER);
    finds(&indexer, "tea", &[(60, 1), (1, 1), (1, 2)]);
    node.stop(indexer);

    node.say(group(1), &["three teas"]);
    node.remove(group(60));
    node.say(group(60), &["milk", "black tea"]);
    let indexer = node.start(NEVER);
    finds(&indexer, "tea", &[(60, 2), (1, 1), (1, 3), (1, 2)]);
    assert_eq!(indexer.status().messages, 5);
}

#[test]
fn a_split_keeps_the_index_and_a_purge_drops_what_another_node_has_taken() {
    let node = Node::new();
    node.say(group(1), &["tea"]);
    node.say(group(60), &["tea"]);
    let indexer = node.start(Duration::from_millis(100));
    finds(&indexer, "tea", &[(60, 1), (1, 1)]);
    indexer.set_areas(vec![area(0, 49), area(50, 99)], false);
    until("two shards", || indexer.status().shards == 2);
    assert_eq!(found(&indexer, "tea", false), Some(vec![(60, 1), (1, 1)]));
    indexer.set_areas(vec![area(0, 49)], false);
    finds(&indexer, "tea", &[(1, 1)]);

    // A node that is short of disk space says that it lacks messages, and indexes them later.
    indexer.set_areas(vec![area(0, 49)], true);
    until("a pause", || indexer.status().state == IndexState::Paused);
    node.say(group(1), &["more tea"]);
    assert_eq!(found(&indexer, "tea", false), None);
    indexer.set_areas(vec![area(0, 49)], false);
    finds(&indexer, "tea", &[(1, 2), (1, 1)]);
}

#[test]
fn a_damaged_index_is_replaced_and_the_old_one_answers_during_a_rebuild() {
    let mut node = Node::new();
    node.say(group(1), &["tea"]);
    for (number, extension) in [(1, "term"), (2, "json"), (3, "fast")] {
        let indexer = node.start(NEVER);
        finds(&indexer, "tea", &[(1, 1)]);
        node.stop(indexer);
        let files = node.files(number, extension);
        assert!(!files.is_empty(), "index {number}");
        for file in files {
            let mut bytes = fs::read(&file).unwrap();
            bytes[0] ^= 0xff;
            fs::write(file, bytes).unwrap();
        }
    }
    let indexer = node.start(NEVER);
    finds(&indexer, "tea", &[(1, 1)]);
    indexer.rebuild();
    until("the new index", || {
        assert_eq!(found(&indexer, "tea", false), Some(vec![(1, 1)]));
        node.files(4, "json").is_empty()
    });
    node.say(group(1), &["tea"]);
    finds(&indexer, "tea", &[(1, 2), (1, 1)]);
    assert_eq!(fs::read_dir(node.folder.path()).unwrap().count(), 1);
}

#[test]
fn an_index_without_messages_starts_no_writer() {
    let node = Node::new();
    node.append(group(1), Kind::Create, 0, "");
    let indexer = node.start(NEVER);
    finds(&indexer, "tea", &[]);
    assert!(!node.folder.path().join("1/.tantivy-writer.lock").exists());
    node.say(group(1), &["tea"]);
    finds(&indexer, "tea", &[(1, 2)]);
    assert!(node.folder.path().join("1/.tantivy-writer.lock").exists());
}

#[test]
fn a_purge_writes_no_copy_for_which_the_disk_is_too_full() {
    static FREE: AtomicU64 = AtomicU64::new(100);
    static MEASURED: AtomicU64 = AtomicU64::new(0);
    let node = Node::new();
    node.say(group(1), &["oolong tea", "tea"]);
    let indexer = node.start_on_disk(Duration::from_millis(50), |_| {
        MEASURED.fetch_add(1, Ordering::SeqCst);
        FREE.load(Ordering::SeqCst)
    });
    finds(&indexer, "tea", &[(1, 2), (1, 1)]);
    node.append(group(1), Kind::Recall, 1, "");
    finds(&indexer, "tea", &[(1, 2)]);
    let before = MEASURED.load(Ordering::SeqCst);
    until("purges", || MEASURED.load(Ordering::SeqCst) > before + 3);
    assert!(node.may_have("oolong"));
    FREE.store(u64::MAX, Ordering::SeqCst);
    until("a purge with space", || !node.may_have("oolong"));
}

#[test]
fn a_shortage_of_the_system_is_no_damage() {
    let error = |number| tantivy::TantivyError::from(std::io::Error::from_raw_os_error(number));
    let (unreadable, no_memory, too_many_files, no_space) = (5, 12, 24, 28);
    assert!(is_damage(&error(unreadable)));
    for number in [no_memory, too_many_files, no_space] {
        assert!(!is_damage(&error(number)), "{number}");
    }
}

#[tokio::test]
async fn a_requested_purge_says_whether_words_are_left() {
    static FREE: AtomicU64 = AtomicU64::new(0);
    let node = Node::new();
    for text in ["secret", "public"] {
        node.append(group(1), Kind::Message, 0, text);
    }
    let indexer = node.start_on_disk(NEVER, |_| FREE.load(Ordering::Relaxed));
    until("the index", || {
        let status = indexer.status();
        (status.state, status.messages) == (IndexState::Ready, 2)
    });
    let has_word = || node.may_have("secret");
    node.append(group(1), Kind::Recall, 1, "");
    assert!(!indexer.purge().await && has_word(), "the disk is full");
    FREE.store(u64::MAX, Ordering::Relaxed);
    let purged = async { while !indexer.purge().await {} };
    tokio::time::timeout(PATIENCE, purged).await.unwrap();
    assert!(!has_word());
}

#[tokio::test]
async fn a_requested_purge_removes_the_words_of_a_shard_that_is_no_longer_indexed() {
    let node = Node::new();
    node.say(group(1), &["public"]);
    node.say(group(60), &["secret"]);
    let indexer = node.start_without_timers();
    assert_eq!(indexer.has_documents_of(group(60)).await, Some(true));
    for (areas, slot, word) in [(vec![area(0, 49)], 60, "secret"), (vec![], 1, "public")] {
        assert!(node.may_have(word));
        indexer.set_areas(areas, false);
        let purged = async { while !indexer.purge().await {} };
        tokio::time::timeout(PATIENCE, purged).await.unwrap();
        assert!(!node.may_have(word));
        assert_eq!(indexer.has_documents_of(group(slot)).await, Some(false));
    }
}

/// Waits until the group has changes that the index has not committed.
fn until_uncommitted(indexer: &Indexer, group: GroupId) {
    until("uncommitted changes", || {
        let coverage = indexer.coverage().unwrap();
        coverage.needs_commit() && !coverage.has_all_of(&Place::of_origin(group))
    });
}

#[tokio::test]
async fn the_messages_of_many_passes_share_the_commit_that_a_search_asks_for() {
    let node = Node::new();
    let indexer = node.start_without_timers();
    for slot in [1, 2, 3, 60] {
        node.say(group(slot), &["tea"]);
        until_uncommitted(&indexer, group(slot));
    }
    assert_eq!((node.segments(), indexer.status().messages), (0, 0));
    assert_eq!(found(&indexer, "tea", false), None);

    let committed = async { while indexer.committed_coverage().await.unwrap().needs_commit() {} };
    tokio::time::timeout(PATIENCE, committed).await.unwrap();
    assert_eq!(found(&indexer, "tea", false), Some(vec![(60, 1), (1, 1)]));
    assert_eq!((node.segments(), indexer.status().messages), (1, 4));
}

#[tokio::test]
async fn a_request_for_a_commit_ends_the_rest_between_two_passes() {
    let node = Node::new();
    node.say(group(1), &["tea"]);
    let indexer = node.start_with(IndexOptions {
        index_every: NEVER,
        commit_after: NEVER,
        ..node.options()
    });
    finds(&indexer, "tea", &[(1, 1)]);
    node.say(group(1), &["tea"]);
    indexer.commit().await;
    finds(&indexer, "tea", &[(1, 2), (1, 1)]);
}

#[tokio::test]
async fn a_purge_removes_words_whose_recall_is_uncommitted() {
    let node = Node::new();
    node.say(group(1), &["secret", "public"]);
    let indexer = node.start_without_timers();
    node.say(group(1), &["private"]);
    node.append(group(1), Kind::Recall, 1, "");
    node.append(group(1), Kind::Recall, 3, "");
    until_uncommitted(&indexer, group(1));
    let purged = async { while !indexer.purge().await {} };
    tokio::time::timeout(PATIENCE, purged).await.unwrap();
    assert!(!node.may_have("secret") && !node.may_have("private"));
    assert_eq!(indexer.status().messages, 1);
}

#[test]
fn archived_messages_leave_the_index() {
    let node = Node::new();
    node.say(group(1), &["oolong tea", "sencha tea"]);
    let indexer = node.start(NEVER);
    finds(&indexer, "tea", &[(1, 2), (1, 1)]);
    let mut head = node.head(group(1));
    head.archived.get_or_insert_default().seq = 1;
    let mut batch = Batch::new();
    batch.delete(Table::Log, keys::log::key(&group(1), 1));
    let key = keys::heads::key(&group(1));
    batch.put(Table::Heads, key, encode_value(&head));
    node.store.write(batch).unwrap();
    finds(&indexer, "tea", &[(1, 2)]);
    node.append(group(1), Kind::Edit, 1, "green tea");
    node.say(group(1), &["mate tea"]);
    finds(&indexer, "tea", &[(1, 4), (1, 2)]);
}
