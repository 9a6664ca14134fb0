//! Reports the presence of this edge's users to their homes, and sends the answers to the
//! sessions that watch other users.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::presence::{Answer, PresenceUpdate, States};
use folkmoot_wire::{Fault, GroupId, NodeId, ShardId, UserId, limits};
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{sleep, timeout_at};

use crate::outbound::recipient::Recipient;
use crate::presence::{Changes, changed};
use crate::state::Core;

/// Interval between two checks for reports that have to be renewed.
const RENEWAL_CHECK: Duration = Duration::from_secs(1);

impl Core {
    /// Exchanges presence with the homes of users. Runs as long as the edge.
    pub(crate) async fn sync_presence(self: &Arc<Self>) {
        let mut reports = FuturesUnordered::new();
        loop {
            let check = self.cluster_port.next_beat(RENEWAL_CHECK);
            tokio::select! {
                biased;
                Some((shard, report, answer)) = reports.next() => {
                    self.report_answered(shard, &report, answer);
                }
                requested = timeout_at(check, self.presence.report_requested()) => {
                    if requested.is_ok() {
                        // Collects further changes for the same report.
                        sleep(limits::PRESENCE_FLUSH).await;
                    }
                    self.push_presence(self.presence.take_missed());
                    let due = self.presence.due(&self.cluster_port.placement());
                    reports.extend(due.into_iter().map(|(shard, report)| async move {
                        let answer = self.cluster_port.presence(shard, &report).await;
                        (shard, report, answer)
                    }));
                }
            }
        }
    }

    fn report_answered(
        &self,
        shard: ShardId,
        report: &PresenceUpdate,
        answer: Result<(NodeId, Answer), Fault>,
    ) {
        match answer {
            Ok((by, answer)) => {
                let placement = self.cluster_port.placement();
                let changes = self.presence.answered(by, report, &answer, &placement);
                self.push_presence(changes);
            }
            Err(fault) => {
                tracing::debug!(shard = shard.0, %fault, "presence report failed: retrying later");
                self.presence.failed(shard);
            }
        }
    }

    /// Tells all devices of a user that the user has read a group up to an entry with this
    /// running count, or that a setting has changed (`None`).
    pub(crate) fn own_state_changed(&self, user: UserId, group: GroupId, count: Option<u64>) {
        self.fanout.own_state_changed(&user, &group, count, None);
        self.presence.nudge(user, group, count);
    }

    /// Like [`Core::own_state_changed`], after a message from the session `sender` has moved the
    /// cursor.
    pub(crate) fn read_by_sending(&self, sender: &Recipient, group: GroupId, count: u64) {
        let (user, count) = (sender.user, Some(count));
        self.fanout
            .own_state_changed(&user, &group, count, Some(sender.id));
        self.presence.nudge(user, group, count);
    }

    /// Handles changes that the home of watched users has pushed.
    pub(crate) fn presence_pushed(&self, states: &States) {
        for nudge in &states.nudges {
            self.fanout
                .own_state_changed(&nudge.user, &nudge.group, nudge.count, None);
        }
        let placement = self.cluster_port.placement();
        self.push_presence(self.presence.pushed(states, &placement));
    }

    fn push_presence(&self, changes: Changes) {
        for ((session, group), users) in changes {
            let Some(recipient) = self.recipient(session) else {
                continue;
            };
            let is_own = group == recipient.user.self_group();
            if !is_own && !recipient.groups.lock().active.contains(&group) {
                self.presence.unwatch(session, group);
            } else if !recipient
                .outbound
                .push_optional(&group, changed(&group, users))
            {
                self.presence.missed(session, group);
            }
        }
    }
}
