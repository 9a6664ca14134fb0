//! Sends the state packets of gossip over the QUIC connections between nodes.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_gossip::{LinkError, StateLink};
use folkmoot_transport::FramedStream;
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{GossipOpen, GossipPacket, stream_open};
use prost::Message;
use rand::TryRng;
use tokio::sync::{Mutex, mpsc};

use crate::environment::Random;
use crate::peers::rpc_client::RpcClient;

/// Maximum number of received state packets in the queue. Further packets are dropped, because
/// gossip repeats them.
pub const PACKETS: usize = 256;

/// Carries state packets over one stream to each node.
pub struct GossipLink {
    peers: Arc<RpcClient>,
    streams: Mutex<BTreeMap<NodeId, FramedStream>>,
    received: Mutex<mpsc::Receiver<(NodeId, Bytes)>>,
}

impl GossipLink {
    /// Creates the link. Packets from other nodes arrive on `received`.
    pub fn new(peers: Arc<RpcClient>, received: mpsc::Receiver<(NodeId, Bytes)>) -> Self {
        Self {
            peers,
            streams: Mutex::default(),
            received: Mutex::new(received),
        }
    }
}

#[async_trait]
impl StateLink for GossipLink {
    async fn send(&self, to: NodeId, payload: Bytes) -> Result<(), LinkError> {
        let frame = Bytes::from(GossipPacket { payload }.encode_to_vec());
        let held = self.streams.lock().await.remove(&to);
        let mut stream = match held {
            Some(stream) => stream,
            None => self
                .peers
                .open(to, stream_open::What::Gossip(GossipOpen {}))
                .await
                .map_err(|_| LinkError::Unreachable(to))?,
        };
        stream
            .tx
            .send(frame)
            .await
            .map_err(|_| LinkError::Unreachable(to))?;
        self.streams.lock().await.insert(to, stream);
        Ok(())
    }

    async fn recv(&self) -> Option<(NodeId, Bytes)> {
        self.received.lock().await.recv().await
    }
}

/// Adapts the node's [`Random`] port to the [`rand::Rng`] trait.
pub struct PortRng(pub Arc<dyn Random>);

impl TryRng for PortRng {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(self.0.number() as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.0.number())
    }

    fn try_fill_bytes(&mut self, out: &mut [u8]) -> Result<(), Infallible> {
        self.0.fill(out);
        Ok(())
    }
}
