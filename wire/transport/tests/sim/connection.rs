//! A connection in the simulated network.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};

use async_trait::async_trait;
use tokio::sync::mpsc;

use super::link::{Accepting, Link, Side};
use super::pipe::{Arriving, Half, pipe};
use super::stream::{SimRecv, SimSend};
use crate::counters::{Counters, Label, Measured, Meter};
use crate::error::{Result, TransportError};
use crate::port::{
    Carrier, Connection, ConnectionStats, FrameRecv, FrameSend, FramedStream, PeerKind,
};

pub(super) struct SimConnection {
    side: Arc<Side>,
}

impl SimConnection {
    /// One side of a link as a connection (0: the dialling side, 1: the listening side).
    pub(super) fn new(
        link: Arc<Link>,
        side: usize,
        peer: PeerKind,
        max: usize,
        counters: Arc<Counters>,
    ) -> Self {
        let label = Label::new(&peer, Carrier::Sim);
        let side = Arc::new(Side {
            link,
            side,
            peer,
            max,
            meter: Meter::default(),
            counters,
            counted: OnceLock::new(),
        });
        let source: Weak<Side> = Arc::downgrade(&side);
        let _ = side.counted.set(side.counters.register(label, source));
        Self { side }
    }

    fn framed(&self, half: Half, announce: Option<(mpsc::Sender<Arriving>, Half)>) -> FramedStream {
        FramedStream {
            tx: Box::new(SimSend::new(self.side.clone(), half.out, announce)),
            rx: Box::new(SimRecv::new(self.side.clone(), half.back)),
        }
    }
}

impl std::fmt::Debug for SimConnection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "sim {} {:?}", self.remote(), self.side.peer)
    }
}

#[async_trait]
impl Connection for SimConnection {
    fn peer(&self) -> &PeerKind {
        &self.side.peer
    }

    fn remote(&self) -> SocketAddr {
        self.side.link.ends[1 - self.side.side].addr
    }

    fn kind(&self) -> Carrier {
        Carrier::Sim
    }

    async fn open(&self) -> Result<FramedStream> {
        if let Some(why) = self.side.why() {
            return Err(why);
        }
        let (there_out, there_back) = pipe(self.side.link.window);
        let (here_out, here_back) = pipe(self.side.link.window);
        let here = Half {
            out: there_out,
            back: here_back,
        };
        let there = Half {
            out: here_out,
            back: there_back,
        };
        let to_peer = self.side.link.ends[self.side.side].to_peer.clone();
        Ok(self.framed(here, Some((to_peer, there))))
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        let side = &self.side;
        let mut accepting = side.link.ends[side.side].accepting.lock().await;
        let Accepting { from_peer, next } = &mut *accepting;
        let (to, from) = side.outward();
        let arrive = async {
            if next.is_none() {
                *next = match from_peer {
                    Some(queue) => queue.recv().await,
                    None => None,
                };
            }
            match next {
                Some(arriving) => side.link.net.arrive(from, to, arriving.at).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = arrive => Ok(next.take().map(|arriving| self.framed(arriving.half, None))),
            _ = side.ended() => Ok(None),
        }
    }

    /// A bidirectional stream in which the peer does not use its direction.
    async fn open_one_way(&self) -> Result<Box<dyn FrameSend>> {
        Ok(self.open().await?.tx)
    }

    async fn accept_one_way(&self) -> Result<Option<Box<dyn FrameRecv>>> {
        Ok(self.accept().await?.map(|stream| stream.rx))
    }

    fn close(&self, code: u32, reason: &str) {
        self.side.close(code, reason);
    }

    async fn closed(&self) -> TransportError {
        self.side.ended().await
    }

    fn stats(&self) -> ConnectionStats {
        self.side.measure()
    }
}
