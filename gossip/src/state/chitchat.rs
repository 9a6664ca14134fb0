//! Exchanges node states with chitchat over the connections of the nodes (Scuttlebutt
//! reconciliation: van Renesse, Dumitriu, Gough, Thomas, 2008).
//!
//! chitchat draws its own random numbers, so the simulator cannot use it. It also has its
//! own idea of which nodes are alive, which here only decides when it forgets a node.
//!
//! An exchange has three messages: a `Syn` with a digest, a `SynAck` with a digest and values,
//! and an `Ack` with values. A digest names every identity: each node, and its earlier starts for
//! half of [`GRACE`]. chitchat panics when its digest fills a `SynAck`, in version 0.13 too. A
//! node with that many identities therefore answers a `Syn` with an `Ack`, and its own digest
//! travels only in its own `Syn`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv6Addr, SocketAddr};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::anyhow;
use async_trait::async_trait;
use bytes::Bytes;
use chitchat::transport::{Socket, Transport};
use chitchat::{
    Chitchat, ChitchatConfig, ChitchatHandle, ChitchatId, ChitchatMessage, Deserializable,
    FailureDetectorConfig, Serializable, spawn_chitchat,
};
use folkmoot_wire::NodeId;
use folkmoot_wire::beat::next_beat;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio::time::{Instant, MissedTickBehavior, sleep_until};

use super::outbox::{Outbox, StateTraffic};
use super::table::Table;
use super::{GRACE, MESSAGE_MAX, NodeState, ROUND, StateError, next_peer};
use crate::port::StateLink;

/// Maximum length of a message other than a `Syn`, in bytes: the limit of chitchat itself.
const ANSWER_MAX: usize = 65_507;
/// Maximum length of the digest in a `SynAck`, in bytes: about 1,000 identities. The rest of the
/// message is for values.
const ANSWER_DIGEST_MAX: usize = 56 * 1024;
/// The first bytes of a `Syn`: chitchat's magic number, its format 0, and the type of the message.
const SYN: [u8; 4] = [0x53, 0xb0, 0, 0];
/// Length of the heartbeat and the two versions that follow each identity in a digest, in bytes.
const COUNTERS_LEN: usize = 24;
/// A key that every node publishes at its start, so that the others notice a restart even if the
/// node publishes nothing else.
const INCARNATION_KEY: &str = "_life";
/// Interval at which one of the active nodes is contacted, even if chitchat considers it dead, and
/// the nodes that chitchat has forgotten are removed.
const MAINTENANCE_EVERY: Duration = Duration::from_secs(5);

/// Encodes a node id as a socket address, because chitchat identifies nodes by addresses. These
/// addresses are never contacted.
fn address(node: NodeId) -> SocketAddr {
    let [a, b, c, d] = node.0.to_be_bytes();
    let (high, low) = (u16::from_be_bytes([a, b]), u16::from_be_bytes([c, d]));
    SocketAddr::from((Ipv6Addr::new(0xfd00, 0, 0, 0, 0, 0, high, low), 1))
}

fn node(address: SocketAddr) -> Option<NodeId> {
    let SocketAddr::V6(v6) = address else {
        return None;
    };
    match v6.ip().segments() {
        [0xfd00, 0, 0, 0, 0, 0, high, low] => Some(NodeId(u32::from(high) << 16 | u32::from(low))),
        _ => None,
    }
}

/// Implements chitchat's transport with the connections of the nodes.
#[derive(Clone)]
struct LinkSocket {
    outbox: Outbox,
    cluster: String,
    /// The running chitchat instance; empty until it has started.
    chitchat: Arc<OnceLock<Arc<tokio::sync::Mutex<Chitchat>>>>,
    beats_from: Instant,
    /// The nodes to which this node has sent a `Syn`.
    contacted: BTreeSet<NodeId>,
}

