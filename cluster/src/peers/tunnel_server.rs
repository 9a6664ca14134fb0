//! Serves tunnels. A node that cannot reach another region directly uses a node of a third region
//! that can reach both ends (see docs/design/outages-and-healing.md).
//!
//! [`PathFinder`] chooses this intermediate node, and [`Tunnel`](crate::peers::tunnel::Tunnel)
//! looks like any other connection. [`TunnelServer`] runs on the intermediate node and on the
//! destination. The intermediate node uses only direct connections, so tunnels never form chains or
//! loops.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{FrameRecv, FrameSend, FramedStream};
use folkmoot_wire::proto::stream_open::What;
use folkmoot_wire::proto::{StreamOpen, Tunnel, TunnelAnswer};
use folkmoot_wire::{Code, Fault, NodeId, limits, version};
use prost::Message;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use crate::peers::dialer::{Dialer, open_on, unreachable};
use crate::peers::path::PathFinder;
use crate::peers::tunnel_stats::{TunnelStats, TunnelledStream};
use crate::view::ClusterView;

/// Forwards streams for other nodes, and accepts streams that were forwarded to this node.
pub struct TunnelServer {
    me: NodeId,
    view: Arc<ClusterView>,
    direct: Arc<Dialer>,
    counts: Arc<TunnelStats>,
    /// Limits the number of streams that this node forwards at the same time.
    places: Arc<Semaphore>,
}

impl TunnelServer {
    /// Forwards streams over the direct connections of `paths`.
    pub fn new(me: NodeId, view: Arc<ClusterView>, paths: &PathFinder) -> Self {
        Self {
            me,
            view,
            direct: Arc::clone(&paths.direct),
            counts: Arc::clone(&paths.counts),
            places: Arc::new(Semaphore::new(limits::VIA_STREAMS)),
        }
    }

    /// Handles a new stream from the node `from`. Forwards the stream if it asks for a tunnel.
    /// Otherwise calls `serve` with the node that opened the stream.
    pub async fn stream<F: Future<Output = ()>>(
        &self,
        from: NodeId,
        mut stream: FramedStream,
        serve: impl FnOnce(NodeId, FramedStream, StreamOpen) -> F,
    ) {
        let Some(open) = opening(from, &mut stream).await else {
            return;
        };
        match open.what {
            Some(What::Via(via)) => self.forward(from, NodeId(via.to), stream).await,
            Some(What::Tunnel(tunnel)) => {
                let (by, from) = (from, NodeId(tunnel.from));
                let Some(_counted) = self.accept(by, from, &mut stream).await else {
                    return;
                };
                match opening(from, &mut stream).await {
                    None => {}
                    Some(open) if matches!(open.what, Some(What::Via(_) | What::Tunnel(_))) => {
                        let why = "a tunnel inside a tunnel";
                        let fault = Fault::new(Code::Invalid, why);
                        self.answer(&mut stream, Some(fault)).await;
                    }
                    Some(open) => serve(from, stream, open).await,
                }
            }
            _ => serve(from, stream, open).await,
        }
    }

    /// Forwards a stream until one end closes it. Answers with an error when that is not
    /// allowed or not possible.
    async fn forward(&self, from: NodeId, to: NodeId, mut stream: FramedStream) {
        let (_place, onward) = match self.onward(from, to).await {
            Ok(onward) => onward,
            Err(fault) => {
                tracing::debug!(from = from.0, to = to.0, %fault, "could not forward a stream for another node");
                self.answer(&mut stream, Some(fault)).await;
                return;
            }
        };
        let _counted = self.counts.stream(true);
        tokio::select! {
            () = self.copy(stream.rx, onward.tx) => {}
            () = self.copy(onward.rx, stream.tx) => {}
        }
    }

