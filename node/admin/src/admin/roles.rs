//! Lists and sets the roles of people.

use std::time::Duration;

use axum::{Extension, Json};
use folkmoot_actions::people::{self, Asker};
use folkmoot_audit::Notes;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::roles::{ChangedRole, NewRole, ReturningRole, RoleHolder, RoleList};
use folkmoot_ports::ReadPort;
use folkmoot_replication::meta::{console_passkeys, role_record};
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{MetaState, SetRole, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, providers};
use futures_util::future::join_all;
use serde_json::json;
use tokio::time::timeout;

use super::credentials::{Effect, adopt_as, adopt_own_provider, check_nothing_pauses};
use super::state::{AdminState, Answer};
use crate::access::{self, Caller, Role, role_of};

/// Timeout for reading a person's name for a list.
pub(super) const NAME_WAIT: Duration = Duration::from_secs(1);
/// Timeout for the search for other people with the same name, after a change of a role.
const NAMESAKES_WAIT: Duration = Duration::from_secs(5);

/// Returns a person's display name; `None` if they have none, or their home is unreachable.
pub(super) async fn name_of(running: &Running, user: UserId) -> Option<String> {
    let cluster_port = &running.node.cluster.cluster_port;
    let read = timeout(
        NAME_WAIT,
        cluster_port.row(user.self_group(), RowKey::Person),
    );
    match read.await.ok()?.ok()??.value? {
        row::Value::Person(person) if !person.name.is_empty() => Some(person.name),
        _ => None,
    }
}

/// Finds the person whom an operator names in `text`.
pub(super) async fn find_person(running: &Running, text: &str) -> Result<UserId, Fault> {
    let cluster_port = &*running.node.cluster.cluster_port;
    people::find_person(cluster_port, Asker::Operator(&running.issuer), text).await
}

/// Like [`find_person`], but returns a user id without a lookup, which could fail in an outage.
pub(super) async fn resolve_person(running: &Running, text: &str) -> Result<UserId, Fault> {
    match text.parse() {
        Ok(user) => Ok(user),
        Err(_) => find_person(running, text).await,
    }
}

/// Like [`find_person`], but fails if somebody else has the same name. Used when an operator
/// changes a person's access.
pub(super) async fn find_only_person(running: &Running, text: &str) -> Result<UserId, Fault> {
    let user = find_person(running, text).await?;
    people::check_only(&*running.node.cluster.cluster_port, text, user).await?;
    Ok(user)
}

/// Returns the ids of the other people with this name, or `None` if the search fails. A failure is
/// no error, because roles must be changeable during an outage.
async fn namesakes(running: &Running, text: &str, user: UserId) -> Option<Vec<String>> {
    let found = people::namesakes(&*running.node.cluster.cluster_port, text, user);
    let found = timeout(NAMESAKES_WAIT, found).await.ok()?.ok()?;
    Some(found.iter().map(UserId::to_string).collect())
}

pub(super) async fn list(admin: AdminState) -> Json<RoleList> {
    let placement = admin.running.placement();
    let mut records = Vec::new();
    for record in &placement.state().roles {
        if let Ok(user) = UserId::from_slice(&record.user) {
            records.push((user, record));
        }
    }
    records.sort_by_key(|(_, record)| Role::named(&record.role));
    let mut reads = Vec::new();
    for (user, _) in &records {
        reads.push(name_of(&admin.running, *user));
    }
    let names = join_all(reads).await;
    let roles = records
        .iter()
        .zip(names)
        .map(|((user, record), name)| RoleHolder {
            name,
            user: user.to_string(),
            role: record.role.clone(),
            provider: providers::source_of_role(record).map(str::to_owned),
            since_ms: record.since_ms,
            passkeys: console_passkeys(placement.state(), &record.user).len(),
            disabled: record.disabled,
        });
    Json(RoleList {
        roles: roles.collect(),
        needs_passkey: placement.state().role_passkey,
    })
}

/// Returns the highest role above `new` that the person's provider groups will give back to them at
/// their next sign-in or recheck.
fn returning_role(state: &MetaState, user: UserId, new: Option<Role>) -> Option<ReturningRole> {
    let claimed = role_record(state, &user.to_bytes())?.claimed.as_ref()?;
    let provider = providers::named(state, &claimed.provider)?;
    let (role, group) = (provider.roles.iter())
        .filter(|offered| claimed.groups.contains(&offered.group))
        .filter_map(|offered| Some((Role::named(&offered.role)?, &offered.group)))
        .min()?;
    new.is_none_or(|new| role < new).then(|| ReturningRole {
        role,
        provider: provider.name.clone(),
        group: group.clone(),
    })
}

pub(super) async fn set(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(new): Json<NewRole>,
) -> Answer<ChangedRole> {
    let running = &admin.running;
    let role = Role::named(&new.role);
    if role.is_none() && new.role != "none" {
        let detail = "role: must be owner, operator, moderator, auditor or none";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let user = find_person(running, &new.user).await?;
    let old = role_of(running.placement().state(), user);
    let returns = returning_role(running.placement().state(), user, role);
    notes.target(user.to_string());
    notes.old(json!({ "role": old.map_or("none", Role::name) }));
    let cluster = &running.node.cluster;
    let op = Op::SetRole(SetRole {
        user: user.to_bytes(),
        role: role.map_or("", Role::name).to_owned(),
        ..SetRole::default()
    });
    let effect_now = || Effect::of(&op, cluster.view.placement().state(), cluster.wall_ms());
    let adopted = new.adopt.then(|| effect_now().paused);
    if let Some(names) = &adopted {
        adopt_as(running, &caller, names).await?;
    }
    adopt_own_provider(running, &caller, user, &effect_now().paused).await;
    if !new.accept_loss {
        check_nothing_pauses(&op, cluster.view.placement().state(), cluster.wall_ms())?;
    }
    let Effect {
        revoked, paused, ..
    } = effect_now();
    access::set_role(running, user, role, caller.person()).await?;
    let namesakes = namesakes(running, &new.user, user).await;
    Ok(Json(ChangedRole {
        user: user.to_string(),
        role,
        old,
        revoked_keys: Some(revoked),
        remaining_keys: paused.keys.clone(),
        paused: Some(paused),
        adopted,
        namesakes,
        returns,
    }))
}
