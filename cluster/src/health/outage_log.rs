//! Logs one line when a node, a region or a majority is gone, and one when it is back.

use std::sync::Arc;

use folkmoot_replication::placement::outage::{Change, Outage};
use folkmoot_wire::NodeId;
use tokio::time::sleep;

use crate::view::{ClusterView, FIRST_REPORT};

/// Watches the view and logs each change of the outage, until the future is dropped.
pub(crate) async fn run(me: NodeId, view: Arc<ClusterView>) {
    let mut changed = view.watch();
    // Until this timer fires, a node that gossip has not reported may still be alive.
    let mut first_report = std::pin::pin!(sleep(FIRST_REPORT));
    let mut before = Outage::default();
    // The highest node id in the placement that gossip has had enough time to report.
    let mut known = NodeId(0);
    let mut newest = last_node(&view);
    loop {
        let placement = view.placement();
        // A node that has just joined is in the placement before gossip reports it.
        let is_new = |node| node > known && view.state_of(node).is_none();
        let now = Outage::of(&placement, |node| {
            node == me || view.is_seen(node) || is_new(node)
        });
        for change in now.changes_since(&before, &placement) {
            match change {
                Change::Worse(line) => tracing::warn!("{line}"),
                Change::Better(line) => tracing::info!("{line}"),
            }
        }
        before = now;
        tokio::select! {
            biased;
            () = &mut first_report, if known < newest => known = newest,
            changed = changed.changed() => if changed.is_err() {
                return;
            },
        }
        if last_node(&view) > newest {
            newest = last_node(&view);
            first_report.set(sleep(FIRST_REPORT));
        }
    }
}

fn last_node(view: &ClusterView) -> NodeId {
    let last = view.placement().nodes().map(|(node, _)| node).max();
    last.unwrap_or(NodeId(0))
}
