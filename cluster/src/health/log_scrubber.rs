//! Finds and repairs log entries that a disk or memory fault has changed. Damage is found
//! when an entry is read, or by a regular check of all logs.
//!
//! The hash chain proves which entry is correct: a correct copy of the entry from another node
//! continues the chain of the entries before it.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{
    Batch, Place, Read, Store, StoreError, Table, keys, log, value, without_recalled,
};
use folkmoot_wire::entry::Chain;
use folkmoot_wire::proto::{FetchLog, Head, SealedEntry, node_reply, node_request};
use folkmoot_wire::{GroupId, NodeId, limits, without};
use prost::Message;
use tokio::time::{Instant, timeout_at};

use crate::health::log_walk::LogWalk;
use crate::peers::rpc_client::Class;
use crate::read::damaged_logs::DamagedLogs;
use crate::read::log_proof::{self, Page, ProofError};
use crate::shared::Shared;

/// Why a log cannot be repaired now.
#[derive(Debug, thiserror::Error)]
enum RepairError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("no reachable node has a correct copy of entry {0}")]
    Nobody(u64),
    #[error(
        "its head does not match its log. Stop this node and run `folkmoot node verify --data DIR` for details"
    )]
    Head,
}

/// Checks all logs, and repairs damaged ones.
pub struct LogScrubber {
    pub(crate) shared: Arc<Shared>,
}

impl LogScrubber {
    /// Runs until the node stops.
    pub async fn run(self) {
        let repair = |place: Place| self.try_repair(place);
        let (store, damaged) = (&*self.shared.store, &self.shared.reads.damaged);
        scrub(store, &self.shared.cluster, damaged, repair).await;
    }

    async fn try_repair(&self, place: Place) {
        let group = place.group;
        match self.repair(&place).await {
            Ok(entries) => {
                self.shared.reads.damaged.note_repair(&place);
                tracing::info!(%group, entries, "replaced the damaged entries with correct copies");
            }
            Err(error) => {
                if self.shared.reads.damaged.note_failure(&place) {
                    tracing::warn!(%group, %error, "cannot repair a damaged log yet: trying again");
                }
            }
        }
    }

    /// Checks a log from its beginning, and replaces each damaged entry. Returns the number
    /// of replaced entries.
    async fn repair(&self, place: &Place) -> Result<u64, RepairError> {
        let (keyspace, group) = (place.keyspace(&*self.shared.store), &place.group);
        let (mut seq, mut repaired) = (0, 0);
        let mut known: Option<Chain> = None;
        loop {
            let Some(head) = log::read_head(&keyspace, group)? else {
                return Ok(repaired);
            };
            if head.seq_before_first() > seq {
                (seq, known) = (head.seq_before_first(), None);
            }
            let chain = match known {
                Some(chain) => chain,
                None => log_proof::chain_at(&keyspace, &self.shared.cluster, group, &head, seq)
                    .map_err(|_| RepairError::Head)?,
            };
            if seq >= head.seq {
                let follows = seq > head.seq || chain == head.chain[..];
                return follows.then_some(repaired).ok_or(RepairError::Head);
            }
            let next = match entry(&keyspace, group, seq + 1)? {
                Some(sealed) => sealed.verify(&chain, seq + 1).ok(),
                None => None,
            };
            if let Some((_, chain)) = next {
                (seq, known) = (seq + 1, Some(chain));
                if seq % u64::from(limits::PAGE_ENTRIES) == 0 {
                    tokio::task::yield_now().await;
                }
                continue;
            }
            let sealed = self.fetch_correct_entry(place, seq, &chain).await?;
            known = Some(self.replace_entry(place, seq + 1, &sealed)?);
            (seq, repaired) = (seq + 1, repaired + 1);
        }
    }

    /// Overwrites the entry `seq` with a correct copy. Returns the chain value after that entry.
    fn replace_entry(
        &self,
        place: &Place,
        seq: u64,
        sealed: &SealedEntry,
    ) -> Result<Chain, RepairError> {
        let chain = folkmoot_wire::entry::chain_from(&sealed.chain);
        let chain = chain.map_err(|_| RepairError::Nobody(seq))?;
        // Write the entry only if it is still part of the log. The local replica may have been
        // deleted, and is then fetched as a whole. Or a cut may have deleted the entry, which must
        // not come back.
        let (keyspace, group) = (place.keyspace(&*self.shared.store), &place.group);
        let head = log::read_head(&keyspace, group)?;
        if head.is_some_and(|head: Head| (head.seq_before_first() + 1..=head.seq).contains(&seq)) {
            let mut batch = Batch::new();
            let key = keys::log::key(group, seq);
            // The other node may not have seen the recall of this message yet.
            let kept = without_recalled(&*self.shared.store, place, seq, sealed)?;
            batch.put(Table::Log, key, value::encode_value(&kept));
            self.shared.store.write(keyspace.batch(batch))?;
            let damaged = &self.shared.reads.damaged;
            damaged.repaired.fetch_add(1, Ordering::Relaxed);
        }
        Ok(chain)
    }

