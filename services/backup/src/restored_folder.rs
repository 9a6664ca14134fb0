//! Creates the data folder of a founder from a backup. The *founder* is the restored cluster's
//! first node. A *copy* is a restore that runs beside the real cluster (`restore --beside`). The
//! *kit* has the backup's keys and configuration.
//!
//! The identity file is written last. Until then no node starts in the folder, and an interrupted
//! restore can be repeated.

mod last_node;

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::environment::{Clock, Random, SystemClock, SystemRandom};
use folkmoot_cluster::join::CERTIFICATE_LIFE;
use folkmoot_data_folder::{Folder, Identity, pem};
use folkmoot_object_store::Objects;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_transport::{ClusterCa, NodeKey};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::MetaState;
use futures_util::TryStreamExt;
use prost::Message;
use serde_json::json;

use crate::calendar::format_rfc3339;
use crate::ended_access::{self, EndedAccess};
use crate::erased;
use crate::files::{self, RestoredFiles};
use crate::kit::Kit;
use crate::named_files::NamedFiles;
use crate::repository::Reader;
use crate::restore::{Plan, restore_store, set_place_of_files};

pub use last_node::LastNode;

/// A marker file that exists while a restore is writing the folder.
const RESTORING: &str = "restoring";
/// A marker file in the folder of a copy, which must never act for the real cluster.
const COPY: &str = "copy";
/// The configuration from the kit, with the changes of the restore.
pub const CONFIGURATION: &str = "restored.toml";
/// A subfolder in the data folder of a restored node whose file storage was already in use. It
/// holds the files that are missing from that storage, until the cluster goes live.
pub const WAITING_FILES: &str = "waiting-files";
/// A file in the data folder of a copy, with the configuration keys of the real cluster's bucket.
/// The copy only reads and claims the archive there, and keeps its uploaded files in its own
/// folder.
pub const COPY_ARCHIVE_CONFIG_FILE: &str = "archive.toml";
/// A folder that file systems create at their root, which a restore ignores.
const LOST_AND_FOUND: &str = "lost+found";

/// Whether `restore --beside` has made this folder.
pub fn is_copy(data: &Path) -> bool {
    data.join(COPY).exists()
}

/// Whether the restore into this folder found its file storage already in use.
pub fn shares_files(folder: &Folder) -> bool {
    folder.path().join(WAITING_FILES).exists()
}

/// Checks that no restore has stopped halfway in this folder, which has no node.
pub fn check_not_interrupted(path: &Path) -> anyhow::Result<()> {
    anyhow::ensure!(
        !path.join(RESTORING).exists(),
        "the restore into {} is unfinished: run `folkmoot restore` again",
        path.display()
    );
    Ok(())
}

/// Checks that a restore destroys nothing in this folder.
pub fn check_empty(folder: &Folder) -> anyhow::Result<()> {
    let path = folder.path();
    let files = match fs::read_dir(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        files => files.with_context(|| format!("cannot read {}", path.display()))?,
    };
    let is_interrupted = path.join(RESTORING).exists() && !folder.exists()?;
    let mut names = files.flatten().map(|file| file.file_name());
    if let Some(name) = names.find(|name| name != LOST_AND_FOUND && !is_interrupted) {
        bail!(
            "{} is not empty: it has {}. A restore changes no existing data: move all that is in it aside, or choose another folder with --data",
            path.display(),
            name.display()
        );
    }
    folder.check_owner()
}

/// Creates the folder, and deletes what an interrupted restore has left in it. Returns the current
/// time, in milliseconds since 1970.
pub fn begin(folder: &Folder) -> anyhow::Result<u64> {
    check_empty(folder)?;
    let path = folder.path();
    let created = folkmoot_data_folder::private_folder::create(path);
    created.with_context(|| format!("cannot create {}", path.display()))?;
    for file in fs::read_dir(path)? {
        let file = file?;
        if file.file_name() == LOST_AND_FOUND || file.file_name() == RESTORING {
            continue;
        }
        match file.file_type()?.is_dir() {
            true => fs::remove_dir_all(file.path())?,
            false => fs::remove_file(file.path())?,
        }
    }
    folder.write(RESTORING, b"")?;
    Ok(SystemClock.wall_ms())
}

/// Writes [`CONFIGURATION`].
pub fn write_configuration(folder: &Folder, keys: &BTreeMap<String, String>) -> anyhow::Result<()> {
    let text = toml::to_string(keys)?;
    let text = format!(
        "# The configuration of a former node, from the backup. It can contain secrets.\n{text}"
    );
    folder.write(CONFIGURATION, text.as_bytes())
}

