//! Tells the app how users sign in, and signs them in by their name alone, which is for development.

use std::env;
use std::fmt::Write as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use axum::extract::rejection::JsonRejection;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::{Json, Router};
use folkmoot_actions::team;
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_node_core::boot::CLUSTER_KEY;
use folkmoot_wire::limits;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{App, Reach};
use crate::routing::{get, post};

/// How long a token is valid. The app fetches a new one in time.
const TOKEN_LIFE_MS: u64 = 24 * 3_600_000;
/// Largest request, in bytes: a name, in which JSON may escape every character.
const REQUEST_MAX: usize = 1_024;

/// Where users may sign in by their name alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ByName {
    Off,
    Loopback,
    Anywhere,
}

pub(super) fn routes(app: &Arc<App>, reach: Reach) -> Router {
    Router::new()
        .route("/v1/app", get(settings))
        .route("/v1/app/token", post(token))
        .layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state((Arc::clone(app), reach))
}

/// What the app has to know before anybody signs in.
async fn settings(State((app, reach)): State<(Arc<App>, Reach)>) -> impl IntoResponse {
    let has_accounts = app.running.sign_in.url().is_some();
    let sign_in = match &app.login_url {
        Some(url) if has_accounts => json!({ "by": "account", "url": url }),
        None if has_accounts => json!({ "by": "account" }),
        _ if app.signs_in_by_name(reach) => json!({ "by": "name" }),
        Some(url) => json!({ "by": "url", "url": url }),
        None => Value::Null,
    };
    let placement = app.running.node.cluster.view.placement();
    let team =
        team::of(placement.state()).map(|team| json!({ "name": team.name, "off": team.off }));
    let settings = json!({ "title": app.title, "signIn": sign_in, "team": team });
    ([(header::CACHE_CONTROL, "no-store")], Json(settings))
}

#[derive(Deserialize)]
struct TokenRequest {
    name: String,
}

/// Signs a token for the user with this name.
async fn token(
    State((app, reach)): State<(Arc<App>, Reach)>,
    headers: HeaderMap,
    request: Result<Json<TokenRequest>, JsonRejection>,
) -> Response {
    let secret = app.running.jwt_secret.as_ref();
    let Some(secret) = secret.filter(|_| app.signs_in_by_name(reach)) else {
        return refuse(
            StatusCode::FORBIDDEN,
            "this node does not sign in users by name here: see `sign_in_by_name` in its configuration",
        );
    };
    if !is_own_page(&headers, app.by_name) {
        return refuse(
            StatusCode::FORBIDDEN,
            "only the app of this node may ask for a token: open it at the address that the node printed",
        );
    }
    let request = match request {
        Ok(Json(request)) => request,
        Err(error) => return refuse(error.status(), &error.body_text()),
    };
    if let Err(why) = check(&request.name) {
        return refuse(StatusCode::BAD_REQUEST, &why);
    }
    let now = SystemClock.wall_ms();
    let expires_ms = now + TOKEN_LIFE_MS;
    let grant = Grant {
        subject: &request.name,
        nick: Some(&request.name),
        issuer: &app.running.issuer,
        audience: &app.running.audience,
        issued_ms: Some(now),
        expires_ms,
        ..Grant::default()
    };
    let key = SigningKey::Hs256(secret.as_bytes().to_vec());
    match issue(&key, CLUSTER_KEY, &grant) {
        Ok(token) => {
            let answer = json!({ "token": token, "expiresAt": expires_ms });
            ([(header::CACHE_CONTROL, "no-store")], Json(answer)).into_response()
        }
        Err(fault) => refuse(StatusCode::INTERNAL_SERVER_ERROR, &fault.to_string()),
    }
}

fn refuse(status: StatusCode, why: &str) -> Response {
    (status, Json(json!({ "error": { "message": why } }))).into_response()
}

/// Whether the request comes from the page of this node, or from no web page. A page of another
/// website has another origin. If its domain resolves to this machine, it has a foreign host.
fn is_own_page(headers: &HeaderMap, by_name: ByName) -> bool {
    let text = |name| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
    let host = text(header::HOST).unwrap_or_default();
    let is_same = text(header::ORIGIN).is_none_or(|origin| {
        origin
            .split_once("://")
            .is_some_and(|(_, from)| from.eq_ignore_ascii_case(host))
    });
    is_same && (by_name == ByName::Anywhere || is_loopback(host))
}

fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => name,
        _ => host,
    };
    let ip = name.trim_matches(['[', ']']).parse();
    name.eq_ignore_ascii_case("localhost") || ip.is_ok_and(|ip: IpAddr| ip.is_loopback())
}

/// Whether a character may be in a name: it is visible, and does not change the order of others.
fn is_allowed(c: char) -> bool {
    let turns = matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    !(c.is_control() || turns || matches!(c, '\u{2028}' | '\u{2029}'))
}

fn check(name: &str) -> Result<(), String> {
    if name.trim() != name || name.is_empty() {
        return Err("name: must not be empty, or begin or end with a space".to_owned());
    }
    if name.chars().count() > limits::NICK_MAX {
        return Err(format!(
            "name: must have at most {} characters",
            limits::NICK_MAX
        ));
    }
    if !name.chars().all(is_allowed) {
        return Err("name: control characters are not allowed".to_owned());
    }
    Ok(())
}

/// The address that opens the app on this machine, signed in as the user who started the node.
#[must_use]
pub fn link(at: SocketAddr) -> String {
    let user = ["USER", "LOGNAME"].into_iter().find_map(|name| {
        let name = env::var(name).ok()?;
        check(&name).is_ok().then_some(name)
    });
    let user = user.unwrap_or_else(|| "developer".to_owned());
    let host = match at.ip() {
        IpAddr::V4(Ipv4Addr::LOCALHOST) => format!("localhost:{}", at.port()),
        _ => at.to_string(),
    };
    format!("http://{host}/#name={}", escaped(&user))
}

/// A name as a part of an address.
fn escaped(name: &str) -> String {
    let mut escaped = String::new();
    for byte in name.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' => {
                escaped.push(char::from(byte));
            }
            _ => {
                // Writing to a `String` cannot fail.
                let _ = write!(escaped, "%{byte:02X}");
            }
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_page_of_this_node_gets_tokens() {
        let is_own = |host: &str, origin: Option<&str>, by_name| {
            let mut headers = HeaderMap::new();
            headers.insert(header::HOST, host.parse().expect("a value"));
            if let Some(origin) = origin {
                headers.insert(header::ORIGIN, origin.parse().expect("a value"));
            }
            is_own_page(&headers, by_name)
        };
        for host in [
            "localhost:7080",
            "127.0.0.1:7080",
            "[::1]:7080",
            "LocalHost",
        ] {
            let own = format!("http://{host}");
            assert!(is_own(host, None, ByName::Loopback), "{host}");
            assert!(is_own(host, Some(&own), ByName::Loopback), "{host}");
            for foreign in ["http://evil.example", "null", "http://localhost:1", "é"] {
                assert!(!is_own(host, Some(foreign), ByName::Loopback), "{foreign}");
            }
        }
        // These names can resolve to this machine.
        for host in [
            "evil.example:7080",
            "localhost.evil.example",
            "127.0.0.1.evil.example",
            "",
        ] {
            let own = format!("http://{host}");
            assert!(!is_own(host, None, ByName::Loopback), "{host}");
            assert!(!is_own(host, Some(&own), ByName::Loopback), "{host}");
        }
        let host = "chat.example.org";
        assert!(is_own(
            host,
            Some("https://chat.example.org"),
            ByName::Anywhere
        ));
        assert!(!is_own(
            host,
            Some("https://evil.example"),
            ByName::Anywhere
        ));
    }

    #[test]
    fn names_are_checked() {
        for name in ["ann", "Ann Lee", "李雷", "שלום", &"a".repeat(64)] {
            assert_eq!(check(name), Ok(()), "{name}");
        }
        for name in [
            "",
            " ",
            "ann ",
            "a\nb",
            "a\u{202e}b",
            "a\u{0}",
            &"a".repeat(65),
        ] {
            assert!(check(name).is_err(), "{name:?}");
        }
    }

    #[test]
    fn a_name_in_an_address_is_escaped() {
        assert_eq!(escaped("ann-1"), "ann-1");
        assert_eq!(escaped("Ann Lee&x#é"), "Ann%20Lee%26x%23%C3%A9");
    }
}
