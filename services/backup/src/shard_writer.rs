//! Saves the log and the state of one shard, while this node leads it. A *state* is a snapshot of
//! the shard, split into *pages*. A *piece* is a range of its Raft log.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_chat::slots_held;
use folkmoot_consensus::export::{LogPart, StatePages, applied_index, read_log};
use folkmoot_consensus::{RaftShard, Range, Sequencer, is_installing};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::state_ranges;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Read, Store, Table, keys};
use folkmoot_wire::ShardId;
use futures_util::stream::{FuturesOrdered, TryStreamExt};
use parking_lot::Mutex;
use prost::Message;
use tokio::task::spawn_blocking;

use crate::catalog::{CLOCKS_DIFFER_MS, Catalog, ShardObjects};
use crate::contents::{Batches, CommittedBatch, Point, digest_of_groups};
use crate::names::{Series, Week, label_of};
use crate::repository::{Damaged, Repository};

/// A piece of the log ends after this many bytes.
const PIECE_BYTES: usize = 4 * 1024 * 1024;
/// With more unsaved entries than this, the next piece of the log is saved at once, not at its
/// usual time each minute. The replica keeps only five times as many entries.
const UNSAVED_MAX: u64 = 10_000;
/// Approximate maximum number of batches that a restore replays. Beyond it, a new state is saved.
/// More frequent states would cost much and save little: active groups are spread over all keys, so
/// most pages change within a day.
const REPLAY_MAX: u64 = 5_000_000;
/// Maximum number of a state's pages that are uploaded concurrently.
const PAGES_AT_ONCE: usize = 4;

/// The error that the backup has entries which the shard lacks. They must not mix with the shard's
/// future entries.
#[derive(Debug, thiserror::Error)]
#[error(
    "the backup has newer entries of shard {0} than the shard itself, as after an old data folder was put back"
)]
pub struct Diverged(ShardId);

/// How much of a shard the backup contains.
#[derive(Default)]
struct Progress {
    /// The index of the last saved entry. `None` until this writer has checked the backup.
    saved: Option<u64>,
    /// The saved log has no gap after this index.
    gapless_after: u64,
    /// The log index and the object name of the last mark, which records where the log ended at a
    /// given time.
    mark: Option<(u64, String)>,
    /// The time of the last mark.
    marked_ms: u64,
    /// The log index and the week of the last saved state, if the saved log continues it without a
    /// gap.
    state: Option<(u64, Week)>,
    /// The latest time to which the shard can be restored or, if there is none yet, when this
    /// writer started.
    safe_ms: u64,
    /// The shard can be restored to any time between this one and `safe_ms`.
    from_ms: u64,
    /// Whether a listing of the backup has confirmed that it contains `state` and the log after it.
    is_verified: bool,
    /// Whether saved objects have disappeared from the backup since the last
    /// [`ShardWriter::take_loss`].
    has_lost: bool,
}

/// Caches the names of each week's pages in the backup. All shards share these pages, so one round
/// of checks lists them only once.
#[derive(Default)]
pub struct ListedPages(BTreeMap<Week, BTreeSet<String>>);

impl ListedPages {
    /// Whether the backup has the restore point called `name`, and all pages of its state.
    async fn has_state(
        &mut self,
        repository: &Repository,
        week: Week,
        name: &str,
    ) -> anyhow::Result<bool> {
        let point: Point = match repository.find(name).await {
            Ok(Some(json)) => serde_json::from_slice(&json)?,
            Err(error) if !error.is::<Damaged>() => return Err(error),
            _ => return Ok(false),
        };
        let has_all = |names: &BTreeSet<String>| point.pages.iter().all(|it| names.contains(it));
        if self.0.get(&week).is_some_and(has_all) {
            return Ok(true);
        }
        let listed = repository.storage.list(&week.state_folder()).await?;
        let names: BTreeSet<String> = listed.into_iter().map(|object| object.name).collect();
        let is_complete = has_all(&names);
        self.0.insert(week, names);
        Ok(is_complete)
    }
}

/// Saves one shard. One task may save its log while another one saves its state.
pub struct ShardWriter {
    pub shard: ShardId,
    pub raft: Arc<RaftShard>,
    series: Series,
    progress: Mutex<Progress>,
}

impl ShardWriter {
    /// A writer that continues where the last leader stopped.
    #[must_use]
    pub fn new(shard: ShardId, raft: Arc<RaftShard>, series: Series, now_ms: u64) -> Self {
        let progress = Mutex::new(Progress {
            safe_ms: now_ms,
            ..Progress::default()
        });
        Self {
            shard,
            raft,
            series,
            progress,
        }
    }

