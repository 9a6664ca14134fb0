//! The store in a SQLite file: restarts, pages, searches, and files that cannot
//! be used.

use std::assert_matches;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::proto::{Attachment, Content, EntryHeader, Kind, Responses, Send};
use folkmoot_client::{
    Archive, Claim, ClientMsgId, DeviceId, Entry, FileStore, GroupId, LocalStore, Message, Point,
    Record, SqliteStore, StoreError, Subject,
};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::{RegionId, Slot};
use prost::Message as _;

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(2), [n; 11])
}

fn entry(group: GroupId, seq: u64, kind: Kind, target: u64, text: &str) -> Entry {
    let content = Content {
        text: text.into(),
        ..Default::default()
    };
    let recall = kind == Kind::Recall;
    Entry {
        group,
        header: EntryHeader {
            seq,
            hlc: Hlc::from_parts(1_000 * seq, 0).as_u64(),
            kind: kind as i32,
            target,
            nick: "ann".into(),
            ..EntryHeader::default()
        },
        body: if recall {
            Bytes::new()
        } else {
            content.encode_to_vec().into()
        },
        chain: [seq as u8; 32],
        erased: false,
        follows: true,
    }
}

fn said(seq: u64, text: &str) -> Entry {
    entry(group(1), seq, Kind::Message, 0, text)
}

fn records() -> Vec<Record> {
    let send = |text: &str| {
        Box::new(Send {
            body: Content {
                text: text.into(),
                ..Default::default()
            }
            .encode_to_vec()
            .into(),
            ..Send::default()
        })
    };
    let group = group(1);
    vec![
        Record::Device(DeviceId(77)),
        Record::Claim(Claim {
            subject: Some(Subject::Named([3; 32])),
            is_contested: true,
        }),
        Record::Queued {
            local: 1,
            group,
            send: send("one"),
        },
        Record::Queued {
            local: 2,
            group,
            send: send("two"),
        },
        Record::Assigned {
            local: 2,
            id: ClientMsgId::new(Hlc::from_u64(9), 8),
        },
        Record::Settled { local: 1 },
        Record::Read {
            group,
            point: Point {
                seq: 5,
                chain: Some([1; 32]),
            },
        },
    ]
}

struct Folder(tempfile::TempDir);

impl Folder {
    fn new() -> Self {
        Self(tempfile::tempdir().expect("a folder"))
    }

    fn path(&self) -> PathBuf {
        self.0.path().join("store")
    }

    fn store(&self) -> SqliteStore {
        SqliteStore::new(self.path())
    }
}

/// The archive of a loaded store.
async fn open(store: &mut SqliteStore) -> Arc<dyn Archive> {
    store.load().await.expect("a store that can be used");
    store.archive().expect("it has one")
}

fn texts(messages: &[Message]) -> Vec<&str> {
    messages.iter().filter_map(|m| m.text.as_deref()).collect()
}

#[tokio::test]
async fn the_state_survives_a_restart() {
    let folder = Folder::new();
    for key in [None, Some([7; 32])] {
        let store = || match key {
            Some(key) => SqliteStore::new(folder.0.path().join("sealed")).key(key),
            None => folder.store(),
        };
        let mut first = store();
        assert!(first.load().await.expect("new").outbox.is_empty());
        first.append(records()).await.expect("written");
        first.remember_edges(&["a:1".into(), "b:2".into()]).await;
        let in_use = store().load().await;
        assert_matches!(in_use, Err(StoreError::InUse { .. }));
        drop(first);
        let mut second = store();
        let saved = second.load().await.expect("the same");
        assert_eq!(saved.device, Some(DeviceId(77)));
        assert_eq!(saved.outbox.keys().copied().collect::<Vec<_>>(), [2]);
        assert!(saved.outbox[&2].id.is_some());
        assert_eq!(saved.read[&group(1)].seq, 5);
        assert_eq!(second.edges().await, ["a:1", "b:2"]);
    }
}

