//! Detects congestion of the network path (the "line") to a client. Times are in microseconds.
//!
//! It looks at the fastest packet of each interval. Jitter, a pause of the Wi-Fi and a busy device
//! delay only some packets. A longer route delays all of them, but only once. Only a queue makes
//! the delay grow repeatedly.

use super::{Delivery, rate};

/// The minimum length of one measuring interval, in microseconds.
const INTERVAL: i64 = 200_000;
/// The smallest queueing delay that counts as a queue. A shorter one is harmless.
const QUEUE: i64 = 40_000;
/// Up to this queueing delay, a queue that still grows after our rate has fallen by a third is
/// attributed to other traffic, such as a download. Backing off again would only stop the video.
const FOREIGN_QUEUE: i64 = 400_000;
/// A queue counts as grown if its delay has risen both by this much and by a quarter.
const GROWTH: i64 = 10_000;
/// The base delay (without a queue) is the minimum over the present and the previous period of this
/// many intervals. Older values expire, because clocks drift and routes change.
const BASE_INTERVALS: u32 = 50;
/// This many losses within `LOSSES_WITHIN` packets mean congestion, even without a queue. Radio
/// links lose fewer.
const LOSSES: u32 = 15;
const LOSSES_WITHIN: u32 = 100;
/// A gap of this length between two arrivals means that the line was idle or the client's clock has
/// jumped. The detector then starts afresh.
const GAP: i64 = 2_000_000;

#[derive(Debug)]
pub struct Congestion {
    /// The rate that the line has delivered, in bits a second.
    pub delivered: u64,
    /// Whether the line loses packets, or is sent twice as much as it delivers.
    pub is_severe: bool,
}

#[derive(Debug)]
struct Interval {
    start: i64,
    least_delay: i64,
    bits: u64,
    has_loss: bool,
}

/// Detects congestion from the delays and the losses of packets.
#[derive(Debug, Default)]
pub struct Detector {
    interval: Option<Interval>,
    intervals: u32,
    /// The least delay of the previous and of the present period.
    base: Option<[i64; 2]>,
    /// The delay when the queue last grew, or the lowest delay since then. `None` without a queue.
    level: Option<i64>,
    /// The rate at which the present queue first grew.
    first_rate: Option<u64>,
    packets: u32,
    lost: u32,
    /// Whether the present interval has had too many losses.
    is_lossy: bool,
    /// Whether the previous interval had too many losses.
    was_lossy: bool,
}

impl Detector {
    /// Records a packet's fate, and returns the congestion if it detects any. Pass the packets in
    /// the order in which they were sent.
    pub fn observe(&mut self, bits: u64, fate: Delivery) -> Option<Congestion> {
        let is_lost = matches!(fate, Delivery::Lost);
        self.count(is_lost);
        if let Some(interval) = &mut self.interval {
            interval.bits += if is_lost { 0 } else { bits };
            interval.has_loss |= is_lost;
        }
        let Delivery::Arrived { at, delay } = fate else {
            return None;
        };
        let next = Some(Interval {
            start: at,
            least_delay: i64::MAX,
            bits: 0,
            has_loss: false,
        });
        let present = self.interval.as_mut();
        let Some(interval) = present.filter(|interval| (at - interval.start).abs() < GAP) else {
            *self = Self {
                base: Some([delay; 2]),
                interval: next,
                ..Self::default()
            };
            return None;
        };
        interval.least_delay = interval.least_delay.min(delay);
        if at - interval.start < INTERVAL {
            return None;
        }
        let interval = std::mem::replace(&mut self.interval, next)?;
        // The rate is measured in the interval after the losses, since a short outage is over by
        // then.
        let was_lossy = std::mem::replace(&mut self.was_lossy, std::mem::take(&mut self.is_lossy));
        let keeps_losing = was_lossy && interval.has_loss;
        let queue = interval.least_delay - self.update_base(interval.least_delay);
        let growth = self.growth(interval.least_delay, queue);
        let delivered = rate(interval.bits, at - interval.start);
        let is_severe = keeps_losing || growth >= Some(INTERVAL / 2);
        let is_ours = growth.is_some()
            && (delivered > *self.first_rate.get_or_insert(delivered) / 3 * 2
                || queue > FOREIGN_QUEUE);
        (is_severe || is_ours).then_some(Congestion {
            delivered,
            is_severe,
        })
    }

    /// Whether the packet has arrived without being delayed by a queue.
    pub fn is_calm(&self, fate: Delivery) -> bool {
        let mut bases = self.base.into_iter().flatten();
        matches!(fate, Delivery::Arrived { delay, .. } if bases.all(|base| delay - base < QUEUE))
    }

    fn count(&mut self, is_lost: bool) {
        self.packets += 1;
        self.lost += u32::from(is_lost);
        self.is_lossy |= self.lost == LOSSES;
        if self.lost == LOSSES || self.packets == LOSSES_WITHIN {
            (self.packets, self.lost) = (0, 0);
        }
    }

    /// Updates the base delay, which is the delay without a queue, and returns it.
    fn update_base(&mut self, delay: i64) -> i64 {
        let [previous, present] = self.base.get_or_insert([delay; 2]);
        self.intervals = (self.intervals + 1) % BASE_INTERVALS;
        if self.intervals == 0 {
            (*previous, *present) = (*present, delay);
        }
        *present = delay.min(*present);
        (*previous).min(*present)
    }

    /// Returns how much the queueing delay has grown. `None` unless there was a queue before this
    /// interval, and it is clearly longer now.
    fn growth(&mut self, delay: i64, queue: i64) -> Option<i64> {
        if queue < QUEUE {
            (self.level, self.first_rate) = (None, None);
            return None;
        }
        let level = self.level.get_or_insert(delay);
        let growth = Some(delay - *level).filter(|growth| *growth > GROWTH.max(queue / 5));
        if growth.is_some() || delay < *level {
            *level = delay;
        }
        growth
    }
}
