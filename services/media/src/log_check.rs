//! Asks the log whether a file may still be read. The file's record can be out of date for an hour,
//! if its node was down during the recall or the store refused the update.
//!
//! An entry has *ended* when it is recalled or cut. A file has ended when no entry, row or
//! tentative message uses it any longer. *Cut* means deleted from the log by retention.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use folkmoot_ports::MediaService;
use folkmoot_ports::media::files_of;
use folkmoot_wire::entry::files::days_since;
use folkmoot_wire::proto::{Head, SealedEntry, StoredObject, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ObjectId, limits, version};
use futures_util::future::try_join_all;
use moka::Expiry;
use moka::future::Cache;
use tokio::time::timeout;

use crate::Media;
use crate::ended_entries::Expired;
use crate::objects::{FRESH, RECORDS, missing};

/// How long a failed check is cached. Until then, readers of the file start no new search of the
/// log.
const AFTER_FAILURE: Duration = Duration::from_secs(1);
/// Timeout for reading the head of a group when the record of a new file is created.
const HEAD_WAIT: Duration = Duration::from_secs(2);

/// The result of a check of the log: whether members may read the file.
type Answer = Result<bool, Fault>;
pub(crate) type LogAnswers = Cache<ObjectId, Answer>;

struct AnswerExpiry;

impl Expiry<ObjectId, Answer> for AnswerExpiry {
    fn expire_after_create(&self, _: &ObjectId, answer: &Answer, _: Instant) -> Option<Duration> {
        Some(if answer.is_ok() { FRESH } else { AFTER_FAILURE })
    }
}

pub(crate) fn log_answers() -> LogAnswers {
    let answers = Cache::builder().max_capacity(RECORDS);
    answers.expire_after(AnswerExpiry).build()
}

fn generation_of(head: &Head) -> u32 {
    head.epoch.as_ref().map_or(0, |epoch| epoch.generation)
}

impl Media {
    /// Returns the initial record of a new file, with the current state of its group. No entry
    /// names the file yet.
    pub(crate) async fn new_record(&self, group: GroupId) -> StoredObject {
        // Read the head first, because that also discovers a home that this node does not know yet.
        let Ok(Ok(Some(head))) = timeout(HEAD_WAIT, self.cluster_port.head(group)).await else {
            return StoredObject::default();
        };
        StoredObject {
            searched: head.seq,
            generation: generation_of(&head),
            apply_version: version::APPLY_LAST_RELEASE,
            ..StoredObject::default()
        }
    }

