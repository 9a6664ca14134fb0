//! Lists the groups of a shard whose rows refer to objects in the archive.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use folkmoot_backup::archive::NamedPart;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_ports::ReadPort;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Keyspace, keys, log};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, limits};
use serde::{Deserialize, Serialize};

/// The topic of a request between nodes: it carries a [`Wanted`], and the response is a [`Page`].
const TOPIC: &str = "archived groups";
/// Maximum number of group heads that are read for one response.
const HEADS: usize = 1_000;

#[derive(Serialize, Deserialize)]
struct Wanted {
    shard: u32,
    /// The cursor: the page starts after the group with this id.
    after: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct Page {
    groups: Vec<String>,
    /// The cursor for the next page, or `None` if this is the last one.
    next: Option<String>,
}

fn group_id(text: &str) -> Result<GroupId, Fault> {
    text.parse().map_err(|_| Fault::from(Code::Invalid))
}

/// Registers the handler that lists a shard's archived groups for other nodes.
pub fn serve(cluster: &Arc<Cluster>) {
    let weak = Arc::downgrade(cluster);
    questions::serve(cluster, TOPIC, move |wanted: Wanted| {
        std::future::ready(page(&weak, &wanted))
    });
}

fn page(cluster: &Weak<Cluster>, wanted: &Wanted) -> Result<Page, Fault> {
    let cluster = cluster.upgrade().ok_or(Code::Unavailable)?;
    let (placement, id) = (cluster.view.placement(), ShardId(wanted.shard));
    let shard = placement.shard(id).ok_or(Code::NotHere)?;
    let slots = cluster.kept_slots(id).ok_or(Code::NotHere)?.slots;
    let (mut from, to) = keys::slots::range(shard.region, slots.0, slots.1);
    if let Some(after) = &wanted.after {
        from = keys::successor(&shard.place(group_id(after)?).key());
    }
    let keyspace = Keyspace::new(&*cluster.store, shard.region);
    let heads = log::heads_in(&keyspace, &from, &to, HEADS);
    let heads = heads.map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
    let archived = heads.iter().filter(|(_, head)| head.has_archive());
    Ok(Page {
        groups: archived.map(|(group, _)| group.to_string()).collect(),
        next: heads.last().map(|(group, _)| group.to_string()),
    })
}

/// Fetches a page from the first voter of the shard that responds, trying this node first.
async fn ask_voters(cluster: &Cluster, shard: &Shard, wanted: &Wanted) -> Result<Page, Fault> {
    let mut voters = shard.voters.clone();
    voters.sort_by_key(|node| *node != cluster.me());
    for node in voters {
        let asked = questions::ask::<Page>(cluster, node, TOPIC, wanted, limits::RPC_DEADLINE);
        if let Ok(page) = asked.await {
            return Ok(page);
        }
    }
    let detail = format!(
        "no voter of shard {} lists its archived groups: each is away, or has an older version",
        shard.id
    );
    Err(Fault::new(Code::Unavailable, detail))
}

/// Lists the groups of a shard that have archived messages. A group that is being moved can appear
/// in two shards.
pub(crate) async fn groups_of(cluster: &Cluster, shard: &Shard) -> Result<Vec<GroupId>, Fault> {
    let (mut groups, mut after) = (Vec::new(), None);
    loop {
        let wanted = Wanted {
            shard: shard.id.0,
            after,
        };
        let page = ask_voters(cluster, shard, &wanted).await?;
        for group in &page.groups {
            groups.push(group_id(group)?);
        }
        after = page.next;
        if after.is_none() {
            return Ok(groups);
        }
        // Yield, because a local read never suspends, and would otherwise hold up the node's other
        // messages.
        tokio::task::yield_now().await;
    }
}

pub(crate) async fn parts_of(cluster: &Cluster, group: GroupId) -> Result<Vec<NamedPart>, Fault> {
    let (port, mut parts, mut after) = (&*cluster.cluster_port, Vec::new(), Bytes::new());
    loop {
        let page = port.rows(group, Some(RowKind::Part), after, limits::PAGE_ROWS);
        let (rows, next) = page.await?;
        for row in rows {
            if let Ok(key) = RowKey::from_slice(&row.key) {
                parts.extend(NamedPart::of(group, &key, row));
            }
        }
        tokio::task::yield_now().await;
        if next.is_empty() {
            return Ok(parts);
        }
        after = next;
    }
}
