//! The ends of access that have failed in an outage, where no caller would repeat them.

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

use crate::oidc::Logout;

/// An end of access that waits for a shard. Nodes store it as JSON, so its names never change.
/// `user` is the text of an id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// A sign-out of these sessions.
    Sessions { user: String, ids: Vec<u64> },
    /// A sign-out with a cookie that nobody could check. `hash`: of its secret. `with_consoles`: the
    /// person's sessions of the console end too.
    Cookie {
        user: String,
        hash: Vec<u8>,
        with_consoles: bool,
    },
    /// A sign-out of all sessions, which an operator has asked for.
    Everywhere { user: String },
    /// The mark on a role that these sessions have ended.
    SessionMarks { user: String, ids: Vec<u64> },
    /// The mark on a role that all earlier sessions have ended.
    SignOutMark { user: String },
    /// The role from a provider, if it rests on a group that is not among these.
    Role {
        user: String,
        provider: String,
        groups: Vec<String>,
    },
    /// The role of somebody whose sign-in was refused, and if they have left, their sessions.
    Refused {
        provider: String,
        subject: String,
        sub: String,
        has_left: bool,
    },
    /// A logout that a provider has sent.
    Logout { provider: String, logout: Logout },
}

impl Ending {
    /// Names it in the log, without secrets.
    #[must_use]
    pub fn what(&self) -> String {
        match self {
            Self::Sessions { user, .. } | Self::Cookie { user, .. } | Self::Everywhere { user } => {
                format!("a sign-out of {user}")
            }
            Self::SessionMarks { user, .. } | Self::SignOutMark { user } => {
                format!("the mark of ended sessions on the role of {user}")
            }
            Self::Role { user, provider, .. } => format!("the role of {user} from {provider}"),
            Self::Refused {
                provider, subject, ..
            } => format!("the refusal of provider:{provider}:{subject}"),
            Self::Logout { provider, logout } => match &logout.subject {
                Some(subject) => format!("a logout of provider:{provider}:{subject}"),
                None => format!("a logout of provider:{provider}"),
            },
        }
    }
}

/// Completes endings after the outage, also if the node restarts meanwhile.
#[async_trait]
pub trait Endings: Send + Sync {
    /// Returns true when the ending is on disk. A failure is only logged: the caller has an error
    /// to report already.
    async fn keep(&self, ending: Ending) -> bool;
}
