//! A home with followers behind it: Feed -> Follower -> Feed -> ... Pushes and
//! fetches wait until a test delivers them.

mod holds;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use folkmoot_storage::{MemStore, Store};
use folkmoot_wire::proto::{Command, FollowOpen, FollowPush, FollowUpdate, GroupPush, Head};
use folkmoot_wire::{GroupId, RegionId, Slot, limits};

use crate::follow::feed::{self, Feed};
use crate::follow::follower::{Config, Entries, Event, Fetch, Follower, Output, Reconciled};
use crate::follow::stored_heads::StoredHeads;
use crate::reconcile::RowSums;
use folkmoot_chat::testing::{CLUSTER, DIGEST_KEY, Home, SHARD, head};

use super::serve::serve;

/// All slots.
pub(crate) const ALL: (Slot, Slot) = (Slot(0), Slot(u16::MAX));

pub(crate) fn feed_over(store: &Arc<MemStore>, watermark: u64) -> Feed {
    let stored = StoredHeads::new(store.clone(), SHARD, RegionId(1));
    Feed::open(stored, ALL, watermark).expect("opens")
}

fn feed_of(store: &Arc<MemStore>, follower: &Follower) -> Feed {
    let mut feed = feed_over(store, follower.watermark());
    let source = follower.source();
    feed.handle(feed::Event::Source { source });
    feed
}

/// A follower with its store, its own feed, and the messages that wait for it.
pub(crate) struct Tail {
    pub(crate) store: Arc<MemStore>,
    /// Wraps `store` to keep the row sums up to date. The follower's writes go through it.
    writes: Arc<dyn Store>,
    pub(crate) follower: Follower,
    all_groups: bool,
    catch_up: u64,
    pub(crate) feed: Feed,
    /// Whether it is of a release with names.
    pub(crate) names_heads: bool,
    /// Whether its subscription asks only for named heads.
    is_naming: bool,
    /// The newest head of each group that its sessions have received.
    pub(crate) heads: BTreeMap<GroupId, Head>,
    pub(crate) inbox: VecDeque<FollowPush>,
    pub(crate) fetches: VecDeque<Fetch>,
    pub(crate) diverged: usize,
    /// Rows that were deleted because the home had deleted them.
    pub(crate) gone: u64,
    pub(crate) reconciled: Vec<Reconciled>,
    /// The last published seq of each group.
    published: BTreeMap<GroupId, u64>,
}

impl Tail {
    pub(crate) fn new(all_groups: bool) -> Self {
        Self::catching_up(all_groups, u64::MAX)
    }

    /// A follower whose replicas start with the newest entries if they lack more than `catch_up`.
    pub(crate) fn short(catch_up: u64) -> Self {
        Self::catching_up(false, catch_up)
    }

    /// A follower that names the heads that it needs.
    pub(crate) fn naming() -> Self {
        Self {
            names_heads: true,
            ..Self::new(false)
        }
    }

    fn may_name(&self) -> bool {
        self.names_heads && !self.feed.needs_all_heads()
    }

    fn show(&mut self, pushes: &[GroupPush]) {
        for push in pushes {
            let group = GroupId::from_slice(&push.group).expect("a group");
            self.heads
                .extend(push.head.clone().map(|head| (group, head)));
        }
    }

    /// Follows all groups from its next start on.
    pub(crate) fn follow_all(&mut self) {
        (self.all_groups, self.catch_up) = (true, u64::MAX);
    }

    fn catching_up(all_groups: bool, catch_up: u64) -> Self {
        let store = Arc::new(MemStore::new());
        let (writes, follower) = open(&store, all_groups, catch_up);
        Self {
            feed: feed_of(&store, &follower),
            names_heads: false,
            is_naming: false,
            heads: BTreeMap::new(),
            follower,
            writes,
            all_groups,
            catch_up,
            store,
            inbox: VecDeque::new(),
            fetches: VecDeque::new(),
            diverged: 0,
            gone: 0,
            reconciled: Vec::new(),
            published: BTreeMap::new(),
        }
    }

    /// Handles one event like the driver. Returns what its own feed sends.
    pub(crate) fn handle(&mut self, event: Event) -> Vec<feed::Send> {
        let mut sends = Vec::new();
        let mut next = Some(event);
        while let Some(event) = next.take() {
            let (sent, more) = self.step(event);
            sends.extend(sent);
            next = more.then_some(Event::Continue);
        }
        sends
    }

    fn step(&mut self, event: Event) -> (Vec<feed::Send>, bool) {
        let is_eviction = matches!(event, Event::Evict { .. });
        let Output {
            source,
            batch,
            pushes,
            watermark,
            fetches,
            diverged,
            reconciled,
            gone,
            more,
        } = self.follower.handle(event).expect("handles");
        self.reconciled.extend(reconciled);
        self.gone += gone;
        self.writes.write(batch).expect("writes");
        if is_eviction {
            let store = &*self.store;
            self.published
                .retain(|group, _| head(store, *group).seq > 0);
        }
        for group in &diverged {
            self.published.remove(group);
        }
        for push in &pushes {
            self.covered(push);
        }
        self.show(&pushes);
        if let Some(source) = source {
            self.feed.handle(feed::Event::Source { source });
        }
        self.diverged += diverged.len();
        self.fetches.extend(fetches);
        let sends = self
            .feed
            .handle(feed::Event::Published { pushes, watermark });
        (sends, more)
    }

