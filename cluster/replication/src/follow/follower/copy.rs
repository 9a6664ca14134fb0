//! Stores replicas of logs and rows: verifies entries and merges rows. The *upstream* is the node
//! from which this one receives the shard. A *head* summarizes the state of a group: its last
//! entry, its version and the digest of its rows.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::{Batch, Read, Table, keys, value};
use folkmoot_wire::entry::{self, Chain};
use folkmoot_wire::proto::{Covers, EntryHeader, GroupPush, Head, HeadMark, Row, SealedEntry};
use folkmoot_wire::row::{self as row_key, RowKey};
use folkmoot_wire::{GroupId, limits, without};

use super::Output;
use crate::follow::compact_push;
use folkmoot_chat::ApplyError;
use folkmoot_chat::rows::{digest_of, fingerprint};

/// This node's replicas of the groups of one shard. Reads come from the store or from the caches
/// here. Writes go into the batch of an [`Output`].
pub(super) struct Replicas {
    pub(super) store: Arc<dyn Read>,
    cluster: [u8; 16],
    pub(super) digest_key: [u8; 32],
    /// A cache of the local heads, including changes that are not in the store yet.
    heads: BTreeMap<GroupId, Head>,
    /// Rows written by the current event, which are not in the store yet.
    /// `None`: deleted.
    pub(super) unwritten: BTreeMap<(GroupId, RowKey), Option<Row>>,
}

impl Replicas {
    pub(super) fn new(store: Arc<dyn Read>, cluster: [u8; 16], digest_key: [u8; 32]) -> Self {
        Self {
            store,
            cluster,
            digest_key,
            heads: BTreeMap::new(),
            unwritten: BTreeMap::new(),
        }
    }

    /// The head of the local replica, or the head of an empty one.
    pub(super) fn head(&mut self, group: &GroupId) -> Result<Head, ApplyError> {
        if let Some(head) = self.heads.get(group) {
            return Ok(head.clone());
        }
        let head = match self.store.get(Table::Heads, &keys::heads::key(group))? {
            Some(bytes) => value::decode_value::<Head>(bytes)?,
            None => self.empty(group),
        };
        self.heads.insert(*group, head.clone());
        Ok(head)
    }

    /// Whether the head of the group is in the cache.
    pub(super) fn is_loaded(&self, group: &GroupId) -> bool {
        self.heads.contains_key(group)
    }

    pub(super) fn put_row(&mut self, group: GroupId, key: RowKey, row: Row, out: &mut Output) {
        let stored = value::encode_value(&row);
        out.batch
            .put(Table::Rows, keys::rows::key(&group, &key), stored);
        self.unwritten.insert((group, key), Some(row));
    }

    pub(super) fn delete_row(&mut self, group: GroupId, key: RowKey, out: &mut Output) {
        out.batch.delete(Table::Rows, keys::rows::key(&group, &key));
        self.unwritten.insert((group, key), None);
    }

    /// The head of a replica without entries or rows.
    pub(super) fn empty(&self, group: &GroupId) -> Head {
        Head {
            chain: Bytes::copy_from_slice(&entry::genesis(&self.cluster, group)),
            rows_digest: Bytes::from_static(&[0; 32]),
            ..Head::default()
        }
    }

    /// Appends the entries that continue this replica. Skips entries that are already here. Stops
    /// at a gap, which a fetch will fill, and at an entry that does not verify.
    pub(super) fn take_entries(
        &mut self,
        group: GroupId,
        chain_before: &[u8],
        entries: Vec<SealedEntry>,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let mut head = self.head(&group)?;
        let before = head.chain.clone();
        let mut taken: Vec<SealedEntry> = Vec::new();
        let mut headers = Vec::new();
        let mut first = true;
        for sealed in entries {
            let Ok(header) = sealed.decode_header() else {
                break;
            };
            let at_first = std::mem::take(&mut first);
            if header.seq <= head.seq {
                continue;
            }
            if header.seq != head.seq.saturating_add(1)
                || (at_first && chain_before != &head.chain[..])
            {
                break;
            }
            let Some(chain) = verify_successor(&sealed, &head) else {
                break;
            };
            advance(&mut head, &header, &chain);
            out.batch.put(
                Table::Log,
                keys::log::key(&group, header.seq),
                value::encode_value(&sealed),
            );
            taken.push(sealed);
            headers.push(header);
        }
        if taken.is_empty() {
            return Ok(());
        }
        let covers = Covers {
            // Subtract 1 from the length first, to avoid an overflow: in a forged entry, the last
            // seq can be `u64::MAX`.
            from: head.seq - (taken.len() as u64 - 1),
            to: head.seq,
        };
        self.write_head(group, head, out);
        let rows = self.derived(&group, &headers)?;
        // Downstream nodes derive the rows themselves, so do not push them.
        self.merge_rows(group, rows, out)?;
        out.pushes.push(GroupPush {
            group: group.to_bytes(),
            head: Some(self.head(&group)?.for_others()),
            covers: Some(covers),
            chain_before: before,
            entries: taken,
            ..GroupPush::default()
        });
        Ok(())
    }

