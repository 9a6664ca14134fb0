//! Measures the free space on this node's disk, and how much space shards and groups use.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::path::PathBuf;
use std::sync::Arc;

use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{
    Direction, Keyspace, Place, RocksStore, Store, StoreError, Table, keys, log,
};
use folkmoot_wire::{GroupId, RegionId};
use rustix::fs::statvfs;

/// The tables whose keys begin with a group. They hold nearly all data.
const TABLES: [Table; 4] = [Table::Log, Table::Heads, Table::Rows, Table::Dedup];
/// Maximum number of key-value pairs that are summed to estimate a range that is not on disk yet.
const PAIRS_MAX: usize = 1_000;
/// Number of group heads in one read.
const HEADS_PAGE: usize = 1_000;

/// The disk with the data folder. All methods may wait for the disk.
#[derive(Clone)]
pub struct DiskUsage {
    pub data: PathBuf,
    /// The space that the node keeps free, in bytes.
    pub reserve: u64,
    /// The RocksDB store beneath `store`, which knows the sizes on disk.
    pub files: Arc<RocksStore>,
    pub store: Arc<dyn Store>,
}

impl DiskUsage {
    /// The size of the disk and its free space, in bytes.
    pub fn size_and_free(&self) -> Option<(u64, u64)> {
        let disk = statvfs(&self.data).ok()?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Some((bytes(disk.f_blocks), bytes(disk.f_bavail)))
    }

    /// About how many bytes this node has of a shard.
    pub fn shard_bytes(&self, shard: &Shard) -> Result<u64, StoreError> {
        self.slot_bytes(shard.region, shard.slots)
    }

    /// About how many bytes this node has in these slots of a region.
    pub(crate) fn slot_bytes(&self, region: RegionId, slots: Slots) -> Result<u64, StoreError> {
        let (from, to) = keys::slots::range(region, slots.0, slots.1);
        self.bytes(&from, &to)
    }

    /// About how many bytes this node has of a group, without its files and its archive.
    pub fn group_bytes(&self, place: &Place) -> Result<u64, StoreError> {
        let (from, to) = keys::prefix_range(&place.key());
        self.bytes(&from, &to)
    }

    fn bytes(&self, from: &[u8], to: &[u8]) -> Result<u64, StoreError> {
        let mut sum = 0;
        for table in TABLES {
            sum += match self.files.bytes_on_disk(table, from, to)? {
                // The range is new, or smaller than a block.
                0 => {
                    let pairs = self
                        .store
                        .scan(table, from, to, PAIRS_MAX, Direction::Forward)?;
                    let sizes = pairs.iter().map(|(key, value)| key.len() + value.len());
                    sizes.sum::<usize>() as u64
                }
                bytes => bytes,
            };
        }
        Ok(sum)
    }

    /// Returns the `count` conversations in `shards` with the most entries outside the archive,
    /// each with that number. Reads the heads of all their groups.
    pub fn longest_logs(
        &self,
        shards: &[Shard],
        count: usize,
    ) -> Result<Vec<(u64, Place)>, StoreError> {
        let mut longest = BinaryHeap::new();
        for shard in shards {
            let keyspace = Keyspace::new(&*self.store, shard.region);
            let (mut from, to) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
            loop {
                let page = log::heads_in(&keyspace, &from, &to, HEADS_PAGE)?;
                let Some((last, _)) = page.last() else {
                    break;
                };
                from = keys::successor(&shard.place(*last).key());
                for (group, head) in page.iter().filter(|(group, _)| is_conversation(group)) {
                    let entries = head.seq.saturating_sub(head.seq_before_stored());
                    longest.push(Reverse((entries, shard.place(*group))));
                    if longest.len() > count {
                        longest.pop();
                    }
                }
            }
        }
        let sorted = longest.into_sorted_vec().into_iter();
        Ok(sorted.map(|Reverse(found)| found).collect())
    }
}

/// Whether this group is a conversation between people, and not a user's self group (their private
/// data) or a record (an internal log of the cluster).
fn is_conversation(group: &GroupId) -> bool {
    group.self_user().is_none() && !group.is_record()
}
