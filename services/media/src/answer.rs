//! Turns errors into HTTP responses: a status for any client, and the protocol's error as JSON for
//! the SDKs.

use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};
use serde_json::json;

/// Maximum number of bytes to read from an error body that the web framework has made.
const TEXT_MAX: usize = 1_024;

/// A [`Fault`] that can be returned as an HTTP response.
#[derive(Debug)]
pub struct Refusal(pub Fault);

impl From<Fault> for Refusal {
    fn from(fault: Fault) -> Self {
        Self(fault)
    }
}

fn status(code: Code) -> StatusCode {
    match code {
        Code::NotFound | Code::TargetNotFound => StatusCode::NOT_FOUND,
        Code::Forbidden | Code::Banned | Code::Muted | Code::Dissolved => StatusCode::FORBIDDEN,
        Code::Conflict => StatusCode::CONFLICT,
        Code::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        Code::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
        code => match code as u32 {
            200..300 => StatusCode::UNAUTHORIZED,
            500.. => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        },
    }
}

/// Builds the JSON response for `fault`, with this status.
pub(crate) fn refuse(status: StatusCode, fault: &Fault) -> Response {
    let error = json!({
        "code": fault.code as u32,
        "name": fault.code.name(),
        "message": fault.to_string(),
        "temporary": fault.code.temporary(),
        "retry_after_ms": fault.retry_after_ms,
    });
    let mut response = (status, Json(error)).into_response();
    let headers = response.headers_mut();
    if status == StatusCode::UNAUTHORIZED {
        let challenge = HeaderValue::from_static(match fault.code {
            Code::TokenMissing => "Bearer realm=\"folkmoot\"",
            _ => "Bearer realm=\"folkmoot\", error=\"invalid_token\"",
        });
        headers.insert(header::WWW_AUTHENTICATE, challenge);
    }
    if fault.retry_after_ms > 0 {
        let seconds = fault.retry_after_ms.div_ceil(1_000);
        headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
    }
    response
}

/// Converts the web framework's plain-text errors, such as for an unknown method, to the JSON
/// format of all other errors.
pub(crate) async fn with_json_error(response: Response) -> Response {
    let status = response.status();
    let kind = response.headers().get(header::CONTENT_TYPE);
    let is_plain = kind.is_none_or(|kind| kind.as_bytes().starts_with(b"text/plain"));
    if !status.is_client_error() || !is_plain {
        return response;
    }
    let text = axum::body::to_bytes(response.into_body(), TEXT_MAX).await;
    let text = text.unwrap_or_default();
    let detail = match status {
        StatusCode::METHOD_NOT_ALLOWED => "this path does not have this method".into(),
        _ => String::from_utf8_lossy(&text),
    };
    refuse(status, &Fault::new(Code::Invalid, detail))
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        refuse(status(self.0.code), &self.0)
    }
}
