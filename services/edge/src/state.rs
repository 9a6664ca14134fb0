//! The data that all sessions of an edge share.

pub(crate) mod read_marks;
pub(crate) mod streams;
mod watcher_reads;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use folkmoot_actions::signals::Exchange;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::ledger::{Accounts, Ledger};
use folkmoot_ports::previews::PreviewService;
use folkmoot_wire::proto::Hello;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt};
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::auth::Auth;
use crate::directory::Directory;
use crate::faces::Faces;
use crate::fanout::{Fanout, FanoutWork, Lookups};
use crate::group_subscriptions::GroupSubscriptions;
use crate::member_pages::MemberPages;
use crate::options::EdgeOptions;
use crate::outbound::recipient::{Recipient, SessionId};
use crate::overload::admission::{Admission, WaiterLimit};
use crate::overload::compression::CompressionBudget;
use crate::overload::history_budget::HistoryBudget;
use crate::overload::report_quota::ReportQuota;
use crate::overload::user_quota::UserQuotas;
use crate::presence::Presence;
use crate::stats::{Counters, EdgeStats};
use crate::timings::Timings;

/// Number of look-ups that run at the same time.
const LOOKUPS_AT_ONCE: usize = 32;

/// The services, limits and state that all sessions of an edge share.
pub(crate) struct Core {
    pub(crate) cluster_port: Arc<dyn ClusterPort>,
    /// The ledger that holds the money for red packets (gifts that members share).
    pub(crate) ledger: Arc<dyn Ledger>,
    pub(crate) auth: watch::Sender<Arc<Auth>>,
    /// The names of the paused identity providers, whose sign-ins and sessions do not work.
    pub(crate) paused_providers: watch::Sender<Vec<String>>,
    pub(crate) options: EdgeOptions,
    pub(crate) fanout: Arc<Fanout>,
    pub(crate) subscriptions: Arc<GroupSubscriptions>,
    pub(crate) presence: Arc<Presence>,
    /// The state of signals and viewers. Its times are relative to `started`.
    pub(crate) exchange: Mutex<Exchange>,
    pub(crate) started: Instant,
    pub(crate) counters: Counters,
    pub(crate) timings: Arc<Timings>,
    pub(crate) quotas: UserQuotas,
    /// Whether users can look each other up. This and `link_previews` start with the values in
    /// `options`, and can change at runtime.
    pub(crate) find_users: AtomicBool,
    pub(crate) link_previews: AtomicBool,
    /// The maximum number of a user's conversations that are sorted or added up.
    pub(crate) listed_conversations: AtomicUsize,
    pub(crate) report_quota: ReportQuota,
    pub(crate) faces: Arc<Faces>,
    pub(crate) directory: Directory,
    pub(crate) member_pages: MemberPages,
    pub(crate) streams: streams::Streams,
    pub(crate) history_budget: HistoryBudget,
    pub(crate) compression: CompressionBudget,
    /// Limits the clients that are between `Hello` and `Welcome`.
    pub(crate) greetings: Admission,
    /// Limits the clients whose user id has to be looked up in the directory first.
    pub(crate) user_lookups: Admission,
    /// Limits the TCP connections that have not completed their TLS handshake.
    pub(crate) handshakes: Arc<Admission>,
    /// Limits the clients to which the edge is sending a refusal because it is full.
    pub(crate) refusals: WaiterLimit,
    /// Once cancelled, the edge admits no new sessions, and each open one ends within `leave_ms`. A
    /// child token of `draining`.
    pub(crate) leaving: CancellationToken,
    pub(crate) leave_ms: AtomicU64,
    /// Once cancelled, the edge admits no new sessions, and sends its clients to other edges.
    pub(crate) draining: CancellationToken,
    /// True while the clock of this node is wrong. The edge then behaves as if it were `draining`.
    pub(crate) away: watch::Sender<bool>,
    /// When the edge's lease (its permission to serve) ends, in milliseconds since 1970. From then
    /// on, the requests of clients wait for the next lease.
    pub(crate) lease_ms: watch::Sender<u64>,
    /// Cancelled when the edge has stopped.
    pub(crate) stopped: CancellationToken,
    /// The heads and cursors that must be read before bumps can be sent. A bump tells a client that
    /// a group that it does not have active has new entries.
    lookups: Mutex<Lookups>,
    lookup_requested: Notify,
    read_marks: Mutex<read_marks::ReadMarks>,
    watcher_reads: watcher_reads::WatcherReads,
    recipients: Mutex<BTreeMap<SessionId, Arc<Recipient>>>,
    next_session: AtomicU64,
    /// The number of existing [`SessionPermit`]s.
    sessions: Arc<AtomicUsize>,
}

enum Lookup {
    Head(GroupId),
    Cursors(UserId, BTreeSet<GroupId>),
}

/// Counts one session against the limit [`EdgeOptions::sessions`] until it is dropped.
pub(crate) struct SessionPermit(Arc<AtomicUsize>);

