//! This node's progress in a CA rotation. It is stored in its own file, because after a restart the
//! node's replica of the meta shard may be older than the step that the node has confirmed.

use anyhow::Context;
use folkmoot_data_folder::{Folder, pem};
use folkmoot_transport::ClusterCa;
use folkmoot_wire::proto::CaStep;
use rustls::pki_types::CertificateDer;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

pub const PROGRESS_FILE: &str = "ca-change.json";

/// The last step that this node has taken. The certificates are DER.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Progress {
    /// The number of the rotation.
    pub(super) number: u32,
    /// A [`CaStep`], as its number.
    pub(super) step: i32,
    /// The certificate of the old CA.
    pub(super) former: Vec<u8>,
    /// The certificate of the new CA.
    pub(super) next: Vec<u8>,
    /// This node's certificate from the new CA, until it is in `node.crt`.
    pub(super) certificate: Vec<u8>,
    /// On some nodes, the key of the new CA as PEM, until it is in `ca.key`.
    pub(super) key: String,
}

/// Completes a switch to the files of a new CA that was interrupted.
pub fn finish_switch(folder: &Folder) -> anyhow::Result<()> {
    Progress::read(folder)?.switch_files(folder)
}

/// The CA with which the node of this folder would start; `None` if the node lacks the CA's key.
/// Writes nothing.
pub fn ca_after_switch(folder: &Folder) -> anyhow::Result<Option<ClusterCa>> {
    let progress = Progress::read(folder)?;
    match progress.is_switching() && !progress.key.is_empty() {
        true => progress.signer(),
        false => folder.ca(),
    }
}

impl Progress {
    /// Whether the new CA's files are due to replace the old ones, and have not all done so yet.
    fn is_switching(&self) -> bool {
        self.step >= CaStep::Show as i32 && !self.certificate.is_empty()
    }

    pub(super) fn read(folder: &Folder) -> anyhow::Result<Self> {
        if !folder.path().join(PROGRESS_FILE).try_exists()? {
            return Ok(Self::default());
        }
        let text = Zeroizing::new(folder.read(PROGRESS_FILE)?);
        serde_json::from_str(&text).context(PROGRESS_FILE)
    }

    pub(super) fn write(&self, folder: &Folder) -> anyhow::Result<()> {
        let json = Zeroizing::new(serde_json::to_vec(self)?);
        folder.write(PROGRESS_FILE, &json)
    }

    /// The new CA, as long as `key` holds its private key.
    pub(super) fn signer(&self) -> anyhow::Result<Option<ClusterCa>> {
        if self.key.is_empty() {
            return Ok(None);
        }
        let ca = ClusterCa::from_pem(&pem("CERTIFICATE", &self.next), &self.key)?;
        Ok(Some(ca))
    }

    /// The CAs that the node trusts beside the one in `ca.crt`.
    pub(super) fn other_cas(&self) -> Vec<CertificateDer<'static>> {
        if self.step != CaStep::Trust as i32 && self.step != CaStep::Show as i32 {
            return Vec::new();
        }
        vec![self.former.clone().into(), self.next.clone().into()]
    }

    /// Replaces the old CA's files with the new CA's, if the rotation has reached that step. It is
    /// safe to call again after an interruption.
    pub(super) fn switch_files(&mut self, folder: &Folder) -> anyhow::Result<()> {
        if !self.is_switching() {
            return Ok(());
        }
        let key_file = folder.path().join("ca.key");
        if !self.key.is_empty() {
            folder.write("ca.key", self.key.as_bytes())?;
        } else if key_file.try_exists()? {
            std::fs::remove_file(key_file).context("cannot delete the old ca.key")?;
        }
        folder.write("node.crt", pem("CERTIFICATE", &self.certificate).as_bytes())?;
        folder.write("ca.crt", pem("CERTIFICATE", &self.next).as_bytes())?;
        self.certificate.clear();
        self.key.clear();
        self.write(folder)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_completes_an_interrupted_switch_and_begins_none() {
        let directory = tempfile::tempdir().unwrap();
        let folder = Folder::new(directory.path());
        folder.write("ca.key", b"old").unwrap();
        for (step, key) in [(CaStep::Trust, "old"), (CaStep::Show, "new")] {
            let progress = Progress {
                step: step.into(),
                next: vec![1],
                certificate: vec![2],
                key: "new".to_owned(),
                ..Progress::default()
            };
            progress.write(&folder).unwrap();
            finish_switch(&folder).unwrap();
            assert_eq!(folder.read("ca.key").unwrap(), key);
        }
        assert_eq!(folder.read("ca.crt").unwrap(), pem("CERTIFICATE", &[1]));
        assert_eq!(folder.read("node.crt").unwrap(), pem("CERTIFICATE", &[2]));
        assert!(Progress::read(&folder).unwrap().key.is_empty());
    }
}
