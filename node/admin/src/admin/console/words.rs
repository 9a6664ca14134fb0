//! Word lists, the check, and the time for which people count as new.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{Extension, Path, State};
use base64::prelude::{BASE64_STANDARD, Engine};
use folkmoot_moderation::settings::{Action, Check, OnFailure, Settings, WordList};
use folkmoot_moderation::{Words, spreadsheet};
use folkmoot_outgoing::SigningKey;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::limits::words as limits;
use folkmoot_wire::proto::{ReplaceSetting, meta_command::Op};
use folkmoot_wire::{Code, Fault, GroupId, version};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::lookup::{Lookup, joined};
use crate::access::{self, Caller, Right};
use crate::admin::hooks;
use crate::admin::state::{Admin, Refusal};
use crate::report::answers::Wanted;

/// Size of a request with a list, or with a file in base64, in bytes.
pub(in crate::admin) const BODY_MAX: usize = limits::FILE_BYTES * 3 / 2;
/// How often a change begins again because another one was first, and how long it waits for that
/// one to arrive here.
const RETRIES: (u32, Duration) = (10, Duration::from_secs(1));

type Answer = Result<Json<Value>, Refusal>;

pub(super) fn settings_of(admin: &Admin) -> Result<Settings, Fault> {
    Settings::of(admin.running.node.cluster.view.placement().state())
}

/// Changes the rules, without undoing what somebody else changes at the same time.
async fn change<T>(
    admin: &Admin,
    edit: impl Fn(&mut Settings) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let node = &admin.running.node;
    // Older nodes would let everything pass.
    node.cluster
        .check_meta_voters(version::APPLY_MODERATION)
        .await?;
    let mut retries = 0..RETRIES.0;
    loop {
        let placement = node.cluster.view.placement();
        let mut settings = Settings::of(placement.state())?;
        let edited = edit(&mut settings)?;
        let (setting, read_version) = (Some(settings.to_setting()?), placement.state().version);
        let replace = Op::ReplaceSetting(ReplaceSetting {
            setting,
            read_version,
        });
        match access::change(&admin.running, replace).await {
            Err(fault) if fault.code == Code::Conflict && retries.next().is_some() => {
                let arrived = node.cluster.cluster_port.placement_newer_than(read_version);
                let _ = timeout(RETRIES.1, arrived).await;
            }
            changed => {
                node.moderation.refresh();
                return changed.map(|()| edited);
            }
        }
    }
}

pub(super) fn check_view(caller: &Caller, check: &Check) -> Value {
    json!({
        "url": hooks::shown_url(caller, &check.url),
        "deadline_ms": check.deadline_ms,
        "on_failure": check.on_failure,
    })
}

pub(in crate::admin) async fn show(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
) -> Answer {
    let (lookup, settings) = (Lookup::new(&admin), settings_of(&admin)?);
    let survey = lookup.survey(Wanted::default()).await;
    let lists = settings.lists.iter().map(|list| {
        let matches = survey
            .reports
            .values()
            .filter_map(|report| report.word_matches.get(&list.name));
        joined(json!(list), json!({ "matches": matches.sum::<u64>() }))
    });
    Ok(lookup.answer(json!({
        "lists": lists.collect::<Vec<_>>(),
        "check": settings.check.as_ref().map(|check| check_view(&caller, check)),
        "new_user_hours": settings.new_user_hours,
        "bytes": json!(settings).to_string().len(),
        "bytes_max": limits::SETTING_BYTES,
    })))
}

/// Missing fields stay as they are.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::admin) struct ListChange {
    name: String,
    action: Option<Action>,
    words: Option<Vec<String>>,
    parts: Option<Vec<String>>,
    exceptions: Option<Vec<String>>,
    groups: Option<Vec<String>>,
    message: Option<String>,
    /// Keeps the words, parts and exceptions that the list has.
    #[serde(default)]
    add: bool,
    /// The list as the caller has read it; empty: there was none.
    before: Option<WordList>,
}

pub(in crate::admin) async fn set_list(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Json(wanted): Json<ListChange>,
) -> Answer {
    let edit = |settings: &mut Settings| {
        let wanted = wanted.clone();
        let stored = take_list(settings, &wanted.name);
        let held = stored.clone().unwrap_or_default();
        check_may_change(&caller, &held)?;
        let entries = |held: Vec<String>, given: Option<Vec<String>>| match given {
            Some(given) if wanted.add => [held, given].concat(),
            given => given.unwrap_or(held),
        };
        let mut list = WordList {
            name: wanted.name,
            action: wanted.action.unwrap_or(held.action),
            words: entries(held.words, wanted.words),
            parts: entries(held.parts, wanted.parts),
            exceptions: entries(held.exceptions, wanted.exceptions),
            groups: wanted.groups.unwrap_or(held.groups),
            message: wanted.message.unwrap_or(held.message),
        };
        list.tidy();
        check_may_change(&caller, &list)?;
        // A repetition finds its own result.
        let has_changed = |before: WordList| match &stored {
            Some(stored) => *stored != before && *stored != list,
            None => !before.name.is_empty(),
        };
        if wanted.before.is_some_and(has_changed) {
            let detail = "somebody has changed this list meanwhile: read it again";
            return Err(Fault::new(Code::Conflict, detail));
        }
        let shown = json!(list);
        let place = settings
            .lists
            .partition_point(|other| other.name < list.name);
        settings.lists.insert(place, list);
        Ok(shown)
    };
    Ok(Json(change(&admin, edit).await?))
}

