//! Notifies the devices of a user who is not connected, or is not looking at any session.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_actions::kinds;
use folkmoot_ports::push::Connected;
use folkmoot_ports::{ReadState, member_of};
use folkmoot_wire::proto::{ContactValue, NewMessage, OwnValue, PushDevice};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, hiding, retry};
use futures_util::future::join_all;
use tokio::time::Instant;

use crate::Push;
use crate::audience::PrivateSettings;
use crate::badge::HOMES_WAIT;
use crate::encrypted::{Readers, with_copy, with_message};
use crate::notification::describe;
use crate::phones::has_key;
use crate::quiet;
use crate::sealed::Payload;
use crate::services::Sent;
use crate::unseen::{Conversation, Failure, KEEP, Unseen};

/// Interval between checks whether the user is still connected.
const SESSION_POLL: Duration = Duration::from_secs(5);
/// Interval between checks whether a quiet time still lasts, because the user may end it early.
pub(crate) const QUIET_CHECK: Duration = Duration::from_mins(5);
/// Interval between attempts to read the pending messages while the home of a group is unreachable.
const CATCH_UP_AGAIN: Duration = Duration::from_mins(1);
/// A message that arrived within this time needs no check of the read cursor: the group's home has
/// just found that the user has not read it.
const FRESH: Duration = Duration::from_secs(3);
/// The first and the maximum delay before a retry after a push service has failed.
const PAUSE: (Duration, Duration) = (Duration::from_secs(5), Duration::from_hours(1));
/// A device gets no further attempt this long after its first failure.
const GIVE_UP: Duration = Duration::from_hours(24);

impl Push {
    /// Notifies a user, unless they are using a session or have read everything. Puts the messages
    /// that still count for later notifications back into the inbox.
    pub(crate) async fn process_user(&self, user: UserId, mut unseen: Unseen) {
        let now = Instant::now();
        let is_connected = match self.cluster.connected(&user) {
            // The sender may still ask this node: after a split, or if this node leads again.
            Connected::Elsewhere => return self.tickets.lock().cancel(&unseen.tickets),
            Connected::Away => false,
            Connected::InUse | Connected::Unknown => true,
        };
        if is_connected && unseen.is_stored && unseen.waits_for_session(now) {
            return self.inbox.lock().put(user, unseen, now + SESSION_POLL);
        }
        let is_alone = self.users_in_flight.lock().insert(user);
        match self
            .notify_or_store(user, &mut unseen, is_connected, is_alone)
            .await
        {
            Ok(Some(again)) => self.inbox.lock().put(user, unseen, again),
            Ok(None) => {}
            Err(fault) => {
                tracing::debug!(%fault, "cannot look after the notifications of a user now: trying again");
                self.inbox.lock().put(user, unseen, now + SESSION_POLL);
            }
        }
        if is_alone {
            self.users_in_flight.lock().remove(&user);
        }
    }

    /// Like [`Push::notify`], but also recovers the pending notifications of a former leader, and
    /// stores when notifications begin or cease to be pending. A notification that is sent at once
    /// costs no write. `is_alone` is false if another task is processing the same user.
    async fn notify_or_store(
        &self,
        user: UserId,
        unseen: &mut Unseen,
        is_connected: bool,
        is_alone: bool,
    ) -> Result<Option<Instant>, Fault> {
        unseen.is_stored = false;
        let leadership = self.leadership(user).await?;
        let stored = self.push_value(user).await?;
        if !is_alone && stored.waiting_since_ms > 0 {
            // Another task has the pending messages of this user, and may be sending them.
            return Ok(Some(Instant::now() + SESSION_POLL));
        }
        let is_complete = unseen.complete_in == Some(leadership)
            || self.catch_up(user, stored.waiting_since_ms, unseen).await;
        let now = Instant::now();
        let mut again = if unseen.latest().is_none_or(|latest| now >= latest + KEEP) {
            None
        } else if is_connected && unseen.waits_for_session(now) {
            Some(now + SESSION_POLL)
        } else {
            self.notify(user, unseen, is_connected).await?
        };
        if again.is_none() {
            *unseen = Unseen::default();
        }
        unseen.waiting_since_ms = unseen.waiting_since_ms.filter(|_| unseen.is_waiting());
        let since_ms = if is_complete {
            unseen.complete_in = Some(leadership);
            unseen.waiting_since_ms.unwrap_or(0)
        } else {
            // The stored wait still stands for the messages that could not be read.
            again = again.into_iter().chain([now + CATCH_UP_AGAIN]).min();
            unseen.waiting_since_or_before(stored.waiting_since_ms)
        };
        if since_ms != stored.waiting_since_ms && !stored.devices.is_empty() {
            // The write could overwrite an earlier time that another task or another leader has
            // stored meanwhile.
            if !is_alone || self.leadership(user).await? != leadership {
                return Err(Code::Busy.into());
            }
            let (home, _) = leadership;
            self.store_wait(home, user, since_ms).await?;
        }
        unseen.is_stored = true;
        unseen.tickets.clear();
        Ok(again)
    }

