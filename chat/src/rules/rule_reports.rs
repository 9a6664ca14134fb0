//! Automatic reports by word lists and by the moderation webhook (the check). A report is stored as
//! a task in the same write as its message, so no crash, recall or full queue can separate the two.
//! The leader of the shard opens the case.
//!
//! A case collects the reports about one subject, with their evidence, for moderators.

use folkmoot_wire::proto::{CaseId, Outcome, RuleReport, SettleFiles, StoredDue, outcome};
use folkmoot_wire::{Code, Fault, limits};

use super::{awaited_files, cases};
use crate::answer::{Answer, ApplyError, done};
use crate::state::dues::REPORTS_MS;
use crate::state::group::Group;

/// Delay before a report about a text without an entry becomes a case. Such a text is stored after
/// its report, and the case should show it.
const PROFILE_DELAY_MS: u64 = 1_000;

/// Stores `report` as a task for the leader. `outcome` is the result of the reported command.
pub(crate) fn store(
    group: &mut Group,
    mut report: RuleReport,
    outcome: &Outcome,
) -> Result<(), ApplyError> {
    report.at_ms = group.proposed().millis();
    let mut due_ms = REPORTS_MS + report.at_ms;
    let mut task = StoredDue {
        group: group.id().to_bytes(),
        ..StoredDue::default()
    };
    match &outcome.result {
        // The remembered refusal of an earlier attempt.
        Some(outcome::Result::Rejected(_)) => return Ok(()),
        _ if !report.about.is_empty() => due_ms += PROFILE_DELAY_MS,
        // Do not copy the earlier entry into the task: replicas may differ in whether a recall has
        // erased it yet.
        Some(outcome::Result::Committed(earlier)) if earlier.duplicate => {
            task.seq = earlier.seq;
            // Only the task that started the wait for the files may end that wait.
            report.files.clear();
        }
        Some(outcome::Result::Committed(committed)) => {
            let (id, seq) = (task.group.clone(), committed.seq);
            (task.seq, task.entry) = (seq, group.entry(seq)?);
            awaited_files::add(group, &CaseId { group: id, seq }, &report.files)?;
        }
        _ => return Ok(()),
    }
    task.report = Some(report);
    group.add_due(due_ms, &task);
    Ok(())
}

/// Ends a case's wait for files, and adds their copies to its evidence.
pub(crate) fn settle_files(group: &mut Group, settle: SettleFiles) -> Answer {
    if group.is_leaving()? {
        let fault = Fault::new(Code::Busy, "the group moves: try again");
        return Err(fault.retry_after(limits::BUSY_RETRY_MS).into());
    }
    let id = settle.id.unwrap_or_default();
    // If two nodes copied the files at the same time, the second one adds nothing.
    match awaited_files::remove(group, &id, &settle.files)? && !settle.evidence.is_empty() {
        true => cases::add_files(group, id, &settle.evidence),
        false => done(),
    }
}

#[cfg(test)]
mod tests;
