//! The edge serves the clients that are connected to this node.
//!
//! It reads and writes data through [`folkmoot_ports::ClusterPort`], and the cluster calls it
//! through [`folkmoot_ports::EdgePort`]. Each edge knows only its own sessions, so the nodes
//! need no common table of sessions. Timers use tokio's clock; the cluster provides the wall
//! clock and randomness.
//!
//! A module uses only the modules below it in this list:
//!
//! - `connection`: one client's stream, from `Hello` to `Closing`
//! - `requests`: the request handlers
//! - `session`: one client's open requests and ordered sends
//! - `streamed`: the messages that are streamed through this edge
//! - `calls`: the calls that this node forwards
//! - `presence_sync`, `reauthorization`, `signals`: background tasks that use the shared state
//! - `state`: data that all sessions share
//! - `fanout`: which sessions subscribe to a group, and which new entries each receives
//! - `presence`: which users are connected here, and which users the clients watch
//! - `overload`: admission, quotas and memory budgets
//! - `options`: settings
//! - [`outbound`]: data that waits to be written to one client
//! - [`auth`], `directory`, `faces`, `frames`, `group_subscriptions`, `member_pages`,
//!   `page_tokens`, `shared_reads`, `stats`, `timings`, `withheld`: small modules that the others
//!   share

