//! What the client reports about itself, also before it knows its user.

use crate::failure::Failure;

/// What the client is doing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, uniffi::Enum)]
pub enum Phase {
    /// The client is making its first attempt to connect.
    Connecting,
    /// The client has a session.
    Online,
    /// The client has no session, and tries again by itself.
    Waiting,
    /// The application is in the background: no session, no open file.
    Paused,
    /// The client has ended, and the application must repair the cause.
    Refused,
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct StatusRow {
    pub phase: Phase,
    /// Why the client waits or was refused.
    pub failure: Option<Failure>,
    /// The id of the user. Unknown until the first session on this device.
    pub user: Option<String>,
    /// Why the local store works without its file, or has lost a part of it.
    pub store_problem: Option<String>,
}

/// A stored message that the cluster has refused.
#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct RefusalRow {
    pub group: String,
    /// The message's text. `None` for a message from an earlier run of the application.
    pub text: Option<String>,
    pub failure: Failure,
}
