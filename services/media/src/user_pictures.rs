//! Serves the pictures of users. All viewers of a large group request a new sender's picture at the
//! same moment, so they share one request to that user's home and one read of the file.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::row;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ObjectId};
use moka::future::Cache;
use moka::policy::EvictionPolicy;

use crate::Media;
use crate::objects::{FRESH, RECORDS, missing};

/// How long an answer of a user's home stays cached if its readers disconnect before they remove
/// it.
const CURRENT_FOR: Duration = Duration::from_secs(1);
/// Maximum size of a picture that is cached in memory, in bytes. A larger one is read for each
/// request.
pub(crate) const PICTURE_BYTES: u64 = 512 * 1024;
/// Size of the cache for pictures, in bytes. Beyond it, the least recently used ones are evicted.
const CACHE_BYTES: u64 = 16 * 1024 * 1024;

pub(crate) struct UserPictures {
    /// The running checks whether a file is a user's picture, by self group and file. Concurrent
    /// readers share one.
    current: Cache<(GroupId, ObjectId), ()>,
    contents: Cache<ObjectId, Bytes>,
}

impl UserPictures {
    pub(crate) fn new() -> Self {
        let weight = |_: &ObjectId, bytes: &Bytes| (bytes.len() as u32).max(1024);
        Self {
            current: Cache::builder()
                .max_capacity(RECORDS)
                .time_to_live(CURRENT_FOR)
                .build(),
            contents: Cache::builder()
                .max_capacity(CACHE_BYTES)
                .eviction_policy(EvictionPolicy::lru())
                .weigher(weight)
                .time_to_live(FRESH)
                .build(),
        }
    }

    pub(crate) fn clear(&self) {
        self.contents.invalidate_all();
    }
}

impl Media {
    /// Whether the file is the picture of the user whose self group this is. Only readers who wait at
    /// the same time share an answer, so a removed picture is gone at once.
    pub(crate) async fn is_user_picture(&self, group: GroupId, file: ObjectId) -> bool {
        let check = Box::pin(async {
            let row = self.cluster_port.row_at_home(group, RowKey::Person).await?;
            match row.and_then(|row| row.value) {
                Some(row::Value::Person(person)) if person.picture == file.to_bytes() => {
                    // Each waiting reader then finds the record in memory, or learns of the failure.
                    let _ = self.record_in(group, &file).await;
                    Ok::<(), Fault>(())
                }
                _ => Err(missing()),
            }
        });
        let current = &self.user_pictures.current;
        let answer = current.try_get_with((group, file), check).await;
        current.invalidate(&(group, file)).await;
        answer.is_ok()
    }

    /// Returns the whole content of a picture of at most [`PICTURE_BYTES`]. The caller checks who
    /// may read it.
    pub(crate) async fn user_picture(&self, file: ObjectId) -> Result<Bytes, Fault> {
        let read = Box::pin(self.part(file, 0));
        let bytes = self.user_pictures.contents.try_get_with(file, read).await;
        bytes.map_err(|fault| Fault::clone(&fault))
    }
}
