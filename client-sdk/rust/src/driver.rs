//! The task that runs a client: it connects and reconnects, runs the engine,
//! and stores records.

pub(crate) mod dial;
mod edge_connection;
mod edge_failover;
pub(crate) mod edge_list;
mod last_edge;
mod nearest_edge;
mod pause;
mod renewal;
mod streams;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use folkmoot_wire::{Code, Fault, UserId};
use futures_util::future::BoxFuture;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::Instant;
use tracing::{debug, warn};

use crate::commands::Command;
use crate::core::backoff::Backoff;
use crate::engine::Engine;
use crate::error::{ClientError, Result};
use crate::event::Event;
use crate::feed::Wakers;
use crate::store::LocalStore;
use crate::store::owner::Ownership;
use crate::token::TokenProvider;
use dial::{Dialed, Dialers};
use edge_connection::EdgeConnection;
use edge_failover::EdgeFailover;
use edge_list::EdgeList;
use last_edge::LastEdge;
use nearest_edge::NearestEdge;
use pause::Pausing;
use renewal::Renewal;

/// Maximum number of commands to handle in a row before the network gets a turn.
const COMMANDS_AT_ONCE: usize = 64;
/// Timeout for sending the last frames when the client closes.
const CLOSE_WAIT: Duration = Duration::from_secs(2);

/// A connection attempt. It yields the connection, and the token for its `Hello`.
type Dialing = BoxFuture<'static, Result<(Dialed, String)>>;

/// Everything that the client's task needs to connect, run the engine and store records.
pub(crate) struct Driver {
    pub(crate) engine: Engine,
    pub(crate) store: Box<dyn LocalStore>,
    pub(crate) ownership: Arc<Ownership>,
    pub(crate) dialers: Arc<Dialers>,
    pub(crate) edges: EdgeList,
    pub(crate) token: Arc<dyn TokenProvider>,
    pub(crate) commands: mpsc::Receiver<Command>,
    pub(crate) wakers: Arc<Wakers>,
    pub(crate) backoff: Backoff,
    /// Reports the result of the start: the user's id after the first `Welcome`, or the error.
    pub(crate) ready: Option<oneshot::Sender<Result<UserId>>>,
    /// Set to the reason when the client stops.
    pub(crate) ended: Arc<OnceLock<ClientError>>,
    /// Publishes the address of the current session's edge.
    pub(crate) edge: watch::Sender<Option<crate::file_requests::CurrentEdge>>,
}

/// The state of the connection to an edge.
enum State {
    /// Waiting until this time before connecting.
    Waiting(Instant),
    Dialing(Dialing),
    Connected(Box<EdgeConnection>),
    /// Disconnected until the application resumes the client.
    Paused,
}

/// What the main loop does after a step: continue, handle a lost session, or close the client.
enum Step {
    Go,
    Lost(ClientError),
    Close(Option<oneshot::Sender<()>>),
}

/// The state of a running driver.
struct Run {
    driver: Driver,
    start: Instant,
    state: State,
    failover: EdgeFailover,
    nearest: NearestEdge,
    renewal: Renewal,
    pausing: Option<Pausing>,
    /// The edge of an earlier session, which the next connection attempt tries first.
    last_edge: Option<LastEdge>,
    /// The number of consecutive failed connection attempts.
    failures: u32,
    /// Whether any edge has ever sent this client a `Welcome`.
    greeted: bool,
    /// The number of times that edges have refused the token since the last session.
    refusals: usize,
}

impl Driver {
    /// Runs until the client is closed or a fatal error occurs.
    pub(crate) async fn run(self) {
        let start = Instant::now();
        let mut run = Run {
            driver: self,
            start,
            state: State::Waiting(start),
            failover: EdgeFailover::default(),
            nearest: NearestEdge::default(),
            renewal: Renewal::default(),
            pausing: None,
            last_edge: None,
            failures: 0,
            greeted: false,
            refusals: 0,
        };
        let (reason, closed) = run.serve().await;
        run.finish(&reason).await;
        // Release the local store before confirming the close, so that the next client can open it.
        drop(run);
        if let Some(closed) = closed {
            let _ = closed.send(());
        }
    }
}

impl Run {
    fn now(&self) -> Duration {
        self.start.elapsed()
    }

    /// Runs the main loop. Returns why the client ends, and the sender that confirms the close if
    /// the application has asked for it.
    async fn serve(&mut self) -> (ClientError, Option<oneshot::Sender<()>>) {
        loop {
            if let Err(error) = self.flush().await {
                return (error, None);
            }
            if let Err(error) = self.pause_if_due().await {
                return (error, None);
            }
            self.check_failover();
            match self.step().await {
                Step::Go => {}
                Step::Close(closed) => return (ClientError::Closed, closed),
                Step::Lost(reason) => {
                    if let Some(fatal) = self.lost(reason) {
                        return (fatal, None);
                    }
                }
            }
        }
    }

