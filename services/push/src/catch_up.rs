//! Rebuilds the notifications that were pending in the memory of a former leader, because of a
//! session in use, a quiet time or a failing push service. Only the time at which the wait began is
//! stored with the user. The messages come from the read cursors and the logs of the user's groups.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::all_messages;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::calls::group_of;
use folkmoot_ports::events::Event;
use folkmoot_ports::{ReadState, member_of};
use folkmoot_wire::proto::{AbsentNews, SealedEntry, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits, retry};
use futures_util::future::join_all;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use crate::Push;
use crate::audience::{needs_mention, wanted};
use crate::gathered::Message;
use crate::home::Home;
use crate::members::shown_name;
use crate::unseen::{Leadership, MESSAGES, Unseen};

/// Interval between checks for shards that this node has begun to lead.
const POLL_EVERY: Duration = Duration::from_secs(2);
/// Maximum random delay before a search for users with pending notifications. It gives the replicas
/// of a node that has just started time to catch up.
const PAUSE: Duration = Duration::from_secs(10);
/// Maximum age of a replica's last entry for the replica to count as up to date, in milliseconds.
/// Such a replica has all messages from before the change of leader, because a new leader waits at
/// least half of `PAUSE` before it searches for pending notifications.
const RECENT_MS: u64 = 3_000;
/// Maximum number of concurrent requests for the heads of one user's groups.
const HEADS_AT_ONCE: usize = 16;

impl Push {
    /// Searches for users with pending notifications, once for each shard and term in which this
    /// node leads.
    pub(crate) async fn recover_led_shards(self: &Arc<Self>) {
        let mut searches = BTreeMap::new();
        loop {
            let led = self.cluster.led_shards();
            for (shard, term) in led.iter().copied() {
                searches.entry((shard, term)).or_insert_with(|| {
                    AbortOnDropHandle::new(tokio::spawn(Arc::clone(self).take_over(shard)))
                });
            }
            searches.retain(|key, _| led.contains(key));
            self.tickets.lock().forget_abandoned(Instant::now());
            sleep_until(self.cluster_port.next_beat(POLL_EVERY)).await;
        }
    }

    /// Finds the pending notifications of a shard that this node has begun to lead. Retries until
    /// that succeeds.
    async fn take_over(self: Arc<Self>, shard: ShardId) {
        loop {
            sleep(retry::pause(PAUSE, Duration::ZERO, self.random())).await;
            let Err(fault) = self.find_waiting_users(shard).await else {
                return;
            };
            tracing::info!(shard = shard.0, %fault, "cannot find the waiting push notifications now: trying again");
        }
    }

    /// Queues the shard's users who have pending notifications. Reads one row per user from the
    /// local store.
    async fn find_waiting_users(&self, shard: ShardId) -> Result<(), Fault> {
        self.cluster.confirm_leader(shard).await?;
        let mut from = Bytes::new();
        loop {
            let (users, next) = self.cluster.users(shard, from)?;
            for user in users {
                if self.push_value(user).await?.waiting_since_ms > 0 {
                    let mut inbox = self.inbox.lock();
                    inbox.put(user, Unseen::default(), Instant::now());
                }
            }
            if next.is_empty() {
                return Ok(());
            }
            from = next;
            yield_now().await;
        }
    }

    /// This node's leadership of the user's home. In each new one, first waits until the local
    /// replica has what former leaders have stored.
    ///
    /// # Errors
    /// `unavailable` if this node does not lead that home.
    pub(crate) async fn leadership(&self, user: UserId) -> Result<Leadership, Fault> {
        let home = Home::of_slot(&*self.cluster_port, user.region(), user.slot());
        let mut led = self.cluster.led_shards().into_iter();
        let led = led.find(|(shard, _)| home.is_some_and(|home| home.shard == *shard));
        let (shard, term) = led.ok_or(Code::Unavailable)?;
        if self.confirmed_terms.lock().get(&shard) != Some(&term) {
            self.cluster.confirm_leader(shard).await?;
            self.confirmed_terms.lock().insert(shard, term);
        }
        Ok((shard, term))
    }

    /// Adds the messages that have been pending since `stored_ms` to `unseen`. Returns false if some
    /// of them cannot be read now.
    pub(crate) async fn catch_up(&self, user: UserId, stored_ms: u64, unseen: &mut Unseen) -> bool {
        if stored_ms == 0 {
            return true;
        }
        let since_ms = stored_ms.max(self.oldest_ms());
        if let Err(fault) = self.catch_up_user(user, since_ms, unseen).await
            && since_ms == stored_ms
        {
            tracing::debug!(%fault, "cannot read all waiting messages of a user now: trying again");
            return false;
        }
        unseen.waiting_since_ms = Some(unseen.waiting_since_or_before(stored_ms));
        true
    }