    /// Fetches the entry after `after` from another node whose replica continues `chain`.
    async fn fetch_correct_entry(
        &self,
        place: &Place,
        after: u64,
        chain: &Chain,
    ) -> Result<SealedEntry, RepairError> {
        let placement = self.shared.view.placement();
        let shard = placement.shard_of_slot(place.region, place.group.slot());
        let stored = FetchLog {
            group: place.group.to_bytes(),
            shard: shard.map_or(0, |shard| shard.id.0),
            after,
            before: after + 2,
            limit: 1,
            max_bytes: limits::PAGE_BYTES as u32,
            ..FetchLog::default()
        };
        // A local replica that is no longer followed keeps entries that the home has since
        // archived, so also ask the voters to read the archive.
        let archived = FetchLog {
            as_voter: true,
            with_archive: true,
            ..stored.clone()
        };
        let others = self.nodes_to_ask(shard);
        let is_voter = |node: &&NodeId| shard.is_some_and(|shard| shard.voters.contains(node));
        let voter_fetches = others
            .iter()
            .filter(is_voter)
            .map(|node| (*node, &archived));
        let fetches = others
            .iter()
            .map(|node| (*node, &stored))
            .chain(voter_fetches);
        for (node, fetch) in Vec::from_iter(fetches) {
            let request = node_request::Request::FetchLog(fetch.clone());
            let peers = &self.shared.peers;
            let call = peers.call_living(node, Class::Bulk, request, limits::RPC_DEADLINE);
            let Ok(node_reply::Reply::Log(slice)) = call.await else {
                continue;
            };
            let first = slice.entries.into_iter().next();
            if let Some(sealed) = first.filter(|sealed| sealed.verify(chain, after + 1).is_ok()) {
                return Ok(sealed);
            }
        }
        Err(RepairError::Nobody(after + 1))
    }

