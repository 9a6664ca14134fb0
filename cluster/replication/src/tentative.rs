//! Tracks messages that members sent while the home of their group was
//! unreachable. These messages are durable in the region, but they are not in
//! any log yet.
//!
//! A node *keeps* the messages of its own clients, and messages that a
//! neighbour asked it to keep. It only *shows* other messages that it learned
//! of. All messages are ordered by their id, which starts with the HLC of the
//! edge that accepted the message. If several edges accepted the same message,
//! the lowest id counts. An edge assigns rising ids to the messages of a
//! device, and a device that changes to another edge first sends all waiting
//! messages again, in order. The lowest ids therefore rise too, however much
//! the clocks of the edges differ.
//!
//! The messages of one device must stay in order. Any node with a message may
//! have to hand it over to the home, so it must also have all earlier messages
//! of the group ([`Tentatives::owed`]). A kept message stays until the home has
//! answered it. A message that is only shown expires when no neighbour reports
//! it any longer.

mod message;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::{DeviceId, GroupId, MessageId, NodeId, UserId};
use prost::Message;

pub use message::{Attempt, PendingMembership, Tentative, may_be};

/// The limits for what a node keeps and shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Maximum number of messages.
    pub messages: usize,
    /// Maximum number of messages of one sender, so that one user cannot use all the space.
    pub of_sender: usize,
    /// Maximum total size of the messages' append commands, in bytes.
    pub bytes: usize,
    /// A message that is only shown expires after this time without a report.
    pub silence: Duration,
}

/// The limits for one handover to another node. A single message always fits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page {
    /// Maximum number of messages.
    pub messages: usize,
    /// Maximum total size of the messages' append commands, in bytes.
    pub bytes: usize,
}

/// The queue of tentative messages is full. The sender gets the answer `unavailable`, as it would
/// without support for tentative messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the queue for messages to unreachable groups is full")]
pub struct Full;

/// The result of adding a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Told {
    /// The message was unknown.
    New,
    /// The message was only shown before, and must be kept now.
    Kept,
    /// The message was already kept, and now has a lower id.
    Renamed {
        /// The previous id.
        from: MessageId,
    },
    /// The message was known.
    Known,
}

#[derive(Debug, Clone)]
struct Tracked {
    tentative: Tentative,
    /// When another node last reported the message, or `None` if this node keeps it.
    reported_at: Option<Duration>,
    /// The last node that confirmed that it keeps the message too.
    also_kept_by: Option<NodeId>,
    bytes: usize,
}

/// All tentative messages that a node knows.
#[derive(Debug)]
pub struct Tentatives {
    bounds: Bounds,
    groups: BTreeMap<GroupId, BTreeMap<MessageId, Tracked>>,
    attempts: BTreeMap<(GroupId, Attempt), MessageId>,
    /// The number of messages of each sender.
    senders: BTreeMap<UserId, usize>,
    bytes: usize,
}

impl Tentatives {
    /// Starts without messages.
    #[must_use]
    pub fn new(bounds: Bounds) -> Self {
        Self {
            bounds,
            groups: BTreeMap::new(),
            attempts: BTreeMap::new(),
            senders: BTreeMap::new(),
            bytes: 0,
        }
    }

    /// Adds a message, or updates a known one. With `keep`, this node keeps the message until the
    /// home has answered it; otherwise it only shows it.
    ///
    /// # Errors
    /// When there is no space left.
    pub fn take(&mut self, tentative: Tentative, keep: bool, now: Duration) -> Result<Told, Full> {
        let at = (tentative.group, tentative.attempt());
        if let Some(id) = self.attempts.get(&at).copied() {
            return Ok(self.update_known(&tentative, id, keep, now));
        }
        let group = self.groups.get(&tentative.group);
        if group.is_some_and(|messages| messages.contains_key(&tentative.id)) {
            // Ids are unique, so this is the same message.
            return Ok(Told::Known);
        }
        let bytes = tentative.append.encoded_len();
        let of_sender = self.senders.get(&at.1.user).copied().unwrap_or_default();
        let full = self.attempts.len() >= self.bounds.messages
            || self.bytes + bytes > self.bounds.bytes
            || of_sender >= self.bounds.of_sender;
        if full {
            return Err(Full);
        }
        self.bytes += bytes;
        self.senders.insert(at.1.user, of_sender + 1);
        self.attempts.insert(at, tentative.id);
        let tracked = Tracked {
            reported_at: (!keep).then_some(now),
            also_kept_by: None,
            bytes,
            tentative,
        };
        let group = self.groups.entry(at.0).or_default();
        group.insert(tracked.tentative.id, tracked);
        Ok(Told::New)
    }

