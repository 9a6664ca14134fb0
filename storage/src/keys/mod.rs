//! All keys of the store: one file per table, with constructors, a parser and ranges.
//! Numbers are big-endian, so that keys sort by their values. Keys of groups begin with
//! region and slot: a shard's part of a table is a few ranges, and a split of the shard
//! moves a range. Groups whose home is outside the region where they were created have a
//! prefix: [`migrated`].
//!
//! | table | key |
//! |---|---|
//! | Raft | shard (4), kind (1), index (8) |
//! | Log | group (16), seq (8) |
//! | Heads | group (16) |
//! | Rows | group (16), row key (1 to 25) |
//! | Dedup | group (16), client message id (16), user (16), device (8) |
//! | Shards | shard (4); shard (4) and group (16) |
//! | Outbox | shard (4), number (8); for tasks of the ledger also time (8) and payment (16); for positions of consumers 0xff (8) and consumer (4) |
//! | Users | directory slot (2), hash (16) |
//! | Inbox | group (16), source shard (4) |
//! | Index | group (16), kind (1), and what the records are sorted by |
//! | Mentions | group (16), kind (1), and a user or an entry |
//! | Related | group (16), kind (1), and the seq of a message (8) |
//! | Gone | as Rows |
//! | Node | an ASCII name; `follow/`, `replica/` or `remembered/` and shard (4); `copy/` and group (16); `tentative/`, group (16) and message id (12); `start/` and node (4); `mark/`, shard (4) and node (4); `group/` and the key of a head; `named/` or `account/`, checksum (2) and the key of a head |

pub mod dedup;
pub mod heads;
pub mod homes;
pub mod inbox;
pub mod index;
pub mod log;
pub mod mentions;
pub mod migrated;
pub mod node;
pub mod outbox;
pub mod raft;
pub mod related;
pub mod rows;
pub mod shards;
pub mod slots;
pub mod users;

mod reader;

use bytes::Bytes;
use folkmoot_wire::RegionId;

/// Greater than every key of every table: the end of an unbounded scan.
pub const TABLE_END: &[u8] = &[0xff; 32];

/// All keys of a table, as `[from, to)`.
#[must_use]
pub fn whole_table() -> (Bytes, Bytes) {
    (Bytes::new(), Bytes::from_static(TABLE_END))
}

/// The keys that begin with `prefix`, as `[from, to)`.
#[must_use]
pub fn prefix_range(prefix: &[u8]) -> (Bytes, Bytes) {
    let mut end = prefix.to_vec();
    while end.last() == Some(&0xff) {
        end.pop();
    }
    let end = match end.last_mut() {
        Some(last) => {
            *last += 1;
            Bytes::from(end)
        }
        None => Bytes::from_static(TABLE_END),
    };
    (Bytes::copy_from_slice(prefix), end)
}

/// The keys of all groups whose home is `region`, as `[from, to)`, in the tables whose keys begin
/// with a group.
#[must_use]
pub fn region_range(region: RegionId) -> (Bytes, Bytes) {
    prefix_range(&region.0.to_be_bytes())
}

/// The smallest key greater than `key`: the start of the next page.
#[must_use]
pub fn successor(key: &[u8]) -> Bytes {
    Bytes::from([key, &[0]].concat())
}

#[cfg(test)]
mod tests;
