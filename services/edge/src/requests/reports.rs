//! Reports to the moderators, and answers to their decisions.

use bytes::Bytes;
use folkmoot_actions::cases::{self, NewReport};
use folkmoot_wire::limits::keys::PROOF_MAX;
use folkmoot_wire::limits::reports::{QUOTE_MAX, REPORT_TEXT_MAX, REPORTS_PER_DAY};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerCase, AnswerNotice, CaseId, CaseNotice, CaseReport, MarkNotice, Ok as Done, ReportReason,
    SendReport, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, Fault, GroupId};
use futures_util::stream::{FuturesUnordered, StreamExt};

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid, too_many, user_id};
use crate::session::Session;

pub(super) async fn report(session: &Session, request: SendReport) -> Reply {
    let group = check_form(&request)?;
    let quota = &session.core.report_quota;
    let is_counted = !is_moderator(session);
    if is_counted && let Err(wait) = quota.take(session.user) {
        return Err(too_many(&format!("{REPORTS_PER_DAY} reports a day"), wait));
    }
    let filed = Box::pin(file(session, group, request)).await;
    if is_counted && filed.as_ref().is_err_and(|fault| fault.code.temporary()) {
        quota.give_back(session.user);
    }
    filed.map(|()| Body::Ok(Done {}))
}

/// Whether the user is an owner or a moderator. Their reports have no daily limit, because each
/// message that a moderator deletes in the app begins as a report.
fn is_moderator(session: &Session) -> bool {
    let (placement, user) = (session.port().placement(), session.user.to_bytes());
    let record = placement
        .state()
        .roles
        .iter()
        .find(|record| record.user == user);
    record.is_some_and(|record| ["owner", "moderator"].contains(&record.role.as_str()))
}

/// Checks the form of a report. Returns the group of its case: for a report about a user, that
/// user's self group.
fn check_form(request: &SendReport) -> Result<GroupId, Fault> {
    if matches!(
        request.reason(),
        ReportReason::Unspecified | ReportReason::Rule
    ) {
        return Err(invalid("reason: choose one from the list"));
    }
    check_length("text", &request.text, REPORT_TEXT_MAX)?;
    check_length("quote", &request.quote, QUOTE_MAX)?;
    check_count("bytes of the proof", request.proof.len(), PROOF_MAX)?;
    match (
        request.user.is_empty(),
        request.group.is_empty(),
        request.seq,
    ) {
        (false, true, 0) => Ok(user_id(&request.user)?.self_group()),
        (true, false, seq) => {
            let group = group_id(&request.group)?;
            match group.is_group() || (group.is_direct() && seq > 0) {
                true => Ok(group),
                false => Err(invalid(
                    "group: report a message of this chat, or the person",
                )),
            }
        }
        _ => Err(invalid(
            "a report names either a message, a group or a user",
        )),
    }
}

/// Files a report in the case about its message, group or user. A case holds all reports about one
/// of these.
async fn file(session: &Session, group: GroupId, request: SendReport) -> Result<(), Fault> {
    let (core, seq) = (&session.core, request.seq);
    let visible_from = visible_from(session, group, seq).await?;
    let wants_context = request.with_context || !group.is_direct();
    let new = NewReport {
        group,
        seq,
        report: CaseReport {
            reporter: session.user.to_bytes(),
            reason: request.reason,
            text: request.text.trim().to_owned(),
            at_ms: 0,
        },
        visible_from: visible_from.unwrap_or(u64::MAX),
        with_context: wants_context && visible_from.is_some(),
        quote: request.quote,
        proof: request.proof,
        judged: None,
    };
    let media = core.options.media.as_deref();
    let copying = core.report_quota.copying(group, seq);
    let report = new.report.clone();
    let seq = cases::file(&*core.cluster_port, media, new, copying).await?;
    check_kept(session, group, seq, &report).await
}

