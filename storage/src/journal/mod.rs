//! A store for few, short-lived values that must be durable at once: Raft entries and votes.
//!
//! Each batch is one record at the end of the newest file, so a round of the group commit costs one
//! `write` and one `fdatasync`. All keys are in memory; values are read from the files.

mod cleaner;
mod file;
mod index;
mod record;
mod recovery;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::{self, JoinHandle};

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};

use crate::health::Health;
use crate::{Batch, Direction, Layer, Pair, Read, Store, StoreError, Table};
use file::JournalFile;
use index::{Index, Located};
use record::{HEADER, Header, Salt};

/// The size of the newest file at which the journal begins another one.
pub(crate) const FILE_BYTES: u64 = 32 * 1024 * 1024;
/// The largest buffer that stays allocated between writes.
const BUFFER_BYTES: usize = 4 * 1024 * 1024;
/// Number of zero bytes that are written after a small record, for the next records to overwrite. A
/// sync that grows a file also writes the file's size and its new blocks, which takes about twice
/// as long.
const ZEROS_BYTES: usize = 64 * 1024;
/// Maximum size of a record after which zeros are written ahead. After larger records, zeros would
/// double the written bytes and save few syncs that grow the file.
const SMALL_RECORD_BYTES: usize = ZEROS_BYTES / 8;
/// Number of bytes at the end of the journal that stay in the page cache, for voters that lag a
/// little.
const CACHED_BYTES: u64 = 16 * 1024 * 1024;
/// Older records leave the page cache in steps of at least this size.
const EVICTION_BYTES: u64 = 4 * 1024 * 1024;

/// The state for appending to the newest file.
struct Writer {
    file: Arc<JournalFile>,
    salt: Salt,
    /// The position of the oldest file that the journal needs, for [`Header::first`].
    first: u64,
    end: u64,
    /// The position up to which zeros were written ahead. Recovery treats them as a torn write.
    zeros_end: u64,
    /// The position up to which new records have left the page cache.
    evicted_end: u64,
    buffer: Vec<u8>,
}

impl Writer {
    /// Writes zeros after the last record, unless some are left from the last time. They never
    /// extend the file beyond `file_bytes`.
    fn write_zeros(&mut self, file_bytes: u64) -> Result<(), StoreError> {
        if self.end < self.zeros_end {
            return Ok(());
        }
        let room = (self.file.start + file_bytes).saturating_sub(self.end);
        let length = room.min(ZEROS_BYTES as u64);
        self.zeros_end = self.end + length;
        self.file.write(self.end, &vec![0; length as usize])
    }
}

/// The state that the journal shares with its cleaner and its snapshots. Locks are taken in the
/// order of the fields.
struct Shared {
    /// Locked while files are freed.
    cleaning: Mutex<()>,
    /// The writer; `None` if the journal was opened read-only.
    writer: Option<Mutex<Writer>>,
    /// Locked during a sync: the system reports a failure to only one of several callers.
    syncing: Mutex<()>,
    /// The current index. It is copied on write while a snapshot still shares it.
    index: RwLock<Arc<Index>>,
    /// The position up to which the journal is durable.
    synced: Arc<AtomicU64>,
    folder: PathBuf,
    file_bytes: u64,
    health: Health,
    is_closed: AtomicBool,
}

/// The journal of a [`RocksStore`](crate::RocksStore), whose lock also protects its files.
///
/// The files take about twice the size of the live values at most, plus 64 MiB.
pub struct Journal {
    view: View,
    cleaner: Mutex<Option<JoinHandle<()>>>,
}

impl Journal {
    /// Creates an empty journal in a new folder.
    pub(crate) fn create(folder: &Path, file_bytes: u64) -> Result<Self, StoreError> {
        fs::create_dir(folder)
            .map_err(|e| StoreError::io(format!("create the folder {}", folder.display()), &e))?;
        JournalFile::create(folder, 0, 0)?;
        Self::open(folder, 0, file_bytes)
    }

