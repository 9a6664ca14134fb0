//! The send queue. A message is queued, sending, accepted, committed or failed.
//! Committed and failed messages leave the queue.
//!
//! An accepted message is durable in the region of the edge, whose nodes hand
//! it over to the home. It blocks only red packets. The client sends it again
//! only in the next session, or after a long time without a report. The edge
//! then reports the result, and the repetition is harmless.
//!
//! The client assigns the `client_msg_id` when it sends a message for the first
//! time, from the newest stamp of an edge. All retries use the same id, so the
//! log contains the message at most once.
//!
//! Messages of a group stay in the order of the calls. With a window of 1,
//! message n+1 is sent only after n is committed or refused. With a larger
//! window, several messages are in flight in one session, and the edge proposes
//! them in order. If n fails temporarily, the edge refuses the later ones in
//! flight until n arrives again, and the client sends no further messages until
//! n is done.
//!
//! A red packet waits in the same queue, as a wrapped request. The edge does not
//! keep its order among messages, so it is sent alone: after all earlier messages
//! are committed or refused, and before any later one.

mod accepted;
mod lane;
#[cfg(test)]
mod tests;
mod wrapped;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::Send;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId};
use rand::Rng;

use super::backoff::Backoff;
use accepted::Accepted;
use lane::Lane;
pub(crate) use wrapped::{is_wrapped, wrap, wrapped};

/// The number of a message in the queue of this device. Each new message gets a higher one.
pub type LocalId = u64;

/// The state of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// The message waits for its turn, for a connection, or for the next
    /// attempt.
    Queued,
    /// The message was sent in this session and is not answered yet.
    Sending,
    /// The message is durable in a region, but not in any log yet.
    Accepted,
}

/// A message that is neither committed nor refused.
#[derive(Debug, Clone, PartialEq)]
pub struct Item {
    /// The message's number in this queue.
    pub local: LocalId,
    /// The group.
    pub group: GroupId,
    /// The message's id, which is assigned when it is first sent.
    pub id: Option<ClientMsgId>,
    /// The request.
    pub send: Send,
    /// The state.
    pub state: State,
    /// The number of temporary failures.
    pub failures: u32,
}

/// One attempt to send a message.
#[derive(Debug, Clone, PartialEq)]
pub struct Attempt {
    /// The number of the message.
    pub local: LocalId,
    /// The id of the message.
    pub id: ClientMsgId,
    /// Whether this is the first attempt. Then the id must be stored before the
    /// frame is sent.
    pub first: bool,
    /// The request.
    pub send: Send,
}

/// What happens to a message after a failed attempt to send it.
#[derive(Debug, Clone, PartialEq)]
pub enum Verdict {
    /// The message is sent again at this time.
    Retry(Duration),
    /// The message failed permanently and has left the queue.
    Settled(Box<Item>),
    /// The message is not in flight, so this was a late answer.
    Unknown,
}

/// The queue is full.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the send queue is full: {limit} messages are waiting")]
pub struct Full {
    /// The maximum number of messages.
    pub limit: usize,
}

/// The limits of a queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutboxOptions {
    /// Maximum number of messages of one group in flight at once. At least 1.
    pub window: usize,
    /// Maximum number of messages in flight at once, over all groups.
    pub in_flight: usize,
    /// Maximum number of messages in the queue.
    pub capacity: usize,
    /// The backoff between attempts.
    pub backoff: Backoff,
}

impl Default for OutboxOptions {
    fn default() -> Self {
        Self {
            window: 1,
            // This leaves room for other requests under
            // `limits::SESSION_REQUESTS`.
            in_flight: 384,
            capacity: 10_000,
            backoff: Backoff::default(),
        }
    }
}

/// The send queue of a client.
#[derive(Debug)]
pub struct Outbox {
    options: OutboxOptions,
    lanes: BTreeMap<GroupId, Lane>,
    groups: BTreeMap<LocalId, GroupId>,
    /// Groups with a message that can be sent now.
    ready: BTreeSet<GroupId>,
    /// Groups that wait for a retry, ordered by its time.
    held: BTreeSet<(Duration, GroupId)>,
    accepted: Accepted,
    /// The group that sent last. The other groups get their turn before it sends again.
    turn: Option<GroupId>,
    next_local: LocalId,
    in_flight: usize,
}

/// Returns the client's part of a message id. The value rises within the queue, which saves the
/// home a lookup. Its random bits distinguish it from the ids of another queue of the same device.
fn id_suffix(local: LocalId, rng: &mut dyn Rng) -> u64 {
    (local << 32) | u64::from(rng.next_u32())
}

impl Outbox {
    /// An empty queue.
    #[must_use]
    pub fn new(options: OutboxOptions) -> Self {
        Self {
            options,
            lanes: BTreeMap::new(),
            groups: BTreeMap::new(),
            ready: BTreeSet::new(),
            held: BTreeSet::new(),
            accepted: Accepted::default(),
            turn: None,
            next_local: 1,
            in_flight: 0,
        }
    }