pub mod auth;
mod calls;
mod connection;
mod directory;
mod faces;
mod fanout;
mod frames;
mod group_subscriptions;
mod member_pages;
mod options;
pub mod outbound;
mod overload;
mod page_tokens;
mod presence;
mod presence_sync;
mod reauthorization;
mod requests;
mod session;
mod shared_reads;
mod signals;
mod state;
mod stats;
mod streamed;
#[cfg(test)]
mod tests;
mod timings;
mod withheld;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use folkmoot_actions::access::{Credential, SessionClaim, judge};
use folkmoot_actions::watching::TokenHolder;
use folkmoot_ports::calls::CallService;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_ports::presence::States;
use folkmoot_ports::streamed::{StreamPort, Writer};
use folkmoot_ports::{ClusterPort, EdgePort, FaceChange, MediaService, Sessions};
use folkmoot_steering::Median;
use folkmoot_transport::Connection;
use folkmoot_wire::limits::streamed::StreamLimits;
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::proto::{
    Appended, GroupPush, NetworkMedians, SealedEntry, Settled, SignalReply, SignalRequest,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use tokio::time::Instant;
use tokio_util::task::TaskTracker;

pub use auth::{
    Auth, Grant, Identity, Jwt, Key, KeySource, SigningKey, issue, issue_with_creator, public_keys,
};
use calls::Calls;
pub use options::{DailyLimits, EdgeOptions, UserLimits, WindowOptions};
pub use overload::admission::{Admission, Admitted};
pub use page_tokens::PageTokenKey;
use state::Core;
pub use stats::EdgeStats;
pub use timings::Durations;

/// Interval at which passive sessions are notified, and unused subscriptions are dropped.
const NOTIFY_INTERVAL: Duration = Duration::from_secs(1);

/// The edge of a node. Call [`Edge::drain`] or [`Edge::halt`] to end the tasks of its
/// sessions; dropping the edge does not.
pub struct Edge {
    core: Arc<Core>,
    calls: Option<Arc<Calls>>,
    sessions: TaskTracker,
    background: TaskTracker,
}

impl Edge {
    /// Starts an edge. Requires a tokio runtime.
    #[must_use]
    pub fn new(cluster_port: Arc<dyn ClusterPort>, auth: Auth, options: EdgeOptions) -> Arc<Self> {
        let (core, work) = Core::new(cluster_port, auth, options);
        let edge = Arc::new(Self {
            calls: Calls::of(&core),
            core,
            sessions: TaskTracker::new(),
            background: TaskTracker::new(),
        });
        let fanout::FanoutWork {
            deadlines,
            mut ended,
            face_reads,
            turns,
        } = work;
        edge.run(|_| turns.run());
        if let Some(calls) = edge.calls.clone() {
            edge.run(|_| calls.send_traffic());
        }
        edge.run(|core| async move { core.fanout.close_windows(deadlines).await });
        edge.run(|core| async move { core.fanout.read_faces(face_reads).await });
        edge.run(|core| async move {
            loop {
                tokio::time::sleep_until(core.cluster_port.next_beat(NOTIFY_INTERVAL)).await;
                while let Ok(subscription) = ended.try_recv() {
                    drop(subscription);
                }
                core.end_disabled();
                core.send_due_marks(Instant::now());
                core.notify_unread(Instant::now());
                core.fanout.push_changed_faces();
            }
        });
        edge.run(|core| async move { signals::run(&core).await });
        edge.run(|core| async move { core.run_lookups().await });
        edge.run(|core| async move { connection::follow_providers(&core).await });
        edge.run(|core| async move { core.sync_presence().await });
        edge.run(|core| async move {
            loop {
                let beat = core.cluster_port.next_beat(NOTIFY_INTERVAL);
                let _ = tokio::time::timeout_at(beat, core.fanout.check_requested()).await;
                core.check_suspended().await;
            }
        });
        edge
    }

    /// Runs a background task until the edge stops. `task` gets the shared state.
    fn run<F: Future<Output = ()> + Send + 'static>(&self, task: impl FnOnce(Arc<Core>) -> F) {
        let (stopped, work) = (self.core.stopped.clone(), task(Arc::clone(&self.core)));
        self.background.spawn(async move {
            tokio::select! {
                biased;
                () = stopped.cancelled() => {}
                () = work => {}
            }
        });
    }

    /// Serves the connection of a client in a new task.
    pub fn serve(&self, connection: Arc<dyn Connection>) {
        match self.core.admit() {
            Ok(permit) => {
                let (core, calls) = (Arc::clone(&self.core), self.calls.clone());
                self.sessions.spawn(async move {
                    connection::serve(core, calls, connection).await;
                    drop(permit);
                });
            }
            Err(Code::Busy) => {
                let core = Arc::clone(&self.core);
                self.sessions
                    .spawn(connection::refuse_busy(core, connection));
            }
            Err(code) => connection.close(code as u32, code.name()),
        }
    }

    /// Stops admitting clients, and sends each one to another edge at a random moment `within` this
    /// time. Until then its session works as before. Call [`Edge::drain`] afterwards.
    pub async fn leave(&self, within: Duration) {
        self.core
            .leave_ms
            .store(within.as_millis() as u64, Ordering::Release);
        self.core.leaving.cancel();
        self.sessions.close();
        let _ = tokio::time::timeout(within, self.sessions.wait()).await;
    }

    /// The number of open sessions.
    #[must_use]
    pub fn session_count(&self) -> usize {
        self.core.session_count()
    }

    /// Sends all clients to other edges, and admits none. Waits until their open requests are
    /// answered, but at most for [`EdgeOptions::drain`].
    pub async fn drain(&self) {
        self.core.draining.cancel();
        self.core.send_all_marks();
        self.sessions.close();
        let _ = tokio::time::timeout(self.core.options.drain, self.sessions.wait()).await;
        self.core.stopped.cancel();
        self.sessions.wait().await;
        self.background.close();
        self.background.wait().await;
    }

    /// Lets the edge serve requests until `end_ms`, in milliseconds since 1970. From then on, the
    /// requests of clients wait for the next lease.
    pub fn set_lease(&self, end_ms: u64) {
        self.core.lease_ms.send_replace(end_ms);
    }

    /// Waits until the edge has a [lease](Self::set_lease), or drains.
    pub async fn leased(&self) {
        let leased = self.core.leased();
        self.core.draining.run_until_cancelled(leased).await;
    }

    /// Whether this edge sends its clients to other edges.
    #[must_use]
    pub fn is_leaving(&self) -> bool {
        self.core.leaving.is_cancelled() || *self.core.away.borrow()
    }

    /// Ends everything at once, without a message to the clients.
    pub fn halt(&self) {
        self.core.draining.cancel();
        self.core.stopped.cancel();
    }

    /// Checks a client token, for services that clients reach without a connection. Returns the
    /// user or visitor whom it names, the session of their account, and [`Identity::creator`].
    ///
    /// # Errors
    /// When the token is invalid, or the directory cannot be reached.
    pub async fn authenticate(
        &self,
        token: &str,
    ) -> Result<(TokenHolder, Option<SessionClaim>, String), Fault> {
        let (identity, user, _) = connection::authenticate(&self.core, token).await?;
        let visitor = identity.visitor.map(TokenHolder::Visitor);
        let holder = visitor.unwrap_or(TokenHolder::User(user));
        Ok((holder, identity.session, identity.creator))
    }

    /// Replaces the verifier of client tokens, and ends the connections whose tokens were verified
    /// by a key that it lacks.
    pub fn set_auth(&self, auth: Auth) {
        self.core.auth.send_replace(Arc::new(auth));
    }

    /// Checks the [`Identity::creator`] of a token again, for something that was obtained with that
    /// token.
    ///
    /// # Errors
    /// `token_expired` once the creator could no longer create the token.
    pub fn check_creator(&self, creator: &str) -> Result<(), Fault> {
        auth::check_creator(&*self.core.cluster_port, creator)
    }

    /// Checks that the user may still use a file's URL, which they got at `made_ms`, in
    /// milliseconds since 1970.
    ///
    /// # Errors
    /// `user_disabled` or `token_expired`; `unavailable` when the lease of the user's home has expired.
    pub async fn check_address(
        &self,
        user: UserId,
        session: Option<SessionClaim>,
        made_ms: u64,
    ) -> Result<(), Fault> {
        if let Some(claim) = session {
            return self.core.check_session(user, claim).await.map(drop);
        }
        let address = Credential::Dated {
            made_ms,
            password_ms: 0,
        };
        let known = self.core.known_person(user).await?;
        judge(address, &known.person, self.core.cluster_port.wall_ms())?;
        Ok(())
    }

    /// Shows for a few seconds that a member is typing. The member need not be connected. `members`
    /// is the size of the group.
    ///
    /// # Errors
    /// When the group is too large, or the user is muted or no member.
    pub async fn start_typing(
        &self,
        group: GroupId,
        user: UserId,
        members: u32,
    ) -> Result<(), Fault> {
        let core = &self.core;
        requests::presence::check_may_type(core, group, user, members).await?;
        core.presence.add_typist(user, group, core.next_session())
    }

    /// Ends [`Edge::start_typing`] early.
    pub fn stop_typing(&self, group: GroupId, user: UserId) {
        self.core.presence.stop_typist(user, group);
    }

    /// Sends a signal of a member, who need not be connected, or of the application (`None`).
    ///
    /// # Errors
    /// When the signal is too large, or the user may not send it.
    pub async fn send_signal(
        &self,
        group: GroupId,
        sender: Option<UserId>,
        name: String,
        signal: Signal,
    ) -> Result<(), Fault> {
        if let Some(user) = sender {
            self.core.member(group, user).await?;
        }
        signals::send(&self.core, group, sender, name, signal).await
    }

    /// The number of sessions that have a group active, in all regions.
    ///
    /// # Errors
    /// `unavailable` when the node that counts the group's viewers does not answer.
    pub async fn viewers(&self, group: GroupId) -> Result<u64, Fault> {
        signals::viewers(&self.core, group).await
    }

    /// Moves the read cursor of a member, who need not be connected. The home stores it a moment
    /// later. Their mentions up to `seq` are read too. With `is_hidden`, others get no read receipt.
    ///
    /// # Errors
    /// When the user is no member, or the group has no such entry.
    pub async fn mark_read(
        &self,
        group: GroupId,
        user: UserId,
        seq: u64,
        is_hidden: bool,
    ) -> Result<(), Fault> {
        requests::cursors::read_to(&self.core, group, user, (seq, seq), is_hidden, None).await?;
        Ok(())
    }

    /// Changes [`EdgeOptions::user_limits`], also for users who are connected.
    pub fn set_user_limits(&self, limits: UserLimits) {
        self.core.quotas.set_limits(limits, Instant::now());
    }

    /// Changes the limits of the streamed messages that begin from now on.
    pub fn set_stream_limits(&self, limits: StreamLimits) {
        self.core.streams.set_limits(limits);
    }

    /// Changes [`EdgeOptions::find_users`].
    pub fn set_find_users(&self, is_on: bool) {
        self.core.find_users.store(is_on, Ordering::Relaxed);
    }

    /// See [`EdgeOptions::named_members`].
    #[must_use]
    pub fn named_members(&self) -> u32 {
        self.core.options.named_members
    }

    /// The maximum number of a user's conversations that are sorted or added up.
    #[must_use]
    pub fn listed_conversations(&self) -> usize {
        self.core.most_listed()
    }

    /// Changes [`Edge::listed_conversations`].
    pub fn set_listed_conversations(&self, most: usize) {
        self.core
            .listed_conversations
            .store(most, Ordering::Relaxed);
    }

    /// Changes [`EdgeOptions::link_previews`].
    pub fn set_link_previews(&self, is_on: bool) {
        self.core.link_previews.store(is_on, Ordering::Relaxed);
    }

    /// The limiter that admits TCP connections to their TLS handshake.
    #[must_use]
    pub fn handshakes(&self) -> Arc<Admission> {
        Arc::clone(&self.core.handshakes)
    }

    /// The current statistics of the edge.
    #[must_use]
    pub fn stats(&self) -> EdgeStats {
        self.core.stats()
    }

    /// Returns only [`EdgeStats::delivery_times`]. Unlike [`Edge::stats`], it does not iterate over
    /// the sessions.
    #[must_use]
    pub fn delivery_times(&self) -> Durations {
        self.core.timings.read().1
    }
}

