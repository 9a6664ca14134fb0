//! What the services must know about a cluster that was restored from a backup.

pub use folkmoot_replication::meta::PAUSED;
use folkmoot_replication::meta::{LIVE_SINCE, UPGRADED_TO_18};
use folkmoot_replication::placement::FOUNDER;
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{Code, Fault, NodeId};

/// The key of the setting with the first node number that was free at the last restore.
pub const FIRST_NEW_NODE: &str = "restored_nodes";

/// The key of the setting with the time of the last restore, in milliseconds since 1970.
pub const RESTORED_AT: &str = "restored_at_ms";

/// The key of a setting that is set if the last restore found its storage location for uploaded
/// files already in use.
pub const SHARES_FILES: &str = "restored_shares_files";

/// The value of a setting; empty if it has none.
#[must_use]
pub fn setting<'a>(state: &'a MetaState, key: &str) -> &'a str {
    let found = state.settings.iter().find(|setting| setting.key == key);
    found.map_or("", |setting| &setting.value)
}

/// Whether the cluster was restored and has not gone live yet. It must not act on other systems
/// then, because the restore may be a trial, or may still be wrong.
#[must_use]
pub fn is_paused(state: &MetaState) -> bool {
    !setting(state, PAUSED).is_empty()
}

/// When the cluster went live after its last restore, in milliseconds since 1970; 0: never. The
/// time serves as the cluster's fencing token.
#[must_use]
pub fn live_since_ms(state: &MetaState) -> u64 {
    setting(state, LIVE_SINCE).parse().unwrap_or(0)
}

/// Checks that the cluster may call other systems.
///
/// # Errors
/// `unavailable` while it [`is_paused`].
pub fn check_live(state: &MetaState) -> Result<(), Fault> {
    if is_paused(state) {
        let detail = "the server was restored from a backup, and calls no other system until an operator runs `folkmoot restore --go-live`";
        return Err(Fault::new(Code::Unavailable, detail));
    }
    Ok(())
}

/// Whether the uploaded files may also be those of the cluster whose backup was restored.
#[must_use]
pub fn shares_files(state: &MetaState) -> bool {
    !setting(state, SHARES_FILES).is_empty()
}

/// Whether the cluster may have been restored after `time_ms`. Seqs that were noted before then may
/// belong to other entries now, because a restore can shorten a log.
#[must_use]
pub fn is_restored_after(state: &MetaState, time_ms: u64) -> bool {
    let time_in = |key| setting(state, key).parse::<u64>().ok();
    match time_in(RESTORED_AT) {
        Some(restored_ms) => time_ms < restored_ms,
        // Earlier releases did not note the time, and cannot restore a cluster with apply version 18.
        None => {
            first_new_node(state) > 0
                && time_in(UPGRADED_TO_18).is_none_or(|upgraded_ms| time_ms < upgraded_ms)
        }
    }
}

fn first_new_node(state: &MetaState) -> u32 {
    setting(state, FIRST_NEW_NODE).parse().unwrap_or(0)
}

/// The node that now stores the files which were uploaded to `node`. A restore gives all files to
/// the founder, the first node of the restored cluster.
#[must_use]
pub fn owner_of_files(state: &MetaState, node: NodeId) -> NodeId {
    match node.0 < first_new_node(state) {
        true => FOUNDER,
        false => node,
    }
}

/// The former nodes whose files a restore has given to `me`. Empty unless `me` is the founder, the
/// first node of the restored cluster.
pub fn inherited_files(state: &MetaState, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
    let end = match me == FOUNDER {
        true => first_new_node(state),
        false => 0,
    };
    (FOUNDER.0 + 1..end).map(NodeId)
}

#[cfg(test)]
mod tests;