    /// Handles `said`, a repetition of the message that is known as `id`. The message may take the
    /// id of `said` if that is lower, and may change from only shown to kept.
    fn update_known(&mut self, said: &Tentative, id: MessageId, keep: bool, now: Duration) -> Told {
        let messages = self.groups.get_mut(&said.group);
        let Some((messages, mut tracked)) = messages.and_then(|messages| {
            let tracked = messages.remove(&id)?;
            Some((messages, tracked))
        }) else {
            return Told::Known;
        };
        let kept = tracked.reported_at.is_none();
        // A kept message takes a lower id only from a request to keep it, because a node stores
        // only what it was asked to keep.
        let renamed = said.id < id && (keep || !kept) && !messages.contains_key(&said.id);
        if renamed {
            tracked.tentative.id = said.id;
            tracked.tentative.append.id.clone_from(&said.append.id);
            // The other node knows the message by its old id.
            tracked.also_kept_by = None;
            self.attempts.insert((said.group, said.attempt()), said.id);
        }
        tracked.reported_at = (!kept && !keep).then_some(now);
        messages.insert(tracked.tentative.id, tracked);
        match (kept, keep) {
            (false, true) => Told::Kept,
            (true, _) if renamed => Told::Renamed { from: id },
            _ => Told::Known,
        }
    }

    /// The message of an attempt, if it is known.
    #[must_use]
    pub fn get(&self, group: GroupId, attempt: Attempt) -> Option<&Tentative> {
        let id = self.attempts.get(&(group, attempt))?;
        let tracked = self.groups.get(&group)?.get(id)?;
        Some(&tracked.tentative)
    }

    /// The membership that results from the pending joins and leaves of the device that made
    /// `attempt`. Those of other devices do not count, because the home may receive them later.
    #[must_use]
    pub fn pending_membership(
        &self,
        group: &GroupId,
        attempt: &Attempt,
    ) -> Option<PendingMembership> {
        let theirs = |tentative: &&Tentative| {
            let of = tentative.attempt();
            (of.user, of.device) == (attempt.user, attempt.device)
        };
        let all = self.of(group).filter(theirs);
        all.filter_map(Tentative::pending_membership).last()
    }

    /// Like [`Self::pending_membership`], but for every device with pending joins or leaves in the
    /// group.
    #[must_use]
    pub fn pending_memberships(
        &self,
        group: &GroupId,
    ) -> BTreeMap<(UserId, DeviceId), PendingMembership> {
        let pending = |tentative: &Tentative| {
            let Attempt { user, device, .. } = tentative.attempt();
            Some(((user, device), tentative.pending_membership()?))
        };
        // The last change of a device wins.
        self.of(group).filter_map(pending).collect()
    }

    /// The time of the user's last waiting message in the group, from any
    /// device.
    #[must_use]
    pub fn spoke(&self, group: &GroupId, user: &UserId) -> Option<Hlc> {
        let theirs = |tentative: &&Tentative| tentative.attempt().user == *user;
        let all = self.of(group).filter(theirs);
        all.filter(|t| t.speaks()).map(|t| t.id.hlc).last()
    }

    /// Removes and returns a message that the home has answered. `None` if it is unknown.
    pub fn settle(&mut self, group: GroupId, attempt: Attempt) -> Option<Tentative> {
        let id = self.attempts.remove(&(group, attempt))?;
        let messages = self.groups.get_mut(&group)?;
        let tracked = messages.remove(&id)?;
        if messages.is_empty() {
            self.groups.remove(&group);
        }
        self.bytes -= tracked.bytes;
        if let Entry::Occupied(mut count) = self.senders.entry(attempt.user) {
            *count.get_mut() -= 1;
            if *count.get() == 0 {
                count.remove();
            }
        }
        Some(tracked.tentative)
    }