    /// Adds the user's unread messages since `since_ms` to `unseen`. A group that fails does not
    /// stop the others. After a success, the caller may clear the stored `waiting_since_ms`, so
    /// this confirms with the groups' homes that the replicas do not lag.
    async fn catch_up_user(
        &self,
        user: UserId,
        since_ms: u64,
        unseen: &mut Unseen,
    ) -> Result<(), Fault> {
        let groups = self.listed_groups(user).await?;
        let states = self.cluster_port.inboxes(user, &groups).await;
        let now_ms = self.cluster_port.wall_ms();
        let (mut result, mut old_heads) = (Ok(()), Vec::new());
        for (group, state) in groups.into_iter().zip(states) {
            if let Some(seq) = state.as_ref().and_then(|state| idle_head(state, now_ms)) {
                old_heads.push((group, seq));
            }
            let found = match state {
                Some(state) => self.waiting_news(user, group, &state, since_ms).await,
                None => Err(Code::Unavailable.into()),
            };
            match found {
                Ok(Some(news)) => {
                    // Do not evict a conversation to make room: it would count as new again at each
                    // further attempt.
                    if unseen.has_room_for(&group)
                        && let Some(news) = self.rings.without_ringing(user, group, &news)
                    {
                        unseen.add(Unseen::of(group, &news, Instant::now()));
                    }
                }
                Ok(None) => {}
                Err(fault) => result = Err(fault),
            }
        }
        result?;
        for some in old_heads.chunks(HEADS_AT_ONCE) {
            let mut checks = Vec::new();
            for (group, seq) in some {
                checks.push(self.check_head(*group, *seq));
            }
            for checked in join_all(checks).await {
                checked?;
            }
        }
        Ok(())
    }

    /// Fails if the home of the group has entries after `seq`, or cannot be asked now.
    async fn check_head(&self, group: GroupId, seq: u64) -> Result<(), Fault> {
        match self.cluster_port.home_head(group).await {
            Ok(Some(head)) if head.seq > seq => Err(Fault::new(
                Code::Unavailable,
                "this node's replica of a group lags behind its home",
            )),
            Err(fault) if fault.code.temporary() => Err(fault),
            _ => Ok(()),
        }
    }

    /// Returns the group's unread messages since `since_ms` that should notify the user; `None` if
    /// there are none.
    async fn waiting_news(
        &self,
        user: UserId,
        group: GroupId,
        state: &ReadState,
        since_ms: u64,
    ) -> Result<Option<AbsentNews>, Fault> {
        let newest = Hlc::from_u64(state.head.as_ref().map_or(0, |head| head.hlc));
        if newest.millis() < since_ms || candidates(state, true).is_empty() {
            return Ok(None);
        }
        let port = &*self.cluster_port;
        let Ok(member) = member_of(port.row(group, RowKey::Member(user)).await?) else {
            return Ok(None);
        };
        let value = group_of(port.row(group, RowKey::Group).await?);
        let with_newest = !needs_mention(&value) || state.unread_at_all() > 0;
        let mut entries = Vec::new();
        for seqs in candidates(state, with_newest).chunks(limits::MESSAGES) {
            entries.extend(all_messages(port, group, seqs.to_vec()).await?.entries);
        }
        let messages = unread_messages(group, entries, read_seq(state), since_ms);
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
        if contents.is_empty() {
            return Ok(None);
        }
        Ok(Some(AbsentNews {
            name: shown_name(&value),
            messages: contents.into_values().collect(),
            ..AbsentNews::default()
        }))
    }
}

/// The seq of the last entry in `state`, if a lagging replica could lack waiting messages after it.
/// A recent entry gives `None`, or else the replica of a busy group would always seem to lag.
fn idle_head(state: &ReadState, now_ms: u64) -> Option<u64> {
    let head = state.head.as_ref();
    let (seq, hlc) = head.map_or((0, 0), |head| (head.seq, head.hlc));
    (Hlc::from_u64(hlc).millis() + RECENT_MS < now_ms).then_some(seq)
}

fn read_seq(state: &ReadState) -> u64 {
    state.cursor.as_ref().map_or(0, |cursor| cursor.seq)
}

/// The seqs of the unread entries that may notify, ascending: mentions, and the last replies in
/// followed threads. With `with_newest`, also the newest [`MESSAGES`] entries.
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

/// Returns the messages among `entries` from the time `since_ms` on, except those that the read
/// cursor `read` covers.
fn unread_messages(
    group: GroupId,
    entries: Vec<SealedEntry>,
    read: u64,
    since_ms: u64,
) -> Vec<Message> {
    let with_seq = |entry: SealedEntry| Some((entry.decode_header().ok()?.seq, entry));
    let entries: BTreeMap<u64, SealedEntry> = entries.into_iter().filter_map(with_seq).collect();
    let other = |seq: u64| Ok::<_, Infallible>(entries.get(&seq).cloned());
    let events = entries.values().cloned();
    events
        .filter_map(|entry| Event::of(group, entry, other).ok().flatten())
        .filter(|event| event.time_ms() >= since_ms)
        .filter_map(|event| Message::of(&event.header))
        .filter(|message| message.in_thread || message.seq > read)
        .collect()
}

#[cfg(test)]
mod tests;
