//! Finds out, once after the upgrade to apply version 18, whether anybody had stopped being an
//! owner before the upgrade. The meta state forgets a removed role, so only the audit log
//! distinguishes such a cluster from one that has always had the same owners.

use std::time::Duration;

use folkmoot_audit::api::AuditFilter;
use folkmoot_audit::{AuditLog, Entry, Outcome};
use folkmoot_cluster::Cluster;
use folkmoot_ports::PlacementPort;
use folkmoot_ports::restored::setting;
use folkmoot_replication::meta::{
    OWNER, OWNER_LEFT, OWNERS_SEARCHED, began_before_18, role_of_creator, supports, upgraded_ms,
};
use folkmoot_wire::proto::{Creator, MetaState, meta_command::Op};
use folkmoot_wire::{Fault, ShardId, UserId, limits, version};
use tokio::time::sleep;

/// Interval between attempts while the cluster is not upgraded, another node leads the meta shard,
/// or a region does not answer.
const RETRY: Duration = Duration::from_secs(10);
const PAGE_PAUSE: Duration = Duration::from_millis(20);

/// Records in the meta state whether an owner has left. If so, credentials whose creator is unknown
/// are paused. Returns once the cluster knows the result.
pub async fn note_departure(cluster: &Cluster, audit: &AuditLog) {
    while !is_settled(cluster.view.placement().state()) {
        let is_upgraded = began_before_18(cluster.view.placement().state());
        if is_upgraded
            && cluster.leads(ShardId::META)
            && let Err(fault) = search_and_note(cluster, audit).await
        {
            tracing::warn!(%fault, "cannot note whether an owner has left: trying again");
        }
        sleep(RETRY).await;
    }
}

/// Whether no search is left to do: the cluster has apply version 18, and either began with it or
/// has recorded the result.
fn is_settled(state: &MetaState) -> bool {
    let is_noted = |key: &str| !setting(state, key).is_empty();
    supports(state, version::APPLY_18)
        && (!began_before_18(state) || is_noted(OWNER_LEFT) || is_noted(OWNERS_SEARCHED))
}

async fn search_and_note(cluster: &Cluster, audit: &AuditLog) -> Result<(), Fault> {
    let key = match has_former_owner(cluster, audit).await {
        true => OWNER_LEFT,
        false => OWNERS_SEARCHED,
    };
    // The clock of the node that noted the upgrade may be ahead.
    let upgraded = upgraded_ms(cluster.view.placement().state()).unwrap_or(0);

    let note = Op::set_setting(key, cluster.wall_ms().max(upgraded).to_string());
    cluster.cluster_port.change_cluster(note).await.map(drop)
}

/// Searches the audit log for a former owner. Waits while a region is unreachable, because that
/// region's log may hold the only evidence.
async fn has_former_owner(cluster: &Cluster, audit: &AuditLog) -> bool {
    let mut filter = AuditFilter {
        limit: limits::PAGE_ENTRIES as usize,
        ..AuditFilter::default()
    };
    loop {
        let page = audit.search(&filter).await.ok();
        let placement = cluster.view.placement();
        for one in page.as_ref().map_or(&[][..], |page| &page.entries) {
            if shows_former_owner(&one.entry, placement.state()) {
                return true;
            }
        }
        match page.filter(|page| page.unreachable.is_empty()) {
            Some(page) if page.next.is_empty() => return false,
            Some(page) => {
                filter.from = page.next;
                sleep(PAGE_PAUSE).await;
            }
            None => sleep(RETRY).await,
        }
    }
}

/// Whether this entry shows that somebody was an owner who no longer is one.
fn shows_former_owner(entry: &Entry, state: &MetaState) -> bool {
    let is_about_owner = entry.old["role"] == OWNER || entry.new["role"] == OWNER;
    let owner = match entry.action.as_str() {
        "owner.claim" => Some(&entry.target),
        "role.set" | "role.claim" if is_about_owner => Some(&entry.target),
        // Only owners create API keys. This matters because some releases did not log roles granted
        // by an identity provider.
        "key.create" => entry.person.as_ref(),
        _ => None,
    };
    let owner = owner.filter(|_| entry.result == Outcome::Ok);
    let Some(user) = owner.and_then(|id| id.parse::<UserId>().ok()) else {
        return false;
    };
    let person = Creator {
        user: user.to_bytes(),
        ..Creator::default()
    };
    role_of_creator(state, &person, entry.time_ms) != OWNER
}

#[cfg(test)]
mod tests;
