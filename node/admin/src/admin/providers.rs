//! Sets, lists and removes the OpenID Connect providers at which people sign in, and lets their
//! people into the console.

mod change;

use axum::extract::Path;
use axum::{Extension, Json};
use folkmoot_actions::provider_people;
use folkmoot_audit::{Entry, Notes, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::providers::{
    AttachedProvider, ClientAuth, DetachedProvider, FormerProvider, PasswordRule, PasswordUsers,
    ProviderAttachment, ProviderChange, ProviderDetachment, ProviderList, ProviderRemoval,
    ProviderSettings, RemovedProvider,
};
use folkmoot_ports::ClockPort;
use folkmoot_replication::meta::role_record;
use folkmoot_sign_in::oidc::{self, Addresses};
use folkmoot_sign_in::{Arrival, PublicUrl};
use folkmoot_wire::proto::{Provider, meta_command::Op};
use folkmoot_wire::{Code, Fault, UserId, providers, version};
use serde_json::json;

use super::contract::OptionalJson;
use super::roles::find_only_person;
use super::state::{Admin, AdminState, Answer};
use super::ticket::Ticket;
use crate::access::{self, Caller, role_of};
use change::apply;

const EVERYBODY: &str = "everybody";

pub(super) async fn list(admin: AdminState) -> Json<ProviderList> {
    let placement = admin.running.placement();
    let state = placement.state();
    let all = state.providers.iter().map(|held| describe(&admin, held));
    let former = state.former_providers.iter().rev();
    let former = former.map(|old| FormerProvider {
        name: old.name.clone(),
        issuer: old.issuer.clone(),
        client_id: old.client_id.clone(),
        realm: providers::realm(old).to_owned(),
    });
    Json(ProviderList {
        providers: all.collect(),
        former: former.collect(),
        passwords: passwords(&admin),
    })
}

/// The value of the setting `passwords`.
fn passwords(admin: &Admin) -> PasswordUsers {
    match providers::passwords_are_open(admin.running.placement().state()) {
        true => PasswordUsers::Everybody,
        false => PasswordUsers::Owners,
    }
}

fn describe(admin: &Admin, provider: &Provider) -> ProviderSettings {
    let url = admin.running.sign_in.url();
    let addresses = Addresses::new(url.map_or("", PublicUrl::origin), &provider.name);
    let held = provider.clone();
    let roles = held.roles.into_iter().map(|role| (role.group, role.role));
    ProviderSettings {
        name: held.name,
        label: held.label,
        issuer: held.issuer,
        client_id: held.client_id,
        has_secret: !held.client_secret.is_empty(),
        client_auth: match held.secret_in_form {
            true => ClientAuth::Post,
            false => ClientAuth::Auto,
        },
        realm: providers::realm(provider).to_owned(),
        subject_claim: providers::subject_claim(provider).to_owned(),
        recheck_seconds: held.recheck_seconds,
        recheck_by_default: held.recheck_by_default,
        sign_out_url: held.sign_out_url,
        scopes: held.scopes,
        name_claim: held.name_claim,
        picture_claim: held.picture_claim,
        roles_claim: held.roles_claim,
        roles: roles.collect(),
        allow: held.allow,
        redirect_uri: addresses.redirect_uri,
        post_logout_redirect_uri: addresses.post_logout_redirect_uri,
        backchannel_logout_uri: addresses.backchannel_logout_uri,
    }
}

/// The stored settings of the provider with this name.
fn held(admin: &Admin, name: &str) -> Option<Provider> {
    providers::named(admin.running.placement().state(), name).cloned()
}

pub(super) async fn set(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(change): Json<ProviderChange>,
) -> Answer<ProviderSettings> {
    if admin.running.sign_in.url().is_none() {
        let detail =
            "a provider needs an address to which people return: start the nodes with `url`";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let old = held(&admin, &change.name);
    notes.target(change.name.clone());
    if let Some(old) = &old {
        notes.old(json!(describe(&admin, old)));
    }
    let old_issuer = old.as_ref().map(|old| old.issuer.clone());
    let (cluster, mut unique) = (&admin.running.node.cluster, [0; 6]);
    cluster.cluster_port.random(&mut unique);
    let accept_loss = change.accept_loss;
    let mut provider = apply(
        change,
        cluster.view.placement().state(),
        &hex::encode(unique),
    )?;
    // An older node would treat `oidc::EVERYBODY` as the name of a group, and sign everybody out.
    if provider.allow.iter().any(|group| group == oidc::EVERYBODY) {
        cluster.check_versions(version::APPLY_18).await?;
    }
    // Contact the issuer only if it has changed: an owner must be able to take roles away while the
    // provider is down.
    if old_issuer.as_ref() != Some(&provider.issuer) {
        let checked = admin.running.oidc.check(&provider.issuer).await;
        checked.map_err(|error| Fault::new(Code::Invalid, format!("issuer: {error}")))?;
    }
    let described = describe(&admin, &provider);
    provider.set_by = (caller.person().map(|user| user.to_bytes())).unwrap_or_default();
    propose(&admin, Op::SetProvider(provider), accept_loss).await?;
    Ok(Json(described))
}

pub(super) async fn remove(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(name): Path<String>,
    OptionalJson(ProviderRemoval { accept_loss }): OptionalJson<ProviderRemoval>,
) -> Answer<RemovedProvider> {
    if let Some(old) = held(&admin, &name) {
        notes.old(json!(describe(&admin, &old)));
    }
    let accept_loss = accept_loss.unwrap_or_default();
    propose(&admin, Op::RemoveProvider(name.clone()), accept_loss).await?;
    Ok(Json(RemovedProvider {
        name,
        removed: true,
    }))
}

/// Commits a change of the providers. Unless `accept_loss` is set, refuses a change that would
/// pause credentials.
async fn propose(admin: &Admin, op: Op, accept_loss: bool) -> Result<(), Fault> {
    let cluster = &admin.running.node.cluster;
    if !accept_loss {
        let placement = cluster.view.placement();
        super::credentials::check_nothing_pauses(&op, placement.state(), cluster.wall_ms())?;
    }
    access::change(&admin.running, op).await
}

/// The provider and the person that a request names.
async fn named(admin: &Admin, name: &str, person: &str) -> Result<(Provider, UserId), Fault> {
    let detail = format!("there is no provider with the name {name}");
    let provider = held(admin, name).ok_or_else(|| Fault::new(Code::TargetNotFound, detail))?;
    Ok((provider, find_only_person(&admin.running, person).await?))
}

pub(super) async fn attach(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(name): Path<String>,
    Json(ProviderAttachment { user, sub, take }): Json<ProviderAttachment>,
) -> Answer<AttachedProvider> {
    let running = &admin.running;
    let (provider, user) = named(&admin, &name, &user).await?;
    notes.target(user.to_string());
    if running.sign_in.credentials(user).await?.is_none() {
        let detail = "this user has no account: an application signs them in";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let (port, realm) = (
        &*running.node.cluster.cluster_port,
        providers::realm(&provider),
    );
    let holder = match provider_people::find(port, realm, &sub).await {
        // Ignore this error, because attaching the identity to one of its former accounts again is
        // how an owner resolves it.
        Err(fault) if fault.code == Code::TooLarge => None,
        found => found?,
    };
    let former = holder.filter(|holder| take && *holder != user);
    let shown = former.map(|former| former.to_string());
    notes.old(json!({ "provider": name, "taken_from": shown }));
    if holder != Some(user) {
        running.sign_in.check_may_release(user, &provider).await?;
    }
    if let Some(former) = former {
        take_away(running, former, &provider).await?;
    }
    running.sign_in.attach(user, &provider, &sub).await?;
    if holder != Some(user) {
        // The stored provider groups belonged to a different identity.
        forget_groups(running, user, &provider).await?;
    }
    Ok(Json(AttachedProvider {
        id: user.to_string(),
        sub,
        taken_from: shown,
    }))
}

pub(super) async fn detach(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(name): Path<String>,
    Json(ProviderDetachment { user }): Json<ProviderDetachment>,
) -> Answer<DetachedProvider> {
    let (provider, user) = named(&admin, &name, &user).await?;
    notes.target(user.to_string());
    notes.old(json!({ "provider": name }));
    take_away(&admin.running, user, &provider).await?;
    Ok(Json(DetachedProvider {
        id: user.to_string(),
        detached: true,
    }))
}

/// Detaches a person's identity at a provider from their account. The role that came with it is
/// removed first, so that a retry after a failure completes the change.
async fn take_away(running: &Running, user: UserId, provider: &Provider) -> Result<(), Fault> {
    running.sign_in.check_may_release(user, provider).await?;
    forget_groups(running, user, provider).await?;
    running.sign_in.detach(user, provider).await
}

/// Clears the person's stored groups at all providers that share this provider's realm (its set of
/// accounts). This ends a role that came from such a group.
async fn forget_groups(running: &Running, user: UserId, provider: &Provider) -> Result<(), Fault> {
    let placement = running.placement();
    for other in &placement.state().providers {
        if providers::realm(other) == providers::realm(provider) {
            let stored = running
                .providers
                .store_groups(user, &other.name, Vec::new());
            stored.await?;
        }
    }
    Ok(())
}

pub(super) async fn set_passwords(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Json(PasswordRule { people }): Json<PasswordRule>,
) -> Answer<PasswordRule> {
    let (cluster, old) = (&admin.running.node.cluster, passwords(&admin));
    notes.old(json!({ "for": old }));
    let set = |key: &str, value| access::change(&admin.running, Op::set_setting(key, value));
    let invalid = |detail| Err(Fault::new(Code::Invalid, detail).into());
    match people.as_str() {
        providers::OWNERS if cluster.view.placement().state().providers.is_empty() => {
            return invalid("nobody but owners could sign in: add a provider first");
        }
        providers::OWNERS => {
            let closed_ms = providers::passwords_closed_ms(cluster.view.placement().state());
            if closed_ms.is_none() {
                set(providers::PASSWORDS_CLOSED, cluster.wall_ms().to_string()).await?;
            }
        }
        EVERYBODY if old == PasswordUsers::Everybody => {}
        EVERYBODY => set(providers::PASSWORDS_SINCE, cluster.wall_ms().to_string()).await?,
        _ => return invalid("for: must be `owners` or `everybody`"),
    }
    set(providers::PASSWORDS, people.clone()).await?;
    Ok(Json(PasswordRule { people }))
}

/// Whether the person has their role from a group at a provider.
pub(super) fn is_source_of_role(running: &Running, user: UserId) -> bool {
    let placement = running.placement();
    let record = role_record(placement.state(), &user.to_bytes());
    record.and_then(providers::source_of_role).is_some()
}

/// Returns the console ticket for a person whom a provider has just authenticated. The ticket
/// depends on a session of the account, which the provider can end.
pub(super) async fn ticket(running: &Running, arrival: &Arrival) -> Result<Ticket, Fault> {
    let vouched = running.sign_in.arrive(&running.oidc, arrival, true).await;
    let vouched = running.providers.revoke_if_refused(vouched).await?;
    let (user, provider) = (vouched.user, &vouched.provider);
    if vouched.is_new {
        let mut entry = Entry::by_person(user, "account.create").target(provider.name.as_str());
        entry.way = Way::Console;
        running.providers.record(entry).await;
    }
    let groups = vouched.person.groups_with_roles(provider);
    (running.providers.store_groups(user, &provider.name, groups)).await?;
    if let Some(groups) = vouched.person.groups.known() {
        running.providers.leave_team_groups(user, groups).await;
    }
    if role_of(running.placement().state(), user).is_none() {
        let unknown = vouched.person.unknown_groups(provider);
        let why = unknown.filter(|_| !provider.roles.is_empty());
        let why = why.unwrap_or_else(|| "ask an owner for one".to_owned());
        return Err(Fault::new(
            Code::Forbidden,
            format!("you have no role: {why}"),
        ));
    }
    Ticket::begin(running, user, vouched.proof()).await
}
