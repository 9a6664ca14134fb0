//! Finds the connection to which a packet belongs, before the packet takes up room in a queue.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Instant;

use parking_lot::RwLock;
use ring::hmac;
use tokio::sync::{Semaphore, mpsc, watch};

use crate::api::CallId;
use crate::stun;

/// Maximum number of one connection's packets that wait for its thread. Further ones are dropped.
const WAITING_PACKETS: usize = 256;
/// Maximum number of TURN connections to one [`ConnectionEndpoint`]. A browser opens one on each of
/// its networks.
const RELAYS: usize = 8;
/// Maximum size of an incoming packet, in bytes. Larger packets are dropped.
pub const PACKET_BYTES: usize = 1_500;

/// The secrets of one connection.
#[derive(Debug, Clone)]
pub struct Secrets {
    /// Our ICE username fragment, which is also the TURN username.
    pub name: String,
    pub ice_password: String,
    pub relay_password: String,
}

impl Secrets {
    pub fn random() -> Self {
        let text = || hex::encode(rand::random::<[u8; 16]>());
        Self {
            name: text(),
            ice_password: text(),
            relay_password: text(),
        }
    }
}

/// The entry point for the packets of one seat's connection. It names the call and its thread, and
/// has the keys that authenticate the client.
#[derive(Debug)]
pub struct ConnectionEndpoint {
    pub call: CallId,
    pub thread: usize,
    name: String,
    ice_key: hmac::Key,
    pub relay_key: hmac::Key,
    /// Has one permit for each further TURN connection that the client may open.
    pub relays: Arc<Semaphore>,
    pub is_closed: watch::Sender<bool>,
    /// The number of this connection's packets that are queued for its thread.
    waiting: AtomicUsize,
}

impl ConnectionEndpoint {
    pub fn new(call: CallId, thread: usize, secrets: &Secrets) -> Arc<Self> {
        Arc::new(Self {
            call,
            thread,
            name: secrets.name.clone(),
            ice_key: stun::key(secrets.ice_password.as_bytes()),
            relay_key: stun::relay_key(&secrets.name, &secrets.relay_password),
            relays: Arc::new(Semaphore::new(RELAYS)),
            is_closed: watch::Sender::new(false),
            waiting: AtomicUsize::new(0),
        })
    }
}

/// How answers reach the sender of a packet.
#[derive(Debug, Clone)]
pub enum ReplyPath {
    /// Over UDP. Has the local address at which the socket got the packet, if the system reports
    /// it.
    Udp(Option<IpAddr>),
    /// Over a TURN connection. The channel takes each packet with the address of ours from which it
    /// appears to come.
    Relay(mpsc::Sender<(SocketAddr, Vec<u8>)>),
}

/// Whether the packet is STUN. The first byte distinguishes it from DTLS and RTP (RFC 7983).
pub fn is_stun(packet: &[u8]) -> bool {
    matches!(packet, [0..4, ..])
}

/// A packet on its way to a thread.
#[derive(Debug)]
pub struct Arrival {
    pub endpoint: Arc<ConnectionEndpoint>,
    pub from: SocketAddr,
    /// The address of ours to which the packet was sent.
    pub to: SocketAddr,
    pub reply_path: ReplyPath,
    pub bytes: Vec<u8>,
    /// When the packet was received, before it waited for the thread. This time is reported to the
    /// sender, which must not mistake that wait for congestion.
    pub at: Instant,
}

impl Arrival {
    /// Wraps a received packet. Returns `None` if it is too large, if too many of the connection's
    /// packets are queued, or if it is STUN but neither a check with the endpoint's password nor an
    /// answer to a check of ours.
    pub fn new(
        endpoint: Arc<ConnectionEndpoint>,
        from: SocketAddr,
        to: SocketAddr,
        reply_path: ReplyPath,
        packet: &[u8],
    ) -> Option<Self> {
        let is_expected = |message: stun::Message| match message.kind() {
            stun::BINDING => message.is_signed_with(&endpoint.ice_key),
            kind => kind == stun::BINDING | stun::SUCCESS,
        };
        if !(1..=PACKET_BYTES).contains(&packet.len())
            || (is_stun(packet) && !stun::Message::parse(packet).is_some_and(is_expected))
        {
            return None;
        }
        let count = |waiting| (waiting < WAITING_PACKETS).then_some(waiting + 1);
        endpoint.waiting.try_update(Relaxed, Relaxed, count).ok()?;
        Some(Self {
            endpoint,
            from,
            to,
            reply_path,
            bytes: packet.to_vec(),
            at: Instant::now(),
        })
    }