    /// Removes and returns the messages that are only shown and were not reported within
    /// [`Bounds::silence`].
    pub fn expire(&mut self, now: Duration) -> Vec<Tentative> {
        let silence = self.bounds.silence;
        let old = |tracked: &&Tracked| {
            tracked
                .reported_at
                .is_some_and(|told| told + silence <= now)
        };
        let gone: Vec<(GroupId, Attempt)> = self
            .groups
            .values()
            .flat_map(BTreeMap::values)
            .filter(old)
            .map(|tracked| (tracked.tentative.group, tracked.tentative.attempt()))
            .collect();
        gone.into_iter()
            .filter_map(|(group, attempt)| self.settle(group, attempt))
            .collect()
    }

    /// The messages of a group, in order.
    pub fn of(&self, group: &GroupId) -> impl Iterator<Item = &Tentative> {
        self.groups
            .get(group)
            .into_iter()
            .flat_map(BTreeMap::values)
            .map(|tracked| &tracked.tentative)
    }

    /// The kept messages of all groups that `wanted` selects, ordered by id, at
    /// most one `page`. These are handed over next.
    #[must_use]
    pub fn kept(&self, wanted: impl Fn(&GroupId) -> bool, page: Page) -> Vec<Tentative> {
        let groups = self.groups.iter().filter(|(group, _)| wanted(group));
        oldest_kept(groups.flat_map(|(_, messages)| messages.values()), page)
    }

    /// The messages that `node` must receive before any newer message of the
    /// group: all kept messages up to `last` that it has not confirmed, in
    /// order, at most one `page`.
    #[must_use]
    pub fn owed(
        &self,
        group: &GroupId,
        node: NodeId,
        last: MessageId,
        page: Page,
    ) -> Vec<Tentative> {
        let messages = self.groups.get(group);
        let upto = messages.into_iter().flat_map(|m| m.range(..=last));
        oldest_kept(
            upto.map(|(_, tracked)| tracked)
                .filter(|tracked| tracked.also_kept_by != Some(node)),
            page,
        )
    }

    /// Notes that `node` keeps these messages too.
    pub fn given(&mut self, node: NodeId, said: &[Tentative]) {
        for tentative in said {
            let messages = self.groups.get_mut(&tentative.group);
            if let Some(tracked) = messages.and_then(|m| m.get_mut(&tentative.id)) {
                tracked.also_kept_by = Some(node);
            }
        }
    }

    /// The groups with kept messages.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        let kept = |tracked: &Tracked| tracked.reported_at.is_none();
        self.groups
            .iter()
            .filter(move |(_, messages)| messages.values().any(kept))
            .map(|(group, _)| *group)
    }

    /// Whether this node keeps any messages of the group. If so, new messages of its members must
    /// queue behind them.
    #[must_use]
    pub fn keeps(&self, group: &GroupId) -> bool {
        let messages = self.groups.get(group);
        messages.is_some_and(|messages| {
            messages
                .values()
                .any(|tracked| tracked.reported_at.is_none())
        })
    }

    /// The number of known messages.
    #[must_use]
    pub fn len(&self) -> usize {
        self.attempts.len()
    }

    /// Whether no message is known.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.attempts.is_empty()
    }
}

/// The oldest kept messages that fit into `page`, ordered by id.
fn oldest_kept<'a>(all: impl Iterator<Item = &'a Tracked>, page: Page) -> Vec<Tentative> {
    let mut oldest_kept: BTreeMap<MessageId, &Tracked> = BTreeMap::new();
    for tracked in all.filter(|tracked| tracked.reported_at.is_none()) {
        oldest_kept.insert(tracked.tentative.id, tracked);
        if oldest_kept.len() > page.messages {
            oldest_kept.pop_last();
        }
    }
    let mut sum = 0;
    oldest_kept
        .into_values()
        .take_while(|tracked| {
            let room = sum == 0 || sum + tracked.bytes <= page.bytes;
            sum += tracked.bytes;
            room
        })
        .map(|tracked| tracked.tentative.clone())
        .collect()
}
