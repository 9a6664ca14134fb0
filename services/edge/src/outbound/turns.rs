//! The sessions of a large group write in turns, instead of each waking its writer at once.
//!
//! - Over WebSocket, one task writes for many sessions, which saves much of the cost of a delivery.
//! - Over QUIC, a crowd is paced. If 100,000 wrote at once, their acknowledgements would be late or
//!   lost, and QUIC would send each packet several times. The pace rises until that begins.

#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_transport::{Carrier, Connection, ConnectionStats};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval};

use super::Outbound;

/// Up to this many QUIC sessions are woken at once, without turns: a socket's buffer holds about as
/// many acknowledgements.
const CROWD: usize = 10_000;
/// Up to this many WebSocket sessions are woken at once, without turns.
const FEW: usize = 32;
/// Maximum number of WebSocket sessions that one task writes to. Other tasks wait about a
/// millisecond for it.
const WRITERS: usize = 64;
/// The range for the number of QUIC sessions that are woken per tick, for each thread. The lowest
/// number takes about half of the thread's time.
const PACED_WRITERS: RangeInclusive<usize> = 20..=64;
const TURN_EVERY: Duration = Duration::from_millis(2);
/// Timeout for the acknowledgement of a turn, whose clients may be gone.
const ACKNOWLEDGED_WITHIN: Duration = Duration::from_millis(400);

/// A session's place in the queue of writers to be woken. While it exists, pushes do not wake this
/// writer; replies do. Dropping it wakes the writer.
pub(crate) struct Turn {
    outbound: Arc<Outbound>,
    /// Whether the turn has written all queued frames itself, so that the writer need not wake.
    is_written: bool,
}

impl Turn {
    /// Creates a turn for one of the `sessions` that get a push. `None` if the writer has a turn
    /// already, or there are too few sessions to need one.
    pub(crate) fn among(sessions: usize, outbound: &Arc<Outbound>) -> Option<Self> {
        let needs_turn = match outbound.carrier {
            Carrier::Quic => sessions > CROWD,
            Carrier::WebSocket => sessions > FEW,
            Carrier::Sim => false,
        };
        let is_new = needs_turn && !outbound.waits_for_turn.swap(true, Ordering::SeqCst);
        is_new.then(|| Self {
            outbound: Arc::clone(outbound),
            is_written: false,
        })
    }

    fn write(mut self) {
        // Clear the flag first, so that a push during the write wakes the writer.
        self.outbound.waits_for_turn.store(false, Ordering::SeqCst);
        self.is_written = self.outbound.write_directly();
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        if !self.is_written {
            self.outbound.waits_for_turn.store(false, Ordering::SeqCst);
            self.outbound.wake();
        }
    }
}

/// Queues turns. Its channels are unbounded, but each session has at most one turn.
pub(crate) struct TurnSender {
    quic: mpsc::UnboundedSender<Turn>,
    websocket: mpsc::UnboundedSender<Turn>,
}

/// The receiving ends of the two queues of turns, one for each transport.
pub(crate) struct TurnReceiver {
    quic: mpsc::UnboundedReceiver<Turn>,
    websocket: mpsc::UnboundedReceiver<Turn>,
}

pub(crate) fn channel() -> (TurnSender, TurnReceiver) {
    let (quic, websocket) = (mpsc::unbounded_channel(), mpsc::unbounded_channel());
    let sender = TurnSender {
        quic: quic.0,
        websocket: websocket.0,
    };
    let receiver = TurnReceiver {
        quic: quic.1,
        websocket: websocket.1,
    };
    (sender, receiver)
}

impl TurnSender {
    /// Queues turns. One that cannot be queued wakes its writer at once.
    pub(crate) fn send(&self, turns: impl IntoIterator<Item = Turn>) {
        for turn in turns {
            let queue = match turn.outbound.carrier {
                Carrier::Quic => &self.quic,
                Carrier::WebSocket | Carrier::Sim => &self.websocket,
            };
            let _ = queue.send(turn);
        }
    }
}

impl TurnReceiver {
    /// Runs until the sender is dropped.
    pub(crate) async fn run(self) {
        tokio::join!(biased; write_directly(self.websocket), pace(self.quic));
    }
}

