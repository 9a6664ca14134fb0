//! Writes what applications change into the audit log, and counts what they read. Messages, edits,
//! reactions and files get no entry: the log of their group names the key. Typing and read marks get
//! none either.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::body::{Body, to_bytes};
use axum::extract::{ConnectInfo, FromRequestParts, MatchedPath, RawPathParams, Request, State};
use axum::http::request::Parts;
use axum::http::{Method, header};
use axum::middleware::Next;
use axum::response::Response;
use folkmoot_actions::people::{Asker, find_person};
use folkmoot_api::{Application, Failure, REQUEST_MAX};
use folkmoot_audit::{AuditLog, Entry, HIDDEN, Way};
use folkmoot_node_core::node::Node;
use folkmoot_outgoing::Networks;
use folkmoot_wire::{Code, UserId};
use serde_json::{Value, json};

use crate::app::accounts::behind_proxies;

/// Maps each changing request, as its method and its path after `/v1/`, to its action in the audit
/// log. An empty action means no entry. A change that is missing here is logged under its method
/// and path.
const ACTIONS: &[(&str, &str)] = &[
    ("POST users", "person.create"),
    ("PATCH users", "person.sync"),
    ("GET users/{user}/export", "person.export"),
    ("HEAD users/{user}/export", "person.export"),
    ("PATCH users/{user}", "person.change"),
    ("DELETE users/{user}", "person.erase"),
    ("POST users/{user}/anonymize", "person.anonymize"),
    ("DELETE users/{user}/sessions", "person.sign_out"),
    ("PUT users/{user}/blocks/{other}", "person.block"),
    ("DELETE users/{user}/blocks/{other}", "person.unblock"),
    ("PUT users/{user}/picture", "person.set_picture"),
    ("DELETE users/{user}/picture", "person.remove_picture"),
    ("POST groups", "group.create"),
    ("PUT group-keys/{key}", "group.find_or_create"),
    ("POST direct-chats", "group.open_direct"),
    ("PATCH groups/{group}", "group.change"),
    ("DELETE groups/{group}", "group.dissolve"),
    ("POST groups/{group}/delete", "group.delete"),
    ("PUT groups/{group}/picture", "group.set_picture"),
    ("DELETE groups/{group}/picture", "group.remove_picture"),
    ("POST groups/{group}/members", "member.add"),
    ("PATCH groups/{group}/members/{user}", "member.change"),
    ("DELETE groups/{group}/members/{user}", "member.remove"),
    ("PUT groups/{group}/members/{user}/mute", "member.mute"),
    ("DELETE groups/{group}/members/{user}/mute", "member.unmute"),
    ("PUT groups/{group}/bans/{user}", "member.ban"),
    ("DELETE groups/{group}/bans/{user}", "member.unban"),
    ("POST bots", "bot.set"),
    ("DELETE bots/{bot}", "bot.remove"),
    ("PUT groups/{group}/bots/{bot}", "group.add_bot"),
    ("DELETE groups/{group}/bots/{bot}", "group.remove_bot"),
    ("POST groups/{group}/webhooks", "group.add_webhook"),
    (
        "DELETE groups/{group}/webhooks/{webhook}",
        "group.remove_webhook",
    ),
    ("DELETE groups/{group}/messages/{seq}", "message.recall"),
    ("POST groups/{group}/messages/{seq}/stop", "message.stop"),
    ("POST groups/{group}/migrated-messages", "message.migrate"),
    ("POST groups/{group}/messages", ""),
    ("POST groups/{group}/streamed-messages", ""),
    ("PATCH groups/{group}/messages/{seq}", ""),
    ("PUT groups/{group}/messages/{seq}/reactions/{emoji}", ""),
    ("DELETE groups/{group}/messages/{seq}/reactions/{emoji}", ""),
    ("POST groups/{group}/files", ""),
    ("PUT groups/{group}/messages/{seq}/text", ""),
    ("POST groups/{group}/signals", ""),
    ("PUT groups/{group}/members/{user}/read", ""),
    ("PUT groups/{group}/typing", ""),
];
/// The paths after `/v1/` whose successful reads are counted for each API key and group.
const READS: [&str; 5] = [
    "groups/{group}/messages",
    "groups/{group}/messages/{seq}",
    "groups/{group}/messages/{seq}/replies",
    "groups/{group}/messages/{seq}/reactions",
    "groups/{group}/files/{file}",
];
/// The fields of a request whose text is kept in the audit log. Other texts are hidden, because
/// they may contain the names of people.
const AUDITED_TEXT_FIELDS: [&str; 4] = ["role", "region", "url", "id"];

/// The state of the middleware [`watch`], which writes API requests to the audit log.
pub(super) struct Watcher {
    pub(super) node: Arc<Node>,
    pub(super) audit: Arc<AuditLog>,
    pub(super) proxies: Networks,
}

