//! The metrics of push notifications.

use folkmoot_node_core::node::Node;
use metrics::{counter, gauge};

use super::catalog::{PUSH_DROPPED, PUSH_FAILED, PUSH_SENT, PUSH_UNDER_WAY};

pub(super) fn observe(node: &Node) {
    let Some(push) = &node.push else {
        return;
    };
    let stats = push.stats();
    for (service, attempts) in stats.attempts {
        counter!(PUSH_SENT, "service" => service).absolute(attempts.sent);
        counter!(PUSH_FAILED, "service" => service).absolute(attempts.failed);
    }
    for (reason, count) in stats.dropped {
        counter!(PUSH_DROPPED, "reason" => reason).absolute(count);
    }
    gauge!(PUSH_UNDER_WAY).set(stats.under_way as f64);
}
