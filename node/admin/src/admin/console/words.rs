//! Moderation rules: word lists, the check (the moderation webhook), and the time for which people
//! count as new.

use axum::Json;
use axum::extract::Path;
use base64::prelude::{BASE64_STANDARD, Engine};
use folkmoot_moderation::settings::{Action, Check, OnFailure, Settings, WordList};
use folkmoot_moderation::{Words, spreadsheet};
use folkmoot_ops::api::words::{
    self as api, ChangedCheck, CheckChange, CheckSettings, CountedWordList, ModerationRules,
    NewPeopleChange, NewPeopleRule, OnCheckFailure, RuleRemoved, SampleText, WordAction, WordFile,
    WordListChange, WordMatch, WordTest, WordVerdict, WordsOfFile,
};
use folkmoot_outgoing::SigningKey;
use folkmoot_ports::ClockPort;
use folkmoot_wire::limits::words as limits;
use folkmoot_wire::proto::Creator;
use folkmoot_wire::{Code, Fault, GroupId};
use serde_json::json;

use super::lookup::Lookup;
use crate::access::{Caller, Right};
use crate::admin::hooks;
use crate::admin::settings::replace;
use crate::admin::state::{Admin, AdminState, Answer};
use crate::report::answers::Wanted;

/// Maximum size of a request with a word list, or with a file in base64, in bytes.
pub(in crate::admin) const BODY_MAX: usize = limits::FILE_BYTES * 3 / 2;

pub(super) fn settings_of(admin: &Admin) -> Result<Settings, Fault> {
    Settings::of(admin.running.placement().state())
}

/// Changes the rules, without undoing what somebody else changes at the same time.
async fn change<T>(
    admin: &Admin,
    edit: impl Fn(&mut Settings) -> Result<T, Fault>,
) -> Result<T, Fault> {
    change_with_creator(admin, None, edit).await
}

/// Like [`change`]. If `check_by` is given, it becomes the creator of the check in the same command.
async fn change_with_creator<T>(
    admin: &Admin,
    check_by: Option<&Creator>,
    edit: impl Fn(&mut Settings) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let changed = replace(admin, check_by, |state| {
        let mut settings = Settings::of(state)?;
        let edited = edit(&mut settings)?;
        Ok((settings.to_setting()?, edited))
    });
    let changed = changed.await;
    admin.running.node.moderation.refresh();
    changed
}

pub(super) fn check_view(caller: &Caller, check: &Check) -> CheckSettings {
    CheckSettings {
        url: hooks::shown_url(caller, &check.url),
        deadline_ms: check.deadline_ms,
        on_failure: match check.on_failure {
            OnFailure::Deliver => OnCheckFailure::Deliver,
            OnFailure::Refuse => OnCheckFailure::Refuse,
        },
    }
}

fn list_view(list: WordList) -> api::WordList {
    api::WordList {
        name: list.name,
        action: action_view(list.action),
        words: list.words,
        parts: list.parts,
        exceptions: list.exceptions,
        groups: list.groups,
        message: list.message,
    }
}

fn action_view(action: Action) -> WordAction {
    match action {
        Action::Count => WordAction::Count,
        Action::Report => WordAction::Report,
        Action::Refuse => WordAction::Refuse,
    }
}

pub(in crate::admin) async fn show(admin: AdminState, caller: Caller) -> Answer<ModerationRules> {
    let (lookup, settings) = (Lookup::new(&admin), settings_of(&admin)?);
    let survey = lookup.survey(Wanted::default()).await;
    let lists = settings.lists.iter().map(|list| {
        let matches = survey
            .reports
            .values()
            .filter_map(|report| report.word_matches.get(&list.name));
        CountedWordList {
            list: list_view(list.clone()),
            matches: matches.sum(),
        }
    });
    let check = settings.check.as_ref();
    Ok(Json(ModerationRules {
        lists: lists.collect(),
        check: check.map(|check| check_view(&caller, check)),
        new_user_hours: settings.new_user_hours,
        bytes: json!(settings).to_string().len(),
        bytes_max: limits::SETTING_BYTES,
        unreached: lookup.unreached(),
    }))
}