impl LinkSocket {
    /// Decodes a message. Turns a `Syn` into a `SynAck` if this node's digest might not fit into
    /// the response.
    fn decode(&self, payload: &[u8]) -> Option<ChitchatMessage> {
        let syn = payload.strip_prefix(&SYN);
        if payload.len() > syn.map_or(ANSWER_MAX, |_| MESSAGE_MAX) {
            return None;
        }
        let has_room = || {
            let length = syn.and_then(|digest| self.answer_digest_len(digest));
            length.is_some_and(|length| length <= ANSWER_DIGEST_MAX)
        };
        Some(
            match ChitchatMessage::deserialize(&mut &payload[..]).ok()? {
                // chitchat answers a `SynAck` with an `Ack`. It does not export the type of `delta`.
                ChitchatMessage::Syn { cluster_id, digest }
                    if cluster_id == self.cluster && !has_room() =>
                {
                    let delta = Default::default();
                    ChitchatMessage::SynAck { digest, delta }
                }
                message => message,
            },
        )
    }

    /// Returns the maximum length that this node's digest can have after it has learned the
    /// identities in a received digest. Returns `None` while another task holds the lock on
    /// chitchat.
    fn answer_digest_len(&self, mut received: &[u8]) -> Option<usize> {
        let chitchat = self.chitchat.get()?.try_lock().ok()?;
        let known = chitchat.node_states();
        let length_of = |id: &ChitchatId| id.serialized_len() + COUNTERS_LEN;
        let mut length: usize = known.keys().map(length_of).sum();
        for _ in 0..u16::deserialize(&mut received).ok()? {
            let id = ChitchatId::deserialize(&mut received).ok()?;
            received = received.get(COUNTERS_LEN..)?;
            if !known.contains_key(&id) {
                length += length_of(&id);
            }
        }
        Some(length)
    }
}

#[async_trait]
impl Transport for LinkSocket {
    async fn open(&self, _: SocketAddr) -> anyhow::Result<Box<dyn Socket>> {
        Ok(Box::new(self.clone()))
    }
}

#[async_trait]
impl Socket for LinkSocket {
    async fn send(&mut self, to: SocketAddr, message: ChitchatMessage) -> anyhow::Result<()> {
        // Failures are counted and not returned: membership already reports an
        // unreachable node.
        let Some(to) = node(to) else {
            return Ok(());
        };
        let payload = Bytes::from(message.serialize_to_vec());
        // Every `Syn` to a node but the first waits for the next beat, a tick that all exchanges
        // share. Packets and their acknowledgements then wake a node once a round, not once for
        // each peer.
        if payload.starts_with(&SYN) && !self.contacted.insert(to) {
            let (outbox, due) = (
                self.outbox.clone(),
                next_beat(self.beats_from, Instant::now(), ROUND),
            );
            tokio::spawn(async move {
                sleep_until(due).await;
                outbox.send(to, payload);
            });
        } else {
            self.outbox.send(to, payload);
        }
        Ok(())
    }

    async fn recv(&mut self) -> anyhow::Result<(SocketAddr, ChitchatMessage)> {
        loop {
            let received = self.outbox.recv().await;
            let (from, payload) = received.ok_or_else(|| anyhow!("the connections are closed"))?;
            if let Some(message) = self.decode(&payload) {
                if matches!(message, ChitchatMessage::BadCluster) {
                    self.outbox.refused();
                }
                return Ok((address(from), message));
            }
            self.outbox.refused();
        }
    }
}

/// [`NodeState`] with chitchat.
pub struct ChitchatState {
    table: Arc<Table>,
    handle: Arc<ChitchatHandle>,
    active: Arc<Mutex<BTreeSet<NodeId>>>,
    /// Notified when this node's values have changed and must be passed to chitchat.
    dirty: Arc<Notify>,
    outbox: Outbox,
    task: JoinHandle<()>,
}

