//! Keeps parts of files from other nodes or from S3 on the disk of this node, up to a limit. A disk
//! is *abroad* for a group if its node is outside the jurisdiction of the group's home region. The
//! node then gets no *permit* to write that group's files.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_wire::{Fault, GroupId, ObjectId};
use moka::future::Cache;

use crate::permits::Permit;
use crate::uploads::has_room;

/// A file, and the number of one of its parts.
type Part = (ObjectId, u64);

/// A part on disk, and its group. Its file is deleted when the cache drops the part and nobody reads
/// it.
struct CachedPart(PathBuf, GroupId);

impl Drop for CachedPart {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

/// The disk cache for parts of files that this node does not store itself.
pub(crate) struct Parts {
    folder: PathBuf,
    kept: Cache<Part, (Arc<CachedPart>, u32)>,
    /// The number that names the next cache file. Each file gets a new one.
    next: AtomicU64,
}

/// The reason why a part could not be put into the cache.
#[derive(Clone)]
enum NotCached {
    Fetch(Fault),
    /// The part was fetched, but the disk is full, has failed or is abroad. Holds the part's bytes.
    Disk(Bytes),
}

impl Parts {
    /// Starts with an empty cache of at most `size` bytes.
    pub(crate) fn open(folder: &Path, size: u64) -> io::Result<Self> {
        let folder = folder.join("cache");
        if folder.exists() {
            std::fs::remove_dir_all(&folder)?;
        }
        std::fs::create_dir_all(&folder)?;
        let weight = |_: &Part, (_, size): &(Arc<CachedPart>, u32)| (*size).max(4096);
        let kept = Cache::builder().max_capacity(size).weigher(weight).build();
        Ok(Self {
            folder,
            kept,
            next: AtomicU64::new(0),
        })
    }

    /// Deletes all cached parts at once. The cache by itself would delete them only later.
    pub(crate) async fn clear(&self) -> io::Result<()> {
        self.kept.invalidate_all();
        let end = self.next.load(Ordering::Relaxed);
        let mut files = tokio::fs::read_dir(&self.folder).await?;
        while let Some(file) = files.next_entry().await? {
            let number = file.file_name().to_string_lossy().parse::<u64>();
            if number.is_ok_and(|number| number < end)
                && let Err(error) = tokio::fs::remove_file(file.path()).await
                && error.kind() != io::ErrorKind::NotFound
            {
                return Err(error);
            }
        }
        Ok(())
    }

    /// The files of a group that have parts in the cache.
    pub(crate) fn files_of(&self, group: GroupId) -> BTreeSet<ObjectId> {
        let of_group = self.kept.iter().filter(|(_, (kept, _))| kept.1 == group);
        of_group.map(|(part, _)| part.0).collect()
    }

    /// Returns a part of a file from the cache, or else from `fetch`, and caches it if it comes with
    /// a permit. Concurrent readers share one fetch.
    pub(crate) async fn get<F>(&self, part: Part, fetch: impl Fn() -> F) -> Result<Bytes, Fault>
    where
        F: Future<Output = Result<(Bytes, Option<Permit>), Fault>> + Send,
    {
        let keep = async {
            let (bytes, permit) = fetch().await.map_err(NotCached::Fetch)?;
            let Some(permit) = permit else {
                return Err(NotCached::Disk(bytes));
            };
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let path = self.folder.join(number.to_string());
            let kept = Arc::new(CachedPart(path, *permit));
            let written = match has_room(&self.folder, bytes.len() as u64) {
                Ok(true) => tokio::fs::write(&kept.0, &bytes).await.is_ok(),
                _ => false,
            };
            if !written {
                return Err(NotCached::Disk(bytes));
            }
            Ok((kept, bytes.len() as u32))
        };
        match self.kept.try_get_with(part, keep).await {
            Ok((kept, _)) => match tokio::fs::read(&kept.0).await {
                Ok(bytes) => Ok(bytes.into()),
                Err(_) => fetch().await.map(|(bytes, _)| bytes),
            },
            Err(reason) => match &*reason {
                NotCached::Fetch(fault) => Err(fault.clone()),
                NotCached::Disk(bytes) => Ok(bytes.clone()),
            },
        }
    }
}
