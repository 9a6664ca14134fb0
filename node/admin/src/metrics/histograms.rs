//! The histograms. The edge has already counted them, so this writes their text directly.

use std::fmt::Write;

use folkmoot_edge::{Durations, EdgeStats};

/// Appends all histograms to the text of a scrape.
pub(super) fn append(text: &mut String, stats: &EdgeStats) {
    let histograms = [
        (
            "folkmoot_commit_seconds",
            "time from the proposal of a client's message to the answer",
            &stats.commit_times,
        ),
        (
            "folkmoot_delivery_seconds",
            "time from the arrival of a message at the sender's node until this node queues it for its clients",
            &stats.delivery_times,
        ),
    ];
    for (name, meaning, durations) in histograms {
        // Writing to a `String` cannot fail.
        let _ = write(text, name, meaning, durations);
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
