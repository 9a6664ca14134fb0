//! Keys of groups that migrated: their home is a shard in another region than the one where
//! they were created. In the tables of [`super::slots`] such a key has a prefix: region of
//! the shard (2), slot of the group (2), [`MARK`] (1). So the keys are within the ranges of
//! the shard, next to the groups that were created there, and two shards with replicas on
//! one node never write the same keys.

use std::borrow::Cow;

use bytes::Bytes;
use folkmoot_wire::RegionId;

/// The last byte of the prefix. It stands where a group's id has its class, and no class has this
/// value.
pub const MARK: u8 = 0xff;
/// Length of the prefix.
const LEN: usize = 5;
/// Length of the region and the slot at the start of a key, in bytes.
const PLACE: usize = 4;

/// The key under which a shard of `region` stores `key`. `key` begins with a group, or is
/// the end of a range of such keys. Keys of groups that were created in `region`, and
/// keys that are too short to contain a slot, stay the same.
#[must_use]
pub fn stored_key(region: RegionId, key: &[u8]) -> Cow<'_, [u8]> {
    let own = region.0.to_be_bytes();
    if key.len() < PLACE || key[..2] == own || key == super::TABLE_END {
        return Cow::Borrowed(key);
    }
    Cow::Owned([&own[..], &key[2..PLACE], &[MARK], key].concat())
}

/// Whether a key has the prefix of a migrated group.
#[must_use]
pub fn is_migrated(key: &[u8]) -> bool {
    key.len() > LEN && key[PLACE] == MARK
}

/// Splits a key into the region of the shard, if the key has the prefix, and the key
/// without the prefix.
#[must_use]
pub fn split(key: &[u8]) -> (Option<RegionId>, &[u8]) {
    match key {
        [a, b, ..] if is_migrated(key) => {
            let region = RegionId(u16::from_be_bytes([*a, *b]));
            (Some(region), &key[LEN..])
        }
        _ => (None, key),
    }
}

/// The key without its prefix: the inverse of [`stored_key`].
#[must_use]
pub fn group_key(key: &Bytes) -> Bytes {
    key.slice_ref(split(key).1)
}
