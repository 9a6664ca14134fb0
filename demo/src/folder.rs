//! The folder with the data folders of all nodes of the demo.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};

/// The folder of the demo. If it is a temporary one, dropping this deletes it.
#[derive(Debug)]
pub(super) struct DemoFolder {
    path: PathBuf,
    kept: bool,
}

impl DemoFolder {
    /// Creates the folder `named`, or a temporary one. `named` may exist if it is empty.
    pub(super) fn make(named: Option<&Path>) -> anyhow::Result<Self> {
        if let Some(path) = named {
            fs::create_dir_all(path).with_context(|| format!("creating {}", path.display()))?;
            if fs::read_dir(path)?.next().is_some() {
                bail!(
                    "{} is not empty: the demo needs an empty folder",
                    path.display()
                );
            }
            return Ok(Self {
                path: path.canonicalize()?,
                kept: true,
            });
        }
        let folder = tempfile::Builder::new()
            .prefix("folkmoot-demo-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir();
        let path = folder.context("cannot create a temporary folder")?.keep();
        Ok(Self { path, kept: false })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for DemoFolder {
    fn drop(&mut self) {
        if !self.kept
            && let Err(error) = fs::remove_dir_all(&self.path)
        {
            eprintln!("could not delete {}: {error}", self.path.display());
        }
    }
}

#[cfg(test)]
mod tests;
