//! The messages that absent users have not seen. The leader of a user's home keeps them in memory.
//! A new leader recovers only those that may still need a notification, and counts on from there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::{AbsentNews, NewMessage};
use folkmoot_wire::{GroupId, ShardId, UserId};
use tokio::time::Instant;

/// How long the first message for a user waits for messages from other groups, so that they share a
/// notification.
const GATHER: Duration = Duration::from_secs(1);
/// How long a session in use delays a notification while its user reads none of the messages. After
/// that, the session counts as unattended.
const UNATTENDED: Duration = Duration::from_mins(3);
/// How long an unseen message is kept, and counted in later notifications.
pub(crate) const KEEP: Duration = Duration::from_hours(24);
/// The limit on users with unseen messages on the smallest node. `Bounds` scales it up for larger
/// nodes.
pub(crate) const PEOPLE: usize = 200_000;
/// Maximum number of messages kept per conversation. Further ones replace the oldest.
pub(crate) const MESSAGES: usize = 99;
/// Maximum number of conversations kept per user. Further ones replace the oldest.
pub(crate) const CONVERSATIONS: usize = 50;

/// A shard that this node leads, and the term in which it does.
pub(crate) type Leadership = (ShardId, u64);

/// The unseen messages of a conversation.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Conversation {
    /// The name of the group; empty for a direct chat.
    pub name: String,
    /// The messages by seq. Only the newest one keeps its text.
    pub messages: BTreeMap<u64, NewMessage>,
    /// When the newest message arrived here.
    pub at: Option<Instant>,
    /// A notification has covered the messages up to this seq.
    pub notified: u64,
}

impl Conversation {
    /// The seq of the newest message; 0: there is none.
    pub fn newest(&self) -> u64 {
        self.messages.last_key_value().map_or(0, |(seq, _)| *seq)
    }

    /// Whether no notification has covered the newest message yet.
    pub fn has_news(&self) -> bool {
        self.newest() > self.notified
    }

    /// Whether a device needs a notification about this conversation. For `missed`, see
    /// [`Failure::missed`].
    pub fn is_due(&self, missed: Option<Instant>) -> bool {
        self.has_news() || (missed.is_some() && self.at >= missed)
    }

    /// Replaces the messages with their current form.
    pub fn set_messages(&mut self, messages: BTreeMap<u64, NewMessage>) {
        self.messages = messages;
        self.drop_old_texts();
    }

    fn drop_old_texts(&mut self) {
        for (_, old) in self.messages.iter_mut().rev().skip(1) {
            old.text = String::new();
            (old.header, old.body) = Default::default();
        }
    }

    /// The seq of the first of these messages that no notification has covered, according to both
    /// `self` and `other`. An edit that mentions the user arrives under the seq of its message,
    /// which can be below `notified`, and still counts. Without a new mention, an earlier message
    /// that arrives late or again is covered.
    fn first_unnotified(&self, other: &Self) -> Option<u64> {
        let is_covered = |seq: u64, message: &NewMessage| {
            let has_new_mention = match other.messages.get(&seq) {
                Some(known) => adds_mentions(message, known),
                None => !message.mentions.is_empty(),
            };
            seq <= self.notified || (seq <= other.notified && !has_new_mention)
        };
        let mut messages = self.messages.iter();
        let news = messages.find(|(seq, message)| !is_covered(**seq, message));
        news.map(|(seq, _)| *seq)
    }

    fn add(&mut self, newer: Self) {
        let news = [self.first_unnotified(&newer), newer.first_unnotified(self)];
        let before_news = news.into_iter().flatten().map(|seq| seq - 1);
        self.notified = before_news.fold(self.notified.max(newer.notified), u64::min);
        for (seq, message) in newer.messages {
            let known = self.messages.get(&seq);
            if known.is_none_or(|known| adds_mentions(&message, known)) {
                self.messages.insert(seq, message);
            }
        }
        while self.messages.len() > MESSAGES {
            self.messages.pop_first();
        }
        self.drop_old_texts();
        self.name = newer.name;
        self.at = self.at.max(newer.at);
    }
}

