//! One feed for each shard: it sends changes to the sessions of this node, and to the nodes that
//! follow the shard through this one. A *head* summarizes the state of a group: its last entry, its
//! version and the digest of its rows.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use folkmoot_chat::Owed;
use folkmoot_chat::events::Position;
use folkmoot_replication::follow::feed::{Event, Feed, HeadSource, SubscriberId};
use folkmoot_replication::follow::stored_heads::StoredHeads;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Read, Store, StoreError};
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{FollowOpen, FollowPush, FollowUpdate, GroupPush};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, ShardId, limits};
use parking_lot::Mutex;
use tokio::sync::{broadcast, mpsc, oneshot, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use crate::replica::traffic::Traffic;

/// Interval at which followers get the heads that have changed, only the latest of each group.
const HEADS_EVERY: Duration = Duration::from_millis(200);
/// Maximum number of batches of changes in the feed's queue. When the queue is full, apply or the
/// follower waits.
const APPLIED_QUEUE: usize = 64;
/// Maximum number of requests in the control queue of one feed. When the queue is full, callers
/// wait.
const CONTROL_QUEUE: usize = 256;
/// Maximum number of queued notifications of new entries, for the leader task in
/// `leader::event_stream`. After an overflow, that task searches the logs for new entries.
const NEWS_QUEUE: usize = 512;

/// The callback that receives the changes on this node. The edge sends them to its sessions.
pub type Publish = Box<dyn Fn(ShardId, FeedEvent<'_>) + Send + Sync>;

/// A change of a shard.
#[derive(Clone, Copy)]
pub enum FeedEvent<'a> {
    /// Entries and rows, in order for each group.
    Pushes(&'a [GroupPush]),
    /// The state of the whole shard was replaced. There are no single changes that lead from
    /// the old state to the new one.
    Replaced,
}

/// Holds the [`Publish`] callback, which is set when the edge starts.
#[derive(Default)]
pub struct Publisher(OnceLock<Publish>);

impl Publisher {
    /// Sets the callback. Only the first call has an effect.
    pub fn set(&self, publish: Publish) {
        let _ = self.0.set(publish);
    }

    fn publish(&self, shard: ShardId, news: FeedEvent<'_>) {
        if let Some(publish) = self.0.get() {
            publish(shard, news);
        }
    }
}

/// Changes to the set of named groups, which are the groups whose heads this node subscribes to.
/// True adds a group, and false removes it.
pub type NameChanges = BTreeMap<GroupId, bool>;

enum Control {
    /// See [`FeedHandle::name_own`].
    NameOwn(Vec<(GroupId, bool)>),
    /// See [`FeedHandle::watch_names`].
    WatchNames(mpsc::Sender<NameChanges>, oneshot::Sender<Vec<GroupId>>),
    Open {
        open: FollowOpen,
        pushes: mpsc::Sender<FollowPush>,
        id: oneshot::Sender<SubscriberId>,
    },
    Update(SubscriberId, FollowUpdate),
    /// See [`Subscription::taken`].
    Taken(SubscriberId),
    Closed(SubscriberId),
}

/// A handle on the feed of one shard.
#[derive(Clone)]
pub struct FeedHandle {
    /// Counts the recent entries. Only a voter counts those of all groups.
    pub traffic: Arc<Mutex<Traffic>>,
    control: mpsc::Sender<Control>,
    applied: mpsc::Sender<Applied>,
    status: watch::Receiver<FeedStatus>,
    wanted: watch::Receiver<BTreeSet<GroupId>>,
    news: broadcast::Sender<Arc<NewEntries>>,
    row_news: broadcast::Sender<Arc<NewEntries>>,
}

/// Says to which groups a batch of the shard's Raft log has added entries.
#[derive(Debug, Clone, PartialEq)]
pub struct NewEntries {
    /// The position of the batch.
    pub at: Position,
    /// The groups, each with the seqs of its first and last new entry.
    pub groups: Vec<(GroupId, (u64, u64))>,
    /// Whether the batch has changed the head of a group, with or without an entry.
    pub changes_heads: bool,
    /// The changed rows. Only [`FeedHandle::row_news`] has them, instead of `groups`.
    pub rows: Vec<(GroupId, RowKey)>,
    /// The groups that have moved to this shard.
    pub arrived: Vec<Owed>,
}

/// The status of a feed.
#[derive(Debug, Clone, Copy, Default)]
pub struct FeedStatus {
    /// This node has all changes up to this version of the shard.
    pub watermark: u64,
    /// Number of followers.
    pub followers: usize,
    /// Number of pushes dropped because a queue was full.
    pub lost: u64,
    /// Whether this node needs the heads of all groups, and not only of those that subscribers have
    /// asked for.
    pub needs_all_heads: bool,
}

impl FeedHandle {
    /// The channel through which the shard's changes enter the feed. Only one sender may use it.
    #[must_use]
    pub fn sink(&self) -> mpsc::Sender<Applied> {
        self.applied.clone()
    }

    /// Watches the status of the feed.
    #[must_use]
    pub fn status(&self) -> watch::Receiver<FeedStatus> {
        self.status.clone()
    }

    /// The groups whose entries and rows the followers of this feed want, and not only their heads.
    #[must_use]
    pub fn wanted(&self) -> watch::Receiver<BTreeSet<GroupId>> {
        self.wanted.clone()
    }

    /// Subscribes the sessions of this node to the heads of groups (true), or unsubscribes them
    /// (false). For each added group, the feed publishes its head.
    pub async fn name_own(&self, changes: Vec<(GroupId, bool)>) {
        // Sending fails only when the node stops.
        let _ = self.control.send(Control::NameOwn(changes)).await;
    }

    /// Returns the groups whose heads this node and its followers subscribe to, and a receiver of
    /// later changes to that set. Only the latest caller gets changes. Returns `None` if the node
    /// is stopping.
    pub async fn watch_names(&self) -> Option<(Vec<GroupId>, mpsc::Receiver<NameChanges>)> {
        // While the caller is busy, the feed merges further changes.
        let (sender, changes) = mpsc::channel(1);
        let (reply, names) = oneshot::channel();
        let control = Control::WatchNames(sender, reply);
        self.control.send(control).await.ok()?;
        Some((names.await.ok()?, changes))
    }

    /// Subscribes to notifications about new entries, without their content. Works only on a voter
    /// of the shard.
    #[must_use]
    pub fn news(&self) -> broadcast::Receiver<Arc<NewEntries>> {
        self.news.subscribe()
    }

    /// Like [`FeedHandle::news`], but about changed rows.
    #[must_use]
    pub fn row_news(&self) -> broadcast::Receiver<Arc<NewEntries>> {
        self.row_news.subscribe()
    }

    /// Opens a subscription. Each push that arrives on its receiver must be confirmed with
    /// [`Subscription::taken`]. Returns `None` if the node is stopping.
    pub async fn open(&self, open: FollowOpen) -> Option<Subscription> {
        // The capacity is two more than the feed's maximum of unconfirmed pushes, so that sending
        // never blocks.
        let (pushes, receiver) = mpsc::channel(limits::FOLLOW_QUEUE + 2);
        let (id, assigned) = oneshot::channel();
        let control = Control::Open { open, pushes, id };
        self.control.send(control).await.ok()?;
        Some(Subscription {
            id: assigned.await.ok()?,
            pushes: receiver,
            control: self.control.clone(),
        })
    }
}

/// The subscription of one follower.
pub struct Subscription {
    id: SubscriberId,
    /// The pushes to send to the follower.
    pub pushes: mpsc::Receiver<FollowPush>,
    control: mpsc::Sender<Control>,
}

impl Subscription {
    /// Confirms that the transport has taken a push.
    pub async fn taken(&self) {
        let _ = self.control.send(Control::Taken(self.id)).await;
    }

    /// Changes the groups that the follower wants.
    pub async fn update(&self, update: FollowUpdate) {
        let _ = self.control.send(Control::Update(self.id, update)).await;
    }

    /// Ends the subscription.
    pub async fn close(self) {
        let _ = self.control.send(Control::Closed(self.id)).await;
    }
}

/// The feeds of this node.
pub struct ChangeFeeds {
    store: Arc<dyn Store>,
    publisher: Arc<Publisher>,
    stop: CancellationToken,
    feeds: Mutex<BTreeMap<ShardId, FeedHandle>>,
}

impl ChangeFeeds {
    /// Starts without feeds.
    pub fn new(store: Arc<dyn Store>, publisher: Arc<Publisher>, stop: CancellationToken) -> Self {
        Self {
            store,
            publisher,
            stop,
            feeds: Mutex::default(),
        }
    }

    /// The feed of a shard, if it has been started.
    #[must_use]
    pub fn get(&self, shard: ShardId) -> Option<FeedHandle> {
        self.feeds.lock().get(&shard).cloned()
    }

    /// Starts the feed of a shard from the stored state, which has all changes up to the version
    /// `watermark`. If the feed is already running, only returns its handle.
    ///
    /// # Errors
    /// When the store fails.
    pub fn start(&self, shard: &Shard, watermark: u64) -> Result<FeedHandle, StoreError> {
        if let Some(feed) = self.get(shard.id) {
            return Ok(feed);
        }
        let (control, requests) = mpsc::channel(CONTROL_QUEUE);
        let (applied, published) = mpsc::channel(APPLIED_QUEUE);
        let (status_tx, status) = watch::channel(FeedStatus::default());
        let (wanted_tx, wanted) = watch::channel(BTreeSet::new());
        let news = broadcast::Sender::new(NEWS_QUEUE);
        let row_news = broadcast::Sender::new(NEWS_QUEUE);
        let traffic = Arc::new(Mutex::new(Traffic::new(Instant::now())));
        let task = FeedTask {
            traffic: Arc::clone(&traffic),
            feed: feed_of(&self.store, shard, watermark)?,
            name_watcher: None,
            shard: shard.clone(),
            store: Arc::clone(&self.store),
            publisher: Arc::clone(&self.publisher),
            subscribers: BTreeMap::new(),
            next: 1,
            status: status_tx,
            wanted: wanted_tx,
            news: news.clone(),
            row_news: row_news.clone(),
        };
        let handle = FeedHandle {
            traffic,
            control,
            applied,
            status,
            wanted,
            news,
            row_news,
        };
        self.feeds.lock().insert(shard.id, handle.clone());
        tokio::spawn(task.run(requests, published, self.stop.clone()));
        Ok(handle)
    }
}

/// Creates a feed from the stored state of a shard.
fn feed_of(store: &Arc<dyn Store>, shard: &Shard, watermark: u64) -> Result<Feed, StoreError> {
    let store = Arc::clone(store) as Arc<dyn Read>;
    let stored = StoredHeads::new(store, shard.id, shard.region);
    Feed::open(stored, shard.slots, watermark)
}

struct FeedTask {
    traffic: Arc<Mutex<Traffic>>,
    feed: Feed,
    /// Sends changes of the named groups to this node's follower, while that follower has an
    /// upstream.
    name_watcher: Option<mpsc::Sender<NameChanges>>,
    shard: Shard,
    store: Arc<dyn Store>,
    publisher: Arc<Publisher>,
    subscribers: BTreeMap<SubscriberId, mpsc::Sender<FollowPush>>,
    /// The id for the next subscriber.
    next: SubscriberId,
    status: watch::Sender<FeedStatus>,
    wanted: watch::Sender<BTreeSet<GroupId>>,
    news: broadcast::Sender<Arc<NewEntries>>,
    row_news: broadcast::Sender<Arc<NewEntries>>,
}

impl FeedTask {
    async fn run(
        mut self,
        mut requests: mpsc::Receiver<Control>,
        mut published: mpsc::Receiver<Applied>,
        stop: CancellationToken,
    ) {
        let mut tick = interval(HEADS_EVERY);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let per_watermark = (limits::FOLLOW_WATERMARK.as_millis() / HEADS_EVERY.as_millis()) as u64;
        let mut ticks = 0;
        loop {
            let watcher = self.watcher_with_news();
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                Some(room) = async move { watcher?.reserve_owned().await.ok() } => {
                    room.send(self.feed.take_name_changes());
                }
                Some(applied) = published.recv() => self.applied(applied),
                Some(control) = requests.recv() => self.control(control),
                _ = tick.tick(), if !self.subscribers.is_empty() => {
                    ticks += 1;
                    self.handle(Event::Tick { watermark: ticks % per_watermark == 0 });
                }
            }
        }
    }

    /// Returns `name_watcher` if the set of named groups has changed. Without an open watcher, it
    /// discards the changes.
    fn watcher_with_news(&mut self) -> Option<mpsc::Sender<NameChanges>> {
        if !self.feed.has_name_changes() {
            return None;
        }
        self.name_watcher.take_if(|watcher| watcher.is_closed());
        if self.name_watcher.is_none() {
            // The next watcher begins with all names.
            self.feed.take_name_changes();
        }
        self.name_watcher.clone()
    }

    fn applied(&mut self, applied: Applied) {
        if let Some(slots) = applied.slots {
            self.shard.slots = slots;
        }
        if applied.replaced {
            return self.replaced(applied.version);
        }
        if let Some(source) = applied.source {
            self.handle(Event::Source { source });
        }
        // Skip this work if the shard has no consumers of events.
        if self.news.receiver_count() > 0 {
            let _ = self.news.send(Arc::new(applied.new_entries()));
        }
        if self.row_news.receiver_count() > 0 {
            let _ = self.row_news.send(Arc::new(applied.changed_rows()));
        }
        let news = FeedEvent::Pushes(&applied.pushes);
        self.publisher.publish(self.shard.id, news);
        self.count(&applied.pushes);
        self.handle(Event::Published {
            pushes: applied.pushes,
            watermark: (applied.version > 0).then_some(applied.version),
        });
        // The batch also contains changes from before the split, so the new slots come last.
        if let Some(slots) = applied.slots {
            self.handle(Event::Slots { slots });
        }
        self.update_watchers();
    }

    /// Adds the new entries to the traffic statistics, except those of users' self groups and of
    /// records (logs without members).
    fn count(&self, pushes: &[GroupPush]) {
        let (mut traffic, now) = (self.traffic.lock(), Instant::now());
        for push in pushes.iter().filter(|push| !push.entries.is_empty()) {
            if let Ok(group) = GroupId::from_slice(&push.group)
                && group.class() != Class::SelfGroup
                && !group.is_record()
            {
                traffic.count(group, push.entries.len() as u64, now);
            }
        }
    }

    /// A snapshot has replaced the state: the feed starts again, and its followers have to
    /// reconnect.
    fn replaced(&mut self, version: u64) {
        match feed_of(&self.store, &self.shard, version) {
            Ok(feed) => {
                let before = std::mem::replace(&mut self.feed, feed);
                self.feed.replace(before);
                self.subscribers.clear();
                self.wanted.send_modify(BTreeSet::clear);
                self.publisher.publish(self.shard.id, FeedEvent::Replaced);
                // The snapshot may contain messages of which the sessions have not heard.
                let names: Vec<_> = self.feed.names().map(|group| (group, true)).collect();
                let heads = self.feed.name_own(&names);
                self.publisher
                    .publish(self.shard.id, FeedEvent::Pushes(&heads));
                self.update_watchers();
            }
            Err(error) => {
                tracing::error!(shard = self.shard.id.0, %error, "cannot read which groups have moved after a snapshot: the change feed of this shard is outdated")
            }
        }
    }

    fn control(&mut self, control: Control) {
        match control {
            Control::NameOwn(changes) => {
                let heads = self.feed.name_own(&changes);
                let news = FeedEvent::Pushes(&heads);
                self.publisher.publish(self.shard.id, news);
            }
            Control::WatchNames(watcher, reply) => {
                self.feed.take_name_changes();
                self.name_watcher = Some(watcher);
                let _ = reply.send(self.feed.names().collect());
            }
            Control::Open { open, pushes, id } => {
                let subscriber = self.next;
                self.next += 1;
                if id.send(subscriber).is_ok() {
                    self.subscribers.insert(subscriber, pushes);
                    self.handle(Event::Open {
                        id: subscriber,
                        open,
                    });
                }
            }
            Control::Update(id, update) => self.handle(Event::Update { id, update }),
            Control::Taken(id) => self.handle(Event::Taken { id }),
            Control::Closed(id) => {
                self.subscribers.remove(&id);
                self.handle(Event::Closed { id });
            }
        }
        self.update_watchers();
    }

    /// Passes an event to the feed, and sends the resulting pushes. Removes a subscriber whose
    /// channel is closed or full.
    fn handle(&mut self, event: Event) {
        for send in self.feed.handle(event) {
            let gone = match self.subscribers.get(&send.to) {
                // The feed has fewer unconfirmed pushes than the channel can hold.
                Some(pushes) => pushes.try_send(send.push).is_err(),
                None => true,
            };
            if gone {
                self.subscribers.remove(&send.to);
                self.feed.handle(Event::Closed { id: send.to });
            }
        }
    }

    /// Updates the status and the wanted groups for their watchers.
    fn update_watchers(&mut self) {
        if let Some(error) = self.feed.take_failure() {
            tracing::error!(shard = self.shard.id.0, %error, "cannot read the head of a group: followers and sessions miss it until the group changes");
        }
        self.status.send_modify(|status| {
            status.needs_all_heads = self.feed.needs_all_heads();
            status.watermark = self.feed.watermark();
            status.followers = self.feed.followers();
            status.lost = self.feed.lost();
        });
        let wishes = self.feed.take_wishes();
        if !wishes.is_empty() {
            self.wanted.send_modify(|wanted| {
                for (group, wants) in wishes {
                    match wants {
                        true => wanted.insert(group),
                        false => wanted.remove(&group),
                    };
                }
            });
        }
    }
}

/// The changes that apply has written, for the feed of the shard.
#[derive(Debug, Default)]
pub struct Applied {
    /// Entries and rows, in order.
    pub pushes: Vec<GroupPush>,
    /// The version of the shard after these changes.
    pub version: u64,
    /// A snapshot has replaced the state: followers have to compare heads.
    pub replaced: bool,
    /// The new slots of the shard, if they have changed.
    pub slots: Option<Slots>,
    /// At a follower: the new source of the heads, if it has changed.
    pub source: Option<HeadSource>,
    /// On a voter: the position of the last Raft batch in these changes.
    pub position: Position,
    /// On a voter: entries that groups already had when they moved to this shard, and that
    /// consumers of events may lack.
    pub owed: Vec<Owed>,
}

impl Applied {
    fn new_entries(&self) -> NewEntries {
        let new = |push: &GroupPush| {
            let covers = push.covers?;
            let group = GroupId::from_slice(&push.group).ok()?;
            Some((group, (covers.from, covers.to)))
        };
        let owed = self
            .owed
            .iter()
            .filter_map(|owed| Some((owed.group, owed.entries?)));
        let new = self.pushes.iter().filter_map(new);
        let groups = owed.chain(new);
        NewEntries {
            at: self.position,
            changes_heads: !self.pushes.is_empty(),
            groups: groups
                .filter(|(group, _)| group.self_user().is_none())
                .collect(),
            rows: Vec::new(),
            arrived: self.owed.clone(),
        }
    }

    fn changed_rows(&self) -> NewEntries {
        let mut rows = Vec::new();
        for push in &self.pushes {
            if let Ok(group) = GroupId::from_slice(&push.group) {
                let keys = push.rows.iter().map(|row| RowKey::from_slice(&row.key));
                rows.extend(keys.flatten().map(|key| (group, key)));
            }
        }
        NewEntries {
            at: self.position,
            changes_heads: !self.pushes.is_empty(),
            groups: Vec::new(),
            rows,
            arrived: self.owed.clone(),
        }
    }
}
