//! Renumbers the packets forwarded to a place (a client's receiving track), so that they form one
//! continuous RTP stream although their source changes.

use std::time::{Duration, Instant};

use crate::media::{Numbers, Packet, Source};

/// Maximum number of seqs that a sender may skip within a second; beyond it, a new [`Feed`] begins.
/// Larger gaps, if forwarded, could confuse the receiver's count of rollovers, and the place would
/// stay silent even for later sources.
const MOST_SKIPPED: u64 = 1_000;
const PICTURE_MASK: u16 = 0x7fff;

/// The incoming stream that is currently forwarded, and the offsets that are added to its numbers.
#[derive(Debug)]
struct Feed {
    source: Source,
    layer: usize,
    ssrc: u32,
    /// Packets before this seq are dropped, because they would get numbers that are already used.
    first_seq: u64,
    highest_seq: u64,
    add_seq: u64,
    add_time: u32,
    add_picture: u16,
    add_base_picture: u8,
}

/// The outgoing stream of a place.
#[derive(Debug, Default)]
pub struct Stream {
    feed: Option<Feed>,
    /// The highest numbers sent. `last_at` is when that packet was recorded.
    last: Numbers,
    last_at: Option<Instant>,
    /// When the present second began, and the seqs that were skipped in it.
    skipped: Option<(Instant, u64)>,
}

impl Stream {
    /// The layer that is currently forwarded.
    pub fn layer(&self) -> Option<usize> {
        self.feed.as_ref().map(|feed| feed.layer)
    }

    /// Stops forwarding until the next packet at which a decoder can begin.
    pub fn interrupt(&mut self) {
        self.feed = None;
    }

    /// Returns the numbers with which to forward a packet, or `None` to drop it. The current layer
    /// is forwarded until `wanted_layer` has a key frame.
    pub fn pass(
        &mut self,
        source: Source,
        wanted_layer: usize,
        packet: &Packet,
        at: Instant,
    ) -> Option<Numbers> {
        let seq = packet.numbers.seq;
        let mut is_fed = false;
        if let Some(feed) = self
            .feed
            .as_ref()
            .filter(|feed| feed.source == source && feed.layer == packet.layer)
        {
            let gap = seq.saturating_sub(feed.highest_seq).saturating_sub(1);
            is_fed = feed.ssrc == packet.ssrc && (gap == 0 || self.allows_gap(gap, at));
            if !is_fed {
                self.interrupt();
            }
        }
        if !is_fed {
            if packet.layer != wanted_layer || !packet.is_start {
                return None;
            }
            self.feed = Some(self.feed_from(source, packet, at));
        }
        let feed = self.feed.as_mut().filter(|feed| seq >= feed.first_seq)?;
        if packet.payload.is_empty() {
            // Padding is dropped. Close the gap in the seqs, for which the receiver would wait.
            if seq == feed.highest_seq + 1 {
                feed.add_seq = feed.add_seq.wrapping_sub(1);
                (feed.first_seq, feed.highest_seq) = (seq + 1, seq);
            }
            return None;
        }
        let Numbers {
            time,
            picture,
            base_picture,
            ..
        } = packet.numbers;
        let numbers = Numbers {
            seq: seq.wrapping_add(feed.add_seq),
            time: time.wrapping_add(feed.add_time),
            picture: picture.map(|number| number.wrapping_add(feed.add_picture) & PICTURE_MASK),
            base_picture: base_picture.map(|number| number.wrapping_add(feed.add_base_picture)),
        };
        if seq >= feed.highest_seq {
            feed.highest_seq = seq;
            self.last = Numbers {
                picture: numbers.picture.or(self.last.picture),
                base_picture: numbers.base_picture.or(self.last.base_picture),
                ..numbers
            };
            self.last_at = Some(at);
        }
        Some(numbers)
    }

    /// Whether `gap` more skipped seqs stay within [`MOST_SKIPPED`] a second. If so, counts them.
    fn allows_gap(&mut self, gap: u64, at: Instant) -> bool {
        self.skipped
            .take_if(|(since, _)| at - *since >= Duration::from_secs(1));
        let (_, skipped) = self.skipped.get_or_insert((at, 0));
        let is_allowed = gap <= MOST_SKIPPED - *skipped;
        *skipped += if is_allowed { gap } else { 0 };
        is_allowed
    }

    fn feed_from(&self, source: Source, packet: &Packet, at: Instant) -> Feed {
        let (last, first) = (self.last, packet.numbers);
        let pause = self
            .last_at
            .map(|last| at.saturating_duration_since(last))
            .unwrap_or_default();
        // For audio, advance by at least one frame, so that it does not overlap the last one.
        let least_ms = if source.track.is_picture() { 1 } else { 20 };
        let ticks = pause.as_millis().max(least_ms) * u128::from(source.track.clock_rate() / 1_000);
        Feed {
            source,
            layer: packet.layer,
            ssrc: packet.ssrc,
            first_seq: first.seq,
            highest_seq: first.seq,
            add_seq: (last.seq + 1).wrapping_sub(first.seq),
            add_time: last
                .time
                .wrapping_add(ticks as u32)
                .wrapping_sub(first.time),
            add_picture: (last.picture.unwrap_or(0) + 1).wrapping_sub(first.picture.unwrap_or(0)),
            add_base_picture: last
                .base_picture
                .unwrap_or(0)
                .wrapping_add(1)
                .wrapping_sub(first.base_picture.unwrap_or(0)),
        }
    }
}

#[cfg(test)]
mod tests;
