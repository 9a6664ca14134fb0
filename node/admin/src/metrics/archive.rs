//! What this node has done with the bucket of the archive.

use folkmoot_node_core::node::Node;
use metrics::{counter, describe_counter};

const OBJECTS: &str = "folkmoot_archive_objects_total";
const FAILURES: &str = "folkmoot_archive_failures_total";

pub(super) fn observe(node: &Node) {
    let counts = node.cluster.archive_counts();
    describe_counter!(OBJECTS, "objects of the archive, by what: write or read");
    counter!(OBJECTS, "what" => "write").absolute(counts.written);
    counter!(OBJECTS, "what" => "read").absolute(counts.read);
    describe_counter!(FAILURES, "failures of the archive, by what: write or read");
    counter!(FAILURES, "what" => "write").absolute(counts.failed_writes);
    counter!(FAILURES, "what" => "read").absolute(counts.failed_reads);
}
