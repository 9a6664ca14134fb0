//! The total cost of a group: computed from the simulation and from measured CPU times.

#[cfg(test)]
mod tests;

use folkmoot_wire::limits;
use serde::Serialize;

use super::{edge, follow};
use crate::room::costs::Viewing;

/// Server CPU of one frame to one client, in microseconds: from
/// `fanout --listeners 1000 --rates 10`, where nearly every message is a frame of its own.
pub(super) const FRAME_US: Carrier = Carrier {
    websocket: 15.0,
    quic: 33.6,
};

/// One figure for each carrier.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(super) struct Carrier {
    pub(super) websocket: f64,
    pub(super) quic: f64,
}

/// The share of connected members, and among these the share with the group open.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(super) struct Shares {
    pub(super) online: f64,
    pub(super) active: f64,
}

impl Shares {
    /// Of this many members: those with the group open, and those connected without it.
    pub(super) fn of(self, members: u64) -> (f64, f64) {
        let online = members as f64 * self.online;
        (online * self.active, online * (1.0 - self.active))
    }
}

/// The cost of one message in a group of this size.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Room {
    pub(super) members: u64,
    pub(super) nodes: u32,
    pub(super) per_s: u32,
    /// Nodes that have all of the group.
    pub(super) wanting: usize,
    /// Simulated: traffic between nodes, inside regions and between them.
    pub(super) between_nodes_bytes: f64,
    /// Computed: traffic between nodes for the read marks of all members with the group
    /// open. Each marks every message, but at most once in [`mark_pause_s`].
    pub(super) cursor_bytes: f64,
    /// Computed: traffic to clients.
    pub(super) client_frames: f64,
    pub(super) client_bytes: f64,
    /// Computed: the average node.
    pub(super) edge_frames: f64,
    pub(super) edge_bytes: f64,
    /// Estimated for all nodes together, in CPU milliseconds.
    pub(super) cpu_ms: Carrier,
    /// Estimated CPU milliseconds of all nodes together for the read marks that the app sends.
    pub(super) requests_cpu_ms: Option<f64>,
}

/// Seconds between two read marks of a reader with one connected device.
pub(super) fn mark_pause_s(members: u64) -> f64 {
    let pause = limits::read_mark_pause(u32::try_from(members).unwrap_or(u32::MAX));
    pause.unwrap_or(limits::CURSOR_FLUSH).as_secs_f64()
}

pub(super) fn room(
    members: u64,
    shares: Shares,
    followed: &follow::Figures,
    cursors: &follow::Cursors,
    got: &edge::Figures,
    app: Option<Viewing>,
) -> Room {
    let (active, passive) = shares.of(members);
    let frames = active * got.active_frames + passive * got.bump_frames;
    let bytes = active * got.active_bytes + passive * got.bump_bytes;
    let edges = f64::from(followed.nodes);
    let marks = active / f64::from(followed.per_s.max(1)) / mark_pause_s(members);
    Room {
        members,
        nodes: followed.nodes,
        per_s: followed.per_s,
        wanting: followed.wanting,
        between_nodes_bytes: followed.inside.bytes + followed.between.bytes,
        cursor_bytes: marks * (cursors.inside.bytes + cursors.between.bytes),
        client_frames: frames,
        client_bytes: bytes,
        edge_frames: frames / edges,
        edge_bytes: bytes / edges,
        cpu_ms: Carrier {
            websocket: frames * FRAME_US.websocket / 1_000.0,
            quic: frames * FRAME_US.quic / 1_000.0,
        },
        requests_cpu_ms: app.map(|app| marks * app.requests / 1_000.0),
    }
}
