//! A replica purges its Raft log only up to the state that would survive a crash. Otherwise only a
//! crash within a few milliseconds would show the loss, and few histories have one.

use folkmoot_consensus::{Stored, check_purge_mark};
use folkmoot_storage::keys::raft::{Kind, parse};
use folkmoot_storage::{Batch, MemStore, Op, Read, Table};

use crate::sim::findings::Findings;

/// Checks a batch that a machine has written to its journal.
pub fn follow_the_synced_state(
    machine: usize,
    batch: &Batch,
    (journal, state): (&dyn Read, &MemStore),
    findings: &Findings,
) {
    let purged = batch.iter().filter_map(|op| match op {
        Op::Put { table, key, .. } if *table == Table::Raft => parse(key).ok(),
        _ => None,
    });
    for key in purged.filter(|key| key.kind == Kind::Purged) {
        let state = &state.synced();
        if let Err(error) = check_purge_mark(key.shard, Stored { journal, state }) {
            findings.add(format!("after a crash of machine {machine}, {error}"));
        }
    }
}
