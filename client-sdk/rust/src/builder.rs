//! Configures and starts a client.

use std::future::Future;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use folkmoot_transport::{Dial, Fingerprint, Trust, WsDialer, WsOptions};
use folkmoot_wire::{DeviceId, UserId, limits};
use rand::rand_core::UnwrapErr;
use rand::rngs::{StdRng, SysRng};
use rand::{Rng, SeedableRng};
use tokio::sync::{Semaphore, broadcast, mpsc, oneshot, watch};

use crate::client::{Client, Inner, STREAM_CALLS};
use crate::commands::Command;
use crate::core::backoff::Backoff;
use crate::core::outbox::OutboxOptions;
use crate::deleted_groups::check_lost_groups;
use crate::driver::Driver;
use crate::driver::dial::{Dialers, QuicDialer, host};
use crate::driver::edge_list::EdgeList;
use crate::engine::{Engine, EngineOptions};
use crate::error::{ClientError, Result};
use crate::event::{EVENT_QUEUE, Event, Events};
use crate::expiry::Expiry;
use crate::feed::Wakers;
use crate::file_requests::FileRequests;
#[cfg(feature = "encryption")]
use crate::keyring::{Keyring, Parts};
use crate::keys::Keys;
use crate::notes::send_stored;
use crate::own_state::Own;
use crate::rooms::Rooms;
use crate::shared::Shared;
use crate::store::owner::Ownership;
use crate::store::{LocalStore, MemoryStore};
use crate::token::{StaticToken, TokenError, TokenFn, TokenProvider};

/// The port of the edges if the application names none.
const PORT: u16 = 7443;
/// Capacity of the queue of commands for the client's task. When it is full, callers wait.
const COMMAND_QUEUE: usize = 256;
/// How long QUIC is tried alone before WebSocket is tried too.
const HEAD_START: Duration = Duration::from_millis(400);
const DIAL_DEADLINE: Duration = Duration::from_secs(6);
const REQUEST_DEADLINE: Duration = Duration::from_secs(10);
const CALL_DEADLINE: Duration = Duration::from_secs(30);
const CONNECT_DEADLINE: Duration = Duration::from_secs(30);

/// The preferred dialer, and the fallback that is tried in parallel after `head_start`.
type Pair = (Arc<dyn Dial>, Option<Arc<dyn Dial>>);

/// The transport protocols over which the client connects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum Carriers {
    #[default]
    QuicThenWebSocket,
    Quic,
    WebSocket,
}

/// Configures a [`Client`].
pub struct ClientBuilder {
    edges: Vec<String>,
    token: Option<Arc<dyn TokenProvider>>,
    device: Option<DeviceId>,
    trust: Result<Trust>,
    /// Whether to connect without TLS.
    plain: bool,
    carriers: Carriers,
    dialer: Option<Arc<dyn Dial>>,
    /// The fallback for `dialer`, which is tried too after `head_start`.
    second: Option<Arc<dyn Dial>>,
    head_start: Duration,
    rng: Option<Box<dyn Rng + Send>>,
    store: Box<dyn LocalStore>,
    options: EngineOptions,
    /// Maximum number of entries that are buffered for the reader of a group.
    room: usize,
    wants_signals: bool,
    /// The name of this device, if it has encrypted conversations.
    #[cfg(feature = "encryption")]
    encryption: Option<String>,
    #[cfg(feature = "encryption")]
    has_predictable_keys: bool,
    connect_deadline: Duration,
    events: broadcast::Sender<Event>,
}

impl Default for ClientBuilder {
    fn default() -> Self {
        Self {
            edges: Vec::new(),
            token: None,
            device: None,
            trust: Ok(Trust::Public),
            plain: false,
            carriers: Carriers::default(),
            dialer: None,
            second: None,
            head_start: HEAD_START,
            rng: None,
            store: Box::new(MemoryStore::default()),
            options: EngineOptions {
                client: concat!("folkmoot-client/", env!("CARGO_PKG_VERSION")).into(),
                outbox: OutboxOptions::default(),
                backoff: Backoff::default(),
                request_deadline: REQUEST_DEADLINE,
                call_deadline: CALL_DEADLINE,
                asks_for_edges: false,
                is_in_front: true,
                is_visit: false,
                wants_faces: false,
                keep_alive: limits::CLIENT_KEEP_ALIVE,
            },
            room: 256,
            wants_signals: false,
            #[cfg(feature = "encryption")]
            encryption: None,
            #[cfg(feature = "encryption")]
            has_predictable_keys: false,
            connect_deadline: CONNECT_DEADLINE,
            events: broadcast::channel(EVENT_QUEUE).0,
        }
    }
}

