//! The metrics about the health of the node, its cluster and its process.

use metrics::{describe_gauge, gauge};
use rustix::process::{Resource, getrlimit};

use crate::boot::Running;
use crate::health::Health;

pub(super) fn observe(running: &Running) {
    let health = Health::of(running);
    let outage = running.node.cluster.outage();
    let gauges = [
        (
            "folkmoot_ready",
            "1 if this node can serve clients",
            Some(u64::from(health.is_ready())),
        ),
        (
            "folkmoot_unreachable_nodes",
            "nodes of the cluster that this node does not reach",
            Some(outage.unreachable_nodes() as u64),
        ),
        (
            "folkmoot_shards_without_majority",
            "shards of which this node does not reach a majority of the voters",
            Some(outage.stopped_shards().len() as u64),
        ),
        (
            "process_resident_memory_bytes",
            "memory of this process",
            resident_bytes(),
        ),
        (
            "process_open_fds",
            "open files and connections of this process",
            open_files(),
        ),
        (
            "process_max_fds",
            "the limit for open files and connections",
            getrlimit(Resource::Nofile).current,
        ),
    ];
    for (name, meaning, value) in gauges {
        if let Some(value) = value {
            describe_gauge!(name, meaning);
            gauge!(name).set(value as f64);
        }
    }
    describe_gauge!("folkmoot_build_info", "1, with the version of this node");
    gauge!("folkmoot_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
}

/// `None` on systems other than Linux.
fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: u64 = line.split_ascii_whitespace().next()?.parse().ok()?;
    Some(kibibytes * 1_024)
}

/// `None` on systems other than Linux. From Linux 6.2 on, the size of the folder is the count,
/// which spares a walk over one entry for each client.
fn open_files() -> Option<u64> {
    const FOLDER: &str = "/proc/self/fd";
    match std::fs::metadata(FOLDER).ok()?.len() {
        0 => Some(std::fs::read_dir(FOLDER).ok()?.count() as u64),
        count => Some(count),
    }
}