    /// Handles the output of the engine: stores the records, then reports
    /// results to the application and sends frames.
    async fn flush(&mut self) -> Result<()> {
        let now = self.now();
        let mut output = self.driver.engine.take_output(now);
        self.driver.ownership.complete(&mut output.records);
        if !output.records.is_empty() {
            self.driver.store.append(output.records).await?;
        }
        for (reply, outcome) in output.receipts {
            // The caller may have dropped the receipt.
            let _ = reply.send(outcome);
        }
        for waiter in output.store_waiters {
            let _ = waiter.send(());
        }
        for event in output.events {
            self.driver.engine.emit(event);
        }
        if let State::Connected(connection) = &mut self.state {
            connection.queue(output.frames);
        }
        if let Some(edges) = output.edges {
            self.edges_recommended(edges).await;
        }
        Ok(())
    }

    async fn step(&mut self) -> Step {
        let wake_at = self.driver.engine.wake_at(self.now());
        let wake_at = wake_at.map(|at| self.start + at);
        let pause_at = self.pausing.as_ref().map(|pausing| pausing.until);
        let wake_at = wake_at.into_iter().chain(pause_at).min();
        // An idle client only needs to wake up rarely.
        let idle = Instant::now() + Duration::from_secs(3600);
        let timer = tokio::time::sleep_until(wake_at.unwrap_or(idle));
        let driver = &mut self.driver;
        let step = tokio::select! {
            biased;
            event = advance(&mut self.state) => match event {
                ConnectionEvent::Due => {
                    let edges = self.driver.edges.all().to_vec();
                    self.state = State::Dialing(self.dialing(self.last_edge.clone(), edges));
                    Step::Go
                }
                ConnectionEvent::Dialed(Ok((dialed, token))) => {
                    self.begin_session(dialed, token);
                    Step::Go
                }
                ConnectionEvent::Dialed(Err(reason)) => Step::Lost(reason),
                ConnectionEvent::Written => Step::Go,
                ConnectionEvent::Frame(frame) => self.frame(frame),
                ConnectionEvent::Broken(reason) => self.broken(reason),
            },
            found = self.failover.advance() => {
                self.failover_dialed(found);
                Step::Go
            }
            found = output_of(&mut self.nearest.work) => {
                self.nearest_found(found);
                Step::Go
            }
            found = output_of(&mut self.renewal.dialing) => self.renewed(found),
            command = driver.commands.recv() => match command {
                Some(command) => self.command(command),
                None => Step::Close(None),
            },
            () = driver.wakers.notify.notified() => Step::Go,
            () = timer => {
                let now = self.now();
                match self.driver.engine.tick(now) {
                    Ok(()) => {
                        self.check_network();
                        Step::Go
                    }
                    Err(reason) => Step::Lost(reason),
                }
            }
        };
        if matches!(step, Step::Go) {
            return self.drain();
        }
        step
    }

    /// Handles waiting commands and readers after each step, so that a busy network cannot starve
    /// them.
    fn drain(&mut self) -> Step {
        self.driver.engine.readers_woke();
        for _ in 0..COMMANDS_AT_ONCE {
            let Ok(command) = self.driver.commands.try_recv() else {
                break;
            };
            if let closing @ Step::Close(_) = self.command(command) {
                return closing;
            }
        }
        let now = self.now();
        match self.driver.engine.tick(now) {
            Ok(()) => Step::Go,
            Err(reason) => Step::Lost(reason),
        }
    }

    fn command(&mut self, command: Command) -> Step {
        let now = self.now();
        match command {
            Command::Close { reply } => return Step::Close(Some(reply)),
            Command::Pause { reply } => self.begin_pause(reply),
            Command::Resume => self.resume(),
            Command::NetworkChanged => self.network_changed(),
            command => self.driver.engine.command(command, now),
        }
        Step::Go
    }

    fn network_changed(&mut self) {
        match self.state {
            // An attempt over the old network may never get an answer.
            State::Waiting(_) | State::Dialing(_) => self.connect_now(),
            State::Connected(_) => {
                let now = self.now();
                self.driver.engine.check_connection(now);
                self.check_network();
            }
            State::Paused => {}
        }
    }

    /// Handles a connection that has failed.
    fn broken(&mut self, reason: ClientError) -> Step {
        match &self.state {
            // A `Hello` sent as early data is optimistic: if it fails, reconnect without an event
            // or a delay.
            State::Connected(connection) if connection.is_early() => {
                self.last_edge = Some(connection.last_edge());
                self.disconnected();
                self.connect_now();
                Step::Go
            }
            _ => Step::Lost(reason),
        }
    }

