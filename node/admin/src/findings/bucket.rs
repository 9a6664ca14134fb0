//! Findings about the bucket or folder that stores uploaded files.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let failures = survey.describe(|report| Vec::from_iter(report.bucket_failure.clone()))?;
    let meaning = "People chat on, but uploads and downloads fail, and archived messages may not load. Check the bucket and its access key.";
    let failing = Finding::new(Area::Bucket, "bucket_failing", "The bucket fails", meaning);
    Some(failing.critical().because(&failures))
}

/// Returns a finding if a node that runs from a copied data folder uses the same file storage.
pub(super) fn of_copy(survey: &Survey) -> Option<Finding> {
    let mut reports = survey.reports.values();
    let object = reports.find_map(|report| report.folder_copy.as_ref())?;
    let text = "A copy of this cluster has used its files";
    let meaning = "Two nodes have run from copies of one data folder, so none deletes files or archived messages, and erasures wait. Stop the copy. Deleting goes on a day later, or when you delete its objects in `runs/`.";
    Some(Finding::new(Area::Disk, "folder_copied", text, meaning).because(object))
}
