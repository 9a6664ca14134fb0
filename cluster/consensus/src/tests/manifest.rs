//! Snapshots by manifest without a Raft group: what the receiver accepts and rejects, and
//! crashes and changes in the middle.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{
    Batch, Commit, CommitOptions, Crash, Direction, MemStore, Pair, Read, Store, Table, TaskCommit,
    keys,
};
use folkmoot_wire::NodeId;

use super::{Cluster, Disk, FSYNC, Ledger, SHARD};
use crate::port::Range;
use crate::snapshot::chunker::{Chunk, ChunkSizes, Chunker};
use crate::snapshot::install::{self, Marker};
use crate::snapshot::manifest::{Description, Header, ManifestPart, Missing};
use crate::snapshot::pages::{self, to_wire};
use crate::snapshot::receiver::{ReceivedSnapshot, SnapshotReceiver};
use crate::snapshot::stats::SnapshotCounters;
use crate::types::{LogId, Membership, SnapshotMeta, Vote};
use crate::wire::WireRange;
use crate::{Machine, RaftOptions, Sequencer};

const PART: usize = 32 * 1024;

fn meta(index: u64) -> SnapshotMeta {
    let voters = Membership::new_with_defaults(vec![[2, 3].into()], []);
    SnapshotMeta {
        last_log_id: Some(LogId::new_term_index(3, index)),
        last_membership: openraft::StoredMembership::new(Some(LogId::new_term_index(1, 1)), voters),
    }
}

fn ranges() -> Vec<Range> {
    Ledger::open(SHARD, Arc::new(MemStore::new()), Arc::default()).ranges()
}

fn value(n: u64, version: u64) -> String {
    format!("payload {n} of version {version} {:060}", 0)
}

/// A ledger of `count` payloads.
pub(super) fn ledger(count: u64, applied: u64) -> Arc<MemStore> {
    let (store, mut batch) = (Arc::new(MemStore::new()), Batch::new());
    for n in 1..=count {
        batch.put(Table::Outbox, keys::outbox::key(SHARD, n), value(n, 1));
    }
    let count = Bytes::copy_from_slice(&count.to_be_bytes());
    batch.put(Table::Shards, keys::shards::key(SHARD), count);
    install::put_applied(SHARD, &meta(applied), &mut batch).unwrap();
    store.write(batch).unwrap();
    store
}

/// A copy of the state in another store.
pub(super) fn copy(store: &MemStore, applied: u64) -> Arc<MemStore> {
    let (copy, mut batch) = (Arc::new(MemStore::new()), Batch::new());
    for (table, from, to) in ranges() {
        let pairs = store.scan(table, &from, &to, usize::MAX, Direction::Forward);
        for (key, value) in pairs.unwrap() {
            batch.put(table, key, value);
        }
    }
    install::put_applied(SHARD, &meta(applied), &mut batch).unwrap();
    copy.write(batch).unwrap();
    copy
}

pub(super) fn change(store: &MemStore, payloads: impl IntoIterator<Item = u64>) {
    let mut batch = Batch::new();
    for n in payloads {
        batch.put(Table::Outbox, keys::outbox::key(SHARD, n), value(n, 2));
    }
    store.write(batch).unwrap();
}

pub(super) fn state(store: &dyn Read) -> Vec<Pair> {
    let scan = |(table, from, to): Range| {
        store
            .scan(table, &from, &to, usize::MAX, Direction::Forward)
            .unwrap()
    };
    ranges().into_iter().flat_map(scan).collect()
}

pub(super) fn stage(store: &Arc<MemStore>) -> Arc<SnapshotReceiver> {
    let store = Arc::clone(store) as Arc<dyn Store>;
    let ledger = Ledger::open(SHARD, Arc::clone(&store), Arc::default());
    let counters = Arc::new(SnapshotCounters::default());
    SnapshotReceiver::new(
        SHARD,
        store,
        ledger.inspector(),
        counters,
        Duration::from_secs(300),
    )
}

fn step(number: u64) -> Header {
    Header {
        vote: Vote::new_committed(3, 2),
        transfer: 1,
        number,
    }
}

/// A minimal sender.
pub(super) struct Sender {
    view: Arc<dyn Read>,
    pub(super) chunks: Vec<Chunk>,
    number: u64,
    /// Bytes of the manifest.
    pub(super) named: u64,
    /// Bytes of the chunks.
    pub(super) sent: u64,
}

