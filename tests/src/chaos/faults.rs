//! The kinds of faults, and the plan of a seed.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use anyhow::bail;

use super::layout::Layout;
use crate::sim::draw::Draw;

/// A kind of fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Kills a node and starts it again.
    Kill,
    /// Stops a node for longer than its lease, then continues it.
    Pause,
    /// Drops all packets between a node and the others.
    Isolate,
    /// Drops all packets from the others to a node.
    Deaf,
    /// Drops all packets from a node to the others.
    Mute,
    /// Drops a third of the packets between a node and the others.
    Loss,
    /// Clients cannot reach a node, but other nodes can.
    NoClients,
    /// Cuts a region off from the others.
    RegionCut,
    /// Drops all packets from one region to another, but not back.
    RegionDeaf,
    /// Drops a tenth of the packets between a region and the others.
    RegionLoss,
    /// Removes a node's routes to other regions.
    NoRoutes,
    /// Sets the clock of a node wrong by less than the limit.
    ClockNear,
    /// Sets the clock of a node wrong by a minute.
    ClockFar,
    /// Fills the disk of a node.
    DiskFull,
    /// Makes the disk of a node read-only.
    DiskReadOnly,
    /// Kills a node and destroys its disk. A new node joins in its place.
    DiskLoss,
    /// Changes bytes in the data of a stopped node.
    Flip,
    /// Restarts all nodes in turn, with another version of the binary.
    Upgrade,
}

/// All kinds with their names.
pub const KINDS: [(Kind, &str); 18] = [
    (Kind::Kill, "kill"),
    (Kind::Pause, "pause"),
    (Kind::Isolate, "isolate"),
    (Kind::Deaf, "deaf"),
    (Kind::Mute, "mute"),
    (Kind::Loss, "loss"),
    (Kind::NoClients, "no-clients"),
    (Kind::RegionCut, "region-cut"),
    (Kind::RegionDeaf, "region-deaf"),
    (Kind::RegionLoss, "region-loss"),
    (Kind::NoRoutes, "no-routes"),
    (Kind::ClockNear, "clock-near"),
    (Kind::ClockFar, "clock-far"),
    (Kind::DiskFull, "disk-full"),
    (Kind::DiskReadOnly, "disk-read-only"),
    (Kind::DiskLoss, "disk-loss"),
    (Kind::Flip, "flip"),
    (Kind::Upgrade, "upgrade"),
];

impl Kind {
    /// Whether the fault lies between regions.
    #[must_use]
    pub fn needs_regions(self) -> bool {
        matches!(
            self,
            Self::RegionCut | Self::RegionDeaf | Self::RegionLoss | Self::NoRoutes
        )
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = KINDS.iter().find(|(kind, _)| kind == self);
        f.pad(name.map_or("", |(_, name)| name))
    }
}

impl FromStr for Kind {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        match KINDS.iter().find(|(_, name)| *name == text) {
            Some((kind, _)) => Ok(*kind),
            None => {
                let names: Vec<&str> = KINDS.iter().map(|(_, name)| *name).collect();
                bail!("there is no fault {text}; choose from {}", names.join(", "))
            }
        }
    }
}

/// One fault of a plan.
#[derive(Debug, Clone)]
pub struct Fault {
    /// Its number, from 1.
    pub number: usize,
    /// Its kind.
    pub kind: Kind,
    /// The machine, by its place in the list.
    pub machine: usize,
    /// The region, for faults of a region.
    pub region: usize,
    /// The second region, for faults between two.
    pub other: usize,
    /// Its length.
    pub hold: Duration,
    /// The sign or the direction, for faults with two variants.
    pub back: bool,
}

/// The endless list of faults of a seed: each kind once in random order, then all again
/// in another order. One at a time, so that no shard misses two voters.
pub struct Schedule {
    layout: Layout,
    kinds: Vec<Kind>,
    left: Vec<Kind>,
    draw: Draw,
    given: usize,
    lost_disks: usize,
}

impl Schedule {
    /// The schedule of a seed, with these kinds.
    #[must_use]
    pub fn of(seed: u64, kinds: Vec<Kind>, layout: Layout) -> Self {
        Self {
            layout,
            kinds,
            left: Vec::new(),
            draw: Draw::of(seed, "chaos"),
            given: 0,
            lost_disks: 0,
        }
    }

    fn kind(&mut self) -> Kind {
        if self.left.is_empty() {
            self.left.clone_from(&self.kinds);
        }
        let at = self.draw.below(self.left.len());
        self.left.swap_remove(at)
    }
}

impl Iterator for Schedule {
    type Item = Fault;

    fn next(&mut self) -> Option<Fault> {
        if self.kinds.is_empty() {
            return None;
        }
        let kind = self.kind();
        self.given += 1;
        let draw = &mut self.draw;
        let Layout {
            regions,
            per_region,
            ..
        } = self.layout;
        let region = draw.below(regions);
        let mut machine = region * per_region + draw.below(per_region);
        // The founder keeps its data, because new nodes join through it.
        if kind == Kind::DiskLoss {
            // The others take turns, so a later loss tests the replicas that replaced an earlier one.
            machine = 1 + self.lost_disks % (self.layout.nodes() - 1);
            self.lost_disks += 1;
        } else if kind == Kind::Flip {
            machine = machine.max(1);
        }
        Some(Fault {
            number: self.given,
            kind,
            machine,
            region,
            other: (region + 1 + draw.below(regions.max(2) - 1)) % regions,
            hold: draw.between(2_500, 7_000),
            back: draw.one_in(2),
        })
    }
}

#[cfg(test)]
mod tests;