    /// The latest time to which the shard can be restored or, if there is none yet, when this
    /// writer started.
    #[must_use]
    pub fn safe_ms(&self) -> u64 {
        self.progress.lock().safe_ms
    }

    /// The shard can be restored to any time between this one and [`Self::safe_ms`]. After a new
    /// state, this time is later than `safe_ms` until the log is saved again.
    #[must_use]
    pub fn restorable_from_ms(&self) -> u64 {
        self.progress.lock().from_ms
    }

    /// The index of the last entry in the backup. `None` until this writer has checked the backup.
    #[must_use]
    pub fn saved_index(&self) -> Option<u64> {
        self.progress.lock().saved
    }

    /// Whether the backup has a state of the shard, and the log since then.
    #[must_use]
    pub fn is_restorable(&self) -> bool {
        self.progress.lock().state.is_some()
    }

    /// Whether unsaved entries may soon be lost, because this replica will purge them, or will be
    /// replaced by voters that begin with a snapshot.
    #[must_use]
    pub fn is_urgent(&self, placement: &Placement) -> bool {
        let shard = placement.shard(self.shard);
        let changes_voters = shard.is_some_and(|shard| !shard.next.is_empty());
        let unsaved_max = if changes_voters { 0 } else { UNSAVED_MAX };
        let saved = self.progress.lock().saved;
        saved.is_some_and(|saved| self.raft.status().last_applied > saved + unsaved_max)
    }

    /// Whether it is time to save the state.
    #[must_use]
    pub fn needs_state(&self, now_ms: u64) -> bool {
        let progress = self.progress.lock();
        let Some(saved) = progress.saved else {
            return false;
        };
        progress.state.is_none_or(|(index, week)| {
            week != Week::of(self.series, now_ms) || saved > index + REPLAY_MAX
        })
    }

    /// Saves all entries that were committed before `now_ms`.
    ///
    /// # Errors
    /// When this node no longer leads or the repository fails; [`Diverged`].
    pub async fn save_log(
        &self,
        repository: &Repository,
        journal: &Arc<dyn Store>,
        now_ms: u64,
    ) -> anyhow::Result<()> {
        let week = Week::of(self.series, now_ms);
        let known = self.progress.lock().saved;
        let found = match known {
            Some(saved) => Some(saved),
            None => self.resume(repository, week).await?,
        };
        let committed = self.raft.linearizable().await?;
        let is_new = self.shard.0 >= self.series.first_new_shard;
        let mut saved = match found {
            Some(saved) if saved > committed => return Err(Diverged(self.shard).into()),
            Some(saved) => saved,
            None if is_new => 0,
            // The first state will contain the entries so far.
            None => committed,
        };
        self.note_saved(saved);
        while saved < committed {
            let piece = self.save_piece(repository, journal, week, (saved, committed));
            let (after, last) = piece.await?;
            if after > saved {
                self.note_gap(after);
            }
            saved = last;
            self.note_saved(saved);
        }
        self.mark(repository, week, saved, now_ms).await
    }

    /// Saves the rest of the log when this node no longer leads. The next leader may not have these
    /// entries, because it began with a snapshot.
    ///
    /// # Errors
    /// When the journal or the repository fails.
    pub async fn save_log_tail(
        &self,
        repository: &Repository,
        journal: &Arc<dyn Store>,
        now_ms: u64,
    ) -> anyhow::Result<()> {
        let week = Week::of(self.series, now_ms);
        let applied = self.raft.status().last_applied;
        let mut saved = self.progress.lock().saved.unwrap_or(applied);
        while saved < applied {
            let piece = self.save_piece(repository, journal, week, (saved, applied));
            (_, saved) = piece.await?;
        }
        Ok(())
    }

    /// Saves one piece of the log: the first entries of the range `entries` that the journal still
    /// has. Returns the index before the piece, and the piece's last index.
    async fn save_piece(
        &self,
        repository: &Repository,
        journal: &Arc<dyn Store>,
        week: Week,
        entries: (u64, u64),
    ) -> anyhow::Result<(u64, u64)> {
        let (shard, journal) = (self.shard, Arc::clone(journal));
        let read = move || read_log(shard, &*journal, entries, PIECE_BYTES);
        let part = spawn_blocking(read).await??;
        let (after, last) = (part.after, part.last);
        if after < last {
            let label = week.log_piece(shard, after, last);
            repository.put_sealed(&label, encoded(part)).await?;
        }
        Ok((after, last))
    }

