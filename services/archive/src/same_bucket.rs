//! Verifies that the nodes use the same bucket: this node writes a new *marker*, an object named by
//! a number, and the others read it.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_ports::ClockPort;
use folkmoot_ports::archive::setting_of;
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::bucket::Bucket;

/// The topic of a request between nodes: it carries the number of a marker, and gets an empty
/// response if the receiver's bucket has that marker.
const TOPIC: &str = "archive marker";
/// How long one request to the bucket may take.
const WAIT: Duration = Duration::from_secs(10);

pub(super) fn no_bucket() -> Fault {
    let detail =
        "the node runs without `s3_bucket`, which the archive needs: set it, and restart the node";
    Fault::new(Code::Conflict, detail)
}

async fn in_time(request: impl Future<Output = Result<(), Fault>>) -> Result<(), Fault> {
    let answer = timeout(WAIT, request).await;
    answer.map_err(|_| Fault::new(Code::Unavailable, "`s3_bucket` does not answer"))?
}

/// Registers the handler that checks a marker in this node's bucket for other nodes.
pub fn serve(cluster: &Cluster, bucket: Option<Arc<Bucket>>) {
    questions::serve(cluster, TOPIC, move |marker: u64| {
        let bucket = bucket.clone();
        async move {
            let bucket = bucket.ok_or_else(no_bucket)?;
            in_time(bucket.check_marker(marker)).await
        }
    });
}

/// Verifies that the nodes share one bucket, and returns the marker to store in the archive's
/// setting. A marker that a failed attempt leaves behind is never stored there, so it makes no
/// bucket valid.
///
/// # Errors
///
/// Unless this node and all live voting nodes use the same bucket, which must be the archive's if
/// there is an archive already.
pub async fn prove(cluster: &Cluster, bucket: Option<&Bucket>) -> Result<u64, Fault> {
    let bucket = bucket.ok_or_else(no_bucket)?;
    let former = setting_of(cluster.view.placement().state()).map(|setting| setting.marker);
    if let Some(marker) = former {
        in_time(bucket.check_marker(marker)).await?;
    }
    // Always write a new marker, because a copy of the bucket has the existing one too.
    let mut random = [0; 8];
    cluster.cluster_port.random(&mut random);
    let new = u64::from_be_bytes(random);
    in_time(bucket.put_marker(new)).await?;
    let seen = ask_voters(cluster, new).await;
    if (former.is_some() || seen.is_err())
        && let Err(fault) = in_time(bucket.delete_marker(new)).await
    {
        tracing::warn!(%fault, "cannot delete in the archive: allow it to the access key");
    }
    seen.map(|()| former.unwrap_or(new))
}

/// Makes this node's bucket the archive's by writing `marker` into it. Fails unless all live voting
/// nodes use the same bucket.
pub(super) async fn adopt(cluster: &Cluster, bucket: &Bucket, marker: u64) -> Result<(), Fault> {
    let mut random = [0; 8];
    cluster.cluster_port.random(&mut random);
    let trial = u64::from_be_bytes(random);
    in_time(bucket.put_marker(trial)).await?;
    let seen = ask_voters(cluster, trial).await;
    seen.and(in_time(bucket.delete_marker(trial)).await)?;
    in_time(bucket.put_marker(marker)).await
}

/// The nodes with votes that are alive, which may include this node.
pub(super) fn living_voters(cluster: &Cluster) -> Vec<NodeId> {
    let placement = cluster.view.placement();
    let mut nodes: Vec<NodeId> = placement.nodes_with_votes().map(|(id, _)| id).collect();
    nodes.retain(|id| *id == cluster.me() || cluster.view.alive(*id));
    nodes
}

/// Fails unless each live voting node finds `marker` in its bucket.
async fn ask_voters(cluster: &Cluster, marker: u64) -> Result<(), Fault> {
    let (nodes, wait) = (living_voters(cluster), WAIT + questions::WAIT);
    let mut calls = Vec::new();
    for node in &nodes {
        calls.push(questions::ask::<()>(cluster, *node, TOPIC, &marker, wait));
    }
    let answers = join_all(calls).await;
    for (node, answer) in nodes.into_iter().zip(answers) {
        if let Err(fault) = answer {
            let why = match fault.detail.is_empty() {
                true => fault.to_string(),
                false => fault.detail,
            };
            let detail = format!(
                "nothing has changed, because all nodes with votes must see the bucket of node {}, and node {node} does not: {why}",
                cluster.me()
            );
            return Err(Fault::new(Code::Conflict, detail));
        }
    }
    Ok(())
}
