//! Adopts credentials, which makes the caller their creator, and predicts which credentials a
//! change would pause.

use std::time::Duration;

use axum::{Extension, Json};
use folkmoot_actions::access::sessions_of;
use folkmoot_audit::Notes;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::keys::{Adoption, CredentialNames};
use folkmoot_ops::api::people::{LeftBehind, LeftHook, WithoutMaker};
use folkmoot_ports::ReadPort;
use folkmoot_replication::meta::creators::{Credential, is_setting_paused, settings_in_doubt};
use folkmoot_replication::meta::{self, setting_creators};
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{AdoptCredentials, Creator, MarkPerson, MetaCommand, MetaState};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, version};
use tokio::time::timeout;

use super::hooks::shown_url;
use super::state::{AdminState, Answer};
use crate::access::{self, Caller, Right};
use crate::findings::{all_credentials, backup_in_doubt, credential_names, paused_credentials};

/// Timeout for adopting the caller's identity provider when an owner leaves.
const PROVIDER_WAIT: Duration = Duration::from_secs(2);

/// What a change of the meta state does to the credentials.
pub(super) struct Effect {
    /// The names of the API keys that the change revokes.
    pub(super) revoked: Vec<String>,
    /// The credentials that work now and that the change pauses.
    pub(super) paused: CredentialNames,
    after: MetaState,
}

impl Effect {
    /// Applies the change to a copy of the state. A refused change has no effect.
    pub(super) fn of(op: &Op, state: &MetaState, now_ms: u64) -> Self {
        let (mut after, op) = (state.clone(), Some(op.clone()));
        let _ = meta::apply(&mut after, state.version, MetaCommand { now_ms, op });
        let revoked = state.api_keys.iter();
        let revoked = revoked.filter(|key| !after.api_keys.contains(key));
        let stops = |one: &Credential<'_>| {
            one.pause(state, now_ms).is_none() && is_paused_after(*one, &after, now_ms)
        };
        Self {
            revoked: revoked.map(|key| key.name.clone()).collect(),
            paused: credential_names(all_credentials(state, now_ms).filter(stops)),
            after,
        }
    }

    /// Returns the effect of disabling a person. `paused` also lists their credentials that are
    /// already paused, so that a retried request adopts the same ones.
    pub(super) fn of_disabling(user: UserId, state: &MetaState, now_ms: u64) -> Self {
        let user = user.to_bytes();
        let mark = Op::MarkPerson(MarkPerson {
            user: user.clone(),
            disabled: Some(true),
            ..MarkPerson::default()
        });
        let effect = Self::of(&mark, state, now_ms);
        let stops = |one: &Credential<'_>| {
            let is_theirs = one.creator().is_some_and(|by| by.user == user);
            (is_theirs || one.pause(state, now_ms).is_none())
                && is_paused_after(*one, &effect.after, now_ms)
        };
        let paused = credential_names(all_credentials(state, now_ms).filter(stops));
        Self { paused, ..effect }
    }
}

/// Whether a credential from before a change is paused in the state `after` it.
fn is_paused_after(one: Credential<'_>, after: &MetaState, now_ms: u64) -> bool {
    match one {
        // Look the setting up again: if its creator is unknown, an owner's departure changes its
        // record.
        Credential::Setting(setting) => is_setting_paused(after, &setting.name),
        _ => one.pause(after, now_ms).is_some(),
    }
}

/// Refuses a change of roles or providers that would pause credentials.
pub(super) fn check_nothing_pauses(op: &Op, state: &MetaState, now_ms: u64) -> Result<(), Fault> {
    let paused = Effect::of(op, state, now_ms).paused;
    if paused.is_empty() {
        return Ok(());
    }
    let detail = format!(
        "this takes a role from somebody who has or may have created these, so they would pause: {paused}. Adopt those that must go on working with `folkmoot adopt`, or repeat this with --accept-loss (`accept_loss`)"
    );
    Err(Fault::new(Code::Invalid, detail))
}

