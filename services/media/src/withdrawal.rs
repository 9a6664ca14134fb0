//! Deletes a file in two steps. It is *withdrawn* at once, so that nobody can read it. It is
//! deleted once all regions have confirmed that no report needs it, because even a region that is
//! cut off still accepts reports.
//!
//! A message whose attachments have passed the check may still be in flight, and would bring the
//! file back. So the deletion waits for a grace period, during which all regions must answer and
//! can hand over their tentative messages. A *record* is a file's metadata. The store's *fence*
//! keeps all files while another copy of the cluster, such as the original of a restored one, may
//! need them.

use std::sync::{Arc, PoisonError};
use std::time::Duration;

use folkmoot_actions::cases::awaited_files;
use folkmoot_ports::restored;
use folkmoot_wire::limits::reports::{CASE_KEEP_MS, SILENT_REGION_MS};
use folkmoot_wire::proto::{DescribeObject, StoredObject, media_reply, media_request};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits};
use tokio::time::{Instant, timeout};

use crate::Media;
use crate::objects::UNDATED;

/// For this long after a region has failed to answer, `is_awaited` fails without asking again.
const PAUSE: Duration = Duration::from_secs(10);
/// Timeout for asking the owner of a file in S3 whether it has withdrawn the file.
const OWNER_WAIT: Duration = Duration::from_secs(1);
/// For this long after a restored cluster has chosen its fencing token, its original may still
/// withdraw files.
const HANDOVER_MS: u64 = 60_000;

impl Media {
    /// Calls `is_named`, which may update the file's record and returns whether the file is still
    /// in use. If it is not, withdraws the file and tries to delete it. If it is too early for
    /// that, a later search for unused files deletes it.
    pub(crate) async fn withdraw_unless(
        &self,
        group: GroupId,
        file: ObjectId,
        is_named: impl Fn(&mut StoredObject) -> bool,
    ) -> Result<(), Fault> {
        let now_ms = self.cluster_port.wall_ms();
        let (mut after, mut was_undated) = (StoredObject::default(), false);
        let withdraw = |record: &mut StoredObject| {
            was_undated = record.withdrawn_ms == UNDATED;
            record.withdrawn_ms = match (is_named(record), record.withdrawn_ms) {
                (true, _) => 0,
                (false, 0 | UNDATED) => now_ms,
                (false, earlier) => earlier,
            };
            if record.withdrawn_ms == 0 {
                record.unneeded_ms = 0;
            }
            after = record.clone();
            true
        };
        // Go on after a failure: a full store fails here, and has room only after the deletion.
        let stored = self.records.change(&file, withdraw).await;
        let (withdrawn_ms, awaited_ms) = (after.withdrawn_ms, after.awaited_ms);
        if withdrawn_ms == 0 || self.records.is_keeping_all() {
            return stored;
        }
        let is_overdue = now_ms >= withdrawn_ms.max(awaited_ms) + SILENT_REGION_MS;
        let answer = match is_overdue {
            // Bypass the pause of `Self::is_awaited`: one of the regions that do answer may need
            // the file.
            true => awaited_files::is_awaited(&*self.cluster_port, group, file).await,
            false => self.is_awaited(group, file).await,
        };
        match answer {
            Ok(true) if now_ms < withdrawn_ms + CASE_KEEP_MS => {
                let note = |record: &mut StoredObject| {
                    (record.awaited_ms, record.unneeded_ms) = (now_ms, 0);
                    true
                };
                stored.and(self.records.change(&file, note).await)
            }
            Err(_) if !is_overdue && after.unneeded_ms == 0 => stored,
            Err(_) if !is_overdue => stored.and(self.note_unneeded(file, 0).await),
            _ => {
                if let Some(since_ms) = self.in_grace_since(&after, now_ms) {
                    let noted = self.note_unneeded(file, since_ms).await;
                    // A store without room for the note must not stay full for ever.
                    let has_waited = was_undated || now_ms >= withdrawn_ms + self.grace_ms;
                    if noted.is_ok() || !has_waited {
                        return stored.and(noted);
                    }
                }
                self.records.change(&file, is_named).await
            }
        }
    }

