//! The two ends of a simulated connection, which it shares with its streams.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, OnceLock};

use tokio::runtime::Handle;
use tokio::sync::{Mutex, mpsc, watch};

use super::Net;
use super::pipe::{Arriving, StreamWindow};
use crate::counters::{Counters, Measured, Meter};
use crate::error::TransportError;
use crate::port::{ConnectionStats, PeerKind};

/// Maximum number of opened streams that wait to be accepted. Further ones wait to be
/// opened.
const STREAM_QUEUE: usize = 1_024;

#[derive(Default)]
pub(super) struct Accepting {
    pub(super) from_peer: Option<mpsc::Receiver<Arriving>>,
    /// Taken from the queue, but not arrived yet.
    pub(super) next: Option<Arriving>,
}

pub(super) struct End {
    pub(super) addr: SocketAddr,
    ended: watch::Sender<Option<TransportError>>,
    pub(super) to_peer: mpsc::Sender<Arriving>,
    pub(super) accepting: Mutex<Accepting>,
}

/// Both ends of a connection.
pub(super) struct Link {
    id: u64,
    pub(super) net: Arc<Net>,
    pub(super) ends: [End; 2],
    /// The capacity of each direction of a stream.
    pub(super) window: StreamWindow,
}

impl Link {
    pub(super) fn new(
        net: Arc<Net>,
        dialler: SocketAddr,
        listener: SocketAddr,
        window: StreamWindow,
    ) -> Arc<Self> {
        let (to_listener, at_listener) = mpsc::channel(STREAM_QUEUE);
        let (to_dialler, at_dialler) = mpsc::channel(STREAM_QUEUE);
        let end = |addr, to_peer, from_peer| End {
            addr,
            ended: watch::Sender::new(None),
            to_peer,
            accepting: Mutex::new(Accepting {
                from_peer: Some(from_peer),
                next: None,
            }),
        };
        let ends = [
            end(dialler, to_listener, at_dialler),
            end(listener, to_dialler, at_listener),
        ];
        let mut state = net.state();
        state.next += 1;
        let id = state.next;
        let link = Arc::new(Self {
            id,
            net: net.clone(),
            ends,
            window,
        });
        state.links.insert(id, Arc::downgrade(&link));
        drop(state);
        link
    }

    fn host(&self, side: usize) -> IpAddr {
        self.ends[side].addr.ip()
    }

    pub(super) fn joins(&self, a: IpAddr, b: IpAddr) -> bool {
        let (x, y) = (self.host(0), self.host(1));
        (x, y) == (a, b) || (x, y) == (b, a)
    }

    pub(super) fn touches(&self, host: IpAddr) -> bool {
        self.host(0) == host || self.host(1) == host
    }

    pub(super) fn listens_at(&self, addr: SocketAddr) -> bool {
        self.ends[1].addr == addr
    }

    fn end(&self, side: usize, why: TransportError) -> bool {
        self.ends[side].ended.send_if_modified(|ended| {
            let first = ended.is_none();
            ended.get_or_insert(why);
            first
        })
    }

    /// Ends one side at once; the other side learns of it through the network.
    pub(super) fn close(
        self: &Arc<Self>,
        side: usize,
        here: TransportError,
        there: TransportError,
    ) {
        if !self.end(side, here) {
            return;
        }
        let (from, to) = (self.host(side), self.host(1 - side));
        let at = self.net.arrival(from, to);
        let link = self.clone();
        let Ok(runtime) = Handle::try_current() else {
            return;
        };
        runtime.spawn(async move {
            link.net.arrive(from, to, at).await;
            link.end(1 - side, there);
        });
    }

    pub(super) fn break_both(&self, why: &TransportError) {
        self.end(0, why.clone());
        self.end(1, why.clone());
    }

    pub(super) fn kill(self: &Arc<Self>, host: IpAddr) {
        for side in [0, 1] {
            if self.host(side) == host {
                let here = TransportError::lost("this host was killed");
                let there = TransportError::lost("the peer's host was killed");
                self.close(side, here, there);
            }
        }
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.net.state().links.remove(&self.id);
    }
}

/// One side of a link, shared by its connection and streams. The connection is closed
/// when the last of them is dropped, as in QUIC.
pub(super) struct Side {
    pub(super) link: Arc<Link>,
    pub(super) side: usize,
    pub(super) peer: PeerKind,
    pub(super) max: usize,
    pub(super) meter: Meter,
    pub(super) counters: Arc<Counters>,
    pub(super) counted: OnceLock<u64>,
}

impl Side {
    /// The source and the destination of packets that this side sends.
    pub(super) fn outward(&self) -> (IpAddr, IpAddr) {
        (self.link.host(self.side), self.link.host(1 - self.side))
    }

    /// The source and the destination of packets that this side receives.
    pub(super) fn inward(&self) -> (SocketAddr, SocketAddr) {
        let ends = &self.link.ends;
        (ends[1 - self.side].addr, ends[self.side].addr)
    }

    pub(super) fn why(&self) -> Option<TransportError> {
        self.link.ends[self.side].ended.borrow().clone()
    }

    pub(super) async fn ended(&self) -> TransportError {
        let mut ended = self.link.ends[self.side].ended.subscribe();
        // The link owns the sender, so this cannot fail.
        let why = ended.wait_for(Option::is_some).await.ok();
        why.and_then(|why| why.clone())
            .unwrap_or(TransportError::ClosedHere)
    }

    pub(super) fn close(&self, code: u32, reason: &str) {
        let there = TransportError::Closed {
            code,
            reason: reason.to_owned(),
        };
        self.link
            .close(self.side, TransportError::ClosedHere, there);
    }
}

impl Measured for Side {
    fn measure(&self) -> ConnectionStats {
        self.meter.read()
    }
}

impl Drop for Side {
    fn drop(&mut self) {
        self.close(0, "");
        if let Some(id) = self.counted.get() {
            self.counters.retire(*id, &self.measure());
        }
    }
}
