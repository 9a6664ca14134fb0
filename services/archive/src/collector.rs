//! Garbage collection of the archive: compares a slice of the bucket with the rows. An unused
//! object is first marked, and is deleted once no restore and no other cluster can need it, unless
//! it holds messages that its group has lost. Two nodes may do this at the same time. A *slice* is
//! one of the bucket's 256 folders of objects. An object is in use while a row of its group refers
//! to it.

#[cfg(test)]
mod tests;

use std::time::Duration;

use folkmoot_backup::calendar::{DAY_MS, format_rfc3339};
use folkmoot_backup::cleanup::KEPT_MS;
use folkmoot_cluster::read::part_object;
use folkmoot_object_store::{Listed, ObjectError};
use folkmoot_ports::archive::PartName;
use futures_util::TryStreamExt;
use tokio::time::sleep;

use super::bucket::{Bucket, PARTS, UNUSED};
use super::claims::Claim;
use super::usage::{LastEntry, Usage};

/// Pause before each query whether an object is in use, which limits a node to 100 objects a
/// second.
const PAUSE: Duration = Duration::from_millis(10);

/// The times on which the collector bases its decisions, in milliseconds since 1970.
#[derive(Debug, Clone, Copy)]
pub(super) struct Times {
    pub now_ms: u64,
    /// The earliest time that the backup can restore.
    pub restorable_ms: u64,
    /// When the cluster went live after a restore. Older marks are invalid, because the restore may
    /// have brought their objects back into use.
    pub live_since_ms: u64,
}

/// Counts the objects of a collection by their outcome.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Collected {
    pub marked: u64,
    pub deleted: u64,
    /// Objects that were left alone, because a query about them got no response.
    pub unanswered: u64,
    /// Objects that were kept, because another cluster may need them.
    pub claimed: u64,
    /// Objects that were kept, because they hold messages that their groups have lost.
    pub lost: u64,
}

pub(super) struct Collector<'a> {
    pub bucket: &'a Bucket,
    pub usage: &'a dyn Usage,
    pub times: Times,
}

