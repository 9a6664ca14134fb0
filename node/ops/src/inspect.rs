//! Checks the store of a stopped node without other nodes. It reads all data, which
//! verifies the checksums, and then checks the chain and the head of each group, the number
//! and the digest of its rows, and the Raft log of each replica.

use bytes::Bytes;
use folkmoot_chat::rows::{digest_key, fingerprint};
use folkmoot_consensus::{Stored, check, has_replica};
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Keyspace, Read, Store, StoreError, Table, keys, log, scan_pages};
use folkmoot_wire::entry::{chain_from, genesis};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, NodeId, ShardId, Slot, limits};
use serde::Serialize;

use folkmoot_chat::slots_held;
use folkmoot_replication::state_ranges;

/// Records per read.
const PAGE: usize = 1_024;
/// The report lists at most this many problems per shard and only counts the others.
const LISTED_PROBLEMS_MAX: usize = 20;

/// The result for one shard.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Found {
    /// Number of the shard; 0: the meta shard.
    pub shard: u32,
    /// Region of the shard.
    pub region: String,
    /// Whether this node votes on the shard.
    pub votes: bool,
    /// Whether this node is the only voter.
    pub alone: bool,
    pub groups: u64,
    /// Entries in the logs of the groups.
    pub entries: u64,
    pub rows: u64,
    /// Entries in the Raft log.
    pub raft_entries: u64,
    /// The first `LISTED_PROBLEMS_MAX` problems.
    pub problems: Vec<String>,
    /// The total number of problems, including those that are not listed.
    pub wrong: u64,
}

impl Found {
    fn problem(&mut self, what: impl ToString) {
        self.wrong += 1;
        if self.problems.len() < LISTED_PROBLEMS_MAX {
            self.problems.push(what.to_string());
        }
    }
}

/// A store to check.
pub struct Inspected<'a> {
    pub store: &'a dyn Store,
    /// Contains the Raft logs and votes.
    pub journal: &'a dyn Read,
    pub me: NodeId,
    pub cluster: [u8; 16],
    pub placement: &'a Placement,
}

