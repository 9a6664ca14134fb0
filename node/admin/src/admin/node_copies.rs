//! Asks a node what it has of a group, on disk and in memory, and answers that question.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::evidence::evidence_of;
use folkmoot_actions::holds;
use folkmoot_cluster::questions;
use folkmoot_cluster::read::local_reads::storage;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::residency::{CopyContent, CopyMedium};
use folkmoot_storage::{Direction, Store, Table, keys, log};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId};
use serde::{Deserialize, Serialize};

use crate::words::counted;

/// The topic that asks a node for its [`NodeCopies`] of a group.
const TOPIC: &str = "data_copies";
/// How long a node may take for its answer, because it may have to list its files.
const WAIT: Duration = Duration::from_secs(20);
/// Limits of one read in `has_held_copy`: `PAGE_ENTRIES` log entries, and `PAGE_BYTES` bytes.
const PAGE_ENTRIES: usize = 256;
const PAGE_BYTES: usize = 1 << 20;

/// What one node has of a group.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct NodeCopies {
    /// For each copy: what it consists of, where it is kept, and a text for operators, such as the
    /// number of files.
    pub(super) copies: Vec<(CopyContent, CopyMedium, String)>,
    /// A text for operators: what the node is doing or waiting for while a region is "settling",
    /// that is, while nodes outside the region's jurisdiction delete their copies of its data.
    pub(super) settling: String,
    /// The ids of the regions that the node may not store, and of which it has no remains.
    pub(super) clean_regions: Vec<u16>,
}

/// Registers the handler that answers other nodes.
pub(super) fn serve(running: &Arc<Running>) {
    let weak = Arc::downgrade(running);
    questions::serve(&running.node.cluster, TOPIC, move |group: String| {
        let running = weak.upgrade();
        async move {
            let running = running.ok_or(Code::Unavailable)?;
            let group: GroupId = group.parse().map_err(|_| Code::Invalid)?;
            copies_here(&running, group).await
        }
    });
}

/// Asks a node what it has of a group.
pub(super) async fn ask(
    running: &Running,
    node: NodeId,
    group: GroupId,
) -> Result<NodeCopies, Fault> {
    let question = group.to_string();
    questions::ask(&running.node.cluster, node, TOPIC, &question, WAIT).await
}

async fn copies_here(running: &Running, group: GroupId) -> Result<NodeCopies, Fault> {
    let (node, mut copies) = (&running.node, Vec::new());
    let (store, memory) = (&*node.cluster.store, &node.cluster.memory);
    let medium = |region: RegionId| match memory.keeps(region) {
        true => CopyMedium::Memory,
        false => CopyMedium::Disk,
    };
    for (place, head) in log::copies_of(store, &group).map_err(storage)? {
        let detail = format!("up to entry {}", head.seq);
        copies.push((CopyContent::Replica, medium(place.region), detail));
    }
    // Until settling moves it, a case lies in the region in which the report arrived.
    let cases = [&[RowKind::Case as u8][..], &group.as_bytes()[..]].concat();
    let placement = node.cluster.view.placement();
    for region in &placement.state().regions {
        let record = GroupId::reports(RegionId(region.id as u16));
        let found = log::read_rows(store, &record, &cases, &[], 1).map_err(storage)?;
        if !found.is_empty() {
            let detail = format!("kept in region {}", region.name);
            copies.push((CopyContent::Reports, medium(record.region()), detail));
        }
    }
    for record in holds::records(&placement) {
        if has_held_copy(store, record, group).await? {
            let region = placement.region_name(record.region()).unwrap_or_default();
            let detail = format!("kept in region {region}");
            copies.push((CopyContent::HeldCopies, medium(record.region()), detail));
        }
    }
    let (from, to) = keys::node::tentatives_of(&group);
    let tentative = store.scan(Table::Node, &from, &to, 1, Direction::Forward);
    if !tentative.map_err(storage)?.is_empty() {
        let content = CopyContent::TentativeMessages;
        copies.push((content, CopyMedium::Disk, String::new()));
    }
    if let Some((media, _)) = &node.media
        && let count @ 1.. = media.count_files_of(group).await?
    {
        copies.push((CopyContent::Files, CopyMedium::Disk, counted(count, "file")));
    }
    if let Some(search) = &node.search
        && search.has_documents_of(group).await?
    {
        copies.push((CopyContent::SearchIndex, CopyMedium::Disk, String::new()));
    }
    let settling = running.erasures.settling.detail();
    let clean = running.erasures.settling.clean_regions();
    Ok(NodeCopies {
        copies,
        settling,
        clean_regions: clean.iter().map(|region| region.0).collect(),
    })
}

/// Whether this node's replica of `record`, an internal log of the cluster, holds an evidence copy
/// of a message of `group`.
async fn has_held_copy(store: &dyn Store, record: GroupId, group: GroupId) -> Result<bool, Fault> {
    let (id, mut after) = (group.to_bytes(), 0);
    loop {
        let page = log::read_entries(store, &record, after, u64::MAX, PAGE_ENTRIES, PAGE_BYTES);
        let page = page.map_err(storage)?;
        if (page.iter()).any(|(_, entry)| evidence_of(entry).is_some_and(|copy| copy.group == id)) {
            return Ok(true);
        }
        match page.last() {
            Some((seq, _)) => after = *seq,
            None => return Ok(false),
        }
        tokio::task::yield_now().await;
    }
}
