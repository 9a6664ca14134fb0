//! The first limits, computed from the simulation.

#[cfg(test)]
mod tests;

use folkmoot_gossip::state::{MESSAGE_MAX, NODES_MAX};
use folkmoot_wire::limits;
use serde::Serialize;

use super::clients::{FRAME_US, Shares, mark_pause_s};
use super::plan::{NODES_PER_REGION, SESSIONS};
use super::{Computed, ROOM_PACE, Simulated};
use crate::room::costs::Viewing;

/// The uplink of a node, in bytes per second: 1 Gbit/s.
pub(super) const UPLINK: f64 = 125_000_000.0;
/// The share of the uplink that gossip may use.
const GOSSIP_SHARE: f64 = 0.01;
/// Maximum time until all nodes have a change of the cluster's state, in seconds.
const META_S: f64 = 10.0;

/// The time in which all readers of a group should be back after an outage, in seconds.
const RETURN_S: f64 = 30.0;

/// A limit, and where the cluster reaches it.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Limit {
    pub(super) what: &'static str,
    /// What ends the growth.
    pub(super) bound: &'static str,
    pub(super) at: f64,
    pub(super) unit: &'static str,
    /// Whether something fails beyond the limit. Otherwise the limit is a budget.
    pub(super) hard: bool,
}

/// The line through the first and the last of these points.
fn line(points: impl Iterator<Item = (f64, f64)>) -> Option<(f64, f64)> {
    let points: Vec<_> = points.collect();
    let ((x0, y0), (x1, y1)) = (*points.first()?, *points.last()?);
    let slope = (y1 - y0) / (x1 - x0);
    slope.is_finite().then_some((y0 - slope * x0, slope))
}

/// The limits that can be computed, in the order of the parts.
pub(super) fn find(
    simulated: &Simulated,
    computed: &Computed,
    shares: Shares,
    app: Option<Viewing>,
) -> Vec<Limit> {
    let mut found = of_nodes(simulated, computed);
    found.extend(of_rates(simulated));
    found.extend(of_members(simulated, shares));
    if let (Some(app), Some(last)) = (app, simulated.cursors.last()) {
        found.extend(of_app(f64::from(last.nodes), app));
    }
    found
}

/// The maximum number of readers that send the requests of the app, in the largest group. It
/// assumes that all nodes share the work, also the part that was measured at the voter.
fn of_app(nodes: f64, app: Viewing) -> [Limit; 3] {
    let listening = app.delivery - app.requests;
    let marks = app.requests / mark_pause_s(limits::MEMBER_CAP_MAX.into());
    [
        ("readers like the app, 1 message/s", listening + marks),
        ("readers who arrive within 30 s", app.arrival / RETURN_S),
        ("readers who return within 30 s", app.reconnect / RETURN_S),
    ]
    .map(|(what, micros_per_s)| Limit {
        what,
        bound: "one core of each node",
        at: (nodes * 1e6 / micros_per_s).floor(),
        unit: "readers",
        hard: false,
    })
}

/// The smallest number of nodes at which something fails.
pub(super) fn first(limits: &[Limit]) -> Option<&Limit> {
    let nodes = limits.iter().filter(|limit| limit.unit == "nodes");
    nodes.min_by(|one, other| one.at.total_cmp(&other.at))
}

