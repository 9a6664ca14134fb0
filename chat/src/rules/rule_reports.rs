//! What word lists and the check report. The report is a task in the same write as its message, so no
//! crash, recall or full queue can part the two. The leader of the shard opens the case.

use folkmoot_wire::proto::{CaseId, Outcome, RuleReport, SettleFiles, StoredDue, outcome};
use folkmoot_wire::{Code, Fault, limits};

use super::{awaited_files, cases};
use crate::answer::{Answer, ApplyError, done};
use crate::state::dues::REPORTS_MS;
use crate::state::group::Group;

/// A text that makes no entry is stored after its report. The case should show it, so it comes later.
const PROFILE_DELAY_MS: u64 = 1_000;

/// Stores the task for a command that has this outcome.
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
        // Replicas may differ in whether a recall has erased an earlier entry yet.
        Some(outcome::Result::Committed(earlier)) if earlier.duplicate => {
            task.seq = earlier.seq;
            // Only the task that has begun the wait for the files may end it.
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

/// Ends the wait for files. A case also gets their copies.
pub(crate) fn settle_files(group: &mut Group, settle: SettleFiles) -> Answer {
    if group.is_leaving()? {
        let fault = Fault::new(Code::Busy, "the group moves: try again");
        return Err(fault.retry_after(limits::BUSY_RETRY_MS).into());
    }
    let id = settle.id.unwrap_or_default();
    // Of two nodes that have copied at the same time, the second one adds nothing.
    match awaited_files::remove(group, &id, &settle.files)? && !settle.evidence.is_empty() {
        true => cases::add_files(group, id, &settle.evidence),
        false => done(),
    }
}

#[cfg(test)]
mod tests;