impl Client {
    /// Configures a new client.
    #[must_use]
    pub fn builder() -> ClientBuilder {
        ClientBuilder::default()
    }
}

impl ClientBuilder {
    /// Finds the nearest edge of a cluster by itself. `name` is a DNS name that
    /// leads to any of its edges, such as `chat.example.org`, with the port if it
    /// is not 7443. The client moves when another edge is clearly nearer, and
    /// leaves an edge that fails or stops.
    #[must_use]
    pub fn cluster(mut self, name: impl Into<String>) -> Self {
        let name = name.into();
        let edge = match host(&name) {
            Some(_) => name,
            None => format!("{name}:{PORT}"),
        };
        self.edges.push(edge);
        self.options.asks_for_edges = true;
        self
    }

    /// Adds an edge, as `host:port`. With several edges, the client tries the
    /// next one when one fails or disconnects.
    #[must_use]
    pub fn edge(mut self, edge: impl Into<String>) -> Self {
        self.edges.push(edge.into());
        self
    }

    /// Adds several edges.
    #[must_use]
    pub fn edges<S: Into<String>>(mut self, edges: impl IntoIterator<Item = S>) -> Self {
        self.edges.extend(edges.into_iter().map(Into::into));
        self
    }

    /// Uses the same token for every session. When it expires, the client ends,
    /// and pending messages fail with the reason. To stay connected for longer,
    /// use [`ClientBuilder::token_with`].
    #[must_use]
    pub fn token(mut self, token: impl Into<String>) -> Self {
        self.token = Some(Arc::new(StaticToken(token.into())));
        self
    }

    /// Gets a new token from this function for each session, and shortly before a token expires. After
    /// an error, the client asks again later.
    #[must_use]
    pub fn token_with<F, R>(mut self, provide: F) -> Self
    where
        F: Fn() -> R + Send + Sync + 'static,
        R: Future<Output = std::result::Result<String, String>> + Send,
    {
        self.token = Some(Arc::new(TokenFn::new(provide)));
        self
    }

    /// Like [`ClientBuilder::token_with`], with a function that can also refuse permanently.
    #[must_use]
    pub fn token_source<F, R>(mut self, provide: F) -> Self
    where
        F: Fn() -> R + Send + Sync + 'static,
        R: Future<Output = std::result::Result<String, TokenError>> + Send,
    {
        self.token = Some(Arc::new(TokenFn::new(provide)));
        self
    }

    /// Sets the number of the device. The default is the number in the local
    /// store, or else a random number. Always use the same number with the same
    /// outbox: the number is part of what prevents duplicate messages.
    #[must_use]
    pub fn device(mut self, device: DeviceId) -> Self {
        self.device = Some(device);
        self
    }

    /// Sets the trusted certificates. The default is the public certificate
    /// authorities.
    #[must_use]
    pub fn trust(mut self, trust: Trust) -> Self {
        self.trust = Ok(trust);
        self
    }

    /// Trusts edges with a certificate from these authorities (PEM).
    #[must_use]
    pub fn trust_ca_pem(mut self, pem: &str) -> Self {
        self.trust = Trust::ca_pem(pem)
            .map_err(|error| ClientError::Config(format!("invalid CA certificate: {error}")));
        self
    }

    /// Trusts only the certificate with this SHA-256 fingerprint, in hex.
    #[must_use]
    pub fn trust_fingerprint(mut self, hex: &str) -> Self {
        self.trust = hex
            .parse::<Fingerprint>()
            .map(Trust::Pinned)
            .map_err(|error| {
                ClientError::Config(format!("invalid certificate fingerprint: {error}"))
            });
        self
    }

    /// Uses only QUIC.
    #[must_use]
    pub fn only_quic(mut self) -> Self {
        self.carriers = Carriers::Quic;
        self
    }

    /// Uses only WebSocket.
    #[must_use]
    pub fn only_websocket(mut self) -> Self {
        self.carriers = Carriers::WebSocket;
        self
    }

    /// Uses WebSocket without TLS. Only for tests, or if another program
    /// handles TLS. Implies [`ClientBuilder::only_websocket`].
    #[must_use]
    pub fn plain_websocket(mut self) -> Self {
        self.plain = true;
        self.only_websocket()
    }

