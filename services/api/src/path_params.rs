//! Describes the path parameters that many operations share, for the OpenAPI document.
#![expect(dead_code, reason = "only the document uses the fields")]

use utoipa::IntoParams;

/// The parameter `{group}`.
#[derive(IntoParams)]
#[into_params(parameter_in = Path)]
pub(crate) struct GroupPath {
    /// The id of the group
    group: String,
}

/// The parameter `{user}`.
#[derive(IntoParams)]
#[into_params(parameter_in = Path)]
pub(crate) struct UserPath {
    /// The user's id, or `sub:` followed by their `sub`
    user: String,
}

/// The parameter `{seq}`.
#[derive(IntoParams)]
#[into_params(parameter_in = Path)]
pub(crate) struct MessagePath {
    /// The message's sequence number
    seq: u64,
}
