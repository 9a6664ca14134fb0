//! Errors in the form in which the Kotlin, Swift and Python layers get them.

use std::fmt::{self, Display};
use std::str::FromStr;

use folkmoot_client::{ClientError, Code, Fault, StoreError};

pub(crate) type Result<T> = std::result::Result<T, Failure>;

/// Why an operation failed.
#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct Failure {
    /// The name of an error code of the protocol, or of the SDK.
    pub code: String,
    /// What happened, in English.
    pub reason: String,
    /// Whether the same operation may succeed later.
    pub is_temporary: bool,
    /// How long to wait before the next attempt, in milliseconds. 0: the caller decides.
    pub retry_after_ms: u64,
}

impl Failure {
    pub(crate) fn new(code: &str, reason: impl Display) -> Self {
        Self {
            code: code.to_owned(),
            reason: reason.to_string(),
            is_temporary: false,
            retry_after_ms: 0,
        }
    }

    pub(crate) fn invalid(reason: impl Display) -> Self {
        Self::new(Code::Invalid.name(), reason)
    }

    pub(crate) fn bug(what: impl Display) -> Self {
        Self::new(Code::Internal.name(), format!("the SDK has a bug: {what}"))
    }

    pub(crate) fn access_lost() -> Self {
        Self {
            reason: "this user may no longer read the group".to_owned(),
            ..ClientError::Inactive.into()
        }
    }

    pub(crate) fn closed() -> Self {
        ClientError::Closed.into()
    }

    /// The failure for a file of the application or of the SDK that cannot be used.
    pub(crate) fn file(action: &str, path: &std::path::Path, error: &std::io::Error) -> Self {
        Self::new(
            "file",
            format!("cannot {action} {}: {error}", path.display()),
        )
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        let code = match &error {
            ClientError::Fault(fault) => fault.code.name(),
            ClientError::Transport(_) | ClientError::Resolve { .. } => "unreachable",
            ClientError::Full(_) => "outbox_full",
            ClientError::TooManyCalls { .. } => Code::TooManyRequests.name(),
            ClientError::Store(StoreError::InUse { .. }) => "store_in_use",
            ClientError::Store(_) => "store_failed",
            ClientError::Token(_) => "token_provider",
            ClientError::WrongStore { .. } => "wrong_store",
            ClientError::Config(_) => Code::Invalid.name(),
            ClientError::Protocol(_) => "protocol",
            ClientError::Inactive => "access_lost",
            ClientError::OutcomeUnknown => "outcome_unknown",
            ClientError::Cancelled => "cancelled",
            ClientError::Closed => "closed",
        };
        let is_full = matches!(
            error,
            ClientError::Full(_) | ClientError::TooManyCalls { .. }
        );
        Self {
            is_temporary: is_full || error.is_temporary(),
            retry_after_ms: match &error {
                ClientError::Fault(fault) => fault.retry_after_ms,
                _ => 0,
            },
            ..Self::new(code, &error)
        }
    }
}

impl From<Fault> for Failure {
    fn from(fault: Fault) -> Self {
        ClientError::Fault(fault).into()
    }
}

/// The exception of the functions that the layers call.
#[derive(Debug, uniffi::Error)]
pub enum BridgeError {
    /// The function has started nothing.
    Failed { failure: Failure },
}

impl Display for BridgeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Failed { failure } = self;
        f.write_str(&failure.reason)
    }
}

impl std::error::Error for BridgeError {}

impl From<Failure> for BridgeError {
    fn from(failure: Failure) -> Self {
        Self::Failed { failure }
    }
}

/// Reads the id of a group, a user or a file.
pub(crate) fn parse_id<Id: FromStr<Err: Display>>(text: &str) -> Result<Id> {
    text.parse().map_err(Failure::invalid)
}
