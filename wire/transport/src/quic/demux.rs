//! Shares the UDP socket of QUIC with voice and video calls. The first byte of a datagram
//! identifies its protocol (RFC 9443), as long as no peer clears the fixed bit of QUIC.

use std::fmt::Debug;
use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, UdpPoller};

/// The second-highest bit of the first byte, which is set in every QUIC packet and never in STUN,
/// DTLS or RTP.
const FIXED_BIT: u8 = 0x40;

/// Receives the datagrams that arrive on the QUIC socket but belong to other protocols.
pub trait OtherDatagrams: Debug + Send + Sync + 'static {
    /// Handles one datagram. Must not block, because the calling task also receives all QUIC
    /// traffic of the socket. Several sockets may call it concurrently. `to` is the local address
    /// at which the datagram arrived, if the operating system reports it.
    fn receive(&self, from: SocketAddr, to: Option<IpAddr>, datagram: &[u8]);
}

/// Wraps a socket so that quinn receives only QUIC datagrams, and `others` the rest.
#[derive(Debug)]
pub(super) struct SharedSocket {
    pub(super) socket: Arc<dyn AsyncUdpSocket>,
    pub(super) others: Arc<dyn OtherDatagrams>,
}

/// Passes the datagrams of other protocols to `other`, and moves the QUIC datagrams to the front of
/// `joined`. Returns the total length of the QUIC datagrams.
fn keep_quic(joined: &mut [u8], stride: usize, mut other: impl FnMut(&[u8])) -> usize {
    retain(joined, stride, |datagram| {
        let is_quic = datagram[0] & FIXED_BIT != 0;
        if !is_quic {
            other(datagram);
        }
        is_quic
    })
}

/// Moves the datagrams for which `keep` returns true to the front of `joined`, and returns their
/// total length. `joined` holds datagrams of one sender that the operating system has concatenated:
/// all but the last have `stride` bytes. `keep` is never called with an empty datagram.
pub(super) fn retain(
    joined: &mut [u8],
    stride: usize,
    mut keep: impl FnMut(&[u8]) -> bool,
) -> usize {
    let (stride, mut kept) = (stride.max(1), 0);
    for start in (0..joined.len()).step_by(stride) {
        let end = joined.len().min(start + stride);
        if !keep(&joined[start..end]) {
            continue;
        }
        if kept < start {
            joined.copy_within(start..end, kept);
        }
        kept += end - start;
    }
    kept
}

impl AsyncUdpSocket for SharedSocket {
    fn poll_recv(
        &self,
        cx: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        let count = ready!(self.socket.poll_recv(cx, buffers, metas))?;
        for (buffer, meta) in buffers.iter_mut().zip(metas).take(count) {
            let (from, to) = (meta.addr, meta.dst_ip);
            let other = |datagram: &[u8]| self.others.receive(from, to, datagram);
            // The length may become 0. quinn skips an empty buffer but counts it as work, so its
            // task still yields.
            meta.len = keep_quic(&mut buffer[..meta.len], meta.stride, other);
        }
        Poll::Ready(Ok(count))
    }

    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        Arc::clone(&self.socket).create_io_poller()
    }

    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        self.socket.try_send(transmit)
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    fn max_transmit_segments(&self) -> usize {
        self.socket.max_transmit_segments()
    }

    fn max_receive_segments(&self) -> usize {
        self.socket.max_receive_segments()
    }

    fn may_fragment(&self) -> bool {
        self.socket.may_fragment()
    }
}

#[cfg(test)]
mod tests;
