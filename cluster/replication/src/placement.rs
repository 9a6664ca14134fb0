//! Finds the shard of a group, user or slot, and the voters of a shard, in the state of the meta
//! shard. Each id of a group or user contains a *slot* number, and a shard owns a range of a
//! region's slots.

pub mod outage;
pub mod overload;
pub mod plan;
pub mod residency;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_storage::Place;
use folkmoot_storage::keys::slots::{self, Slots, has_slot};
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, RetentionLimits, ShardRecord};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId, ShardId, Slot};

use folkmoot_chat::directory_place;

/// The id of the node that creates a cluster, or that a restore creates. This node can leave the
/// cluster like any other.
pub const FOUNDER: NodeId = NodeId(1);

/// In a cluster of up to this many nodes, every node has the private key of the CA.
const ALL_HAVE_CA: usize = 3;

/// A shard, as the meta shard placed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shard {
    /// The id of the shard.
    pub id: ShardId,
    /// The region that is the home of the shard's groups.
    pub region: RegionId,
    /// The slots whose requests are routed to this shard. While a split is in progress, they still
    /// include the slots that move to the new shard.
    pub slots: Slots,
    /// The slots that the shard owns once all splits are done.
    pub own: Slots,
    /// The voters of the shard.
    pub voters: Vec<NodeId>,
    /// A part of the epochs of the shard's entries. It rises when Raft terms start again, as after
    /// a split or a loss, so that epochs keep rising.
    pub generation: u32,
    /// Counts the changes of the shard's record, such as its voters or slots. A command that names
    /// another count is outdated.
    pub change: u64,
    /// The voters after the current change; empty if no change is in progress.
    pub next: Vec<NodeId>,
    /// All nodes with a replica: every node that may be a voter.
    pub replicas: BTreeSet<NodeId>,
    /// The slots at the creation of the shard. A replica that has not applied
    /// later splits still has all of them.
    pub made: Slots,
    /// The shard from which this one was split off.
    pub parent: Option<ShardId>,
    /// Whether the split that creates this shard is still in progress, so that the parent may not
    /// have applied it yet.
    pub unborn: bool,
    /// Whether a split in progress moves slots to or from this shard.
    pub splitting: bool,
    /// The shard that is being split off from this one.
    pub child: Option<ShardId>,
}

impl Shard {
    /// The place of a group in the store of this shard.
    #[must_use]
    pub fn place(&self, group: GroupId) -> Place {
        Place {
            region: self.region,
            group,
        }
    }

    /// Whether this is the group's birth shard: the one in which it was created.
    #[must_use]
    pub fn is_birth_shard_of(&self, group: &GroupId) -> bool {
        slots::contains(self.region, self.slots, group)
    }

    /// Whether this shard can be the home of the group, by the group's slot.
    #[must_use]
    pub fn has_slot_of(&self, group: &GroupId) -> bool {
        has_slot(self.slots, group)
    }

    /// How many voters must agree.
    #[must_use]
    pub fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    /// Whether the shard's Raft group may not exist yet, so that its voters may have to create it.
    /// This includes the first change of voters, which can begin before the voters have started and
    /// which only a leader can finish.
    #[must_use]
    pub fn may_be_new(&self) -> bool {
        self.change == 0 || (self.change == 1 && !self.next.is_empty())
    }

    /// Whether the shard was split, or was created by a split.
    #[must_use]
    pub fn was_split(&self) -> bool {
        self.parent.is_some() || self.made != self.own
    }
}

impl From<&ShardRecord> for Shard {
    fn from(record: &ShardRecord) -> Self {
        let nodes = |ids: &[u32]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        let (voters, next) = (nodes(&record.voters), nodes(&record.next));
        let replicas = [&voters, &next, &nodes(&record.tried)];
        let slots = (Slot(record.slot_from as u16), Slot(record.slot_to as u16));
        let made = match record.slots_made {
            0 => slots,
            made => (
                slots.0,
                Slot(record.slot_from.saturating_add(made).saturating_sub(1) as u16),
            ),
        };
        Self {
            id: ShardId(record.id),
            region: RegionId(record.region as u16),
            slots,
            own: slots,
            made,
            parent: (record.parent != 0).then_some(ShardId(record.parent)),
            unborn: record.unborn,
            splitting: record.unborn,
            child: None,
            replicas: replicas.into_iter().flatten().copied().collect(),
            voters,
            generation: record.generation,
            change: record.change,
            next,
        }
    }
}

