//! A queue that delays packets and keeps their order.

use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

/// Largest number of packets in a queue. Beyond it, the queue drops new packets. With a
/// delay of 105 ms, this allows about 80,000 packets per second.
pub(super) const LINE_MAX: usize = 8_192;
/// Maximum queueing delay on a rate-limited line. Like a router, the line drops packets that would
/// wait longer.
const TURN_MAX: Duration = Duration::from_millis(50);

/// The input of the queue.
#[derive(Debug)]
pub(super) struct LineIn {
    tx: mpsc::Sender<(Instant, Bytes)>,
    delay: Duration,
    /// If the line is rate-limited: its bytes per second, and the time when it is free for the next
    /// packet.
    rate: Option<(f64, Mutex<Instant>)>,
}

/// The output of the queue.
#[derive(Debug)]
pub(super) struct LineOut {
    rx: mpsc::Receiver<(Instant, Bytes)>,
}

/// Creates a queue with this delay. The delay is the same for all packets, so they leave in
/// the order in which they arrived.
pub(super) fn line(delay: Duration) -> (LineIn, LineOut) {
    let (tx, rx) = mpsc::channel(LINE_MAX);
    let rate = None;
    (LineIn { tx, delay, rate }, LineOut { rx })
}

impl LineIn {
    /// Limits the line to `rate` bytes per second.
    pub(super) fn limited(mut self, rate: Option<f64>) -> Self {
        self.rate = rate.map(|rate| (rate, Mutex::new(Instant::now())));
        self
    }

    /// Adds a packet. Returns false if it is dropped because the queue is full.
    pub(super) fn push(&self, packet: Bytes) -> bool {
        let mut sent = Instant::now();
        if let Some((rate, free)) = &self.rate {
            let mut free = free.lock();
            let turn = sent.max(*free);
            if turn - sent > TURN_MAX {
                return false;
            }
            sent = turn + Duration::from_secs_f64(packet.len() as f64 / rate);
            *free = sent;
        }
        self.tx.try_send((sent + self.delay, packet)).is_ok()
    }
}

impl LineOut {
    /// Returns the next packet when it is due, or `None` once the input was dropped and the queue
    /// is empty.
    pub(super) async fn next(&mut self) -> Option<Bytes> {
        let (due, packet) = self.rx.recv().await?;
        if due > Instant::now() {
            sleep_until(due).await;
        }
        Some(packet)
    }
}
