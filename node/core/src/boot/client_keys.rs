//! The keys that verify client tokens: the secret, and public keys from the configuration, from a
//! file, or from an identity provider. The node reads the last two again while it runs, so that
//! the issuer can change its key.

use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_edge::{Auth, Key, KeySource, public_keys};
use folkmoot_ops::Identity;
use folkmoot_wire::proto::MetaState;
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use super::CLUSTER_KEY;
use crate::config::Config;

/// Shortest secret, in bytes, that nobody can guess by trying.
const SECRET_MIN: usize = 32;
/// Length of the longest answer of an identity provider, in bytes.
const ANSWER_MAX: usize = 256 * 1024;
/// How long an identity provider may take to answer.
const ANSWER_WAIT: Duration = Duration::from_secs(10);
/// How often to read the keys.
const INTERVAL: Duration = Duration::from_secs(300);
/// The shortest time between two attempts, after a failure or for tokens that no key fits.
const PAUSE: Duration = Duration::from_secs(3);

/// The secret with which this node signs and verifies client tokens. `None` if there are public
/// keys instead.
pub(super) fn secret(config: &Config, identity: &Identity, meta: &MetaState) -> Option<String> {
    if let Some(secret) = config.optional("jwt_secret") {
        return Some(secret.to_owned());
    }
    let public = [
        "jwt_public_key",
        "jwt_public_key_file",
        "jwt_public_key_url",
    ];
    if public.iter().any(|key| config.optional(key).is_some()) {
        // Do not accept the cluster's own secret too: everyone who knows it could sign in as any
        // user.
        return None;
    }
    let setting = meta.settings.iter().find(|s| s.key == "jwt_secret");
    setting
        .map(|setting| setting.value.clone())
        .or_else(|| Some(identity.jwt_secret.clone()))
        .filter(|secret| !secret.is_empty())
}

/// The check of client tokens, and the task that keeps its public keys up to date, if there is
/// one.
pub(super) fn auth(
    config: &Config,
    secret: Option<&str>,
) -> anyhow::Result<(Auth, Option<AbortOnDropHandle<()>>)> {
    check_secrets(config)?;
    let mut auth = Auth::new(config.text("issuer"), config.text("audience"));
    if let Some(secret) = secret {
        auth = auth.with_hs256(CLUSTER_KEY, secret.as_bytes());
    }
    if let Some(secret) = config.optional("jwt_old_secret") {
        auth = auth.with_hs256("old", secret.as_bytes());
    }
    let (fixed, source) = (fixed_keys(config)?, auth.key_source());
    source.set(fixed.clone());
    let Some(origin) = Origin::of(config)? else {
        return Ok((auth, None));
    };
    if let Origin::File(path) = &origin {
        // An unusable file stops the start, while the operator is watching.
        source.set([&fixed[..], &read_file(path)?].concat());
    }
    let task = tokio::spawn(keep(source, fixed, origin));
    Ok((auth, Some(AbortOnDropHandle::new(task))))
}

/// Checks the keys in the configuration. Reads no file, and calls no provider.
pub(super) fn check(config: &Config) -> anyhow::Result<()> {
    check_secrets(config)?;
    fixed_keys(config)?;
    Origin::of(config).map(drop)
}

/// One token is enough to try secrets offline, so a short secret protects nothing.
fn check_secrets(config: &Config) -> anyhow::Result<()> {
    for key in ["jwt_secret", "jwt_old_secret"] {
        if (config.optional(key)).is_some_and(|secret| secret.len() < SECRET_MIN) {
            bail!(
                "`{key}` needs at least {SECRET_MIN} bytes, or a user could guess it and sign in as anybody. \
                 Create a secret with `openssl rand -hex 32`, and give it to your application too"
            );
        }
    }
    Ok(())
}

fn fixed_keys(config: &Config) -> anyhow::Result<Vec<Key>> {
    match config.optional("jwt_public_key") {
        Some(text) => parse(text).context("jwt_public_key"),
        None => Ok(Vec::new()),
    }
}

