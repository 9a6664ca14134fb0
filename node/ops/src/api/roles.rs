//! Requests and answers about roles, and about passkeys for the console.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::rights::Role;

/// The people who have a role.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RoleList {
    pub roles: Vec<RoleHolder>,
    /// Only passkeys open the console.
    pub needs_passkey: bool,
}

/// A person with a role.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RoleHolder {
    pub user: String,
    /// Null also if their home does not answer.
    #[schema(required)]
    pub name: Option<String>,
    #[schema(value_type = Role)]
    pub role: String,
    /// The provider whose group gives the role.
    #[schema(required)]
    pub provider: Option<String>,
    pub since_ms: u64,
    /// How many of their passkeys are allowed for the console.
    pub passkeys: usize,
    pub disabled: bool,
}

/// The role that a person gets.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewRole {
    /// A sign-in name or an id.
    pub user: String,
    /// `owner`, `operator`, `moderator`, `auditor` or `none`.
    pub role: String,
    /// Agrees that the keys with a role which the person has made are revoked.
    #[serde(default)]
    pub accept_loss: bool,
}

/// A role that has changed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedRole {
    pub user: String,
    #[schema(required)]
    pub role: Option<Role>,
    #[schema(required)]
    pub old: Option<Role>,
    #[schema(required, nullable = false)]
    pub revoked_keys: Option<Vec<String>>,
    /// The keys with a role that the person has made, and that still work.
    pub remaining_keys: Vec<String>,
    /// The ids of others with the same name. Null: unknown.
    #[schema(required)]
    pub namesakes: Option<Vec<String>>,
    #[schema(required)]
    pub returns: Option<ReturningRole>,
}

/// A higher role that a group at a provider gives back at the next sign-in or recheck.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ReturningRole {
    pub role: Role,
    pub provider: String,
    pub group: String,
}

/// Whether only passkeys open the console.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasskeyRule {
    pub required: bool,
}

/// The new rule for passkeys.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedPasskeyRule {
    pub required: bool,
    /// The ids of those who have a role, but no passkey for the console.
    pub without_passkey: Vec<String>,
}

/// A link with which a person allows their first passkey for the console.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasskeyLink {
    /// Of the person.
    pub id: String,
    pub link: String,
    pub expires_ms: u64,
}

/// A link with which somebody becomes an owner.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct OwnerLink {
    pub link: String,
    pub expires_ms: u64,
}
