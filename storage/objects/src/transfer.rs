//! Sends large objects to S3, part by part.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use object_store::path::Path as Name;
use object_store::{MultipartUpload, ObjectStore, ObjectStoreExt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinSet;

use crate::{ObjectError, Result};

/// The usual size of a part. Some servers want at least 5 MiB, and the same size for all parts.
pub(crate) const PART: u64 = 8 * 1024 * 1024;
/// Maximum number of parts that S3 accepts for one object. Larger objects get larger parts.
const PARTS_MAX: u64 = 10_000;
/// Maximum number of parts of one object that are sent concurrently.
const PARTS_AT_ONCE: usize = 3;
/// Maximum number of parts in memory, over all objects. A part larger than `PART` counts as
/// several.
const PARTS_IN_MEMORY: u32 = 24;
/// Maximum number of objects that are being sent or are waiting. A further transfer fails at once.
const TRANSFERS_MAX: usize = 1_000;

/// The size of the parts of an object with `size` bytes.
pub(crate) fn part_size(size: u64) -> u64 {
    size.div_ceil(PARTS_MAX).max(PART)
}

/// Limits the transfers to one server. They take turns with each part, so that a small file does
/// not wait for the end of large ones.
#[derive(Debug)]
pub(crate) struct Transfers {
    running: Semaphore,
    memory: Arc<Semaphore>,
}

impl Default for Transfers {
    fn default() -> Self {
        Self {
            running: Semaphore::new(TRANSFERS_MAX),
            memory: Arc::new(Semaphore::new(PARTS_IN_MEMORY as usize)),
        }
    }
}

fn failed(error: impl ToString) -> ObjectError {
    ObjectError::Failed(error.to_string())
}

impl Transfers {
    /// Stores an object with `size` bytes, which `read` provides.
    pub(crate) async fn send<F: Future<Output = Result<Bytes>>>(
        &self,
        store: &dyn ObjectStore,
        name: &Name,
        size: u64,
        read: impl Fn(Range<u64>) -> F,
    ) -> Result<()> {
        let turn = self.running.try_acquire();
        let _turn = turn.map_err(|_| failed("too many other files wait for the S3 server"))?;
        if size <= PART {
            let _memory = self.reserve(size).await?;
            let bytes = read(0..size).await?;
            return store
                .put(name, bytes.into())
                .await
                .map(drop)
                .map_err(failed);
        }
        let mut upload = store.put_multipart(name).await.map_err(failed)?;
        let result = self.send_parts(&mut *upload, size, read).await;
        if result.is_err() {
            // Aborts the upload, because leftover parts cost money. The user need not wait for
            // that.
            tokio::spawn(async move { upload.abort().await });
        }
        result
    }

    async fn send_parts<F: Future<Output = Result<Bytes>>>(
        &self,
        upload: &mut dyn MultipartUpload,
        size: u64,
        read: impl Fn(Range<u64>) -> F,
    ) -> Result<()> {
        let length = part_size(size);
        let mut sending = JoinSet::new();
        for from in (0..size).step_by(length as usize) {
            wait_for_parts(&mut sending, PARTS_AT_ONCE - 1).await?;
            let memory = self.reserve(length).await?;
            let bytes = read(from..size.min(from + length)).await?;
            let part = upload.put_part(bytes.into());
            sending.spawn(async move {
                let _memory = memory;
                part.await.map_err(failed)
            });
        }
        wait_for_parts(&mut sending, 0).await?;
        upload.complete().await.map(drop).map_err(failed)
    }

    /// Waits until `bytes` fit into the memory budget of [`PARTS_IN_MEMORY`], and reserves them.
    async fn reserve(&self, bytes: u64) -> Result<OwnedSemaphorePermit> {
        let parts = bytes.div_ceil(PART).clamp(1, PARTS_IN_MEMORY.into());
        let permit = Arc::clone(&self.memory).acquire_many_owned(parts as u32);
        permit.await.map_err(failed)
    }
}

/// Waits until at most `most` parts are on their way.
async fn wait_for_parts(sending: &mut JoinSet<Result<()>>, most: usize) -> Result<()> {
    while sending.len() > most
        && let Some(sent) = sending.join_next().await
    {
        sent.map_err(failed)??;
    }
    Ok(())
}
