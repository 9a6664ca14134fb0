//! The errors of the SDK.

use std::time::Duration;

use folkmoot_transport::TransportError;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::{Code, Fault, UserId, proto};

use crate::core::outbox::Full;
use crate::store::StoreError;
use crate::unreadable::Unreadable;

/// The result of an SDK operation.
pub type Result<T> = std::result::Result<T, ClientError>;

/// Why an operation failed. Cloning is cheap, because one cause can fail many
/// operations.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClientError {
    /// The edge refused the request or did not answer in time.
    #[error(transparent)]
    Fault(#[from] Fault),
    /// No edge was reachable.
    #[error("cannot connect: {0}")]
    Transport(#[from] TransportError),
    /// The address of an edge could not be resolved.
    #[error("cannot find the address of {edge}: {reason}")]
    Resolve {
        /// The edge, as passed to the builder.
        edge: String,
        /// The error of the system.
        reason: String,
    },
    /// The send queue is full.
    #[error(transparent)]
    Full(#[from] Full),
    /// Too many calls at once.
    #[error("{limit} calls are waiting for an answer: await some of them before you make more")]
    TooManyCalls {
        /// The maximum number of open calls.
        limit: usize,
    },
    /// The local store failed. The client stops sending, because a message that is not stored could
    /// be sent twice.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The token provider failed.
    #[error("the token provider failed: {0}")]
    Token(String),
    /// The local store belongs to another user or cluster.
    #[error(
        "the local store belongs to user {expected}, but the token names another user or the clusters differ: use a separate store for each user and cluster"
    )]
    WrongStore {
        /// The user of the store.
        expected: UserId,
        /// The user of the token, if an edge has said who that is.
        got: Option<UserId>,
    },
    /// The configuration is invalid.
    #[error("{0}")]
    Config(String),
    /// The edge violated the protocol.
    #[error("the edge violated the protocol: {0}")]
    Protocol(String),
    /// The group was deactivated while the call waited for its activation.
    #[error("the group is no longer active: it was deactivated")]
    Inactive,
    /// A call that creates something, such as a red packet, will never get its answer: the client
    /// has ended, or was offline for so long that the cluster has forgotten the request.
    #[error("the answer is lost, and the request may have succeeded: check before you repeat it")]
    OutcomeUnknown,
    /// [`Group::cancel`](crate::Group::cancel) removed the message before it was sent.
    #[error("the message was cancelled before it was sent")]
    Cancelled,
    /// The client was closed.
    #[error("the client is closed")]
    Closed,
}

/// Converts an error response into a `Fault`. An unknown code from a newer version becomes
/// `Internal` if it is temporary, and otherwise `Invalid`, which is never retried.
pub(crate) fn fault_of(error: &proto::Error) -> Fault {
    match Code::from_u32(error.code) {
        None if !error.temporary => {
            Fault::new(Code::Invalid, &error.message).retry_after(error.retry_after_ms)
        }
        _ => Fault::from(error),
    }
}

/// Converts the reason why a message cannot be decrypted into the error of a call that needs its
/// content.
impl From<Unreadable> for ClientError {
    fn from(reason: Unreadable) -> Self {
        let code = match reason {
            Unreadable::KeyPending => Code::Unavailable,
            _ => Code::Forbidden,
        };
        Fault::new(code, reason.to_string()).into()
    }
}

impl ClientError {
    /// The error code of the edge, if there is one.
    #[must_use]
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Fault(fault) => Some(fault.code),
            _ => None,
        }
    }

    /// Whether another connection attempt may succeed without a change.
    #[must_use]
    pub fn is_temporary(&self) -> bool {
        match self {
            Self::Fault(fault) => fault.code.temporary() || fault.code == Code::StorageFailed,
            Self::Transport(error) => !matches!(error, TransportError::Unsupported(_)),
            Self::Resolve { .. } | Self::Token(_) | Self::Protocol(_) => true,
            _ => false,
        }
    }

    /// Whether an edge refused the token, or no longer accepts it.
    pub(crate) fn is_about_the_token(&self) -> bool {
        use Code::{
            TokenAudience, TokenExpired, TokenIssuer, TokenMalformed, TokenMissing, TokenSignature,
            UserDisabled,
        };
        matches!(
            self.code(),
            Some(
                TokenMissing
                    | TokenMalformed
                    | TokenExpired
                    | TokenAudience
                    | TokenIssuer
                    | TokenSignature
                    | UserDisabled
            )
        )
    }

    /// The reason to send to an edge when the client ends the session. An edge
    /// that violated the protocol learns how.
    pub(crate) fn close_reason(&self) -> (Code, String) {
        match self {
            Self::Protocol(_) | Self::Transport(TransportError::Protocol { .. }) => {
                (Code::MalformedFrame, self.to_string())
            }
            _ => {
                let code = self.code().unwrap_or(Code::Unavailable);
                (code, "the client ended the session".into())
            }
        }
    }

    /// How long the edge asks the client to wait before a retry.
    pub(crate) fn retry_after(&self) -> Duration {
        match self {
            Self::Fault(fault) => Duration::from_millis(fault.retry_after_ms),
            _ => Duration::ZERO,
        }
    }

    /// Whether the same request may succeed later: the error is temporary, or too many calls are
    /// open.
    pub(crate) fn is_transient(&self) -> bool {
        self.is_temporary() || matches!(self, Self::TooManyCalls { .. })
    }

    /// The error for a protocol violation by the edge.
    pub(crate) fn protocol(what: impl ToString) -> Self {
        Self::Protocol(what.to_string())
    }
}

/// Creates the error for a response whose type does not match the request.
pub(crate) fn unexpected_answer(body: &Body) -> ClientError {
    let text = format!("{body:?}");
    let kind = text.split('(').next().unwrap_or_default();
    ClientError::Protocol(format!("the answer {kind} does not match the request"))
}
