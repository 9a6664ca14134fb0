//! The finding about the archive.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let failures = survey.describe(|report| report.archive_failures.clone())?;
    let meaning = "People chat on, but archived messages may not load, and old ones may stay on the disks. Check the bucket and its access key.";
    let failing = Finding::new(
        Area::Archive,
        "archive_failing",
        "The archive fails",
        meaning,
    );
    Some(failing.because(&failures))
}
