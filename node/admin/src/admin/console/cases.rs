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
use axum::response::Response;
use folkmoot_ports::{MediaService, evidence};
use folkmoot_wire::{Code, Fault, ObjectId};
use serde::Deserialize;
use serde_json::{Value, json};

use super::lookup::{Lookup, joined};
use crate::access::Caller;
use crate::admin::state::{Admin, Refusal};
pub(in crate::admin) use decisions::{close_swept_cases, decide};
use found::Case;

#[derive(Deserialize)]
pub(in crate::admin) struct QueueQuery {
    #[serde(default)]
    page: String,
    /// Lists the cases of this person that have a decision, instead of the queue.
    #[serde(default)]
    author: String,
}

pub(in crate::admin) async fn list(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Query(query): Query<QueueQuery>,
) -> Result<Json<Value>, Refusal> {
    let lookup = Lookup::new(&admin);
    let (mut found, fields) = match query.author.as_str() {
        "" => queue::read(&lookup, &caller, &query.page).await?,
        author => {
            let found = found::of_author(&lookup, lookup.person(author).await?).await;
            (found, json!({ "next": null }))
        }
    };
    found.retain(|case| case.is_for(&caller));
    let summaries: Vec<Value> = found
        .iter()
        .map(|case| shown::summary(&lookup, case))
        .collect();
    Ok(lookup.answer(joined(json!({ "cases": summaries }), fields)))
}

pub(in crate::admin) async fn show(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Path((group, seq)): Path<(String, String)>,
) -> Result<Json<Value>, Refusal> {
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
    let mut answer = joined(
        shown::summary(&lookup, &case),
        shown::history(&case, &earlier, &names),
    );
    let author = current.author.as_ref();
    answer["author"]["disabled"] = json!(author.map(|person| person.disabled));
    answer["author"]["erased"] = json!(author.map(|person| person.erased_ms > 0));
    let allowed = decisions::allowed(&admin, &caller, &case, &current).into_iter();
    answer["allowed"] = allowed.map(shown::decision_name).collect();
    let mut answer = joined(answer, shown::evidence(case.subject, &copies?));
    if current.is_deleted {
        for version in answer["versions"].as_array_mut().into_iter().flatten() {
            version["deleted"] = json!(true);
        }
    }
    Ok(lookup.answer(answer))
}

/// Serves the copy of a file. Of one that could not be copied, serves the original while it exists.
pub(in crate::admin) async fn file(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Path((group, seq, file)): Path<(String, String, String)>,
) -> Result<Response, Refusal> {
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
    Ok(media.response(group, file).await?)
}