    /// Opens a journal that is known to be synced up to `synced`, and removes its torn end.
    pub(crate) fn open(folder: &Path, synced: u64, file_bytes: u64) -> Result<Self, StoreError> {
        let recovered = recovery::recover(folder, synced, true)?;
        let end = recovered.index.end();
        // After a process has died, its records can be readable without being durable.
        recovered.make_durable(folder)?;
        let writer = Writer {
            file: recovered.newest,
            salt: recovered.header.salt,
            first: recovered.header.first,
            end,
            zeros_end: end,
            evicted_end: end,
            buffer: Vec::new(),
        };
        let journal = Self::new(folder, recovered.index, Some(writer), file_bytes);
        let shared = Arc::clone(&journal.view.shared);
        let cleaner = thread::Builder::new()
            .name("journal-cleaner".into())
            .spawn(move || shared.run_cleaner())
            .map_err(|error| StoreError::io("start the cleaner of the journal", &error))?;
        *journal.cleaner.lock() = Some(cleaner);
        Ok(journal)
    }

    /// Like [`open`](Self::open), but changes no file.
    pub(crate) fn open_read_only(folder: &Path, synced: u64) -> Result<Self, StoreError> {
        let recovered = recovery::recover(folder, synced, false)?;
        Ok(Self::new(folder, recovered.index, None, FILE_BYTES))
    }

    fn new(folder: &Path, index: Index, writer: Option<Writer>, file_bytes: u64) -> Self {
        let shared = Arc::new(Shared {
            cleaning: Mutex::default(),
            writer: writer.map(Mutex::new),
            syncing: Mutex::default(),
            synced: Arc::new(AtomicU64::new(index.end())),
            index: RwLock::new(Arc::new(index)),
            folder: folder.to_owned(),
            file_bytes,
            health: Health::default(),
            is_closed: AtomicBool::new(false),
        });
        Self {
            view: View {
                shared,
                frozen: None,
            },
            cleaner: Mutex::default(),
        }
    }

    /// A shared counter that always has the position up to which the journal is durable.
    pub(crate) fn synced(&self) -> Arc<AtomicU64> {
        Arc::clone(&self.view.shared.synced)
    }

    /// Refuses all later calls, and waits until no file is being freed. Returns whether the journal
    /// was open.
    fn stop(&self) -> bool {
        let shared = &self.view.shared;
        let was_closed = shared.is_closed.swap(true, Ordering::AcqRel);
        let cleaner = self.cleaner.lock().take();
        if let Some(cleaner) = cleaner {
            cleaner.thread().unpark();
            if cleaner.join().is_err() {
                tracing::error!("the cleaner of the journal has panicked");
            }
        }
        drop(shared.cleaning.lock());
        !was_closed
    }
}

impl Drop for Journal {
    fn drop(&mut self) {
        self.stop();
    }
}

impl Shared {
    fn check(&self) -> Result<(), StoreError> {
        if self.is_closed.load(Ordering::Acquire) {
            return Err(StoreError::Closed);
        }
        self.health.check()
    }

    /// Runs `work` while nobody else writes. Its failure stops the journal.
    fn with_writer<T>(
        &self,
        work: impl FnOnce(&mut Writer) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let writer = self.writer.as_ref().map(Mutex::lock);
        self.check()?;
        let mut writer = writer.ok_or(StoreError::ReadOnly)?;
        work(&mut writer).map_err(|error| self.health.fail(error))
    }

    fn append(&self, writer: &mut Writer, batch: &Batch) -> Result<(), StoreError> {
        if writer.end - writer.file.start >= self.file_bytes {
            self.begin_file(writer)?;
        }
        let header = Header {
            salt: writer.salt,
            synced: self.synced.load(Ordering::Acquire),
            first: writer.first,
        };
        record::encode(&header, writer.end, batch, &mut writer.buffer)?;
        writer.file.write(writer.end, &writer.buffer)?;
        let added = Arc::make_mut(&mut self.index.write()).add_record(&writer.buffer[HEADER..]);
        added.ok_or_else(|| writer.file.damaged(writer.end, "has a malformed record"))?;
        writer.end += writer.buffer.len() as u64;
        if writer.buffer.len() <= SMALL_RECORD_BYTES {
            writer.write_zeros(self.file_bytes)?;
        }
        if writer.buffer.capacity() > BUFFER_BYTES {
            writer.buffer = Vec::new();
        }
        self.evict_old_records(writer);
        Ok(())
    }

