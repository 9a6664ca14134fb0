//! How tantivy reads the files of an index. By default it memory-maps them, but an unreadable page
//! of a mapped file raises a signal that kills the process. So files are read into memory, up to a
//! limit. Further files are mapped only after plain reads have shown that they are readable.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use tantivy::directory::error::{DeleteError, LockError, OpenReadError, OpenWriteError};
use tantivy::directory::{
    Directory, DirectoryLock, FileHandle, Lock, MmapDirectory, OwnedBytes, WatchCallback,
    WatchHandle, WritePtr,
};

/// Maximum number of bytes of an index that are read into memory. The remaining files are
/// memory-mapped.
pub(super) const IN_MEMORY: u64 = 64_000_000;

/// The folder of one index. Tantivy never changes a file that it has begun to read.
#[derive(Debug, Clone)]
pub(super) struct Folder {
    path: PathBuf,
    disk: MmapDirectory,
    in_memory: u64,
    open: Arc<Mutex<BTreeMap<PathBuf, OpenFile>>>,
}

struct OpenFile {
    handle: Arc<dyn FileHandle>,
    /// The size of the file if it was read into memory; `None` if it is memory-mapped.
    bytes_in_memory: Option<u64>,
}

impl std::fmt::Debug for OpenFile {
    /// Leaves out the content, which has words of messages.
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.bytes_in_memory.fmt(out)
    }
}

impl Folder {
    /// Opens the folder at `path`. At most `in_memory` bytes of its files are read into memory.
    pub(super) fn open(path: &Path, in_memory: u64) -> tantivy::Result<Self> {
        Ok(Self {
            disk: MmapDirectory::open(path)?,
            path: path.to_owned(),
            in_memory,
            open: Arc::default(),
        })
    }

    /// Reads the mapped files with plain reads again, and checks that none has become shorter.
    pub(super) fn check_mapped(&self) -> io::Result<()> {
        let mapped: Vec<(PathBuf, usize)> = (self.open.lock().iter())
            .filter(|(_, file)| file.bytes_in_memory.is_none())
            .map(|(name, file)| (self.path.join(name), file.handle.len()))
            .collect();
        for (path, len) in mapped {
            match read_through(&path) {
                Ok(read) if read < len as u64 => return Err(io::ErrorKind::UnexpectedEof.into()),
                // A merge may have replaced the file.
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }

    fn load(&self, name: &Path, room: u64) -> Result<OpenFile, OpenReadError> {
        let path = self.path.join(name);
        let failed = |error: io::Error| match error.kind() {
            io::ErrorKind::NotFound => OpenReadError::FileDoesNotExist(path.clone()),
            _ => OpenReadError::wrap_io_error(error, path.clone()),
        };
        let len = fs::metadata(&path).map_err(failed)?.len();
        if len > room {
            read_through(&path).map_err(failed)?;
            return Ok(OpenFile {
                handle: self.disk.get_file_handle(name)?,
                bytes_in_memory: None,
            });
        }
        Ok(OpenFile {
            handle: Arc::new(OwnedBytes::new(fs::read(&path).map_err(failed)?)),
            bytes_in_memory: Some(len),
        })
    }
}

/// Reads a whole file to check that it is readable, and returns its length.
fn read_through(path: &Path) -> io::Result<u64> {
    let mut file = io::BufReader::with_capacity(1 << 20, File::open(path)?);
    io::copy(&mut file, &mut io::sink())
}

impl Directory for Folder {
    fn get_file_handle(&self, name: &Path) -> Result<Arc<dyn FileHandle>, OpenReadError> {
        let mut open = self.open.lock();
        if let Some(file) = open.get(name) {
            return Ok(Arc::clone(&file.handle));
        }
        let used: u64 = open.values().filter_map(|file| file.bytes_in_memory).sum();
        let file = self.load(name, self.in_memory.saturating_sub(used))?;
        let handle = Arc::clone(&file.handle);
        open.insert(name.to_owned(), file);
        Ok(handle)
    }

    fn delete(&self, name: &Path) -> Result<(), DeleteError> {
        let mut open = self.open.lock();
        open.remove(name);
        self.disk.delete(name)
    }

    fn exists(&self, name: &Path) -> Result<bool, OpenReadError> {
        self.disk.exists(name)
    }

    fn open_write(&self, name: &Path) -> Result<WritePtr, OpenWriteError> {
        self.disk.open_write(name)
    }

    fn atomic_read(&self, name: &Path) -> Result<Vec<u8>, OpenReadError> {
        self.disk.atomic_read(name)
    }

    fn atomic_write(&self, name: &Path, data: &[u8]) -> io::Result<()> {
        self.disk.atomic_write(name, data)
    }

    fn sync_directory(&self) -> io::Result<()> {
        self.disk.sync_directory()
    }

    fn acquire_lock(&self, lock: &Lock) -> Result<DirectoryLock, LockError> {
        self.disk.acquire_lock(lock)
    }

    fn watch(&self, callback: WatchCallback) -> tantivy::Result<WatchHandle> {
        self.disk.watch(callback)
    }
}

#[cfg(test)]
mod tests;