    /// Whether the packet is STUN: an ICE check that is signed with the password, or what claims to
    /// be an answer to a check of ours.
    pub fn is_stun(&self) -> bool {
        is_stun(&self.bytes)
    }

    /// Whether the packet is RTCP. The second byte distinguishes it from RTP (RFC 5761).
    pub fn is_rtcp(&self) -> bool {
        matches!(self.bytes[..], [128..192, 192..224, ..])
    }

    /// Returns the packet's SSRC, or `None` if it is not RTP.
    pub fn rtp_ssrc(&self) -> Option<u32> {
        let ssrc = u32::from_be_bytes(*self.bytes.get(8..)?.first_chunk()?);
        (matches!(self.bytes[0], 128..192) && !self.is_rtcp()).then_some(ssrc)
    }
}

impl Drop for Arrival {
    fn drop(&mut self) {
        self.endpoint.waiting.fetch_sub(1, Relaxed);
    }
}

/// The demultiplexer of a node: it has the endpoints of all open connections.
#[derive(Debug, Default)]
pub struct Demux {
    by_name: RwLock<HashMap<String, Arc<ConnectionEndpoint>>>,
    by_address: RwLock<HashMap<SocketAddr, Arc<ConnectionEndpoint>>>,
    by_transaction: RwLock<HashMap<stun::Transaction, Arc<ConnectionEndpoint>>>,
}

impl Demux {
    /// Registers an endpoint, so that ICE checks with its username reach it.
    pub fn open(&self, endpoint: &Arc<ConnectionEndpoint>) {
        self.by_name
            .write()
            .insert(endpoint.name.clone(), endpoint.clone());
    }

    pub fn close(&self, endpoint: &ConnectionEndpoint) {
        self.by_name.write().remove(&endpoint.name);
        endpoint.is_closed.send_replace(true);
    }

    /// Finds the open endpoint with this ICE username fragment, which is also its TURN username.
    pub fn named(&self, name: &str) -> Option<Arc<ConnectionEndpoint>> {
        self.by_name.read().get(name).cloned()
    }

    /// Finds the endpoint of a datagram: for an ICE check by its username, for an answer to our
    /// check by its transaction id, and otherwise by its proven source address.
    pub fn find(&self, from: SocketAddr, packet: &[u8]) -> Option<Arc<ConnectionEndpoint>> {
        if !is_stun(packet) {
            return self.by_address.read().get(&from).cloned();
        }
        let message = stun::Message::parse(packet)?;
        if message.kind() != stun::BINDING {
            return self
                .by_transaction
                .read()
                .get(&message.transaction())
                .cloned();
        }
        self.named(message.text(stun::USERNAME)?.split_once(':')?.0)
    }

    /// Routes the answer to our ICE check with this `transaction` id to `endpoint`.
    pub fn expect_answer(
        &self,
        transaction: stun::Transaction,
        endpoint: &Arc<ConnectionEndpoint>,
    ) {
        self.by_transaction
            .write()
            .insert(transaction, endpoint.clone());
    }

    pub fn forget_answer(&self, transaction: stun::Transaction) {
        self.by_transaction.write().remove(&transaction);
    }

    /// Whether packets from `address` are routed to `endpoint`.
    pub fn is_admitted(&self, address: SocketAddr, endpoint: &Arc<ConnectionEndpoint>) -> bool {
        self.by_address
            .read()
            .get(&address)
            .is_some_and(|known| Arc::ptr_eq(known, endpoint))
    }

    /// Routes packets from `address` to `endpoint`. The latest proof wins, because a router can
    /// give its port to another device.
    pub fn admit(&self, address: SocketAddr, endpoint: &Arc<ConnectionEndpoint>) {
        self.by_address.write().insert(address, endpoint.clone());
    }

    pub fn forget(&self, address: SocketAddr, endpoint: &Arc<ConnectionEndpoint>) {
        let mut by_address = self.by_address.write();
        if by_address
            .get(&address)
            .is_some_and(|known| Arc::ptr_eq(known, endpoint))
        {
            by_address.remove(&address);
        }
    }
}