    fn evict_old_records(&self, writer: &mut Writer) {
        let end = self
            .synced
            .load(Ordering::Acquire)
            .saturating_sub(CACHED_BYTES);
        if end < writer.evicted_end + EVICTION_BYTES {
            return;
        }
        let files = self.index.read().files_from(writer.evicted_end);
        for file in files {
            file.evict_before(end);
        }
        writer.evicted_end = end;
    }

    fn begin_file(&self, writer: &mut Writer) -> Result<(), StoreError> {
        self.sync_file(&writer.file, writer.end)?;
        let (file, salt) = JournalFile::create(&self.folder, writer.end, writer.first)?;
        (writer.file, writer.salt) = (Arc::new(file), salt);
        let mut index = self.index.write();
        let index = Arc::make_mut(&mut index);
        index.add_file(Arc::clone(&writer.file));
        index.add_record(&[]);
        (writer.end, writer.zeros_end) = (index.end(), index.end());
        self.synced.fetch_max(writer.end, Ordering::AcqRel);
        Ok(())
    }

    /// Makes all earlier writes durable. Other threads can write during the sync.
    fn sync(&self) -> Result<(), StoreError> {
        let (file, end) = self.with_writer(|writer| Ok((Arc::clone(&writer.file), writer.end)))?;
        self.sync_file(&file, end)
    }

    /// Syncs `file`, unless the journal is already durable up to the position `end`.
    fn sync_file(&self, file: &JournalFile, end: u64) -> Result<(), StoreError> {
        let _syncing = self.syncing.lock();
        self.health.check()?;
        if self.synced.load(Ordering::Acquire) < end {
            file.sync().map_err(|error| self.health.fail(error))?;
            self.synced.fetch_max(end, Ordering::AcqRel);
        }
        Ok(())
    }
}

/// Reads the journal.
struct View {
    shared: Arc<Shared>,
    /// The index of a snapshot; `None`: the current index.
    frozen: Option<Arc<Index>>,
}

impl View {
    fn locate<T>(&self, find: impl FnOnce(&Index) -> T) -> Result<T, StoreError> {
        self.shared.check()?;
        Ok(match &self.frozen {
            Some(index) => find(index),
            None => find(&self.shared.index.read()),
        })
    }
}

impl Read for View {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        let found = self.locate(|index| index.get(table, key))?;
        found.as_ref().map(Located::read).transpose()
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let found = self.locate(|index| index.scan(table, (from, to), limit, direction))?;
        found.into_iter().map(Located::into_pair).collect()
    }
}

impl Layer for Journal {
    fn below(&self) -> &dyn Read {
        &self.view
    }
}

impl Store for Journal {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        let shared = &self.view.shared;
        shared.with_writer(|writer| match batch.is_empty() {
            true => Ok(()),
            false => shared.append(writer, &batch),
        })
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.view.shared.sync()?;
        if self.view.shared.is_cleaning_due()
            && let Some(cleaner) = &*self.cleaner.lock()
        {
            cleaner.thread().unpark();
        }
        Ok(())
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        let shared = Arc::clone(&self.view.shared);
        let frozen = Some(Arc::clone(&shared.index.read()));
        Arc::new(View { shared, frozen })
    }

    fn close(&self) -> Result<(), StoreError> {
        let shared = &self.view.shared;
        match (self.stop(), &shared.writer) {
            (true, Some(writer)) => {
                let writer = writer.lock();
                shared.sync_file(&writer.file, writer.end)?;
                writer.file.truncate(&shared.folder, writer.end)
            }
            _ => Ok(()),
        }
    }

    /// Rewrites all files, whatever the table and the ranges, because any file can have values of
    /// any key.
    fn rewrite(&self, _: Table, _: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.view.shared.free_all_files()
    }

    fn approximate_bytes(&self) -> u64 {
        let shared = &self.view.shared;
        match shared.is_closed.load(Ordering::Acquire) {
            true => 0,
            false => shared.index.read().bytes(),
        }
    }
}

#[cfg(test)]
mod tests;
