//! Chooses the time of a restore, and for each shard the state and the log that lead there. It
//! finds what is missing before anything is written.

mod advice;

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use folkmoot_consensus::export::batch_of_page;
use folkmoot_replication::meta;
use folkmoot_replication::placement::{FOUNDER, Placement, Shard};
use folkmoot_storage::{Op, keys, value};
use folkmoot_wire::proto::{MetaCommand, MetaState, ShardRecord};
use folkmoot_wire::{RegionId, ShardId};
use futures_util::TryStreamExt;
use prost::Message;

use crate::calendar::format_rfc3339;
use crate::catalog::{CLOCKS_DIFFER_MS, Catalog, Chain, Dated, ShardObjects};
use crate::contents::{Batches, Point};
use crate::repository::Reader;

/// Maximum span of the newest data that a restore silently leaves out because some shard lacks it,
/// in milliseconds. It applies when the operator has not chosen a time.
const SILENT_LOSS_MS: u64 = 10 * 60_000;

/// The operator's options for a restore.
#[derive(Debug, Clone, Copy, Default)]
pub struct Wanted {
    /// The time to restore. `None` means the last time at which the backup has all shards.
    pub at_ms: Option<u64>,
    /// Whether shards whose backups end before that time are restored as far as possible, instead
    /// of failing the restore.
    pub accepts_loss: bool,
    /// Whether the result is only a copy for exports. With `accepts_loss`, a shard without a
    /// complete state is then left empty. A real cluster cannot allow that, because it would forget
    /// whom it had disabled or banned.
    pub is_copy: bool,
    /// Whether to start each shard from its second-to-last state, and compare the replayed result
    /// with the last state.
    pub compares_states: bool,
}

/// The state and the log from which one shard is restored.
#[derive(Default)]
pub(super) struct ShardPlan {
    /// The saved state to start from. With `None`, the shard starts as it was created: empty, or
    /// with the groups of its parent.
    pub(super) state: Option<Point>,
    /// The index after which `log` begins.
    pub(super) after: u64,
    pub(super) log: Chain,
    /// Later states that the log must reproduce, with their indexes.
    pub(super) later_states: Vec<(u64, Point)>,
    /// The size of the pages of `state`.
    pub(super) state_bytes: u64,
}

/// The time of a restore, and the objects of the backup that it loads.
pub struct Plan {
    /// The result has what the cluster had committed up to this time.
    pub at_ms: u64,
    /// Whether the operator has named that time. Otherwise it is the end of the backup.
    pub(crate) is_time_chosen: bool,
    /// The cluster at that time, with the jurisdictions that the backup has from later times.
    pub meta: MetaState,
    /// Whether a later part of the meta shard is damaged or missing, so that `meta` may lack a
    /// jurisdiction.
    pub may_lack_jurisdiction: bool,
    /// The shards whose backups end before `at_ms`, each with the time at which it ends, or 0 if
    /// that is unknown.
    pub short_shards: Vec<(ShardId, u64)>,
    pub(super) shards: BTreeMap<ShardId, ShardPlan>,
    /// The number of series in the backup.
    pub(super) series_count: u32,
}

impl Plan {
    /// Plans a restore.
    ///
    /// # Errors
    /// When the backup cannot give what is wanted. The error says what it can give.
    pub async fn make(reader: &Reader, wanted: Wanted) -> anyhow::Result<Self> {
        let catalog = Catalog::read(&reader.repository.storage).await?;
        // Read every series since that time, because a restored cluster lacks the regions that
        // were added after its time.
        let (mut later_states, mut is_damaged) = (Vec::new(), false);
        for (series, shards) in catalog.series.iter().rev() {
            // An earlier time is the way around later damage, so this must not stop the restore.
            let later = Self::last_meta(reader, &catalog, shards).await.ok();
            is_damaged |= later.is_none() || shards.get(&ShardId::META).is_some_and(lacks_end);
            later_states.extend(later);
            if wanted.at_ms.is_none_or(|at_ms| series.began_ms <= at_ms) {
                break;
            }
        }
        let mut plan = Self::make_or_explain(reader, catalog, wanted).await?;
        plan.may_lack_jurisdiction = is_damaged;
        let before = Placement::new(Arc::new(plan.meta.clone()));
        for later in &later_states {
            meta::confine_as_in(&mut plan.meta, later);
        }
        // What comes under a jurisdiction only now may have reports in the records of other regions.
        let after = Placement::new(Arc::new(plan.meta.clone()));
        for region in &mut plan.meta.regions {
            let id = RegionId(region.id as u16);
            if before.jurisdiction(id) != after.jurisdiction(id) {
                region.unsettled = vec![FOUNDER.0];
            }
        }
        Ok(plan)
    }

