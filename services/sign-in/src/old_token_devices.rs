//! Marks, once after the upgrade to apply version 18, the push devices that a client token from the admin
//! API may have registered. Only the audit log knows for whom owners and keys have asked for such tokens.
//! A marked device gets no notifications once an owner has left, until it registers again.
//! Also notes these users, so that in that case their old webhooks wait for adoption, and their old
//! invitation links end.

use std::collections::BTreeSet;
use std::time::Duration;

use folkmoot_audit::api::AuditFilter;
use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::Cluster;
use folkmoot_ports::restored::setting;
use folkmoot_ports::{ClusterPort, PlacementPort};
use folkmoot_replication::meta::creators::OLD_TOKEN_USERS;
use folkmoot_replication::meta::{began_before_18, supports};
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{ChangePush, MetaState, PushDevice, PushTarget, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, ShardId, UserId, limits, version};
use tokio::time::sleep;

/// The key of the setting that holds the time at which all devices of old client tokens were
/// marked, in milliseconds since 1970.
const MARKED: &str = "old_token_devices_marked";
/// Interval between attempts while the cluster is not upgraded, another node leads the meta shard,
/// or a region does not answer.
const RETRY: Duration = Duration::from_secs(10);
/// Maximum number of users that the meta state lists. With more, the old webhooks of all users are
/// treated as suspect.
const LISTED_MAX: usize = 500;
const PAGE_PAUSE: Duration = Duration::from_millis(20);

/// Marks the devices of old client tokens, and returns once all are marked.
pub async fn mark(cluster: &Cluster, audit: &AuditLog) {
    while !is_done(cluster.view.placement().state()) {
        let is_upgraded = began_before_18(cluster.view.placement().state());
        if is_upgraded
            && cluster.leads(ShardId::META)
            && let Err(fault) = Box::pin(search_and_mark(cluster, audit)).await
        {
            tracing::debug!(%fault, "cannot mark the devices of old client tokens yet");
        }
        sleep(RETRY).await;
    }
}

fn is_done(state: &MetaState) -> bool {
    supports(state, version::APPLY_18)
        && (!began_before_18(state) || !setting(state, MARKED).is_empty())
}

/// Finds the users with old client tokens in the audit log, and marks their devices. An unreachable
/// region delays completion, but not the marking in other regions.
async fn search_and_mark(cluster: &Cluster, audit: &AuditLog) -> Result<(), Fault> {
    let mut filter = AuditFilter {
        action: "person.token".to_owned(),
        limit: limits::PAGE_ENTRIES as usize,
        ..AuditFilter::default()
    };
    let (mut users, mut is_complete) = (BTreeSet::new(), true);
    loop {
        let page = audit.search(&filter).await.ok();
        let page = page.ok_or(Code::Unavailable)?;
        is_complete &= page.unreachable.is_empty();
        users.extend(page.entries.iter().filter_map(|one| user_of(&one.entry)));
        if page.next.is_empty() || !is_complete {
            break;
        }
        filter.from = page.next;
        sleep(PAGE_PAUSE).await;
    }
    let ids: Vec<String> = users.iter().map(UserId::to_string).collect();
    let listed = match ids.len() {
        0..=LISTED_MAX => ids.join(" "),
        _ => "*".to_owned(),
    };
    if is_complete && setting(cluster.view.placement().state(), OLD_TOKEN_USERS) != listed {
        note(cluster, OLD_TOKEN_USERS, listed).await?;
    }
    for user in users {
        is_complete &= mark_devices(&*cluster.cluster_port, user).await.is_ok();
    }
    if !is_complete {
        return Err(Code::Unavailable.into());
    }
    note(cluster, MARKED, cluster.wall_ms().to_string()).await
}

/// Stores a setting in the meta state.
async fn note(cluster: &Cluster, key: &str, value: String) -> Result<(), Fault> {
    let change = Op::set_setting(key, value);
    cluster.cluster_port.change_cluster(change).await.map(drop)
}

/// Returns the user for whom an owner or an API key requested a token in this audit entry.
fn user_of(entry: &Entry) -> Option<UserId> {
    let user = entry.target.parse().ok();
    user.filter(|_| entry.way != Way::Machine)
}

async fn mark_devices(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    if !has_unmarked_device(cluster_port, user).await? {
        return Ok(());
    }
    // A shard before apply version 18 finds no device with this target, and changes nothing.
    let change = command::Op::ChangePush(ChangePush {
        target: Some(PushTarget::default()),
        ended: true,
        creator: Some(Box::default()),
        ..ChangePush::default()
    });
    cluster_port.propose(user.self_group(), change).await?;
    match has_unmarked_device(cluster_port, user).await? {
        true => Err(Code::Unavailable.into()),
        false => Ok(()),
    }
}

async fn has_unmarked_device(cluster_port: &dyn ClusterPort, user: UserId) -> Result<bool, Fault> {
    let read = cluster_port.row_at_home(user.self_group(), RowKey::Push);
    let held = match read.await {
        Err(fault) if fault.code == Code::NotFound => None,
        held => held?,
    };
    let Some(row::Value::Push(value)) = held.and_then(|held| held.value) else {
        return Ok(false);
    };
    let is_unmarked = |device: &PushDevice| device.session == 0 && device.creator.is_none();
    Ok(value.devices.iter().any(is_unmarked))
}

#[cfg(test)]
mod tests;