pub(in crate::admin) async fn set_list(
    admin: AdminState,
    caller: Caller,
    Json(wanted): Json<WordListChange>,
) -> Answer<api::WordList> {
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
            action: match wanted.action {
                Some(WordAction::Count) => Action::Count,
                Some(WordAction::Report) => Action::Report,
                Some(WordAction::Refuse) => Action::Refuse,
                None => held.action,
            },
            words: entries(held.words, wanted.words),
            parts: entries(held.parts, wanted.parts),
            exceptions: entries(held.exceptions, wanted.exceptions),
            groups: wanted.groups.unwrap_or(held.groups),
            message: wanted.message.unwrap_or(held.message),
        };
        list.tidy();
        check_may_change(&caller, &list)?;
        let (stored, shown) = (stored.map(list_view), list_view(list.clone()));
        // A retried request finds its own result already stored, which is not a conflict.
        let has_changed = |before: api::WordList| match &stored {
            Some(stored) => *stored != before && *stored != shown,
            None => !before.name.is_empty(),
        };
        if wanted.before.is_some_and(has_changed) {
            let detail = "somebody has changed this list meanwhile: read it again";
            return Err(Fault::new(Code::Conflict, detail));
        }
        let place = settings
            .lists
            .partition_point(|other| other.name < list.name);
        settings.lists.insert(place, list);
        Ok(shown)
    };
    Ok(Json(change(&admin, edit).await?))
}

/// Requires `Right::ManageAccess` for a list that reports matches in direct chats. By listing a
/// common word, its creator could otherwise read those chats.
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
    admin: AdminState,
    caller: Caller,
    Path(name): Path<String>,
) -> Answer<RuleRemoved> {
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
    Ok(Json(RuleRemoved {}))
}

pub(in crate::admin) async fn read_file(Json(saved): Json<WordFile>) -> Answer<WordsOfFile> {
    let file = BASE64_STANDARD.decode(&saved.file);
    let file = file.map_err(|_| Fault::new(Code::Invalid, "file: must be base64"))?;
    let read = spreadsheet::read(&file, &saved.column, &saved.encoding)?;
    Ok(Json(WordsOfFile {
        words: read.words,
        skipped: read.skipped,
    }))
}

/// Tests a sample text against the word lists. If the request names no group, all lists apply.
pub(in crate::admin) async fn test_text(
    admin: AdminState,
    Json(sample): Json<SampleText>,
) -> Answer<WordTest> {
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
    let action = match found.iter().map(|one| one.list.action).max() {
        None => WordVerdict::Allow,
        Some(Action::Count) => WordVerdict::Count,
        Some(Action::Report) => WordVerdict::Report,
        Some(Action::Refuse) => WordVerdict::Refuse,
    };
    let matches = found.iter().map(|one| WordMatch {
        list: one.list.name.clone(),
        action: action_view(one.list.action),
        word: one.word.to_owned(),
    });
    let matches = matches.collect();
    Ok(Json(WordTest { action, matches }))
}

pub(in crate::admin) async fn set_new_people(
    admin: AdminState,
    Json(wanted): Json<NewPeopleChange>,
) -> Answer<NewPeopleRule> {
    let edit = |settings: &mut Settings| {
        settings.new_user_hours = wanted.hours;
        Ok(NewPeopleRule {
            new_user_hours: wanted.hours,
        })
    };
    Ok(Json(change(&admin, edit).await?))
}

pub(in crate::admin) async fn set_check(
    admin: AdminState,
    caller: Caller,
    Json(wanted): Json<CheckChange>,
) -> Answer<ChangedCheck> {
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
        check.on_failure = match wanted.on_failure {
            Some(OnCheckFailure::Deliver) => OnFailure::Deliver,
            Some(OnCheckFailure::Refuse) => OnFailure::Refuse,
            None => check.on_failure,
        };
        Ok(ChangedCheck {
            settings: check_view(&caller, check),
            secret: (check.secret == secret).then(|| secret.clone()),
        })
    };
    // Only a request that sets the URL resumes a paused check: a new deadline must not resume calls
    // to a former owner's server.
    let creator = caller.as_creator(&admin.running).unwrap_or_default();
    let check_by = wanted.url.is_some().then_some(&creator);
    Ok(Json(change_with_creator(&admin, check_by, edit).await?))
}

pub(in crate::admin) async fn turn_check_off(admin: AdminState) -> Answer<RuleRemoved> {
    change(&admin, |settings| Ok(settings.check.take())).await?;
    Ok(Json(RuleRemoved {}))
}
