//! The log and the vote of one shard in the journal.
//!
//! Every change goes through the group commit, in order; only appends and votes
//! wait for the fsync. The [`LogCache`] returns entries that are not in the store yet.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Commit, Store, StoreError, Table};
use folkmoot_wire::{ShardId, without};
use futures_util::{Stream, stream};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{LogState, OptionalSend, RaftLogReader};
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::codec::{damaged, decode_entry, encode_entry, encode_record, entry_len};
use crate::durable::{make_durable, sync};
use crate::log_cache::{Found, LogCache};
use crate::log_page;
use crate::records::{last_stored, record};
use crate::replica_tombstone;
use crate::types::{Entry, LogId, Payload, Types, Vote};
use crate::{ConsensusError, Promise, RaftOptions, Stores};

/// An entry of more bytes than this is handed to the engine with an empty payload. The engine keeps
/// about two thousand entries in memory while they wait to be applied, whatever their size.
const PREFETCH_BYTES: usize = 16 * 1024;

/// The log of one shard. Clones share the log.
#[derive(Clone)]
pub(crate) struct ShardLog(Arc<Inner>);

struct Inner {
    shard: ShardId,
    store: Arc<dyn Store>,
    commit: Arc<dyn Commit>,
    /// Maximum bytes of entries in one read for a follower or for the applier.
    append_bytes: usize,
    cache: Mutex<LogCache>,
    /// The last vote that is on disk.
    vote: Mutex<Option<Vote>>,
    /// The number of the last durable append, or the error that ended all appends.
    durable: watch::Sender<Result<u64, StoreError>>,
    /// The last log id of an earlier replica on this node that left the group.
    retired: Option<LogId>,
}

impl ShardLog {
    /// Opens the log that is in the journal.
    pub(crate) fn open(
        shard: ShardId,
        stores: &Stores,
        options: &RaftOptions,
    ) -> Result<Self, ConsensusError> {
        let store = Arc::clone(&stores.journal);
        let vote = record(&*store, "the vote", &keys::vote(shard))?;
        let committed = record(&*store, "the commit mark", &keys::committed(shard))?;
        let purged: Option<LogId> = record(&*store, "the purge mark", &keys::purged(shard))?;
        let last = last_stored(shard, &*store)?;
        let retired = replica_tombstone::read(shard, &*store)?;
        Ok(Self(Arc::new(Inner {
            shard,
            store,
            commit: Arc::clone(&stores.journal_commit),
            append_bytes: options.append_bytes,
            cache: Mutex::new(LogCache::new(options.tail_bytes, last, purged, committed)),
            vote: Mutex::new(vote),
            durable: watch::Sender::new(Ok(0)),
            retired,
        })))
    }

    /// Whether a log that ends at `last` lacks entries that an earlier replica on
    /// this node acknowledged before it left the group.
    pub(crate) fn is_short(&self, last: Option<&LogId>) -> bool {
        last < self.0.retired.as_ref()
    }

    /// Whether this log lacks entries that an earlier replica on this node acknowledged before it
    /// left the group.
    pub(crate) fn lacks_acknowledged(&self) -> bool {
        self.is_short(self.0.cache.lock().last().as_ref())
    }

    /// The index up to which the log is on disk, if the vote of `term` is on disk
    /// too; else 0.
    pub(crate) fn durable_index_in(&self, term: u64) -> u64 {
        let vote = *self.0.vote.lock();
        let voted = vote.filter(|vote| vote.leader_id.term == term);
        voted.map_or(0, |_| self.0.cache.lock().durable_index())
    }

    /// The vote on disk, and the last entry that this node ever appended.
    pub(crate) fn promise(&self) -> Promise {
        let term = self.0.vote.lock().map_or(0, |vote| vote.leader_id.term);
        Promise::new(term, self.0.cache.lock().last().max(self.0.retired))
    }

    /// Whether this node never stored a vote or an entry of this shard.
    pub(crate) fn is_pristine(&self) -> bool {
        self.0.vote.lock().is_none() && self.is_empty()
    }

    /// Whether the log never had an entry and no snapshot was installed.
    pub(crate) fn is_empty(&self) -> bool {
        self.0.cache.lock().last().is_none()
    }

    /// Index of the last purged entry; 0 if no entry was purged.
    pub(crate) fn purged(&self) -> u64 {
        self.0
            .cache
            .lock()
            .purged()
            .map_or(0, |purged| purged.index)
    }

