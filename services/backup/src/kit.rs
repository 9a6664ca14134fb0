//! What a cluster has outside of its shards: the key of its CA, its secrets and its configuration.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Context;
use folkmoot_data_folder::Identity;
use folkmoot_wire::NodeId;
use serde::{Deserialize, Serialize};

use crate::keys::RecoveryKey;
use crate::location::{Location, Storage};
use crate::names::{KITS, label_of};
use crate::repository::{Reader, Repository};

/// The recovery kit: the identity, keys and configuration for a restored cluster's first node.
#[derive(Clone, Serialize, Deserialize)]
pub struct Kit {
    /// The content of `identity.json` on the node that has written the kit.
    pub identity: String,
    /// The certificate of the CA. Like `ca_key` and `node_key`, it is in PEM format.
    pub ca_certificate: String,
    pub ca_key: String,
    pub node_key: String,
    /// The configuration keys that the operator has set on the node that has written the kit.
    pub configuration: BTreeMap<String, String>,
}

impl Kit {
    /// The node that has written the kit.
    ///
    /// # Errors
    /// When its identity is unreadable.
    pub fn node(&self) -> anyhow::Result<NodeId> {
        let identity: Identity = serde_json::from_str(&self.identity)?;
        Ok(NodeId(identity.node))
    }

    /// Whether the repository has a kit.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn exists(repository: &Repository) -> anyhow::Result<bool> {
        Ok(!list(&repository.storage).await?.is_empty())
    }

    /// Adds this kit to a backup.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn save(&self, repository: &Repository, now_ms: u64) -> anyhow::Result<()> {
        let (label, json) = (format!("{KITS}/{now_ms}"), serde_json::to_vec(self)?);
        repository.put_sealed(&label, json.into()).await.map(drop)
    }

    /// Reads the newest kit.
    ///
    /// # Errors
    /// When there is none, or it cannot be read.
    pub async fn read(reader: &Reader) -> anyhow::Result<Self> {
        let kits = list(&reader.repository.storage).await?;
        let (_, name) = kits.last().context(NO_KIT)?;
        let json = reader.get(name).await?;
        serde_json::from_slice(&json).with_context(|| format!("cannot read {name}"))
    }
}

/// Opens a backup, even one that has lost its label (`repository.json`): the kit names the cluster
/// too, and only the right key opens the kit.
///
/// # Errors
/// As [`Reader::open`].
pub async fn open_backup(location: &Location, key: RecoveryKey) -> anyhow::Result<Reader> {
    let key = Arc::new(key);
    let error = match Reader::open(location, Arc::clone(&key)).await {
        Ok(reader) => return Ok(reader),
        Err(error) => error,
    };
    let from_kit = async {
        let mut reader = Reader::without_label(location, key).await?;
        let kit = Kit::read(&reader).await.ok()?;
        let identity: serde_json::Value = serde_json::from_str(&kit.identity).ok()?;
        let cluster = identity["cluster"].as_str()?;
        reader.repository.cluster.push_str(cluster);
        Some(reader)
    };
    from_kit.await.ok_or(error)
}

pub(crate) const NO_KIT: &str =
    "the backup has no kit with the cluster's keys: a node that has ca.key writes it";

/// The times and the names of the kits, the oldest first.
pub(crate) async fn list(storage: &Storage) -> anyhow::Result<Vec<(u64, String)>> {
    let time_of = |name: &str| label_of(name)?.rsplit('/').next()?.parse::<u64>().ok();
    let mut kits = Vec::new();
    for object in storage.list(KITS).await? {
        kits.extend(time_of(&object.name).map(|ms| (ms, object.name)));
    }
    kits.sort();
    Ok(kits)
}