/// Fails if the case has kept an earlier, different report of this user. A case keeps only the
/// first report of each person, who must not believe that a second one was filed.
async fn check_kept(
    session: &Session,
    group: GroupId,
    seq: u64,
    report: &CaseReport,
) -> Result<(), Fault> {
    let port = session.port();
    let record = cases::record_for(port, group)?;
    let case = cases::read(port, record, group, seq).await?;
    let mut own = case.unwrap_or_default().reports;
    own.retain(|kept| kept.reporter == report.reporter);
    let is_same = |kept: &CaseReport| {
        kept.reason == report.reason && (report.text.is_empty() || kept.text == report.text)
    };
    if own.is_empty() || own.iter().any(is_same) {
        return Ok(());
    }
    let detail = "you have reported this already, and the moderators see only your first report";
    Err(Fault::new(Code::AlreadyExists, detail))
}

/// Returns the seq of the first entry that the user may see. `None`: the user sees only the name
/// and picture of the reported group or person.
async fn visible_from(session: &Session, group: GroupId, seq: u64) -> Result<Option<u64>, Fault> {
    // A report about a user needs no check: a guest can report a member of their group whom they
    // could not write to.
    if group.self_user().is_some() {
        return Ok(None);
    }
    match session.visible_from(group).await {
        // A non-member can report a group that has invited them, because the invitation itself can
        // be the abuse.
        Err(fault) if seq == 0 && fault.code == Code::NotFound => {
            session.entrance(group, &[]).await?;
            Ok(None)
        }
        first => first.map(Some),
    }
}

/// Marks the user's notice of a moderator's decision as seen. A text in the request is stored in
/// the case, as the user's answer.
pub(super) async fn answer(session: &Session, request: AnswerNotice) -> Reply {
    let (cluster_port, text) = (session.port(), request.text.trim());
    check_length("text", text, REPORT_TEXT_MAX)?;
    let answered = !text.is_empty();
    let Some(notice) = find_notice(session, &request.id).await? else {
        return match answered {
            true => Err(Fault::new(Code::TargetNotFound, "there is no such notice")),
            // A later decision may have replaced the notice.
            false => Ok(Body::Ok(Done {})),
        };
    };
    if answered {
        let record = record_for_answer(session, &notice, text).await?;
        let (group, seq) = (notice.group, notice.seq);
        let op = command::Op::AnswerCase(AnswerCase {
            id: Some(CaseId { group, seq }),
            user: session.user.to_bytes(),
            text: text.to_owned(),
        });
        cluster_port.propose(record, op).await?;
    }
    let id = request.id;
    let op = command::Op::MarkNotice(MarkNotice { id, answered });
    session.change(session.user.self_group(), op).await
}

async fn find_notice(session: &Session, id: &Bytes) -> Result<Option<CaseNotice>, Fault> {
    let own = session.user.self_group();
    let row = session.port().row_at_home(own, RowKey::Own(own)).await?;
    let Some(row::Value::Own(value)) = row.and_then(|row| row.value) else {
        return Ok(None);
    };
    let notice = value.notices.into_iter().find(|notice| notice.id == *id);
    Ok(notice.and_then(|notice| notice.about))
}

/// Finds the record (a region's log of reports) with the case that the user answers, by asking all
/// regions. The notice does not name the record, because that would reveal the reporter's region.
async fn record_for_answer(
    session: &Session,
    notice: &CaseNotice,
    text: &str,
) -> Result<GroupId, Fault> {
    let (port, group) = (session.port(), group_id(&notice.group)?);
    let mut reads = FuturesUnordered::new();
    for record in cases::records(port) {
        reads.push(async move { (record, cases::read(port, record, group, notice.seq).await) });
    }
    let mut refusal = Fault::new(
        Code::Forbidden,
        "only the author can answer a decision, and only once",
    );
    while let Some((record, case)) = reads.next().await {
        match case {
            Ok(Some(case))
                if case.author == session.user.to_bytes()
                    && (case.may_answer || case.answer == text) =>
            {
                return Ok(record);
            }
            Ok(_) => {}
            Err(fault) => refusal = fault,
        }
    }
    Err(refusal)
}
