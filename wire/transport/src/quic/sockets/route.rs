//! Routes each datagram to the endpoint that owns its connection. The operating system selects a
//! socket by the sender's address. That is often the wrong socket if the address has changed, or if
//! this node opened the connection.

use std::io::{self, IoSliceMut};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use folkmoot_wire::limits::{QUIC_PASSED_BYTES, QUIC_PASSED_QUEUE};
use parking_lot::Mutex;
use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, UdpPoller};
use quinn_proto::{ConnectionId, ConnectionIdGenerator, HashedConnectionIdGenerator, InvalidCid};
use tokio::sync::mpsc;

use crate::quic::demux::retain;

/// The highest bit of the first byte, which is set in handshake packets (QUIC's long header).
const LONG_HEADER: u8 = 0x80;

/// Generates and recognizes the connection ids of one endpoint. An id of this node belongs to the
/// endpoint if its first byte, modulo `count`, is `number`. The hash in an id depends on neither
/// value, so a node recognizes its ids after any restart.
#[derive(Debug, Clone, Copy)]
pub(super) struct ConnectionIds {
    key: u64,
    number: usize,
    count: usize,
}

impl ConnectionIds {
    fn of_node(&self) -> HashedConnectionIdGenerator {
        HashedConnectionIdGenerator::from_key(self.key)
    }

    fn number_in(&self, id: &[u8]) -> usize {
        usize::from(id[0]) % self.count
    }

    /// Returns the number of the endpoint that issued the datagram's connection id. `None` if the
    /// datagram has no id of this node.
    fn owner(&self, datagram: &[u8]) -> Option<usize> {
        let rest = match datagram {
            [first, rest @ ..] if first & LONG_HEADER == 0 => rest,
            // Four bytes of version come before the length of the id.
            [_, _, _, _, _, len, rest @ ..] if usize::from(*len) == self.cid_len() => rest,
            _ => return None,
        };
        let id = rest.get(..self.cid_len())?;
        self.validate(&ConnectionId::new(id)).ok()?;
        Some(self.number_in(id))
    }
}

impl ConnectionIdGenerator for ConnectionIds {
    fn generate_cid(&mut self) -> ConnectionId {
        loop {
            let id = self.of_node().generate_cid();
            if self.number_in(&id) == self.number {
                return id;
            }
        }
    }

    fn validate(&self, id: &ConnectionId) -> Result<(), InvalidCid> {
        self.of_node().validate(id)
    }

    fn cid_len(&self) -> usize {
        self.of_node().cid_len()
    }

    fn cid_lifetime(&self) -> Option<Duration> {
        None
    }
}

/// A datagram that another socket has received and forwarded, with its metadata.
type ForwardedDatagram = (RecvMeta, Vec<u8>);

/// A socket from which quinn gets the datagrams of one endpoint, whichever of the port's sockets
/// received them.
#[derive(Debug)]
pub(super) struct RoutedSocket {
    pub(super) ids: ConnectionIds,
    socket: Arc<dyn AsyncUdpSocket>,
    inbox: Mutex<mpsc::Receiver<ForwardedDatagram>>,
    /// Senders to the inboxes of all endpoints, indexed by the endpoint's number.
    queues: Vec<mpsc::Sender<ForwardedDatagram>>,
}

/// Wraps the sockets so that they forward datagrams to each other. `key` is the key for the hash in
/// the node's connection ids.
pub(super) fn link(sockets: Vec<Arc<dyn AsyncUdpSocket>>, key: u64) -> Vec<RoutedSocket> {
    let count = sockets.len();
    let channels = (0..count).map(|_| mpsc::channel(QUIC_PASSED_QUEUE));
    let (queues, inboxes): (Vec<_>, Vec<_>) = channels.unzip();
    let numbered = sockets.into_iter().zip(inboxes).enumerate();
    numbered
        .map(|(number, (socket, inbox))| RoutedSocket {
            ids: ConnectionIds { key, number, count },
            socket,
            inbox: Mutex::new(inbox),
            queues: queues.clone(),
        })
        .collect()
}

impl RoutedSocket {
    /// Forwards the datagram to the other endpoints that need it. Returns whether this endpoint
    /// should process it.
    pub(super) fn route(&self, meta: &RecvMeta, datagram: &[u8]) -> bool {
        match self.ids.owner(datagram) {
            Some(owner) if owner != self.ids.number => {
                forward(&self.queues[owner], meta, datagram);
                return false;
            }
            // This may be a stateless reset, which only the endpoint of its connection can
            // recognize; the others ignore it. Garbage looks the same, so half of each queue stays
            // free for the packets of connections.
            None if datagram.first().is_some_and(|byte| byte & LONG_HEADER == 0) => {
                for (number, queue) in self.queues.iter().enumerate() {
                    if number != self.ids.number && queue.capacity() > QUIC_PASSED_QUEUE / 2 {
                        forward(queue, meta, datagram);
                    }
                }
            }
            // The datagram belongs to this endpoint, or is an Initial or 0-RTT packet with an id
            // that the client has chosen. Such a connection begins here, where its later packets
            // will arrive too.
            _ => {}
        }
        true
    }
}

/// Forwards a datagram to an endpoint's inbox. Drops it if it is too large or the inbox is full.
fn forward(queue: &mpsc::Sender<ForwardedDatagram>, meta: &RecvMeta, datagram: &[u8]) {
    if datagram.len() > QUIC_PASSED_BYTES {
        return;
    }
    if let Ok(place) = queue.try_reserve() {
        place.send((*meta, datagram.to_vec()));
    }
}

impl AsyncUdpSocket for RoutedSocket {
    fn poll_recv(
        &self,
        cx: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        // Read into only half of the buffers, so that a busy socket does not starve the inbox.
        let half = buffers.len().div_ceil(2);
        let received = self
            .socket
            .poll_recv(cx, &mut buffers[..half], &mut metas[..half]);
        let mut count = match received {
            Poll::Ready(count) => count?,
            Poll::Pending => 0,
        };
        let mut places = buffers.iter_mut().zip(metas);
        for (buffer, meta) in places.by_ref().take(count) {
            let keep = |datagram: &[u8]| self.route(meta, datagram);
            meta.len = retain(&mut buffer[..meta.len], meta.stride, keep);
        }
        let mut inbox = self.inbox.lock();
        for (buffer, meta) in places {
            let Poll::Ready(Some((arrival, datagram))) = inbox.poll_recv(cx) else {
                break;
            };
            let len = datagram.len().min(buffer.len());
            buffer[..len].copy_from_slice(&datagram[..len]);
            *meta = RecvMeta { len, ..arrival };
            count += 1;
        }
        match count {
            0 => Poll::Pending,
            _ => Poll::Ready(Ok(count)),
        }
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
