//! The metric for the number of open moderation cases.

use folkmoot_actions::cases;
use folkmoot_cluster::questions::WAIT;
use folkmoot_node_core::boot::Running;
use folkmoot_ports::PlacementPort;
use metrics::gauge;
use tokio::time::timeout;

use super::catalog::OPEN_CASES;

/// Counts the open cases in the shards that this node leads, so that the sum over all nodes counts
/// each case once. Returns `None` if a log of cases cannot be read.
pub(super) async fn count(running: &Running) -> Option<u32> {
    let cluster = &running.node.cluster;
    let (port, mut open) = (&*cluster.cluster_port, 0);
    for record in cases::records(port) {
        if port
            .home_of(&record)
            .is_some_and(|home| cluster.leads(home.id))
        {
            open += timeout(WAIT, cases::count_open(port, record))
                .await
                .ok()?
                .ok()?;
        }
    }
    Some(open)
}

pub(super) fn observe(open: Option<u32>) {
    if let Some(open) = open {
        gauge!(OPEN_CASES).set(open);
    }
}
