//! Turns errors into HTTP responses.

use std::time::Duration;

use axum::Json;
use axum::extract::rejection::{JsonRejection, PathRejection, QueryRejection};
use axum::http::{HeaderValue, Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};
use serde::Serialize;
use utoipa::ToSchema;

/// The API reports a mute as temporary if it ends within this many milliseconds.
const SHORT_MUTE_MS: u64 = 3_600_000;

/// Whether `fault` reports a block, or a mute that does not end soon.
pub(crate) fn is_lasting_mute(fault: &Fault) -> bool {
    fault.code == Code::Muted && !(1..=SHORT_MUTE_MS).contains(&fault.retry_after_ms)
}

/// A refusal of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    pub(crate) code: Code,
    message: String,
    retry_after_ms: u64,
}

impl Failure {
    /// A refusal. `message` says what happened and what to do.
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            retry_after_ms: 0,
        }
    }

    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::new(Code::Invalid, message)
    }

    pub(crate) fn is_temporary(&self) -> bool {
        self.code.temporary() && (self.code != Code::Muted || self.retry_after_ms > 0)
    }

    pub(crate) fn with_hint(mut self, hint: &str) -> Self {
        self.message = format!("{} ({hint})", self.message);
        self
    }

    /// Says which field of the request the refusal concerns.
    pub(crate) fn in_field(mut self, field: &str) -> Self {
        self.message = format!("{field}: {}", self.message);
        self
    }

    pub(crate) fn retry_after(mut self, wait: Duration) -> Self {
        self.retry_after_ms = wait.as_millis() as u64;
        self
    }
}

impl From<Fault> for Failure {
    fn from(fault: Fault) -> Self {
        if is_lasting_mute(&fault) {
            let message = "the user is blocked or muted in this group: do not repeat the request";
            return Self::new(Code::Muted, message);
        }
        let message = if fault.code == Code::Unavailable && fault.detail.is_empty() {
            // The standard message is about a write to a group.
            "the region of a user or group in this request is unreachable: repeat the request unchanged"
                .to_owned()
        } else {
            // Name the header that API callers know: the API derives `client_msg_id` from it.
            fault.message().replace("client_msg_id", "Idempotency-Key")
        };
        Self {
            code: fault.code,
            message,
            retry_after_ms: fault.retry_after_ms,
        }
    }
}

impl From<Code> for Failure {
    fn from(code: Code) -> Self {
        Fault::from(code).into()
    }
}

impl From<JsonRejection> for Failure {
    fn from(rejection: JsonRejection) -> Self {
        let code = match rejection.status() {
            StatusCode::PAYLOAD_TOO_LARGE => Code::TooLarge,
            _ => Code::Invalid,
        };
        Self::new(code, rejection.body_text())
    }
}

impl From<QueryRejection> for Failure {
    fn from(rejection: QueryRejection) -> Self {
        Self::invalid(rejection.body_text())
    }
}

impl From<PathRejection> for Failure {
    fn from(rejection: PathRejection) -> Self {
        Self::invalid(rejection.body_text())
    }
}

/// Why the node refused a request.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ErrorAnswer {
    error: ErrorDetails,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ErrorDetails {
    /// The numeric error code.
    code: u32,
    /// The error's name, such as `not_found`.
    name: &'static str,
    /// What happened and what to do.
    message: String,
    /// Whether the same request may succeed later. For the error `muted`, this is true only if the
    /// mute ends within an hour.
    temporary: bool,
    /// How long to wait before a retry, in milliseconds. If it is 0, choose the delay yourself.
    retry_after_ms: u64,
}

impl From<Failure> for ErrorDetails {
    fn from(failure: Failure) -> Self {
        let temporary = failure.is_temporary();
        Self {
            code: failure.code as u32,
            name: failure.code.name(),
            message: failure.message,
            temporary,
            retry_after_ms: failure.retry_after_ms,
        }
    }
}

fn status(code: Code) -> StatusCode {
    match code {
        Code::NotFound | Code::TargetNotFound | Code::UnknownRegion | Code::Gone => {
            StatusCode::NOT_FOUND
        }
        Code::Forbidden | Code::Banned | Code::Muted | Code::SlowMode | Code::UserDisabled => {
            StatusCode::FORBIDDEN
        }
        Code::Conflict | Code::AlreadyExists | Code::Dissolved | Code::GroupFull => {
            StatusCode::CONFLICT
        }
        Code::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        Code::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
        Code::UnknownRequest => StatusCode::SERVICE_UNAVAILABLE,
        code => match code as u32 {
            200..300 => StatusCode::UNAUTHORIZED,
            500.. => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        },
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let status = status(self.code);
        let retry_after_ms = self.retry_after_ms;
        let answer = ErrorAnswer { error: self.into() };
        let mut response = (status, Json(answer)).into_response();
        if status == StatusCode::UNAUTHORIZED {
            let scheme = HeaderValue::from_static("Bearer realm=\"folkmoot\"");
            let headers = response.headers_mut();
            headers.insert(header::WWW_AUTHENTICATE, scheme);
        }
        with_retry_after(response, retry_after_ms)
    }
}

/// Adds the header `Retry-After` to a response whose status asks the client to wait.
pub(crate) fn with_retry_after(mut response: Response, wait_ms: u64) -> Response {
    if let StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE = response.status() {
        let seconds = wait_ms.div_ceil(1_000).max(1);
        let headers = response.headers_mut();
        headers.insert(header::RETRY_AFTER, seconds.into());
    }
    response
}

/// The answer for a path that the node does not serve.
pub async fn unknown_path() -> Failure {
    let message = "there is no such path: /v1/docs lists the operations of the API";
    Failure::new(Code::NotFound, message)
}

/// The answer for a method that a path does not have. The router adds the header `Allow`.
pub(crate) async fn unknown_method(method: Method) -> (StatusCode, Failure) {
    let message = format!("this path does not take {method}: the header Allow lists its methods");
    (StatusCode::METHOD_NOT_ALLOWED, Failure::invalid(message))
}

#[cfg(test)]
mod tests;
