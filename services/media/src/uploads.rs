//! Unfinished uploads on the disk of this node. An upload's file grows with each request, and its
//! length is the upload's offset.

use std::collections::HashMap;
use std::io::{self, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use folkmoot_object_store::ObjectError;
use folkmoot_wire::proto::{StoredUpload, UploadState};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, limits};
use futures_util::stream::{Stream, StreamExt};
use parking_lot::Mutex;
use prost::Message;
use tokio::io::{AsyncSeekExt, AsyncWriteExt, BufWriter};
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::objects::failed;

/// Timeout for a client that sends nothing in the middle of a request.
pub(crate) const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// Bytes that are written to disk at once.
const BUFFER: usize = 256 * 1024;
/// Size of the map of upload locks (`turns`) above which the unused locks are removed.
const TURNS_MAX: usize = 1_024;
/// Extension of the file that holds an upload's record.
const RECORD: &str = "about";

/// The unfinished uploads in this node's folder.
pub(crate) struct Uploads {
    folder: PathBuf,
    opened: SystemTime,
    turns: Mutex<HashMap<ObjectId, UploadLock>>,
    /// Bytes of disk space that uploads must leave free for the node's database.
    pub(crate) reserve: AtomicU64,
}

/// The lock that lets one request at a time work on an upload.
#[derive(Clone, Default)]
struct UploadLock {
    lock: Arc<AsyncMutex<()>>,
    /// Cancels the request that holds the lock.
    stop: CancellationToken,
}

/// An upload that is locked for one request.
pub(crate) struct LockedUpload {
    pub(crate) record: StoredUpload,
    pub(crate) path: PathBuf,
    reserve: u64,
    stop: CancellationToken,
    _turn: OwnedMutexGuard<()>,
}

/// A temporary file, which is deleted when this value is dropped.
pub(crate) struct Scratch(pub(crate) PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        // Usually this fails, because the file has been renamed.
        let _ = std::fs::remove_file(&self.0);
    }
}

pub(crate) fn missing() -> Fault {
    Fault::new(Code::TargetNotFound, "there is no such upload: begin again")
}

/// The group and the user of an upload.
pub(crate) fn origin(upload: &StoredUpload) -> Option<(GroupId, UserId)> {
    let group = GroupId::from_slice(&upload.group).ok();
    group.zip(UserId::from_slice(&upload.user).ok())
}

/// The origin of the upload to which this file of the folder belongs. `None` if it belongs to none.
fn origin_at(path: &Path) -> io::Result<Option<(GroupId, UserId)>> {
    let record = match std::fs::read(path.with_extension(RECORD)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        record => record?,
    };
    let upload = StoredUpload::decode(&record[..]).ok();
    Ok(upload.as_ref().and_then(origin))
}

fn io_fault(error: io::Error) -> Fault {
    match error.kind() {
        io::ErrorKind::NotFound => missing(),
        _ => failed(ObjectError::from(error)),
    }
}

/// Whether the disk of this folder has room for `bytes`, plus a margin, because a node with a full
/// disk stops.
pub(crate) fn has_room(folder: &Path, bytes: u64) -> io::Result<bool> {
    let disk = rustix::fs::statvfs(folder)?;
    Ok(disk.f_bavail * disk.f_frsize >= bytes + limits::MEDIA_SPARE)
}

impl Uploads {
    pub(crate) fn open(folder: &Path) -> io::Result<Self> {
        let folder = folder.join("uploads");
        std::fs::create_dir_all(&folder)?;
        Ok(Self {
            folder,
            opened: SystemTime::now(),
            turns: Mutex::default(),
            reserve: AtomicU64::new(0),
        })
    }

    fn path(&self, file: &ObjectId) -> PathBuf {
        self.folder.join(file.to_string())
    }

    /// A path for temporary data about a file. Whatever a crash leaves there is deleted after a
    /// day.
    pub(crate) fn scratch_path(&self, file: &ObjectId, extension: &str) -> PathBuf {
        self.path(file).with_extension(extension)
    }