fn of_nodes(simulated: &Simulated, computed: &Computed) -> Vec<Limit> {
    let mut found = Vec::new();
    let states = || simulated.states.iter();
    let longest = line(states().map(|s| (f64::from(s.nodes), s.longest_bytes as f64)));
    if let Some((base, slope)) = longest {
        found.push(Limit {
            what: "digest of node states",
            bound: "longest message of node states, 1 MiB",
            at: ((MESSAGE_MAX as f64 - base) / slope).floor(),
            unit: "nodes",
            hard: true,
        });
    }
    let told = line(states().map(|s| (f64::from(s.nodes), s.bytes_per_s)));
    if let Some((base, slope)) = told {
        found.push(Limit {
            what: "node states that each node sends",
            bound: "1 % of 1 Gbit/s",
            at: ((UPLINK * GOSSIP_SHARE - base) / slope).floor(),
            unit: "nodes",
            hard: false,
        });
    }
    found.push(Limit {
        what: "node states that are kept",
        bound: "a constant of gossip",
        at: NODES_MAX as f64,
        unit: "nodes",
        hard: true,
    });
    found.push(Limit {
        what: "nodes of a cluster, without removed ones",
        bound: "a constant of the meta shard",
        at: folkmoot_replication::meta::NODES_MAX as f64,
        unit: "nodes",
        hard: true,
    });
    let meta = computed.clusters.iter();
    let meta = line(meta.map(|c| (f64::from(c.nodes), c.meta_bytes as f64)));
    if let Some((base, slope)) = meta {
        found.push(Limit {
            what: "the cluster's own state in one frame",
            bound: "largest frame between nodes, 8 MiB",
            at: ((limits::NODE_FRAME_MAX as f64 - base) / slope).floor(),
            unit: "nodes",
            hard: true,
        });
        // The relays of all regions fetch the state from one voter, and its size grows with the
        // nodes, so this grows with the square.
        found.push(Limit {
            what: "one voter sends the cluster's state to all regions",
            bound: "10 s at 1 Gbit/s",
            at: (UPLINK * META_S * NODES_PER_REGION / slope).sqrt().floor(),
            unit: "nodes",
            hard: false,
        });
    }
    if let Some(last) = computed.clusters.last() {
        let most = limits::FOLLOW_SUBSCRIPTIONS as f64 / last.most_on_a_stream as f64;
        found.push(Limit {
            what: "shards followed over one stream",
            bound: "4,096 subscriptions",
            at: (most * last.shards as f64).floor(),
            unit: "shards",
            hard: true,
        });
    }
    found
}

fn of_rates(simulated: &Simulated) -> Vec<Limit> {
    let mut found = Vec::new();
    if let Some(last) = simulated.follow.last() {
        let rate = |bytes: f64| (UPLINK / bytes).floor();
        found.push(Limit {
            what: "traffic of the shard's leader",
            bound: "1 Gbit/s",
            at: rate(last.leader.bytes),
            unit: "messages/s",
            hard: false,
        });
        found.push(Limit {
            what: "traffic of the busiest relay",
            bound: "1 Gbit/s",
            at: rate(last.relay.bytes),
            unit: "messages/s",
            hard: false,
        });
    }
    found
}

/// The maximum number of users with the group open, and of members.
fn of_members(simulated: &Simulated, shares: Shares) -> Vec<Limit> {
    let mut found = Vec::new();
    if let Some(last) = simulated.cursors.last() {
        let busiest = last.leader.bytes.max(last.relay.bytes);
        found.push(Limit {
            what: "read marks, one in 30 s for a reader with one device",
            bound: "1 Gbit/s of the busiest node",
            at: (UPLINK / busiest * mark_pause_s(limits::MEMBER_CAP_MAX.into())).floor(),
            unit: "readers",
            hard: false,
        });
        let nodes = f64::from(last.nodes);
        let cores = nodes * 1e6 / FRAME_US.websocket;
        if let Some(got) = simulated.clients.iter().find(|got| got.per_s == ROOM_PACE) {
            found.push(Limit {
                what: "frames to readers over WebSocket, 100 messages/s",
                bound: "one core of each node",
                at: (cores / (got.active_frames * f64::from(got.per_s))).floor(),
                unit: "readers",
                hard: false,
            });
        }
        found.push(Limit {
            what: "bumps to members without the group open",
            bound: "one core of each node",
            at: cores.floor(),
            unit: "connected",
            hard: false,
        });
        found.push(Limit {
            what: "sessions",
            bound: "100,000 of each node",
            at: (nodes * f64::from(SESSIONS) / shares.online).floor(),
            unit: "members",
            hard: true,
        });
    }
    found.push(Limit {
        what: "members of one group",
        bound: "a constant of the protocol",
        at: f64::from(limits::MEMBER_CAP_MAX),
        unit: "members",
        hard: true,
    });
    found
}