impl Inspected<'_> {
    /// Checks all shards. Calls `each` after every shard, with its result and the number of
    /// shards.
    pub fn all(&self, each: &mut dyn FnMut(&Found, usize)) -> Vec<Found> {
        let shards: Vec<&Shard> = self.placement.shards().collect();
        let mut found = vec![self.meta()];
        each(&found[0], shards.len() + 1);
        for shard in &shards {
            let next = self.shard(shard);
            each(&next, shards.len() + 1);
            found.push(next);
        }
        found
    }

    fn stored(&self) -> Stored<'_> {
        Stored {
            journal: self.journal,
            state: self.store,
        }
    }

    fn role(&self, shard: Option<&Shard>) -> Found {
        let Some(shard) = shard else {
            return Found::default();
        };
        let region = self.placement.region_name(shard.region);
        Found {
            shard: shard.id.0,
            region: region.unwrap_or_default().to_owned(),
            votes: shard.voters.contains(&self.me),
            alone: shard.voters == [self.me],
            ..Found::default()
        }
    }

    fn meta(&self) -> Found {
        let mut found = self.role(self.placement.shard(ShardId::META));
        self.raft(ShardId::META, &mut found);
        self.range(
            Table::Shards,
            keys::shards::range(ShardId::META),
            &mut found,
        );
        found
    }

    fn raft(&self, shard: ShardId, found: &mut Found) {
        match check(shard, self.stored()) {
            Ok(entries) => found.raft_entries = entries,
            Err(error) => found.problem(format!("Raft log: {error}")),
        }
    }

    fn shard(&self, shard: &Shard) -> Found {
        let mut found = self.role(Some(shard));
        self.raft(shard.id, &mut found);
        let mut directory = self.placement.state().directory.clone();
        directory.retain(|range| range.shard == shard.id.0);
        let slots = slots_here(shard, self.stored());
        for (table, from, to) in state_ranges(shard, slots, &directory) {
            // Skip these tables here: `Self::group` reads them, group by group.
            if !matches!(table, Table::Heads | Table::Log | Table::Rows) {
                self.range(table, (from, to), &mut found);
            }
        }
        let (mut from, to) = keys::slots::range(shard.region, slots.0, slots.1);
        let keyspace = Keyspace::new(self.store, shard.region);
        loop {
            let heads = match log::heads_in(&keyspace, &from, &to, PAGE) {
                Ok(heads) => heads,
                Err(error) => {
                    found.problem(error);
                    return found;
                }
            };
            let Some((last, _)) = heads.last() else {
                return found;
            };
            from = keys::successor(last.as_bytes());
            for (group, head) in heads {
                self.group(&keyspace, &group, &head, &mut found);
            }
        }
    }

    /// Reads a range to verify its checksums.
    fn range(&self, table: Table, range: (Bytes, Bytes), found: &mut Found) {
        if let Some(error) = scan_pages(self.store, table, range, PAGE).find_map(Result::err) {
            found.problem(format!("table {table}: {}", detail(&error)));
        }
    }

    fn group(&self, read: &dyn Read, group: &GroupId, head: &Head, found: &mut Found) {
        found.groups += 1;
        match self.chain(read, group, head) {
            Ok(entries) => found.entries += entries,
            Err(why) => found.problem(format!("group {group}: {why}")),
        }
        match self.rows(read, group) {
            Ok(rows) => {
                found.rows += rows.count;
                // On a follower, the head can arrive before the rows.
                let same = rows.count == head.rows_count && rows.sum == head.rows_digest[..];
                if found.votes && !same {
                    found.problem(format!(
                        "group {group}: its {} rows differ from the {} rows that its head describes",
                        rows.count, head.rows_count
                    ));
                }
            }
            Err(why) => found.problem(format!("group {group}: {why}")),
        }
    }

    /// Verifies the hash chain from the first entry of this replica. Returns the number of entries.
    fn chain(&self, read: &dyn Read, group: &GroupId, head: &Head) -> Result<u64, String> {
        let start = match head.before_first() {
            Some(at) => (
                at.seq,
                chain_from(&at.chain).map_err(|e| e.to_string())?,
                at.count,
            ),
            None => (0, genesis(&self.cluster, group), 0),
        };
        let (mut last, mut chain, mut count) = start;
        let mut after = 0;
        loop {
            let page = log::read_entries(
                read,
                group,
                after,
                0,
                limits::PAGE_ENTRIES as usize,
                limits::PAGE_BYTES,
            );
            let page = page.map_err(|error| detail(&error))?;
            if page.is_empty() {
                break;
            }
            for (seq, entry) in page {
                if seq <= last {
                    return Err(format!("it still has entry {seq}, which was deleted"));
                }
                if seq != last + 1 {
                    return Err(format!("entry {} is missing", last + 1));
                }
                let (header, next) = entry.verify(&chain, seq).map_err(|e| e.to_string())?;
                (last, chain, count) = (seq, next, header.count);
                after = seq;
            }
        }
        if last != head.seq {
            return Err(format!(
                "its log ends at entry {last}, but its head names entry {}",
                head.seq
            ));
        }
        if last > 0 && (chain != head.chain[..] || count != head.count) {
            return Err(format!("its head does not match entry {last} of its log"));
        }
        Ok(last - start.0)
    }

    fn rows(&self, read: &dyn Read, group: &GroupId) -> Result<RowSetDigest, String> {
        let key = digest_key(&self.cluster);
        let mut digest = RowSetDigest::default();
        let mut after = Vec::new();
        loop {
            let page = log::read_rows(read, group, &[], &after, PAGE);
            let page = page.map_err(|error| detail(&error))?;
            let Some((last, _)) = page.last() else {
                return Ok(digest);
            };
            after = last.to_bytes().to_vec();
            for (_, row) in &page {
                let print = fingerprint(&key, group, row).map_err(|error| error.to_string())?;
                digest.insert(&print);
            }
        }
    }
}

/// The error without the advice for operators of a running node.
fn detail(error: &StoreError) -> String {
    match error {
        StoreError::Corrupt { detail } => detail.clone(),
        other => other.to_string(),
    }
}

/// The slots that a shard has in this store. A replica that has not applied a split yet still has
/// the slots that the split took away.
pub(crate) fn slots_here(shard: &Shard, stored: Stored<'_>) -> (Slot, Slot) {
    match (
        has_replica(shard.id, stored),
        slots_held(stored.state, shard.id),
    ) {
        (Ok(false), _) => shard.own,
        (_, Ok(Some(slots))) => slots,
        _ => shard.made,
    }
}
