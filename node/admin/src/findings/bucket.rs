//! The finding about `s3_bucket`.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let mut failures = Vec::new();
    for (id, report) in &survey.reports {
        if let Some(why) = &report.bucket_failure {
            failures.push(format!("node {} {why}", survey.name(*id)));
        }
    }
    let meaning = "People chat on, but uploads and downloads fail, and archived messages may not load. Check the bucket and its access key.";
    let failing = Finding::new(Area::Bucket, "bucket_failing", "The bucket fails", meaning);
    (!failures.is_empty()).then(|| failing.critical().because(&failures.join("; ")))
}
