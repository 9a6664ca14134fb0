//! One heartbeat from a node to another node, for all sleeping (idle) shards that the sender leads.
//!
//! The heartbeat lists where the log of each shard ends, and the response lists the shards whose
//! replica disagrees. Those shards wake up, and so do all shards of an unanswered heartbeat; the
//! engine then deals with the cause. A node of an older release refuses the message, so its shards
//! wake at once.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::beat::next_beat;
use folkmoot_wire::{NodeId, ShardId, proto};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until, timeout};

use crate::RaftLink;
use crate::codec::damaged;
use crate::liveness::{Liveness, LogEnd};
use crate::wire::{Kind, decode, encode};

/// What the replicas of one node share: the link to the other nodes, and the heartbeat on it.
pub struct SharedHeartbeat {
    pub(crate) link: Arc<dyn RaftLink>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    replicas: BTreeMap<ShardId, Weak<Liveness>>,
    /// Whether a task sends the heartbeats.
    is_running: bool,
}

/// A sleeping shard that this node leads.
struct Sleeper {
    leader: Arc<Liveness>,
    end: LogEnd,
    followers: Vec<NodeId>,
}

impl SharedHeartbeat {
    /// Creates the shared heartbeat on `link`. Nothing is sent until a shard sleeps.
    #[must_use]
    pub fn over(link: Arc<dyn RaftLink>) -> Arc<Self> {
        let state = Mutex::default();
        Arc::new(Self { link, state })
    }

    /// Adds a replica, in place of an earlier one of its shard.
    pub(crate) fn add(&self, replica: &Arc<Liveness>) {
        let replicas = &mut self.state.lock().replicas;
        replicas.retain(|_, replica| replica.strong_count() > 0);
        replicas.insert(replica.shard, Arc::downgrade(replica));
    }

    /// Sends a heartbeat at each multiple of `interval` since `started`, until no shard sleeps.
    pub(crate) fn start(self: &Arc<Self>, started: Instant, interval: Duration) {
        if std::mem::replace(&mut self.state.lock().is_running, true) {
            return;
        }
        let this = Arc::clone(self);
        tokio::spawn(async move {
            loop {
                sleep_until(next_beat(started, Instant::now(), interval)).await;
                let sleepers = this.sleepers();
                if sleepers.is_empty() {
                    return;
                }
                // The deadline is 3/4 of the interval, as for the engine's heartbeats.
                this.send(sleepers, interval * 3 / 4).await;
            }
        });
    }

    /// The sleeping shards that this node leads. If there are none, the sending task counts as
    /// stopped, and must end.
    fn sleepers(&self) -> Vec<Sleeper> {
        let mut state = self.state.lock();
        let sleepers = state.replicas.values().filter_map(|replica| {
            let leader = replica.upgrade()?;
            let (end, followers) = leader.next_heartbeat()?;
            Some(Sleeper {
                leader,
                end,
                followers,
            })
        });
        let sleepers: Vec<_> = sleepers.collect();
        state.is_running = !sleepers.is_empty();
        sleepers
    }

    async fn send(&self, sleepers: Vec<Sleeper>, deadline: Duration) {
        let mut ends_by_node = BTreeMap::<NodeId, Vec<LogEnd>>::new();
        for sleeper in &sleepers {
            for node in &sleeper.followers {
                ends_by_node.entry(*node).or_default().push(sleeper.end);
            }
        }
        let sent = Instant::now();
        let calls = ends_by_node.into_iter().map(|(node, ends)| async move {
            let answer = self.call(node, &ends, deadline).await;
            let shards = answer.unwrap_or_else(|| ends.iter().map(|end| end.shard).collect());
            shards.into_iter().map(move |shard| (node, shard))
        });
        let unconfirmed: BTreeSet<_> = join_all(calls).await.into_iter().flatten().collect();
        for sleeper in sleepers {
            let mut missing = sleeper.followers;
            missing.retain(|node| unconfirmed.contains(&(*node, sleeper.end.shard)));
            sleeper.leader.note_answers(sleeper.end, sent, &missing);
        }
    }

    /// Sends the heartbeat with these log `ends` to the node `to`. Returns the ids of the shards
    /// that the node does not confirm, or `None` if it gave no valid answer.
    async fn call(&self, to: NodeId, ends: &[LogEnd], deadline: Duration) -> Option<Vec<u32>> {
        let kind = Kind::SharedHeartbeat as u32;
        let message = proto::RaftMessage {
            // Any replica answers for its whole node.
            shard: ends.first()?.shard,
            kind,
            payload: encode(&ends).ok()?,
            held: 0,
        };
        // Enforce the deadline here too: a call that overran it would hold up the heartbeats to all
        // nodes.
        let call = timeout(deadline, self.link.call(to, message, deadline));
        let answer = call.await.ok()?.ok()?;
        (answer.kind == kind).then(|| decode(&answer.payload).ok())?
    }

    /// Answers the heartbeat of another node, which has arrived at the replica of `shard`.
    pub(crate) fn answer(&self, from: NodeId, shard: ShardId, payload: &[u8]) -> io::Result<Bytes> {
        let ends: Vec<LogEnd> = decode(payload)?;
        if ends.first().is_none_or(|end| end.shard != shard.0) {
            return Err(damaged("the heartbeat does not begin with this shard"));
        }
        let state = self.state.lock();
        let unconfirmed = ends.into_iter().filter(|end| {
            let replica = state.replicas.get(&ShardId(end.shard));
            let replica = replica.and_then(Weak::upgrade);
            !replica.is_some_and(|replica| replica.confirm(from, *end))
        });
        encode(&unconfirmed.map(|end| end.shard).collect::<Vec<_>>())
    }
}
