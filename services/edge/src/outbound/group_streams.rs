//! Separate streams for busy groups, so that a lost or blocked packet of one group delays
//! no other group.
//!
//! A client still reads everything about a group in the order in which it was queued. The
//! stream of a group begins with a reference to a barrier on the main stream: the client
//! reads the main stream up to the barrier first. Where the group returns to the main
//! stream, another barrier there makes the client read the rest of the group's stream first.
//!
//! The edge writes nothing before the data that it has to wait for. Otherwise the client
//! would leave the early data unread, this data would fill the window of the connection, and
//! no room might be left for the data that the client is waiting for.

use std::collections::VecDeque;

use bytes::Bytes;
use folkmoot_wire::{GroupId, limits};
use tokio::time::Instant;

use super::pending::{Batch, Limits, Pending, header};

/// The group streams of one session.
#[derive(Debug, Default)]
pub(super) struct GroupStreams {
    /// The open streams, the least recently written first.
    open: Vec<GroupStream>,
    /// The number of the latest stream.
    last: u32,
    /// Number of barriers queued on the main stream.
    barriers: u32,
    /// Number of barriers that the writer has taken.
    taken: u32,
    /// Number of barriers that the writer has written.
    written: u32,
    /// Groups that recently used the main stream.
    recent: Vec<GroupId>,
    /// When the streams were last checked for being idle.
    checked: Option<Instant>,
}

/// The queue of one group stream.
#[derive(Debug)]
pub(super) struct GroupStream {
    number: u32,
    pub(super) group: GroupId,
    /// The group has returned to the main stream.
    ended: bool,
    /// Number of barriers that have to be written before this stream begins. `None` once its
    /// header is taken.
    behind: Option<u32>,
    queue: VecDeque<Bytes>,
    bytes: usize,
    /// A notice of missed entries or lost access that waits for room on this stream.
    pub(super) pending: Option<Pending>,
    /// Whether a frame was queued since the last check for idle streams.
    used: bool,
}

impl GroupStream {
    /// Whether the stream has room for another frame. It may hold at most as much as is left
    /// free in the whole queue, so that a blocked stream leaves room for the others
    /// (Choudhury and Hahne, 1998).
    pub(super) fn has_room(&self, len: usize, free: Limits) -> bool {
        self.pending.is_none() && self.queue.len() < free.frames && self.bytes + len <= free.bytes
    }

    pub(super) fn put(&mut self, frame: Bytes) {
        self.bytes += frame.len();
        self.queue.push_back(frame);
        self.used = true;
    }

    /// Takes the pending notice once at least half of the room is free, as on the main
    /// stream.
    pub(super) fn take_pending(&mut self, free: Limits) -> Option<Bytes> {
        let crowded = self.queue.len() > free.frames / 2 || self.bytes > free.bytes / 2;
        let pending = self.pending.take_if(|_| !crowded)?;
        Some(pending.encode(self.group))
    }

    /// Takes the next frames, up to `frames` and `bytes`. Also returns the amount that has left the
    /// queue, which excludes the stream's header. Returns no frames at the end of the stream.
    fn pop(&mut self, frames: usize, bytes: usize) -> (Vec<Bytes>, Limits) {
        let behind = self.behind.take();
        let mut batch: Vec<Bytes> = behind.map(|b| header(self.number, b)).into_iter().collect();
        let mut taken = Limits {
            frames: 0,
            bytes: 0,
        };
        let fits = |taken: &Limits, frame: &Bytes| {
            taken.frames < frames && (taken.frames == 0 || taken.bytes + frame.len() <= bytes)
        };
        while let Some(frame) = self.queue.pop_front_if(|frame| fits(&taken, frame)) {
            taken.frames += 1;
            taken.bytes += frame.len();
            batch.push(frame);
        }
        self.bytes -= taken.bytes;
        (batch, taken)
    }
}

impl GroupStreams {
    /// The stream of a group, if the group uses one now.
    pub(super) fn get_mut(&mut self, group: &GroupId) -> Option<&mut GroupStream> {
        let own = |stream: &&mut GroupStream| !stream.ended && stream.group == *group;
        self.open.iter_mut().find(own)
    }