    /// The nodes to ask, starting with the voters of the shard.
    fn nodes_to_ask(&self, shard: Option<&Shard>) -> Vec<NodeId> {
        let placement = self.shared.view.placement();
        let voters = shard.map(|shard| &shard.voters);
        let mut nodes: Vec<NodeId> = voters.into_iter().flatten().copied().collect();
        for (node, _) in placement.nodes() {
            if !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        nodes.retain(|node| *node != self.shared.me && self.shared.view.alive(*node));
        nodes.truncate(limits::MEND_ASKS);
        nodes
    }
}

/// Alternates between one repair and one page of the check, so that a log that cannot be repaired
/// does not block the check of the others. Never returns.
async fn scrub<F: Future<Output = ()>>(
    store: &dyn Store,
    cluster: &[u8; 16],
    damaged: &DamagedLogs,
    repair: impl Fn(Place) -> F,
) {
    let mut walk = LogWalk::resume(store, keys::node::SCRUBBED);
    let mut next_page = Instant::now() + limits::SCRUB_EVERY;
    let mut began = None;
    loop {
        let wake = (damaged.next_repair()).map_or(next_page, |(at, _)| at.min(next_page));
        // New damage triggers a check at once, because a disk fault seldom affects only one entry.
        let is_new = timeout_at(wake, damaged.added.notified()).await.is_ok();
        if let Some((at, place)) = damaged.next_repair()
            && at <= Instant::now()
        {
            repair(place).await;
        }
        let now = Instant::now();
        if !is_new && now < next_page {
            continue;
        }
        let next_check = *began.get_or_insert(now) + limits::SCRUB_AGAIN;
        next_page = match check_page(store, cluster, damaged, &mut walk) {
            Ok(true) => now + limits::SCRUB_EVERY,
            Ok(false) => {
                began = None;
                next_check
            }
            Err(error) => {
                tracing::error!(%error, "cannot check the logs for damage: trying again");
                now + limits::SCRUB_AGAIN
            }
        };
    }
}

/// Checks the next page of a long log, or as many short logs as make a page. Returns false when
/// all logs are checked.
fn check_page(
    store: &dyn Store,
    cluster: &[u8; 16],
    damaged: &DamagedLogs,
    walk: &mut LogWalk,
) -> Result<bool, StoreError> {
    let (mut entries_left, mut bytes_left) = (limits::PAGE_ENTRIES as usize, limits::PAGE_BYTES);
    let mut logs_left = limits::SCRUB_LOGS;
    while entries_left > 0 && bytes_left > 0 && logs_left > 0 {
        let entries = match walk.place {
            Some(place) => {
                let page = (entries_left, bytes_left);
                check_log(store, cluster, damaged, place, &mut walk.seq, page)?
            }
            None => Vec::new(),
        };
        if entries.is_empty() {
            let next = walk.next_logs(store, 1)?;
            let Some(place) = next.first() else {
                return Ok(false);
            };
            walk.move_to(*place);
            logs_left -= 1;
        }
        entries_left = entries_left.saturating_sub(entries.len());
        bytes_left = bytes_left.saturating_sub(entries.iter().map(Message::encoded_len).sum());
    }
    walk.save(store)?;
    Ok(true)
}

/// Checks the entries after `seq`, up to a number and a size, and advances `seq`. Returns these
/// entries: none at the end of the log, and after damage.
fn check_log(
    store: &dyn Store,
    cluster: &[u8; 16],
    damaged: &DamagedLogs,
    place: Place,
    seq: &mut u64,
    (limit, max_bytes): (usize, usize),
) -> Result<Vec<SealedEntry>, StoreError> {
    let keyspace = place.keyspace(store);
    let head = log::read_head(&keyspace, &place.group)?;
    let Some(head) = head.filter(|head| head.seq > *seq) else {
        return Ok(Vec::new());
    };
    let page = Page {
        after: head.seq_before_first().max(*seq),
        before: head.seq.saturating_add(1),
        limit,
        max_bytes,
        backward: false,
    };
    match log_proof::read(&keyspace, cluster, &place.group, &head, &page) {
        Ok(proven) => {
            *seq = proven.from - 1 + proven.entries.len() as u64;
            Ok(proven.entries)
        }
        Err(ProofError::Damaged { seq }) => {
            // The replica may have been replaced during the check.
            let now = log::read_head(&keyspace, &place.group)?.unwrap_or_default();
            if now.seq >= head.seq && now.seq_before_first() == head.seq_before_first() {
                damaged.add(place, seq);
            }
            Ok(Vec::new())
        }
        Err(ProofError::Store(error)) => Err(error),
    }
}

/// Reads one entry of a log. `None` if it is missing or cannot be decoded.
fn entry(read: &dyn Read, group: &GroupId, seq: u64) -> Result<Option<SealedEntry>, StoreError> {
    match log::read_entry(read, group, seq) {
        Err(StoreError::Entry { .. }) => Ok(None),
        read => read,
    }
}

/// Number of heads that are read at once.
const HEADS: usize = 1_000;

/// Repairs the heads of all logs, before anything else uses the store. If the chain value in
/// a head differs from that of the last entry, and this entry continues the chain, the head
/// takes the entry's value. Returns the number of repaired heads.
///
/// # Errors
/// When the store fails.
pub fn repair_heads(store: &dyn Store, cluster: &[u8; 16]) -> Result<u64, StoreError> {
    without!(ChainCheck => { return Ok(0); });
    let (mut righted, mut after) = (0, None);
    loop {
        let heads = log::read_heads(store, after.as_ref(), HEADS)?;
        let Some((last, _)) = heads.last() else {
            return Ok(righted);
        };
        after = Some(*last);
        for (place, head) in heads {
            let (keyspace, group) = (place.keyspace(store), place.group);
            if let Some(chain) = corrected_chain(&keyspace, cluster, &group, &head) {
                tracing::error!(
                    %group,
                    "corrupt head of a log: restoring it from the log. Check the disk and memory of this machine"
                );
                let head = Head { chain, ..head };
                let mut batch = Batch::new();
                let key = keys::heads::key(&group);
                batch.put(Table::Heads, key, value::encode_value(&head));
                store.write(keyspace.batch(batch))?;
                righted += 1;
            }
        }
    }
}

/// The correct chain value of a head whose stored value is wrong. `None` if the head is correct, or
/// if the last entry's own chain value cannot be verified.
fn corrected_chain(
    store: &dyn Read,
    cluster: &[u8; 16],
    group: &GroupId,
    head: &Head,
) -> Option<Bytes> {
    let before = head.seq.checked_sub(1)?;
    let sealed = log::read_entry(store, group, head.seq).ok()??;
    if sealed.chain == head.chain {
        return None;
    }
    let previous = log_proof::chain_at(store, cluster, group, head, before).ok()?;
    sealed.verify(&previous, head.seq).ok()?;
    Some(sealed.chain)
}

#[cfg(test)]
mod tests;
