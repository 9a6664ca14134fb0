//! The layer of the values that a cluster shares: above the defaults, and below all that a node
//! sets itself.

#[cfg(test)]
mod tests;

use anyhow::Context;
use folkmoot_replication::meta::shared_config::Values;

use super::{Config, ConfigError, KEYS, Key, nearest};

pub(super) const ORIGIN: &str = "the shared configuration";

/// When a change of a shared value takes effect on a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    AtOnce,
    AtStart,
    /// Like `AtStart`, but a node that cannot use the value does not start. Otherwise it would
    /// accept the wrong tokens, keep files where no other node finds them, or pay with play money.
    RequiredAtStart,
    /// Like `AtOnce`, but a node that cannot use the value refuses the tokens that depend on it,
    /// and does not start again.
    RequiredAtOnce,
}

/// The keys that can be shared, in groups. A node uses all shared values of a group, or none.
#[rustfmt::skip]
const GROUPS: &[(Effect, &[&str])] = &[
    (Effect::RequiredAtStart, &["issuer", "audience"]),
    (Effect::RequiredAtOnce, &["jwt_secret", "jwt_old_secret", "jwt_public_key", "jwt_public_key_url"]),
    (Effect::RequiredAtStart, &["s3_bucket", "s3_endpoint", "s3_addressing", "s3_checksums", "s3_region", "s3_credentials", "s3_key_id", "s3_secret"]),
    (Effect::RequiredAtStart, &["ledger_url", "ledger_secret", "opening_balance"]),
    (Effect::AtOnce, &["sends_per_second", "sends_burst", "work_ms", "user_sessions"]),
    (Effect::AtOnce, &["messages_daily_mb", "groups_daily", "adds_daily", "added_daily", "lookups_daily"]),
    (Effect::AtOnce, &["api_requests_per_second"]),
    (Effect::AtOnce, &["api_batch_users", "api_batch_messages"]),
    (Effect::AtOnce, &["listed_conversations"]),
    (Effect::AtOnce, &["user_streams", "node_streams", "stream_text_kib", "stream_pause_seconds"]),
    (Effect::AtOnce, &["push_templates_kib"]),
    (Effect::AtOnce, &["find_users"]),
    (Effect::AtOnce, &["link_previews"]),
    (Effect::AtStart, &["preview_networks"]),
    (Effect::AtStart, &["encryption"]),
    (Effect::AtStart, &["named_members"]),
    (Effect::AtStart, &["media_url"]),
    (Effect::AtStart, &["media_file_mb", "media_daily_mb"]),
    (Effect::AtStart, &["push_contact", "push_networks"]),
    (Effect::AtStart, &["apns_key", "apns_key_id", "apns_team", "apns_app", "apns_url", "apns_sandbox_url"]),
    (Effect::AtStart, &["fcm_account", "fcm_url"]),
    (Effect::AtStart, &["push_url", "push_secret"]),
    (Effect::AtStart, &["push_makers"]),
];

pub(super) fn effect(name: &str) -> Option<Effect> {
    let group = GROUPS.iter().find(|(_, names)| names.contains(&name));
    group.map(|(effect, _)| *effect)
}

/// The names of the keys that can be shared.
pub fn names() -> impl Iterator<Item = &'static str> {
    GROUPS.iter().flat_map(|(_, names)| names.iter().copied())
}

/// Whether running nodes apply a change of this key without a restart.
#[must_use]
pub fn holds_at_once(name: &str) -> bool {
    matches!(effect(name), Some(Effect::AtOnce | Effect::RequiredAtOnce))
}

/// Whether the value of this key may be shown. An unknown key may be a misspelt secret.
#[must_use]
pub fn is_public(name: &str) -> bool {
    key(name).is_ok_and(|key| !key.secret)
}

/// Looks up a key that can be shared, by its name.
///
/// # Errors
/// When there is none, or it cannot be shared.
pub fn key(name: &str) -> Result<&'static Key, ConfigError> {
    match KEYS.iter().find(|key| key.name == name) {
        Some(key) if effect(name).is_some() => Ok(key),
        Some(key) => Err(ConfigError::NotShared { key: key.name }),
        None => Err(ConfigError::Unknown {
            origin: ORIGIN.to_owned(),
            key: name.to_owned(),
            nearest: nearest(name),
        }),
    }
}

/// The configuration of a node with the shared values that it can use.
#[derive(Debug)]
pub struct Combined {
    pub config: Config,
    /// The shared keys that the node cannot use, each with the reason.
    pub unusable: Values,
}

impl Combined {
    /// Returns the configuration with which the node may start.
    ///
    /// # Errors
    /// When the node cannot use a value without which it must not run.
    pub fn for_start(self) -> anyhow::Result<Config> {
        let mut unusable = self.unusable.into_iter();
        let required = [Effect::RequiredAtStart, Effect::RequiredAtOnce].map(Some);
        match unusable.find(|(name, _)| required.contains(&effect(name))) {
            Some((_, why)) => Err(anyhow::Error::msg(why)).context(
                "this node cannot use the shared configuration, and must not run without it. Correct or override these keys on this node",
            ),
            None => Ok(self.config),
        }
    }
}

impl Config {
    /// Adds shared values to a node's own configuration. `check_services` runs the checks that only
    /// the services can make, such as of the format of a key.
    pub fn with_shared(
        &self,
        shared: &Values,
        check_services: impl Fn(&Self) -> anyhow::Result<()>,
    ) -> Combined {
        let unknown = |name: &String| Some((name.clone(), key(name).err()?.to_string()));
        let mut unusable: Values = shared.keys().filter_map(unknown).collect();
        let mut config = self.clone();
        for (_, names) in GROUPS {
            let open = KEYS
                .iter()
                .filter(|key| names.contains(&key.name) && !self.is_set(key.name));
            let values: Vec<_> = open
                .filter_map(|key| Some((key, shared.get(key.name)?)))
                .collect();
            if values.is_empty() {
                continue;
            }
            let mut extended = config.clone();
            for &(key, text) in &values {
                extended.set(key, text.clone(), ORIGIN.to_owned());
            }
            let checked = extended.check().map_err(anyhow::Error::from);
            match checked.and_then(|()| check_services(&extended)) {
                Ok(()) => config = extended,
                Err(error) => {
                    let names = values.iter().map(|(key, _)| key.name.to_owned());
                    unusable.extend(names.map(|name| (name, format!("{error:#}"))));
                }
            }
        }
        Combined { config, unusable }
    }
}
