//! Files that users send: resumable uploads, previews, and downloads.
//!
//! Files are in a bucket, or in the folders of the voters of their group's shard. Each replica has
//! its own *record* (its metadata), and its node asks the log whether the file is still needed.
//! Other nodes read from any replica, and cache parts.
//!
//! The *owner* of a file is the node that received the upload; the file's id names it. The owner
//! holds the upload until it is finished. With a bucket it also updates the record, unless it is
//! down or has left.
//!
//! A node is *abroad* for a group whose home is in a jurisdiction to which the node does not belong.
//! It serves that group's files from memory, and stores nothing of them.

pub mod address_secrets;
mod answer;
mod archived;
mod arrivals;
mod cdn;
mod checksums;
mod content;
mod counts;
mod daily_quota;
mod downloads;
mod ended_entries;
mod erased;
mod finish;
mod history;
mod inventory;
mod kept_by_rows;
mod log_check;
mod lookup;
mod missing_files;
mod mount_check;
mod moved_nodes;
mod naming_entries;
mod objects;
mod parts;
mod permits;
mod placement;
mod repair;
mod replicas;
mod routes;
mod search;
mod service;
mod settling;
#[cfg(test)]
mod tests;
mod upload_owner;
mod uploads;
mod user_pictures;
mod withdrawal;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use folkmoot_object_store::ClusterState;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::restored::{is_paused, live_since_ms, shares_files};
use folkmoot_replication::meta::setting_creators::BUCKET_KEYS;
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId, UserId};
use moka::future::Cache;
use tokio::sync::Semaphore;
use tokio_util::task::AbortOnDropHandle;

pub use answer::Refusal;
pub use cdn::{Cdn, CdnSecrets};
pub use counts::FilesAtRisk;
pub use folkmoot_object_store::Objects;

use arrivals::Arrivals;
use daily_quota::DailyQuota;
use history::Histories;
use inventory::Inventory;
use log_check::LogAnswers;
use lookup::Locations;
use objects::Records;
use parts::Parts;
use permits::Permits;
use uploads::Uploads;
use user_pictures::UserPictures;

/// The time between two searches for files that nobody needs any longer.
const SEARCH_INTERVAL: Duration = Duration::from_secs(3600);
/// Maximum number of concurrent notifications that update the records of a message's files.
const NOTIFICATIONS_MAX: usize = 1_000;
/// Maximum number of concurrent searches of logs for files. Further searches wait.
const LOG_SEARCHES_MAX: usize = 4;
/// Maximum number of concurrent requests that ask other nodes to store a file. Further ones wait,
/// to leave room for the reads that these requests cause.
const SENDING_MAX: usize = 64;
/// Maximum number of files that this node fetches concurrently, each with a few parts in memory.
/// Further ones wait.
const RECEIVING_MAX: usize = 32;

/// Settings of the media service.
#[derive(Debug, Clone)]
pub struct MediaOptions {
    /// The store for finished files: a bucket or a folder.
    pub objects: Objects,
    /// The folder for unfinished uploads and the cache. If `objects` is a folder, it must be this
    /// one. If `objects` is a bucket, finished files in this folder move into it.
    pub folder: PathBuf,
    /// A file outside `folder`, in which the node lists what `folder` should have.
    pub inventory: PathBuf,
    /// A separate folder for the cache, for the case that another node may also use `folder`.
    pub cache_in: Option<PathBuf>,
    /// A fallback store that records the withdrawal of a file while `objects` refuses writes.
    pub withdrawals: Objects,
    /// Maximum size of a file, in bytes.
    pub largest: u64,
    /// Each user may upload this many bytes a day through this node. The allowance refills
    /// steadily, and each file counts as at least 64 KiB. The count is kept only in memory.
    pub daily: u64,
    /// The disk cache for parts of files from other nodes or a bucket holds up to this many bytes.
    pub cache: u64,
    /// How long a withdrawn file is kept, in case a message that names it is still in flight.
    pub grace: Duration,
    /// The CDN from which readers can get files.
    pub cdn: Option<Cdn>,
}

