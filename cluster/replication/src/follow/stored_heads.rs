//! Reads the heads of one shard from the store.
//!
//! There is no index of the groups that have changed since a version. Every message would have to
//! update it, and only a node that follows all groups would use it, when it connects. A *head*
//! summarizes the state of a group: its last entry, its version and the digest of its rows.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_chat::{away, home_record, moved_groups};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Direction, Keyspace, Place, Read, StoreError, Table, keys, log, value};
use folkmoot_wire::proto::{GroupMoved, Head};
use folkmoot_wire::{GroupId, RegionId, ShardId};

/// The heads that this node stores for a shard. Only a voter, or a node that copies all groups,
/// has every head.
pub struct StoredHeads {
    keyspace: Keyspace,
    shard: ShardId,
    region: RegionId,
}

/// One step of a walk over the heads of a shard.
#[derive(Debug, Default)]
pub struct HeadsPage {
    /// The heads that changed. May be empty although the walk continues.
    pub heads: Vec<(GroupId, Head)>,
    /// The walk continues after this group. `None`: it has ended.
    pub next: Option<GroupId>,
}

impl StoredHeads {
    /// The heads of `shard`, which belongs to `region`.
    #[must_use]
    pub fn new(store: Arc<dyn Read>, shard: ShardId, region: RegionId) -> Self {
        Self {
            keyspace: Keyspace::new(store, region),
            shard,
            region,
        }
    }

    pub(super) fn shard(&self) -> ShardId {
        self.shard
    }

    /// The head of a group. `None` if there is none, or the group's home is another shard.
    pub(super) fn head(&self, group: &GroupId) -> Result<Option<Head>, StoreError> {
        match log::read_head(&self.keyspace, group)? {
            Some(head) if !self.is_away(group)? => Ok(Some(head.for_others())),
            _ => Ok(None),
        }
    }

    /// The groups that have moved to another shard, each with its new home.
    pub(super) fn moved(&self) -> Result<BTreeMap<GroupId, GroupMoved>, StoreError> {
        moved_groups(&self.keyspace, self.shard)
    }

    /// Reads the next `limit` heads after the group `after`, and returns those with a version above
    /// `since`. Leaves out groups with another home. Also skips damaged heads, so that they do not
    /// hide the groups after them; every read of such a group reports the damage.
    ///
    /// # Errors
    /// When the store fails.
    pub fn changed_since(
        &self,
        slots: Slots,
        since: u64,
        after: Option<GroupId>,
        limit: usize,
    ) -> Result<HeadsPage, StoreError> {
        let region = self.region;
        let (first, end) = keys::slots::range(region, slots.0, slots.1);
        let behind = |group| keys::successor(&Place { region, group }.key());
        let from = after.map_or(first, behind);
        let pairs = self
            .keyspace
            .scan(Table::Heads, &from, &end, limit, Direction::Forward)?;
        let is_last = pairs.len() < limit;
        let mut page = HeadsPage::default();
        for (key, stored) in pairs {
            let group = keys::heads::parse(&key)?;
            page.next = (!is_last).then_some(group);
            if let Ok(head) = value::decode_value::<Head>(stored)
                && head.version > since
                && !self.is_away(&group)?
            {
                page.heads.push((group, head.for_others()));
            }
        }
        Ok(page)
    }

    fn is_away(&self, group: &GroupId) -> Result<bool, StoreError> {
        let record = home_record(&self.keyspace, self.shard, group)?;
        Ok(record.is_some_and(|home| away(&home).is_some()))
    }
}
