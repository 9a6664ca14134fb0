//! Revocations that are queued during an outage, because no caller would repeat them.

pub(crate) mod replicas;
pub(crate) mod stored;

use async_trait::async_trait;
use folkmoot_wire::Fault;
use serde::{Deserialize, Serialize};

use crate::oidc::Logout;

/// A revocation that waits for a shard. Nodes store it as JSON, so its names never change.
/// `user` is the text of an id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Revocation {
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

impl Revocation {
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

/// How well a revocation is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kept {
    /// On two nodes, or on the only one of the cluster.
    Safely,
    /// On one of several nodes.
    Once,
    Nowhere,
}

impl Kept {
    /// Adds to the error of the first attempt what becomes of the revocation.
    #[must_use]
    pub fn explain(self, fault: Fault) -> Fault {
        let outlook = match self {
            Self::Safely => "The sign-out is stored, and completes by itself after the outage",
            Self::Once => {
                "The sign-out completes by itself after the outage, unless the only node that has stored it is lost: check the sessions then"
            }
            Self::Nowhere => "No node has stored the sign-out: repeat it after the outage",
        };
        let detail = format!(
            "a part of the cluster does not answer, so access has not ended yet. {outlook}"
        );
        Fault { detail, ..fault }
    }
}

/// Completes revocations after the outage, also if the node restarts or is lost meanwhile.
#[async_trait]
pub trait RevocationQueue: Send + Sync {
    /// Returns when the revocation is on disk. Each node that has it completes it, so it may run twice.
    async fn keep(&self, revocation: Revocation) -> Kept;
}
