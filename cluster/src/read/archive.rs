//! Reads and writes the objects of the archive. The S3 bucket is not trusted: its bytes are
//! verified, and its calls have timeouts.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::archive::{ArchiveBucket, ArchiveCounts, PartName, PartSizes};
use folkmoot_wire::archive::Part;
use folkmoot_wire::limits::retention::SCAN_EVERY_MS;
use folkmoot_wire::proto::{LogSlice, PartValue};
use folkmoot_wire::{Code, Fault, GroupId, safeguard, without};
use futures_util::{StreamExt, stream};
use moka::policy::EvictionPolicy;
use moka::sync::Cache;
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout, timeout_at};

use crate::environment::{Blocking, Random};
use crate::read::archived_entries::ArchivedEntries;
use crate::read::local_reads::storage;
use crate::read::part_object;

/// Maximum number of concurrent object loads for readers on one node, and, separately, of
/// concurrent object writes.
const AT_ONCE: usize = 8;
/// Maximum number of objects that one request loads concurrently.
const FOR_ONE_REQUEST: usize = 4;
/// Maximum number of requests that wait for the bucket, and also of pending object loads. Each
/// request can occupy a stream between two nodes, which other reads need too.
const WAITING: usize = 64;
/// How long a read waits for archived entries. It is shorter than the deadline of the requesting
/// node.
const READER_WAIT: Duration = Duration::from_secs(3);
/// Timeout of one call to the bucket.
const BUCKET_WAIT: Duration = Duration::from_secs(30);
const RETRY_MS: u64 = 1_000;
/// Maximum number of load rounds for one request. It needs more than one if parts get new objects
/// meanwhile.
const ROUNDS: usize = 3;
const CACHE_BYTES: u64 = 64 << 20;
/// Memory that a cached entry needs in addition to its encoded bytes.
const ENTRY_BYTES: usize = 256;
/// How long a failed read stays visible to operators if no further attempt follows.
const READ_FAILURE_SHOWN: Duration = Duration::from_secs(600);
/// How long a failed write stays visible to operators. It is longer than the interval between a
/// leader's attempts.
const WRITE_FAILURE_SHOWN: Duration = Duration::from_millis(SCAN_EVERY_MS + 600_000);
/// The failure that operators see when a read is refused because of [`WAITING`].
const CROWDED: &str = "too many readers wait for the bucket";

/// Why the last attempt has failed, and until when operators see that.
type LastFailure = Mutex<Option<(String, Instant)>>;
/// The entries of a part, or `None` if they are not loaded yet or the load has failed.
type Loaded = Option<Arc<LogSlice>>;

/// This node's access to the archive bucket, with a cache of objects. All shards share it.
pub(crate) struct Archive {
    bucket: Option<Arc<dyn ArchiveBucket>>,
    pub(crate) sizes: PartSizes,
    blocking: Arc<dyn Blocking>,
    cache: Cache<PartName, Arc<LogSlice>>,
    loads: Mutex<BTreeMap<PartName, watch::Receiver<Loaded>>>,
    loading: Semaphore,
    readers: Semaphore,
    /// Limits the parts that leaders hold in memory for writing: each takes one permit.
    pub(crate) writers: Semaphore,
    /// Wakes this node's archivers from their pauses.
    pub(crate) wakes: watch::Sender<()>,
    counts: Mutex<ArchiveCounts>,
    read_failure: LastFailure,
    write_failure: LastFailure,
}

/// The error that readers get for any failure of the archive. It reveals nothing about the bucket.
fn unavailable() -> Fault {
    let detail = "the archive with older messages does not answer: try again";
    Fault::new(Code::Unavailable, detail).retry_after(RETRY_MS)
}

fn failed(detail: &str) -> Fault {
    Fault::new(Code::Unavailable, detail)
}

fn name_of(group: GroupId, part: &Part) -> PartName {
    PartName {
        group,
        last: part.last,
        object: part.value.object.clone(),
    }
}

async fn in_time<T>(call: impl Future<Output = Result<T, Fault>>) -> Result<T, Fault> {
    let answer = timeout(BUCKET_WAIT, call).await;
    answer.map_err(|_| failed("the bucket did not answer in time"))?
}

