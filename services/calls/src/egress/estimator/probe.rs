//! One attempt to send at a higher rate. Times in `i64` are microseconds.

use std::time::Instant;

use super::{Delivery, rate};

/// A probe has failed if, for `QUEUE_LASTS`, all packets that arrive take this much longer than its
/// fastest packet.
const QUEUE: i64 = 40_000;
const QUEUE_LASTS: i64 = 60_000;
/// A probe has failed if its lost packets exceed twice the usual losses by this number.
const EXTRA_LOSSES: f64 = 3.0;
/// Minimum number of arrived packets from which a rate is calculated.
const LEAST_PACKETS: u32 = 5;

/// A short test that sends faster than the estimate, to find out whether the path carries it.
#[derive(Debug)]
pub struct Probe {
    /// The rate at which the probe sends, in bits a second.
    pub rate: u64,
    pub until: Instant,
    first_seq: u64,
    /// The sequence number of the probe's last packet. `None` while the probe is still sending.
    last_seq: Option<u64>,
    /// The times of the first and the last arrival. `bits` counts what was delivered after the
    /// first.
    span: Option<(i64, i64)>,
    bits: u64,
    arrived: u32,
    lost: u32,
    usual_loss: f64,
    least_delay: i64,
    queued_since: Option<i64>,
}

impl Probe {
    pub fn new(rate: u64, first_seq: u64, until: Instant, usual_loss: f64) -> Self {
        Self {
            rate,
            until,
            first_seq,
            last_seq: None,
            span: None,
            bits: 0,
            arrived: 0,
            lost: 0,
            usual_loss,
            least_delay: i64::MAX,
            queued_since: None,
        }
    }

    pub fn is_sending(&self) -> bool {
        self.last_seq.is_none()
    }

    /// Records a sent packet. The first one at or after `until` is the probe's last packet.
    pub fn register(&mut self, seq: u64, now: Instant) {
        if now >= self.until {
            self.last_seq.get_or_insert(seq);
        }
    }

    /// Records a packet's fate. Returns true if the probe is over.
    pub fn observe(&mut self, seq: u64, bits: u64, fate: Delivery) -> bool {
        if seq < self.first_seq {
            return false;
        }
        if self.span.is_some() && !matches!(fate, Delivery::Lost) {
            self.bits += bits;
        }
        match fate {
            Delivery::Unknown => return false,
            Delivery::Lost => self.lost += 1,
            Delivery::Arrived { at, delay } => {
                self.arrived += 1;
                self.span.get_or_insert((at, at)).1 = at;
                self.least_delay = self.least_delay.min(delay);
                let is_queued = delay - self.least_delay > QUEUE;
                self.queued_since = is_queued.then(|| self.queued_since.unwrap_or(at));
            }
        }
        let has_result = self.has_failed() && self.delivered().is_some();
        has_result || self.last_seq.is_some_and(|last| seq >= last)
    }

    pub fn has_queue(&self) -> bool {
        (self.queued_since.zip(self.span))
            .is_some_and(|(since, (_, last))| last - since >= QUEUE_LASTS)
    }

    pub fn has_failed(&self) -> bool {
        let usual = self.usual_loss * f64::from(self.lost + self.arrived);
        self.has_queue() || f64::from(self.lost) >= 2.0 * usual + EXTRA_LOSSES
    }

    /// The rate that the probe has delivered, in bits a second, or `None` if too few packets have
    /// arrived. Never more than the sending rate, however close together the packets arrived.
    pub fn delivered(&self) -> Option<u64> {
        let (first, last) = self.span.filter(|_| self.arrived >= LEAST_PACKETS)?;
        Some(rate(self.bits, last - first).min(self.rate))
    }
}
