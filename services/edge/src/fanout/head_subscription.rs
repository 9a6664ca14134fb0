//! Tells the cluster which heads the passive sessions of this node need.

use std::sync::Arc;

use folkmoot_ports::ClusterPort;
use folkmoot_wire::GroupId;

/// Makes the cluster publish the head of a group, now and after each change, until this value
/// is dropped. Created and dropped under the lock of the group, so the calls keep their order.
pub(super) struct HeadSubscription {
    cluster_port: Arc<dyn ClusterPort>,
    group: GroupId,
}

impl HeadSubscription {
    pub(super) fn new(cluster_port: &Arc<dyn ClusterPort>, group: GroupId) -> Self {
        cluster_port.want_head(group);
        Self {
            cluster_port: Arc::clone(cluster_port),
            group,
        }
    }
}

impl Drop for HeadSubscription {
    fn drop(&mut self) {
        self.cluster_port.unwant_head(self.group);
    }
}
