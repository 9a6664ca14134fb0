//! What this node has done with the bucket of the archive.

use folkmoot_node_core::node::Node;
use metrics::counter;

use super::catalog::{ARCHIVE_FAILURES, ARCHIVE_OBJECTS};

pub(super) fn observe(node: &Node) {
    let counts = node.cluster.archive_counts();
    counter!(ARCHIVE_OBJECTS, "what" => "write").absolute(counts.written);
    counter!(ARCHIVE_OBJECTS, "what" => "read").absolute(counts.read);
    counter!(ARCHIVE_FAILURES, "what" => "write").absolute(counts.failed_writes);
    counter!(ARCHIVE_FAILURES, "what" => "read").absolute(counts.failed_reads);
}
