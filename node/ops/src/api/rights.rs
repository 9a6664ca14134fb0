//! The roles of people and keys, and their rights.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The administrative role of a person or a key. `owner` has the most rights.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// May do everything.
    Owner,
    /// Runs the nodes.
    Operator,
    /// Looks after people and groups.
    Moderator,
    /// Reads the audit log of what others did.
    Auditor,
}

/// A permission that a route of the admin API requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Right {
    /// Nothing, not even a sign-in.
    Public,
    /// Any role.
    SignedIn,
    /// See nodes, regions, load, storage and connections.
    SeeCluster,
    /// See groups, without their messages.
    SeeGroups,
    /// Drain, remove, move and split; set goals and hooks.
    OperateCluster,
    /// Find people, end their sessions, and disable them.
    ManagePeople,
    /// Make links that set a password or create an account.
    MakePasswordLinks,
    /// Dissolve a group, or give it to a new owner.
    Moderate,
    /// Read the messages of a group.
    ReadGroups,
    /// Read and export the actions of everybody.
    ReadWholeAudit,
    /// Set roles, sign-in and keys, and create tokens.
    ManageAccess,
}

impl Right {
    /// All rights that come with a role, which is all except `Public`.
    pub const OF_ROLES: [Self; 10] = [
        Self::SignedIn,
        Self::SeeCluster,
        Self::SeeGroups,
        Self::OperateCluster,
        Self::ManagePeople,
        Self::MakePasswordLinks,
        Self::Moderate,
        Self::ReadGroups,
        Self::ReadWholeAudit,
        Self::ManageAccess,
    ];

    /// The roles that have this right.
    #[must_use]
    pub fn roles(self) -> &'static [Role] {
        use Role::{Auditor, Moderator, Operator, Owner};
        match self {
            Self::Public | Self::SignedIn | Self::SeeGroups => &Role::ALL,
            Self::SeeCluster => &[Owner, Operator, Auditor],
            Self::OperateCluster | Self::MakePasswordLinks => &[Owner, Operator],
            Self::ManagePeople => &[Owner, Operator, Moderator],
            Self::Moderate | Self::ReadGroups => &[Owner, Moderator],
            Self::ReadWholeAudit => &[Owner, Auditor],
            Self::ManageAccess => &[Owner],
        }
    }
}

impl Role {
    /// All roles.
    pub const ALL: [Self; 4] = [Self::Owner, Self::Operator, Self::Moderator, Self::Auditor];

    /// The name in commands, in JSON and in the meta state.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Owner => "owner",
            Self::Operator => "operator",
            Self::Moderator => "moderator",
            Self::Auditor => "auditor",
        }
    }

    /// The role with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.name() == name)
    }

    /// Whether the role has the right.
    #[must_use]
    pub fn may(self, right: Right) -> bool {
        right.roles().contains(&self)
    }
}
