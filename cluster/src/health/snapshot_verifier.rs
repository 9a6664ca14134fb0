//! Verifies the logs in a snapshot, before it is sent and before it is installed: each
//! entry must continue the hash chain, up to the group's head.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_chat::slots_held;
use folkmoot_consensus::{Inspector, InvalidState, Range, StateOrigin};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Place, Read, StoreError, Table, keys, log, scan_pages};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, ShardId, limits, without};

use crate::read::damaged_logs::DamagedLogs;
use crate::read::log_proof::{self, ProofError};
use crate::replica::slot_ownership::SlotOwnership;

/// Number of heads or entries that are read at once.
const PAGE: usize = 64;
/// Length of a seq in a key, in bytes.
const SEQ: usize = 8;

/// Why verification failed.
#[derive(Debug, thiserror::Error)]
enum VerifyError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("entry {seq} of group {} does not continue the hash chain", .place.group)]
    Entry { place: Place, seq: u64 },
    #[error("the sender has not applied a split that this node has applied")]
    Behind,
    #[error("the head of group {group} does not match its log at seq {seq}")]
    Head { group: GroupId, seq: u64 },
}

/// Verifies the snapshots of one shard.
pub struct SnapshotVerifier {
    pub cluster: [u8; 16],
    /// Collects the damage that is found in this node's own logs.
    pub damaged: Arc<DamagedLogs>,
    /// The replica's own slots.
    pub keeps: ReplicaSlots,
}

/// The slots of this node's replica.
pub struct ReplicaSlots {
    pub shard: ShardId,
    /// The slots with which the shard was created.
    pub made: Slots,
    /// The slots that the replica has now, after the splits that it has applied.
    pub extent: Arc<SlotOwnership>,
}

impl Inspector for SnapshotVerifier {
    fn inspect(
        &self,
        state: &dyn Read,
        (table, from, to): &Range,
        whose: StateOrigin,
    ) -> Result<(), InvalidState> {
        if whose == StateOrigin::Received && *table == Table::Shards {
            self.verify_slots(state)
                .map_err(|wrong| InvalidState(wrong.to_string()))?;
        }
        without!(ChainCheck => { return Ok(()); });
        let looked = match table {
            Table::Log => self.verify_log(state, from, to),
            Table::Heads => self.verify_heads(state, from, to),
            _ => return Ok(()),
        };
        looked.map_err(|wrong| {
            if let (StateOrigin::Own, VerifyError::Entry { place, seq }) = (whose, &wrong) {
                self.damaged.add(*place, *seq);
            }
            InvalidState(wrong.to_string())
        })
    }
}

impl SnapshotVerifier {
    /// Rejects a state from before a split: it would bring back groups that now belong to
    /// another shard, which this node may also store.
    fn verify_slots(&self, state: &dyn Read) -> Result<(), VerifyError> {
        let ReplicaSlots {
            shard,
            made,
            extent,
        } = &self.keeps;
        let sent = slots_held(state, *shard)?.unwrap_or(*made);
        match sent.1 <= extent.slots().1 {
            true => Ok(()),
            false => Err(VerifyError::Behind),
        }
    }

    /// Verifies a range of the log: every entry that the heads name is present and
    /// continues the chain, also at both ends of the range.
    fn verify_log(&self, state: &dyn Read, from: &Bytes, to: &Bytes) -> Result<(), VerifyError> {
        let (begin, end) = (entry_of(from), entry_of(to));
        let first = begin.map_or_else(|| from.clone(), |(place, _)| place.key());
        let last = end.map_or_else(|| to.clone(), |(place, _)| keys::successor(&place.key()));
        each_head(state, first, &last, |place, head| {
            // A voter's log begins after its floor and its archive, whatever `start` says.
            let mut run = (head.seq_before_stored() + 1, head.seq);
            if let Some((_, seq)) = begin.filter(|(of, _)| *of == place) {
                run.0 = run.0.max(seq);
            }
            if let Some((_, seq)) = end.filter(|(of, _)| *of == place) {
                run.1 = run.1.min(seq.saturating_sub(1));
            }
            if run.0 <= run.1 {
                self.verify_entries(state, &place, head, run)?;
            }
            Ok(())
        })
    }