pub(super) async fn adopt(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(wanted): Json<Adoption>,
) -> Answer<CredentialNames> {
    let cluster = &admin.running.node.cluster;
    let mut names = match wanted.all_paused {
        true => paused_credentials(cluster.view.placement().state(), cluster.wall_ms()),
        false => CredentialNames::default(),
    };
    names.keys.extend(wanted.keys);
    names.hooks.extend(wanted.hooks);
    names.bots.extend(wanted.bots);
    names.settings.extend(wanted.settings);
    names.check |= wanted.check;
    names.backup |= wanted.backup;
    names.old_webhooks |= wanted.old_webhooks;
    if names.is_empty() && !wanted.all_paused {
        let detail = "name `keys`, `hooks`, `bots` or `settings`, or set `check`, `backup`, `old_webhooks` or `all_paused`";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    notes.target(names.to_string());
    adopt_as(&admin.running, &caller, &names).await?;
    Ok(Json(names))
}

/// Makes the caller the creator of these credentials.
pub(super) async fn adopt_as(
    running: &Running,
    caller: &Caller,
    names: &CredentialNames,
) -> Result<(), Fault> {
    if names.is_empty() {
        return Ok(());
    }
    let cluster = &running.node.cluster;
    cluster.check_meta_version(version::APPLY_18)?;
    let adopt = AdoptCredentials {
        by: caller.as_creator(running),
        keys: names.keys.clone(),
        hooks: names.hooks.clone(),
        bots: names.bots.clone(),
        check: names.check,
        backup: names.backup,
        old_webhooks: names.old_webhooks,
        settings: names.settings.clone(),
    };
    access::change(running, Op::AdoptCredentials(adopt)).await
}

/// Adopts the identity provider at which the caller has signed in, if it is among the credentials
/// that are `pausing` because `leaver` loses their role or access. The caller would otherwise be
/// locked out. A failure is ignored, because nothing may block that change.
pub(super) async fn adopt_own_provider(
    running: &Running,
    caller: &Caller,
    leaver: UserId,
    pausing: &CredentialNames,
) {
    let user = (caller.user).filter(|user| *user != leaver && !pausing.settings.is_empty());
    let adopt = async {
        let (own, id) = (user?.self_group(), caller.session?);
        let row = running.node.cluster.cluster_port.row(own, RowKey::Sessions);
        let sessions = sessions_of(row.await.ok()?).sessions;
        let session = sessions.iter().find(|held| held.id == id)?;
        let setting = setting_creators::of_provider(&session.provider);
        let names = CredentialNames {
            settings: vec![pausing.settings.contains(&setting).then_some(setting)?],
            ..CredentialNames::default()
        };
        adopt_as(running, caller, &names).await.ok()
    };
    let _ = timeout(PROVIDER_WAIT, Box::pin(adopt)).await;
}

/// Lists the credentials that disabling a person would revoke, pause or leave working. Returns
/// `None` if the caller may not list API keys.
pub(super) fn leaves_behind(
    caller: &Caller,
    state: &MetaState,
    user: UserId,
    now_ms: u64,
) -> Option<LeftBehind> {
    if !caller.may(Right::ManageAccess) {
        return None;
    }
    let effect = Effect::of_disabling(user, state, now_ms);
    let hooks = state.hooks.iter().flat_map(|all| &all.hooks);
    let hooks = hooks.filter(|hook| effect.paused.hooks.contains(&hook.id));
    let hooks = hooks.map(|hook| LeftHook {
        hook: hook.id,
        url: shown_url(caller, &hook.url),
    });
    Some(LeftBehind {
        hooks: hooks.collect(),
        without_maker: without_person(&effect.after, now_ms),
        revoked_keys: effect.revoked,
        keys: effect.paused.keys,
        bots: Some(effect.paused.bots),
        check: Some(effect.paused.check),
        backup: Some(effect.paused.backup),
        old_webhooks: Some(effect.paused.old_webhooks),
        settings: effect.paused.settings,
    })
}

/// Lists the working credentials that have no person as their creator.
fn without_person(state: &MetaState, now_ms: u64) -> WithoutMaker {
    let has_no_person = |by: Option<&Creator>| by.is_none_or(|by| by.user.is_empty());
    let working = Credential::all(state, now_ms)
        .filter(|one| has_no_person(one.creator()) && one.pause(state, now_ms).is_none());
    let CredentialNames { keys, hooks, .. } = credential_names(working);
    let tokens = state.tokens.iter().filter(|token| {
        !token.used && token.expires_ms > now_ms && has_no_person(token.by.as_ref())
    });
    WithoutMaker {
        keys,
        hooks,
        backup: backup_in_doubt(state, now_ms),
        settings: settings_in_doubt(state),
        join_tokens: tokens.count(),
        owner_link: state.owner_link.as_ref().is_some_and(|link| {
            link.user.is_empty() && link.until_ms > now_ms && has_no_person(link.by.as_ref())
        }),
    }
}

#[cfg(test)]
mod tests;
