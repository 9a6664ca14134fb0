//! Finds the path to a node: a direct connection or, while that does not work, a tunnel through
//! a third region.

use std::sync::Arc;

use folkmoot_replication::placement::Placement;
use folkmoot_transport::Connection;
use folkmoot_wire::{Fault, NodeId, limits};
use tokio::time::timeout;

use crate::peers::dialer::{Dialer, unreachable};
use crate::peers::tunnel::Tunnel;
use crate::peers::tunnel_stats::TunnelStats;
use crate::view::ClusterView;

/// A path to a node.
pub struct Path {
    pub connection: Arc<dyn Connection>,
    /// The node in a third region that forwards the tunnel, or `None` if the connection is direct.
    pub through: Option<NodeId>,
}

/// Finds paths to nodes.
pub struct PathFinder {
    me: NodeId,
    view: Arc<ClusterView>,
    /// The direct connections.
    pub direct: Arc<Dialer>,
    /// Statistics of the tunnels.
    pub counts: Arc<TunnelStats>,
}

impl PathFinder {
    pub(crate) fn new(
        me: NodeId,
        dial: Arc<dyn folkmoot_transport::Dial>,
        view: Arc<ClusterView>,
    ) -> Self {
        Self {
            me,
            direct: Arc::new(Dialer::new(dial, Arc::clone(&view))),
            view,
            counts: Arc::default(),
        }
    }

    /// Finds a path to a node: the direct connection if it is open soon enough, else a tunnel.
    ///
    /// # Errors
    /// `unavailable` when there is no path.
    pub async fn find(&self, to: NodeId) -> Result<Path, Fault> {
        let why = match self.direct.get_soon(to).await {
            Ok(connection) => return Ok(direct(connection)),
            Err(why) => why,
        };
        // A slow dial may still win against the tunnel.
        tokio::select! {
            biased;
            Ok(connection) = self.direct.get(to) => Ok(direct(connection)),
            Some(way) = self.tunnel(to) => {
                tracing::info!(
                    node = to.0,
                    through = way.through.map(|node| node.0),
                    %why,
                    "cannot reach a node directly: using a tunnel through another region"
                );
                Ok(way)
            }
            else => Err(why),
        }
    }

    async fn tunnel(&self, to: NodeId) -> Option<Path> {
        let placement = self.view.placement();
        let alive = |node| self.view.alive(node);
        let up = |node| self.direct.is_up(node);
        let region = placement.region_of_node(to)?.to_owned();
        let others = through(self.me, to, &placement, &alive, &up);
        for other in others.into_iter().take(limits::VIA_TRIES) {
            let tunnel = async {
                let below = self.direct.get_soon(other).await?;
                Tunnel::open((to, region.clone()), (other, below), &self.counts)
                    .await
                    .map_err(|error| unreachable(to, &error.to_string()))
            };
            match timeout(limits::VIA_WITHIN, tunnel).await {
                Ok(Ok(tunnel)) => {
                    return Some(Path {
                        connection: Arc::new(tunnel),
                        through: Some(other),
                    });
                }
                Ok(Err(why)) => {
                    tracing::debug!(node = to.0, through = other.0, %why, "could not open a tunnel");
                }
                Err(_) => {
                    tracing::debug!(
                        node = to.0,
                        through = other.0,
                        "could not open a tunnel in time"
                    );
                }
            }
        }
        None
    }
}

pub(super) fn direct(connection: Arc<dyn Connection>) -> Path {
    Path {
        connection,
        through: None,
    }
}

/// Lists the live nodes in third regions that could forward a tunnel from `me` to `to`, best first.
/// Nodes with an open connection (`up`) come first; ties are broken by a rendezvous hash of both
/// ends, which spreads the load. Empty if the region of an end is unknown, both ends are in the
/// same region, or `to` is dead.
#[must_use]
pub fn through(
    me: NodeId,
    to: NodeId,
    placement: &Placement,
    alive: &dyn Fn(NodeId) -> bool,
    up: &dyn Fn(NodeId) -> bool,
) -> Vec<NodeId> {
    let ends = (placement.region_of_node(me), placement.region_of_node(to));
    let (Some(here), Some(there)) = ends else {
        return Vec::new();
    };
    // A dead node cannot be reached through a third region either.
    if here == there || !alive(to) {
        return Vec::new();
    }
    let third = placement
        .nodes()
        .filter(|(id, node)| node.region != here && node.region != there && alive(*id));
    let mut nodes: Vec<NodeId> = third.map(|(id, _)| id).collect();
    nodes.sort_by_key(|node| (!up(*node), weight(me, to, *node), *node));
    nodes
}

/// The rendezvous hash that ranks `node` as the forwarder of a tunnel from `me` to `to`.
fn weight(me: NodeId, to: NodeId, node: NodeId) -> u64 {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 via");
    for id in [me, to, node] {
        hasher.update(&id.0.to_be_bytes());
    }
    let mut weight = [0; 8];
    weight.copy_from_slice(&hasher.finalize().as_bytes()[..8]);
    u64::from_be_bytes(weight)
}
