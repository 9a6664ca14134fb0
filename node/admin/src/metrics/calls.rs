//! The figures of the forwarder of calls.

use folkmoot_node_core::boot::Running;
use metrics::{counter, describe_counter, describe_gauge, gauge};

const CALLS: &str = "folkmoot_calls";
const SEATS: &str = "folkmoot_call_seats";
const PACKETS: &str = "folkmoot_call_packets_total";
const BYTES: &str = "folkmoot_call_sent_bytes_total";

pub(super) fn observe(running: &Running) {
    let Some(calls) = &running.calls else {
        return;
    };
    let stats = calls.forwarder.stats();
    describe_gauge!(CALLS, "calls that this node forwards");
    gauge!(CALLS).set(stats.calls as f64);
    describe_gauge!(
        SEATS,
        "devices in these calls that are connected to this node"
    );
    gauge!(SEATS).set(stats.seats as f64);
    describe_counter!(PACKETS, "packets of calls, by what: sent or dropped");
    counter!(PACKETS, "what" => "sent").absolute(stats.packets_out);
    counter!(PACKETS, "what" => "dropped").absolute(stats.packets_dropped);
    describe_counter!(
        BYTES,
        "bytes that this node has sent for calls, by to: devices or nodes"
    );
    counter!(BYTES, "to" => "devices").absolute(stats.bytes_out);
    counter!(BYTES, "to" => "nodes").absolute(stats.bytes_to_nodes);
}
