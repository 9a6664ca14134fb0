//! The files of the journal. A *position* counts all bytes that the journal ever had, and the name
//! of a file is the position of its first byte. Each file begins with an empty record.

use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::record::{self, Header, Salt};
use crate::error::failed;
use crate::{Batch, StoreError, page_cache};

/// The temporary name of a new file, until its first record is durable.
const NEW: &str = "new";

/// An open file of the journal.
pub(super) struct JournalFile {
    /// The position of its first byte.
    pub(super) start: u64,
    pub(super) path: PathBuf,
    file: File,
}

impl JournalFile {
    /// The start positions of all files in `folder`, in order.
    pub(super) fn list(folder: &Path) -> Result<Vec<u64>, StoreError> {
        let unreadable = |error| failed("read", folder, &error);
        let mut starts = Vec::new();
        for item in fs::read_dir(folder).map_err(unreadable)? {
            let name = item.map_err(unreadable)?.file_name();
            starts.extend(name.to_str().and_then(|name| name.parse::<u64>().ok()));
        }
        starts.sort_unstable();
        Ok(starts)
    }

    pub(super) fn open(folder: &Path, start: u64, is_writable: bool) -> Result<Self, StoreError> {
        let path = path_of(folder, start);
        let file = File::options().read(true).write(is_writable).open(&path);
        let file = file.map_err(|error| failed("open", &path, &error))?;
        Ok(Self { start, path, file })
    }

    /// Creates a durable file at the position `start`, up to which the journal must be synced.
    /// `first` is the position of the oldest file that is still needed. Returns the file and its
    /// salt.
    pub(super) fn create(
        folder: &Path,
        start: u64,
        first: u64,
    ) -> Result<(Self, Salt), StoreError> {
        // The salt is random, because the standard library seeds this hash from the operating
        // system.
        let salt = RandomState::new().hash_one(start).to_be_bytes();
        let header = Header {
            salt,
            synced: start,
            first,
        };
        let mut bytes = Vec::new();
        record::encode(&header, start, &Batch::new(), &mut bytes)?;
        let new = folder.join(NEW);
        let create = || {
            let file = File::create(&new)?;
            file.write_all_at(&bytes, 0)?;
            file.sync_all()?;
            fs::rename(&new, path_of(folder, start))?;
            File::open(folder)?.sync_all()
        };
        create().map_err(|error| failed("create a file in", folder, &error))?;
        Ok((Self::open(folder, start, true)?, salt))
    }

    /// The position after its last byte.
    pub(super) fn end(&self) -> Result<u64, StoreError> {
        let metadata = self.file.metadata();
        let metadata = metadata.map_err(|error| failed("read", &self.path, &error))?;
        Ok(self.start + metadata.len())
    }

    pub(super) fn read(&self, position: u64, length: usize) -> Result<Vec<u8>, StoreError> {
        let mut bytes = vec![0; length];
        let read = self.file.read_exact_at(&mut bytes, position - self.start);
        read.map_err(|error| failed("read", &self.path, &error))?;
        Ok(bytes)
    }

    pub(super) fn write(&self, position: u64, bytes: &[u8]) -> Result<(), StoreError> {
        let written = self.file.write_all_at(bytes, position - self.start);
        written.map_err(|error| failed("write to", &self.path, &error))
    }

    pub(super) fn sync(&self) -> Result<(), StoreError> {
        let synced = self.file.sync_data();
        synced.map_err(|error| failed("sync", &self.path, &error))
    }

    /// Removes the bytes before `position` from the page cache. A failure only costs memory.
    pub(super) fn evict_before(&self, position: u64) {
        if let Err(error) = page_cache::evict(&self.file, position.saturating_sub(self.start)) {
            tracing::debug!(%error, "could not remove a journal file from the page cache");
        }
    }

    /// Removes everything from `end` on, and syncs the file and its folder.
    pub(super) fn truncate(&self, folder: &Path, end: u64) -> Result<(), StoreError> {
        let truncate = || {
            self.file.set_len(end - self.start)?;
            self.file.sync_all()?;
            File::open(folder)?.sync_all()
        };
        truncate().map_err(|error| failed("truncate", &self.path, &error))
    }

    /// Deletes the file durably, so that no crash brings it back without the files after it.
    pub(super) fn delete(&self, folder: &Path) -> Result<(), StoreError> {
        let deleted = fs::remove_file(&self.path).and_then(|()| File::open(folder)?.sync_all());
        deleted.map_err(|error| failed("delete", &self.path, &error))
    }

    /// The error for damage at `position`.
    pub(super) fn damaged(&self, position: u64, what: &str) -> StoreError {
        let (path, offset) = (self.path.display(), position - self.start);
        StoreError::Corrupt {
            detail: format!("the journal file {path} {what} at byte {offset}"),
        }
    }
}

fn path_of(folder: &Path, start: u64) -> PathBuf {
    folder.join(format!("{start:020}"))
}
