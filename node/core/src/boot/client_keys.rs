//! The keys that verify client tokens: the secret, and public keys from the configuration, from a
//! file, or from an identity provider. The node reads the last two again while it runs, so that
//! the issuer can change its key.

use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_edge::{Auth, Grant, Key, KeySource, public_keys};
use folkmoot_ops::Identity;
use folkmoot_wire::proto::MetaState;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use super::{CLUSTER_KEY, Running};
use crate::config::Config;

/// Minimum length of a secret, in bytes, so that it cannot be found by brute force.
const SECRET_MIN: usize = 32;
/// Maximum size of an identity provider's response, in bytes.
const ANSWER_MAX: usize = 256 * 1024;
/// How long an identity provider may take to answer.
const ANSWER_WAIT: Duration = Duration::from_secs(10);
/// Interval between two reads of the keys.
const INTERVAL: Duration = Duration::from_secs(300);
/// Minimum interval between two reads. It applies after a failure, and when a token matches no
/// known key.
const PAUSE: Duration = Duration::from_secs(3);

impl Running {
    /// The secret for client tokens; `None` if another program signs them with a private key.
    #[must_use]
    pub fn jwt_secret(&self) -> Option<String> {
        self.client_keys.secret.lock().clone()
    }

    /// The claims of a client token for `subject` that is valid for `life_ms` from now on.
    #[must_use]
    pub fn grant<'a>(&'a self, subject: &'a str, life_ms: u64) -> Grant<'a> {
        let now_ms = SystemClock.wall_ms();
        Grant {
            subject,
            issuer: &self.issuer,
            audience: &self.audience,
            issued_ms: Some(now_ms),
            expires_ms: now_ms.saturating_add(life_ms),
            ..Grant::default()
        }
    }
}

/// A node's keys for client tokens. They are updated when the shared configuration changes.
pub(super) struct ClientKeys {
    issuer: String,
    audience: String,
    /// The cluster's own secret, which applies while no key is configured.
    default: Option<String>,
    /// The secret with which this node signs.
    secret: Mutex<Option<String>>,
    reader: Mutex<Option<Reader>>,
}

/// The task that reads the keys of a file or a provider.
struct Reader {
    /// The path or the URL.
    place: String,
    /// A verifier with only the keys from `place`. Its clones share these keys.
    auth: Auth,
    _task: AbortOnDropHandle<()>,
}

impl ClientKeys {
    pub(super) fn new(config: &Config, identity: &Identity, meta: &MetaState) -> Self {
        let setting = meta.settings.iter().find(|s| s.key == "jwt_secret");
        let default = setting.map_or(&identity.jwt_secret, |setting| &setting.value);
        Self::with_default(config, (!default.is_empty()).then(|| default.clone()))
    }

    fn with_default(config: &Config, default: Option<String>) -> Self {
        Self {
            issuer: config.text("issuer").to_owned(),
            audience: config.text("audience").to_owned(),
            default,
            secret: Mutex::default(),
            reader: Mutex::default(),
        }
    }

    /// Returns a verifier that accepts no token.
    pub(super) fn without_keys(&self) -> Auth {
        Auth::new(&self.issuer, &self.audience)
    }