/// Writes the configuration `keys` of the real cluster's bucket into the data folder of a copy, so
/// that the copy can read the archive there.
pub fn lend_archive(folder: &Folder, keys: &BTreeMap<String, String>) -> anyhow::Result<()> {
    folder.write(COPY_ARCHIVE_CONFIG_FILE, toml::to_string(keys)?.as_bytes())
}

/// Where a restore puts uploaded files.
pub struct PlaceForFiles {
    /// The name of the place in messages to the operator.
    pub name: String,
    objects: Objects,
    scratch: PathBuf,
    /// The `s3_*` keys; empty for a folder.
    bucket: BTreeMap<String, String>,
}

impl PlaceForFiles {
    /// Opens and tests a place for files. `scratch` is the folder for unfinished files, and
    /// `configuration` has the keys that the operator has set.
    pub async fn open(
        objects: Objects,
        scratch: PathBuf,
        bucket_name: Option<&str>,
        configuration: BTreeMap<String, String>,
    ) -> anyhow::Result<Self> {
        let unusable = |name: &str| format!("cannot use {name} for uploaded files");
        let mut name = scratch.display().to_string();
        if let Some(bucket) = bucket_name {
            name = format!("the bucket {bucket}");
        }
        objects.try_out().await.with_context(|| unusable(&name))?;
        let mut bucket = configuration;
        bucket.retain(|key, value| {
            objects.is_shared() && key.starts_with("s3_") && !value.is_empty()
        });
        Ok(Self {
            name,
            objects,
            scratch,
            bucket,
        })
    }

    /// Whether a cluster has used this place: for a folder, whether a node has run with it, and for
    /// a bucket, whether it has files of the nodes with the ids `owners`.
    async fn is_in_use(&self, owners: Range<u32>) -> anyhow::Result<bool> {
        if !self.objects.is_shared() {
            return Ok(self.scratch.join("uploads").exists());
        }
        for owner in owners {
            let first = self.objects.list(&owner.to_string()).try_next().await?;
            if first.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Assigns this place to the restored cluster in `folder`. If the original cluster may use it,
    /// nothing there may change before the cluster goes live; this then returns the folder in which
    /// the missing files must wait.
    async fn assign(
        &self,
        folder: &Folder,
        meta: &mut MetaState,
        kit: &Kit,
    ) -> anyhow::Result<Option<PathBuf>> {
        let is_in_use = self.is_in_use(FOUNDER.0..meta.next_node).await?;
        let bucket = self.bucket.get("s3_bucket");
        let is_inherited = bucket.is_some() && bucket == kit.configuration.get("s3_bucket");
        let is_shared = is_in_use || is_inherited;
        set_place_of_files(&folder.store(), meta, self.bucket.clone(), is_shared)?;
        if !is_shared {
            return Ok(None);
        }
        let waiting = folder.path().join(WAITING_FILES);
        folkmoot_data_folder::private_folder::create(&waiting)?;
        Ok(Some(waiting))
    }

    /// Adds the files that are missing here, as [`files::restore`] describes.
    pub async fn fill(
        &self,
        reader: &Reader,
        owners: impl IntoIterator<Item = u32>,
        named: &NamedFiles,
        at_ms: u64,
    ) -> anyhow::Result<RestoredFiles> {
        let media = (&self.objects, self.scratch.as_path());
        let restored = files::restore(reader, media, owners, named, at_ms).await;
        restored.with_context(|| format!("cannot bring the uploaded files to {}, which --media or the flags --s3-* can change", self.name))
    }
}

/// A restore into a folder that has [begun](begin).
pub struct Restore<'a> {
    pub reader: &'a Reader,
    pub plan: &'a Plan,
    pub kit: &'a Kit,
    /// The node whose place the restored node takes.
    pub replaced: NodeId,
    pub folder: &'a Folder,
    pub place: &'a PlaceForFiles,
    /// Whether to restore a copy, which gets no key of the CA, and a gossip key that no other node
    /// has.
    pub is_copy: bool,
    /// The time that [`begin`] returned.
    pub began_ms: u64,
}

impl Restore<'_> {
    /// Writes the store and the uploaded files. `progress` gets the number of bytes that are done.
    /// Returns reports on the files and on ended access, and the meta state for [`Self::finish`].
    pub async fn run(
        &self,
        progress: &mut dyn FnMut(u64),
    ) -> anyhow::Result<(RestoredFiles, EndedAccess, MetaState)> {
        let (reader, plan, folder) = (self.reader, self.plan, self.folder);
        let now_ms = self.began_ms;
        let (store, replaced) = (folder.store(), self.replaced);
        let mut restored = restore_store(reader, plan, &store, replaced, now_ms, progress).await?;
        // A copy only serves exports. `assign` stores the changed meta state.
        let ended = match self.is_copy {
            true => EndedAccess::default(),
            false => ended_access::keep(reader, plan, folder, &mut restored.meta, now_ms).await?,
        };
        let waiting = self
            .place
            .assign(folder, &mut restored.meta, self.kit)
            .await?;
        let (owners, named) = (FOUNDER.0..plan.meta.next_node, &restored.named_files);
        let files = match waiting {
            Some(path) => {
                let (place, aside) = (&self.place.objects, Objects::in_folder(&path)?);
                let target = (&aside, path.as_path());
                files::restore_aside(reader, place, target, owners, named, plan.at_ms).await?
            }
            None => self.place.fill(reader, owners, named, plan.at_ms).await?,
        };
        erased::leave(&reader.repository, folder).await?;
        Ok((files, ended, restored.meta))
    }

