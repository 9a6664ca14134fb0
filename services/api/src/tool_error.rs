//! The error responses of incoming webhooks, in the form that tools for Slack expect.

use std::time::Duration;

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};

use crate::answer::{is_lasting_mute, with_retry_after};

/// An error response of an incoming webhook, with Slack's error code in `reason`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ToolError {
    status: StatusCode,
    reason: &'static str,
    retry_after: Duration,
}

impl ToolError {
    /// The webhook does not exist, or was revoked.
    pub(crate) const UNKNOWN: Self = Self::new(StatusCode::NOT_FOUND, "no_service");
    pub(crate) const NO_JSON: Self = Self::new(StatusCode::BAD_REQUEST, "invalid_payload");
    pub(crate) const NO_TEXT: Self = Self::new(StatusCode::BAD_REQUEST, "no_text");
    pub(crate) const PROHIBITED: Self = Self::new(StatusCode::FORBIDDEN, "action_prohibited");

    pub(crate) fn rate_limited(retry_after: Duration) -> Self {
        Self {
            retry_after,
            ..Self::new(StatusCode::TOO_MANY_REQUESTS, "rate_limited")
        }
    }

    const fn new(status: StatusCode, reason: &'static str) -> Self {
        Self {
            status,
            reason,
            retry_after: Duration::ZERO,
        }
    }
}

impl From<Fault> for ToolError {
    fn from(fault: Fault) -> Self {
        match fault.code {
            Code::NotFound => Self::UNKNOWN,
            Code::Dissolved => Self::new(StatusCode::GONE, "channel_is_archived"),
            code if code.temporary() && !is_lasting_mute(&fault) => Self {
                retry_after: Duration::from_millis(fault.retry_after_ms),
                ..Self::new(StatusCode::SERVICE_UNAVAILABLE, "service_unavailable")
            },
            _ => Self::PROHIBITED,
        }
    }
}

impl IntoResponse for ToolError {
    fn into_response(self) -> Response {
        let response = (self.status, self.reason).into_response();
        with_retry_after(response, self.retry_after.as_millis() as u64)
    }
}
