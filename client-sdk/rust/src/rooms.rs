//! What the engine and the handles of the application share about live rooms: which groups the
//! client watches, the signals of its groups, and who writes its streamed messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Resume, Signals};
use tokio::sync::{broadcast, oneshot};

/// Pushes that wait for a slow reader. Beyond it, the reader loses the oldest.
const PUSHES_MAX: usize = 16;

pub(crate) type Pushes = broadcast::Receiver<Arc<Signals>>;

#[derive(Debug, Default)]
pub(crate) struct Rooms {
    pub(crate) wants_signals: bool,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    is_visitor: bool,
    has_ended: bool,
    /// The groups that the application wants to watch, unless the user is a member.
    wanted: BTreeSet<GroupId>,
    /// The active groups in which the user is no member.
    watched: BTreeSet<GroupId>,
    viewers: BTreeMap<GroupId, u64>,
    readers: BTreeMap<GroupId, broadcast::Sender<Arc<Signals>>>,
    /// By the group and the seq of their message.
    writers: BTreeMap<(GroupId, u64), oneshot::Sender<()>>,
}

impl Rooms {
    pub(crate) fn new(wants_signals: bool) -> Self {
        Self {
            wants_signals,
            state: Mutex::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn is_visitor(&self) -> bool {
        self.lock().is_visitor
    }

    pub(crate) fn set_visitor(&self) {
        self.lock().is_visitor = true;
    }

    pub(crate) fn allow_watching(&self, group: GroupId) {
        self.lock().wanted.insert(group);
    }

    pub(crate) fn may_watch(&self, group: GroupId) -> bool {
        let state = self.lock();
        state.is_visitor || state.wanted.contains(&group)
    }

    pub(crate) fn is_watching(&self, group: GroupId) -> bool {
        let state = self.lock();
        state.is_visitor || state.watched.contains(&group)
    }

    pub(crate) fn set_watching(&self, group: GroupId, is_watching: bool) {
        let mut state = self.lock();
        if is_watching {
            state.watched.insert(group);
        } else {
            state.watched.remove(&group);
        }
    }

    /// Makes an activation that of a watcher, if the client may watch the group.
    pub(crate) fn with_watch(&self, mut resume: Resume) -> Resume {
        resume.watch = GroupId::from_slice(&resume.group).is_ok_and(|group| self.may_watch(group));
        if let Some(opening) = &mut resume.opening {
            opening.inbox &= !resume.watch;
        }
        resume
    }

    pub(crate) fn viewers(&self, group: GroupId) -> Option<u64> {
        self.lock().viewers.get(&group).copied()
    }

    /// The pushes of a group from now on. `None` if the client does not ask for any.
    pub(crate) fn pushes(&self, group: GroupId) -> Option<Pushes> {
        if !self.wants_signals {
            return None;
        }
        let mut state = self.lock();
        if state.has_ended {
            return Some(broadcast::channel(1).1);
        }
        state
            .readers
            .retain(|_, sender| sender.receiver_count() > 0);
        let sender = state.readers.entry(group);
        let sender = sender.or_insert_with(|| broadcast::Sender::new(PUSHES_MAX));
        Some(sender.subscribe())
    }

    pub(crate) fn take(&self, group: GroupId, mut push: Signals, is_active: bool) {
        if group.is_encrypted() {
            // Members can send none there, so only a node can have written these.
            push.counts.clear();
            push.values.clear();
        }
        let mut state = self.lock();
        if let Some(viewers) = push.viewers.filter(|_| is_active) {
            state.viewers.insert(group, viewers);
        }
        if let Some(sender) = state.readers.get(&group) {
            // An error means that the last reader has gone.
            let _ = sender.send(Arc::new(push));
        }
    }

    pub(crate) fn deactivated(&self, group: GroupId) {
        let mut state = self.lock();
        state.watched.remove(&group);
        state.viewers.remove(&group);
    }

    pub(crate) fn end_readers(&self, group: GroupId) {
        self.lock().readers.remove(&group);
    }

    /// Ends an earlier writer of this message: the two would keep replacing each other's text. The
    /// result tells the new one of its successor, and fails when the client ends.
    pub(crate) fn take_over_stream(&self, group: GroupId, seq: u64) -> oneshot::Receiver<()> {
        let (sender, taken_over) = oneshot::channel();
        let mut state = self.lock();
        state.writers.retain(|_, writer| !writer.is_closed());
        if let Some(earlier) = state.writers.insert((group, seq), sender) {
            // An error means that it has just gone.
            let _ = earlier.send(());
        }
        taken_over
    }

    /// The client has ended.
    pub(crate) fn shut(&self) {
        let mut state = self.lock();
        state.has_ended = true;
        state.readers.clear();
        state.writers.clear();
    }
}