    /// Lists the shard's restore points, log pieces and marks of `week` and of the week before.
    async fn list(&self, repository: &Repository, week: Week) -> anyhow::Result<ShardObjects> {
        let mut listed = Vec::new();
        for week in [week.previous(), week] {
            for folder in [week.points_folder(self.shard), week.log_folder(self.shard)] {
                listed.extend(repository.storage.list(&folder).await?);
            }
        }
        let shards = Catalog::of(listed).series.remove(&self.series);
        let objects = shards.and_then(|mut shards| shards.remove(&self.shard));
        Ok(objects.unwrap_or_default())
    }

    /// Finds what earlier leaders have saved. Returns the index of the last saved entry.
    async fn resume(&self, repository: &Repository, week: Week) -> anyhow::Result<Option<u64>> {
        let objects = self.list(repository, week).await?;
        let last = objects.last_index();
        if let Some((point, last)) = objects.points.last().zip(last) {
            let chain = objects.chain(point.index);
            let mut progress = self.progress.lock();
            progress.safe_ms = chain.until_ms.max(point.ms);
            progress.from_ms = point.ms + CLOCKS_DIFFER_MS;
            let week = Week::of(self.series, point.ms);
            progress.state = (chain.last >= last).then_some((point.index, week));
        }
        Ok(last)
    }

    /// Makes the next [`Self::verify`] look at the backup again.
    pub fn verify_again(&self) {
        self.progress.lock().is_verified = false;
    }

    /// Checks that the backup still has the last state and the log after it, unless that is already
    /// verified. If something is missing, the shard [needs a state](Self::needs_state). Call it
    /// from the task that saves the states.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn verify(
        &self,
        repository: &Repository,
        pages: &mut ListedPages,
        now_ms: u64,
    ) -> anyhow::Result<()> {
        let unverified = {
            let progress = self.progress.lock();
            (progress.state.zip(progress.saved)).filter(|_| !progress.is_verified)
        };
        let Some(((index, week), saved)) = unverified else {
            return Ok(());
        };
        let objects = self.list(repository, Week::of(self.series, now_ms)).await?;
        let is_complete = match objects.points.iter().rfind(|point| point.index == index) {
            Some(point) if objects.chain(index).last >= saved => {
                pages.has_state(repository, week, &point.name).await?
            }
            _ => false,
        };
        match is_complete {
            true => self.progress.lock().is_verified = true,
            false => self.note_loss(saved),
        }
        Ok(())
    }

    /// Whether saved objects have disappeared from the backup since the last call. If so, other
    /// objects may be missing too.
    #[must_use]
    pub fn take_loss(&self) -> bool {
        std::mem::take(&mut self.progress.lock().has_lost)
    }

    /// Records that the backup has lost objects: nothing that was saved up to the index `saved` can
    /// be relied on.
    fn note_loss(&self, saved: u64) {
        tracing::warn!(
            shard = self.shard.0,
            "saved objects are gone from the backup: saving the shard's state again. Was an older copy put back, or does something delete objects? `folkmoot backup ls` shows which times are left"
        );
        let mut progress = self.progress.lock();
        progress.gapless_after = progress.gapless_after.max(saved);
        progress.state = None;
        progress.has_lost = true;
    }

    fn note_saved(&self, saved: u64) {
        self.progress.lock().saved = Some(saved);
        self.raft.keep_log_after(Some(saved));
    }

    /// Records that the saved log has a gap up to the index `after`. A state saved before that
    /// index can no longer be continued.
    fn note_gap(&self, after: u64) {
        let mut progress = self.progress.lock();
        progress.gapless_after = after;
        if progress
            .state
            .take_if(|(index, _)| *index < after)
            .is_some()
        {
            tracing::warn!(
                shard = self.shard.0,
                "the shard has purged log entries before the backup got them: saving its state again. The backup cannot restore the time in between"
            );
        }
    }

    /// Saves a mark, which records that the log ended at `index` at this time. An idle shard keeps
    /// only its newest mark.
    async fn mark(
        &self,
        repository: &Repository,
        week: Week,
        index: u64,
        now_ms: u64,
    ) -> anyhow::Result<()> {
        let label = week.mark(self.shard, index, now_ms);
        let name = repository.put(&label, Vec::new()).await?;
        // If the previous mark is missing, the backup may have been replaced by an older copy.
        let last = self.progress.lock().mark.clone();
        if let Some((_, last)) = last
            && repository.storage.get(&last).await?.is_none()
        {
            self.note_loss(index);
        }
        let former = {
            let mut progress = self.progress.lock();
            progress.marked_ms = now_ms;
            if progress.state.is_some() {
                progress.safe_ms = now_ms;
            }
            progress.mark.replace((index, name.clone()))
        };
        match former {
            Some((at, former)) if at == index && former != name => {
                repository.storage.delete(&former).await
            }
            _ => Ok(()),
        }
    }

    /// Saves the shard's current state. Uploads only the pages that this week's backup does not
    /// have yet.
    ///
    /// # Errors
    /// When the store or the repository fails.
    pub async fn save_state(
        &self,
        repository: &Repository,
        store: &Arc<dyn Store>,
        placement: &Placement,
        now_ms: impl Fn() -> u64,
    ) -> anyhow::Result<()> {
        let shard = placement
            .shard(self.shard)
            .context("the shard is unknown")?;
        let view = store.snapshot();
        let taken_ms = now_ms();
        let is_whole = !is_installing(self.shard, &*view)?;
        let index = applied_index(self.shard, &*view)?.filter(|_| is_whole);
        let index = index.context("this node has no complete replica of the shard")?;
        let (slots, ranges) = ranges_of(shard, placement, &*view)?;
        let week = Week::of(self.series, taken_ms);
        let pages = StatePages::new(Arc::clone(&view), ranges);
        let pages = save_pages(repository, week, pages).await?;
        let (key, region) = (Arc::clone(&repository.key), shard.region);
        let groups = spawn_blocking(move || digest_of_groups(&*view, (region, slots), &key));
        let point = Point {
            pages,
            last_slot: slots.1.0,
            groups: groups.await??,
        };
        let label = week.point(self.shard, index, taken_ms);
        repository.put(&label, serde_json::to_vec(&point)?).await?;
        let mut progress = self.progress.lock();
        if index >= progress.gapless_after {
            if progress.state.replace((index, week)).is_none() {
                progress.from_ms = taken_ms + CLOCKS_DIFFER_MS;
            }
            // The state's first pages may have disappeared while the others were being uploaded.
            progress.is_verified = false;
            progress.safe_ms = progress.marked_ms.max(taken_ms);
        }
        Ok(())
    }
}

