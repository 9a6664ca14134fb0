//! Finds the names of the people and groups that entries of the audit log have by id.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_audit::Entry;
use folkmoot_audit::api::AuditAction;
use folkmoot_node_core::boot::Running;
use folkmoot_ports::ReadPort;
use folkmoot_wire::proto::row;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId};
use futures_util::future::join_all;
use serde_json::Value;
use tokio::time::timeout;

use crate::admin::roles::{NAME_WAIT, name_of};

/// Number of the items of a list that get a name. A request can list hundreds of users.
const LISTED_MAX: usize = 10;

/// Returns the known names by id. Direct chats, dissolved groups and erased people have none.
pub(super) async fn of(running: &Running, actions: &[AuditAction]) -> BTreeMap<String, String> {
    let ids = BTreeSet::from_iter(actions.iter().flat_map(|one| possible_ids(&one.entry)));
    let mut reads = Vec::new();
    for id in ids {
        reads.push(async move { Some((id.clone(), read_name(running, &id).await?)) });
    }
    join_all(reads).await.into_iter().flatten().collect()
}

/// Returns the texts of an entry that may be ids: its person, its target and its values.
fn possible_ids(entry: &Entry) -> Vec<String> {
    let mut texts: Vec<&str> = entry.target.split(' ').collect();
    texts.extend(entry.person.as_deref());
    for fields in [&entry.old, &entry.new]
        .into_iter()
        .filter_map(Value::as_object)
    {
        // The counts of an application's reads have groups as their keys.
        texts.extend(fields.keys().take(LISTED_MAX).map(String::as_str));
        for value in fields.values() {
            let items = value.as_array().into_iter().flatten().take(LISTED_MAX);
            texts.extend(items.chain([value]).filter_map(Value::as_str));
        }
    }
    texts.into_iter().map(str::to_owned).collect()
}

async fn read_name(running: &Running, id: &str) -> Option<String> {
    if let Ok(user) = id.parse::<UserId>() {
        return name_of(running, user).await;
    }
    let group: GroupId = id.parse().ok()?;
    // The case about a person has their self group as its target.
    if let Some(user) = group.self_user() {
        return name_of(running, user).await;
    }
    if !group.is_group() || group.is_record() {
        return None;
    }
    let cluster_port = &running.node.cluster.cluster_port;
    let read = timeout(NAME_WAIT, cluster_port.row(group, RowKey::Group));
    match read.await.ok()?.ok()??.value? {
        row::Value::Group(value) if !value.name.is_empty() => Some(value.name),
        _ => None,
    }
}
