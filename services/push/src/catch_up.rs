//! Rebuilds what the users of a shard have not seen, from their read cursors and the logs of their
//! groups, after the leader has changed or news did not arrive.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::{all_messages, kinds};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::calls::group_of;
use folkmoot_ports::events::Event;
use folkmoot_ports::push::PushService;
use folkmoot_ports::{ReadState, member_of};
use folkmoot_wire::proto::{AbsentNews, GroupKind, QuietTime, SealedEntry, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits, retry};
use futures_util::future::join_all;
use tokio::task::yield_now;
use tokio::time::sleep;

use crate::audience::{needs_mention, wanted};
use crate::gathered::Message;
use crate::unseen::MESSAGES;
use crate::{Push, quiet};

/// Users of a shard whose groups are read at the same time.
const AT_ONCE: usize = 16;
/// The first and the longest pause before a pass over the users. During the first one, the
/// replicas of a node that has just started become current.
const PAUSE: (Duration, Duration) = (Duration::from_secs(10), Duration::from_mins(10));

impl Push {
    /// Finds the unread messages since this time. Repeats that until all homes of groups have
    /// answered, or the messages are too old.
    pub(crate) async fn catch_up(&self, shard: ShardId, since_ms: u64) {
        let times = since_ms..self.cluster_port.wall_ms();
        let mut pause = PAUSE.0;
        while times.end > self.oldest_ms() {
            sleep(retry::pause(pause, Duration::ZERO, self.random())).await;
            let Err(fault) = self.catch_up_all(shard, &times).await else {
                return;
            };
            tracing::info!(shard = shard.0, %fault, "cannot find all waiting push notifications now: trying again");
            pause = (pause * 2).min(PAUSE.1);
        }
    }

    /// A user who fails does not stop the others.
    async fn catch_up_all(&self, shard: ShardId, times: &Range<u64>) -> Result<(), Fault> {
        let (mut from, mut result) = (Bytes::new(), Ok(()));
        loop {
            let (users, next) = self.cluster.users(shard, from)?;
            for part in users.chunks(AT_ONCE) {
                let all = part.iter().map(|user| self.catch_up_user(*user, times));
                result = join_all(all).await.into_iter().fold(result, Result::and);
            }
            if next.is_empty() {
                return result;
            }
            from = next;
            yield_now().await;
        }
    }

    async fn catch_up_user(&self, user: UserId, times: &Range<u64>) -> Result<(), Fault> {
        let row = self.cluster_port.row(user.self_group(), RowKey::Push);
        let retry_at_ms = match row.await?.and_then(|row| row.value) {
            Some(row::Value::Push(value)) if !value.devices.is_empty() => value.retry_at_ms,
            _ => return Ok(()),
        };
        let person = kinds::person(&*self.cluster_port, user).await?;
        let times = match was_waiting(person.quiet_time.as_ref(), retry_at_ms, times.start) {
            true => self.oldest_ms()..times.end,
            false => self.oldest_ms().max(times.start)..times.end,
        };
        let groups = self.listed_groups(user).await?;
        let states = self.cluster_port.inboxes(user, &groups).await;
        let mut result = Ok(());
        for (group, state) in groups.into_iter().zip(states) {
            result = result.and(match state {
                Some(state) => self.catch_up_group(user, group, &state, &times).await,
                None => Err(Code::Unavailable.into()),
            });
        }
        result
    }

    async fn catch_up_group(
        &self,
        user: UserId,
        group: GroupId,
        state: &ReadState,
        times: &Range<u64>,
    ) -> Result<(), Fault> {
        let newest = Hlc::from_u64(state.head.as_ref().map_or(0, |head| head.hlc));
        if newest.millis() < times.start || candidates(state, true).is_empty() {
            return Ok(());
        }
        let port = &*self.cluster_port;
        let Ok(member) = member_of(port.row(group, RowKey::Member(user)).await?) else {
            return Ok(());
        };
        let value = group_of(port.row(group, RowKey::Group).await?);
        let with_newest = !needs_mention(&value) || state.unread_at_all() > 0;
        let mut entries = Vec::new();
        for seqs in candidates(state, with_newest).chunks(limits::MESSAGES) {
            entries.extend(all_messages(port, group, seqs.to_vec()).await?.entries);
        }
        let messages = unread_messages(group, entries, read_seq(state), times);
        let mut chosen = wanted(&value, &user, (&member, None), &messages);
        if value.threads_apart {
            let row = port.row(group, RowKey::Followed(user)).await?;
            if let Some(row::Value::Followed(followed)) = row.and_then(|row| row.value) {
                chosen.extend(wanted(&value, &user, (&member, Some(&followed)), &messages));
            }
        }
        let chosen = chosen.into_iter().filter_map(|at| messages.get(at));
        let seqs: BTreeSet<u64> = chosen.map(|message| message.seq).collect();
        let newest_seqs = seqs.into_iter().rev().take(MESSAGES).collect();
        let contents = self.contents(group, newest_seqs).await?;
        if !contents.is_empty() {
            self.absent(AbsentNews {
                group: group.to_bytes(),
                name: match value.kind() {
                    GroupKind::Direct => String::new(),
                    _ => value.name,
                },
                messages: contents.into_values().collect(),
                users: vec![user.to_bytes()],
                ..AbsentNews::default()
            });
        }
        Ok(())
    }
}

/// Whether a notification about older messages may still have waited at the time `at_ms`.
fn was_waiting(quiet_time: Option<&QuietTime>, retry_at_ms: u64, at_ms: u64) -> bool {
    retry_at_ms >= at_ms || quiet_time.is_some_and(|time| quiet::remaining(time, at_ms).is_some())
}

fn read_seq(state: &ReadState) -> u64 {
    state.cursor.as_ref().map_or(0, |cursor| cursor.seq)
}

/// The unread entries that may notify, ascending: mentions, the last replies in followed threads,
/// and `with_newest` as many of the newest entries as a notification counts.
fn candidates(state: &ReadState, with_newest: bool) -> Vec<u64> {
    let last = state.head.as_ref().map_or(0, |head| head.seq);
    let newest = (1..=last)
        .rev()
        .take(if with_newest { MESSAGES } else { 0 });
    let mentions = state.inbox.iter().flat_map(|inbox| &inbox.mentions);
    let mut seqs: BTreeSet<u64> = newest.chain(mentions.copied()).collect();
    seqs.retain(|seq| *seq > read_seq(state));
    for thread in state.unread_threads() {
        let replies = [thread.named, thread.last].into_iter();
        seqs.extend(replies.filter(|seq| *seq > thread.read));
    }
    seqs.into_iter().collect()
}

/// The messages that these entries announced within `times`, unless the cursor `read` covers them.
fn unread_messages(
    group: GroupId,
    entries: Vec<SealedEntry>,
    read: u64,
    times: &Range<u64>,
) -> Vec<Message> {
    let with_seq = |entry: SealedEntry| Some((entry.decode_header().ok()?.seq, entry));
    let entries: BTreeMap<u64, SealedEntry> = entries.into_iter().filter_map(with_seq).collect();
    let other = |seq: u64| Ok::<_, Infallible>(entries.get(&seq).cloned());
    let events = entries.values().cloned();
    events
        .filter_map(|entry| Event::of(group, entry, other).ok().flatten())
        .filter(|event| times.contains(&event.time_ms()))
        .filter_map(|event| Message::of(&event.header))
        .filter(|message| message.in_thread || message.seq > read)
        .collect()
}

#[cfg(test)]
mod tests;