#[tokio::test]
async fn pages_have_no_gaps() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let all: Vec<Entry> = (1..=20).map(|n| said(n, &n.to_string())).collect();
    archive.keep(all[9..].to_vec());
    archive.keep(all[..5].to_vec());
    archive.keep(all[..5].to_vec());
    let page = |before, limit| archive.page(group(1), before, limit);
    assert_eq!(page(None, 3).await, all[17..]);
    assert_eq!(page(None, 100).await, all[9..], "6 to 9 are missing");
    assert_eq!(page(Some(10), 5).await, [], "9 is not there");
    assert_eq!(page(Some(6), 2).await, all[3..5]);
    archive.keep(all[5..9].to_vec());
    assert_eq!(page(Some(11), 100).await, all[..10]);
    assert_eq!(archive.page(group(2), None, 9).await, []);
    // The edge was restored from a backup and has another history.
    let mut other = said(4, "other");
    other.chain = [99; 32];
    archive.keep(vec![other.clone()]);
    assert_eq!(page(None, 100).await, [other]);
}

#[tokio::test]
async fn searches_find_current_texts() {
    let folder = Folder::new();
    for key in [None, Some([7; 32])] {
        let mut store = match key {
            Some(key) => SqliteStore::new(folder.0.path().join("sealed")).key(key),
            None => folder.store(),
        };
        let archive = open(&mut store).await;
        archive.keep(vec![
            said(1, "Green tea"),
            said(2, "black \"tea\"?"),
            said(3, "喝茶吗"),
            entry(group(1), 4, Kind::Edit, 1, "white TEA"),
            entry(group(2), 1, Kind::Message, 0, "tea elsewhere"),
        ]);
        let here = Some(group(1));
        let found = archive.search(" tea ", here, 9).await;
        assert_eq!(texts(&found), ["black \"tea\"?", "white TEA"]);
        assert_eq!(found[1].edited, Some(4));
        assert_eq!(archive.search("tea", None, 9).await.len(), 3);
        assert_eq!(archive.search("tea", None, 1).await.len(), 1);
        assert_eq!(
            texts(&archive.search("\"TEA\"", here, 9).await),
            ["black \"tea\"?", "white TEA"]
        );
        assert_eq!(archive.search("green", None, 9).await, []);
        assert_eq!(texts(&archive.search("茶", None, 9).await), ["喝茶吗"]);
        assert_eq!(archive.search("  ", None, 9).await, []);
    }
}

#[tokio::test]
async fn exact_hits_come_first() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let all = (1..).zip(["plan", "plans", "planet", "the plan"]);
    archive.keep(all.map(|(seq, text)| said(seq, text)).collect());
    let found = archive.search("plan", None, 3).await;
    assert_eq!(texts(&found), ["the plan", "plan", "plans"]);
    for query in ["?!", &"plan\" OR (".repeat(100)] {
        assert_eq!(archive.search(query, None, 9).await, []);
    }
}

#[tokio::test]
async fn searches_find_the_same_as_in_the_typescript_sdk() {
    let vectors = include_str!("../../web/test/search_vectors.json");
    let vectors: Vec<serde_json::Value> = serde_json::from_str(vectors).expect("JSON");
    let folder = Folder::new();
    let sealed = SqliteStore::new(folder.0.path().join("sealed")).key([7; 32]);
    for mut store in [folder.store(), sealed] {
        let archive = open(&mut store).await;
        for (number, vector) in (1..).zip(&vectors) {
            let field = |name: &str| vector[name].as_str().expect("a text");
            archive.keep(vec![entry(
                group(number),
                1,
                Kind::Message,
                0,
                field("text"),
            )]);
            let found = archive.search(field("query"), Some(group(number)), 9).await;
            assert_eq!(vector["found"], !found.is_empty(), "{vector}");
        }
    }
}

fn with_file(seq: u64, name: &str) -> Entry {
    let content = Content {
        text: "a file".into(),
        fallback: true,
        attachments: vec![Attachment {
            name: name.into(),
            ..Attachment::default()
        }],
        ..Content::default()
    };
    Entry {
        body: content.encode_to_vec().into(),
        ..said(seq, "")
    }
}

