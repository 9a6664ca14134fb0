//! Whether this node is ready, on which load balancers rely, whether it reaches all others, and
//! whether all shards take messages. All else that can be wrong is in `findings`.

use folkmoot_node_core::boot::{AWAITS_OWNER, Running};

/// What is wrong, in words.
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
        // The node is ready all the same: scripts wait for that before they run `folkmoot owner`.
        outage.extend(running.awaits_owner().then(|| AWAITS_OWNER.to_owned()));
        Self { unready, outage }
    }

    /// Whether this node can serve clients.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.unready.is_empty()
    }

    /// All of it, as lines of `status`.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let unready = self.unready.iter();
        let unready = unready.map(|reason| format!("not ready: {reason}"));
        unready.chain(self.outage.iter().cloned()).collect()
    }
}
