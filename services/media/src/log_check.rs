//! Asks the log whether a file may still be read. Its record can be out of date for an hour: the
//! owner was down during the recall, or the store did not take the change.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use folkmoot_ports::MediaService;
use folkmoot_ports::media::files_of;
use folkmoot_wire::proto::{DescribeObject, SealedEntry, StoredObject, media_reply, media_request};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, limits};
use moka::Expiry;
use moka::future::Cache;
use tokio::time::timeout;

use crate::Media;
use crate::naming_entries::Trace;
use crate::objects::{FRESH, RECORDS};

/// With S3, an owner that is down must not hold up an uploader for longer.
const OWNER_WAIT: Duration = Duration::from_secs(1);
/// After a search that did not reach the end of the log, this many of the newest entries are searched.
const NEWEST_ENTRIES: u64 = 10_000;
/// How long an answer counts that may soon change. Meanwhile, readers start no further search.
pub(crate) const BRIEFLY: Duration = Duration::from_secs(1);

/// A file, and whether it is new and its record has no message.
type Question = (ObjectId, bool);
/// Whether the file has ended.
type Answer = Result<bool, Fault>;
pub(crate) type LogAnswers = Cache<Question, Answer>;

struct Lifetimes;

impl Expiry<Question, Answer> for Lifetimes {
    fn expire_after_create(
        &self,
        (_, is_new): &Question,
        answer: &Answer,
        _: Instant,
    ) -> Option<Duration> {
        Some(match answer {
            // Its uploader may be about to send it.
            Ok(true) if *is_new => BRIEFLY,
            Ok(_) => FRESH,
            Err(_) => BRIEFLY,
        })
    }
}

pub(crate) fn log_answers() -> LogAnswers {
    let answers = Cache::builder().max_capacity(RECORDS);
    answers.expire_after(Lifetimes).build()
}

impl Media {
    /// Whether `user` may no longer read or send this file. `None` is never its uploader.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn has_ended(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        user: Option<UserId>,
    ) -> Result<bool, Fault> {
        let age_ms = self.cluster_port.wall_ms().saturating_sub(record.made_ms);
        let is_new = record.seqs.is_empty() && age_ms <= limits::MEDIA_UNUSED.as_millis() as u64;
        // It may be a draft, and the uploader could as well upload it again.
        if is_new && user.is_some_and(|user| record.user == user.to_bytes()) {
            return Ok(self.is_withdrawn_at_owner(file).await);
        }
        let answer = Box::pin(self.ask_log(group, file, record, is_new));
        self.log_answers.get_with((file, is_new), answer).await
    }

    /// For a file whose newest message lives, this reads only that message and the head.
    async fn ask_log(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
        is_new: bool,
    ) -> Result<bool, Fault> {
        let may_have_ended = match record.seqs.is_empty() {
            true => Ok(true),
            false => self.have_entries_ended(group, &record.seqs).await,
        };
        let names_file = |entry: &SealedEntry| files_of(entry).contains(&file);
        if may_have_ended == Ok(false)
            || self.cluster_port.tentative(&group).iter().any(names_file)
            || self.is_in_nearest_rows(group, file, record).await?
            || is_new && !self.may_have_been_recalled(group, file, record).await?
        {
            return Ok(false);
        }
        if !may_have_ended? || self.has_other_use(group, file, record).await? {
            return Ok(false);
        }
        self.recalled(record.seqs.clone(), vec![file]);
        Ok(true)
    }

    /// If a full bucket has refused the withdrawal, only the owner has it.
    async fn is_withdrawn_at_owner(&self, file: ObjectId) -> bool {
        if !self.records.objects.is_shared() || self.is_owner(&file) {
            return false;
        }
        let describe = media_request::What::Describe(DescribeObject {});
        matches!(
            timeout(OWNER_WAIT, self.ask_owner(&file, describe)).await,
            Ok(Ok(media_reply::What::Object(record))) if record.withdrawn_ms > 0
        )
    }

    /// The record may have missed both a message and its recall, and the log does not say which files
    /// a recalled message had. So any such message since the upload may have been that of this file.
    async fn may_have_been_recalled(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &StoredObject,
    ) -> Result<bool, Fault> {
        match self.first_trace(group, record.searched, file).await? {
            Trace::None => Ok(false),
            Trace::Named(seq) => {
                self.named(seq, vec![file]);
                Ok(false)
            }
            Trace::Unknown => Ok(true),
        }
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
