//! Rate-limits the read marks (a client's reports of how far its user has read) of large groups,
//! because each mark travels to every node that has the group.
//!
//! A reader's first mark goes to the home at once. After that, only the furthest mark is sent after
//! each pause. Marks are held back only while the user's only session is in use and has the group
//! active: this edge then answers all requests of the user, and the session suppresses push
//! notifications.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_ports::Progress;
use folkmoot_wire::proto::CursorValue;
use folkmoot_wire::{GroupId, UserId, limits};
use tokio::time::Instant;

use super::Core;
use crate::outbound::recipient::{Recipient, SessionId};

/// How long an accepted mark takes at most to reach the group's home and its followers, unless they
/// fail.
const SETTLE: Duration = limits::CURSOR_FLUSH.saturating_mul(3);

/// How far a user has read.
#[derive(Clone, Copy)]
pub(crate) struct Mark {
    pub(crate) cursor: CursorValue,
    /// Whether the mark is hidden from others, who then get no read receipt.
    pub(crate) is_hidden: bool,
}

/// The rate-limiting state of one user in one group.
struct Reader {
    session: SessionId,
    /// The user's highest read mark in the group.
    mark: Mark,
    /// Whether `mark` is held back: the cluster has not accepted it yet.
    is_held: bool,
    /// When the cluster last accepted a mark of this reader.
    sent: Instant,
}

impl Reader {
    /// Whether the furthest mark was sent, and has had time to reach the home and its followers.
    fn is_settled(&self, now: Instant) -> bool {
        !self.is_held && now >= self.sent + SETTLE
    }
}

/// The users whose read marks this edge rate-limits.
#[derive(Default)]
pub(super) struct ReadMarks {
    readers: BTreeMap<(UserId, GroupId), Reader>,
    /// The sessions whose user is now away, each with the time at which to report that to presence.
    turning_away: BTreeMap<SessionId, Instant>,
}

impl Core {
    /// Returns the interval at which a session's read marks in a group are sent, or `None` if they
    /// are sent at once.
    pub(crate) fn mark_pause(
        &self,
        session: SessionId,
        user: UserId,
        group: GroupId,
    ) -> Option<Duration> {
        let pause = limits::read_mark_pause(self.fanout.members_if_active(session, &group)?)?;
        self.presence.uses_only(&user, session).then_some(pause)
    }

    /// Sends or holds back a mark that has a [pause](Self::mark_pause). Returns false if it did
    /// neither, so that the caller has to send the mark.
    #[must_use]
    pub(crate) fn pace_mark(&self, recipient: &Recipient, group: GroupId, mark: Mark) -> bool {
        let (session, user) = (recipient.id, recipient.user);
        let mut marks = self.read_marks.lock();
        if self.draining.is_cancelled() || marks.turning_away.contains_key(&session) {
            return false;
        }
        if let Some(reader) = marks.readers.get_mut(&(user, group)) {
            reader.session = session;
            if mark.cursor.seq > reader.mark.cursor.seq {
                (reader.mark, reader.is_held) = (mark, true);
            }
            return true;
        }
        if marks.readers.len() >= limits::PACED_READERS || !self.send_mark(user, group, mark) {
            return false;
        }
        let reader = Reader {
            session,
            mark,
            is_held: false,
            sent: Instant::now(),
        };
        marks.readers.insert((user, group), reader);
        true
    }

    /// The user's cursor, if a mark at this edge is further than the `stored` one.
    pub(crate) fn paced_cursor(
        &self,
        user: UserId,
        group: GroupId,
        stored: Option<CursorValue>,
    ) -> Option<CursorValue> {
        let mark = self.read_marks.lock().readers.get(&(user, group))?.mark;
        let (mut cursor, stored) = (mark.cursor, stored.unwrap_or_default());
        if mark.is_hidden {
            cursor.hidden = cursor.seq.saturating_sub(stored.shown_seq());
        }
        (cursor.seq > stored.seq).then_some(cursor)
    }

    /// Sets whether the user is away from a session. Push notifications start when presence learns
    /// this, so the marks that were held back go to the groups' homes first.
    pub(crate) fn set_away(&self, recipient: &Recipient, is_away: bool) {
        let now = Instant::now();
        let active: Vec<GroupId> = recipient.groups.lock().active.iter().copied().collect();
        let mut marks = self.read_marks.lock();
        let mut must_wait = false;
        for group in active {
            if is_away && let Some(reader) = marks.readers.get_mut(&(recipient.user, group)) {
                self.release(recipient.user, group, reader, now);
                must_wait |= !reader.is_settled(now);
            }
        }
        if must_wait {
            marks
                .turning_away
                .entry(recipient.id)
                .or_insert(now + SETTLE);
        } else {
            marks.turning_away.remove(&recipient.id);
            self.presence.set_away(recipient, is_away);
        }
    }

    /// Runs once a second. Sends the marks whose pause is over, or that may no longer wait.
    pub(crate) fn send_due_marks(&self, now: Instant) {
        let mut marks = self.read_marks.lock();
        marks.turning_away.retain(|session, at| {
            if now >= *at
                && let Some(recipient) = self.recipient(*session)
            {
                self.presence.set_away(&recipient, true);
            }
            now < *at
        });
        marks.readers.retain(|&(user, group), reader| {
            match self.mark_pause(reader.session, user, group) {
                Some(pause) if now < reader.sent + pause => return true,
                Some(_) => {}
                // Until the home has the mark, a device that connects can read an older cursor.
                None => {
                    let count = Some(reader.mark.cursor.count);
                    self.fanout.own_state_changed(&user, &group, count, None);
                    self.presence.nudge(user, group, count);
                }
            }
            self.release(user, group, reader, now);
            !reader.is_settled(now)
        });
    }

    /// Sends all marks that are held back. Call it after `draining` is set, so that no further ones
    /// are held.
    pub(crate) fn send_all_marks(&self) {
        let now = Instant::now();
        for (&(user, group), reader) in &mut self.read_marks.lock().readers {
            self.release(user, group, reader, now);
        }
    }

    /// Sends the reader's mark if it is held back. If the cluster's queue is full, the mark stays
    /// held.
    fn release(&self, user: UserId, group: GroupId, reader: &mut Reader, now: Instant) {
        if reader.is_held && self.send_mark(user, group, reader.mark) {
            (reader.is_held, reader.sent) = (false, now);
        }
    }

    /// Queues a mark for the group's home. Returns false if the cluster's queue is full.
    fn send_mark(&self, user: UserId, group: GroupId, mark: Mark) -> bool {
        let progress = Progress {
            read: mark.cursor.seq,
            is_hidden: mark.is_hidden,
            delivered: 0,
        };
        self.cluster_port.move_cursor(group, user, progress)
    }
}
