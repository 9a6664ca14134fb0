//! Revocations that are queued during an outage, because no caller would repeat them.

pub(crate) mod replicas;
pub(crate) mod stored;

use async_trait::async_trait;
use folkmoot_wire::Fault;
use serde::{Deserialize, Serialize};

use crate::oidc::Logout;

/// A revocation that is queued until a shard is reachable again. Nodes store it as JSON, so its
/// names must never change. `user` is a user's id as text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Revocation {
    /// A sign-out of these sessions.
    Sessions { user: String, ids: Vec<u64> },
    /// A sign-out with a cookie that could not be checked. `hash` is the hash of the cookie's
    /// secret. With `with_consoles`, the person's sessions of the console end too.
    Cookie {
        user: String,
        hash: Vec<u8>,
        with_consoles: bool,
    },
    /// A sign-out of all sessions, which an operator has asked for.
    Everywhere { user: String },
    /// Notes on the user's role, in the meta shard, that these sessions have ended.
    SessionMarks { user: String, ids: Vec<u64> },
    /// Notes on the user's role, in the meta shard, that all earlier sessions have ended.
    SignOutMark { user: String },
    /// Removes the user's role from a provider, if it rests on a group that is not in `groups`.
    Role {
        user: String,
        provider: String,
        groups: Vec<String>,
    },
    /// Removes the role of somebody whose sign-in was refused. With `has_left` (the provider has
    /// listed their groups), also ends their sessions and removes them from the team's groups.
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
    /// Describes the revocation for the log, without secrets.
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

/// How redundantly a queued revocation is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kept {
    /// On two nodes, or on the only one of the cluster.
    Safely,
    /// On only one node, although the cluster has several.
    Once,
    Nowhere,
}

impl Kept {
    /// Rewrites the error of the first attempt to tell the user what will become of the revocation.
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
    /// Queues a revocation, and returns when it is on disk. Each node that has stored it completes
    /// it, so it may run twice.
    async fn keep(&self, revocation: Revocation) -> Kept;
}
