//! Limits the RTP streams of one connection, for each of which the library can keep buffers.

use std::time::{Duration, Instant};

/// Maximum number of RTP streams: six for media, their retransmission streams, and a reserve. The
/// packets of further ones are dropped.
pub const STREAMS: usize = 32;
/// A stream that has had no authenticated packet within this time can be replaced by another.
pub const TRIAL: Duration = Duration::from_secs(2);
/// Maximum number of replaced streams, after which the client has to join again. The limit exists
/// because the library never forgets a stream.
pub const REPLACEMENTS: usize = 256;

#[derive(Debug, Default)]
pub struct Streams {
    /// Each SSRC, with the end of its trial, or with `None` once it has had an authenticated
    /// packet.
    known: Vec<(u32, Option<Instant>)>,
    replaced: usize,
}

impl Streams {
    /// Whether to accept a packet of this stream. It is called before the packet is authenticated,
    /// so the SSRC can be forged.
    pub fn admits(&mut self, ssrc: u32, now: Instant) -> bool {
        if self.known.iter().any(|(known, _)| *known == ssrc) {
            return true;
        }
        if self.known.len() >= STREAMS {
            let failed = (self.known.iter())
                .position(|(_, trial)| trial.is_some_and(|until| until <= now))
                .filter(|_| !self.is_used_up());
            let Some(failed) = failed else { return false };
            self.known.remove(failed);
            self.replaced += 1;
        }
        self.known.push((ssrc, Some(now + TRIAL)));
        true
    }

    /// Ends the stream's trial, because one of its packets was authenticated.
    pub fn confirm(&mut self, ssrc: u32) {
        if let Some((_, trial)) = self.known.iter_mut().find(|(known, _)| *known == ssrc) {
            *trial = None;
        }
    }

    /// Whether the connection has reached its limit of replaced streams.
    pub fn is_used_up(&self) -> bool {
        self.replaced >= REPLACEMENTS
    }
}