    /// Loads the keys of `config`, and returns a verifier of client tokens with all of them except
    /// those in `paused`. `is_complete` is false if `config` lacks a shared key for tokens because
    /// its value was unusable. The cluster's own secret is then not used as a fallback.
    pub(super) fn load(
        &self,
        config: &Config,
        paused: &[&'static str],
        is_complete: bool,
    ) -> anyhow::Result<Auth> {
        check_secrets(config)?;
        let public = [
            "jwt_public_key",
            "jwt_public_key_file",
            "jwt_public_key_url",
        ];
        // Do not accept the cluster's own secret beside another key: everyone who knows it could sign
        // in as any user.
        let has_no_key = is_complete && public.iter().all(|key| config.optional(key).is_none());
        let default = self.default.as_deref().filter(|_| has_no_key);
        let secret = config.optional("jwt_secret").or(default);
        let is_paused = |key: &'static str| paused.contains(&key) && config.optional(key).is_some();
        let origin = Origin::of(config)?.filter(|_| !is_paused("jwt_public_key_url"));
        let mut auth = self.read_from(origin)?;
        let secrets = [
            ("jwt_secret", CLUSTER_KEY, secret),
            ("jwt_old_secret", "old", config.optional("jwt_old_secret")),
        ];
        for (key, kid, secret) in secrets {
            if let Some(secret) = secret.filter(|_| !is_paused(key)) {
                auth = auth.with_hs256(kid, secret.as_bytes());
            }
        }
        if !is_paused("jwt_public_key") {
            auth = auth.with_keys(fixed_keys(config)?);
        }
        *self.secret.lock() = secret.map(str::to_owned);
        Ok(auth.with_paused(paused.first().copied()))
    }

    /// Returns a verifier with only the keys of `origin`. If the origin is unchanged, the keys that
    /// were already read from it are kept.
    fn read_from(&self, origin: Option<Origin>) -> anyhow::Result<Auth> {
        let mut reader = self.reader.lock();
        let Some(origin) = origin else {
            *reader = None;
            return Ok(self.without_keys());
        };
        let place = match &origin {
            Origin::File(path) => path.clone(),
            Origin::Provider { url, .. } => url.to_string(),
        };
        if let Some(held) = reader.as_ref().filter(|held| held.place == place) {
            return Ok(held.auth.clone());
        }
        let auth = self.without_keys();
        let source = auth.key_source();
        if let Origin::File(path) = &origin {
            // An unusable file stops the start, while the operator is watching.
            source.set(read_file(path)?);
        }
        *reader = Some(Reader {
            place,
            auth: auth.clone(),
            _task: AbortOnDropHandle::new(tokio::spawn(keep_reloading(source, origin))),
        });
        Ok(auth)
    }
}

/// Checks the keys in the configuration. Reads no file, and calls no provider.
pub(super) fn check(config: &Config) -> anyhow::Result<()> {
    check_secrets(config)?;
    fixed_keys(config)?;
    Origin::of(config).map(drop)
}

/// Refuses secrets that are too short. One token is enough to guess secrets offline, so a short
/// secret protects nothing.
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

/// Parses the public keys that are written in the configuration itself, in `jwt_public_key`.
fn fixed_keys(config: &Config) -> anyhow::Result<Vec<Key>> {
    match config.optional("jwt_public_key") {
        Some(text) => parse(text).context("jwt_public_key"),
        None => Ok(Vec::new()),
    }
}

/// Reloads the keys at intervals, and whenever a client's token matches no known key.
async fn keep_reloading(mut source: KeySource, origin: Origin) {
    let mut failed = String::new();
    loop {
        match origin.read().await {
            Ok(keys) => {
                failed.clear();
                let count = keys.len();
                if source.set(keys) {
                    tracing::info!(keys = count, "using new keys for client tokens");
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

/// A source of public keys that can change while the node runs.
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
    use folkmoot_edge::{SigningKey, issue};
    use folkmoot_wire::Code;

    use super::*;
    use crate::config::Layers;

    fn load(config: &Config, paused: &[&'static str], is_complete: bool) -> anyhow::Result<Auth> {
        let keys = ClientKeys::with_default(config, Some("d".repeat(SECRET_MIN)));
        keys.load(config, paused, is_complete)
    }

    async fn refusal(auth: &Auth, letter: u8) -> Option<Code> {
        let grant = Grant {
            subject: "ann",
            issuer: "folkmoot",
            audience: "folkmoot",
            expires_ms: 60_000,
            ..Grant::default()
        };
        let token = issue(&SigningKey::Hs256(vec![letter; SECRET_MIN]), "k", &grant).unwrap();
        let checked = auth.check_with_new_keys(&token, 0).await;
        checked.err().map(|fault| fault.code)
    }

    #[tokio::test]
    async fn a_paused_secret_stops_only_its_tokens_and_the_default_does_not_replace_it() {
        let secrets = [("jwt_secret", "n"), ("jwt_old_secret", "o")];
        let layers = Layers {
            flags: secrets
                .map(|(key, letter)| (key, letter.repeat(SECRET_MIN)))
                .to_vec(),
            ..Layers::default()
        };
        let auth = load(&Config::load(layers).unwrap(), &["jwt_secret"], true).unwrap();
        assert_eq!(refusal(&auth, b'o').await, None);
        assert_eq!(refusal(&auth, b'n').await, Some(Code::TokenExpired));
        assert_eq!(refusal(&auth, b'd').await, Some(Code::TokenExpired));

        let without = Config::load(Layers::default()).unwrap();
        for (is_complete, expected) in [(true, None), (false, Some(Code::TokenSignature))] {
            let auth = load(&without, &[], is_complete).unwrap();
            assert_eq!(refusal(&auth, b'd').await, expected);
        }
    }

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
            assert!(load(&config(key, SECRET_MIN), &[], true).is_ok(), "{key}");
            let short = config(key, SECRET_MIN - 1);
            assert!(load(&short, &[], true).is_err(), "{key}");
            let refusal = check(&short).unwrap_err().to_string();
            assert!(
                refusal.contains(key) && !refusal.contains("sss"),
                "{refusal}"
            );
        }
    }
}
