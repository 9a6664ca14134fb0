//! Tells clients about new entries in their passive groups, those that they do not have open. Such
//! a notice is a *bump*. It is sent once a second, and at once when an entry mentions the user. The
//! *running count* of an entry is the number of messages in its group up to that entry.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::{Head, Mentions, Row, Tombstone, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits};
use smallvec::SmallVec;
use tokio::time::Instant;

use super::group::{GroupState, Passive};
use super::head_subscription::HeadSubscription;
use super::subscriber::Subscriber;
use super::{Fanout, Lookups};
use crate::outbound::recipient::{Recipient, SessionId};
use crate::outbound::turns::Turn;
use folkmoot_ports::ReadState;

/// How long sessions wait for the entries of a new head before the edge checks their access
/// and tells them to fetch.
const ENTRIES_WAIT: Duration = Duration::from_secs(2);

impl Fanout {
    /// Makes a group of the user passive in this session. Pass the group's `head` and
    /// `cursor_count`, the running count up to which the user has read, if they are known.
    pub(crate) fn add_passive(
        &self,
        recipient: &Arc<Recipient>,
        group: GroupId,
        head: Option<&Head>,
        cursor_count: Option<u64>,
    ) {
        let stripe = &mut *self.stripe(&group).lock();
        {
            let mut groups = recipient.groups.lock();
            if groups.ended || groups.passive.len() >= limits::PASSIVE_GROUPS_MAX {
                return;
            }
            groups.passive.insert(group);
        }
        let state = stripe.groups.entry(group).or_default();
        let active = state.active.get(&recipient.id);
        if active.is_none_or(Subscriber::is_watcher) {
            let passive = Passive::new(Arc::clone(recipient), cursor_count);
            state.passive.insert(recipient.id, passive);
        }
        if recipient.bumps && state.head_subscription.is_none() {
            // Subscribing delivers the head again, which may have changed since the caller read it.
            state.head_subscription = Some(HeadSubscription::new(&self.cluster_port, group));
        }
        if let Some(head) = head {
            state.update_head(head);
        }
        let known = state.head.as_ref().map_or(0, |known| known.seq);
        if head.is_none_or(|head| head.seq < known) {
            stripe.to_bump.insert(group);
        }
        if state.is_idle() {
            stripe.groups.remove(&group);
        }
    }

    /// Unregisters a passive group, and tells the client that it has lost access, unless it still
    /// reads the group as a watcher.
    pub(crate) fn remove_passive(&self, recipient: &Recipient, group: &GroupId) {
        recipient.groups.lock().passive.remove(group);
        let stripe = &mut *self.stripe(group).lock();
        if let Some(state) = stripe.groups.get_mut(group) {
            // A watcher keeps its access.
            let active = state.active.get(&recipient.id);
            let is_watcher = active.is_some_and(Subscriber::is_watcher);
            if state.passive.remove(&recipient.id).is_some() && !is_watcher {
                recipient.outbound.lose(*group, Code::NotFound);
            }
            if state.is_idle() {
                stripe.groups.remove(group);
            }
        }
    }

    /// The sessions of a user on this node.
    pub(super) fn sessions_of(&self, user: &UserId) -> SmallVec<Arc<Recipient>, 4> {
        let users = self.users.lock();
        let sessions = users.get(user).into_iter();
        sessions.flat_map(|s| s.values().cloned()).collect()
    }

    /// Adds and removes passive groups in the user's sessions as the user's list of groups changes.
    pub(super) fn update_list(&self, user: UserId, rows: &[Row], deleted: &[Tombstone]) {
        for row in deleted {
            if let Ok(RowKey::Listed(group)) = RowKey::from_slice(&row.key) {
                for recipient in self.sessions_of(&user) {
                    self.remove_passive(&recipient, &group);
                }
            }
        }
        for row in rows {
            let (Ok(RowKey::Listed(group)), Some(row::Value::Listed(value))) =
                (RowKey::from_slice(&row.key), &row.value)
            else {
                continue;
            };
            for recipient in self.sessions_of(&user) {
                if value.listed {
                    self.add_passive(&recipient, group, None, None);
                } else {
                    self.remove_passive(&recipient, &group);
                }
            }
        }
    }

    /// Records that the user has read up to an entry with this running count.
    pub(crate) fn cursor_moved(&self, user: &UserId, group: &GroupId, count: u64) {
        for recipient in self.sessions_of(user) {
            let stripe = &mut *self.stripe(group).lock();
            if let Some(state) = stripe.groups.get_mut(group)
                && let Some(passive) = state.passive.get_mut(&recipient.id)
            {
                passive.cursor_count = passive.cursor_count.max(Some(count));
            }
        }
    }

    /// Tells the user's sessions that have the group passive that the user has read up to the entry
    /// with the running `count`. A `count` of `None` means that the user has changed a setting or
    /// marked a thread.
    ///
    /// `sender` is the session whose message has moved the cursor. Its client knows that already,
    /// so the next regular bump is early enough for it.
    pub(crate) fn own_state_changed(
        &self,
        user: &UserId,
        group: &GroupId,
        count: Option<u64>,
        sender: Option<SessionId>,
    ) {
        if count.is_none() {
            self.threads_changed(user, group);
        }
        for recipient in self.sessions_of(user) {
            let stripe = &mut *self.stripe(group).lock();
            let Some(GroupState {
                passive,
                head: Some(head),
                ..
            }) = stripe.groups.get_mut(group)
            else {
                continue;
            };
            let Some(passive) = passive.get_mut(&recipient.id) else {
                continue;
            };
            // A bump follows if the head with the message has yet to arrive, or its bump has yet to
            // be sent.
            let bump_follows = Some(head.count) < count || stripe.to_bump.contains(group);
            if sender == Some(recipient.id) && bump_follows {
                passive.has_sent(count);
            } else if passive.own_state_changed(*group, head, count) {
                recipient.outbound.wake();
            }
        }
    }