#[tokio::test]
async fn a_file_of_the_first_version_opens_whole_and_gets_a_new_index() {
    let folder = Folder::new();
    let mut store = folder.store();
    let all = vec![
        said(1, "the Café is open"),
        with_file(2, "Menü.pdf"),
        said(3, "first try"),
        entry(group(1), 4, Kind::Edit, 3, "deuxième"),
        entry(group(1), 5, Kind::Join, 0, "cafe owner"),
    ];
    open(&mut store).await.keep(all.clone());
    store.append(records()).await.expect("written");
    drop(store);
    let old = rusqlite::Connection::open(folder.path()).expect("the file");
    let first_version = "
        INSERT INTO words (words) VALUES ('delete-all');
        INSERT INTO words (rowid, text)
            VALUES (1, 'the Café is open'), (2, 'a file'), (3, 'deuxième');
        PRAGMA user_version = 1; PRAGMA auto_vacuum = NONE; VACUUM;";
    old.execute_batch(first_version).expect("written");
    drop(old);
    let mut store = folder.store();
    assert_eq!(store.load().await.expect("the same").outbox.len(), 1);
    let archive = store.archive().expect("it has one");
    assert_eq!(archive.problem(), None);
    assert_eq!(archive.page(group(1), None, 9).await, all);
    for (text, seqs) in [
        ("cafe", &[1][..]),
        ("menu.pdf", &[2]),
        ("deuxieme", &[3]),
        ("first", &[]),
        ("a file", &[]),
    ] {
        let found = archive.search(text, None, 9).await;
        assert_eq!(
            found.iter().map(Message::seq).collect::<Vec<_>>(),
            seqs,
            "{text}"
        );
    }
}

#[tokio::test]
async fn a_replaced_history_is_forgotten() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let other = entry(group(2), 1, Kind::Message, 0, "tea elsewhere");
    archive.keep(vec![said(1, "lost tea"), other]);
    let responses = Responses {
        counted_to: 1,
        ..Responses::default()
    };
    archive.keep_responses(group(1), responses);
    archive.forget(group(1));
    assert_eq!(archive.page(group(1), None, 9).await, []);
    assert_eq!(archive.responses(group(1)).await, Responses::default());
    assert_eq!(
        texts(&archive.search("tea", None, 9).await),
        ["tea elsewhere"]
    );
}

#[tokio::test]
async fn the_file_shrinks_when_entries_are_deleted() {
    let folder = Folder::new();
    let size = || std::fs::metadata(folder.path()).expect("the file").len();
    let mut store = folder.store();
    let long = "tea ".repeat(500);
    let archive = open(&mut store).await;
    archive.keep((1..=1_000).map(|n| said(n, &long)).collect());
    drop((archive, store));
    let full = size();
    let mut store = folder.store().max_age(Duration::from_secs(10));
    let archive = open(&mut store).await;
    archive.keep((1_001..=2_000).map(|n| said(n, "new")).collect());
    assert_eq!(archive.page(group(1), None, 99).await.len(), 11);
    assert!(size() < full / 2, "{} of {full} bytes", size());
}

/// Runs itself again as the other process.
#[tokio::test]
async fn a_refused_client_leaves_the_lock_of_the_first_one() {
    const PATH: &str = "FOLKMOOT_TEST_LOCKED_STORE";
    let is_refused = async |path: PathBuf| {
        let loaded = SqliteStore::new(path).load().await;
        matches!(loaded, Err(StoreError::InUse { .. }))
    };
    if let Some(path) = std::env::var_os(PATH) {
        assert!(is_refused(path.into()).await);
        return;
    }
    let folder = Folder::new();
    let mut first = folder.store();
    first.load().await.expect("new");
    assert!(is_refused(folder.path()).await);
    let other = std::process::Command::new(std::env::current_exe().expect("this program"))
        .args([
            "--exact",
            "a_refused_client_leaves_the_lock_of_the_first_one",
        ])
        .env(PATH, folder.path())
        .output()
        .expect("another process");
    let printed = String::from_utf8_lossy(&other.stdout);
    assert!(printed.contains("1 passed"), "{printed}");
}

#[tokio::test]
async fn an_erasure_deletes_the_nick_of_a_message_and_its_edits() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let edit = entry(group(1), 3, Kind::Edit, 1, "my secret is 42");
    let mut recall = entry(group(1), 4, Kind::Recall, 1, "");
    recall.header.forgets = true;
    archive.keep(vec![said(1, "my secret"), said(2, "stays"), edit, recall]);
    assert_eq!(archive.search("secret", None, 9).await, []);
    let page = archive.page(group(1), Some(4), 9).await;
    assert_eq!(
        Vec::from_iter(page.iter().map(Entry::nick)),
        ["", "ann", ""]
    );
}

