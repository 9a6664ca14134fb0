//! Types that all handlers use: their shared state and the error response.

use std::path::Path;
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use folkmoot_cluster::Opaque;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_sign_in::pending_logins::PendingLogins;
use folkmoot_wire::{Code, Fault};
use serde_json::json;

use super::console_host::ConsoleHost;
use super::login::Login;
use super::{node_copies, node_files};

/// The parameter with which a handler receives the shared [`Admin`].
pub(super) type AdminState = State<Arc<Admin>>;
/// The result of a handler that responds with JSON.
pub(super) type Answer<T> = Result<Json<T>, Refusal>;

/// The state that the handlers share.
pub struct Admin {
    /// The node.
    pub running: Opaque<Arc<Running>>,
    /// Lets only one run of `folkmoot doctor` examine this node at a time.
    pub(super) doctor_turn: tokio::sync::Mutex<()>,
    /// The key that the admin port requires; `None` if it requires none.
    pub(super) login: Option<Login>,
    pub(super) console: ConsoleHost,
    /// The requests of `folkmoot login` that wait for a person's confirmation.
    pub(super) laptops: Arc<PendingLogins>,
}

impl Admin {
    /// Prepares the admin API of a running node.
    ///
    /// # Errors
    /// When the data folder is not writable.
    pub fn of(config: &Config, running: &Arc<Running>) -> anyhow::Result<Arc<Self>> {
        crate::doctor::answer_probes(&running.node.cluster);
        node_copies::serve(running);
        node_files::serve(running);
        Ok(Arc::new(Self {
            running: Opaque::new(Arc::clone(running)),
            doctor_turn: tokio::sync::Mutex::default(),
            login: Login::of(config, running.identity.kind)?,
            console: ConsoleHost::of(config.text("console")),
            laptops: PendingLogins::served(&running.node.cluster),
        }))
    }
}

/// A fault as an HTTP response.
pub struct Refusal {
    fault: Fault,
    /// The path of the file with the admin port's key, if the request lacks that key.
    key_file: Option<String>,
}

/// The message of a refusal, as an extension of its response.
#[derive(Clone)]
pub(super) struct RefusalText(pub(super) String);

impl From<Fault> for Refusal {
    fn from(fault: Fault) -> Self {
        let key_file = None;
        Self { fault, key_file }
    }
}

impl From<Code> for Refusal {
    fn from(code: Code) -> Self {
        Fault::from(code).into()
    }
}

impl Refusal {
    pub(super) fn without_machine_key(file: &Path) -> Self {
        let file = file.to_string_lossy().into_owned();
        let detail = format!(
            "the admin API needs the key in {file} on the node's machine: run the command there, or send a key in the header `Authorization: Bearer KEY`"
        );
        Self {
            fault: Fault::new(Code::TokenMissing, detail),
            key_file: Some(file),
        }
    }

    pub(super) fn status(&self) -> StatusCode {
        match self.fault.code {
            Code::TokenMissing
            | Code::TokenMalformed
            | Code::TokenExpired
            | Code::TokenSignature => StatusCode::UNAUTHORIZED,
            Code::Forbidden | Code::UserDisabled => StatusCode::FORBIDDEN,
            Code::NotFound | Code::Gone | Code::UnknownRegion => StatusCode::NOT_FOUND,
            Code::Conflict => StatusCode::CONFLICT,
            Code::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
            code if code.temporary() => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        }
    }

    pub(super) fn message(&self) -> String {
        // Show only the detail for these codes, because their default messages speak of the tokens,
        // groups and messages of chat clients.
        let is_about_clients = matches!(self.status().as_u16(), 401 | 403 | 404 | 409 | 429);
        match is_about_clients && !self.fault.detail.is_empty() {
            true => self.fault.detail.clone(),
            false => self.fault.to_string(),
        }
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let (status, message, fault) = (self.status(), self.message(), &self.fault);
        let mut body = json!({
            "error": {
                "code": fault.code as u32,
                "name": fault.code.name(),
                "message": message,
                "temporary": fault.code.temporary(),
                "retry_after_ms": fault.retry_after_ms,
            }
        });
        if let Some(file) = &self.key_file {
            body["key_file"] = file.as_str().into();
        }
        let mut response = (status, Json(body)).into_response();
        if status == StatusCode::UNAUTHORIZED {
            let challenge = HeaderValue::from_static("Bearer");
            response
                .headers_mut()
                .insert(header::WWW_AUTHENTICATE, challenge);
        }
        response.extensions_mut().insert(RefusalText(message));
        response
    }
}
