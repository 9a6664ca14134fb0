//! The `changed_since` token records the versions of all groups that a client knows, in a
//! size that depends on the number of shards instead of groups.
//!
//! For each shard with groups of the user, the token holds the highest version that the client
//! has received. A version is an index in the log of the shard. A group has changed if the
//! version of its head is higher than the one for its shard. The token also holds the version
//! of the user's self group, which changes together with the list of groups. If a token is
//! invalid, belongs to another user, or names a version of the list that a restored backup has
//! undone, all groups count as changed.

use std::collections::BTreeMap;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use folkmoot_wire::{ShardId, UserId};

const FORMAT: u8 = 1;
/// Format byte of a token whose list includes encrypted conversations. A client that gains or loses
/// support for them gets the whole list.
const FORMAT_WITH_ENCRYPTED: u8 = 2;
/// Maximum number of shards in a token. The groups of further shards count as changed.
const SHARDS_MAX: usize = 4_096;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Token {
    pub(super) user: UserId,
    /// Whether the client's list of groups includes encrypted conversations.
    pub(super) has_encrypted: bool,
    /// The version of the list of groups.
    pub(super) list: u64,
    /// The highest version of each shard that the client has received.
    pub(super) shards: BTreeMap<ShardId, u64>,
}

impl Token {
    pub(super) fn encode(&self) -> Bytes {
        let mut out = BytesMut::new();
        out.put_u8(match self.has_encrypted {
            true => FORMAT_WITH_ENCRYPTED,
            false => FORMAT,
        });
        out.put_slice(self.user.as_bytes());
        out.put_u64(self.list);
        for (shard, version) in self.shards.iter().take(SHARDS_MAX) {
            out.put_u32(shard.0);
            out.put_u64(*version);
        }
        out.freeze()
    }

    /// Decodes a token. Returns `None` if it is invalid or belongs to another user than `user`.
    pub(super) fn decode(mut bytes: &[u8], user: &UserId) -> Option<Self> {
        const HEAD: usize = 1 + UserId::LEN + 8;
        const EACH: usize = 12;
        let rest = bytes.len().checked_sub(HEAD)?;
        let has_encrypted = match bytes.get_u8() {
            FORMAT => false,
            FORMAT_WITH_ENCRYPTED => true,
            _ => return None,
        };
        if rest % EACH != 0 || rest / EACH > SHARDS_MAX {
            return None;
        }
        let (owner, mut bytes) = bytes.split_at(UserId::LEN);
        if owner != user.as_bytes() {
            return None;
        }
        let list = bytes.get_u64();
        let mut shards = BTreeMap::new();
        while bytes.has_remaining() {
            let shard = ShardId(bytes.get_u32());
            shards.insert(shard, bytes.get_u64());
        }
        Some(Self {
            user: *user,
            has_encrypted,
            list,
            shards,
        })
    }

    /// Removes the shards whose current version in `now` is lower than the token's. This happens
    /// after a backup is restored: their groups have changed although no version has grown.
    pub(super) fn forget_undone(&mut self, now: &BTreeMap<ShardId, u64>) {
        self.shards
            .retain(|shard, seen| now.get(shard).is_none_or(|version| *version >= *seen));
    }

    pub(super) fn has_changed(&self, shard: ShardId, version: u64) -> bool {
        self.shards.get(&shard).is_none_or(|seen| version > *seen)
    }
}

#[cfg(test)]
mod tests;
