//! Notifies the devices that have registered an encryption key. They get one notification for each
//! conversation, and a silent push when the user has read the messages elsewhere.

use std::collections::BTreeMap;

use folkmoot_wire::proto::PushDevice;
use folkmoot_wire::{Fault, GroupId, UserId};
use futures_util::future::join_all;
use tokio::time::Instant;

use crate::Push;
use crate::badge::Unread;
use crate::encrypted::Readers;
use crate::sealed::{Payload, Sealer};
use crate::services::Sent;
use crate::shown::Checked;
use crate::unseen::Conversation;

/// Maximum number of separate notifications that a phone gets at once. With more conversations, it
/// gets one summary.
const SEPARATE: usize = 5;

/// Whether the device has registered a key.
pub(crate) fn has_key(device: &PushDevice) -> bool {
    let target = device.target.as_ref();
    target.is_some_and(|target| !target.key.is_empty())
}

/// Builds the notifications that a phone lacks, the oldest first. Each comes with the arrival time
/// of its conversation, or of the oldest one for a summary. For `missed`, see
/// [`crate::unseen::Failure::missed`].
fn missing_payloads(
    sealer: &Sealer,
    unseen: &BTreeMap<GroupId, Conversation>,
    missed: Option<Instant>,
    badge: Option<u64>,
) -> Vec<(Option<Instant>, Payload)> {
    let all = unseen.iter();
    let mut due: Vec<_> = all
        .filter(|(_, conversation)| conversation.is_due(missed))
        .collect();
    due.sort_by_key(|(_, conversation)| conversation.at);
    if due.len() > SEPARATE {
        let summary = sealer.summary(unseen, badge);
        return Vec::from_iter(summary.map(|summary| (due[0].1.at, summary)));
    }
    let notification = |(group, conversation): (&GroupId, &Conversation)| {
        let payload = sealer.conversation(*group, conversation, badge)?;
        Some((conversation.at, payload))
    };
    due.into_iter().filter_map(notification).collect()
}

impl Push {
    /// Sends the notifications that a phone lacks, and stops at the first that fails. Also returns
    /// the arrival time of the oldest conversation that the phone then still lacks.
    pub(crate) async fn notify_phone(
        &self,
        user: UserId,
        device: &PushDevice,
        unseen: &BTreeMap<GroupId, Conversation>,
        (missed, badges): (Option<Instant>, Option<&(Unread, Readers)>),
    ) -> (Sent, Option<Instant>) {
        let Some(sealer) = self.sealer(device) else {
            return (Sent::Done, None);
        };
        let badge = badges.map(|(unread, readers)| readers.badge(device, unread));
        let total = badges.map(|(unread, _)| unread.badge);
        for (at, payload) in missing_payloads(&sealer, unseen, missed, badge) {
            let sent = self.send_to(user, device, &payload).await;
            if matches!(sent, Sent::Ended | Sent::Later(_)) {
                return (sent, at);
            }
            let due = unseen.iter();
            let due = due.filter(|(_, conversation)| conversation.is_due(missed));
            let seqs = due.map(|(group, conversation)| (*group, conversation.newest()));
            let mut shown = self.shown.lock();
            shown.notified(user, seqs, total, Instant::now());
        }
        (Sent::Done, None)
    }

    /// Sends a silent push to a user's phones if they still show notifications that the user has
    /// read.
    pub(crate) async fn clear_phones(&self, user: UserId) {
        let started = Instant::now();
        let checked = self.try_to_clear(user, started).await;
        let checked = checked.unwrap_or_else(|fault| {
            tracing::debug!(%fault, "cannot check what a user has read: trying again later");
            Checked::Failed(None)
        });
        let mut shown = self.shown.lock();
        shown.checked(&user, checked, started, Instant::now());
    }

    async fn try_to_clear(&self, user: UserId, started: Instant) -> Result<Checked, Fault> {
        let mut phones = self.devices(user).await?;
        phones.retain(|phone| has_key(phone) && self.services.pushes_silently(phone));
        if phones.is_empty() {
            return Ok(Checked::NoPhones);
        }
        let (unread, readers) = self.badges(user).await?;
        let Some(clearing) = self.shown.lock().clearing(&user, &unread, started) else {
            return Ok(Checked::Unchanged);
        };
        let sent = join_all(phones.iter().map(async |phone| {
            let sealer = self.sealer(phone)?;
            let badge = readers.badge(phone, &unread);
            let payload = sealer.clear(&clearing.read, clearing.is_all_read, badge)?;
            match self.send_to(user, phone, &payload).await {
                Sent::Later(wait) => Some(wait),
                Sent::Done | Sent::Refused(_) | Sent::Ended => None,
            }
        }));
        Ok(match sent.await.into_iter().flatten().max() {
            Some(wait) => Checked::Failed(wait),
            None => Checked::Cleared(clearing),
        })
    }

    pub(crate) fn sealer<'a>(&self, device: &'a PushDevice) -> Option<Sealer<'a>> {
        let target = device.target.as_ref()?;
        Some(Sealer {
            target,
            wording: self.wording(target),
            now_ms: self.cluster_port.wall_ms(),
        })
    }
}

#[cfg(test)]
mod tests;
