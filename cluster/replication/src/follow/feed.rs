//! Pushes the changes of one shard, at a voter or at a relay.
//!
//! Each subscriber receives full pushes of the groups that it *wants*, only the heads of the groups
//! that it *names*, and every move of a group. A subscriber that does not use names receives all
//! heads. A subscriber that is too slow loses pushes. The feed remembers the affected groups and
//! sends their heads when there is room again.
//!
//! No change is lost between reading a group at its home and naming it, because the feed answers
//! each newly named group with its current head. A relay that lacks the head names the group at its
//! upstream, whose answer is a change like any other. A *head* summarizes the state of a group. A
//! *relay* passes on a shard that it follows at another node, its *upstream*. The *watermark* is
//! the shard version up to which a node has everything.

mod backlog;
mod heads;
mod subscriber;

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_storage::StoreError;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::proto::{FollowOpen, FollowPush, FollowUpdate, GroupPush};
use folkmoot_wire::{GroupId, ShardId, limits, without};

use self::heads::Heads;
use self::subscriber::{Subscriber, Wanted};
use super::compact_push;
use super::stored_heads::StoredHeads;

/// Maximum number of heads in one push that makes up for missed changes.
const HEADS_PER_PUSH: usize = 500;

/// Which heads of a shard reach a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeadSource {
    /// All heads, which are in the store: the node is a voter, or follows every group.
    Store,
    /// Only the heads of the groups that the node has named.
    Named,
    /// All heads, which are only in memory: the upstream or a subscriber runs a release that cannot
    /// name groups.
    Unnamed,
}

/// Identifies a subscriber. The driver assigns it.
pub type SubscriberId = u64;

/// An event for a feed.
#[derive(Debug)]
pub enum Event {
    /// The shard changed. `watermark`: this node has everything up to this
    /// version. `None`: something is missing, so the old watermark stays.
    Published {
        pushes: Vec<GroupPush>,
        watermark: Option<u64>,
    },
    /// A subscriber connected.
    Open { id: SubscriberId, open: FollowOpen },
    /// A subscriber wants other groups.
    Update {
        id: SubscriberId,
        update: FollowUpdate,
    },
    /// The transport accepted one push for this subscriber.
    Taken { id: SubscriberId },
    /// A subscriber disconnected.
    Closed { id: SubscriberId },
    /// The shard has these slots from now on. Another feed serves slots that
    /// were split off.
    Slots { slots: Slots },
    /// The heads come from this source from now on.
    Source { source: HeadSource },
    /// Send the collected heads and, if `watermark` is set, also watermarks
    /// that changed without a push.
    Tick { watermark: bool },
}

/// A push to send to a subscriber.
#[derive(Debug, PartialEq)]
pub struct Send {
    /// The subscriber.
    pub to: SubscriberId,
    /// The push.
    pub push: FollowPush,
}

/// The forms in which one push reaches the different subscribers.
struct PreparedPush {
    group: GroupId,
    /// The push for subscribers that want the group in full, if there are any. If it reports a
    /// move, all subscribers get it.
    full: Option<GroupPush>,
    /// The head and the mentions, for the subscribers that get only heads. Set only if the push
    /// mentions a user.
    mention: Option<GroupPush>,
    /// Whether the group has returned after moving to another shard. Every subscriber has learned
    /// of that move, so all need the head.
    has_returned: bool,
}

/// The feed of one shard.
pub struct Feed {
    shard: ShardId,
    watermark: u64,
    heads: Heads,
    source: HeadSource,
    subscribers: BTreeMap<SubscriberId, Subscriber>,
    /// Number of pushes that were lost because a subscriber's queue was full.
    lost: u64,
    /// The groups that subscribers want in full.
    wanted: Wanted,
    /// The groups that subscribers have named. Its `changed` also includes the changes of
    /// `own_names`.
    named: Wanted,
    /// The groups that this node names for its own sessions.
    own_names: BTreeSet<GroupId>,
}