    /// All streams, including those that are ending.
    pub(super) fn all(&mut self) -> impl Iterator<Item = &mut GroupStream> {
        self.open.iter_mut()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.open.is_empty()
    }

    /// The frames and bytes in the queues of all streams.
    pub(super) fn queued(&self) -> (usize, usize) {
        let sum = |(frames, bytes), stream: &GroupStream| {
            (frames + stream.queue.len(), bytes + stream.bytes)
        };
        self.open.iter().fold((0, 0), sum)
    }

    /// Records that a group uses the main stream, and returns whether it should get its own. It
    /// should if it has recently used the main stream already, and could delay other groups.
    pub(super) fn is_due(&mut self, group: &GroupId) -> bool {
        if !self.recent.contains(group) {
            if self.recent.len() == limits::GROUP_STREAMS {
                self.recent.remove(0);
            }
            self.recent.push(*group);
            return false;
        }
        let others = self.recent.len() > 1 || !self.open.is_empty();
        others && self.open.len() < limits::GROUP_STREAMS
    }

    /// Opens a stream for the group. The caller puts the barrier before it on the main
    /// stream.
    pub(super) fn begin(&mut self, group: GroupId, first: Bytes) {
        self.last += 1;
        self.barriers += 1;
        let mut stream = GroupStream {
            number: self.last,
            group,
            ended: false,
            behind: Some(self.barriers),
            queue: VecDeque::new(),
            bytes: 0,
            pending: None,
            used: true,
        };
        stream.put(first);
        self.open.push(stream);
    }

    /// Ends the stream of a group and returns its number, or `None` if it has no stream. The caller
    /// puts a barrier with that number on the main stream.
    pub(super) fn end(&mut self, group: &GroupId) -> Option<u32> {
        let stream = self.get_mut(group)?;
        stream.ended = true;
        let number = stream.number;
        self.barriers += 1;
        Some(number)
    }

    /// The groups whose streams have been idle for [`limits::GROUP_STREAM_QUIET`].
    pub(super) fn idle(&mut self, now: Instant) -> Vec<GroupId> {
        let due = |checked| now >= checked + limits::GROUP_STREAM_QUIET;
        if !self.checked.is_none_or(due) {
            return Vec::new();
        }
        self.checked = Some(now);
        self.recent = Vec::new();
        let idle = |stream: &mut GroupStream| {
            let used = std::mem::take(&mut stream.used);
            let idle = !used && stream.queue.is_empty() && stream.pending.is_none();
            (idle && !stream.ended).then_some(stream.group)
        };
        self.open.iter_mut().filter_map(idle).collect()
    }

    /// Whether the stream with this number is still open, so that the main stream has to wait for
    /// its end.
    pub(super) fn is_open(&self, number: u32) -> bool {
        self.open.iter().any(|stream| stream.number == number)
    }

    /// Records that everything taken from the main stream is written.
    pub(super) fn main_written(&mut self) {
        self.written = self.taken;
    }

    /// Records that the writer has taken this number of barriers from the main stream.
    pub(super) fn barriers_taken(&mut self, barriers: u32) {
        self.taken += barriers;
    }

    /// The next write on one of the streams for which `free` returns true, and the amount that it
    /// takes from the queue. `closed` says that the session's queue is closed, which ends each
    /// stream once it is empty. A stream is removed together with its last write.
    pub(super) fn pop(
        &mut self,
        free: impl Fn(u32) -> bool,
        closed: bool,
        frames: usize,
        bytes: usize,
    ) -> Option<(Batch, Limits)> {
        let has_work = |stream: &GroupStream| {
            let over = closed || (stream.ended && stream.pending.is_none());
            let begins = stream.behind.is_none_or(|behind| behind <= self.written);
            begins && (over || !stream.queue.is_empty()) && free(stream.number)
        };
        let at = self.open.iter().position(has_work)?;
        let mut stream = self.open.remove(at);
        let (frames, taken) = stream.pop(frames, bytes);
        let batch = Batch {
            stream: stream.number,
            frames,
        };
        if !batch.frames.is_empty() {
            // At the end of the list, so that the other streams are next.
            self.open.push(stream);
        }
        Some((batch, taken))
    }
}
