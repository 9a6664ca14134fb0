//! Limits the RTP streams of one connection, for each of which the library can keep buffers.

use std::time::{Duration, Instant};

/// Six streams, their repairs and a reserve. The packets of further ones are dropped.
pub const STREAMS: usize = 32;
/// After this time, a stream without a genuine packet makes room for another...
pub const TRIAL: Duration = Duration::from_secs(2);
/// ...but the library forgets none, so after this many the client has to join again.
pub const REPLACEMENTS: usize = 256;

#[derive(Debug, Default)]
pub struct Streams {
    /// Each SSRC, with the end of its trial until it has passed.
    known: Vec<(u32, Option<Instant>)>,
    replaced: usize,
}

impl Streams {
    /// Asked before the seal is checked, so the packet can be forged.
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

    /// A packet of the stream had the right seal.
    pub fn confirm(&mut self, ssrc: u32) {
        if let Some((_, trial)) = self.known.iter_mut().find(|(known, _)| *known == ssrc) {
            *trial = None;
        }
    }

    pub fn is_used_up(&self) -> bool {
        self.replaced >= REPLACEMENTS
    }
}
