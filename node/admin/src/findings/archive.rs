//! The finding about the archive.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let mut failures = Vec::new();
    for (id, report) in &survey.reports {
        for why in &report.archive_failures {
            failures.push(format!("node {} {why}", survey.name(*id)));
        }
    }
    let meaning = "People chat on, but archived messages may not load, and old ones may stay on the disks. Check the bucket and its access key.";
    let failing = Finding::new(
        Area::Archive,
        "archive_failing",
        "The archive fails",
        meaning,
    );
    (!failures.is_empty()).then(|| failing.because(&failures.join("; ")))
}