/// The media service of a node.
pub struct Media {
    /// A reference to this service, for background tasks that outlive a call.
    me: Weak<Media>,
    cluster_port: Arc<dyn ClusterPort>,
    /// The files in the bucket, or else those in `folder`.
    records: Records,
    /// The files that have not yet moved from `folder` into the bucket. `None` without a bucket.
    before_bucket: Option<Records>,
    folder: PathBuf,
    inventory: Arc<Inventory>,
    /// Set once the inventory has all files of `folder`.
    scanned: OnceLock<()>,
    /// The groups whose surplus replicas this node has deleted recently, each with the last time.
    left_groups: parking_lot::Mutex<BTreeMap<GroupId, tokio::time::Instant>>,
    /// Caches on which other node each file was found.
    locations: Locations,
    /// The running transfers to this node or into the bucket, so that callers share one per file.
    transfers: Cache<ObjectId, ()>,
    sending: Semaphore,
    receiving: Semaphore,
    uploads: Uploads,
    parts: Parts,
    permits: Permits,
    user_pictures: UserPictures,
    cdn: Option<Cdn>,
    quota: DailyQuota,
    largest: u64,
    grace_ms: u64,
    /// Lets only one picture be decoded at a time, to limit memory use.
    pictures: Semaphore,
    /// Limits the pending notifications about files, which may wait for a slow store or a distant
    /// node.
    notifying: Arc<Semaphore>,
    log_searches: Semaphore,
    /// Caches whether files are readable, so that not every download searches the log.
    log_answers: LogAnswers,
    histories: Histories,
    arrivals: Arrivals,
    /// When a region last failed to say whether a file was reported.
    unanswered_at: std::sync::Mutex<Option<tokio::time::Instant>>,
}

impl fmt::Debug for Media {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Media").finish_non_exhaustive()
    }
}

