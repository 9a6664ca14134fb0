//! A lane is one ordered stream to a node that leads shards, and carries all proposals to that
//! node.
//!
//! Proposals that are submitted together share a frame, and so do their answers. A proposal has
//! neither a task nor a timer: one task writes the lane, reads it, and checks all its open
//! proposals.
//!
//! No proposal waits for a lane to open. The router uses ordinary RPC calls until the other node
//! has accepted the lane, which an older node never does.

mod lane;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_transport::FramedStream;
use folkmoot_wire::proto::{LaneOpen, stream_open};
use folkmoot_wire::{NodeId, ShardId, limits};
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use crate::peers::dialer::unreachable;
use crate::peers::rpc_client::RpcClient;
use crate::replica::encoded_commands::EncodedCommands;
use crate::replica::proposal_batcher::{Answer, NotDone};
use crate::view::ClusterView;
use lane::{Lane, LeaderOf};

// An attempt to open a lane must time out before the next one begins.
const _: () = assert!(limits::RPC_DEADLINE.as_millis() < limits::LANE_AGAIN.as_millis());

enum State {
    Open(Arc<Lane>),
    /// The last attempt to open the lane began at this time.
    Tried(Instant),
}

/// The lanes of this node. They end when this value is dropped.
pub(crate) struct Lanes {
    peers: Arc<RpcClient>,
    view: Arc<ClusterView>,
    leader_of: LeaderOf,
    states: Arc<Mutex<BTreeMap<NodeId, State>>>,
    stop: CancellationToken,
}

impl Lanes {
    /// Starts without lanes.
    pub(crate) fn new(peers: Arc<RpcClient>, view: Arc<ClusterView>, leader_of: LeaderOf) -> Self {
        Self {
            peers,
            view,
            leader_of,
            states: Arc::default(),
            stop: CancellationToken::new(),
        }
    }

    /// Adds a proposal to the lane to a node, and returns its future answer. Returns `None` when
    /// there is no lane, and for a proposal without commands: its answer does not come from the
    /// queue of the shard.
    pub(crate) fn submit(
        &self,
        to: NodeId,
        shard: ShardId,
        commands: &EncodedCommands,
        deadline: Instant,
    ) -> Option<impl Future<Output = Answer> + use<>> {
        let was_alive = self.view.alive(to);
        // Under the lock, so that a lane that has ended gets no further proposals.
        let answer = match self.states.lock().get(&to) {
            Some(State::Open(lane)) if commands.count() > 0 => {
                lane.submit(shard, commands.to_bytes(), deadline, was_alive)
            }
            _ => return None,
        };
        let ended = move |_| Err(NotDone::Fault(unreachable(to, "the lane ended")));
        Some(async move { answer.await.unwrap_or_else(ended) })
    }

    /// Opens the lane to a node in the background, unless it is open or was tried recently.
    pub(crate) fn open(&self, to: NodeId) {
        let mut states = self.states.lock();
        match states.get(&to) {
            Some(State::Open(_)) => return,
            Some(State::Tried(at)) if at.elapsed() < limits::LANE_AGAIN => return,
            _ => states.insert(to, State::Tried(Instant::now())),
        };
        drop(states);
        // Open no lane through a tunnel: an older node would refuse the stream, and a tunnel ends
        // when any of its streams ends.
        let tunnels = self.peers.tunnels().reached();
        if tunnels.iter().any(|(node, _)| *node == to) {
            return;
        }
        let placement = self.view.placement();
        let far = placement.region_of_node(self.peers.me()) != placement.region_of_node(to);
        let lane = Lane::new(to, far, Arc::clone(&self.view), Arc::clone(&self.leader_of));
        let (peers, states) = (Arc::clone(&self.peers), Arc::clone(&self.states));
        let work = async move {
            let Ok(Some(stream)) = timeout(limits::RPC_DEADLINE, accepted(peers, to)).await else {
                return tracing::debug!(node = to.0, "a node did not accept a lane");
            };
            let lane = Arc::new(lane);
            states.lock().insert(to, State::Open(Arc::clone(&lane)));
            lane.run(stream).await;
            // Dropping the lane fails its open proposals, and the router proposes them again.
            states.lock().remove(&to);
            tracing::debug!(node = to.0, unanswered = lane.unanswered(), "a lane ended");
        };
        tokio::spawn(self.stop.clone().run_until_cancelled_owned(work));
    }
}

impl Drop for Lanes {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

/// Opens the stream of a lane, and waits until the other node has accepted it.
async fn accepted(peers: Arc<RpcClient>, to: NodeId) -> Option<FramedStream> {
    let what = stream_open::What::Lane(LaneOpen {});
    let mut stream = peers.open(to, what).await.ok()?;
    stream.rx.recv().await.ok()??;
    Some(stream)
}
