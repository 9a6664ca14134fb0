//! The middleware around every route of the admin API: the gate identifies the caller, checks the
//! route's right, and writes the entries of the audit log.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::body::{Body, Bytes, to_bytes};
use axum::extract::{ConnectInfo, FromRequestParts, Query, RawPathParams, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use folkmoot_audit::{Entry, HIDDEN, Notes};
use folkmoot_wire::{Code, Fault, UserId, limits};
use serde_json::{Value, json};

use super::callers::{self, Port};
use super::roles::find_person;
use super::route::Rule;
use super::state::{Admin, Refusal, RefusalText};
use crate::access::{Caller, Right};
use crate::app::accounts::client_address;

/// The gate of one route on one port.
#[derive(Clone)]
pub(super) struct Gate {
    pub(super) admin: Arc<Admin>,
    pub(super) port: Port,
    pub(super) rule: Arc<Rule>,
}

pub(super) async fn pass(State(gate): State<Gate>, request: Request, next: Next) -> Response {
    let mut response = gate.pass(request, next).await.into_response();
    let no_store = HeaderValue::from_static("no-store");
    response
        .headers_mut()
        .insert(header::CACHE_CONTROL, no_store);
    response
}

impl Gate {
    async fn pass(&self, request: Request, next: Next) -> Result<Response, Refusal> {
        let (mut parts, body) = request.into_parts();
        let peer = parts.extensions.get::<ConnectInfo<SocketAddr>>();
        let peer = peer.ok_or(Code::Internal)?.0;
        let address = client_address(&self.admin.running, peer, &parts.headers);
        callers::check_page(&self.admin, self.port, &parts)?;
        let is_open = self.rule.is_open_on_machine && self.port == Port::Admin;
        if self.rule.right == Right::Public || is_open {
            let body = read_body(body, self.rule.body_max).await?;
            parts.extensions.insert(callers::Address(address));
            return Ok(next.run(Request::from_parts(parts, body.into())).await);
        }
        let caller = callers::identify(&self.admin, self.port, &parts, address).await?;
        let (mut body, file) = match self.rule.contract.takes_file {
            true => (Bytes::new(), Some(body)),
            false => (read_body(body, self.rule.body_max).await?, None),
        };
        let entry = match self.rule.action {
            Some(action) => Some(self.entry(&caller, action, &mut parts, &body).await),
            None => None,
        };
        let audit = Arc::clone(&self.admin.running.audit);
        if let Err(fault) = caller.require_route(self.rule.right, self.rule.action) {
            let refusal = Refusal::from(fault);
            if let Some(entry) = entry {
                let entry = entry.answered(refusal.status(), refusal.message());
                // Ignore a failure to write the audit log: the caller is refused either way.
                let _ = audit.record(entry).await;
            }
            return Err(refusal);
        }
        if entry.is_some() && self.rule.contract.body.is_some() {
            let mut values = read_object(&body)?;
            // Remove `reason` from the body: it is meant for the audit log, and some handlers
            // refuse unknown fields.
            let takes_reason = self.rule.fields.iter().any(|name| name == "reason");
            if !takes_reason && values.remove("reason").is_some() {
                body = json!(values).to_string().into();
            }
        }
        let notes = Notes::default();
        parts.extensions.insert(caller);
        parts.extensions.insert(notes.clone());
        let request = Request::from_parts(parts, file.unwrap_or_else(|| body.into()));
        let is_read = self.rule.method == Method::GET;
        let Some(entry) = entry.filter(|entry| !(is_read && audit.is_recent_read(entry))) else {
            return Ok(next.run(request).await);
        };
        // Run the action in its own task, so that it finishes and its result is logged even if the
        // caller disconnects.
        let action = tokio::spawn(async move {
            let entry = audit.begin(entry).await?;
            let response = next.run(request).await;
            if is_read && response.status().is_success() {
                audit.remember_read(&entry);
            }
            let error = response.extensions().get::<RefusalText>();
            let error = error.map(|text| text.0.clone()).unwrap_or_default();
            let entry = notes.add_to(entry).answered(response.status(), error);
            audit.finish(entry).await;
            Ok::<Response, Fault>(response)
        });
        Ok(action.await.map_err(|_| Code::Internal)??)
    }

    /// Builds the audit log entry for a request. Its target is the path's variables, and its values
    /// are the fields of the query or the body, without those that the route hides.
    async fn entry(&self, caller: &Caller, action: &str, parts: &mut Parts, body: &[u8]) -> Entry {
        let mut target = Vec::new();
        if let Ok(variables) = RawPathParams::from_request_parts(parts, &()).await {
            for (name, value) in &variables {
                // The log names people only by their id.
                target.push(match name == "user" && value.parse::<UserId>().is_err() {
                    true => match find_person(&self.admin.running, value).await {
                        Ok(user) => user.to_string(),
                        Err(_) => HIDDEN.to_owned(),
                    },
                    false => value.to_owned(),
                });
            }
        }
        let mut values: BTreeMap<String, Value> = match self.rule.method {
            Method::GET => {
                let query = Query::<BTreeMap<String, String>>::try_from_uri(&parts.uri);
                let query = query.map(|query| query.0).unwrap_or_default().into_iter();
                query.map(|(name, text)| (name, text.into())).collect()
            }
            _ => serde_json::from_slice(body).unwrap_or_default(),
        };
        let reason = values.remove("reason").unwrap_or_default();
        values.retain(|name, value| {
            let is_empty = value.is_null() || *value == "" || *value == json!([]);
            let is_id = value
                .as_str()
                .is_some_and(|id| id.parse::<UserId>().is_ok());
            // Drop unknown fields: they have no effect, and could crowd the relevant ones out of
            // the entry.
            let is_known = self.rule.fields.contains(name);
            is_known && !is_empty && (is_id || !self.rule.hidden.contains(&name.as_str()))
        });
        Entry {
            new: match values.is_empty() {
                true => Value::Null,
                false => Value::Object(values.into_iter().collect()),
            },
            reason: reason.as_str().unwrap_or_default().to_owned(),
            ..caller.entry(action).target(target.join(" "))
        }
    }
}

/// Parses a body that must be empty or a JSON object. Handlers would also accept their fields as an
/// array, but the audit log entry would then lack the values.
fn read_object(body: &[u8]) -> Result<BTreeMap<String, Value>, Fault> {
    match serde_json::from_slice(body) {
        Err(error) if !body.is_empty() => {
            let detail = format!("the body must be a JSON object: {error}");
            Err(Fault::new(Code::Invalid, detail))
        }
        read => Ok(read.unwrap_or_default()),
    }
}

async fn read_body(body: Body, most: usize) -> Result<Bytes, Fault> {
    let read = tokio::time::timeout(limits::HTTP_IDLE, to_bytes(body, most)).await;
    let read = read.map_err(|_| Fault::new(Code::Invalid, "the body did not arrive in time"))?;
    read.map_err(|_| {
        let detail = format!("the body must be complete, and have at most {most} bytes");
        Fault::new(Code::TooLarge, detail)
    })
}
