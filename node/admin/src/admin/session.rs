//! The sign-in to the console. Even a person who is signed in to the app must authenticate again,
//! so that a vulnerability in the app does not give access to the console.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::Query;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, header};
use axum::{Extension, Json};
use folkmoot_audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::Kind;
use folkmoot_ops::api::session::{
    ConsoleLink, Session, SignInMethods, SignInProof, SignOutQuery, SignedOut,
};
use folkmoot_sign_in::{Arrival, Proof, Refusal as SignInRefusal};
use folkmoot_wire::{Code, Fault, UserId};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::callers::{self, Address};
use super::console_host::ConsoleHost;
use super::roles::name_of;
use super::state::{Admin, AdminState, Answer, Refusal};
use super::ticket::{Ticket, set_cookie};
use super::{console_passkeys, providers};
use crate::access::{Caller, Right};
use crate::app::accounts;

/// How long to wait until a new node can sign a ticket, and the interval between attempts.
const NEW_NODE: (Duration, Duration) = (Duration::from_secs(20), Duration::from_millis(100));

/// The header that sets or removes the cookie.
type Cookie = [(HeaderName, String); 1];

fn check_console(admin: &Admin, parts: &Parts) -> Result<(), Fault> {
    match admin.console.is_at(parts) {
        true => Ok(()),
        false => Err(Fault::new(Code::NotFound, admin.console.absence())),
    }
}

pub(super) async fn methods(admin: AdminState, parts: Parts) -> Answer<SignInMethods> {
    check_console(&admin, &parts)?;
    let signed = accounts::signed_in_user(&admin.running, &parts.headers).await;
    Ok(Json(SignInMethods {
        needs_passkey: console_passkeys::is_required(&admin.running),
        development: admin.running.identity.kind == Kind::Development,
        user: signed.ok().map(|signed| signed.user.to_string()),
    }))
}

pub(super) async fn sign_in(
    admin: AdminState,
    Extension(Address(address)): Extension<Address>,
    parts: Parts,
    Json(proof): Json<SignInProof>,
) -> Result<(Cookie, Json<Session>), Refusal> {
    check_console(&admin, &parts)?;
    let running = &admin.running;
    let name = proof.name.clone();
    let ticket = match prove(running, &parts.headers, address, proof).await {
        Ok(ticket) => ticket,
        Err(fault) => return Err(refused(running, address, &name, fault)),
    };
    let caller = match callers::of_ticket(running, &ticket).await {
        Ok(caller) => Caller { address, ..caller },
        Err(fault) => {
            let user = ticket.user.unwrap_or_default();
            return Err(refused(running, address, &user, fault));
        }
    };
    let cookie = set_cookie(running, &parts.headers, &ticket.seal(running)?);
    let mut entry = caller.entry("console.sign_in");
    entry.new = json!({ "role": caller.role });
    running.audit.record(entry).await?;
    let session = Json(view(running, &caller).await);
    Ok(([(header::SET_COOKIE, cookie)], session))
}

/// Turns a failed sign-in into its response. Also writes it into the audit log, unless an outage
/// caused it or such entries are too frequent. `name` is the id or the sign-in name that was tried.
fn refused(running: &Arc<Running>, address: Option<IpAddr>, name: &str, fault: Fault) -> Refusal {
    let takes_entry = running.sign_in.tally.takes_entry(fault.code, address);
    let refusal = Refusal::from(fault);
    if takes_entry {
        let entry = Entry::new(Way::Console, "console.sign_in_failed").from(address);
        let mut entry = entry.answered(refusal.status(), refusal.message());
        let (running, name) = (Arc::clone(running), name.to_owned());
        // Look the name up in the background, so that the response time does not reveal whether it
        // exists.
        tokio::spawn(async move {
            let user = match name.parse::<UserId>() {
                Ok(user) => Some(user),
                Err(_) => running.sign_in.find(&name).await.ok().flatten(),
            };
            entry.target = user.map(|user| user.to_string()).unwrap_or_default();
            if let Err(fault) = running.audit.record(entry).await {
                tracing::warn!(%fault, "the audit log lacks a failed sign-in");
            }
        });
    }
    refusal
}

