//! Writes into the audit log which credentials a change of the meta state has paused or ended.
//!
//! No request names them, and some causes have no request, such as a provider that takes a role
//! away. The leader of the meta shard therefore compares each state with the one before.
//!
//! Nothing stores which changes are recorded. If the leader changes just after one, its entries can
//! be missing or appear twice. The pause itself does not depend on them.

use std::collections::BTreeSet;

use folkmoot_audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_replication::meta::creators::{Credential, Pause};
use folkmoot_replication::meta::role_record;
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{ShardId, UserId};
use serde_json::json;

use crate::findings::all_credentials;

/// Records the credentials that stop working while this node leads the meta shard. Never returns.
pub(super) async fn record(running: &Running) {
    let cluster = &running.node.cluster;
    let mut before = cluster.view.placement();
    loop {
        let next_version = before.state().version + 1;
        cluster.view.wait_for_version(next_version).await;
        let after = cluster.view.placement();
        if cluster.leads(ShardId::META) {
            let mut entries = paused(before.state(), after.state(), cluster.wall_ms());
            entries.extend(ended_laptop_keys(before.state(), after.state()));
            for entry in entries {
                // If this fails, the entry still appears in the node's own log.
                let _ = running.audit.record(entry).await;
            }
        }
        before = after;
    }
}

/// Returns an entry for each credential that works in `before`, and is paused in `after`.
fn paused(before: &MetaState, after: &MetaState, now_ms: u64) -> Vec<Entry> {
    let working: BTreeSet<(&str, String)> = all_credentials(before, now_ms)
        .filter(|one| one.pause(before, now_ms).is_none())
        .map(Credential::kind_and_name)
        .collect();
    let mut entries = Vec::new();
    for one in all_credentials(after, now_ms) {
        if let Some(pause) = one.pause(after, now_ms)
            && working.contains(&one.kind_and_name())
        {
            let (kind, name) = one.kind_and_name();
            let cause = match pause {
                Pause::CreatorLeft => "creator_left",
                Pause::CreatingKeyEnded => "creating_key_ended",
                Pause::CreatorUnknown => "creator_unknown",
                Pause::Removed => "removed",
            };
            let creator = one.creator().map(|by| person_id(&by.user));
            entries.push(Entry {
                new: json!({ "kind": kind, "name": name, "cause": cause }),
                target: creator.unwrap_or_default(),
                ..Entry::new(Way::Machine, "credential.pause")
            });
        }
    }
    entries
}

/// Returns an audit log entry for each API key from `folkmoot login` that was removed because its
/// person's role or sessions ended.
fn ended_laptop_keys(before: &MetaState, after: &MetaState) -> Vec<Entry> {
    let mut entries = Vec::new();
    for key in &before.api_keys {
        let is_gone = after.api_keys.iter().all(|held| held.hash != key.hash);
        if is_gone && role_record(before, &key.user) != role_record(after, &key.user) {
            entries.push(Entry {
                new: json!({ "name": key.name }),
                target: person_id(&key.user),
                ..Entry::new(Way::Machine, "laptop.end")
            });
        }
    }
    entries
}

/// Returns the id of a person as text, or an empty text if `user` names nobody.
fn person_id(user: &[u8]) -> String {
    let user = UserId::from_slice(user);
    user.map(|user| user.to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests;
