//! The store as one shard sees it: every key of a group begins with the group's id, even if the
//! group has migrated and is stored under a prefix ([`keys::migrated`]).

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::RegionId;

use crate::keys::{migrated, slots};
use crate::{Batch, Direction, Op, Pair, Read, StoreError, Table};

/// Converts the keys of a shard to those of the store, and back. Keys of tables that do not
/// begin with a group stay the same.
pub struct Keyspace<R = Arc<dyn Read>> {
    store: R,
    region: RegionId,
}

impl<R> Keyspace<R> {
    /// The keyspace of the shards of `region`.
    #[must_use]
    pub fn new(store: R, region: RegionId) -> Self {
        Self { store, region }
    }

    /// Converts a key of the shard to the key in the store.
    fn key<'a>(&self, table: Table, key: &'a [u8]) -> Cow<'a, [u8]> {
        if slots::TABLES.contains(&table) {
            migrated::stored_key(self.region, key)
        } else {
            Cow::Borrowed(key)
        }
    }

    /// Whether the store has this key as it is, without the prefix of a migrated group.
    fn is_same(&self, table: Table, key: &[u8]) -> bool {
        matches!(self.key(table, key), Cow::Borrowed(_))
    }

    /// Like `key`, for an owned key, which is reused if it needs no prefix.
    fn owned(&self, table: Table, key: Bytes) -> Bytes {
        match self.key(table, &key) {
            Cow::Borrowed(_) => key,
            Cow::Owned(stored) => Bytes::from(stored),
        }
    }

    /// Converts the keys of a batch to those of the store.
    #[must_use]
    pub fn batch(&self, batch: Batch) -> Batch {
        let is_same = |op: &Op| match op {
            Op::Put { table, key, .. } | Op::Delete { table, key } => self.is_same(*table, key),
            Op::DeleteRange { table, from, to } => {
                self.is_same(*table, from) && self.is_same(*table, to)
            }
        };
        if batch.iter().all(is_same) {
            return batch;
        }
        let mut stored = Batch::new();
        for op in batch {
            match op {
                Op::Put { table, key, value } => stored.put(table, self.owned(table, key), value),
                Op::Delete { table, key } => stored.delete(table, self.owned(table, key)),
                Op::DeleteRange { table, from, to } => {
                    stored.delete_range(table, self.owned(table, from), self.owned(table, to));
                }
            }
        }
        stored
    }
}

impl<R: Deref<Target: Read> + Send + Sync> Read for Keyspace<R> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.store.get(table, &self.key(table, key))
    }

    fn get_many(&self, table: Table, keys: &[Bytes]) -> Vec<Result<Option<Bytes>, StoreError>> {
        // Usually no group has migrated, and the keys can stay as they are.
        if keys.iter().all(|key| self.is_same(table, key)) {
            return self.store.get_many(table, keys);
        }
        let stored = keys.iter().map(|key| self.owned(table, key.clone()));
        self.store.get_many(table, &stored.collect::<Vec<_>>())
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let (from, to) = (self.key(table, from), self.key(table, to));
        let mut pairs = self.store.scan(table, &from, &to, limit, direction)?;
        if slots::TABLES.contains(&table) {
            for (key, _) in &mut pairs {
                *key = migrated::group_key(key);
            }
        }
        Ok(pairs)
    }
}

#[cfg(test)]
mod tests;