    /// Checks that this node may forward a stream from `from` to `to`, and opens the stream to
    /// `to`. Also returns the permit to hold while forwarding.
    async fn onward(
        &self,
        from: NodeId,
        to: NodeId,
    ) -> Result<(OwnedSemaphorePermit, FramedStream), Fault> {
        if to == self.me || to == from {
            let why = format!("a tunnel from node {from} to node {to} leads nowhere");
            return Err(Fault::new(Code::Invalid, why));
        }
        self.check_member(from)?;
        self.check_member(to)?;
        self.check_regions([from, self.me, to])?;
        let place = Arc::clone(&self.places).try_acquire_owned().map_err(|_| {
            Fault::new(
                Code::Busy,
                "this node already forwards as many streams as it may",
            )
        })?;
        let open = async {
            // Never over another tunnel.
            let connection = self.direct.get_soon(to).await?;
            let what = What::Tunnel(Tunnel { from: from.0 });
            open_on(&*connection, what, false, false)
                .await
                .map_err(|error| unreachable(to, &error.to_string()))
        };
        let onward = timeout(limits::VIA_WITHIN, open)
            .await
            .unwrap_or_else(|_| Err(unreachable(to, "it accepts no stream")))?;
        Ok((place, onward))
    }

    /// Accepts a stream that the node `by` forwards for the node `from`. This node serves the
    /// stream as if `from` had opened it. Returns `None` after refusing the stream.
    async fn accept(
        &self,
        by: NodeId,
        from: NodeId,
        stream: &mut FramedStream,
    ) -> Option<TunnelledStream> {
        let fault = self.check_forwarder(by, from).err();
        if let Some(fault) = &fault {
            tracing::warn!(by = by.0, from = from.0, %fault, "refused a stream that another node forwarded");
        }
        let refused = fault.is_some();
        let answered = self.answer(stream, fault).await;
        (answered && !refused).then(|| self.counts.stream(false))
    }

    fn check_forwarder(&self, by: NodeId, from: NodeId) -> Result<(), Fault> {
        if from == self.me || from == by {
            let why = format!("node {by} forwards streams for node {from}");
            return Err(Fault::new(Code::Invalid, why));
        }
        self.check_member(by)?;
        self.check_member(from)?;
        self.check_regions([from, by, self.me])
    }

    /// Checks that both ends and the intermediate node are in three different regions. Otherwise a
    /// node could impersonate another node of its region, which may vote in the same shard as the
    /// destination.
    fn check_regions(&self, nodes: [NodeId; 3]) -> Result<(), Fault> {
        let placement = self.view.placement();
        let [from, by, to] = nodes.map(|node| placement.region_of_node(node));
        if from != by && by != to && from != to {
            return Ok(());
        }
        let [from, by, to] = nodes;
        Err(Fault::new(
            Code::Invalid,
            format!("nodes {from}, {by} and {to} are not in three different regions"),
        ))
    }

    /// Checks that a node is a current member of the cluster.
    fn check_member(&self, node: NodeId) -> Result<(), Fault> {
        let placement = self.view.placement();
        match placement.node(node) {
            _ if placement.has_left(node) => Err(Fault::new(
                Code::Forbidden,
                format!("node {node} has left the cluster"),
            )),
            Some(_) => Ok(()),
            None => Err(Fault::new(
                Code::Invalid,
                format!("node {node} is unknown to node {}", self.me),
            )),
        }
    }

    /// Sends the `TunnelAnswer`: a refusal if there is a `fault`. Returns whether it was sent.
    async fn answer(&self, stream: &mut FramedStream, fault: Option<Fault>) -> bool {
        let answer = TunnelAnswer {
            error: fault.map(Into::into),
            node: self.me.0,
        };
        let sent = stream.tx.send(answer.encode_to_vec().into()).await;
        sent.is_ok()
    }

    async fn copy(&self, mut from: Box<dyn FrameRecv>, mut to: Box<dyn FrameSend>) {
        while let Ok(Some(frame)) = from.recv().await {
            let bytes = Bytes::len(&frame);
            if to.send(frame).await.is_err() {
                return;
            }
            self.counts.add_bytes(bytes);
        }
    }
}

/// Reads the first frame of a stream, which says what the stream is for.
async fn opening(from: NodeId, stream: &mut FramedStream) -> Option<StreamOpen> {
    let frame = stream.rx.recv().await.ok()??;
    let Ok(open) = StreamOpen::decode(frame) else {
        tracing::warn!(
            node = from.0,
            "a stream does not start with an opening frame: closing it"
        );
        return None;
    };
    if open.version != version::NODE {
        tracing::warn!(
            node = from.0,
            theirs = open.version,
            "a node uses another version of the node protocol: closing its stream"
        );
        return None;
    }
    Some(open)
}
