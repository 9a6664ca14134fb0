//! Group calls that span several nodes: chooses the node at which a device joins, and carries the
//! traffic between the nodes. A *seat* is one device's place in a call.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, Roster};
use folkmoot_wire::proto::call_request::What;
use folkmoot_wire::proto::{CallTraffic, DescribeCall};
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::FutureExt;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout};

use super::Calls;

/// How long the choice of a node for a region is remembered before that node is heard from. Many
/// people accept a ringing call at the same moment, and those of one region should get one node.
const CHOICE_KEPT: Duration = Duration::from_secs(5);
/// Once a batch of traffic has waited this long for its response, later batches of the same stream
/// are dropped until the response comes. They would arrive too late, and delay all that follows.
const CONGESTED: Duration = Duration::from_secs(1);

impl Calls {
    pub(super) fn node_of_seat(&self, roster: &Roster, seat: u64) -> Option<NodeId> {
        let is_known = roster.people.iter().any(|person| person.seat == seat);
        let here = is_known.then(|| self.core.cluster_port.node());
        roster.elsewhere.get(&seat).copied().or(here)
    }

    /// Chooses the node at which a device joins: the node that has its seat, unless that node is
    /// silent, or else the node that serves the call in the region of the device's edge.
    pub(super) fn node_for(&self, call: CallId, roster: &Roster, wanted: DescribeCall) -> NodeId {
        let (me, edge) = (self.core.cluster_port.node(), NodeId(wanted.edge));
        let is_heard = |node: &NodeId| *node == me || roster.nodes.contains(node);
        if let Some(node) = self.node_of_seat(roster, wanted.seat).filter(is_heard) {
            return node;
        }
        let mut all = self.forwarded.lock();
        let Some(forwarded) = all.get_mut(&call).filter(|call| !call.is_direct()) else {
            return me;
        };
        forwarded.named.retain(|_, at| at.elapsed() < CHOICE_KEPT);
        let placement = self.core.cluster_port.placement();
        let region = placement.region_of_node(edge);
        let near = (once(&me).chain(&roster.nodes).chain(forwarded.named.keys()))
            .find(|node| placement.region_of_node(**node) == region);
        near.copied().unwrap_or_else(|| {
            forwarded.named.insert(edge, Instant::now());
            edge
        })
    }

    pub(super) async fn receive_traffic(
        self: &Arc<Self>,
        call: CallId,
        traffic: CallTraffic,
    ) -> Result<(), Fault> {
        let has_seats = (traffic.state.as_ref()).is_some_and(|state| !state.seats.is_empty());
        if has_seats && !self.forwarded.lock().contains_key(&call) {
            // This node does not know the call. If the group's row names it as the forwarder, it
            // has restarted, or has just taken the call over.
            let group = timeout(CONGESTED / 4, self.own_call(call)).await;
            let group = group.map_err(|_| Code::Unavailable)??;
            if running_call(&group, call.seq)?.forwarder == self.core.cluster_port.node().0 {
                self.update(call, group, |_| {});
            }
        }
        // Under the lock, so that the forwarder gets no call that nobody supervises.
        let all = self.forwarded.lock();
        all.get(&call).ok_or(Code::TargetNotFound)?;
        self.forwarder.receive_traffic(call, traffic);
        Ok(())
    }

    /// Sends the forwarder's traffic to the other nodes, in the order in which it was produced.
    pub(crate) async fn send_traffic(self: Arc<Self>) {
        let cluster_port = &self.core.cluster_port;
        let mut sending = FuturesUnordered::new();
        let mut unanswered: BTreeMap<(NodeId, bool), BTreeSet<(Instant, u64)>> = BTreeMap::new();
        for number in 0_u64.. {
            tokio::select! {
                biased;
                Some((stream, batch)) = sending.next() => {
                    unanswered.entry(stream).or_default().remove(&batch);
                }
                next = self.forwarder.next_traffic() => {
                    let Some((call, node, mut traffic)) = next else { return };
                    let (stream, batch) = ((node, traffic.is_pictures), (Instant::now(), number));
                    let waiting = unanswered.entry(stream).or_default();
                    if waiting.first().is_some_and(|(sent, _)| sent.elapsed() >= CONGESTED) {
                        // An admin's mute is never repeated, so it is sent despite the congestion.
                        if traffic.muted.is_empty() {
                            continue;
                        }
                        traffic.packets.clear();
                    }
                    waiting.insert(batch);
                    traffic.node = cluster_port.node().0;
                    let answer = cluster_port.call(node, call.request(What::Traffic(traffic)));
                    // Errors are ignored: a link ends when its node has been silent for long,
                    // whatever the reason.
                    sending.push(answer.map(move |_| (stream, batch)));
                }
            }
        }
    }
}
