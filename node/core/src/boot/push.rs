//! The settings of the push notifications.

use folkmoot_push::{ApnsOptions, FcmOptions, OtherOptions, PushOptions};

use super::Addresses;
use crate::config::{Config, ConfigError};

pub(super) fn options(config: &Config, at: &Addresses) -> Result<PushOptions, ConfigError> {
    let mut options = options_at(config, &at.advertise.host())?;
    options.networks = options.networks.without(at.http_sockets());
    Ok(options)
}

/// Checks the keys of the push services, without calling them.
pub(super) fn check(config: &Config) -> anyhow::Result<()> {
    Ok(folkmoot_push::check(options_at(config, "localhost")?)?)
}

fn options_at(config: &Config, host: &str) -> Result<PushOptions, ConfigError> {
    let contact = config.optional("push_contact").map(str::to_owned);
    let text = |key| config.text(key).to_owned();
    let has = |key| config.optional(key).is_some();
    Ok(PushOptions {
        contact: contact.unwrap_or_else(|| format!("https://{host}")),
        networks: config.networks("push_networks")?,
        apns: has("apns_key").then(|| ApnsOptions {
            url: text("apns_url"),
            sandbox_url: config.optional("apns_sandbox_url").map(str::to_owned),
            key: text("apns_key"),
            key_id: text("apns_key_id"),
            team: text("apns_team"),
            apps: text("apns_app"),
        }),
        fcm: has("fcm_account").then(|| FcmOptions {
            url: text("fcm_url"),
            account: text("fcm_account"),
        }),
        makers: config.optional("push_makers").map(str::to_owned),
        sessions: config.sessions()?,
        other: has("push_url").then(|| OtherOptions {
            url: text("push_url"),
            secret: text("push_secret"),
        }),
    })
}
