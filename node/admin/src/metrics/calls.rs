//! The metrics of the forwarder, the media server for calls.

use folkmoot_node_core::boot::Running;
use metrics::{counter, gauge};

use super::catalog::{CALL_BYTES, CALL_PACKETS, CALL_SEATS, CALLS};

pub(super) fn observe(running: &Running) {
    let Some(calls) = &running.calls else {
        return;
    };
    let stats = calls.forwarder.stats();
    gauge!(CALLS).set(stats.calls as f64);
    gauge!(CALL_SEATS).set(stats.seats as f64);
    counter!(CALL_PACKETS, "what" => "sent").absolute(stats.packets_out);
    counter!(CALL_PACKETS, "what" => "dropped").absolute(stats.packets_dropped);
    counter!(CALL_BYTES, "to" => "devices").absolute(stats.bytes_out);
    counter!(CALL_BYTES, "to" => "nodes").absolute(stats.bytes_to_nodes);
}
