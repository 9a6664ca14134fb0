//! Disables and enables a person, ends their sessions, makes their password links, and changes
//! their address and their kind.

use axum::Json;
use axum::extract::Path;
use folkmoot_actions::access::{Change, change, is_lost};
use folkmoot_actions::kinds;
use folkmoot_actions::people::check_only;
use folkmoot_ops::api::people::{
    ChangedPerson, DisabledChange, DisabledPerson, EmailChange, PasswordLink, PersonKind,
    PersonKindChange, SignedOutPerson,
};
use folkmoot_sign_in::Revocation;
use folkmoot_wire::{Code, Fault, UserId};

use super::lookup::Lookup;
use super::people::find;
use crate::access::{Caller, Right, is_cut_off, role_of};
use crate::admin::credentials::{Effect, adopt_as, adopt_own_provider, leaves_behind};
use crate::admin::state::{Admin, AdminState, Answer};

/// Finds the person whom `text` names. Fails if the name is ambiguous, or the caller may not act on
/// that person.
pub(super) async fn target(admin: &Admin, caller: &Caller, text: &str) -> Result<UserId, Fault> {
    let lookup = Lookup::new(admin);
    let user = lookup.person(text).await?;
    check_only(&*lookup.cluster.cluster_port, text, user).await?;
    // Tolerate an unreachable home region: the meta shard can commit its part of a change without
    // it.
    if role_of(lookup.placement.state(), user).is_none()
        && !is_lost(lookup.placement.state(), user)
        && !is_cut_off(&admin.running, user)
        && let Err(fault) = find(&lookup, &user.to_string()).await
        && !fault.code.temporary()
    {
        return Err(fault);
    }
    caller.check_acts_on(&admin.running, user)?;
    Ok(user)
}

pub(in crate::admin) async fn sign_out(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
) -> Answer<SignedOutPerson> {
    let user = target(&admin, &caller, &id).await?;
    let cluster_port = &*admin.running.node.cluster.cluster_port;
    let ended = change(cluster_port, user, Change::SignOut, caller.by()).await;
    if ended.as_ref().is_err_and(|fault| fault.code.temporary()) {
        let user = user.to_string();
        let revocation = Revocation::Everywhere { user };
        let kept = admin.running.sign_in.revocations.keep(revocation).await;
        let mut fault = kept.explain(Code::Unavailable.into());
        fault
            .detail
            .push_str(". Disabling the person works at once");
        return Err(fault.into());
    }
    ended?;
    Ok(Json(SignedOutPerson {
        id: user.to_string(),
        signed_out: true,
    }))
}

pub(in crate::admin) async fn disable(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(DisabledChange { disabled, adopt }): Json<DisabledChange>,
) -> Answer<DisabledPerson> {
    let user = target(&admin, &caller, &id).await?;
    if disabled && caller.user == Some(user) {
        let detail = "you cannot disable yourself, because you could not undo it";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let cluster = &admin.running.node.cluster;
    let now_ms = cluster.wall_ms();
    let mut adopted = Ok(None);
    if disabled && adopt {
        caller.require(Right::ManageAccess)?;
        // Adopt the person's credentials before disabling them, so that none is paused in between.
        let names = Effect::of_disabling(user, cluster.view.placement().state(), now_ms).paused;
        let done = adopt_as(&admin.running, &caller, &names).await;
        adopted = done.map(|()| Some(names));
    }
    if disabled {
        let names = Effect::of_disabling(user, cluster.view.placement().state(), now_ms).paused;
        adopt_own_provider(&admin.running, &caller, user, &names).await;
    }
    let left = leaves_behind(&caller, cluster.view.placement().state(), user, now_ms);
    // A failed adoption must not leave the person enabled.
    let wanted = Change::to_disabled(disabled);
    change(&*cluster.cluster_port, user, wanted, caller.by()).await?;
    let adopted = adopted.map_err(|fault| {
        let detail = format!(
            "the person is disabled, but what they have created was not adopted, and is paused: {}",
            fault.detail
        );
        Fault::new(fault.code, detail)
    })?;
    Ok(Json(DisabledPerson {
        id: user.to_string(),
        disabled,
        leaves_behind: left.filter(|_| disabled),
        adopted,
    }))
}

pub(in crate::admin) async fn set_kind(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(PersonKindChange { kind, seconds }): Json<PersonKindChange>,
) -> Answer<PersonKind> {
    let (user, lookup) = (target(&admin, &caller, &id).await?, Lookup::new(&admin));
    let now_ms = lookup.cluster.wall_ms();
    let until_ms = seconds.map(|seconds| now_ms.saturating_add(seconds.saturating_mul(1_000)));
    let answer = PersonKind {
        id: user.to_string(),
        kind: kind.clone(),
        until_ms,
    };
    let cluster_port = &*lookup.cluster.cluster_port;
    let op = kinds::change(cluster_port, user, Some(kind), Some(until_ms.unwrap_or(0)))?;
    lookup.change(user.self_group(), op).await?;
    Ok(Json(answer))
}

pub(in crate::admin) async fn password_link(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
) -> Answer<PasswordLink> {
    let user = target(&admin, &caller, &id).await?;
    let by = caller.as_creator(&admin.running);
    let link = admin.running.sign_in.password_link(user, by).await?;
    Ok(Json(PasswordLink {
        link: link.url,
        expires_ms: link.expires_ms,
    }))
}

pub(in crate::admin) async fn set_email(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(EmailChange { email }): Json<EmailChange>,
) -> Answer<ChangedPerson> {
    let user = target(&admin, &caller, &id).await?;
    admin.running.sign_in.set_email(user, &email).await?;
    Ok(Json(ChangedPerson {
        id: user.to_string(),
    }))
}
