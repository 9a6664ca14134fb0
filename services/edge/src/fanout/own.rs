//! Applies changes of a user's own data to the user's sessions.

use std::sync::atomic::Ordering;

use folkmoot_wire::proto::{
    GroupPush, OwnState, OwnStates, OwnValue, Row, ScheduledChanged, ThreadsChanged, row,
    server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId};

use super::Fanout;
use crate::frames::{keys_changed, push};

impl Fanout {
    /// Notifies each member whose row of followed threads or of scheduled messages is among `rows`.
    pub(super) fn update_own_in_group(&self, group: GroupId, rows: &[Row]) {
        for row in rows {
            if let Some(row::Value::Followed(_)) = &row.value
                && let Ok(RowKey::Followed(user)) = RowKey::from_slice(&row.key)
            {
                self.threads_changed(&user, &group);
            }
            if let Some(row::Value::Scheduled(_)) = &row.value
                && let Ok(RowKey::Scheduled(user)) = RowKey::from_slice(&row.key)
            {
                self.scheduled_changed(&user, &group);
            }
        }
    }

    /// Tells the sessions of a user to request their scheduled messages in a group again.
    fn scheduled_changed(&self, user: &UserId, group: &GroupId) {
        for recipient in self.sessions_of(user).iter().filter(|one| one.chat) {
            let changed = ScheduledChanged {
                group: group.to_bytes(),
            };
            let frame = push(server_frame::Body::ScheduledChanged(changed));
            recipient.outbound.push_optional(group, frame);
        }
    }

    /// Tells the sessions of a user to request their threads in a group again. A session whose
    /// queue is full gets a bump or a gap for the group, and requests them then.
    pub(super) fn threads_changed(&self, user: &UserId, group: &GroupId) {
        for recipient in self.sessions_of(user).iter().filter(|one| one.threads) {
            let changed = ThreadsChanged {
                group: group.to_bytes(),
            };
            let frame = push(server_frame::Body::ThreadsChanged(changed));
            recipient.outbound.push_optional(group, frame);
        }
    }

    /// Applies changes of the user's self group to their sessions: updates the name and settings,
    /// ends sessions that have lost access, and pushes changed devices and private data of groups.
    pub(super) fn update_own(&self, user: UserId, changes: &GroupPush) {
        let head = changes.head.clone().unwrap_or_default();
        for recipient in self.sessions_of(&user) {
            recipient
                .own_version
                .fetch_max(head.version, Ordering::Relaxed);
        }
        // Handle the person's row first, so that a disabled user learns the reason and not only
        // that the session has ended.
        for row in &changes.rows {
            if let Some(row::Value::Person(person)) = &row.value {
                self.faces.update(user, person);
                for recipient in self.sessions_of(&user) {
                    recipient.update(person, self.cluster_port.wall_ms());
                    self.check_kind(&recipient, person);
                }
            }
        }
        for row in &changes.rows {
            if let Some(row::Value::Sessions(sessions)) = &row.value {
                for recipient in self.sessions_of(&user) {
                    recipient.check_sessions(sessions);
                }
            }
            if let Some(row::Value::Devices(_)) = &row.value {
                let own = user.self_group();
                for recipient in self.sessions_of(&user) {
                    if recipient.outbound.shows_encrypted() {
                        recipient.outbound.push(own, &head, keys_changed(&own));
                    }
                }
            }
            let (Ok(RowKey::Own(group)), Some(row::Value::Own(value))) =
                (RowKey::from_slice(&row.key), &row.value)
            else {
                continue;
            };
            // Each frame has only one group, because drafts can be long.
            let frame = push(server_frame::Body::OwnChanged(OwnStates {
                groups: vec![own_state(0, group, value)],
                ..OwnStates::default()
            }));
            for recipient in self.sessions_of(&user).iter().filter(|one| one.chat) {
                let outbound = &recipient.outbound;
                outbound.push(user.self_group(), &head, frame.clone());
            }
        }
    }
}

/// The user's private data about a group, such as a draft, without the notices that have expired at
/// the time `now_ms`.
pub(crate) fn own_state(now_ms: u64, group: GroupId, value: &OwnValue) -> OwnState {
    let mut value = value.clone();
    value.notices.retain(|notice| notice.until_ms > now_ms);
    OwnState {
        group: group.to_bytes(),
        value: Some(value),
    }
}
