//! Authentication on the admin port: a key in the data folder, which is generated anew at each
//! start. A refused request gets the path of the key's file, so that commands on this machine can
//! find the key.

use std::path::{Path, PathBuf};

use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_node_core::config::Config;
use folkmoot_ops::{Folder, Kind, admin_key};

/// The key that the admin port demands.
pub(super) struct Login {
    /// The hash of the key. Comparing hashes takes the same time for every wrong key.
    hash: blake3::Hash,
    file: PathBuf,
}

impl Login {
    /// Generates the key, and writes it into the data folder. Returns `None` if the admin port is
    /// configured to need no key. Call this only while the node has its store open, so that a
    /// second process cannot replace the key of the first.
    pub(super) fn of(config: &Config, kind: Kind) -> anyhow::Result<Option<Self>> {
        let folder = Folder::new(config.text("data"));
        let file = std::path::absolute(folder.path().join(admin_key::FILE))?;
        if !config.admin_login(kind)? {
            return Ok(None);
        }
        let mut random = [0; 32];
        SystemRandom.fill(&mut random);
        let key = format!("fma_{}", hex::encode(random));
        folder.write(admin_key::FILE, key.as_bytes())?;
        let hash = blake3::hash(key.as_bytes());
        Ok(Some(Self { hash, file }))
    }

    /// Whether `secret` is the key.
    pub(super) fn is(&self, secret: &str) -> bool {
        blake3::hash(secret.as_bytes()) == self.hash
    }

    pub(super) fn file(&self) -> &Path {
        &self.file
    }
}
