//! The archive in `s3_bucket`, below `archive/CLUSTER/`. Uploaded files and backups list only their
//! own folders, so nothing else deletes there. A *part* is a range of a group's log that is stored
//! as one object. A row in the group names it.
//!
//! | name | content |
//! |---|---|
//! | `parts/SLICE/GROUP_LAST_OBJECT` | a part; the slice is the first byte of `OBJECT` |
//! | `unused/SLICE/GROUP_LAST_OBJECT` | since when no row names that object, in milliseconds since 1970; then `/` and when the cluster that says so went live |
//! | `claims/paused-TIME`, `claims/live-TIME` | a time: a cluster may need the objects that were in use then or later |
//! | `markers/NUMBER` | the number. `ArchiveSetting.marker` names the one that the right bucket has |

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_backup::archive::{Missing, NamedPart};
use folkmoot_object_store::{ObjectError, Objects};
use folkmoot_ports::archive::{ArchiveBucket, PartName};
use folkmoot_wire::{Code, Fault};
use futures_util::TryStreamExt;
use parking_lot::Mutex;
use tokio::sync::Notify;

pub(super) const PARTS: &str = "parts";
pub(super) const UNUSED: &str = "unused";
/// Maximum number of attempts to read an object whose bytes are wrong. They may have been corrupted
/// in transit.
const READS: usize = 3;

type CurrentMarker = Box<dyn Fn() -> Option<u64> + Send + Sync>;

/// The archive of one cluster.
pub struct Bucket {
    pub(super) objects: Objects,
    root: String,
    /// A callback that returns the number of the marker, the object that identifies the right
    /// bucket. It is unset until `allow_writes` is called.
    marker: OnceLock<CurrentMarker>,
    pub(super) lost: Mutex<Missing>,
    pub(super) comparison_wanted: Notify,
    /// Whether a check has warned that this may be the wrong bucket. It is never reset, because
    /// switching to another bucket needs a restart.
    has_warned: AtomicBool,
}

impl Bucket {
    /// Creates the archive of the cluster whose id, in hex, is `cluster`. It refuses new parts
    /// until `allow_writes` is called.
    pub fn new(objects: Objects, cluster: &str) -> Self {
        Self {
            objects,
            root: format!("archive/{cluster}"),
            marker: OnceLock::new(),
            lost: Mutex::default(),
            comparison_wanted: Notify::new(),
            has_warned: AtomicBool::new(false),
        }
    }

    /// Returns the objects that the last comparison found missing from the bucket, for the shards
    /// that this node leads.
    #[must_use]
    pub fn lost(&self) -> Missing {
        self.lost.lock().clone()
    }

    /// Allows writing parts from now on, but only while the bucket contains the marker that the
    /// callback `marker` returns.
    pub fn allow_writes(&self, marker: impl Fn() -> Option<u64> + Send + Sync + 'static) {
        self.marker.get_or_init(|| Box::new(marker));
    }

    /// The folder with all slices.
    pub(super) fn all_parts(&self) -> String {
        format!("{}/{PARTS}", self.root)
    }

    pub(super) fn folder(&self, kind: &str, slice: u8) -> String {
        format!("{}/{kind}/{slice:02x}", self.root)
    }

    pub(super) fn name(&self, kind: &str, part: &PartName) -> String {
        let folder = self.folder(kind, part.object.first().copied().unwrap_or(0));
        let object = hex::encode(&part.object);
        format!("{folder}/{}_{}_{object}", part.group, part.last)
    }

    /// Parses the name of an object. Returns `None` for a name that no node would write.
    pub(super) fn parse(&self, kind: &str, name: &str) -> Option<PartName> {
        let mut words = name.rsplit('/').next()?.split('_');
        let part = PartName {
            group: words.next()?.parse().ok()?,
            last: words.next()?.parse().ok()?,
            object: hex::decode(words.next()?).ok()?.into(),
        };
        (self.name(kind, &part) == name).then_some(part)
    }

    pub(super) fn claims(&self) -> String {
        format!("{}/claims", self.root)
    }

    fn marker_name(&self, marker: u64) -> String {
        format!("{}/markers/{marker}", self.root)
    }

    pub(crate) async fn put_marker(&self, marker: u64) -> Result<(), Fault> {
        let name = self.marker_name(marker);
        self.write(&name, marker.to_string().into()).await
    }

