//! Subscribes to the heads of the groups that this node's sessions need. Each such group is
//! registered ("named") at the change feed of its home shard.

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
/// Pause after named groups have moved to another shard. While a group returns to an earlier home,
/// two shards may redirect to each other.
const MOVE_PAUSE: Duration = Duration::from_millis(200);
/// Maximum number of groups that are passed to a feed at once. Its deliveries wait while it reads
/// their heads.
const AT_ONCE: usize = 256;

/// The groups whose heads this node needs, because they are among the groups of a connected user.
/// Their number is bounded by the number of sessions.
#[derive(Default)]
pub struct NamedGroups {
    pending: Mutex<Pending>,
    work: Notify,
}

/// The requests that [`NamedGroups::run`] has not handled yet.
#[derive(Default)]
struct Pending {
    /// For each group, whether the edge needs its head from now on (`true`) or no longer (`false`).
    changes: BTreeMap<GroupId, bool>,
    /// The groups that have got a new home since the last update.
    moved: BTreeSet<GroupId>,
}

impl NamedGroups {
    /// Subscribes to the head of a group if `is_named`, which also delivers the current head.
    /// Otherwise unsubscribes.
    pub fn set(&self, group: GroupId, is_named: bool) {
        self.pending.lock().changes.insert(group, is_named);
        self.work.notify_one();
    }

    /// Reports that the view has learned of a new home for a group.
    pub fn moved(&self, group: GroupId) {
        self.pending.lock().moved.insert(group);
        self.work.notify_one();
    }

    /// Keeps each group registered at the feed of its current home. Never returns.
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

/// Tracks at which shard's feed the head of each group is subscribed.
#[derive(Default)]
struct Names {
    /// The shard at whose feed each group is named.
    homes: BTreeMap<GroupId, ShardId>,
    /// Groups whose home is unknown, or has no feed on this node yet.
    waiting: BTreeSet<GroupId>,
    /// The slots of the shards at the last update. A split changes them.
    layout: Vec<(ShardId, Slots, Slots)>,
}

/// The changes that an update produces for the feeds.
#[derive(Default)]
struct Round {
    changes: BTreeMap<ShardId, Vec<(GroupId, bool)>>,
    /// Whether the home of any named group has changed.
    has_moves: bool,
}

impl Round {
    fn add(&mut self, shard: ShardId, group: GroupId, is_named: bool) {
        let changes = self.changes.entry(shard).or_default();
        changes.push((group, is_named));
    }
}

impl Names {
    /// Applies `pending`, and finds the named groups whose home has changed. Returns the groups to
    /// name or no longer name at each feed.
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
