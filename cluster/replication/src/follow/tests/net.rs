//! A home with followers behind it: Feed -> Follower -> Feed -> ... Pushes and
//! fetches wait until a test delivers them.

mod holds;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use folkmoot_storage::{MemStore, Store, log};
use folkmoot_wire::proto::{Command, FollowOpen, FollowPush, GroupMoved, GroupPush};
use folkmoot_wire::{GroupId, RegionId, Slot, limits};

use crate::follow::feed::{self, Feed};
use crate::follow::follower::{Config, Entries, Event, Fetch, Follower, Output, Reconciled};
use crate::reconcile::RowSums;
use folkmoot_chat::moved_groups;
use folkmoot_chat::testing::{CLUSTER, DIGEST_KEY, Home, SHARD};

use super::serve::serve;

/// All slots.
pub(crate) const ALL: (Slot, Slot) = (Slot(0), Slot(u16::MAX));

fn moved(store: &MemStore) -> BTreeMap<GroupId, GroupMoved> {
    moved_groups(store, SHARD).expect("records")
}

/// A follower with its store, its own feed, and the messages that wait for it.
pub(crate) struct Tail {
    pub(crate) store: Arc<MemStore>,
    /// The same store, for the writes of the follower.
    writes: Arc<dyn Store>,
    pub(crate) follower: Follower,
    all_groups: bool,
    catch_up: u64,
    feed: Feed,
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

    /// A follower whose copies start with the newest entries if they lack more
    /// than `catch_up`.
    pub(crate) fn short(catch_up: u64) -> Self {
        Self::catching_up(false, catch_up)
    }

    /// Follows all groups from its next start on.
    pub(crate) fn follow_all(&mut self) {
        (self.all_groups, self.catch_up) = (true, u64::MAX);
    }

    fn catching_up(all_groups: bool, catch_up: u64) -> Self {
        let store = Arc::new(MemStore::new());
        let (writes, follower) = open(&store, all_groups, catch_up);
        Self {
            follower,
            writes,
            all_groups,
            catch_up,
            store,
            feed: Feed::new((SHARD, ALL), 0, [], BTreeMap::new()),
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
        let Output {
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
        for group in &diverged {
            self.published.remove(group);
        }
        for push in &pushes {
            self.covered(push);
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
            let floor = push.head.as_ref().and_then(|head| head.floor.as_ref());
            let floor = floor.map_or(0, |floor| floor.seq);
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
        let heads = log::read_heads(&*self.store, None, usize::MAX).expect("heads");
        let heads = heads.into_iter().map(|(place, head)| (place.group, head));
        self.feed = Feed::new(
            (SHARD, ALL),
            self.follower.watermark(),
            heads,
            moved(&self.store),
        );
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
        let heads = log::read_heads(&*home.store, None, usize::MAX).expect("heads");
        let heads = heads.into_iter().map(|(place, head)| (place.group, head));
        let mut net = Self {
            feed: Feed::new((SHARD, ALL), home.index, heads, moved(&home.store)),
            home,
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
        let open = self.tails[n].follower.open_message();
        let id = self.subscriptions[n];
        let sends = self.feed(n).handle(feed::Event::Open { id, open });
        self.sent(sends);
    }

    /// Tail `n` connects again and claims that it has no data.
    pub(crate) fn connect_from_nothing(&mut self, n: usize) {
        self.connect(n);
        self.tails[n].inbox.clear();
        let id = self.subscriptions[n];
        self.feed(n).handle(feed::Event::Closed { id });
        let open = FollowOpen {
            watermark: 0,
            ..self.tails[n].follower.open_message()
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
        let mut update = folkmoot_wire::proto::FollowUpdate::default();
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