pub(super) async fn watch(
    State(watcher): State<Arc<Watcher>>,
    request: Request,
    next: Next,
) -> Result<Response, Failure> {
    let (mut parts, body) = request.into_parts();
    let application = parts.extensions.get::<Application>();
    let application = application.ok_or(Code::Internal)?.clone();
    let path = parts.extensions.get::<MatchedPath>();
    let path = path.map_or("", MatchedPath::as_str);
    let path = path.trim_start_matches("/v1/").to_owned();
    let variables = variables(&mut parts).await;
    if parts.method.is_safe() && path != "users/{user}/export" {
        let response = next.run(Request::from_parts(parts, body)).await;
        if let Some((_, group)) = variables.first()
            && READS.contains(&path.as_str())
            && response.status().is_success()
        {
            watcher.audit.count_read(&application.name, group);
        } else if path == "search" && response.status().is_success() {
            watcher.audit.count_read(&application.name, "search");
        }
        return Ok(response);
    }
    let Some(action) = action(&parts.method, &path) else {
        return Ok(next.run(Request::from_parts(parts, body)).await);
    };
    let (body, new) = values(&parts, body).await?;
    let peer = parts.extensions.get::<ConnectInfo<SocketAddr>>();
    let address =
        peer.and_then(|peer| behind_proxies(&watcher.proxies, peer.0.ip(), &parts.headers));
    let mut target = Vec::new();
    // Skip the path parameter `key`: a group key may contain a person's name. The group's id from
    // the response is logged instead.
    for (name, value) in variables.into_iter().filter(|(name, _)| name != "key") {
        let is_user = matches!(name.as_str(), "user" | "other");
        target.push(match is_user && value.parse::<UserId>().is_err() {
            true => watcher.user(&application, &value).await,
            false => value,
        });
    }
    let entry = Entry {
        key: Some(application.name),
        new,
        ..Entry::new(Way::Application, &action)
    };
    let entry = entry.from(address).target(target.join(" "));
    let run = next.run(Request::from_parts(parts, body));
    // Run the action in its own task, so that it finishes and its result is logged even if the
    // caller disconnects.
    let action = tokio::spawn(async move { watcher.act(entry, run).await });
    action.await.map_err(|_| Code::Internal)?
}

impl Watcher {
    /// The id of the person with this name, or else a pseudonym.
    async fn user(&self, application: &Application, name: &str) -> String {
        let asker = Asker::Application(&application.realm);
        let found = find_person(&*self.node.cluster.cluster_port, asker, name).await;
        found.map_or_else(|_| self.audit.pseudonym(name), |user| user.to_string())
    }

    /// Logs `entry`, runs the request, and logs its result. The request does not run if the first
    /// entry cannot be written.
    async fn act(
        &self,
        entry: Entry,
        run: impl Future<Output = Response>,
    ) -> Result<Response, Failure> {
        let mut entry = self.audit.begin(entry).await?;
        let (parts, body) = run.await.into_parts();
        if parts.headers.contains_key(header::CONTENT_DISPOSITION) {
            self.audit
                .finish(entry.answered(parts.status, String::new()))
                .await;
            return Ok(Response::from_parts(parts, body));
        }
        // Responses other than downloads are small, and already in memory.
        let body = to_bytes(body, usize::MAX).await.unwrap_or_default();
        let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
        if let Some(id) = answer["id"].as_str().filter(|_| entry.target.is_empty()) {
            id.clone_into(&mut entry.target);
        }
        // The ids of a batch of users are too many for the target.
        if let Some(users) = answer["users"].as_array() {
            let id = |user: &Value| user["id"].clone();
            let stored: Vec<Value> = users.iter().map(id).collect();
            let disabled = users.iter().filter(|user| user["disabled"] == true);
            let disabled: Vec<Value> = disabled.map(id).collect();
            entry.new = json!({ "stored": stored, "disabled": disabled });
        }
        // Log only the error's name, because its message may contain the name of a person.
        let error = answer["error"]["name"].as_str().unwrap_or_default();
        let entry = entry.answered(parts.status, error.to_owned());
        self.audit.finish(entry).await;
        Ok(Response::from_parts(parts, body.into()))
    }
}

/// Returns the path parameters as pairs of name and value.
pub(super) async fn variables(parts: &mut Parts) -> Vec<(String, String)> {
    let Ok(variables) = RawPathParams::from_request_parts(parts, &()).await else {
        return Vec::new();
    };
    let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
    variables.iter().map(owned).collect()
}

/// Returns the name of a request's action in the audit log, or `None` if it gets no entry.
fn action(method: &Method, path: &str) -> Option<String> {
    let request = format!("{method} {path}");
    match ACTIONS.iter().find(|(known, _)| *known == request) {
        Some((_, "")) => None,
        Some((_, action)) => Some((*action).to_owned()),
        None => Some(request),
    }
}

/// Reads a JSON body for the audit log. Returns an unread copy of the body, and its JSON with the
/// texts hidden.
async fn values(parts: &Parts, body: Body) -> Result<(Body, Value), Failure> {
    let kind = parts.headers.get(header::CONTENT_TYPE);
    let kind = kind.and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    if !kind.to_lowercase().contains("json") {
        return Ok((body, Value::Null));
    }
    let body = to_bytes(body, REQUEST_MAX).await.map_err(|_| {
        let message = format!("the body must be complete, and have at most {REQUEST_MAX} bytes");
        Failure::new(Code::TooLarge, message)
    })?;
    let mut values = serde_json::from_slice(&body).unwrap_or_default();
    hide_texts(&mut values);
    Ok((body.into(), values))
}

fn hide_texts(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                if name == "data" {
                    *value = HIDDEN.into();
                } else if name == "messages"
                    && let Some(count) = value.as_array().map(Vec::len)
                {
                    // The entry of a migration has only the number of its messages.
                    *value = count.into();
                } else if !AUDITED_TEXT_FIELDS.contains(&name.as_str()) {
                    hide_texts(value);
                }
            }
        }
        Value::Array(items) => items.iter_mut().for_each(hide_texts),
        Value::String(text) if text.parse::<UserId>().is_err() => {
            HIDDEN.clone_into(text);
        }
        _ => {}
    }
}
