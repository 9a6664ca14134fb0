//! The data folder of a node: its identity, its keys and its store.

pub mod private_folder;

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use folkmoot_transport::{ClusterCa, Fingerprint, NodeIdentity, NodeKey};
use folkmoot_wire::proto::MetaState;
use prost::Message;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use zeroize::Zeroizing;

const IDENTITY: &str = "identity.json";

/// The temporary name of `identity.json` while the other files of a new node are being written.
const NEW_IDENTITY: &str = "identity.json.new";

/// This file exists once the node has created its cluster.
const FOUNDED: &str = "founded";

/// The file with the key that the app needs to sign users in by their name alone.
pub const APP_KEY: &str = "app.key";

/// Files that show that a node has used the folder. A new node would replace or misuse them.
const NODE_FILES: [&str; 4] = ["ca.key", "node.key", FOUNDED, "db/FORMAT"];

/// The kind of cluster to which a node belongs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = ClusterKind)]
pub enum Kind {
    /// A cluster of one node on loopback. It accepts no other nodes.
    Development,
    /// A cluster that other nodes can join.
    Cluster,
}

/// The identity of a node, in `identity.json`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Identity {
    /// The cluster's id, in hex.
    pub cluster: String,
    /// The node's number.
    pub node: u32,
    /// The name of the node's region.
    pub region: String,
    /// The node's name.
    pub name: String,
    /// The kind of the node's cluster.
    pub kind: Kind,
    /// Whether this node created the cluster.
    pub founder: bool,
    /// Key id and gossip key, in hex.
    pub gossip_key: String,
    /// The cluster's secret for client tokens, on the founder; empty on other nodes.
    #[serde(default)]
    pub jwt_secret: String,
}

impl Identity {
    /// The cluster's id.
    ///
    /// # Errors
    /// When the text in the file is not an id.
    pub fn cluster_bytes(&self) -> anyhow::Result<[u8; 16]> {
        let bytes = hex::decode(&self.cluster)
            .context("identity.json: `cluster` must be 16 bytes in hex")?;
        <[u8; 16]>::try_from(bytes.as_slice())
            .context("identity.json: `cluster` must be 16 bytes in hex")
    }

    /// The gossip keys with their ids. The node encrypts with the first key and decrypts
    /// with all of them. While an operator replaces the key, the file has two keys,
    /// separated by a comma.
    ///
    /// # Errors
    /// When the text in the file is not a list of keys.
    pub fn gossip_keys(&self) -> anyhow::Result<Vec<(u8, Zeroizing<[u8; 32]>)>> {
        self.gossip_key.split(',').map(gossip_key).collect()
    }

    /// The gossip key with which this node encrypts.
    ///
    /// # Errors
    /// As [`Identity::gossip_keys`].
    pub fn gossip_key(&self) -> anyhow::Result<(u8, Zeroizing<[u8; 32]>)> {
        let first = self.gossip_keys()?.into_iter().next();
        first.context("identity.json: `gossip_key` is missing")
    }
}

fn gossip_key(text: &str) -> anyhow::Result<(u8, Zeroizing<[u8; 32]>)> {
    const EXPECTED: &str = "identity.json: a key in `gossip_key` must be 33 bytes in hex";
    let bytes = hex::decode(text.trim()).context(EXPECTED)?;
    let bytes = Zeroizing::new(bytes);
    let Some((id, key)) = bytes.split_first() else {
        bail!(EXPECTED);
    };
    let key = <[u8; 32]>::try_from(key).context(EXPECTED)?;
    Ok((*id, Zeroizing::new(key)))
}

/// The data folder of a node.
#[derive(Debug, Clone)]
pub struct Folder {
    path: PathBuf,
}

