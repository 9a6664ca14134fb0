//! The retention limits for the age of messages. New limits are first only proposed, and the
//! response says what they would delete. The age at which messages move to the archive deletes
//! nothing, so it takes effect at once.

use std::time::Duration;

use axum::Json;
use folkmoot_archive::same_bucket;
use folkmoot_cluster::Cluster;
use folkmoot_ops::api::retention::{
    AgeLimits, AgeProposal, ArchiveAge, ConfirmedLimits, RetentionReport, RetentionSettings,
};
use folkmoot_ports::{PlacementPort, restored};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{
    ArchiveSetting, ChangeRetention, Command, FenceCuts, Retention, command, meta_command, outcome,
};
use folkmoot_wire::{Code, Fault, expiry, limits};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use super::state::{AdminState, Answer};
use crate::expired_report;

pub(super) fn current(cluster: &Cluster) -> Retention {
    let retention = cluster.view.placement().state().retention.clone();
    retention.unwrap_or_default()
}

/// Returns the limits that would apply once the proposal is enforced.
fn next_limits(retention: &Retention) -> AgeLimits {
    let limits = retention.proposed.or(retention.enforced);
    limits.unwrap_or_default().into()
}

fn describe(retention: &Retention) -> RetentionSettings {
    RetentionSettings {
        enforced: retention.enforced.unwrap_or_default().into(),
        proposed: retention.proposed.map(AgeLimits::from),
        holds: retention.holds.len(),
        archive_seconds: retention.archive.map(|archive| archive.after_ms / 1_000),
    }
}

pub(super) async fn show(admin: AdminState) -> Json<RetentionReport> {
    let cluster = &admin.running.node.cluster;
    let retention = current(cluster);
    let expired = expired_report::of_cluster(cluster, next_limits(&retention)).await;
    let settings = describe(&retention);
    Json(RetentionReport { settings, expired })
}

pub(super) async fn propose(
    admin: AdminState,
    Json(proposal): Json<AgeProposal>,
) -> Answer<RetentionReport> {
    let cluster = &admin.running.node.cluster;
    let before = next_limits(&current(cluster));
    let limits = AgeLimits {
        keep_seconds: proposal.keep_seconds.unwrap_or(before.keep_seconds),
        at_least_seconds: proposal.at_least_seconds.unwrap_or(before.at_least_seconds),
        dissolved_seconds: proposal
            .dissolved_seconds
            .unwrap_or(before.dissolved_seconds),
    };
    commit(cluster, Change::Propose(limits.into())).await?;
    Ok(show(admin.clone()).await)
}

/// Enforces the proposed limits. The request repeats them, so that nobody enforces limits that they
/// have not seen, and so that the audit log records them.
pub(super) async fn enforce(
    admin: AdminState,
    Json(confirmed): Json<ConfirmedLimits>,
) -> Answer<RetentionSettings> {
    let limits = AgeLimits {
        keep_seconds: confirmed.keep_seconds,
        at_least_seconds: confirmed.at_least_seconds,
        dissolved_seconds: confirmed.dissolved_seconds,
    };
    let cluster = &admin.running.node.cluster;
    fence(
        cluster,
        command::Op::FenceCuts,
        commit(cluster, Change::Enforce(limits.into())).await?,
    )
    .await?;
    Ok(Json(describe(&current(cluster))))
}

pub(super) async fn archive(
    admin: AdminState,
    Json(age): Json<ArchiveAge>,
) -> Answer<RetentionSettings> {
    let cluster = &admin.running.node.cluster;
    let after_ms = age.archive_seconds.saturating_mul(1_000);
    expiry::check_length("the age for the archive", after_ms)?;
    let mut marker = 0;
    if after_ms > 0 {
        restored::check_live(cluster.view.placement().state())?;
        marker = same_bucket::prove(cluster, admin.running.archive.as_deref()).await?;
    }
    let setting = ArchiveSetting { after_ms, marker };
    commit(cluster, Change::Archive(setting)).await?;
    Ok(Json(describe(&current(cluster))))
}

/// Commits a change of retention in the meta shard, waits until this node has it, and returns the
/// new version of the meta state.
pub(super) async fn commit(cluster: &Cluster, change: Change) -> Result<u64, Fault> {
    let op = meta_command::Op::ChangeRetention(ChangeRetention {
        change: Some(change),
    });
    let version = cluster.cluster_port.change_cluster(op).await?.version;
    let arrived = timeout(
        limits::PROPOSE_DEADLINE,
        cluster.view.wait_for_version(version),
    );
    arrived.await.map_err(|_| Fault::from(Code::Deadline))?;
    Ok(version)
}

/// Proposes the fence `op` to all shards, so that they refuse deletions from any node that does not
/// know `meta_version` yet.
pub(super) async fn fence(
    cluster: &Cluster,
    op: fn(FenceCuts) -> command::Op,
    meta_version: u64,
) -> Result<(), Fault> {
    let placement = cluster.view.placement();
    let mut fences = Vec::new();
    for shard in placement.shards() {
        fences.push(fence_shard(cluster, shard, op(FenceCuts { meta_version })));
    }
    let missing: Vec<String> = join_all(fences).await.into_iter().flatten().collect();
    if missing.is_empty() {
        return Ok(());
    }
    let detail = format!(
        "the change is stored, but these shards have not confirmed it and may still delete as before: {}. Repeat the command",
        missing.join(", ")
    );
    Err(Fault::new(Code::Unavailable, detail))
}

/// Proposes the fence `op` to one shard. Returns the shard's number if it did not confirm, and
/// `None` on success.
async fn fence_shard(cluster: &Cluster, shard: &Shard, op: command::Op) -> Option<String> {
    let fence = Command::for_shard(op);
    let end = Instant::now() + limits::PROPOSE_DEADLINE;
    loop {
        let outcomes = cluster.propose(shard, vec![fence.clone()]).await;
        match outcomes.ok().and_then(|mut all| all.pop()?.result) {
            Some(outcome::Result::Done(_)) => return None,
            // Retry, because a new or upgraded shard rejects the fence only until it has raised its
            // apply version.
            Some(outcome::Result::Rejected(_)) if Instant::now() < end => {
                sleep(Duration::from_millis(limits::BUSY_RETRY_MS)).await;
            }
            _ => return Some(shard.id.0.to_string()),
        }
    }
}