    /// Adds a message to the queue of its group.
    ///
    /// # Errors
    /// When the queue is full.
    pub fn push(&mut self, group: GroupId, send: Send) -> Result<LocalId, Full> {
        if self.groups.len() >= self.options.capacity {
            return Err(Full {
                limit: self.options.capacity,
            });
        }
        let local = self.next_local;
        self.restore(local, group, None, send);
        Ok(local)
    }

    /// Adds a message from before a restart. Call this in the order of `local`.
    /// The capacity does not apply, because no accepted message may be lost.
    pub fn restore(&mut self, local: LocalId, group: GroupId, id: Option<ClientMsgId>, send: Send) {
        self.next_local = self.next_local.max(local + 1);
        self.groups.insert(local, group);
        self.lanes.entry(group).or_default().items.push_back(Item {
            local,
            group,
            id,
            send,
            state: State::Queued,
            failures: 0,
        });
        self.refresh(group);
    }

    /// Reserves the next local number, at least `least`, for a record in the local store that is
    /// not a queued message.
    pub(crate) fn reserve_from(&mut self, least: LocalId) -> LocalId {
        let local = self.next_local.max(least);
        self.next_local = local + 1;
        local
    }

    /// Returns the next message to send in this session, and marks it as in flight. `stamp` is the
    /// newest timestamp received from an edge.
    pub fn next(&mut self, now: Duration, stamp: Hlc, rng: &mut dyn Rng) -> Option<Attempt> {
        self.release(now);
        if self.in_flight >= self.options.in_flight {
            return None;
        }
        // Groups take turns, so that a busy group does not block the others.
        let after = self.turn.and_then(|turn| {
            let later = (std::ops::Bound::Excluded(turn), std::ops::Bound::Unbounded);
            self.ready.range(later).next().copied()
        });
        let group = after.or_else(|| self.ready.first().copied())?;
        self.turn = Some(group);
        let window = self.window(group);
        let lane = self.lanes.get_mut(&group)?;
        let item = lane.next(window)?;
        let first = item.id.is_none();
        // A bot's reply already has an id, which is kept.
        let id = *item.id.get_or_insert_with(|| {
            ClientMsgId::from_slice(&item.send.client_msg_id)
                .unwrap_or_else(|_| ClientMsgId::new(stamp, id_suffix(item.local, rng)))
        });
        item.send.client_msg_id = id.to_bytes();
        item.state = State::Sending;
        let attempt = Attempt {
            local: item.local,
            id,
            first,
            send: item.send.clone(),
        };
        lane.sending += 1;
        self.in_flight += 1;
        self.refresh(group);
        Some(attempt)
    }

    /// Removes a message that the edge reports as committed. `None` if it is
    /// not in flight.
    pub fn committed(&mut self, local: LocalId) -> Option<Item> {
        self.sending(local)?;
        self.take(local)
    }

    /// Removes a message that waits or is in flight. `None` if an edge has accepted it, or if the
    /// group has no such message.
    pub(crate) fn cancel(&mut self, group: GroupId, local: LocalId) -> Option<Item> {
        if self.group(local) != Some(group) {
            return None;
        }
        let item = self.take(local)?;
        // Later messages do not wait for the backoff of a cancelled one.
        if let Some(lane) = self.lanes.get_mut(&group)
            && lane.failed == 0
            && let Some(until) = lane.held_until.take()
        {
            self.held.remove(&(until, group));
            self.refresh(group);
        }
        Some(item)
    }

    /// The group of a message in the queue.
    #[must_use]
    pub fn group(&self, local: LocalId) -> Option<GroupId> {
        self.groups.get(&local).copied()
    }

    /// Finds the queued message with this id, unless an edge has already accepted it or given a
    /// final response.
    #[must_use]
    pub fn waiting(&self, group: GroupId, id: ClientMsgId) -> Option<LocalId> {
        let mut items = self.lanes.get(&group)?.items.iter();
        let item = items.find(|item| item.id == Some(id))?;
        Some(item.local)
    }

    /// Handles a message that the edge refused or did not answer in time.
    pub fn failed(
        &mut self,
        local: LocalId,
        fault: &Fault,
        now: Duration,
        rng: &mut dyn Rng,
    ) -> Verdict {
        let backoff = self.options.backoff;
        let Some((lane, at)) = self.sending(local) else {
            return Verdict::Unknown;
        };
        if !is_temporary(fault) {
            return match self.take(local) {
                Some(item) => Verdict::Settled(Box::new(item)),
                None => Verdict::Unknown,
            };
        }
        let item = &mut lane.items[at];
        lane.failed += usize::from(item.failures == 0);
        lane.sending -= 1;
        item.failures = item.failures.saturating_add(1);
        item.state = State::Queued;
        let asked = Duration::from_millis(fault.retry_after_ms);
        let until = now + backoff.delay(item.failures, asked, rng);
        let group = item.group;
        let earlier = lane.held_until;
        let held = until.max(earlier.unwrap_or(until));
        lane.held_until = Some(held);
        lane.for_home = fault.code == Code::Unavailable;
        self.in_flight -= 1;
        if let Some(earlier) = earlier {
            self.held.remove(&(earlier, group));
        }
        self.held.insert((held, group));
        self.refresh(group);
        Verdict::Retry(until)
    }

