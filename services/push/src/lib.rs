//! Push notifications for users who are not connected.
//!
//! The home of a group waits a few seconds after a new message. Then it sends *news* (`AbsentNews`)
//! to the homes of the members who have not read it. The home of a user collects what the user has
//! not seen. It sends each device one notification for all of it, once the user has no session in
//! use, or has read nothing in it for some minutes. A phone that has registered a key gets an
//! encrypted (*sealed*) notification for each conversation instead.
//!
//! All of this is only in memory. So that a change of leader loses nothing, the home of a group
//! does not advance its stored position past a message until the homes of the users have notified
//! them, or have stored that notifications are pending.

mod audience;
mod badge;
mod bounds;
mod catch_up;
mod devices;
mod encrypted;
mod gathered;
mod home;
mod marks;
mod members;
mod notification;
mod notify;
mod outcomes;
mod phones;
mod quiet;
mod recalls;
mod rings;
mod sealed;
mod services;
mod shown;
pub mod templates;
#[cfg(test)]
mod tests;
mod token;
mod unfinished;
mod unseen;
mod web_push;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::call_log::CallLog;
use folkmoot_ports::events::{Consumer, Consumers, Event, NotTaken, PUSH};
use folkmoot_ports::push::{PushPort, PushService};
use folkmoot_wire::proto::{AbsentNews, EntryHeader, Kind, PushOffer, PushTarget};
use folkmoot_wire::row::{RowKey, RowValue};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId};
use parking_lot::Mutex;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::task::AbortOnDropHandle;

use bounds::Bounds;
use gathered::{GATHER, Gathered, Message};
use home::Home;
use recalls::Texts;
use rings::Rings;
use services::Services;
use shown::Shown;
use templates::{CatalogCache, Wording};
use unfinished::{Holds, Tickets};
use unseen::Inbox;
use web_push::ClusterKey;

pub use audience::notifies_about;
pub use outcomes::{Attempts, PushStats, SERVICES};
pub use services::{
    ApnsOptions, FcmOptions, MAKERS, OtherOptions, PushOptions, SettingsError, service_of,
};

/// The name of the cluster setting that holds the key for Web Push.
const KEY: &str = "push_key";
/// Interval between checks for groups and users whose notifications are due.
const POLL_EVERY: Duration = Duration::from_millis(250);
/// Maximum number of users whose silent pushes are prepared concurrently. Recalls have the same
/// limit.
const CHECKS_AT_ONCE: usize = 128;
/// Interval between probes of the homes that were unreachable when news was sent to them.
const PROBE: Duration = Duration::from_secs(5);
/// How far back in its logs a shard starts if it has no stored position for notifications yet, in
/// milliseconds.
const REWIND_MS: u64 = 600_000;
/// The timeout and the polling interval for waiting until a new key has reached this node.
const KEY_WAIT: (Duration, Duration) = (Duration::from_secs(5), Duration::from_millis(50));

/// The push notifications of a node.
pub struct Push {
    cluster_port: Arc<dyn ClusterPort>,
    cluster: Arc<dyn PushPort>,
    services: Services,
    bounds: Bounds,
    /// Caches the cluster's key for Web Push, with the text of the setting from which it was
    /// parsed.
    key: Mutex<Option<(String, Arc<ClusterKey>)>>,
    catalog: Mutex<CatalogCache>,
    gathered: Mutex<Gathered>,
    /// Buffers recalled messages, as `gathered` does new ones. Only their seqs are known.
    recalled: Mutex<Gathered>,
    /// Which devices show the text of which message, so that a recall can remove it.
    texts: Mutex<Texts>,
    inbox: Mutex<Inbox>,
    /// The users whom a task has taken out of `inbox`, and is currently notifying.
    users_in_flight: Mutex<BTreeSet<UserId>>,
    /// For each shard, the last term in which [`Push::leadership`] has confirmed this leader.
    confirmed_terms: Mutex<BTreeMap<ShardId, u64>>,
    /// Which notifications and badges phones show, so that they are cleared once the user has read
    /// the messages.
    shown: Mutex<Shown>,
    rings: Rings,
    /// Limits the concurrent `AbsentNews` requests to the homes of users.
    news_permits: Arc<Semaphore>,
    service_calls: CallLog<&'static str>,
    device_calls: CallLog<(UserId, u64)>,
    attempts: Mutex<BTreeMap<&'static str, Attempts>>,
    /// Number of users whose home could not be told about new messages.
    untold: AtomicU64,
    /// The messages that are queued for unreachable homes of users, by home.
    unreached: Mutex<BTreeMap<Home, Gathered>>,
    holds: Mutex<Holds>,
    tickets: Mutex<Tickets>,
    is_paused: watch::Sender<bool>,
}

