//! Moves groups to the region where most of their recent senders are, if the operator
//! enabled `follow_people`.

mod senders;

use std::sync::Arc;

use folkmoot_consensus::Sequencer;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Keyspace, Read, StoreError, Table, keys, log, value};
use folkmoot_wire::proto::{GroupValue, Head, Kind, Row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, MessageId, RegionId, UserId, limits};
use tokio::task::yield_now;
use tokio::time::sleep;

use crate::leader::rehome_request::RehomeRequests;
use crate::shared::Shared;
use senders::Senders;

/// Number of heads that are read at once.
const HEADS: usize = 512;

/// Periodically moves groups to the region of most of their recent senders.
pub struct AutoRehome {
    pub(crate) shared: Arc<Shared>,
    pub(crate) requests: Arc<RehomeRequests>,
}

impl AutoRehome {
    /// Runs until the node stops.
    pub async fn run(self) {
        loop {
            sleep(limits::FOLLOW_PEOPLE_EVERY).await;
            self.scan_led_shards().await;
        }
    }

    /// Starts a move for each group that has a better home, in the shards that this node leads.
    async fn scan_led_shards(&self) {
        let placement = self.shared.view.placement();
        for shard in placement.shards() {
            let led = self.shared.local_replicas.get(shard.id);
            if led.is_some_and(|voter| voter.raft.status().is_leader)
                && let Err(error) = self.scan_shard(&placement, shard).await
            {
                tracing::error!(shard = shard.id.0, %error, "cannot read the groups of this shard: they stay in this region");
            }
        }
    }

    async fn scan_shard(&self, placement: &Placement, shard: &Shard) -> Result<(), StoreError> {
        let (mut from, to) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        loop {
            let page = {
                let keyspace = Keyspace::new(&*self.shared.store, shard.region);
                log::heads_in(&keyspace, &from, &to, HEADS)?
            };
            let Some((last, _)) = page.last() else {
                return Ok(());
            };
            from = keys::successor(&shard.place(*last).key());
            for (group, head) in page {
                let better = self.better_home(placement, shard, &group, &head)?;
                let better = better.filter(|to| !placement.crosses_border(shard.region, *to));
                let region = better.and_then(|region| placement.region_name(region));
                if let Some(region) = region {
                    self.move_group(&group, region).await;
                }
                yield_now().await;
            }
        }
    }

    async fn move_group(&self, group: &GroupId, region: &str) {
        match self.requests.start(*group, region).await {
            Ok(_) => {
                tracing::info!(%group, region, "moving the group to the region of most of its senders")
            }
            Err(fault) => {
                tracing::info!(%group, region, %fault, "cannot move the group to the region of most of its senders now");
            }
        }
    }

    /// The region of most of the group's recent senders, unless it is already the home.
    fn better_home(
        &self,
        placement: &Placement,
        shard: &Shard,
        group: &GroupId,
        head: &Head,
    ) -> Result<Option<RegionId>, StoreError> {
        let lately = self
            .shared
            .stamps
            .wall_ms()
            .saturating_sub(limits::FOLLOW_PEOPLE_LOOK.as_millis() as u64);
        let is_old = |hlc: u64| Hlc::from_u64(hlc).millis() < lately;
        if group.self_user().is_some() || is_old(head.hlc) {
            return Ok(None);
        }
        let keyspace = Keyspace::new(&*self.shared.store, shard.region);
        let (limit, bytes) = (limits::FOLLOW_PEOPLE_ENTRIES, limits::PAGE_BYTES);
        let page = log::read_entries_back(&keyspace, group, 0, 0, limit, bytes)?;
        let mut senders = Senders::default();
        for (_, entry) in page.iter().rev() {
            let Ok(header) = entry.decode_header() else {
                continue;
            };
            if is_old(header.hlc) {
                break;
            }
            // Other entries, such as the joins that a server adds, do not say where a user is.
            if !matches!(header.kind(), Kind::Message | Kind::Action) {
                continue;
            }
            let from = MessageId::from_slice(&header.id).ok();
            let from = from.and_then(|id| placement.region_of_node(id.node));
            let region = from.and_then(|name| placement.region_id(name));
            let user = UserId::from_slice(&header.sender).ok();
            if let Some((user, region)) = user.zip(region) {
                senders.add(user, region);
            }
        }
        let stored = keyspace.get(Table::Rows, &keys::rows::key(group, &RowKey::Group))?;
        let found: Option<Row> = stored.map(value::decode_value).transpose()?;
        let value = found.and_then(Row::content::<GroupValue>);
        Ok(value.and_then(|value| senders.better_home(shard.region, value.member_count as usize)))
    }
}