#[async_trait::async_trait]
impl StreamPort for Edge {
    async fn append_piece(&self, by: Writer, offset: usize, text: &str) -> Result<Appended, Fault> {
        let piece = streamed::Piece {
            offset,
            text,
            subject: "",
            quota: None,
        };
        streamed::append(&self.core, by, piece).await
    }

    fn stream_limits(&self) -> StreamLimits {
        self.core.streams.limits()
    }

    fn leave_stream(&self, writer: Writer, has_ended: bool) {
        streamed::leave(&self.core, writer, has_ended);
    }

    async fn stop_stream(&self, group: GroupId, seq: u64, by: Option<UserId>) -> Result<(), Fault> {
        streamed::stop(&self.core, group, seq, by).await
    }
}

impl EdgePort for Edge {
    fn publish(&self, pushes: &[GroupPush]) {
        self.core.fanout.publish(pushes, Instant::now());
    }

    fn replaced(&self, is_of: &dyn Fn(&GroupId) -> bool) {
        self.core.fanout.replaced(is_of);
    }

    fn reauthorize(&self, is_of: &dyn Fn(&GroupId) -> bool) {
        self.core.fanout.suspend_live(is_of);
        let users = self.core.fanout.users_of(is_of);
        if !users.is_empty() {
            self.run(|core| async move { core.end_unconfirmed(users).await });
        }
    }

