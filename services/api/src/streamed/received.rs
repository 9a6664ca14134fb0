//! The body of a request that streams a text, and its division into messages.

use bytes::Bytes;
use folkmoot_wire::limits::live::{SIGNAL_INTERVAL, STREAM_CUT_RANGE, STREAM_TEXT_MAX};
use folkmoot_wire::limits::streamed::StreamLimits;
use folkmoot_wire::{Code, text};
use futures_util::stream::{Stream, StreamExt};
use tokio::time::{Instant, timeout_at};

use crate::Failure;

/// Minimum size of a message whose text continues in a next one, in bytes.
pub(super) const FULL_MIN: usize = STREAM_TEXT_MAX - STREAM_CUT_RANGE;

/// The part of a body that has arrived, and that no finished message has yet.
pub(super) struct Received<Chunks> {
    chunks: Chunks,
    limits: StreamLimits,
    bytes: Vec<u8>,
    /// Number of earlier bytes, which are in finished messages.
    dropped: usize,
    last_chunk: Instant,
    /// Whether the body is complete, or why it cannot be.
    pub(super) is_complete: Result<bool, Failure>,
}

impl<E, Chunks: Stream<Item = Result<Bytes, E>> + Unpin> Received<Chunks> {
    pub(super) fn new(chunks: Chunks, limits: StreamLimits) -> Self {
        Self {
            chunks,
            limits,
            bytes: Vec::new(),
            dropped: 0,
            last_chunk: Instant::now(),
            is_complete: Ok(false),
        }
    }

    /// Returns the text, without an incomplete UTF-8 character at its end.
    pub(super) fn text(&self) -> &str {
        let first = self.bytes.utf8_chunks().next();
        first.map_or("", |first| first.valid())
    }

    /// If the text is too long for one message, returns the part that fills one.
    pub(super) fn full_message(&self) -> Option<&str> {
        text::full_message(self.text(), STREAM_TEXT_MAX)
    }

    /// The text of the current message, if it is not full.
    pub(super) fn fitting(&self) -> &str {
        text::fitting(self.text(), STREAM_TEXT_MAX)
    }

    /// Forgets the first `length` bytes of the text, which a finished message has.
    pub(super) fn drop_first(&mut self, length: usize) {
        self.bytes.drain(..length);
        self.dropped += length;
    }

    /// Skips the text of a message that an earlier request has finished, if the body repeats it.
    /// Returns whether any text is left for a next message.
    pub(super) async fn skip(&mut self, stored: &str) -> Result<bool, Failure> {
        while stored.starts_with(self.text().trim_end()) {
            if self.is_complete.clone()? {
                return Ok(false);
            }
            self.read().await;
        }
        if self.text().starts_with(stored) {
            self.drop_first(stored.len());
        }
        Ok(true)
    }

    /// Reads chunks of the body for one `SIGNAL_INTERVAL`.
    pub(super) async fn read(&mut self) {
        self.is_complete = self.read_chunks().await;
    }

    async fn read_chunks(&mut self) -> Result<bool, Failure> {
        let until = Instant::now() + SIGNAL_INTERVAL;
        let is_complete = loop {
            let chunk = match timeout_at(until, self.chunks.next()).await {
                Ok(Some(Ok(chunk))) => chunk,
                Ok(Some(Err(_))) => return Err(Failure::invalid("the body broke off")),
                Ok(None) => break true,
                Err(_) => break false,
            };
            let most = self.limits.request_bytes;
            if self.dropped + self.bytes.len() + chunk.len() > most {
                let why = format!(
                    "a streamed text can have at most {most} bytes: the setting `stream_text_kib` changes this"
                );
                return Err(Failure::new(Code::TooLarge, why));
            }
            self.bytes.extend_from_slice(&chunk);
            self.last_chunk = Instant::now();
        };
        if let Err(error) = std::str::from_utf8(&self.bytes)
            && (is_complete || error.error_len().is_some())
        {
            let at = self.dropped + error.valid_up_to();
            let why = format!("the body is not UTF-8 at byte {at}");
            return Err(Failure::new(Code::NotUtf8, why));
        }
        let is_empty = self.dropped == 0 && self.text().trim().is_empty();
        let pause = self.limits.request_pause;
        let why = match is_complete {
            true if is_empty => "the body must not be empty".to_owned(),
            false if self.last_chunk.elapsed() >= pause => format!(
                "no text came for {} seconds: the setting `stream_pause_seconds` changes this",
                pause.as_secs()
            ),
            _ => return Ok(is_complete),
        };
        Err(Failure::invalid(why))
    }
}

#[cfg(test)]
mod tests;
