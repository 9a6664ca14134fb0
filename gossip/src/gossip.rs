//! The driver: connects [`crate::membership`] to a socket and a clock, and starts the
//! exchange of node states.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::NodeId;
use folkmoot_wire::beat::{BEAT, next_beat};
use parking_lot::Mutex;
use rand::Rng;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, MissedTickBehavior};

use crate::identity::Identity;
use crate::membership::{Action, Event, Member, Membership, Timer};
use crate::port::{Datagrams, StateLink};
use crate::seal::{Keyring, Seal};
use crate::state::{ChitchatState, MemoryState, NodeState, StateError};
use crate::stats::GossipStats;
use crate::swim::{SwimConfig, SwimConfigError};

/// Maximum number of commands in the driver's queue. When it is full, callers wait.
const COMMANDS_MAX: usize = 16;
/// Number of times that a leaving node announces its departure, because a datagram can be lost.
/// `GOODBYE_EVERY` is the interval.
const GOODBYES: u32 = 3;
const GOODBYE_EVERY: Duration = Duration::from_millis(200);
/// Time until a socket is used again after an error.
const RECV_RETRY: Duration = Duration::from_millis(100);

/// Selects the implementation with which nodes exchange their published states.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateKind {
    /// chitchat, for real clusters.
    Chitchat,
    /// A deterministic implementation, for the simulator.
    Memory,
}

/// The settings of a node's gossip.
#[derive(Debug)]
pub struct GossipConfig {
    /// The id of the cluster. Packets of other clusters are rejected.
    pub cluster: String,
    /// This node, with a higher incarnation than at every earlier start.
    pub me: Identity,
    /// The cluster's gossip keys.
    pub keyring: Keyring,
    /// Gossip addresses of other nodes, in as many regions as possible.
    pub seeds: Vec<SocketAddr>,
    /// Timings, the same on every node.
    pub swim: SwimConfig,
    /// The implementation of the exchange of node states.
    pub state: StateKind,
    /// The common origin of the node's periodic timers, so that they fire together.
    pub beats_from: Instant,
}

/// The sources of randomness that gossip needs. Its clock is tokio's.
pub struct Ports {
    /// Random numbers that are safe for nonces: a CSPRNG outside the simulator.
    pub rng: Box<dyn Rng + Send>,
}