    /// Returns when all changes so far are durable.
    pub(crate) async fn sync(&self) -> io::Result<()> {
        sync(&*self.0.commit).await
    }

    /// Returns when the entry at `index` is durable.
    pub(crate) async fn durable(&self, index: u64) -> io::Result<()> {
        let Some(number) = self.0.cache.lock().pending_append_of(index) else {
            return Ok(());
        };
        let mut durable = self.0.durable.subscribe();
        let reached = durable
            .wait_for(|durable| durable.as_ref().map_or(true, |durable| *durable >= number))
            .await
            .map_err(io::Error::other)?;
        match &*reached {
            Ok(_) => Ok(()),
            Err(error) => Err(io::Error::other(error.clone())),
        }
    }

    /// The payload of the command at `index`.
    pub(crate) fn payload(&self, index: u64) -> io::Result<Bytes> {
        let entry = self.read(index, index + 1, usize::MAX)?.pop();
        match entry.map(|entry| entry.payload) {
            Some(Payload::Normal(command)) => Ok(command.data),
            _ => Err(damaged(format!(
                "the log of shard {} lacks the command of entry {index}",
                self.0.shard
            ))),
        }
    }

    /// Entries of `[from, to)`, at most `max_bytes` of them. Returns at least one
    /// entry if there is one, however large it is.
    fn read(&self, from: u64, to: u64, max_bytes: usize) -> io::Result<Vec<Entry>> {
        let to = match self.0.cache.lock().read(from, to, max_bytes) {
            Found::Nothing => return Ok(Vec::new()),
            Found::Entries(entries) => return Ok(entries),
            Found::InStore(to) => to,
        };
        let range = keys::entries(self.0.shard, from, to);
        let pairs = log_page::read(&*self.0.store, &range, max_bytes)?;
        let mut entries = Vec::with_capacity(pairs.len());
        let mut bytes = 0;
        for (key, value) in pairs {
            let index = keys::parse(&key).map_err(io::Error::other)?.index;
            if index != from + entries.len() as u64 {
                return Err(damaged(format!(
                    "the log of shard {} lacks entry {}: entry {index} follows",
                    self.0.shard,
                    from + entries.len() as u64,
                )));
            }
            bytes += value.len();
            if !entries.is_empty() && bytes > max_bytes {
                break;
            }
            entries.push(decode_entry(index, value)?);
        }
        Ok(entries)
    }

    fn read_all(&self, mut from: u64, to: u64) -> io::Result<Vec<Entry>> {
        from = from.max(self.0.cache.lock().first());
        let mut entries = Vec::new();
        while from < to {
            let page = self.read(from, to, usize::MAX)?;
            if page.is_empty() {
                break;
            }
            from += page.len() as u64;
            entries.extend(page);
        }
        Ok(entries)
    }

    /// Submits a change without waiting until it is durable. A failed write stops
    /// the store, so the next append or vote reports the error.
    fn submit(&self, batch: Batch) {
        let shard = self.0.shard;
        let done = move |result: Result<(), StoreError>| {
            if let Err(error) = result {
                tracing::error!(%shard, %error, "could not write a change of the Raft log: this shard stops on this node");
            }
        };
        self.0.commit.submit(batch, Box::new(done));
    }
}

/// Empties the large payloads of a page. The small payloads of such a page are copied, because they
/// could keep the whole message that brought both in memory.
fn without_large_payloads(mut page: Vec<Entry>) -> Vec<Entry> {
    let is_large = |entry: &Entry| entry_len(entry) > PREFETCH_BYTES;
    if !page.iter().any(is_large) {
        return page;
    }
    for entry in &mut page {
        let is_left_out = is_large(entry);
        if let Payload::Normal(command) = &mut entry.payload {
            command.data = match is_left_out {
                true => Bytes::new(),
                false => Bytes::copy_from_slice(&command.data),
            };
        }
    }
    page
}

/// Converts a range of indexes to the half-open form `[from, to)`.
fn bounds(range: &impl RangeBounds<u64>) -> (u64, u64) {
    let from = match range.start_bound() {
        Bound::Included(&from) => from,
        Bound::Excluded(&before) => before.saturating_add(1),
        Bound::Unbounded => 0,
    };
    let to = match range.end_bound() {
        Bound::Included(&last) => last.saturating_add(1),
        Bound::Excluded(&to) => to,
        Bound::Unbounded => u64::MAX,
    };
    (from, to)
}

