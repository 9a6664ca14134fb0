//! Helpers for all sign-in routes: identifying the person and their IP address, and formatting
//! responses.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use axum::Json;
use axum::extract::{FromRequest, Request};
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::roles::{Role, role_of};
use folkmoot_outgoing::Networks;
use folkmoot_ports::{ClockPort, PlacementPort};
use folkmoot_sign_in::{Proof, Refusal, SignIn, SignedInUser, device_name};
use folkmoot_wire::error::Reason;
use folkmoot_wire::{Code, Fault, UserId, limits};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
/// The header that forbids caching, for responses with tokens or personal data.
pub(super) const NO_STORE: (HeaderName, &str) = (header::CACHE_CONTROL, "no-store");

/// The result of a handler of the sign-in routes.
pub(super) type Answer = Result<Response, Refused>;

/// Responds with JSON that nobody may cache.
pub(super) fn answer(body: Value) -> Response {
    ([NO_STORE], Json(body)).into_response()
}

/// A sign-in [`Refusal`] as an HTTP response.
#[derive(Debug)]
pub struct Refused(pub Refusal);

impl<T: Into<Refusal>> From<T> for Refused {
    fn from(refusal: T) -> Self {
        Self(refusal.into())
    }
}

impl IntoResponse for Refused {
    fn into_response(self) -> Response {
        let code = self.0.code();
        let status = match code {
            Code::TokenMissing | Code::TokenSignature | Code::TokenExpired => {
                StatusCode::UNAUTHORIZED
            }
            Code::Forbidden | Code::UserDisabled | Code::Banned => StatusCode::FORBIDDEN,
            Code::NotFound => StatusCode::NOT_FOUND,
            Code::AlreadyExists => StatusCode::CONFLICT,
            Code::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
            // `UnknownRequest` is temporary here: during an upgrade, a shard may not know the
            // command yet.
            _ if code.temporary() || code == Code::UnknownRequest => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            _ => StatusCode::BAD_REQUEST,
        };
        let (message, retry_after_ms) = match &self.0 {
            Refusal::Fault(fault) => (message_of(fault), fault.retry_after_ms),
            other => (other.to_string(), 0),
        };
        let mut error = json!({
            "code": code as u32,
            "name": self.0.name(),
            "message": message,
            "temporary": code.temporary(),
            "retry_after_ms": retry_after_ms,
        });
        match &self.0 {
            Refusal::Fault(fault) => {
                if let Some(reason) = Reason::find(&fault.detail) {
                    error["reason"] = json!({ "name": reason.name, "value": reason.value });
                }
            }
            Refusal::PasswordChanged => error["password_changed"] = json!(true),
            Refusal::AccountDeleted(user) => error["deleted_user"] = json!(user.to_string()),
            _ => {}
        }
        (status, [NO_STORE], Json(json!({ "error": error }))).into_response()
    }
}

/// Returns the message for a fault in a sign-in. Replaces the default texts of some codes, which
/// speak of groups, tokens and applications.
fn message_of(fault: &Fault) -> String {
    match (fault.code, fault.detail.as_str()) {
        (Code::UserDisabled, _) => "this account is disabled".to_owned(),
        (Code::Unavailable, "") | (Code::Deadline, _) => {
            "a part of the cluster is unreachable: try again later".to_owned()
        }
        (Code::TooManyRequests | Code::TokenSignature, detail) if !detail.is_empty() => {
            detail.to_owned()
        }
        _ => fault.to_string(),
    }
}

/// Extracts the JSON body of a request. Pages of other sites cannot send this content type without
/// a CORS preflight.
pub struct Body<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for Body<T> {
    type Rejection = Refused;

    async fn from_request(request: Request, state: &S) -> Result<Self, Refused> {
        match Json::<T>::from_request(request, state).await {
            Ok(Json(body)) => Ok(Self(body)),
            Err(rejection) => Err(Fault::new(Code::Invalid, rejection.body_text()).into()),
        }
    }
}

/// Refuses requests from pages whose origin is not `url`. The cookie's `SameSite` alone would allow
/// other ports of the host, and other hosts of the domain.
///
/// # Errors
/// `forbidden`; `not_found` if this node has no `url`.
pub fn check_origin(running: &Running, headers: &HeaderMap) -> Result<(), Refused> {
    let Some(url) = running.sign_in.url() else {
        let detail = "this node has no accounts: set `url` in its configuration";
        return Err(Fault::new(Code::NotFound, detail).into());
    };
    let origin = headers.get(header::ORIGIN);
    if origin.is_some_and(|origin| origin != url.origin()) {
        let detail = format!("open the app at {} to sign in", url.origin());
        return Err(Fault::new(Code::Forbidden, detail).into());
    }
    Ok(())
}

/// Returns the person and the session that the request's cookie identifies.
///
/// # Errors
/// When the session has ended, or neither the home of the account nor a replica can confirm it.
pub async fn signed_in_user(
    running: &Running,
    headers: &HeaderMap,
) -> Result<SignedInUser, Refusal> {
    running.sign_in.session_of(&cookies(headers)).await
}

