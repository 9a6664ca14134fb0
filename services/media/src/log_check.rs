//! Asks the log whether a file may still be read. Its record can be out of date for an hour: the
//! owner was down during the recall, or the store did not take the change.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use folkmoot_ports::MediaService;
use folkmoot_ports::media::files_of;
use folkmoot_replication::meta::supports;
use folkmoot_wire::entry::files::days_since;
use folkmoot_wire::proto::{SealedEntry, StoredObject, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits, version};
use futures_util::future::try_join_all;
use moka::Expiry;
use moka::future::Cache;

use crate::Media;
use crate::objects::{FRESH, RECORDS};

/// After a search that did not reach the end of the log, this many of the newest entries are searched.
const NEWEST_ENTRIES: u64 = 10_000;
/// After the log could not tell, readers start no further search for this long.
const AFTER_FAILURE: Duration = Duration::from_secs(1);

/// Whether the file has ended.
type Answer = Result<bool, Fault>;
pub(crate) type LogAnswers = Cache<ObjectId, Answer>;

struct Lifetimes;

impl Expiry<ObjectId, Answer> for Lifetimes {
    fn expire_after_create(&self, _: &ObjectId, answer: &Answer, _: Instant) -> Option<Duration> {
        Some(if answer.is_ok() { FRESH } else { AFTER_FAILURE })
    }
}

pub(crate) fn log_answers() -> LogAnswers {
    let answers = Cache::builder().max_capacity(RECORDS);
    answers.expire_after(Lifetimes).build()
}

impl Media {
    /// Whether nobody may read or send this file any longer.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn has_ended(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let answer = Box::pin(async {
            let age_ms = self.cluster_port.wall_ms().saturating_sub(record.made_ms);
            if !record.seqs.is_empty() || age_ms > limits::MEDIA_UNUSED.as_millis() as u64 {
                return self.ask_log(group, file, record).await;
            }
            let seqs = self.missed_entries(group, file, record.made_ms).await?;
            let Some(&newest) = seqs.last() else {
                return Ok(false);
            };
            let record = Arc::new(StoredObject {
                seqs,
                ..StoredObject::clone(record)
            });
            let has_ended = self.ask_log(group, file, &record).await?;
            if !has_ended {
                self.named(newest, vec![file]);
            }
            Ok(has_ended)
        });
        self.log_answers.get_with(file, answer).await
    }

    /// For each day since an upload of the last day, the last entry that has named the file.
    async fn missed_entries(
        &self,
        group: GroupId,
        file: ObjectId,
        made_ms: u64,
    ) -> Result<Vec<u64>, Fault> {
        // Older voters refuse the key of such a row.
        if !supports(
            self.cluster_port.placement().state(),
            version::APPLY_MODERATION,
        ) {
            return Ok(Vec::new());
        }
        let days = days_since(made_ms, self.cluster_port.wall_ms());
        let reads = days.map(|day| self.cluster_port.row(group, RowKey::SentFile(day, file)));
        let rows = try_join_all(reads).await?.into_iter().flatten();
        let seqs = rows.filter_map(|row| match row.value? {
            row::Value::SentFile(sent) => Some(sent.seq),
            _ => None,
        });
        Ok(Vec::from_iter(seqs.collect::<BTreeSet<u64>>()))
    }

    /// For a file whose newest message lives, this reads only that message and the head.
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
        let names_file = |entry: &SealedEntry| files_of(entry).contains(&file);
        if may_have_ended == Ok(false)
            || self.cluster_port.tentative(&group).iter().any(names_file)
            || self.is_in_nearest_rows(group, file, record).await?
        {
            return Ok(false);
        }
        if !may_have_ended? || self.has_other_use(group, file, record).await? {
            return Ok(false);
        }
        self.recalled(record.seqs.clone(), vec![file]);
        Ok(true)
    }

    /// Whether all of these sorted entries have ended.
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

    /// Whether the home has a row with the file, or an entry that the record has missed.
    async fn has_other_use(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let files = vec![(file, Arc::clone(record))];
        if self.without_files_of_rows(group, files).await?.is_empty() {
            return Ok(true);
        }
        let wanted = BTreeSet::from([file]);
        let mut found = self.naming_entries(group, record.searched, &wanted).await?;
        let is_unknown = record.seqs.is_empty() && !found.is_complete;
        if is_unknown && found.seqs.is_empty() {
            // A scheduled message can enter a busy log long after the upload.
            let after = self.head_of(group).await?.saturating_sub(NEWEST_ENTRIES);
            found = self.naming_entries(group, after, &wanted).await?;
        }
        let named = found.seqs.into_values().flatten();
        match named.filter(|seq| !record.seqs.contains(seq)).max() {
            Some(missed) => {
                self.named(missed, vec![file]);
                Ok(true)
            }
            None if is_unknown => {
                let detail = "the message of this file has not been found yet";
                Err(Fault::new(Code::Unavailable, detail))
            }
            None => Ok(false),
        }
    }
}