#[tokio::test]
async fn a_recall_deletes_all_versions_of_a_text() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let edit = entry(group(1), 2, Kind::Edit, 1, "my secret is 42");
    let recall = entry(group(1), 3, Kind::Recall, 1, "");
    let late = [said(1, "my secret"), edit, recall];
    archive.keep(late.to_vec());
    assert_eq!(archive.search("secret", None, 9).await, []);
    let page = archive.page(group(1), None, 9).await;
    assert!(page.iter().all(|entry| entry.body.is_empty()));
    // The message comes after its recall, on an older page.
    let other = |entry: &Entry| Entry {
        group: group(2),
        ..entry.clone()
    };
    archive.keep(vec![other(&late[1]), other(&late[2])]);
    archive.keep(vec![other(&late[0])]);
    assert_eq!(archive.search("secret", None, 9).await, []);
    let page = archive.page(group(2), None, 9).await;
    assert!(page.len() == 3 && page.iter().all(|entry| entry.body.is_empty()));
    drop(store);
    let file = std::fs::read(folder.path()).expect("the file");
    let secret = b"my secret".as_slice();
    assert!(!file.windows(secret.len()).any(|part| part == secret));
}

#[tokio::test]
async fn a_sealed_file_has_no_readable_text_and_needs_its_key() {
    let folder = Folder::new();
    let mut store = folder.store().key([1; 32]);
    let archive = open(&mut store).await;
    archive.keep(vec![said(1, "between us")]);
    store.append(records()).await.expect("written");
    assert_eq!(
        archive.page(group(1), None, 9).await,
        [said(1, "between us")]
    );
    drop(store);
    let file = std::fs::read(folder.path()).expect("the file");
    for text in ["between us", "ann", "two"] {
        let text = text.as_bytes();
        assert!(!file.windows(text.len()).any(|part| part == text));
    }
    for store in [folder.store(), folder.store().key([2; 32])] {
        let mut store = store;
        let refused = store.load().await.expect_err("another key");
        assert!(refused.to_string().contains("another key"), "{refused}");
    }
}

#[tokio::test]
async fn the_store_works_in_memory_when_its_file_cannot_be_used() {
    let folder = Folder::new();
    let newer = rusqlite::Connection::open(folder.path()).expect("a file");
    newer
        .execute_batch("PRAGMA user_version = 99")
        .expect("set");
    drop(newer);
    let before = std::fs::read(folder.path()).expect("the file");
    let missing = folder.0.path().join("missing").join("store");
    for mut store in [folder.store(), SqliteStore::new(missing)] {
        let archive = open(&mut store).await;
        assert!(archive.problem().is_some());
        store.append(records()).await.expect("in memory");
        archive.keep(vec![said(1, "still here")]);
        assert_eq!(archive.search("still", None, 9).await.len(), 1);
    }
    let after = std::fs::read(folder.path()).expect("the file");
    assert!(before == after, "a file of a newer version stays as it is");
}

#[tokio::test]
async fn a_damaged_file_is_moved_away() {
    let folder = Folder::new();
    let mut store = folder.store();
    store.load().await.expect("new");
    store.append(records()).await.expect("written");
    drop(store);
    let mut bytes = std::fs::read(folder.path()).expect("the file");
    bytes[100..4_096].fill(0xaa);
    std::fs::write(folder.path(), &bytes).expect("written");
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let problem = archive.problem().expect("it was damaged").to_string();
    assert!(problem.contains("moved it away"), "{problem}");
    assert_eq!(
        std::fs::read(folder.path().with_extension("damaged")).expect("kept"),
        bytes
    );
    store.append(records()).await.expect("a new file");
    drop(store);
    let mut store = folder.store();
    assert_eq!(store.load().await.expect("fine again").outbox.len(), 1);
    assert_eq!(store.archive().expect("it has one").problem(), None);
}

#[tokio::test]
async fn a_store_of_the_older_kind_is_converted() {
    let folder = Folder::new();
    let mut old = FileStore::new(folder.path());
    old.load().await.expect("new");
    old.append(records()).await.expect("written");
    let before = old.load().await.expect("the same");
    let in_use = folder.store().load().await;
    assert_matches!(in_use, Err(StoreError::InUse { .. }));
    drop(old);
    for _ in 0..2 {
        let saved = folder.store().load().await.expect("converted");
        assert_eq!(saved, before);
    }
}