/// Writes the queued frames of WebSocket sessions, for up to [`WRITERS`] sessions in each task.
async fn write_directly(mut turns: mpsc::UnboundedReceiver<Turn>) {
    let mut next = Vec::new();
    while turns.recv_many(&mut next, WRITERS).await > 0 {
        let turn = std::mem::take(&mut next);
        // In a task, so that all threads write.
        tokio::spawn(async move { turn.into_iter().for_each(Turn::write) });
    }
}

/// Wakes the writers of QUIC sessions, one batch per tick. The batches grow while acknowledgements
/// arrive in time, and shrink when they are late.
async fn pace(mut turns: mpsc::UnboundedReceiver<Turn>) {
    let threads = Handle::current().metrics().num_workers();
    let (fewest, most) = PACED_WRITERS.into_inner();
    let (mut writers, mut watched) = (fewest, None::<SentTurn>);
    let (mut next, mut ticks) = (Vec::new(), interval(TURN_EVERY));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while turns.recv_many(&mut next, writers * threads).await > 0 {
        ticks.tick().await;
        if let Some(outcome) = watched.as_mut().and_then(SentTurn::outcome) {
            writers = match outcome {
                Outcome::Acknowledged => (writers + 1).min(most),
                Outcome::Late => (writers * 3 / 4).max(fewest),
            };
            watched = None;
        }
        // The last batch of a large push says nothing about the pace, and would not be checked in
        // time.
        watched = match turns.is_empty() {
            true => None,
            false => watched.or_else(|| Some(SentTurn::of(&next))),
        };
        next.clear();
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Acknowledged,
    /// QUIC has retransmitted the packet, or the acknowledgement has timed out.
    Late,
}

/// A batch of turns whose writers were woken, and whose acknowledgements are awaited.
struct SentTurn {
    samples: Vec<Sample>,
    deadline: Instant,
}

impl SentTurn {
    /// Number of connections that are sampled. Checking all of them would add to the cost of each
    /// delivery.
    const SAMPLES: usize = 8;

    fn of(turns: &[Turn]) -> Self {
        let samples = turns.iter().rev().filter_map(Sample::of);
        Self {
            samples: samples.take(Self::SAMPLES).collect(),
            deadline: Instant::now() + ACKNOWLEDGED_WITHIN,
        }
    }

    /// Returns the outcome of the majority of the samples, or `None` while it is open. A single
    /// sample can mislead, because its client may be gone or may have sent other data.
    fn outcome(&mut self) -> Option<Outcome> {
        self.samples.iter_mut().for_each(Sample::update);
        let is_usual = |outcome| {
            let all = self.samples.iter();
            2 * all.filter(|one| one.outcome == Some(outcome)).count() >= self.samples.len()
        };
        if is_usual(Outcome::Late) || self.deadline <= Instant::now() {
            return Some(Outcome::Late);
        }
        is_usual(Outcome::Acknowledged).then_some(Outcome::Acknowledged)
    }
}

/// One sampled connection of a turn. QUIC has no event for an acknowledgement, so this watches the
/// connection's byte counters.
struct Sample {
    connection: Weak<dyn Connection>,
    last: ConnectionStats,
    has_written: bool,
    outcome: Option<Outcome>,
}

impl Sample {
    fn of(turn: &Turn) -> Option<Self> {
        let connection = turn.outbound.connection.as_ref()?;
        Some(Self {
            last: connection.upgrade()?.stats(),
            connection: Weak::clone(connection),
            has_written: false,
            outcome: None,
        })
    }

    fn update(&mut self) {
        let (None, Some(connection)) = (self.outcome, self.connection.upgrade()) else {
            return;
        };
        let now = connection.stats();
        let has_sent = now.wire_sent > self.last.wire_sent;
        if has_sent && self.has_written {
            self.outcome = Some(Outcome::Late);
        } else if now.wire_received > self.last.wire_received {
            self.outcome = Some(Outcome::Acknowledged);
        }
        self.has_written |= has_sent;
        self.last = now;
    }
}
