//! Sends the read marks for what the user sees on screen. In a large group, the edge asks for a
//! pause after each mark, and the engine holds later marks back until it ends. Marks are written to
//! the stored outbox only while there is no session: otherwise a busy group would cost a disk write
//! for each message.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::proto::MarkRead;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::{Fault, GroupId};

use super::{Engine, Open};
use crate::core::open_group::OpenGroup;
use crate::core::outbox::{LocalId, wrap};
use crate::open_groups::RowChange;
use crate::store::Record;

/// Maximum number of groups with a pending read mark. Marks for further groups are sent as ordinary
/// calls.
const GROUPS_MAX: usize = 64;
/// Minimum delay before the engine retries a failed read mark.
const RETRY_AFTER: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
struct Mark {
    /// The furthest entry that the user has seen.
    seq: u64,
    /// The highest seq that was sent to the edge, whether confirmed or not. Reset to 0 if the mark
    /// must be sent again.
    sent: u64,
    /// Whether the request that carried `sent` still awaits its response.
    is_open: bool,
    not_before: Duration,
    /// The local number and the seq of this mark's record in the stored outbox.
    stored: Option<(LocalId, u64)>,
}

impl Mark {
    /// Whether the mark is neither confirmed nor stored, so that it would be lost if the client
    /// stopped.
    fn is_only_in_memory(&self) -> bool {
        (self.seq > self.sent || self.is_open) && self.stored.is_none_or(|(_, seq)| seq < self.seq)
    }

    /// When the mark may be sent. `None` if there is nothing new to send, or a response is still
    /// pending.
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

    /// Resets the marks when a session ends, so that the next session sends the unconfirmed ones at
    /// once.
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
    /// Queues a read mark up to `seq`. Returns false if too many groups already have a pending
    /// mark.
    pub(super) fn mark_seen(&mut self, group: GroupId, seq: u64) -> bool {
        let is_read = |open: &mut OpenGroup| open.has_read(seq) && !open.may_have_mention(seq);
        if self.with_open(group, is_read) == Some(true) {
            return true;
        }
        if self.marks.0.len() >= GROUPS_MAX && !self.marks.0.contains_key(&group) {
            return false;
        }
        let mark = self.marks.0.entry(group).or_default();
        mark.seq = mark.seq.max(seq);
        if self.read_to(group, seq, seq) {
            self.report_change(group);
        }
        true
    }

    /// Writes the read marks that no edge has confirmed to the stored outbox.
    pub(super) fn store_marks(&mut self) {
        let marks = self.marks.0.iter();
        let unstored = marks.filter(|(_, mark)| mark.is_only_in_memory());
        let unstored: Vec<_> = unstored.map(|(group, mark)| (*group, mark.seq)).collect();
        for (group, seq) in unstored {
            let local = self.store_request(group, wrap(group, mark_read(group, seq)));
            self.restore_mark(group, local, seq);
        }
    }

    /// Registers a read mark that is in the stored outbox, and removes the group's earlier mark
    /// from there.
    pub(super) fn restore_mark(&mut self, group: GroupId, local: LocalId, seq: u64) {
        let mark = self.marks.0.entry(group).or_default();
        mark.seq = mark.seq.max(seq);
        if let Some((local, _)) = mark.stored.replace((local, seq)) {
            self.output.records.push(Record::Settled { local });
        }
        self.shared.unsents.set_mark(group, Some(seq));
        self.report_change(group);
    }

    /// Drops the group's pending read mark without sending it.
    pub(super) fn forget_mark(&mut self, group: GroupId) {
        if let Some((local, _)) = self.marks.0.remove(&group).and_then(|mark| mark.stored) {
            self.output.records.push(Record::Refused { local });
            self.shared.unsents.set_mark(group, None);
            self.shared.row_changed(RowChange::Other(group));
        }
    }

    /// Moves the local read cursor of a group with an open view to `seq`, and ends its mentions up
    /// to `mentions_to`. Returns false if the client cannot, so that only the edge can count what is
    /// unread.
    pub(super) fn read_to(&self, group: GroupId, seq: u64, mentions_to: u64) -> bool {
        let has_read = self.with_open(group, |open| {
            open.read_to(seq);
            open.read_mentions_to(mentions_to);
            open.has_read(seq)
        });
        has_read == Some(true)
    }

    /// Notifies the list of conversations that the edge has confirmed a read mark.
    pub(super) fn report_read(&self, group: GroupId, seq: u64, mentions_to: u64) {
        let change = match self.read_to(group, seq, mentions_to) {
            true => RowChange::Progress(group),
            false => RowChange::Other(group),
        };
        self.shared.row_changed(change);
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

    /// Sends all pending read marks now, ignoring the pauses that the edge asked for.
    pub(super) fn send_marks(&mut self, now: Duration) {
        let groups: Vec<GroupId> = self.marks.0.keys().copied().collect();
        for group in groups {
            self.send_mark(group, now);
        }
    }

    /// Sends the group's pending read mark now, if it has one. Call this only during a session.
    pub(super) fn send_mark(&mut self, group: GroupId, now: Duration) {
        if let Some(mark) = self.marks.0.get_mut(&group)
            && mark.seq > mark.sent
        {
            let seq = mark.seq;
            (mark.sent, mark.is_open) = (seq, true);
            self.request(mark_read(group, seq), Open::Mark(group, seq), now);
        }
    }

    /// Handles the edge's confirmation of the read mark at `seq`. The group's next read mark is not
    /// sent before `not_before`.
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
        self.report_read(group, seq, seq);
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
    Request::MarkRead(MarkRead {
        group,
        seq,
        mentions_to: None,
    })
}
