//! The sessions of a large group write in turns, instead of each waking its writer at once.
//!
//! - Over WebSocket, one task writes for many sessions, which saves much of the cost of a delivery.
//! - Over QUIC, a crowd is paced by its acknowledgements. If 100,000 wrote at once, the socket would
//!   drop these, and QUIC would send each packet several times.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_transport::{Carrier, Connection};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use super::Outbound;

/// Up to this many writers over QUIC wake at once: a socket's buffer holds about as many
/// acknowledgements.
const CROWD: usize = 10_000;
/// Up to this many writers over WebSocket wake at once.
const FEW: usize = 32;
/// Sessions of one turn. Other tasks wait about a millisecond for it.
const WRITERS: usize = 64;
/// Most turns over QUIC without acknowledgement, for each thread.
const UNACKNOWLEDGED: usize = 64;
/// The longest wait for the acknowledgement of a turn, whose clients may be gone.
const ACKNOWLEDGED_WITHIN: Duration = Duration::from_millis(400);
/// Time between two looks at a turn: QUIC has no event for an acknowledgement.
const LOOK_EVERY: Duration = Duration::from_millis(2);

/// While it exists, pushes do not wake this writer; replies do. Dropping it wakes the writer.
pub(crate) struct Turn {
    outbound: Arc<Outbound>,
    is_written: bool,
}

impl Turn {
    /// For one of so many `sessions` that get a push. `None`: the writer has a turn already, or needs
    /// none.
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
        // First, so that a push during the write wakes the writer.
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

/// Takes at most one turn for each session.
pub(crate) struct TurnSender {
    quic: mpsc::UnboundedSender<Turn>,
    websocket: mpsc::UnboundedSender<Turn>,
}

/// The turns that wait.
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

async fn write_directly(mut turns: mpsc::UnboundedReceiver<Turn>) {
    let mut next = Vec::new();
    while turns.recv_many(&mut next, WRITERS).await > 0 {
        let turn = std::mem::take(&mut next);
        // In a task, so that all threads write.
        tokio::spawn(async move { turn.into_iter().for_each(Turn::write) });
    }
}

async fn pace(mut turns: mpsc::UnboundedReceiver<Turn>) {
    let threads = Handle::current().metrics().num_workers();
    let (mut next, mut sent) = (Vec::new(), VecDeque::<SentTurn>::new());
    while turns.recv_many(&mut next, WRITERS * threads).await > 0 {
        if sent.len() == UNACKNOWLEDGED
            && let Some(oldest) = sent.pop_front()
        {
            oldest.acknowledged().await;
        }
        sent.push_back(SentTurn::of(&next));
        next.clear();
        // The writers run, and the socket is read, before the next turn.
        yield_now().await;
    }
}

/// A turn whose writers were woken.
struct SentTurn {
    /// Some of its connections, with the bytes that each had received before.
    samples: Vec<(Weak<dyn Connection>, u64)>,
    deadline: Instant,
}

impl SentTurn {
    /// Asking all connections would add to the cost of each delivery.
    const SAMPLES: usize = 8;

    fn of(turns: &[Turn]) -> Self {
        let sample = |turn: &Turn| {
            let connection = turn.outbound.connection.as_ref()?;
            Some((Weak::clone(connection), received(connection)?))
        };
        let samples = turns.iter().rev().filter_map(sample).take(Self::SAMPLES);
        Self {
            samples: samples.collect(),
            deadline: Instant::now() + ACKNOWLEDGED_WITHIN,
        }
    }

    /// Waits until half of the clients have sent a packet. Single ones may be gone, or may have sent
    /// something else.
    async fn acknowledged(mut self) {
        let half = self.samples.len() / 2;
        while Instant::now() < self.deadline {
            self.samples
                .retain(|(connection, before)| received(connection) == Some(*before));
            if self.samples.len() <= half {
                return;
            }
            sleep(LOOK_EVERY).await;
        }
    }
}

fn received(connection: &Weak<dyn Connection>) -> Option<u64> {
    Some(connection.upgrade()?.stats().wire_received)
}
