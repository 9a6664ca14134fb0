//! Compares this node's clock with the clocks of other nodes, and keeps the node's time
//! steady when somebody sets the system clock. A node whose clock is too far off does not
//! lead where another node can, and sends its clients away.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_crdt::hlc::{Hlc, RESERVE_MS};
use folkmoot_crdt::steady::{Belief, SLEW_MS, STEP_LASTS_MS, SteadyClock};
use folkmoot_ports::EdgePort;
use folkmoot_wire::duration::rounded;
use folkmoot_wire::proto::{ReadClock, node_reply, node_request};
use folkmoot_wire::{NodeId, ShardId, limits};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until};

use crate::environment::{Clock, Stamps};
use crate::peers::rpc_client::Class;
use crate::shared::Shared;

/// How far this node's time must be ahead for people to notice it in their messages, in
/// milliseconds.
const NOTICEABLE_MS: u64 = 5_000;
/// How many milliseconds the nodes set their time back in each round, after most system clocks were
/// set back. A larger step would make them refuse their own stamps, which never go back.
const STEP_BACK_MS: u64 = 100;

/// This node's time, and the last samples of other nodes' clocks.
///
/// When the system clock is set, the node keeps its own time until the samples show that
/// the new time is better, or that most system clocks have it. If both are wrong, the node takes
/// the median of its peers. A node without at least two peers follows the system clock, but a large
/// step forward only after it has lasted, or once its only peer confirms it.
pub struct ClockSync {
    system: Arc<dyn Clock>,
    /// [`Clock::uptime`] at the start.
    start: Duration,
    state: Mutex<State>,
    /// The number of other nodes. Two clocks alone do not show which one is wrong.
    others: AtomicUsize,
    /// Notified when the system clock was set.
    set: Notify,
}

struct State {
    steady: SteadyClock,
    samples: BTreeMap<NodeId, Sample>,
    /// Whether the node ignores the system clock and keeps its own time, because somebody has set
    /// that clock.
    held: bool,
    /// How far the system clock was ahead of the monotonic clock at the last reading.
    system_began_ms: i64,
    /// When this node noticed the last step of the system clock, by the monotonic clock.
    stepped_at_ms: u64,
}

/// One reading of another node's clocks.
struct Sample {
    /// The peer's time at the start of this node's monotonic clock, in milliseconds.
    began_ms: i64,
    /// The value of the peer's system clock at the start of this node's monotonic clock, in
    /// milliseconds.
    system_began_ms: i64,
    /// When the sample was taken, by this node's monotonic clock.
    at_ms: u64,
}

impl ClockSync {
    /// Starts from the system clock. If that clock was set back since the last run, starts
    /// from `bound`, which is at or after every earlier stamp.
    #[must_use]
    pub fn new(system: Arc<dyn Clock>, bound: Hlc) -> Self {
        let (now, bound) = (system.wall_ms(), bound.millis());
        // A bound within the reserve does not show that the clock was set back.
        let begin = if bound > now + RESERVE_MS { bound } else { now };
        Self {
            start: system.uptime(),
            system,
            state: Mutex::new(State {
                steady: SteadyClock::new(begin, 0),
                samples: BTreeMap::new(),
                held: false,
                system_began_ms: now as i64,
                stepped_at_ms: 0,
            }),
            others: AtomicUsize::new(0),
            set: Notify::new(),
        }
    }

    /// The milliseconds since this node started, by the monotonic clock.
    fn mono_ms(&self) -> u64 {
        self.uptime().saturating_sub(self.start).as_millis() as u64
    }

    /// Sets the number of other nodes.
    pub fn set_peer_count(&self, others: usize) {
        self.others.store(others, Ordering::Relaxed);
    }

    /// Records a sample: `age` ago, the peer's time was `wall_ms` and its system clock showed
    /// `system_ms`.
    pub fn record_sample(&self, peer: NodeId, wall_ms: u64, system_ms: u64, age: Duration) {
        let at_ms = self.mono_ms();
        let then = at_ms.saturating_sub(age.as_millis() as u64);
        let sample = Sample {
            began_ms: wall_ms.wrapping_sub(then) as i64,
            system_began_ms: system_ms.wrapping_sub(then) as i64,
            at_ms,
        };
        self.state.lock().samples.insert(peer, sample);
    }