    async fn make_or_explain(
        reader: &Reader,
        catalog: Catalog,
        wanted: Wanted,
    ) -> anyhow::Result<Self> {
        let Lacking(what) = match Self::make_from(reader, &catalog, wanted).await {
            Ok(plan) => return Ok(plan),
            Err(error) => error.downcast::<Lacking>()?,
        };
        if let Some(at_ms) = wanted.at_ms {
            let storage = &reader.repository.storage;
            let mut complete = Catalog::read(storage).await?;
            complete.drop_incomplete(storage).await?;
            let at_ms = complete.start_in_second(at_ms);
            if at_ms.is_some() {
                match Self::make_from(reader, &complete, Wanted { at_ms, ..wanted }).await {
                    Err(error) if error.is::<Lacking>() => {}
                    planned => return planned,
                }
            }
        }
        bail!(advice::explain(reader, catalog, wanted, &what).await?)
    }

    async fn make_from(reader: &Reader, catalog: &Catalog, wanted: Wanted) -> anyhow::Result<Self> {
        let mut all_series = catalog.series.iter();
        let has_begun = |began_ms: u64| wanted.at_ms.is_none_or(|at_ms| began_ms <= at_ms);
        let found = all_series.rfind(|(series, _)| has_begun(series.began_ms));
        let no_data = || Lacking("the backup has no data from that time".to_owned());
        let (_, shards) = found.ok_or_else(no_data)?;
        let ends = || shards.values().filter_map(ShardObjects::end_ms);
        let newest_ms = ends().max().unwrap_or(0);
        let at_ms = match wanted.at_ms {
            Some(at_ms) if wanted.accepts_loss => at_ms.min(newest_ms),
            Some(at_ms) => at_ms,
            None if wanted.accepts_loss => newest_ms,
            None => ends().min().unwrap_or(0),
        };
        let mut planner = Planner {
            reader,
            catalog,
            shards,
            wanted,
            at_ms,
            short_shards: Vec::new(),
        };
        let is_chosen = wanted.at_ms.is_some() || wanted.accepts_loss;
        if !is_chosen && at_ms + SILENT_LOSS_MS < newest_ms {
            planner.skip_lost_shards().await?;
        }
        let meta = planner.meta().await?;
        if !is_chosen && planner.at_ms + SILENT_LOSS_MS < newest_ms {
            let (all, some) = (format_rfc3339(planner.at_ms), format_rfc3339(newest_ms));
            let what = format!("the backup has all shards up to {all}, and some up to {some}");
            bail!(Lacking(what));
        }
        Ok(Self {
            shards: planner.all_shards(&meta).await?,
            at_ms: planner.at_ms,
            is_time_chosen: wanted.at_ms.is_some(),
            short_shards: planner.short_shards,
            series_count: catalog.series.len() as u32,
            meta,
            may_lack_jurisdiction: false,
        })
    }

    /// The last meta state that the backup has.
    pub(crate) async fn newest_meta(
        reader: &Reader,
        catalog: &Catalog,
    ) -> anyhow::Result<MetaState> {
        let shards = catalog.series.values().next_back();
        let shards = shards.context("the backup has no data")?;
        Self::last_meta(reader, catalog, shards).await
    }

    /// The last meta state of the series that has these `shards`.
    async fn last_meta(
        reader: &Reader,
        catalog: &Catalog,
        shards: &BTreeMap<ShardId, ShardObjects>,
    ) -> anyhow::Result<MetaState> {
        let newest_ms = shards.values().filter_map(ShardObjects::end_ms).max();
        let mut planner = Planner {
            reader,
            catalog,
            shards,
            wanted: Wanted {
                accepts_loss: true,
                ..Wanted::default()
            },
            at_ms: newest_ms.unwrap_or(0) + CLOCKS_DIFFER_MS,
            short_shards: Vec::new(),
        };
        planner.meta().await
    }

    /// The shards that begin empty, because the backup has neither their data nor their parent's.
    #[must_use]
    pub fn lost_shards(&self) -> Vec<&ShardRecord> {
        let mut lost: Vec<&ShardRecord> = Vec::new();
        for (id, plan) in self.shards.iter().filter(|(_, plan)| plan.state.is_none()) {
            let record = self.meta.shards.iter().find(|record| record.id == id.0);
            let record = record.filter(|record| match Shard::from(*record).parent {
                Some(parent) => lost.iter().any(|lost| lost.id == parent.0),
                None => plan.log.pieces.is_empty() && self.short_shards.contains(&(*id, 0)),
            });
            lost.extend(record);
        }
        lost
    }