fn adds_mentions(message: &NewMessage, known: &NewMessage) -> bool {
    (message.mentions.iter()).any(|user| !known.mentions.contains(user))
}

/// The retry state of a device whose notification has failed.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Failure {
    /// The time of the first failed attempt.
    pub first: Instant,
    pub count: u32,
    /// The earliest time for the next attempt.
    pub again: Instant,
    /// A phone still lacks the notifications of the conversations whose newest message arrived at
    /// this time or later.
    pub missed: Option<Instant>,
}

/// The messages that one user has not seen, and the state of the notifications about them.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Unseen {
    pub conversations: BTreeMap<GroupId, Conversation>,
    /// The failures of the devices that have not yet received the last notification, by device.
    pub failures: BTreeMap<u64, Failure>,
    /// The time since which an open session of the user has been delaying the next notification.
    pub held_since: Option<Instant>,
    /// The time of the oldest message about which some device may not have been notified yet, in
    /// milliseconds since 1970.
    pub waiting_since_ms: Option<u64>,
    /// Whether the user's home has stored `waiting_since_ms` since the last messages arrived.
    pub is_stored: bool,
    /// The shard and term in which this node last had all of the user's waiting messages. In any
    /// other term, another leader may have accepted messages of which this node knows only the
    /// stored `waiting_since_ms`.
    pub complete_in: Option<Leadership>,
    /// One ticket for each batch of new messages that is still being handled. As long as a ticket
    /// exists, the group's home repeats that batch to the next leader.
    pub tickets: Vec<Arc<u64>>,
}

impl Unseen {
    pub fn of(group: GroupId, news: &AbsentNews, now: Instant) -> Self {
        let messages = news.messages.iter();
        let conversation = Conversation {
            name: news.name.clone(),
            messages: messages.map(|one| (one.seq, one.clone())).collect(),
            at: Some(now),
            notified: 0,
        };
        let mut unseen = Self {
            waiting_since_ms: Some(news.time_ms).filter(|ms| *ms > 0),
            ..Self::default()
        };
        let conversations = &mut unseen.conversations;
        conversations.entry(group).or_default().add(conversation);
        unseen
    }

    /// Whether some device still has to be notified.
    pub fn is_waiting(&self) -> bool {
        !self.failures.is_empty() || self.conversations.values().any(Conversation::has_news)
    }

    /// The time of the oldest waiting message, or `stored_ms` if that is earlier.
    pub fn waiting_since_or_before(&self, stored_ms: u64) -> u64 {
        self.waiting_since_ms.unwrap_or(stored_ms).min(stored_ms)
    }

    /// Whether messages of this group can be added without evicting another conversation.
    pub fn has_room_for(&self, group: &GroupId) -> bool {
        self.conversations.len() < CONVERSATIONS || self.conversations.contains_key(group)
    }

    /// When the newest message arrived here.
    pub fn latest(&self) -> Option<Instant> {
        self.conversations.values().filter_map(|one| one.at).max()
    }

    /// Forgets the conversations without messages.
    pub fn forget_empty(&mut self) {
        let conversations = &mut self.conversations;
        conversations.retain(|_, conversation| !conversation.messages.is_empty());
    }

    /// Notes that the user has an open session. Returns whether the notification is still delayed
    /// for that reason, which lasts at most `UNATTENDED`.
    pub fn waits_for_session(&mut self, now: Instant) -> bool {
        now < *self.held_since.get_or_insert(now) + UNATTENDED
    }

    /// Notes that all devices have got a notification, except those with these failures.
    pub fn notified(&mut self, failures: BTreeMap<u64, Failure>) {
        for conversation in self.conversations.values_mut() {
            conversation.notified = conversation.notified.max(conversation.newest());
        }
        self.failures = failures;
        self.held_since = None;
    }

