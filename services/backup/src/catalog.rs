//! What a backup contains, and which times it can restore, from the names of its objects.

use std::collections::BTreeMap;

use folkmoot_object_store::Listed;
use folkmoot_wire::ShardId;

use crate::contents::Point;
use crate::location::Storage;
use crate::names::{self, Kind, Series, WEEKS};

/// An upper bound on how much the clocks of two working nodes differ, in milliseconds. A restore
/// needs a state that is this much older than the target time, so that it can order causes before
/// their effects.
pub const CLOCKS_DIFFER_MS: u64 = 1_000;

/// The first and the last millisecond of a period.
pub type Period = (u64, u64);

/// An object whose name contains a time and the index of a log entry: a point or a mark (see
/// [`ShardObjects`]).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Dated {
    pub(crate) ms: u64,
    pub(crate) index: u64,
    pub(crate) name: String,
}

/// An object with a shard's log entries after the index `after`, up to and including `last`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogPiece {
    pub(crate) after: u64,
    pub(crate) last: u64,
    pub(crate) name: String,
    pub(crate) size: u64,
}

/// The objects of one shard in one series, each kind in order.
#[derive(Debug, Clone, Default)]
pub(crate) struct ShardObjects {
    /// The saved states. Each point lists the pages of one state.
    pub(crate) points: Vec<Dated>,
    pub(crate) pieces: Vec<LogPiece>,
    /// Empty objects that each say that the log ended with `index` at the time `ms`.
    pub(crate) marks: Vec<Dated>,
    /// The time at which the shard was given up with its region. Restores to later times do not
    /// need it.
    pub(crate) lost_ms: Option<u64>,
}

/// Pieces of a shard's log that follow each other without a gap.
#[derive(Debug, Clone, Default)]
pub(crate) struct Chain {
    pub(crate) pieces: Vec<LogPiece>,
    /// The index of the last entry.
    pub(crate) last: u64,
    /// The pieces contain everything that was committed up to this time.
    pub(crate) until_ms: u64,
}

impl ShardObjects {
    /// Returns the saved log after the index `after`, up to its first gap. Pieces can overlap after
    /// a leader change.
    pub(crate) fn chain(&self, after: u64) -> Chain {
        let (mut pieces, mut last) = (Vec::new(), after);
        for piece in &self.pieces {
            if piece.after <= last && last < piece.last {
                last = piece.last;
                pieces.push(piece.clone());
            }
        }
        let mark = self.marks.iter().rfind(|mark| mark.index <= last);
        Chain {
            pieces,
            last,
            until_ms: mark.map_or(0, |mark| mark.ms),
        }
    }

    fn indexes(&self) -> impl Iterator<Item = u64> {
        let pieces = self.pieces.iter();
        let ends = pieces.flat_map(|piece| [piece.after, piece.last]);
        ends.chain(self.marks.iter().map(|mark| mark.index))
    }

    /// The index after which the saved log begins.
    pub(crate) fn first_index(&self) -> Option<u64> {
        self.indexes().min()
    }

    /// The last entry that a node has saved, even if its piece is missing now.
    pub(crate) fn last_index(&self) -> Option<u64> {
        self.indexes().max()
    }

    /// The last time at which a node saved the log.
    pub(crate) fn end_ms(&self) -> Option<u64> {
        self.marks.last().map(|mark| mark.ms)
    }

    /// The periods to which this shard can be restored, in order. A shard that `is_new` (created
    /// after this series of backups began) also allows all times before its creation.
    fn periods(&self, is_new: bool) -> Vec<Period> {
        let birth = self.first_index().filter(|_| is_new);
        let points = self.points.iter();
        let points = points.map(|point| (point.ms + CLOCKS_DIFFER_MS, point.index));
        let mut periods: Vec<Period> = Vec::new();
        for (from, index) in birth.map(|index| (0, index)).into_iter().chain(points) {
            let until = self.chain(index).until_ms;
            match periods.last_mut() {
                Some(last) if from <= last.1 => last.1 = last.1.max(until),
                _ if from <= until => periods.push((from, until)),
                _ => {}
            }
        }
        if let Some(lost_ms) = self.lost_ms {
            let from = lost_ms + CLOCKS_DIFFER_MS;
            periods.retain(|period| period.0 < from);
            match periods.last_mut() {
                Some(last) if from <= last.1 => last.1 = u64::MAX,
                _ => periods.push((from, u64::MAX)),
            }
        }
        periods
    }
}

/// The objects in the weeks of a backup.
#[derive(Debug, Default)]
pub struct Catalog {
    pub(crate) series: BTreeMap<Series, BTreeMap<ShardId, ShardObjects>>,
    /// The size of each page, by its name.
    pub(crate) pages: BTreeMap<String, u64>,
    /// The size of all objects.
    pub bytes: u64,
}

impl Catalog {
    /// Lists a backup. This needs no key.
    ///
    /// # Errors
    /// When the folder or the server fails.
    pub async fn read(storage: &Storage) -> anyhow::Result<Self> {
        Ok(Self::of(storage.list(WEEKS).await?))
    }