impl Drop for SessionPermit {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::AcqRel);
    }
}

impl Core {
    pub(crate) fn new(
        cluster_port: Arc<dyn ClusterPort>,
        auth: Auth,
        options: EdgeOptions,
    ) -> (Arc<Self>, FanoutWork) {
        let presence = Arc::new(Presence::new());
        let timings = Arc::new(Timings::new(Arc::clone(&cluster_port)));
        let faces = Arc::new(Faces::new(Arc::clone(&cluster_port)));
        let (fanout, work) = Fanout::new(
            Arc::clone(&cluster_port),
            options.window,
            Arc::clone(&presence),
            Arc::clone(&faces),
            Arc::clone(&timings),
        );
        let ledger = options.ledger.clone().unwrap_or_else(|| {
            let accounts = Accounts::new(Arc::clone(&cluster_port), limits::OPENING_CENTS);
            Arc::new(accounts)
        });
        let draining = CancellationToken::new();
        let core = Arc::new(Self {
            ledger,
            subscriptions: GroupSubscriptions::new(Arc::clone(&cluster_port)),
            exchange: Mutex::new(Exchange::new(cluster_port.node())),
            started: Instant::now(),
            cluster_port,
            auth: watch::Sender::new(Arc::new(auth)),
            paused_providers: watch::Sender::new(Vec::new()),
            greetings: Admission::new(options.greetings, limits::GREETING_WAIT),
            user_lookups: Admission::new(options.greetings, limits::GREETING_WAIT),
            handshakes: Arc::new(Admission::new(options.handshakes, limits::HANDSHAKE_WAIT)),
            refusals: WaiterLimit::new(limits::TURNED_AWAY),
            quotas: UserQuotas::new(options.user_limits),
            lease_ms: watch::Sender::new(options.lease_ms),
            find_users: options.find_users.into(),
            listed_conversations: limits::conversations::LISTED.into(),
            link_previews: options.link_previews.into(),
            report_quota: ReportQuota::default(),
            faces,
            directory: Directory::default(),
            member_pages: MemberPages::default(),
            streams: streams::Streams::default(),
            options,
            fanout,
            presence,
            counters: Counters::default(),
            timings,
            history_budget: HistoryBudget::default(),
            compression: CompressionBudget::default(),
            leaving: draining.child_token(),
            leave_ms: AtomicU64::new(0),
            draining,
            away: watch::Sender::new(false),
            stopped: CancellationToken::new(),
            lookups: Mutex::default(),
            lookup_requested: Notify::new(),
            read_marks: Mutex::default(),
            watcher_reads: watcher_reads::WatcherReads::default(),
            recipients: Mutex::default(),
            next_session: AtomicU64::new(1),
            sessions: Arc::default(),
        });
        (core, work)
    }

    /// A refusal that tells the client when to try again: at a random time within `spread`,
    /// so that the refused clients do not all return at the same moment.
    pub(crate) fn retry_within(&self, spread: Duration, code: Code) -> Fault {
        let after = 1 + self.random() % spread.as_millis() as u64;
        Fault::from(code).retry_after(after)
    }

    pub(crate) fn most_listed(&self) -> usize {
        self.listed_conversations.load(Ordering::Relaxed)
    }

    pub(crate) fn finds_users(&self) -> bool {
        self.find_users.load(Ordering::Relaxed)
    }

    /// The service that makes link previews, or `None` while they are turned off.
    pub(crate) fn previews(&self) -> Option<&Arc<dyn PreviewService>> {
        let is_on = self.link_previews.load(Ordering::Relaxed);
        self.options.previews.as_ref().filter(|_| is_on)
    }

    pub(crate) fn random(&self) -> u64 {
        let mut bytes = [0; 8];
        self.cluster_port.random(&mut bytes);
        u64::from_be_bytes(bytes)
    }

    /// The number of admitted sessions.
    pub(crate) fn session_count(&self) -> usize {
        self.sessions.load(Ordering::Acquire)
    }

    /// Admits another session, or returns the reason for the refusal.
    pub(crate) fn admit(&self) -> Result<SessionPermit, Code> {
        let permit = SessionPermit(Arc::clone(&self.sessions));
        let before = self.sessions.fetch_add(1, Ordering::AcqRel);
        if self.leaving.is_cancelled() {
            Err(Code::Draining)
        } else if *self.away.borrow() {
            Err(Code::ClockDrift)
        } else if before >= self.options.sessions {
            Counters::add(&self.counters.refused_sessions);
            Err(Code::Busy)
        } else {
            Ok(permit)
        }
    }

    /// Waits until a session has to leave because this node stops: at a random time within
    /// `leave_ms` after `leaving` is cancelled, or at once when the edge drains.
    pub(crate) async fn turn_to_leave(&self) {
        self.leaving.cancelled().await;
        if !self.draining.is_cancelled() {
            let wait = self.random() % self.leave_ms.load(Ordering::Acquire).max(1);
            let turn = tokio::time::timeout(Duration::from_millis(wait), self.draining.cancelled());
            // Boxed, so that a session's future needs no memory for the timer before this point.
            let _ = Box::pin(turn).await;
        }
    }

