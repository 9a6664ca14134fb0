//! Sends messages in the background, so that an unresponsive node does not delay the
//! others.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::NodeId;
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use crate::port::{STATE_SEND_DEADLINE, STATE_SENDS_MAX, StateLink};

/// Counters of the exchange of node states.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StateTraffic {
    /// Messages sent.
    pub sent: u64,
    /// Messages received.
    pub received: u64,
    /// Messages that were dropped: unreachable node, deadline exceeded, or too many
    /// messages.
    pub dropped: u64,
    /// Received messages that were unreadable or from another cluster.
    pub refused: u64,
}

/// Sends a limited number of messages at a time, each with a deadline.
#[derive(Clone)]
pub(super) struct Outbox {
    link: Arc<dyn StateLink>,
    slots: Arc<Semaphore>,
    counters: Arc<Mutex<StateTraffic>>,
}

impl Outbox {
    pub(super) fn new(link: Arc<dyn StateLink>) -> Self {
        Self {
            link,
            slots: Arc::new(Semaphore::new(STATE_SENDS_MAX)),
            counters: Arc::default(),
        }
    }

    /// Sends in the background. Drops the message if too many are being sent.
    pub(super) fn send(&self, to: NodeId, payload: Bytes) {
        let Ok(slot) = self.slots.clone().try_acquire_owned() else {
            self.counters.lock().dropped += 1;
            return;
        };
        let link = self.link.clone();
        let counters = self.counters.clone();
        tokio::spawn(async move {
            let sent = tokio::time::timeout(STATE_SEND_DEADLINE, link.send(to, payload)).await;
            match sent {
                Ok(Ok(())) => counters.lock().sent += 1,
                Ok(Err(_)) | Err(_) => counters.lock().dropped += 1,
            }
            drop(slot);
        });
    }

    /// The next message, or `None` once the connections are closed.
    pub(super) async fn recv(&self) -> Option<(NodeId, Bytes)> {
        let received = self.link.recv().await?;
        self.counters.lock().received += 1;
        Some(received)
    }

    /// Counts the last received message as rejected.
    pub(super) fn refused(&self) {
        self.counters.lock().refused += 1;
    }

    pub(super) fn traffic(&self) -> StateTraffic {
        *self.counters.lock()
    }
}
