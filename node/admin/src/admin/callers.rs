//! Finds out who sent a request: by the key of the node's machine, by a key with a role, or by the
//! cookie of the console. The role comes from the meta state at each request.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use axum::http::request::Parts;
use axum::http::{HeaderMap, header};
use folkmoot_actions::access::{End, PROVIDER_PAUSED, SessionClaim, judge_by_role, predates_role};
use folkmoot_audit::Way;
use folkmoot_node_core::boot::Running;
use folkmoot_wire::proto::ApiKey;
use folkmoot_wire::{Code, Fault, UserId};
use tokio::time::timeout;

use super::console_host::authority;
use super::console_passkeys;
use super::state::{Admin, Refusal};
use super::ticket::{Ticket, no_role};
use crate::access::{Caller, Role, is_cut_off, role_of};
use crate::api_keys::{self, bearer};

/// Timeout for reading a person's data from a replica while their home region is unreachable.
const REPLICA_READ_TIMEOUT: Duration = Duration::from_millis(500);

/// The port at which a request arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Port {
    /// The port at the `admin` address, which is meant for commands on the node's machine.
    Admin,
    /// The ports of clients, which everybody reaches.
    Clients,
}

/// The source address of a request that has no identified caller; `None` for loopback.
#[derive(Debug, Clone, Copy)]
pub(super) struct Address(pub(super) Option<IpAddr>);

/// Refuses requests of foreign web pages. The admin port serves no page at all.
pub(super) fn check_page(admin: &Admin, port: Port, parts: &Parts) -> Result<(), Fault> {
    let url = admin.running.sign_in.url().map(|url| url.origin());
    let refusal = match port {
        Port::Admin if is_from_a_page(&parts.headers) => {
            "the admin API does not accept requests from web pages: use an IP address and no Origin header"
        }
        Port::Clients if is_from_another_site(parts, admin.console.other_origin(url)) => {
            "the admin API accepts no requests from pages of other addresses. A proxy must pass on the header Host"
        }
        Port::Admin | Port::Clients => return Ok(()),
    };
    Err(Fault::new(Code::Forbidden, refusal))
}

/// Whether a request comes from a web page: it has an `Origin` header, or its `Host` is a domain
/// name with a dot, which the page's author may have pointed at this machine. The command line
/// sends neither.
fn is_from_a_page(headers: &HeaderMap) -> bool {
    let host = headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok());
    let host = host.unwrap_or_default();
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    let foreign = name.contains('.') && name.parse::<Ipv4Addr>().is_err();
    foreign || headers.contains_key(header::ORIGIN)
}

/// Whether a request comes from a page of another origin. Cookies ignore ports, so a page on
/// another port of the same host counts as foreign too.
fn is_from_another_site(parts: &Parts, own_origin: Option<&str>) -> bool {
    let site = parts.headers.get("sec-fetch-site");
    if site.is_some_and(|site| site != "same-origin" && site != "none") {
        return true;
    }
    let Some(origin) = parts.headers.get(header::ORIGIN) else {
        return false;
    };
    let origin = origin.to_str().unwrap_or_default();
    let host = origin.split_once("://").map(|(_, host)| host);
    let is_own = host.is_some_and(|host| host.eq_ignore_ascii_case(authority(parts)));
    !is_own && own_origin != Some(origin)
}

/// Authenticates a request, and returns its caller. On the admin port, a request without an API key
/// acts as an owner, and needs the machine's key if the port requires one.
pub(super) async fn identify(
    admin: &Admin,
    port: Port,
    parts: &Parts,
    address: Option<IpAddr>,
) -> Result<Caller, Refusal> {
    let running = &admin.running;
    let caller = match (port, bearer(&parts.headers)) {
        (_, Some(secret)) if secret.starts_with(api_keys::PREFIX) => {
            of_key(running, &key(running, secret)?).await?
        }
        (Port::Admin, secret) => {
            if let Some(login) = &admin.login
                && !secret.is_some_and(|secret| login.is(secret))
            {
                return Err(Refusal::without_machine_key(login.file()));
            }
            owner(Way::Machine, 0)
        }
        (Port::Clients, Some(_)) => {
            let detail = format!("keys for this address begin with {}", api_keys::PREFIX);
            return Err(Fault::new(Code::TokenSignature, detail).into());
        }
        (Port::Clients, None) => {
            let ticket = Ticket::of_request(running, &parts.headers);
            let ticket = ticket.filter(|_| admin.console.is_at(parts));
            let detail = "sign in to the console, run `folkmoot login`, or send a key in the header `Authorization: Bearer fmk_…`";
            let ticket = ticket.ok_or_else(|| Fault::new(Code::TokenMissing, detail))?;
            of_ticket(running, &ticket).await?
        }
    };
    Ok(Caller { address, ..caller })
}

