//! Creates the data folder of a new cluster's first node (the founder) from the folder of a node
//! whose cluster has lost its majority.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, bail};
use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::replica::meta_shard::MetaShard;
use folkmoot_data_folder::{Folder, Identity};
use folkmoot_ports::restored::setting;
use folkmoot_replication::meta::shared_config::values;
use folkmoot_storage::{Read, RocksStore};
use folkmoot_transport::ClusterCa;
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::MetaState;
use serde_json::json;

use super::{PlaceForFiles, complete, founder};
use crate::kit::Kit;
use crate::restore::Survivor;

/// The folders with the node's uploaded files, and with the notes that some are withdrawn.
const FILE_FOLDERS: [&str; 2] = ["media", "withdrawn"];
/// What a media folder has besides finished files.
const UNFINISHED: [&str; 2] = ["uploads", "cache"];

/// The data folder of a stopped node. Nothing in it changes, and the node cannot start meanwhile.
pub struct LastNode {
    folder: Folder,
    identity: Identity,
    survivor: Survivor,
    /// The recovery kit (identity, keys and configuration), built from the node's folder. Its
    /// configuration has only the shared keys that a restore needs.
    pub kit: Kit,
}

impl LastNode {
    /// Takes the folder `data` with its opened store. Fails if the node lacks a shard, or `read_ca`
    /// finds no key of the CA.
    pub fn open(
        data: &Path,
        store: RocksStore,
        read_ca: impl FnOnce(&Folder) -> anyhow::Result<Option<ClusterCa>>,
    ) -> anyhow::Result<Self> {
        let folder = Folder::new(data);
        let known = match MetaShard::stored(&store)? {
            Some(meta) => meta,
            None => folder.first_meta()?.unwrap_or_default(),
        };
        let journal = store.read_journal().context("cannot open the journal")?;
        let state: Arc<dyn Read> = Arc::new(store);
        let journal: Arc<dyn Read> = match journal {
            Some(journal) => Arc::new(journal),
            None => Arc::clone(&state),
        };
        let survivor = Survivor::new(state, journal, known)?;
        let Some(ca) = read_ca(&folder)? else {
            bail!(
                "{} has no ca.key: copy it there from the folder of another node, or from a kit of the backup",
                data.display()
            );
        };
        let mut identity = folder.identity()?;
        // Only the founder has the secret in its identity file.
        if identity.jwt_secret.is_empty() {
            identity.jwt_secret = setting(&survivor.meta, "jwt_secret").to_owned();
        }
        let mut configuration = values(&survivor.meta);
        configuration.retain(|key, _| key.starts_with("s3_"));
        let kit = Kit {
            identity: serde_json::to_string(&identity)?,
            ca_certificate: ca.certificate_pem().to_owned(),
            ca_key: ca.key_pem().as_str().to_owned(),
            node_key: folder.read("node.key")?,
            configuration,
        };
        Ok(Self {
            folder,
            identity,
            survivor,
            kit,
        })
    }

    /// The id of its cluster, in hex.
    pub fn cluster(&self) -> &str {
        &self.identity.cluster
    }

    /// The newest state of the meta shard that the node has.
    pub fn meta(&self) -> &MetaState {
        &self.survivor.meta
    }

    /// The numbers of the nodes that a restore gives up.
    pub fn other_nodes(&self) -> Vec<u32> {
        let members = self.survivor.meta.nodes.iter().filter(|node| !node.left);
        let ids = members.map(|node| node.id);
        ids.filter(|id| *id != self.identity.node).collect()
    }

    /// Restores this node's data into `folder`, which [`begin`](super::begin) has prepared, and
    /// records the restore in the audit log with the time `now_ms`.
    pub async fn restore(
        &self,
        folder: &Folder,
        place: &PlaceForFiles,
        now_ms: u64,
    ) -> anyhow::Result<()> {
        let me = NodeId(self.identity.node);
        let mut meta = self.survivor.restore(&folder.store(), me, now_ms)?;
        place.assign(folder, &mut meta, &self.kit).await?;
        for name in FILE_FOLDERS {
            let from = self.folder.path().join(name);
            if from.exists() {
                let copied = copy_files(&from, &folder.path().join(name));
                copied.with_context(|| format!("cannot copy {}", from.display()))?;
            }
        }
        let identity = founder(self.identity.clone(), &meta, false)?;
        let entry = Entry {
            id: format!("{now_ms:016x}"),
            time_ms: now_ms,
            region: identity.region.clone(),
            node: identity.node,
            target: format!("node {me}"),
            new: json!({ "nodes_given_up": self.other_nodes() }),
            ..Entry::new(Way::Machine, "restore.run")
        };
        AuditLog::leave(folder.path(), entry)?;
        complete(folder, &self.kit, &identity, &meta, false, now_ms)
    }
}

/// Copies a folder of uploaded files, without the unfinished ones. Uses hard links where possible,
/// which is safe because finished files never change in place.
fn copy_files(from: &Path, to: &Path) -> anyhow::Result<()> {
    folkmoot_data_folder::private_folder::create(to)?;
    for file in fs::read_dir(from)? {
        let file = file?;
        if UNFINISHED.iter().any(|name| file.file_name() == *name) {
            continue;
        }
        let (source, target) = (file.path(), to.join(file.file_name()));
        if source.is_dir() {
            copy_files(&source, &target)?;
        } else if fs::hard_link(&source, &target).is_err() {
            fs::copy(&source, &target)?;
            fs::File::open(&target)?.sync_all()?;
        }
    }
    Ok(fs::File::open(to)?.sync_all()?)
}
