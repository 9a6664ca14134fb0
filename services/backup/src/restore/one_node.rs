//! Turns restored shards into a cluster with a single node, the *founder* (a cluster's first node).

use std::collections::BTreeMap;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_chat::applied;
use folkmoot_consensus::export::begin_alone;
use folkmoot_ports::restored::{FIRST_NEW_NODE, PAUSED, RESTORED_AT};
use folkmoot_replication::meta::{settle_again, shared_config};
use folkmoot_replication::placement::FOUNDER;
use folkmoot_replication::placement::residency::permits;
use folkmoot_storage::{Batch, Store, Table, keys, value};
use folkmoot_wire::proto::{MetaState, NodeRecord, Setting};
use folkmoot_wire::{NodeId, RegionId, ShardId};

use crate::named_files::each_in_range;

/// Returns the index after which all logs start again. It must exceed every lost index, because
/// clients remember versions from the lost part of the logs, and must never take a new change for
/// an old one. No log gets a million entries in a second, and the number still fits a JavaScript
/// number.
fn first_index(now_ms: u64) -> u64 {
    now_ms * 1_000
}

/// Rewrites the meta state and the replicas so that the founder is the only node, and returns the
/// new meta state. The generation of each shard rises by `generations`.
pub(super) fn hand_to_founder(
    store: &dyn Store,
    (mut meta, generations): (MetaState, u32),
    replaced: NodeId,
    now_ms: u64,
) -> anyhow::Result<MetaState> {
    let mut batch = Batch::new();
    let mut next_deliveries = BTreeMap::new();
    // A clock that is behind must not lower an index.
    meta.version = first_index(now_ms).max(meta.version + 1);
    for record in &mut meta.shards {
        let (id, mut index) = (ShardId(record.id), meta.version);
        if id != ShardId::META
            && let Some(mut state) = applied(store, id)?
        {
            index = index.max(state.index + 1);
            state.index = index;
            next_deliveries.insert(id, state.next_outbox);
            batch.put(
                Table::Shards,
                keys::shards::key(id),
                value::encode_value(&state),
            );
        }
        begin_alone(id, FOUNDER, index, &mut batch)?;
        record.voters = vec![FOUNDER.0];
        record.next.clear();
        record.tried.clear();
        record.unborn = false;
        record.change += 1;
        // Raft terms start over, so a higher generation must keep the epochs rising, also above
        // those of earlier restores from the same time.
        record.generation += generations;
    }
    leave_only_founder(&mut meta.nodes, replaced)?;
    undo_removal_of_founders_region(&mut meta);
    restart_settling(&mut meta, now_ms);
    // Drop the tokens, because one may have been used after the time that is restored.
    meta.tokens.clear();
    meta.challenges.clear();
    // The restored node has the CA of the newest kit, whichever the cluster had at that time.
    meta.ca_change = None;
    // Drop the bucket's keys: the restore may put the files elsewhere, and then sets the shared
    // keys for that place.
    shared_config::remove(&mut meta, |key| key.starts_with("s3_"));
    let first_new_node = meta.next_node.to_string();
    for (key, value) in [
        (PAUSED, now_ms.to_string()),
        (RESTORED_AT, now_ms.to_string()),
        (FIRST_NEW_NODE, first_new_node),
    ] {
        meta.settings.retain(|setting| setting.key != key);
        let key = key.to_owned();
        meta.settings.push(Setting { key, value });
    }
    let key = keys::shards::key(ShardId::META);
    batch.put(Table::Shards, key, value::encode_value(&meta));
    store.write(batch)?;
    forget_lost_deliveries(store, &next_deliveries)?;
    Ok(meta)
}

/// Restarts the settling of each region whose jurisdiction the founder is outside of. Settling
/// removes a region's data from nodes that may not store it. An unfinished settling continues even
/// inside the jurisdiction, because shards of other regions may still have reports to move.
fn restart_settling(meta: &mut MetaState, now_ms: u64) {
    let before = meta.regions.clone();
    settle_again(meta, now_ms);
    for (region, before) in meta.regions.iter_mut().zip(before) {
        if !before.unsettled.is_empty() {
            region.unsettled = vec![FOUNDER.0];
        }
    }
}

