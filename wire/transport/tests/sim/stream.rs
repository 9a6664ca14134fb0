//! A stream in the simulated network: a pipe for each direction.

use std::sync::{Arc, PoisonError};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::frame::PREFIX;
use tokio::sync::mpsc;

use super::link::Side;
use super::observe::Delivered;
use super::pipe::{Arriving, Back, Half, InFlight, Out};
use crate::error::{Result, TransportError};
use crate::port::{FrameRecv, FrameSend};

pub(super) struct SimSend {
    side: Arc<Side>,
    out: Option<Out>,
    /// The peer's half, until the peer knows of the stream.
    announce: Option<(mpsc::Sender<Arriving>, Half)>,
}

impl SimSend {
    pub(super) fn new(
        side: Arc<Side>,
        out: Out,
        announce: Option<(mpsc::Sender<Arriving>, Half)>,
    ) -> Self {
        Self {
            side,
            out: Some(out),
            announce,
        }
    }

    async fn write(&mut self, frames: &[Bytes]) -> Result<()> {
        let side = &self.side;
        if let Some(frame) = frames.iter().find(|frame| frame.len() > side.max) {
            return Err(TransportError::FrameTooLarge {
                len: frame.len(),
                max: side.max,
            });
        }
        let Some(out) = &self.out else {
            return Err(TransportError::StreamFinished);
        };
        let (from, to) = side.outward();
        let announce = &mut self.announce;
        let write = async {
            if let Some((to_peer, _)) = announce {
                // Reserve a place first: dropping this future must not lose the half.
                let room = to_peer.clone().reserve_owned().await.ok();
                if let (Some(room), Some((_, half))) = (room, announce.take()) {
                    let at = side.link.net.arrival(from, to);
                    room.send(Arriving { at, half });
                }
            }
            for frame in frames {
                let most = out.window.bytes.max(1);
                let bytes = u32::try_from(frame.len()).unwrap_or(most).clamp(1, most);
                let stopped = TransportError::StreamReset { code: 0 };
                let free = out.room.clone();
                let room = tokio::select! {
                    biased;
                    // The peer no longer reads the stream.
                    () = out.queue.closed() => return Err(stopped),
                    room = free.acquire_many_owned(bytes) => room,
                };
                let room = room.map_err(|_| stopped.clone())?;
                let slot = out.queue.reserve().await.map_err(|_| stopped)?;
                slot.send(InFlight {
                    at: side.link.net.arrival(from, to),
                    frame: frame.clone(),
                    _room: room,
                });
                side.meter.sent(frame.len(), PREFIX);
            }
            Ok(())
        };
        tokio::select! {
            biased;
            why = side.ended() => Err(why),
            written = write => written,
        }
    }

    fn end(&mut self) {
        let (from, to) = self.side.outward();
        let at = self.side.link.net.arrival(from, to);
        if let Some((to_peer, half)) = self.announce.take() {
            // If the limit of streams is reached, an empty stream is dropped instead of
            // waiting.
            let _ = to_peer.try_send(Arriving { at, half });
        }
        if let Some(out) = self.out.take() {
            let mut finished = out
                .finished_at
                .lock()
                .unwrap_or_else(PoisonError::into_inner);
            *finished = Some(at);
        }
    }
}

#[async_trait]
impl FrameSend for SimSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        self.write(std::slice::from_ref(&frame)).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        self.write(frames).await
    }

    async fn finish(&mut self) -> Result<()> {
        if self.out.is_none() {
            return Err(TransportError::StreamFinished);
        }
        self.end();
        if let Some(why) = self.side.why() {
            return Err(why);
        }
        let (from, to) = self.side.outward();
        let net = &self.side.link.net;
        let acknowledged = async {
            net.arrive(from, to, net.arrival(from, to)).await;
            net.arrive(to, from, net.arrival(to, from)).await;
        };
        tokio::select! {
            biased;
            why = self.side.ended() => Err(why),
            () = acknowledged => Ok(()),
        }
    }
}

impl Drop for SimSend {
    fn drop(&mut self) {
        self.end();
    }
}

pub(super) struct SimRecv {
    side: Arc<Side>,
    back: Back,
    /// Taken from the queue, but not arrived yet.
    next: Option<InFlight>,
    failed: Option<TransportError>,
}

impl SimRecv {
    pub(super) fn new(side: Arc<Side>, back: Back) -> Self {
        Self {
            side,
            back,
            next: None,
            failed: None,
        }
    }
}

#[async_trait]
impl FrameRecv for SimRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        if self.side.why() == Some(TransportError::ClosedHere) {
            return Err(TransportError::ClosedHere);
        }
        let side = &self.side;
        let (to, from) = side.outward();
        let (back, next) = (&mut self.back, &mut self.next);
        let arrive = async {
            if next.is_none() {
                *next = back.queue.recv().await;
            }
            let finished = *back
                .finished_at
                .lock()
                .unwrap_or_else(PoisonError::into_inner);
            match next.as_ref().map(|flying| flying.at).or(finished) {
                Some(at) => side.link.net.arrive(from, to, at).await,
                // The peer's half was dropped without finishing the stream.
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = arrive => {}
            why = side.ended() => return Err(why),
        }
        let Some(flying) = self.next.take() else {
            return Ok(None);
        };
        let (len, max) = (flying.frame.len(), self.side.max);
        if len > max {
            let error = TransportError::FrameTooLarge { len, max };
            self.failed = Some(error.clone());
            return Err(error);
        }
        self.side.meter.received(len, PREFIX);
        let (from, to) = self.side.inward();
        let net = &self.side.link.net;
        net.delivered(Delivered::Frame, from, to, &flying.frame);
        Ok(Some(flying.frame))
    }
}