    /// Milliseconds by which this node's time is ahead of the median of its peers.
    /// `None`: there are too few samples.
    #[must_use]
    pub fn off(&self) -> Option<i64> {
        let ours = self.wall_ms();
        self.state.lock().off(ours, self.mono_ms())
    }

    /// Like [`Self::off`], but for the system clock, which can differ from the node's time.
    #[must_use]
    pub fn system_off(&self) -> Option<i64> {
        let system = self.system.wall_ms();
        self.state.lock().off(system, self.mono_ms())
    }

    /// Counts the peers whose system clock agrees with this node's, and those whose clock differs.
    /// Only samples taken at or after `since_ms` count.
    fn count_agreement(&self, since_ms: u64) -> (usize, usize) {
        let mono_ms = self.mono_ms();
        let ours = self.system.wall_ms().wrapping_sub(mono_ms) as i64;
        let mut state = self.state.lock();
        state.forget_old_samples(mono_ms);
        let (mut agree, mut differ) = (0, 0);
        for sample in state.samples.values().filter(|it| it.at_ms >= since_ms) {
            match is_too_far(ours.wrapping_sub(sample.system_began_ms)) {
                true => differ += 1,
                false => agree += 1,
            }
        }
        (agree, differ)
    }

    /// The number of peers that is needed to confirm or contradict a clock: half of them, which is
    /// a majority together with this node. In a large cluster, it is capped at the number that one
    /// round samples.
    fn enough_peers(&self) -> usize {
        let half = self.others.load(Ordering::Relaxed).div_ceil(2);
        half.clamp(1, limits::CLOCK_PEERS)
    }

    /// Whether most system clocks of the cluster agree with this node's.
    fn is_confirmed(&self) -> bool {
        let (agree, differ) = self.count_agreement(0);
        agree >= self.enough_peers() && agree >= differ
    }

    /// Whether any peer's time differs much from this node's. Either may be wrong.
    fn is_contradicted(&self) -> bool {
        let ours = self.wall_ms().wrapping_sub(self.mono_ms()) as i64;
        let state = self.state.lock();
        let off = |sample: &Sample| ours.wrapping_sub(sample.began_ms);
        state.samples.values().any(|sample| is_too_far(off(sample)))
    }

    /// The worst problem of this node's time, stamps or system clock. `None` if there is no
    /// problem.
    #[must_use]
    pub fn trouble(&self, stamps: &Stamps) -> Option<ClockProblem> {
        if let Some(off) = self.off().filter(|off| is_too_far(*off)) {
            return Some(ClockProblem::Off(off));
        }
        let ahead = stamps.ahead_ms();
        if ahead > limits::CLOCK_OFF_MS {
            return Some(ClockProblem::Stamps(ahead));
        }
        let system_off = self.system_off().filter(|off| is_too_far(*off));
        system_off
            .filter(|_| !self.is_confirmed())
            .map(ClockProblem::System)
    }