    fn connect_now(&mut self) {
        self.failures = 0;
        self.state = State::Waiting(Instant::now());
    }

    fn frame(&mut self, frame: bytes::Bytes) -> Step {
        let now = self.now();
        let was_greeted = self.driver.engine.greeting().is_some();
        let barrier = match self.driver.engine.frame(frame, now) {
            Ok(barrier) => barrier,
            Err(reason) => return Step::Lost(reason),
        };
        if let (Some(stream), State::Connected(connection)) = (barrier, &mut self.state)
            && let Err(error) = connection.barrier(stream)
        {
            return Step::Lost(error.into());
        }
        if !was_greeted && self.driver.engine.greeting().is_some() {
            self.welcomed();
            self.plan_renewal();
        }
        Step::Go
    }

    fn welcomed(&mut self) {
        self.failures = 0;
        self.refusals = 0;
        self.greeted = true;
        let (Some(greeting), State::Connected(connection)) =
            (self.driver.engine.greeting(), &mut self.state)
        else {
            return;
        };
        // Remember this edge's own address, because the cluster's name may resolve to another edge
        // next time.
        if let Some(address) = &greeting.address {
            connection.rename(address);
        }
        if !greeting.is_visitor {
            self.driver.ownership.confirm();
        }
        if let Some(ready) = self.driver.ready.take() {
            let _ = ready.send(Ok(greeting.user));
        }
        debug!(
            edge = connection.edge(),
            carrier = connection.carrier().name(),
            "connected"
        );
        let edge = crate::file_requests::CurrentEdge {
            address: connection.edge().to_owned(),
            visitor_token: greeting.is_visitor.then(|| self.renewal.token.clone()),
        };
        self.driver.edge.send_replace(Some(edge));
        self.driver.engine.emit(Event::Connected {
            edge: connection.edge().to_owned(),
            carrier: connection.carrier(),
            region: greeting.region.clone(),
            node: greeting.node,
        });
    }

    /// Starts to connect to `last_edge`, or to one of `edges` if there is none or that fails.
    fn dialing(&self, last_edge: Option<LastEdge>, edges: Vec<String>) -> Dialing {
        let dialers = self.driver.dialers.clone();
        let token = self.next_token();
        Box::pin(async move {
            let token = token.await?;
            if let Some(last_edge) = last_edge
                && let Ok(dialed) = last_edge.dial(&dialers).await
            {
                return Ok((dialed, token));
            }
            Ok((dialers.dial(&edges).await?, token))
        })
    }

    /// Asks the application for a token, and compares its subject with the store's owner.
    fn next_token(&self) -> impl Future<Output = Result<String>> + use<> {
        let (provider, ownership) = (self.driver.token.clone(), self.driver.ownership.clone());
        let owner = self.driver.engine.identity();
        async move {
            let token = provider.token().await;
            match (ownership.accepts(token.as_deref().ok()), owner) {
                (false, Some(owner)) => Err(ClientError::WrongStore {
                    expected: owner.user,
                    got: None,
                }),
                _ => token.map_err(ClientError::Token),
            }
        }
    }

    /// Ends the current session, if there is one.
    fn leave(&mut self, reason: &ClientError) {
        if let State::Connected(connection) = &self.state {
            let (code, why) = reason.close_reason();
            connection.close(code as u32, &why);
        }
        self.disconnected();
    }

    fn disconnected(&mut self) {
        let now = self.now();
        self.driver.engine.disconnected(now);
        self.driver.edge.send_replace(None);
        self.nearest.disconnected();
        self.renewal = Renewal::default();
    }

    /// Tells the application that it has no session, and how long it is until the next attempt.
    fn report_disconnect(&self, reason: ClientError, delay: Duration) {
        let retry_ms = u64::try_from(delay.as_millis()).unwrap_or(u64::MAX);
        let event = Event::Disconnected { reason, retry_ms };
        self.driver.engine.emit(event);
    }

    /// Replaces the current session with a session at the edge in `dialed`.
    fn switch(&mut self, dialed: Dialed, token: String, reason: ClientError) {
        self.disconnected();
        self.report_disconnect(reason, Duration::ZERO);
        self.driver.edges.use_first(&dialed.edge);
        self.begin_session(dialed, token);
    }

