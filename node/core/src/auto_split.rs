//! Connects [`folkmoot_cluster::auto_split`] to this node's disk, files and audit log.

use std::num::NonZero;
use std::sync::Arc;

use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::auto_split::{next_large_split, next_split};
use folkmoot_cluster::leader::split::Split;
use folkmoot_consensus::RaftShard;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys::slots::Slots;
use futures_util::future::join;
use serde_json::json;

use crate::disk_usage::DiskUsage;
use crate::node::Node;

/// Splits shards, and records each split in the audit log. Runs until it is dropped.
pub(crate) async fn run(node: Arc<Node>, disk: DiskUsage, audit: Arc<AuditLog>) {
    let overloaded = split_overloaded(&node.cluster, &audit);
    join(overloaded, split_large(&node, disk, &audit)).await;
}

async fn split_overloaded(cluster: &Cluster, audit: &AuditLog) {
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    loop {
        let split = next_split(cluster, cores, RaftShard::apply_time).await;
        record(audit, split, "automatic: the shard was overloaded").await;
    }
}

async fn split_large(node: &Node, disk: DiskUsage, audit: &AuditLog) {
    let media = node.media.as_ref().map(|(media, _)| Arc::clone(media));
    let disk_use = move |shard: &Shard, slots: Slots| {
        let (disk_bytes, _) = disk.size_and_free()?;
        let stored = disk.slot_bytes(shard.region, slots).unwrap_or(0);
        let media = media.as_ref();
        let files = media.and_then(|media| media.disk_use(shard.id, slots.0..=slots.1));
        Some([(stored, disk_bytes), files.unwrap_or_default()])
    };
    loop {
        let split = next_large_split(&node.cluster, disk_use.clone()).await;
        record(audit, split, "automatic: the shard was large").await;
    }
}

async fn record(audit: &AuditLog, split: Split, reason: &str) {
    let entry = Entry {
        new: json!({ "at": split.slots.0.0, "new_shard": split.child.0 }),
        reason: reason.to_owned(),
        ..Entry::new(Way::Machine, "shard.split")
    };
    // If this fails, the entry still appears in the node's own log.
    let _ = audit.record(entry.target(split.shard.0.to_string())).await;
}
