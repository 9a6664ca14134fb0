//! Counts the files of this node: their bytes, and those that are less safe than their messages.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::RangeInclusive;

use folkmoot_ports::media::object_name;
use folkmoot_wire::{GroupId, NodeId, ObjectId, ShardId, Slot};
use serde::{Deserialize, Serialize};

use crate::Media;
use crate::inventory::Condition;
use crate::replicas::COMPARED_MAX;

/// Maximum number of files whose size is read for one estimate.
const SAMPLE_MAX: usize = 5_000;

/// The numbers of files that the loss of a node or a region would destroy, by the name of their
/// home region. Each file is counted by only one node, so the counts of all nodes can be summed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FilesAtRisk {
    /// Files that only one live node has.
    pub on_one_node: BTreeMap<String, usize>,
    /// Files that several live nodes have, all in the same region.
    pub in_one_region: BTreeMap<String, usize>,
}

impl Media {
    /// Returns about how many bytes the files of these slots of a shard take in this node's folder,
    /// and the size of the folder's disk. `None` if files are in a bucket, or the disk's size
    /// cannot be read. Blocks while it reads the disk.
    #[must_use]
    pub fn disk_use(&self, shard: ShardId, slots: RangeInclusive<Slot>) -> Option<(u64, u64)> {
        if self.records.objects.is_shared() {
            return None;
        }
        let disk = rustix::fs::statvfs(&self.folder).ok()?;
        let files = self.inventory.select(|file, entry| {
            let group = entry.group.filter(|group| slots.contains(&group.slot()))?;
            (entry.condition == Condition::Stored).then_some((file, group))
        });
        let size = |(file, group): &(ObjectId, GroupId)| {
            let home = self.cluster_port.home_of(group);
            home.filter(|home| home.id == shard)?;
            let found = self.folder.join(object_name(file)).metadata().ok()?;
            Some(found.len())
        };
        // The inventory is in hash order, so the sample is random.
        let step = files.len().div_ceil(SAMPLE_MAX).max(1);
        let sampled: u64 = files.iter().step_by(step).filter_map(size).sum();
        let disk_bytes = disk.f_blocks.saturating_mul(disk.f_frsize);
        Some((sampled * step as u64, disk_bytes))
    }

    /// Which of this node's files would not survive the loss of a node or of a region.
    #[must_use]
    pub fn files_at_risk(&self) -> FilesAtRisk {
        let port = &self.cluster_port;
        let (placement, me) = (port.placement(), port.node());
        let is_near =
            |node: &NodeId| placement.region_of_node(*node) == placement.region_of_node(me);
        let exposed = self.inventory.select(|_, entry| {
            let group = entry
                .group
                .filter(|_| entry.condition == Condition::Stored)?;
            let holders = entry.holders.iter();
            let mut live =
                holders.filter(|node| port.is_alive(**node) && !placement.has_left(**node));
            let is_alone = live.clone().next().is_none();
            // Only the holder with the lowest number counts a file.
            live.all(|node| is_near(node) && *node > me)
                .then_some((group, is_alone))
        });
        let (mut at_risk, mut homes) = (FilesAtRisk::default(), HashMap::new());
        for (group, is_alone) in exposed {
            let home = homes.entry(group).or_insert_with(|| port.home_of(&group));
            let region = home
                .as_ref()
                .and_then(|home| placement.region_name(home.region));
            let counts = if is_alone {
                &mut at_risk.on_one_node
            } else {
                &mut at_risk.in_one_region
            };
            *counts
                .entry(region.unwrap_or_default().to_owned())
                .or_default() += 1;
        }
        at_risk
    }

    /// Counts the files that still depend on this node. A file does until two other live nodes that
    /// stay in the cluster have it, or one if its shard has one voter. `None` until the node has
    /// scanned its folder.
    #[must_use]
    pub fn files_to_hand_over(&self) -> Option<usize> {
        self.scanned.get()?;
        let (port, mut needed) = (&self.cluster_port, HashMap::new());
        let placement = port.placement();
        let stays = |node: &&NodeId| {
            let record = placement.node(**node);
            record.is_some_and(|record| !record.left && !record.draining) && port.is_alive(**node)
        };
        let files = self.inventory.select(|_, entry| {
            let is_safe = entry.group.is_some_and(|group| {
                let voters = || self.storage_nodes(group).len().clamp(1, 2);
                entry.holders.iter().filter(stays).count()
                    >= *needed.entry(group).or_insert_with(voters)
            });
            (entry.condition == Condition::Stored && !is_safe).then_some(())
        });
        Some(files.len())
    }

    fn lost(&self) -> Vec<ObjectId> {
        (self.inventory).select(|file, entry| entry.is_lost().then_some(file))
    }

    /// How many files this node has lost, and found on no other node.
    #[must_use]
    pub fn lost_files(&self) -> u64 {
        self.lost().len() as u64
    }

    /// The nodes to which the [lost files](Self::lost_files) were uploaded. They may have left the cluster.
    #[must_use]
    pub fn uploaders_of_lost_files(&self) -> BTreeSet<NodeId> {
        self.lost().iter().map(ObjectId::node).collect()
    }

    /// Asks all nodes again about the lost files. One that a node has is repaired instead of reported.
    pub async fn review_losses(&self) {
        self.look_for_lost(&self.lost()).await;
    }

    /// Stops reporting the files that are lost now, and accepts a folder that replaces a lost one.
    pub async fn accept_losses(&self) {
        self.accept_folder();
        // In steps, so that a repetition continues an interrupted call.
        for files in self.lost().chunks(COMPARED_MAX) {
            self.look_for_lost(files).await;
            for file in files {
                if (self.inventory.get(file)).is_some_and(|entry| entry.is_lost()) {
                    self.give_up(file).await;
                }
            }
        }
    }
}
