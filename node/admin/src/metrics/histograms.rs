//! Writes the histograms as Prometheus text. They bypass the recorder, because the edge has already
//! counted their buckets.

use std::fmt::Write;

use folkmoot_edge::{Durations, EdgeStats};

use super::catalog::{self, COMMIT_TIMES, DELIVERY_TIMES};

/// Appends all histograms to the text of a scrape.
pub(super) fn append(text: &mut String, stats: &EdgeStats) {
    for metric in catalog::all() {
        let durations = match metric.name {
            COMMIT_TIMES => &stats.commit_times,
            DELIVERY_TIMES => &stats.delivery_times,
            _ => continue,
        };
        // Writing to a `String` cannot fail.
        let _ = write(text, metric.name, metric.help, durations);
    }
}

fn write(text: &mut String, name: &str, meaning: &str, durations: &Durations) -> std::fmt::Result {
    let seconds = |ms: u64| ms as f64 / 1_000.0;
    writeln!(text, "# HELP {name} {meaning}\n# TYPE {name} histogram")?;
    let mut count = 0;
    for (bound_ms, in_bucket) in Durations::BOUNDS_MS.into_iter().zip(durations.buckets) {
        count += in_bucket;
        let bound = seconds(bound_ms);
        writeln!(text, "{name}_bucket{{le=\"{bound}\"}} {count}")?;
    }
    let count = durations.count();
    writeln!(text, "{name}_bucket{{le=\"+Inf\"}} {count}")?;
    writeln!(text, "{name}_sum {}", seconds(durations.sum_ms))?;
    writeln!(text, "{name}_count {count}\n")
}