/// Joins all `Cookie` headers, because HTTP/2 sends each cookie in a header of its own.
fn cookies(headers: &HeaderMap) -> String {
    header_texts(headers, &header::COOKIE).join(";")
}

/// A pending sign-out of the session in a browser's cookie.
pub(super) struct Leaving {
    sign_in: Arc<SignIn>,
    cookies: String,
    /// Whether the console has another origin than the app. The app's page then cannot sign the
    /// browser out of the console, so the node must end the console's sessions.
    is_console_apart: bool,
}

impl Leaving {
    pub(super) fn of(running: &Running, headers: &HeaderMap) -> Self {
        let url = running.sign_in.url();
        Self {
            sign_in: Arc::clone(&running.sign_in),
            cookies: cookies(headers),
            is_console_apart: url.is_some_and(|url| url.origin() != running.console_origin),
        }
    }

    /// Ends the session, unless it belongs to the user `stays`.
    pub(super) async fn end(self, stays: Option<UserId>) -> Result<(), Refusal> {
        // If the console is on another host, end the console sessions too: nothing tells which of
        // them is in this browser.
        let (cookies, with_consoles) = (&self.cookies, self.is_console_apart);
        let ended = self.sign_in.sign_out_browser(cookies, stays, with_consoles);
        Ok(ended.await?)
    }
}

fn header_texts<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Vec<&'a str> {
    let values = headers.get_all(name).iter();
    values.filter_map(|value| value.to_str().ok()).collect()
}

/// Returns the client's IP address. Returns `None` if it is unknown because the request comes from
/// this machine, where a proxy may forward the requests of all clients.
#[must_use]
pub fn client_address(running: &Running, peer: SocketAddr, headers: &HeaderMap) -> Option<IpAddr> {
    behind_proxies(&running.proxies, peer.ip(), headers)
}

/// Finds the client's address behind trusted proxies. Each proxy appends its client to
/// `X-Forwarded-For`. The last address that is not a proxy is the client, which may have forged all
/// earlier ones.
pub(crate) fn behind_proxies(
    proxies: &Networks,
    peer: IpAddr,
    headers: &HeaderMap,
) -> Option<IpAddr> {
    let forwarded = header_texts(headers, &FORWARDED_FOR).join(",");
    let mut earlier = forwarded.rsplit(',').map(str::trim);
    let mut client = peer.to_canonical();
    while proxies.lists(client) {
        let text = earlier.next()?;
        let with_port = || text.parse().ok().map(|at: SocketAddr| at.ip());
        client = text
            .parse::<IpAddr>()
            .ok()
            .or_else(with_port)?
            .to_canonical();
    }
    (!client.is_loopback()).then_some(client)
}

/// Begins a session, and responds with its cookie, its first token and the fields of `extra`. If
/// another person is signed in in this browser, they are signed out.
///
/// # Errors
/// When the person is disabled, the proof no longer holds, or the home of the account is unreachable.
pub async fn begin(
    running: &Running,
    headers: &HeaderMap,
    user: UserId,
    proof: Proof,
    extra: Value,
) -> Result<Response, Refused> {
    let device = device_name(&header_texts(headers, &header::USER_AGENT).concat());
    let session = running.sign_in.begin(user, proof, device).await?;
    let answer = signed_in(running, &session, extra).await?;
    let leaving = Leaving::of(running, headers);
    // Sign the previous person out in the background, because their home may be unreachable.
    tokio::spawn(async move {
        if let Err(refusal) = leaving.end(Some(user)).await {
            tracing::warn!(%refusal, "cannot end the session that a sign-in has replaced");
        }
    });
    Ok(answer)
}

/// Responds with a new token, and extends the lifetime of the cookie.
pub(super) async fn signed_in(
    running: &Running,
    session: &SignedInUser,
    extra: Value,
) -> Result<Response, Refused> {
    let (sign_in, cluster_port) = (&running.sign_in, &running.node.cluster.cluster_port);
    let token = sign_in.token(session)?;
    let unsent_key = sign_in.unsent_key(session).await;
    let role = role_of(cluster_port.placement().state(), session.user);
    // Keep telling the person about a recent password link even after their first sign-in, because
    // the link's creator could have been the one who used it.
    let is_recent = session.link_made_ms + limits::ACCOUNT_SESSION_MS > cluster_port.wall_ms();
    let mut answer = json!({
        "user": session.user.to_string(),
        "name": session.name,
        "token": token.text,
        "expiresAt": token.expires_ms,
        "role": role.map(Role::name),
        "mayInviteAccounts": sign_in.may_invite_accounts(session.user),
        "hasPassword": session.has_password,
        "passwordLinkAt": is_recent.then_some(session.link_made_ms),
        "unsentKey": unsent_key.map(hex::encode),
    });
    if let (Value::Object(answer), Value::Object(extra)) = (&mut answer, extra) {
        answer.extend(extra);
    }
    let cookie = [(header::SET_COOKIE, sign_in.set_cookie(Some(session)))];
    Ok((cookie, [NO_STORE], Json(answer)).into_response())
}

#[cfg(test)]
mod tests;
