//! Limits the keys of unknown makers if an owner has left before the upgrade to apply version 17.
//! Apply notes later departures itself. Only the audit log has the earlier ones.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ops::api::audit::AuditFilter;
use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{
    OWNER, OWNER_LEFT, has_unknown_maker, outlasts_maker, role_of_maker, supports, upgraded_ms,
};
use folkmoot_wire::proto::{Maker, MetaState, ReplaceSetting, Setting, meta_command::Op};
use folkmoot_wire::{ShardId, UserId, limits, version};
use tokio::time::sleep;

use crate::audit::{AuditLog, Entry, Outcome};
use crate::node::Node;

const RETRY: Duration = Duration::from_secs(10);
const PAGE_PAUSE: Duration = Duration::from_millis(20);
/// Most pages of the audit log that a node reads after a start.
const PAGES_MAX: usize = 10_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    IsOwner,
    Demoted,
    /// Disabled or erased. The entry does not say whether the person was an owner.
    Removed,
    Enabled,
}

/// The leader of the meta shard reads the log once after its start, if a key may need the limit.
pub(super) async fn limit_keys(node: Arc<Node>, audit: Arc<AuditLog>) {
    let cluster = &node.cluster;
    let mut events: Option<Vec<(u64, Event, UserId)>> = None;
    loop {
        let placement = cluster.view.placement();
        let state = placement.state();
        if supports(state, version::APPLY_RECOVERY) {
            if upgraded_ms(state).is_none_or(|upgraded| !limits_a_key(state, upgraded)) {
                return;
            }
            if let Some(events) = events.as_deref() {
                let Some(left) = owner_left(state, events) else {
                    return;
                };
                let (key, value) = (OWNER_LEFT.to_owned(), left.to_string());
                // With the version, this cannot lower a time that apply has noted meanwhile.
                let replace = Op::ReplaceSetting(ReplaceSetting {
                    setting: Some(Setting { key, value }),
                    read_version: state.version,
                });
                match cluster.cluster_port.change_cluster(replace).await {
                    Ok(_) => return,
                    Err(fault) => tracing::warn!(%fault, "cannot limit a former owner's keys now"),
                }
            } else if cluster.leads(ShardId::META) {
                events = Some(read_events(&audit).await);
                continue;
            }
        }
        sleep(RETRY).await;
    }
}

/// The events of all regions, the oldest first. Waits while a region is silent.
async fn read_events(audit: &AuditLog) -> Vec<(u64, Event, UserId)> {
    let mut filter = AuditFilter {
        limit: limits::PAGE_ENTRIES as usize,
        ..AuditFilter::default()
    };
    let mut events = Vec::new();
    for _ in 0..PAGES_MAX {
        let page = loop {
            match audit.search(&filter).await {
                Ok(page) if page.unreachable.is_empty() => break page,
                _ => sleep(RETRY).await,
            }
        };
        events.extend(page.entries.iter().filter_map(|one| event_of(&one.entry)));
        filter.from = page.next;
        if filter.from.is_empty() {
            break;
        }
        sleep(PAGE_PAUSE).await;
    }
    if !filter.from.is_empty() {
        tracing::warn!("the audit log is too long to find all former owners: replace old keys");
    }
    events.sort_unstable();
    events
}

fn event_of(entry: &Entry) -> Option<(u64, Event, UserId)> {
    let (old, new, target) = (&entry.old, &entry.new, &entry.target);
    let (event, user) = match entry.action.as_str() {
        _ if entry.result != Outcome::Ok => return None,
        "owner.claim" => (Event::IsOwner, target),
        // Release 87febcc wrote nothing about a role from a provider.
        "key.create" if new["role"].is_string() => (Event::IsOwner, entry.person.as_ref()?),
        "role.set" | "role.claim" if new["role"] == OWNER => (Event::IsOwner, target),
        "role.set" | "role.claim" if old["role"] == OWNER => (Event::Demoted, target),
        "person.disable" if new["disabled"] == false => (Event::Enabled, target),
        "person.disable" | "person.erase" | "account.delete" => (Event::Removed, target),
        _ => return None,
    };
    Some((entry.time_ms, event, user.parse().ok()?))
}

