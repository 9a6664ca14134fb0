//! Reads the faces (names and pictures) that batching windows wait for, and pushes changed faces to
//! the groups of their users.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_ports::FaceChange;
use folkmoot_wire::{GroupId, UserId, limits};
use futures_util::stream::{FuturesUnordered, StreamExt};
use smallvec::SmallVec;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::{Fanout, HashMap};
use crate::faces::faces_frame;
use crate::outbound::recipient::SessionId;
use crate::outbound::turns::Turn;

type Users = BTreeSet<UserId>;

impl Fanout {
    /// Reads the faces of senders. Runs as long as the edge.
    pub(crate) async fn read_faces(&self, mut wanted: mpsc::Receiver<(GroupId, UserId)>) {
        let mut reads = FuturesUnordered::new();
        loop {
            let has_room = reads.len() < limits::faces::READS;
            tokio::select! {
                biased;
                Some(()) = reads.next() => {}
                Some((group, user)) = wanted.recv(), if has_room => {
                    reads.push(self.read_face(group, user));
                }
                else => return,
            }
        }
    }

    async fn read_face(&self, group: GroupId, user: UserId) {
        self.faces.load(user).await;
        let stripe = &mut *self.stripe(&group).lock();
        if let Some(state) = stripe.groups.get_mut(&group) {
            let effects = state.face_read(group, user, Instant::now(), &self.options);
            self.apply_effects(stripe, group, effects);
        }
    }

    /// Queues a changed face for [`Fanout::push_changed_faces`]. A large group gets only the faces
    /// of recent senders, because hardly any client shows the other members. A group that no
    /// session here has active can count as small.
    pub(crate) fn face_changed(&self, change: &FaceChange) {
        let (Ok(user), Some(person)) = (UserId::from_slice(&change.user), &change.person) else {
            return;
        };
        self.faces.put(user, person);
        let is_sender = self.faces.was_shown(user);
        for group in &change.groups {
            let Ok(group) = GroupId::from_slice(group) else {
                continue;
            };
            let is_wanted = match self.stripe(&group).lock().groups.get(&group) {
                Some(_) if group.is_direct() => true,
                Some(state) => is_sender || state.is_small(),
                None => false,
            };
            if is_wanted {
                let mut changed = self.changed_faces.lock();
                let users = changed.entry(group).or_default();
                if users.len() < limits::PEOPLE {
                    users.insert(user);
                }
            }
        }
    }

    /// Pushes the changed faces. Runs once a second, so that renaming cannot flood a group. A
    /// session gets each changed face once, however many groups it shares with that user.
    pub(crate) fn push_changed_faces(&self) {
        let changed = std::mem::take(&mut *self.changed_faces.lock());
        let mut sent: HashMap<SessionId, SmallVec<&Users, 2>> = HashMap::default();
        for (group, users) in &changed {
            let shared = self.frame_without(users, &[]);
            let stripe = self.stripe(group).lock();
            let Some(state) = stripe.groups.get(group) else {
                continue;
            };
            let sessions = state.active.len();
            let live = state.active.values().filter(|one| one.is_live());
            let mut recipients: Vec<_> = live.map(|one| &one.recipient).collect();
            // Passive sessions show faces in their list of groups: the other user of a direct
            // group, and the sender of a group's last message. The sender's face is not worth a
            // push to many sessions.
            if group.is_direct() || state.passive.len() <= limits::SMALL_GROUP as usize {
                recipients.extend(state.passive.values().map(|one| &one.recipient));
            }
            recipients.retain(|one| one.faces && one.outbound.shows(group));
            for recipient in recipients {
                let earlier = sent.entry(recipient.id).or_default();
                let frame = match earlier.iter().all(|others| others.is_disjoint(users)) {
                    true => shared.clone(),
                    false => self.frame_without(users, earlier.as_slice()),
                };
                let Some(frame) = frame else {
                    continue;
                };
                let turn = Turn::among(sessions, &recipient.outbound);
                if recipient.outbound.push_optional(group, frame) {
                    earlier.push(users);
                }
                self.turns.send(turn);
            }
        }
    }

    /// The frame with the cached faces of those `users` who are in none of the `earlier` sets.
    /// `None` if there are no such faces.
    fn frame_without(&self, users: &Users, earlier: &[&Users]) -> Option<Bytes> {
        let is_new = |user: &UserId| !earlier.iter().any(|others| others.contains(user));
        let users = users.iter().copied().filter(is_new);
        faces_frame(users.filter_map(|user| self.faces.get(user)))
    }
}
