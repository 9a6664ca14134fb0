//! Keeps the files of earlier messages from a reader whose history begins later.

use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::{MemberValue, SealedEntry, StoredObject};
use folkmoot_wire::{Fault, GroupId, ObjectId, UserId, limits};
use moka::future::Cache;

use crate::Media;
use crate::ended_entries::Expired;
use crate::objects::{FRESH, RECORDS, STALE};

/// Caches which members' histories contain a file, so that not every download reads the log.
pub(crate) struct Histories {
    /// For each file, a seq: every member whose history begins there or earlier may read the file.
    shown: Cache<ObjectId, u64>,
    /// For a file and the first seq of a member's history: the seq up to which the log was searched
    /// without finding the file in that history.
    searched: Cache<(ObjectId, u64), u64>,
}

impl Histories {
    pub(crate) fn new() -> Self {
        let shown = Cache::builder().max_capacity(RECORDS);
        let searched = Cache::builder().max_capacity(RECORDS);
        Self {
            shown: shown.time_to_live(FRESH).build(),
            searched: searched.time_to_live(STALE).build(),
        }
    }

    /// Returns and caches the seq of the newest message among `entries`, which all name the file.
    /// An edit counts with the seq of its message. `None` if no entry still has its body.
    pub(crate) async fn note(&self, file: ObjectId, entries: &[SealedEntry]) -> Option<u64> {
        let message_of = |entry: &SealedEntry| {
            let seq = entry.decode_header().ok()?.seq;
            (!entry.is_erased()).then(|| entry.edited_message().unwrap_or(seq))
        };
        let newest = entries.iter().filter_map(message_of).max()?;
        self.shown.insert(file, newest).await;
        Some(newest)
    }
}

/// The first seq that a member may see.
pub(crate) fn visible_from(member: &MemberValue) -> u64 {
    (member.authority.as_ref()).map_or(1, |authority| authority.visible_from)
}

impl Media {
    /// Whether a reader whose history begins at the seq `from` may have this file. `user` is `None`
    /// for a visitor.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn is_in_history(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        (user, from): (Option<UserId>, u64),
    ) -> Result<bool, Fault> {
        if from <= 1 || user.is_some_and(|user| record.user == user.to_bytes()) {
            return Ok(true);
        }
        // The notification of its first message may still be on its way.
        let is_new = record.seqs.is_empty() && self.search_start(record) >= from - 1;
        if is_new || self.histories.shown.get(&file).await >= Some(from) {
            return Ok(true);
        }
        Box::pin(self.search_history(group, file, record, from)).await
    }

    /// Whether a message from the seq `from` on, a tentative message or a row refers to the file.
    async fn search_history(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        from: u64,
    ) -> Result<bool, Fault> {
        let is_named = self.has_message_from(group, file, &record.seqs, from).await;
        if is_named == Ok(true) {
            return Ok(true);
        }
        if self.has_nearby_use(group, file, record).await? {
            self.histories.shown.insert(file, from).await;
            return Ok(true);
        }
        if from == WAITING {
            return Ok(false);
        }
        // The record may have missed a message.
        let searched = self.histories.searched.get(&(file, from)).await;
        let (after, wanted) = (searched.unwrap_or(from - 1), BTreeSet::from([file]));
        let mut found = self.all_naming_entries(group, after, &wanted).await?;
        let seqs = found.seqs.remove(&file).unwrap_or_default();
        if self.has_message_from(group, file, &seqs, from).await? {
            return Ok(true);
        }
        (self.histories.searched)
            .insert((file, from), found.searched)
            .await;
        is_named
    }

    /// Whether one of these sorted entries belongs to a message from the seq `from` on.
    async fn has_message_from(
        &self,
        group: GroupId,
        file: ObjectId,
        seqs: &[u64],
        from: u64,
    ) -> Result<bool, Fault> {
        let later = &seqs[seqs.partition_point(|seq| *seq < from)..];
        for seqs in later.rchunks(limits::MESSAGES) {
            let found = self.messages(group, seqs, Expired::Hidden).await?;
            if self.histories.note(file, &found.entries).await >= Some(from) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