impl ChitchatState {
    /// Starts the exchange on the current tokio runtime. Its rounds are aligned to the instant
    /// `beats_from`.
    ///
    /// # Errors
    /// If chitchat does not start.
    pub async fn start(
        cluster: &str,
        me: NodeId,
        incarnation: u64,
        link: Arc<dyn StateLink>,
        beats_from: Instant,
    ) -> Result<Self, StateError> {
        let outbox = Outbox::new(link);
        let config = ChitchatConfig {
            chitchat_id: ChitchatId::new(me.to_string(), incarnation, address(me)),
            cluster_id: cluster.to_owned(),
            gossip_interval: ROUND,
            listen_addr: address(me),
            // Membership reports the active nodes through `peers`.
            seed_nodes: Vec::new(),
            failure_detector_config: FailureDetectorConfig {
                dead_node_grace_period: GRACE,
                ..FailureDetectorConfig::default()
            },
            marked_for_deletion_grace_period: GRACE,
            catchup_callback: None,
            extra_liveness_predicate: None,
        };
        let life = vec![(INCARNATION_KEY.to_owned(), incarnation.to_string())];
        let socket = LinkSocket {
            outbox: outbox.clone(),
            cluster: cluster.to_owned(),
            chitchat: Arc::default(),
            beats_from,
            contacted: BTreeSet::new(),
        };
        let handle = spawn_chitchat(config, life, &socket)
            .await
            .map_err(|error| StateError::Start(error.to_string()))?;
        socket.chitchat.get_or_init(|| handle.chitchat());

        let table = Arc::new(Table::new(me, incarnation));
        let mirror = table.clone();
        handle
            .chitchat()
            .lock()
            .await
            .subscribe_event("", move |event| {
                if let Ok(node) = event.node.node_id.parse() {
                    let pair = (event.key != INCARNATION_KEY).then_some((event.key, event.value));
                    mirror.observe(node, event.node.generation_id, pair);
                }
            })
            .forever();

        let handle = Arc::new(handle);
        let active = Arc::default();
        let dirty = Arc::new(Notify::new());
        let task = tokio::spawn(maintain(
            table.clone(),
            handle.clone(),
            Arc::clone(&active),
            dirty.clone(),
        ));
        Ok(Self {
            table,
            handle,
            active,
            dirty,
            outbox,
            task,
        })
    }
}

/// Passes this node's values to chitchat, contacts peers and removes forgotten nodes.
async fn maintain(
    table: Arc<Table>,
    handle: Arc<ChitchatHandle>,
    active: Arc<Mutex<BTreeSet<NodeId>>>,
    dirty: Arc<Notify>,
) {
    let mut ticks = tokio::time::interval(MAINTENANCE_EVERY);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut last = None;
    let mut ended = std::pin::pin!(handle.termination_watcher());
    loop {
        tokio::select! {
            biased;
            result = &mut ended => {
                if let Err(error) = result {
                    tracing::error!(%error, "the exchange of node states has ended: this node no longer learns the load and the addresses of others. Restart the node");
                }
                return;
            }
            () = dirty.notified() => {
                let chitchat = handle.chitchat();
                let mut chitchat = chitchat.lock().await;
                let state = chitchat.self_node_state();
                for (key, value) in table.own() {
                    state.set(key, value);
                }
            }
            _ = ticks.tick() => {
                last = next_peer(&active.lock(), last);
                if let Some(peer) = last {
                    let _ = handle.gossip(address(peer));
                }
                let chitchat = handle.chitchat();
                let chitchat = chitchat.lock().await;
                let known: BTreeSet<NodeId> = chitchat
                    .node_states()
                    .keys()
                    .filter_map(|id| id.node_id.parse().ok())
                    .collect();
                drop(chitchat);
                table.retain(|node| known.contains(&node));
            }
        }
    }
}

#[async_trait]
impl NodeState for ChitchatState {
    fn set(&self, key: &str, value: &str) -> Result<(), StateError> {
        if self.table.set(key, value)? {
            self.dirty.notify_one();
        }
        Ok(())
    }

    fn get(&self, node: NodeId) -> BTreeMap<String, String> {
        self.table.get(node)
    }

    fn all(&self) -> BTreeMap<NodeId, BTreeMap<String, String>> {
        self.table.all()
    }

    fn peers(&self, active: &[NodeId]) {
        let now: BTreeSet<NodeId> = active.iter().copied().collect();
        let before = std::mem::replace(&mut *self.active.lock(), now.clone());
        for &fresh in now.difference(&before) {
            // Fails only if the exchange has ended, which was already logged.
            let _ = self.handle.gossip(address(fresh));
        }
    }

    fn traffic(&self) -> StateTraffic {
        self.outbox.traffic()
    }

    async fn stop(&self) {
        if self.handle.initiate_shutdown().is_ok() {
            let _ = self.handle.termination_watcher().await;
        }
    }
}

impl Drop for ChitchatState {
    fn drop(&mut self) {
        self.task.abort();
        self.handle.abort();
    }
}
