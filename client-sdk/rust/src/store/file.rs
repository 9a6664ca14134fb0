//! A store in a file: an append-only log of records. The file is rewritten when
//! most of its records are no longer needed.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use bytes::{Bytes, BytesMut};

use super::record::{decode, encode};
use super::{LocalStore, Record, Saved, StoreError};

/// The start of the file. The number is the version of the format.
const MAGIC: &[u8] = b"folkmoot client store 1\n";
/// Minimum size of a file before it is compacted, in bytes.
const COMPACT_BYTES: u64 = 1024 * 1024;
/// The file is compacted when it has grown to this multiple of its size after the last compaction.
const COMPACT_FACTOR: u64 = 4;

/// The suffix of the separate file that lists the best edges.
const EDGES: &str = ".edges";
/// Maximum number of edges to read from the file of edges.
const EDGES_MAX: usize = 8;

/// Keeps records in a file, and the best edges in another one next to it. Only one client at a time can use it.
#[derive(Debug)]
pub struct FileStore {
    path: PathBuf,
    inner: Option<Inner>,
}

/// The open and locked file, with the state that its records add up to.
#[derive(Debug)]
struct Inner {
    path: PathBuf,
    file: File,
    saved: Saved,
    len: u64,
    /// The file is rewritten when `len` reaches this many bytes.
    compact_at: u64,
}

impl FileStore {
    /// A store in the file `path`, which is created if necessary.
    pub fn new(path: impl AsRef<Path>) -> Self {
        Self {
            path: path.as_ref().to_owned(),
            inner: None,
        }
    }

    /// The state in the file `path`.
    ///
    /// # Errors
    /// If the file cannot be used.
    #[cfg(feature = "sqlite")]
    pub(super) fn read(path: &Path) -> Result<Saved, StoreError> {
        Ok(Inner::open(path.to_owned())?.saved)
    }
}

#[async_trait]
impl LocalStore for FileStore {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        let path = self.path.clone();
        // Drop the result of an earlier load first, because it holds the lock.
        self.inner = None;
        let inner = blocking(&self.path, move || Inner::open(path)).await?;
        let saved = inner.saved.clone();
        self.inner = Some(inner);
        Ok(saved)
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        let Some(mut inner) = self.inner.take() else {
            return Err(StoreError::Failed {
                path: self.path.display().to_string(),
            });
        };
        // After an error, `inner` is not put back, so the store refuses all further writes.
        let inner = blocking(&self.path, move || {
            inner.append(records)?;
            Ok(inner)
        })
        .await?;
        self.inner = Some(inner);
        Ok(())
    }

    async fn edges(&mut self) -> Vec<String> {
        let text = tokio::fs::read_to_string(beside(&self.path, EDGES)).await;
        let text = text.unwrap_or_default();
        text.lines().take(EDGES_MAX).map(str::to_owned).collect()
    }

    /// Writes the file of edges. Errors are ignored, because the next client can find the edges
    /// without it.
    async fn remember_edges(&mut self, edges: &[String]) {
        let _ = tokio::fs::write(beside(&self.path, EDGES), edges.join("\n")).await;
    }
}

async fn blocking<T: Send + 'static>(
    path: &Path,
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|_| StoreError::Failed {
        path: path.display().to_string(),
    })?
}

impl Inner {
    fn open(path: PathBuf) -> Result<Self, StoreError> {
        let fail = |what| failed(&path, what);
        let mut file = open_locked(&path, false)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).map_err(fail("read it"))?;
        // An empty or incomplete start means that the file was created but
        // never used.
        let records = bytes.split_off(bytes.len().min(MAGIC.len()));
        if !MAGIC.starts_with(&bytes) {
            return Err(StoreError::Foreign {
                path: path.display().to_string(),
            });
        }
        let decoded = decode(Bytes::from(records));
        if decoded.damaged {
            return Err(StoreError::Damaged {
                path: path.display().to_string(),
                at: (MAGIC.len() + decoded.whole) as u64,
            });
        }
        let mut saved = Saved::default();
        decoded
            .records
            .into_iter()
            .for_each(|record| saved.apply(record));
        let mut inner = Self {
            file,
            saved,
            len: 0,
            compact_at: 0,
            path,
        };
        // This also removes an incomplete record at the end.
        inner.compact()?;
        Ok(inner)
    }

    fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        let sync = records.iter().any(Record::needs_sync);
        let mut bytes = BytesMut::new();
        for record in records {
            encode(&record, &mut bytes);
            self.saved.apply(record);
        }
        let fail = |what| failed(&self.path, what);
        self.file.write_all(&bytes).map_err(fail("write to it"))?;
        if sync {
            self.file.sync_data().map_err(fail("sync it"))?;
        }
        self.len += bytes.len() as u64;
        if self.len >= self.compact_at {
            self.compact()?;
        }
        Ok(())
    }

    /// Writes the necessary records to a new file, which replaces the old one.
    fn compact(&mut self) -> Result<(), StoreError> {
        let mut bytes = BytesMut::from(MAGIC);
        for record in self.saved.records() {
            encode(&record, &mut bytes);
        }
        let next = beside(&self.path, ".new");
        let fail = |what| failed(&next, what);
        // Lock the file before the rename, so that no other client can open it
        // in between.
        let mut file = open_locked(&next, true)?;
        file.write_all(&bytes).map_err(fail("write to it"))?;
        file.sync_all().map_err(fail("sync it"))?;
        std::fs::rename(&next, &self.path).map_err(fail("rename it"))?;
        sync_folder(&self.path).map_err(fail("sync its folder"))?;
        file.seek(SeekFrom::End(0)).map_err(fail("seek in it"))?;
        self.file = file;
        self.len = bytes.len() as u64;
        self.compact_at = (self.len * COMPACT_FACTOR).max(COMPACT_BYTES);
        Ok(())
    }
}

/// Returns `path` with `ending` appended to its file name.
pub(super) fn beside(path: &Path, ending: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(ending);
    name.into()
}

fn failed(path: &Path, what: &'static str) -> impl Fn(io::Error) -> StoreError {
    move |error| StoreError::io(path, what, error)
}

/// Opens or creates the file, and locks it against other clients.
fn open_locked(path: &Path, truncate: bool) -> Result<File, StoreError> {
    let mut options = OpenOptions::new();
    private(&mut options).read(true).write(true);
    let file = options.create(true).truncate(truncate).open(path);
    let file = file.map_err(failed(path, "open it"))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(StoreError::InUse {
            path: path.display().to_string(),
        }),
        Err(TryLockError::Error(error)) => Err(failed(path, "lock it")(error)),
    }
}

/// Makes a new file readable and writable only by its owner, because messages are private.
pub(super) fn private(options: &mut OpenOptions) -> &mut OpenOptions {
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(options, 0o600);
    options
}

#[cfg(unix)]
fn sync_folder(path: &Path) -> io::Result<()> {
    let folder = path.parent().filter(|p| !p.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}

#[cfg(not(unix))]
fn sync_folder(_: &Path) -> io::Result<()> {
    Ok(())
}
