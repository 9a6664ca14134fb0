//! Tells clients which edges are best for them.

use std::net::IpAddr;

use folkmoot_wire::NodeId;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{EdgeInfo, Edges, FindEdges};

use super::answer::Reply;
use crate::session::Session;
use crate::state::Core;

/// Maximum number of edges in a response. Two of them are usually in other regions.
const EDGES_MAX: usize = 4;
/// One in this many clients measures the round trips even if they are known, because routes
/// change.
const MEASURE_AGAIN: u64 = 100;

/// Records the round-trip times that the client measured, and returns the best edges.
pub(super) async fn find_edges(session: &Session, request: &FindEdges) -> Reply {
    let (core, client) = (&session.core, session.connection.remote().ip());
    for trip in request.round_trips.iter().take(EDGES_MAX) {
        // `measured` ignores impossible times, and edges that have left the cluster.
        let node = NodeId(trip.node);
        core.options.steering.measured(client, node, trip.ms);
    }
    Ok(Body::Edges(best_edges(core, client)))
}

/// The best edges for a client of this edge. This edge comes first unless another one is clearly
/// better.
pub(crate) fn best_edges(core: &Core, client: IpAddr) -> Edges {
    let seed = core.random();
    let steering = &core.options.steering;
    let chosen = steering.choose(client, Some(core.cluster_port.node()), EDGES_MAX, seed);
    let edges: Vec<EdgeInfo> = chosen
        .iter()
        .map(|(edge, host, choice)| EdgeInfo {
            node: edge.node.0,
            address: host.address(),
            region: host.region.clone(),
            round_trip_ms: choice.ms.map_or(0, |ms| ms.round().max(1.0) as u32),
            chosen_by: choice.reason.name().to_owned(),
        })
        .collect();
    let is_one_region = edges.iter().all(|edge| edge.region == edges[0].region);
    Edges {
        measure: !is_one_region && (!chosen.is_measured || seed.is_multiple_of(MEASURE_AGAIN)),
        edges,
    }
}

/// The best edges for a client that has to leave this edge.
pub(crate) fn other_edges(core: &Core, client: IpAddr) -> Edges {
    let mut others = best_edges(core, client);
    let here = core.cluster_port.node().0;
    others.edges.retain(|edge| edge.node != here);
    others.measure = false;
    others
}
