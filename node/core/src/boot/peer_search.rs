//! Looks for other nodes at the addresses in `join`, while gossip cannot reach some node.

use std::collections::BTreeSet;
use std::future::ready;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_cluster::join::Names;
use folkmoot_cluster::peers::moved_nodes;
use folkmoot_gossip::MemberState;
use folkmoot_transport::Dial;
use folkmoot_wire::Fault;
use folkmoot_wire::proto::MetaState;
use futures_util::future::{FutureExt, join_all};
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;

use super::sockets::SystemNames;
use crate::node::Node;

/// Interval between two searches. The first search waits this long too, so that gossip can find the
/// nodes that have not moved.
const SEARCH_INTERVAL: Duration = Duration::from_secs(5);

pub(super) struct PeerSearch {
    pub(super) joins: Vec<String>,
    /// The gossip addresses that the node records had when this node started.
    pub(super) seeds: Vec<SocketAddr>,
    /// Where others reach the gossip of this node.
    pub(super) own: SocketAddr,
    pub(super) dial: Arc<dyn Dial>,
}

impl PeerSearch {
    /// Answers the searches of other nodes, and searches until the handle is dropped.
    pub(super) fn start(self, node: Arc<Node>) -> AbortOnDropHandle<()> {
        let own = Bytes::from(self.own.to_string());
        let answer = move |_: Bytes| ready(Ok::<_, Fault>(own.clone())).boxed();
        let questions = &node.cluster.questions;
        questions.serve(moved_nodes::TOPIC, Arc::new(answer));
        AbortOnDropHandle::new(tokio::spawn(async move {
            if self.joins.is_empty() {
                return;
            }
            loop {
                sleep(SEARCH_INTERVAL).await;
                self.search(&node).await;
            }
        }))
    }

    async fn search(&self, node: &Node) {
        let cluster = &node.cluster;
        let placement = cluster.view.placement();
        let is_whole = placement.nodes().all(|(id, _)| cluster.reaches(id));
        let Some(gossip) = cluster.gossip.as_ref().filter(|_| !is_whole) else {
            return;
        };
        let mut unknown = BTreeSet::new();
        for name in &self.joins {
            unknown.extend(SystemNames.resolve(name).await.unwrap_or_default());
        }
        for member in cluster.view.members() {
            if member.state == MemberState::Alive {
                unknown.remove(&member.quic);
            }
        }
        let mut questions = Vec::new();
        for addr in unknown {
            let (meta, dial) = (MetaState::clone(placement.state()), Arc::clone(&self.dial));
            questions.push(moved_nodes::gossip_address(cluster.me(), meta, dial, addr));
        }
        let answers = join_all(questions).await;
        let mut seeds: Vec<SocketAddr> = answers.into_iter().flatten().collect();
        if !seeds.is_empty() {
            seeds.extend(&self.seeds);
            // This fails only while the node stops.
            let _ = gossip.announce(seeds).await;
        }
    }
}
