//! Keys: with scopes for the HTTP API, or with a role for the admin API.

use std::fmt;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::rights::Role;

/// All API keys.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KeyList {
    pub keys: Vec<KeyDetails>,
}

/// A key without its secret.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KeyDetails {
    pub name: String,
    pub scopes: Vec<String>,
    #[schema(required)]
    pub role: Option<Role>,
    /// For a key from `folkmoot login`: the id of the person who logged in.
    #[schema(required)]
    pub user: Option<String>,
    /// The groups to which the key's scopes are limited. Empty: all groups.
    pub groups: Vec<String>,
    /// The key's creator: the id of a person, or `key:NAME`. Null: the key was created on a node's
    /// machine, or the creator is unknown.
    #[schema(required)]
    pub made_by: Option<String>,
    /// The time of creation, as an HTTP date. `expires` has the same format.
    pub created: String,
    pub created_ms: u64,
    #[schema(required)]
    pub expires: Option<String>,
    /// When the key expires. Null: never.
    #[schema(required)]
    pub expires_ms: Option<u64>,
    pub expired: bool,
    /// Why the key is paused, and how to adopt it. Null: it is not paused.
    #[schema(required)]
    pub paused: Option<String>,
}

/// A key to create, with either scopes or a role.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewKey {
    pub name: String,
    #[serde(default)]
    pub scopes: Vec<String>,
    #[schema(value_type = Option<Role>)]
    pub role: Option<String>,
    /// The groups to which the key's scopes are limited. Default: all groups.
    #[serde(default)]
    pub groups: Vec<String>,
    /// How long the key lasts. Default: until somebody revokes it.
    pub seconds: Option<u64>,
}

/// A new key.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct CreatedKey {
    #[serde(flatten)]
    pub details: KeyDetails,
    /// The secret, which the cluster cannot show again.
    pub key: String,
}

/// Identifies an API key.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KeyName {
    pub name: String,
}

/// A key that is revoked.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RevokedKey {
    pub name: String,
    pub revoked: bool,
    /// The credentials that this key created, which are now paused. Missing if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub paused: Option<CredentialNames>,
}

/// A set of credentials, by name.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CredentialNames {
    pub keys: Vec<String>,
    pub hooks: Vec<u32>,
    pub bots: Vec<String>,
    /// Whether the set includes the moderation check.
    pub check: bool,
    /// Whether the set includes the backup.
    pub backup: bool,
    /// Whether the set includes the incoming webhooks that applications created before the cluster
    /// reached apply version 18.
    pub old_webhooks: bool,
    /// The settings in the set. Each is `provider:NAME`, `role:USER` or a key of the shared
    /// configuration. Missing if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
}

impl CredentialNames {
    /// Whether the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl fmt::Display for CredentialNames {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let keys = self.keys.iter().map(|name| format!("key {name}"));
        let hooks = self.hooks.iter().map(|id| format!("hook {id}"));
        let bots = self.bots.iter().map(|name| format!("bot {name}"));
        let settings = self.settings.iter().map(|name| format!("setting {name}"));
        let others = [
            self.check.then_some("the check"),
            self.backup.then_some("the backup"),
            self.old_webhooks.then_some("any old webhooks"),
        ];
        let others = others.into_iter().flatten().map(str::to_owned);
        let all: Vec<String> = keys
            .chain(hooks)
            .chain(bots)
            .chain(settings)
            .chain(others)
            .collect();
        f.write_str(&all.join(", "))
    }
}

/// The credentials to adopt. The caller becomes their creator.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[serde(deny_unknown_fields)]
#[group(required = true)]
#[command(
    arg_required_else_help = true,
    about = "Become the creator of keys, hooks and bots, so that paused ones work again",
    long_about = "Become the creator of keys, hooks and bots. They work only while their \
    creator could create them, and are paused otherwise. Adopting changes no secret and no URL: \
    replace what the former creator may still know or control."
)]
pub struct Adoption {
    #[serde(default)]
    #[arg(long = "key", value_name = "NAME", help = "A key; can be repeated")]
    pub keys: Vec<String>,
    #[serde(default)]
    #[arg(long = "hook", value_name = "NUMBER", help = "A hook; can be repeated")]
    pub hooks: Vec<u32>,
    #[serde(default)]
    #[arg(long = "bot", value_name = "NAME", help = "A bot; can be repeated")]
    pub bots: Vec<String>,
    /// The settings to adopt. Each is `provider:NAME`, `role:USER` or a key of the shared
    /// configuration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[arg(
        long = "setting",
        value_name = "NAME",
        help = "`provider:NAME`, `role:USER` or a key of the shared configuration; can be repeated"
    )]
    pub settings: Vec<String>,
    /// Also adopts the moderation check.
    #[serde(default)]
    #[arg(long, help = "The moderation check")]
    pub check: bool,
    /// Also adopts the backup, with its place and its key.
    #[serde(default)]
    #[arg(long, help = "The backup; `folkmoot backup ls` shows its place")]
    pub backup: bool,
    /// Also adopts all incoming webhooks that applications created before the cluster reached apply
    /// version 18.
    #[serde(default)]
    #[arg(
        long,
        help = "All incoming webhooks that applications created before the upgrade from release 58b039a"
    )]
    pub old_webhooks: bool,
    /// Also adopts everything that is paused.
    #[serde(default)]
    #[arg(long, help = "Everything that is paused; `folkmoot doctor` lists it")]
    pub all_paused: bool,
}
