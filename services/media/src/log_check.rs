//! Asks the log whether a file may still be read. Its record can be out of date for an hour: the
//! owner was down during the recall, or the store did not take the change.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::MediaService;
use folkmoot_ports::media::files_of;
use folkmoot_wire::proto::{DescribeObject, SealedEntry, StoredObject, media_reply, media_request};
use folkmoot_wire::{Fault, GroupId, ObjectId, limits};
use tokio::time::timeout;

use crate::Media;

/// With S3, an owner that is down must not hold up its files for longer.
const OWNER_WAIT: Duration = Duration::from_secs(1);

impl Media {
    /// Whether the next search would withdraw this file. The answer counts for as long as a record
    /// in memory does.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn has_ended(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        let answer = Box::pin(self.ask_log(group, file, record));
        let answer = self.log_answers.try_get_with(file, answer).await;
        answer.map_err(Arc::unwrap_or_clone)
    }

    /// For a file whose newest message lives, this reads only that message and the head.
    async fn ask_log(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &Arc<StoredObject>,
    ) -> Result<bool, Fault> {
        if record.seqs.is_empty() && self.is_withdrawn_at_owner(file).await {
            return Ok(true);
        }
        let may_have_ended = self.may_have_ended(group, record).await;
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

    /// The log has no trace of the files of a recalled message. If the record in a full bucket has
    /// none of the message either, only the owner knows. Without the owner, the bucket decides.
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

    /// Whether all entries in the record have ended, or a day has passed without one.
    async fn may_have_ended(&self, group: GroupId, record: &StoredObject) -> Result<bool, Fault> {
        let Some((newest, earlier)) = record.seqs.split_last() else {
            let age_ms = self.cluster_port.wall_ms().saturating_sub(record.made_ms);
            return Ok(age_ms > limits::MEDIA_UNUSED.as_millis() as u64);
        };
        for seqs in [&[*newest], earlier] {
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
        let found = self.naming_entries(group, record.searched, &wanted).await?;
        let mut missed: Vec<u64> = found.seqs.into_values().flatten().collect();
        missed.retain(|seq| !record.seqs.contains(seq));
        if let Some(newest) = missed.last() {
            self.named(*newest, vec![file]);
        }
        Ok(!missed.is_empty() || record.seqs.is_empty() && !found.is_complete)
    }
}