/// Returns the slots that a shard has in this view of the store, and the key ranges of its state.
pub(crate) fn ranges_of(
    shard: &Shard,
    placement: &Placement,
    view: &dyn Read,
) -> anyhow::Result<(Slots, Vec<Range>)> {
    if shard.id == ShardId::META {
        let (from, to) = keys::shards::range(shard.id);
        return Ok((shard.made, vec![(Table::Shards, from, to)]));
    }
    let slots = slots_held(view, shard.id)?.unwrap_or(shard.made);
    let mut directory = placement.state().directory.clone();
    directory.retain(|range| range.shard == shard.id.0);
    Ok((slots, state_ranges(shard, slots, &directory)))
}

/// Uploads the pages that the week's backup lacks. Returns the object names of all pages.
async fn save_pages(
    repository: &Repository,
    week: Week,
    mut pages: StatePages,
) -> anyhow::Result<Vec<String>> {
    let folder = week.state_folder();
    let mut saved = BTreeMap::new();
    for object in repository.storage.list(&folder).await? {
        if let Some(label) = label_of(&object.name) {
            saved.insert(label.to_owned(), object.name.clone());
        }
    }
    let (mut names, mut uploads) = (Vec::new(), FuturesOrdered::new());
    loop {
        let (key, folder) = (Arc::clone(&repository.key), folder.clone());
        let reading = spawn_blocking(move || {
            let labelled = |page: Bytes| (format!("{folder}/{}", key.hash("page", &page)), page);
            let next = pages.next_page().map(|page| page.map(labelled));
            (pages, next)
        });
        let (rest, next) = reading.await?;
        pages = rest;
        let Some((label, page)) = next? else { break };
        let name = saved.get(&label).cloned();
        uploads.push_back(async move {
            match name {
                Some(name) => Ok(name),
                None => repository.put_sealed(&label, page).await,
            }
        });
        if uploads.len() >= PAGES_AT_ONCE {
            names.extend(uploads.try_next().await?);
        }
    }
    while let Some(name) = uploads.try_next().await? {
        names.push(name);
    }
    Ok(names)
}

fn encoded(part: LogPart) -> Bytes {
    let mut batches = Vec::with_capacity(part.payloads.len());
    for (position, payload) in part.payloads {
        batches.push(CommittedBatch {
            index: position.index,
            term: position.term,
            leader: position.leader.0,
            payload,
        });
    }
    Batches { batches }.encode_to_vec().into()
}
