//! Shows and changes the configuration that all nodes share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use axum::{Extension, Json};
use folkmoot_audit::{Notes, without_secrets};
use folkmoot_node_core::boot::shared_config::{
    Differences, check, differences, may_have_users, try_bucket,
};
use folkmoot_node_core::config::{Config, Layers, shared};
use folkmoot_ops::api::shared_config::{SharedConfig, SharedConfigChange, SharedConfigKey};
use folkmoot_ports::archive::setting_of;
use folkmoot_replication::meta::shared_config::{values, values_after};
use folkmoot_wire::proto::{ChangeConfig, MetaState, Setting, meta_command::Op};
use folkmoot_wire::{Code, Fault, UserId};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::outside_storage::check_new_place;
use super::state::{Admin, AdminState, Answer};
use crate::access::{self, Caller};

/// Maximum number of retries after a conflict with a concurrent change of the cluster, and the
/// maximum wait before each retry.
const RETRIES: (usize, Duration) = (10, Duration::from_secs(1));

const ARCHIVE_STAYS: &str = "This cluster has an archive, which stays in the former bucket. Copy the folder archive/ while all nodes are stopped, or nobody can read old messages: see \"The archive\" in the manual";

/// Returns the value of the key `name` for display, with secrets hidden.
fn display_value(name: &str, value: &str) -> String {
    match shared::is_public(name) {
        true if value.contains("://") => without_secrets(value),
        true => value.to_owned(),
        false => "(secret)".to_owned(),
    }
}

pub(super) async fn list(admin: AdminState) -> Json<SharedConfig> {
    let cluster = &admin.running.node.cluster;
    let state = Arc::clone(cluster.view.placement().state());
    let (mut answers, mut unanswered) = (BTreeMap::new(), Vec::new());
    for (node, answer) in differences(cluster, state.version).await {
        match answer {
            Ok(answer) => drop(answers.insert(node.0, answer)),
            Err(_) => unanswered.push(node.0),
        }
    }
    let values = values(&state);
    // A removed key stays in the list while a node still runs with it.
    let outdated = answers.values().flat_map(|answer| &answer.needs_restart);
    let names: BTreeSet<&String> = values.keys().chain(outdated).collect();
    let row = |name: &String| {
        let nodes = |keys: fn(&Differences) -> &BTreeSet<String>| -> Vec<u32> {
            let found = answers
                .iter()
                .filter(|(_, answer)| keys(answer).contains(name));
            found.map(|(node, _)| *node).collect()
        };
        let reasons = answers.iter().filter_map(|(node, answer)| {
            Some((node.to_string(), answer.unusable.get(name)?.clone()))
        });
        SharedConfigKey {
            key: name.clone(),
            value: values.get(name).map(|value| display_value(name, value)),
            overridden_on: nodes(|answer| &answer.overridden),
            needs_restart: nodes(|answer| &answer.needs_restart),
            unusable_on: reasons.collect(),
        }
    };
    Json(SharedConfig {
        keys: names.into_iter().map(row).collect(),
        unanswered,
        warning: None,
    })
}

/// The keys that say where the bucket is.
const PLACE_OF_BUCKET: [&str; 2] = ["s3_bucket", "s3_endpoint"];

fn moves_bucket(changes: &SharedConfigChange) -> bool {
    (PLACE_OF_BUCKET.iter()).any(|key| changes.values.contains_key(*key))
}

/// Whether the changes set `s3_bucket` or `s3_endpoint` to a value. Unlike in [`moves_bucket`],
/// removing either key does not count.
fn names_bucket(changes: &SharedConfigChange) -> bool {
    let mut values = (PLACE_OF_BUCKET.iter()).filter_map(|key| changes.values.get(*key));
    values.any(|value| !value.is_null())
}

