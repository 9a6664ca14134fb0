//! The secrets of keys for the HTTP API and the admin API. The cluster stores only their hashes.

use std::time::{Duration, UNIX_EPOCH};

use axum::http::{HeaderMap, header};
use bytes::Bytes;
use folkmoot_api::Scope;
use folkmoot_cluster::environment::Random;
use folkmoot_replication::meta::creators::Credential;
use folkmoot_wire::proto::{ApiKey, MetaState};
use folkmoot_wire::{Code, Fault};

/// The prefix of every secret, by which people and programs recognise it.
pub(crate) const PREFIX: &str = "fmk_";
/// The scope that reads the metrics on the clients' port.
pub(crate) const METRICS: &str = "metrics";

/// The API key or client token in the header `Authorization: Bearer`.
pub(crate) fn bearer(headers: &HeaderMap) -> Option<&str> {
    let header = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, secret) = header.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| secret.trim())
}

/// Creates a secret.
pub fn generate(random: &dyn Random) -> String {
    let mut secret = [0; 24];
    random.fill(&mut secret);
    format!("{PREFIX}{}", hex::encode(secret))
}

/// Hashes a secret. The secret is random, so it cannot be found by brute force.
pub fn hash(secret: &str) -> Bytes {
    let hash = blake3::derive_key("folkmoot v1 api key", secret.as_bytes());
    Bytes::copy_from_slice(&hash)
}

/// Hashes the secret of a key that has a role, an expiry time or a list of groups. An older node
/// would not enforce these limits, so this hash differs from [`hash`], and such a node does not
/// recognise the key at all.
pub fn hash_of_limited(secret: &str) -> Bytes {
    let hash = blake3::derive_key("folkmoot v1 limited key", secret.as_bytes());
    Bytes::copy_from_slice(&hash)
}

/// The names of all scopes.
pub fn scopes() -> impl Iterator<Item = &'static str> {
    Scope::ALL.iter().map(|scope| scope.name()).chain([METRICS])
}

/// Returns the API key with this secret. Fails if it is unknown, has expired or is paused.
pub fn valid<'a>(state: &'a MetaState, secret: &str, now_ms: u64) -> Result<&'a ApiKey, Fault> {
    // The comparison need not take constant time: its timing reveals something only about the hash,
    // not the secret.
    let hashes = [hash(secret), hash_of_limited(secret)];
    let Some(key) = state.api_keys.iter().find(|key| hashes.contains(&key.hash)) else {
        let detail = "this node does not know the key: it is wrong, or it was revoked";
        return Err(Fault::new(Code::TokenSignature, detail));
    };
    if key.expires_ms == 0 || key.expires_ms > now_ms {
        return Credential::Key(key).check(state, now_ms).map(|()| key);
    }
    let end = httpdate::fmt_http_date(UNIX_EPOCH + Duration::from_millis(key.expires_ms));
    let advice = match key.user.is_empty() {
        true => "an owner can create a new one with `folkmoot key create`",
        false => "run `folkmoot login` again",
    };
    let detail = format!("the key {} expired on {end}: {advice}", key.name);
    Err(Fault::new(Code::TokenExpired, detail))
}
