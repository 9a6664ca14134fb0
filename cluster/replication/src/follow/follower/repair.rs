//! Detects wrong replicas and repairs them. A disk or another node may have returned wrong data.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_storage::{StoreError, Table, keys, log, value};
use folkmoot_wire::proto::{GroupPush, Head, Row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, without};

use super::Output;
use super::copy::Replicas;
use folkmoot_chat::ApplyError;
use folkmoot_chat::rows::fingerprint;

impl Replicas {
    /// Whether the head matches the stored log. True without a check if the head is already cached,
    /// because head and log are always written together.
    pub(super) fn head_matches_log(&mut self, group: &GroupId) -> Result<bool, ApplyError> {
        if self.is_loaded(group) {
            return Ok(true);
        }
        let head = self.head(group)?;
        Ok(self
            .chain_at(group, head.seq)?
            .is_some_and(|chain| chain == head.chain))
    }

    /// Returns whether the upstream's `head` proves that its log and this replica's log have
    /// diverged. Returns false if they cannot be compared, for example because `head` is ahead.
    /// `newest_version` is the newest known version of the group. It matters only if `head` ends
    /// before the part of the log that this replica stores.
    pub(super) fn diverges_from(
        &mut self,
        group: &GroupId,
        head: &Head,
        newest_version: u64,
    ) -> Result<bool, ApplyError> {
        without!(ChainCheck => { return Ok(false); });
        let local = self.head(group)?;
        if head.seq == 0 || head.seq > local.seq {
            return Ok(false);
        }
        if head.seq == local.seq {
            return Ok(head.chain != local.chain);
        }
        if local.seq_before_first() > head.seq {
            // The start of this replica was only reported by an upstream, and no chain proves it. A
            // head disproves it if the head ends before that start and is newer than every version
            // completed here.
            return Ok(head.version > local.version.max(newest_version));
        }
        let ours = self.chain_at(group, head.seq)?;
        Ok(ours.is_some_and(|chain| chain != head.chain))
    }

    /// Returns the chain hash after entry `seq`, if the store has it.
    fn chain_at(&mut self, group: &GroupId, seq: u64) -> Result<Option<Bytes>, ApplyError> {
        if seq == 0 {
            return Ok(Some(self.empty(group).chain));
        }
        let head = self.head(group)?;
        if let Some(begins) = head.before_first().filter(|begins| begins.seq == seq) {
            return Ok(Some(begins.chain.clone()));
        }
        match log::read_entry(&*self.store, group, seq) {
            Ok(entry) => Ok(entry.map(|entry| entry.chain)),
            // Treat a damaged entry like a missing one.
            Err(StoreError::Entry { .. }) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Stores the leader's rows `theirs` without merging, and deletes the other rows with keys in
    /// `ours`. The digest is wrong until [`Replicas::recalculate_digest`] runs.
    pub(super) fn replace_rows(
        &mut self,
        group: GroupId,
        theirs: Vec<Row>,
        ours: Vec<Bytes>,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let theirs: BTreeMap<RowKey, Row> = theirs
            .into_iter()
            .filter(|row| fingerprint(&self.digest_key, &group, row).is_ok())
            .filter_map(|row| Some((RowKey::from_slice(&row.key).ok()?, row)))
            .collect();
        for key in ours {
            let key = RowKey::from_slice(&key).ok();
            if let Some(key) = key.filter(|key| !theirs.contains_key(key)) {
                self.delete_row(group, key, out);
            }
        }
        let changed: Vec<Row> = theirs.values().cloned().collect();
        for (key, row) in theirs {
            self.put_row(group, key, row, out);
        }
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

    /// Recalculates the digest in the head. `stored` is the digest of the rows
    /// in the store, without the changes of the current event.
    pub(super) fn recalculate_digest(
        &mut self,
        group: GroupId,
        stored: RowSetDigest,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let mut digest = stored;
        for ((_, key), row) in self.unwritten.iter().filter(|((of, _), _)| *of == group) {
            let before = self.store.get(Table::Rows, &keys::rows::key(&group, key))?;
            if let Some(bytes) = before {
                let before: Row = value::decode_value(bytes)?;
                digest.remove(&fingerprint(&self.digest_key, &group, &before)?);
            }
            if let Some(row) = row {
                digest.insert(&fingerprint(&self.digest_key, &group, row)?);
            }
        }
        let mut head = self.head(&group)?;
        head.rows_digest = Bytes::copy_from_slice(&digest.sum);
        head.rows_count = digest.count;
        self.write_head(group, head, out);
        Ok(())
    }
}