    /// Notifies the user's devices of the `unseen` messages. `is_connected` says whether the user
    /// may be using a session. Returns when to process the user again, or `None` if there is
    /// nothing to notify about.
    async fn notify(
        &self,
        user: UserId,
        unseen: &mut Unseen,
        is_connected: bool,
    ) -> Result<Option<Instant>, Fault> {
        let devices = self.devices(user).await?;
        if devices.is_empty() {
            return Ok(None);
        }
        let person = kinds::person(&*self.cluster_port, user).await?;
        let now_ms = self.cluster_port.wall_ms();
        if let Some(left) = person
            .quiet_time
            .and_then(|time| quiet::remaining(&time, now_ms))
        {
            let now = Instant::now();
            unseen.held_since.get_or_insert(now);
            return Ok(Some(now + left.min(QUIET_CHECK)));
        }
        let has_read = self.forget_read(user, unseen).await;
        if is_connected && has_read && !unseen.conversations.is_empty() {
            // The user has read some messages, so somebody is looking at the session: wait again.
            unseen.held_since = None;
            return Ok(Some(Instant::now()));
        }
        let is_late = unseen.held_since.is_some() || !unseen.failures.is_empty();
        // A phone keeps the text of each conversation on its screen, so reread even fresh messages
        // for recalls and edits.
        let has_phone = devices.iter().any(has_key);
        let rereads = |one: &Conversation| is_late || (has_phone && one.has_news());
        self.refresh(user, unseen, rereads).await;
        let shown = self.wanted(user, &unseen.conversations).await?;
        if shown.is_empty() {
            return Ok(None);
        }
        let has_encrypted = shown.keys().any(GroupId::is_encrypted);
        let readers = self.readers(user, has_encrypted).await?;
        let now = Instant::now();
        let failures = self.send_all(user, &devices, &readers, &shown, &unseen.failures);
        let failures = failures.await;
        let again = failures.values().map(|failure| failure.again).min();
        unseen.notified(failures);
        let forgets = unseen.latest().unwrap_or(now) + KEEP;
        Ok(Some(again.unwrap_or(forgets).min(forgets)))
    }

