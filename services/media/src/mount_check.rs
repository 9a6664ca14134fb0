//! Notices that the folder for files is not the one that this node has used, as when its disk is
//! not mounted. Mounting the disk would hide all files that were stored meanwhile.

use std::io;
use std::path::Path;

use folkmoot_ports::media::object_name;
use folkmoot_wire::{Code, Fault, GroupId};

use crate::Media;
use crate::inventory::{Condition, Entry, Inventory};

/// An empty file that marks a folder for files as used.
const MARKER: &str = ".folkmoot";
/// How many of this node's files are looked for in a folder without the marker.
const SAMPLES: usize = 16;

/// Marks `folder` as the one that this node uses. Does not write if it has the marker.
fn mark(folder: &Path) -> io::Result<()> {
    if folder.join(MARKER).exists() {
        return Ok(());
    }
    std::fs::File::create(folder.join(MARKER))?;
    std::fs::File::open(folder)?.sync_all()
}

/// Marks `folder` at a node's first start. `record` is a file outside that folder, which shows
/// later starts that the marker must exist. A node that has files already needs no marker yet.
pub(crate) fn mark_at_first_start(folder: &Path, record: &Path, inventory: &Inventory) {
    if record.exists() {
        return;
    }
    let marked = match inventory.is_empty() {
        true => mark(folder),
        false => Ok(()),
    };
    if let Err(error) = marked.and_then(|()| std::fs::write(record, "")) {
        tracing::warn!(%error, "cannot mark the `media` folder: the next start tries again");
    }
}

impl Media {
    /// Marks the current folder as this node's own. Call it if the folder has the node's files, or
    /// if an operator has accepted their loss.
    pub(crate) fn accept_folder(&self) {
        if let Err(error) = mark(&self.folder) {
            tracing::warn!(%error, "cannot mark the `media` folder");
        }
    }

    /// Refuses a new file of `group` if its only replica would be in an unknown folder. With a
    /// second replica, a repair copies the file again after the disk is mounted.
    pub(crate) fn check_mounted(&self, group: GroupId) -> Result<(), Fault> {
        let has_one_replica = !self.records.objects.is_shared()
            && self.storage_nodes(group) == [self.cluster_port.node()];
        if !has_one_replica || self.folder.join(MARKER).exists() {
            return Ok(());
        }
        // A command such as `cp old/* new/` leaves the marker behind.
        let is_stored = |entry: &Entry| entry.condition == Condition::Stored;
        let files = (self.inventory).select(|file, entry| is_stored(entry).then_some(file));
        let is_here = |file| self.folder.join(object_name(file)).exists();
        if files.iter().take(SAMPLES).any(is_here) {
            self.accept_folder();
            return Ok(());
        }
        let detail = "the server takes no new files, because its `media` folder is not the one that it has used. An operator must mount its disk and restart the node. If the disk is lost, they can restore its files, or run `folkmoot backup now --accept-loss`";
        tracing::error!(folder = %self.folder.display(), "{detail}");
        Err(Fault::new(Code::Unavailable, detail))
    }
}
