//! The metrics of the archive: this node's reads, writes and failures, and the lost objects and
//! files.

use folkmoot_node_core::boot::Running;
use metrics::{counter, gauge};

use super::catalog::{ARCHIVE_FAILURES, ARCHIVE_LOST, ARCHIVE_OBJECTS, FILES_LOST};

pub(super) fn observe(running: &Running) {
    let bucket = running.archive.as_ref();
    gauge!(ARCHIVE_LOST).set(bucket.map_or(0, |bucket| bucket.lost().objects) as f64);
    gauge!(FILES_LOST).set(running.backups.figures().lost_files as f64);
    let counts = running.node.cluster.archive_counts();
    counter!(ARCHIVE_OBJECTS, "what" => "write").absolute(counts.written);
    counter!(ARCHIVE_OBJECTS, "what" => "read").absolute(counts.read);
    counter!(ARCHIVE_FAILURES, "what" => "write").absolute(counts.failed_writes);
    counter!(ARCHIVE_FAILURES, "what" => "read").absolute(counts.failed_reads);
}