impl Folder {
    /// A data folder at this path. Neither reads nor creates anything.
    #[must_use]
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into() }
    }

    /// The path of the folder.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The path of the store.
    #[must_use]
    pub fn store(&self) -> PathBuf {
        self.path.join("db")
    }

    /// Whether the folder belongs to a node.
    ///
    /// # Errors
    /// When this process may not look into the folder.
    pub fn exists(&self) -> anyhow::Result<bool> {
        let path = self.path.join(IDENTITY);
        path.try_exists()
            .map_err(|error| describe_io_error(error, &path))
    }

    /// Checks that this process runs as the owner of the folder. Otherwise it would write files
    /// that the node cannot open, for example with `sudo folkmoot node repair`.
    ///
    /// # Errors
    /// When the folder belongs to another user.
    pub fn check_owner(&self) -> anyhow::Result<()> {
        let owner = fs::metadata(&self.path)
            .map_err(|error| describe_io_error(error, &self.path))?
            .uid();
        let user = rustix::process::geteuid().as_raw();
        if owner != user {
            bail!(
                "{} belongs to user {owner}, who could not read the files that this process writes as user {user}. Run it with `sudo -u '#{owner}'`",
                self.path.display()
            );
        }
        Ok(())
    }

    /// Checks that no node has used this folder before a new node is created in it.
    ///
    /// # Errors
    /// When the folder has files of a node, but not its identity.
    pub fn check_unused(&self) -> anyhow::Result<()> {
        // The creation of a node was interrupted, so this node has never started.
        if self.path.join(NEW_IDENTITY).exists() {
            return Ok(());
        }
        let found = NODE_FILES.into_iter();
        let found: Vec<&str> = found.filter(|name| self.path.join(name).exists()).collect();
        if found.is_empty() {
            return Ok(());
        }
        bail!(
            "{} has files of a node ({}), but {IDENTITY} is missing. Restore {IDENTITY} from a backup of this folder. \
             Without a backup, choose another folder with --data and join the cluster as a new node; keep ca.key, unless another node has it too. \
             If no node has ever started in this folder, delete these files",
            self.path.display(),
            found.join(", ")
        )
    }

    /// Checks that this process may read the store. RocksDB reports a missing permission in the
    /// same way as damage.
    ///
    /// # Errors
    /// When it may not read a file of the store.
    pub fn check_access(&self) -> anyhow::Result<()> {
        Self::check_files(&self.store().join("data"))?;
        Self::check_files(&self.store().join("journal"))
    }

    fn check_files(folder: &Path) -> anyhow::Result<()> {
        let files = match fs::read_dir(folder) {
            Ok(files) => files,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            Err(error) => return Err(describe_io_error(error, folder)),
        };
        for file in files {
            let path = file?.path();
            match fs::File::open(&path) {
                Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                    return Err(describe_io_error(error, &path));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Reads the identity of the node.
    ///
    /// # Errors
    /// When `identity.json` cannot be read or is invalid.
    pub fn identity(&self) -> anyhow::Result<Identity> {
        let path = self.path.join(IDENTITY);
        let text = fs::read_to_string(&path).map_err(|error| describe_io_error(error, &path))?;
        serde_json::from_str(&text).with_context(|| path.display().to_string())
    }

    /// Begins to create a node in this folder. The caller then writes the node's keys, and calls
    /// [`Folder::complete`]. After an interruption, these steps can be repeated.
    ///
    /// # Errors
    /// When the folder cannot be written.
    pub fn begin(&self, identity: &Identity) -> anyhow::Result<()> {
        self.create()?;
        self.write(NEW_IDENTITY, &serde_json::to_vec_pretty(identity)?)
    }

    /// Completes the creation of a node, by giving `identity.json` its final name.
    ///
    /// # Errors
    /// When the folder cannot be written.
    pub fn complete(&self) -> anyhow::Result<()> {
        self.rename(NEW_IDENTITY, IDENTITY)
    }

    /// Creates the folder with its store; only the owner may enter it, because it
    /// holds messages and keys.
    fn create(&self) -> anyhow::Result<()> {
        private_folder::create(&self.path)
            .and_then(|()| private_folder::create(&self.store()))
            .map_err(|error| describe_io_error(error, &self.path))
            .context("cannot create the data folder")
    }

    /// Checks that this process can write to the folder. Leaves no files behind.
    ///
    /// # Errors
    /// When it cannot write.
    pub fn try_out(&self) -> anyhow::Result<()> {
        const TRIAL: &str = "joining";
        let is_new = !self.path.exists();
        let tried = self
            .create()
            .and_then(|()| self.write(TRIAL, &[0; 64 * 1024]));
        let _ = fs::remove_file(self.path.join(TRIAL));
        // This removes the folders only if they are empty.
        let _ = fs::remove_dir(self.store());
        if is_new {
            let _ = fs::remove_dir(&self.path);
        }
        tried
    }

    /// Writes a file that only its owner may read, and syncs it to disk. If this fails, for
    /// example because the disk is full, the old file stays as it was.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, name: &str, bytes: &[u8]) -> anyhow::Result<()> {
        let unfinished = format!("{name}.unfinished");
        let path = self.path.join(&unfinished);
        let write = || {
            let mut file = fs::OpenOptions::new()
                .write(true)
                .create(true)
                .truncate(true)
                .mode(0o600)
                .open(&path)?;
            file.write_all(bytes)?;
            file.sync_all()
        };
        if let Err(error) = write() {
            let _ = fs::remove_file(&path);
            return Err(describe_io_error(error, &self.path.join(name)).context("cannot write"));
        }
        self.rename(&unfinished, name)
    }

    fn rename(&self, from: &str, to: &str) -> anyhow::Result<()> {
        let to = self.path.join(to);
        fs::rename(self.path.join(from), &to)
            .and_then(|()| fs::File::open(&self.path)?.sync_all())
            .with_context(|| format!("writing {}", to.display()))
    }

    /// Reads a text file of the folder.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn read(&self, name: &str) -> anyhow::Result<String> {
        let path = self.path.join(name);
        fs::read_to_string(&path).map_err(|error| describe_io_error(error, &path))
    }

    /// The CA of the cluster, if this folder has its key.
    ///
    /// # Errors
    /// When its files cannot be read.
    pub fn ca(&self) -> anyhow::Result<Option<ClusterCa>> {
        if !self.path.join("ca.key").exists() {
            return Ok(None);
        }
        let key = Zeroizing::new(self.read("ca.key")?);
        Ok(Some(ClusterCa::from_pem(&self.read("ca.crt")?, &key)?))
    }

    /// The fingerprint of the CA's certificate.
    ///
    /// # Errors
    /// When `ca.crt` is missing or damaged.
    pub fn ca_fingerprint(&self) -> anyhow::Result<Fingerprint> {
        Ok(Fingerprint::of(&certificate_of_ca(&self.read("ca.crt")?)?))
    }

    /// The node's key and certificate.
    ///
    /// # Errors
    /// When one of the files is missing or damaged.
    pub fn node_identity(&self) -> anyhow::Result<NodeIdentity> {
        let key = NodeKey::from_pem(&Zeroizing::new(self.read("node.key")?))?;
        let certificate = certificate(&self.read("node.crt")?).context("node.crt")?;
        let ca = certificate_of_ca(&self.read("ca.crt")?)?;
        Ok(NodeIdentity::new(&key, certificate, ca, UnixTime::now())?)
    }

    /// Whether this node has already created its cluster.
    #[must_use]
    pub fn has_founded(&self) -> bool {
        self.path.join(FOUNDED).exists()
    }

    /// Records that this node has created its cluster. From now on, an empty store means that its
    /// data was lost.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn founded(&self) -> anyhow::Result<()> {
        match self.has_founded() {
            true => Ok(()),
            false => self.write(FOUNDED, b""),
        }
    }

    /// The state of the cluster that this node received when it joined, for its first
    /// start.
    ///
    /// # Errors
    /// When the file is damaged.
    pub fn first_meta(&self) -> anyhow::Result<Option<MetaState>> {
        let path = self.path.join("meta.first");
        if !path.exists() {
            return Ok(None);
        }
        let bytes = fs::read(&path)?;
        Ok(Some(
            MetaState::decode(bytes.as_slice()).context("meta.first")?,
        ))
    }
}