/// Why gossip did not start or does not answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GossipError {
    /// The timings contradict each other.
    #[error("the gossip timings are invalid: {0}")]
    Config(#[from] SwimConfigError),
    /// The exchange of node states did not start.
    #[error(transparent)]
    State(#[from] StateError),
    /// Gossip was stopped.
    #[error("gossip was stopped")]
    Stopped,
}

enum Command {
    Event(Event),
    Leave(oneshot::Sender<()>),
    Stop,
}

/// The running gossip of a node. Dropping it ends gossip without a goodbye.
pub struct Gossip {
    me: NodeId,
    commands: mpsc::Sender<Command>,
    members: watch::Receiver<Arc<Vec<Member>>>,
    stats: Arc<Mutex<GossipStats>>,
    state: Arc<dyn NodeState>,
    task: Mutex<Option<JoinHandle<()>>>,
}

impl Gossip {
    /// Starts gossip on the current tokio runtime.
    ///
    /// # Errors
    /// If the timings contradict each other, or chitchat does not start.
    pub async fn start(
        config: GossipConfig,
        datagrams: Arc<dyn Datagrams>,
        link: Arc<dyn StateLink>,
        ports: Ports,
    ) -> Result<Self, GossipError> {
        let (me, incarnation) = (config.me.node(), config.me.incarnation());
        let seal = Seal::new(config.cluster.clone(), config.keyring);
        let machine = Membership::new(config.me, config.swim, seal, ports.rng)?;
        let state: Arc<dyn NodeState> = match config.state {
            StateKind::Chitchat => {
                let state =
                    ChitchatState::start(&config.cluster, me, incarnation, link, config.beats_from);
                Arc::new(state.await?)
            }
            StateKind::Memory => {
                Arc::new(MemoryState::start(&config.cluster, me, incarnation, link))
            }
        };
        let (commands, inbox) = mpsc::channel(COMMANDS_MAX);
        let (publish, members) = watch::channel(Arc::new(machine.members().cloned().collect()));
        let stats = Arc::default();
        let driver = Driver {
            machine,
            datagrams,
            state: state.clone(),
            publish,
            stats: Arc::clone(&stats),
            socket_errors: 0,
            timers: BTreeMap::new(),
            next_timer: 0,
            started: Instant::now(),
            beats_from: config.beats_from,
        };
        let task = tokio::spawn(driver.run(inbox, config.seeds));
        Ok(Self {
            me,
            commands,
            members,
            stats,
            state,
            task: Mutex::new(Some(task)),
        })
    }

    /// This node.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.me
    }

    /// All known nodes including this one, by node id. Nodes that died or left stay in
    /// the list for a while.
    #[must_use]
    pub fn members(&self) -> Arc<Vec<Member>> {
        self.members.borrow().clone()
    }

    /// Subscribes to changes of the list of members.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<Arc<Vec<Member>>> {
        self.members.clone()
    }

    /// Publishes `key = value` for this node. An empty value deletes the key.
    ///
    /// # Errors
    /// If a limit of [`crate::state`] is exceeded.
    pub fn set(&self, key: &str, value: &str) -> Result<(), StateError> {
        self.state.set(key, value)
    }

    /// The published values of a node.
    #[must_use]
    pub fn state_of(&self, node: NodeId) -> BTreeMap<String, String> {
        self.state.get(node)
    }

    /// The published values of all nodes including this one.
    #[must_use]
    pub fn states(&self) -> BTreeMap<NodeId, BTreeMap<String, String>> {
        self.state.all()
    }

    /// Asks the other nodes not to send new work ([`crate::MemberState::Draining`]).
    ///
    /// # Errors
    /// If gossip was stopped.
    pub async fn drain(&self) -> Result<(), GossipError> {
        self.event(Event::Drain).await
    }

    /// Replaces the seeds and contacts them now.
    ///
    /// # Errors
    /// If gossip was stopped.
    pub async fn announce(&self, seeds: Vec<SocketAddr>) -> Result<(), GossipError> {
        self.event(Event::Announce(seeds)).await
    }

    /// Replaces the gossip addresses to which the names of nodes resolve.
    ///
    /// # Errors
    /// If gossip was stopped.
    pub async fn set_resolved(
        &self,
        resolved: BTreeMap<NodeId, Vec<SocketAddr>>,
    ) -> Result<(), GossipError> {
        self.event(Event::Resolved(resolved)).await
    }

    /// Replaces the gossip keys.
    ///
    /// # Errors
    /// If gossip was stopped.
    pub async fn set_keyring(&self, keyring: Keyring) -> Result<(), GossipError> {
        self.event(Event::Keys(keyring)).await
    }

    /// Leaves the cluster permanently: the others see [`crate::MemberState::Left`]. Returns
    /// once the goodbyes are sent; call [`Self::stop`] afterwards.
    ///
    /// # Errors
    /// If gossip was stopped.
    pub async fn leave(&self) -> Result<(), GossipError> {
        let (finished, done) = oneshot::channel();
        self.command(Command::Leave(finished)).await?;
        done.await.map_err(|_| GossipError::Stopped)
    }

    /// Stops gossip without a goodbye.
    pub async fn stop(&self) {
        // Fails only if gossip has already ended.
        let _ = self.commands.send(Command::Stop).await;
        let task = self.task.lock().take();
        if let Some(task) = task {
            let _ = task.await;
        }
        self.state.stop().await;
    }

    /// The statistics of gossip and of the exchange of node states.
    #[must_use]
    pub fn stats(&self) -> GossipStats {
        let mut stats = self.stats.lock().clone();
        let traffic = self.state.traffic();
        stats.state_out = traffic.sent;
        stats.state_in = traffic.received;
        stats.state_dropped = traffic.dropped;
        stats.state_refused = traffic.refused;
        stats
    }

    async fn event(&self, event: Event) -> Result<(), GossipError> {
        self.command(Command::Event(event)).await
    }

    async fn command(&self, command: Command) -> Result<(), GossipError> {
        let sent = self.commands.send(command).await;
        sent.map_err(|_| GossipError::Stopped)
    }
}

