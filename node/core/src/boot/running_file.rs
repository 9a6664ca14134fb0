//! `running.json` in the data folder: the process id and the addresses of a running node, for
//! operators and scripts.

use std::fs;
use std::path::PathBuf;

use serde_json::json;

use folkmoot_ops::Folder;

use super::Addresses;

const NAME: &str = "running.json";

/// The file, which is deleted when this value is dropped. A killed node leaves it behind, with the
/// id of a process that no longer exists.
#[derive(Debug)]
pub struct RunningFile(PathBuf);

impl RunningFile {
    /// Writes the file. Call this when the ports are bound, and before they answer.
    ///
    /// # Errors
    /// If the folder is not writable.
    pub fn write(folder: &Folder, at: &Addresses) -> anyhow::Result<Self> {
        let text = json!({
            "pid": std::process::id(),
            "listen": at.listen.to_string(),
            "gossip": at.gossip.addr.to_string(),
            "admin": at.admin.to_string(),
            "metrics": at.metrics.map(|addr| addr.to_string()),
            "local_http": at.local_http.map(|addr| addr.to_string()),
        });
        folder.write(NAME, &serde_json::to_vec_pretty(&text)?)?;
        Ok(Self(folder.path().join(NAME)))
    }
}

impl Drop for RunningFile {
    fn drop(&mut self) {
        // An error does not matter: readers check the process id.
        let _ = fs::remove_file(&self.0);
    }
}
