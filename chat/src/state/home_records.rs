//! Reads the records that a shard keeps about the homes of groups.
//!
//! The home of a group is the shard that orders and applies the group's commands.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::{GroupMoved, HomePhase, Moved, StoredHome};
use folkmoot_wire::{GroupId, ShardId, limits};

/// Returns the redirect for requests about a group with this home record, or `None` if the group is
/// at home in this shard.
#[must_use]
pub fn away(home: &StoredHome) -> Option<Moved> {
    match home.phase() {
        HomePhase::Here | HomePhase::Leaving | HomePhase::Fenced => None,
        _ => Some(Moved {
            shard: home.redirect,
            epoch: home.redirect_epoch,
        }),
    }
}

/// Returns the notification that tells followers of the group's new home, or `None` if the record
/// names none.
pub(super) fn moved(home: &StoredHome) -> Option<GroupMoved> {
    let to = away(home).filter(|to| to.shard != 0)?;
    Some(GroupMoved {
        shard: to.shard,
        epoch: to.epoch,
        version: home.version,
    })
}

/// A shard's record of where one group has its home.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct HomeRecord {
    /// The group.
    pub group: GroupId,
    /// The state of the group in this shard.
    pub home: StoredHome,
}

/// The records of a shard after the group `after`, in order, at most `limit`.
///
/// # Errors
/// When the store fails or a record does not decode.
pub fn home_records(
    read: &dyn Read,
    shard: ShardId,
    after: Option<&GroupId>,
    limit: usize,
) -> Result<Vec<HomeRecord>, StoreError> {
    let (mut from, to) = keys::homes::shard_range(shard);
    if let Some(after) = after {
        from = keys::successor(&keys::homes::key(shard, after));
    }
    let limit = limit.min(limits::PAGE_ROWS as usize);
    let pairs = read.scan(Table::Shards, &from, &to, limit, Direction::Forward)?;
    let record = |(key, bytes): (Bytes, Bytes)| {
        let (_, group) = keys::homes::parse(&key)?;
        let home = value::decode_value(bytes)?;
        Ok(HomeRecord { group, home })
    };
    pairs.into_iter().map(record).collect()
}

fn all_records(read: &dyn Read, shard: ShardId) -> Result<Vec<HomeRecord>, StoreError> {
    let mut all: Vec<HomeRecord> = Vec::new();
    loop {
        let after = all.last().map(|last| last.group);
        let page = home_records(read, shard, after.as_ref(), limits::PAGE_ROWS as usize)?;
        if page.is_empty() {
            return Ok(all);
        }
        all.extend(page);
    }
}

/// The groups that moved from this shard to another one, with their new homes.
///
/// # Errors
/// As [`home_records`].
pub fn moved_groups(
    read: &dyn Read,
    shard: ShardId,
) -> Result<BTreeMap<GroupId, GroupMoved>, StoreError> {
    let all = all_records(read, shard)?.into_iter();
    let with_new_home = |record: HomeRecord| Some((record.group, moved(&record.home)?));
    Ok(all.filter_map(with_new_home).collect())
}

/// The groups with a record in this shard that have their home elsewhere.
///
/// # Errors
/// As [`home_records`].
pub fn away_groups(read: &dyn Read, shard: ShardId) -> Result<BTreeSet<GroupId>, StoreError> {
    let all = all_records(read, shard)?.into_iter();
    let is_away = |record: &HomeRecord| away(&record.home).is_some();
    Ok(all.filter(is_away).map(|record| record.group).collect())
}

/// The record of one group, if the shard has one.
///
/// # Errors
/// As [`home_records`].
pub fn home_record(
    read: &dyn Read,
    shard: ShardId,
    group: &GroupId,
) -> Result<Option<StoredHome>, StoreError> {
    let stored = read.get(Table::Shards, &keys::homes::key(shard, group))?;
    stored.map(value::decode_value).transpose()
}
