//! Replicates the revocations that are queued during an outage to other nodes, which complete them too.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_cluster::questions::{self, WAIT};
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{Code, Fault, NodeId};
use parking_lot::Mutex;

use super::stored::{StoredRevocations, key_of};
use super::{Kept, Revocation, RevocationQueue};

/// The topic of a request to store revocations. `COUNT` asks a node how many it has, and
/// `HAND_OVER` asks it to replicate all of them to other nodes.
const KEEP: &str = "keep_endings";
const COUNT: &str = "count_endings";
const HAND_OVER: &str = "hand_over_endings";
/// Maximum number of nodes that are asked to store one revocation.
const ASKED_MAX: usize = 4;
/// Maximum number of revocations in one request.
const PAGE: usize = 100;
/// How long the removal of a node waits for that node to replicate its revocations.
const HAND_OVER_WAIT: Duration = Duration::from_secs(8);
/// Interval between searches for revocations that no other living node has stored.
const RENEW_PAUSE: Duration = Duration::from_secs(30);

/// For the key of each queued revocation, another node that has stored it.
type Holders = BTreeMap<Bytes, NodeId>;
/// The request of [`KEEP`]: the revocations, and the id of the sender if it has stored them too.
type KeepRequest = (Vec<Revocation>, Option<u32>);

/// Keeps each revocation on two nodes.
pub struct ReplicatedRevocations {
    cluster: Opaque<Arc<Cluster>>,
    stored: Arc<StoredRevocations>,
    holders: Arc<Mutex<Holders>>,
}

impl ReplicatedRevocations {
    /// Creates the queue, and from now on serves the requests of other nodes.
    pub fn start(cluster: &Arc<Cluster>, stored: &Arc<StoredRevocations>) -> Arc<Self> {
        let holders = Arc::new(Mutex::new(Holders::new()));
        let (own, known) = (Arc::clone(stored), Arc::clone(&holders));
        questions::serve(cluster, KEEP, move |(revocations, sender): KeepRequest| {
            let (own, known) = (Arc::clone(&own), Arc::clone(&known));
            async move {
                let added = own.add(revocations.clone()).await;
                note_holder(&mut known.lock(), &revocations, sender.map(NodeId));
                added
            }
        });
        let own = Arc::clone(stored);
        questions::serve(cluster, COUNT, move |(): ()| {
            std::future::ready(Ok(own.all().len()))
        });
        let (own, weak) = (Arc::clone(stored), Arc::downgrade(cluster));
        questions::serve(cluster, HAND_OVER, move |(): ()| {
            let (all, cluster) = (own.all(), weak.upgrade());
            async move {
                let cluster = cluster.ok_or(Code::Unavailable)?;
                let all: Vec<Revocation> =
                    all.into_iter().map(|(_, revocation)| revocation).collect();
                for page in all.chunks(PAGE) {
                    if replicate(&cluster, page, 2, true).await.is_empty() {
                        return Err(Fault::from(Code::Unavailable));
                    }
                }
                Ok(())
            }
        });
        let (cluster, stored) = (Opaque::new(Arc::clone(cluster)), Arc::clone(stored));
        Arc::new(Self {
            cluster,
            stored,
            holders,
        })
    }

    /// Periodically replicates each revocation whose other node is lost, or that no other node
    /// could store. Runs until the future is dropped.
    pub async fn renew_copies(self: Arc<Self>) {
        let cluster: &Cluster = &self.cluster;
        loop {
            tokio::time::sleep_until(cluster.view.next_beat(RENEW_PAUSE)).await;
            let lone = {
                // A temporary or draining node counts too, because it hands its revocations over
                // before it leaves.
                let placement = cluster.view.placement();
                let nodes = placement.nodes().map(|(id, _)| id);
                let living: Vec<NodeId> = nodes.filter(|id| cluster.view.alive(*id)).collect();
                // Takes the lock before reading the store. Otherwise the holder of a revocation
                // that has just arrived would be dropped.
                let mut holders = self.holders.lock();
                unreplicated(self.stored.all(), &mut holders, &living)
            };
            for page in lone.chunks(PAGE) {
                let (_, revocations): (Vec<_>, Vec<_>) = page.iter().cloned().unzip();
                if let Some(node) = replicate(cluster, &revocations, 1, true).await.pop() {
                    note_holder(&mut self.holders.lock(), &revocations, Some(node));
                }
            }
        }
    }
}

