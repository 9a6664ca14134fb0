//! Removes the text of a recalled message from the devices that show it. No other device gets a
//! push for this, because a browser has to show a notification for every push.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use folkmoot_actions::kinds;
use folkmoot_wire::{Fault, GroupId, UserId};
use tokio::time::Instant;

use crate::notification::describe_recall;
use crate::notify::{QUIET_CHECK, next_failure};
use crate::phones::has_key;
use crate::sealed::Payload;
use crate::services::Sent;
use crate::unseen::{Failure, KEEP, PEOPLE};
use crate::{Push, quiet};

/// Delay before a recall is processed, so that a notification that is being sent is recorded first.
const SETTLE: Duration = Duration::from_secs(4);
/// How much longer than [`KEEP`] a text is remembered, so that a message with a one-day timer is
/// still covered when it expires.
const GRACE: Duration = Duration::from_hours(1);
/// Maximum number of remembered texts, and of queued recalls. Further texts stay on their devices.
const TEXTS: usize = 2 * PEOPLE;

/// Identifies a shown notification by the user, the device and the tag.
pub(crate) type NotificationKey = (UserId, u64, String);

/// A record that a device shows the text of a message.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Text {
    group: GroupId,
    seq: u64,
    sent_at: Instant,
    /// The time of the next attempt to remove the text from the device; `None` if none is
    /// scheduled.
    remove_at: Option<Instant>,
    failure: Option<Failure>,
}

/// The texts that devices have got within [`KEEP`], and that no later notification has replaced.
#[derive(Debug, Default)]
pub(crate) struct Texts {
    shown: BTreeMap<NotificationKey, Text>,
    recalls: VecDeque<(Instant, UserId, GroupId, Vec<u64>)>,
}

impl Texts {
    /// Notes that a push service has accepted this payload.
    pub fn sent(&mut self, user: UserId, device: u64, payload: &Payload, now: Instant) {
        let (tag, quotes) = match payload {
            Payload::Plain(plain) => (plain.tag(), plain.group.zip(plain.quotes)),
            // A notification for a call may expire before it replaces anything.
            Payload::Sealed {
                ring_ms: Some(_), ..
            } => return,
            Payload::Sealed { tag, quotes, .. } => (tag.as_str(), *quotes),
            Payload::Recall { tag, .. } => (tag.as_str(), None),
            Payload::Clear { .. } => return,
        };
        let place = (user, device, tag.to_owned());
        self.shown.remove(&place);
        if let Some((group, seq)) = quotes
            && self.shown.len() < TEXTS
        {
            let text = Text {
                group,
                seq,
                sent_at: now,
                remove_at: None,
                failure: None,
            };
            self.shown.insert(place, text);
        }
    }

    /// Queues a recall. After [`SETTLE`], the texts of these messages on the user's devices become
    /// due for removal.
    pub fn recalled(&mut self, user: UserId, group: GroupId, seqs: &[u64], now: Instant) {
        if self.recalls.len() < TEXTS {
            (self.recalls).push_back((now + SETTLE, user, group, seqs.to_vec()));
        }
    }

    /// Returns the texts to remove now. Each is returned only once, unless [`Texts::try_again`] is
    /// called for it.
    pub fn due(&mut self, now: Instant) -> Vec<(NotificationKey, Text)> {
        let settled = self.recalls.partition_point(|(at, ..)| *at <= now);
        for (_, user, group, seqs) in self.recalls.drain(..settled) {
            let later = self.shown.range_mut((user, 0, String::new())..);
            for (_, text) in later.take_while(|(place, _)| place.0 == user) {
                if text.group == group && seqs.contains(&text.seq) {
                    text.remove_at.get_or_insert(now);
                }
            }
        }
        let mut due = Vec::new();
        self.shown.retain(|place, text| {
            if text.remove_at.take_if(|at| *at <= now).is_some() {
                due.push((place.clone(), *text));
            }
            now < text.sent_at + KEEP + GRACE
        });
        due
    }

    /// Returns the stored record of `text`, unless a later notification has replaced it.
    fn still_shown(&mut self, place: &NotificationKey, text: &Text) -> Option<&mut Text> {
        let shown = self.shown.get_mut(place);
        shown.filter(|shown| (shown.group, shown.seq) == (text.group, text.seq))
    }

    fn try_again(&mut self, place: &NotificationKey, text: &Text, failure: Failure) {
        if let Some(shown) = self.still_shown(place, text) {
            (shown.remove_at, shown.failure) = (Some(failure.again), Some(failure));
        }
    }
}

impl Push {
    /// Makes one attempt to remove a text from a device, and schedules a retry if it fails.
    pub(crate) async fn remove_text(&self, place: NotificationKey, text: Text) {
        let sent = self.send_recall(&place, &text).await;
        let sent = sent.unwrap_or(Sent::Later(None));
        if let Some(failure) = next_failure(&sent, text.failure, Instant::now(), self.random()) {
            self.texts.lock().try_again(&place, &text, failure);
        }
    }

    async fn send_recall(&self, place: &NotificationKey, text: &Text) -> Result<Sent, Fault> {
        let (user, devices) = (place.0, self.devices(place.0).await?);
        let device = devices.iter().find(|device| device.device == place.1);
        let Some((device, sealer)) = device.and_then(|one| Some((one, self.sealer(one)?))) else {
            return Ok(Sent::Done);
        };
        let payload = if has_key(device) {
            if !self.services.pushes_silently(device) {
                // A device without silent pushes has shown only the placeholder, so there is no
                // text to remove.
                return Ok(Sent::Done);
            }
            let (unread, readers) = self.badges(user).await?;
            sealer.recall(text.group, readers.badge(device, &unread))
        } else {
            // Wait for the end of a quiet time, because some devices make a sound for every
            // notification.
            let time = kinds::person(&*self.cluster_port, user).await?.quiet_time;
            if let Some(left) = time.and_then(|time| quiet::remaining(&time, sealer.now_ms)) {
                return Ok(Sent::Later(Some(left.min(QUIET_CHECK))));
            }
            let notice = describe_recall(text.group, &sealer.wording);
            Some(Payload::Plain(notice))
        };
        let is_shown = self.texts.lock().still_shown(place, text).is_some();
        Ok(match payload.filter(|_| is_shown) {
            Some(payload) => self.send_to(user, device, &payload).await,
            None => Sent::Done,
        })
    }
}

#[cfg(test)]
mod tests;
