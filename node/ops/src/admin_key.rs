//! The key of a node's admin API. It is a file in the data folder, so that only root and the node's
//! user can read it.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, bail};
use serde_json::Value;

/// The name of the file.
pub const FILE: &str = "admin.key";

/// Reads the key from `path`, which the server at `asking` has named. Any program can listen on a
/// port and name a path, so this checks that the file is the key of a node that listens at that
/// address.
///
/// # Errors
/// When this user may not read the file, or it is not the key of that node.
pub(crate) fn read(path: &Path, asking: SocketAddr) -> anyhow::Result<String> {
    let advice = || {
        format!(
            "this command needs the node's key in {}. Run it as root or as the node's user, such as `sudo folkmoot ...`",
            path.display()
        )
    };
    // Resolve symbolic links, so that a link cannot lead to the key of another node.
    let real = path.canonicalize().with_context(advice)?;
    let running = fs::read(real.with_file_name("running.json")).with_context(advice)?;
    let running: Value = serde_json::from_slice(&running).unwrap_or_default();
    let admin = running["admin"]
        .as_str()
        .and_then(|admin| admin.parse().ok());
    let is_asking = |admin: SocketAddr| {
        admin.port() == asking.port() && (admin.ip() == asking.ip() || admin.ip().is_unspecified())
    };
    if !real.ends_with(FILE) || !admin.is_some_and(is_asking) {
        bail!("{} is not the key of the node at {asking}", path.display());
    }
    fs::read_to_string(real).with_context(advice)
}

#[cfg(test)]
mod tests;