    /// The published entries of a group have no gaps, except below a floor.
    fn covered(&mut self, push: &GroupPush) {
        let Some(covers) = push.covers else { return };
        let group = GroupId::from_slice(&push.group).expect("a group");
        assert_eq!(covers.to - covers.from + 1, push.entries.len() as u64);
        if let Some(last) = self.published.insert(group, covers.to) {
            let floor = push.head.as_ref().map_or(0, Head::seq_before_stored);
            if self.catch_up < u64::MAX {
                return assert!(covers.from > last, "{group}: a double");
            }
            assert_eq!(
                Some(covers.from),
                last.max(floor).checked_add(1),
                "{group}: a gap or a double"
            );
        }
    }

    pub(crate) fn restart(&mut self) {
        (self.writes, self.follower) = open(&self.store, self.all_groups, self.catch_up);
        self.feed = feed_of(&self.store, &self.follower);
        self.inbox.clear();
        self.fetches.clear();
        self.published.clear();
    }
}

fn open(store: &Arc<MemStore>, all_groups: bool, catch_up: u64) -> (Arc<dyn Store>, Follower) {
    let config = Config {
        shard: SHARD,
        region: RegionId(1),
        slots: ALL,
        cluster: CLUSTER,
        digest_key: DIGEST_KEY,
        all_groups,
        catch_up,
    };
    let (writes, sums) = RowSums::over(store.clone(), DIGEST_KEY);
    let follower = Follower::open(config, store.clone(), sums).expect("opens");
    (writes, follower)
}

/// The home and its followers, which start as a chain. Tail 0 follows the home.
pub(crate) struct Net {
    pub(crate) home: Home,
    /// False: the home is of a release without names.
    pub(crate) home_obeys_names: bool,
    feed: Feed,
    pub(crate) tails: Vec<Tail>,
    /// The upstream of each tail: 0 is the home, and n is tail n - 1.
    upstreams: Vec<usize>,
    /// The subscription of each tail at its upstream.
    subscriptions: Vec<u64>,
    /// All versions of every group at the home.
    versions: BTreeMap<GroupId, Vec<u64>>,
    next: u64,
}

impl Net {
    pub(crate) fn new(home: Home, tails: Vec<Tail>) -> Self {
        let mut net = Self {
            feed: feed_over(&home.store, home.index),
            home,
            home_obeys_names: true,
            upstreams: (0..tails.len()).collect(),
            subscriptions: vec![0; tails.len()],
            versions: BTreeMap::new(),
            tails,
            next: 1,
        };
        for n in 0..net.tails.len() {
            net.connect(n);
        }
        net
    }

    fn feed(&mut self, n: usize) -> &mut Feed {
        match self.upstreams[n] {
            0 => &mut self.feed,
            up => &mut self.tails[up - 1].feed,
        }
    }

    fn sent(&mut self, sends: Vec<feed::Send>) {
        for send in sends {
            if let Some(n) = self.subscriptions.iter().position(|id| *id == send.to) {
                let inbox = &mut self.tails[n].inbox;
                inbox.push_back(send.push);
                assert!(inbox.len() <= limits::FOLLOW_QUEUE, "queues are bounded");
            }
        }
    }

    pub(crate) fn run(&mut self, commands: Vec<Command>) {
        self.home.run(commands);
        self.publish();
    }

    /// Passes the last changes of the home to its feed.
    pub(crate) fn publish(&mut self) {
        for push in &self.home.pushes {
            let group = GroupId::from_slice(&push.group).expect("a group");
            self.versions
                .entry(group)
                .or_default()
                .push(self.home.index);
        }
        let published = feed::Event::Published {
            pushes: std::mem::take(&mut self.home.pushes),
            watermark: Some(self.home.index),
        };
        let sends = self.feed.handle(published);
        self.sent(sends);
    }

    /// Tail `n` connects again and continues from its current state.
    pub(crate) fn connect(&mut self, n: usize) {
        let old = std::mem::replace(&mut self.subscriptions[n], self.next);
        self.next += 1;
        self.tails[n].inbox.clear();
        self.feed(n).handle(feed::Event::Closed { id: old });
        let obeys_names = match self.upstreams[n] {
            0 => self.home_obeys_names,
            up => self.tails[up - 1].names_heads,
        };
        let tail = &mut self.tails[n];
        tail.is_naming = tail.may_name();
        let mut open = tail.follower.open_message(tail.is_naming);
        open.named &= obeys_names;
        tail.feed.take_name_changes();
        let moved = tail.follower.moved_groups().keys().copied();
        let names = moved.chain(tail.feed.names()).map(|group| (group, true));
        let names = names.collect();
        let id = self.subscriptions[n];
        let sends = self.feed(n).handle(feed::Event::Open { id, open });
        self.sent(sends);
        self.send_names(n, names);
    }

