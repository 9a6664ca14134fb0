//! The sessions of one group, and the distribution of new entries and rows among them. A session is
//! *active* if its client has the group open, and otherwise *passive*. The *head* summarizes the
//! group's state, with its newest entry. *Rows* are its data outside the log.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_ports::HeadCounters;
use folkmoot_wire::proto::{GroupPush, Head, MemberStatus, Mentions, Row, SealedEntry, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, limits};
use tokio::time::Instant;

use super::delayed::{CountPace, Delayed, quiet_member};
use super::head_subscription::HeadSubscription;
use super::revocations::Revocations;
use super::senders::Senders;
use super::subscriber::{FrameCache, GroupInfo, Subscriber};
use super::window::Window;
use crate::frames::keys_changed;
use crate::options::WindowOptions;
use crate::outbound::recipient::{Recipient, SessionId};
use crate::outbound::turns::Turn;

/// The consequences of a push, which `Fanout` carries out.
#[derive(Default)]
pub(super) struct PushEffects {
    /// Whether to tell passive sessions about new entries.
    pub(super) bump: bool,
    /// The users whom the new entries mention.
    pub(super) mentions: Option<Mentions>,
    /// When the group's batching window has to be closed.
    pub(super) deadline: Option<Instant>,
    /// Number of queued frames with entries.
    pub(super) delivered: u64,
    /// The entries in the queued frames.
    pub(super) entries: Vec<SealedEntry>,
    /// In a group with many sessions, the writers that have yet to be woken.
    pub(super) turns: Vec<Turn>,
    /// Sessions that have lost access.
    pub(super) revoked: Vec<Subscriber>,
    /// Whether the access of a suspended session has to be checked.
    pub(super) check: bool,
    /// Users who are no longer members.
    pub(super) left: Vec<UserId>,
    /// Members who now show their presence in this group.
    pub(super) visible: Vec<UserId>,
}

/// A session whose user belongs to the group, but does not have it open. It gets bumps (notices
/// with the unread count) once a second, and at once for a mention. A watcher (a reader who is not
/// a member) who joins is passive too: a bump makes its client activate the group as a member.
pub(super) struct Passive {
    pub(super) recipient: Arc<Recipient>,
    /// The `count` of the user's cursor, as last known. An outdated value makes the unread
    /// count too high, never too low. `None`: not looked up yet.
    pub(super) cursor_count: Option<u64>,
    /// Whether an entry since the last bump mentions the user.
    mentioned: bool,
    /// The seq of the head that was sent early because of a mention; 0: none since the last
    /// regular bump.
    sent_early: u64,
}

impl Passive {
    pub(super) fn new(recipient: Arc<Recipient>, cursor_count: Option<u64>) -> Self {
        Self {
            recipient,
            cursor_count,
            mentioned: false,
            sent_early: 0,
        }
    }

    /// Sends a bump at once because an entry mentions the user. Only one such bump is sent
    /// early; further mentions wait for the next regular bump.
    pub(super) fn mention(&mut self, group: GroupId, head: &Head) {
        self.mentioned = true;
        if self.recipient.bumps && self.sent_early == 0 && self.send(group, head) {
            self.sent_early = head.seq;
            self.recipient.outbound.wake();
        }
    }

    /// Sends a regular bump if there are new entries. Returns whether the caller has to wake
    /// the writer.
    pub(super) fn bump(&mut self, group: GroupId, head: &Head) -> bool {
        std::mem::take(&mut self.sent_early) < head.seq && self.send(group, head)
    }

    /// Records that a message sent by this session has moved the user's cursor. The next regular
    /// bump tells the session.
    pub(super) fn has_sent(&mut self, count: Option<u64>) {
        self.cursor_count = self.cursor_count.max(count);
        self.sent_early = 0;
    }

    /// Sends a bump because the user has read up to the running `count`, or changed a setting
    /// (`None`). Returns whether the caller has to wake the writer.
    pub(super) fn own_state_changed(
        &mut self,
        group: GroupId,
        head: &Head,
        count: Option<u64>,
    ) -> bool {
        if count.is_some() && count <= self.cursor_count {
            return false;
        }
        self.cursor_count = self.cursor_count.max(count);
        self.recipient.bumps && self.send(group, head)
    }

    /// Queues a bump. Returns false if it cannot, because the number of unread entries is unknown.
    fn send(&mut self, group: GroupId, head: &Head) -> bool {
        let Some(count) = self.cursor_count else {
            return false;
        };
        let unread = head.count.saturating_sub(count.max(head.deleted().count));
        // A reply in a thread can mention the user without being unread in the group.
        let may_be_unread = unread > 0 || self.recipient.threads;
        let mentioned = std::mem::take(&mut self.mentioned) && may_be_unread;
        let outbound = &self.recipient.outbound;
        outbound.bump(group, head, unread, mentioned);
        true
    }
}

