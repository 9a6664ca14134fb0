//! Measures how long messages take: until the sender learns that they are committed, and until
//! the observer in each region reads them.

use std::collections::HashMap;

use hdrhistogram::Histogram;
use parking_lot::Mutex;
use serde::Serialize;
use tokio::time::Instant;

/// Longest time that a histogram can store, in microseconds.
const LONGEST: u64 = 600_000_000;

/// Maximum number of incomplete measurements. Beyond it, deliveries are not measured.
const OPEN_MAX: usize = 200_000;

/// The median and 99th percentile of the latency between one pair of regions, in milliseconds.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Quantiles {
    pub from: String,
    pub to: String,
    pub count: u64,
    pub p50_ms: f64,
    pub p99_ms: f64,
}

/// Latency histograms for commits and deliveries between all pairs of regions.
#[derive(Debug)]
pub(super) struct Delays {
    regions: usize,
    commit: Vec<Mutex<Histogram<u64>>>,
    deliver: Vec<Mutex<Histogram<u64>>>,
    /// Incomplete measurements, by the index of the group and the seq of the entry.
    open: Mutex<HashMap<(usize, u64), Open>>,
}

/// An incomplete measurement of one entry.
#[derive(Debug, Default)]
struct Open {
    /// Region of the sender, and the time when it sent the message.
    sent: Option<(usize, Instant)>,
    /// The regions whose observer read the entry before the sender learned its seq, each with the
    /// time of that read.
    seen: Vec<(usize, Instant)>,
    /// Number of regions whose delivery time is recorded.
    matched: usize,
}

impl Delays {
    pub(super) fn new(regions: usize) -> Self {
        let empty = || {
            (0..regions * regions)
                .map(|_| Mutex::new(histogram()))
                .collect()
        };
        Self {
            regions,
            commit: empty(),
            deliver: empty(),
            open: Mutex::default(),
        }
    }

    /// Records that the sender in `from` learned that `home` committed the entry.
    pub(super) fn committed(
        &self,
        group: usize,
        seq: u64,
        from: usize,
        home: usize,
        sent: Instant,
    ) {
        let now = Instant::now();
        record(&self.commit[from * self.regions + home], sent, now);
        let mut all = self.open.lock();
        let open = all.entry((group, seq)).or_default();
        open.sent = Some((from, sent));
        for (to, at) in std::mem::take(&mut open.seen) {
            record(&self.deliver[from * self.regions + to], sent, at);
            open.matched += 1;
        }
        if open.matched == self.regions {
            all.remove(&(group, seq));
        }
    }

    /// Records that the observer in `to` read the entry.
    pub(super) fn delivered(&self, group: usize, seq: u64, to: usize) {
        let now = Instant::now();
        let mut all = self.open.lock();
        if all.len() >= OPEN_MAX {
            return;
        }
        let open = all.entry((group, seq)).or_default();
        match open.sent {
            None => open.seen.push((to, now)),
            Some((from, sent)) => {
                record(&self.deliver[from * self.regions + to], sent, now);
                open.matched += 1;
            }
        }
        if open.matched == self.regions {
            all.remove(&(group, seq));
        }
    }

    /// Times from sending to the commit, by the region of the sender and of the home.
    pub(super) fn commit(&self, names: &[&str]) -> Vec<Quantiles> {
        table(&self.commit, names)
    }

    /// Times from sending to delivery, by the region of the sender and of the reader.
    pub(super) fn deliver(&self, names: &[&str]) -> Vec<Quantiles> {
        table(&self.deliver, names)
    }
}

fn histogram() -> Histogram<u64> {
    // The library accepts these constants.
    Histogram::new_with_max(LONGEST, 3).unwrap_or_else(|_| unreachable!("fixed bounds"))
}

fn record(cell: &Mutex<Histogram<u64>>, from: Instant, to: Instant) {
    let micros = to.duration_since(from).as_micros();
    let micros = u64::try_from(micros).unwrap_or(LONGEST);
    cell.lock().saturating_record(micros.min(LONGEST));
}

fn table(cells: &[Mutex<Histogram<u64>>], names: &[&str]) -> Vec<Quantiles> {
    let mut rows = Vec::new();
    for (from, row) in names.iter().zip(cells.chunks(names.len().max(1))) {
        for (to, cell) in names.iter().zip(row) {
            let times = cell.lock();
            if !times.is_empty() {
                let ms = |quantile| times.value_at_quantile(quantile) as f64 / 1_000.0;
                rows.push(Quantiles {
                    from: (*from).to_owned(),
                    to: (*to).to_owned(),
                    count: times.len(),
                    p50_ms: ms(0.5),
                    p99_ms: ms(0.99),
                });
            }
        }
    }
    rows
}

#[cfg(test)]
mod tests;
