//! The metrics of push notifications.

use folkmoot_node_core::node::Node;
use metrics::{counter, describe_counter, describe_gauge, gauge};

const SENT: &str = "folkmoot_push_sent_total";
const FAILED: &str = "folkmoot_push_failed_total";
const DROPPED: &str = "folkmoot_push_dropped_total";
const UNDER_WAY: &str = "folkmoot_push_under_way";

pub(super) fn observe(node: &Node) {
    let Some(push) = &node.push else {
        return;
    };
    describe_counter!(SENT, "pushes that a push service has taken, by service");
    describe_counter!(FAILED, "failed attempts to push, by service");
    describe_counter!(DROPPED, "notifications that this node gave up, by reason");
    describe_gauge!(
        UNDER_WAY,
        "calls that wait for the answer of a push service"
    );
    let stats = push.stats();
    for (service, attempts) in stats.attempts {
        counter!(SENT, "service" => service).absolute(attempts.sent);
        counter!(FAILED, "service" => service).absolute(attempts.failed);
    }
    for (reason, count) in stats.dropped {
        counter!(DROPPED, "reason" => reason).absolute(count);
    }
    gauge!(UNDER_WAY).set(stats.under_way as f64);
}