struct Driver {
    machine: Membership,
    datagrams: Arc<dyn Datagrams>,
    state: Arc<dyn NodeState>,
    publish: watch::Sender<Arc<Vec<Member>>>,
    stats: Arc<Mutex<GossipStats>>,
    socket_errors: u64,
    /// The pending timers, keyed by due time and by a serial number that keeps simultaneous timers
    /// in order.
    timers: BTreeMap<(Instant, u64), Timer>,
    next_timer: u64,
    started: Instant,
    beats_from: Instant,
}

impl Driver {
    async fn run(mut self, mut commands: mpsc::Receiver<Command>, seeds: Vec<SocketAddr>) {
        let datagrams = self.datagrams.clone();
        let mut ticks = tokio::time::interval_at(self.beats_from, Duration::from_secs(1));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut recv_from = Instant::now();
        self.handle(Event::Announce(seeds)).await;
        loop {
            let due = self.timers.keys().next().map(|&(at, _)| at);
            tokio::select! {
                biased;
                command = commands.recv() => match command {
                    Some(Command::Event(event)) => self.handle(event).await,
                    Some(Command::Leave(finished)) => {
                        for _ in 0..GOODBYES {
                            self.handle(Event::Leave).await;
                            tokio::time::sleep(GOODBYE_EVERY).await;
                        }
                        self.timers.clear();
                        let _ = finished.send(());
                    }
                    Some(Command::Stop) | None => return,
                },
                () = sleep_until_due(due) => {
                    if let Some((_, timer)) = self.timers.pop_first() {
                        self.handle(Event::Timer(timer)).await;
                    }
                }
                _ = ticks.tick() => self.handle(Event::Tick).await,
                received = async {
                    tokio::time::sleep_until(recv_from).await;
                    datagrams.recv().await
                } => match received {
                    Ok((from, bytes)) => self.handle(Event::Packet { from, bytes }).await,
                    Err(error) => {
                        self.socket_error("receive", &error);
                        recv_from = Instant::now() + RECV_RETRY;
                    }
                },
            }
        }
    }

    async fn handle(&mut self, event: Event) {
        let actions = self.machine.handle(event, self.started.elapsed());
        for action in actions {
            match action {
                Action::Send { to, packet } => {
                    if let Err(error) = self.datagrams.send(to, &packet).await {
                        self.socket_error("send", &error);
                    }
                }
                Action::Schedule { after, timer } => {
                    self.next_timer += 1;
                    let at = self.due_after(after);
                    self.timers.insert((at, self.next_timer), timer);
                }
                Action::Changed => self.changed(),
                Action::Warn { from, reason } => {
                    tracing::warn!(%from, "rejected gossip packets: {reason}");
                }
            }
        }
        let mut stats = self.machine.stats().clone();
        stats.socket_errors = self.socket_errors;
        *self.stats.lock() = stats;
    }

    /// Returns when a timer set to `wait` is due. If `wait` is a multiple of [`BEAT`], the time is
    /// rounded to the nearest beat, so that the node's timers fire together.
    fn due_after(&self, wait: Duration) -> Instant {
        let due = Instant::now() + wait;
        match wait >= BEAT && wait.as_micros().is_multiple_of(BEAT.as_micros()) {
            true => next_beat(self.beats_from, due - BEAT / 2, BEAT),
            false => due,
        }
    }

    /// Publishes the list of members, and tells the exchange of node states which peers are active.
    fn changed(&self) {
        let members: Vec<Member> = self.machine.members().cloned().collect();
        let me = self.machine.me().node();
        let active: Vec<NodeId> = members
            .iter()
            .filter(|member| member.node != me && member.state.is_active())
            .map(|member| member.node)
            .collect();
        self.state.peers(&active);
        self.publish.send_replace(Arc::new(members));
    }

    /// Counts socket errors and logs the first one: a broken socket fails many times per
    /// second.
    fn socket_error(&mut self, what: &str, error: &std::io::Error) {
        if self.socket_errors == 0 {
            let local = self.datagrams.local();
            tracing::warn!(%error, %local, "the gossip socket cannot {what}: other nodes may consider this node dead. Further errors are only counted");
        }
        self.socket_errors += 1;
    }
}

/// Sleeps until `due`, or forever if it is `None`.
async fn sleep_until_due(due: Option<Instant>) {
    match due {
        Some(due) => tokio::time::sleep_until(due).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests;
