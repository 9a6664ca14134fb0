//! The texts of the messages that are streamed through this edge.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_ports::streamed::Writer;
use folkmoot_wire::limits::live::{STREAM_SAVE_INTERVAL, STREAM_SILENCE};
use folkmoot_wire::limits::{self, streamed::StreamLimits};
use folkmoot_wire::proto::StreamPiece;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::Instant;

/// The writer of a message (`None`: the application), its group and its seq.
pub(crate) type StreamKey = (Option<UserId>, GroupId, u64);

pub(crate) fn key_of(writer: Writer) -> StreamKey {
    (writer.user, writer.group, writer.seq)
}

/// One message that is being written.
pub(crate) struct Stream {
    /// The message as it was last read from the log or saved to it.
    pub(crate) stored: StreamedMessage,
    /// The writer's session, to whose pieces the offsets in `text` refer.
    pub(crate) session: u64,
    /// The id of the writer in the application.
    pub(crate) subject: String,
    pub(crate) text: String,
    /// Number of bytes of `text` that have passed the word lists.
    pub(crate) passed: usize,
    /// Number of bytes of `text` that have been sent to viewers.
    pub(crate) published: usize,
    /// The `revision` for each [`StreamPiece`] of this text: a timestamp. It is renewed when a
    /// piece arrives before any text has passed the word lists, or replaces text that has passed.
    pub(crate) revision: u64,
    /// Whether the moderation webhook must see a text first. If so, viewers get only saved texts,
    /// and no pieces.
    pub(crate) needs_check: bool,
    /// Why the last save was refused. Kept until the writer has been told.
    pub(crate) refusal: Option<Fault>,
    /// Bytes of earlier saves that are charged to the quota with the writer's next piece.
    pub(crate) uncharged_bytes: usize,
    /// When the text is next saved to the log. `None`: no piece has arrived since the last save.
    pub(crate) save_at: Option<Instant>,
    /// Whether the log needs an entry that says that the message is being written, even without new
    /// text.
    pub(crate) needs_entry: bool,
    /// When the writer's rights and the state of the message are read again.
    pub(crate) check_at: Instant,
    /// When the message is marked as interrupted, unless another piece arrives first, even an
    /// empty one.
    pub(crate) interrupt_at: Instant,
}

impl Stream {
    /// A stream without text.
    pub(crate) fn new(stored: StreamedMessage, session: u64, subject: &str) -> Self {
        let now = Instant::now();
        Self {
            stored,
            session,
            subject: subject.to_owned(),
            text: String::new(),
            passed: 0,
            published: 0,
            revision: 0,
            needs_check: false,
            refusal: None,
            uncharged_bytes: 0,
            save_at: None,
            needs_entry: false,
            check_at: now,
            interrupt_at: now + STREAM_SILENCE,
        }
    }

    /// Schedules a save, unless one is already scheduled. The interval begins with the first text
    /// that the log lacks, so the number of saves depends only on how long the text keeps growing,
    /// and not on an earlier pause or on a change of edges.
    pub(crate) fn schedule_save(&mut self) {
        if self.save_at.is_none() {
            self.save_at = Some(Instant::now() + STREAM_SAVE_INTERVAL);
        }
    }

    /// Returns the text that viewers may see from the byte `offset` on, or `None` if there is none.
    pub(crate) fn piece_from(&self, offset: usize) -> Option<StreamPiece> {
        (offset < self.passed && !self.needs_check).then(|| StreamPiece {
            seq: self.stored.header.seq,
            revision: self.revision,
            offset: offset as u32,
            text: self.text[offset..self.passed].to_owned(),
            sender: self.stored.header.sender.clone(),
        })
    }
}

pub(crate) type SharedStream = Arc<Mutex<Stream>>;

/// The messages that are being streamed through this edge.
#[derive(Default)]
pub(crate) struct Streams {
    all: Mutex<BTreeMap<StreamKey, SharedStream>>,
    limits: Mutex<StreamLimits>,
}

impl Streams {
    pub(crate) fn limits(&self) -> StreamLimits {
        *self.limits.lock()
    }

    pub(crate) fn set_limits(&self, limits: StreamLimits) {
        *self.limits.lock() = limits;
    }

    pub(crate) fn get(&self, key: StreamKey) -> Option<SharedStream> {
        self.all.lock().get(&key).cloned()
    }

    /// Adds a stream. This replaces and ends an existing stream with the same key.
    ///
    /// # Errors
    /// When the user or the edge has too many other streams.
    pub(crate) fn add(&self, key: StreamKey, stream: &SharedStream) -> Result<(), Fault> {
        let most = self.limits();
        let mut all = self.all.lock();
        let others = all.len() - usize::from(all.contains_key(&key));
        let of_user = all
            .keys()
            .filter(|other| other.0 == key.0 && **other != key)
            .count();
        let (code, who, most) = if key.0.is_some() && of_user >= most.of_user {
            (Code::TooManyRequests, "a user", most.of_user)
        } else if others >= most.of_edge {
            (Code::Busy, "a node", most.of_edge)
        } else {
            all.insert(key, Arc::clone(stream));
            return Ok(());
        };
        let detail = format!("{who} can stream {most} messages at the same time");
        Err(Fault::new(code, detail).retry_after(limits::BUSY_RETRY_MS))
    }

    pub(crate) fn remove(&self, key: StreamKey) -> Option<SharedStream> {
        self.all.lock().remove(&key)
    }

    /// Whether `stream` is still the one under `key`: it was neither removed nor replaced.
    pub(crate) fn has(&self, key: StreamKey, stream: &SharedStream) -> bool {
        self.get(key).is_some_and(|held| Arc::ptr_eq(&held, stream))
    }
}

#[cfg(test)]
mod tests;