impl Collector<'_> {
    pub(super) async fn collect(&self, slice: u8) -> Result<Collected, ObjectError> {
        let mut collected = Collected::default();
        self.review_marks(slice, &mut collected).await?;
        self.mark_unused(slice, &mut collected).await?;
        Ok(collected)
    }

    /// Goes through the "unused" marks of a slice. Removes those that are invalid or whose objects
    /// are in use again, and deletes the objects that have been unused for long enough.
    async fn review_marks(&self, slice: u8, collected: &mut Collected) -> Result<(), ObjectError> {
        // Bypassing the fence is safe: removing a mark only keeps its object for longer.
        let (bucket, objects) = (self.bucket, self.bucket.objects.unfenced());
        let due_ms = self.times.now_ms.saturating_sub(KEPT_MS);
        let due_ms = due_ms.min(self.times.restorable_ms);
        let mut marks = objects.list(&bucket.folder(UNUSED, slice));
        while let Some(mark) = marks.try_next().await? {
            let Some(part) = bucket.parse(UNUSED, &mark.name) else {
                continue;
            };
            sleep(PAUSE).await;
            let marked_ms = self.marked_ms(&mark.name).await?;
            match (self.usage.is_used(&part).await, marked_ms) {
                (Some(true), _) | (_, None) => objects.delete(&mark.name).await?,
                (Some(false), Some(ms)) if ms <= due_ms => {
                    self.delete_unless_needed(&part, ms, collected).await?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns the unused objects of all slices that are at least a day old, and the number of
    /// younger ones, whose rows may still be written.
    pub(super) async fn unused_objects(
        &self,
        collected: &mut Collected,
    ) -> Result<(Vec<PartName>, u64), ObjectError> {
        let (bucket, mut unused, mut young) = (self.bucket, Vec::new(), 0);
        let mut listed = bucket.objects.list(&bucket.all_parts());
        while let Some(object) = listed.try_next().await? {
            let Some(part) = bucket.parse(PARTS, &object.name) else {
                continue;
            };
            sleep(PAUSE).await;
            let is_old = self.times.now_ms.saturating_sub(object.changed_ms) >= DAY_MS;
            match self.usage.is_used(&part).await {
                Some(true) => {}
                Some(false) if is_old => unused.push(part),
                Some(false) => young += 1,
                None => collected.unanswered += 1,
            }
        }
        Ok((unused, young))
    }

    /// Deletes an object that has been unused since `marked_ms`, with its mark, unless another
    /// cluster may need it or it is the only copy of lost messages. Counts the outcome.
    pub(super) async fn delete_unless_needed(
        &self,
        part: &PartName,
        marked_ms: u64,
        collected: &mut Collected,
    ) -> Result<(), ObjectError> {
        let (bucket, object) = (self.bucket, self.bucket.name(PARTS, part));
        let Some(entry) = self.usage.last_entry(part).await else {
            collected.unanswered += 1;
            return Ok(());
        };
        let is_only_copy = self.is_only_copy(&object, entry).await?;
        // Check the claims last, and again for each object, because a restore can begin at any
        // time.
        if self.is_claimed(marked_ms, KEPT_MS, collected).await? {
            return Ok(());
        }
        if is_only_copy {
            tracing::warn!(%object, "the archive keeps messages that their group has lost, as in a restore or a repair. Recalls and erasures do not reach them. To give them up, delete this object in `s3_bucket`");
            collected.lost += 1;
        } else {
            bucket.objects.delete(&object).await?;
            bucket.objects.delete(&bucket.name(UNUSED, part)).await?;
            collected.deleted += 1;
        }
        Ok(())
    }

    /// Whether an object that has been unused since `marked_ms` must stay, because all deletions in
    /// the bucket are blocked or another cluster that ran within the last `within_ms` may need it.
    /// If so, counts the object as claimed, and logs a warning for the first such object.
    async fn is_claimed(
        &self,
        marked_ms: u64,
        within_ms: u64,
        collected: &mut Collected,
    ) -> Result<bool, ObjectError> {
        let fence = self.bucket.objects.fence();
        if fence.keeps_all() {
            if collected.claimed == 0
                && let Err(reason) = fence.check_delete()
            {
                tracing::warn!(%reason, "the archive keeps its unused objects");
            }
            collected.claimed += 1;
            return Ok(true);
        }
        let own = Claim::Live(self.times.live_since_ms);
        let renewed_ms = self.times.now_ms.saturating_sub(within_ms);
        let Some(claim) = own.find_other(self.bucket, marked_ms, renewed_ms).await? else {
            return Ok(false);
        };
        if collected.claimed == 0 {
            warn_of(&claim);
        }
        collected.claimed += 1;
        Ok(true)
    }

    /// Whether the object holds entries that its group has lost. A group that was rolled back
    /// reuses the same seqs, so this compares the chain of the object's last entry.
    async fn is_only_copy(&self, object: &str, entry: LastEntry) -> Result<bool, ObjectError> {
        if entry == LastEntry::Deleted {
            return Ok(false);
        }
        let bytes = match self.bucket.objects.get(object).await {
            Err(ObjectError::NotFound) => return Ok(false),
            bytes => bytes?,
        };
        let last = part_object::decode(&bytes).and_then(|mut slice| slice.entries.pop());
        Ok(last.is_none_or(|last| entry != LastEntry::Present(last.chain)))
    }

    async fn mark_unused(&self, slice: u8, collected: &mut Collected) -> Result<(), ObjectError> {
        let (bucket, now_ms) = (self.bucket, self.times.now_ms);
        let mut listed = bucket.objects.list(&bucket.folder(PARTS, slice));
        while let Some(object) = listed.try_next().await? {
            // The row of a new object may still come.
            let is_old = now_ms.saturating_sub(object.changed_ms) >= DAY_MS;
            let Some(part) = bucket.parse(PARTS, &object.name).filter(|_| is_old) else {
                continue;
            };
            sleep(PAUSE).await;
            let (is_used, mark) = (self.usage.is_used(&part).await, bucket.name(UNUSED, &part));
            collected.unanswered += u64::from(is_used.is_none());
            if is_used == Some(false) && self.marked_ms(&mark).await?.is_none() {
                let content = format!("{now_ms}/{}", self.times.live_since_ms);
                bucket.objects.put(&mark, content).await?;
                collected.marked += 1;
                // Another live cluster deletes this mark before it is due, so warn now.
                self.is_claimed(0, DAY_MS, collected).await?;
            }
        }
        Ok(())
    }

    /// Reads the time at which an object was marked as unused. Returns `None` if the mark is
    /// missing, damaged, or from another cluster, such as the one before a restore.
    async fn marked_ms(&self, mark: &str) -> Result<Option<u64>, ObjectError> {
        let content = match self.bucket.objects.get(mark).await {
            Err(ObjectError::NotFound) => return Ok(None),
            content => content?,
        };
        let text = String::from_utf8_lossy(&content);
        let own = text.strip_suffix(&format!("/{}", self.times.live_since_ms));
        Ok(own.and_then(|ms| ms.parse().ok()))
    }
}

fn warn_of(claim: &Listed) {
    tracing::warn!(
        "deleted messages stay in the archive, because another cluster with this id used it at {}: a trial restore, a copy, or the cluster from before a restore. If nobody needs that cluster, stop it, and delete {} in `s3_bucket`",
        format_rfc3339(claim.changed_ms),
        claim.name
    );
}
