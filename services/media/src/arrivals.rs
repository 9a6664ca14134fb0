//! Lets a watcher download exactly the files of the messages that they may read.
//!
//! In a group that hides its history from new members, a watcher reads from their *arrival* on: the
//! moment at which their session opened the group. Only that session's node knows the arrival, and
//! a download can reach any node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::watching::TokenHolder;
use folkmoot_ports::media::{Arrival, WatcherId};
use folkmoot_wire::proto::{FindArrival, MediaRequest, StoredObject, media_reply, media_request};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::future::join_all;
use moka::future::Cache;
use parking_lot::Mutex;

use crate::Media;
use crate::lookup::Reply;
use crate::objects::RECORDS;

/// The other nodes are asked about one watcher of a group at most once in this time.
const ASK_EVERY: Duration = Duration::from_secs(5);

/// A group, a watcher, the first seq that one of their sessions may read, and a number that
/// distinguishes equal arrivals.
type Key = (GroupId, WatcherId, u64, u64);

/// Tracks at which seq each watcher began to watch a group, which decides the files they may read.
pub(crate) struct Arrivals {
    /// The arrivals of the watchers who are connected to this node.
    here: Arc<Mutex<BTreeSet<Key>>>,
    next_number: AtomicU64,
    /// Caches the results of [`Media::arrival_elsewhere`].
    elsewhere: Cache<(GroupId, WatcherId), u64>,
}

/// Removes an arrival when it is dropped.
struct Registration(Arc<Mutex<BTreeSet<Key>>>, Key);

impl Drop for Registration {
    fn drop(&mut self) {
        self.0.lock().remove(&self.1);
    }
}

impl Arrivals {
    pub(crate) fn new() -> Self {
        let elsewhere = Cache::builder().max_capacity(RECORDS);
        Self {
            here: Arc::default(),
            next_number: AtomicU64::new(0),
            elsewhere: elsewhere.time_to_live(ASK_EVERY).build(),
        }
    }

    pub(crate) fn add(&self, group: GroupId, watcher: WatcherId, from: u64) -> Arrival {
        let number = self.next_number.fetch_add(1, Ordering::Relaxed);
        let key = (group, watcher, from, number);
        self.here.lock().insert(key);
        Box::new(Registration(Arc::clone(&self.here), key))
    }

    /// The first seq that any session of the watcher at this node may read.
    fn earliest(&self, group: GroupId, watcher: WatcherId) -> Option<u64> {
        let all = (group, watcher, 0, 0)..=(group, watcher, u64::MAX, u64::MAX);
        self.here.lock().range(all).next().map(|key| key.2)
    }

    /// Answers another node that asks from which seq a watcher may read here.
    pub(crate) fn answer(&self, wanted: &FindArrival) -> Reply {
        let group = GroupId::from_slice(&wanted.group).map_err(|_| Code::Invalid)?;
        let watcher = wanted.watcher[..].try_into().map_err(|_| Code::Invalid)?;
        let from = self.earliest(group, watcher).ok_or(Code::NotFound)?;
        Ok(media_reply::What::VisibleFrom(from))
    }
}

impl Media {
    /// Whether a watcher of a group that hides its history may have this file.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn is_after_arrival(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        holder: &TokenHolder,
    ) -> Result<bool, Fault> {
        let (watcher, user) = (holder.watcher_id(), holder.user());
        // The SDKs download from the node of their session.
        if let Some(from) = self.arrivals.earliest(group, watcher)
            && self
                .is_in_history(group, file, record, (user, from))
                .await?
        {
            return Ok(true);
        }
        let asked = self.arrival_elsewhere(group, watcher);
        let from = self
            .arrivals
            .elsewhere
            .try_get_with((group, watcher), asked);
        let from = from.await.map_err(Arc::unwrap_or_clone)?;
        self.is_in_history(group, file, record, (user, from)).await
    }

    /// The first seq that the watcher may read at another node, or could read by arriving now. The
    /// latter keeps a cached result right for a watcher who arrives after the question.
    async fn arrival_elsewhere(&self, group: GroupId, watcher: WatcherId) -> Result<u64, Fault> {
        let next = self.head_of(group).await? + 1;
        let request = MediaRequest {
            object: Bytes::new(),
            what: Some(media_request::What::Arrival(FindArrival {
                group: group.to_bytes(),
                watcher: Bytes::copy_from_slice(&watcher),
            })),
        };
        let (placement, me) = (self.cluster_port.placement(), self.cluster_port.node());
        let mut questions = Vec::new();
        for (node, _) in placement.nodes().filter(|(node, _)| *node != me) {
            questions.push(self.cluster_port.media(node, request.clone()));
        }
        let answers = join_all(questions).await.into_iter();
        let arrivals = answers.filter_map(|answer| match answer {
            Ok(media_reply::What::VisibleFrom(from)) => Some(from),
            _ => None,
        });
        Ok(arrivals.fold(next, u64::min))
    }
}
