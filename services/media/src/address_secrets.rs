//! The secrets that sign the access keys in the URLs of files.
//!
//! They are derived from the gossip keys, so all nodes have them, and replacing a leaked gossip key
//! replaces them too. A node keeps a replaced secret in its data folder until the last URL signed
//! with it has expired.

#[cfg(test)]
mod tests;

use folkmoot_data_folder::{Folder, Identity};
use serde::{Deserialize, Serialize};

use crate::cdn::CdnSecrets;

/// How long the access key in a file's URL is valid, in milliseconds.
pub const KEY_MS: u64 = 3_600_000;
const FILE: &str = "media.keys";

type Key = [u8; 32];

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Secret {
    key: Key,
    /// Until when the node accepts a replaced secret, in milliseconds since 1970.
    until_ms: Option<u64>,
}

/// The secrets with which a node signs and verifies the access keys in the URLs of files.
#[derive(Clone)]
pub struct AddressSecrets {
    signing: Key,
    accepted: Vec<Secret>,
}

fn derive(gossip_key: &Key) -> Key {
    blake3::derive_key("folkmoot v1 addresses of files", gossip_key)
}

fn for_cdn(secret: &Key) -> Key {
    blake3::derive_key("folkmoot v1 addresses at a CDN", secret)
}

impl CdnSecrets for AddressSecrets {
    fn current(&self) -> Key {
        for_cdn(self.signing())
    }

    fn valid_at(&self, now_ms: u64) -> Vec<Key> {
        self.accepted(now_ms).map(for_cdn).collect()
    }
}

impl AddressSecrets {
    /// Derives the secrets from the gossip keys at startup, and adds replaced ones that are still
    /// valid.
    pub fn open(folder: &Folder, identity: &Identity, now_ms: u64) -> anyhow::Result<Self> {
        let gossip_keys = identity.gossip_keys()?;
        let current = gossip_keys.iter().map(|(_, gossip_key)| Secret {
            key: derive(gossip_key),
            until_ms: None,
        });
        let mut accepted: Vec<Secret> = current.collect();
        // Losing this file is harmless: browsers only have to ask for new URLs.
        let text = folder.read(FILE).unwrap_or_default();
        let stored: Vec<Secret> = serde_json::from_str(&text).unwrap_or_default();
        for &Secret { key, until_ms } in &stored {
            let until_ms = until_ms.unwrap_or(now_ms + KEY_MS);
            if until_ms > now_ms && accepted.iter().all(|secret| secret.key != key) {
                let until_ms = Some(until_ms);
                accepted.push(Secret { key, until_ms });
            }
        }
        if accepted != stored
            && let Err(error) = folder.write(FILE, &serde_json::to_vec(&accepted)?)
        {
            tracing::warn!(
                "{error:#}: addresses of files may end early when you replace the gossip key"
            );
        }
        let (_, gossip_key) = identity.gossip_key()?;
        let signing = derive(&gossip_key);
        Ok(Self { signing, accepted })
    }

    /// The secret that signs new URLs.
    pub fn signing(&self) -> &Key {
        &self.signing
    }

    /// The secrets whose signatures are accepted at this time.
    pub fn accepted(&self, now_ms: u64) -> impl Iterator<Item = &Key> {
        let is_valid = move |secret: &&Secret| secret.until_ms.is_none_or(|until| until > now_ms);
        self.accepted
            .iter()
            .filter(is_valid)
            .map(|secret| &secret.key)
    }
}