    /// Whether members may read and send this file: it is still in use, and not all of its messages
    /// have expired.
    ///
    /// # Errors
    /// When the log cannot tell; `not_found` if the file may have been removed.
    pub(crate) async fn is_readable(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Answer {
        let answer = Box::pin(async {
            let Some(record) = self.unless_ended(group, file, record).await? else {
                return Ok(false);
            };
            let is_hidden = self.are_entries_hidden(group, file, &record.seqs).await;
            Ok(is_hidden == Ok(false)
                || self.has_nearby_use(group, file, &record).await?
                || !is_hidden?
                || self.has_other_use(group, file, &record).await?)
        });
        self.log_answers.get_with(file, answer).await
    }

    /// Whether `seqs` is not empty, and all of these entries are expired, cut or erased. An entry
    /// that a lagging replica of the log still lacks does not count as hidden.
    async fn are_entries_hidden(
        &self,
        group: GroupId,
        file: ObjectId,
        seqs: &[u64],
    ) -> Result<bool, Fault> {
        let (earlier, newest) = seqs.split_at(seqs.len().saturating_sub(1));
        for seqs in newest.chunks(1).chain(earlier.chunks(limits::MESSAGES)) {
            let shown = self.messages(group, seqs, Expired::Hidden).await?;
            if shown.entries.iter().any(|entry| !entry.is_erased()) {
                self.histories.note(file, &shown.entries).await;
                return Ok(false);
            }
            let stored = self.messages(group, seqs, Expired::Included).await?;
            let head = self.cluster_port.head(group).await?.unwrap_or_default();
            let uncut = seqs.iter().filter(|seq| **seq > head.floor_seq());
            if stored.entries.len() < uncut.count() {
                return Ok(false);
            }
        }
        Ok(!seqs.is_empty())
    }

    /// Returns the file's record, completed with the entries that it has missed, or `None` if the
    /// file is no longer in use. An expired message keeps its file until retention cuts it.
    pub(crate) async fn unless_ended(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<Option<Arc<StoredObject>>, Fault> {
        let mut files = [(file, Arc::clone(record))];
        // If the log cannot tell, the checks below decide by the whole record.
        let _ = Box::pin(self.drop_undone_entries(group, &mut files)).await;
        let record = &files[0].1;
        let age_ms = self.cluster_port.wall_ms().saturating_sub(record.made_ms);
        if !record.seqs.is_empty() || age_ms > limits::MEDIA_UNUSED.as_millis() as u64 {
            let has_ended = self.ask_log(group, file, record).await?;
            return Ok((!has_ended).then(|| Arc::clone(record)));
        }
        let head = self.cluster_port.head(group).await?.unwrap_or_default();
        // The `SentFile` rows may be missing: an earlier release may have stored the file under
        // rules that did not write them, or moved its group to a shard with such rules.
        let has_moved = generation_of(&head) != record.generation;
        if record.apply_version < version::APPLY_17 || has_moved {
            let checked = self.check_without_rows(group, file, record, head.seq);
            return checked.await.map(|()| Some(Arc::clone(record)));
        }
        let seqs = self.missed_entries(group, file, record.made_ms).await?;
        let Some(&newest) = seqs.last() else {
            return Ok(Some(Arc::clone(record)));
        };
        let record = Arc::new(StoredObject {
            seqs,
            ..StoredObject::clone(record)
        });
        if self.ask_log(group, file, &record).await? {
            return Ok(None);
        }
        self.named(newest, vec![file]);
        Ok(Some(record))
    }

    /// Returns the seq of the last entry that named the file on each day since its upload. Only for
    /// files that are at most a day old.
    async fn missed_entries(
        &self,
        group: GroupId,
        file: ObjectId,
        made_ms: u64,
    ) -> Result<Vec<u64>, Fault> {
        let days = days_since(made_ms, self.cluster_port.wall_ms());
        let reads = days.map(|day| self.cluster_port.row(group, RowKey::SentFile(day, file)));
        let rows = try_join_all(reads).await?.into_iter().flatten();
        let seqs = rows.filter_map(|row| match row.value? {
            row::Value::SentFile(sent) => Some(sent.seq),
            _ => None,
        });
        Ok(Vec::from_iter(seqs.collect::<BTreeSet<u64>>()))
    }

    /// Checks that a new file is readable when its entries may have no `SentFile` rows. Any message
    /// that was recalled or cut since the upload may then have been the one with this file. In that
    /// case the file is refused, but not deleted, because a message in flight may still name it.
    async fn check_without_rows(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        last: u64,
    ) -> Result<(), Fault> {
        let wanted = BTreeSet::from([file]);
        let found = match record.searched <= last {
            true => {
                let _turn = self.log_searches.acquire().await;
                self.search_log(group, record.searched, last, &wanted)
                    .await?
            }
            // The nearest replica lags behind, or a backup was restored.
            false => self.naming_entries(group, record.searched, &wanted).await?,
        };
        if let Some(&seq) = found.seqs.values().flatten().last() {
            self.named(seq, vec![file]);
            return Ok(());
        }
        let is_readable = (found.is_complete && !found.lacks_bodies)
            || self.has_nearby_use(group, file, record).await?
            || self.has_other_use(group, file, record).await?;
        is_readable.ok_or_else(missing)
    }

    /// Returns true if the file is no longer in use, and then tells its replicas to withdraw it. If
    /// its newest message still exists, this reads only that message and the head.
    async fn ask_log(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let may_have_ended = match record.seqs.is_empty() {
            true => Ok(true),
            false => self.have_entries_ended(group, &record.seqs).await,
        };
        if may_have_ended == Ok(false) || self.has_nearby_use(group, file, record).await? {
            return Ok(false);
        }
        if !may_have_ended? || self.has_other_use(group, file, record).await? {
            return Ok(false);
        }
        self.recalled(record.seqs.clone(), vec![file]);
        Ok(true)
    }

    /// Whether all of these sorted entries are recalled or cut.
    async fn have_entries_ended(&self, group: GroupId, seqs: &[u64]) -> Result<bool, Fault> {
        let (earlier, newest) = seqs.split_at(seqs.len().saturating_sub(1));
        for seqs in [newest, earlier] {
            if !seqs.is_empty() {
                let (_, ended) = self.ended_entries(group, seqs).await?;
                if !seqs.iter().all(|seq| ended.contains(seq)) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Whether a tentative message, or a row in the nearest replica of the group, refers to the
    /// file.
    pub(crate) async fn has_nearby_use(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let names_file = |entry: &SealedEntry| files_of(entry).contains(&file);
        Ok(self.cluster_port.tentative(&group).iter().any(names_file)
            || self.is_in_nearest_rows(group, file, record).await?)
    }

    /// Whether the group's home refers to the file in a row, or in an entry that the file's record
    /// lacks. Tells the file's replicas about such an entry.
    async fn has_other_use(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let files = vec![(file, Arc::clone(record))];
        if self
            .without_files_of_rows(group, files, None)
            .await?
            .is_empty()
        {
            return Ok(true);
        }
        let wanted = BTreeSet::from([file]);
        let found = self
            .all_naming_entries(group, self.search_start(record), &wanted)
            .await?;
        let named = found.seqs.into_values().flatten();
        match named.filter(|seq| !record.seqs.contains(seq)).max() {
            Some(missed) => {
                self.named(missed, vec![file]);
                Ok(true)
            }
            None => Ok(false),
        }
    }
}