    /// Appends the entries of a compact push, which come without their chain hashes, if the
    /// resulting chain matches `mark`, the short form of the upstream's head. Returns the highest
    /// seq among the entries, whether they match or not.
    pub(super) fn take_marked(
        &mut self,
        group: GroupId,
        mark: &HeadMark,
        entries: Vec<SealedEntry>,
        out: &mut Output,
    ) -> Result<u64, ApplyError> {
        let head = self.head(&group)?;
        let (mut next, mut last) = (head.seq.saturating_add(1), 0);
        let mut chain = head.chain.clone();
        let mut linked = Vec::with_capacity(entries.len());
        for sealed in entries {
            let Ok(header) = sealed.decode_header() else {
                break;
            };
            last = last.max(header.seq);
            if header.seq < next {
                continue;
            }
            let previous = entry::chain_from(&chain);
            let sealed = previous.and_then(|previous| sealed.behind(&previous));
            let Some(sealed) = sealed.ok().filter(|_| header.seq == next) else {
                break;
            };
            chain = sealed.chain.clone();
            next = next.saturating_add(1);
            linked.push(sealed);
        }
        if compact_push::same_log(mark, &chain) {
            self.take_entries(group, &head.chain, linked, out)?;
        }
        Ok(last)
    }

    /// Merges rows into this replica and pushes the changed ones.
    pub(super) fn take_rows(
        &mut self,
        group: GroupId,
        rows: Vec<Row>,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let changed = self.merge_rows(group, rows, out)?;
        if !changed.is_empty() {
            out.pushes.push(GroupPush {
                group: group.to_bytes(),
                head: Some(self.head(&group)?.for_others()),
                rows: changed,
                ..GroupPush::default()
            });
        }
        Ok(())
    }

    /// Merges rows into this replica, updates its digest, and returns the rows that have changed.
    /// Skips invalid rows.
    fn merge_rows(
        &mut self,
        group: GroupId,
        rows: Vec<Row>,
        out: &mut Output,
    ) -> Result<Vec<Row>, ApplyError> {
        let mut head = self.head(&group)?;
        let mut digest = digest_of(&head);
        let mut changed = Vec::new();
        for row in rows {
            let Ok(key) = RowKey::from_slice(&row.key) else {
                continue;
            };
            let held = self.row(&group, &key)?;
            let merged = match &held {
                None => row,
                Some(held) => match row_key::merge(held, &row) {
                    Ok(merged) if merged != *held => merged,
                    _ => continue,
                },
            };
            let Ok(print) = fingerprint(&self.digest_key, &group, &merged) else {
                continue;
            };
            if let Some(held) = &held {
                digest.remove(&fingerprint(&self.digest_key, &group, held)?);
            }
            digest.insert(&print);
            self.put_row(group, key, merged.clone(), out);
            changed.push(merged);
        }
        if !changed.is_empty() {
            head.rows_digest = Bytes::copy_from_slice(&digest.sum);
            head.rows_count = digest.count;
            self.write_head(group, head, out);
        }
        Ok(changed)
    }

    pub(super) fn row(&self, group: &GroupId, key: &RowKey) -> Result<Option<Row>, ApplyError> {
        if let Some(row) = self.unwritten.get(&(*group, *key)) {
            return Ok(row.clone());
        }
        let stored = self.store.get(Table::Rows, &keys::rows::key(group, key))?;
        Ok(stored.map(value::decode_value).transpose()?)
    }

