//! Brings all replicas on this node, voting or following, up to date. The certificate of an erasure
//! depends on this, so only an answer from the leader counts, and any uncertainty is an error. A
//! *head* summarizes the state of a group: its last entry, its version and the digest of its rows.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Direction, Place, StoreError, Table, keys, log};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{Code, Fault, NodeId, ShardId};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::{AT_ONCE, PURGE_POLL, PURGE_TIMEOUT, stop_following};
use crate::peers::rpc_client::Class;
use crate::shared::Shared;

/// The leader of each shard, or why none has answered. An error matters only if this node has data
/// of that shard.
type Leaders = BTreeMap<ShardId, Result<NodeId, Fault>>;

/// How long a leader may take to apply the log that it has.
const APPLY_WAIT: Duration = Duration::from_secs(5);

pub(super) fn not_yet(why: String) -> Fault {
    Fault::new(Code::Unavailable, why)
}

pub(super) fn store_fault(error: &StoreError) -> Fault {
    Fault::new(Code::Internal, error.to_string())
}

/// Waits until the groups that this node stores have everything that was committed before the call.
pub(super) async fn with_all_shards(shared: &Shared) -> Result<(), Fault> {
    let (placement, mut leaders) = (shared.view.placement(), Leaders::new());
    let shards: Vec<&Shard> = placement.shards().collect();
    for shard in shards {
        let end = end_of_log(shared, shard).await;
        if let Some(replica) = shared.local_replicas.get(shard.id) {
            let (_, index) = end.clone()?;
            let has_applied = || Ok(replica.raft.status().last_applied >= index);
            wait_until(&format!("the replica of shard {}", shard.id), has_applied).await?;
        } else if shard.replicas.contains(&shared.me) {
            // The replica would receive old commands after the purge.
            let why = format!("the replica of shard {} has not started", shard.id);
            return Err(not_yet(why));
        }
        leaders.insert(shard.id, end.map(|(leader, _)| leader));
    }
    let mut after = None;
    loop {
        let heads = log::read_heads(&*shared.store, after.as_ref(), AT_ONCE);
        let mut updates = Vec::new();
        for (place, _) in heads.map_err(|error| store_fault(&error))? {
            after = Some(place);
            updates.push(update_replica(shared, &leaders, place));
        }
        if updates.is_empty() {
            break;
        }
        for updated in join_all(updates).await {
            updated?;
        }
        tokio::task::yield_now().await;
    }
    let (from, to) = keys::node::tentatives();
    let are_handed_over = || {
        let waiting = (shared.store).scan(Table::Node, &from, &to, 1, Direction::Forward);
        Ok(waiting.map_err(|error| store_fault(&error))?.is_empty())
    };
    wait_until("the handover of accepted messages", are_handed_over).await
}

async fn wait_until(what: &str, is_done: impl Fn() -> Result<bool, Fault>) -> Result<(), Fault> {
    let end = Instant::now() + PURGE_TIMEOUT;
    while !is_done()? {
        if Instant::now() >= end {
            return Err(not_yet(format!("{what} is behind")));
        }
        sleep(PURGE_POLL).await;
    }
    Ok(())
}

/// The leader of a shard, and an index that the leader has applied and that covers everything
/// committed before the call.
async fn end_of_log(shared: &Shared, shard: &Shard) -> Result<(NodeId, u64), Fault> {
    let voters = shard.voters.iter().copied();
    let known = shared.view.leader(shard.id).into_iter();
    for node in known.chain(voters).collect::<Vec<_>>() {
        let (mut wanted, end) = (None, Instant::now() + APPLY_WAIT);
        while Instant::now() < end
            && let Some((last_log, applied)) = log_of_leader(shared, node, shard.id).await
        {
            if applied >= *wanted.get_or_insert(last_log) {
                return Ok((node, applied));
            }
            sleep(PURGE_POLL).await;
        }
    }
    Err(not_yet(format!("no leader of shard {} answers", shard.id)))
}

/// The last log index and the last applied index of a node, if a quorum confirms that it leads the
/// shard.
async fn log_of_leader(shared: &Shared, node: NodeId, shard: ShardId) -> Option<(u64, u64)> {
    if node == shared.me {
        let raft = shared.raft_of(shard)?;
        let status = raft.status();
        let leads = raft.confirmed_leader() == Some(node);
        return leads.then_some((status.last_log, status.last_applied));
    }
    let status = shared.peers.status_of(node, Class::Bulk).await.ok()?;
    let status = status.shards.iter().find(|of| of.shard == shard.0)?;
    (status.voter && status.leader == node.0).then_some((status.last_log, status.last_applied))
}

/// Whether the local head `here` has the rows of the home's head `there`, or later ones. Equal
/// versions are not enough: a follower adopts a version only when its rows match, but they can
/// become wrong afterwards.
pub(super) fn has_reached(here: &Head, there: &Head) -> bool {
    here.version > there.version
        || (here.version == there.version && here.rows_digest == there.rows_digest)
}

/// Waits until the local replica of one group has everything that its leader has now.
async fn update_replica(shared: &Shared, leaders: &Leaders, place: Place) -> Result<(), Fault> {
    let (placement, group) = (shared.view.placement(), place.group);
    let changing = || not_yet(format!("the shard of group {group} is changing"));
    let shard = placement.shard_of_slot(place.region, group.slot());
    let shard = shard.ok_or_else(changing)?;
    let leader = leaders.get(&shard.id).ok_or_else(changing)?.clone()?;
    if shared.local_replicas.get(shard.id).is_some() {
        // The replica of a group that has moved away gets no recalls. Its leader deletes it soon.
        let head = shared.read_router.local_head(shard, &group);
        return head.map(drop).map_err(|_| changing());
    }
    let follower = shared.followers.get(shard.id).ok_or_else(changing)?;
    let there = match shared.read_router.head_at_voter(leader, shard, group).await {
        Ok(Some(there)) => there,
        Ok(None) => return Ok(()),
        // The follower deletes the replica when it learns this.
        Err(fault) if fault.code == Code::Moved => Head {
            version: u64::MAX,
            ..Head::default()
        },
        Err(fault) => return Err(fault),
    };
    let is_current =
        || Ok((shared.reads.head(&place)?).is_none_or(|here| has_reached(&here, &there)));
    if is_current()? {
        return Ok(());
    }
    let was_wanted = follower.wants(&group);
    follower.want(group).await;
    // If the follower already has this version, no push would reveal the difference, so request a
    // check.
    if (shared.reads.head(&place))
        .is_ok_and(|here| here.is_some_and(|it| it.version == there.version))
    {
        follower.check(group, there.clone()).await;
    }
    let updated = wait_until(&format!("the copy of group {group}"), is_current).await;
    if !was_wanted {
        stop_following(shared, &follower, shard, group).await;
    }
    updated
}
