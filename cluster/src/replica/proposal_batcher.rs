//! Combines the waiting commands of a shard into payloads of its Raft log.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use folkmoot_consensus::{ProposeError, Sequencer};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{NotLeader, Outcome, Outcomes};
use folkmoot_wire::{Code, Fault, ShardId, limits, safeguard};
use prost::Message;
use tokio::sync::{Semaphore, oneshot};

use crate::environment::Stamps;
use crate::replica::encoded_commands::{EncodedCommands, Party, payload};
use crate::replica::fair_queue::{Bounds, QueueReceiver, Size};

/// Most payloads of one shard in flight at once.
const IN_FLIGHT: usize = 8;
/// A payload with this many commands does not wait for the payloads in flight.
const LARGE: usize = 64;

/// Bounds of the queue in front of a shard.
pub(crate) const QUEUE: Bounds = Bounds {
    count: limits::SEQUENCER_QUEUE,
    bytes: limits::SEQUENCER_QUEUE_BYTES,
    quantum: LARGE,
};

/// The size of a call in the queue. Large commands cost more of a turn.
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
    pub(crate) answer: oneshot::Sender<Answer>,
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

/// Fills a round. A large round leaves at once. A small one waits until no other payload is in
/// flight: each payload costs a round trip to the voters and an fsync on each of them, so on a
/// busy shard a few large payloads are faster than many small ones. Returns `None` when there
/// will be no more commands.
async fn next_round(
    queue: &QueueReceiver<Party, Waiting>,
    held: &mut Option<Waiting>,
    in_flight: &Semaphore,
) -> Option<Round> {
    let mut round = Round::default();
    let mut next = match held.take() {
        Some(waiting) => Some(waiting),
        None => Some(queue.recv().await?),
    };
    loop {
        while let Some(waiting) = next.take() {
            if let Err(waiting) = round.add(waiting) {
                *held = Some(waiting);
                return Some(round);
            }
            next = queue.try_recv();
        }
        if round.count >= LARGE {
            return Some(round);
        }
        // The answers of one round trigger the next commands, which arrive one after the other.
        // A round that left with the first command would delay all others. One turn of the
        // runtime reads everything that has arrived.
        tokio::task::yield_now().await;
        if let Some(waiting) = queue.try_recv() {
            next = Some(waiting);
            continue;
        }
        tokio::select! {
            biased;
            // All places except the one that this round already has.
            _ = in_flight.acquire_many(IN_FLIGHT as u32 - 1) => return Some(round),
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
    loop {
        // Waits for a free place first, because more commands arrive in the meantime.
        let Ok(place) = Arc::clone(&in_flight).acquire_owned().await else {
            return;
        };
        let Some(round) = next_round(&queue, &mut held, &in_flight).await else {
            return;
        };
        let round = round.waiting;
        let stamp = match stamps.tick() {
            Ok(stamp) => stamp,
            Err(error) => {
                tracing::error!(shard = id.0, %error, "cannot persist the bound of the clock: this node no longer proposes commands on the shard");
                return;
            }
        };
        // Consensus takes the proposal at its first poll, which keeps the order. A separate
        // task waits for the answer.
        let work = propose_round(id, Arc::clone(&sequencer), stamp, stamps.wall_ms(), round);
        let mut work = Box::pin(work);
        if futures_util::poll!(work.as_mut()).is_pending() {
            tokio::spawn(async move {
                work.await;
                drop(place);
            });
        }
    }
}

async fn propose_round(
    id: ShardId,
    sequencer: Arc<dyn Sequencer>,
    stamp: Hlc,
    wall_ms: u64,
    round: Vec<Waiting>,
) {
    let (round, late): (Vec<_>, Vec<_>) = round
        .into_iter()
        .partition(|waiting| !is_late(waiting.commands.ahead_of(wall_ms)));
    for waiting in late {
        let fault = drifted(waiting.commands.ahead_of(wall_ms));
        let _ = waiting.answer.send(Err(NotDone::Fault(fault)));
    }
    if round.is_empty() {
        return;
    }
    let payload = payload(stamp, round.iter().map(|waiting| &waiting.commands));
    let (counts, answers): (Vec<_>, Vec<_>) = round
        .into_iter()
        .map(|waiting| (waiting.commands.count(), waiting.answer))
        .unzip();
    let result = sequencer.propose(payload).await;
    let outcomes = match result {
        Ok(proposed) => Outcomes::decode(proposed.outcome)
            .map(|outcomes| outcomes.outcomes)
            .map_err(|error| NotDone::Fault(Fault::new(Code::Internal, error.to_string()))),
        Err(error) => Err(not_done(id, error)),
    };
    match outcomes {
        Ok(outcomes) => {
            let mut outcomes = outcomes.into_iter();
            for (count, answer) in counts.into_iter().zip(answers) {
                let _ = answer.send(Ok(outcomes.by_ref().take(count).collect()));
            }
        }
        Err(error) => {
            for answer in answers {
                let _ = answer.send(Err(error.clone()));
            }
        }
    }
}

fn is_late(ahead_ms: u64) -> bool {
    safeguard!(DriftBound, ahead_ms > limits::HLC_DRIFT_MS)
}

/// Refuses a message from an edge whose clock is too far ahead. Its stamp must not reach the
/// log, because the time of the log never goes back.
fn drifted(ahead_ms: u64) -> Fault {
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

pub(super) type Answer = Result<Vec<Outcome>, NotDone>;

pub(super) fn not_done(id: ShardId, error: ProposeError) -> NotDone {
    match error {
        ProposeError::NotLeader { leader, term } => NotDone::NotLeader(NotLeader {
            shard: id.0,
            leader: leader.map_or(0, |node| node.0),
            term,
        }),
        ProposeError::Busy => {
            NotDone::Fault(Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS))
        }
        ProposeError::Stopped => NotDone::Fault(Code::Unavailable.into()),
        ProposeError::Failed(why) => NotDone::Fault(Fault::new(Code::Unavailable, why)),
        ProposeError::Refused(why) => NotDone::Fault(Fault::new(Code::Invalid, why)),
    }
}