impl Feed {
    /// Creates a feed for a store that has every head: see [`Event::Source`].
    ///
    /// # Errors
    /// When the store fails.
    pub fn open(stored: StoredHeads, slots: Slots, watermark: u64) -> Result<Self, StoreError> {
        Ok(Self {
            shard: stored.shard(),
            watermark,
            heads: Heads::open(stored, slots)?,
            source: HeadSource::Store,
            subscribers: BTreeMap::new(),
            lost: 0,
            wanted: Wanted::default(),
            named: Wanted::default(),
            own_names: BTreeSet::new(),
        })
    }

    /// Takes over from the feed `before`, whose shard state was replaced, and keeps its
    /// `own_names`. The subscribers of `before` have to subscribe again.
    pub fn replace(&mut self, before: Self) {
        self.own_names = before.own_names;
    }

    /// Starts (true) or stops (false) naming groups for the sessions of this node. Returns the
    /// known heads and moves of the groups that it starts to name.
    pub fn name_own(&mut self, changes: &[(GroupId, bool)]) -> Vec<GroupPush> {
        let mut pushes = Vec::new();
        for (group, is_named) in changes.iter().copied() {
            if is_named {
                // Pass even a repeated name to the upstream, so that it sends the head.
                self.own_names.insert(group);
                self.named.changed.insert(group, true);
                pushes.extend(self.heads.push_of(&group));
            } else if self.own_names.remove(&group) && !self.named.counts.contains_key(&group) {
                self.named.changed.insert(group, false);
            }
        }
        pushes
    }

    /// The groups that this node or a subscriber has named. A group may appear twice.
    pub fn names(&self) -> impl Iterator<Item = GroupId> {
        let relayed = self.named.counts.keys();
        self.own_names.iter().chain(relayed).copied()
    }

    /// Changes of [`Feed::names`] since the last call, for the upstream: true
    /// for a group whose head is needed now, false for one that nobody names.
    pub fn take_name_changes(&mut self) -> BTreeMap<GroupId, bool> {
        std::mem::take(&mut self.named.changed)
    }

    /// Whether [`Feed::take_name_changes`] would return any.
    #[must_use]
    pub fn has_name_changes(&self) -> bool {
        !self.named.changed.is_empty()
    }

    /// Whether a subscriber needs the heads of all groups. A relay must then
    /// follow without names.
    #[must_use]
    pub fn needs_all_heads(&self) -> bool {
        let mut subscribers = self.subscribers.values();
        subscribers.any(|subscriber| subscriber.names.is_none())
    }

    /// The last failure of the store since the last call. The feed leaves out
    /// a head that it cannot read.
    pub fn take_failure(&mut self) -> Option<StoreError> {
        self.heads.failure.take()
    }

    /// The number of heads that stay in memory, without the cache.
    #[cfg(test)]
    pub(crate) fn kept_heads(&self) -> usize {
        self.heads.kept.len()
    }

    /// Changes since the last call in the groups that subscribers want in full:
    /// true for a group that now has a first subscriber, false for one that has
    /// none left. A relay must follow these groups itself.
    pub fn take_wishes(&mut self) -> BTreeMap<GroupId, bool> {
        std::mem::take(&mut self.wanted.changed)
    }

    /// The number of subscribers.
    #[must_use]
    pub fn followers(&self) -> usize {
        self.subscribers.len()
    }

    /// The shard version up to which this node has every change.
    #[must_use]
    pub fn watermark(&self) -> u64 {
        self.watermark
    }

    /// Pushes lost to full queues since the start.
    #[must_use]
    pub fn lost(&self) -> u64 {
        self.lost
    }

