//! Names the groups whose heads the sessions of this node need, each at the feed of its home.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::time::Duration;

use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::{GroupId, ShardId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::sleep;

use crate::replica::change_feed::ChangeFeeds;
use crate::view::ClusterView;

/// Pause before another attempt at groups whose home has no feed on this node yet.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// Pause after names have changed their shard. While a group returns to an earlier home, two
/// shards may point at each other.
const MOVE_PAUSE: Duration = Duration::from_millis(200);
/// Most names that a feed handles at once. Deliveries wait while it reads their heads.
const AT_ONCE: usize = 256;

/// The groups on the lists of this node's sessions. The number of sessions bounds them.
#[derive(Default)]
pub struct NamedGroups {
    pending: Mutex<Pending>,
    work: Notify,
}

#[derive(Default)]
struct Pending {
    /// True: the edge needs the head now, and from now on. False: no longer.
    changes: BTreeMap<GroupId, bool>,
    moved: BTreeSet<GroupId>,
}

impl NamedGroups {
    /// Names a group, which also brings its current head, or ends that.
    pub fn set(&self, group: GroupId, is_named: bool) {
        self.pending.lock().changes.insert(group, is_named);
        self.work.notify_one();
    }

    /// The view has learned that a group has another home.
    pub fn moved(&self, group: GroupId) {
        self.pending.lock().moved.insert(group);
        self.work.notify_one();
    }

    /// Keeps the names at the right feeds. Never returns.
    pub async fn run(&self, view: &ClusterView, feeds: &ChangeFeeds) {
        let mut changed = view.watch();
        let mut names = Names::default();
        loop {
            let pending = take(&mut *self.pending.lock());
            let round = names.update(pending, view, &|shard| feeds.get(shard).is_some());
            for (shard, changes) in round.changes {
                let Some(feed) = feeds.get(shard) else {
                    continue;
                };
                for changes in changes.chunks(AT_ONCE) {
                    feed.name_own(changes.to_vec()).await;
                }
            }
            if round.has_moves {
                sleep(MOVE_PAUSE).await;
            }
            tokio::select! {
                biased;
                () = self.work.notified() => {}
                Ok(()) = changed.changed() => {}
                () = sleep(RETRY_PAUSE), if !names.waiting.is_empty() => {}
            }
        }
    }
}

#[derive(Default)]
struct Names {
    /// The shard at whose feed each group is named.
    homes: BTreeMap<GroupId, ShardId>,
    /// Groups whose home is unknown, or has no feed on this node yet.
    waiting: BTreeSet<GroupId>,
    /// The slots of the shards at the last update. A split changes them.
    layout: Vec<(ShardId, Slots, Slots)>,
}

/// What the feeds have to learn after an update.
#[derive(Default)]
struct Round {
    changes: BTreeMap<ShardId, Vec<(GroupId, bool)>>,
    has_moves: bool,
}

impl Round {
    fn add(&mut self, shard: ShardId, group: GroupId, is_named: bool) {
        let changes = self.changes.entry(shard).or_default();
        changes.push((group, is_named));
    }
}

impl Names {
    fn update(
        &mut self,
        pending: Pending,
        view: &ClusterView,
        has_feed: &dyn Fn(ShardId) -> bool,
    ) -> Round {
        let placement = view.placement();
        let home_of = |group: &GroupId| view.home_in(group, &placement).map(|home| home.id);
        let is_misplaced = |(group, shard): &(&GroupId, &ShardId)| home_of(group) != Some(**shard);
        let layout = layout_of(&placement);
        let misplaced: Vec<GroupId> = if layout == self.layout {
            let moved = pending.moved.iter();
            let named = moved.filter_map(|group| self.homes.get_key_value(group));
            named.filter(is_misplaced).map(|(id, _)| *id).collect()
        } else {
            self.layout = layout;
            let named = self.homes.iter();
            named.filter(is_misplaced).map(|(id, _)| *id).collect()
        };
        let mut round = Round {
            has_moves: !misplaced.is_empty(),
            ..Round::default()
        };
        let again = take(&mut self.waiting).into_iter().chain(misplaced);
        let mut changes: BTreeMap<GroupId, bool> = again.map(|group| (group, true)).collect();
        changes.extend(pending.changes);
        for (group, is_named) in changes {
            let home = home_of(&group).filter(|home| is_named && has_feed(*home));
            let before = match home {
                Some(home) => self.homes.insert(group, home),
                None => self.homes.remove(&group),
            };
            if let Some(before) = before.filter(|before| Some(*before) != home) {
                round.add(before, group, false);
            }
            match home {
                Some(home) => round.add(home, group, true),
                None if is_named => drop(self.waiting.insert(group)),
                None => {}
            }
        }
        round
    }
}

fn layout_of(placement: &Placement) -> Vec<(ShardId, Slots, Slots)> {
    let slots = |shard: &Shard| (shard.id, shard.slots, shard.own);
    placement.shards().map(slots).collect()
}