impl RaftLogReader<Types> for ShardLog {
    async fn try_get_log_entries<R>(&mut self, range: R) -> Result<Vec<Entry>, io::Error>
    where
        R: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let (from, to) = bounds(&range);
        self.read_all(from, to)
    }

    async fn entries_stream<R>(
        &mut self,
        range: R,
    ) -> impl Stream<Item = Result<Entry, io::Error>> + OptionalSend
    where
        R: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        // Only the applier gets these entries, and it reads an omitted payload just before it
        // applies the entry. So a replica that catches up has the large payloads of only one page
        // in memory.
        let (from, to) = bounds(&range);
        let state = (self.clone(), from, Vec::new().into_iter());
        stream::unfold(state, move |(log, mut next, mut page)| async move {
            if let Some(entry) = page.next() {
                return Some((Ok(entry), (log, next, page)));
            }
            if next >= to {
                return None;
            }
            match log.read(next, to, log.0.append_bytes) {
                Ok(entries) => {
                    next += entries.len() as u64;
                    page = without_large_payloads(entries).into_iter();
                    let entry = page.next()?;
                    Some((Ok(entry), (log, next, page)))
                }
                Err(error) => Some((Err(error), (log, to, Vec::new().into_iter()))),
            }
        })
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, io::Error> {
        Ok(*self.0.vote.lock())
    }

    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<Entry>, io::Error> {
        self.read(start, end, self.0.append_bytes)
    }
}

impl RaftLogStorage<Types> for ShardLog {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>, io::Error> {
        let cache = self.0.cache.lock();
        Ok(LogState {
            last_purged_log_id: cache.purged(),
            last_log_id: cache.last(),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), io::Error> {
        without!(VoteOnDisk => {
            *self.0.vote.lock() = Some(*vote);
            return Ok(());
        });
        let mut batch = Batch::new();
        batch.put(Table::Raft, keys::vote(self.0.shard), encode_record(vote)?);
        make_durable(&*self.0.commit, batch).await?;
        *self.0.vote.lock() = Some(*vote);
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), io::Error> {
        // Written with the next append. Losing the commit mark only costs a replay, so it is not
        // worth an fsync.
        self.0.cache.lock().set_committed(committed);
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, io::Error> {
        Ok(self.0.cache.lock().committed())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let mut batch = Batch::new();
        for entry in &entries {
            let key = keys::entry(self.0.shard, entry.log_id.index);
            batch.put(Table::Raft, key, encode_entry(entry)?);
        }
        let last = entries.last().map_or(0, |entry| entry.log_id.index);
        let number = {
            let mut cache = self.0.cache.lock();
            if let Some(committed) = cache.take_committed() {
                let key = keys::committed(self.0.shard);
                batch.put(Table::Raft, key, encode_record(&committed)?);
            }
            cache.append(entries)
        };
        let log = Arc::clone(&self.0);
        without!(FsyncBeforeAck => {
            self.0.durable.send_modify(|last| *last = Ok(number));
            callback.io_completed(Ok(()));
            let written = move |result: Result<(), StoreError>| {
                if result.is_ok() {
                    log.cache.lock().stored(number);
                }
            };
            self.0.commit.submit(batch, Box::new(written));
            return Ok(());
        });
        self.0.commit.submit(
            batch,
            Box::new(move |result| {
                if result.is_ok() {
                    let mut cache = log.cache.lock();
                    cache.stored(number);
                    cache.note_durable(last);
                }
                let durable = result.clone().map(|()| number);
                log.durable.send_modify(|last| *last = durable);
                callback.io_completed(result.map_err(io::Error::other));
            }),
        );
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<(), io::Error> {
        let (from, to) = keys::entries_from(self.0.shard, last.map_or(0, |last| last.index + 1));
        self.0.cache.lock().truncate(last);
        let mut batch = Batch::new();
        batch.delete_range(Table::Raft, from, to);
        self.submit(batch);
        Ok(())
    }

    /// Deletes the entries up to `upto`. This is safe, because the engine purges only up to its
    /// last snapshot, and the applier makes each snapshot durable.
    async fn purge(&mut self, upto: LogId) -> Result<(), io::Error> {
        let first = self.0.cache.lock().purge(upto);
        let (from, to) = keys::entries(self.0.shard, first, upto.index + 1);
        let mut batch = Batch::new();
        batch.delete_range(Table::Raft, from, to);
        batch.put(
            Table::Raft,
            keys::purged(self.0.shard),
            encode_record(&upto)?,
        );
        self.submit(batch);
        Ok(())
    }
}
