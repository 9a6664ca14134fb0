//! Writes the archive parts of one group to the S3 bucket, and proposes the rows that describe
//! them. A part is a range of the group's entries that is stored as one object.

use std::sync::Arc;

use folkmoot_chat::cut_plan::{CUT_BYTES, Planner};
use folkmoot_chat::has_held_member;
use folkmoot_consensus::Sequencer;
use folkmoot_replication::meta::is_held_for_hook;
use folkmoot_replication::meta::setting_creators::BUCKET_KEYS;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys::slots::has_slot;
use folkmoot_storage::{StoreError, archive, log};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{
    AddPart, ArchiveSetting, Command, CutLog, HomePhase, LogSlice, PartValue, ReplacePart,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, safeguard};

use crate::leader::cuts::Cuts;
use crate::read::local_reads::storage;
use crate::read::log_proof::Page;
use crate::shared::Shared;
use crate::view::ClusterView;

/// Maximum number of parts that one group adds or rewrites before the other groups have their turn.
const PARTS: usize = 100;

pub(super) enum Failure {
    /// The bucket does not accept objects, so the other groups need not try.
    Bucket(Fault),
    /// The failure concerns only this group, so the other groups continue.
    Group(Fault),
}

impl From<Fault> for Failure {
    fn from(fault: Fault) -> Self {
        Self::Group(fault)
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        Self::Group(storage(error))
    }
}

/// The archive work that is due for a group.
#[derive(Default)]
struct Due {
    /// The next part to write: the seq before its first entry, and the seq of its last.
    next: Option<(u64, u64)>,
    /// The seq up to which entries within the group's first part have expired, with the command
    /// that deletes them.
    cut: Option<(u64, CutLog)>,
    /// The last seq of each part whose object still contains recalled or erased content.
    stale: Vec<u64>,
}

/// The age in milliseconds at which entries move into the bucket. `None`: no entries move, because
/// archiving is off or the bucket is paused. Rewrites go on, because they only remove content.
fn age_for_new_parts(setting: Option<ArchiveSetting>, view: &ClusterView) -> Option<u64> {
    let is_paused = BUCKET_KEYS.iter().any(|key| view.is_address_paused(key));
    let age_ms = setting?.after_ms;
    (age_ms > 0 && !is_paused).then_some(age_ms)
}

/// Updates the archived parts of one group.
pub(super) struct GroupParts<'a> {
    pub(super) cuts: &'a Cuts,
    pub(super) shared: &'a Shared,
    pub(super) shard: &'a Shard,
    pub(super) group: GroupId,
}