impl fmt::Debug for Push {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Push").finish_non_exhaustive()
    }
}

/// Validates the settings, without calling any push service.
///
/// # Errors
/// As [`Push::open`].
pub fn check(options: PushOptions) -> Result<(), SettingsError> {
    Services::new(options).map(drop)
}

impl Push {
    /// Opens the service.
    ///
    /// # Errors
    /// When a setting is invalid.
    pub fn open(
        cluster_port: Arc<dyn ClusterPort>,
        cluster: Arc<dyn PushPort>,
        options: PushOptions,
    ) -> Result<Arc<Self>, SettingsError> {
        let bounds = Bounds::for_sessions(options.sessions);
        Ok(Arc::new(Self {
            cluster_port,
            cluster,
            services: Services::new(options)?,
            bounds,
            key: Mutex::default(),
            catalog: Mutex::default(),
            gathered: Mutex::new(Gathered::new(bounds.groups)),
            recalled: Mutex::new(Gathered::new(bounds.groups)),
            texts: Mutex::default(),
            inbox: Mutex::new(Inbox::new(bounds.users)),
            users_in_flight: Mutex::default(),
            confirmed_terms: Mutex::default(),
            shown: Mutex::default(),
            rings: Rings::new(),
            news_permits: Arc::new(Semaphore::new(bounds.news_permits)),
            service_calls: CallLog::default(),
            device_calls: CallLog::default(),
            attempts: Mutex::default(),
            untold: AtomicU64::new(0),
            unreached: Mutex::default(),
            holds: Mutex::default(),
            tickets: Mutex::default(),
            is_paused: watch::Sender::new(false),
        }))
    }

    /// Pauses or resumes sending. During a pause, notifications are queued.
    pub fn set_paused(&self, is_paused: bool) {
        self.is_paused.send_replace(is_paused);
    }

    /// Sends notifications until the handle is dropped. Registers itself with `consumers` to
    /// receive events.
    pub fn run(self: &Arc<Self>, consumers: &Arc<Consumers>) -> AbortOnDropHandle<()> {
        let (push, consumers) = (Arc::clone(self), Arc::clone(consumers));
        AbortOnDropHandle::new(tokio::spawn(async move {
            // Stay idle until the first device has asked for notifications, so that messages cost
            // nothing.
            loop {
                let state = Arc::clone(push.cluster_port.placement().state());
                let version = state.version;
                if push.key().is_some() && !folkmoot_ports::restored::is_paused(&state) {
                    break;
                }
                push.cluster_port.placement_newer_than(version).await;
            }
            consumers.add(PUSH, Arc::clone(&push) as Arc<dyn Consumer>);
            tokio::join!(
                push.dispatch_groups(),
                push.dispatch_users(),
                push.dispatch_clears(),
                push.dispatch_recalls(),
                push.dispatch_rings(),
                push.recover_led_shards(),
                push.probe_homes()
            );
        }))
    }

    /// Sends news of each group's buffered messages when they are due. Never returns.
    async fn dispatch_groups(self: &Arc<Self>) {
        let mut running = JoinSet::new();
        loop {
            sleep_until(self.cluster_port.next_beat(POLL_EVERY)).await;
            while let Some(waiting) = self.next_group() {
                self.spawn_fan_out(&mut running, waiting, None).await;
            }
        }
    }

    /// Probes the unreachable homes. When one answers again, sends it the queued messages that its
    /// users still have not read.
    async fn probe_homes(self: &Arc<Self>) {
        let mut running = JoinSet::new();
        loop {
            sleep_until(self.cluster_port.next_beat(PROBE)).await;
            let homes: Vec<Home> = self.unreached.lock().keys().copied().collect();
            for home in homes {
                let nothing = AbsentNews {
                    shard: home.shard.0,
                    ..AbsentNews::default()
                };
                let exists = self.cluster_port.placement().shard(home.shard).is_some();
                if exists && self.cluster.tell_absent(nothing).await.is_err() {
                    continue;
                }
                let Some(mut groups) = self.unreached.lock().remove(&home) else {
                    continue;
                };
                while let Some(waiting) = groups.take(Instant::now() + GATHER) {
                    self.spawn_fan_out(&mut running, waiting, Some(home)).await;
                }
            }
        }
    }

