//! A machine that numbers its payloads and stores them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Batch, Direction, Read, Store, Table, keys};
use folkmoot_wire::ShardId;

use crate::{Inspector, InvalidState, Machine, MachineError, Position, Range, Room, StateOrigin};

/// Deletes all payloads so far.
pub(super) const FORGET: &str = "forget";
/// Makes the machine fail.
pub(super) const POISON: &str = "poison";
/// A state with this payload fails verification, at the sender and at the receiver.
pub(super) const INVALID: &str = "invalid";
/// A state with this payload fails verification only at the receiver.
pub(super) const INVALID_THERE: &str = "invalid there";
/// Makes the machine panic.
pub(super) const PANIC: &str = "panic";
/// Makes the machine wait a second for its readers.
pub(super) const SLOW: &str = "slow";

#[derive(Default)]
pub(super) struct Counters {
    pub(super) restored: AtomicU64,
    pub(super) published: AtomicU64,
}

pub(super) struct Ledger {
    shard: ShardId,
    store: Arc<dyn Store>,
    count: u64,
    last: Option<Position>,
    is_slow: bool,
    counters: Arc<Counters>,
}

fn row(shard: ShardId, number: u64) -> Bytes {
    keys::outbox::key(shard, number)
}

fn count(shard: ShardId, store: &dyn Read) -> u64 {
    let count = store.get(Table::Shards, &keys::shards::key(shard)).unwrap();
    count.map_or(0, |count| {
        u64::from_be_bytes(count.as_ref().try_into().unwrap())
    })
}

/// The payloads in order, without the deleted ones.
pub(super) fn payloads(shard: ShardId, store: &dyn Read) -> Vec<Bytes> {
    let (from, to) = keys::outbox::shard_range(shard);
    store
        .scan(Table::Outbox, &from, &to, usize::MAX, Direction::Forward)
        .unwrap()
        .into_iter()
        .map(|(_, payload)| payload)
        .collect()
}

impl Ledger {
    pub(super) fn open(shard: ShardId, store: Arc<dyn Store>, counters: Arc<Counters>) -> Self {
        Self {
            shard,
            count: count(shard, &*store),
            store,
            last: None,
            is_slow: false,
            counters,
        }
    }
}

impl Machine for Ledger {
    fn apply(
        &mut self,
        at: Position,
        payload: &Bytes,
        _: bool,
        batch: &mut Batch,
    ) -> Result<Bytes, MachineError> {
        assert!(
            self.last
                .is_none_or(|last| last.index < at.index && last.term <= at.term)
        );
        assert_ne!(at.leader.0, 0);
        if let Some(last) = self.last.filter(|last| last.term == at.term) {
            assert_eq!(last.leader, at.leader, "two leaders in term {}", at.term);
        }
        self.last = Some(at);
        self.is_slow = payload == SLOW.as_bytes();
        if payload == POISON.as_bytes() {
            return Err(MachineError::new("poisoned"));
        }
        assert_ne!(payload, PANIC.as_bytes());
        if payload == FORGET.as_bytes() {
            let (from, to) = keys::outbox::shard_range(self.shard);
            batch.delete_range(Table::Outbox, from, to);
        }
        self.count += 1;
        let number = Bytes::copy_from_slice(&self.count.to_be_bytes());
        let key = row(self.shard, self.count);
        batch.put(Table::Outbox, key, Bytes::copy_from_slice(payload));
        batch.put(Table::Shards, keys::shards::key(self.shard), number.clone());
        Ok(number)
    }

    fn applied(&mut self) {
        assert_eq!(count(self.shard, &*self.store), self.count);
        self.counters.published.store(self.count, Ordering::Relaxed);
    }

    fn room(&self) -> Room {
        match self.is_slow {
            true => Box::pin(tokio::time::sleep(Duration::from_secs(1))),
            false => Box::pin(std::future::ready(())),
        }
    }

    fn ranges(&self) -> Vec<Range> {
        let (from, to) = keys::outbox::shard_range(self.shard);
        let (first, end) = keys::shards::range(self.shard);
        vec![(Table::Outbox, from, to), (Table::Shards, first, end)]
    }

    fn inspector(&self) -> Arc<dyn Inspector> {
        Arc::new(Auditor)
    }

    fn restored(&mut self) -> Result<(), MachineError> {
        self.count = count(self.shard, &*self.store);
        self.last = None;
        self.counters.restored.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }
}

struct Auditor;

impl Inspector for Auditor {
    fn inspect(
        &self,
        state: &dyn Read,
        (table, from, to): &Range,
        origin: StateOrigin,
    ) -> Result<(), InvalidState> {
        let pairs = state.scan(*table, from, to, usize::MAX, Direction::Forward);
        for (_, value) in pairs.unwrap() {
            let there = origin == StateOrigin::Received && value == INVALID_THERE;
            if value == INVALID || there {
                return Err(InvalidState("a payload failed verification".into()));
            }
        }
        Ok(())
    }
}