    /// Returns the record of a withdrawn file as it was before, if a restore has undone the reason:
    /// the original cluster has withdrawn the file, and this cluster's log or rows name it. The
    /// stored record changes only with the next search, and not before the cluster is live.
    ///
    /// # Errors
    /// When the log cannot tell.
    pub(crate) async fn as_before_withdrawal(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &StoredObject,
    ) -> Result<Option<Arc<StoredObject>>, Fault> {
        let placement = self.cluster_port.placement();
        let state = placement.state();
        let is_by_original = restored::is_paused(state)
            || record.withdrawn_ms < restored::live_since_ms(state).saturating_add(HANDOVER_MS);
        if !is_by_original || !restored::is_restored_after(state, record.made_ms) {
            return Ok(None);
        }
        let before = StoredObject {
            withdrawn_ms: 0,
            unneeded_ms: 0,
            ..record.clone()
        };
        let mut files = [(file, Arc::new(before))];
        self.drop_undone_entries(group, &mut files).await?;
        let [(_, before)] = files;
        let is_named = !before.seqs.is_empty() || self.has_nearby_use(group, file, &before).await?;
        Ok(is_named.then_some(before))
    }

    /// Asks the node that received the upload (the owner) for a file's record, and returns it if
    /// the file is withdrawn. An owner that must keep all files for a copy of the cluster
    /// records withdrawals only locally. So this node asks if it must keep all files too. It always
    /// asks about the files of a self group: no log shows that a profile picture was removed, and
    /// the owner may be the only node that keeps all files.
    pub(crate) async fn withdrawal_at_owner(
        &self,
        file: &ObjectId,
        group: Option<GroupId>,
    ) -> Option<Arc<StoredObject>> {
        let may_be_picture = group.is_some_and(|group| group.self_user().is_some());
        let has_left = || self.cluster_port.placement().has_left(self.owner(file));
        if !(may_be_picture || self.records.is_keeping_all()) || has_left() {
            return None;
        }
        let what = media_request::What::Describe(DescribeObject {});
        match timeout(OWNER_WAIT, self.ask_owner(file, what)).await {
            Ok(Ok(media_reply::What::Object(record))) if record.withdrawn_ms > 0 => {
                let record = Arc::new(record);
                self.records.remember(*file, Arc::clone(&record)).await;
                Some(record)
            }
            Ok(Ok(_)) => None,
            _ => {
                let old = self.records.old(file, Code::Unavailable.into()).await;
                old.ok().filter(|record| record.withdrawn_ms > 0)
            }
        }
    }

    /// Writes local withdrawal records to the shared store, so that all nodes see which profile
    /// pictures were removed while the fence kept all files.
    pub async fn store_withdrawals(&self) {
        if let Err(fault) = self.records.store_withdrawals().await {
            tracing::warn!(%fault, "cannot store the records of withdrawn files: the next search does");
        }
    }

    /// For a file that no report needs, returns the start of its grace period, or `None` if it can
    /// be deleted now.
    fn in_grace_since(&self, record: &StoredObject, now_ms: u64) -> Option<u64> {
        // A new file that no message has named gets no grace period: only a moderator or an erasure
        // can have withdrawn it.
        let is_new = now_ms < record.made_ms + limits::MEDIA_UNUSED.as_millis() as u64;
        let is_removed = is_new && record.seqs.is_empty();
        let since_ms = match record.unneeded_ms {
            0 => now_ms,
            earlier => earlier,
        };
        (!is_removed && now_ms < since_ms + self.grace_ms).then_some(since_ms)
    }

    /// Records since when no report has needed a withdrawn file. 0 resets its grace period.
    async fn note_unneeded(&self, file: ObjectId, since_ms: u64) -> Result<(), Fault> {
        let note = |record: &mut StoredObject| {
            // A message may have brought it back meanwhile.
            if record.withdrawn_ms > 0 {
                record.unneeded_ms = since_ms;
            }
            true
        };
        self.records.change(&file, note).await
    }

    /// Whether a report still needs this file.
    ///
    /// # Errors
    /// When a region does not answer, or failed to answer within the last [`PAUSE`].
    pub(crate) async fn is_awaited(&self, group: GroupId, file: ObjectId) -> Result<bool, Fault> {
        let silent = || {
            Fault::new(
                Code::Unavailable,
                "a region does not say whether a file was reported",
            )
        };
        let unanswered_at = || {
            self.unanswered_at
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
        };
        if unanswered_at().is_some_and(|at| at.elapsed() < PAUSE) {
            return Err(silent());
        }
        if let Ok(is_awaited) = awaited_files::is_awaited(&*self.cluster_port, group, file).await {
            return Ok(is_awaited);
        }
        *unanswered_at() = Some(Instant::now());
        Err(silent())
    }
}