    /// Notifies the devices that need it, and returns those that need another attempt.
    async fn send_all(
        &self,
        user: UserId,
        devices: &[PushDevice],
        readers: &Readers,
        shown: &BTreeMap<GroupId, Conversation>,
        failures: &BTreeMap<u64, Failure>,
    ) -> BTreeMap<u64, Failure> {
        let now = Instant::now();
        let (mut due, mut remaining) = (Vec::new(), BTreeMap::new());
        for device in devices {
            let shown = readers.conversations(device, shown);
            let news = shown
                .values()
                .filter(|conversation| conversation.has_news());
            let oldest_news = news.filter_map(|conversation| conversation.at).min();
            match failures.get(&device.device).copied() {
                // The service has asked for this pause.
                Some(mut failure) if failure.again > now => {
                    failure.missed = failure.missed.into_iter().chain(oldest_news).min();
                    remaining.insert(device.device, failure);
                }
                None if oldest_news.is_none() => {}
                before => due.push((device, before)),
            }
        }
        let badges = match due.iter().any(|(device, _)| has_key(device)) {
            true => self.badges(user).await.ok(),
            false => None,
        };
        let sent = join_all(due.into_iter().map(async |(device, before)| {
            let shown = readers.conversations(device, shown);
            let missed = before.and_then(|failure| failure.missed);
            let (sent, missed) = match has_key(device) {
                true => {
                    self.notify_phone(user, device, &shown, (missed, badges.as_ref()))
                        .await
                }
                false => (self.notify_unsealed(user, device, &shown).await, None),
            };
            let failure = next_failure(&sent, before, Instant::now(), self.random())?;
            Some((device.device, Failure { missed, ..failure }))
        }));
        remaining.extend(sent.await.into_iter().flatten());
        remaining
    }

    /// Updates `unseen` with what happened while the messages waited: the end of the user's
    /// membership, and recalls and edits in the conversations for which `rereads` is true. If a
    /// home is unreachable, or this node's replica lags behind, the group's messages stay as they
    /// are.
    async fn refresh(
        &self,
        user: UserId,
        unseen: &mut Unseen,
        rereads: impl Fn(&Conversation) -> bool,
    ) {
        let all = unseen.conversations.iter_mut();
        let all = all.filter(|(_, one)| rereads(one) || !one.has_news());
        let refreshed = join_all(all.map(async |(group, conversation)| {
            // Skip a lagging replica: it lacks the messages, and perhaps the user's join.
            let head = self.cluster_port.head(*group).await.ok().flatten();
            if head.is_none_or(|head| head.seq < conversation.newest()) {
                return;
            }
            let member = self.cluster_port.row(*group, RowKey::Member(user)).await;
            if member.is_ok_and(|row| member_of(row).is_err()) {
                return conversation.messages.clear();
            }
            let seqs = conversation.messages.keys().copied().collect();
            if rereads(conversation)
                && let Ok(current) = self.contents(*group, seqs).await
            {
                conversation.set_messages(current);
            }
        }));
        let _ = tokio::time::timeout(HOMES_WAIT, refreshed).await;
        unseen.forget_empty();
    }

    /// Forgets messages that the user has read since they arrived, and returns whether there were
    /// any. If a home is unreachable, they stay.
    async fn forget_read(&self, user: UserId, unseen: &mut Unseen) -> bool {
        let old = |one: &Conversation| one.at.is_none_or(|at| at.elapsed() > FRESH);
        let all = unseen.conversations.iter();
        let groups: Vec<GroupId> = all
            .filter(|(_, one)| old(one) || one.messages.len() > 1)
            .map(|(group, _)| *group)
            .collect();
        if groups.is_empty() {
            return false;
        }
        let mut has_read = false;
        let mut all = unseen
            .conversations
            .values()
            .flat_map(|one| one.messages.values());
        let states = match all.any(|message| message.thread > 0) {
            true => self.cluster_port.inboxes(user, &groups),
            false => self.cluster_port.read_states(user, &groups),
        };
        for (group, state) in groups.iter().zip(states.await) {
            if let (Some(conversation), Some(state)) = (unseen.conversations.get_mut(group), state)
            {
                let before = conversation.messages.len();
                conversation.messages.retain(|_, one| !is_read(one, &state));
                has_read |= conversation.messages.len() < before;
            }
        }
        unseen.forget_empty();
        has_read
    }

