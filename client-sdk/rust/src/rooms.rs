//! What the engine and the handles of the application share about live rooms: which groups the
//! client watches, the signals of its groups, and who writes its streamed messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Resume, Signals};
use tokio::sync::{broadcast, oneshot};

use crate::mutex::Mutex;

/// Maximum number of pushes queued for a slow reader. Beyond it, the reader loses the oldest.
const PUSHES_MAX: usize = 16;

pub(crate) type Pushes = broadcast::Receiver<Arc<Signals>>;

/// The state of live rooms: watched groups, readers of signals, and writers of streamed messages.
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
    /// The latest number of sessions that have each group active, as the edge has reported it.
    viewers: BTreeMap<GroupId, u64>,
    /// The channels that pass each group's signals to their subscribers.
    readers: BTreeMap<GroupId, broadcast::Sender<Arc<Signals>>>,
    /// The current writers of streamed messages, by the group and the seq of their message. Sending
    /// on the channel stops a writer.
    writers: BTreeMap<(GroupId, u64), oneshot::Sender<()>>,
}

impl Rooms {
    pub(crate) fn new(wants_signals: bool) -> Self {
        Self {
            wants_signals,
            state: Mutex::default(),
        }
    }

    pub(crate) fn is_visitor(&self) -> bool {
        self.state.lock().is_visitor
    }

    pub(crate) fn set_visitor(&self) {
        self.state.lock().is_visitor = true;
    }

    pub(crate) fn allow_watching(&self, group: GroupId) {
        self.state.lock().wanted.insert(group);
    }

    pub(crate) fn may_watch(&self, group: GroupId) -> bool {
        let state = self.state.lock();
        state.is_visitor || state.wanted.contains(&group)
    }

    pub(crate) fn is_watching(&self, group: GroupId) -> bool {
        let state = self.state.lock();
        state.is_visitor || state.watched.contains(&group)
    }

    pub(crate) fn set_watching(&self, group: GroupId, is_watching: bool) {
        let mut state = self.state.lock();
        if is_watching {
            state.watched.insert(group);
        } else {
            state.watched.remove(&group);
        }
    }

    /// Turns an activation into a request to watch the group without joining, if the client may
    /// watch it.
    pub(crate) fn with_watch(&self, mut resume: Resume) -> Resume {
        resume.watch = GroupId::from_slice(&resume.group).is_ok_and(|group| self.may_watch(group));
        if let Some(opening) = &mut resume.opening {
            opening.inbox &= !resume.watch;
        }
        resume
    }

    pub(crate) fn viewers(&self, group: GroupId) -> Option<u64> {
        self.state.lock().viewers.get(&group).copied()
    }

    /// Subscribes to the signals of a group. `None` if this client has not enabled signals.
    pub(crate) fn pushes(&self, group: GroupId) -> Option<Pushes> {
        if !self.wants_signals {
            return None;
        }
        let mut state = self.state.lock();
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

    /// Passes pushed signals to the group's subscribers. Also stores the number of viewers, if this
    /// client has the group active.
    pub(crate) fn take(&self, group: GroupId, mut push: Signals, is_active: bool) {
        if group.is_encrypted() {
            // Members cannot send signals in an encrypted group, so only a node can have written
            // these.
            push.counts.clear();
            push.values.clear();
        }
        let mut state = self.state.lock();
        if let Some(viewers) = push.viewers.filter(|_| is_active) {
            state.viewers.insert(group, viewers);
        }
        if let Some(sender) = state.readers.get(&group) {
            // A send error means that the last reader was dropped.
            let _ = sender.send(Arc::new(push));
        }
    }

    pub(crate) fn deactivated(&self, group: GroupId) {
        let mut state = self.state.lock();
        state.watched.remove(&group);
        state.viewers.remove(&group);
    }

    pub(crate) fn end_readers(&self, group: GroupId) {
        self.state.lock().readers.remove(&group);
    }

    /// Registers a new writer of a streamed message and stops the earlier one, because the two
    /// would keep replacing each other's text. The returned receiver resolves when another writer
    /// takes over, and fails when the client ends.
    pub(crate) fn take_over_stream(&self, group: GroupId, seq: u64) -> oneshot::Receiver<()> {
        let (sender, taken_over) = oneshot::channel();
        let mut state = self.state.lock();
        if state.has_ended {
            // Dropping the sender makes the receiver fail.
            return taken_over;
        }
        state.writers.retain(|_, writer| !writer.is_closed());
        if let Some(earlier) = state.writers.insert((group, seq), sender) {
            // A send error means that the earlier writer was just dropped.
            let _ = earlier.send(());
        }
        taken_over
    }

    /// Ends all readers and writers, because the client has ended.
    pub(crate) fn shut(&self) {
        let mut state = self.state.lock();
        state.has_ended = true;
        state.readers.clear();
        state.writers.clear();
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    #[test]
    fn writers_from_before_and_after_the_end_of_the_client_learn_of_it() {
        let rooms = Rooms::default();
        let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
        let before = rooms.take_over_stream(group, 1);
        rooms.shut();
        let after = rooms.take_over_stream(group, 2);
        for mut writer in [before, after] {
            assert_eq!(writer.try_recv(), Err(oneshot::error::TryRecvError::Closed));
        }
    }
}
