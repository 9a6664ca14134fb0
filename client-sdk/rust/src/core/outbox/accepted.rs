//! Messages that the region of the edge keeps until their home has answered.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use folkmoot_wire::{ClientMsgId, GroupId};

use super::{Item, LocalId, Outbox};

/// Time to wait for the edge to report the result of an accepted message. After it, the client asks
/// by sending the message again.
const RESEND_AFTER: Duration = Duration::from_secs(30);

/// Accepted messages, by group and in the order in which they were queued.
#[derive(Debug, Default)]
pub(super) struct Accepted(BTreeMap<GroupId, AcceptedInGroup>);

/// The accepted messages of one group, and when to send them again if no result has arrived.
#[derive(Debug)]
struct AcceptedInGroup {
    items: VecDeque<Item>,
    ask_at: Duration,
}

impl Accepted {
    pub(super) fn put(&mut self, mut item: Item, now: Duration) {
        item.state = super::State::Accepted;
        item.failures = 0;
        let kept = self.0.entry(item.group).or_insert_with(|| AcceptedInGroup {
            items: VecDeque::new(),
            ask_at: now + RESEND_AFTER,
        });
        kept.items.push_back(item);
    }

    pub(super) fn has(&self, group: GroupId) -> bool {
        self.0.contains_key(&group)
    }

    pub(super) fn take(&mut self, group: GroupId, id: ClientMsgId) -> Option<Item> {
        let kept = self.0.get_mut(&group)?;
        let at = kept.items.iter().position(|item| item.id == Some(id))?;
        let item = kept.items.remove(at);
        if kept.items.is_empty() {
            self.0.remove(&group);
        }
        item
    }

    /// Removes and returns all accepted messages, by group.
    pub(super) fn all(&mut self) -> impl Iterator<Item = (GroupId, VecDeque<Item>)> + use<> {
        let all = std::mem::take(&mut self.0);
        all.into_iter().map(|(group, kept)| (group, kept.items))
    }

    pub(super) fn ask_at(&self) -> Option<Duration> {
        self.0.values().map(|kept| kept.ask_at).min()
    }

    pub(super) fn items(&self) -> impl Iterator<Item = &Item> {
        self.0.values().flat_map(|kept| &kept.items)
    }
}

impl Outbox {
    /// Marks a message as accepted, so that the next one can be sent. Returns
    /// its id, or `None` if it is not in flight.
    pub fn accepted(&mut self, local: LocalId, now: Duration) -> Option<ClientMsgId> {
        self.sending(local)?;
        let item = self.take_out(local)?;
        let (group, id) = (item.group, item.id);
        self.accepted.put(item, now);
        self.refresh(group);
        id
    }

    /// Removes an accepted message whose result was reported. Returns `None` if there is no such
    /// message, or if it is being resent: the response to that attempt then brings the result.
    pub fn settled(&mut self, group: GroupId, id: ClientMsgId) -> Option<Item> {
        let item = self.accepted.take(group, id)?;
        self.groups.remove(&item.local);
        if !self.accepted.has(group) {
            self.resume_after_outage(group);
            self.refresh(group);
        }
        Some(item)
    }

    /// Whether an accepted message of this encrypted conversation uses a key other than `key`.
    pub(crate) fn has_accepted_with_other_key(&self, group: GroupId, key: u64) -> bool {
        let mut items = self
            .accepted
            .0
            .get(&group)
            .into_iter()
            .flat_map(|kept| &kept.items);
        items.any(|item| ![0, key].contains(&item.send.key))
    }

    /// Sends the accepted messages of a group again, in their order.
    pub(crate) fn ask_again(&mut self, group: GroupId) {
        if let Some(kept) = self.accepted.0.get_mut(&group) {
            kept.ask_at = Duration::ZERO;
        }
    }

    /// Cancels the backoff of a group whose home is reachable again. After a long outage, the next
    /// retry could be far away.
    fn resume_after_outage(&mut self, group: GroupId) {
        let Some(lane) = self.lanes.get_mut(&group).filter(|lane| lane.for_home) else {
            return;
        };
        if let Some(until) = lane.held_until.take() {
            self.held.remove(&(until, group));
        }
    }

    /// Queues accepted messages again if their result has not been reported for a long time.
    pub(super) fn resend_accepted(&mut self, now: Duration) {
        let due = self.accepted.0.extract_if(.., |_, kept| kept.ask_at <= now);
        for (group, mut kept) in due.collect::<Vec<_>>() {
            let lane = self.lanes.entry(group).or_default();
            // Wait until no message of the group is in flight.
            if lane.sending == 0 {
                lane.put_back(kept.items);
            } else {
                kept.ask_at = now + RESEND_AFTER;
                self.accepted.0.insert(group, kept);
            }
            self.refresh(group);
        }
    }
}
