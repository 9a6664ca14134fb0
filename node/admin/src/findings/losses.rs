//! Findings about objects that are gone, although no node has deleted them.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of_archive(survey: &Survey) -> Option<Finding> {
    let mut losses = Vec::new();
    for (id, report) in &survey.reports {
        if let Some(loss) = &report.archive_loss {
            losses.push(format!("node {} misses {loss}", survey.name(*id)));
        }
    }
    let text = "The archive has lost messages";
    let meaning = "Nobody can read them, exports leave them out, and erasures wait. Bring them back from the backup, or give them up.";
    let lost = Finding::new(Area::Archive, "archive_lost", text, meaning).critical();
    let lost = lost.next("folkmoot archive check");
    (!losses.is_empty()).then(|| lost.because(&losses.join("; ")))
}

pub(super) fn of_files(survey: &Survey) -> Option<Finding> {
    let mut losses = Vec::new();
    for (id, report) in &survey.reports {
        if let count @ 1.. = report.lost_files {
            losses.push(format!("node {} misses {count}", survey.name(*id)));
        }
    }
    let text = "Uploaded files are lost";
    let meaning = "Nobody can download them. Bring them back from the backup, or give them up.";
    let lost = Finding::new(Area::Backup, "files_lost", text, meaning).critical();
    let lost = lost.next("folkmoot backup ls");
    (!losses.is_empty()).then(|| lost.because(&losses.join("; ")))
}