    /// Connects with this dialer instead, such as a simulated network or an
    /// endpoint that many clients share.
    #[must_use]
    pub fn dialer(mut self, dialer: Arc<dyn Dial>) -> Self {
        self.dialer = Some(dialer);
        self
    }

    /// Adds a second dialer to [`ClientBuilder::dialer`]. The client tries it
    /// when the first one fails, or has not connected within `head_start`.
    #[must_use]
    pub fn fallback(mut self, dialer: Arc<dyn Dial>, head_start: Duration) -> Self {
        self.second = Some(dialer);
        self.head_start = head_start;
        self
    }

    /// Sets the source of randomness for ids and backoff. The default is the
    /// system.
    #[must_use]
    pub fn rng(mut self, rng: Box<dyn Rng + Send>) -> Self {
        self.rng = Some(rng);
        self
    }

    /// Sets the store for the outbox and the read positions. The default is in
    /// memory.
    #[must_use]
    pub fn store(mut self, store: impl LocalStore + 'static) -> Self {
        self.store = Box::new(store);
        self
    }

    /// Turns [encrypted conversations](crate::Encryption) on. The user's other devices show this one
    /// as `device_name`. The store keeps the keys: use a `SqliteStore` with a `key`.
    #[cfg(feature = "encryption")]
    #[must_use]
    pub fn encryption(mut self, device_name: impl Into<String>) -> Self {
        self.encryption = Some(device_name.into());
        self
    }

    /// Only for the simulator: generates all keys from [`ClientBuilder::rng`].
    #[cfg(feature = "encryption")]
    #[doc(hidden)]
    #[must_use]
    pub fn predictable_keys(mut self) -> Self {
        self.has_predictable_keys = true;
        self
    }