/// When the last former owner left, if that limits a further key. The state says who has left, because
/// some ways leave no entry about the person. Such a departure counts as late as the upgrade.
fn owner_left(state: &MetaState, events: &[(u64, Event, UserId)]) -> Option<u64> {
    let upgraded = upgraded_ms(state)?;
    let mut owners: BTreeMap<UserId, u64> = BTreeMap::new();
    for &(time_ms, event, user) in events {
        let left = match (event, owners.get(&user).copied()) {
            (Event::IsOwner, _) | (Event::Enabled, Some(_)) => upgraded,
            (Event::Demoted, _) => time_ms.min(upgraded),
            (Event::Removed, Some(left)) => time_ms.min(left),
            (_, None) => continue,
        };
        owners.insert(user, left);
    }
    for record in state.roles.iter().filter(|record| record.role == OWNER) {
        let Ok(user) = UserId::from_slice(&record.user) else {
            continue;
        };
        let maker = Maker {
            user: record.user.clone(),
            ..Maker::default()
        };
        if role_of_maker(state, &maker, upgraded) == OWNER {
            owners.remove(&user);
        } else {
            owners.entry(user).or_insert(upgraded);
        }
    }
    let left = owners.into_values().max()?;
    limits_a_key(state, left).then_some(left)
}

/// Whether a departure at this time limits a key that is not limited yet.
fn limits_a_key(state: &MetaState, left_ms: u64) -> bool {
    state.api_keys.iter().any(|key| {
        key.created_ms <= left_ms && has_unknown_maker(state, key) && !outlasts_maker(state, key)
    })
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{ApiKey, RoleRecord};
    use folkmoot_wire::{RegionId, Slot};
    use serde_json::{Value, json};

    use super::*;
    use crate::audit::Way;

    #[test]
    fn only_an_owner_who_left_after_a_key_was_made_limits_it() {
        let ann = UserId::new(RegionId(1), Slot(2), [3; 11]);
        let entry = |time_ms, action: &str, old: Value, new: Value| Entry {
            time_ms,
            old,
            new,
            ..Entry::new(Way::Machine, action).target(ann.to_string())
        };
        let role = |time_ms, action: &str, old: &str, new: &str| {
            entry(
                time_ms,
                action,
                json!({ "role": old }),
                json!({ "role": new }),
            )
        };
        let setting = |key: &str, value: &str| Setting {
            key: key.into(),
            value: value.into(),
        };
        let mut state = MetaState {
            settings: vec![setting("upgraded_to_17", "100")],
            api_keys: vec![ApiKey {
                role: OWNER.into(),
                created_ms: 10,
                ..ApiKey::default()
            }],
            ..MetaState::default()
        };
        let left = |state: &MetaState, entries: &[&Entry]| {
            let events: Vec<_> = entries.iter().copied().filter_map(event_of).collect();
            owner_left(state, &events)
        };
        let claim = entry(1, "owner.claim", Value::Null, Value::Null);
        let disable = entry(
            20,
            "person.disable",
            Value::Null,
            json!({ "disabled": true }),
        );
        let erase = entry(
            30,
            "person.erase",
            Value::Null,
            json!({ "all_groups": false }),
        );
        let demote = role(40, "role.set", "owner", "none");
        let provider = role(50, "role.claim", "owner", "");
        let early = role(5, "role.set", "owner", "auditor");
        let moderator = role(5, "role.set", "none", "moderator");
        let refused = Entry {
            result: Outcome::Refused,
            ..demote.clone()
        };
        let key = Entry {
            new: json!({ "name": "deploy", "role": "owner" }),
            ..Entry::by_person(ann, "key.create").target("deploy")
        };
        assert_eq!(
            left(&state, &[&moderator, &disable, &erase, &refused]),
            None
        );
        assert_eq!(left(&state, &[&claim, &early, &erase]), None);
        assert_eq!(left(&state, &[&claim, &disable]), Some(20));
        assert_eq!(left(&state, &[&claim, &erase]), Some(30));
        assert_eq!(left(&state, &[&demote]), Some(40));
        assert_eq!(left(&state, &[&provider]), Some(50));
        assert_eq!(left(&state, &[&key]), Some(100));

        state.roles.push(RoleRecord {
            user: ann.to_bytes(),
            role: OWNER.into(),
            ..RoleRecord::default()
        });
        assert_eq!(left(&state, &[&claim, &demote]), None);
        state.roles[0].disabled = true;
        assert_eq!(left(&state, &[]), Some(100));
        state.settings.push(setting(OWNER_LEFT, "200"));
        assert_eq!(left(&state, &[]), None);
    }
}
