//! Computes the badge, the number on an app's icon. It counts the user's unread messages, plus the
//! followed threads with unread replies. In a conversation where not every message notifies, only
//! the mentions count.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::blocks::hide_mentions;
use folkmoot_ports::ReadState;
use folkmoot_ports::calls::group_of;
use folkmoot_wire::proto::{MemberValue, NotifyAbout, OwnValue, ThreadState, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::future::try_join_all;
use tokio::time::timeout;

use crate::Push;
use crate::audience::notifies_about;

/// Timeout for requests to the homes of the user's groups, which can be down.
pub(crate) const HOMES_WAIT: Duration = Duration::from_secs(3);
/// Number of conversations whose settings are read concurrently.
const AT_ONCE: usize = 32;

/// What a user has not read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Unread {
    pub badge: u64,
    /// The part of `badge` that is in encrypted conversations.
    pub encrypted: u64,
    /// For each of the user's groups that may have unread messages, the seq up to which the user
    /// has read everything, including followed threads.
    pub cursors: BTreeMap<GroupId, u64>,
}

impl Unread {
    /// Whether the user has read or deleted this message, or has left its group.
    pub fn has_read(&self, group: &GroupId, seq: u64) -> bool {
        self.cursors.get(group).is_none_or(|read| *read >= seq)
    }
}

/// The followed threads that have an unread reply after the group's read cursor. An app that does
/// not support followed threads moves only that cursor, and its badge must clear too.
fn new_threads(state: &ReadState) -> impl Iterator<Item = &ThreadState> {
    let cursor = state.cursor.map_or(0, |cursor| cursor.seq);
    let threads = state.unread_threads();
    threads.filter(move |thread| thread.last > cursor)
}

/// What a group adds to the badge. `count` is the number of its unread messages that the user has
/// not deleted.
fn badge_of(state: &ReadState, count: u64, about: NotifyAbout) -> u64 {
    let messages = match about {
        NotifyAbout::Nothing => state.mentions.min(count),
        NotifyAbout::Mentions => state.mentions.max(state.unread_at_all()).min(count),
        NotifyAbout::All | NotifyAbout::Default => count,
    };
    messages + new_threads(state).count() as u64
}

impl Push {
    /// Counts what a user has not read, in the same way as `ListGroups`. The result is not cached,
    /// because this node does not learn when the user reads, or when a message notifies nobody.
    pub(crate) async fn unread(&self, user: UserId) -> Result<Unread, Fault> {
        let counted = timeout(HOMES_WAIT, self.count_unread(user)).await;
        counted.unwrap_or_else(|_| Err(Code::Deadline.into()))
    }

    async fn count_unread(&self, user: UserId) -> Result<Unread, Fault> {
        let groups = self.listed_groups(user).await?;
        let states = self.cluster_port.inboxes(user, &groups).await;
        let (mut unread, mut with_unread) = (Unread::default(), Vec::new());
        for (group, state) in groups.into_iter().zip(states) {
            match state.filter(|state| state.head.is_some()) {
                Some(state) if state.unread() > 0 || new_threads(&state).next().is_some() => {
                    with_unread.push((group, state))
                }
                Some(_) => {}
                // The group's home is unreachable: it adds nothing to the badge, but its
                // notification stays.
                None => _ = unread.cursors.insert(group, 0),
            }
        }
        let states = with_unread
            .iter_mut()
            .map(|(group, state)| (*group, state))
            .collect();
        Box::pin(hide_mentions(&*self.cluster_port, user, states)).await;
        for part in with_unread.chunks(AT_ONCE) {
            let counts = part
                .iter()
                .map(|(group, state)| self.count_in(user, *group, state));
            for ((group, state), (count, about)) in part.iter().zip(try_join_all(counts).await?) {
                let cursor = state.cursor.as_ref().map_or(0, |cursor| cursor.seq);
                let threads = new_threads(state).map(|thread| thread.read);
                if let Some(read) = threads.chain((count > 0).then_some(cursor)).min() {
                    unread.cursors.insert(*group, read);
                }
                let badge = badge_of(state, count, about);
                unread.badge += badge;
                if group.is_encrypted() {
                    unread.encrypted += badge;
                }
            }
        }
        Ok(unread)
    }

    /// The first [`limits::UNREAD_GROUPS`] groups of the user's list.
    pub(crate) async fn listed_groups(&self, user: UserId) -> Result<Vec<GroupId>, Fault> {
        let (own, kind) = (user.self_group(), Some(RowKind::Listed));
        let (mut groups, mut after) = (Vec::new(), Bytes::new());
        loop {
            let page = self.cluster_port.rows(own, kind, after, limits::PAGE_ROWS);
            let (rows, next) = page.await?;
            for row in rows {
                if let (Ok(RowKey::Listed(group)), Some(row::Value::Listed(value))) =
                    (RowKey::from_slice(&row.key), row.value)
                    && value.listed
                {
                    groups.push(group);
                }
            }
            if next.is_empty() || groups.len() >= limits::UNREAD_GROUPS {
                return Ok(groups);
            }
            after = next;
        }
    }

    /// Returns the number of a group's unread messages that the user has not deleted, and which
    /// messages notify the user there. A muted group gives `Nothing`.
    async fn count_in(
        &self,
        user: UserId,
        group: GroupId,
        state: &ReadState,
    ) -> Result<(u64, NotifyAbout), Fault> {
        let own: OwnValue = self.row(user.self_group(), RowKey::Own(group)).await?;
        let deleted = state.unread_among(&own.hidden);
        let count = state.unread().saturating_sub(deleted);
        if own.muted_until_ms > self.cluster_port.wall_ms() {
            return Ok((count, NotifyAbout::Nothing));
        }
        let member: MemberValue = self.row(group, RowKey::Member(user)).await?;
        let settings = member.self_.unwrap_or_default();
        if settings.muted {
            return Ok((count, NotifyAbout::Nothing));
        }
        let value = group_of(self.cluster_port.row(group, RowKey::Group).await?);
        Ok((count, notifies_about(&value, &settings)))
    }
}

#[cfg(test)]
mod tests;