/// A group with at least one session on this node.
#[derive(Default)]
pub(super) struct GroupState {
    pub(super) active: BTreeMap<SessionId, Subscriber>,
    /// The number of sessions on all nodes that have the group active. It is not updated for small
    /// changes.
    pub(super) viewers: Option<u64>,
    pub(super) viewers_pace: CountPace,
    pub(super) passive: BTreeMap<SessionId, Passive>,
    pub(super) head: Option<Head>,
    /// Keeps `head` up to date. Created for the first passive session that gets bumps.
    pub(super) head_subscription: Option<HeadSubscription>,
    pub(super) members: u32,
    admits_watchers: bool,
    /// Whether a watcher may be among the active sessions.
    pub(super) has_watchers: bool,
    delayed: Delayed,
    window: Window,
    /// Tracks the senders whose faces (name and picture) go out with their entries. Created for the
    /// first active session that accepts faces.
    pub(super) senders: Option<Box<Senders>>,
    /// The last seq that was published here, or that is known to be readable.
    entries_to: u64,
}

impl GroupState {
    pub(super) fn is_idle(&self) -> bool {
        self.active.is_empty() && self.passive.is_empty()
    }

    /// Whether a new head has arrived without its entries, while active sessions wait for those
    /// entries.
    pub(super) fn is_behind(&self) -> bool {
        let head = self.head.as_ref().map_or(0, |head| head.seq);
        !self.active.is_empty() && head > self.entries_to
    }

    /// Takes the member count, settings and head from a fresh read of the group.
    pub(super) fn update(&mut self, info: &GroupInfo) {
        self.members = info.value.member_count;
        self.admits_watchers = info.value.admits_watchers();
        if !self.active.values().any(Subscriber::is_live) {
            self.delayed.note_settings(&info.value);
        }
        self.entries_to = self.entries_to.max(info.head.seq);
        self.update_head(&info.head);
    }

    /// Keeps the head if it is newer than the known one.
    pub(super) fn update_head(&mut self, head: &Head) {
        let newer = |known: &Head| (known.seq, known.version) < (head.seq, head.version);
        if self.head.as_ref().is_none_or(newer) {
            self.head = Some(head.clone());
        }
    }

    /// Distributes one push. `rows` is the result of [`Self::rows_to_push`] for it.
    pub(super) fn publish(
        &mut self,
        group: GroupId,
        push: &GroupPush,
        rows: &[Row],
        now: Instant,
        options: &WindowOptions,
    ) -> PushEffects {
        let mut effects = PushEffects::default();
        let no_head = Head::default();
        let head = push.head.as_ref().unwrap_or(&no_head);
        let known = self.head.as_ref().map_or(0, |head| head.seq);
        self.update_head(head);
        effects.bump = head.seq > known && !self.passive.is_empty();
        if effects.bump {
            effects.mentions = push.mentions_after(known);
        }
        let seqs = seqs_of(push);
        if let Some(seqs) = &seqs {
            self.entries_to = self.entries_to.max(*seqs.end());
        }
        let nothing = seqs.is_none() && rows.is_empty() && push.gone.is_empty();
        if self.active.is_empty() || nothing {
            return effects;
        }
        let seqs = seqs.into_iter().flatten();
        let entries: Vec<_> = seqs.zip(push.entries.iter().cloned()).collect();
        let mut revocations = Revocations::of(&entries, rows, &push.gone);
        if self.has_watchers {
            revocations.read_for_watchers(&entries, rows);
        }
        effects.left.extend(revocations.revoked.keys().copied());
        effects.visible.extend(rows.iter().filter_map(visible));
        let separate = !revocations.is_empty()
            || entries
                .first()
                .is_some_and(|(from, _)| !self.window.gathered().continues(*from));
        if separate && self.window.is_open() {
            self.flush(group, now, options, &Revocations::default(), &mut effects);
        }
        let small = self.is_small();
        let gathered = self.window.open(now);
        gathered.add(&entries, rows, head, small);
        if !small && let Some(senders) = &mut self.senders {
            senders.add(group, &entries);
            self.window.hold(senders.is_waiting());
        }
        if !revocations.is_empty() || self.window.is_due(now, options) {
            self.flush(group, now, options, &revocations, &mut effects);
        } else {
            effects.deadline = self.window.deadline(options);
        }
        effects
    }