impl Sender {
    pub(super) fn new(store: &MemStore, part_bytes: usize) -> Self {
        let view = store.snapshot();
        let sizes = ChunkSizes::of(part_bytes);
        let mut chunker = Chunker::new(Arc::clone(&view), ranges(), sizes);
        Self {
            view,
            chunks: std::iter::from_fn(|| chunker.next().unwrap()).collect(),
            number: 0,
            named: 0,
            sent: 0,
        }
    }

    fn step(&mut self) -> Header {
        self.number += 1;
        step(self.number - 1)
    }

    fn page(&self, chunk: &Chunk) -> Bytes {
        pages::read(&*self.view, &chunk.range).unwrap()
    }

    async fn name(
        &mut self,
        stage: &Arc<SnapshotReceiver>,
        chunks: &[Chunk],
    ) -> std::io::Result<Missing> {
        let begin = (self.number == 0).then(|| Description {
            meta: meta(90),
            ranges: to_wire(&ranges()),
        });
        let part = ManifestPart {
            step: self.step(),
            begin,
            chunks: chunks.iter().map(Into::into).collect(),
        };
        self.named += crate::wire::encode(&part).unwrap().len() as u64;
        stage.manifest(NodeId(2), part).await
    }

    /// Sends everything, in parts of `len` chunks.
    pub(super) async fn send(
        &mut self,
        stage: &Arc<SnapshotReceiver>,
        len: usize,
    ) -> std::io::Result<ReceivedSnapshot> {
        for part in self.chunks.clone().chunks(len) {
            let missing = self.name(stage, part).await?;
            for (number, chunk) in part.iter().enumerate() {
                if missing.has(number) {
                    let (page, step) = (self.page(chunk), self.step());
                    self.sent += page.len() as u64;
                    let pages = vec![(number as u32, page)];
                    stage.chunks(NodeId(2), &step, pages).await?;
                }
            }
        }
        let step = self.step();
        let (meta_of, staged) = stage.complete(NodeId(2), &step).await?;
        assert_eq!(meta_of, meta(90));
        Ok(staged)
    }
}

async fn marker(store: &Arc<MemStore>, staged: &mut ReceivedSnapshot) -> Marker {
    let applied = install::read_applied(SHARD, &**store).unwrap();
    let applied = applied.and_then(|applied| applied.last_log_id);
    let delta = &mut staged.delta;
    delta
        .restore_changed(SHARD, &**store, applied.as_ref(), 4_000)
        .await
        .unwrap();
    Marker {
        meta: meta(90),
        ranges: to_wire(&delta.outside_snapshot(ranges())),
        parts: delta.staged,
    }
}

