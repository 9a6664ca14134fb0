//! The metrics about the health of the node, its cluster and its process.

use std::collections::BTreeMap;

use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_node_core::boot::Running;
use metrics::gauge;
use rustix::process::{Resource, getrlimit};

use super::catalog::{
    BACKUP_AGE, BACKUP_CHECKED_AGE, BACKUP_ON, BUCKET_FAILING, BUILD_INFO, CERTIFICATE_LEFT,
    DISK_BYTES, DISK_FREE_BYTES, FINDINGS, OPEN_FILES, OPEN_FILES_MAX, READY, RESIDENT_BYTES,
    RETENTION_OVERDUE, ROUND_TRIP, UNREACHABLE_NODES, WITHOUT_MAJORITY,
};
use crate::findings::Finding;
use crate::health::Health;

pub(super) fn observe(running: &Running) {
    let health = Health::of(running);
    let outage = running.node.cluster.outage();
    let (disk_bytes, free_bytes) = running.disk.size_and_free().unzip();
    let backup = running.backups.figures();
    let gauges = [
        (DISK_BYTES, disk_bytes),
        (DISK_FREE_BYTES, free_bytes),
        (BACKUP_ON, Some(u64::from(backup.is_on))),
        (BACKUP_AGE, Some(backup.age_ms / 1_000)),
        (BACKUP_CHECKED_AGE, Some(backup.checked_age_ms / 1_000)),
        (
            BUCKET_FAILING,
            Some(u64::from(running.bucket.failure().is_some())),
        ),
        (READY, Some(u64::from(health.is_ready()))),
        (RETENTION_OVERDUE, Some(overdue_seconds(running))),
        (UNREACHABLE_NODES, Some(outage.unreachable_nodes() as u64)),
        (WITHOUT_MAJORITY, Some(outage.stopped_shards().len() as u64)),
        (RESIDENT_BYTES, resident_bytes()),
        (OPEN_FILES, open_files()),
        (OPEN_FILES_MAX, getrlimit(Resource::Nofile).current),
    ];
    for (name, value) in gauges {
        if let Some(value) = value {
            gauge!(name).set(value as f64);
        }
    }
    gauge!(BUILD_INFO, "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    observe_certificate(running);
    observe_round_trips(running);
}

pub(super) fn observe_findings(findings: &[Finding]) {
    for finding in findings {
        let severity: &'static str = finding.severity.into();
        gauge!(FINDINGS, "kind" => finding.kind, "severity" => severity).increment(1.0);
    }
}

fn observe_certificate(running: &Running) {
    let state = running.certificate_state();
    let left = state.ends.as_secs_f64() - SystemClock.wall_ms() as f64 / 1_000.0;
    gauge!(CERTIFICATE_LEFT, "source" => state.source).set(left.floor());
}

fn observe_round_trips(running: &Running) {
    let (cluster, own) = (&running.node.cluster, &running.identity.region);
    let placement = cluster.view.placement();
    let mut shortest = BTreeMap::new();
    for (id, record) in placement
        .nodes()
        .filter(|(_, record)| record.region != *own)
    {
        if let Some(time) = cluster.peers.round_trip(id) {
            let known = shortest.entry(record.region.clone()).or_insert(time);
            *known = time.min(*known);
        }
    }
    for (region, time) in shortest {
        gauge!(ROUND_TRIP, "from" => own.clone(), "to" => region).set(time.as_secs_f64());
    }
}

/// The resident memory of this process; `None` on systems other than Linux.
fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: u64 = line.split_ascii_whitespace().next()?.parse().ok()?;
    Some(kibibytes * 1_024)
}

/// The number of open file descriptors; `None` on systems other than Linux. Since Linux 6.2, the
/// size of `/proc/self/fd` is that number, which avoids listing one entry for each client.
fn open_files() -> Option<u64> {
    const FOLDER: &str = "/proc/self/fd";
    match std::fs::metadata(FOLDER).ok()?.len() {
        0 => Some(std::fs::read_dir(FOLDER).ok()?.count() as u64),
        count => Some(count),
    }
}

fn overdue_seconds(running: &Running) -> u64 {
    let cluster = &running.node.cluster;
    let since_ms = cluster.figures().overdue_since_ms;
    since_ms.map_or(0, |ms| cluster.wall_ms().saturating_sub(ms) / 1_000)
}
