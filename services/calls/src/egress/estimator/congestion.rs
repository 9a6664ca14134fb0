//! Notices that a line gets more than it can carry. Times are microseconds.
//!
//! It looks at the fastest packet of each interval. Jitter, a pause of the Wi-Fi and a busy device
//! delay only some packets, and a longer route delays all, but only once. A queue grows again.

use super::{Fate, rate};

const INTERVAL: i64 = 200_000;
/// A shorter queue is harmless.
const QUEUE: i64 = 40_000;
/// Up to this length, a queue that grows although our rate is a third lower belongs to others, such as a
/// download. To give way again would only stop the picture.
const FOREIGN_QUEUE: i64 = 400_000;
/// A queue has grown if it is longer by this, and by a quarter.
const GROWTH: i64 = 10_000;
/// The delay without a queue is the least within one to two times so many intervals: clocks drift,
/// and routes change.
const BASE_INTERVALS: u32 = 50;
/// So many losses within so many packets mean congestion, also without a queue. Radio loses fewer.
const LOSSES: u32 = 15;
const LOSSES_WITHIN: u32 = 100;
/// After such a step between two arrivals, the line was idle or the client's clock has jumped.
const GAP: i64 = 2_000_000;

#[derive(Debug)]
pub struct Congestion {
    /// Bits a second.
    pub delivered: u64,
    /// The line loses packets, or gets twice what it delivers.
    pub is_severe: bool,
}

#[derive(Debug)]
struct Interval {
    start: i64,
    least_delay: i64,
    bits: u64,
    has_loss: bool,
}

#[derive(Debug, Default)]
pub struct Detector {
    interval: Option<Interval>,
    intervals: u32,
    /// The least delay of the previous and of the present period.
    base: Option<[i64; 2]>,
    /// The delay when the queue last grew, or the least since. `None` without a queue.
    level: Option<i64>,
    /// The rate at which the present queue first grew.
    first_rate: Option<u64>,
    packets: u32,
    lost: u32,
    /// The present interval has seen too many losses...
    is_lossy: bool,
    /// ...and the one before has.
    was_lossy: bool,
}

impl Detector {
    /// Takes the packets in the order in which they left.
    pub fn observe(&mut self, bits: u64, fate: Fate) -> Option<Congestion> {
        let is_lost = matches!(fate, Fate::Lost);
        self.count(is_lost);
        if let Some(interval) = &mut self.interval {
            interval.bits += if is_lost { 0 } else { bits };
            interval.has_loss |= is_lost;
        }
        let Fate::Arrived { at, delay } = fate else {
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
        // The interval after the losses gives the rate: a short outage is over by then.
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

    /// The packet has arrived, and has met no queue.
    pub fn is_calm(&self, fate: Fate) -> bool {
        let mut bases = self.base.into_iter().flatten();
        matches!(fate, Fate::Arrived { delay, .. } if bases.all(|base| delay - base < QUEUE))
    }

    fn count(&mut self, is_lost: bool) {
        self.packets += 1;
        self.lost += u32::from(is_lost);
        self.is_lossy |= self.lost == LOSSES;
        if self.lost == LOSSES || self.packets == LOSSES_WITHIN {
            (self.packets, self.lost) = (0, 0);
        }
    }

    /// Returns the delay without a queue.
    fn update_base(&mut self, delay: i64) -> i64 {
        let [previous, present] = self.base.get_or_insert([delay; 2]);
        self.intervals = (self.intervals + 1) % BASE_INTERVALS;
        if self.intervals == 0 {
            (*previous, *present) = (*present, delay);
        }
        *present = delay.min(*present);
        (*previous).min(*present)
    }

    /// `None` unless there was a queue before this interval, and it is clearly longer now.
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