impl Archive {
    pub(crate) fn new(
        bucket: Option<Arc<dyn ArchiveBucket>>,
        sizes: PartSizes,
        blocking: Arc<dyn Blocking>,
    ) -> Self {
        let weight = |slice: &LogSlice| slice.encoded_len() + slice.entries.len() * ENTRY_BYTES;
        Self {
            bucket,
            sizes,
            blocking,
            // The default policy may refuse a new object, which the next attempt of a reader needs.
            cache: Cache::builder()
                .eviction_policy(EvictionPolicy::lru())
                .max_capacity(CACHE_BYTES)
                .weigher(move |_, slice: &Arc<LogSlice>| weight(slice) as u32)
                .build(),
            loads: Mutex::default(),
            loading: Semaphore::new(AT_ONCE),
            readers: Semaphore::new(WAITING),
            writers: Semaphore::new(AT_ONCE),
            wakes: watch::Sender::new(()),
            counts: Mutex::default(),
            read_failure: Mutex::default(),
            write_failure: Mutex::default(),
        }
    }

    pub(crate) fn counts(&self) -> ArchiveCounts {
        *self.counts.lock()
    }

    /// Why the last read and the last write have failed, if that was recent.
    pub(crate) fn failures(&self) -> Vec<String> {
        let last = [&self.read_failure, &self.write_failure].map(|it| it.lock().clone());
        let recent = last
            .into_iter()
            .flatten()
            .filter(|(_, until)| Instant::now() < *until);
        recent.map(|(why, _)| why).collect()
    }

    fn note_failed_read(&self, why: &str) {
        self.counts.lock().failed_reads += 1;
        let until = Instant::now() + READ_FAILURE_SHOWN;
        *self.read_failure.lock() = Some((format!("cannot read: {why}"), until));
    }

    fn note_failed_write(&self, why: &str) {
        self.counts.lock().failed_writes += 1;
        let until = Instant::now() + WRITE_FAILURE_SHOWN;
        *self.write_failure.lock() = Some((format!("cannot write: {why}"), until));
    }

    /// Calls `read`, loads the archived entries that it lacked, and repeats until none is missing.
    /// Only voters may use this: a follower can receive a recall before the row that hides the
    /// recalled message.
    pub(crate) async fn read<T>(
        self: &Arc<Self>,
        group: GroupId,
        read: impl Fn(&mut ArchivedEntries) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        let (mut entries, mut deadline) = (ArchivedEntries::default(), None);
        for _ in 0..=ROUNDS {
            match read(&mut entries) {
                result if entries.missing.is_empty() => return result,
                _ => {}
            }
            let deadline = *deadline.get_or_insert_with(|| Instant::now() + READER_WAIT);
            let loaded = Box::pin(timeout_at(deadline, self.load_missing(group, &mut entries)));
            let loaded = loaded
                .await
                .inspect_err(|_| self.note_failed_read("the bucket is too slow"));
            loaded.ok().flatten().ok_or_else(unavailable)?;
        }
        Err(unavailable())
    }

    /// Loads the entries that `entries` has recorded as missing. Returns `None` if a load fails, or
    /// too many readers are waiting.
    async fn load_missing(
        self: &Arc<Self>,
        group: GroupId,
        entries: &mut ArchivedEntries,
    ) -> Option<()> {
        let place = self.readers.try_acquire();
        let _place = place.inspect_err(|_| self.note_failed_read(CROWDED)).ok()?;
        let mut loads = Vec::new();
        for (part, seqs) in std::mem::take(&mut entries.missing).into_values() {
            loads.push(async move { (self.load(group, &part).await, part, seqs) });
        }
        let mut loads = stream::iter(loads).buffered(FOR_ONE_REQUEST);
        while let Some((object, part, seqs)) = loads.next().await {
            entries.add(&part, &seqs, &*object?);
        }
        Some(())
    }

