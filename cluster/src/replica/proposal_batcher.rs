//! Combines the waiting commands of a shard into payloads of its Raft log.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_consensus::{ProposeError, Sequencer};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{NotLeader, Outcome, Outcomes};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, limits, safeguard};
use prost::Message;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::{Instant, sleep_until};

use crate::environment::Stamps;
use crate::replica::encoded_commands::{EncodedCommands, Party, payload, split_outcomes};
use crate::replica::fair_queue::{Bounds, QueueReceiver, Size};

/// Maximum number of payloads of one shard in flight at once.
const IN_FLIGHT: usize = 8;

/// A round (the commands of one payload) is small if it has fewer than [`ENOUGH`] commands. It then
/// waits for more callers, until at most this long after the previous round was proposed.
const PACE: Duration = Duration::from_millis(4);

/// A round with this many commands does not wait for [`PACE`]. They cost more than the round
/// itself, so waiting for more would gain little.
const ENOUGH: usize = 32;

/// Bounds of the queue in front of a shard.
pub(crate) const QUEUE: Bounds = Bounds {
    count: limits::SEQUENCER_QUEUE,
    bytes: limits::SEQUENCER_QUEUE_BYTES,
    quantum: 64,
};

/// The size of one caller's commands in the fair queue. Large commands have a higher cost.
pub(crate) fn size_of(commands: &EncodedCommands) -> Size {
    let bytes = commands.len_bytes();
    let by_bytes = bytes / (limits::BATCH_BYTES / limits::BATCH_COMMANDS);
    let count = commands.count();
    Size {
        count,
        bytes,
        cost: count.max(by_bytes),
    }
}

/// The commands of one caller who waits for their outcomes.
pub(crate) struct Waiting {
    pub(crate) commands: EncodedCommands,
    pub(crate) caller: Caller,
}

/// The recipient of the answer to a proposal. Dropping it answers with `unavailable`.
pub(crate) enum Caller {
    /// A task of this node.
    Task(oneshot::Sender<Answer>),
    /// Another node, which sent the proposal over its lane (its stream of proposals).
    Lane(LaneCaller),
}

impl Caller {
    pub(crate) fn answer(self, answer: Answer) {
        match self {
            // The task may have given up.
            Self::Task(task) => drop(task.send(answer)),
            Self::Lane(mut lane) => lane.answer(answer),
        }
    }

    pub(crate) fn refuse(self, fault: Fault) {
        self.answer(Err(NotDone::Fault(fault)));
    }
}

/// Returns the answer to one proposal to the lane on which it arrived.
pub(crate) struct LaneCaller {
    number: u64,
    /// The lane's channel for answers, or `None` once this proposal has been answered.
    answers: Option<mpsc::UnboundedSender<(u64, Answer)>>,
}

impl LaneCaller {
    pub(crate) fn new(number: u64, answers: mpsc::UnboundedSender<(u64, Answer)>) -> Self {
        let answers = Some(answers);
        Self { number, answers }
    }

    fn answer(&mut self, answer: Answer) {
        if let Some(answers) = self.answers.take() {
            // The lane may have ended.
            let _ = answers.send((self.number, answer));
        }
    }
}

impl Drop for LaneCaller {
    fn drop(&mut self) {
        if self.answers.is_some() {
            self.answer(Err(NotDone::Fault(Code::Unavailable.into())));
        }
    }
}

/// The commands of one payload.
#[derive(Default)]
struct Round {
    waiting: Vec<Waiting>,
    count: usize,
    bytes: usize,
}

impl Round {
    /// Adds a call, or returns it when it does not fit. The first call always fits.
    fn add(&mut self, waiting: Waiting) -> Result<(), Waiting> {
        let (count, bytes) = (waiting.commands.count(), waiting.commands.len_bytes());
        let full =
            self.count + count > limits::BATCH_COMMANDS || self.bytes + bytes > limits::BATCH_BYTES;
        if full && !self.waiting.is_empty() {
            return Err(waiting);
        }
        self.count += count;
        self.bytes += bytes;
        self.waiting.push(waiting);
        Ok(())
    }
}

