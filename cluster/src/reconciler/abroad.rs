//! Keeps the copies of regions that this node may not store off its disk.
//!
//! A replica always writes to disk. A region therefore moves to memory only after this node has
//! lost its last replica of it, and returns to the disk before another one starts. No data moves:
//! the copies are deleted, and the followers fetch the open groups again.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_consensus::has_replica;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Table, keys};
use folkmoot_wire::{RegionId, safeguard};

use super::Reconciler;
use crate::deps::StartError;

/// Where this node has the copies of a region that it may not store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CopiesAbroad {
    /// On disk, until this node's replicas of the region have moved to nodes in the region's
    /// jurisdiction.
    StillOnDisk,
    InMemory,
}

impl Reconciler {
    /// Whether this node's followers replicate every group of a region. Never for a region that
    /// this node may not store, even while its copies are still on disk, because the relay that
    /// they follow may have the region in memory already.
    pub(super) fn follows_all_of(&self, region: RegionId) -> bool {
        self.follow_all && !self.abroad.lock().contains_key(&region)
    }

    /// Moves regions to memory or back to the disk, as the placement demands.
    pub(super) async fn reconcile_abroad(&self, placement: &Placement) -> Result<(), StartError> {
        let mut wanted = BTreeMap::new();
        for region in placement.forbidden_regions(self.shared.me) {
            let needs_disk = self.has_replica_of(placement, region)?;
            let copies = match safeguard!(MemoryAbroad, !needs_disk) {
                true => CopiesAbroad::InMemory,
                false => CopiesAbroad::StillOnDisk,
            };
            wanted.insert(region, copies);
        }
        let before = std::mem::replace(&mut *self.abroad.lock(), wanted.clone());
        let regions: BTreeSet<RegionId> = before.keys().chain(wanted.keys()).copied().collect();
        for region in regions {
            if before.get(&region) != wanted.get(&region) {
                let is_in_memory = wanted.get(&region) == Some(&CopiesAbroad::InMemory);
                self.restart_region(placement, region, is_in_memory).await?;
            }
        }
        Ok(())
    }

    /// Whether this node has a replica of a shard of the region, or is about to start one.
    fn has_replica_of(&self, placement: &Placement, region: RegionId) -> Result<bool, StartError> {
        for shard in placement.shards().filter(|shard| shard.region == region) {
            if shard.replicas.contains(&self.shared.me)
                || self.shared.local_replicas.get(shard.id).is_some()
                || has_replica(shard.id, self.stores.stored())?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Restarts the running followers of a region, in memory or on disk.
    async fn restart_region(
        &self,
        placement: &Placement,
        region: RegionId,
        is_in_memory: bool,
    ) -> Result<(), StartError> {
        let mut shards: Vec<&Shard> = placement.shards().collect();
        shards.retain(|shard| shard.region == region);
        let mut followed = Vec::new();
        for shard in shards {
            if let Some(follower) = self.shared.followers.remove(shard.id) {
                follower.end().await;
                followed.push(Shard {
                    slots: follower.slots,
                    ..shard.clone()
                });
            }
        }
        if self.shared.memory.keeps(region) != is_in_memory {
            self.delete_copies(placement, region)?;
            self.shared.memory.set_kept(region, is_in_memory);
            tracing::info!(
                region = placement.region_name(region),
                in_memory = is_in_memory,
                "changed where this node keeps its copies of the groups of a region"
            );
        }
        for shard in followed {
            self.restart_feed(&shard, 0).await;
            self.start_follower(&shard).await?;
        }
        Ok(())
    }

    /// Deletes this node's copies of the groups of a region, and the positions of its followers.
    fn delete_copies(&self, placement: &Placement, region: RegionId) -> Result<(), StartError> {
        let (memory, me) = (&self.shared.memory, self.shared.me);
        let has_settled = placement.unsettled_nodes(region).all(|node| node != me);
        // Every start of a node abroad comes here, and the deletion reads whole indexes.
        if has_settled && !memory.keeps(region) && !memory.has_on_disk(region)? {
            return Ok(());
        }
        let mut batch = memory.deletion(region)?;
        for shard in placement.shards().filter(|shard| shard.region == region) {
            batch.delete(Table::Node, keys::node::follow(shard.id));
        }
        Ok(self.write_durably(batch)?)
    }
}