    /// Returns the entries of a part, from the cache or the bucket. Concurrent callers share one
    /// download, which continues even if they give up.
    async fn load(self: &Arc<Self>, group: GroupId, part: &Part) -> Loaded {
        let name = name_of(group, part);
        let mut loaded = {
            let mut loads = self.loads.lock();
            if let Some(cached) = self.cache.get(&name) {
                return Some(cached);
            }
            if loads.len() >= WAITING && !loads.contains_key(&name) {
                self.note_failed_read(CROWDED);
                return None;
            }
            let begin = || {
                let (done, loaded) = watch::channel(None);
                tokio::spawn(Arc::clone(self).fill_cache(group, part.clone(), done));
                loaded
            };
            loads.entry(name).or_insert_with(begin).clone()
        };
        loaded.changed().await.ok()?;
        loaded.borrow().clone()
    }

    async fn fill_cache(self: Arc<Self>, group: GroupId, part: Part, done: watch::Sender<Loaded>) {
        // The semaphore is never closed.
        let _turn = self.loading.acquire().await;
        let name = name_of(group, &part);
        match self.get(group, &part).await.map(Arc::new) {
            Ok(object) => {
                self.counts.lock().read += 1;
                self.cache.insert(name.clone(), Arc::clone(&object));
                done.send_replace(Some(object));
            }
            Err(fault) => {
                tracing::warn!(%group, last = part.last, %fault, "cannot read a part of the archive")
            }
        }
        self.loads.lock().remove(&name);
    }

    /// The entries of a part, from the bucket.
    pub(crate) async fn get(&self, group: GroupId, part: &Part) -> Result<LogSlice, Fault> {
        let object = self.download(group, part).await;
        match &object {
            Ok(_) => *self.read_failure.lock() = None,
            Err(fault) => self.note_failed_read(&fault.detail),
        }
        object
    }

    fn bucket(&self) -> Result<&dyn ArchiveBucket, Fault> {
        (self.bucket.as_deref()).ok_or_else(|| failed("this node has no s3_bucket"))
    }

    async fn download(&self, group: GroupId, part: &Part) -> Result<LogSlice, Fault> {
        let (name, hash) = (name_of(group, part), part.value.hash.clone());
        let object = in_time(self.bucket()?.get(&name, part.value.size)).await?;
        let decode = move || {
            let is_wrong = safeguard!(PartChecked, blake3::hash(&object) != hash[..]);
            Ok((!is_wrong).then(|| part_object::decode(&object)).flatten())
        };
        let slice = self.blocking.on_store(decode).await.map_err(storage)?;
        slice.ok_or_else(|| failed("the bucket answered with wrong bytes"))
    }

    /// Writes a new object for a part, and reads it back. Returns the row that names it.
    pub(crate) async fn put(
        &self,
        (group, mut part): (GroupId, Part),
        slice: &LogSlice,
        random: &dyn Random,
    ) -> Result<PartValue, Fault> {
        let mut id = [0; 16];
        random.fill(&mut id);
        part.value.object = Bytes::copy_from_slice(&id);
        let written = self.upload(group, &mut part, slice).await;
        match &written {
            Ok(()) => {
                self.counts.lock().written += 1;
                *self.write_failure.lock() = None;
            }
            Err(fault) => self.note_failed_write(&fault.detail),
        }
        written.map(|()| part.value)
    }

    async fn upload(&self, group: GroupId, part: &mut Part, slice: &LogSlice) -> Result<(), Fault> {
        let (bucket, plain) = (self.bucket()?, slice.clone());
        let encode = move || Ok(part_object::encode(&plain).map(|it| (blake3::hash(&it), it)));
        let encoded = self.blocking.on_store(encode).await.map_err(storage)?;
        let (hash, object) = encoded.ok_or(Code::Internal)?;
        part.value.hash = Bytes::copy_from_slice(hash.as_bytes());
        part.value.size = object.len() as u32;
        in_time(bucket.put(&name_of(group, part), object)).await?;
        without!(PartReadBack => { return Ok(()); });
        match self.download(group, part).await? == *slice {
            true => Ok(()),
            false => Err(failed(
                "the object does not have the entries that were written",
            )),
        }
    }
}

#[cfg(test)]
mod tests;
