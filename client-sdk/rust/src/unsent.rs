//! What is waiting in the outbox: unsent messages, which views show, and unsent read marks, which
//! the list of conversations needs.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Content, Kind, Send};
use folkmoot_wire::{ClientMsgId, GroupId};
use prost::Message;
use tokio::sync::watch;

use crate::core::outbox::{LocalId, wrapped};
use crate::entry::Entry;
use crate::mutex::Mutex;

/// A message that is not in the log yet. The client sends it as soon as it can.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unsent {
    /// The message's number in this device's outbox.
    pub local: LocalId,
    /// The text. For a red packet, it is 🧧 and the greeting.
    pub text: String,
    /// The seq of the message that this one answers.
    pub reply_to: Option<u64>,
    /// The client message id. It is set once the message may have been sent.
    id: Option<ClientMsgId>,
    /// The seq, if the message was committed.
    seq: Option<u64>,
}

/// The unsent messages of all groups, which the engine and the views share.
#[derive(Debug, Default)]
pub(crate) struct Unsents {
    state: Mutex<State>,
    changes: watch::Sender<()>,
}

#[derive(Debug, Default)]
struct State {
    groups: BTreeMap<GroupId, BTreeMap<LocalId, Unsent>>,
    /// The number of views of each group.
    views: BTreeMap<GroupId, usize>,
    /// For each group, the seq of the read mark that is waiting in the outbox.
    marks: BTreeMap<GroupId, u64>,
}

impl State {
    fn get(&mut self, group: GroupId, local: LocalId) -> Option<&mut Unsent> {
        self.groups.get_mut(&group)?.get_mut(&local)
    }

    /// Removes the group's messages for which `is_done` returns true.
    fn remove(&mut self, group: GroupId, is_done: impl Fn(&Unsent) -> bool) {
        if let Some(unsents) = self.groups.get_mut(&group) {
            unsents.retain(|_, unsent| !is_done(unsent));
            if unsents.is_empty() {
                self.groups.remove(&group);
            }
        }
    }
}

impl Unsents {
    /// Adds a message that was queued in the outbox. Ignores edits, other changes, and a body that
    /// is already ciphertext. A message for an encrypted conversation is queued in plain text, so
    /// it is added.
    pub(crate) fn queued(&self, group: GroupId, local: LocalId, send: &Send) {
        let text = if let Some(Request::SendPacket(packet)) = wrapped(send) {
            format!("🧧 {}", packet.greeting).trim().to_owned()
        } else if matches!(send.kind(), Kind::Message | Kind::Action) && send.cipher == 0 {
            Content::decode(send.body.clone()).unwrap_or_default().text
        } else {
            return;
        };
        let unsent = Unsent {
            local,
            text,
            reply_to: Some(send.reply_to).filter(|seq| *seq > 0),
            id: None,
            seq: None,
        };
        let mut state = self.state.lock();
        state.groups.entry(group).or_default().insert(local, unsent);
        drop(state);
        self.changes.send_replace(());
    }

    /// Records the client message id that a queued message was assigned.
    pub(crate) fn assigned(&self, group: GroupId, local: LocalId, id: ClientMsgId) {
        if let Some(unsent) = self.state.lock().get(group, local) {
            unsent.id = Some(id);
        }
    }

    /// Records that a message was committed at `seq`, or refused if `seq` is `None`. While the
    /// group has a view, a committed message stays listed until the view has its entry, so that it
    /// never vanishes in between.
    pub(crate) fn settled(&self, group: GroupId, local: LocalId, seq: Option<u64>) {
        let mut state = self.state.lock();
        match (seq, state.views.contains_key(&group)) {
            (Some(seq), true) => {
                if let Some(unsent) = state.get(group, local) {
                    unsent.seq = Some(seq);
                }
            }
            _ => state.remove(group, |unsent| unsent.local == local),
        }
        drop(state);
        self.changes.send_replace(());
    }

    /// Returns the seq of the group's read mark that is waiting in the outbox.
    pub(crate) fn mark(&self, group: GroupId) -> Option<u64> {
        self.state.lock().marks.get(&group).copied()
    }

    pub(crate) fn set_mark(&self, group: GroupId, seq: Option<u64>) {
        match seq {
            Some(seq) => self.state.lock().marks.insert(group, seq),
            None => self.state.lock().marks.remove(&group),
        };
    }

    /// Begins a view of a group.
    pub(crate) fn view(self: &Arc<Self>, group: GroupId) -> UnsentView {
        *self.state.lock().views.entry(group).or_default() += 1;
        UnsentView {
            group,
            changes: self.changes.subscribe(),
            unsents: self.clone(),
        }
    }
}

/// The unsent messages of one group.
#[derive(Debug)]
pub(crate) struct UnsentView {
    group: GroupId,
    unsents: Arc<Unsents>,
    changes: watch::Receiver<()>,
}

impl UnsentView {
    /// The messages, in the order in which they are sent.
    pub(crate) fn list(&self) -> Vec<Unsent> {
        let state = self.unsents.state.lock();
        let unsents = state.groups.get(&self.group).into_iter();
        unsents.flat_map(BTreeMap::values).cloned().collect()
    }

    /// Removes the messages that the view now has in its log, which reaches up to `entry`.
    pub(crate) fn seen(&self, entry: &Entry) {
        let (seq, id) = (entry.seq(), entry.client_msg_id());
        self.unsents.state.lock().remove(self.group, |unsent| {
            unsent.seq.is_some_and(|at| at <= seq) || (id.is_some() && unsent.id == id)
        });
    }

    /// Waits until the messages of any group change.
    pub(crate) async fn changed(&mut self) {
        if self.changes.changed().await.is_err() {
            // The client has ended: nothing changes any more.
            std::future::pending().await
        }
    }
}

impl Drop for UnsentView {
    fn drop(&mut self) {
        let mut state = self.unsents.state.lock();
        if let Some(views) = state.views.get_mut(&self.group) {
            *views -= 1;
            if *views == 0 {
                state.views.remove(&self.group);
                state.remove(self.group, |unsent| unsent.seq.is_some());
            }
        }
    }
}