    /// The running count up to which the user has read a group, as far as this edge knows.
    pub(crate) fn cursor_count(&self, recipient: &Recipient, group: &GroupId) -> Option<u64> {
        let stripe = self.stripe(group).lock();
        let passive = &stripe.groups.get(group)?.passive;
        passive.get(&recipient.id)?.cursor_count
    }

    /// Whether any session of the user has the group passive.
    pub(crate) fn is_passive(&self, user: &UserId, group: &GroupId) -> bool {
        self.sessions_of(user).iter().any(|recipient| {
            let stripe = self.stripe(group).lock();
            let state = stripe.groups.get(group);
            state.is_some_and(|state| state.passive.contains_key(&recipient.id))
        })
    }

    /// Runs once a second. Sends the bumps and the delayed rows, and suspends sessions whose
    /// entries do not arrive. Returns the heads and cursors that must be looked up for the
    /// remaining bumps.
    pub(crate) fn notify(&self, now: Instant) -> Lookups {
        let mut lookups = Lookups::default();
        let mut bumped = BTreeMap::<SessionId, Arc<Recipient>>::new();
        for stripe in &self.stripes {
            let stripe = &mut *stripe.lock();
            for group in std::mem::take(&mut stripe.to_bump) {
                let Some(state) = stripe.groups.get_mut(&group) else {
                    continue;
                };
                let head = state.head.as_ref();
                if head.is_none() {
                    lookups.heads.insert(group);
                }
                for passive in state.passive.values_mut().filter(|p| p.recipient.bumps) {
                    if passive.cursor_count.is_none() {
                        let user = passive.recipient.user;
                        lookups.cursors.entry(user).or_default().insert(group);
                    } else if head.is_some_and(|head| passive.bump(group, head)) {
                        bumped.insert(passive.recipient.id, Arc::clone(&passive.recipient));
                    }
                }
            }
            for group in std::mem::take(&mut stripe.delayed) {
                if let Some(state) = stripe.groups.get_mut(&group) {
                    let effects = state.push_delayed(group, now, &self.options);
                    if state.has_delayed() {
                        stripe.delayed.insert(group);
                    }
                    self.apply_effects(stripe, group, effects);
                }
            }
            let late = |since: &Instant| now >= *since + ENTRIES_WAIT;
            while let Some((group, _)) = stripe.behind.iter().find(|(_, since)| late(since)) {
                let group = *group;
                stripe.behind.remove(&group);
                let state = stripe.groups.get_mut(&group);
                if state.is_some_and(|state| state.stop_waiting()) {
                    self.request_check(stripe, group);
                }
            }
        }
        // Wake the writers only now, so that each client gets all its bumps in one write.
        for recipient in bumped.values() {
            let turn = Turn::among(bumped.len(), &recipient.outbound);
            recipient.outbound.wake();
            self.turns.send(turn);
        }
        lookups
    }

    /// Stores a head from [`Lookups::heads`].
    pub(crate) fn head_found(&self, group: GroupId, head: &Head) {
        let stripe = &mut *self.stripe(&group).lock();
        if let Some(state) = stripe.groups.get_mut(&group) {
            state.update_head(head);
            stripe.to_bump.insert(group);
        }
    }

    /// Stores cursors from [`Lookups::cursors`].
    pub(crate) fn cursors_found(
        &self,
        user: &UserId,
        groups: &[GroupId],
        standings: Vec<Option<ReadState>>,
    ) {
        for (group, standing) in groups.iter().zip(standings) {
            let Some(ReadState {
                head: Some(head),
                cursor,
                ..
            }) = standing
            else {
                // The next entry of the group causes another look-up.
                continue;
            };
            self.cursor_moved(user, group, cursor.map_or(0, |cursor| cursor.count));
            self.head_found(*group, &head);
        }
    }

    /// Notifies the mentioned users who have the group passive.
    pub(super) fn mention(&self, group: GroupId, mentions: &Mentions) {
        let named = mentions.named.iter();
        let named = named.filter_map(|user| UserId::from_slice(user).ok());
        let sessions = named.flat_map(|user| self.sessions_of(&user));
        let sessions: Vec<SessionId> = sessions.map(|recipient| recipient.id).collect();
        let stripe = &mut *self.stripe(&group).lock();
        let Some(GroupState {
            passive,
            head: Some(head),
            ..
        }) = stripe.groups.get_mut(&group)
        else {
            return;
        };
        if mentions.to_all.is_empty() {
            for session in sessions {
                if let Some(passive) = passive.get_mut(&session) {
                    passive.mention(group, head);
                }
            }
        } else {
            let mentioned = |passive: &&mut Passive| mentions.include(&passive.recipient.user);
            let sessions = passive.len();
            for passive in passive.values_mut().filter(mentioned) {
                let turn = Turn::among(sessions, &passive.recipient.outbound);
                passive.mention(group, head);
                self.turns.send(turn);
            }
        }
    }
}