    /// Handles one event.
    pub fn handle(&mut self, event: Event) -> Vec<Send> {
        let mut out = Vec::new();
        match event {
            Event::Published { pushes, watermark } => self.published(&pushes, watermark, &mut out),
            Event::Open { id, open } => self.subscribe(id, &open, &mut out),
            Event::Update { id, update } => self.update(id, &update, &mut out),
            Event::Taken { id } => self.push_accepted(id, &mut out),
            Event::Closed { id } => {
                if let Some(closed) = self.subscribers.remove(&id) {
                    self.release(closed.wanted, closed.names.unwrap_or_default());
                }
            }
            Event::Slots { slots } => self.restrict_to_slots(slots, &mut out),
            Event::Source { source } => self.set_source(source),
            Event::Tick { watermark } => self.tick(watermark, &mut out),
        }
        out
    }

    /// Restricts the feed to these slots, and tells the subscribers.
    fn restrict_to_slots(&mut self, slots: Slots, out: &mut Vec<Send>) {
        self.heads.set_slots(slots);
        let ids: Vec<_> = self.subscribers.keys().copied().collect();
        for id in ids {
            self.send_pending(id, false, out);
        }
    }

    fn set_source(&mut self, source: HeadSource) {
        match std::mem::replace(&mut self.source, source) {
            before if before == source => {}
            // Reset the watermark, which did not cover the heads of groups that nobody had named.
            _ if source == HeadSource::Unnamed => self.watermark = 0,
            _ => {
                let mut kept = std::mem::take(&mut self.heads.kept);
                kept.retain(|group, _| self.must_keep(group));
                self.heads.kept = kept;
            }
        }
    }

    /// Whether the head of a group has to stay in memory.
    fn must_keep(&self, group: &GroupId) -> bool {
        match self.source {
            HeadSource::Store => false,
            HeadSource::Named => {
                self.named.counts.contains_key(group) || self.wanted.counts.contains_key(group)
            }
            HeadSource::Unnamed => true,
        }
    }

    /// Releases groups that one subscriber no longer wants in full (`wanted`) or no longer names
    /// (`names`).
    fn release(&mut self, wanted: BTreeSet<GroupId>, names: BTreeSet<GroupId>) {
        self.wanted.remove(wanted.iter().copied());
        self.named.remove(names.iter().copied());
        for group in &names {
            if self.own_names.contains(group) && self.named.changed.get(group) == Some(&false) {
                self.named.changed.insert(*group, true);
            }
        }
        for group in wanted.iter().chain(&names) {
            if !self.must_keep(group) {
                self.heads.kept.remove(group);
            }
        }
    }

    /// Passes new changes on to the subscribers, and advances the watermark. Changes of heads alone
    /// wait for the next tick, unless they mention a user.
    fn published(&mut self, pushes: &[GroupPush], watermark: Option<u64>, out: &mut Vec<Send>) {
        let news: Vec<_> = pushes
            .iter()
            .filter_map(|push| self.update_head(push))
            .collect();
        self.watermark = self.watermark.max(watermark.unwrap_or(0));
        for (id, subscriber) in &mut self.subscribers {
            let keeps_up = subscriber.missed_heads.is_empty() && subscriber.has_room();
            let mut groups = Vec::new();
            for PreparedPush {
                group,
                full,
                mention,
                has_returned,
            } in &news
            {
                let is_due = |push: &&GroupPush| push.moved.is_some() || subscriber.wants(group);
                match (full.as_ref().filter(is_due), mention) {
                    (Some(push), _) if keeps_up => groups.push(push.clone()),
                    (Some(_), _) => {
                        self.lost += 1;
                        subscriber.lossy = true;
                        subscriber.missed_heads.insert(*group);
                    }
                    (None, _) if !has_returned && !subscriber.needs_head(group) => {}
                    (None, Some(mention)) if keeps_up => {
                        subscriber.heads_due.remove(group);
                        groups.push(mention.clone());
                    }
                    (None, _) => drop(subscriber.heads_due.insert(*group)),
                }
            }
            if groups.is_empty() {
                continue;
            }
            let watermark = watermark_for(subscriber, self.source, self.watermark);
            subscriber.in_flight += 1;
            subscriber.sent_watermark = subscriber.sent_watermark.max(watermark);
            out.push(Send {
                to: *id,
                push: FollowPush {
                    shard: self.shard.0,
                    groups,
                    watermark,
                    ..FollowPush::default()
                },
            });
        }
    }

