//! Shows the replica of a group on any node, so that operators can compare replicas.

use bytes::Bytes;
use folkmoot_wire::proto::{
    FetchHead, FetchLog, FetchRows, Head, LogSlice, RowPage, node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, limits};
use tokio::time::timeout;

use super::state::Admin;
use folkmoot_actions::row_digests::RowDigests;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::peers::rpc_client::Class;
use folkmoot_ops::api::groups::{GroupCopy, GroupHead};
use folkmoot_ports::ReadPort;

/// Describes the group's replica on node `at`, with its digests.
///
/// # Errors
/// `not_here` if the node has no copy, or the error of a node that is unreachable.
pub(super) async fn show(admin: &Admin, group: GroupId, at: NodeId) -> Result<GroupCopy, Fault> {
    let cluster: &Cluster = &admin.running.node.cluster;
    find_home(cluster, group).await;
    let head = head(cluster, group, at).await?.ok_or(Code::NotHere)?;
    let mut digests = RowDigests::new(&admin.running.identity.cluster, group);
    let mut after = Bytes::new();
    loop {
        let page = rows(cluster, group, at, after).await?;
        for row in &page.rows {
            digests.add(row)?;
        }
        if page.next.is_empty() {
            break;
        }
        after = page.next;
    }
    Ok(GroupCopy {
        group: group.to_string(),
        node: at.0,
        members_listed: digests.present(),
        digest_of_members: hex::encode(digests.members()),
        digest_of_cursors: hex::encode(digests.cursors()),
        digest_of_profile: hex::encode(digests.profile()),
        head: describe_head(&head),
    })
}

pub(super) fn describe_head(head: &Head) -> GroupHead {
    GroupHead {
        seq: head.seq,
        count: head.count,
        chain: hex::encode(&head.chain),
        rows: head.rows_count,
        rows_digest: hex::encode(&head.rows_digest),
        version: head.version,
    }
}

/// Makes this node learn the group's current home, which determines where a node keeps its replica.
/// The group may have moved without this node learning of it since its start. An unreachable home
/// is no error, because operators compare replicas during outages.
async fn find_home(cluster: &Cluster, group: GroupId) {
    let head = cluster.cluster_port.head(group);
    let _ = timeout(limits::RPC_DEADLINE, head).await;
}

/// The home shard of the group.
fn shard(cluster: &Cluster, group: &GroupId) -> u32 {
    let home = cluster.view.home_of(group);
    home.map_or(0, |shard| shard.id.0)
}

async fn ask(
    cluster: &Cluster,
    at: NodeId,
    request: node_request::Request,
) -> Result<node_reply::Reply, Fault> {
    let peers = &cluster.peers;
    peers
        .call(at, Class::Bulk, request, limits::RPC_DEADLINE)
        .await
}

async fn head(cluster: &Cluster, group: GroupId, at: NodeId) -> Result<Option<Head>, Fault> {
    if at == cluster.me() {
        return cluster.reads.head(&cluster.view.place_of(&group));
    }
    let request = node_request::Request::FetchHead(FetchHead {
        group: group.to_bytes(),
        shard: shard(cluster, &group),
        as_voter: false,
    });
    match ask(cluster, at, request).await? {
        node_reply::Reply::Head(head) => Ok(head.head),
        _ => Err(Code::Internal.into()),
    }
}

/// Reads a page of the group's log from the replica on node `at`. That replica holds only the
/// entries after the archived ones.
pub(super) async fn log(
    cluster: &Cluster,
    group: GroupId,
    at: NodeId,
    after: u64,
    limit: u32,
) -> Result<LogSlice, Fault> {
    find_home(cluster, group).await;
    let fetch = FetchLog {
        group: group.to_bytes(),
        after,
        limit,
        max_bytes: limits::PAGE_BYTES as u32,
        shard: shard(cluster, &group),
        ..FetchLog::default()
    };
    if at == cluster.me() {
        return cluster
            .reads
            .fetch_log(&cluster.view.place_of(&group), &fetch);
    }
    match ask(cluster, at, node_request::Request::FetchLog(fetch)).await? {
        node_reply::Reply::Log(slice) => Ok(slice),
        _ => Err(Code::Internal.into()),
    }
}

async fn rows(
    cluster: &Cluster,
    group: GroupId,
    at: NodeId,
    after: Bytes,
) -> Result<RowPage, Fault> {
    let fetch = FetchRows {
        group: group.to_bytes(),
        after_key: after,
        limit: limits::PAGE_ROWS,
        shard: shard(cluster, &group),
        ..FetchRows::default()
    };
    if at == cluster.me() {
        return cluster
            .reads
            .fetch_rows(&cluster.view.place_of(&group), &fetch);
    }
    match ask(cluster, at, node_request::Request::FetchRows(fetch)).await? {
        node_reply::Reply::Rows(page) => Ok(page),
        _ => Err(Code::Internal.into()),
    }
}
