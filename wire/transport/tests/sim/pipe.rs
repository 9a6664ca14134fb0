//! One direction of a simulated stream: a bounded queue, in which every frame waits for its
//! time of arrival.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::Instant;

/// The capacity of one direction of a stream: sent frames that are not received yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StreamWindow {
    /// Number of frames, at least one.
    pub frames: usize,
    /// Number of bytes, at least one. A larger frame takes the whole capacity.
    pub bytes: u32,
}

impl Default for StreamWindow {
    fn default() -> Self {
        Self {
            frames: 1_024,
            bytes: 1024 * 1024,
        }
    }
}

pub(super) struct InFlight {
    pub(super) at: Instant,
    pub(super) frame: Bytes,
    /// The used capacity, released when the frame is received.
    pub(super) _room: OwnedSemaphorePermit,
}

type FinishedAt = Arc<Mutex<Option<Instant>>>;

pub(super) struct Out {
    pub(super) queue: mpsc::Sender<InFlight>,
    pub(super) room: Arc<Semaphore>,
    pub(super) window: StreamWindow,
    pub(super) finished_at: FinishedAt,
}

pub(super) struct Back {
    pub(super) queue: mpsc::Receiver<InFlight>,
    pub(super) finished_at: FinishedAt,
}

/// The sending and the receiving part of one side of a stream.
pub(super) struct Half {
    pub(super) out: Out,
    pub(super) back: Back,
}

/// Creates one direction of a stream.
pub(super) fn pipe(window: StreamWindow) -> (Out, Back) {
    let (tx, rx) = mpsc::channel(window.frames.max(1));
    let finished_at = FinishedAt::default();
    let out = Out {
        queue: tx,
        room: Arc::new(Semaphore::new(window.bytes.max(1) as usize)),
        window,
        finished_at: finished_at.clone(),
    };
    let back = Back {
        queue: rx,
        finished_at,
    };
    (out, back)
}

/// A stream on its way to the side that accepts it.
pub(super) struct Arriving {
    pub(super) at: Instant,
    pub(super) half: Half,
}