    /// Verifies that the entries `first..=last` of one log are present and continue the chain, and
    /// that the next entry or the head follows from them.
    fn verify_entries(
        &self,
        state: &dyn Read,
        place: &Place,
        head: &Head,
        (first, last): (u64, u64),
    ) -> Result<(), VerifyError> {
        let (keyspace, group) = (place.keyspace(state), &place.group);
        let wrong = |seq| VerifyError::Entry { place: *place, seq };
        let before = log_proof::chain_at(&keyspace, &self.cluster, group, head, first - 1);
        let mut chain = before.map_err(|why| unproven(place, why))?;
        let mut due = first;
        while due <= last {
            let (after, before) = (due - 1, last.saturating_add(1));
            let max = limits::PAGE_BYTES;
            let page = log::read_entries(&keyspace, group, after, before, PAGE, max);
            let page = page.map_err(|why| unproven(place, why.into()))?;
            if page.is_empty() {
                return Err(wrong(due));
            }
            for (seq, sealed) in page {
                if seq != due {
                    return Err(wrong(due));
                }
                (_, chain) = sealed.verify(&chain, seq).map_err(|_| wrong(seq))?;
                due += 1;
            }
        }
        if last == head.seq {
            return self.verify_last_chain(place, head, &chain);
        }
        let next =
            log::read_entry(&keyspace, group, due).map_err(|why| unproven(place, why.into()))?;
        let follows = next.is_some_and(|sealed| sealed.verify(&chain, due).is_ok());
        follows.ok_or_else(|| wrong(due))
    }

    /// Verifies that the heads match their logs.
    fn verify_heads(&self, state: &dyn Read, from: &Bytes, to: &Bytes) -> Result<(), VerifyError> {
        each_head(state, from.clone(), to, |place, head| {
            if head.seq == 0 {
                return Ok(());
            }
            let keyspace = place.keyspace(state);
            let chain = log_proof::chain_at(&keyspace, &self.cluster, &place.group, head, head.seq);
            let chain = chain.map_err(|why| unproven(&place, why))?;
            self.verify_last_chain(&place, head, &chain)
        })
    }

    /// Checks that `chain`, the chain value after a log's last entry, is the one in its head.
    fn verify_last_chain(
        &self,
        place: &Place,
        head: &Head,
        chain: &[u8],
    ) -> Result<(), VerifyError> {
        let (group, seq) = (place.group, head.seq);
        let is_its = head.chain[..] == *chain;
        is_its.ok_or(VerifyError::Head { group, seq })
    }
}

fn unproven(place: &Place, why: ProofError) -> VerifyError {
    match why {
        ProofError::Damaged { seq } => VerifyError::Entry { place: *place, seq },
        ProofError::Store(error) => VerifyError::Store(error),
    }
}

/// The place and seq of the entry with this key. `None` if the key is only the boundary of a range.
fn entry_of(key: &[u8]) -> Option<(Place, u64)> {
    let (place, rest) = Place::split(key).ok()?;
    let seq: [u8; SEQ] = rest.try_into().ok()?;
    Some((place, u64::from_be_bytes(seq)))
}

fn each_head(
    state: &dyn Read,
    from: Bytes,
    to: &[u8],
    mut each: impl FnMut(Place, &Head) -> Result<(), VerifyError>,
) -> Result<(), VerifyError> {
    let range = (from, Bytes::copy_from_slice(to));
    for heads in scan_pages(state, Table::Heads, range, PAGE) {
        for (key, _) in heads? {
            let (place, _) = Place::split(&key)?;
            if let Some(head) = log::read_head(&place.keyspace(state), &place.group)? {
                each(place, &head)?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
