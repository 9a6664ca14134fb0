//! Watchers: the sessions that have a group active although their user is not a member.

use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_ports::media::Arrival;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::PersonValue;

use super::Fanout;
use crate::outbound::recipient::Recipient;

impl Fanout {
    /// The first seq that a session sees of a group that it watches; 0 until it is live. `None`: it
    /// is a member, or does not have the group active.
    pub(crate) fn watched_from(&self, recipient: &Recipient, group: &GroupId) -> Option<u64> {
        let stripe = self.stripe(group).lock();
        let subscriber = stripe.groups.get(group)?.active.get(&recipient.id)?;
        subscriber.is_watcher().then_some(subscriber.visible_from)
    }

    /// Keeps `arrival` for as long as the session's present activation of the group lasts.
    pub(crate) fn keep_arrival(&self, recipient: &Recipient, group: &GroupId, arrival: Arrival) {
        let mut stripe = self.stripe(group).lock();
        let state = stripe.groups.get_mut(group);
        if let Some(subscriber) = state.and_then(|state| state.active.get_mut(&recipient.id)) {
            subscriber.arrival = Some(arrival);
        }
    }

    /// Whether the session has the group active as a member.
    pub(crate) fn is_active_member(&self, recipient: &Recipient, group: &GroupId) -> bool {
        let stripe = self.stripe(group).lock();
        let state = stripe.groups.get(group);
        let subscriber = state.and_then(|state| state.active.get(&recipient.id));
        subscriber.is_some_and(|subscriber| !subscriber.is_watcher())
    }

    /// If the user's kind may not join groups, suspends the session in the groups that it watches,
    /// and requests a check of its access.
    pub(super) fn check_kind(&self, recipient: &Recipient, person: &PersonValue) {
        if kinds::may(
            self.cluster_port.placement().state(),
            person,
            UserRight::Join,
        ) {
            return;
        }
        let active = recipient.groups.lock().active.clone();
        for group in active {
            let stripe = &mut *self.stripe(&group).lock();
            let state = stripe.groups.get_mut(&group);
            let subscriber = state.and_then(|state| state.active.get_mut(&recipient.id));
            if subscriber.is_some_and(|one| one.is_watcher() && one.suspend()) {
                self.request_check(stripe, group);
            }
        }
    }
}
