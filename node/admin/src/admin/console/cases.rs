//! The routes of the moderators' queue.

mod shown;

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::{Extension, Path, Query};
use folkmoot_actions::evidence;
use folkmoot_audit::Notes;
use folkmoot_moderation::cases::Moderator;
use folkmoot_moderation::cases::decisions::{self, DecisionRequest};
use folkmoot_moderation::cases::found::{self, Case};
use folkmoot_moderation::cases::queue::{self, Places};
use folkmoot_ops::api::cases::{
    CaseDetails, CaseList, CaseQuery, CaseRecord, CaseSummary, CurrentAuthor, DecidedCase,
    NewDecision,
};
use folkmoot_ports::MediaService;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId};
use serde_json::json;

use super::lookup::{Lookup, bad_page, next_page, page_start};
use crate::access::{Caller, Right};
use crate::admin::contract::Download;
use crate::admin::state::{Admin, AdminState, Answer, Refusal};

fn as_moderator(caller: &Caller) -> Moderator {
    let name = caller.user.map(|user| user.to_string());
    let person = caller.user.or(caller.key_creator);
    Moderator {
        name: name.or_else(|| caller.key.clone()).unwrap_or_default(),
        by: caller.by(),
        // Moderators do not see who has reported them, and do not judge themselves. An owner may be
        // the only one who can decide.
        hidden_author: person.filter(|_| !caller.may(Right::ManageAccess)),
    }
}

/// Whether the caller may take measures against the account of the case's author, such as disabling
/// it. False if the case has no author, or the caller is the author.
fn may_act_on_author(admin: &Admin, caller: &Caller, case: &Case) -> bool {
    case.author().is_some_and(|author| {
        caller.user != Some(author)
            && caller.may(Right::ManagePeople)
            && caller.check_acts_on(&admin.running, author).is_ok()
    })
}

fn media_service(admin: &Admin) -> Option<&dyn MediaService> {
    let (media, _) = admin.running.node.media.as_ref()?;
    Some(&**media)
}

pub(in crate::admin) async fn list(
    admin: AdminState,
    caller: Caller,
    Query(query): Query<CaseQuery>,
) -> Answer<CaseList> {
    let (lookup, moderator) = (Lookup::new(&admin), as_moderator(&caller));
    let (mut found, open, records, next) = match query.author.as_str() {
        "" => {
            let places: Places = match query.page.as_str() {
                "" => Places::new(),
                page => serde_json::from_slice(&page_start(page)?).map_err(|_| bad_page())?,
            };
            let page = queue::read(&lookup, &moderator, places).await?;
            let record = |(record, open): (GroupId, Option<u32>)| CaseRecord {
                region: lookup.region_name(record.region()).to_owned(),
                id: record.to_string(),
                open,
            };
            let records = Vec::from_iter(page.records.into_iter().map(record));
            let next = page
                .next
                .and_then(|places| next_page(json!(places).to_string().as_bytes()));
            (page.cases, Some(page.open), Some(records), next)
        }
        author => {
            let found = found::of_author(&lookup, lookup.person(author).await?).await;
            (found, None, None, None)
        }
    };
    found.retain(|case| case.is_for(&moderator));
    let summaries = found.iter().map(|case| shown::summary(&lookup, case));
    Ok(Json(CaseList {
        cases: summaries.collect(),
        open,
        records,
        next,
        unreached: lookup.unreached(),
    }))
}