    /// Returns the meta state, changed to refuse the users of the lost shards, because they may
    /// have been disabled.
    pub(super) fn meta_with_losses(&self, now_ms: u64) -> MetaState {
        let mut state = self.meta.clone();
        for lost in self.lost_shards() {
            meta::lose_in_restore(&mut state, now_ms, lost);
        }
        state
    }

    /// How many bytes the restore loads at most, without files.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        let shards = self.shards.values();
        shards.map(ShardPlan::bytes).sum()
    }
}

impl ShardPlan {
    pub(super) fn bytes(&self) -> u64 {
        let pieces = self.log.pieces.iter();
        self.state_bytes + pieces.map(|piece| piece.size).sum::<u64>()
    }

    pub(super) fn piece_names(&self) -> Vec<String> {
        let pieces = self.log.pieces.iter();
        pieces.map(|piece| piece.name.clone()).collect()
    }
}

/// The backup lacks something for the wanted time.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Lacking(String);

struct Planner<'a> {
    reader: &'a Reader,
    catalog: &'a Catalog,
    shards: &'a BTreeMap<ShardId, ShardObjects>,
    wanted: Wanted,
    at_ms: u64,
    short_shards: Vec<(ShardId, u64)>,
}

impl Planner<'_> {
    /// Moves the restore time forward, so that shards that were given up with their region do not
    /// limit it.
    async fn skip_lost_shards(&mut self) -> anyhow::Result<()> {
        let meta_objects = self.shards.get(&ShardId::META);
        let Some(meta_ms) = meta_objects.and_then(ShardObjects::end_ms) else {
            return Ok(());
        };
        self.at_ms = meta_ms;
        let lost = self.meta().await?.given_up;
        let shards = self.shards.iter();
        let others = shards.filter(|(id, _)| lost.iter().all(|lost| lost.id != id.0));
        let ends = others.filter_map(|(_, objects)| objects.end_ms());
        self.at_ms = ends.min().unwrap_or(meta_ms);
        Ok(())
    }

    /// Computes the meta state at the restore time. If the operator has not chosen that time, moves
    /// it back to before the creation of any shard that was too new to be saved.
    async fn meta(&mut self) -> anyhow::Result<MetaState> {
        let plan = self.shard(ShardId::META, 0, None).await?;
        let mut state = MetaState::default();
        for page in plan.state.iter().flat_map(|point| &point.pages) {
            for op in batch_of_page(self.reader.get(page).await?)? {
                if let Op::Put { key, value, .. } = op
                    && key == keys::shards::key(ShardId::META)
                {
                    state = value::decode_value(value)?;
                }
            }
        }
        ensure!(!state.nodes.is_empty(), "the backup names no nodes");
        meta::check_build(&state)?;
        let may_end_early = self.wanted.at_ms.is_none() && !self.wanted.accepts_loss;
        let (mut pieces, mut applied) = (self.reader.get_all(plan.piece_names()), plan.after);
        while let Some(piece) = pieces.try_next().await? {
            for batch in Batches::decode(piece)?.batches {
                if batch.index <= applied {
                    continue;
                }
                let command = MetaCommand::decode(batch.payload)?;
                let proposed_ms = command.now_ms;
                if proposed_ms > self.at_ms {
                    return Ok(state);
                }
                let mut next = state.clone();
                meta::apply(&mut next, batch.index, command);
                meta::check_build(&next)?;
                let mut created = (state.next_shard..next.next_shard).map(ShardId);
                if may_end_early && created.any(|id| !self.shards.contains_key(&id)) {
                    self.at_ms = proposed_ms.saturating_sub(1);
                    return Ok(state);
                }
                (state, applied) = (next, batch.index);
            }
        }
        Ok(state)
    }

    async fn all_shards(
        &mut self,
        meta: &MetaState,
    ) -> anyhow::Result<BTreeMap<ShardId, ShardPlan>> {
        let mut shards: Vec<Shard> = meta.shards.iter().map(Shard::from).collect();
        shards.retain(|shard| shard.id != ShardId::META);
        shards.sort_by_key(|shard| shard.id);
        // A shard without a state of its own needs a state of its parent from before the split.
        let mut needed_slots: BTreeMap<ShardId, u16> = BTreeMap::new();
        let mut plans = BTreeMap::new();
        for shard in shards.iter().rev() {
            let needed = needed_slots.remove(&shard.id).unwrap_or(shard.own.1.0);
            let plan = self.shard(shard.id, needed, Some(shard)).await?;
            if let (None, Some(parent)) = (&plan.state, shard.parent) {
                let needed = needed_slots.entry(parent).or_default();
                *needed = shard.made.1.0.max(*needed);
            }
            plans.insert(shard.id, plan);
        }
        Ok(plans)
    }

    /// Plans one shard, from a state that has the slots up to `last_slot`.
    async fn shard(
        &mut self,
        id: ShardId,
        last_slot: u16,
        shard: Option<&Shard>,
    ) -> anyhow::Result<ShardPlan> {
        let nothing = ShardObjects::default();
        let objects = self.shards.get(&id).unwrap_or(&nothing);
        let mut usable = self.usable_states(objects, last_slot).await?;
        let earliest = usable.pop();
        let later_states = usable
            .into_iter()
            .map(|(dated, point)| (dated.index, point));
        // Only allow an empty shard if no child needs its slots: otherwise it may still have a
        // state that covers its own slots.
        let is_alone = shard.is_some_and(|shard| shard.own.1.0 == last_slot);
        let may_be_empty = self.wanted.is_copy && self.wanted.accepts_loss && is_alone;
        let after = match (&earliest, shard.map(|shard| shard.parent)) {
            (Some((dated, _)), _) => dated.index,
            (None, Some(Some(_))) => objects.first_index().unwrap_or(0),
            (None, Some(None)) if objects.first_index().is_none_or(|first| first == 0) => 0,
            (None, Some(None)) if may_be_empty => {
                self.short_shards.push((id, 0));
                return Ok(ShardPlan::default());
            }
            (None, _) => bail!(Lacking(format!(
                "the backup has no complete state of shard {id} from before {}",
                format_rfc3339(self.at_ms)
            ))),
        };
        let log = objects.chain(after);
        if log.until_ms < self.at_ms {
            ensure!(
                self.wanted.accepts_loss,
                Lacking(describe_shortfall(id, objects, &log))
            );
            self.short_shards.push((id, log.until_ms));
        }
        let state = earliest.map(|(_, point)| point);
        let pages = state.iter().flat_map(|point| &point.pages);
        Ok(ShardPlan {
            state_bytes: pages.filter_map(|page| self.catalog.pages.get(page)).sum(),
            later_states: later_states.collect(),
            state,
            after,
            log,
        })
    }

    /// Returns the newest complete state before the restore time. With `compares_states`, it is
    /// followed by the state before it, if the log leads from that one to the newest.
    async fn usable_states(
        &self,
        objects: &ShardObjects,
        last_slot: u16,
    ) -> anyhow::Result<Vec<(Dated, Point)>> {
        let wanted = if self.wanted.compares_states { 2 } else { 1 };
        let mut usable: Vec<(Dated, Point)> = Vec::new();
        for dated in objects.points.iter().rev() {
            if usable.len() == wanted {
                break;
            }
            let leads_on = |(newer, _): &(Dated, Point)| {
                dated.index <= newer.index && objects.chain(dated.index).last >= newer.index
            };
            if dated.ms + CLOCKS_DIFFER_MS > self.at_ms || !usable.first().is_none_or(leads_on) {
                continue;
            }
            let point = Point::read(&self.reader.repository, &dated.name).await;
            let point = point.context("cannot plan the restore")?;
            let has_page = |page: &String| self.catalog.pages.contains_key(page);
            if point.last_slot >= last_slot && point.pages.iter().all(has_page) {
                usable.push((dated.clone(), point));
            }
        }
        Ok(usable)
    }
}

/// Whether a piece of a shard's log is missing after its newest state.
fn lacks_end(objects: &ShardObjects) -> bool {
    let after = objects.points.last().map_or(0, |point| point.index);
    Some(objects.chain(after).last) < objects.last_index()
}

fn describe_shortfall(id: ShardId, objects: &ShardObjects, log: &Chain) -> String {
    match objects.last_index() {
        None => format!(
            "shard {id}, with its groups and users, is missing in the backup: it was not saved yet, or its objects were deleted"
        ),
        Some(last) if last > log.last => format!(
            "a piece of the log of shard {id} is missing after entry {}",
            log.last
        ),
        Some(_) => format!(
            "the backup of shard {id} ends at {}",
            format_rfc3339(log.until_ms)
        ),
    }
}

#[cfg(test)]
mod tests;
