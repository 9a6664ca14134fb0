//! The operator: admits a node, drains another, moves groups and splits shards while
//! the history runs. Repeats everything that fails, as often as necessary.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_consensus::Sequencer;
use folkmoot_node_core::node::Node;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_wire::proto::{DrainNode, JoinReply, RemoveRegion, SetJurisdiction, meta_command};
use folkmoot_wire::{Code, GroupId, NodeId, ShardId, Slot};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::net::REGIONS;
use super::oracle::Oracle;
use super::sometimes::State;
use super::world::World;

/// Maximum time for an answer.
const PATIENCE: Duration = Duration::from_secs(2);
/// After the end of all faults, everything succeeds within this time.
const WITHIN: Duration = Duration::from_secs(60);

/// The open tasks.
pub struct Operator<'a> {
    oracle: &'a Oracle,
    joining: Option<(usize, JoinHandle<anyhow::Result<JoinReply>>)>,
    groups: &'a [GroupId],
    /// Machines to drain, or to use again.
    drains: BTreeMap<usize, bool>,
    /// Groups with the regions to which they move.
    rehomes: BTreeMap<usize, usize>,
    /// Groups whose shard is to be split, at the group's slot or behind it.
    splits: BTreeMap<usize, bool>,
    /// The region to remove.
    removal: Option<usize>,
    /// The jurisdiction to set.
    jurisdiction: Option<SetJurisdiction>,
    /// The last reason why a group did not move.
    not_moved: Option<String>,
    /// All sets of voters that shards had.
    voters: BTreeSet<(ShardId, Vec<NodeId>)>,
    /// Shards that were led from another region, with the machine.
    abroad: BTreeSet<(ShardId, usize)>,
    /// Machines that led the meta shard.
    meta: BTreeSet<usize>,
    /// Shards that were created by a split.
    born: BTreeSet<ShardId>,
}

impl<'a> Operator<'a> {
    /// An operator without tasks.
    pub fn new(oracle: &'a Oracle, groups: &'a [GroupId]) -> Self {
        Self {
            oracle,
            groups,
            rehomes: BTreeMap::new(),
            splits: BTreeMap::new(),
            joining: None,
            drains: BTreeMap::new(),
            removal: None,
            jurisdiction: None,
            not_moved: None,
            voters: BTreeSet::new(),
            abroad: BTreeSet::new(),
            meta: BTreeSet::new(),
            born: BTreeSet::new(),
        }
    }

    /// Admits a machine.
    ///
    /// # Errors
    /// If it has no token.
    pub fn join(&mut self, world: &World, machine: usize) -> anyhow::Result<()> {
        let token = world.token.clone().context("it has no token")?;
        let installed = world.machines.iter().filter(|m| m.id().is_some());
        let through = installed.map(|m| m.addr().to_string()).collect();
        let asked = tokio::spawn(world.ask(machine, token, through));
        self.joining = Some((machine, asked));
        Ok(())
    }

    /// Drains a machine, or lets it work again.
    pub fn drain(&mut self, machine: usize, draining: bool) {
        self.drains.insert(machine, draining);
    }

    /// Moves a group to a region; a later call replaces an earlier one.
    pub fn rehome(&mut self, group: usize, to: usize) {
        self.rehomes.insert(group, to);
    }

    /// Splits the shard of a group, at the group's slot or behind it.
    pub fn split(&mut self, group: usize, behind: bool) {
        self.splits.insert(group, behind);
    }

    /// Removes a region.
    pub fn remove_region(&mut self, region: usize) {
        self.removal = Some(region);
    }

    /// Puts a region into a jurisdiction, alone or together with the next one.
    pub fn set_jurisdiction(&mut self, region: usize, with_next: bool) {
        let regions = region..=region + usize::from(with_next);
        let names = regions.map(|region| REGIONS[region % REGIONS.len()].to_owned());
        self.jurisdiction = Some(SetJurisdiction {
            regions: names.collect(),
            jurisdiction: "home".into(),
        });
    }

    /// Continues with all tasks. Returns a machine that was admitted and must be
    /// started.
    ///
    /// # Errors
    /// If the answer to the join comes from another cluster.
    pub async fn look(&mut self, world: &mut World) -> anyhow::Result<Option<usize>> {
        for (machine, draining) in std::mem::take(&mut self.drains) {
            if !self.try_drain(world, machine, draining).await {
                self.drains.insert(machine, draining);
            }
        }
        for (group, to) in std::mem::take(&mut self.rehomes) {
            if !self.try_rehome(world, group, to).await {
                self.rehomes.insert(group, to);
            }
        }
        for (group, behind) in std::mem::take(&mut self.splits) {
            if !self.try_split(world, group, behind).await {
                self.splits.insert(group, behind);
            }
        }
        if let Some(region) = self.removal
            && try_removal(world, region).await
        {
            self.removal = None;
        }
        if let Some(set) = self.jurisdiction.clone()
            && try_jurisdiction(world, set).await
        {
            self.jurisdiction = None;
        }
        self.see(world);
        let Some((machine, asked)) = self.joining.take_if(|(_, asked)| asked.is_finished()) else {
            return Ok(None);
        };
        match asked.await? {
            Ok(reply) => {
                world.machines[machine].joined(reply)?;
                Ok(Some(machine))
            }
            Err(_) => {
                self.join(world, machine)?;
                Ok(None)
            }
        }
    }

