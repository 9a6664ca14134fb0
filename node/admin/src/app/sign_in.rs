//! Tells the app how users sign in. Also signs users in by their name alone, which is meant for
//! development.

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
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_edge::{SigningKey, issue};
use folkmoot_node_core::boot::{CLUSTER_KEY, Running};
use folkmoot_ops::Folder;
use folkmoot_ops::data_folder::APP_KEY;
use folkmoot_wire::limits;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{App, Reach};
use crate::routing::{get, post};

/// How long a token is valid. The app fetches a new one in time.
const TOKEN_LIFE_MS: u64 = 24 * 3_600_000;
/// Maximum size of a request, in bytes. It fits a name in which JSON escapes every character.
const REQUEST_MAX: usize = 1_024;

/// Where users may sign in by their name alone.
pub(super) enum ByName {
    Off,
    /// Only at the address `local_http`, and only with the key from the link that the node prints.
    /// Only the key proves that a request comes from this machine: a reverse proxy connects from
    /// loopback too, and need not add any header.
    Loopback {
        key: String,
    },
    Anywhere,
}

impl ByName {
    /// Returns `Loopback` with the key from the data folder, which it creates if necessary. The key
    /// survives restarts, so that open pages can renew their tokens.
    pub(super) fn with_key(running: &Running) -> anyhow::Result<Self> {
        let folder = Folder::new(running.data_folder());
        if let Some(key) = folder.read(APP_KEY).ok().filter(|key| !key.is_empty()) {
            return Ok(Self::Loopback { key });
        }
        let mut random = [0; 16];
        SystemRandom.fill(&mut random);
        let key = hex::encode(random);
        folder.write(APP_KEY, key.as_bytes())?;
        Ok(Self::Loopback { key })
    }

    /// Whether a request with these headers gets a token.
    fn admits(&self, headers: &HeaderMap) -> bool {
        let text = |name| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
        // Refuse pages of other websites, whose `Origin` does not match `Host`.
        let is_own_page = text(header::ORIGIN).is_none_or(|origin| {
            let hosts = origin.split_once("://").zip(text(header::HOST));
            hosts.is_some_and(|((_, from), host)| from.eq_ignore_ascii_case(host))
        });
        let given = text(header::AUTHORIZATION).and_then(|text| text.strip_prefix("Bearer "));
        // Comparing hashes takes the same time for every wrong key.
        let hash = |text: &str| blake3::hash(text.as_bytes());
        match self {
            Self::Off => false,
            Self::Loopback { key } => is_own_page && given.map(hash) == Some(hash(key)),
            Self::Anywhere => is_own_page,
        }
    }

    /// Returns the URL that opens the app at the address `at`, signed in as the system user who
    /// started the node. `None` if signing in by name is off.
    pub(super) fn link(&self, at: SocketAddr) -> Option<String> {
        let key = match self {
            Self::Off => return None,
            Self::Loopback { key } => format!("key={key}&"),
            Self::Anywhere => String::new(),
        };
        let user = ["USER", "LOGNAME"].into_iter().find_map(|name| {
            let name = env::var(name).ok()?;
            check(&name).is_ok().then_some(name)
        });
        let user = user.unwrap_or_else(|| "developer".to_owned());
        let host = match at.ip() {
            IpAddr::V4(Ipv4Addr::LOCALHOST) => format!("localhost:{}", at.port()),
            _ => at.to_string(),
        };
        Some(format!("http://{host}/#{key}name={}", escaped(&user)))
    }
}

pub(super) fn routes(app: &Arc<App>, reach: Reach) -> Router {
    Router::new()
        .route("/v1/app", get(settings))
        .route("/v1/app/token", post(token))
        .layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state((Arc::clone(app), reach))
}

/// Returns the settings that the app needs before anybody signs in.
async fn settings(State((app, reach)): State<(Arc<App>, Reach)>) -> impl IntoResponse {
    let has_accounts = app.running.sign_in.url().is_some();
    let sign_in = match &app.login_url {
        Some(url) if has_accounts => json!({ "by": "account", "url": url }),
        None if has_accounts => json!({ "by": "account" }),
        _ if app.signs_in_by_name(reach) => json!({ "by": "name" }),
        Some(url) => json!({ "by": "url", "url": url }),
        None => Value::Null,
    };
    let placement = app.running.placement();
    let team =
        team::of(placement.state()).map(|team| json!({ "name": team.name, "off": team.off }));
    let cluster = &app.running.identity.cluster;
    let settings =
        json!({ "title": app.title, "signIn": sign_in, "team": team, "cluster": cluster });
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
    let secret = app.running.jwt_secret();
    let Some(secret) = secret.filter(|_| app.signs_in_by_name(reach)) else {
        return refuse(
            StatusCode::FORBIDDEN,
            "this node does not sign in users by name here: see `sign_in_by_name` in its configuration",
        );
    };
    if !app.by_name.admits(&headers) {
        return refuse(
            StatusCode::FORBIDDEN,
            "to sign in by name, open the whole link that the node printed at its start",
        );
    }
    let request = match request {
        Ok(Json(request)) => request,
        Err(error) => return refuse(error.status(), &error.body_text()),
    };
    if let Err(why) = check(&request.name) {
        return refuse(StatusCode::BAD_REQUEST, &why);
    }
    let mut grant = app.running.grant(&request.name, TOKEN_LIFE_MS);
    grant.nick = Some(&request.name);
    let key = SigningKey::Hs256(secret.as_bytes().to_vec());
    match issue(&key, CLUSTER_KEY, &grant) {
        Ok(token) => {
            let answer = json!({ "token": token, "expiresAt": grant.expires_ms });
            ([(header::CACHE_CONTROL, "no-store")], Json(answer)).into_response()
        }
        Err(fault) => refuse(StatusCode::INTERNAL_SERVER_ERROR, &fault.to_string()),
    }
}

fn refuse(status: StatusCode, why: &str) -> Response {
    (status, Json(json!({ "error": { "message": why } }))).into_response()
}

/// Whether a character may be in a name: it is not a control character or a line break, and does
/// not change the text direction.
fn is_allowed(c: char) -> bool {
    let turns = matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    !(c.is_control() || turns || matches!(c, '\u{2028}' | '\u{2029}'))
}

/// Checks that a user may sign in with this name. The error says why not.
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

/// Percent-encodes a name for use in a URL.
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
mod tests;
