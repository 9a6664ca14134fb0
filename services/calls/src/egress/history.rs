//! The recent packets of a place (an outgoing stream), for retransmissions. It accepts each seq
//! only once, because a second use would break the encryption.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::rtp::Content;
use crate::media::HEADER_BYTES;

const PACKETS: usize = 1_024;
const KEPT_FOR: Duration = Duration::from_secs(2);
/// Maximum bytes retransmitted in one burst. In the long run, retransmissions may add a quarter to
/// the bytes of a place.
pub const RETRANSMISSION_BURST: usize = 100_000;
/// The least time between two retransmissions of a packet.
pub const RETRANSMISSION_PAUSE: Duration = Duration::from_millis(30);

#[derive(Debug)]
struct Entry {
    content: Content,
    sent: Instant,
    requested: Option<Instant>,
}

/// The recently sent packets of one stream, kept for retransmission.
#[derive(Debug, Default)]
pub struct History {
    /// The sent packets, in the order of their sequence numbers.
    entries: VecDeque<Entry>,
    /// Seqs below this are refused, because they may have been used and forgotten.
    floor: u64,
    /// Retransmitted bytes that are not yet paid off. Each new packet pays off a quarter of its
    /// size.
    debt: usize,
}

impl History {
    fn find(&self, seq: u64) -> Result<usize, usize> {
        match self.entries.back() {
            Some(last) if last.content.numbers.seq < seq => Err(self.entries.len()),
            _ => self
                .entries
                .binary_search_by_key(&seq, |entry| entry.content.numbers.seq),
        }
    }

    /// Stores a packet that is about to be sent. Returns `None` if it must not be sent, because its
    /// seq may have been used.
    pub fn insert(&mut self, content: Content, now: Instant) -> Option<&Content> {
        while let Some(oldest) = self.entries.front()
            && (self.entries.len() >= PACKETS || oldest.sent + KEPT_FOR < now)
        {
            self.floor = oldest.content.numbers.seq + 1;
            self.entries.pop_front();
        }
        let seq = content.numbers.seq;
        let index = self.find(seq).err().filter(|_| seq >= self.floor)?;
        self.debt = self
            .debt
            .saturating_sub((content.payload.len() + HEADER_BYTES) / 4);
        self.entries.insert(
            index,
            Entry {
                content,
                sent: now,
                requested: None,
            },
        );
        Some(&self.entries[index].content)
    }

    /// Forgets all packets. Their seqs still count as used.
    pub fn clear(&mut self) {
        self.debt = 0;
        if let Some(last) = std::mem::take(&mut self.entries).back() {
            self.floor = last.content.numbers.seq + 1;
        }
    }

    /// Returns the packet that a client has missed, unless the client asks too often or too late.
    pub fn request(&mut self, seq: u16, now: Instant) -> Option<Content> {
        let highest = self.entries.back()?.content.numbers.seq;
        let seq = highest.checked_sub((highest as u16).wrapping_sub(seq).into())?;
        let index = self.find(seq).ok()?;
        let entry = &mut self.entries[index];
        let is_early = entry
            .requested
            .is_some_and(|last| now < last + RETRANSMISSION_PAUSE);
        if is_early || entry.sent + KEPT_FOR < now || self.debt >= RETRANSMISSION_BURST {
            return None;
        }
        entry.requested = Some(now);
        self.debt += entry.content.payload.len() + HEADER_BYTES;
        Some(entry.content.clone())
    }
}