    /// Sets the backoff between attempts to connect, to send and to call.
    #[must_use]
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.options.backoff = backoff;
        self.options.outbox.backoff = backoff;
        self
    }

    /// Allows this many messages of one group in flight at once. Above 1,
    /// temporary failures can change the order of messages in the log; see
    /// [`crate::core::outbox`].
    #[must_use]
    pub fn pipeline(mut self, window: usize) -> Self {
        self.options.outbox.window = window.max(1);
        self
    }

    /// Sets the maximum number of entries that are buffered for the reader of a group.
    #[must_use]
    pub fn room(mut self, entries: usize) -> Self {
        self.room = entries.max(1);
        self
    }

    /// Sets the name and version of the application, for the log of the edge.
    #[must_use]
    pub fn name(mut self, name: impl Into<String>) -> Self {
        self.options.client = name.into();
        self
    }

    /// Sets whether the application starts in the foreground, which is the default. See
    /// [`Client::set_in_front`].
    #[must_use]
    pub fn in_front(mut self, is_in_front: bool) -> Self {
        self.options.is_in_front = is_in_front;
        self
    }

    /// Makes a client for a short background task, such as fetching a message for a notification.
    /// It does not show the user as online, does not suppress push notifications, and gets neither
    /// [bumps](Event::Bump) nor presence.
    #[must_use]
    pub fn visit(mut self) -> Self {
        self.options.is_visit = true;
        self
    }

    /// Sets whether the edge pushes the names and pictures of senders in groups with more than 200
    /// members. Turn it on if your screens show them: see [`People::faces`](crate::People::faces).
    #[must_use]
    pub fn faces(mut self, wants_faces: bool) -> Self {
        self.options.wants_faces = wants_faces;
        self
    }

    /// Sets whether the edge pushes [signals](crate::Group::signals), the number of viewers, and
    /// the pieces of streamed messages. Without the pieces, a view updates a streamed text only
    /// when the log stores it.
    #[must_use]
    pub fn signals(mut self, wants_signals: bool) -> Self {
        self.wants_signals = wants_signals;
        self
    }

    /// Sets the interval between the keep-alives of an idle session: 1 to 30 seconds, by default 5.
    /// Client and edge notice a broken connection 10 seconds after a missing keep-alive. On phones,
    /// use [`PHONE_KEEP_ALIVE`](crate::PHONE_KEEP_ALIVE), so that the radio can sleep.
    #[must_use]
    pub fn keep_alive(mut self, every: Duration) -> Self {
        self.options.keep_alive = every;
        self
    }

    /// Sets how long [`ClientBuilder::connect`] waits for the first session.
    #[must_use]
    pub fn connect_deadline(mut self, deadline: Duration) -> Self {
        self.connect_deadline = deadline;
        self
    }

    /// Sets how long one request can take in one session. After this time it
    /// counts as lost and is repeated.
    #[must_use]
    pub fn request_deadline(mut self, deadline: Duration) -> Self {
        self.options.request_deadline = deadline;
        self
    }

    /// Sets how long a request can take in total, with all its retries. Messages and red
    /// packets have no such limit. Neither has a request that creates something, such as a group,
    /// once an edge may have received it.
    #[must_use]
    pub fn call_deadline(mut self, deadline: Duration) -> Self {
        self.options.call_deadline = deadline;
        self
    }

    /// Subscribes to all events of the client, including those before [`ClientBuilder::connect`]
    /// returns. They show why the first session does not begin.
    #[must_use]
    pub fn events(&self) -> Events {
        Events::new(self.events.subscribe())
    }

    /// Starts the client and waits for its first session. If the local store already knows its
    /// user, this also returns a client when no edge is reachable. Messages then wait in the
    /// outbox. If that store also caches what the user has seen, this returns as soon as a token
    /// names that user. It returns no client while the token names somebody else. Without a token
    /// that tells, it returns one only if the store's last user was its owner, and the token
    /// provider fails or no edge is reachable.
    ///
    /// # Errors
    /// When the configuration is invalid, the store cannot be used, the token
    /// is refused, or no edge answers in time.
    pub async fn connect(mut self) -> Result<Client> {
        let dialers = Arc::new(self.dialers()?);
        let token = self.token.ok_or_else(|| {
            ClientError::Config("no token: call `token` or `token_with` on the builder".into())
        })?;
        let saved = self.store.load().await?;
        let remembered = match self.options.asks_for_edges {
            true => self.store.edges().await,
            false => Vec::new(),
        };
        let edges = EdgeList::new(self.edges, self.options.asks_for_edges, remembered);
        let mut rng = self
            .rng
            .unwrap_or_else(|| Box::new(StdRng::from_rng(&mut UnwrapErr(SysRng))));
        let device = self
            .device
            .or(saved.device)
            .unwrap_or_else(|| DeviceId(rng.next_u64()));
        let events = self.events;
        let (tx, commands) = mpsc::channel::<Command>(COMMAND_QUEUE);
        let wakers = Arc::new(Wakers::default());
        let ended = Arc::new(OnceLock::new());
        let mut failures = events.subscribe();
        let weak_events = events.downgrade();
        let (changed, _) = broadcast::channel(EVENT_QUEUE);
        let archive = self.store.archive();
        let expiry = Arc::<Expiry>::default();
        #[cfg(feature = "encryption")]
        let keyring = match self.encryption {
            Some(name) => {
                let parts = Parts {
                    name,
                    device,
                    commands: tx.downgrade(),
                    expiry: Arc::clone(&expiry),
                    changed: changed.clone(),
                };
                let store = self.store.keys();
                let rng = match self.has_predictable_keys {
                    true => StdRng::from_rng(&mut rng),
                    false => StdRng::from_rng(&mut UnwrapErr(SysRng)),
                };
                Some(Keyring::load(parts, store, archive.clone(), saved.identity, rng).await?)
            }
            None => None,
        };
        #[cfg(feature = "encryption")]
        let keys = keyring.clone().map(|keyring| keyring as Arc<dyn Keys>);
        #[cfg(not(feature = "encryption"))]
        let keys: Option<Arc<dyn Keys>> = None;
        let own = Arc::new(Own::new(archive.clone(), changed.clone(), keys.clone()));
        #[cfg(feature = "encryption")]
        if let Some(keyring) = keyring.as_ref().filter(|_| !self.options.is_visit) {
            keyring.start_upkeep(Events::new(events.subscribe()), own.clone());
        }
        let shared = Shared {
            wakers: wakers.clone(),
            unsents: Arc::default(),
            changed,
            list_limit: watch::Sender::new(0),
            responses: broadcast::Sender::new(EVENT_QUEUE),
            notes: broadcast::Sender::new(EVENT_QUEUE),
            called: broadcast::Sender::new(EVENT_QUEUE),
            contacts: broadcast::Sender::new(EVENT_QUEUE),
            own,
            expiry,
            open_groups: Arc::default(),
            faces: Arc::default(),
            rooms: Arc::new(Rooms::new(self.wants_signals)),
            archive,
            keys,
        };
        let ownership = Arc::new(Ownership::new(saved.claim));
        let addresses = edges.all().to_vec();
        let options = self.options.clone();
        let engine = Engine::new(options, device, saved, rng, events, shared.clone());
        let known: Option<UserId> = engine.identity().map(|identity| identity.user);
        let (ready, readiness) = oneshot::channel();
        let (edge, current_edge) = watch::channel(None);
        let files = FileRequests::new(current_edge, Arc::clone(&token), self.trust, self.plain);
        let driver = Driver {
            engine,
            store: self.store,
            ownership: Arc::clone(&ownership),
            dialers: Arc::clone(&dialers),
            edges,
            token,
            commands,
            wakers,
            backoff: self.options.backoff,
            ready: Some(ready),
            ended: Arc::clone(&ended),
            edge,
        };
        tokio::spawn(driver.run());
        let deadline = self.connect_deadline;
        let stored_user = async {
            // With an archive, the application has something to show at once.
            let patience = match (&shared.archive, known) {
                (Some(_), Some(_)) => Duration::ZERO,
                _ => deadline,
            };
            tokio::time::sleep(patience).await;
            let user = known?;
            let reaches_edge = || dialers.reaches(&addresses);
            let may_show = ownership.may_show(deadline - patience, reaches_edge);
            Box::pin(may_show).await.then_some(user)
        };
        let user = tokio::select! {
            biased;
            answer = readiness => answer.unwrap_or(Err(ClientError::Closed))?,
            user = stored_user => user.ok_or_else(|| last_failure(&mut failures))?,
        };
        let client = Client::new(Inner {
            commands: tx,
            events: weak_events,
            shared,
            note_claims: Arc::default(),
            files,
            #[cfg(feature = "encryption")]
            keyring,
            user,
            device,
            room: self.room,
            stream_calls: Semaphore::new(STREAM_CALLS),
            ended,
        });
        if client.archive().is_some() && !self.options.is_visit {
            // `failures` has buffered all events since the start, including that of the first
            // connection.
            let (claims, events) = (Arc::clone(client.note_claims()), Events::new(failures));
            tokio::spawn(send_stored(client.downgrade(), claims, events));
            tokio::spawn(check_lost_groups(client.downgrade(), client.events()));
        }
        Ok(client)
    }

    /// Validates the edges and the keep-alive interval, and returns the dialers to connect with.
    fn dialers(&mut self) -> Result<Dialers> {
        if self.edges.is_empty() {
            return Err(ClientError::Config(
                "no edge: call `cluster(\"name\")` or `edge(\"host:port\")` on the builder".into(),
            ));
        }
        for edge in &self.edges {
            if host(edge).is_none() {
                let what = format!("{edge:?} is not a valid edge: use the form host:port");
                return Err(ClientError::Config(what));
            }
        }
        if !limits::CLIENT_KEEP_ALIVES.contains(&self.options.keep_alive) {
            let (allowed, every) = (limits::CLIENT_KEEP_ALIVES, self.options.keep_alive);
            let (min, max) = (allowed.start(), allowed.end());
            let what = format!("`keep_alive` is {every:?}: use a time from {min:?} to {max:?}");
            return Err(ClientError::Config(what));
        }
        let (first, second) = match self.dialer.take() {
            Some(dialer) => (dialer, self.second.take()),
            None => self.own_dialers()?,
        };
        Ok(Dialers {
            first,
            second,
            head_start: self.head_start,
            deadline: DIAL_DEADLINE,
        })
    }

    /// Builds the SDK's default dialers, for an application that has supplied none.
    fn own_dialers(&self) -> Result<Pair> {
        let trust = self.trust.clone()?;
        let keep_alive = self.options.keep_alive;
        let quic = || Arc::new(QuicDialer::new(trust.clone(), keep_alive)) as Arc<dyn Dial>;
        let ws = || -> Result<Arc<dyn Dial>> {
            let options = WsOptions {
                keep_alive,
                ..WsOptions::default()
            };
            Ok(Arc::new(match self.plain {
                true => WsDialer::plain(options),
                false => WsDialer::new(&trust, options)?,
            }))
        };
        Ok(match self.carriers {
            Carriers::QuicThenWebSocket => (quic(), Some(ws()?)),
            Carriers::Quic => (quic(), None),
            Carriers::WebSocket => (ws()?, None),
        })
    }
}

/// The reason for the last failed connection.
fn last_failure(events: &mut broadcast::Receiver<Event>) -> ClientError {
    let mut last = ClientError::Fault(folkmoot_wire::Code::Deadline.into());
    while let Ok(event) = events.try_recv() {
        if let Event::Disconnected { reason, .. } = event {
            last = reason;
        }
    }
    last
}