    /// Returns the changed rows to push now, and sets aside those that [`Self::push_delayed`] sends
    /// later. `is_among` says whether one of the sessions belongs to a user.
    pub(super) fn rows_to_push(
        &mut self,
        push: &GroupPush,
        now: Instant,
        is_among: impl Fn(&UserId, &BTreeMap<SessionId, Subscriber>) -> bool,
    ) -> Vec<Row> {
        for row in &push.rows {
            if let Some(row::Value::Group(value)) = &row.value {
                self.members = value.member_count;
                self.admits_watchers = value.admits_watchers();
            }
        }
        if self.active.is_empty() {
            self.delayed = Delayed::default();
            return Vec::new();
        }
        if self.has_watchers && !self.admits_watchers {
            // The group's row ends the access of the watchers, so it must not wait.
            self.delayed.forget_settings();
        }
        let small = self.is_small();
        let mut rows = self.delayed.filter(push, small, now);
        // A flush visits every session, so a row without a reader here must not cause one.
        rows.retain(|row| only_reader(row, small).is_none_or(|user| is_among(&user, &self.active)));
        rows
    }

    pub(super) fn has_delayed(&self) -> bool {
        !self.delayed.is_empty()
    }

    /// Sends the delayed rows that are due, with everything that the batching window has gathered.
    pub(super) fn push_delayed(
        &mut self,
        group: GroupId,
        now: Instant,
        options: &WindowOptions,
    ) -> PushEffects {
        let mut effects = PushEffects::default();
        if self.active.is_empty() {
            self.delayed = Delayed::default();
        }
        let Some(head) = self.head.clone() else {
            return effects;
        };
        let rows = self.delayed.take_due(self.active.len(), now);
        if rows.is_empty() {
            return effects;
        }
        let small = self.is_small();
        let gathered = self.window.open(now);
        gathered.add(&[], &rows, &head, small);
        // A first cursor stays public, even if its member has read with receipts off since.
        let is_cursor = |one: &&Row| small && matches!(one.value, Some(row::Value::Cursor(_)));
        let cursors = rows.iter().filter(is_cursor);
        gathered.public.extend(cursors.map(|one| one.key.clone()));
        self.flush(group, now, options, &Revocations::default(), &mut effects);
        effects
    }

    /// Counts the sessions of these users as viewers from now on. Returns whether any was hidden.
    pub(super) fn count_as_viewers(&mut self, users: &[UserId]) -> bool {
        let mut has_changed = false;
        for subscriber in self.active.values_mut() {
            if subscriber.is_hidden && users.contains(&subscriber.recipient.user) {
                (subscriber.is_hidden, has_changed) = (false, true);
            }
        }
        has_changed
    }

    /// Whether the sessions get the number of viewers. In a tiny group, it would reveal what a
    /// single member does.
    pub(super) fn shows_viewers(&self) -> bool {
        self.admits_watchers || self.members > limits::live::TINY_GROUP
    }

    pub(super) fn is_small(&self) -> bool {
        self.members <= limits::SMALL_GROUP
    }

    /// Closes the batching window at its deadline, unless the window was closed and opened again
    /// since the timer was set.
    pub(super) fn close_window(
        &mut self,
        group: GroupId,
        now: Instant,
        options: &WindowOptions,
    ) -> PushEffects {
        self.window.timer_fired();
        self.flush_if_due(group, now, options)
    }

    /// Handles a finished read of a sender's face. A late face opens a batching window, as an entry
    /// does, so that many faces share a frame.
    pub(super) fn face_read(
        &mut self,
        group: GroupId,
        user: UserId,
        now: Instant,
        options: &WindowOptions,
    ) -> PushEffects {
        if let Some(senders) = &mut self.senders {
            if senders.read_ended(user) {
                self.window.open(now);
            }
            self.window.hold(senders.is_waiting());
        }
        self.flush_if_due(group, now, options)
    }

    fn flush_if_due(
        &mut self,
        group: GroupId,
        now: Instant,
        options: &WindowOptions,
    ) -> PushEffects {
        let mut effects = PushEffects::default();
        if self.window.is_due(now, options) {
            self.flush(group, now, options, &Revocations::default(), &mut effects);
        } else {
            effects.deadline = self.window.deadline(options);
        }
        effects
    }

    /// Gives up on entries that the head has announced but that have not arrived. Suspends the
    /// sessions that lack them, because a missing entry may revoke their access. Returns whether
    /// their access has to be checked.
    pub(super) fn stop_waiting(&mut self) -> bool {
        let head = self.head.as_ref().map_or(0, |head| head.seq);
        self.entries_to = self.entries_to.max(head);
        let mut check = false;
        for subscriber in self.active.values_mut() {
            check |= subscriber.stop_waiting(head);
        }
        check
    }

