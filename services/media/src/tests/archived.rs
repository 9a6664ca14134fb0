//! The files of archived messages.

use std::collections::BTreeSet;

use folkmoot_wire::Code;
use folkmoot_wire::proto::{PartValue, Row, StalePartValue, row};
use folkmoot_wire::row::RowKey;

use super::node::{DAY_MS, Node, group};

impl Node {
    fn set_row(&self, key: RowKey, value: row::Value) {
        let (key, value) = (key.to_bytes(), Some(value));
        self.state()
            .rows
            .insert((group(), key.clone()), Row { key, value });
    }

    /// Writes or rewrites a part.
    fn archive(&self, after: u64, last: u64, changed: u64) {
        let part = PartValue {
            changed,
            steps: vec![0; (last - after) as usize],
            ..PartValue::default()
        };
        self.set_row(RowKey::Part(last), row::Value::Part(part));
        let mut state = self.state();
        state.archived = state.archived.max(last);
    }

    async fn archive_reads_of_search(&self) -> usize {
        self.state().archive_reads = 0;
        self.search().await;
        self.state().archive_reads
    }
}

#[tokio::test]
async fn searches_keep_the_files_of_the_archive_and_stop_reading_it() {
    let node = Node::start();
    let (sent, missed) = (node.upload(1).await, node.upload(2).await);
    let reported = node.upload(3).await;
    node.post(sent).await;
    node.set_awaited(group(), reported, true);
    node.recall(node.post(reported).await);
    node.archive(0, 2, 1);
    node.archive(2, node.post_unnoticed(missed), 2);
    node.state().now_ms += 2 * DAY_MS;
    node.state().has_short_pages = true;
    assert!(node.archive_reads_of_search().await > 0);
    // The first search has found the missed message.
    assert_eq!(node.archive_reads_of_search().await, 1);

    let node = node.restart();
    assert_eq!(node.archive_reads_of_search().await, 0);
    assert_eq!(node.read(sent).await, Ok(()));
    assert_eq!(node.read(missed).await, Ok(()));
    assert!(node.is_withdrawn(reported).await);
}

#[tokio::test]
async fn a_search_finds_recalls_and_cuts_in_the_archive() {
    let node = Node::start();
    let mut files = Vec::new();
    for number in 1..=3 {
        let file = node.upload(number).await;
        let seq = node.post(file).await;
        node.archive(seq - 1, seq, seq);
        files.push(file);
    }
    let stored = || Vec::from_iter(files.iter().map(|file| node.path(*file).exists()));
    node.search().await;

    node.recall(3);
    let stale = StalePartValue {
        changed: 4,
        recalled: vec![3],
        ..StalePartValue::default()
    };
    node.set_row(RowKey::StalePart(3), row::Value::StalePart(stale));
    node.search().await;
    assert_eq!(stored(), [true, true, false]);

    // This part has its new object before the search.
    node.recall(2);
    node.archive(1, 2, 5);
    node.search().await;
    assert_eq!(stored(), [true, false, false]);

    node.state().floor = 1;
    node.search().await;
    assert_eq!(stored(), [false, false, false]);
}

#[tokio::test]
async fn an_archive_that_does_not_answer_decides_nothing_and_delays_no_other_file() {
    let node = Node::start();
    let (sent, missed) = (node.upload(1).await, node.upload(2).await);
    node.post(sent).await;
    node.archive(0, node.post_unnoticed(missed), 1);
    node.state().now_ms += 2 * DAY_MS;
    let recent = node.upload(3).await;
    node.recall(node.post(recent).await);
    node.state().fails_archive = true;
    node.search().await;
    let stored = [sent, missed, recent].map(|file| node.path(file).exists());
    assert_eq!(stored, [true, true, false]);
    assert_eq!(node.read(sent).await, Err(Code::Unavailable));
    assert_eq!(node.read(missed).await, Err(Code::Unavailable));

    node.state().fails_archive = false;
    node.state().old_log = Some(Vec::new());
    assert_eq!(node.read(sent).await, Err(Code::Unavailable));
    node.state().old_log = None;
    assert_eq!(node.read(sent).await, Ok(()));
}

#[tokio::test]
async fn short_answers_keep_no_recalled_or_expired_file_readable() {
    let node = Node::start();
    let (recalled, expired) = (node.upload(1).await, node.upload(2).await);
    for _ in 0..3 {
        node.post(expired).await;
        node.recall(node.post(recalled).await);
    }
    node.archive(0, 9, 1);
    node.state().has_short_pages = true;
    assert_eq!(node.read(recalled).await, Err(Code::NotFound));
    node.state().expired = 9;
    assert_eq!(node.read(expired).await, Err(Code::NotFound));
}

#[tokio::test]
async fn a_search_reads_the_same_number_of_entries_in_short_pages() {
    let node = Node::start();
    let file = node.upload(1).await;
    let wanted = BTreeSet::from([file]);
    // Entries that are cut do not count.
    node.state().floor = 7;
    let end = node.post_texts(100_007);
    let last = node.post_unnoticed(file);
    for has_short_pages in [false, true] {
        node.state().has_short_pages = has_short_pages;
        let search = |after| node.media.naming_entries(group(), after, &wanted);
        let first = search(0).await.unwrap();
        assert_eq!((first.searched, first.is_complete), (end, false));
        let second = search(end).await.unwrap();
        assert!(second.is_complete);
        assert_eq!(second.seqs[&file], [last]);
    }
}

#[tokio::test]
async fn the_files_of_a_cut_share_one_search_of_the_archive() {
    let node = Node::start();
    let files = [node.upload(1).await, node.upload(2).await];
    for file in files {
        node.post(file).await;
    }
    node.archive(2, node.post_texts(5), 1);
    node.state().floor = 2;
    assert_eq!(node.archive_reads_of_search().await, 1);
    assert_eq!(files.map(|file| node.path(file).exists()), [false, false]);
}
