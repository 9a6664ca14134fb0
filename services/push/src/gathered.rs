//! New messages of groups that this node leads. They wait a few seconds, so that members who are
//! reading get no notification, and several messages become one.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use folkmoot_ports::events::shown_seq;
use folkmoot_wire::proto::{EntryHeader, Kind};
use folkmoot_wire::{GroupId, UserId, limits};
use tokio::time::{Duration, Instant};

/// How long the first message of a group waits.
pub(crate) const GATHER: Duration = Duration::from_secs(4);
/// Messages of a group that can wait. A further one replaces the oldest without a mention.
const MESSAGES: usize = 100;
/// Users whom a waiting message and its edits can mention. Further ones get no notification.
const EDITED_MENTIONS: usize = 4 * limits::MENTIONS_MAX;

/// The part of a message that decides which members it notifies.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Message {
    pub seq: u64,
    /// Of its entry, in milliseconds since 1970.
    pub time_ms: u64,
    pub sender: Option<UserId>,
    pub mentions: Vec<UserId>,
    pub mentions_all: bool,
    pub is_scheduled: bool,
    /// These two: as in `EntryHeader`.
    pub thread: u64,
    pub in_thread: bool,
    /// An edit has added `mentions`, and notifies nobody else.
    pub is_edited: bool,
    /// While it exists, the next leader of the group gets this message again.
    pub hold: Option<Arc<()>>,
}

impl Message {
    /// The message of an entry; `None` if the entry is none that notifies.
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

/// The messages that wait, by group.
#[derive(Debug)]
pub(crate) struct Gathered {
    /// Groups that can wait. Messages of further ones cause no notification.
    most: usize,
    /// Number of such messages.
    pub dropped: u64,
    groups: BTreeMap<GroupId, Vec<Message>>,
    /// When the wait of each group ends, the first one first.
    ends: VecDeque<(Instant, GroupId)>,
}

impl Gathered {
    pub fn new(most: usize) -> Self {
        Self {
            most,
            dropped: 0,
            groups: BTreeMap::new(),
            ends: VecDeque::new(),
        }
    }

    pub fn add(&mut self, group: GroupId, message: Message, now: Instant) {
        if let Some(waiting) = self.groups.get_mut(&group) {
            if let Some(edited) = waiting.iter_mut().find(|one| one.seq == message.seq) {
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
        } else if self.groups.len() < self.most {
            self.groups.insert(group, vec![message]);
            self.ends.push_back((now + GATHER, group));
        } else {
            self.dropped += 1;
        }
    }

    /// Takes the mentions that an edit removes from its message, if that still waits.
    pub fn remove_mentions(&mut self, group: &GroupId, edit: &EntryHeader) {
        let mut waiting = self.groups.get_mut(group).into_iter().flatten();
        if let Some(message) = waiting.find(|one| one.seq == edit.target) {
            (message.mentions).retain(|user| !edit.removed_mentions.contains(&user.to_bytes()));
            message.mentions_all &= !edit.removes_mention_of_all;
        }
    }

    /// Removes and returns the group whose wait has ended for the longest time.
    pub fn take(&mut self, now: Instant) -> Option<(GroupId, Vec<Message>)> {
        self.ends.front().filter(|(end, _)| *end <= now)?;
        let (_, group) = self.ends.pop_front()?;
        Some((group, self.groups.remove(&group)?))
    }
}

#[cfg(test)]
mod tests;
