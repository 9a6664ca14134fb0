//! The cluster's CA in the data folder: `ca.crt`, and on some nodes `ca.key`.

mod progress;
mod rotation;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_cluster::environment::SystemClock;
use folkmoot_cluster::join::{Authority, CERTIFICATE_LIFE, Joining};
use folkmoot_data_folder::{Folder, Identity, Kind};
use folkmoot_transport::ClusterCa;
use folkmoot_wire::{Code, Fault, NodeId};
use parking_lot::RwLock;

use progress::Progress;
pub use progress::{PROGRESS_FILE, ca_after_switch, finish_switch};
pub use rotation::Rotation;

/// How this node answers requests to join.
pub fn joining(rotation: &Rotation, identity: &Identity) -> anyhow::Result<Joining> {
    if identity.kind == Kind::Development {
        return Ok(Joining::Refused);
    }
    let (id, key) = identity.gossip_key()?;
    let mut gossip_key = vec![id];
    gossip_key.extend_from_slice(&key[..]);
    Ok(Joining::Allowed {
        ca: rotation.authority(),
        cluster: identity.cluster_bytes()?,
        gossip_key: gossip_key.into(),
        clock: Arc::new(SystemClock),
    })
}

/// Deletes the CA's key from a removed node, unless it may be the last copy. Returns whether the
/// key was deleted.
pub fn give_up_key(folder: &Folder, has_other_holder: bool) -> std::io::Result<bool> {
    // During a CA rotation, the progress file may hold the key of the new CA. The cluster never
    // needs this copy.
    let progress = folder.path().join(PROGRESS_FILE);
    if progress.try_exists()? {
        std::fs::remove_file(progress)?;
    }
    let path = folder.path().join("ca.key");
    if !path.try_exists()? {
        return Ok(false);
    }
    if !has_other_holder {
        tracing::warn!(
            "this removed node keeps ca.key, because it knows no other live node with that key: delete the file once `folkmoot node ls --json` shows one with `has_ca`"
        );
        return Ok(false);
    }
    std::fs::remove_file(path).map(|()| true)
}

/// The cluster's CA, backed by the files in the data folder.
struct FolderCa {
    folder: Folder,
    /// The CA's certificate and keys in memory. A task holds the lock while it writes the CA's
    /// files.
    held: RwLock<Held>,
}

/// The CA certificate and the CA keys that the data folder holds.
#[derive(Default)]
struct Held {
    certificate: Bytes,
    /// The current CA, if this node has its key.
    signer: Option<Arc<ClusterCa>>,
    /// The new CA during a rotation, if this node has its key.
    next_signer: Option<Arc<ClusterCa>>,
}

impl Held {
    fn read(folder: &Folder, progress: &Progress) -> anyhow::Result<Self> {
        Ok(Self {
            certificate: Bytes::copy_from_slice(folder.node_identity()?.ca()),
            signer: folder.ca()?.map(Arc::new),
            next_signer: progress.signer()?.map(Arc::new),
        })
    }
}

impl FolderCa {
    /// Writes the CA's key to `ca.key`. Validates the key first, because the node would not start
    /// again with a wrong one.
    fn store(&self, key: &[u8]) -> anyhow::Result<()> {
        let mut held = self.held.write();
        let ca = ClusterCa::from_pem(&self.folder.read("ca.crt")?, std::str::from_utf8(key)?)?;
        self.folder.write("ca.key", key)?;
        held.signer = Some(Arc::new(ca));
        Ok(())
    }

    /// Saves a step of a CA rotation, and reloads the CA from the folder.
    fn keep(&self, progress: &mut Progress) -> anyhow::Result<()> {
        let mut held = self.held.write();
        progress.write(&self.folder)?;
        progress.switch_files(&self.folder)?;
        *held = Held::read(&self.folder, progress)?;
        Ok(())
    }

    /// The CA with this certificate, if this node has its key.
    fn signer_of(&self, certificate: &[u8]) -> Option<Arc<ClusterCa>> {
        let held = self.held.read();
        let signers = [held.signer.clone(), held.next_signer.clone()];
        let mut signers = signers.into_iter().flatten();
        signers.find(|signer| signer.certificate()[..] == *certificate)
    }
}

impl Authority for FolderCa {
    fn has_key(&self) -> bool {
        self.held.read().signer.is_some()
    }

    fn key(&self) -> Option<Bytes> {
        let key = self.held.read().signer.as_ref()?.key_pem();
        Some(Bytes::copy_from_slice(key.as_bytes()))
    }

    fn key_of(&self, certificate: &[u8]) -> Option<Bytes> {
        let key = self.signer_of(certificate)?.key_pem();
        Some(Bytes::copy_from_slice(key.as_bytes()))
    }

    fn keep_key(&self, key: &[u8]) -> Result<(), Fault> {
        let stored = self.store(key);
        stored.map_err(|error| Fault::new(Code::Internal, format!("{error:#}")))
    }

    fn issue(
        &self,
        request: &[u8],
        node: NodeId,
        region: &str,
        now: Duration,
    ) -> Result<Bytes, Fault> {
        let signer = self.held.read().signer.clone().ok_or(Code::Unavailable)?;
        let issued = signer.issue(request, node, region, now, CERTIFICATE_LIFE);
        let certificate = issued.map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        Ok(Bytes::copy_from_slice(&certificate))
    }

    fn certificate(&self) -> Bytes {
        self.held.read().certificate.clone()
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_transport::ClusterId;

    use super::*;

    #[test]
    fn a_removed_node_deletes_the_key_unless_it_may_be_the_last() {
        let directory = tempfile::tempdir().unwrap();
        let folder = Folder::new(directory.path());
        folder.write("ca.key", b"a key").unwrap();
        folder.write(PROGRESS_FILE, b"the next key").unwrap();
        assert!(!give_up_key(&folder, false).unwrap() && folder.read("ca.key").is_ok());
        assert!(folder.read(PROGRESS_FILE).is_err());
        assert!(give_up_key(&folder, true).unwrap() && folder.read("ca.key").is_err());
        assert!(!give_up_key(&folder, true).unwrap());
    }

    #[test]
    fn a_node_keeps_only_the_key_of_its_own_ca() {
        let directory = tempfile::tempdir().unwrap();
        let folder = Folder::new(directory.path());
        let now = Duration::from_secs(1_800_000_000);
        let [own, other] = [1, 2].map(|id| ClusterCa::generate(ClusterId([id; 16]), now).unwrap());
        let certificate = own.certificate_pem().as_bytes();
        folder.write("ca.crt", certificate).unwrap();
        let ca = FolderCa {
            folder: folder.clone(),
            held: RwLock::default(),
        };
        assert!(ca.keep_key(other.key_pem().as_bytes()).is_err());
        assert!(ca.key().is_none() && folder.ca().unwrap().is_none());
        ca.keep_key(own.key_pem().as_bytes()).unwrap();
        assert!(ca.key().is_some() && folder.ca().unwrap().is_some());
    }
}
