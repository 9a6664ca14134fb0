//! The moderators' queue. Each region keeps the cases of its reporters, and these routes join them.

mod decisions;
mod found;
mod shown;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, Path, Query, State};
use axum::response::Response;
use folkmoot_ports::cases::{self, OPEN_PLACES};
use folkmoot_ports::{ClusterPort, evidence};
use folkmoot_wire::proto::{CaseValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::future::{join_all, try_join_all};
use serde::Deserialize;
use serde_json::{Value, json};

use super::lookup::{Lookup, bad_page, joined, next_page, page_start};
use crate::access::Caller;
use crate::admin::state::{Admin, Refusal};
pub(in crate::admin) use decisions::decide;
use found::{Case, Subject};

/// Cases in a page of the queue.
const PAGE: usize = 50;

#[derive(Deserialize)]
pub(in crate::admin) struct QueueQuery {
    #[serde(default)]
    page: String,
    /// Lists the cases of this person that have a decision, instead of the queue.
    #[serde(default)]
    author: String,
}

/// An open case of one region.
struct Queued {
    record: GroupId,
    /// Its place in the queue of the record.
    entry: u64,
    subject: Subject,
    value: CaseValue,
}

pub(in crate::admin) async fn list(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Query(query): Query<QueueQuery>,
) -> Result<Json<Value>, Refusal> {
    let lookup = Lookup::new(&admin);
    let (mut found, fields) = match query.author.as_str() {
        "" => queue(&lookup, &query.page).await?,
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

/// A page of the open cases, the oldest first, and the other fields of its answer.
async fn queue(lookup: &Lookup<'_>, page: &str) -> Result<(Vec<Case>, Value), Fault> {
    // For each region, the last place that earlier pages have shown.
    let mut places: BTreeMap<u16, u64> = match page {
        "" => BTreeMap::new(),
        page => serde_json::from_slice(&page_start(page)?).map_err(|_| bad_page())?,
    };
    let records = cases::records(&*lookup.cluster.cluster_port);
    let mut reads = Vec::new();
    for record in &records {
        let after = places.get(&record.region().0).copied().unwrap_or(0);
        reads.push(queue_of(lookup, *record, after));
    }
    let (mut all, mut counts, mut total) = (Vec::new(), Vec::new(), 0);
    for (record, read) in records.iter().zip(join_all(reads).await) {
        let open = found::unless_silent(read)?.map(|(open, queued)| {
            all.extend(queued);
            open
        });
        total += open.unwrap_or(0);
        let region = lookup.region_name(record.region());
        counts.push(json!({ "region": region, "id": record.to_string(), "open": open }));
    }
    all.sort_by_key(|queued| queued.value.copied_ms);
    let has_more = all.len() > PAGE;
    let mut joined: Vec<Case> = Vec::new();
    for queued in all.into_iter().take(PAGE) {
        places.insert(queued.record.region().0, queued.entry);
        if queued.value.open {
            found::join(&mut joined, queued.subject, queued.record, queued.value);
        }
    }
    let next = next_page(json!(places).to_string().as_bytes()).filter(|_| has_more);
    // A case that several regions have counts once, as far as this page shows it.
    let repeated: usize = joined.iter().map(|case| case.parts.len() - 1).sum();
    let open = total.saturating_sub(repeated as u32);
    Ok((
        joined,
        json!({ "open": open, "records": counts, "next": next }),
    ))
}

/// The number of open cases in a record, and a little more than a page of them.
async fn queue_of(
    lookup: &Lookup<'_>,
    record: GroupId,
    after: u64,
) -> Result<(u32, Vec<Queued>), Fault> {
    let port = &*lookup.cluster.cluster_port;
    let open = lookup
        .in_group(record, cases::count_open(port, record))
        .await?;
    if open == 0 {
        return Ok((0, Vec::new()));
    }
    let after = RowKey::CasePlace(OPEN_PLACES, after).to_bytes();
    let page = port.rows(record, Some(RowKind::CasePlace), after, PAGE as u32 + 1);
    let mut reads = Vec::new();
    for row in lookup.in_group(record, page).await?.0 {
        if let Ok(RowKey::CasePlace(OPEN_PLACES, entry)) = RowKey::from_slice(&row.key)
            && let Some(row::Value::CasePlace(place)) = row.value
            && let Some(subject) = place.id.as_ref().and_then(Subject::of)
        {
            reads.push(async move {
                let value = subject.read(lookup, record).await?.unwrap_or_default();
                Ok::<Queued, Fault>(Queued {
                    record,
                    entry,
                    subject,
                    value,
                })
            });
        }
    }
    Ok((open, try_join_all(reads).await?))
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
    let (copies, names) = tokio::join!(case.evidence(&lookup), found::names(&lookup, people));
    let mut answer = joined(
        shown::summary(&lookup, &case),
        shown::history(&case, &earlier, &names),
    );
    let allowed = decisions::allowed(&admin, &caller, &case).into_iter();
    answer["allowed"] = allowed.map(shown::decision_name).collect();
    Ok(lookup.answer(joined(answer, shown::evidence(case.subject, &copies?))))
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
    Ok(media.response(group, file).await?)
}