pub(super) async fn install(store: &Arc<MemStore>, staged: &mut ReceivedSnapshot) {
    let commit: Arc<dyn Commit> = Arc::new(TaskCommit::start(
        Arc::clone(store) as Arc<dyn Store>,
        CommitOptions::default(),
        FSYNC,
    ));
    let marker = marker(store, staged).await;
    install::begin(SHARD, &marker, &*commit).await.unwrap();
    install::finish(SHARD, &marker, &**store).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn deleted_rows_disappear_and_equal_rows_are_not_sent() {
    // The sender changed some payloads, deleted some and has more than the receiver.
    let (sender, receiver) = (ledger(2_000, 90), ledger(1_500, 50));
    change(&sender, [7, 700, 701]);
    let mut batch = Batch::new();
    let (from, to) = (
        keys::outbox::key(SHARD, 900),
        keys::outbox::key(SHARD, 1_200),
    );
    batch.delete_range(Table::Outbox, from, to);
    sender.write(batch).unwrap();
    change(&receiver, [9, 1_000]);

    for len in [1, 7, 256] {
        let receiver = copy(&receiver, 50);
        let mut sending = Sender::new(&sender, PART);
        let mut staged = sending.send(&stage(&receiver), len).await.unwrap();
        install(&receiver, &mut staged).await;
        assert_eq!(state(&*receiver), state(&*sender));
        let all: u64 = sending.chunks.iter().map(|chunk| chunk.digest.bytes).sum();
        assert!(sending.sent * 2 < all, "{} of {all}", sending.sent);
        let applied = install::read_applied(SHARD, &*receiver).unwrap().unwrap();
        assert_eq!(applied, meta(90));
    }
}

#[tokio::test(start_paused = true)]
async fn changes_during_the_transfer_are_reverted() {
    let sender = ledger(1_000, 90);
    change(&sender, [3, 500]);
    let receiver = ledger(1_000, 50);
    let stage = stage(&receiver);
    let mut staged = Sender::new(&sender, PART).send(&stage, 256).await.unwrap();
    // The receiver continues to apply: it changes, adds and deletes payloads.
    change(&receiver, [1, 3, 4, 400, 999, 1_001, 1_002]);
    let mut batch = Batch::new();
    let (from, to) = (keys::outbox::key(SHARD, 600), keys::outbox::key(SHARD, 650));
    batch.delete_range(Table::Outbox, from, to);
    install::put_applied(SHARD, &meta(60), &mut batch).unwrap();
    receiver.write(batch).unwrap();

    let received = staged.delta.staged;
    install(&receiver, &mut staged).await;
    assert_eq!(state(&*receiver), state(&*sender));
    let back = staged.delta.staged - received;
    assert!((5..30).contains(&back), "{back} pieces");
}

#[tokio::test(start_paused = true)]
async fn a_flipped_byte_is_rejected_and_nothing_is_installed() {
    let (sender, receiver) = (ledger(200, 90), ledger(100, 50));
    let before = state(&*receiver);
    let stage = stage(&receiver);
    for at in [0, 3, 20, 70, 100] {
        let mut sending = Sender::new(&sender, PART);
        let chunks = sending.chunks.clone();
        let missing = sending.name(&stage, &chunks).await.unwrap();
        let number = (0..chunks.len())
            .find(|number| missing.has(*number))
            .unwrap();
        let mut page = sending.page(&chunks[number]).to_vec();
        page[at] ^= 0x10;
        let step = sending.step();
        let taken = stage.chunks(NodeId(2), &step, vec![(number as u32, page.into())]);
        let why = taken.await.unwrap_err().to_string();
        let from = keys_hex(&chunks[number].range.1);
        assert!(why.contains(&from), "{why}");
        // The transfer was cancelled and must start again.
        let whole = stage.complete(NodeId(2), &sending.step()).await;
        assert!(whole.is_err());
        assert_eq!(state(&*receiver), before);
    }
    let mut staged = Sender::new(&sender, PART).send(&stage, 256).await.unwrap();
    install(&receiver, &mut staged).await;
    assert_eq!(state(&*receiver), state(&*sender));
}

fn keys_hex(key: &[u8]) -> String {
    key.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[tokio::test(start_paused = true)]
async fn every_message_must_arrive_in_order() {
    let (sender, receiver) = (ledger(200, 90), ledger(0, 50));
    let stage = stage(&receiver);
    let chunks = Sender::new(&sender, PART).chunks;
    let nothing = stage.complete(NodeId(2), &step(0)).await;
    assert!(nothing.is_err(), "no transfer has begun");

    let mut sending = Sender::new(&sender, PART);
    sending.name(&stage, &chunks[..2]).await.unwrap();
    let next = sending.name(&stage, &chunks[2..]).await;
    assert!(next.is_err(), "chunks of the first part are missing");

    let mut sending = Sender::new(&sender, PART);
    let hole = sending.name(&stage, &chunks[1..]).await;
    assert!(hole.is_ok(), "a chunk begins where the previous one ended");
    let first = step(1);
    let wrong = stage.chunks(NodeId(2), &first, vec![(0, sending.page(&chunks[2]))]);
    assert!(wrong.await.is_err(), "the content belongs to another range");

    let mut sending = Sender::new(&sender, PART);
    let missing = sending.name(&stage, &chunks[..1]).await.unwrap();
    assert!(missing.has(0));
    let page = vec![(0, sending.page(&chunks[0]))];
    let other = stage.chunks(NodeId(3), &step(1), page.clone()).await;
    assert!(other.is_err(), "another sender");
    let later = stage.chunks(NodeId(2), &step(2), page.clone()).await;
    assert!(later.is_err(), "not the next message");
    stage.chunks(NodeId(2), &step(1), page).await.unwrap();
    let early = stage.complete(NodeId(2), &step(2)).await;
    assert!(early.is_err(), "the other chunks are not listed yet");
    let staged = Sender::new(&sender, PART).send(&stage, 256).await.unwrap();
    let busy = Sender::new(&sender, PART).name(&stage, &chunks).await;
    assert!(busy.is_err(), "a snapshot is being installed");
    drop(staged);
    Sender::new(&sender, PART).send(&stage, 256).await.unwrap();
}

/// The first message of a transfer, without chunks.
fn beginning(vote: Vote, ranges: Vec<WireRange>) -> ManifestPart {
    let meta = meta(90);
    ManifestPart {
        step: Header { vote, ..step(0) },
        begin: Some(Description { meta, ranges }),
        chunks: Vec::new(),
    }
}

#[tokio::test(start_paused = true)]
async fn a_former_leader_does_not_replace_a_transfer() {
    let stage = stage(&ledger(0, 50));
    for (term, leader, is_accepted) in [(3, 2, true), (2, 3, false), (4, 3, true)] {
        let part = beginning(Vote::new_committed(term, leader), to_wire(&ranges()));
        let taken = stage.manifest(NodeId(leader), part).await;
        assert_eq!(taken.is_ok(), is_accepted, "term {term}");
    }
}

#[tokio::test(start_paused = true)]
async fn tables_outside_the_state_are_rejected() {
    let stage = stage(&ledger(0, 50));
    for table in [0u8, 1, 10, 99, 0x84] {
        let ranges = vec![(table, Bytes::from_static(b"a"), Bytes::from_static(b"b"))];
        let taken = stage.manifest(NodeId(2), beginning(step(0).vote, ranges));
        assert!(taken.await.is_err(), "table {table}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_transfer_that_stops_keeps_no_view() {
    let (sender, receiver) = (ledger(200, 90), ledger(0, 50));
    let stage = stage(&receiver);
    let mut sending = Sender::new(&sender, PART);
    let chunks = sending.chunks.clone();
    sending.name(&stage, &chunks[..1]).await.unwrap();
    tokio::time::sleep(Duration::from_secs(290)).await;
    let page = |n: usize| vec![(0, pages::read(&*sender, &chunks[n].range).unwrap())];
    stage.chunks(NodeId(2), &step(1), page(0)).await.unwrap();
    sending.number = 2;
    tokio::time::sleep(Duration::from_secs(290)).await;
    sending.name(&stage, &chunks[1..2]).await.unwrap();
    tokio::time::sleep(Duration::from_secs(700)).await;
    let late = stage.chunks(NodeId(2), &step(3), page(1)).await;
    assert_eq!(
        late.unwrap_err().to_string(),
        "this snapshot transfer is unknown: start again"
    );
}

/// A crash after any write leaves the old state, or the next start finishes the
/// installation.
#[tokio::test(start_paused = true)]
async fn a_crash_at_any_write_of_an_installation_is_survived() {
    let sender = ledger(120, 90);
    change(&sender, [3, 50]);
    let mut finished = 0;
    for seed in 0..60 {
        let receiver = ledger(100, 50);
        change(&receiver, [80]);
        receiver.sync().unwrap();
        let before = state(&*receiver);
        let mut staged = Sender::new(&sender, PART)
            .send(&stage(&receiver), 4)
            .await
            .unwrap();
        change(&receiver, [10]);
        let mut batch = Batch::new();
        install::put_applied(SHARD, &meta(60), &mut batch).unwrap();
        receiver.write(batch).unwrap();
        let behind = state(&*receiver);
        let dies_before = seed % 3 == 0;
        if dies_before {
            marker(&receiver, &mut staged).await;
        } else {
            install(&receiver, &mut staged).await;
        }
        let survived = receiver.crash(Crash::KeepPrefix { seed });
        if install::read_marker(SHARD, &survived).unwrap().is_some() {
            finished += 1;
        }
        let mut cluster = Cluster::new(0, RaftOptions::default()).await;
        cluster.start(1, Disk::with_state(survived)).await;
        let store = &cluster.nodes[&1].disk.state;
        if dies_before {
            let now = state(&**store);
            let applied = install::read_applied(SHARD, &**store).unwrap().unwrap();
            // The change and its applied position are two separate writes.
            let is_one = match applied == meta(60) {
                true => now == behind,
                false => applied == meta(50) && (now == before || now == behind),
            };
            assert!(is_one, "seed {seed}");
            assert!(install::read_marker(SHARD, &**store).unwrap().is_none());
            continue;
        }
        assert_eq!(state(&**store), state(&*sender), "seed {seed}");
        assert_eq!(cluster.shard(1).status().last_applied, 90);
        assert_eq!(cluster.shard(1).status().voters, [2, 3].map(NodeId));
        assert!(install::read_marker(SHARD, &**store).unwrap().is_none());
    }
    assert!(
        finished > 10,
        "only {finished} installations were interrupted"
    );
}
