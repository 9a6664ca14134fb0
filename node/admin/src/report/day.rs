//! A node's statistics for the last 24 hours, in steps of five minutes. They are kept only in
//! memory.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

/// `STEP_MS` is the length of a step, and `STEPS` is the number of steps in a day.
pub(crate) const STEP_MS: u64 = 5 * 60_000;
pub(crate) const STEPS: u64 = 288;
/// The number of steps (one hour) that must be exceeded before the data's growth is estimated.
const STEPS_FOR_GROWTH: usize = 12;

/// The statistics of one five-minute step, or of a part of one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Step {
    /// The number of steps since 1970, so that all nodes number their steps alike.
    pub number: u64,
    /// How much time the counters of this step cover.
    pub counted_ms: u64,
    /// New entries in the shards that the node leads.
    pub entries: u64,
    /// `deliveries` counts the deliveries to clients, and `delivery_ms` is the sum of their
    /// latencies.
    pub deliveries: u64,
    pub delivery_ms: u64,
    /// The online users of the shards that the node leads. This field and `free_bytes` hold the
    /// step's last sample, not a sum.
    pub online: u64,
    pub free_bytes: Option<u64>,
}

impl Step {
    pub(crate) fn entries_per_minute(&self) -> f64 {
        // Divide by at least a minute, because the first seconds of a step would exaggerate the
        // rate.
        self.entries as f64 * 60_000.0 / self.counted_ms.max(60_000) as f64
    }
}

/// The steps of the last day, the oldest first.
#[derive(Default)]
pub(crate) struct Day(VecDeque<Step>);

impl Day {
    /// Adds a sample to the step with the same number, or begins a new step with it.
    pub(crate) fn add(&mut self, part: Step) {
        // Drop steps older than a day, and those that lie in the future because the clock was set
        // back.
        let kept = part.number.saturating_sub(STEPS - 1)..=part.number;
        self.0.retain(|step| kept.contains(&step.number));
        match self.0.back_mut().filter(|last| last.number == part.number) {
            Some(last) => {
                *last = Step {
                    counted_ms: last.counted_ms + part.counted_ms,
                    entries: last.entries + part.entries,
                    deliveries: last.deliveries + part.deliveries,
                    delivery_ms: last.delivery_ms + part.delivery_ms,
                    ..part
                };
            }
            None => self.0.push_back(part),
        }
    }

    pub(crate) fn steps(&self) -> Vec<Step> {
        self.0.iter().cloned().collect()
    }

    /// The number of bytes by which the free space falls per day, or `None` if there are too few
    /// steps. It is a linear regression over all steps, because compactions make single steps jump.
    pub(crate) fn growth_per_day(&self) -> Option<i64> {
        let point = |step: &Step| Some((step.number as f64, step.free_bytes? as f64));
        let points: Vec<(f64, f64)> = self.0.iter().filter_map(point).collect();
        if points.len() <= STEPS_FOR_GROWTH {
            return None;
        }
        let count = points.len() as f64;
        let mean_time = points.iter().map(|(time, _)| time).sum::<f64>() / count;
        let mean_free = points.iter().map(|(_, free)| free).sum::<f64>() / count;
        let (mut covariance, mut variance) = (0.0, 0.0);
        for (time, free) in points {
            covariance += (time - mean_time) * (free - mean_free);
            variance += (time - mean_time).powi(2);
        }
        Some((-covariance / variance * STEPS as f64).round() as i64)
    }
}

#[cfg(test)]
mod tests;
