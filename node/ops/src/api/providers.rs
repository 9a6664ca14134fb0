//! OpenID Connect providers, and who may use a password.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The providers.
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
    /// Identifies the provider's set of people. It outlasts a change of the issuer.
    pub realm: String,
    pub subject_claim: String,
    /// The interval at which signed-in people are checked again with the provider. 0: never.
    pub recheck_seconds: u32,
    /// Set only for a provider from before an upgrade, for which nobody has set `recheck_seconds`.
    /// It is asked hourly, and sessions without a refresh token last a week.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub recheck_by_default: bool,
    pub sign_out_url: String,
    pub scopes: Vec<String>,
    pub name_claim: String,
    pub picture_claim: String,
    pub roles_claim: String,
    /// The role that each of the provider's groups gives.
    pub roles: BTreeMap<String, String>,
    /// The groups that may sign in; `*`: everybody. Empty: people who have an account, an invitation
    /// or a group with a role.
    pub allow: Vec<String>,
    pub redirect_uri: String,
    pub post_logout_redirect_uri: String,
    pub backchannel_logout_uri: String,
}

/// A former provider, whose realm another one can take.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct FormerProvider {
    pub name: String,
    pub issuer: String,
    pub client_id: String,
    pub realm: String,
}

/// How the client secret is sent. `post` forces `client_secret_post`, whichever methods the
/// provider lists.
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

/// The flags of `folkmoot provider set`. Missing fields stay as they are.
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
    /// An alternative to `people`: the realm of a current or former provider.
    pub realm: Option<String>,
    /// Accepts that the keys, hooks and bots of people who lose a role are paused.
    #[serde(default)]
    pub accept_loss: bool,
}

/// How to remove a provider.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct ProviderRemoval {
    /// Accepts that the keys, hooks and bots of people who lose a role are paused.
    pub accept_loss: Option<bool>,
}

/// A provider that is removed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RemovedProvider {
    pub name: String,
    pub removed: bool,
}

/// Links an account to the identity at a provider that may sign in to it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderAttachment {
    pub user: String,
    pub sub: String,
    /// If another account has this `sub`, takes it from that account.
    #[serde(default)]
    pub take: bool,
}

/// An account that is now linked to a provider.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AttachedProvider {
    pub id: String,
    pub sub: String,
    /// The id of the account that had the `sub`.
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

/// The rule for passwords.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasswordRule {
    #[serde(rename = "for")]
    #[schema(value_type = PasswordUsers)]
    pub people: String,
}