#[tokio::test]
async fn the_oldest_entries_are_deleted_above_the_limits() {
    let folder = Folder::new();
    let mut store = folder.store().max_bytes(200_000);
    let archive = open(&mut store).await;
    for page in 0..4 {
        let entries = (1..=1_000).map(|n| said(page * 1_000 + n, &format!("message {n}")));
        archive.keep(entries.collect());
    }
    let kept = archive.page(group(1), None, 10_000).await;
    assert!((500..3_999).contains(&kept.len()), "{} entries", kept.len());
    assert_eq!(kept.last().expect("the newest").seq(), 4_000);
    drop((archive, store));
    let mut store = folder.store().max_age(Duration::from_secs(100));
    let archive = open(&mut store).await;
    archive.keep((4_001..=5_000).map(|n| said(n, "new")).collect());
    assert_eq!(archive.page(group(1), None, 10_000).await.len(), 101);
}

#[tokio::test]
async fn a_paused_store_works_without_keeping_its_lock() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    store.pause().await;
    store.append(records()).await.expect("written");
    archive.keep(vec![said(1, "tea")]);
    assert_eq!(archive.page(group(1), None, 9).await.len(), 1);
    let saved = folder.store().load().await.expect("no lock");
    assert_eq!(saved.outbox.len(), 1);
    assert_eq!(archive.problem(), None);

    store.resume();
    assert_eq!(archive.page(group(1), None, 9).await.len(), 1);
    let in_use = folder.store().load().await;
    assert_matches!(in_use, Err(StoreError::InUse { .. }));
}

#[tokio::test]
async fn unsent_messages_survive_a_file_that_is_locked_or_deleted_in_a_pause() {
    let folder = Folder::new();
    let unsent = async || folder.store().load().await.expect("no lock").outbox.len();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    store.pause().await;
    let mut other = folder.store();
    other.load().await.expect("no lock");
    store.append(records()).await.expect("kept in memory");
    assert!(archive.problem().is_some());
    drop(other);
    store.edges().await;
    assert_eq!(unsent().await, 1);

    std::fs::remove_file(folder.path()).expect("the file");
    store.edges().await;
    assert_eq!(unsent().await, 1);
}

#[tokio::test]
async fn each_message_before_a_gap_is_checked_once_also_across_a_restart() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let edit = entry(group(1), 3, Kind::Edit, 2, "my secret is 42");
    archive.keep(vec![
        said(1, "one"),
        said(2, "my secret"),
        edit,
        said(4, "four"),
    ]);
    assert!(archive.unchecked(group(1), 2).await.is_empty());
    archive.keep(vec![said(9, "nine")]);
    assert_eq!(archive.unchecked(group(1), 2).await, [4, 2]);
    archive.checked(group(1), vec![4, 2], vec![said(2, "")]);
    assert_eq!(archive.search("secret", None, 9).await, []);
    let page = archive.page(group(1), Some(5), 9).await;
    let erased = Vec::from_iter(page.iter().map(|entry| entry.erased));
    assert_eq!(erased, [false, true, true, false]);

    drop(store);
    let mut store = folder.store();
    let archive = open(&mut store).await;
    assert_eq!(archive.unchecked(group(1), 2).await, [1]);
    // Another gap arises before the answer.
    archive.keep(vec![said(20, "twenty")]);
    assert_eq!(archive.unchecked(group(1), 9).await, [9, 4, 2, 1]);
    archive.checked(group(1), vec![1], Vec::new());
    assert_eq!(archive.unchecked(group(1), 9).await, [9, 4, 2, 1]);
    archive.checked(group(1), vec![9, 4, 2, 1], Vec::new());
    assert!(archive.unchecked(group(1), 9).await.is_empty());
}

#[tokio::test]
async fn an_edit_before_a_gap_loses_its_recalled_text_also_without_its_message() {
    let folder = Folder::new();
    let mut store = folder.store();
    let archive = open(&mut store).await;
    let edit = entry(group(1), 6, Kind::Edit, 2, "my secret is 42");
    archive.keep(vec![edit, said(7, "seven"), said(9, "nine")]);
    assert_eq!(archive.unchecked(group(1), 9).await, [7, 2]);
    archive.checked(group(1), vec![7, 2], vec![said(2, "")]);
    let page = archive.page(group(1), Some(8), 9).await;
    let erased = Vec::from_iter(page.iter().map(|entry| entry.erased));
    assert_eq!(erased, [true, false]);
    assert!(archive.unchecked(group(1), 9).await.is_empty());
}
