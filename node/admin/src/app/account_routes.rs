//! The routes with which people create accounts, sign in and end their sessions.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::extract::{ConnectInfo, DefaultBodyLimit, Request, State};
use axum::http::{HeaderMap, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use folkmoot_actions::access::By;
use folkmoot_actions::erasure;
use folkmoot_audit::Entry;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::roles::{Role, has_owner};
use folkmoot_sign_in::{NewAccount, Refusal, SignIn};
use folkmoot_wire::proto::AccountSession;
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use serde::Deserialize;
use serde_json::{Value, json};

use super::accounts::{
    Answer, Body, Leaving, Refused, answer, begin, check_origin, client_address, signed_in,
    signed_in_user,
};
use crate::access::{change, set_role};
use crate::routing::{get, post};

/// Maximum size of a request, in bytes. It fits two passwords in which JSON escapes every
/// character.
const REQUEST_MAX: usize = 16 * 1024;

type Node = State<Arc<Running>>;
type Peer = ConnectInfo<SocketAddr>;

pub(super) fn routes(running: &Arc<Running>) -> Router {
    Router::new()
        .route("/v1/sign-in", post(sign_in))
        .route("/v1/sign-in/token", post(token))
        .route("/v1/sign-out", post(sign_out))
        .route("/v1/sign-in/sessions", get(sessions))
        .route("/v1/sign-in/sessions/end", post(end_sessions))
        .route("/v1/sign-in/password", post(change_password))
        .route("/v1/sign-in/delete-account", post(delete_account))
        .route("/v1/sign-in/owner/check", post(check_owner_link))
        .route("/v1/sign-in/owner", post(use_owner_link))
        .route("/v1/sign-in/invitation/check", post(check_invitation))
        .route("/v1/sign-in/invitation", post(use_invitation))
        .route("/v1/sign-in/password-link/check", post(check_password_link))
        .route("/v1/sign-in/password-link", post(use_password_link))
        .route_layer(from_fn_with_state(Arc::clone(running), guard))
        .route_layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state(Arc::clone(running))
}

async fn guard(State(running): Node, request: Request, next: Next) -> Answer {
    check_origin(&running, request.headers())?;
    Ok(next.run(request).await)
}

/// Writes an entry to the audit log, and only warns if that fails: the action has already happened,
/// and the person must not be locked out.
async fn record(running: &Running, entry: Entry) {
    if let Err(fault) = running.audit.record(entry).await {
        tracing::warn!(%fault, "the audit log lacks a change of an account");
    }
}

#[derive(Deserialize)]
struct Empty {}

#[derive(Deserialize)]
struct ByPassword {
    name: String,
    password: String,
}

async fn sign_in(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<ByPassword>,
) -> Answer {
    let client = client_address(&running, peer, &headers);
    let proven = (running.sign_in).prove_by_password(&form.name, &form.password, client);
    let (user, proof) = proven.await?;
    begin(&running, &headers, user, proof, Value::Null).await
}

async fn token(State(running): Node, headers: HeaderMap, _: Body<Empty>) -> Answer {
    let session = signed_in_user(&running, &headers).await?;
    signed_in(&running, &session, Value::Null).await
}

/// Signs out. Removes the cookie even if the session cannot be ended now, because others may use
/// the browser next.
async fn sign_out(State(running): Node, headers: HeaderMap, _: Body<Empty>) -> Response {
    // End the session in its own task: during an outage, the page may close before the node has
    // queued the sign-out.
    let ended = tokio::spawn(Leaving::of(&running, &headers).end(None));
    let ended = ended.await.unwrap_or_else(|_| Err(Code::Internal.into()));
    let ended = ended.map_err(Refused::from);
    let cookie = [(header::SET_COOKIE, running.sign_in.set_cookie(None))];
    (cookie, ended.map(|()| answer(json!({})))).into_response()
}

async fn sessions(State(running): Node, headers: HeaderMap) -> Answer {
    let own = signed_in_user(&running, &headers).await?;
    let mut all = running.sign_in.sessions(own.user).await?;
    all.sort_by_key(|session| session.id != own.session.id);
    let describe = |session: &AccountSession| {
        json!({
            "id": format!("{:016x}", session.id),
            "device": session.device,
            "createdAt": session.created_ms,
            "usedAt": session.used_ms,
            "current": session.id == own.session.id,
            "provider": (!session.provider.is_empty()).then_some(&session.provider),
        })
    };
    let all: Vec<Value> = all.iter().map(describe).collect();
    Ok(answer(json!({ "sessions": all })))
}

#[derive(Deserialize)]
struct EndSessions {
    id: Option<String>,
    #[serde(default)]
    others: bool,
}

async fn end_sessions(
    State(running): Node,
    headers: HeaderMap,
    Body(end): Body<EndSessions>,
) -> Answer {
    let own = signed_in_user(&running, &headers).await?;
    let ids = match (end.id.map(|id| u64::from_str_radix(&id, 16)), end.others) {
        (Some(Ok(id)), false) => vec![id],
        (None, true) => {
            let all = running.sign_in.sessions(own.user).await?;
            let ids = all.iter().map(|session| session.id);
            ids.filter(|id| *id != own.session.id).collect()
        }
        _ => {
            let detail = "give either the `id` of a session, or `others`";
            return Err(Fault::new(Code::Invalid, detail).into());
        }
    };
    running.sign_in.end_sessions(own.user, ids).await?;
    Ok(answer(json!({})))
}

#[derive(Deserialize)]
struct NewPassword {
    old: String,
    password: String,
}

async fn change_password(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<NewPassword>,
) -> Answer {
    let own = signed_in_user(&running, &headers).await?;
    let client = client_address(&running, peer, &headers);
    let changed = (running.sign_in).change_password(&own, &form.old, &form.password, client);
    changed.await?;
    Ok(answer(json!({})))
}

#[derive(Deserialize)]
struct Deletion {
    password: Option<String>,
}

async fn delete_account(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<Deletion>,
) -> Answer {
    let own = signed_in_user(&running, &headers).await?;
    let client = client_address(&running, peer, &headers);
    let password = form.password.unwrap_or_default();
    running
        .sign_in
        .check_may_delete(&own, &password, client)
        .await?;
    let cookie = [(header::SET_COOKIE, running.sign_in.set_cookie(None))];
    // Erase in its own task, because the page may close as soon as the person is disabled.
    let erased = tokio::spawn(async move {
        let port = &*running.node.cluster.cluster_port;
        erasure::erase(port, own.user, By::Admin(None), false).await?;
        // The entry omits the IP address, which the audit log would keep for ever.
        let entry = Entry::by_person(own.user, "account.delete");
        record(&running, entry.target(own.user.to_string())).await;
        Ok::<(), Fault>(())
    });
    erased.await.map_err(|_| Code::Internal)??;
    Ok((cookie, answer(json!({}))).into_response())
}

#[derive(Deserialize)]
struct OnlyLink {
    link: String,
}

/// The form with which somebody creates an account from an owner link or an invitation.
#[derive(Deserialize)]
struct AccountForm {
    link: String,
    name: String,
    password: String,
    email: Option<String>,
    team: Option<String>,
}

impl AccountForm {
    fn account(&self, running: &Running) -> Result<NewAccount, Refusal> {
        running.node.moderation.check_name(&self.name)?;
        let email = self.email.as_deref().unwrap_or_default();
        NewAccount::new(&self.name, &self.password, email)
    }
}

async fn check_owner_link(State(running): Node, Body(form): Body<OnlyLink>) -> Answer {
    running.sign_in.check_owner_link(&form.link).await?;
    let placement = running.placement();
    Ok(answer(json!({ "first": !has_owner(placement.state()) })))
}

async fn use_owner_link(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<AccountForm>,
) -> Answer {
    // Run in its own task, so that a browser that disconnects cannot leave the link used up without
    // creating an owner.
    let claim = tokio::spawn(claim_ownership(running, peer, headers, form));
    claim.await.unwrap_or_else(|_| Err(Code::Internal.into()))
}

async fn claim_ownership(
    running: Arc<Running>,
    peer: SocketAddr,
    headers: HeaderMap,
    form: AccountForm,
) -> Answer {
    let sign_in = &running.sign_in;
    let (account, client) = (
        form.account(&running)?,
        client_address(&running, peer, &headers),
    );
    let team = SignIn::team_name(form.team.as_deref().unwrap_or_default())?;
    sign_in.check_owner_link(&form.link).await?;
    let (user, proof) = sign_in.use_owner_link(&form.link, &account, client).await?;
    let entry = Entry::by_person(user, "owner.claim").target(user.to_string());
    running.audit.record(entry.from(client)).await?;
    set_role(&running, user, Some(Role::Owner), None).await?;
    let mut extra = json!({ "group": null, "invitation": null });
    if let Some(team) = team {
        match sign_in.create_team(user, &account, team.clone()).await {
            Ok((group, link)) => {
                extra = json!({ "group": group.to_string(), "invitation": link });
                if let Err(fault) = found_team(&running, team, (user, group)).await {
                    tracing::warn!(%fault, "the team is not on: run `folkmoot team set`");
                }
            }
            Err(fault) => tracing::warn!(%fault, "the new owner begins without a group"),
        }
    }
    begin(&running, &headers, user, proof, extra).await
}

/// Turns the team on, with `first` as its first group, unless the cluster is already in use.
async fn found_team(
    running: &Running,
    name: String,
    (owner, first): (UserId, GroupId),
) -> Result<(), Fault> {
    match running.sign_in.first_team(name, owner, first).await? {
        Some(team) => change(running, Op::SetTeam(team)).await,
        None => Ok(()),
    }
}

async fn check_invitation(State(running): Node, Body(form): Body<OnlyLink>) -> Answer {
    let invitation = running.sign_in.check_invitation(&form.link).await?;
    Ok(answer(json!({
        "group": invitation.group.to_string(),
        "name": invitation.name,
        "members": invitation.members,
        "approval": invitation.approval,
        "kind": (!invitation.kind.is_empty()).then_some(&invitation.kind),
        "untilAt": (invitation.until_ms > 0).then_some(invitation.until_ms),
    })))
}

async fn use_invitation(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<AccountForm>,
) -> Answer {
    let (account, client) = (
        form.account(&running)?,
        client_address(&running, peer, &headers),
    );
    let report = |user| running.node.moderation.report_name(user, &form.name);
    let entered = running
        .sign_in
        .use_invitation(&form.link, &account, client, report);
    let entered = entered.await?;
    let group = entered.group.to_string();
    let entry = Entry::by_person(entered.user, "account.create").target(group.as_str());
    record(&running, entry.from(client)).await;
    let extra = json!({ "group": group, "asked": entered.asked });
    begin(&running, &headers, entered.user, entered.proof, extra).await
}

async fn check_password_link(State(running): Node, Body(form): Body<OnlyLink>) -> Answer {
    let name = running.sign_in.check_password_link(&form.link).await?;
    Ok(answer(json!({ "name": name })))
}

#[derive(Deserialize)]
struct ByPasswordLink {
    link: String,
    password: String,
}

async fn use_password_link(
    State(running): Node,
    ConnectInfo(peer): Peer,
    headers: HeaderMap,
    Body(form): Body<ByPasswordLink>,
) -> Answer {
    let used = (running.sign_in).use_password_link(&form.link, &form.password);
    let (user, proof) = used.await?;
    let entry = Entry::by_person(user, "password_link.use").target(user.to_string());
    let client = client_address(&running, peer, &headers);
    record(&running, entry.from(client)).await;
    begin(&running, &headers, user, proof, Value::Null).await
}