    /// Returns a series (an unbroken sequence of backups) to replace `own` if the backup has a
    /// later one, which a restore would take instead. The result is `new`, adjusted to begin after
    /// that later series.
    #[must_use]
    pub fn series_instead_of(&self, own: Series, new: Series) -> Option<Series> {
        let last = self.series.keys().next_back().filter(|last| **last > own)?;
        let began_ms = new.began_ms.max(last.began_ms.checked_add(1)?);
        Some(Series { began_ms, ..new })
    }

    /// Drops the states that lack a page from the catalog, so that [`Self::periods`] does not rely
    /// on them. Returns a line that describes each. This needs no key.
    ///
    /// # Errors
    /// When the folder or the server fails.
    pub async fn drop_incomplete(&mut self, storage: &Storage) -> anyhow::Result<Vec<String>> {
        let (mut problems, mut later) = (Vec::new(), None);
        let shards: Vec<_> = self.series.values_mut().flatten().collect();
        for (id, shard) in shards {
            for dated in std::mem::take(&mut shard.points) {
                // The point may be gone, because nodes delete old ones.
                let Some(json) = storage.get(&dated.name).await? else {
                    continue;
                };
                let Ok(Point { mut pages, .. }) = serde_json::from_slice(&json) else {
                    problems.push(format!("{} is damaged", dated.name));
                    continue;
                };
                pages.retain(|page| !self.pages.contains_key(page));
                // A listing is not atomic, so list again: the pages of a point in the first listing
                // are sure to be in a later one.
                if !pages.is_empty() && later.is_none() {
                    later = Some(Self::read(storage).await?.pages);
                }
                pages.retain(|page| later.as_ref().is_none_or(|all| !all.contains_key(page)));
                match pages.first() {
                    Some(page) => problems.push(format!("a state of shard {id} lacks {page}")),
                    None => shard.points.push(dated),
                }
            }
        }
        Ok(problems)
    }

    pub(crate) fn of(objects: impl IntoIterator<Item = Listed>) -> Self {
        let mut catalog = Self::default();
        for Listed { name, size, .. } in objects {
            let Some((week, kind)) = names::parse(&name) else {
                continue;
            };
            catalog.bytes += size;
            let shards = catalog.series.entry(week.series).or_default();
            match kind {
                Kind::Page => {
                    catalog.pages.insert(name, size);
                }
                Kind::Point(shard, index, ms) => {
                    let points = &mut shards.entry(shard).or_default().points;
                    points.push(Dated { ms, index, name });
                }
                Kind::Mark(shard, index, ms) => {
                    let marks = &mut shards.entry(shard).or_default().marks;
                    marks.push(Dated { ms, index, name });
                }
                Kind::Lost(shard, ms) => {
                    let lost_ms = &mut shards.entry(shard).or_default().lost_ms;
                    *lost_ms = Some(lost_ms.map_or(ms, |known| known.min(ms)));
                }
                Kind::LogPiece(shard, after, last) => {
                    shards.entry(shard).or_default().pieces.push(LogPiece {
                        after,
                        last,
                        name,
                        size,
                    });
                }
            }
        }
        for shard in catalog.series.values_mut().flat_map(BTreeMap::values_mut) {
            shard.points.sort();
            shard.pieces.sort();
            shard.marks.sort();
        }
        catalog
    }

    /// The periods in which every second can be restored, in order. This assumes that the states
    /// are complete.
    #[must_use]
    pub fn periods(&self) -> Vec<Period> {
        let mut all = Vec::new();
        let mut later = self.series.keys().skip(1);
        for (series, shards) in &self.series {
            // A restore takes the last series that has begun.
            let end = later
                .next()
                .map_or(u64::MAX, |next| next.began_ms.saturating_sub(1));
            let has_first = (0..series.first_new_shard).all(|id| shards.contains_key(&ShardId(id)));
            let mut common = Vec::from_iter(has_first.then_some((0, end)));
            for (id, objects) in shards {
                common = overlaps(&common, &objects.periods(id.0 >= series.first_new_shard));
            }
            all.extend(common);
        }
        all
    }

    /// Returns the start of a restorable period that begins within the second starting at `at_ms`.
    /// Commands print whole seconds, so `--at` with the printed second must find the period.
    pub(crate) fn start_in_second(&self, at_ms: u64) -> Option<u64> {
        let mut starts = self.periods().into_iter().map(|(from, _)| from);
        starts.find(|from| from - from % 1_000 == at_ms)
    }
}

fn overlaps(first: &[Period], second: &[Period]) -> Vec<Period> {
    let pairs = first
        .iter()
        .flat_map(|a| second.iter().map(move |b| (a, b)));
    let common = pairs.map(|(a, b)| (a.0.max(b.0), a.1.min(b.1)));
    common.filter(|(from, until)| from <= until).collect()
}