/// Like [`Placement::keeper`], but reads the `state` itself: the region that holds the shards of
/// the region `id`.
fn keeper(state: &MetaState, id: RegionId) -> Option<&RegionRecord> {
    let with_id = |id: u32| state.regions.iter().find(|region| region.id == id);
    let region = with_id(u32::from(id.0))?;
    match region.heir {
        0 => Some(region),
        heir => with_id(heir),
    }
}

/// An index of one version of the meta shard's state.
#[derive(Debug, Clone, Default)]
pub struct Placement {
    state: Arc<MetaState>,
    shards: BTreeMap<ShardId, Shard>,
    /// The shards, keyed by their region and last slot.
    slots: BTreeMap<(RegionId, Slot), ShardId>,
    nodes: BTreeMap<NodeId, NodeRecord>,
    /// The nodes that have not left, by the name of their region.
    regions: BTreeMap<String, BTreeSet<NodeId>>,
}

impl Placement {
    /// Builds the index.
    #[must_use]
    pub fn new(state: Arc<MetaState>) -> Self {
        let mut shards: BTreeMap<_, _> = state
            .shards
            .iter()
            .map(|record| (ShardId(record.id), Shard::from(record)))
            .collect();
        for unborn in state.shards.iter().filter(|record| record.unborn) {
            if let Some(parent) = shards.get_mut(&ShardId(unborn.parent)) {
                parent.splitting = true;
                parent.child = Some(ShardId(unborn.id));
                parent.slots.1 = Slot(unborn.slot_to as u16);
            }
        }
        let slots = shards
            .values()
            .filter(|shard| shard.id != ShardId::META && !shard.unborn)
            .map(|shard| ((shard.region, shard.slots.1), shard.id))
            .collect();
        let nodes = state
            .nodes
            .iter()
            .map(|node| (NodeId(node.id), node.clone()))
            .collect();
        let mut regions: BTreeMap<String, BTreeSet<NodeId>> = BTreeMap::new();
        for node in state.nodes.iter().filter(|node| !node.left) {
            let region = regions.entry(node.region.clone()).or_default();
            region.insert(NodeId(node.id));
        }
        Self {
            state,
            shards,
            slots,
            nodes,
            regions,
        }
    }

    /// The indexed state.
    #[must_use]
    pub fn state(&self) -> &Arc<MetaState> {
        &self.state
    }

    /// The limits for the age of messages that the operator enforces.
    #[must_use]
    pub fn retention_limits(&self) -> RetentionLimits {
        let retention = self.state.retention.as_ref();
        retention.and_then(|all| all.enforced).unwrap_or_default()
    }

    /// All shards except the meta shard.
    pub fn shards(&self) -> impl Iterator<Item = &Shard> {
        self.shards
            .values()
            .filter(|shard| shard.id != ShardId::META)
    }

    /// All shards, starting with the meta shard.
    pub fn all_shards(&self) -> impl Iterator<Item = &Shard> {
        self.shards.values()
    }

    /// One shard.
    #[must_use]
    pub fn shard(&self, id: ShardId) -> Option<&Shard> {
        self.shards.get(&id)
    }

    /// The shard of a slot.
    #[must_use]
    pub fn shard_of_slot(&self, region: RegionId, slot: Slot) -> Option<&Shard> {
        let (_, id) = self.slots.range((region, slot)..).next()?;
        let shard = self.shards.get(id)?;
        (shard.region == region && shard.slots.0 <= slot).then_some(shard)
    }