/// Reads the keys regularly, and when no known key fits the token of a client.
async fn keep(mut source: KeySource, fixed: Vec<Key>, origin: Origin) {
    let mut failed = String::new();
    loop {
        match origin.read().await {
            Ok(keys) => {
                failed.clear();
                if source.set([&fixed[..], &keys].concat()) {
                    tracing::info!(keys = keys.len(), "using new keys for client tokens");
                }
            }
            // Keep the old keys, and log each reason once.
            Err(error) => {
                let why = format!("{error:#}");
                if why != failed {
                    tracing::warn!(why, "cannot read the keys for client tokens: trying again");
                    failed = why;
                }
            }
        }
        source.answer();
        let read = Instant::now();
        let interval = if failed.is_empty() { INTERVAL } else { PAUSE };
        tokio::select! {
            () = sleep_until(read + interval) => {}
            () = source.requested() => sleep_until(read + PAUSE).await,
        }
    }
}

fn parse(text: &str) -> anyhow::Result<Vec<Key>> {
    public_keys(text).map_err(anyhow::Error::msg)
}

fn read_file(path: &str) -> anyhow::Result<Vec<Key>> {
    let text = std::fs::read_to_string(path).map_err(anyhow::Error::from);
    text.and_then(|text| parse(&text))
        .with_context(|| format!("jwt_public_key_file: {path}"))
}

/// Where keys come from that can change.
enum Origin {
    File(String),
    /// An identity provider, which publishes a set of JSON Web Keys.
    Provider {
        url: reqwest::Url,
        http: reqwest::Client,
    },
}

impl Origin {
    fn of(config: &Config) -> anyhow::Result<Option<Self>> {
        let file = config.optional("jwt_public_key_file");
        match (file, config.optional("jwt_public_key_url")) {
            (None, None) => Ok(None),
            (Some(_), Some(_)) => bail!("set either jwt_public_key_file or jwt_public_key_url"),
            (Some(path), None) => Ok(Some(Self::File(path.to_owned()))),
            (None, Some(url)) => Self::provider(url).map(Some),
        }
    }

    fn provider(url: &str) -> anyhow::Result<Self> {
        let url: reqwest::Url = url.parse().context("jwt_public_key_url")?;
        if !matches!(url.scheme(), "https" | "http") {
            bail!("jwt_public_key_url must begin with https://");
        }
        let http = reqwest::Client::builder()
            .timeout(ANSWER_WAIT)
            .user_agent(folkmoot_outgoing::USER_AGENT)
            .redirect(reqwest::redirect::Policy::none())
            .build()?;
        Ok(Self::Provider { url, http })
    }

    async fn read(&self) -> anyhow::Result<Vec<Key>> {
        match self {
            Self::File(path) => read_file(path),
            Self::Provider { url, http } => {
                let keys = fetch(http, url).await.and_then(|text| parse(&text));
                keys.with_context(|| format!("jwt_public_key_url: {url}"))
            }
        }
    }
}

async fn fetch(http: &reqwest::Client, url: &reqwest::Url) -> anyhow::Result<String> {
    let mut response = http.get(url.clone()).send().await?;
    if response.status() != reqwest::StatusCode::OK {
        bail!("the answer has the status {}", response.status());
    }
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        if body.len() + chunk.len() > ANSWER_MAX {
            bail!("the answer has more than {ANSWER_MAX} bytes");
        }
        body.extend_from_slice(&chunk);
    }
    String::from_utf8(body).context("the answer is not text")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Layers;

    #[test]
    fn a_short_secret_is_refused_and_not_shown() {
        let config = |key, length| {
            let layers = Layers {
                flags: vec![(key, "s".repeat(length))],
                ..Layers::default()
            };
            Config::load(layers).unwrap()
        };
        for key in ["jwt_secret", "jwt_old_secret"] {
            assert!(auth(&config(key, SECRET_MIN), None).is_ok(), "{key}");
            let short = config(key, SECRET_MIN - 1);
            assert!(auth(&short, None).is_err(), "{key}");
            let refusal = check(&short).unwrap_err().to_string();
            assert!(
                refusal.contains(key) && !refusal.contains("sss"),
                "{refusal}"
            );
        }
    }
}
