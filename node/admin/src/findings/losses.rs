//! Findings about objects that are gone, although no node has deleted them.

use std::collections::BTreeSet;

use folkmoot_backup::settings::Settings as BackupSettings;

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of_archive(survey: &Survey) -> Option<Finding> {
    let losses = survey.describe(|report| {
        let loss = report.archive_loss.iter();
        loss.map(|loss| format!("misses {loss}")).collect()
    })?;
    let text = "The archive has lost messages";
    let meaning = "Nobody can read them, exports leave them out, and erasures wait. Bring them back from the backup, or give them up.";
    let lost = Finding::new(Area::Archive, "archive_lost", text, meaning).critical();
    Some(lost.next("folkmoot archive check").because(&losses))
}

pub(super) fn of_files(survey: &Survey) -> Option<Finding> {
    let (mut losses, mut uploaders) = (Vec::new(), BTreeSet::<u32>::new());
    for (id, report) in &survey.reports {
        if let count @ 1.. = report.lost_files {
            uploaders.extend(&report.uploaders_of_lost_files);
            losses.push(format!("node {} misses {count}", survey.name(*id)));
        }
    }
    let has_backup = BackupSettings::of(survey.placement.state()).is_some();
    let (meaning, command) = advice_for_files(has_backup, &uploaders);
    let text = "Uploaded files are lost";
    let lost = Finding::new(Area::Backup, "files_lost", text, meaning).critical();
    let lost = lost.next(&command);
    (!losses.is_empty()).then(|| lost.because(&losses.join("; ")))
}

/// Returns the explanation of lost files for the operator, and the command to run next.
pub(super) fn advice_for_files(
    has_backup: bool,
    uploaders: &BTreeSet<u32>,
) -> (&'static str, String) {
    if !has_backup {
        let meaning = "Nobody can download them, and the cluster has no backup. If the `media` folder is only unmounted, mount it and restart the node. Otherwise give the files up with `folkmoot backup now --accept-loss`. If you do nothing, this finding ends after 30 days.";
        return (meaning, "folkmoot backup now --accept-loss".to_owned());
    }
    let meaning = "Nobody can download them. Bring them back from the backup on a node that misses them, or give them up with `folkmoot backup now --accept-loss`.";
    let numbers: Vec<String> = uploaders.iter().map(u32::to_string).collect();
    let command = match numbers.is_empty() {
        // A node of an earlier release names the uploaders only in the error of this command.
        true => "folkmoot backup now".to_owned(),
        false => format!(
            "folkmoot restore URL --key FILE --config FILE --files-of {}",
            numbers.join(",")
        ),
    };
    (meaning, command)
}
