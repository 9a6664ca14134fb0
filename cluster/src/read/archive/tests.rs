use async_trait::async_trait;
use folkmoot_chat::rows::digest_key;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::LogRange;
use folkmoot_replication::reconcile::RowSums;
use folkmoot_storage::{Batch, Indexed, MemStore, Place, Table, keys, value};
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{
    AddPart, EntryHeader, ExpiryCheck, FetchMessages, FetchThreads, GetMessages, GroupValue, Head,
    Kind, MemberAuthority, MemberStatus, MemberValue, Messages, RetentionLimits, Row, SealedEntry,
    StalePartValue,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{RegionId, Slot, UserId, entry};
use futures_util::future::{join, join_all};
use tokio::time::sleep;

use super::*;
use crate::environment::SeededRandom;
use crate::read::local_reads::LocalReads;

const CLUSTER: [u8; 16] = *b"sixteen bytes ok";
const PARTS: &[(usize, usize)] = &[(0, 4), (4, 8)];
const ALL: LogRange = LogRange {
    after: 0,
    before: 0,
    limit: 100,
    max_bytes: 100_000,
    backward: false,
    reader: None,
};

#[derive(Default)]
struct Bucket {
    objects: Mutex<BTreeMap<u64, Bytes>>,
    delay: Mutex<Duration>,
}

#[async_trait]
impl ArchiveBucket for Bucket {
    /// Keeps only the first object of a part.
    async fn put(&self, name: &PartName, bytes: Bytes) -> Result<(), Fault> {
        self.objects.lock().entry(name.last).or_insert(bytes);
        Ok(())
    }

    async fn get(&self, name: &PartName, _: u32) -> Result<Bytes, Fault> {
        let delay = *self.delay.lock();
        sleep(delay).await;
        Ok(self.objects.lock()[&name.last].clone())
    }
}

/// Paused time would not wait for another thread.
struct Inline;

impl Blocking for Inline {
    fn run(&self, work: Box<dyn FnOnce() + Send>) {
        work();
    }
}

fn group() -> GroupId {
    GroupId::new(RegionId(0), Slot(1), [9; 11])
}

fn user(n: u8) -> UserId {
    UserId::new(RegionId(0), Slot(1), [n; 11])
}

/// Twelve entries, each in the millisecond of its seq. Each third replies to 1; 7 and 10 edit 2 and 5.
fn entries() -> Vec<SealedEntry> {
    let mut chain = entry::genesis(&CLUSTER, &group());
    Vec::from_iter((1..=12_u64).map(|seq| {
        let (kind, target) = match seq {
            7 | 10 => (Kind::Edit, seq - 5),
            _ => (Kind::Message, 0),
        };
        let header = EntryHeader {
            seq,
            hlc: Hlc::from_parts(seq, 0).as_u64(),
            count: seq,
            sender: user(seq as u8 % 9).to_bytes(),
            kind: kind as i32,
            target,
            thread: u64::from(seq.is_multiple_of(3)),
            ..EntryHeader::default()
        };
        let salt = Bytes::from_static(&[0; entry::SALT_LEN]);
        let sealed = entry::seal(&chain, &header, salt, "text".into());
        chain = entry::chain_from(&sealed.chain).unwrap();
        sealed
    }))
}

fn chain_at(seq: usize) -> Bytes {
    match seq {
        0 => Bytes::copy_from_slice(&entry::genesis(&CLUSTER, &group())),
        _ => entries().remove(seq - 1).chain,
    }
}

fn expired_to(seq: u64) -> ExpiryCheck {
    ExpiryCheck {
        now_ms: 1_000 + seq,
        limits: Some(RetentionLimits {
            keep_ms: 1_000,
            ..RetentionLimits::default()
        }),
    }
}

struct Voter {
    place: Place,
    reads: LocalReads,
    bucket: Arc<Bucket>,
    archive: Arc<Archive>,
}

impl Voter {
    async fn with(parts: &[(usize, usize)]) -> Self {
        let store = Indexed::over(Arc::new(MemStore::new())).unwrap();
        let (store, sums) = RowSums::over(store, digest_key(&CLUSTER));
        let (bucket, random) = (Arc::new(Bucket::default()), SeededRandom::new(1));
        let archive = Archive::new(Some(bucket.clone()), PartSizes::default(), Arc::new(Inline));
        let voter = Self {
            place: Place::of_origin(group()),
            reads: LocalReads::new(store, sums, CLUSTER),
            bucket,
            archive: Arc::new(archive),
        };
        let mut head = Head {
            seq: 12,
            chain: chain_at(12),
            ..Head::default()
        };
        for &(after, last) in parts {
            let slice = LogSlice {
                chain_before: chain_at(after),
                entries: entries()[after..last].to_vec(),
                ..LogSlice::default()
            };
            let add = AddPart::of(&slice.entries).unwrap();
            let (last, value) = (add.last, add.part.unwrap());
            let part = Part { last, value };
            head.archived = Some(Box::new(part.end()));
            for (target, links) in part.value.targets.iter().zip(add.links) {
                voter.put(RowKey::Links(*target, last), Value::Links(links));
            }
            let written = voter.archive.put((group(), part), &slice, &random).await;
            voter.put(RowKey::Part(last), Value::Part(written.unwrap()));
        }
        let mut batch = Batch::new();
        for (seq, entry) in (1..).zip(entries()).skip(head.seq_before_stored() as usize) {
            let key = keys::log::key(&group(), seq);
            batch.put(Table::Log, key, value::encode_value(&entry));
        }
        let key = keys::heads::key(&group());
        batch.put(Table::Heads, key, value::encode_value(&head));
        voter.reads.store.write(batch).unwrap();
        voter.put(RowKey::Group, Value::Group(GroupValue::default()));
        voter
    }

    fn put(&self, key: RowKey, value: Value) {
        let row = Row {
            key: key.to_bytes(),
            value: Some(value),
        };
        let (mut batch, key) = (Batch::new(), keys::rows::key(&group(), &key));
        batch.put(Table::Rows, key, value::encode_value(&row));
        self.reads.store.write(batch).unwrap();
    }

    fn admit(&self, visible_from: u64) {
        let member = MemberValue {
            authority: Some(MemberAuthority {
                status: MemberStatus::Member as i32,
                visible_from,
                ..MemberAuthority::default()
            }),
            ..MemberValue::default()
        };
        self.put(RowKey::Member(user(1)), Value::Member(member));
    }

    async fn page(&self, range: LogRange, expired: u64) -> Result<LogSlice, Code> {
        let (reads, check) = (&self.reads, expired_to(expired));
        let read =
            |it: &mut ArchivedEntries| reads.whole_log(&self.place, &range, Some(&check), it);
        let page = self.archive.read(group(), read).await;
        page.map(LogSlice::from).map_err(|fault| fault.code)
    }

    /// The entries of all pages.
    async fn log(&self, mut range: LogRange, expired: u64) -> Vec<SealedEntry> {
        let mut all = Vec::new();
        loop {
            let page = self.page(range, expired).await.unwrap();
            if page.entries.is_empty() {
                return all;
            }
            let covers = page.covers.unwrap();
            assert_eq!(page.chain_before, chain_at(covers.from as usize - 1));
            match range.backward {
                true => (range.before, all) = (covers.from, [page.entries, all].concat()),
                false => (range.after, all) = (covers.to, [all, page.entries].concat()),
            }
            assert!(all.len() <= 12);
        }
    }

    async fn messages(&self, wanted: &GetMessages, visible_from: u64, expired: u64) -> Messages {
        let fetch = FetchMessages {
            wanted: Some(wanted.clone()),
            visible_from,
            expiry: Some(expired_to(expired)),
            ..FetchMessages::default()
        };
        let read = |it: &mut ArchivedEntries| self.reads.all_messages(&self.place, &fetch, it);
        self.archive.read(group(), read).await.unwrap()
    }
}

#[tokio::test(start_paused = true)]
async fn pages_have_the_same_entries_as_without_an_archive() {
    let (stored, archived) = (Voter::with(&[]).await, Voter::with(PARTS).await);
    for (visible_from, expired) in (0..=9).flat_map(|seq| [(seq + 1, 0), (0, seq)]) {
        stored.admit(visible_from);
        archived.admit(visible_from);
        let mut range = ALL;
        range.reader = Some(user(1));
        let expected = stored.log(range, expired).await;
        assert_eq!(expected.len() as u64, 13 - visible_from.max(expired + 1));
        for size in [(100, 100_000), (3, 100_000), (100, 250), (100, 1)] {
            for backward in [false, true] {
                ((range.limit, range.max_bytes), range.backward) = (size, backward);
                let found = archived.log(range, expired).await;
                assert_eq!(found, expected, "{range:?}, {visible_from}, {expired}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_page_has_the_floor_also_within_a_part() {
    let voter = Voter::with(PARTS).await;
    for seq in 1..=9 {
        let page = voter.page(ALL, seq).await.unwrap();
        let floor = page.head.unwrap().floor.unwrap();
        assert_eq!((page.gone, floor.seq, floor.count), (true, seq, seq));
        assert_eq!(floor.chain, chain_at(seq as usize));
    }
}

#[tokio::test(start_paused = true)]
async fn messages_and_threads_are_the_same_as_without_an_archive() {
    let (stored, archived) = (Voter::with(&[]).await, Voter::with(PARTS).await);
    for (thread, before, limit, at_ms) in [
        (0, 0, 0, 0),
        (1, 0, 2, 0),
        (1, 9, 1, 0),
        (1, 9, 2, 0),
        (0, 0, 0, 6),
    ] {
        let wanted = GetMessages {
            seqs: (1..=12).collect(),
            thread,
            before,
            limit,
            at_ms,
            ..GetMessages::default()
        };
        for (visible_from, expired) in [(0, 0), (3, 0), (0, 2), (0, 6)] {
            let expected = stored.messages(&wanted, visible_from, expired).await;
            let found = archived.messages(&wanted, visible_from, expired).await;
            assert_eq!(found, expected, "{wanted:?}, {visible_from}, {expired}");
        }
    }
    let fetch = FetchThreads {
        from: 1,
        to: 12,
        ..FetchThreads::default()
    };
    let threads = |voter: &Voter| voter.reads.threads(&voter.place, &fetch).unwrap().threads;
    assert_eq!(threads(&archived), threads(&stored));
    assert_eq!(threads(&archived)[0].replies, 4);
}

#[tokio::test(start_paused = true)]
async fn a_slow_load_serves_the_next_attempt_and_the_newest_page_needs_none() {
    let voter = Voter::with(PARTS).await;
    *voter.bucket.delay.lock() = READER_WAIT * 3;
    let newest = LogRange {
        backward: true,
        ..ALL
    };
    assert_eq!(voter.page(newest, 6).await.unwrap().entries.len(), 4);
    assert_eq!(voter.page(ALL, 0).await, Err(Code::Unavailable));
    sleep(READER_WAIT * 3).await;
    assert_eq!(voter.page(ALL, 0).await.unwrap().entries, entries()[..4]);
    assert_eq!(voter.archive.counts().read, 1);
}

#[tokio::test(start_paused = true)]
async fn readers_share_one_load_and_obey_a_recall_during_it() {
    let voter = Voter::with(PARTS).await;
    *voter.bucket.delay.lock() = READER_WAIT / 2;
    let recall = async {
        sleep(READER_WAIT / 4).await;
        let stale = StalePartValue {
            recalled: vec![2],
            ..StalePartValue::default()
        };
        voter.put(RowKey::StalePart(4), Value::StalePart(stale));
    };
    let (pages, ()) = join(join_all((0..20).map(|_| voter.page(ALL, 0))), recall).await;
    for page in pages {
        assert_eq!(page.unwrap().entries[1], entries()[1].erased());
    }
    assert_eq!(voter.archive.counts().read, 1);
}

#[tokio::test(start_paused = true)]
async fn wrong_bytes_reach_no_reader_and_confirm_no_write() {
    let voter = Voter::with(PARTS).await;
    let right = voter.bucket.objects.lock().clone();
    voter.bucket.objects.lock().insert(4, right[&8].clone());
    assert_eq!(voter.page(ALL, 0).await, Err(Code::Unavailable));
    *voter.bucket.objects.lock() = right;
    assert_eq!(voter.log(ALL, 0).await, entries());

    let part = Part {
        last: 4,
        ..Part::default()
    };
    let (slice, random) = (LogSlice::default(), SeededRandom::new(2));
    let written = voter.archive.put((group(), part), &slice, &random).await;
    assert!(written.is_err());
    let counts = voter.archive.counts();
    assert_eq!((counts.failed_reads, counts.failed_writes), (1, 1));
}

#[tokio::test(start_paused = true)]
async fn each_reader_that_cannot_wait_is_a_failure() {
    let voter = Voter::with(PARTS).await;
    *voter.bucket.delay.lock() = READER_WAIT * 2;
    for page in join_all((0..WAITING + 2).map(|_| voter.page(ALL, 0))).await {
        assert_eq!(page, Err(Code::Unavailable));
    }
    assert_eq!(
        voter.archive.failures(),
        ["cannot read: the bucket is too slow"]
    );
    sleep(READER_WAIT * 2).await;
    assert!(voter.archive.failures().is_empty());
    assert_eq!(voter.archive.counts().failed_reads, WAITING as u64 + 2);
}

#[tokio::test(start_paused = true)]
async fn a_failure_ends_with_a_success_or_without_further_attempts() {
    let voter = Voter::with(PARTS).await;
    let (slice, random) = (LogSlice::default(), SeededRandom::new(2));
    let part = |last| {
        (
            group(),
            Part {
                last,
                ..Part::default()
            },
        )
    };
    voter.bucket.objects.lock().insert(4, Bytes::new());
    assert_eq!(voter.page(ALL, 0).await, Err(Code::Unavailable));
    assert!(voter.archive.put(part(4), &slice, &random).await.is_err());
    let both =
        ["read", "write"].map(|it| format!("cannot {it}: the bucket answered with wrong bytes"));
    assert_eq!(voter.archive.failures(), both);
    sleep(READ_FAILURE_SHOWN).await;
    assert_eq!(voter.archive.failures(), both[1..]);
    let slice = LogSlice {
        entries: entries(),
        ..slice
    };
    voter.archive.put(part(12), &slice, &random).await.unwrap();
    assert!(voter.archive.failures().is_empty());
}
