//! Where this node stores a group. A group that moved may have copies in shards of several
//! regions.

use bytes::Bytes;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, RegionId};

use crate::keys::{heads, migrated, rows};
use crate::{Keyspace, Read, StoreError};

/// Identifies one stored replica of a group: the group, and the region of the shard that has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    /// The region of the shard.
    pub region: RegionId,
    /// The group.
    pub group: GroupId,
}

impl Place {
    /// The group in the region where it was created.
    #[must_use]
    pub fn of_origin(group: GroupId) -> Self {
        Self {
            region: group.region(),
            group,
        }
    }

    /// The key of the group in table Heads, which is also the prefix of all its keys in the
    /// tables of [`crate::keys::slots`].
    #[must_use]
    pub fn key(&self) -> Bytes {
        migrated::stored_key(self.region, self.group.as_bytes())
            .into_owned()
            .into()
    }

    /// Splits a stored key of a table of [`crate::keys::slots`] into the place and the rest of the
    /// key.
    ///
    /// # Errors
    /// If it is no such key.
    pub fn split(key: &[u8]) -> Result<(Self, &[u8]), StoreError> {
        let (front, key) = migrated::split(key);
        let (group, rest) = key.split_at_checked(GroupId::LEN).unwrap_or((key, &[]));
        let group = heads::parse(group)?;
        let region = front.unwrap_or(group.region());
        Ok((Self { region, group }, rest))
    }

    /// Reads a key of table Rows as it is stored, with the prefix of a migrated group.
    ///
    /// # Errors
    /// When it is not a key of this table.
    pub fn parse_row_key(key: &[u8]) -> Result<(Self, RowKey), StoreError> {
        let (place, _) = Self::split(key)?;
        let (_, row) = rows::parse(migrated::split(key).1)?;
        Ok((place, row))
    }

    /// The store as the shards of this region see it.
    #[must_use]
    pub fn keyspace<'a>(&self, store: &'a dyn Read) -> Keyspace<&'a dyn Read> {
        Keyspace::new(store, self.region)
    }
}
