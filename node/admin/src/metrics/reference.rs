//! Generates and checks the manual's reference page of the metrics.

use folkmoot_edge::Durations;

use super::catalog::{Kind, Metric, SECTIONS};
use crate::reference_page::Page;

#[test]
fn the_reference_page_is_current() {
    let sources = [
        "node/admin/src/metrics/catalog.rs",
        "services/edge/src/timings.rs",
    ];
    let mut page = Page::new("Metrics", &sources);
    let bounds = Durations::BOUNDS_MS.map(|ms| (ms as f64 / 1_000.0).to_string());
    page.text(&format!(
        "`GET /metrics` on the admin port, or at the address in the configuration key `metrics`, \
         returns these metrics as Prometheus text. The labels of a metric follow the word *by*. No \
         label identifies a user or a group. A *shard* is a partition of a region's groups. Its \
         *voters* replicate it with Raft; its *followers* keep copies without voting. The buckets \
         of the histograms end at {} seconds.",
        bounds.join(", ")
    ));
    for (title, metrics) in SECTIONS {
        page.text(&format!("## {title}"));
        page.table(["metric", "type", "meaning"], metrics.iter().map(row));
    }
    page.check("docs/reference/metrics.md");
}

fn row(metric: &Metric) -> [String; 3] {
    let kind = match metric.kind {
        Kind::Counter => "counter",
        Kind::Gauge => "gauge",
        Kind::Histogram => "histogram",
    };
    let name = format!("`{}`", metric.name);
    [name, kind.to_owned(), metric.help.to_owned()]
}
