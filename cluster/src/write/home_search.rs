//! Finds the home of a group after a shard was lost with its region.
//!
//! Redirects cannot prove that the group was lost too. It may have left the lost shard before the
//! birth shard heard of that move, or the lost shard may have been the birth shard itself.

use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{FetchHead, Moved, node_reply, node_request};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, limits};
use futures_util::stream::{FuturesUnordered, StreamExt};

use crate::peers::rpc_client::Class;
use crate::read::read_router::ReadRouter;
use crate::write::router::Router;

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
pub(super) async fn find_home(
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
        let request = node_request::Request::FetchHead(FetchHead {
            group: group.to_bytes(),
            shard: shard.id.0,
            as_voter: true,
        });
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