    fn tentative(&self, group: GroupId, entries: Vec<SealedEntry>, settled: Vec<Settled>) {
        for settled in &settled {
            self.core.fanout.push_outcome(group, settled);
        }
        for frame in frames::tentative(&group, entries, settled) {
            self.core.fanout.push_tentative(group, &frame);
        }
    }

    fn presence(&self, states: &States) {
        self.core.presence_pushed(states);
    }

    fn signals(&self, from: NodeId, request: SignalRequest) -> Result<SignalReply, Fault> {
        signals::answer(&self.core, from, request)
    }

    fn face_changed(&self, change: &FaceChange) {
        self.core.fanout.face_changed(change);
    }

    fn network_medians(&self, told: &NetworkMedians) {
        let medians = told.medians.iter().filter_map(Median::from_wire);
        self.core.options.steering.told(medians);
    }

    fn send_away(&self, away: bool) {
        self.core
            .away
            .send_if_modified(|now| std::mem::replace(now, away) != away);
    }

    fn may_find(&self, user: UserId) -> Result<(), Duration> {
        self.core.quotas.may_find(user, Instant::now())
    }

    fn media(&self) -> Option<Arc<dyn MediaService>> {
        self.core.options.media.clone()
    }

    fn calls(&self) -> Option<Arc<dyn CallService>> {
        Some(self.calls.clone()?)
    }

    fn moderation(&self) -> Option<Arc<dyn ModerationService>> {
        self.core.options.moderation.clone()
    }

    fn sessions(&self) -> Sessions {
        let counters = &self.core.counters;
        Sessions {
            quic: counters.sessions_quic.load(Ordering::Relaxed),
            websocket: counters.sessions_websocket.load(Ordering::Relaxed),
        }
    }
}
