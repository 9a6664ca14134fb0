//! The moderators' queue. Each region keeps the cases of its reporters, and these routes join them.

mod decisions;
mod found;
mod profile;
mod queue;
mod removals;
mod shown;

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, Path, Query, State};
use folkmoot_actions::evidence;
use folkmoot_ops::api::cases::{CaseDetails, CaseList, CaseQuery, CaseSummary, CurrentAuthor};
use folkmoot_ports::MediaService;
use folkmoot_wire::{Code, Fault, ObjectId};

use super::lookup::Lookup;
use crate::access::Caller;
use crate::admin::contract::Download;
use crate::admin::state::{Admin, Refusal};
pub(in crate::admin) use decisions::{close_swept_cases, decide};
use found::Case;

pub(in crate::admin) async fn list(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Query(query): Query<CaseQuery>,
) -> Result<Json<CaseList>, Refusal> {
    let lookup = Lookup::new(&admin);
    let (mut found, open, records, next) = match query.author.as_str() {
        "" => {
            let page = queue::read(&lookup, &caller, &query.page).await?;
            (page.cases, Some(page.open), Some(page.records), page.next)
        }
        author => {
            let found = found::of_author(&lookup, lookup.person(author).await?).await;
            (found, None, None, None)
        }
    };
    found.retain(|case| case.is_for(&caller));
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
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Path((group, seq)): Path<(String, String)>,
) -> Result<Json<CaseDetails>, Refusal> {
    let lookup = Lookup::new(&admin);
    let case = Case::find(&lookup, &caller, &group, &seq).await?;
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
    let allowed = decisions::allowed(&admin, &caller, &case, &current).into_iter();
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

/// Serves the copy of a file. Of one that could not be copied, serves the original while it exists.
pub(in crate::admin) async fn file(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Path((group, seq, file)): Path<(String, String, String)>,
) -> Result<Download, Refusal> {
    let missing = || Fault::new(Code::NotFound, "the case has no such file");
    let (media, _) = admin.running.node.media.as_ref().ok_or_else(missing)?;
    let file: ObjectId = file.parse().map_err(|_| missing())?;
    let lookup = Lookup::new(&admin);
    let case = Case::find(&lookup, &caller, &group, &seq).await?;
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