    /// Stores the new head or the move that a push reports, and prepares the push for the
    /// subscribers. `None`: the push is malformed, or it reports no move and there are no
    /// subscribers.
    fn update_head(&mut self, push: &GroupPush) -> Option<PreparedPush> {
        let group = GroupId::from_slice(&push.group).ok()?;
        if let Some(moved) = push.moved {
            self.heads.set_moved(group, moved);
            return Some(PreparedPush {
                group,
                full: Some(push.clone()),
                mention: None,
                has_returned: false,
            });
        }
        let head = push.head.clone()?;
        let has_returned = self.heads.clear_moved(&group);
        let keep = self.must_keep(&group) || (has_returned && self.source != HeadSource::Store);
        let before = self.heads.insert(group, head, keep);
        if self.subscribers.is_empty() {
            return None;
        }
        let mut subscribers = self.subscribers.values();
        let is_wanted = subscribers.any(|subscriber| subscriber.wants(&group));
        let full = is_wanted
            .then(|| compact_push::shrink(push, before.as_ref()).unwrap_or_else(|| push.clone()));
        let seen = before.map_or(0, |before| before.seq);
        let gets_head = |other: &Subscriber| other.needs_head(&group) && !other.wants(&group);
        let is_named = self.subscribers.values().any(gets_head);
        let mentions = is_named.then(|| push.mentions_after(seen));
        let mention = mentions.flatten().map(|mentions| GroupPush {
            group: push.group.clone(),
            head: push.head.clone(),
            mentions: Some(mentions),
            ..GroupPush::default()
        });
        Some(PreparedPush {
            group,
            full,
            mention,
            has_returned,
        })
    }

    fn subscribe(&mut self, id: SubscriberId, open: &FollowOpen, out: &mut Vec<Send>) {
        let is_naming = open.named && !open.all_groups;
        let mut subscriber = Subscriber {
            all: open.all_groups,
            wanted: parse(&open.groups),
            is_naming,
            names: is_naming.then(BTreeSet::new),
            ..Subscriber::default()
        };
        let backlog = &mut subscriber.backlog;
        backlog.groups.extend(&subscriber.wanted);
        backlog
            .groups
            .extend(self.heads.moved_since(open.watermark));
        if !is_naming {
            backlog.add_all_since(open.watermark, &self.heads);
        }
        self.wanted.add(subscriber.wanted.iter().copied());
        self.subscribers.insert(id, subscriber);
        self.send_pending(id, true, out);
    }

    fn update(&mut self, id: SubscriberId, update: &FollowUpdate, out: &mut Vec<Send>) {
        let Some(subscriber) = self.subscribers.get_mut(&id) else {
            return;
        };
        let mut unwanted = parse(&update.remove);
        unwanted.retain(|group| subscriber.wanted.remove(group));
        // The subscriber receives only heads from here on. Send the first one now, because the
        // subscriber may have deleted its replica.
        if !subscriber.all {
            subscriber.missed_heads.extend(&unwanted);
        }
        for group in parse(&update.add) {
            // Send the head at once, so that the follower knows what to fetch.
            if subscriber.wanted.insert(group) && !unwanted.remove(&group) {
                self.wanted.add([group]);
            }
            subscriber.missed_heads.insert(group);
        }
        let mut unnamed = parse(&update.remove_heads);
        let names = &mut subscriber.names;
        unnamed.retain(|group| names.as_mut().is_some_and(|names| names.remove(group)));
        if subscriber.is_naming {
            for group in parse(&update.add_heads) {
                without!(NamedHeads => { continue; });
                let is_new = names.as_mut().is_some_and(|names| names.insert(group));
                if is_new && !unnamed.remove(&group) {
                    self.named.add([group]);
                }
                subscriber.backlog.groups.insert(group);
            }
        }
        if let Some(mut names) = names.take_if(|names| names.len() > limits::FOLLOW_NAMES) {
            subscriber.backlog.add_all_since(0, &self.heads);
            unnamed.append(&mut names);
        }
        self.release(unwanted, unnamed);
        self.send_pending(id, false, out);
    }