    /// Checks that `bytes` more can be written without using up `reserve`.
    pub(crate) fn check_room(&self, bytes: u64) -> Result<(), Fault> {
        let needed = bytes.saturating_add(self.reserve.load(Ordering::Relaxed));
        let fits = has_room(&self.folder, needed).map_err(io_fault)?;
        fits.ok_or_else(|| failed(ObjectError::Full))
    }

    /// Begins an upload.
    pub(crate) fn create(&self, file: &ObjectId, record: &StoredUpload) -> Result<(), Fault> {
        self.check_room(record.size).inspect_err(|_| {
            tracing::warn!("the disk is almost full: this node takes no uploads");
        })?;
        let path = self.path(file);
        let about = path.with_extension(RECORD);
        let written = std::fs::write(&about, record.encode_to_vec());
        written
            .and_then(|()| std::fs::write(path, ""))
            .inspect_err(|_| drop(std::fs::remove_file(about)))
            .map_err(io_fault)
    }

    /// Locks an upload of this user. If another request holds the lock and only waits for data,
    /// cancels it: the client has a new connection, and the old one may never end by itself.
    pub(crate) async fn take(&self, file: &ObjectId, user: UserId) -> Result<LockedUpload, Fault> {
        // Check the owner first, so that no other user can cancel a request.
        let path = self.path(file);
        let record = tokio::fs::read(path.with_extension(RECORD)).await;
        let record = StoredUpload::decode(&record.map_err(io_fault)?[..])
            .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        if record.user != user.to_bytes() {
            return Err(missing());
        }
        let turn = {
            let mut turns = self.turns.lock();
            if turns.len() > TURNS_MAX {
                turns.retain(|_, turn| Arc::strong_count(&turn.lock) > 1);
            }
            let turn = turns.entry(*file).or_default();
            std::mem::take(&mut turn.stop).cancel();
            turn.clone()
        };
        let guard = turn.lock.lock_owned().await;
        // The request that held the lock may have finished or deleted the upload.
        let exists = tokio::fs::try_exists(path.with_extension(RECORD)).await;
        if !exists.map_err(io_fault)? {
            return Err(missing());
        }
        Ok(LockedUpload {
            record,
            path,
            reserve: self.reserve.load(Ordering::Relaxed),
            stop: turn.stop,
            _turn: guard,
        })
    }

    /// Lists the unfinished uploads, each with its group and user.
    pub(crate) fn list(&self) -> io::Result<Vec<(ObjectId, (GroupId, UserId))>> {
        let mut uploads = Vec::new();
        for entry in std::fs::read_dir(&self.folder)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if let Some((file, RECORD)) = name.split_once('.') {
                uploads.extend(file.parse::<ObjectId>().ok().zip(origin_at(&entry.path())?));
            }
        }
        Ok(uploads)
    }

    /// Deletes the temporary files of earlier processes, whose groups are unknown.
    pub(crate) fn delete_leftovers(&self) -> io::Result<()> {
        for entry in std::fs::read_dir(&self.folder)? {
            let path = entry?.path();
            let changed = path.metadata().and_then(|file| file.modified());
            if changed.is_ok_and(|changed| changed < self.opened) && origin_at(&path)?.is_none() {
                std::fs::remove_file(path)?;
            }
        }
        Ok(())
    }

    /// Deletes uploads that nobody has continued since `before_ms`.
    pub(crate) fn delete_untouched(&self, before_ms: u64) -> io::Result<()> {
        let before = SystemTime::UNIX_EPOCH + Duration::from_millis(before_ms);
        for file in std::fs::read_dir(&self.folder)? {
            let file = file?;
            let is_old = file.metadata()?.modified()? < before;
            let is_record = file.path().extension().is_some();
            // A record's own time is that of the upload's start, so keep it as long as its upload
            // exists.
            let is_used = is_record && file.path().with_extension("").try_exists()?;
            if is_old && !is_used {
                std::fs::remove_file(file.path())?;
            }
        }
        Ok(())
    }
}

impl LockedUpload {
    /// Returns how many bytes of the upload have arrived, and when it expires.
    pub(crate) async fn state(&self) -> Result<UploadState, Fault> {
        let file = tokio::fs::metadata(&self.path).await.map_err(io_fault)?;
        let changed = file.modified().unwrap_or_else(|_| SystemTime::now());
        let since = changed.duration_since(SystemTime::UNIX_EPOCH);
        let expires = since.unwrap_or_default() + limits::MEDIA_UNUSED;
        Ok(UploadState {
            offset: file.len(),
            size: self.record.size,
            expires_ms: expires.as_millis() as u64,
        })
    }

