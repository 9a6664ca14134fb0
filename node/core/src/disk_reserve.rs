//! Watches the free space on the disk with the data folder, and tells the other nodes by gossip when
//! it is below the reserve. A shard refuses new content unless most of its voters have room.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::NodeId;
use rustix::fs::statvfs;

use crate::node::Node;

/// Time between two measurements.
const MEASURE_INTERVAL: Duration = Duration::from_secs(1);
const GB: u64 = 1_000_000_000;
/// `KEY` is the gossip key for the disk's state. `SHORT` and `ENOUGH` are its values.
const KEY: &str = "disk";
const SHORT: &str = "short";
const ENOUGH: &str = "enough";

/// The space that a node keeps free for recalls, moderation and the work of its store.
pub(crate) struct DiskReserve {
    data: PathBuf,
    pub bytes: u64,
}

impl DiskReserve {
    /// The configured number of bytes, or the default for the disk with the folder `data`.
    pub fn new(data: &Path, configured: Option<u64>) -> Self {
        let size = statvfs(data).map_or(0, |disk| disk.f_blocks.saturating_mul(disk.f_frsize));
        Self {
            data: data.to_owned(),
            bytes: configured.unwrap_or(default_for(size)),
        }
    }

    /// The reserve for the disk that holds `folder`; 0 if that is not the store's disk.
    pub(crate) fn on_disk_of(&self, folder: &Path) -> u64 {
        // The folder may not exist yet.
        let device = |folder: &Path| {
            let folder = std::path::absolute(folder).ok()?;
            let found = folder.ancestors().find_map(|folder| folder.metadata().ok());
            found.map(|found| found.dev())
        };
        match device(folder) == device(&self.data) {
            true => self.bytes,
            false => 0,
        }
    }

    /// Keeps the list of nodes that are short of disk space up to date, until it is dropped.
    pub async fn watch(self, node: Arc<Node>) {
        let (view, Some(gossip)) = (&node.cluster.view, &node.cluster.gossip) else {
            return;
        };
        let mut is_short = false;
        loop {
            if let Ok(disk) = statvfs(&self.data) {
                let free = disk.f_bavail.saturating_mul(disk.f_frsize);
                if is_short != (free < self.needed(is_short)) {
                    is_short = !is_short;
                    self.log(is_short, free);
                    if let Err(error) = gossip.set(KEY, if is_short { SHORT } else { ENOUGH }) {
                        tracing::warn!(%error, "cannot tell the other nodes about the free disk space");
                    }
                }
            }
            let reports_short = |id: &NodeId| match *id == node.cluster.me() {
                true => is_short,
                false => {
                    view.alive(*id)
                        && gossip
                            .state_of(*id)
                            .get(KEY)
                            .is_some_and(|disk| disk == SHORT)
                }
            };
            let placement = view.placement();
            let nodes = placement.nodes().map(|(id, _)| id);
            view.set_short_of_disk(nodes.filter(reports_short).collect());
            drop(placement);
            tokio::time::sleep_until(view.next_beat(MEASURE_INTERVAL)).await;
        }
    }

    /// The free bytes below which the node is short of space. A node that is already short needs 5%
    /// more to recover, so that temporary files do not flip the state every second.
    fn needed(&self, is_short: bool) -> u64 {
        self.bytes + if is_short { self.bytes / 20 } else { 0 }
    }

    fn log(&self, is_short: bool, free: u64) {
        let (free_mb, reserve_mb) = (free / 1_000_000, self.bytes / 1_000_000);
        if is_short {
            tracing::error!(
                free_mb,
                reserve_mb,
                "this node is short of disk space, and stops when the disk is full. A shard refuses new messages unless most of its voters have room. Free some space, or drain the node"
            );
        } else {
            tracing::info!(free_mb, reserve_mb, "this node has enough disk space again");
        }
    }
}

/// The default reserve on a disk of this size, in bytes.
fn default_for(size: u64) -> u64 {
    (size / 20).clamp(GB, 20 * GB).min(size / 4)
}

#[cfg(test)]
mod tests;