    /// Writes the keys. From then on a node can start, and the restore cannot be repeated.
    pub fn finish(&self, meta: &MetaState) -> anyhow::Result<()> {
        let (folder, now_ms) = (self.folder, self.began_ms);
        let former: Identity = serde_json::from_str(&self.kit.identity)?;
        let identity = founder(former, meta, self.is_copy)?;
        AuditLog::leave(folder.path(), self.audit_entry(&identity, now_ms))?;
        complete(folder, self.kit, &identity, meta, self.is_copy, now_ms)
    }

    fn audit_entry(&self, identity: &Identity, now_ms: u64) -> Entry {
        let short_shards = self.plan.short_shards.iter().map(|(shard, _)| shard.0);
        let short_shards: Vec<u32> = short_shards.collect();
        Entry {
            id: format!("{now_ms:016x}"),
            time_ms: now_ms,
            region: identity.region.clone(),
            node: identity.node,
            target: format_rfc3339(self.plan.at_ms),
            new: json!({ "beside": self.is_copy, "shards_with_loss": short_shards }),
            ..Entry::new(Way::Machine, "restore.run")
        }
    }
}

/// Writes the keys, and then the identity.
fn complete(
    folder: &Folder,
    kit: &Kit,
    identity: &Identity,
    meta: &MetaState,
    is_copy: bool,
    now_ms: u64,
) -> anyhow::Result<()> {
    let ca = ClusterCa::from_pem(&kit.ca_certificate, &kit.ca_key)?;
    let request = NodeKey::from_pem(&kit.node_key)?.request()?;
    let now = Duration::from_millis(now_ms);
    let certificate = ca.issue(&request, FOUNDER, &identity.region, now, CERTIFICATE_LIFE)?;
    folder.write("ca.crt", kit.ca_certificate.as_bytes())?;
    match is_copy {
        true => folder.write(COPY, b"")?,
        false => folder.write("ca.key", kit.ca_key.as_bytes())?,
    }
    folder.write("node.crt", pem("CERTIFICATE", &certificate).as_bytes())?;
    folder.write("node.key", kit.node_key.as_bytes())?;
    folder.write("meta.first", &meta.encode_to_vec())?;
    folder.founded()?;
    folder.begin(identity)?;
    folder.complete()?;
    Ok(fs::remove_file(folder.path().join(RESTORING))?)
}

/// Turns the identity from the kit into that of the restored cluster's only node. With `is_copy`,
/// it gets a new gossip key, so that it cannot reach the real cluster by gossip.
fn founder(mut identity: Identity, meta: &MetaState, is_copy: bool) -> anyhow::Result<Identity> {
    let record = meta.nodes.iter().find(|node| node.id == FOUNDER.0);
    let record = record.context("the backup has no record of the founder")?;
    identity.node = FOUNDER.0;
    identity.founder = true;
    identity.region.clone_from(&record.region);
    identity.name.clone_from(&record.name);
    if is_copy {
        let mut key = [0; 32];
        SystemRandom.fill(&mut key);
        identity.gossip_key = format!("01{}", hex::encode(key));
    }
    Ok(identity)
}