/// Adds the file's path to an I/O error, and advice if this process lacks a permission.
fn describe_io_error(error: io::Error, path: &Path) -> anyhow::Error {
    let is_denied = error.kind() == ErrorKind::PermissionDenied;
    let error = anyhow::Error::from(error).context(path.display().to_string());
    if !is_denied {
        return error;
    }
    error.context(
        "this user may not use the data folder. Run the command as the owner of the folder, such \
         as `sudo -u folkmoot folkmoot ...`, or change the owner with `chown -R`",
    )
}

/// One certificate out of PEM.
fn certificate(text: &str) -> anyhow::Result<CertificateDer<'static>> {
    CertificateDer::from_pem_slice(text.as_bytes())
        .map_err(|error| anyhow::anyhow!("no certificate in this PEM: {error}"))
}

fn certificate_of_ca(text: &str) -> anyhow::Result<CertificateDer<'static>> {
    certificate(text).context("ca.crt")
}

/// PEM text of DER bytes.
#[must_use]
pub fn pem(label: &str, der: &[u8]) -> String {
    let body = base64::Engine::encode(&base64::engine::general_purpose::STANDARD, der);
    let mut text = format!("-----BEGIN {label}-----\n");
    for line in body.as_bytes().chunks(64) {
        text.push_str(&String::from_utf8_lossy(line));
        text.push('\n');
    }
    text.push_str(&format!("-----END {label}-----\n"));
    text
}

#[cfg(test)]
mod tests;
