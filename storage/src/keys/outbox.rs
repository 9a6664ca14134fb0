//! Table Outbox: shard (4), number (8). The value is a `StoredOutbox`.
//!
//! After the highest number follow the tasks of the ledger: shard (4), 0xff (8 times), the time
//! from which the task is due (8), and its id, which `task_id` in the crate `folkmoot-chat` defines
//! for each kind of task. The value is a `StoredDue`.
//!
//! Last come the positions of the consumers of events: shard (4), 0xff (16 times), consumer (4). The
//! value is a `KeptPosition`.

use bytes::Bytes;
use folkmoot_wire::ShardId;

use super::reader::Reader;
use crate::{StoreError, Table};

/// The key of one delivery.
#[must_use]
pub fn key(shard: ShardId, number: u64) -> Bytes {
    Bytes::from([&shard.0.to_be_bytes()[..], &number.to_be_bytes()].concat())
}

/// The keys of the deliveries `from..to`.
#[must_use]
pub fn range(shard: ShardId, from: u64, to: u64) -> (Bytes, Bytes) {
    (key(shard, from), key(shard, to))
}

/// The keys of all records of a shard: its deliveries, tasks and positions of consumers.
#[must_use]
pub fn shard_range(shard: ShardId) -> (Bytes, Bytes) {
    super::prefix_range(&shard.0.to_be_bytes())
}

/// The key of a task of the ledger, which is due at `ms`, in milliseconds since 1970. `payment` is
/// the task's id.
#[must_use]
pub fn due(shard: ShardId, ms: u64, payment: &[u8]) -> Bytes {
    Bytes::from([&key(shard, u64::MAX), &ms.to_be_bytes()[..], payment].concat())
}

/// The key of the position of a consumer of events. It is a [`due`] key with the highest time,
/// which no task of the ledger has.
#[must_use]
pub fn position(shard: ShardId, consumer: u32) -> Bytes {
    due(shard, u64::MAX, &consumer.to_be_bytes())
}

/// The keys of all positions of a shard.
#[must_use]
pub fn positions(shard: ShardId) -> (Bytes, Bytes) {
    (due(shard, u64::MAX, &[]), shard_range(shard).1)
}

/// Reads the time and the id from a key of [`due`].
///
/// # Errors
/// If it is another key.
pub fn parse_due(key: &[u8]) -> Result<(u64, &[u8]), StoreError> {
    let mut reader = Reader::new(Table::Outbox, key);
    reader.shard()?;
    reader.u64("a number")?;
    let ms = reader.u64("a time")?;
    Ok((ms, reader.rest()))
}

/// Reads a key: shard and number.
///
/// # Errors
/// When it is not a key of this table.
pub fn parse(key: &[u8]) -> Result<(ShardId, u64), StoreError> {
    let mut reader = Reader::new(Table::Outbox, key);
    let shard = reader.shard()?;
    let number = reader.u64("a number")?;
    reader.end()?;
    Ok((shard, number))
}
