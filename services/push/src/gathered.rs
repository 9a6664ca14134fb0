//! Buffers the new messages of groups that this node leads for a few seconds, so that members who
//! are reading get no notification, and several messages cause only one.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use folkmoot_ports::events::shown_seq;
use folkmoot_wire::proto::{EntryHeader, Kind};
use folkmoot_wire::{GroupId, UserId, limits};
use tokio::time::{Duration, Instant};

/// How long a group's messages are buffered, counted from the first one.
pub(crate) const GATHER: Duration = Duration::from_secs(4);
/// Maximum number of buffered messages per group. A further one replaces the oldest without a
/// mention.
const MESSAGES: usize = 100;
/// Maximum number of users whom a buffered message and its edits can mention. Further ones get no
/// notification.
const EDITED_MENTIONS: usize = 4 * limits::MENTIONS_MAX;

/// The part of a message that decides which members it notifies.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Message {
    pub seq: u64,
    /// The time of the message's entry, in milliseconds since 1970.
    pub time_ms: u64,
    pub sender: Option<UserId>,
    pub mentions: Vec<UserId>,
    pub mentions_all: bool,
    pub is_scheduled: bool,
    /// The seq of the root of the message's thread, or 0. This and `in_thread` are copied from
    /// [`EntryHeader`].
    pub thread: u64,
    pub in_thread: bool,
    /// Whether this stands for an edit that added `mentions`. It notifies only those users.
    pub is_edited: bool,
    /// While a clone of this guard exists, the stored position in the log does not advance past the
    /// message, so a new leader of the group would get it again.
    pub hold: Option<Arc<()>>,
}

impl Message {
    /// Returns the message of an entry, or `None` if the entry notifies nobody.
    pub fn of(header: &EntryHeader) -> Option<Self> {
        let is_message = matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice);
        let is_news = is_message && (header.countable || header.in_thread);
        if !is_news && !header.adds_mentions {
            return None;
        }
        let mentions = header.named();
        Some(Self {
            seq: if is_news {
                shown_seq(header)
            } else {
                header.target
            },
            time_ms: header.hlc_ms(),
            thread: header.thread,
            in_thread: header.in_thread,
            is_edited: !is_news,
            sender: UserId::from_slice(&header.sender).ok(),
            mentions: mentions
                .filter_map(|user| UserId::from_slice(user).ok())
                .collect(),
            mentions_all: header.mentions_all,
            is_scheduled: header.scheduled,
            hold: None,
        })
    }

    pub fn mentions_somebody(&self) -> bool {
        self.mentions_all || !self.mentions.is_empty()
    }
}

/// The buffered messages, by group.
#[derive(Debug, Default)]
pub(crate) struct Gathered {
    /// Maximum number of groups with buffered messages. Messages of further groups cause no
    /// notification.
    max_groups: usize,
    /// Number of messages that were dropped because too many groups had buffered messages.
    pub dropped: u64,
    groups: BTreeMap<GroupId, Vec<Message>>,
    /// The deadline of each group in `groups`, the earliest first.
    deadlines: VecDeque<(Instant, GroupId)>,
}

impl Gathered {
    pub fn new(max_groups: usize) -> Self {
        Self {
            max_groups,
            ..Self::default()
        }
    }

    pub fn add(&mut self, group: GroupId, mut message: Message, now: Instant) {
        if let Some(waiting) = self.groups.get_mut(&group) {
            if let Some(edited) = waiting.iter_mut().find(|one| one.seq == message.seq) {
                // A message that is queued again can arrive after its edit.
                if edited.is_edited && !message.is_edited {
                    std::mem::swap(edited, &mut message);
                }
                let mut mentions = message.mentions;
                mentions.retain(|user| !edited.mentions.contains(user));
                mentions.truncate(EDITED_MENTIONS.saturating_sub(edited.mentions.len()));
                return edited.mentions.extend(mentions);
            }
            if waiting.len() >= MESSAGES {
                let oldest = waiting.iter().position(|one| !one.mentions_somebody());
                waiting.remove(oldest.unwrap_or(0));
            }
            let at = waiting.partition_point(|one| one.seq < message.seq);
            waiting.insert(at, message);
        } else if self.groups.len() < self.max_groups {
            self.groups.insert(group, vec![message]);
            self.deadlines.push_back((now + GATHER, group));
        } else {
            self.dropped += 1;
        }
    }

    pub fn add_all(&mut self, group: GroupId, messages: Vec<Message>, now: Instant) {
        for message in messages {
            self.add(group, message, now);
        }
    }

    /// Removes the mentions that `edit` deletes from the edited message, if that is still buffered.
    pub fn remove_mentions(&mut self, group: &GroupId, edit: &EntryHeader) {
        let mut waiting = self.groups.get_mut(group).into_iter().flatten();
        if let Some(message) = waiting.find(|one| one.seq == edit.target) {
            (message.mentions).retain(|user| !edit.removed_mentions.contains(&user.to_bytes()));
            message.mentions_all &= !edit.removes_mention_of_all;
        }
    }

    /// Removes and returns the group with the earliest deadline, if that has passed.
    pub fn take(&mut self, now: Instant) -> Option<(GroupId, Vec<Message>)> {
        let (_, group) = self.deadlines.pop_front_if(|(end, _)| *end <= now)?;
        Some((group, self.groups.remove(&group)?))
    }
}

#[cfg(test)]
mod tests;
