//! Compares a slice of the bucket with the rows. An unused object gets a mark, and goes when no
//! restore can need it. Two nodes may do this at the same time.

#[cfg(test)]
mod tests;

use std::time::Duration;

use folkmoot_backup::calendar::DAY_MS;
use folkmoot_backup::cleanup::KEPT_MS;
use folkmoot_object_store::ObjectError;
use futures_util::TryStreamExt;
use tokio::time::sleep;

use super::bucket::{Bucket, PARTS, UNUSED};
use super::usage::Usage;

/// Before each question, so a node asks about at most 100 objects a second.
const PAUSE: Duration = Duration::from_millis(10);

/// All in milliseconds since 1970.
#[derive(Debug, Clone, Copy)]
pub(super) struct Times {
    pub now_ms: u64,
    /// The earliest time that the backup can restore.
    pub restorable_ms: u64,
    /// When the cluster went live after a restore, which may have used marked objects again.
    pub live_since_ms: u64,
}

/// Numbers of objects.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Collected {
    pub marked: u64,
    pub deleted: u64,
    /// They stay as they are.
    pub unanswered: u64,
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

    async fn review_marks(&self, slice: u8, collected: &mut Collected) -> Result<(), ObjectError> {
        let (bucket, objects) = (self.bucket, &self.bucket.objects);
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
                    objects.delete(&bucket.name(PARTS, &part)).await?;
                    objects.delete(&mark.name).await?;
                    collected.deleted += 1;
                }
                _ => {}
            }
        }
        Ok(())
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
                bucket.objects.put(&mark, now_ms.to_string()).await?;
                collected.marked += 1;
            }
        }
        Ok(())
    }

    /// `None`: the mark is missing, damaged, or from before a restore.
    async fn marked_ms(&self, mark: &str) -> Result<Option<u64>, ObjectError> {
        let content = match self.bucket.objects.get(mark).await {
            Err(ObjectError::NotFound) => return Ok(None),
            content => content?,
        };
        let ms = String::from_utf8_lossy(&content).parse::<u64>().ok();
        Ok(ms.filter(|ms| *ms > self.times.live_since_ms))
    }
}