/// Returns the API key with this secret, or an error if there is no valid one.
pub(super) fn key(running: &Running, secret: &str) -> Result<ApiKey, Fault> {
    let cluster = &running.node.cluster;
    let placement = cluster.view.placement();
    api_keys::valid(placement.state(), secret, cluster.wall_ms()).cloned()
}

pub(super) async fn of_key(running: &Running, key: &ApiKey) -> Result<Caller, Fault> {
    let role = Role::named(&key.role);
    let caller = match (UserId::from_slice(&key.user), role) {
        (Ok(user), _) => {
            let (id, seen) = (key.session, key.session_seen);
            let session = (id != 0).then_some(SessionClaim { id, seen });
            Caller {
                way: Way::Laptop,
                ..of_person(running, user, (key.created_ms, session)).await?
            }
        }
        (Err(_), Some(role)) => Caller {
            role,
            key_creator: key
                .by
                .as_ref()
                .and_then(|by| UserId::from_slice(&by.user).ok()),
            ..owner(Way::Key, 0)
        },
        (Err(_), None) => {
            let detail = "this key has no role: create one with `folkmoot key create --role`";
            return Err(Fault::new(Code::Forbidden, detail));
        }
    };
    Ok(Caller {
        key: Some(key.name.clone()),
        expires_ms: key.expires_ms,
        ..caller
    })
}

pub(super) async fn of_ticket(running: &Running, ticket: &Ticket) -> Result<Caller, Fault> {
    let expires_ms = ticket.expires_ms();
    if expires_ms <= running.node.cluster.wall_ms() {
        let detail = "the sign-in to the console has ended: sign in again";
        return Err(Fault::new(Code::TokenExpired, detail));
    }
    let Some(user) = &ticket.user else {
        return Ok(owner(Way::Console, expires_ms));
    };
    let user = user.parse().map_err(|_| Code::Internal)?;
    console_passkeys::check(running, user, &ticket.passkey_hash())?;
    let sign_in = (ticket.issued_ms, ticket.claim());
    let caller = of_person(running, user, sign_in).await?;
    if ticket.is_for_outage && caller.is_checked {
        let detail = "your home region is back: sign in again";
        return Err(Fault::new(Code::TokenExpired, detail));
    }
    Ok(Caller {
        expires_ms,
        ..caller
    })
}

/// Returns a caller with the owner's role who is neither a person nor an API key.
pub(super) fn owner(way: Way, expires_ms: u64) -> Caller {
    Caller {
        role: Role::Owner,
        user: None,
        key: None,
        way,
        address: None,
        expires_ms,
        session: None,
        key_creator: None,
        is_checked: true,
    }
}

/// When a person signed in, in milliseconds since 1970, and their session.
type SignedIn = (u64, Option<SessionClaim>);

/// Returns the caller for a signed-in person, with the role that they have now.
async fn of_person(running: &Running, user: UserId, sign_in: SignedIn) -> Result<Caller, Fault> {
    let is_checked = check_sign_in(running, user, sign_in).await?;
    let placement = running.placement();
    let role = role_of(placement.state(), user).ok_or_else(no_role)?;
    Ok(Caller {
        role,
        user: Some(user),
        session: sign_in.1.map(|claim| claim.id),
        is_checked,
        ..owner(Way::Console, 0)
    })
}

/// Fails if a sign-in has ended, and returns true if it is still valid. Returns false if that is
/// unknown because the person's home is unreachable: the marks on their role and a replica of their
/// data can prove that a sign-in has ended, but not that it is valid.
async fn check_sign_in(running: &Running, user: UserId, sign_in: SignedIn) -> Result<bool, Fault> {
    // Also for a pause, this code lets the console offer its other ways to sign in.
    let ended = |end: End| {
        let detail = match end {
            End::Paused => PROVIDER_PAUSED,
            _ => "you were signed out, or disabled: sign in again",
        };
        Fault::new(Code::TokenExpired, detail)
    };
    let placement = running.placement();
    judge_by_role(placement.state(), user, sign_in).map_err(ended)?;
    if !is_cut_off(running, user) {
        match running.sign_in.judge_sign_in(user, sign_in, true).await {
            Ok(verdict) => return verdict.map(|()| true).map_err(ended),
            Err(_) if is_cut_off(running, user) => {}
            Err(fault) => return Err(fault),
        }
    }
    if predates_role(placement.state(), user, sign_in.0) {
        let detail = "your role is newer than this sign-in, and your home region does not answer: sign in again";
        return Err(Fault::new(Code::TokenExpired, detail));
    }
    let by_copy = running.sign_in.judge_sign_in(user, sign_in, false);
    match timeout(REPLICA_READ_TIMEOUT, by_copy).await {
        Ok(Ok(Err(end))) => Err(ended(end)),
        _ => Ok(false),
    }
}

#[cfg(test)]
mod tests;