    async fn write(&self, name: &str, bytes: Bytes) -> Result<(), Fault> {
        let written = self.objects.put(name, bytes).await;
        written.map_err(|error| failed(name, &error))
    }

    /// Deletes a marker that this node has just written as a trial.
    pub(super) async fn delete_marker(&self, marker: u64) -> Result<(), Fault> {
        let name = self.marker_name(marker);
        let deleted = self.objects.unfenced().delete(&name).await;
        deleted.map_err(|error| failed(&name, &error))
    }

    pub(crate) async fn has_marker(&self, marker: u64) -> Result<bool, Fault> {
        match self.check_marker(marker).await {
            Err(fault) if fault.code == Code::Conflict => Ok(false),
            checked => checked.map(|()| true),
        }
    }

    /// Whether an operator may accept the loss of the objects that this bucket lacks. A wrong
    /// bucket looks like an emptied one, so if the marker is missing, a check must first have
    /// [warned of that](Self::note_warning).
    pub(super) async fn may_give_up(&self, marker: u64) -> Result<bool, Fault> {
        Ok(self.has_marker(marker).await? || self.has_warned.load(Ordering::Relaxed))
    }

    /// Records that a check has warned the operator that this may be the wrong bucket.
    pub(super) fn note_warning(&self) {
        self.has_warned.store(true, Ordering::Relaxed);
    }

    /// Lists the parts that have an object in the bucket.
    pub(crate) async fn parts(&self) -> Result<BTreeSet<PartName>, ObjectError> {
        let mut listed = self.objects.list(&self.all_parts());
        let mut parts = BTreeSet::new();
        while let Some(object) = listed.try_next().await? {
            parts.extend(self.parse(PARTS, &object.name));
        }
        Ok(parts)
    }

    /// Reads a part's object and verifies its bytes. Returns `None` if it is missing or damaged.
    pub(crate) async fn verified(&self, part: &NamedPart) -> Result<Option<Bytes>, Fault> {
        let name = self.name(PARTS, &part.name);
        for _ in 0..READS {
            match self.objects.get(&name).await {
                Ok(bytes) if part.has_bytes(&bytes) => return Ok(Some(bytes)),
                Ok(_) => {}
                Err(ObjectError::NotFound) => break,
                Err(error) => return Err(failed(&name, &error)),
            }
        }
        Ok(None)
    }

    /// Writes an object from the backup. Returns false if the bucket has it already.
    pub(crate) async fn put_back(&self, part: &PartName, bytes: Bytes) -> Result<bool, Fault> {
        let name = self.name(PARTS, part);
        if self.objects.get(&name).await.is_ok_and(|has| has == bytes) {
            return Ok(false);
        }
        self.write(&name, bytes).await.map(|()| true)
    }

    /// Fails with `conflict` if the bucket lacks the marker, or with `unavailable` if it does not
    /// respond.
    pub(crate) async fn check_marker(&self, marker: u64) -> Result<(), Fault> {
        let name = self.marker_name(marker);
        match self.objects.get(&name).await {
            Ok(content) if content.trim_ascii() == marker.to_string().as_bytes() => Ok(()),
            Ok(_) | Err(ObjectError::NotFound) => {
                let detail = format!("`s3_bucket` is another bucket: it lacks {name}");
                Err(Fault::new(Code::Conflict, detail))
            }
            Err(error) => Err(failed(&name, &error)),
        }
    }
}

fn failed(name: &str, error: &ObjectError) -> Fault {
    Fault::new(Code::Unavailable, format!("{name} in `s3_bucket`: {error}"))
}

#[async_trait]
impl ArchiveBucket for Bucket {
    async fn put(&self, part: &PartName, bytes: Bytes) -> Result<(), Fault> {
        let Some(marker) = self.marker.get().and_then(|current| current()) else {
            let detail = "this node does not write into the archive: it is starting, or is a copy";
            return Err(Fault::new(Code::Unavailable, detail));
        };
        self.check_marker(marker).await?;
        self.write(&self.name(PARTS, part), bytes).await
    }

    async fn get(&self, part: &PartName, size: u32) -> Result<Bytes, Fault> {
        let name = self.name(PARTS, part);
        // Read only `size` bytes, so that an unexpectedly large object is not loaded into memory.
        let read = self.objects.read(&name, 0..u64::from(size)).await;
        read.map_err(|error| failed(&name, &error))
    }
}