    /// Forgets the head and suspends all sessions, because both may be based on outdated
    /// data. Returns whether a check is necessary.
    pub(super) fn suspend(&mut self) -> bool {
        self.head = None;
        let mut check = false;
        for subscriber in self.active.values_mut() {
            check |= subscriber.suspend();
        }
        check
    }

    /// Suspends the live sessions. Returns whether there were any.
    pub(super) fn suspend_live(&mut self) -> bool {
        let mut check = false;
        for subscriber in self.active.values_mut() {
            check |= subscriber.is_live() && subscriber.suspend();
        }
        check
    }

    /// Queues a frame with tentative entries. A session whose queue is full gets the entries only
    /// when they are committed.
    pub(super) fn push_tentative(&self, group: &GroupId, frame: &Bytes) {
        for subscriber in self.active.values() {
            let recipient = &subscriber.recipient;
            if recipient.tentative && subscriber.is_live() && !subscriber.waits_for_keys() {
                recipient.outbound.push_optional(group, frame.clone());
            }
        }
    }

    /// Closes the batching window and sends what it has gathered.
    fn flush(
        &mut self,
        group: GroupId,
        now: Instant,
        options: &WindowOptions,
        revocations: &Revocations,
        effects: &mut PushEffects,
    ) {
        let gathered = self.window.close(now, self.active.len(), options);
        let faces = self.senders.as_deref_mut().and_then(Senders::take_faces);
        if gathered.is_empty() && faces.is_none() {
            return;
        }
        let small = self.is_small();
        if faces.is_some() && !self.active.values().any(|one| one.recipient.faces) {
            self.senders = None;
        }
        let mut shared = FrameCache::new(faces);
        let has_new_keys =
            group.is_encrypted() && gathered.rows.contains_key(&RowKey::GroupKeys.to_bytes());
        let new_keys = has_new_keys.then(|| keys_changed(&group));
        let mut revoked = Vec::new();
        let sessions = self.active.len();
        for (id, subscriber) in &mut self.active {
            let turn = Turn::among(sessions, &subscriber.recipient.outbound);
            effects.turns.extend(turn);
            effects.delivered +=
                subscriber.push_entries(&group, &gathered, revocations, &mut shared);
            if let Some(first) = subscriber.revocation(revocations) {
                if subscriber.revoke(group, first, revocations) {
                    revoked.push(*id);
                }
                continue;
            }
            if subscriber.recipient.rows {
                subscriber.push_rows(&group, &gathered, small, &mut shared);
            }
            if subscriber.recipient.chat {
                subscriber.push_reactions(&group, &gathered, &mut shared);
                subscriber.push_profile(&group, &gathered, &mut shared);
                subscriber.push_notes(&group, &gathered, &mut shared);
            }
            if let Some(frame) = &new_keys {
                subscriber.push_or_gap(group, &gathered.head, frame.clone());
            }
            effects.check |= subscriber.is_suspended();
        }
        let removed = revoked.into_iter().filter_map(|id| self.active.remove(&id));
        effects.revoked.extend(removed);
        if !revocations.closed.is_empty() {
            self.has_watchers = self.active.values().any(Subscriber::is_watcher);
        }
        if effects.delivered > 0 {
            effects.entries.extend(gathered.entries);
        }
    }
}

/// The user of a row that no other user gets, and that revokes nothing: the row of a member who
/// joined without an entry, or a cursor in a group that is not `small`.
fn only_reader(row: &Row, small: bool) -> Option<UserId> {
    match RowKey::from_slice(&row.key).ok()? {
        RowKey::Member(user) if quiet_member(row).is_some() => Some(user),
        RowKey::Cursor(user) if !small => Some(user),
        _ => None,
    }
}

/// The user of a member row, if that member shows their presence. `None` for a user who has just
/// joined without an entry, whom no client watches.
fn visible(row: &Row) -> Option<UserId> {
    let Some(row::Value::Member(member)) = &row.value else {
        return None;
    };
    let authority = member.authority.unwrap_or_default();
    let is_member = authority.status() == MemberStatus::Member && authority.quiet == 0;
    match RowKey::from_slice(&row.key) {
        Ok(RowKey::Member(user)) if is_member && !authority.only_added => Some(user),
        _ => None,
    }
}

/// The seqs of the entries of a push; `None` if it has no entries or is inconsistent.
fn seqs_of(push: &GroupPush) -> Option<RangeInclusive<u64>> {
    let covers = push.covers?;
    let last = (push.entries.len() as u64).checked_sub(1)?;
    (covers.to.checked_sub(covers.from)? == last).then_some(covers.from..=covers.to)
}
