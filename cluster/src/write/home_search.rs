//! Finds the home of a group after a shard was lost with its region.
//!
//! Redirects cannot prove that the group was lost too. It may have left the lost shard before the
//! birth shard heard of that move, or the lost shard may have been the birth shard itself. A
//! group's *home* is the shard that commits its changes; its *birth shard* is the one in which it
//! was created.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{Moved, Outcome, node_reply};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, limits};
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};

use crate::peers::rpc_client::Class;
use crate::read::read_router::{ReadRouter, head_request};
use crate::write::outcome::{final_result, unsettled};
use crate::write::router::Router;

/// The final results of commands that the shard `asked` has answered, in their order. `None` stands
/// for a command that must be proposed again, because its group is moving or may have another home.
pub(crate) async fn final_results(
    router: &Router,
    reader: &ReadRouter,
    asked: ShardId,
    outcomes: impl Iterator<Item = (GroupId, Outcome)>,
) -> Vec<Option<Result<Outcome, Fault>>> {
    let placement = reader.view.placement();
    // The groups that `asked` has not found, each with whether it answered with a redirect.
    let (mut results, mut not_found) = (Vec::new(), BTreeMap::new());
    for (group, outcome) in outcomes {
        let is_redirect = unsettled(&outcome).is_some();
        let result = final_result(&reader.view, &group, asked, outcome);
        if matches!(&result, Some(Err(fault)) if fault.code == Code::NotFound)
            && (is_redirect || placement.replaces_lost_shard(asked, &group))
        {
            not_found.insert(group, is_redirect);
        }
        results.push((group, result));
    }
    let mut searches = Vec::new();
    for (group, is_redirect) in &not_found {
        searches.push(may_have_other_home(
            router,
            reader,
            *group,
            asked,
            *is_redirect,
        ));
    }
    let found = not_found.into_keys().zip(join_all(searches).await);
    let elsewhere: BTreeSet<GroupId> = found
        .filter_map(|(group, may_have)| may_have.then_some(group))
        .collect();
    let is_final = |group, result: &Result<_, _>| result.is_ok() || !elsewhere.contains(&group);
    let results = results.into_iter();
    results
        .map(|(group, result)| result.filter(|result| is_final(group, result)))
        .collect()
}

/// Whether a group that the shard `asked` has not found may still exist, because the loss of a shard
/// has only hidden its home. If the home is found, the next proposal goes there.
async fn may_have_other_home(
    router: &Router,
    reader: &ReadRouter,
    group: GroupId,
    asked: ShardId,
    is_redirect: bool,
) -> bool {
    match find_home(router, reader, group).await {
        Ok(None) => false,
        // The home itself has refused, for example because the sender is no member.
        Ok(Some(home)) if home == asked => is_redirect,
        Ok(Some(ShardId(shard))) => {
            drop(reader.view.moved(&group, asked, Moved { shard, epoch: 0 }));
            true
        }
        Err(fault) => {
            tracing::debug!(%group, %fault, "cannot tell whether the group was lost: its commands wait");
            true
        }
    }
}

/// What a shard knows of a group.
enum Trace {
    Here(ShardId),
    /// The shard's redirect, which is empty if the shard does not know the group.
    Away(Moved),
}

/// Asks the leaders of all shards that could have the group. Returns its home, or `None` if the
/// group is lost.
///
/// # Errors
/// When no shard has the group, and some shard does not answer.
async fn find_home(
    router: &Router,
    reader: &ReadRouter,
    group: GroupId,
) -> Result<Option<ShardId>, Fault> {
    let placement = reader.view.placement();
    let mut traces = FuturesUnordered::new();
    for shard in placement.shards().filter(|one| one.has_slot_of(&group)) {
        traces.push(trace_in(router, reader, shard, group));
    }
    let (mut latest, mut failure) = (Moved::default(), None);
    while let Some(trace) = traces.next().await {
        match trace {
            Ok(Trace::Here(home)) => return Ok(Some(home)),
            Ok(Trace::Away(moved)) if moved.epoch > latest.epoch => latest = moved,
            Ok(Trace::Away(_)) => {}
            Err(fault) => failure = Some(fault),
        }
    }
    // The group may have moved between two answers. The latest redirect then leads to it.
    let home = ShardId(latest.shard);
    let home = (latest.shard != 0 && !placement.is_given_up(home)).then_some(home);
    failure.map_or(Ok(home), Err)
}

async fn trace_in(
    router: &Router,
    reader: &ReadRouter,
    shard: &Shard,
    group: GroupId,
) -> Result<Trace, Fault> {
    let leader = router.confirm_leader(shard).await?;
    let (head, moved) = if leader == reader.peers.me() {
        let (reads, keeps) = (&reader.reads, reader.local_replicas.kept(shard.id));
        let head = reads.head(&shard.place(group))?;
        (head, reads.moved(shard, &group, keeps)?)
    } else {
        let request = head_request(shard, &group);
        let reply = (reader.peers).call_living(leader, Class::Bulk, request, limits::RPC_DEADLINE);
        match reply.await? {
            node_reply::Reply::Head(there) => (there.head, None),
            node_reply::Reply::Moved(moved) => (None, Some(moved)),
            _ => return Err(Code::Internal.into()),
        }
    };
    match moved {
        // A split has given the slot to a shard that this node has not asked.
        Some(Moved {
            shard: 1..,
            epoch: 0,
        }) => Err(Code::Unavailable.into()),
        None if head.is_some() => Ok(Trace::Here(shard.id)),
        _ => Ok(Trace::Away(moved.unwrap_or_default())),
    }
}
