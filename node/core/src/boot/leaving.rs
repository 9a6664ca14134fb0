//! What a node does before a clean stop, so that its users and its cluster hardly notice.

use super::Running;
use crate::edge_directory::Published;

impl Running {
    /// Moves the clients to other nodes, a few at a time: each sign-in there costs processor time.
    pub async fn move_clients(&self) {
        let (node, cluster) = (&self.node, &self.node.cluster);
        let takes_clients = |id| {
            let load = Published::of(node, id).load;
            id != cluster.me() && cluster.reaches(id) && load.is_some_and(|load| !load.is_draining)
        };
        // Without another node, the time would only make the outage longer.
        let has_other = cluster
            .view
            .placement()
            .nodes()
            .any(|(id, _)| takes_clients(id));
        let sessions = node.edge.session_count();
        let time = self.config.leave_time(sessions).unwrap_or_default();
        if has_other && !time.is_zero() {
            tracing::info!(
                sessions,
                seconds = time.as_secs(),
                "moving the clients to other nodes: a second signal moves them at once"
            );
            node.edge.leave(time).await;
        }
    }
}
