//! New messages of groups that this node leads. They wait a few seconds, so that members who are
//! reading get no notification, and several messages become one.

use std::collections::{BTreeMap, VecDeque};

use folkmoot_wire::proto::{EntryHeader, Kind};
use folkmoot_wire::{GroupId, UserId};
use tokio::time::{Duration, Instant};

/// How long the first message of a group waits.
pub(crate) const GATHER: Duration = Duration::from_secs(4);
/// Groups that can wait. Messages of further ones cause no notification.
const GROUPS: usize = 50_000;
/// Messages of a group that can wait. A further one replaces the oldest without a mention.
const MESSAGES: usize = 100;

/// The part of a message that decides which members it notifies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Message {
    pub seq: u64,
    pub sender: Option<UserId>,
    pub mentions: Vec<UserId>,
    pub mentions_all: bool,
    pub is_scheduled: bool,
}

impl Message {
    /// The message of an entry; `None` if the entry is none that notifies.
    pub fn of(header: &EntryHeader) -> Option<Self> {
        let is_message = matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice);
        if !is_message || !header.countable {
            return None;
        }
        let mentions = header.mentions.iter();
        Some(Self {
            seq: header.seq,
            sender: UserId::from_slice(&header.sender).ok(),
            mentions: mentions
                .filter_map(|user| UserId::from_slice(user).ok())
                .collect(),
            mentions_all: header.mentions_all,
            is_scheduled: header.scheduled,
        })
    }

    pub fn mentions_somebody(&self) -> bool {
        self.mentions_all || !self.mentions.is_empty()
    }
}

/// The messages that wait, by group.
#[derive(Debug, Default)]
pub(crate) struct Gathered {
    groups: BTreeMap<GroupId, Vec<Message>>,
    /// When the wait of each group ends, the first one first.
    ends: VecDeque<(Instant, GroupId)>,
}

impl Gathered {
    pub fn add(&mut self, group: GroupId, message: Message, now: Instant) {
        if let Some(waiting) = self.groups.get_mut(&group) {
            if waiting.len() >= MESSAGES {
                let oldest = waiting.iter().position(|one| !one.mentions_somebody());
                waiting.remove(oldest.unwrap_or(0));
            }
            waiting.push(message);
        } else if self.groups.len() < GROUPS {
            self.groups.insert(group, vec![message]);
            self.ends.push_back((now + GATHER, group));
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
