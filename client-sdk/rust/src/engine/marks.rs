//! The read marks of screens. In a large group, the edge passes on one mark for each pause, so the
//! engine keeps the later ones until then. Without a session, marks wait in the stored outbox. With
//! one they do not, because a busy group would cost a write to the disk for each message.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::proto::MarkRead;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::{Fault, GroupId};

use super::{Engine, Open, actions};
use crate::core::outbox::LocalId;
use crate::open_groups::RowChange;
use crate::store::Record;

/// Groups whose marks can wait. The marks of further ones are calls.
const GROUPS_MAX: usize = 64;
/// The least time before the engine repeats a mark that has failed.
const RETRY_AFTER: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
struct Mark {
    /// The furthest entry that the user has seen.
    seq: u64,
    /// The furthest one that the edge has, or is getting.
    sent: u64,
    /// Whether the answer for `sent` is still to come.
    is_open: bool,
    not_before: Duration,
    /// The number and the seq of its item in the stored outbox.
    stored: Option<(LocalId, u64)>,
}

impl Mark {
    /// Whether the end of the client could lose it.
    fn is_only_in_memory(&self) -> bool {
        (self.seq > self.sent || self.is_open) && self.stored.is_none_or(|(_, seq)| seq < self.seq)
    }

    /// When it may be sent. `None`: it was sent, or waits for an answer.
    fn due_at(&self) -> Option<Duration> {
        (self.seq > self.sent && !self.is_open).then_some(self.not_before)
    }

    fn is_finished(&self, now: Duration) -> bool {
        self.seq <= self.sent && !self.is_open && self.not_before <= now
    }
}

#[derive(Debug, Default)]
pub(super) struct Marks(BTreeMap<GroupId, Mark>);

impl Marks {
    pub(super) fn wake_at(&self) -> Option<Duration> {
        self.0.values().filter_map(Mark::due_at).min()
    }

    pub(super) fn seq(&self, group: GroupId) -> Option<u64> {
        self.0.get(&group).map(|mark| mark.seq)
    }

    /// The next session gets the unanswered marks at once.
    pub(super) fn disconnected(&mut self) {
        for mark in self.0.values_mut() {
            if std::mem::take(&mut mark.is_open) {
                mark.sent = 0;
            }
            mark.not_before = Duration::ZERO;
        }
    }
}

impl Engine {
    /// Returns false if there is no room for the mark.
    pub(super) fn mark_seen(&mut self, group: GroupId, seq: u64) -> bool {
        if self
            .shared
            .open_groups
            .with(group, |open| open.has_read(seq))
            == Some(true)
        {
            return true;
        }
        if self.marks.0.len() >= GROUPS_MAX && !self.marks.0.contains_key(&group) {
            return false;
        }
        let mark = self.marks.0.entry(group).or_default();
        mark.seq = mark.seq.max(seq);
        if self.read_to(group, seq) {
            self.report_change(group);
        }
        true
    }

    /// Stores the marks that no edge has confirmed.
    pub(super) fn store_marks(&mut self) {
        let marks = self.marks.0.iter();
        let unstored = marks.filter(|(_, mark)| mark.is_only_in_memory());
        let unstored: Vec<_> = unstored.map(|(group, mark)| (*group, mark.seq)).collect();
        for (group, seq) in unstored {
            let local = self.store_request(group, actions::wrap(group, mark_read(group, seq)));
            self.restore_mark(group, local, seq);
        }
    }

    /// Takes a mark of the stored outbox, where it replaces the earlier one of its group.
    pub(super) fn restore_mark(&mut self, group: GroupId, local: LocalId, seq: u64) {
        let mark = self.marks.0.entry(group).or_default();
        mark.seq = mark.seq.max(seq);
        if let Some((local, _)) = mark.stored.replace((local, seq)) {
            self.output.records.push(Record::Settled { local });
        }
        self.shared.unsents.set_mark(group, Some(seq));
        self.report_change(group);
    }

    /// Drops a mark that no edge must get.
    pub(super) fn forget_mark(&mut self, group: GroupId) {
        if let Some((local, _)) = self.marks.0.remove(&group).and_then(|mark| mark.stored) {
            self.output.records.push(Record::Refused { local });
            self.shared.unsents.set_mark(group, None);
            // An error means that nobody has a list of conversations.
            let _ = self.shared.changed.send(RowChange::Other(group));
        }
    }

    /// Moves the cursor of an open group. Returns false if only the edge can count what is unread.
    pub(super) fn read_to(&self, group: GroupId, seq: u64) -> bool {
        let has_read = self.shared.open_groups.with(group, |open| {
            open.read_to(seq);
            open.has_read(seq)
        });
        has_read == Some(true)
    }

    /// Tells the list of conversations that the edge has a mark.
    pub(super) fn report_read(&self, group: GroupId, seq: u64) {
        let change = match self.read_to(group, seq) {
            true => RowChange::Progress(group),
            false => RowChange::Other(group),
        };
        // An error means that nobody has a list of conversations.
        let _ = self.shared.changed.send(change);
    }

    pub(super) fn pump_marks(&mut self, now: Duration) {
        self.marks.0.retain(|_, mark| !mark.is_finished(now));
        let marks = self.marks.0.iter();
        let due = marks.filter(|(_, mark)| mark.due_at().is_some_and(|at| at <= now));
        let due: Vec<GroupId> = due.map(|(group, _)| *group).collect();
        for group in due {
            self.send_mark(group, now);
        }
    }

    /// Sends all marks that wait, without their pauses.
    pub(super) fn send_marks(&mut self, now: Duration) {
        let groups: Vec<GroupId> = self.marks.0.keys().copied().collect();
        for group in groups {
            self.send_mark(group, now);
        }
    }

    /// The same for one group. Call it only during a session.
    pub(super) fn send_mark(&mut self, group: GroupId, now: Duration) {
        if let Some(mark) = self.marks.0.get_mut(&group)
            && mark.seq > mark.sent
        {
            let seq = mark.seq;
            (mark.sent, mark.is_open) = (seq, true);
            self.request(mark_read(group, seq), Open::Mark(group, seq), now);
        }
    }

    /// Handles the answer to a mark. The next one waits until `not_before`.
    pub(super) fn marked(&mut self, group: GroupId, seq: u64, not_before: Duration) {
        if let Some(mark) = self.marks.0.get_mut(&group)
            && mark.sent == seq
        {
            (mark.is_open, mark.not_before) = (false, not_before);
            if let Some((local, _)) = mark.stored.take_if(|(_, stored)| *stored <= seq) {
                self.output.records.push(Record::Settled { local });
                self.shared.unsents.set_mark(group, None);
            }
        }
        self.report_read(group, seq);
    }

    pub(super) fn mark_failed(&mut self, group: GroupId, seq: u64, fault: &Fault, now: Duration) {
        let mark = self.marks.0.get_mut(&group);
        let Some(mark) = mark.filter(|mark| mark.sent == seq) else {
            return;
        };
        if fault.code.temporary() {
            (mark.sent, mark.is_open) = (0, false);
            mark.not_before = now + RETRY_AFTER.max(Duration::from_millis(fault.retry_after_ms));
        } else {
            self.forget_mark(group);
        }
    }
}

fn mark_read(group: GroupId, seq: u64) -> Request {
    let group = group.to_bytes();
    Request::MarkRead(MarkRead { group, seq })
}
