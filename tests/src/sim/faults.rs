//! The faults of a simulated cluster.

use std::fmt;
use std::time::Duration;

use folkmoot_storage::Crash;

/// The way in which a disk fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskFault {
    /// A write fails.
    Write,
    /// A sync fails.
    Sync,
    /// The disk is full, a little later.
    Full,
}

/// A fault, which ends after a while.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A machine loses power, with its process and everything that it had not synced.
    Crash { machine: usize, crash: Crash },
    /// All machines of a region lose power at once.
    RegionLost { region: usize, crash: Crash },
    /// The disk of a machine fails and its process ends. An operator restarts it with
    /// the data on the disk.
    Disk { machine: usize, how: DiskFault },
    /// A machine loses power, and afterwards its disk returns wrong data for a log that
    /// the machine follows.
    Lie { machine: usize, seed: u64 },
    /// A machine's disk needs more time for each sync.
    SlowDisk { machine: usize, by_ms: u64 },
    /// Two regions cannot reach each other.
    Cut { from: usize, to: usize },
    /// Nothing from one region reaches the other; the opposite direction works.
    CutOneWay { from: usize, to: usize },
    /// A region cannot reach any other.
    CutOff { region: usize },
    /// A machine cannot reach the other nodes of its region; `one_way`: they receive
    /// nothing from it, but it receives everything from them.
    Isolate { machine: usize, one_way: bool },
    /// Between two regions, this many of a thousand packets are lost. Lost gossip stays
    /// lost; QUIC sends its packets again.
    Loss {
        from: usize,
        to: usize,
        permille: u32,
    },
    /// The delay between two regions is longer.
    SlowLink { from: usize, to: usize, by_ms: u64 },
    /// The clock of a machine is wrong, and is then corrected.
    Step { machine: usize, by_ms: i64 },
    /// The clocks of all machines step ahead, and stay there.
    StepAll { by_ms: i64 },
    /// A new machine joins the cluster, and stays.
    Join { machine: usize },
    /// A machine's node is drained, unless the cluster refuses because data would be
    /// lost. Afterwards it receives its share again.
    Drain { machine: usize },
    /// A group moves to another region. Groups are named by their numbers.
    Rehome { group: usize, to: usize },
    /// The shard of a group is split, at the group's slot or behind it.
    Split { group: usize, behind: bool },
    /// A region is removed, and the next one takes its shards. Its nodes stay in the cluster,
    /// because people use them. The end of a drain there undoes the removal.
    RemoveRegion { region: usize },
    /// A region gets a jurisdiction, alone or together with the next one.
    Jurisdiction { region: usize, with_next: bool },
}

impl Fault {
    /// The name of its kind, for the counts.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash",
            Self::RegionLost { .. } => "region lost",
            Self::Disk { how, .. } => match how {
                DiskFault::Write => "disk: a write fails",
                DiskFault::Sync => "disk: a sync fails",
                DiskFault::Full => "disk: full",
            },
            Self::Lie { .. } => "disk: a lie",
            Self::SlowDisk { .. } => "disk: slow",
            Self::Cut { .. } => "cut, both ways",
            Self::CutOneWay { .. } => "cut, one way",
            Self::CutOff { .. } => "region cut off",
            Self::Isolate { one_way, .. } => match one_way {
                false => "node isolated from its neighbours",
                true => "node isolated, one way",
            },
            Self::Loss { .. } => "packets lost",
            Self::SlowLink { .. } => "slow link",
            Self::Step { by_ms, .. } => match (by_ms.unsigned_abs() > DRIFT, *by_ms > 0) {
                (false, _) => "clock step within the bound",
                (true, true) => "clock step far ahead",
                (true, false) => "clock step far back",
            },
            Self::StepAll { .. } => "all clocks step",
            Self::Join { .. } => "a node joins",
            Self::Drain { .. } => "a node is drained",
            Self::Rehome { .. } => "a group is moved",
            Self::Split { .. } => "a shard is split",
            Self::RemoveRegion { .. } => REGION_REMOVED,
            Self::Jurisdiction { .. } => "a jurisdiction is set",
        }
    }
}

/// The name of [`Fault::RemoveRegion`].
pub const REGION_REMOVED: &str = "a region is removed";

/// Larger steps of a clock exceed the drift limit.
const DRIFT: u64 = folkmoot_wire::limits::HLC_DRIFT_MS;

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Crash { machine, crash } => write!(f, "machine {machine} crashes, {crash:?}"),
            Self::RegionLost { region, crash } => {
                write!(f, "all machines of region {region} crash, {crash:?}")
            }
            Self::Disk { machine, how } => write!(f, "machine {machine}'s disk fails, {how:?}"),
            Self::Lie { machine, .. } => write!(f, "machine {machine} crashes, its disk lies"),
            Self::SlowDisk { machine, by_ms } => {
                write!(f, "machine {machine}'s disk is {by_ms} ms slower")
            }
            Self::Cut { from, to } => write!(f, "regions {from} and {to} are cut"),
            Self::CutOneWay { from, to } => write!(f, "region {from} to {to} is cut"),
            Self::CutOff { region } => write!(f, "region {region} is cut off"),
            Self::Isolate { machine, one_way } => {
                let ways = if *one_way { "one way" } else { "both ways" };
                write!(f, "machine {machine} is cut from its neighbours, {ways}")
            }
            Self::Loss { from, to, permille } => {
                write!(
                    f,
                    "regions {from} and {to} lose {permille} of 1,000 packets"
                )
            }
            Self::SlowLink { from, to, by_ms } => {
                write!(f, "regions {from} and {to} are {by_ms} ms further apart")
            }
            Self::Step { machine, by_ms } => write!(f, "machine {machine} steps {by_ms} ms"),
            Self::StepAll { by_ms } => write!(f, "all machines step {by_ms} ms"),
            Self::Join { machine } => write!(f, "machine {machine} joins"),
            Self::Drain { machine } => write!(f, "machine {machine} is drained"),
            Self::RemoveRegion { region } => write!(f, "region {region} is removed"),
            Self::Jurisdiction { region, with_next } => {
                let company = if *with_next { "with the next" } else { "alone" };
                write!(f, "region {region} gets a jurisdiction, {company}")
            }
            Self::Rehome { group, to } => write!(f, "group {group} is moved to region {to}"),
            Self::Split { group, behind } => {
                let place = if *behind { "behind" } else { "at" };
                write!(f, "the shard of group {group} is split {place} its slot")
            }
        }
    }
}

/// A fault with its time, counted from the first action of the people.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Planned {
    pub at: Duration,
    /// Its length.
    pub length: Duration,
    pub fault: Fault,
}

impl Planned {
    /// The time of its end.
    #[must_use]
    pub fn end(&self) -> Duration {
        self.at + self.length
    }
}

impl fmt::Display for Planned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}, for {:?}", self.at, self.fault, self.length)
    }
}
