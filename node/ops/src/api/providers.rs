//! OpenID Connect providers, and who may use a password.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The sign-in providers.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderList {
    pub providers: Vec<ProviderSettings>,
    /// The former providers, the newest first.
    pub former: Vec<FormerProvider>,
    pub passwords: PasswordUsers,
}

/// A provider without its secret, and the URLs to register at the provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderSettings {
    pub name: String,
    pub label: String,
    pub issuer: String,
    pub client_id: String,
    pub has_secret: bool,
    pub client_auth: ClientAuth,
    /// Identifies the set of accounts that belong to the provider. The realm can stay the same when
    /// the issuer changes.
    pub realm: String,
    pub subject_claim: String,
    /// How often nodes ask the provider whether a signed-in person still has access (a recheck). 0:
    /// never.
    pub recheck_seconds: u32,
    /// Present only if the provider was added with an earlier release, and nobody has set its
    /// `recheck_seconds`. Its people are then rechecked hourly, and sessions without a refresh
    /// token last a week.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub recheck_by_default: bool,
    pub sign_out_url: String,
    pub scopes: Vec<String>,
    pub name_claim: String,
    pub picture_claim: String,
    pub roles_claim: String,
    /// The role that each of the provider's groups gives.
    pub roles: BTreeMap<String, String>,
    /// The provider's groups whose members may sign in; `*`: everybody. If the list is empty, a
    /// person needs an account, an invitation, or membership in a group that gives a role.
    pub allow: Vec<String>,
    pub redirect_uri: String,
    pub post_logout_redirect_uri: String,
    pub backchannel_logout_uri: String,
}

/// A provider that is no longer configured. Another provider can take over its `realm`, and with it
/// the linked accounts.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct FormerProvider {
    pub name: String,
    pub issuer: String,
    pub client_id: String,
    pub realm: String,
}

/// How the client secret is sent. `post` uses the method `client_secret_post`, even if the provider
/// does not advertise it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ClientAuth {
    Auto,
    Post,
}

/// Whether the ids from a changed provider still identify the same people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ProviderPeople {
    Same,
    Other,
}

/// The flags of `folkmoot provider set`. Omitted fields keep their values.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderChange {
    pub name: String,
    pub label: Option<String>,
    pub issuer: Option<String>,
    pub client_id: Option<String>,
    pub client_secret: Option<String>,
    pub client_auth: Option<ClientAuth>,
    pub scopes: Option<Vec<String>>,
    pub subject_claim: Option<String>,
    pub name_claim: Option<String>,
    pub picture_claim: Option<String>,
    pub roles_claim: Option<String>,
    pub roles: Option<BTreeMap<String, String>>,
    pub allow: Option<Vec<String>>,
    pub recheck_seconds: Option<u32>,
    pub sign_out_url: Option<String>,
    pub people: Option<ProviderPeople>,
    /// Takes over the accounts of the current or former provider that has this `realm`. Use it
    /// instead of `people`.
    pub realm: Option<String>,
    /// Confirms the change even if people lose a role through it, and their keys, hooks and bots
    /// are therefore paused.
    #[serde(default)]
    pub accept_loss: bool,
}

/// How to remove a provider.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct ProviderRemoval {
    /// Confirms the change even if people lose a role through it, and their keys, hooks and bots
    /// are therefore paused.
    pub accept_loss: Option<bool>,
}

/// A provider that is removed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RemovedProvider {
    pub name: String,
    pub removed: bool,
}

/// Links an identity at a provider (`sub`) to an account (`user`), so that the identity can sign in
/// to the account.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderAttachment {
    pub user: String,
    pub sub: String,
    /// If this `sub` is linked to another account, unlinks it from that account.
    #[serde(default)]
    pub take: bool,
}

/// An account that is now linked to a provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AttachedProvider {
    pub id: String,
    pub sub: String,
    /// The id of the account to which the `sub` was linked before.
    #[schema(required)]
    pub taken_from: Option<String>,
}

/// The account to unlink from a provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderDetachment {
    pub user: String,
}

/// An account that is no longer linked to a provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DetachedProvider {
    pub id: String,
    pub detached: bool,
}

/// The people who may use a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum PasswordUsers {
    Everybody,
    Owners,
}

/// The setting for who may sign in with a password.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasswordRule {
    #[serde(rename = "for")]
    #[schema(value_type = PasswordUsers)]
    pub people: String,
}