    pub fn add(&mut self, newer: Self) {
        for (group, conversation) in newer.conversations {
            self.conversations
                .entry(group)
                .or_default()
                .add(conversation);
        }
        while self.conversations.len() > CONVERSATIONS {
            let oldest = self.conversations.iter().min_by_key(|(_, one)| one.at);
            let Some(oldest) = oldest.map(|(group, _)| *group) else {
                break;
            };
            self.conversations.remove(&oldest);
        }
        self.held_since = self.held_since.or(newer.held_since);
        self.failures.extend(newer.failures);
        let times = [self.waiting_since_ms, newer.waiting_since_ms];
        self.waiting_since_ms = times.into_iter().flatten().min();
        self.is_stored &= newer.is_stored;
        self.complete_in = self.complete_in.max(newer.complete_in);
        self.tickets.extend(newer.tickets);
    }
}

/// The unseen messages of all users, and a queue of the times at which each user is next processed.
#[derive(Debug, Default)]
pub(crate) struct Inbox {
    /// Maximum number of users in memory. A further user evicts the one who is due last, who has
    /// usually been notified already.
    max_users: usize,
    /// Number of users who were evicted while they still needed a notification.
    pub dropped: u64,
    people: BTreeMap<UserId, (Instant, Unseen)>,
    due: BTreeSet<(Instant, UserId)>,
}

impl Inbox {
    pub fn new(max_users: usize) -> Self {
        Self {
            max_users,
            ..Self::default()
        }
    }

    /// Number of users with a device that waits for another attempt.
    pub fn retrying(&self) -> usize {
        let people = self.people.values();
        people
            .filter(|(_, unseen)| !unseen.failures.is_empty())
            .count()
    }

    /// Adds new messages of a group for one user, and makes the user due within `GATHER`.
    pub fn tell(&mut self, user: UserId, group: GroupId, news: &AbsentNews, now: Instant) {
        self.put(user, Unseen::of(group, news, now), now + GATHER);
    }

    /// Holds the ticket of a user's new messages until the notification is sent, or the user's home
    /// has stored that one is pending.
    pub fn keep_ticket(&mut self, user: &UserId, ticket: Option<Arc<u64>>) {
        if let Some((_, unseen)) = self.people.get_mut(user) {
            unseen.tickets.extend(ticket);
        }
    }

    /// Forgets recalled messages, so that later notifications neither show nor count them.
    pub fn forget(&mut self, user: &UserId, group: &GroupId, seqs: &[u64]) {
        if let Some((_, unseen)) = self.people.get_mut(user)
            && let Some(conversation) = unseen.conversations.get_mut(group)
        {
            conversation.messages.retain(|seq, _| !seqs.contains(seq));
            unseen.forget_empty();
        }
    }

    /// Removes and returns the next user who is due, if there is one.
    pub fn take(&mut self, now: Instant) -> Option<(UserId, Unseen)> {
        self.due.first().filter(|(due, _)| *due <= now)?;
        let (_, user) = self.due.pop_first()?;
        let (_, unseen) = self.people.remove(&user)?;
        Some((user, unseen))
    }

    /// Queues a user for the time `at`. If the user is queued already, merges the messages and
    /// keeps the earlier time.
    pub fn put(&mut self, user: UserId, unseen: Unseen, at: Instant) {
        let (at, unseen) = match self.people.remove(&user) {
            Some((due, known)) => {
                self.due.remove(&(due, user));
                let (mut older, newer) = match known.latest() <= unseen.latest() {
                    true => (known, unseen),
                    false => (unseen, known),
                };
                older.add(newer);
                (due.min(at), older)
            }
            None => {
                self.make_room();
                (at, unseen)
            }
        };
        self.due.insert((at, user));
        self.people.insert(user, (at, unseen));
    }

    fn make_room(&mut self) {
        if self.people.len() >= self.max_users
            && let Some((_, user)) = self.due.pop_last()
            && let Some((_, unseen)) = self.people.remove(&user)
        {
            self.dropped += u64::from(unseen.is_waiting());
        }
    }
}

#[cfg(test)]
mod tests;