    fn send_names(&mut self, n: usize, changes: BTreeMap<GroupId, bool>) {
        if changes.is_empty() || !self.tails[n].is_naming {
            return;
        }
        let mut update = FollowUpdate::default();
        for (group, is_named) in changes {
            match is_named {
                true => update.add_heads.push(group.to_bytes()),
                false => update.remove_heads.push(group.to_bytes()),
            }
        }
        let id = self.subscriptions[n];
        let sends = self.feed(n).handle(feed::Event::Update { id, update });
        self.sent(sends);
    }

    /// Tail `n` tells its upstream which heads it needs now.
    pub(crate) fn pass_names(&mut self, n: usize) {
        let tail = &mut self.tails[n];
        if tail.may_name() != tail.is_naming {
            return self.connect(n);
        }
        let changes = tail.feed.take_name_changes();
        self.send_names(n, changes);
    }

    /// The sessions of tail `n` begin or cease to need the head of a group.
    pub(crate) fn name(&mut self, n: usize, group: GroupId, is_named: bool) {
        let tail = &mut self.tails[n];
        tail.heads.remove(&group);
        let known = tail.feed.name_own(&[(group, is_named)]);
        tail.show(&known);
    }

    /// Tail `n` connects again and claims that it has no data.
    pub(crate) fn connect_from_nothing(&mut self, n: usize) {
        self.connect(n);
        self.tails[n].inbox.clear();
        let id = self.subscriptions[n];
        self.feed(n).handle(feed::Event::Closed { id });
        let open = FollowOpen {
            watermark: 0,
            ..self.tails[n].follower.open_message(false)
        };
        let sends = self.feed(n).handle(feed::Event::Open { id, open });
        self.sent(sends);
    }

    pub(crate) fn event(&mut self, n: usize, event: Event) {
        let sends = self.tails[n].handle(event);
        self.sent(sends);
    }

    /// Delivers the next push to tail `n`. Returns whether there was one.
    pub(crate) fn deliver(&mut self, n: usize) -> bool {
        let Some(push) = self.tails[n].inbox.pop_front() else {
            return false;
        };
        let id = self.subscriptions[n];
        let sends = self.feed(n).handle(feed::Event::Taken { id });
        self.sent(sends);
        self.event(n, Event::Push(push));
        true
    }

    /// Answers the next fetch of tail `n`, or lets it fail.
    pub(crate) fn answer(&mut self, n: usize, fail: bool) -> bool {
        let Some(fetch) = self.tails[n].fetches.pop_front() else {
            return false;
        };
        let of_voter = matches!(
            &fetch,
            Fetch::Log {
                entries: Entries::OfVoter(_),
                ..
            } | Fetch::Rows {
                of_leader: true,
                ..
            }
        );
        let upstream = match self.upstreams[n] {
            _ if of_voter => &self.home.store,
            0 => &self.home.store,
            up => &self.tails[up - 1].store,
        };
        let group = match &fetch {
            Fetch::Log { group, .. } | Fetch::Rows { group, .. } => *group,
        };
        let answer = if fail { None } else { serve(upstream, &fetch) };
        self.event(n, answer.unwrap_or(Event::FetchFailed { group }));
        true
    }

    pub(crate) fn tick_feed(&mut self, n: usize, watermark: bool) {
        let sends = self.feed(n).handle(feed::Event::Tick { watermark });
        self.sent(sends);
    }

    pub(crate) fn restart(&mut self, n: usize) {
        self.tails[n].restart();
        self.connect(n);
        for other in 0..self.tails.len() {
            if self.upstreams[other] == n + 1 {
                self.connect(other);
            }
        }
    }

    /// Changes the upstream of tail `n` to the home (0) or to tail `upstream` -
    /// 1.
    pub(crate) fn switch(&mut self, n: usize, upstream: usize) {
        let id = self.subscriptions[n];
        self.feed(n).handle(feed::Event::Closed { id });
        self.upstreams[n] = upstream;
        self.connect(n);
    }

    /// Changes whether tail `n` wants a group, at the tail and at its upstream.
    pub(crate) fn want(&mut self, n: usize, group: GroupId, want: bool) {
        let groups = vec![group];
        let mut update = FollowUpdate::default();
        let event = if want {
            update.add.push(group.to_bytes());
            Event::Want { groups }
        } else {
            update.remove.push(group.to_bytes());
            Event::Unwant { groups }
        };
        self.event(n, event);
        let id = self.subscriptions[n];
        let sends = self.feed(n).handle(feed::Event::Update { id, update });
        self.sent(sends);
    }

    /// Delivers everything until nothing changes. Fails if this needs too many
    /// fetches.
    pub(crate) fn quiesce(&mut self) {
        for _ in 0..12 {
            for n in 0..self.tails.len() {
                self.pass_names(n);
                self.tick_feed(n, true);
                self.event(n, Event::Tick);
                let mut steps = 0;
                while self.deliver(n) || self.answer(n, false) {
                    steps += 1;
                    assert!(steps < 5_000, "tail {n} goes round in circles");
                }
            }
        }
    }
}