    /// Appends data that begins at `offset`. Keeps what has arrived if the client disconnects.
    /// Returns the new state.
    pub(crate) async fn append<E>(
        &self,
        offset: u64,
        data: impl Stream<Item = Result<Bytes, E>> + Unpin,
    ) -> Result<UploadState, Fault> {
        let has = self.state().await?.offset;
        if offset != has {
            let detail = format!("the upload continues at {has}, not at {offset}");
            return Err(Fault::new(Code::Conflict, detail));
        }
        match self.write(offset, data).await {
            Ok(true) => self.state().await,
            Ok(false) => Err(Fault::new(Code::TooLarge, "more data than `Upload-Length`")),
            Err(error) => {
                let fault = io_fault(error);
                if !has_room(&self.path, self.reserve).unwrap_or(true) {
                    // The node needs the space. The client can begin again.
                    self.delete().await?;
                }
                Err(fault)
            }
        }
    }

    /// Writes `data` at `offset` until the stream ends. Returns false if it exceeds the upload's
    /// declared size.
    async fn write<E>(
        &self,
        offset: u64,
        mut data: impl Stream<Item = Result<Bytes, E>> + Unpin,
    ) -> io::Result<bool> {
        let mut options = tokio::fs::OpenOptions::new();
        let file = options.write(true).open(&self.path).await?;
        let mut file = BufWriter::with_capacity(BUFFER, file);
        file.seek(SeekFrom::Start(offset)).await?;
        let (mut left, mut fits) = (self.record.size - offset, true);
        while fits {
            let next = self
                .stop
                .run_until_cancelled(timeout(IDLE_TIMEOUT, data.next()));
            let Some(Ok(Some(Ok(bytes)))) = next.await else {
                break;
            };
            // Other writers use the same disk, so the check at the beginning is not enough.
            if !has_room(&self.path, self.reserve)? {
                return Err(io::ErrorKind::StorageFull.into());
            }
            // Drop a chunk that would exceed the declared size, and the rest of the request.
            match left.checked_sub(bytes.len() as u64) {
                Some(rest) => {
                    left = rest;
                    file.write_all(&bytes).await?;
                }
                None => fits = false,
            }
        }
        file.flush().await?;
        Ok(fits)
    }

    /// Deletes the upload.
    pub(crate) async fn delete(&self) -> Result<(), Fault> {
        let extensions = [RECORD, "clean", ""];
        for path in extensions.map(|extension| self.path.with_extension(extension)) {
            match tokio::fs::remove_file(path).await {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(io_fault(error));
                }
                _ => {}
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::{NodeId, RegionId, Slot};

    use super::*;

    #[tokio::test]
    async fn only_the_owner_of_an_upload_cancels_its_request() {
        let folder = tempfile::tempdir().unwrap();
        let uploads = Uploads::open(folder.path()).unwrap();
        let [owner, other] = [1, 2].map(|n| UserId::new(RegionId(1), Slot(1), [n; 11]));
        let file = ObjectId::new(NodeId(1), [1; 16]);
        let record = StoredUpload {
            user: owner.to_bytes(),
            ..StoredUpload::default()
        };
        uploads.create(&file, &record).unwrap();
        let open = uploads.take(&file, owner).await.unwrap();

        let refused = open.stop.run_until_cancelled(uploads.take(&file, other));
        let refused = refused.await.expect("the owner's request continues");
        assert_eq!(refused.err().unwrap().code, Code::TargetNotFound);
        assert!(!open.stop.is_cancelled());

        // The owner's next request waits for the lock, and then notices that the upload is gone.
        let first = async move {
            open.stop.cancelled().await;
            open.delete().await.unwrap();
            drop(open);
        };
        let ((), second) = tokio::join!(first, uploads.take(&file, owner));
        assert_eq!(second.err().unwrap().code, Code::TargetNotFound);
    }
}