    /// Records that the replica equals the upstream's at `head`: adopts the version, deletes the
    /// entries that the upstream has deleted or archived, and pushes the new head.
    pub(super) fn complete(
        &mut self,
        group: GroupId,
        head: &Head,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let mut local = self.head(&group)?;
        if local.version == head.version {
            return Ok(());
        }
        if head
            .floor
            .as_ref()
            .is_some_and(|floor| floor.seq == head.seq)
        {
            // No entry is left that could provide these values.
            (local.hlc, local.count, local.at_all) = (head.hlc, head.count, head.at_all);
        }
        local.version = head.version;
        local.tombstones = head.tombstones;
        local.epoch = head.epoch;
        delete_old_entries(&group, &mut local, head, &mut out.batch);
        self.write_head(group, local.clone(), out);
        let local = local.for_others();
        match out.pushes.last_mut() {
            // The push that was just made for this group can carry the head.
            Some(push) if push.group[..] == group.as_bytes()[..] => push.head = Some(local),
            _ => out.pushes.push(GroupPush {
                group: group.to_bytes(),
                head: Some(local),
                ..GroupPush::default()
            }),
        }
        Ok(())
    }

    /// Deletes the log of a group. The rows stay, because they can be merged.
    pub(super) fn discard(&mut self, group: GroupId, out: &mut Output) -> Result<(), ApplyError> {
        let held = self.head(&group)?;
        let emptied = Head {
            rows_digest: held.rows_digest,
            rows_count: held.rows_count,
            ..self.empty(&group)
        };
        let (from, to) = keys::log::group_range(&group);
        out.batch.delete_range(Table::Log, from, to);
        self.write_head(group, emptied, out);
        Ok(())
    }

    pub(super) fn write_head(&mut self, group: GroupId, head: Head, out: &mut Output) {
        let (key, stored) = (keys::heads::key(&group), value::encode_value(&head));
        out.batch.put(Table::Heads, key, stored);
        self.heads.insert(group, head);
    }

    /// Forgets all cached data of a group.
    pub(super) fn forget(&mut self, group: &GroupId) {
        self.heads.insert(*group, self.empty(group));
        self.unwritten.retain(|(of, _), _| of != group);
    }

    /// Whether the current event wrote rows of the group.
    pub(super) fn has_unwritten_rows(&self, group: &GroupId) -> bool {
        self.unwritten.keys().any(|(of, _)| of == group)
    }

    /// Notes that the driver has written the batch of the previous event, and drops what was cached
    /// for it.
    pub(super) fn settled(&mut self) {
        self.unwritten.clear();
        if self.heads.len() > limits::RECENT_HEADS {
            self.heads.clear();
        }
    }
}

/// Adopts the upstream's last deleted entry (the floor) and its last archived entry, if `local` has
/// reached them. Returns whether either has risen. They are never lowered, because another upstream
/// may be behind.
pub(super) fn raise_marks(local: &mut Head, upstream: &Head) -> bool {
    let archived = |head: &Head| head.archived.as_ref().map_or(0, |last| last.seq);
    let rises = |from: u64, to: u64| from < to && to <= local.seq;
    let is_cut = rises(local.floor_seq(), upstream.floor_seq());
    let is_archived = rises(archived(local), archived(upstream));
    if is_cut {
        local.floor.clone_from(&upstream.floor);
    }
    if is_archived {
        local.archived.clone_from(&upstream.archived);
    }
    let last = local.seq_before_stored();
    local.start.take_if(|start| start.seq <= last);
    is_cut || is_archived
}

/// Deletes the entries of a replica that the upstream has deleted or archived.
fn delete_old_entries(group: &GroupId, local: &mut Head, upstream: &Head, batch: &mut Batch) {
    if !raise_marks(local, upstream) {
        return;
    }
    without!(CopiesCut => { return; });
    // Do this even after a cut within the archived part, because it erases the stored edits of the
    // deleted messages.
    let (from, to) = keys::log::range(group, 0, local.seq_before_stored().saturating_add(1));
    batch.delete_range(Table::Log, from, to);
}

/// The chain hash after `sealed`, or `None` if the entry is not a valid successor of `head`.
fn verify_successor(sealed: &SealedEntry, head: &Head) -> Option<Chain> {
    without!(ChainCheck => { return entry::chain_from(&sealed.chain).ok(); });
    let previous = entry::chain_from(&head.chain).ok()?;
    let (_, chain) = sealed.verify(&previous, head.seq + 1).ok()?;
    Some(chain)
}

fn advance(head: &mut Head, header: &EntryHeader, chain: &Chain) {
    head.seq = header.seq;
    head.hlc = header.hlc;
    head.count = header.count;
    head.at_all = header.at_all;
    head.epoch = header.epoch;
    head.chain = Bytes::copy_from_slice(chain);
}
