//! Assembles the texts of streamed messages from their pieces, while the messages are still being
//! written.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use folkmoot_wire::limits::live::STREAM_TEXT_MAX;
use folkmoot_wire::proto::{StreamPiece, Streaming};

use super::messages::{Change, Message, Messages};

/// Maximum number of streamed messages that a view assembles at once. Older ones show the text from
/// the log.
const TEXTS_MAX: usize = 32;

#[derive(Debug, Default)]
struct Text {
    /// The revision of the pieces. A higher one means that the writer has replaced the text.
    revision: u64,
    /// The text received so far, from its beginning and without gaps.
    text: String,
    /// Whether the message still shows a text that the writer has replaced.
    is_replaced: bool,
    /// Whether pieces were missed, so that the text must be requested.
    is_lacking: bool,
    /// Whether a request for the text is pending.
    is_asked: bool,
}

impl Text {
    /// Appends a piece. Returns whether the text has grown.
    fn add(&mut self, piece: &StreamPiece) -> bool {
        if piece.revision < self.revision {
            return false;
        }
        if piece.revision > self.revision {
            self.is_replaced |= !self.text.is_empty();
            self.revision = piece.revision;
            self.text.clear();
        }
        let Some(overlap) = self.text.len().checked_sub(piece.offset as usize) else {
            self.is_lacking = true;
            return false;
        };
        let rest = piece.text.get(overlap..).unwrap_or_default();
        let is_added = !rest.is_empty() && self.text.len() + rest.len() <= STREAM_TEXT_MAX;
        if is_added {
            self.text.push_str(rest);
        }
        is_added
    }

    /// Copies the assembled text into the message, unless an edit is already ahead of the pieces.
    /// Returns whether the message changed.
    fn show(&mut self, message: &mut Message) -> bool {
        let shown = message.text.as_deref().unwrap_or_default();
        let is_news = !self.text.is_empty()
            && (std::mem::take(&mut self.is_replaced) || !shown.starts_with(&self.text));
        if is_news {
            message.text = Some(self.text.clone());
        }
        is_news
    }
}

#[derive(Debug, Default)]
pub(crate) struct StreamTexts {
    texts: BTreeMap<u64, Text>,
    /// The highest seq for which a piece arrived while the view had no such streamed message.
    early: u64,
}

impl StreamTexts {
    /// Adds a piece to its streamed message. Returns whether the message looks different now.
    pub(crate) fn take(&mut self, piece: &StreamPiece, messages: &mut Messages) -> bool {
        let Some(message) = being_written(messages, piece.seq) else {
            self.early = self.early.max(piece.seq);
            return false;
        };
        if piece.sender != message.entry.header.sender {
            return false;
        }
        let text = self.texts.entry(piece.seq).or_default();
        text.add(piece) && text.show(message)
    }

    /// Keeps the assembled texts in step with the view. Call this after each entry, with the
    /// changes that it caused.
    pub(crate) fn follow(&mut self, changes: &[Change], messages: &mut Messages) {
        self.texts
            .retain(|seq, _| being_written(messages, *seq).is_some());
        for change in changes {
            match *change {
                Change::Added(seq) if seq <= self.early => self.note_late(messages.get(seq)),
                Change::Edited(seq) => {
                    if let Some(text) = self.texts.get_mut(&seq)
                        && let Some(message) = being_written(messages, seq)
                    {
                        text.show(message);
                    }
                }
                Change::Restarted => {
                    self.texts.clear();
                    self.note_late(messages.all());
                }
                _ => {}
            }
        }
    }

    /// Marks streamed messages whose first pieces the view may have missed, so that their text is
    /// requested.
    pub(crate) fn note_late<'a>(&mut self, messages: impl IntoIterator<Item = &'a Message>) {
        for message in messages {
            if message.streaming == Streaming::Writing {
                let text = self.texts.entry(message.seq()).or_default();
                text.is_lacking |= text.text.is_empty();
            }
        }
    }

    /// Returns the seqs of the messages whose text must be requested now. Call
    /// [`StreamTexts::answered`] for each.
    pub(crate) fn begin_requests(&mut self) -> Vec<u64> {
        while self.texts.len() > TEXTS_MAX {
            self.texts.pop_first();
        }
        let mut seqs = Vec::new();
        for (seq, text) in &mut self.texts {
            if text.is_lacking && !text.is_asked {
                text.is_asked = true;
                seqs.push(*seq);
            }
        }
        seqs
    }

    /// Marks the request for a text as finished. If the text still has a gap, the next piece
    /// reveals it.
    pub(crate) fn answered(&mut self, seq: u64) {
        if let Some(text) = self.texts.get_mut(&seq) {
            (text.is_lacking, text.is_asked) = (false, false);
        }
    }
}

fn being_written(messages: &mut Messages, seq: u64) -> Option<&mut Message> {
    let at = messages.place(seq)?;
    let message = messages.messages.get_mut(at)?;
    (message.streaming == Streaming::Writing).then_some(message)
}
