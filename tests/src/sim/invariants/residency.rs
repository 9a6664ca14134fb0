//! Every node abroad gets rid of the data of a jurisdiction, and from then on neither its store nor
//! its journal has any of it, whatever fails.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_cluster::replica::meta_shard::MetaShard;
use folkmoot_replication::placement::Placement;
use folkmoot_storage::{Batch, Direction, Op, Read, Store, Table, keys};
use folkmoot_wire::{GroupId, RegionId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::sim::findings::Findings;
use crate::sim::machine::Machine;
use crate::sim::quiet;
use crate::sim::sometimes::{Sometimes, State};
use crate::sim::world::World;

/// After the faults, the voters move home and all nodes settle within this time.
const WITHIN: Duration = Duration::from_secs(120);

/// Watches the disks of all machines.
pub struct Residency {
    findings: Findings,
    sometimes: Sometimes,
    /// Each machine with the regions that must never return to its disks.
    settled: Mutex<BTreeSet<(usize, RegionId)>>,
}

impl Residency {
    /// A new check.
    #[must_use]
    pub fn new(findings: Findings, sometimes: Sometimes) -> Self {
        Self {
            findings,
            sometimes,
            settled: Mutex::default(),
        }
    }

    /// Checks a batch that a machine has written, which a later one may delete again.
    pub fn look(&self, machine: usize, batch: &Batch) {
        let settled = self.settled.lock();
        for (_, region) in settled.iter().filter(|(index, _)| *index == machine) {
            for op in batch {
                if let Op::Put { table, key, .. } | Op::Delete { table, key } = op
                    && table.is_by_group()
                    && key.starts_with(&region.0.to_be_bytes())
                {
                    let what = format!("machine {machine} is abroad, and writes {table} {key:x}");
                    self.findings.add(what);
                }
            }
        }
    }

    /// Checks every disk, also those of stopped machines. Returns why some machine has not settled.
    pub fn check(&self, world: &World) -> Option<String> {
        if !world.plan.has_jurisdiction() {
            return None;
        }
        let mut unsettled = None;
        for machine in &world.machines {
            let (Some(id), Some(placement)) = (machine.id(), stored_placement(machine)) else {
                continue;
            };
            // A node that does not find itself takes every jurisdiction for a foreign one.
            if placement.jurisdictions().is_empty() || placement.node(id).is_none() {
                unsettled = Some(format!("machine {} knows no jurisdiction", machine.index));
                continue;
            }
            for region in placement.forbidden_regions(id) {
                let why = self.check_region(world, machine, &placement, region);
                unsettled = unsettled.or(why);
            }
        }
        unsettled
    }

    fn check_region(
        &self,
        world: &World,
        machine: &Machine,
        placement: &Placement,
        region: RegionId,
    ) -> Option<String> {
        let pair = (machine.index, region);
        let of = |what: &str| format!("machine {} {what} region {}", machine.index, region.0);
        let memory = machine.memory.as_ref().filter(|it| it.keeps(region));
        if memory.is_some_and(|memory| memory.bytes() > 0) {
            self.sometimes.saw(State::KeptInMemory);
        }
        let stored = stored_data(machine, placement, region);
        let stored = stored.or_else(|| stored_tentative(world, machine, region));
        if self.settled.lock().contains(&pair) {
            if let Some(what) = stored {
                self.findings
                    .add(of(&format!("has settled, and has {what} of")));
            }
            return None;
        }
        if let Some(what) = stored {
            self.sometimes.saw(State::StoredAbroad);
            return Some(of(&format!("still has {what} of")));
        }
        // A real node also syncs before it confirms, when it purges its files.
        if memory.is_none() || machine.disk.sync().is_err() {
            return Some(of("would still write to its disk for"));
        }
        self.settled.lock().insert(pair);
        self.sometimes.saw(State::SettledAbroad);
        None
    }

    /// Waits until all machines abroad have settled, when the faults are over.
    pub async fn all_settle(&self, world: &World) {
        let end = Instant::now() + WITHIN;
        while let Some(what) = self.check(world) {
            if Instant::now() > end {
                return self.findings.add(what);
            }
            sleep(Duration::from_secs(1)).await;
        }
    }
}

/// The placement with which the machine would start. `None` while its disk fails.
fn stored_placement(machine: &Machine) -> Option<Placement> {
    let state = MetaShard::stored(&*machine.disk).ok()??;
    Some(Placement::new(Arc::new(state)))
}

fn first_key(disk: &dyn Read, table: Table, (from, to): (Bytes, Bytes)) -> Option<String> {
    let pairs = disk.scan(table, &from, &to, 1, Direction::Forward).ok()?;
    pairs.first().map(|(key, _)| format!("{table} {key:x}"))
}

/// Describes the first key with data of a region's groups or shards.
fn stored_data(machine: &Machine, placement: &Placement, region: RegionId) -> Option<String> {
    let (disk, journal) = (&*machine.disk, &*machine.journal);
    let mut tables = Table::ALL.into_iter().filter(|table| table.is_by_group());
    let of_groups = tables.find_map(|table| first_key(disk, table, keys::region_range(region)));
    let mut shards = placement.shards().filter(|shard| shard.region == region);
    of_groups.or_else(|| {
        shards.find_map(|shard| {
            first_key(journal, Table::Raft, keys::raft::entries_from(shard.id, 0))
                .or_else(|| first_key(disk, Table::Raft, keys::raft::state_range(shard.id)))
                .or_else(|| first_key(disk, Table::Outbox, keys::outbox::shard_range(shard.id)))
        })
    })
}

/// Describes the first tentative message for a group that has always had its home in the region.
fn stored_tentative(world: &World, machine: &Machine, region: RegionId) -> Option<String> {
    let view = &machine.node.as_ref()?.cluster.view;
    let (from, to) = keys::node::tentatives();
    let all = (machine.disk).scan(Table::Node, &from, &to, usize::MAX, Direction::Forward);
    all.ok()?.into_iter().find_map(|(key, _)| {
        let group = GroupId::from_slice(key.get(from.len()..from.len() + GroupId::LEN)?).ok()?;
        let is_there = group.region() == region
            && view.home_of(&group)?.region == region
            && !quiet::rehomed(world).contains(&group);
        is_there.then(|| format!("a tentative message in {group}"))
    })
}