/// Marks all nodes except the founder as having left. The founder may have left long ago and have
/// no record, so it takes over the record of the node `replaced`, or that of the first node if
/// `replaced` was not a member at the time.
fn leave_only_founder(nodes: &mut Vec<NodeRecord>, replaced: NodeId) -> anyhow::Result<()> {
    let members = nodes.iter().filter(|node| !node.left);
    let model = members.min_by_key(|node| (node.id != replaced.0, node.id));
    let founder = NodeRecord {
        id: FOUNDER.0,
        public_key: Bytes::new(),
        no_votes: false,
        temporary: false,
        ..model.context("the backup has no node")?.clone()
    };
    nodes.retain(|node| node.id != FOUNDER.0);
    nodes.insert(0, founder);
    for node in nodes {
        node.left = node.id != FOUNDER.0;
        node.draining = false;
        // The founder announces its keys again.
        node.key_fingerprint.clear();
        node.token_key.clear();
        node.has_ca = false;
    }
    Ok(())
}

/// Cancels the removal of the founder's region, which now has the only node, by clearing its heir:
/// the region that takes over its shards. The heir stays only if the data has come under the heir's
/// jurisdiction, which it must never leave.
fn undo_removal_of_founders_region(meta: &mut MetaState) {
    let founder = meta.nodes.iter().find(|node| node.id == FOUNDER.0);
    let returning = meta.regions.iter().position(|region| {
        founder.is_some_and(|founder| founder.region == region.name)
            && permits(meta, &region.name, RegionId(region.id as u16))
    });
    if let Some(at) = returning {
        meta.regions[at].heir = 0;
    }
}

/// Lowers each receiver's last delivery number to what the sending shard has sent. A shard whose
/// backup ends early reuses the numbers of its lost deliveries, and the receivers would otherwise
/// ignore the new ones.
fn forget_lost_deliveries(
    store: &dyn Store,
    next_deliveries: &BTreeMap<ShardId, u64>,
) -> anyhow::Result<()> {
    let (mut batch, whole_table) = (Batch::new(), (Bytes::new(), keys::TABLE_END));
    each_in_range(store, Table::Inbox, whole_table, |key, number| {
        let (_, source) = keys::inbox::parse(keys::migrated::split(&key).1)?;
        let next = next_deliveries.get(&source);
        let sent = next.map_or(0, |next| next.saturating_sub(1));
        if u64::from_be_bytes(number[..].try_into()?) > sent {
            batch.put(Table::Inbox, key, sent.to_be_bytes().to_vec());
        }
        Ok(())
    })?;
    Ok(store.write(batch)?)
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::RegionRecord;

    use super::*;

    #[test]
    fn the_founders_region_returns_unless_its_data_would_leave_a_jurisdiction() {
        for (own, of_heir, heir) in [("", "", 0), ("europe", "europe", 0), ("", "europe", 2)] {
            let region = |id, name: &str, jurisdiction: &str, heir| RegionRecord {
                id,
                name: name.to_owned(),
                jurisdiction: jurisdiction.to_owned(),
                heir,
                ..RegionRecord::default()
            };
            let mut meta = MetaState {
                nodes: vec![NodeRecord {
                    id: FOUNDER.0,
                    region: "old".to_owned(),
                    ..NodeRecord::default()
                }],
                regions: vec![region(1, "old", own, 2), region(2, "new", of_heir, 0)],
                ..MetaState::default()
            };
            undo_removal_of_founders_region(&mut meta);
            assert_eq!(meta.regions[0].heir, heir, "{own:?}, {of_heir:?}");
        }
    }

    #[test]
    fn an_unfinished_settling_continues_on_a_founder_at_home() {
        for (unsettled, expected) in [(vec![], vec![]), (vec![3, 4], vec![FOUNDER.0])] {
            let mut meta = MetaState {
                nodes: vec![NodeRecord {
                    id: FOUNDER.0,
                    region: "eu".to_owned(),
                    ..NodeRecord::default()
                }],
                regions: vec![RegionRecord {
                    id: 1,
                    name: "eu".to_owned(),
                    jurisdiction: "europe".to_owned(),
                    unsettled,
                    ..RegionRecord::default()
                }],
                ..MetaState::default()
            };
            restart_settling(&mut meta, 1);
            assert_eq!(meta.regions[0].unsettled, expected);
        }
    }

    #[test]
    fn a_founder_whose_record_is_gone_takes_the_place_of_another_node() {
        for (replaced, expected) in [(4, "ap"), (2, "us"), (9, "us")] {
            let nodes = [(2, "eu"), (3, "us"), (4, "ap")].map(|(id, region)| NodeRecord {
                id,
                region: region.to_owned(),
                left: id == 2,
                has_ca: true,
                ..NodeRecord::default()
            });
            let mut nodes = nodes.to_vec();
            leave_only_founder(&mut nodes, NodeId(replaced)).unwrap();
            assert!(nodes.iter().all(|node| !node.has_ca));
            nodes.retain(|node| !node.left);
            let members: Vec<_> = nodes.iter().map(|node| (node.id, &*node.region)).collect();
            assert_eq!(members, [(1, expected)]);
        }
    }
}
