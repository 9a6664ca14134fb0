//! Types that all handlers use: their shared state and the error response.

use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};
use serde_json::json;

use crate::boot::Running;

/// The state that the handlers share.
pub struct Admin {
    /// The node.
    pub running: Arc<Running>,
}

/// A fault as an HTTP response.
pub struct Refusal(Fault);

impl From<Fault> for Refusal {
    fn from(fault: Fault) -> Self {
        Self(fault)
    }
}

impl From<Code> for Refusal {
    fn from(code: Code) -> Self {
        Self(code.into())
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let status = match self.0.code {
            Code::NotFound | Code::Gone | Code::UnknownRegion => StatusCode::NOT_FOUND,
            code if code.temporary() => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        };
        let Self(fault) = self;
        let body = json!({
            "error": {
                "code": fault.code as u32,
                "name": fault.code.name(),
                "message": fault.to_string(),
                "temporary": fault.code.temporary(),
                "retry_after_ms": fault.retry_after_ms,
            }
        });
        (status, axum::Json(body)).into_response()
    }
}
