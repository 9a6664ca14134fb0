//! Table Mentions: the group's prefix ([`Place::key`](crate::Place::key)), the kind of
//! record (1), and a user or an entry. The table is derived from table Log alone
//! ([`Indexed`](crate::Indexed)), so it is not part of a shard's snapshots.
//!
//! | kind | rest of the key | value |
//! |---|---|---|
//! | 0 | user (16) | a `StoredMentions`: the last entries that mention them |
//! | 1 | seq (8) | none: this entry was recalled |
//! | 2 | | a `Recalls`: what the running counts include, although it is not unread |

use bytes::Bytes;
use folkmoot_wire::UserId;

const USER: u8 = 0;
const RECALLED: u8 = 1;
const RECALLS: u8 = 2;

/// The key of one user in one group.
#[must_use]
pub fn key(place: &[u8], user: &UserId) -> Bytes {
    Bytes::from([place, &[USER], user.as_bytes()].concat())
}

/// The keys of all users of a group.
#[must_use]
pub fn users(place: &[u8]) -> (Bytes, Bytes) {
    super::prefix_range(&[place, &[USER]].concat())
}

/// Whether `rest`, a key without the group's prefix, is that of a user.
#[must_use]
pub fn is_user(rest: &[u8]) -> bool {
    rest.first() == Some(&USER)
}

/// The key that marks an entry as recalled.
#[must_use]
pub fn recalled(place: &[u8], seq: u64) -> Bytes {
    Bytes::from([place, &[RECALLED], &seq.to_be_bytes()[..]].concat())
}

/// The key of a group's `Recalls`: the ranges of recalled messages, which unread counts leave out.
#[must_use]
pub fn recalls(place: &[u8]) -> Bytes {
    Bytes::from([place, &[RECALLS]].concat())
}