/// What a round needs to know about the round before it.
#[derive(Clone, Copy)]
struct Previous {
    /// When the previous round was proposed.
    left: Instant,
    /// The number of callers whose commands it contained.
    calls: usize,
}

/// Collects the commands for the next payload. Returns `None` when the queue is closed.
///
/// Each payload costs a round trip to the voters and an fsync on each of them, so a few large
/// payloads are cheaper than many small ones. A full round is returned at once. Any other round
/// waits until no payload is in flight.
///
/// A small round then also waits, within [`PACE`], for as many calls as the shard has just had at
/// once: those of the previous round, and those that arrived while it was in flight. So a lone
/// caller never waits, callers who each wait for their answer leave as soon as all are back, and
/// the rounds of a steady stream of messages grow until they leave at the pace.
async fn next_round(
    queue: &QueueReceiver<Party, Waiting>,
    held: &mut Option<Waiting>,
    in_flight: &Semaphore,
    previous: Previous,
) -> Option<Round> {
    // All permits except the one that this round already holds.
    const OTHERS: usize = IN_FLIGHT - 1;
    let mut round = Round::default();
    let mut next = match held.take() {
        Some(waiting) => Some(waiting),
        None => Some(queue.recv().await?),
    };
    let due = previous.left + PACE;
    // The number of calls to wait for, which is unknown while a payload is in flight.
    let mut expected = (in_flight.available_permits() == OTHERS).then_some(previous.calls);
    loop {
        while let Some(waiting) = next.take() {
            if let Err(waiting) = round.add(waiting) {
                *held = Some(waiting);
                return Some(round);
            }
            next = queue.try_recv();
        }
        if round.count >= limits::BATCH_COMMANDS {
            return Some(round);
        }
        // The answers of one round trigger the next commands, which arrive one after the other.
        // Sending a round with only the first command would delay all others. Yielding once lets
        // the runtime read everything that has arrived.
        tokio::task::yield_now().await;
        if let Some(waiting) = queue.try_recv() {
            next = Some(waiting);
            continue;
        }
        let calls = round.waiting.len();
        let is_enough = |expected| calls >= expected || round.count >= ENOUGH;
        if expected.is_some_and(|expected| is_enough(expected) || Instant::now() >= due) {
            return Some(round);
        }
        tokio::select! {
            biased;
            _ = in_flight.acquire_many(OTHERS as u32), if expected.is_none() => {
                expected = Some(previous.calls + calls);
            }
            () = sleep_until(due), if expected.is_some() => return Some(round),
            more = queue.recv() => match more {
                Some(waiting) => next = Some(waiting),
                None => return Some(round),
            },
        }
    }
}

/// Proposes the waiting commands, round by round.
pub(crate) async fn gather(
    id: ShardId,
    sequencer: Arc<dyn Sequencer>,
    stamps: Arc<Stamps>,
    queue: QueueReceiver<Party, Waiting>,
) {
    stamps.begun().await;
    let in_flight = Arc::new(Semaphore::new(IN_FLIGHT));
    let mut held: Option<Waiting> = None;
    let mut previous = Previous {
        left: Instant::now(),
        calls: 0,
    };
    loop {
        // Wait for a permit first, so that more commands can accumulate in the meantime.
        let Ok(place) = Arc::clone(&in_flight).acquire_owned().await else {
            return;
        };
        let Some(round) = next_round(&queue, &mut held, &in_flight, previous).await else {
            return;
        };
        let round = round.waiting;
        previous = Previous {
            left: Instant::now(),
            calls: round.len(),
        };
        let stamp = match stamps.tick() {
            Ok(stamp) => stamp,
            Err(error) => {
                tracing::error!(shard = id.0, %error, "cannot persist the bound of the clock: this node no longer proposes commands on the shard");
                return;
            }
        };
        // Consensus takes the proposal at its first poll, which keeps the order. A separate
        // task waits for the answer.
        let work = propose_round(
            id,
            Arc::clone(&sequencer),
            stamp,
            stamps.wall_ms(),
            round,
            place,
        );
        let mut work = Box::pin(work);
        if futures_util::poll!(work.as_mut()).is_pending() {
            tokio::spawn(work);
        }
    }
}