    /// Starts a task that sends news of these messages to the members' homes, and queues them again
    /// after a temporary failure. With `only_for`, only the users of that home get the news.
    async fn spawn_fan_out(
        self: &Arc<Self>,
        running: &mut JoinSet<()>,
        (group, messages): (GroupId, Vec<Message>),
        only_for: Option<Home>,
    ) {
        make_room(running, self.bounds.groups_at_once).await;
        let push = Arc::clone(self);
        running.spawn(async move {
            match push.fan_out_messages(group, messages.clone(), only_for).await {
                Ok(()) => {}
                Err(fault) if fault.code.temporary() => {
                    tracing::debug!(%group, %fault, "cannot find the members to notify now: trying again");
                    push.requeue(group, messages, only_for);
                }
                Err(fault) => {
                    tracing::info!(%group, %fault, "members of a group get no push notifications for some messages");
                }
            }
        });
    }

    /// Notifies the users in `inbox` when they are due. Never returns.
    async fn dispatch_users(self: &Arc<Self>) {
        let mut running = JoinSet::new();
        loop {
            sleep_until(self.cluster_port.next_beat(POLL_EVERY)).await;
            while let Some((user, unseen)) = self.next_user() {
                self.make_room_to_send(&mut running, self.bounds.users_at_once)
                    .await;
                let push = Arc::clone(self);
                running.spawn(async move { push.process_user(user, unseen).await });
            }
        }
    }

    /// Clears from phones the notifications that their users have read elsewhere. Never returns.
    async fn dispatch_clears(self: &Arc<Self>) {
        let mut running = JoinSet::new();
        loop {
            sleep(shown::SCAN).await;
            let connected = |user: &UserId| self.cluster.connected(user);
            let due = self.shown.lock().due(connected, Instant::now());
            for user in due {
                self.make_room_to_send(&mut running, CHECKS_AT_ONCE).await;
                let push = Arc::clone(self);
                running.spawn(async move { push.clear_phones(user).await });
            }
        }
    }

    /// Tells the homes of users about recalled messages, and removes the texts of such messages
    /// from the devices of this node's users. Never returns.
    async fn dispatch_recalls(self: &Arc<Self>) {
        let (mut groups, mut users) = (JoinSet::new(), JoinSet::new());
        let next_group = || self.recalled.lock().take(Instant::now());
        loop {
            sleep_until(self.cluster_port.next_beat(shown::SCAN)).await;
            while let Some((group, recalled)) = next_group() {
                make_room(&mut groups, self.bounds.groups_at_once).await;
                let push = Arc::clone(self);
                groups.spawn(async move {
                    if let Err(fault) = push.fan_out_recalls(group, recalled).await {
                        tracing::info!(%group, %fault, "notifications keep the text of recalled messages");
                    }
                });
            }
            let due = self.texts.lock().due(Instant::now());
            for (place, text) in due {
                self.make_room_to_send(&mut users, CHECKS_AT_ONCE).await;
                let push = Arc::clone(self);
                users.spawn(async move { push.remove_text(place, text).await });
            }
        }
    }

    /// Like [`make_room`], but also waits while sending is paused, and allows one more task for
    /// each call in flight. Calls have their own limits, and a push service that hangs must not
    /// block the others.
    async fn make_room_to_send(&self, running: &mut JoinSet<()>, at_once: usize) {
        while running.try_join_next().is_some() {}
        let mut pause = self.is_paused.subscribe();
        // The sender lives as long as `self`.
        let _ = pause.wait_for(|is_paused| !is_paused).await;
        while running.len() >= at_once + self.services.under_way() {
            _ = timeout(POLL_EVERY, running.join_next()).await;
        }
    }

    /// The time of the oldest message that may still cause a notification, in milliseconds since
    /// 1970.
    fn oldest_ms(&self) -> u64 {
        let keep_ms = unseen::KEEP.as_millis() as u64;
        self.cluster_port.wall_ms().saturating_sub(keep_ms)
    }

    /// Reads the content of a row. A missing row has the default content.
    async fn row<V: RowValue + Default>(&self, group: GroupId, key: RowKey) -> Result<V, Fault> {
        let row = self.cluster_port.row(group, key).await?;
        Ok(row.and_then(|row| row.content()).unwrap_or_default())
    }

    fn random(&self) -> u64 {
        let mut bytes = [0; 8];
        self.cluster_port.random(&mut bytes);
        u64::from_be_bytes(bytes)
    }

    fn next_group(&self) -> Option<(GroupId, Vec<Message>)> {
        self.gathered.lock().take(Instant::now())
    }

    fn next_user(&self) -> Option<(UserId, unseen::Unseen)> {
        self.inbox.lock().take(Instant::now())
    }

    /// The templates for the language of a device.
    fn wording(&self, target: &PushTarget) -> Arc<Wording> {
        let placement = self.cluster_port.placement();
        let mut catalog = self.catalog.lock();
        catalog.current(placement.state()).wording(&target.language)
    }

