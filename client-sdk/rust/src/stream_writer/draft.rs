//! The text of a writer, how much of it the edge has, and its division into messages.

use folkmoot_wire::proto::{Appended, Streaming};
use folkmoot_wire::text::{fitting, full_message};

use crate::error::{ClientError, Result};

#[derive(Debug, Default)]
pub(super) enum Phase {
    #[default]
    Writing,
    /// The edge has refused the current text.
    Refused(ClientError),
    /// The final edit, which stores the whole text, is being sent.
    Ending,
    Ended(Streaming),
}

/// How far the change from a full message to the next one has got.
#[derive(Debug, Default, PartialEq)]
pub(super) enum Handover {
    #[default]
    None,
    /// The final edit of the full message is being sent.
    Finishing,
    /// The full message is finished, and the next one has no seq yet.
    Finished,
}

#[derive(Debug, Default)]
pub(super) struct Draft {
    /// The seq of the current message.
    pub(super) seq: u64,
    /// Number of messages so far.
    pub(super) messages: usize,
    /// The part of the text that is in earlier, finished messages.
    pub(super) earlier: String,
    /// The part of the text that no finished message has yet.
    pub(super) text: String,
    /// Maximum size of the text of one message, in bytes.
    pub(super) max_bytes: usize,
    pub(super) handover: Handover,
    /// Number of bytes of `text` that the edge has confirmed.
    sent: usize,
    /// Number of times that the text was replaced.
    replacements: u64,
    pub(super) phase: Phase,
}

/// The byte range of the draft's text that a request in flight carries.
pub(super) struct Piece {
    pub(super) offset: usize,
    end: usize,
    replacements: u64,
}

impl Draft {
    /// A draft that has neither a message nor text.
    pub(super) fn new(max_bytes: usize) -> Self {
        Self {
            max_bytes,
            ..Self::default()
        }
    }

    pub(super) fn is_writing(&self) -> bool {
        matches!(self.phase, Phase::Writing)
    }

    /// The start of `text` that fits into the current message.
    pub(super) fn fitting(&self) -> &str {
        fitting(&self.text, self.max_bytes)
    }

    pub(super) fn has_unsent(&self) -> bool {
        self.sent < self.fitting().len() || self.needs_next_message()
    }

    pub(super) fn needs_next_message(&self) -> bool {
        full_message(&self.text, self.max_bytes).is_some() || self.handover != Handover::None
    }

    /// Replaces the whole text. If it does not begin with the text of the finished messages, all of
    /// it goes into the current one.
    pub(super) fn replace(&mut self, whole: &str) {
        if !whole.starts_with(&self.earlier) {
            self.earlier.clear();
        }
        let text = &whole[self.earlier.len()..];
        // Some language models return the whole text each time. If it extends the old text, the
        // edge needs only the new part.
        if !self.is_writing() || !text.starts_with(&self.text) {
            (self.sent, self.phase) = (0, Phase::Writing);
            self.replacements += 1;
        }
        text.clone_into(&mut self.text);
    }

    /// If the text is too long for the current message, begins the handover, and returns the part
    /// that fills the message.
    pub(super) fn begin_handover(&mut self) -> Option<String> {
        if !self.is_writing() || self.handover != Handover::None {
            return None;
        }
        let full = full_message(&self.text, self.max_bytes)?.to_owned();
        self.handover = Handover::Finishing;
        Some(full)
    }

    /// Takes the result of the final edit that stores `full` in the current message.
    pub(super) fn finished(&mut self, full: &str, result: Result<Streaming>) {
        self.handover = Handover::None;
        match result {
            Ok(Streaming::Finished) => {
                // The text may have been replaced meanwhile.
                if self.text.starts_with(full) {
                    self.earlier.extend(self.text.drain(..full.len()));
                }
                (self.sent, self.handover) = (0, Handover::Finished);
            }
            Ok(end) => self.phase = Phase::Ended(end),
            Err(error) => self.phase = Phase::Refused(error),
        }
    }

    /// Makes the message `seq` the current one.
    pub(super) fn continue_in(&mut self, seq: u64) {
        (self.seq, self.handover) = (seq, Handover::None);
        self.messages += 1;
    }

    /// Returns the range and the text for the next request, or `None` unless the phase is
    /// `Writing` and the text fits into the message. With `only_asks`, the piece is empty, and only
    /// asks for the message's state.
    pub(super) fn next_piece(&self, only_asks: bool) -> Option<(Piece, String)> {
        let end = if only_asks {
            self.sent
        } else {
            self.fitting().len()
        };
        let piece = Piece {
            offset: self.sent,
            end,
            replacements: self.replacements,
        };
        (self.is_writing() && !self.needs_next_message())
            .then(|| (piece, self.text[self.sent..end].to_owned()))
    }

    /// Updates the confirmed length or the phase from the edge's answer to `piece`.
    pub(super) fn answered(&mut self, piece: &Piece, answer: Result<Appended>) {
        if !self.is_writing() {
            return;
        }
        match answer.map(|answer| (answer.streaming(), answer.length as usize)) {
            Ok((end @ (Streaming::Finished | Streaming::Stopped), _)) => {
                self.phase = Phase::Ended(end);
            }
            // The answer is about an earlier text.
            _ if piece.replacements != self.replacements => {}
            Ok((_, length)) if length == piece.end => self.sent = length,
            // The edge reports another length. It may be a different edge with the start of an
            // earlier text, so send the whole text again.
            Ok(_) => self.sent = 0,
            Err(error) => self.phase = Phase::Refused(error),
        }
    }
}