    /// Handles a lost session or a failed connection attempt. Schedules a reconnect, or returns the
    /// error if the client must stop.
    fn lost(&mut self, reason: ClientError) -> Option<ClientError> {
        let refusal = self.final_refusal(&reason);
        let is_refused = refusal.is_some();
        self.leave(&reason);
        let reason = refusal.unwrap_or(reason);
        if let ClientError::WrongStore { expected, got } = reason
            && got != Some(expected)
        {
            self.driver.ownership.contest();
        }
        self.last_edge = None;
        self.refusals += usize::from(reason.is_about_the_token());
        // If the first session is refused permanently, the application must fix
        // the cause. Later, the same error can go away: tokens are renewed and
        // edges are updated.
        let is_final = match reason {
            ClientError::WrongStore { .. } | ClientError::Store(_) => true,
            _ if is_refused => true,
            _ if self.may_get_better_token(&reason) => false,
            _ => self.is_token_useless() || (!self.greeted && !reason.is_temporary()),
        };
        if is_final {
            self.report_disconnect(reason.clone(), Duration::ZERO);
            return Some(reason);
        }
        self.failures = self.failures.saturating_add(1);
        // Try another edge first, if there is one.
        self.driver.edges.first_failed();
        let asked = reason.retry_after();
        let delay = self
            .driver
            .backoff
            .delay(self.failures, asked, self.driver.engine.rng());
        warn!(%reason, retry = ?delay, "no session with an edge: connecting again after the delay");
        self.report_disconnect(reason, delay);
        self.state = State::Waiting(Instant::now() + delay);
        None
    }

    /// Returns the error that stops the client, if the token provider has failed permanently.
    fn final_refusal(&self, reason: &ClientError) -> Option<ClientError> {
        match reason {
            ClientError::Token(why) if !self.driver.token.renews() => {
                let detail = format!("the application has refused it: {why}");
                Some(Fault::new(Code::TokenMissing, detail).into())
            }
            _ => None,
        }
    }

    /// Whether to retry with a new token after this error, which requires that the user is already
    /// known. A restarted application often begins with the token of its last run, or passes its
    /// server's error page as the token.
    fn may_get_better_token(&self, reason: &ClientError) -> bool {
        let is_transient = matches!(
            reason.code(),
            Some(Code::TokenExpired | Code::TokenMalformed | Code::TokenMissing)
        );
        is_transient && self.driver.token.renews() && self.driver.engine.identity().is_some()
    }

    /// Whether every edge has refused the token and the provider cannot renew it. One refusal is
    /// not enough, because a single edge may be wrong, for example about the time.
    fn is_token_useless(&self) -> bool {
        !self.driver.token.renews() && self.refusals >= self.driver.edges.all().len()
    }

    /// Stores the read positions, and closes the connection after its last frames.
    async fn say_goodbye(&mut self) -> Result<()> {
        self.driver.engine.save_points();
        let now = self.now();
        self.driver.engine.goodbye(now);
        self.flush().await?;
        if let State::Connected(connection) = &mut self.state {
            let _ = tokio::time::timeout(CLOSE_WAIT, connection.finish()).await;
            connection.close(0, "goodbye");
        }
        Ok(())
    }

    /// Shuts the client down: ends the session, and fails all pending calls with `reason`.
    async fn finish(&mut self, reason: &ClientError) {
        // This cannot fail, because nothing else sets `ended`.
        let _ = self.driver.ended.set(reason.clone());
        if let Some(ready) = self.driver.ready.take() {
            let _ = ready.send(Err(reason.clone()));
        }
        // The client stops even if the store fails here.
        let _ = self.say_goodbye().await;
        // Commands that are still waiting fail with the same reason.
        self.driver.commands.close();
        while let Ok(command) = self.driver.commands.try_recv() {
            let now = self.now();
            self.driver.engine.command(command, now);
        }
        self.driver.engine.shut(reason);
    }
}

/// What happened to the connection in one call of `advance`.
enum ConnectionEvent {
    /// The delay before the next connection attempt is over.
    Due,
    Dialed(Result<(Dialed, String)>),
    Written,
    Frame(bytes::Bytes),
    Broken(ClientError),
}

/// Waits for the next event of the connection. Can be cancelled at any time, because `state` keeps
/// the progress.
async fn advance(state: &mut State) -> ConnectionEvent {
    match state {
        State::Waiting(until) => {
            tokio::time::sleep_until(*until).await;
            ConnectionEvent::Due
        }
        State::Paused => std::future::pending().await,
        State::Dialing(dialing) => ConnectionEvent::Dialed(dialing.await),
        State::Connected(connection) => match connection.advance().await {
            Ok(Some(frame)) => ConnectionEvent::Frame(frame),
            Ok(None) => ConnectionEvent::Written,
            Err(error) => ConnectionEvent::Broken(error.into()),
        },
    }
}

/// Waits for the output of `work`, or forever if there is none. Can be cancelled at any time.
async fn output_of<T>(work: &mut Option<BoxFuture<'static, T>>) -> T {
    match work {
        Some(work) => work.await,
        None => std::future::pending().await,
    }
}
