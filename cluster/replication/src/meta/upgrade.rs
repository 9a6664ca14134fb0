//! Restricts the commands of the meta shard while its apply version is older than that of the last
//! release. The leader raises the version once all voters run a newer build. Until then, an old
//! voter could drop data that it does not know, and diverge from the others.

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{MetaState, NodeRecord};
use folkmoot_wire::version;

use super::checks::{supports, voters_know_version_15};

/// Whether the meta shard's apply version is older than that of the last release.
#[must_use]
pub fn is_pending(state: &MetaState) -> bool {
    !supports(state, version::APPLY_LAST_RELEASE)
}

/// Whether a command must wait until the meta shard's apply version is raised. The commands that
/// need not wait let the voters find each other, and let an operator replace a lost voter: a node
/// that the cluster needs can be removed only after another has joined.
#[must_use]
pub fn must_wait(state: &MetaState, op: Option<&Op>) -> bool {
    if !is_pending(state) {
        return false;
    }
    match op {
        Some(
            Op::Init(_)
            | Op::RaiseApplyVersion(_)
            | Op::AddToken(_)
            | Op::DrainNode(_)
            | Op::MoveShard(_)
            | Op::SettleShard(_)
            | Op::RemoveNode(_),
        ) => false,
        // The old rules could make a node a voter although it has `no_votes`.
        Some(Op::Register(register)) => (register.node.as_ref()).is_some_and(|node| node.no_votes),
        Some(Op::UpdateNode(update)) => {
            (update.node.as_ref()).is_some_and(|node| changes_newer_fields(state, node))
        }
        _ => true,
    }
}

/// Whether a node's record differs from the stored one in a field that an old voter may lack.
fn changes_newer_fields(state: &MetaState, node: &NodeRecord) -> bool {
    let held = state.nodes.iter().find(|held| held.id == node.id);
    held.is_some_and(|held| {
        let changes_keys_or_site = held.key_fingerprint != node.key_fingerprint
            || held.token_key != node.token_key
            || held.site != node.site;
        (held.has_ca != node.has_ca && !supports(state, version::APPLY_16))
            || (changes_keys_or_site && !voters_know_version_15(state))
    })
}

#[cfg(test)]
mod tests;
