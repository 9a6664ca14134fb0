//! Data that waits to be written to one client, and what happens when the queue is full.
//!
//! - Pushes without room are replaced, for each group, by one `Gap` that names the head of
//!   the group. The edge sends the gap when there is room again, and the client then fetches
//!   the missing entries.
//! - Replies wait for room, so that the session reads no further requests either.
//! - The writer disconnects a client that reads nothing at all.
//!
//! Where the transport supports it, busy groups have their own streams: [`group_streams`].

mod group_streams;
mod pending;
mod queue;
pub(crate) mod recipient;
#[cfg(test)]
mod tests;
pub(crate) mod turns;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use bytes::Bytes;
use folkmoot_transport::{Carrier, Connection};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{Code, GroupId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::task::yield_now;
use tokio::time::Instant;

use crate::withheld;
pub use pending::{Batch, Limits};
pub use queue::{OutboundQueue, Pushed};

/// Maximum number of frames in one write.
const BATCH_FRAMES: usize = 256;
/// Maximum bytes in one write, unless a single frame is larger.
const BATCH_BYTES: usize = 256 * 1024;
/// With more queued bytes than this, a [`turns::Turn`] does not write itself, but wakes the
/// session's writer.
const DIRECT_BYTES: usize = 16 * 1024;

/// The queue of one session, shared by the tasks that push, those that reply, and the writer.
pub struct Outbound {
    queue: Mutex<OutboundQueue>,
    /// Wakes the writer: there may be frames, or the queue was closed.
    filled: Notify,
    carrier: Carrier,
    /// The connection, which a [`turns::Turn`] uses to write directly or to read statistics.
    connection: Option<Weak<dyn Connection>>,
    /// Whether the writer has written all that it took. Changes only under the lock of the queue.
    is_idle: AtomicBool,
    /// Whether the writer waits for a [`turns::Turn`], so that pushes do not wake it.
    waits_for_turn: AtomicBool,
    /// Whether further frames are likely to follow at once, so that the writer yields before it
    /// writes.
    more: AtomicBool,
    /// Wakes the replies that wait for room: there may be room, or the queue was closed.
    room: Notify,
    /// The first reason for which the session has to end.
    failure: OnceLock<Code>,
    /// Wakes the task that waits for `failure`.
    failed: Notify,
    /// Whether the client supports encrypted conversations.
    shows_encrypted: bool,
}

impl Outbound {
    /// Creates an empty queue. With `split`, groups may have their own streams.
    #[must_use]
    pub fn new(limits: Limits, split: bool) -> Self {
        Self {
            queue: Mutex::new(OutboundQueue::new(limits, split)),
            filled: Notify::new(),
            carrier: Carrier::Sim,
            connection: None,
            is_idle: AtomicBool::new(false),
            waits_for_turn: AtomicBool::new(false),
            more: AtomicBool::new(false),
            room: Notify::new(),
            failure: OnceLock::new(),
            failed: Notify::new(),
            shows_encrypted: true,
        }
    }

    /// Attaches the client's connection, so that a [`turns::Turn`] can use it.
    pub(crate) fn over(mut self, connection: &Arc<dyn Connection>) -> Self {
        self.carrier = connection.kind();
        self.connection = Some(Arc::downgrade(connection));
        self
    }

    /// Sets whether the client supports encrypted conversations. If not, no push names one.
    pub(crate) fn showing_encrypted(mut self, shows: bool) -> Self {
        self.shows_encrypted = shows;
        self
    }

    pub(crate) fn shows_encrypted(&self) -> bool {
        self.shows_encrypted
    }

    /// Whether the client may learn of this group.
    pub(crate) fn shows(&self, group: &GroupId) -> bool {
        self.shows_encrypted || !group.is_encrypted()
    }

    /// Returns what the client may get of a push, or `None` if it is withheld. A withheld push
    /// counts as queued.
    fn shown(&self, group: &GroupId, frame: Bytes) -> Option<Bytes> {
        match self.shows_encrypted {
            true => Some(frame),
            false => withheld::filter_push(group, frame),
        }
    }

    /// From now on, combines the bumps (notices about passive groups) of each write into one frame.
    pub fn list_bumps(&self) {
        self.queue.lock().list_bumps();
    }

    /// Queues a push of a group, or replaces it with a gap up to `head`.
    pub fn push(&self, group: GroupId, head: &Head, frame: Bytes) -> Pushed {
        match self.shown(&group, frame) {
            Some(frame) => self.write(|queue| queue.push(group, head, frame)),
            None => Pushed::Queued,
        }
    }

    /// Runs `write` on the locked queue, and then wakes the session's writer task.
    fn write<T>(&self, write: impl FnOnce(&mut OutboundQueue) -> T) -> T {
        let done = write(&mut self.queue.lock());
        self.wake();
        done
    }

    /// Queues a frame that the client can do without. Returns false if there is no room.
    pub fn push_optional(&self, group: &GroupId, frame: Bytes) -> bool {
        self.shown(group, frame)
            .is_none_or(|frame| self.write(|queue| queue.push_optional(group, frame)))
    }

    /// Queues ephemeral signals as [`OutboundQueue::push_signals`] does. Returns false if they were
    /// dropped because the queue has a backlog.
    pub(crate) fn push_signals(&self, group: &GroupId, frame: Bytes, tick: Instant) -> bool {
        self.shown(group, frame)
            .is_none_or(|frame| self.write(|queue| queue.push_signals(group, frame, tick)))
    }

    /// Tells the client that it has missed entries of `group` up to `head`.
    pub fn gap(&self, group: GroupId, head: &Head) {
        if self.shows(&group) {
            self.write(|queue| queue.gap(group, head));
        }
    }

    /// Tells the client about new entries in a passive group. A later bump of the same group
    /// replaces one that still waits for room. The caller calls [`Outbound::wake`] after its
    /// last bump.
    pub fn bump(&self, group: GroupId, head: &Head, unread: u64, mentioned: bool) {
        if self.shows(&group) {
            self.queue.lock().bump(group, head, unread, mentioned);
        }
    }

    /// Wakes the writer task, unless a [`turns::Turn`] is queued that will wake it.
    pub fn wake(&self) {
        if !self.waits_for_turn.load(Ordering::SeqCst) {
            self.filled.notify_one();
        }
    }

    /// Tells the client that the user has lost access. No push of the group follows.
    pub fn lose(&self, group: GroupId, code: Code) {
        if self.shows(&group) {
            self.write(|queue| queue.lose(group, code));
        }
    }

    /// Queues a reply when there is room for it, or drops it if the session has ended.
    pub async fn reply(&self, frame: Bytes) {
        self.with_room(frame.len(), |queue| queue.reply(frame))
            .await;
    }

    /// Announces that the next frame is likely to be followed at once by another one, which should
    /// share its write. See [`Outbound::filled`].
    pub(crate) fn expect_more(&self) {
        self.more.store(true, Ordering::Relaxed);
    }

    /// Queues a reply before everything else. `more` says that the client waits for further
    /// replies.
    pub async fn reply_first(&self, frame: Bytes, more: bool) {
        self.more.fetch_or(more, Ordering::Relaxed);
        self.with_room(frame.len(), |queue| queue.reply_first(frame))
            .await;
    }

    /// Queues a page of history. New entries may go before it.
    pub async fn reply_page(&self, page: Bytes) {
        self.with_room(page.len(), |queue| queue.reply_page(page))
            .await;
    }

    /// Runs `write` on the queue once there is room for a reply of `len` bytes.
    async fn with_room(&self, len: usize, write: impl FnOnce(&mut OutboundQueue)) {
        let mut write = Some(write);
        // There is room in nearly all cases, so try before registering for the notification.
        while !self.write_if_room(len, &mut write) {
            let room = self.room.notified();
            tokio::pin!(room);
            room.as_mut().enable();
            if self.write_if_room(len, &mut write) {
                break;
            }
            room.await;
        }
    }

    /// Runs `write` if a reply of `len` bytes fits. Returns true if it ran, or the queue is closed.
    fn write_if_room(
        &self,
        len: usize,
        write: &mut Option<impl FnOnce(&mut OutboundQueue)>,
    ) -> bool {
        let mut queue = self.queue.lock();
        if queue.is_closed() {
            return true;
        }
        if !queue.reply_fits(len) {
            return false;
        }
        if let Some(write) = write.take() {
            write(&mut queue);
        }
        drop(queue);
        self.filled.notify_one();
        true
    }

    /// Waits for room for a reply of `len` bytes that [`Outbound::uncork`] will queue. If
    /// another reply takes the room before that, the queue exceeds its limit by one reply.
    pub async fn reserve(&self, len: usize) {
        self.with_room(len, |_| {}).await;
    }

    /// Delays all further pushes until the reply that is now being created is queued.
    pub fn cork(&self) {
        self.queue.lock().cork();
    }

    /// Queues the replies, and behind them all pushes since [`Outbound::cork`].
    pub fn uncork(&self, replies: impl IntoIterator<Item = Bytes>) {
        self.queue.lock().uncork(replies);
        self.filled.notify_one();
    }

    /// Drops the waiting notices and bumps of a group and ends its own stream, because the group
    /// becomes active or passive.
    pub fn forget(&self, group: &GroupId) {
        self.write(|queue| queue.forget(group));
    }

    /// Ends the streams of groups that have been idle for some time.
    pub fn end_idle_streams(&self) {
        self.write(|queue| queue.end_idle_streams(Instant::now()));
    }

    /// Queues the final frame of the session, even without room. Later pushes are dropped.
    pub fn last(&self, frame: Bytes) {
        self.queue.lock().last(frame);
        self.filled.notify_one();
    }

    /// Accepts no further frames. The writer still writes the queued ones.
    pub fn close(&self) {
        self.queue.lock().close();
        self.filled.notify_one();
        self.room.notify_waiters();
    }

    /// Takes the next write on one of the streams for which `free` returns true. A stream is free
    /// when everything that was taken for it is written.
    pub fn take(&self, free: impl Fn(u32) -> bool) -> Option<Batch> {
        let mut queue = self.queue.lock();
        let batch = queue.next(&free, BATCH_FRAMES, BATCH_BYTES);
        let is_idle = batch.is_none() && free(0);
        self.is_idle.store(is_idle, Ordering::Relaxed);
        drop(queue);
        batch.inspect(|_| self.room.notify_waiters())
    }

    /// Writes the queued frames of a WebSocket in place of its idle writer. Returns false if some
    /// are left to the writer.
    fn write_directly(&self) -> bool {
        let Some(connection) = self.connection.as_ref().and_then(Weak::upgrade) else {
            return false;
        };
        // The lock keeps the writer idle during the write.
        let mut queue = self.queue.lock();
        // Once the queue is closed, the WebSocket's close frame may have been written.
        let may_write = self.is_idle.load(Ordering::Relaxed) && !queue.is_closed();
        if !may_write || queue.bytes() > DIRECT_BYTES {
            return false;
        }
        let frames = queue.pop(BATCH_FRAMES, BATCH_BYTES);
        if !frames.is_empty() && !connection.try_send(&frames) {
            queue.put_back(frames);
            return false;
        }
        let is_empty = queue.frames() == 0 && queue.pending() == 0;
        drop(queue);
        self.room.notify_waiters();
        is_empty
    }

    /// Waits until there may be frames to take, or the queue is closed. Supports one waiting
    /// task.
    ///
    /// A shard leader commits many messages at once, and their answers and entries arrive one after
    /// the other, from different tasks. Without the yield, the first frame would leave in a packet
    /// of its own. The yield waits only for tasks that can already run, never for a timer.
    pub async fn filled(&self) {
        self.filled.notified().await;
        if self.more.load(Ordering::Relaxed) {
            yield_now().await;
            self.more.store(false, Ordering::Relaxed);
        }
    }

    /// Whether everything was taken, and no further frames can follow.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.queue.lock().is_done()
    }

    /// Closes the queue and drops its frames, so that the session ends with `code` and nothing more
    /// is written. `code` is `slow_consumer` if the client has read nothing.
    pub fn fail(&self, code: Code) {
        let _ = self.failure.set(code);
        self.close();
        self.queue.lock().clear();
        self.failed.notify_one();
    }

    /// Ends the session for this reason. The writer continues, so that the client learns it.
    pub fn end(&self, code: Code) {
        // The first reason remains.
        let _ = self.failure.set(code);
        self.failed.notify_one();
    }

    /// Waits until the writer has failed, or [`Outbound::end`] was called. Supports one waiting task.
    pub async fn failed(&self) -> Code {
        loop {
            if let Some(code) = self.failure.get() {
                return *code;
            }
            self.failed.notified().await;
        }
    }

    /// Whether the queue takes no more frames, as after a failure of the writer.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.queue.lock().is_closed()
    }

    /// The number of queued bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.queue.lock().bytes()
    }

    /// Counts how often the edge has reported missed entries to the client with a `Gap`.
    #[must_use]
    pub fn gaps(&self) -> u64 {
        self.queue.lock().gaps()
    }
}
