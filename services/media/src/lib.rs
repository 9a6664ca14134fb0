//! Files that users send: resumable uploads, previews, and downloads.
//!
//! Each file has one owner, the node that took the upload. Its id names the owner. The objects are
//! in a folder of the owner or in S3. Other nodes ask the owner, and keep parts of its files in a
//! cache. With S3, they act in place of an owner that is down or has left the cluster.

mod answer;
mod archived;
mod cdn;
mod content;
mod daily_quota;
mod downloads;
mod ended_entries;
mod erased;
mod finish;
mod kept_by_rows;
mod log_check;
mod naming_entries;
mod objects;
mod parts;
mod routes;
mod search;
mod service;
#[cfg(test)]
mod tests;
mod uploads;
mod user_pictures;
mod withdrawal;

pub use answer::Refusal;
pub use cdn::{Cdn, CdnSecrets};
pub use folkmoot_object_store::Objects;

use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_ports::{ClusterPort, restored};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId, UserId};
use tokio::sync::Semaphore;
use tokio_util::task::AbortOnDropHandle;

use daily_quota::DailyQuota;
use log_check::LogAnswers;
use objects::Records;
use parts::Parts;
use uploads::Uploads;
use user_pictures::UserPictures;

/// The time between two searches for files that nobody needs any longer.
const SEARCH_INTERVAL: Duration = Duration::from_secs(3600);
/// Messages at the same time whose files learn of them.
const NEWS_MAX: usize = 1_000;
/// Logs that are searched for files at the same time. Further searches wait.
const LOG_SEARCHES_MAX: usize = 4;

/// Settings of the media service.
#[derive(Debug, Clone)]
pub struct MediaOptions {
    /// Where finished uploads are.
    pub objects: Objects,
    /// A folder for unfinished uploads and for the cache. If the objects are in a folder, it must
    /// be the same.
    pub folder: PathBuf,
    /// Another folder for the cache, if another node may use `folder`.
    pub cache_in: Option<PathBuf>,
    /// Where the node notes that a file is withdrawn, while `objects` takes no change.
    pub withdrawals: Objects,
    /// Size of the largest file, in bytes.
    pub largest: u64,
    /// Bytes that a user may upload in a day.
    pub daily: u64,
    /// Size of the cache, in bytes.
    pub cache: u64,
    /// How long a withdrawn file stays for a message that is still on its way.
    pub grace: Duration,
    /// The CDN from which readers can get files.
    pub cdn: Option<Cdn>,
}

/// The media service of a node.
pub struct Media {
    /// For work that continues after a call.
    me: Weak<Media>,
    cluster_port: Arc<dyn ClusterPort>,
    records: Records,
    uploads: Uploads,
    parts: Parts,
    user_pictures: UserPictures,
    cdn: Option<Cdn>,
    quota: DailyQuota,
    largest: u64,
    grace_ms: u64,
    /// Lets one picture at a time take the memory that it needs.
    pictures: Semaphore,
    /// Limits the news about files that wait for a slow store or a distant node.
    telling: Arc<Semaphore>,
    log_searches: Semaphore,
    /// So that not each reader of a file searches the log.
    log_answers: LogAnswers,
    /// When a region last failed to say whether a file was reported.
    unanswered_at: std::sync::Mutex<Option<tokio::time::Instant>>,
}

impl fmt::Debug for Media {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Media").finish_non_exhaustive()
    }
}

impl Media {
    /// Opens the service.
    ///
    /// # Errors
    /// When its folder cannot be used.
    pub fn open(
        cluster_port: Arc<dyn ClusterPort>,
        options: MediaOptions,
    ) -> std::io::Result<Arc<Self>> {
        let (uploads, parts) = (
            Uploads::open(&options.folder)?,
            Parts::open(
                options.cache_in.as_ref().unwrap_or(&options.folder),
                options.cache,
            )?,
        );
        Ok(Arc::new_cyclic(|me| Self {
            me: Weak::clone(me),
            uploads,
            parts,
            user_pictures: UserPictures::new(),
            cdn: options.cdn,
            records: Records::new(options.objects, options.withdrawals)
                .of_cluster(Arc::clone(&cluster_port)),
            cluster_port,
            quota: DailyQuota::new(options.daily),
            largest: options.largest,
            grace_ms: options.grace.as_millis() as u64,
            pictures: Semaphore::new(1),
            log_answers: log_check::log_answers(),
            unanswered_at: std::sync::Mutex::default(),
            telling: Arc::new(Semaphore::new(NEWS_MAX)),
            log_searches: Semaphore::new(LOG_SEARCHES_MAX),
        }))
    }

    /// Makes uploads leave so many more bytes free, because the store needs them on the same disk.
    pub fn leave_free(&self, bytes: u64) {
        let reserve = &self.uploads.reserve;
        reserve.store(bytes, std::sync::atomic::Ordering::Relaxed);
    }

    /// Says whether a copy of the cluster may need any file. Recalled files then stay, unreadable.
    pub fn keep_all(&self, keeps: bool) {
        let keeps_all = &self.records.keeps_all;
        keeps_all.store(keeps, std::sync::atomic::Ordering::Relaxed);
    }

    /// Deletes files that nobody needs any longer, until the handle is dropped. Searches every
    /// hour, or more often if `every` is shorter. Leaves a bucket alone unless `owns_bucket`,
    /// because it may have the files of a restored cluster.
    pub fn keep_clean(
        self: &Arc<Self>,
        every: Duration,
        owns_bucket: impl Fn() -> bool + Send + 'static,
    ) -> AbortOnDropHandle<()> {
        let media = Arc::clone(self);
        AbortOnDropHandle::new(tokio::spawn(async move {
            loop {
                tokio::time::sleep(every.min(SEARCH_INTERVAL)).await;
                let now_ms = media.cluster_port.wall_ms();
                if media.records.objects.is_shared() && !owns_bucket() {
                    media.delete_abandoned_uploads(now_ms);
                } else {
                    media.delete_unused(now_ms).await;
                }
            }
        }))
    }

    /// The finished files and their records. Their names begin with the node that took the upload.
    #[must_use]
    pub fn objects(&self) -> &Objects {
        &self.records.objects
    }

    /// The folders of [`objects`](Self::objects) that this node has changed since the last call.
    #[must_use]
    pub fn take_changed_folders(&self) -> BTreeSet<String> {
        self.records.take_changed_folders()
    }

    fn owner(&self, file: &ObjectId) -> NodeId {
        restored::owner_of_files(self.cluster_port.placement().state(), file.node())
    }

    fn is_owner(&self, file: &ObjectId) -> bool {
        self.owner(file) == self.cluster_port.node()
    }

    /// Checks that the user is a member of the group.
    async fn check_member(&self, group: GroupId, user: UserId) -> Result<(), Fault> {
        folkmoot_ports::member(&*self.cluster_port, group, user).await?;
        Ok(())
    }

    fn check_size(&self, size: u64) -> Result<(), Fault> {
        if size > self.largest {
            let detail = format!("a file can have {} MB", self.largest / 1_000_000);
            return Err(Fault::new(Code::TooLarge, detail));
        }
        Ok(())
    }

    fn new_id(&self) -> ObjectId {
        let mut unique = [0; 16];
        self.cluster_port.random(&mut unique);
        ObjectId::new(self.cluster_port.node(), unique)
    }
}
