//! A file that only occupies disk space. When another program fills the disk in spite of the
//! reserve, the node deletes this file, so that the store can open and users can read and recall
//! messages.

use std::fs::{self, File};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ops::Folder;
use rustix::fs::statvfs;

use crate::node::Node;

const MB: u64 = 1_000_000;
/// The minimum and maximum size of the file. In between, it grows with the store, because a larger
/// store needs more working space.
const SIZES: (u64, u64) = (8 * MB, 512 * MB);
/// Interval between two checks of the free disk space.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Number of disk checks between two adjustments of the file's size to the store's.
const LOOKS_TO_RESIZE: u32 = 60;

pub(crate) struct Ballast {
    data: PathBuf,
    file: PathBuf,
}

impl Ballast {
    pub(crate) fn of(folder: &Folder) -> Self {
        Self {
            data: folder.path().to_owned(),
            file: folder.path().join("ballast"),
        }
    }

    fn size(&self) -> u64 {
        fs::metadata(&self.file).map_or(0, |file| file.len())
    }

    fn free_bytes(&self) -> Option<u64> {
        let disk = statvfs(&self.data).ok()?;
        Some(disk.f_bavail.saturating_mul(disk.f_frsize))
    }

    /// Deletes the file if the disk's free space is smaller than the file.
    pub(crate) fn drop_if_disk_is_full(&self) {
        let size = self.size();
        if self.free_bytes().is_some_and(|free| free < size) && fs::remove_file(&self.file).is_ok()
        {
            tracing::error!(
                freed_mb = size / MB,
                "the disk is full: deleted the ballast file, so that users can still read and recall. Free some space now"
            );
        }
    }

    /// Creates and grows the file while that leaves more than `reserve` bytes free, and deletes it
    /// when the disk is full. Runs until the future is dropped.
    pub(crate) async fn keep(self, node: Arc<Node>, reserve: u64) {
        for look in (0..LOOKS_TO_RESIZE).cycle() {
            self.drop_if_disk_is_full();
            if look == 0 {
                let wanted = size_for(node.cluster.store.approximate_bytes());
                let needed = reserve + 2 * wanted;
                let has_room = self.free_bytes().is_some_and(|free| free > needed);
                if has_room
                    && self.size() < wanted
                    && let Err(error) = self.grow_to(wanted)
                {
                    tracing::debug!(%error, "cannot create the ballast file");
                }
            }
            tokio::time::sleep_until(node.cluster.view.next_beat(CHECK_INTERVAL)).await;
        }
    }

    /// Creates or grows the file to `size` bytes, by allocating disk blocks without writing them.
    fn grow_to(&self, size: u64) -> std::io::Result<()> {
        let file = File::options().create(true).append(true).open(&self.file)?;
        Ok(rustix::fs::fallocate(
            &file,
            rustix::fs::FallocateFlags::empty(),
            0,
            size,
        )?)
    }
}

fn size_for(store_bytes: u64) -> u64 {
    let megabytes = (store_bytes / MB).next_power_of_two();
    megabytes.saturating_mul(MB).clamp(SIZES.0, SIZES.1)
}
