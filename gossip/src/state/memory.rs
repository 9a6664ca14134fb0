//! A simple and deterministic exchange of node states, for the simulator. Once a second a
//! node sends everything it knows to one other node, in turn, which answers with
//! everything it knows.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::NodeId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::task::JoinHandle;
use tokio::time::{Instant, MissedTickBehavior};

use super::outbox::{Outbox, StateTraffic};
use super::table::{Published, Table};
use super::{GRACE, MESSAGE_MAX, NodeState, ROUND, StateError, next_peer};
use crate::port::StateLink;

#[derive(Serialize, Deserialize)]
struct Message {
    cluster: String,
    /// Whether the receiver should answer with a message of its own.
    answer: bool,
    /// For each node: its id, its incarnation, the version of its values, and the values.
    published: Vec<(u32, u64, u64, BTreeMap<String, String>)>,
}

#[derive(Default)]
struct Peers {
    active: BTreeSet<NodeId>,
    /// For each known node that is inactive, the time since which it has been inactive.
    away: BTreeMap<NodeId, Instant>,
    /// The node that was contacted in the last round.
    last: Option<NodeId>,
}

struct Shared {
    cluster: String,
    me: NodeId,
    table: Table,
    peers: Mutex<Peers>,
    outbox: Outbox,
}

/// [`NodeState`] for the simulator.
pub struct MemoryState {
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

impl MemoryState {
    /// Starts the exchange on the current tokio runtime.
    #[must_use]
    pub fn start(cluster: &str, me: NodeId, incarnation: u64, link: Arc<dyn StateLink>) -> Self {
        let shared = Arc::new(Shared {
            cluster: cluster.to_owned(),
            me,
            table: Table::new(me, incarnation),
            peers: Mutex::default(),
            outbox: Outbox::new(link),
        });
        let task = tokio::spawn(run(shared.clone()));
        Self { shared, task }
    }
}

async fn run(shared: Arc<Shared>) {
    let mut rounds = tokio::time::interval(ROUND);
    rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            biased;
            _ = rounds.tick() => shared.round(),
            received = shared.outbox.recv() => match received {
                Some((from, payload)) => shared.receive(from, &payload),
                None => return,
            },
        }
    }
}

impl Shared {
    /// Drops the values of nodes that have been inactive for [`GRACE`], and starts an exchange with
    /// the next active node.
    fn round(&self) {
        let now = Instant::now();
        let next = {
            let mut peers = self.peers.lock();
            for node in self.table.nodes().into_keys() {
                if node == self.me || peers.active.contains(&node) {
                    peers.away.remove(&node);
                } else {
                    peers.away.entry(node).or_insert(now);
                }
            }
            self.table.retain(|node| !peers.away_for(node, GRACE, now));
            let known = self.table.nodes();
            peers.away.retain(|node, _| known.contains_key(node));
            peers.last = next_peer(&peers.active, peers.last);
            peers.last
        };
        if let Some(next) = next {
            self.send(next, true);
        }
    }

    /// Sends the known values to a node. `answer`: that node should reply with the values it knows.
    fn send(&self, to: NodeId, answer: bool) {
        let now = Instant::now();
        let mut left = MESSAGE_MAX / 2;
        let published = {
            let peers = self.peers.lock();
            self.table
                .nodes()
                .into_iter()
                // Stop sending an inactive node's values after half the time for which they are
                // kept, so that nodes do not send forgotten values back and forth.
                .filter(|&(node, _)| !peers.away_for(node, GRACE / 2, now))
                .map_while(|(node, published)| {
                    let values = published.values.iter();
                    let bytes: usize = values.map(|(k, v)| k.len() + v.len() + 8).sum();
                    left = left.checked_sub(bytes + 32)?;
                    Some((
                        node.0,
                        published.incarnation,
                        published.version,
                        published.values,
                    ))
                })
                .collect()
        };
        let message = Message {
            cluster: self.cluster.clone(),
            answer,
            published,
        };
        match postcard::to_vec(&message) {
            Ok(bytes) => self.outbox.send(to, Bytes::from(bytes)),
            Err(error) => tracing::error!(%error, "could not encode a node-state message"),
        }
    }

    fn receive(&self, from: NodeId, payload: &[u8]) {
        let message = if payload.len() > MESSAGE_MAX {
            None
        } else {
            postcard::from_bytes::<Message>(payload).ok()
        };
        let Some(message) = message.filter(|message| message.cluster == self.cluster) else {
            self.outbox.refused();
            return;
        };
        for (node, incarnation, version, values) in message.published {
            let node = NodeId(node);
            let welcome = node == from || self.peers.lock().active.contains(&node);
            let published = Published {
                incarnation,
                version,
                values,
            };
            self.table.merge(node, published, welcome);
        }
        if message.answer {
            self.send(from, false);
        }
    }
}

impl Peers {
    /// Whether `node` has been missing from the active peers for at least `time`.
    fn away_for(&self, node: NodeId, time: std::time::Duration, now: Instant) -> bool {
        self.away
            .get(&node)
            .is_some_and(|&since| now.saturating_duration_since(since) >= time)
    }
}

#[async_trait]
impl NodeState for MemoryState {
    fn set(&self, key: &str, value: &str) -> Result<(), StateError> {
        self.shared.table.set(key, value).map(|_| ())
    }

    fn get(&self, node: NodeId) -> BTreeMap<String, String> {
        self.shared.table.get(node)
    }

    fn all(&self) -> BTreeMap<NodeId, BTreeMap<String, String>> {
        self.shared.table.all()
    }

    fn peers(&self, active: &[NodeId]) {
        self.shared.peers.lock().active = active.iter().copied().collect();
    }

    fn traffic(&self) -> StateTraffic {
        self.shared.outbox.traffic()
    }

    async fn stop(&self) {
        self.task.abort();
    }
}

impl Drop for MemoryState {
    fn drop(&mut self) {
        self.task.abort();
    }
}