/// With a common word, a list that reports from direct chats lets its maker read them.
fn check_may_change(caller: &Caller, list: &WordList) -> Result<(), Fault> {
    let mut groups = list
        .groups
        .iter()
        .filter_map(|id| id.parse::<GroupId>().ok());
    let is_private = list.groups.is_empty() || groups.any(|group| !group.is_group());
    if list.action != Action::Report || !is_private {
        return Ok(());
    }
    caller.require(Right::ManageAccess).map_err(|fault| {
        let detail = format!(
            "a list that reports, and is not limited to groups, shows direct chats; {}",
            fault.detail
        );
        Fault::new(fault.code, detail)
    })
}

fn take_list(settings: &mut Settings, name: &str) -> Option<WordList> {
    let place = settings.lists.iter().position(|list| list.name == name)?;
    Some(settings.lists.remove(place))
}

pub(in crate::admin) async fn remove_list(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Path(name): Path<String>,
) -> Answer {
    let missing = || {
        Fault::new(
            Code::NotFound,
            "there is no such word list: see `folkmoot words ls`",
        )
    };
    change(&admin, |settings| {
        check_may_change(&caller, &take_list(settings, &name).ok_or_else(missing)?)
    })
    .await?;
    Ok(Json(json!({})))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::admin) struct SavedFile {
    file: String,
    #[serde(default)]
    column: String,
    #[serde(default)]
    encoding: String,
}

pub(in crate::admin) async fn read_file(Json(saved): Json<SavedFile>) -> Answer {
    let file = BASE64_STANDARD.decode(&saved.file);
    let file = file.map_err(|_| Fault::new(Code::Invalid, "file: must be base64"))?;
    let read = spreadsheet::read(&file, &saved.column, &saved.encoding)?;
    Ok(Json(json!(read)))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::admin) struct Sample {
    text: String,
    group: Option<String>,
}

/// Without a group, all lists count.
pub(in crate::admin) async fn test_text(
    State(admin): State<Arc<Admin>>,
    Json(sample): Json<Sample>,
) -> Answer {
    let group = sample.group.map(|id| id.parse::<GroupId>()).transpose();
    let group = group.map_err(|_| Fault::new(Code::Invalid, "group: must be the id of a group"))?;
    let mut lists = settings_of(&admin)?.lists;
    if group.is_none() {
        for list in &mut lists {
            list.groups.clear();
        }
    }
    let words = Words::new(lists)?;
    let found = words.find(group, &sample.text);
    let strictest = found.iter().map(|one| one.list.action).max();
    let matches = found
        .iter()
        .map(|one| json!({ "list": one.list.name, "action": one.list.action, "word": one.word }));
    Ok(Json(json!({
        "action": strictest.map_or(json!("allow"), |action| json!(action)),
        "matches": matches.collect::<Vec<_>>(),
    })))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::admin) struct NewPeople {
    hours: u32,
}

pub(in crate::admin) async fn set_new_people(
    State(admin): State<Arc<Admin>>,
    Json(wanted): Json<NewPeople>,
) -> Answer {
    let edit = |settings: &mut Settings| {
        settings.new_user_hours = wanted.hours;
        Ok(json!({ "new_user_hours": wanted.hours }))
    };
    Ok(Json(change(&admin, edit).await?))
}

/// Missing fields stay as they are.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::admin) struct CheckChange {
    url: Option<String>,
    deadline_ms: Option<u64>,
    on_failure: Option<OnFailure>,
    #[serde(default)]
    new_secret: bool,
}

pub(in crate::admin) async fn set_check(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Json(wanted): Json<CheckChange>,
) -> Answer {
    let (node, mut random) = (&admin.running.node, [0; 32]);
    node.cluster.cluster_port.random(&mut random);
    let secret = SigningKey::secret(&random);
    let edit = |settings: &mut Settings| {
        let check = settings.check.get_or_insert_with(|| Check {
            url: String::new(),
            secret: String::new(),
            deadline_ms: limits::CHECK_DEADLINE_MS,
            on_failure: OnFailure::default(),
        });
        let url = wanted.url.as_ref().unwrap_or(&check.url).clone();
        node.moderation.check_url(&url)?;
        if wanted.new_secret || url != check.url {
            (check.url, check.secret) = (url, secret.clone());
        }
        check.deadline_ms = wanted.deadline_ms.unwrap_or(check.deadline_ms);
        check.on_failure = wanted.on_failure.unwrap_or(check.on_failure);
        let new_secret = (check.secret == secret).then_some(&secret);
        Ok(joined(
            check_view(&caller, check),
            json!({ "secret": new_secret }),
        ))
    };
    Ok(Json(change(&admin, edit).await?))
}

pub(in crate::admin) async fn turn_check_off(State(admin): State<Arc<Admin>>) -> Answer {
    change(&admin, |settings| Ok(settings.check.take())).await?;
    Ok(Json(json!({})))
}
