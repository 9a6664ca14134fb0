//! The secrets of keys for the HTTP API. The cluster stores only their hashes.

use bytes::Bytes;
use folkmoot_cluster::environment::Random;
use folkmoot_wire::proto::{ApiKey, MetaState};

/// The beginning of every secret, by which people and programs recognise it.
pub(crate) const PREFIX: &str = "fmk_";

/// Creates a secret.
pub(crate) fn generate(random: &dyn Random) -> String {
    let mut secret = [0; 24];
    random.fill(&mut secret);
    format!("{PREFIX}{}", hex::encode(secret))
}

/// The hash of a secret. The secret is random, so nobody can find it by trying.
pub(crate) fn hash(secret: &str) -> Bytes {
    let hash = blake3::derive_key("folkmoot v1 api key", secret.as_bytes());
    Bytes::copy_from_slice(&hash)
}

/// The key with this secret.
pub(crate) fn find<'a>(state: &'a MetaState, secret: &str) -> Option<&'a ApiKey> {
    // How long the comparison takes tells nothing about the secret, only about its hash.
    let hash = hash(secret);
    state.api_keys.iter().find(|key| key.hash == hash)
}
