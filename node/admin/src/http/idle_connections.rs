//! HTTPS connections that are not (yet) a WebSocket. If there are too many, the server
//! closes the oldest one. Clients that keep connections open can therefore never lock out
//! new ones.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use parking_lot::Mutex;
use tokio::sync::oneshot;

/// All idle connections of the server.
pub(super) struct IdleConnections {
    max: usize,
    open: Mutex<Open>,
}

#[derive(Default)]
struct Open {
    next: u64,
    /// A sender for each connection, the oldest first. Dropping a sender tells its connection to
    /// close.
    all: BTreeMap<u64, oneshot::Sender<()>>,
}

/// One idle connection. Drop it when the connection closes or becomes a WebSocket.
pub(super) struct IdleConnection {
    connections: Arc<IdleConnections>,
    number: u64,
    replaced: oneshot::Receiver<()>,
}

impl IdleConnections {
    pub(super) fn new(max: usize) -> Self {
        Self {
            max,
            open: Mutex::default(),
        }
    }

    pub(super) fn close_oldest(&self) {
        drop(self.open.lock().all.pop_first());
    }

    /// Adds a connection. If this exceeds the limit, the oldest connection must close.
    pub(super) fn add(self: &Arc<Self>) -> IdleConnection {
        let (sender, replaced) = oneshot::channel();
        let mut open = self.open.lock();
        let number = open.next;
        open.next += 1;
        open.all.insert(number, sender);
        if open.all.len() > self.max {
            drop(open.all.pop_first());
        }
        IdleConnection {
            connections: Arc::clone(self),
            number,
            replaced,
        }
    }
}

impl IdleConnection {
    /// Ready when a newer connection took the place of this one. Do not call it again
    /// after that.
    pub(super) fn poll_replaced(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        Pin::new(&mut self.replaced).poll(cx).map(drop)
    }
}

impl Drop for IdleConnection {
    fn drop(&mut self) {
        self.connections.open.lock().all.remove(&self.number);
    }
}