async fn propose_round(
    id: ShardId,
    sequencer: Arc<dyn Sequencer>,
    stamp: Hlc,
    wall_ms: u64,
    mut round: Vec<Waiting>,
    place: OwnedSemaphorePermit,
) {
    for late in round.extract_if(.., |waiting| {
        exceeds_drift(waiting.commands.ahead_of(wall_ms))
    }) {
        late.caller
            .refuse(drift_error(late.commands.ahead_of(wall_ms)));
    }
    if round.is_empty() {
        return;
    }
    let payload = payload(stamp, round.iter().map(|waiting| &waiting.commands));
    let callers: Vec<_> = round
        .into_iter()
        .map(|waiting| (waiting.commands.count(), waiting.caller))
        .collect();
    let proposed = sequencer.propose(payload).await;
    // Before the answers, so that a caller who returns at once is not counted as a second one.
    drop(place);
    let mut outcomes = proposed
        .map(|proposed| proposed.outcome)
        .map_err(|error| not_done(id, error));
    for (count, caller) in callers {
        caller.answer(match &mut outcomes {
            Ok(outcomes) => Ok(split_outcomes(outcomes, count)),
            Err(why) => Err(why.clone()),
        });
    }
}

/// Whether a timestamp that is `ahead_ms` ahead of the leader's clock exceeds the allowed drift.
fn exceeds_drift(ahead_ms: u64) -> bool {
    safeguard!(DriftBound, ahead_ms > limits::HLC_DRIFT_MS)
}

/// The error for a message from an edge whose clock is too far ahead. Its stamp must not reach the
/// log, because the time of the log never goes back.
fn drift_error(ahead_ms: u64) -> Fault {
    let detail =
        format!("the clock of the edge is {ahead_ms} ms ahead of the clock of the shard leader");
    Fault::new(Code::ClockDrift, detail)
}

/// Why a proposal has no outcomes.
#[derive(Debug, Clone)]
pub enum NotDone {
    /// Another node is the leader.
    NotLeader(NotLeader),
    /// The proposal failed as a whole.
    Fault(Fault),
}

/// The answer to a proposal: its encoded `Outcomes`.
pub(crate) type Answer = Result<Bytes, NotDone>;

/// Decodes the answer to a proposal of `count` commands.
pub(crate) fn outcomes_of(answer: Answer, count: usize) -> Result<Vec<Outcome>, NotDone> {
    match Outcomes::decode(answer?) {
        Ok(decoded) if decoded.outcomes.len() == count => Ok(decoded.outcomes),
        _ => {
            let why = "the leader did not return one outcome for each command";
            Err(NotDone::Fault(Fault::new(Code::Internal, why)))
        }
    }
}

/// Builds the answer of a node that does not lead `shard`. It names the `leader`, if one is known.
pub(crate) fn not_leader(shard: ShardId, leader: Option<NodeId>, term: u64) -> NotDone {
    NotDone::NotLeader(NotLeader {
        shard: shard.0,
        leader: leader.map_or(0, |node| node.0),
        term,
    })
}

pub(super) fn not_done(id: ShardId, error: ProposeError) -> NotDone {
    match error {
        ProposeError::NotLeader { leader, term } => not_leader(id, leader, term),
        ProposeError::Busy => {
            NotDone::Fault(Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS))
        }
        ProposeError::Stopped => NotDone::Fault(Code::Unavailable.into()),
        ProposeError::Failed(why) => NotDone::Fault(Fault::new(Code::Unavailable, why)),
        ProposeError::Refused(why) => NotDone::Fault(Fault::new(Code::Invalid, why)),
    }
}
