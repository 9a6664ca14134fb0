//! The read marks of screens. In a large group, the edge passes on one mark for each pause, so the
//! engine keeps the later ones until then.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::proto::MarkRead;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::{Fault, GroupId};

use super::{Engine, Open};
use crate::open_groups::RowChange;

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
}

impl Mark {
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

    pub(super) fn forget(&mut self, group: GroupId) {
        self.0.remove(&group);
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
        if self.open_groups.with(group, |open| open.has_read(seq)) == Some(true) {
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

    /// Moves the cursor of an open group. Returns false if only the edge can count what is unread.
    pub(super) fn read_to(&self, group: GroupId, seq: u64) -> bool {
        let has_read = self.open_groups.with(group, |open| {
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
        let _ = self.changed.send(change);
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
            let request = Request::MarkRead(MarkRead {
                group: group.to_bytes(),
                seq,
            });
            self.request(request, Open::Mark(group, seq), now);
        }
    }

    /// Handles the answer to a mark. The next one waits until `not_before`.
    pub(super) fn marked(&mut self, group: GroupId, seq: u64, not_before: Duration) {
        if let Some(mark) = self.marks.0.get_mut(&group)
            && mark.sent == seq
        {
            (mark.is_open, mark.not_before) = (false, not_before);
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
            self.marks.forget(group);
        }
    }
}