/// Returns whether this cluster is live, or still paused after a restore from a backup. The store's
/// fence, which blocks writes by an outdated copy of the cluster, needs to know that.
fn cluster_state(state: &MetaState, now_ms: u64) -> ClusterState {
    match is_paused(state) {
        true => ClusterState::Restored {
            shares_store: shares_files(state),
        },
        false => ClusterState::Live {
            token: live_since_ms(state),
            now_ms,
        },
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
        let uploads = Uploads::open(&options.folder)?;
        let cache_in = options.cache_in.as_ref().unwrap_or(&options.folder);
        let parts = Parts::open(cache_in, options.cache)?;
        let record = options.inventory.with_extension("marked");
        let inventory = Arc::new(Inventory::open(options.inventory)?);
        mount_check::mark_at_first_start(&options.folder, &record, &inventory);
        // The reference to the cluster is weak to avoid a cycle: the cluster owns the archive,
        // which shares this fence.
        let port = Arc::downgrade(&cluster_port);
        let fence = Arc::clone(options.objects.fence());
        fence.follow(move || match port.upgrade() {
            Some(port) => cluster_state(port.placement().state(), port.wall_ms()),
            None => ClusterState::Restored { shares_store: true },
        });
        let records_in = |objects: Objects| {
            let listed = (!objects.is_shared()).then(|| Arc::clone(&inventory));
            let objects = objects.behind(Arc::clone(&fence));
            Records::new(objects, options.withdrawals.clone())
                .with_inventory(listed)
                .with_cluster(Arc::clone(&cluster_port))
        };
        let before_bucket = (options.objects.is_shared())
            .then(|| Objects::in_folder(&options.folder).map(records_in))
            .transpose()
            .map_err(std::io::Error::other)?;
        let records = records_in(options.objects);
        Ok(Arc::new_cyclic(|me| Self {
            me: Weak::clone(me),
            uploads,
            parts,
            permits: Permits::default(),
            user_pictures: UserPictures::new(),
            cdn: options.cdn,
            records,
            before_bucket,
            folder: options.folder,
            inventory,
            scanned: OnceLock::new(),
            left_groups: parking_lot::Mutex::default(),
            locations: lookup::locations(),
            transfers: Cache::builder().build(),
            sending: Semaphore::new(SENDING_MAX),
            receiving: Semaphore::new(RECEIVING_MAX),
            cluster_port,
            quota: DailyQuota::new(options.daily),
            largest: options.largest,
            grace_ms: options.grace.as_millis() as u64,
            pictures: Semaphore::new(1),
            log_answers: log_check::log_answers(),
            histories: Histories::new(),
            arrivals: Arrivals::new(),
            unanswered_at: std::sync::Mutex::default(),
            notifying: Arc::new(Semaphore::new(NOTIFICATIONS_MAX)),
            log_searches: Semaphore::new(LOG_SEARCHES_MAX),
        }))
    }

    /// Makes uploads leave this many additional bytes free, which the node's database needs on the
    /// same disk.
    pub fn leave_free(&self, bytes: u64) {
        let reserve = &self.uploads.reserve;
        reserve.store(bytes, std::sync::atomic::Ordering::Relaxed);
    }

    /// Repairs the replicas of files and deletes unused files, until the handle is dropped.
    /// Searches for unused files hourly, or at the interval `every` if that is shorter.
    pub fn keep_clean(self: &Arc<Self>, every: Duration) -> AbortOnDropHandle<()> {
        let media = Arc::clone(self);
        AbortOnDropHandle::new(tokio::spawn(async move {
            let searches = async {
                loop {
                    tokio::time::sleep(every.min(SEARCH_INTERVAL)).await;
                    media.delete_unused(media.cluster_port.wall_ms()).await;
                }
            };
            tokio::join!(Box::pin(searches), Box::pin(media.repair_forever()));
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

    /// The files in this node's folder, with or without a bucket.
    fn folder_records(&self) -> &Records {
        self.before_bucket.as_ref().unwrap_or(&self.records)
    }

    /// All nodes that may ever have received an upload. Each has its own folder in the object
    /// store.
    fn all_uploaders(&self) -> BTreeSet<NodeId> {
        let admitted = (1..self.cluster_port.placement().state().next_node).map(NodeId);
        admitted.chain([self.cluster_port.node()]).collect()
    }

    /// Checks that the user is a member of the group. Returns the first seq that they may see.
    async fn check_member(&self, group: GroupId, user: UserId) -> Result<u64, Fault> {
        let member = folkmoot_ports::member(&*self.cluster_port, group, user).await?;
        Ok(history::visible_from(&member))
    }

    fn check_size(&self, size: u64) -> Result<(), Fault> {
        if size > self.largest {
            let detail = format!("a file can have {} MB", self.largest / 1_000_000);
            return Err(Fault::new(Code::TooLarge, detail));
        }
        Ok(())
    }

    /// Refuses to put new content into a bucket that may belong to a former owner. The records of
    /// the files that it has can still change, because recalls and deletions need that.
    fn check_bucket_not_paused(&self) -> Result<(), Fault> {
        let mut keys = BUCKET_KEYS.into_iter();
        match keys.find(|key| self.cluster_port.is_address_paused(key)) {
            Some(key) if self.records.objects.is_shared() => {
                let detail = format!(
                    "the server takes no new files, because its bucket may belong to a former owner. An owner can run `folkmoot adopt --setting {key}`, or replace the bucket and restart the nodes"
                );
                Err(Fault::new(Code::Unavailable, detail))
            }
            _ => Ok(()),
        }
    }

    fn new_id(&self) -> ObjectId {
        self.new_id_for(self.cluster_port.node())
    }

    fn new_id_for(&self, owner: NodeId) -> ObjectId {
        let mut unique = [0; 16];
        self.cluster_port.random(&mut unique);
        ObjectId::new(owner, unique)
    }
}