    /// A warning for operators about a clock problem that does not stop the node. If the system
    /// clock was set back and no peers contradict it, says how long this node's time stays ahead.
    /// After a step forward, says that the node waits to see whether the step lasts.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        let (ours, system) = (self.wall_ms(), self.system.wall_ms());
        if self.state.lock().steady.doubts_step() {
            return Some(format!(
                "the system clock has stepped {} ahead. This node keeps its own time until the step has lasted {}, and messages that expire wait until then. If the new time is wrong, correct it now, and do not restart the node before",
                rounded(Duration::from_millis(system.saturating_sub(ours))),
                rounded(Duration::from_millis(STEP_LASTS_MS))
            ));
        }
        let ahead_ms = ours.saturating_sub(system);
        let is_alone = self.others.load(Ordering::Relaxed) < 2;
        (ahead_ms > NOTICEABLE_MS && (is_alone || self.is_confirmed())).then(|| {
            let ahead = Duration::from_millis(ahead_ms);
            let left = match is_alone {
                // The node's time runs at half speed.
                true => ahead * 2,
                false => limits::CLOCK_SAMPLE_EVERY.mul_f64((ahead_ms / STEP_BACK_MS) as f64),
            };
            format!(
                "the system clock was set back: new messages get times that are {} ahead, because timestamps never go back. This ends in {}",
                rounded(ahead),
                rounded(left)
            )
        })
    }

    /// Corrects the node's time from the samples. A time that is far off is set to the system clock
    /// if that is right, and otherwise to the peers' median. After a change of the system clock,
    /// the node follows that clock if it is nearer to the median, or if most system clocks agree
    /// with it. Returns the correction in milliseconds, except for the small steps of
    /// [`STEP_BACK_MS`].
    fn correct_time(&self) -> Option<i64> {
        let (ours, system) = (self.wall_ms(), self.system.wall_ms());
        let (mono_ms, is_confirmed) = (self.mono_ms(), self.is_confirmed());
        let mut state = self.state.lock();
        let is_ahead = system > ours + limits::CLOCK_OFF_MS;
        // Among three nodes, one peer is enough for a majority, but a single sample gives no
        // median.
        let no_median = (is_confirmed && is_ahead).then_some(0);
        let off = state.off(ours, mono_ms).or(no_median)?;
        let system_off = state.off(system, mono_ms).or(no_median)?;
        let is_set_back = is_too_far(system_off) && system_off < 0;
        let is_near = ours.abs_diff(system) <= 2 * limits::CLOCK_OFF_MS;
        let to = match (is_too_far(off), is_too_far(system_off)) {
            (false, _) if is_confirmed && is_set_back => {
                state.step_back(ours, mono_ms);
                return None;
            }
            (_, far) if is_confirmed && !is_set_back && (far || is_ahead) => system,
            (true, true) => ours.saturating_add_signed(-off),
            (true, false) => system,
            (false, _) if is_near && system_off.abs() < off.abs() => system,
            (false, _) => return None,
        };
        if to.abs_diff(ours) <= SLEW_MS {
            return None;
        }
        state.held = to != system;
        state.steady.follow(to, mono_ms);
        Some(to.wrapping_sub(ours) as i64)
    }
}

/// A problem of a node's time. Values are milliseconds ahead of the peers' median.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockProblem {
    /// The node's time is wrong.
    Off(i64),
    /// The node's time is right again. Its stamps never go back, and are still this far
    /// ahead.
    Stamps(u64),
    /// The node's time is right, but the system clock is wrong.
    System(i64),
}

impl ClockProblem {
    /// Whether the node must not lead where others can.
    #[must_use]
    pub const fn bars_from_leading(self) -> bool {
        match self {
            Self::Off(_) | Self::Stamps(_) => true,
            Self::System(_) => false,
        }
    }
}

impl fmt::Display for ClockProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off(off) => write!(
                f,
                "the clock is {off} ms ahead of its peers' median: check time synchronisation (NTP)"
            ),
            Self::Stamps(ahead) => write!(
                f,
                "the clock was wrong before, and the last stamp of this node is {ahead} ms in the future: other nodes reject new stamps until then"
            ),
            Self::System(off) => write!(
                f,
                "the system clock is {off} ms ahead of its peers' median, so this node ignores it: check time synchronisation (NTP)"
            ),
        }
    }
}

impl Clock for ClockSync {
    fn wall_ms(&self) -> u64 {
        let (system, mono_ms) = (self.system.wall_ms(), self.mono_ms());
        let mut state = self.state.lock();
        // With enough peers, a sample will soon show which clock is right.
        let belief = match self.others.load(Ordering::Relaxed) {
            0 | 1 => Belief::System,
            _ => Belief::Steady,
        };
        let now = state.steady.read(system, mono_ms, belief);
        let began_ms = system.wrapping_sub(mono_ms) as i64;
        if is_too_far(
            began_ms.wrapping_sub(std::mem::replace(&mut state.system_began_ms, began_ms)),
        ) {
            state.stepped_at_ms = mono_ms;
        }
        let held = (belief == Belief::Steady && now != system) || state.steady.doubts_step();
        if std::mem::replace(&mut state.held, held) != held && held {
            self.set.notify_one();
        }
        now
    }

    /// The system clock, unless the samples show that it is wrong. May go back.
    fn civil_ms(&self) -> u64 {
        let (ours, system) = (self.wall_ms(), self.system.wall_ms());
        if ours == system || self.is_confirmed() {
            return system;
        }
        match (self.off(), self.system_off()) {
            (Some(off), Some(system_off)) if off.unsigned_abs() < system_off.unsigned_abs() => ours,
            _ => system,
        }
    }

    fn latest_ms(&self) -> u64 {
        let (civil, system) = (self.civil_ms(), self.system.wall_ms());
        if system <= civil {
            return civil;
        }
        // Samples from before the step say nothing about it.
        let stepped_at_ms = self.state.lock().stepped_at_ms;
        let (agree, differ) = self.count_agreement(stepped_at_ms);
        match differ >= self.enough_peers() && differ > agree {
            true => civil,
            false => system,
        }
    }