    /// Whether all tasks are done.
    ///
    /// # Errors
    /// If tasks stay open for too long.
    pub async fn rests(&self, since: Instant) -> anyhow::Result<bool> {
        let none = self.drains.is_empty() && self.rehomes.is_empty() && self.splits.is_empty();
        let is_decided = self.removal.is_none() && self.jurisdiction.is_none();
        if self.joining.is_none() && is_decided && none {
            return Ok(true);
        }
        if since.elapsed() > WITHIN {
            let (joins, drains) = (self.joining.is_some(), &self.drains);
            let (rehomes, splits) = (&self.rehomes, &self.splits);
            bail!(
                "{WITHIN:?} after the faults, joining: {joins}, to drain: {drains:?}, to move: {rehomes:?}, to split at: {splits:?}, to remove: {:?}, to set: {:?}, not moved: {:?}",
                self.removal,
                self.jurisdiction,
                self.not_moved
            );
        }
        sleep(Duration::from_millis(500)).await;
        Ok(false)
    }

    /// Whether the task is done or unnecessary.
    async fn try_drain(&self, world: &World, machine: usize, draining: bool) -> bool {
        let Some(id) = world.machines[machine].id() else {
            return true;
        };
        let Some((_, node)) = world.nodes().next() else {
            return false;
        };
        if draining && !node.cluster.placement_driver.lost_without(id).is_empty() {
            self.oracle.sometimes.saw(State::DrainRefused);
            return true;
        }
        command(node, id, draining).await
    }

    /// Whether the move has begun, the group is already there, or it may not cross the border.
    async fn try_rehome(&mut self, world: &World, group: usize, to: usize) -> bool {
        let Some((_, node)) = world.nodes().next() else {
            return false;
        };
        let placement = node.cluster.view.placement();
        let mut regions = placement.state().regions.iter();
        if regions.any(|region| region.name == REGIONS[to] && region.heir != 0) {
            return true;
        }
        let asked = node
            .cluster
            .rehome_requests
            .start(self.groups[group], REGIONS[to]);
        match timeout(PATIENCE, asked).await {
            Ok(Ok(_)) => true,
            Ok(Err(fault)) if fault.code == Code::AlreadyExists => true,
            Ok(Err(fault)) if fault.code == Code::Invalid && world.plan.has_jurisdiction() => true,
            Ok(Err(fault)) => {
                self.not_moved = Some(fault.to_string());
                false
            }
            Err(_) => {
                self.not_moved = Some(format!("no answer within {PATIENCE:?}"));
                false
            }
        }
    }

    /// Whether the split is decided, or there is nothing to split.
    async fn try_split(&self, world: &World, group: usize, behind: bool) -> bool {
        let Some((_, node)) = world.nodes().next() else {
            return false;
        };
        let group = self.groups[group];
        let Some(shard) = node.cluster.view.home_of(&group) else {
            return false;
        };
        let at = group.slot().0.checked_add(u16::from(behind)).map(Slot);
        let Some(at) = at.filter(|at| shard.slots.0 < *at && *at <= shard.slots.1) else {
            return true;
        };
        match timeout(
            PATIENCE,
            node.cluster.split_requests.start(shard.id, Some(at)),
        )
        .await
        {
            // It may be decided although the answer was lost.
            Ok(done) => done.is_ok(),
            Err(_) => false,
        }
    }

    fn see(&mut self, world: &World) {
        for (machine, node) in world.nodes() {
            let elsewhere = machine.id() != Some(FOUNDER) && node.cluster.leads(ShardId::META);
            if elsewhere && self.meta.insert(machine.index) {
                self.oracle.sometimes.saw(State::MetaElsewhere);
            }
            let placement = node.cluster.view.placement();
            for voter in node.cluster.replicas() {
                let shard = placement.shard(voter.id);
                let home = shard.and_then(|shard| placement.region_name(shard.region));
                let abroad = home.is_some_and(|home| home != REGIONS[machine.region]);
                if abroad
                    && voter.raft.status().is_leader
                    && self.abroad.insert((voter.id, machine.index))
                {
                    self.oracle.sometimes.saw(State::LedAbroad);
                }
            }
        }
        let Some((_, node)) = world.nodes().next() else {
            return;
        };
        for shard in node.cluster.view.placement().shards() {
            if shard.parent.is_some() && !shard.unborn && self.born.insert(shard.id) {
                self.oracle.sometimes.saw(State::Split);
            }
            let before = self.voters.iter().any(|(id, _)| *id == shard.id);
            let new = self.voters.insert((shard.id, shard.voters.clone()));
            if before && new {
                self.oracle.sometimes.saw(State::VotersChanged);
            }
        }
    }
}

/// Whether the removal is decided.
async fn try_removal(world: &World, region: usize) -> bool {
    let heir = world.of_region((region + 1) % REGIONS.len())[0];
    let (Some((_, node)), Some(heir)) = (world.nodes().next(), world.machines[heir].id()) else {
        return false;
    };
    let op = meta_command::Op::RemoveRegion(RemoveRegion {
        region: REGIONS[region].to_owned(),
        heir_node: heir.0,
        give_up: Vec::new(),
    });
    let done = timeout(PATIENCE, node.cluster.change_meta(op)).await;
    matches!(done, Ok(Ok(_)))
}

/// Whether the jurisdiction is decided.
async fn try_jurisdiction(world: &World, set: SetJurisdiction) -> bool {
    let Some((_, node)) = world.nodes().next() else {
        return false;
    };
    let op = meta_command::Op::SetJurisdiction(set);
    let done = timeout(PATIENCE, node.cluster.change_meta(op)).await;
    matches!(done, Ok(Ok(_)))
}

async fn command(node: &Node, id: NodeId, draining: bool) -> bool {
    let op = meta_command::Op::DrainNode(DrainNode {
        node: id.0,
        draining,
    });
    let done = timeout(PATIENCE, node.cluster.change_meta(op)).await;
    matches!(done, Ok(Ok(_)))
}
