//! A small disk that a test can fill: a file system in memory, in a namespace of its own.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use super::node::{command, until};

/// `cat` keeps the namespace until the test ends.
const MOUNT: &str = "mount -t tmpfs -o size=\"$1\" none \"$0\" && touch \"$0.mounted\" && exec cat";

pub struct SmallDisk {
    holder: Child,
    /// Where the test, and the programs from [`SmallDisk::command`], find the disk.
    pub path: PathBuf,
}

fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}

impl SmallDisk {
    /// Mounts a disk of a size such as `64m` on a new folder.
    pub fn mount(folder: &Path, size: &str) -> Self {
        fs::create_dir(folder).expect("a folder");
        let mut unshare = Command::new("unshare");
        unshare.args((!is_root()).then_some("--map-root-user"));
        unshare.args(["--mount", "sh", "-c", MOUNT]).arg(folder);
        let holder = unshare.arg(size).stdin(Stdio::piped()).spawn();
        let holder = holder.expect("unshare runs");
        let is_mounted = || folder.with_extension("mounted").exists().then_some(());
        until("the small disk", is_mounted);
        let path = format!("/proc/{}/root{}", holder.id(), folder.display()).into();
        Self { holder, path }
    }

    /// The program, in the namespace of the disk.
    pub fn command(&self) -> Command {
        let mut enter = Command::new("nsenter");
        enter.arg(format!("--target={}", self.holder.id()));
        if !is_root() {
            enter.args(["--user", "--preserve-credentials"]);
        }
        enter.arg("--mount").arg(command().get_program());
        enter
    }

    /// Fills the disk until about `free` bytes are left.
    pub fn fill(&self, free: u64) {
        let path = self.path.join("filler");
        let mut file = File::options().create(true).append(true).open(path);
        let file = file.as_mut().expect("a file");
        let has_room = || {
            let disk = rustix::fs::statvfs(&self.path).expect("the disk");
            disk.f_bavail * disk.f_frsize > free
        };
        while has_room() && file.write_all(&[1; 65_536]).is_ok() {}
    }

    pub fn free(&self) {
        fs::remove_file(self.path.join("filler")).expect("removed");
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}
