//! Findings about the backup.

use folkmoot_ports::restored::is_paused;

use super::finding::{Area, Finding};
use crate::survey::Survey;

/// The lag above which the backup counts as critically behind, in milliseconds.
const BEHIND_MS: u64 = 15 * 60_000;
/// Maximum time between two checks of the backup before a finding advises one, in milliseconds.
const UNCHECKED_MS: u64 = 35 * 86_400_000;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let finding = |kind, text: &str, meaning: &str| Finding::new(Area::Backup, kind, text, meaning);
    if is_paused(survey.placement.state()) {
        let text = "This cluster was restored, and is not live yet";
        let meaning = "Pushes, hooks, bots, payments and backups wait. Go live once the old nodes are stopped.";
        let line = "this cluster was restored: pushes, hooks, bots, payments and backups wait for `folkmoot restore --go-live`";
        let paused = finding("restore_paused", text, meaning).in_readyz(line);
        return Some(paused.next("folkmoot restore --go-live"));
    }
    let parts = || (survey.reports.iter()).map(|(id, report)| (*id, &report.backup));
    let failures = parts().filter_map(|(id, part)| {
        let why = part.failure.as_ref()?;
        Some(format!("node {}: {why}", survey.name(id)))
    });
    let failures = Vec::from_iter(failures);
    if parts().any(|(_, part)| part.is_replaced) {
        let text = "A restored cluster has replaced this one";
        let meaning = "It has taken over the backup or the uploaded files, so these nodes serve no users. It lacks what was written here since the time of the restore: save those groups with `folkmoot group export`. Then stop these nodes, and let them join it with empty data folders. If this cluster is the real one, stop the other for good, begin a backup at an empty place, delete `runs/owner/` in `media` and `s3_bucket`, and restart these nodes.";
        let line = "a restored cluster has replaced this one, and the backup no longer saves it: see `folkmoot doctor` before you delete any data";
        let replaced = finding("cluster_replaced", text, meaning).in_readyz(line);
        let replaced = replaced.because(&failures.join("; "));
        return Some(replaced.critical().next("folkmoot backup ls"));
    }
    if !survey.has_backup {
        let meaning =
            "Without one, a lost disk or a wrong command can lose all messages and files.";
        let missing = finding("no_backup", "Set up a backup", meaning).advice();
        let missing = missing.next("folkmoot backup URL --new-key recovery.txt");
        return (!survey.is_development).then_some(missing);
    }
    let age_ms = parts().map(|(_, part)| part.age_ms).max()?;
    let trouble = if !failures.is_empty() {
        let meaning = "A restore would lose what is new. The nodes keep trying. Check the folder or the bucket, and its access key.";
        let failing = finding("backup_failing", "The backup fails", meaning);
        let failing = failing.in_readyz("the backup fails: `folkmoot backup ls` shows why");
        failing.because(&failures.join("; "))
    } else if age_ms > BEHIND_MS {
        let meaning = "A restore would lose what is new. The folder or the bucket is too slow, or does not answer.";
        let behind = finding("backup_behind", "The backup is behind", meaning);
        behind.because(&format!("it lacks the last {} minutes", age_ms / 60_000))
    } else {
        let meaning = "Nobody has checked it for five weeks. Only a check finds damage before a restore does.";
        let unchecked = finding("backup_unchecked", "Check the backup", meaning).advice();
        let is_due = parts().any(|(_, part)| part.checked_age_ms > UNCHECKED_MS);
        return is_due.then(|| unchecked.next("folkmoot backup check"));
    };
    let trouble = trouble.critical_if(age_ms > BEHIND_MS);
    Some(trouble.next("folkmoot backup ls"))
}