pub(in crate::admin) async fn show(
    admin: AdminState,
    caller: Caller,
    Path((group, seq)): Path<(String, String)>,
) -> Answer<CaseDetails> {
    let lookup = Lookup::new(&admin);
    let case = Case::find(&lookup, &as_moderator(&caller), &group, &seq).await?;
    let earlier = match case.author() {
        Some(author) => found::of_author(&lookup, author).await,
        None => Vec::new(),
    };
    let verdicts = earlier.iter().chain([&case]).flat_map(Case::verdicts);
    let mut people: BTreeSet<_> = verdicts
        .filter_map(|verdict| verdict.by.parse().ok())
        .collect();
    people.extend(case.reporters());
    let (copies, names, current) = tokio::join!(
        case.evidence(&lookup),
        found::names(&lookup, people),
        case.current(&lookup)
    );
    let mut evidence = shown::evidence(case.subject, &copies?);
    for version in &mut evidence.versions {
        version.deleted |= current.is_deleted;
    }
    let CaseSummary { facts, author } = shown::summary(&lookup, &case);
    let person = current.author.as_ref();
    let may_act = may_act_on_author(&admin, &caller, &case);
    let allowed = decisions::allowed(&case, &current, may_act).into_iter();
    Ok(Json(CaseDetails {
        facts,
        author: CurrentAuthor {
            author,
            disabled: person.map(|person| person.disabled),
            erased: person.map(|person| person.erased_ms > 0),
        },
        history: shown::history(&case, &earlier, &names),
        evidence,
        allowed: allowed.map(shown::decision).collect(),
        unreached: lookup.unreached(),
    }))
}

/// Serves the evidence copy of a reported file. If the file could not be copied, serves the
/// original while it exists.
pub(in crate::admin) async fn file(
    admin: AdminState,
    caller: Caller,
    Path((group, seq, file)): Path<(String, String, String)>,
) -> Result<Download, Refusal> {
    let missing = || Fault::new(Code::NotFound, "the case has no such file");
    let (media, _) = admin.running.node.media.as_ref().ok_or_else(missing)?;
    let file: ObjectId = file.parse().map_err(|_| missing())?;
    let lookup = Lookup::new(&admin);
    let case = Case::find(&lookup, &as_moderator(&caller), &group, &seq).await?;
    let mut source = None;
    for (record, evidence) in case.evidence(&lookup).await? {
        let copy = evidence::copy_of(&evidence, &file.to_bytes());
        if let Some(copy) = copy.and_then(|copy| ObjectId::from_slice(&copy.object).ok()) {
            source = Some((record, copy));
        } else if evidence::original_files(&evidence).contains(&file) {
            source.get_or_insert((case.subject.group, file));
        }
    }
    let (group, file) = source.ok_or_else(missing)?;
    if group == case.subject.group {
        // This refuses the original of a message that has expired.
        media.describe(group, file).await?;
    }
    Ok(Download(media.response(group, file).await?))
}

pub(in crate::admin) async fn decide(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Path((group, seq)): Path<(String, String)>,
    Json(wanted): Json<NewDecision>,
) -> Answer<DecidedCase> {
    let (lookup, moderator) = (Lookup::new(&admin), as_moderator(&caller));
    let case = Case::find(&lookup, &moderator, &group, &seq).await?;
    if let Some(author) = case.author() {
        notes.target(format!("{group} {seq} {author}"));
    }
    let wanted = DecisionRequest {
        decision: wanted.decision,
        reason: wanted.reason,
        seconds: wanted.seconds,
        disable: wanted.disable,
        dissolve: wanted.dissolve,
        items: wanted.items,
        version: wanted.version,
    };
    let (media, may_act) = (
        media_service(&admin),
        may_act_on_author(&admin, &caller, &case),
    );
    let decided = decisions::decide(&lookup, media, &moderator, &case, may_act, wanted);
    let (decision, open) = Box::pin(decided).await?;
    Ok(Json(DecidedCase {
        id: case.subject.to_string(),
        decision: shown::decision(decision),
        open,
        unreached: lookup.unreached(),
    }))
}

/// Closes the moderation cases that are resolved by a sweep (a bulk recall) of `author`'s messages
/// since `since_ms`. Used for a sweep that was not begun from a case.
pub(super) async fn close_swept_cases(
    admin: &Admin,
    caller: &Caller,
    author: UserId,
    since_ms: u64,
) -> Result<(), Fault> {
    let (cluster, media) = (&admin.running.node.cluster, media_service(admin));
    decisions::close_swept_cases(cluster, media, &as_moderator(caller), author, since_ms).await
}

#[cfg(test)]
mod tests;