    /// The cluster's key for Web Push; `None` if no device has asked for notifications yet.
    fn key(&self) -> Option<Arc<ClusterKey>> {
        let placement = self.cluster_port.placement();
        let text = folkmoot_ports::restored::setting(placement.state(), KEY);
        let mut known = self.key.lock();
        if let Some((known, key)) = &*known
            && known == text
        {
            return Some(Arc::clone(key));
        }
        let key = Arc::new(ClusterKey::read(text)?);
        *known = Some((text.to_owned(), Arc::clone(&key)));
        Some(key)
    }

    /// Creates the cluster's key for Web Push. If two nodes do it at the same moment, the later one
    /// wins, and browsers that got the earlier key subscribe again when the user opens the app.
    async fn create_key(&self) -> Result<Arc<ClusterKey>, Fault> {
        let created = ClusterKey::create().map_err(|_| {
            Fault::new(Code::Internal, "cannot create a key for push notifications")
        })?;
        self.cluster.set_setting(KEY, created).await?;
        let until = Instant::now() + KEY_WAIT.0;
        loop {
            match self.key() {
                Some(key) => return Ok(key),
                None if Instant::now() > until => return Err(Code::Unavailable.into()),
                None => sleep(KEY_WAIT.1).await,
            }
        }
    }
}

/// Waits until fewer than `at_once` tasks are running.
async fn make_room(running: &mut JoinSet<()>, at_once: usize) {
    while running.try_join_next().is_some() {}
    while running.len() >= at_once {
        running.join_next().await;
    }
}

#[async_trait]
impl PushService for Push {
    async fn offer(&self) -> Result<PushOffer, Fault> {
        let key = match self.key() {
            Some(key) => key,
            None => self.create_key().await?,
        };
        Ok(PushOffer {
            key: Bytes::copy_from_slice(key.public()),
            ..self.services.offer()
        })
    }

    fn check(&self, target: &PushTarget) -> Result<(), Fault> {
        self.services.check(target)
    }

    async fn claim(&self, user: UserId, target: &PushTarget) -> Result<(), Fault> {
        self.claim_all(user, target).await
    }

    fn absent(&self, news: AbsentNews) -> bool {
        let Ok(group) = GroupId::from_slice(&news.group) else {
            return true;
        };
        if let Some(is_finished) = self.tickets.lock().ask(news.ticket, Instant::now()) {
            return is_finished;
        }
        let ticket =
            (news.ticket != 0).then(|| self.tickets.lock().add(news.ticket, Instant::now()));
        let mut inbox = self.inbox.lock();
        for user in news
            .users
            .iter()
            .filter_map(|user| UserId::from_slice(user).ok())
        {
            if news.is_ring {
                self.rings.ring(user, group, &news);
            } else if news.recalled.is_empty() {
                if let Some(news) = self.rings.without_ringing(user, group, &news) {
                    inbox.tell(user, group, &news, Instant::now());
                    inbox.keep_ticket(&user, ticket.clone());
                }
            } else {
                inbox.forget(&user, &group, &news.recalled);
                let mut texts = self.texts.lock();
                texts.recalled(user, group, &news.recalled, Instant::now());
            }
        }
        ticket.is_none()
    }
}

/// Consumes the entries of all groups that this node leads.
#[async_trait]
impl Consumer for Push {
    fn since_ms(&self) -> u64 {
        self.cluster_port.wall_ms().saturating_sub(REWIND_MS)
    }

    fn unfinished_since(&self) -> Option<Instant> {
        self.holds.lock().oldest(Instant::now())
    }

    fn wants(&self, _: &GroupId, header: &EntryHeader) -> bool {
        let is_change = matches!(header.kind(), Kind::Recall | Kind::Edit);
        Message::of(header).is_some() || (is_change && header.anonymizes.is_empty())
    }

    async fn take(&self, events: &[Event]) -> Result<(), NotTaken> {
        let hold = self.holds.lock().hold(Instant::now());
        let since = self.oldest_ms();
        let new = |header: &EntryHeader| Hlc::from_u64(header.hlc).millis() >= since;
        let mut gathered = self.gathered.lock();
        for event in events.iter().filter(|event| new(&event.header)) {
            match event.header.kind() {
                Kind::Edit => gathered.remove_mentions(&event.group, &event.header),
                Kind::Recall => {
                    let message = Message {
                        seq: event.header.target,
                        hold: Some(Arc::clone(&hold)),
                        ..Message::default()
                    };
                    let mut recalled = self.recalled.lock();
                    recalled.add(event.group, message, Instant::now());
                }
                _ => {}
            }
            self.rings.note_entry(event.group, &event.header);
            if let Some(mut message) = Message::of(&event.header) {
                message.hold = Some(Arc::clone(&hold));
                gathered.add(event.group, message, Instant::now());
            }
        }
        Ok(())
    }
}
