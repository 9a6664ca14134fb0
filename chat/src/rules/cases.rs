//! Moderation cases: what people have reported, and what moderators have decided. Cases are rows in
//! a region's record of reports. The entries of that record hold the evidence.
//!
//! A record is a log without members. A cut deletes expired entries from the start of a log.

pub(crate) mod moves;

use bytes::Bytes;
use folkmoot_wire::limits::reports::{
    CASE_COPIES, CASE_HISTORY, CASE_REPORTERS, CASE_REPORTS, DAY_MS, EVIDENCE_FILES, OPEN_CASES,
    QUEUE_FULL_RETRY_MS, REPORT_TEXT_MAX,
};
use folkmoot_wire::proto::{
    AnswerCase, AuthorCasesValue, CaseCountValue, CaseDecision, CaseId, CasePlaceValue, CaseReport,
    CaseValue, Content, DecideCase, FileReport,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use prost::Message;

use super::{awaited_files, case_notices, records};
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::sequence::committed;

/// The first part of a `CasePlace` row key in the queue of open cases.
pub const OPEN_PLACES: u64 = 0;
/// The first part of a `CasePlace` row key in the list of decided cases.
const DECIDED_PLACES: u64 = 1;
/// Maximum number of evidence entries with only files that a case refers to. At this limit, the
/// case keeps the oldest half of them and the most recent ones.
const LATE_COPIES: usize = 2 * EVIDENCE_FILES;

/// Whether a report must include evidence. A report opens a case if and only if this is true.
#[must_use]
pub fn needs_evidence(case: &CaseValue, file: &FileReport, now_ms: u64) -> bool {
    let reporter = file.report.as_ref().map(|report| report.reporter.clone());
    let reporter = reporter.unwrap_or_default();
    if case.copies.is_empty() {
        return true;
    }
    if let Some(id) = file.id.as_ref().filter(|id| id.seq > 0) {
        // Only reporters can supply the text of an encrypted message, and the first reporter may
        // not have done so.
        if GroupId::from_slice(&id.group).is_ok_and(|group| group.is_encrypted())
            && case.reporters.len() < CASE_COPIES
            && !case.reporters.contains(&reporter)
        {
            return true;
        }
        // An automatic report by a rule may have the only copy of a recalled text.
        if file.judged > 0
            && !case.texts.contains(&file.judged)
            && (case.texts.len() < CASE_COPIES || file.judged == id.seq)
        {
            return true;
        }
        // A rule's report on an open case makes no new copy. Otherwise an author could have large
        // files copied with each edit.
        return file.edit > case.copied_edit && !(case.open && reporter.is_empty());
    }
    // Unlike a message, a person or a group can do something new after a decision.
    let is_new_report = file
        .report
        .as_ref()
        .is_some_and(|new| is_new_report(case, new));
    !case.open && (is_new_report || now_ms >= case.news_ms + DAY_MS)
}

/// Whether a report adds something to a case. Each person counts once, and automatic rules count
/// once per text.
fn is_new_report(case: &CaseValue, report: &CaseReport) -> bool {
    let is_same = |known: &CaseReport| known.reporter.is_empty() && known.text == report.text;
    match report.reporter.is_empty() {
        true => !case.reports.iter().any(is_same),
        false => !case.reporters.contains(&report.reporter),
    }
}

/// Checks that a region with `open` open cases has room for another one.
///
/// # Errors
/// `busy` if it does not.
pub fn check_room(open: u32, report: &CaseReport) -> Result<(), Fault> {
    let most = match report.reporter.is_empty() {
        true => OPEN_CASES / 2,
        false => OPEN_CASES,
    };
    if open >= most {
        let detail = "too many reports wait for the moderators: report this again later";
        return Err(Fault::new(Code::Busy, detail).retry_after(QUEUE_FULL_RETRY_MS));
    }
    Ok(())
}

/// A case while a command changes it.
struct Case {
    id: CaseId,
    /// The group of the reported message, the reported group, or a reported person's self group.
    about: GroupId,
    value: CaseValue,
    /// The key of the case's `CasePlace` row before the command; `None` for a new case.
    place: Option<RowKey>,
}

/// Returns the key that positions a case in the list of open or of decided cases. `None` if the
/// case has no evidence, and so does not exist.
fn place_of(case: &CaseValue) -> Option<RowKey> {
    let places = if case.open {
        OPEN_PLACES
    } else {
        DECIDED_PLACES
    };
    Some(RowKey::CasePlace(places, *case.copies.last()?))
}

impl Case {
    fn read(record: &mut Group, id: Option<CaseId>) -> Checked<Self> {
        if !record.id().is_reports() {
            return refuse(Code::Invalid, "only the record of reports has cases");
        }
        let id = id.unwrap_or_default();
        let about = GroupId::from_slice(&id.group).map_err(invalid)?;
        let value: CaseValue = record.row_or_default(RowKey::Case(about, id.seq))?;
        Ok(Self {
            place: place_of(&value),
            id,
            about,
            value,
        })
    }

    /// Builds the body of an entry that notifies hooks of an event in this case. It contains no
    /// text by a user.
    fn hook_event_body(&self, event: &str) -> Vec<u8> {
        let text = format!(
            r#"{{"event":"{event}","case":"{}/{}"}}"#,
            self.about, self.id.seq
        );
        let content = Content {
            text,
            ..Content::default()
        };
        content.encode_to_vec()
    }

    /// Advances `news_ms`, the time of the case's latest evidence, answer or verdict.
    fn note_news(&mut self, record: &Group) {
        self.value.news_ms = record.proposed().millis().max(self.value.news_ms + 1);
    }

    fn store(mut self, record: &mut Group) -> Result<(), ApplyError> {
        let changed = record.timestamp_after(self.value.changed);
        let key = RowKey::Case(self.about, self.id.seq);
        if let Some(place) = place_of(&self.value).filter(|place| Some(*place) != self.place) {
            if let Some(before) = self.place {
                leave_place(record, before)?;
            }
            let id = Some(self.id);
            record.put(place, CasePlaceValue { changed, id })?;
            count_place(record, place, 1)?;
        }
        self.value.changed = changed;
        record.put(key, self.value)
    }

    /// Deletes the rows of the case, but not its evidence.
    fn delete(self, record: &mut Group) -> Result<(), ApplyError> {
        list_for_author(record, &self, false)?;
        record.delete(RowKey::Case(self.about, self.id.seq))?;
        match self.place {
            Some(place) => leave_place(record, place),
            None => Ok(()),
        }
    }
}

/// Removes the row `place` from the list of open or of decided cases.
fn leave_place(record: &mut Group, place: RowKey) -> Result<(), ApplyError> {
    record.delete(place)?;
    count_place(record, place, -1)
}

/// Adds `change` to the number of open cases, if `place` is in their queue.
fn count_place(record: &mut Group, place: RowKey, change: i32) -> Result<(), ApplyError> {
    if !matches!(place, RowKey::CasePlace(OPEN_PLACES, _)) {
        return Ok(());
    }
    let mut count: CaseCountValue = record.row_or_default(RowKey::CaseCount)?;
    count.changed = record.timestamp_after(count.changed);
    count.open = count.open.saturating_add_signed(change);
    record.put(RowKey::CaseCount, count)
}

/// Adds a report to its case. If evidence was stored, the answer names the entry that holds it.
pub(crate) fn report(record: &mut Group, file: FileReport) -> Answer {
    let mut case = Case::read(record, file.id.clone())?;
    let now_ms = record.proposed().millis();
    let needs_evidence = needs_evidence(&case.value, &file, now_ms);
    let mut report = file
        .report
        .ok_or_else(|| invalid("the report is missing"))?;
    report.at_ms = now_ms;
    check_length("text", &report.text, REPORT_TEXT_MAX)?;
    if !needs_evidence {
        if case.value.reporters.len() < CASE_REPORTERS && is_new_report(&case.value, &report) {
            add_report(&mut case.value, report);
            if !case.value.open {
                case_notices::notify_reporters(record, &case.id, &mut case.value);
            }
            case.store(record)?;
        }
        return done();
    }
    if file.evidence.is_empty() {
        return refuse(Code::Unavailable, "the case has just changed: try again");
    }
    if !case.value.open {
        let count: CaseCountValue = record.row_or_default(RowKey::CaseCount)?;
        check_room(count.open, &report)?;
        (case.value.answer, case.value.answered_ms) = (String::new(), 0);
    }
    // Two concatenated protobuf messages decode as one with the fields of both.
    let body = [&case.hook_event_body("reported")[..], &file.evidence[..]].concat();
    let header = records::append_evidence(record, body.into())?;
    awaited_files::add(record, &case.id, &file.files)?;
    if case.value.author != file.author {
        // The group has a new owner.
        list_for_author(record, &case, false)?;
        case.value.may_answer = false;
        // Otherwise `lift` would enable the wrong person.
        for verdict in &mut case.value.verdicts {
            verdict.disables = false;
        }
    }
    let value = &mut case.value;
    let first = count_late_copies(value);
    if value.copies.len() - first >= CASE_COPIES {
        value.copies.remove(first + 1);
    }
    value.copies.push(header.seq);
    (value.open, value.copied_ms) = (true, now_ms);
    value.copied_edit = value.copied_edit.max(file.edit);
    value.texts.extend(file.texts);
    value.texts.sort_unstable();
    value.texts.dedup();
    value.texts.truncate(CASE_COPIES);
    (value.author, value.author_name, value.name) = (file.author, file.author_name, file.name);
    make_room(value, &report.reporter);
    add_report(value, report);
    case.note_news(record);
    case.store(record)?;
    committed(&header)
}

/// Counts the copies of evidence that have only files. They come before the oldest copy in
/// `copies`, so that the last element still determines the case's place in the queue.
fn count_late_copies(case: &CaseValue) -> usize {
    let oldest = (0..case.copies.len()).min_by_key(|position| case.copies[*position]);
    oldest.unwrap_or(0)
}

/// Adds evidence with only files to a case. Neither opens the case nor moves it in the queue.
pub(super) fn add_files(record: &mut Group, id: CaseId, evidence: &[u8]) -> Answer {
    let mut case = Case::read(record, Some(id))?;
    if case.place.is_none() {
        // The case has expired meanwhile.
        return done();
    }
    if count_late_copies(&case.value) >= LATE_COPIES {
        case.value.copies.remove(LATE_COPIES / 2 - 1);
    }
    let body = [&case.hook_event_body("copied")[..], evidence].concat();
    let header = records::append_evidence(record, body.into())?;
    case.value.copies.insert(0, header.seq);
    case.store(record)?;
    committed(&header)
}

/// Makes room in a case's lists, so that the report that reopens it is always shown, and its
/// reporter is always notified.
fn make_room(case: &mut CaseValue, reporter: &Bytes) {
    let known = case.reporters.iter().position(|known| known == reporter);
    if let Some(position) = known.or((case.reporters.len() >= CASE_REPORTERS).then_some(0)) {
        case.reporters.remove(position);
        case.told -= u32::from(position < case.told as usize);
    }
    if case.reports.len() >= CASE_REPORTS {
        case.reports.drain(..CASE_REPORTS / 2);
    }
}

fn add_report(case: &mut CaseValue, report: CaseReport) {
    let reason = report.reason() as usize;
    if case.by_reason.len() <= reason {
        case.by_reason.resize(reason + 1, 0);
    }
    case.by_reason[reason] = case.by_reason[reason].saturating_add(1);
    if !case.reporters.contains(&report.reporter) {
        case.reporters.push(report.reporter.clone());
    }
    if case.reports.len() >= CASE_REPORTS {
        match case.reports.iter().rposition(|kept| kept.text.is_empty()) {
            Some(position) if !report.text.is_empty() => drop(case.reports.remove(position)),
            _ => return,
        }
    }
    case.reports.push(report);
}

/// Notes a decision that a node has carried out, and tells the author and the reporters.
pub(crate) fn decide(record: &mut Group, decide: DecideCase) -> Answer {
    let mut case = Case::read(record, decide.id)?;
    let verdict = decide.verdict.unwrap_or_default();
    check_length("reason", &verdict.text, REPORT_TEXT_MAX)?;
    if case.place.is_none() {
        return refuse(Code::NotFound, "there is no such case");
    }
    let value = &mut case.value;
    if value.verdicts.iter().any(|known| known.id == verdict.id) {
        return done();
    }
    let decision = verdict.decision();
    if decide.tells_author {
        if decision != CaseDecision::Dismiss {
            value.may_answer = decision != CaseDecision::Lift && value.answer.is_empty();
        }
        // An author does not learn of a report that has led to nothing.
        if decision != CaseDecision::Dismiss || (value.open && !value.answer.is_empty()) {
            case_notices::notify_author(record, &case.id, value, &verdict);
        }
    }
    if value.verdicts.len() >= CASE_HISTORY {
        value.verdicts.remove(0);
    }
    let was_acted_on = case_notices::is_acted_on(value);
    value.verdicts.push(verdict);
    if !value.open && !was_acted_on && case_notices::is_acted_on(value) {
        // The moderator corrects a dismissal.
        value.told = 0;
    }
    value.open &= value.news_ms > decide.news_ms;
    if !value.open {
        case_notices::notify_reporters(record, &case.id, value);
    }
    case.note_news(record);
    list_for_author(record, &case, true)?;
    case.store(record)?;
    done()
}

/// Stores the author's one allowed answer to a decision. It reopens the case, even if the queue is
/// full.
pub(crate) fn answer(record: &mut Group, answer: AnswerCase) -> Answer {
    let mut case = Case::read(record, answer.id)?;
    check_length("text", &answer.text, REPORT_TEXT_MAX)?;
    if answer.text.is_empty() || case.place.is_none() || case.value.author != answer.user {
        return refuse(
            Code::Invalid,
            "an answer needs a text, and a case of its user",
        );
    }
    if case.value.answer == answer.text {
        return done();
    }
    if !case.value.may_answer {
        return refuse(Code::Forbidden, "you can answer a decision only once");
    }
    records::append_evidence(record, case.hook_event_body("answered").into())?;
    case.note_news(record);
    let value = &mut case.value;
    (value.open, value.may_answer) = (true, false);
    (value.answer, value.answered_ms) = (answer.text, value.news_ms);
    case.store(record)?;
    done()
}

/// Adds the case to its author's list of cases if `is_listed`, and otherwise removes it from there.
fn list_for_author(record: &mut Group, case: &Case, is_listed: bool) -> Result<(), ApplyError> {
    let Ok(author) = UserId::from_slice(&case.value.author) else {
        return Ok(());
    };
    let key = RowKey::AuthorCases(author);
    let mut list: AuthorCasesValue = record.row_or_default(key)?;
    list.cases.retain(|id| *id != case.id);
    list.cases.extend(is_listed.then(|| case.id.clone()));
    if list.cases.len() > CASE_HISTORY {
        list.cases.remove(0);
    }
    list.changed = record.timestamp_after(list.changed);
    match list.cases.is_empty() {
        true => record.delete(key),
        false => record.put(key, list),
    }
}

/// Deletes the cases whose newest evidence is at or below the seq `floor`. `count` is the number of
/// entries that the cut deletes, which bounds the search.
pub(super) fn forget_up_to(record: &mut Group, floor: u64, count: usize) -> Checked<()> {
    for places in [OPEN_PLACES, DECIDED_PLACES] {
        let prefix = [&[RowKind::CasePlace as u8][..], &places.to_be_bytes()[..]].concat();
        for key in record.row_keys(&prefix, count)? {
            if matches!(key, RowKey::CasePlace(_, entry) if entry <= floor) {
                let place: CasePlaceValue = record.row_or_default(key)?;
                Case::read(record, place.id)?.delete(record)?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
