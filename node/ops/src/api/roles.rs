//! Requests and answers about roles, and about passkeys for the console.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::keys::CredentialNames;
use super::rights::Role;

/// The people who have a role.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RoleList {
    pub roles: Vec<RoleHolder>,
    /// Whether signing in to the console requires a passkey.
    pub needs_passkey: bool,
}

/// A person with a role.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RoleHolder {
    pub user: String,
    /// The person's name. Null if they have none, or if their home region does not answer.
    #[schema(required)]
    pub name: Option<String>,
    #[schema(value_type = Role)]
    pub role: String,
    /// The provider, if the person has the role through one of that provider's groups.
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
    /// Confirms the change even if it pauses the person's keys, hooks and bots. They pause if the
    /// new role lacks the right to create them.
    #[serde(default)]
    pub accept_loss: bool,
    /// The caller adopts the keys, hooks and bots that would otherwise be paused.
    #[serde(default)]
    pub adopt: bool,
}

/// A role that has changed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedRole {
    pub user: String,
    #[schema(required)]
    pub role: Option<Role>,
    #[schema(required)]
    pub old: Option<Role>,
    /// The keys of the person's laptops that this change has revoked.
    #[schema(required, nullable = false)]
    pub revoked_keys: Option<Vec<String>>,
    /// The keys that this change has paused. They stay paused until an owner adopts or revokes
    /// them.
    pub remaining_keys: Vec<String>,
    /// All credentials that this change has paused.
    #[schema(required, nullable = false)]
    pub paused: Option<CredentialNames>,
    /// The credentials that the caller has adopted. Present only if the request set `adopt`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub adopted: Option<CredentialNames>,
    /// The ids of other people with the same name. Null: unknown.
    #[schema(required)]
    pub namesakes: Option<Vec<String>>,
    #[schema(required)]
    pub returns: Option<ReturningRole>,
}

/// A higher role that the person will regain, because one of their groups at a provider gives that
/// role. This happens at their next sign-in, or when a node next asks the provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ReturningRole {
    pub role: Role,
    pub provider: String,
    pub group: String,
}

/// Whether signing in to the console requires a passkey.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasskeyRule {
    pub required: bool,
}

/// Whether the console requires a passkey after the change.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedPasskeyRule {
    pub required: bool,
    /// The ids of the people who have a role, but no passkey for the console.
    pub without_passkey: Vec<String>,
}

/// A link with which a person authorises their first passkey for the console.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasskeyLink {
    /// The id of the person.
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