    /// Handles the end of the session. All messages in flight are sent again in
    /// the next session, in order. This is not a failure of the messages, so
    /// their backoff does not change.
    pub fn disconnected(&mut self) {
        self.lanes.values_mut().for_each(Lane::disconnected);
        self.in_flight = 0;
        for (group, items) in self.accepted.all() {
            self.lanes.entry(group).or_default().put_back(items);
        }
        let groups: Vec<GroupId> = self.lanes.keys().copied().collect();
        for group in groups {
            self.refresh(group);
        }
    }

    /// The earliest time at which a group's retry or the resending of accepted messages is due.
    #[must_use]
    pub fn wake_at(&self) -> Option<Duration> {
        let held = self.held.first().map(|&(until, _)| until);
        held.into_iter().chain(self.accepted.ask_at()).min()
    }

    /// All messages in the queue, by group and in order.
    pub fn items(&self) -> impl Iterator<Item = &Item> {
        let waiting = self.lanes.values().flat_map(|lane| &lane.items);
        waiting.chain(self.accepted.items())
    }

    /// The number of messages in the queue.
    #[must_use]
    pub fn len(&self) -> usize {
        self.groups.len()
    }

    /// Whether the queue is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    /// Maximum number of this group's messages in flight. It is 1 in encrypted groups, where a
    /// message with a newer key could otherwise overtake a refused one.
    fn window(&self, group: GroupId) -> usize {
        match self.options.window {
            window if window > 1 && !group.is_encrypted() => window,
            _ => 1,
        }
    }

    /// The group whose message was sent most recently. `None` before the first attempt to send.
    pub(crate) fn turn(&self) -> Option<GroupId> {
        self.turn
    }

    /// Returns the queued message with this number, unless an edge has already accepted it.
    pub(crate) fn get_mut(&mut self, local: LocalId) -> Option<&mut Item> {
        let lane = self.lanes.get_mut(self.groups.get(&local)?)?;
        let at = lane.find(local)?;
        lane.items.get_mut(at)
    }

    /// Ends the backoffs that are over at `now`, and requeues accepted messages that are overdue.
    fn release(&mut self, now: Duration) {
        while let Some(&(until, group)) = self.held.first() {
            if until > now {
                break;
            }
            self.held.pop_first();
            if let Some(lane) = self.lanes.get_mut(&group) {
                lane.held_until = None;
            }
            self.refresh(group);
        }
        self.resend_accepted(now);
    }

    /// Returns the group's queue and the message's index in it, if the message is in flight.
    fn sending(&mut self, local: LocalId) -> Option<(&mut Lane, usize)> {
        let lane = self.lanes.get_mut(self.groups.get(&local)?)?;
        let at = lane.find(local)?;
        (lane.items[at].state == State::Sending).then_some((lane, at))
    }

    /// Removes a message from the outbox permanently.
    fn take(&mut self, local: LocalId) -> Option<Item> {
        let item = self.take_out(local)?;
        self.groups.remove(&local);
        Some(item)
    }

    /// Removes a message from the queue of its group, but not from `groups`, so that it still
    /// counts as part of the outbox.
    fn take_out(&mut self, local: LocalId) -> Option<Item> {
        let group = *self.groups.get(&local)?;
        let lane = self.lanes.get_mut(&group)?;
        let item = lane.remove(local)?;
        if item.state == State::Sending {
            self.in_flight -= 1;
        }
        if lane.items.is_empty() {
            let held = lane.held_until;
            self.lanes.remove(&group);
            if let Some(until) = held {
                self.held.remove(&(until, group));
            }
        }
        self.refresh(group);
        Some(item)
    }

    /// Updates whether the group is in `ready`.
    fn refresh(&mut self, group: GroupId) {
        let window = self.window(group);
        let next = self
            .lanes
            .get_mut(&group)
            .and_then(|lane| lane.next(window));
        let is_ready =
            next.is_some_and(|item| !is_wrapped(&item.send) || !self.accepted.has(group));
        if is_ready {
            self.ready.insert(group);
        } else {
            self.ready.remove(&group);
        }
    }
}

/// Whether a retry of the same message may succeed soon, perhaps at another edge. A mute is
/// temporary too, but is excluded: a message must not appear hours later without the user's action.
pub(crate) fn is_temporary(fault: &Fault) -> bool {
    let code = fault.code;
    (code.temporary() && code != Code::Muted) || code == Code::StorageFailed
}