    fn doubts_step(&self) -> bool {
        // Read the clock first, because only a read detects a step or its correction.
        self.wall_ms();
        self.state.lock().steady.doubts_step()
    }

    fn system_ms(&self) -> u64 {
        self.system.wall_ms()
    }

    fn uptime(&self) -> Duration {
        self.system.uptime()
    }
}

impl State {
    fn forget_old_samples(&mut self, mono_ms: u64) {
        let life_ms = limits::CLOCK_SAMPLE_LIFE.as_millis() as u64;
        self.samples
            .retain(|_, sample| mono_ms.saturating_sub(sample.at_ms) < life_ms);
    }

    /// Sets the node's time back by [`STEP_BACK_MS`]. The peers take the same step, so their
    /// samples are shifted too.
    fn step_back(&mut self, ours: u64, mono_ms: u64) {
        self.steady
            .follow(ours.saturating_sub(STEP_BACK_MS), mono_ms);
        for sample in self.samples.values_mut() {
            sample.began_ms = sample.began_ms.wrapping_sub(STEP_BACK_MS as i64);
        }
    }

    /// Milliseconds by which a clock that shows `clock_ms` at the monotonic time `mono_ms` is ahead
    /// of the peers' median. `None`: there are fewer than two recent samples.
    fn off(&mut self, clock_ms: u64, mono_ms: u64) -> Option<i64> {
        self.forget_old_samples(mono_ms);
        let ours = clock_ms.wrapping_sub(mono_ms) as i64;
        let samples = self.samples.values();
        let ahead = samples.map(|sample| sample.began_ms.wrapping_sub(ours));
        median(ahead.collect()).map(i64::saturating_neg)
    }
}

/// Whether a difference between two clocks, in milliseconds, is more than the cluster tolerates.
const fn is_too_far(off: i64) -> bool {
    off.unsigned_abs() > limits::CLOCK_OFF_MS
}

/// The median of the peers' offsets. With an even number of samples, it is the middle value that is
/// nearer to this node's clock, because half of the peers are not a majority.
fn median(mut ahead: Vec<i64>) -> Option<i64> {
    if ahead.len() < 2 {
        return None;
    }
    ahead.sort_unstable();
    let (low, high) = (ahead[(ahead.len() - 1) / 2], ahead[ahead.len() / 2]);
    match low.signum() == high.signum() {
        true if low.unsigned_abs() < high.unsigned_abs() => Some(low),
        true => Some(high),
        false => Some(0),
    }
}

/// Samples the clocks of other nodes. While this node's time is wrong, hands leadership
/// over and sends clients away.
pub struct ClockWatcher {
    pub(crate) shared: Arc<Shared>,
    pub clocks: Arc<ClockSync>,
    pub edge_port: Weak<dyn EdgePort>,
}

impl ClockWatcher {
    /// Runs until the node stops.
    pub async fn run(self) {
        let mut before = None;
        self.sample_first().await;
        self.check(&mut before).await;
        self.shared.stamps.begin();
        if let Some(warning) = self.clocks.warning() {
            tracing::warn!("{warning}");
        }
        loop {
            self.sample_peers().await;
            self.check(&mut before).await;
            tokio::select! {
                () = self.clocks.set.notified() => {}
                () = self.count_peers() => {}
                () = sleep_until(self.shared.view.next_beat(limits::CLOCK_SAMPLE_EVERY)) => {}
            }
        }
    }

    /// Samples until enough peers have answered, or the time limit ends. The first calls
    /// can fail, because opening a connection takes longer than an answer may.
    async fn sample_first(&self) {
        let began = Instant::now();
        while self.others() > 1 && self.clocks.off().is_none() {
            let patience = match self.clocks.is_contradicted() {
                true => limits::CLOCK_DOUBT,
                false => limits::CLOCK_BEGIN,
            };
            if began.elapsed() >= patience {
                return;
            }
            self.sample_peers().await;
            sleep(limits::CLOCK_BEGIN / 10).await;
        }
    }

    /// Keeps the number of peers current between rounds, and never returns. With an old number,
    /// the founder of a cluster would follow a step of its own clock as if it were still alone.
    async fn count_peers(&self) {
        let mut changes = self.shared.view.watch();
        loop {
            self.others();
            if changes.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        }
    }