/// Verifies the passkey, password, provider's response or development link in `proof`, and returns
/// the ticket for the console's cookie.
async fn prove(
    running: &Running,
    headers: &HeaderMap,
    address: Option<IpAddr>,
    proof: SignInProof,
) -> Result<Ticket, Fault> {
    if let Some(credential) = &proof.passkey {
        return console_passkeys::ticket(running, credential, proof.link.as_deref(), address).await;
    }
    if console_passkeys::is_required(running) && proof.key.is_none() {
        return Err(Fault::new(
            Code::Forbidden,
            "this console opens only with a passkey",
        ));
    }
    if let Some(password) = &proof.password {
        let checked = check_password(running, headers, address, &proof.name, password).await;
        return match checked {
            Ok((user, proof)) => Ticket::begin(running, user, proof).await,
            Err(
                SignInRefusal::WrongPassword
                | SignInRefusal::SignedOut
                | SignInRefusal::PasswordChanged,
            ) => Err(Fault::new(
                Code::TokenSignature,
                "the name or the password is wrong",
            )),
            Err(refusal) => Err(refusal.into()),
        };
    }
    if let Some(arrival) = proof.provider {
        let arrival = Arrival {
            pending: arrival.pending,
            answer: arrival.answer,
            link: arrival.link,
        };
        return providers::ticket(running, &arrival).await;
    }
    if let Some(sealed) = &proof.key {
        let ticket = Ticket::unseal(running, sealed).filter(|ticket| ticket.user.is_none());
        let detail = "this link is wrong: `folkmoot console` prints a new one";
        return ticket.ok_or_else(|| Fault::new(Code::TokenSignature, detail));
    }
    let detail = "send `password`, `passkey` or `provider`";
    Err(Fault::new(Code::Invalid, detail))
}

/// Verifies the password of the account `name`. With an empty `name`, uses the account that is
/// signed in to the app.
async fn check_password(
    running: &Running,
    headers: &HeaderMap,
    address: Option<IpAddr>,
    name: &str,
    password: &str,
) -> Result<(UserId, Proof), SignInRefusal> {
    let sign_in = &running.sign_in;
    if !name.is_empty() {
        return sign_in.prove_by_password(name, password, address).await;
    }
    let user = accounts::signed_in_user(running, headers).await?.user;
    let proof = sign_in.prove_by_password_of(user, password, address);
    Ok((user, proof.await?))
}

pub(super) async fn sign_out(
    admin: AdminState,
    Query(SignOutQuery { unless }): Query<SignOutQuery>,
    headers: HeaderMap,
) -> (Option<Cookie>, Result<Json<SignedOut>, Refusal>) {
    let ticket = Ticket::of_request(&admin.running, &headers);
    let user = ticket.as_ref().and_then(|ticket| ticket.user.as_ref());
    if unless.is_some_and(|stays| user.is_none_or(|user| *user == stays)) {
        return (None, Ok(Json(SignedOut {})));
    }
    let ended = match ticket {
        Some(ticket) => {
            // End the session in its own task: during an outage, the page may close before the node
            // has queued the sign-out.
            let running = Arc::clone(&admin.running);
            let ended = tokio::spawn(async move { ticket.end(&running).await });
            let ended = ended.await.unwrap_or_else(|_| Err(Code::Internal.into()));
            ended.map_err(Refusal::from)
        }
        None => Ok(()),
    };
    let cookie = set_cookie(&admin.running, &headers, "");
    (
        Some([(header::SET_COOKIE, cookie)]),
        ended.map(|()| Json(SignedOut {})),
    )
}

pub(super) async fn show(admin: AdminState, caller: Caller) -> Json<Session> {
    Json(view(&admin.running, &caller).await)
}

async fn view(running: &Running, caller: &Caller) -> Session {
    let name = match caller.user {
        Some(user) => name_of(running, user).await,
        None => None,
    };
    let rights = Right::OF_ROLES.into_iter();
    Session {
        user: caller.user.map(|user| user.to_string()),
        name,
        key: caller.key.clone(),
        way: caller.way,
        role: caller.role,
        rights: rights.filter(|right| caller.may(*right)).collect(),
        checked: caller.is_checked,
        expires_ms: caller.expires_ms,
        node: running.identity.node,
        region: running.identity.region.clone(),
    }
}

pub(super) async fn link(admin: AdminState) -> Answer<ConsoleLink> {
    let link = development_link(&admin).await?;
    Ok(Json(ConsoleLink { link }))
}

/// The link that opens the console of a development cluster as the owner.
///
/// # Errors
/// In other clusters, and when the console is off.
pub async fn development_link(admin: &Admin) -> Result<String, Fault> {
    let running = &admin.running;
    if admin.console != ConsoleHost::Any {
        return Err(Fault::new(Code::Invalid, admin.console.absence()));
    }
    if running.identity.kind != Kind::Development {
        let detail = match running.sign_in.url() {
            Some(_) => {
                "open /console/ at the address of the app, and sign in. `folkmoot owner` prints a link for the first owner"
            }
            None => {
                "the console needs an account, and this node has no accounts: set `url` in its configuration, restart it, and run `folkmoot owner`"
            }
        };
        return Err(Fault::new(Code::Invalid, detail));
    }
    let ticket = Ticket {
        issued_ms: running.node.cluster.wall_ms(),
        ..Ticket::default()
    };
    let origin = match running.at.local_http {
        Some(at) => format!("http://{at}"),
        None => format!("https://{}", running.at.listen),
    };
    // A new node can sign only once it has announced its key.
    let end = Instant::now() + NEW_NODE.0;
    loop {
        match ticket.seal(running) {
            Err(_) if Instant::now() < end => sleep(NEW_NODE.1).await,
            sealed => return Ok(format!("{origin}/console/#key={}", sealed?)),
        }
    }
}