    /// Waits until the clients have to leave because the clock of this node is wrong.
    pub(crate) async fn sent_away(&self) {
        let mut away = self.away.subscribe();
        if away.wait_for(|away| *away).await.is_err() {
            std::future::pending().await
        }
    }

    /// Waits until the edge has a valid lease. Uses the wall clock, which also advances while the
    /// machine is suspended.
    pub(crate) async fn leased(&self) {
        let holds = |end_ms: &u64| *end_ms == u64::MAX || self.cluster_port.wall_ms() < *end_ms;
        let end_ms = *self.lease_ms.borrow();
        if !holds(&end_ms) {
            let mut lease = self.lease_ms.subscribe();
            // The sender lives as long as `self`.
            let _ = Box::pin(lease.wait_for(holds)).await;
        }
    }

    pub(crate) fn next_session(&self) -> SessionId {
        self.next_session.fetch_add(1, Ordering::Relaxed)
    }

    /// Registers a new session. A user's session also joins the fan-out and, unless it is a short
    /// background visit, presence.
    pub(crate) fn add(&self, recipient: &Arc<Recipient>, hello: &Hello) {
        let mut recipients = self.recipients.lock();
        recipients.insert(recipient.id, Arc::clone(recipient));
        drop(recipients);
        if recipient.is_visitor {
            return;
        }
        self.fanout.add(recipient);
        if !hello.visit {
            self.presence.session_started(recipient, hello.away);
        }
    }

    pub(crate) fn recipient(&self, session: SessionId) -> Option<Arc<Recipient>> {
        self.recipients.lock().get(&session).cloned()
    }

    /// Unregisters a session that has ended, and adds its gaps to the edge's counter.
    pub(crate) fn remove(&self, recipient: &Recipient) {
        self.fanout.remove(recipient);
        if self.recipients.lock().remove(&recipient.id).is_some() {
            self.presence.session_ended(recipient);
            let gaps = recipient.outbound.gaps();
            self.counters.gaps.fetch_add(gaps, Ordering::Relaxed);
        }
    }

    /// Notifies clients about new entries in the groups that they do not have active. Another task
    /// looks up missing data, so that a slow home does not delay the notifications about other
    /// groups.
    pub(crate) fn notify_unread(&self, now: Instant) {
        let lookups = self.fanout.notify(now);
        self.lookups.lock().merge(lookups);
        self.lookup_requested.notify_one();
    }

    /// Looks up the data that is missing for bumps. Runs as long as the edge.
    pub(crate) async fn run_lookups(&self) {
        loop {
            self.lookup_requested.notified().await;
            let Lookups { heads, cursors } = std::mem::take(&mut *self.lookups.lock());
            let heads = heads.into_iter().map(Lookup::Head);
            let cursors = cursors.into_iter();
            let cursors = cursors.map(|(user, groups)| Lookup::Cursors(user, groups));
            let run = |lookup| self.look_up(lookup);
            let all = heads.chain(cursors).map(run);
            let mut all = stream::iter(all).buffer_unordered(LOOKUPS_AT_ONCE);
            while all.next().await.is_some() {}
        }
    }

    /// Reads a head or cursors, and passes them to the fan-out. If the read fails, the next entry
    /// of the group causes another look-up.
    async fn look_up(&self, lookup: Lookup) {
        match lookup {
            Lookup::Head(group) => {
                if let Ok(Some(head)) = self.cluster_port.head(group).await {
                    self.fanout.head_found(group, &head);
                }
            }
            Lookup::Cursors(user, groups) => {
                let groups: Vec<GroupId> = groups.into_iter().collect();
                let found = self.cluster_port.read_states(user, &groups).await;
                self.fanout.cursors_found(&user, &groups, found);
            }
        }
    }

    pub(crate) fn stats(&self) -> EdgeStats {
        let mut stats = self.counters.read();
        for recipient in self.recipients.lock().values() {
            stats.queue_bytes += recipient.outbound.bytes() as u64;
            stats.gaps += recipient.outbound.gaps();
        }
        let (greetings, lookups) = (&self.greetings, &self.user_lookups);
        stats.page_bytes = self.history_budget.bytes() as u64;
        stats.pages_waiting = self.history_budget.waiting() as u64;
        stats.greetings_waiting = (greetings.waiting() + lookups.waiting()) as u64;
        stats.refused_greetings = (greetings.refused() + lookups.refused()) as u64;
        stats.handshakes_waiting = self.handshakes.waiting() as u64;
        stats.refused_handshakes = self.handshakes.refused() as u64;
        (stats.active_groups, stats.delivered) = self.fanout.totals();
        (stats.commit_times, stats.delivery_times) = self.timings.read();
        stats
    }
}
