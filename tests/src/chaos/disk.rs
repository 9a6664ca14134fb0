//! The disk of a node: a small file system of its own, which the tests fill, make
//! read-only, and damage.

use std::fs::{self, File};
use std::io::{ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};

use super::shell;
use crate::sim::draw::Draw;

/// Size of a disk, in bytes. Nodes take uploads only while 1 GiB more than their reserve is free.
const SIZE: u64 = 4 * 1024 * 1024 * 1024;
/// A disk shrinks to this size while it is full, because its content takes memory.
const SIZE_WHEN_FULL: u64 = 512 * 1024 * 1024;
/// The file that fills the disk.
const BALLAST: &str = "ballast";
const BLOCK: usize = 64 * 1024;

/// A disk.
#[derive(Debug)]
pub struct Disk {
    at: PathBuf,
}

impl Drop for Disk {
    /// Unmounts the disk, because a folder with a mount point in it cannot be deleted.
    fn drop(&mut self) {
        // A read-only disk is mounted twice.
        while self.unmount().is_ok() {}
    }
}

impl Disk {
    /// Creates and mounts a disk.
    ///
    /// # Errors
    /// The output of `mount`.
    pub fn make(at: PathBuf) -> anyhow::Result<Self> {
        fs::create_dir_all(&at)?;
        let size = format!("size={SIZE}");
        shell::run(
            "mount",
            &["-t", "tmpfs", "-o", &size, "none", &at.to_string_lossy()],
        )?;
        Ok(Self { at })
    }

    /// The node's data folder.
    #[must_use]
    pub fn data(&self) -> PathBuf {
        self.at.join("data")
    }

    fn resize(&self, bytes: u64) -> anyhow::Result<()> {
        let options = format!("remount,size={bytes}");
        shell::run("mount", &["-o", &options, &self.at.to_string_lossy()]).map(drop)
    }

    /// Fills the disk completely.
    ///
    /// # Errors
    /// If writing fails for another reason than a full disk.
    pub fn fill(&self) -> anyhow::Result<()> {
        self.resize(SIZE_WHEN_FULL)?;
        let ballast = self.at.join(BALLAST);
        let mut file = File::options().create(true).append(true).open(ballast)?;
        let block = [0; BLOCK];
        let mut len = BLOCK;
        loop {
            match file.write(&block[..len]) {
                Ok(_) => {}
                Err(error) if error.kind() == ErrorKind::StorageFull && len == 1 => return Ok(()),
                Err(error) if error.kind() == ErrorKind::StorageFull => len /= 2,
                Err(error) => return Err(error).context("filling a disk"),
            }
        }
    }

    /// Removes the file that the node would delete to start on a full disk.
    ///
    /// # Errors
    /// If the file exists and cannot be removed.
    pub fn remove_node_ballast(&self) -> anyhow::Result<()> {
        match fs::remove_file(self.data().join("ballast")) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed.context("the node's ballast"),
        }
    }

    /// Frees the space again.
    ///
    /// # Errors
    /// If the file cannot be removed.
    pub fn empty(&self) -> anyhow::Result<()> {
        fs::remove_file(self.at.join(BALLAST)).context("the ballast")?;
        self.resize(SIZE)
    }

    /// Makes the disk read-only for files that are opened from now on. Open files stay
    /// writable.
    ///
    /// # Errors
    /// The output of `mount`.
    pub fn freeze(&self) -> anyhow::Result<()> {
        let at = self.at.to_string_lossy();
        shell::run("mount", &["--bind", &at, &at])?;
        shell::run("mount", &["-o", "remount,bind,ro", &at])?;
        Ok(())
    }

    /// Undoes [`freeze`](Self::freeze).
    ///
    /// # Errors
    /// The output of `umount`.
    pub fn thaw(&self) -> anyhow::Result<()> {
        self.unmount()
    }

    fn unmount(&self) -> anyhow::Result<()> {
        shell::run("umount", &["--lazy", &self.at.to_string_lossy()]).map(drop)
    }

    /// Flips bytes in one of the files of a stopped store, and returns its name.
    ///
    /// # Errors
    /// If there is nothing to flip.
    pub fn flip(&self, draw: &mut Draw, times: usize) -> anyhow::Result<String> {
        let files = store_files(&self.data().join("db"))?;
        let path = draw.pick(&files).context("an empty store")?;
        for _ in 0..times {
            flip_in(path, draw)?;
        }
        let name = path.file_name().unwrap_or_default();
        Ok(name.to_string_lossy().into_owned())
    }

    /// Removes the data of the node, as an operator does before joining it again.
    ///
    /// # Errors
    /// If the data cannot be removed.
    pub fn wipe(&self) -> anyhow::Result<()> {
        fs::remove_dir_all(self.data()).context("the data folder")
    }
}

/// Files with records: tables, the log, and the list of both.
fn store_files(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).with_context(|| folder.display().to_string())? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(store_files(&path)?);
            continue;
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let kinds = [".sst", ".log"];
        let records = kinds.iter().any(|kind| name.ends_with(kind)) || name.starts_with("MANIFEST");
        if records && path.metadata()?.len() > 0 {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// Flips one byte in the first half of the file. The end may contain writes that were
/// never acknowledged, which a store may drop.
fn flip_in(path: &Path, draw: &mut Draw) -> anyhow::Result<()> {
    let mut file = File::options().read(true).write(true).open(path)?;
    let len = file.metadata()?.len();
    if len == 0 {
        bail!("{} is empty", path.display());
    }
    let at = draw.number() % len.div_ceil(2);
    let mut byte = [0];
    file.seek(SeekFrom::Start(at))?;
    file.read_exact(&mut byte)?;
    file.seek(SeekFrom::Start(at))?;
    file.write_all(&[!byte[0]])?;
    Ok(())
}
