//! The basic health of this node: whether it is ready (load balancers rely on this), whether it
//! reaches all other nodes, and whether all shards accept messages. All other problems are in
//! `findings`.

use folkmoot_node_core::boot::{AWAITS_OWNER, Running};

/// The health problems of this node, as texts for the operator.
pub struct Health {
    /// Why this node should receive no new clients.
    pub unready: Vec<String>,
    /// The nodes, regions and majorities that this node does not reach, and the shards that refuse
    /// messages.
    pub outage: Vec<String>,
}

impl Health {
    /// The health right now.
    #[must_use]
    pub fn of(running: &Running) -> Self {
        let node = &running.node;
        let mut unready = Vec::from_iter(running.store_failure());
        unready.extend(node.unready());
        let mut outage = node.cluster.outage().problems();
        outage.extend(node.cluster.shards_without_space());
        // A node that awaits its first owner still counts as ready, because scripts wait for
        // readiness before they run `folkmoot owner`.
        outage.extend(running.awaits_owner().then(|| AWAITS_OWNER.to_owned()));
        Self { unready, outage }
    }

    /// Whether this node can serve clients.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.unready.is_empty()
    }

    /// Returns all reasons for not being ready and all outages, as lines of `status`.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let unready = self.unready.iter();
        let unready = unready.map(|reason| format!("not ready: {reason}"));
        unready.chain(self.outage.iter().cloned()).collect()
    }
}
