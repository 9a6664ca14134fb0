//! Creates, lists and revokes keys: with scopes for the HTTP API, or with a role for the admin API.

use std::time::{Duration, UNIX_EPOCH};

use axum::{Extension, Json};
use bytes::Bytes;
use folkmoot_api::Scope;
use folkmoot_audit::Notes;
use folkmoot_cluster::environment::SystemRandom;
use folkmoot_ops::api::keys::{CreatedKey, KeyDetails, KeyList, KeyName, NewKey, RevokedKey};
use folkmoot_replication::meta::creators::Credential;
use folkmoot_wire::proto::{AddApiKey, ApiKey, MetaState, RevokeApiKey, meta_command::Op};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::credentials::Effect;
use super::state::{AdminState, Answer};
use super::{device_login, groups};
use crate::access::{self, Caller, Role, creator_name, role_of};
use crate::api_keys::{self, METRICS};

/// Maximum lifetime of an API key that expires: 10 years, in seconds.
const SECONDS_MAX: u64 = 3_650 * 24 * 3600;

pub(super) async fn list(admin: AdminState) -> Json<KeyList> {
    let cluster = &admin.running.node.cluster;
    let (placement, now_ms) = (cluster.view.placement(), cluster.wall_ms());
    let state = placement.state();
    let keys = state.api_keys.iter().map(|key| view(state, key, now_ms));
    Json(KeyList {
        keys: keys.collect(),
    })
}

fn view(state: &MetaState, key: &ApiKey, now_ms: u64) -> KeyDetails {
    let date = |ms| httpdate::fmt_http_date(UNIX_EPOCH + Duration::from_millis(ms));
    let user = UserId::from_slice(&key.user).ok();
    let groups = key.groups.iter().flat_map(|id| GroupId::from_slice(id));
    let expires_ms = (key.expires_ms > 0).then_some(key.expires_ms);
    KeyDetails {
        name: key.name.clone(),
        scopes: key.scopes.clone(),
        role: Role::named(&key.role).or_else(|| role_of(state, user?)),
        user: user.map(|user| user.to_string()),
        groups: groups.map(|group| group.to_string()).collect(),
        made_by: creator_name(key.by.as_ref()),
        created: date(key.created_ms),
        created_ms: key.created_ms,
        expires: expires_ms.map(date),
        expires_ms,
        expired: expires_ms.is_some_and(|end| end <= now_ms),
        paused: (Credential::Key(key).check(state, now_ms).err()).map(|fault| fault.detail),
    }
}

/// Returns why the request for a new key is invalid, or `None` if it is valid.
fn problem_of(new: &NewKey) -> Option<String> {
    let known: Vec<&str> = api_keys::scopes().collect();
    let unknown = new
        .scopes
        .iter()
        .find(|scope| !known.contains(&scope.as_str()));
    if let Some(unknown) = unknown {
        return Some(format!(
            "scopes: {unknown:?} is none of {}",
            known.join(", ")
        ));
    }
    let is_wider = |scope: &String| scope == Scope::Users.name() || scope == METRICS;
    let problem = if new.name.trim().is_empty() || new.name.chars().any(char::is_control) {
        "name: must be a line of text"
    } else if new.scopes.is_empty() == new.role.is_none() {
        "a key has either scopes or a role"
    } else if new
        .role
        .as_ref()
        .is_some_and(|role| Role::named(role).is_none())
    {
        "role: must be owner, operator, moderator or auditor"
    } else if !new.groups.is_empty() && (new.role.is_some() || new.scopes.iter().any(is_wider)) {
        "groups: a role and the scopes `users` and `metrics` cannot be limited to groups"
    } else if new
        .seconds
        .is_some_and(|seconds| !(1..=SECONDS_MAX).contains(&seconds))
    {
        "seconds: a key lasts from a second to 10 years, or without this field for ever"
    } else {
        return None;
    };
    Some(problem.to_owned())
}

pub(super) async fn create(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(new): Json<NewKey>,
) -> Answer<CreatedKey> {
    notes.target(new.name.clone());
    if let Some(problem) = problem_of(&new) {
        return Err(Fault::new(Code::Invalid, problem).into());
    }
    let mut group_ids: Vec<Bytes> = Vec::new();
    for group in &new.groups {
        group_ids.push(groups::parse(group)?.to_bytes());
    }
    let (running, secret) = (&admin.running, api_keys::generate(&SystemRandom));
    let cluster = &running.node.cluster;
    let now_ms = cluster.wall_ms();
    let is_limited = new.role.is_some() || new.seconds.is_some() || !group_ids.is_empty();
    let key = ApiKey {
        hash: match is_limited {
            true => api_keys::hash_of_limited(&secret),
            false => api_keys::hash(&secret),
        },
        name: new.name,
        scopes: new.scopes,
        created_ms: now_ms,
        role: new.role.unwrap_or_default(),
        expires_ms: new.seconds.map_or(0, |seconds| now_ms + seconds * 1_000),
        groups: group_ids,
        by: caller.as_creator(running),
        ..ApiKey::default()
    };
    let details = view(cluster.view.placement().state(), &key, now_ms);
    let (name, scopes) = (key.name.clone(), key.scopes.join(","));
    let op = if is_limited {
        Op::AddLimitedKey(key)
    } else {
        Op::AddApiKey(AddApiKey { key: Some(key) })
    };
    access::change(running, op).await?;
    tracing::info!(key = name, scopes, "an operator created a key");
    Ok(Json(CreatedKey {
        details,
        key: secret,
    }))
}

pub(super) async fn revoke(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Json(key): Json<KeyName>,
) -> Answer<RevokedKey> {
    notes.target(key.name.clone());
    let (cluster, name) = (&admin.running.node.cluster, key.name.clone());
    let op = Op::RevokeApiKey(RevokeApiKey { name });
    let paused = Effect::of(&op, cluster.view.placement().state(), cluster.wall_ms()).paused;
    device_login::revoke(&admin.running, &key.name).await?;
    tracing::info!(key = key.name, "an operator revoked a key");
    Ok(Json(RevokedKey {
        name: key.name,
        revoked: true,
        paused: (!paused.is_empty()).then_some(paused),
    }))
}
