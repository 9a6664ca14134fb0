//! The work that waits for the thread of the index. A group's *head* is the stored summary of its
//! log, which changes with each new entry.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use folkmoot_storage::{Change, Place, Store, Table, WriteHook, keys};
use folkmoot_wire::GroupId;
use parking_lot::{Condvar, Mutex};
use tokio::sync::oneshot;

use crate::feed::{Area, Coverage, is_conversation};

/// Maximum number of changed groups in the queue. Beyond it, the thread compares all heads instead.
const GROUPS_MAX: usize = 100_000;

#[derive(Default)]
pub(super) struct Work {
    pub(super) groups: BTreeSet<GroupId>,
    /// Whether groups have changed that are not in `groups`, so that all heads must be compared.
    pub(super) sweeps: bool,
    pub(super) rebuilds: bool,
    pub(super) suspects_damage: bool,
    /// Whether to delete the files of the segments that a purge has replaced.
    pub(super) frees_files: bool,
    /// Whether the running purge can rewrite its next segment.
    pub(super) continues_purge: bool,
    /// A request for an immediate purge. The channel gets a message only if the purge has left no
    /// deleted words.
    pub(super) purge_request: Option<oneshot::Sender<()>>,
    /// Requests for an immediate pass with a commit. Each channel gets what the index then covers.
    pub(super) commit_requests: Vec<oneshot::Sender<Option<Arc<Coverage>>>>,
    pub(super) stops: bool,
    /// The areas to index. Unlike the other fields, this and `is_paused` are not reset when the
    /// thread takes the work.
    pub(super) areas: Option<Vec<Area>>,
    pub(super) is_paused: bool,
    /// Whether any work has arrived since the thread last took it.
    is_waiting: bool,
}

/// Notes the groups whose head has changed, and what else the thread of the index has to do.
#[derive(Default)]
pub struct Changes {
    work: Mutex<Work>,
    arrived: Condvar,
}

impl Changes {
    /// Wraps a store so that changes of group heads are noted here. All writers must use the
    /// returned store.
    #[must_use]
    pub fn watch(self: &Arc<Self>, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let changes = Arc::clone(self);
        let on_write = move |written: &[Change]| changes.note(written);
        Arc::new(WriteHook::new(store, Table::Heads, Box::new(on_write)))
    }

    /// Queues the groups whose heads were written. It runs for every message, so it must stay
    /// cheap.
    fn note(&self, written: &[Change]) {
        let mut work = self.work.lock();
        for change in written {
            let key = match change {
                Change::Key(key) => Some(key),
                Change::Range(from, to) => (keys::prefix_range(from).1 == *to).then_some(from),
            };
            match key.and_then(|key| Place::split(key).ok()) {
                Some((place, _)) if !is_conversation(&place.group) => continue,
                Some((place, _)) if work.groups.len() < GROUPS_MAX => {
                    work.groups.insert(place.group);
                }
                _ => work.sweeps = true,
            }
            self.wake(&mut work);
        }
    }

    fn wake(&self, work: &mut Work) {
        if !std::mem::replace(&mut work.is_waiting, true) {
            self.arrived.notify_one();
        }
    }

    /// Applies `change` to the waiting work, and wakes the thread.
    pub(super) fn request(&self, change: impl FnOnce(&mut Work)) {
        let mut work = self.work.lock();
        change(&mut work);
        work.is_waiting = true;
        // The thread may know of other work already, for which it does not end its rest.
        self.arrived.notify_one();
    }

    pub(super) fn set_areas(&self, areas: Vec<Area>, is_paused: bool) {
        let mut work = self.work.lock();
        if work.areas.as_ref() != Some(&areas) || work.is_paused != is_paused {
            (work.areas, work.is_paused) = (Some(areas), is_paused);
            self.wake(&mut work);
        }
    }

    /// Rests until `earliest`, then waits for work at most until `latest`, and takes it. A request
    /// to commit or to stop ends the rest.
    pub(super) fn take(&self, earliest: Instant, latest: Instant) -> Work {
        let mut work = self.work.lock();
        while work.commit_requests.is_empty() && !work.stops {
            let end = match work.is_waiting {
                true => earliest,
                false => latest.max(earliest),
            };
            if Instant::now() >= end {
                break;
            }
            self.arrived.wait_until(&mut work, end);
        }
        let lasting = Work {
            areas: work.areas.clone(),
            is_paused: work.is_paused,
            ..Work::default()
        };
        std::mem::replace(&mut *work, lasting)
    }
}
