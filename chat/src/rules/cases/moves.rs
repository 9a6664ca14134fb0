//! Moves a case into the record of a jurisdiction. A node imports it there, drops it in the old
//! record, and then erases its evidence there. The drop fails if the case has changed meanwhile,
//! and the node then imports it again.
//!
//! A record is a log without members, in which a region keeps its moderation cases.

use bytes::Bytes;
use folkmoot_wire::limits::reports::{CASE_COPIES, EVIDENCE_FILES};
use folkmoot_wire::limits::retention::DROPPED_COPIES;
use folkmoot_wire::proto::{CaseOrigin, CaseValue, DropCase, EraseEvidence, ImportCase};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{Code, GroupId};

use super::{Case, LATE_COPIES, count_late_copies, list_for_author};
use crate::answer::{Answer, done, invalid, refuse};
use crate::rules::{awaited_files, records};
use crate::state::group::Group;

/// Maximum number of copies of evidence, other than those with only files, in a merged case. Its
/// evidence must fit into one read of 100 entries.
const MERGED_COPIES: usize = 4 * CASE_COPIES;

/// Merges a case from another record into this record's case about the same subject, even if the
/// queue is full. Notifies nobody.
pub(crate) fn import(record: &mut Group, import: ImportCase) -> Answer {
    let mut case = Case::read(record, import.id)?;
    let mut moved = *import.value.unwrap_or_default();
    let stored = 1..=record.last_seq()?;
    if import.copies.is_empty() || !import.copies.iter().all(|seq| stored.contains(seq)) {
        return refuse(Code::Invalid, "the evidence of the case is missing");
    }
    let origin = CaseOrigin {
        region: import.region,
        first_copy: moved.copies.iter().copied().min().unwrap_or(0),
        changed: moved.changed,
        copies: import.copies.clone(),
        by_reason: moved.by_reason.clone(),
    };
    moved.copies = import.copies;
    let is_same =
        |known: &CaseOrigin| known.region == origin.region && known.first_copy == origin.first_copy;
    if let Some(position) = case.value.origins.iter().position(is_same) {
        if case.value.origins[position].changed >= origin.changed {
            return done();
        }
        let earlier = case.value.origins.remove(position);
        undo_import(&mut case.value, &earlier);
    }
    list_for_author(record, &case, false)?;
    case.value.origins.push(origin);
    merge(&mut case.value, moved);
    list_for_author(record, &case, !case.value.verdicts.is_empty())?;
    for files in import.files.chunks(EVIDENCE_FILES) {
        awaited_files::add(record, &case.id, files)?;
    }
    case.store(record)?;
    done()
}

/// Takes back those parts of an earlier import that [`merge`] would add a second time.
fn undo_import(case: &mut CaseValue, earlier: &CaseOrigin) {
    case.copies.retain(|seq| !earlier.copies.contains(seq));
    for (count, imported) in case.by_reason.iter_mut().zip(&earlier.by_reason) {
        *count = count.saturating_sub(*imported);
    }
}

fn merge(case: &mut CaseValue, mut moved: CaseValue) {
    // A decision in the old record closes what came from there, and nothing else.
    let is_replaced = case.copies.is_empty() && case.news_ms <= moved.news_ms;
    case.open = moved.open || (case.open && !is_replaced);
    case.may_answer = moved.may_answer || (case.may_answer && !is_replaced);
    case.news_ms = case.news_ms.max(moved.news_ms);
    if is_replaced || moved.answered_ms > case.answered_ms {
        case.answer.clone_from(&moved.answer);
        case.answered_ms = moved.answered_ms;
    }
    case.may_answer &= case.answer.is_empty();

    let is_newer = moved.copied_ms >= case.copied_ms;
    if case.author != moved.author {
        // The group has a new owner, and `lift` would enable the wrong person.
        let older = if is_newer { &mut *case } else { &mut moved };
        for verdict in &mut older.verdicts {
            verdict.disables = false;
        }
    }
    if is_newer {
        case.author.clone_from(&moved.author);
        case.author_name.clone_from(&moved.author_name);
        case.name.clone_from(&moved.name);
        case.copied_ms = moved.copied_ms;
    }
    merge_evidence(case, &moved);
    merge_reports(case, &moved);
    case.verdicts.extend(moved.verdicts);
    case.verdicts.sort_by_key(|verdict| verdict.id);
    case.verdicts.dedup_by_key(|verdict| verdict.id);
}

/// Adds the evidence of the case `moved` to `case`, within the limits on copies. Copies with only
/// files stay first in `copies`, as [`count_late_copies`] requires.
fn merge_evidence(case: &mut CaseValue, moved: &CaseValue) {
    let (mut late, mut copies) = (Vec::new(), Vec::new());
    for part in [&*case, moved] {
        let (with_only_files, others) = part.copies.split_at(count_late_copies(part));
        late.extend_from_slice(with_only_files);
        copies.extend_from_slice(others);
    }
    late.truncate(LATE_COPIES);
    copies.sort_unstable();
    while copies.len() > MERGED_COPIES {
        copies.remove(1);
    }
    case.copies = [late, copies].concat();
    case.copied_edit = case.copied_edit.max(moved.copied_edit);
    case.texts.extend(&moved.texts);
    case.texts.sort_unstable();
    case.texts.dedup();
    case.texts.truncate(CASE_COPIES);
}

fn merge_reports(case: &mut CaseValue, moved: &CaseValue) {
    let reasons = case.by_reason.len().max(moved.by_reason.len());
    case.by_reason.resize(reasons, 0);
    for (count, added) in case.by_reason.iter_mut().zip(&moved.by_reason) {
        *count = count.saturating_add(*added);
    }
    for report in &moved.reports {
        if !case.reports.contains(report) {
            case.reports.push(report.clone());
        }
    }
    case.reports.sort_by_key(|report| report.at_ms);

    // Whoever waits for a decision in either record still waits.
    let (mut reporters, mut waiting): (Vec<Bytes>, Vec<Bytes>) = (Vec::new(), Vec::new());
    for part in [&*case, moved] {
        reporters.extend_from_slice(&part.reporters);
        waiting.extend(part.reporters.iter().skip(part.told as usize).cloned());
    }
    for list in [&mut reporters, &mut waiting] {
        list.sort_unstable();
        list.dedup();
    }
    reporters.retain(|reporter| waiting.binary_search(reporter).is_err());
    case.told = reporters.len() as u32;
    case.reporters = [reporters, waiting].concat();
}

/// Deletes a case from this record, after another record has imported the case.
pub(crate) fn drop_case(record: &mut Group, dropped: DropCase) -> Answer {
    let case = Case::read(record, dropped.id)?;
    if case.place.is_none() {
        return done();
    }
    if case.value.changed != dropped.changed {
        return refuse(Code::Busy, "a case has changed while it moved");
    }
    for files in dropped.files.chunks(EVIDENCE_FILES) {
        awaited_files::remove(record, &case.id, files)?;
    }
    case.delete(record)?;
    done()
}

/// Erases evidence about a group whose cases have all been dropped.
pub(crate) fn erase_evidence(record: &mut Group, erase: EraseEvidence) -> Answer {
    if !record.id().is_reports() || erase.seqs.len() > DROPPED_COPIES as usize {
        return refuse(Code::Invalid, "these entries cannot be erased");
    }
    let about = GroupId::from_slice(&erase.group).map_err(invalid)?;
    let cases = [&[RowKind::Case as u8][..], &about.as_bytes()[..]].concat();
    if !record.row_keys(&cases, 1)?.is_empty() {
        return refuse(Code::Busy, "a case has yet to move");
    }
    records::erase(record, erase.seqs)
}
