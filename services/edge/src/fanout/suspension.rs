//! Suspends sessions when the edge has missed entries of their groups, and resumes them after
//! `reauthorization` has checked their access.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use folkmoot_wire::{Code, GroupId, UserId};

use super::group::GroupState;
use super::subscriber::GroupInfo;
use super::{Fanout, Stripe};
use crate::outbound::recipient::Recipient;

impl Fanout {
    pub(super) fn request_check(&self, stripe: &mut Stripe, group: GroupId) {
        stripe.to_check.insert(group);
        self.check_requested.notify_one();
    }

    /// Waits until a session needs a check.
    pub(crate) async fn check_requested(&self) {
        self.check_requested.notified().await;
    }

    /// Called when the node has replaced its replica of the groups that `is_of` selects. Everything
    /// that the edge knows of them may be outdated, so their sessions are suspended and checked.
    pub(crate) fn replaced(&self, is_of: &dyn Fn(&GroupId) -> bool) {
        for stripe in &self.stripes {
            let stripe = &mut *stripe.lock();
            let groups = stripe.groups.keys().filter(|group| is_of(group));
            for group in sorted(groups) {
                let Some(state) = stripe.groups.get_mut(&group) else {
                    continue;
                };
                if !state.passive.is_empty() {
                    stripe.to_bump.insert(group);
                }
                if state.suspend() {
                    self.request_check(stripe, group);
                }
            }
        }
        let users = self.users.lock();
        let listed = users.keys().filter(|user| is_of(&user.self_group()));
        for user in sorted(listed) {
            for recipient in users.get(&user).into_iter().flat_map(BTreeMap::values) {
                let version = recipient.own_version.load(Ordering::Relaxed);
                let mut replaced = self.replaced_own.lock();
                replaced
                    .entry(recipient.id)
                    .or_insert((Arc::clone(recipient), version));
                self.check_requested.notify_one();
            }
        }
    }

    /// Suspends the live sessions of the groups that `is_of` selects. Unlike [`Fanout::replaced`],
    /// this causes no work for the other sessions, and lets running checks finish.
    pub(crate) fn suspend_live(&self, is_of: &dyn Fn(&GroupId) -> bool) {
        for stripe in &self.stripes {
            let stripe = &mut *stripe.lock();
            for group in sorted(stripe.groups.keys().filter(|group| is_of(group))) {
                let state = stripe.groups.get_mut(&group);
                if state.is_some_and(GroupState::suspend_live) {
                    self.request_check(stripe, group);
                }
            }
        }
    }

    /// The connected users whose self groups `is_of` selects.
    pub(crate) fn users_of(&self, is_of: &dyn Fn(&GroupId) -> bool) -> Vec<UserId> {
        let users = self.users.lock();
        sorted(users.keys().filter(|user| is_of(&user.self_group())))
    }

    /// Ends all sessions of a user.
    pub(crate) fn end_sessions(&self, user: UserId, code: Code) {
        let sessions = self.users.lock().get(&user).cloned();
        for recipient in sessions.unwrap_or_default().values() {
            recipient.outbound.end(code);
        }
    }

    /// Takes the sessions that were open when the node replaced its replica of their user's self
    /// group. Each comes with the version of that group that it had then. The caller closes those
    /// that have missed a change.
    pub(crate) fn take_replaced_own(&self) -> Vec<(Arc<Recipient>, u64)> {
        let replaced = std::mem::take(&mut *self.replaced_own.lock());
        replaced.into_values().collect()
    }

    /// The suspended sessions whose access has to be checked, by group. The caller reports
    /// the result for each with [`Fanout::resume`] or [`Fanout::revoke`], or calls
    /// [`Fanout::check_later`] for the group.
    pub(crate) fn begin_checks(&self) -> Vec<(GroupId, Vec<Arc<Recipient>>)> {
        let mut all = Vec::new();
        for stripe in &self.stripes {
            let stripe = &mut *stripe.lock();
            for group in std::mem::take(&mut stripe.to_check) {
                let Some(state) = stripe.groups.get_mut(&group) else {
                    continue;
                };
                let suspended = state.active.values_mut().filter_map(|subscriber| {
                    let suspended = subscriber.begin_check();
                    suspended.then(|| Arc::clone(&subscriber.recipient))
                });
                all.push((group, suspended.collect()));
            }
        }
        all
    }

    /// Resumes a suspended session, after a check has found that its user still has access.
    pub(crate) fn resume(&self, recipient: &Recipient, group: GroupId, info: &GroupInfo) {
        let stripe = &mut *self.stripe(&group).lock();
        let Some(state) = stripe.groups.get_mut(&group) else {
            return;
        };
        state.update(info);
        let known = state.head.as_ref().unwrap_or(&info.head);
        if let Some(subscriber) = state.active.get_mut(&recipient.id) {
            let was_hidden = subscriber.is_hidden;
            subscriber.resume(group, info, known);
            if was_hidden && !subscriber.is_hidden {
                self.viewers_changed(group);
            }
            if subscriber.is_suspended() {
                // Do not wake the checking task, so that the next check runs later: the local
                // replica may not yet contain what was published.
                stripe.to_check.insert(group);
            }
        }
    }

    /// Deactivates the group in a suspended session, after a check has found that its user has lost
    /// access.
    pub(crate) fn revoke(&self, recipient: &Recipient, group: GroupId, code: Code) {
        let is_current = {
            let stripe = self.stripe(&group).lock();
            let state = stripe.groups.get(&group);
            let subscriber = state.and_then(|state| state.active.get(&recipient.id));
            subscriber.is_some_and(|subscriber| subscriber.is_checking())
        };
        if is_current {
            self.leave(recipient, &group);
            recipient.outbound.lose(group, code);
        }
    }

    /// Schedules another check of a group's suspended sessions, because their access could not be
    /// checked.
    pub(crate) fn check_later(&self, group: GroupId) {
        let mut stripe = self.stripe(&group).lock();
        let suspended = |state: &GroupState| state.active.values().any(|s| s.is_suspended());
        if stripe.groups.get(&group).is_some_and(suspended) {
            stripe.to_check.insert(group);
        }
    }
}

/// Sorts the keys of a hash map, so that simulated runs are reproducible.
fn sorted<'a, K: Ord + Copy + 'a>(keys: impl Iterator<Item = &'a K>) -> Vec<K> {
    let mut keys: Vec<K> = keys.copied().collect();
    keys.sort_unstable();
    keys
}
