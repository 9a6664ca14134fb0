//! Keeps the summaries of groups up to date with all writes to the store.

use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use folkmoot_storage::{Change, Keyspace, Place, Read, Store, Table, WriteHook, keys};
use folkmoot_wire::limits;

use super::Sums;

/// A summary in the cache.
struct CachedSums {
    sums: Arc<Mutex<Sums>>,
    /// The value of `Groups::uses` when this summary was last used.
    used: u64,
    blocks: usize,
}

#[derive(Default)]
struct Groups {
    kept: BTreeMap<Place, CachedSums>,
    uses: u64,
}

/// A cache of row summaries ([`Sums`]) by [`Place`], with a limit on the total number of blocks. An
/// evicted summary is rebuilt when it is needed.
pub struct RowSums {
    store: Arc<dyn Read>,
    digest_key: [u8; 32],
    groups: Mutex<Groups>,
    /// The maximum number of blocks in all summaries together.
    most: usize,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // After a panic, a summary can only be outdated, never wrong.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RowSums {
    /// Wraps the store. All rows must be written through the returned store,
    /// which reports the writes to the summaries.
    #[must_use]
    pub fn over(store: Arc<dyn Store>, digest_key: [u8; 32]) -> (Arc<dyn Store>, Arc<Self>) {
        let sums = Arc::new(Self {
            store: Arc::clone(&store) as Arc<dyn Read>,
            digest_key,
            groups: Mutex::default(),
            most: limits::ROW_SUM_BLOCKS,
        });
        let told = Arc::clone(&sums);
        let tell = Box::new(move |changes: &[Change]| told.changed(changes));
        (Arc::new(WriteHook::new(store, Table::Rows, tell)), sums)
    }

    /// Runs `work` with the summary of a group. Only one caller uses a summary
    /// at a time.
    pub fn with<T>(&self, place: &Place, work: impl FnOnce(&mut Sums) -> T) -> T {
        let sums = self.kept(place);
        let mut held = lock(&sums);
        let done = work(&mut held);
        let blocks = held.blocks();
        drop(held);
        self.shrink(place, blocks);
        done
    }

    /// The cached summary of a group, which is created if necessary and counts as just used.
    fn kept(&self, place: &Place) -> Arc<Mutex<Sums>> {
        let mut groups = lock(&self.groups);
        groups.uses += 1;
        let used = groups.uses;
        let kept = groups.kept.entry(*place).or_insert_with(|| {
            let keyspace = Arc::new(Keyspace::new(Arc::clone(&self.store), place.region));
            let sums = Sums::new(keyspace, self.digest_key, place.group);
            CachedSums {
                sums: Arc::new(Mutex::new(sums)),
                used,
                blocks: 1,
            }
        });
        kept.used = used;
        Arc::clone(&kept.sums)
    }

    /// Records that the summary of `place` has `blocks` blocks. Then evicts other summaries, the
    /// least recently used first, until the total is within the limit.
    fn shrink(&self, place: &Place, blocks: usize) {
        let mut groups = lock(&self.groups);
        if let Some(kept) = groups.kept.get_mut(place) {
            kept.blocks = blocks;
        }
        let mut total: usize = groups.kept.values().map(|kept| kept.blocks).sum();
        while total > self.most {
            let others = groups.kept.iter().filter(|(other, _)| *other != place);
            let Some((oldest, blocks)) = others
                .min_by_key(|(_, kept)| kept.used)
                .map(|(oldest, kept)| (*oldest, kept.blocks))
            else {
                return;
            };
            groups.kept.remove(&oldest);
            total -= blocks;
        }
    }

    /// Drops the summary of a group. It is read again when it is needed.
    pub fn forget(&self, place: &Place) {
        lock(&self.groups).kept.remove(place);
    }

    /// Marks written rows as changed. This runs after the write, so a summary
    /// that was read before the write becomes outdated.
    fn changed(&self, changes: &[Change]) {
        if lock(&self.groups).kept.is_empty() {
            return;
        }
        for change in changes {
            match change {
                Change::Key(key) => {
                    let Ok((place, row)) = Place::split(key) else {
                        continue;
                    };
                    let sums = lock(&self.groups)
                        .kept
                        .get(&place)
                        .map(|k| Arc::clone(&k.sums));
                    if let Some(sums) = sums {
                        lock(&sums).touched(row);
                    }
                }
                Change::Range(from, to) => self.changed_range(from, to),
            }
        }
    }

    fn changed_range(&self, from: &[u8], to: &[u8]) {
        // A batch may delete thousands of groups, so a range of one group must not visit the others.
        let place = Place::split(from).ok().map(|(place, _)| place);
        let only = place.filter(|place| to <= &keys::prefix_range(&place.key()).1[..]);
        let places = only.map_or((Unbounded, Unbounded), |it| (Included(it), Included(it)));
        let kept: Vec<_> = lock(&self.groups)
            .kept
            .range(places)
            .map(|(place, kept)| (*place, Arc::clone(&kept.sums)))
            .collect();
        for (place, sums) in kept {
            let (first, end) = keys::prefix_range(&place.key());
            if from < &end[..] && to > &first[..] {
                lock(&sums).touched_range(&[], &[]);
            }
        }
    }
}