    /// The current home of a group for which another node reported the shard `said`. The two can
    /// differ, because `said` may have been split or given up in the meantime.
    #[must_use]
    pub fn shard_since(&self, said: ShardId, group: &GroupId) -> Option<&Shard> {
        let Some(said) = self.shard(said) else {
            let lost = self.state.given_up.iter().find(|lost| lost.id == said.0)?;
            return self.shard_of_slot(RegionId(lost.region as u16), group.slot());
        };
        match said.id == ShardId::META || said.has_slot_of(group) {
            true => Some(said),
            false => self.shard_of_slot(said.region, group.slot()),
        }
    }

    /// Whether a shard was lost with its region, and replaced by an empty one.
    #[must_use]
    pub fn is_given_up(&self, shard: ShardId) -> bool {
        self.state.given_up.iter().any(|lost| lost.id == shard.0)
    }

    /// Whether `shard` has taken over the slot of a group from a lost shard, and so began without
    /// that group or its redirect.
    #[must_use]
    pub fn replaces_lost_shard(&self, shard: ShardId, group: &GroupId) -> bool {
        let region = self.shard(shard).map(|shard| shard.region);
        let mut lost = self.state.given_up.iter().map(Shard::from);
        lost.any(|lost| Some(lost.region) == region && lost.has_slot_of(group))
    }

    /// The latest lost shard that owned the group's slot. That shard may have stored the group, or
    /// the only redirect to the group's home.
    #[must_use]
    pub fn last_loss_for(&self, group: &GroupId) -> Option<ShardId> {
        let mut lost = self.state.given_up.iter().map(Shard::from);
        Some(lost.rfind(|lost| lost.has_slot_of(group))?.id)
    }

    /// The shard in which a group was created.
    #[must_use]
    pub fn birth_shard(&self, group: &GroupId) -> Option<&Shard> {
        self.shard_of_slot(group.region(), group.slot())
    }

    /// The shard that keeps the directory slot of a user.
    #[must_use]
    pub fn directory_shard(&self, realm: &str, subject: &str) -> Option<&Shard> {
        let (slot, _) = directory_place(realm, subject);
        let range = self
            .state
            .directory
            .iter()
            .find(|range| (range.from..=range.to).contains(&u32::from(slot)))?;
        self.shards.get(&ShardId(range.shard))
    }

    /// The id of the region with this name.
    #[must_use]
    pub fn region_id(&self, name: &str) -> Option<RegionId> {
        let region = self.state.regions.iter().find(|r| r.name == name)?;
        Some(RegionId(region.id as u16))
    }

    /// The region that holds the shards of the region `id`: that region itself or, if it was
    /// removed, the region that took them over (its heir).
    #[must_use]
    pub fn keeper(&self, id: RegionId) -> Option<&RegionRecord> {
        keeper(&self.state, id)
    }

    /// The name of the region with this id, or of its heir.
    #[must_use]
    pub fn region_name(&self, id: RegionId) -> Option<&str> {
        Some(&self.keeper(id)?.name)
    }

    /// Checks that a region that somebody chose by name, such as for a new group, has not been
    /// removed.
    ///
    /// # Errors
    /// `unknown_region` for a removed region, because its shards are now in another one.
    pub fn check_not_removed(&self, name: &str) -> Result<(), Fault> {
        let keeper = self.region_id(name).and_then(|id| self.region_name(id));
        let Some(heir) = keeper.filter(|keeper| *keeper != name) else {
            return Ok(());
        };
        let detail = format!("region {name} was removed: name another one, such as {heir}");
        Err(Fault::new(Code::UnknownRegion, detail))
    }