/// Records which other node has stored these revocations. `None` forgets the holder of an equal,
/// earlier revocation, because that node may have completed it already.
fn note_holder(holders: &mut Holders, revocations: &[Revocation], holder: Option<NodeId>) {
    for key in revocations
        .iter()
        .filter_map(|revocation| key_of(revocation).ok())
    {
        match holder {
            Some(node) => holders.insert(key, node),
            None => holders.remove(&key),
        };
    }
}

/// Returns the queued revocations that no other living node has stored. A node that has stored one
/// never gets it again, because it would sign the person out each time.
fn unreplicated(
    mut waiting: Vec<(Bytes, Revocation)>,
    holders: &mut Holders,
    living: &[NodeId],
) -> Vec<(Bytes, Revocation)> {
    holders
        .retain(|key, node| living.contains(node) && waiting.iter().any(|(held, _)| held == key));
    waiting.retain(|(key, _)| !holders.contains_key(key));
    waiting
}

#[async_trait]
impl RevocationQueue for ReplicatedRevocations {
    async fn keep(&self, revocation: Revocation) -> Kept {
        let cluster: &Cluster = &self.cluster;
        let what = revocation.what();
        let stored = self.stored.add(vec![revocation.clone()]).await;
        if let Err(fault) = &stored {
            tracing::error!(%fault, what, "this node cannot store an end of access");
        }
        let placement = cluster.view.placement();
        let stays_here = stored.is_ok() && placement.node(cluster.me()).is_some_and(stays);
        let (revocations, wanted) = ([revocation], 2 - usize::from(stays_here));
        let copies = replicate(cluster, &revocations, wanted, stored.is_ok()).await;
        note_holder(
            &mut self.holders.lock(),
            &revocations,
            copies.first().copied(),
        );
        let nodes = copies.len() + usize::from(stored.is_ok());
        if nodes == 0 {
            tracing::error!(what, "this access stays: sign the person out everywhere");
            return Kept::Nowhere;
        }
        tracing::warn!(
            what,
            nodes,
            "cannot end access now: the nodes that have stored it try again"
        );
        match nodes > 1 || placement.nodes().count() == 1 {
            true => Kept::Safely,
            false => Kept::Once,
        }
    }
}

fn stays(node: &NodeRecord) -> bool {
    !node.temporary && !node.draining
}

/// The other nodes that stay in the cluster, those of other regions first.
fn replica_targets(placement: &Placement, me: NodeId) -> Vec<NodeId> {
    let others = placement
        .nodes()
        .filter(|(id, node)| *id != me && stays(node));
    let mut targets: Vec<NodeId> = others.map(|(id, _)| id).collect();
    targets.sort_by_key(|id| placement.region_of_node(*id) == placement.region_of_node(me));
    targets
}

fn living_targets(cluster: &Cluster) -> Vec<NodeId> {
    let mut targets = replica_targets(&cluster.view.placement(), cluster.me());
    targets.retain(|node| cluster.view.alive(*node));
    targets
}

/// Replicates revocations to at most `wanted` other nodes, and returns the nodes that have stored
/// them. With `is_stored_here`, those nodes learn that this one has the revocations too.
async fn replicate(
    cluster: &Cluster,
    revocations: &[Revocation],
    wanted: usize,
    is_stored_here: bool,
) -> Vec<NodeId> {
    let question: KeepRequest = (
        revocations.to_vec(),
        is_stored_here.then_some(cluster.me().0),
    );
    let mut copies = Vec::new();
    for node in living_targets(cluster).into_iter().take(ASKED_MAX) {
        let answer = questions::ask::<()>(cluster, node, KEEP, &question, WAIT).await;
        copies.extend(answer.is_ok().then_some(node));
        if copies.len() == wanted {
            break;
        }
    }
    copies
}

/// Asks a node to replicate its revocations to others before it leaves. If the node does not
/// respond, its revocations have only their earlier replicas.
///
/// # Errors
/// `invalid` if the node has revocations that no other one has taken.
pub async fn hand_over(cluster: &Cluster, node: NodeId) -> Result<(), Fault> {
    let Ok(count @ 1..) = questions::ask::<usize>(cluster, node, COUNT, &(), WAIT).await else {
        return Ok(());
    };
    let copied = questions::ask::<()>(cluster, node, HAND_OVER, &(), HAND_OVER_WAIT).await;
    copied.map_err(|_| {
        let detail = format!(
            "sign-outs wait on node {node} for the end of an outage ({count}), and other nodes have not taken all of them. Try again, or add --accept-loss: those sessions may then stay valid"
        );
        Fault::new(Code::Invalid, detail)
    })
}

#[cfg(test)]
mod tests;