/// Tests the S3 bucket with the changed settings. Refuses a bucket name that can never work, and a
/// move to a bucket that fails the test. Any other failure only returns a warning, because a script
/// may create its first bucket later, or change an access key and its secret in two steps.
async fn check_bucket(
    admin: &Admin,
    changes: &SharedConfigChange,
) -> Result<Option<String>, Fault> {
    if changes.no_trial || !changes.values.keys().any(|key| key.starts_with("s3_")) {
        return Ok(None);
    }
    let state = Arc::clone(admin.running.placement().state());
    let change = command(&state, changes, None)?;
    let (old, new) = (values(&state), values_after(&state, &change.values));
    if (new.get("s3_bucket")).is_some_and(|name| name.contains("://")) {
        let detail = "`s3_bucket` takes only the name of the bucket, without s3://";
        return Err(Fault::new(Code::Invalid, detail));
    }
    let Err(error) = try_bucket(&admin.running, &new).await else {
        return Ok(None);
    };
    let problem = format!("uploads would fail after a restart: {error:#}");
    if moves_bucket(changes) && old.contains_key("s3_bucket") {
        let detail = format!(
            "nothing has changed, because {problem}. Correct the `s3_*` keys, or add --no-trial if the bucket will work later"
        );
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(Some(format!("The keys are stored, but {problem}")))
}

pub(super) async fn set(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(changes): Json<SharedConfigChange>,
) -> Answer<SharedConfig> {
    let view = &admin.running.node.cluster.view;
    if names_bucket(&changes) {
        let (placement, stated) = (view.placement(), changes.jurisdiction.as_deref());
        check_new_place("the bucket", &placement.jurisdictions(), stated)?;
    }
    let failure = check_bucket(&admin, &changes).await?;
    let mut retries = 0..RETRIES.0;
    check_issuer(&admin, &changes).await?;
    loop {
        let state = Arc::clone(view.placement().state());
        let mut old = values(&state);
        old.retain(|name, _| changes.values.contains_key(name));
        notes.old(json!({ "values": old }));
        let change = command(&state, &changes, caller.person())?;
        match access::change(&admin.running, Op::ChangeConfig(change)).await {
            Err(fault) if fault.code == Code::Conflict && retries.next().is_some() => {
                let _ = timeout(RETRIES.1, view.wait_for_version(state.version + 1)).await;
            }
            changed => break changed?,
        }
    }
    let moves_archive = moves_bucket(&changes) && setting_of(view.placement().state()).is_some();
    let Json(mut answer) = list(admin).await;
    answer.warning = failure.or_else(|| moves_archive.then(|| ARCHIVE_STAYS.to_owned()));
    Ok(Json(answer))
}

/// Refuses to change `issuer` once there are users, because a user is identified by `iss` and `sub`
/// together.
async fn check_issuer(admin: &Admin, changes: &SharedConfigChange) -> Result<(), Fault> {
    let cluster = &admin.running.node.cluster;
    let Some(value) = changes
        .values
        .get("issuer")
        .filter(|_| !changes.accept_loss)
    else {
        return Ok(());
    };
    let shared = values(cluster.view.placement().state()).remove("issuer");
    let new = match value {
        Value::Null if shared.is_none() => return Ok(()),
        Value::Null => {
            let defaults = Config::load(Layers::default()).map_err(|_| Code::Internal)?;
            defaults.text("issuer").to_owned()
        }
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let current = &admin.running.issuer;
    if new == *current || shared.as_ref() == Some(&new) || !may_have_users(cluster).await {
        return Ok(());
    }
    let detail = format!(
        "a user is `iss` and `sub` together: after the next restart, all users with tokens of {current:?} would start again without their groups and messages. To change `issuer` anyway, repeat the command with --accept-loss"
    );
    Err(Fault::new(Code::Conflict, detail))
}

/// Validates the changes, and builds the command for the meta shard. `by` is the person who asks.
fn command(
    state: &MetaState,
    changes: &SharedConfigChange,
    by: Option<UserId>,
) -> Result<ChangeConfig, Fault> {
    let invalid = |detail: String| Fault::new(Code::Invalid, detail);
    let (old, mut settings) = (values(state), Vec::new());
    for (key, value) in &changes.values {
        if !old.contains_key(key) {
            shared::key(key).map_err(|error| invalid(error.to_string()))?;
        }
        let value = match value {
            Value::Null => String::new(),
            Value::Number(number) => number.to_string(),
            Value::String(text) if !text.trim().is_empty() => text.clone(),
            // Refuse an empty text, so that a script with an unset variable does not remove a
            // secret.
            _ => {
                return Err(invalid(format!(
                    "`{key}` needs a text or a number: to remove it, use `folkmoot config unset`"
                )));
            }
        };
        settings.push(Setting {
            key: key.clone(),
            value,
        });
    }
    check(&old, &values_after(state, &settings)).map_err(|error| invalid(format!("{error:#}")))?;
    Ok(ChangeConfig {
        values: settings,
        read_version: state.version,
        set_by: by.map(|user| user.to_bytes()).unwrap_or_default(),
    })
}