    /// The home of new users for whom an application has chosen the region `name`. A removed region
    /// stands for its heir, because tokens may still name it.
    ///
    /// # Errors
    /// `unknown_region`, or `unavailable` while the region has no shards.
    pub fn home_for_users(&self, name: &str) -> Result<RegionId, Fault> {
        let Some(home) = self.region_id(name).and_then(|id| self.keeper(id)) else {
            let detail = format!("there is no region {name:.64}");
            return Err(Fault::new(Code::UnknownRegion, detail));
        };
        if !home.made {
            let detail = format!("region {name} is still waiting for its first nodes");
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(RegionId(home.id as u16))
    }

    /// The regions that operators see. A removed region is listed until its last node has left.
    pub fn regions(&self) -> impl Iterator<Item = &RegionRecord> {
        let regions = self.state.regions.iter();
        regions.filter(|region| region.heir == 0 || self.regions.contains_key(&region.name))
    }

    /// Whether a node has left the cluster together with its region.
    #[must_use]
    pub fn has_left_with_region(&self, id: NodeId) -> bool {
        let mut removed = self.state.regions.iter().filter(|region| region.heir != 0);
        let node = self.node(id).filter(|node| node.left);
        node.is_some_and(|node| removed.any(|region| region.name == node.region))
    }

    /// The record of a node.
    #[must_use]
    pub fn node(&self, id: NodeId) -> Option<&NodeRecord> {
        self.nodes.get(&id)
    }

    /// Whether a node was removed from the cluster, even if its record has since been deleted.
    #[must_use]
    pub fn has_left(&self, id: NodeId) -> bool {
        let was_admitted = (FOUNDER.0..self.state.next_node).contains(&id.0);
        self.node(id).map_or(was_admitted, |node| node.left)
    }

    /// All nodes that have not left the cluster.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &NodeRecord)> {
        self.nodes
            .iter()
            .filter(|(_, node)| !node.left)
            .map(|(id, node)| (*id, node))
    }

    /// The nodes of one region that have not left the cluster, in ascending order of id.
    pub fn nodes_in(&self, region: &str) -> impl Iterator<Item = (NodeId, &NodeRecord)> {
        let ids = self.regions.get(region).into_iter().flatten();
        ids.filter_map(|id| self.nodes.get(id).map(|node| (*id, node)))
    }

    /// The nodes that have the private key of the cluster's CA, in ascending order of id. Until
    /// some node has announced that it has the key, the founder is assumed to have it.
    #[must_use]
    pub fn ca_holders(&self) -> Vec<NodeId> {
        let is_announced = self.nodes().any(|(_, node)| node.has_ca);
        let holders = self
            .nodes()
            .filter(|(id, node)| node.has_ca || (!is_announced && *id == FOUNDER));
        holders.map(|(id, _)| id).collect()
    }

    /// Whether a node should have the private key of the CA. The voters of the meta shard should,
    /// because a join needs their majority anyway. In a small cluster all nodes should: of two
    /// nodes only one votes, but either may replace the other.
    #[must_use]
    pub fn should_have_ca(&self, id: NodeId) -> bool {
        let is_member = self
            .node(id)
            .is_some_and(|node| !node.left && !node.no_votes);
        let meta = self.shard(ShardId::META);
        let votes = meta.is_some_and(|meta| meta.voters.contains(&id));
        is_member && (votes || self.nodes_with_votes().count() <= ALL_HAVE_CA)
    }

    /// The nodes that can be voters: those that have not left the cluster and are not marked
    /// `no_votes`.
    pub fn nodes_with_votes(&self) -> impl Iterator<Item = (NodeId, &NodeRecord)> {
        self.nodes().filter(|(_, node)| !node.no_votes)
    }

    /// Whether a node is temporary: it may disappear at any time, together with its disk.
    #[must_use]
    pub fn is_temporary(&self, id: NodeId) -> bool {
        self.node(id).is_some_and(|node| node.temporary)
    }

    /// Whether the possible voters of a shard are in several regions.
    #[must_use]
    pub fn is_across_regions(&self, shard: &Shard) -> bool {
        let replicas = shard.replicas.iter();
        let regions: BTreeSet<_> = replicas.map(|node| self.region_of_node(*node)).collect();
        regions.len() > 1
    }

    /// Whether two nodes are at the same named site of one region, and so can fail together.
    #[must_use]
    pub fn share_site(&self, first: NodeId, second: NodeId) -> bool {
        let (Some(first), Some(second)) = (self.node(first), self.node(second)) else {
            return false;
        };
        !first.site.is_empty() && first.site == second.site && first.region == second.region
    }

    /// The region of a node.
    #[must_use]
    pub fn region_of_node(&self, id: NodeId) -> Option<&str> {
        self.nodes.get(&id).map(|node| node.region.as_str())
    }
}