impl GroupParts<'_> {
    /// Rewrites and adds the group's parts that are due. Returns whether more work is due at once.
    pub(super) async fn update(self) -> Result<bool, Failure> {
        let Due {
            mut next,
            cut,
            stale,
        } = self.due()?;
        let mut result = Ok(stale.len() == PARTS);
        let mut rewrites = Vec::from_iter(cut.map(|(seq, cut)| (seq, Some(cut))));
        rewrites.extend(stale.into_iter().map(|last| (last, None)));
        for (seq, cut) in rewrites {
            match self.replace(seq, cut).await {
                // A lost object must not stop the other parts.
                Err(failure @ Failure::Group(_)) => result = Err(failure),
                replaced => replaced?,
            }
        }
        for _ in 0..PARTS {
            let Some((after, last)) = next else {
                return result;
            };
            self.add(after, last).await?;
            next = self.due()?.next;
        }
        Ok(true)
    }

    fn due(&self) -> Result<Due, StoreError> {
        let (group, voter, mut due) = (&self.group, &self.cuts.voter, Due::default());
        let (placement, home) = (self.shared.view.placement(), self.cuts.home(group)?);
        let read = self.shard.place(*group).keyspace(&*self.shared.store);
        let is_mine = voter.raft.status().is_leader
            && has_slot(voter.extent.slots(), group)
            && home.is_none_or(|home| home.phase() == HomePhase::Here);
        let head = log::read_head(&read, group)?.filter(|_| is_mine);
        let (Some(head), Some(retention)) = (head, &placement.state().retention) else {
            return Ok(due);
        };
        let limits = retention.enforced.unwrap_or_default();
        let now_ms = self.shared.stamps.wall_ms();
        let planner = Planner::new(&read, *group, &head, limits, now_ms)?
            .held_for_hook(is_held_for_hook(placement.state(), group, now_ms));
        if let Some(age_ms) = age_for_new_parts(retention.archive, &self.shared.view) {
            let (after, sizes) = (head.seq_before_stored(), self.shared.archive.sizes);
            let last = (after + sizes.most).min(head.seq.saturating_sub(sizes.newest));
            let first_undelivered = || {
                self.cuts
                    .first_undelivered(&read, group, &head, home.as_ref())
            };
            let last =
                planner.end_of_next_part(after + sizes.least..=last, age_ms, first_undelivered)?;
            due.next = last.map(|last| (after, last));
        }
        let pause_ms = self.cuts.progress.purge_every.as_millis() as u64;
        if let Some(seq) = planner.floor_within_part(pause_ms)?
            && !retention.is_held(group)
            && !has_held_member(&read, group, retention)?
        {
            let cut = CutLog {
                meta_version: placement.state().version,
                limits: retention.enforced,
                step: Some(Step::Floor(seq)),
            };
            due.cut = Some((seq, cut));
        }
        for (key, _) in log::read_rows_of(&read, group, RowKind::StalePart, &[], PARTS)? {
            if let RowKey::StalePart(last) = key {
                due.stale.push(last);
            }
        }
        Ok(due)
    }

    async fn add(&self, after: u64, last: u64) -> Result<(), Failure> {
        // The semaphore is never closed.
        let _turn = self.shared.archive.writers.acquire().await;
        let (slice, _) = self.stored(after, last).await?;
        let add = AddPart::of(&slice.entries);
        let mut add = add.map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        let part = Part {
            last: add.last,
            value: add.part.unwrap_or_default(),
        };
        add.part = Some(self.put(part, &slice).await?);
        let now;
        (now, add.read_to) = self.stored(after, add.last).await?;
        if safeguard!(PartUpToDate, now != slice) {
            return Err(
                Fault::new(Code::Conflict, "an entry was recalled during the upload").into(),
            );
        }
        Ok(self.propose(Op::AddPart(add)).await?)
    }

    /// Reads the entries of a new part. Also returns the seq up to which all recalls have been
    /// applied to them.
    async fn stored(&self, after: u64, last: u64) -> Result<(LogSlice, u64), Fault> {
        let (reads, place) = (Arc::clone(&self.shared.reads), self.shard.place(self.group));
        let page = Page {
            after,
            before: last + 1,
            limit: (last - after) as usize,
            max_bytes: CUT_BYTES,
            backward: false,
        };
        let read = move || Ok(reads.uncached(&place, &page));
        self.cuts.blocking.on_store(read).await.map_err(storage)?
    }

    /// Rewrites the part that contains the entry `seq`. With `cut`, the new part begins after that
    /// entry.
    async fn replace(&self, seq: u64, cut: Option<CutLog>) -> Result<(), Failure> {
        let _turn = self.shared.archive.writers.acquire().await;
        let place = self.shard.place(self.group);
        let rows = archive::part_and_recalls(
            &place.keyspace(&*self.shared.store.snapshot()),
            &self.group,
            seq,
        )?;
        let Some((part, stale)) = rows.filter(|(_, stale)| cut.is_some() || stale.changed > 0)
        else {
            return Ok(());
        };
        let read = self.shared.archive.get(self.group, &part).await;
        let mut slice = read.map_err(|fault| {
            let (last, group) = (part.last, self.group);
            Fault::new(
                fault.code,
                format!("part {last} of {group}: {}", fault.detail),
            )
        })?;
        for (at, entry) in (part.after() + 1..).zip(std::mem::take(&mut slice.entries)) {
            match cut.is_some() && at <= seq {
                true => slice.chain_before = entry.chain,
                false => slice.entries.push(stale.current(at, &entry)),
            }
        }
        let (last, old_object) = (part.last, part.value.object.clone());
        let PartValue {
            object, hash, size, ..
        } = self.put(part, &slice).await?;
        let replace = ReplacePart {
            last,
            old_object,
            object,
            hash,
            size,
            stale_changed: stale.changed,
            cut,
            floor_chain: slice.chain_before,
        };
        self.propose(Op::ReplacePart(replace)).await?;
        if cut.is_some() {
            // Schedule another cut: the deleted entries may have more reactions than one command
            // removes.
            self.cuts
                .deadlines
                .send_if_modified(|groups| groups.insert(self.group));
        }
        Ok(())
    }

    async fn put(&self, part: Part, slice: &LogSlice) -> Result<PartValue, Failure> {
        let written = self
            .shared
            .archive
            .put((self.group, part), slice, &*self.shared.random);
        written.await.map_err(Failure::Bucket)
    }

    async fn propose(&self, op: Op) -> Result<(), Fault> {
        let command = Command::for_group(&self.group, op);
        let outcome = self.shared.router.propose_one(self.shard, command);
        outcome.await.map(drop)
    }
}

#[cfg(test)]
mod tests;