    /// Filters `unseen` by the user's private settings, which only the user's home has: mutes,
    /// blocked senders and hidden messages.
    async fn wanted(
        &self,
        user: UserId,
        unseen: &BTreeMap<GroupId, Conversation>,
    ) -> Result<BTreeMap<GroupId, Conversation>, Fault> {
        let (own, now_ms) = (user.self_group(), self.cluster_port.wall_ms());
        let mut wanted = unseen.clone();
        let mut blocked = BTreeMap::new();
        for (group, conversation) in &mut wanted {
            let kept: OwnValue = self.row(own, RowKey::Own(*group)).await?;
            let senders = conversation.messages.values().map(|one| one.sender.clone());
            for sender in senders.collect::<BTreeSet<_>>() {
                if let Ok(id) = UserId::from_slice(&sender)
                    && !blocked.contains_key(&sender)
                {
                    let contact: ContactValue = self.row(own, RowKey::Contact(id)).await?;
                    blocked.insert(sender, contact.blocked);
                }
            }
            conversation.messages.retain(|_, message| {
                let choices = PrivateSettings {
                    is_muted: kept.muted_until_ms > now_ms,
                    blocks_sender: blocked.get(&message.sender) == Some(&true),
                };
                choices.allow(&user, message) && !hiding::is_hidden(&kept.hidden, message.seq)
            });
        }
        wanted.retain(|_, one| !one.messages.is_empty());
        Ok(wanted)
    }

    /// Sends one notification about all conversations, to a device that has not registered a key.
    async fn notify_unsealed(
        &self,
        user: UserId,
        device: &PushDevice,
        shown: &BTreeMap<GroupId, Conversation>,
    ) -> Sent {
        let target = device.target.clone().unwrap_or_default();
        let Some(notification) = describe(shown, &target, &self.wording(&target)) else {
            return Sent::Done;
        };
        let payload = Payload::Plain(match with_message(&notification, &target, shown) {
            Some(complete) => with_copy(complete, self.key_copy(user, shown).await.as_ref()),
            None => notification,
        });
        self.send_to(user, device, &payload).await
    }

    /// Makes one attempt, and removes the device if its push service no longer knows it.
    pub(crate) async fn send_to(
        &self,
        user: UserId,
        device: &PushDevice,
        payload: &Payload,
    ) -> Sent {
        let Some(target) = &device.target else {
            return Sent::Done;
        };
        let (key, now_ms) = (self.key(), self.cluster_port.wall_ms());
        let mut id = [0; 16];
        self.cluster_port.random(&mut id);
        let id = format!("push_{:032x}", u128::from_be_bytes(id));
        let sent = self
            .services
            .send(target, payload, key, (&id, now_ms))
            .await;
        self.note(user, device, &sent);
        if matches!(sent, Sent::Done) {
            let mut texts = self.texts.lock();
            texts.sent(user, device.device, payload, Instant::now());
        }
        if matches!(sent, Sent::Ended) {
            self.forget_device(user, device).await;
        }
        sent
    }
}

/// Whether the user has read a message. The group's read cursor does not cover replies that are
/// only in a thread.
fn is_read(message: &NewMessage, state: &ReadState) -> bool {
    let mut threads = state.inbox.iter().flat_map(|inbox| &inbox.threads);
    let thread = threads.find(|thread| thread.root == message.thread);
    if thread.is_some_and(|thread| thread.read >= message.seq) {
        return true;
    }
    match message.in_thread {
        // Check `thread.last`, because a lagging replica may not know yet that this reply makes the
        // user follow again.
        true => thread.is_some_and(|thread| thread.off && thread.last >= message.seq),
        false => state.cursor.is_some_and(|cursor| cursor.seq >= message.seq),
    }
}

/// Returns the retry state after an attempt, with exponential backoff. `None` if the device needs
/// no further attempt.
pub(crate) fn next_failure(
    sent: &Sent,
    before: Option<Failure>,
    now: Instant,
    random: u64,
) -> Option<Failure> {
    let Sent::Later(wait) = sent else {
        return None;
    };
    let (first, count) = before.map_or((now, 0), |failure| (failure.first, failure.count));
    let backoff = (PAUSE.0 * 2u32.saturating_pow(count.min(16))).min(PAUSE.1);
    let again = now + retry::pause(backoff, wait.unwrap_or_default(), random).min(GIVE_UP);
    (again < first + GIVE_UP).then_some(Failure {
        first,
        count: count + 1,
        again,
        missed: None,
    })
}

#[cfg(test)]
mod tests;