    fn push_accepted(&mut self, id: SubscriberId, out: &mut Vec<Send>) {
        if let Some(subscriber) = self.subscribers.get_mut(&id) {
            subscriber.in_flight = subscriber.in_flight.saturating_sub(1);
            let backlog = &mut subscriber.backlog;
            backlog.waits_for = backlog.waits_for.saturating_sub(1);
            if !subscriber.missed_heads.is_empty() || !backlog.is_empty() {
                self.send_pending(id, false, out);
            }
        }
    }

    fn tick(&mut self, watermark: bool, out: &mut Vec<Send>) {
        let ids: Vec<_> = self.subscribers.keys().copied().collect();
        for id in ids {
            if let Some(subscriber) = self.subscribers.get_mut(&id) {
                let due = std::mem::take(&mut subscriber.heads_due);
                subscriber.missed_heads.extend(due);
            }
            self.send_pending(id, watermark, out);
        }
    }

    /// Sends the missed heads as far as there is room, then a step of the
    /// backlog. With `watermark`, also sends a new watermark alone.
    fn send_pending(&mut self, id: SubscriberId, watermark: bool, out: &mut Vec<Send>) {
        let Some(subscriber) = self.subscribers.get_mut(&id) else {
            return;
        };
        while subscriber.has_room() {
            let slots = self.heads.slots;
            let reached = watermark_for(subscriber, self.source, self.watermark);
            let is_news = watermark && reached > subscriber.sent_watermark;
            let groups = if !subscriber.missed_heads.is_empty() {
                let missed_heads = std::iter::from_fn(|| subscriber.missed_heads.pop_first());
                let missed_heads = missed_heads.take(HEADS_PER_PUSH);
                missed_heads
                    .filter_map(|group| self.heads.push_of(&group))
                    .collect()
            } else if let Some(groups) = subscriber.backlog.step(&mut self.heads) {
                subscriber.backlog.waits_for = subscriber.in_flight + 1;
                groups
            } else if is_news || subscriber.sent_slots != Some(slots) {
                Vec::new()
            } else {
                return;
            };
            let push = FollowPush {
                shard: self.shard.0,
                groups,
                watermark: watermark_for(subscriber, self.source, self.watermark),
                lossy: std::mem::take(&mut subscriber.lossy),
                named: subscriber.is_naming && subscriber.sent_slots.is_none(),
                slots: subscriber.take_new_slots(slots),
                ..FollowPush::default()
            };
            subscriber.sent_watermark = subscriber.sent_watermark.max(push.watermark);
            subscriber.in_flight += 1;
            out.push(Send { to: id, push });
        }
    }
}

/// The watermark (the shard version up to which nothing is missing) to put into a push to this
/// subscriber. 0 while the subscriber has not been sent everything, or wants heads that this node
/// lacks.
fn watermark_for(subscriber: &Subscriber, source: HeadSource, watermark: u64) -> u64 {
    let lacks_heads = source == HeadSource::Named && subscriber.names.is_none();
    match subscriber.is_complete() && !lacks_heads {
        true => watermark,
        false => 0,
    }
}

fn parse(groups: &[bytes::Bytes]) -> BTreeSet<GroupId> {
    groups
        .iter()
        .filter_map(|group| GroupId::from_slice(group).ok())
        .collect()
}
