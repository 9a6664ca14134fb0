//! The tasks that readers share: the list of conversations, and the timeline of each open group.
//!
//! Typing, presence and pushed changes need an active group. They hold its timeline, so that one
//! place decides when a group is active.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_client::{Client, Event, Events, Group, GroupId};
use folkmoot_wire::limits;
use futures_util::stream::try_unfold;
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;

use crate::failure::{Failure, Result};
use crate::feed::{self, Feed, Stream, Subscription, persist};
use crate::session::Session;
use crate::timeline::OlderWaiter;
use crate::{conversations, timeline};

/// With this many timelines, those without readers end at once: a bot may type in thousands of
/// groups within the time for which a timeline lingers.
const LINGERING_MAX: usize = limits::ACTIVE_GROUPS_MAX / 2;
/// The delay before a refetch, so that all changes within this time cause one request.
const REFETCH_PAUSE: Duration = Duration::from_millis(250);

/// Keeps a group active. Reading it fails when the user loses the group.
pub(crate) type OpenGroup = Subscription<timeline::Snapshot>;

pub(crate) struct Feeds {
    session: Arc<Session>,
    conversations: Mutex<Weak<Feed<conversations::Snapshot>>>,
    timelines: Mutex<BTreeMap<GroupId, Timeline>>,
}

struct Timeline {
    feed: Weak<Feed<timeline::Snapshot>>,
    older: mpsc::Sender<OlderWaiter>,
    /// Cancelled to end the timeline's task.
    evicted: CancellationToken,
}

impl Feeds {
    pub(crate) fn new(session: Arc<Session>) -> Self {
        Self {
            session,
            conversations: Mutex::default(),
            timelines: Mutex::default(),
        }
    }

    pub(crate) fn conversations(&self, client: Client) -> Subscription<conversations::Snapshot> {
        let mut shared = self.conversations.lock();
        if let Some(feed) = shared.upgrade() {
            return Subscription::new(&feed);
        }
        let feed = Arc::new(Feed::new(None));
        *shared = Arc::downgrade(&feed);
        let subscription = Subscription::new(&feed);
        tokio::spawn(async move {
            feed::run(&feed, conversations::follow(&client, &feed)).await;
        });
        subscription
    }

    pub(crate) fn timeline(&self, group: &Group) -> Result<OpenGroup> {
        let mut timelines = self.timelines.lock();
        if let Some(feed) = (timelines.get(&group.id())).and_then(|known| known.feed.upgrade()) {
            return Ok(Subscription::new(&feed));
        }
        timelines.retain(|_, timeline| timeline.feed.strong_count() > 0);
        if timelines.len() >= LINGERING_MAX {
            let is_unread = |one: &Timeline| one.feed.upgrade().is_none_or(|feed| feed.is_closed());
            for (_, unread) in timelines.extract_if(.., |_, timeline| is_unread(timeline)) {
                unread.evicted.cancel();
            }
        }
        let (session, client, group) = (self.session.clone(), self.client()?, group.clone());
        let feed = Arc::new(Feed::new(None));
        let subscription = Subscription::new(&feed);
        let (older, older_waiters) = mpsc::channel(1);
        let evicted = CancellationToken::new();
        let timeline = Timeline {
            feed: Arc::downgrade(&feed),
            older,
            evicted: evicted.clone(),
        };
        timelines.insert(group.id(), timeline);
        tokio::spawn(async move {
            let work = timeline::follow(&session, &client, group.id(), &feed, older_waiters);
            evicted.run_until_cancelled(feed::run(&feed, work)).await;
            drop(feed);
            // An error means that the client has ended.
            let _ = group.deactivate().await;
        });
        Ok(subscription)
    }

    /// Waits for the first state of the timeline.
    pub(crate) async fn open_group(&self, group: &Group) -> Result<OpenGroup> {
        let mut open = self.timeline(group)?;
        open.next().await?;
        Ok(open)
    }

    /// Adds older messages to the timeline of a group.
    pub(crate) async fn load_older(&self, group: GroupId) -> Result<()> {
        let no_timeline = || Failure::invalid("read the timeline of the group first");
        let older = (self.timelines.lock().get(&group)).map(|timeline| timeline.older.clone());
        let (waiter, loaded) = oneshot::channel();
        let sent = older.ok_or_else(no_timeline)?.send(waiter).await;
        sent.map_err(|_| no_timeline())?;
        loaded.await.map_err(|_| no_timeline())?
    }

    /// A stream that yields the result of `fetch` now, and after each change in the group.
    pub(crate) async fn refetched<T, Fetching>(
        &self,
        group: Group,
        fetch: fn(Group) -> Fetching,
    ) -> Result<Stream<T>>
    where
        T: Send + 'static,
        Fetching: Future<Output = folkmoot_client::Result<T>> + Send + 'static,
    {
        let first = (self.client()?, self.open_group(&group).await?, group, None);
        let values = try_unfold(first, move |(client, mut open, group, events)| async move {
            if let Some(events) = events {
                tokio::select! {
                    change = open.next() => drop(change?),
                    () = rows_may_differ(events, group.id()) => {}
                }
                tokio::time::sleep(REFETCH_PAUSE).await;
            }
            // Both before the request, so that no change is lost.
            persist(|| group.activate()).await?;
            let events = client.events();
            let value = persist(|| fetch(group.clone())).await?;
            Ok(Some((value, (client, open, group, Some(events)))))
        });
        Ok(Stream::of_states(values))
    }

    fn client(&self) -> Result<Client> {
        self.session.running_client().ok_or_else(Failure::closed)
    }
}

async fn rows_may_differ(mut events: Events, watched: GroupId) {
    while let Some(event) = events.next().await {
        match event {
            Event::RowsChanged { group, .. } if group == watched => return,
            Event::Connected { .. } | Event::Missed(_) => return,
            _ => {}
        }
    }
}
