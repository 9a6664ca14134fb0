//! Checks that several commands share.

use std::collections::BTreeSet;

use folkmoot_chat::ApplyError;
use folkmoot_wire::proto::{MetaState, ShardRecord};
use folkmoot_wire::{Code, Fault, ShardId};

pub(super) fn invalid(why: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, why.into())
}

/// The refusal of one more of `items`, of which the cluster already has the maximum `most`.
pub(super) fn too_many(most: usize, items: &str) -> Fault {
    let detail = format!("a cluster can have at most {most} {items}");
    Fault::new(Code::TooLarge, detail)
}

/// The record of a shard. Fails unless its change counter is still `change`, the value that the
/// sender has read.
pub(super) fn shard_at_change(
    state: &mut MetaState,
    shard: u32,
    change: u64,
) -> Result<&mut ShardRecord, Fault> {
    let record = state.shards.iter_mut().find(|record| record.id == shard);
    let record = record.ok_or_else(|| invalid(format!("shard {shard} does not exist")))?;
    if record.change != change {
        let detail = format!(
            "the voters of shard {shard} have changed: it is now at change {}",
            record.change
        );
        return Err(Fault::new(Code::AlreadyExists, detail));
    }
    Ok(record)
}

/// All nodes that may be voters of a shard according to the agreed state.
pub(super) fn may_vote(shard: &ShardRecord) -> BTreeSet<u32> {
    let sets = [&shard.voters, &shard.next, &shard.tried];
    sets.into_iter().flatten().copied().collect()
}

/// Whether all voters of the meta shard have the rules of apply version 15. Nodes record their
/// token keys only after all voters have shown this.
#[must_use]
pub fn voters_know_version_15(state: &MetaState) -> bool {
    state.nodes.iter().any(|node| !node.token_key.is_empty())
}

/// Whether the meta shard applies the rules of this apply version. Meaningful only for versions
/// from 16 on.
#[must_use]
pub fn supports(state: &MetaState, version: u32) -> bool {
    state.apply_version >= version
}

/// Refuses a command that is newer than the rules of the meta shard, as a build without it would.
pub(super) fn check_supported(state: &MetaState, version: u32) -> Result<(), Fault> {
    supports(state, version).ok_or_else(|| Code::UnknownRequest.into())
}

/// Checks that this build has the rules of a state. Without them, it would refuse commands that the
/// other voters apply, and drop the fields that it does not know.
///
/// # Errors
/// [`ApplyError::Newer`]: the replica must stop.
pub fn check_build(state: &MetaState) -> Result<(), ApplyError> {
    let (shard, version) = (ShardId::META, state.apply_version);
    match version > folkmoot_wire::version::APPLY {
        true => Err(ApplyError::Newer { shard, version }),
        false => Ok(()),
    }
}
