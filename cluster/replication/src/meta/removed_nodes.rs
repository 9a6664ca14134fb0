//! Drops the records of removed nodes, so that nodes can come and go indefinitely. A node id is
//! never reused, so an assigned id without a record still shows that its node was removed.

use std::collections::BTreeSet;

use folkmoot_wire::proto::MetaState;

use super::NODES_MAX;
use super::checks::voters_know_version_15;

/// Number of records of removed nodes that are kept, so that operators still see their names.
const KEPT: usize = 100;

/// The ids of the removed nodes whose records are dropped before another node joins. The lowest ids
/// are dropped first.
pub(super) fn to_forget(state: &MetaState) -> BTreeSet<u32> {
    if !voters_know_version_15(state) {
        return BTreeSet::new();
    }
    let (removed, members): (Vec<_>, Vec<_>) = state.nodes.iter().partition(|node| node.left);
    let room = NODES_MAX.saturating_sub(members.len() + 1);
    // A member with an older build needs the record to refuse a removed node.
    let kept = match members.iter().all(|node| !node.token_key.is_empty()) {
        true => room.min(KEPT),
        false => room,
    };
    let oldest = &removed[..removed.len().saturating_sub(kept)];
    oldest.iter().map(|node| node.id).collect()
}