    /// Counts the other nodes of the cluster, and also reports that number to [`ClockSync`].
    fn others(&self) -> usize {
        let placement = self.shared.view.placement();
        let others = placement.nodes().count().saturating_sub(1);
        self.clocks.set_peer_count(others);
        others
    }

    async fn sample_peers(&self) {
        self.others();
        let peers = self.some_peers().into_iter();
        join_all(peers.map(|peer| self.sample_peer(peer))).await;
    }

    /// The live peers to sample: at most [`limits::CLOCK_PEERS`] consecutive ones, starting at a
    /// random position.
    fn some_peers(&self) -> Vec<NodeId> {
        let placement = self.shared.view.placement();
        let mut peers: Vec<NodeId> = placement
            .nodes()
            .map(|(id, _)| id)
            .filter(|id| *id != self.shared.peers.me() && self.shared.view.alive(*id))
            .collect();
        if !peers.is_empty() {
            let first = self.shared.random.number() as usize % peers.len();
            peers.rotate_left(first);
        }
        peers.truncate(limits::CLOCK_PEERS);
        peers
    }

    /// Takes one sample by Cristian's algorithm: the answer is half a round trip old.
    async fn sample_peer(&self, peer: NodeId) {
        let asked = Instant::now();
        let request = node_request::Request::ReadClock(ReadClock {});
        let answer = self
            .shared
            .peers
            .call(peer, Class::Live, request, limits::CLOCK_ROUND_TRIP);
        if let Ok(node_reply::Reply::Clock(clock)) = answer.await {
            self.clocks
                .record_sample(peer, clock.wall_ms, clock.system_ms, asked.elapsed() / 2);
        }
    }

    /// Corrects the node's time and logs a change of its problem, which `before` remembers. While
    /// the time is wrong, sends clients away and hands over leadership.
    async fn check(&self, before: &mut Option<ClockProblem>) {
        if let Some(by_ms) = self.clocks.correct_time() {
            tracing::warn!(by_ms, "corrected this node's time to agree with its peers");
        }
        let trouble = self.clocks.trouble(&self.shared.stamps);
        self.log_change(trouble, *before);
        *before = trouble;
        let is_barred = trouble.is_some_and(ClockProblem::bars_from_leading);
        if let Some(edge_port) = self.edge_port.upgrade() {
            edge_port.send_away(is_barred);
        }
        if is_barred {
            let voters = self.shared.local_replicas.all().into_iter();
            let shards = voters.map(|voter| (voter.id, voter.raft));
            let meta = self.shared.meta.raft().map(|raft| (ShardId::META, raft));
            for (shard, raft) in shards.chain(meta) {
                self.hand_over(shard, &raft).await;
            }
        }
    }

    /// Logs a new problem, and the end of a problem.
    fn log_change(&self, now: Option<ClockProblem>, before: Option<ClockProblem>) {
        let kind = |trouble: Option<ClockProblem>| trouble.map(|t| std::mem::discriminant(&t));
        if kind(now) == kind(before) {
            return;
        }
        let off_ms = self.clocks.off().unwrap_or(0);
        match now {
            Some(trouble) if trouble.bars_from_leading() => {
                tracing::error!(
                    off_ms,
                    "{trouble}. This node sends its clients away, and leads only shards that no other node can lead"
                );
            }
            Some(trouble) => tracing::error!(off_ms, "{trouble}"),
            None => tracing::info!(off_ms, "the clock of this node is right again"),
        }
    }

    async fn hand_over(&self, shard: ShardId, raft: &RaftShard) {
        let status = raft.status();
        let other =
            |node: &NodeId| *node != self.shared.peers.me() && self.shared.view.alive(*node);
        if !status.is_leader {
            return;
        }
        let mut others: Vec<NodeId> = status.voters.iter().copied().filter(other).collect();
        // Try the voters in the order of their ids, starting after this node: otherwise two nodes
        // with wrong clocks would hand a shard to each other forever. Without another live voter
        // this node keeps leading, because a shard without a leader accepts no messages.
        others.sort_by_key(|node| *node < self.shared.peers.me());
        for to in others {
            let Err(error) = raft.transfer(to).await else {
                return;
            };
            tracing::warn!(shard = shard.0, to = to.0, %error, "cannot hand leadership over now: trying another voter");
        }
    }
}

#[cfg(test)]
mod tests;
