//! Combines the figures of several runs, and the delays of many messages.

#[cfg(test)]
mod tests;

use hdrhistogram::Histogram;
use serde::Serialize;

/// Median and extremes of the same figure over all runs.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Spread {
    pub(crate) median: f64,
    pub(crate) min: f64,
    pub(crate) max: f64,
    /// In the order of the runs.
    pub(crate) runs: Vec<f64>,
}

impl Spread {
    /// `None` if there was no run.
    pub(crate) fn of(runs: &[f64]) -> Option<Self> {
        let mut sorted = runs.to_vec();
        sorted.sort_by(f64::total_cmp);
        let (min, max) = (*sorted.first()?, *sorted.last()?);
        Some(Self {
            median: median(&sorted),
            min,
            max,
            runs: runs.to_vec(),
        })
    }

    /// Each run divided by the same run of `other`, so that a slow minute of the machine affects
    /// both.
    pub(crate) fn over(&self, other: &Self) -> Option<Self> {
        let quotients = self.runs.iter().zip(&other.runs).map(|(a, b)| a / b);
        Self::of(&Vec::from_iter(quotients.filter(|it| it.is_finite())))
    }
}

/// With an even number of values, the middle between the two central ones.
fn median(sorted: &[f64]) -> f64 {
    let middle = sorted.len() / 2;
    if sorted.len() % 2 == 1 {
        sorted[middle]
    } else {
        f64::midpoint(sorted[middle - 1], sorted[middle])
    }
}

/// In milliseconds.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Percentiles {
    pub(crate) p50: f64,
    pub(crate) p99: f64,
    pub(crate) p999: f64,
    pub(crate) most: f64,
}

impl Percentiles {
    /// From a histogram of microseconds.
    pub(crate) fn of(micros: &Histogram<u64>) -> Self {
        let ms = |micros: u64| micros as f64 / 1_000.0;
        Self {
            p50: ms(micros.value_at_quantile(0.5)),
            p99: ms(micros.value_at_quantile(0.99)),
            p999: ms(micros.value_at_quantile(0.999)),
            most: ms(micros.max()),
        }
    }
}
