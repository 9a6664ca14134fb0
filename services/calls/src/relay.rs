//! TURN over TCP (RFC 8656), for networks without UDP. It has no socket of its own: what a client
//! sends goes only to the seat's connection ([`ConnectionEndpoint`]) whose password the client has.

use std::collections::HashMap;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::SEAT_BITS;
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};
use tokio::time::{sleep, timeout};

use crate::demux::{Arrival, ConnectionEndpoint, Demux, ReplyPath};
use crate::load::{Allowance, LEAST_BYTES};
use crate::stun::{self, Draft, Message};

/// The time within which a TURN client has to authenticate.
const LOGIN: Duration = Duration::from_secs(5);
/// Maximum number of unauthenticated connections; `STRANGERS_OF_ADDRESS` is the maximum from one
/// address. A further one replaces the oldest, so that idle connections cannot keep out a client,
/// which needs only one round trip.
const STRANGERS: usize = 1_024;
const STRANGERS_OF_ADDRESS: usize = 64;
/// Maximum number of requests that an unauthenticated connection may make.
const ATTEMPTS: usize = 8;
/// Timeout for a write. A client that reads nothing for this long counts as gone.
const STALLED: Duration = Duration::from_secs(10);
/// Maximum size of a TURN frame, in bytes. A larger frame ends the connection.
const FRAME_BYTES: usize = 2_048;
/// Maximum bits a second that are read from one connection: what its seat may send, plus reports
/// and TURN headers. Further frames wait in TCP, where they cost us nothing.
const FRAME_BITS: u64 = SEAT_BITS * 3 / 2;
/// Maximum number of packets queued for a slow client. Further ones are dropped.
const WAITING_PACKETS: usize = 256;
/// The lifetime of an allocation that clients are told. It really lasts until its
/// [`ConnectionEndpoint`] closes.
const LIFETIME_SECONDS: u32 = 600;

/// The TURN server of a forwarder.
#[derive(Debug, Default)]
pub struct Relay {
    /// The connections that have not yet authenticated, the oldest first.
    strangers: Mutex<Vec<Waiting>>,
    connections: AtomicU64,
    allocations: AtomicU16,
}

/// An unauthenticated connection's entry in [`Relay`]. Dropping it ends the connection.
#[derive(Debug)]
struct Waiting {
    number: u64,
    ip: IpAddr,
    _eviction: oneshot::Sender<()>,
}

/// A guard that keeps a connection in `Relay::strangers` until it has authenticated.
struct Stranger<'a> {
    relay: &'a Relay,
    number: u64,
    eviction: oneshot::Receiver<()>,
}

impl Drop for Stranger<'_> {
    fn drop(&mut self) {
        self.relay
            .strangers
            .lock()
            .retain(|waiting| waiting.number != self.number);
    }
}

impl Relay {
    fn admit(&self, ip: IpAddr) -> Stranger<'_> {
        // One customer of an internet provider has a whole /64, so it counts as one address.
        let ip = match ip {
            IpAddr::V6(ip) => Ipv6Addr::from_bits(ip.to_bits() >> 64 << 64).into(),
            ip => ip,
        };
        let mut strangers = self.strangers.lock();
        let is_neighbour = |waiting: &Waiting| waiting.ip == ip;
        let oldest =
            if strangers.iter().filter(|it| is_neighbour(it)).count() >= STRANGERS_OF_ADDRESS {
                strangers.iter().position(is_neighbour)
            } else {
                (strangers.len() >= STRANGERS).then_some(0)
            };
        if let Some(oldest) = oldest {
            strangers.remove(oldest);
        }
        let (number, (sender, eviction)) =
            (self.connections.fetch_add(1, Relaxed), oneshot::channel());
        strangers.push(Waiting {
            number,
            ip,
            _eviction: sender,
        });
        Stranger {
            relay: self,
            number,
            eviction,
        }
    }

    /// Makes up a relayed address from the ranges reserved for documentation. It only names the
    /// client within its own connection. Browsers pair it only with candidates of the same IP
    /// family.
    fn invent_address(&self, ours: &[SocketAddr]) -> SocketAddr {
        let port = 1_024 + self.allocations.fetch_add(1, Relaxed) % 64_000;
        if ours.iter().any(SocketAddr::is_ipv4) {
            (Ipv4Addr::new(192, 0, 2, 1), port).into()
        } else {
            (Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1), port).into()
        }
    }

    /// Serves a client until it disconnects or its [`ConnectionEndpoint`] closes. `ours` are the
    /// forwarder's addresses.
    pub async fn serve<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
        from: SocketAddr,
        ours: &[SocketAddr],
        demux: &Demux,
        deliver: impl Fn(Option<Arrival>),
    ) -> io::Result<()> {
        let mut stranger = self.admit(from.ip());
        let mut frames = Frames::new(stream, FRAME_BITS);
        let (endpoint, _turn, request) = tokio::select! {
            biased;
            _ = &mut stranger.eviction => return Err(io::ErrorKind::ConnectionAborted.into()),
            login = timeout(LOGIN, log_in(&mut frames, demux)) => login??,
        };
        drop(stranger);

        let mut is_closed = endpoint.is_closed.subscribe();
        let (to_client, mut packets) = mpsc::channel(WAITING_PACKETS);
        let mut allocation = Allocation {
            endpoint,
            from,
            relayed: self.invent_address(ours),
            ours,
            to_client,
            channels: HashMap::new(),
            is_over: false,
        };
        let mut output = allocation.handle(&request, &deliver)?;
        loop {
            frames.write(&output).await?;
            if allocation.is_over {
                return Ok(());
            }
            output = tokio::select! {
                frame = frames.read() => allocation.handle(&frame?, &deliver)?,
                Some((from, packet)) = packets.recv() => allocation.wrap(from, &packet),
                () = async { _ = is_closed.wait_for(|is_closed| *is_closed).await } => {
                    allocation.is_over = true;
                    Vec::new()
                }
            };
            // Write all queued packets at once, including the closing packets of a connection that
            // has ended.
            for _ in 0..packets.len() {
                output.extend(
                    packets
                        .try_recv()
                        .iter()
                        .flat_map(|(from, packet)| allocation.wrap(*from, packet)),
                );
            }
        }
    }
}

struct Frames<S> {
    stream: S,
    unread: Vec<u8>,
    allowance: Allowance,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Frames<S> {
    fn new(stream: S, bits: u64) -> Self {
        Self {
            stream,
            unread: Vec::new(),
            allowance: Allowance::new(bits, Instant::now()),
        }
    }

    /// Reads the next frame, after waiting for the rate limit. Loses nothing when it is cancelled.
    async fn read(&mut self) -> io::Result<Vec<u8>> {
        let debt = self.allowance.debt(Instant::now());
        if !debt.is_zero() {
            sleep(debt).await;
        }
        loop {
            match stun::frame_length(&self.unread) {
                Some(length) if length > FRAME_BYTES => {
                    return Err(io::ErrorKind::InvalidData.into());
                }
                Some(length) if length <= self.unread.len() => {
                    self.allowance
                        .charge(length.max(LEAST_BYTES), Instant::now());
                    return Ok(self.unread.drain(..length).collect());
                }
                _ => self.unread.reserve(FRAME_BYTES),
            }
            if self.stream.read_buf(&mut self.unread).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
    }

    async fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if bytes.is_empty() {
            return Ok(());
        }
        let write = async {
            self.stream.write_all(bytes).await?;
            self.stream.flush().await
        };
        timeout(STALLED, write).await?
    }
}

fn refusal(request: Message, code: u16, reason: &str) -> Draft {
    let value = [
        &[0, 0, (code / 100) as u8, (code % 100) as u8],
        reason.as_bytes(),
    ]
    .concat();
    request.answer(stun::FAILURE).with(stun::ERROR_CODE, &value)
}

/// Waits for an Allocate request that is signed with the password of a [`ConnectionEndpoint`].
/// Returns that endpoint, a permit for one of its TURN connections, and the unanswered request.
async fn log_in<S: AsyncRead + AsyncWrite + Unpin>(
    frames: &mut Frames<S>,
    demux: &Demux,
) -> io::Result<(Arc<ConnectionEndpoint>, OwnedSemaphorePermit, Vec<u8>)> {
    let nonce = hex::encode(rand::random::<[u8; 12]>());
    for _ in 0..ATTEMPTS {
        let frame = frames.read().await?;
        let request = Message::parse(&frame).ok_or(io::ErrorKind::InvalidData)?;
        let endpoint = (request
            .text(stun::USERNAME)
            .and_then(|name| demux.named(name)))
        .filter(|endpoint| {
            request.text(stun::NONCE) == Some(&nonce) && request.is_signed_with(&endpoint.relay_key)
        });
        let answer = match endpoint {
            _ if request.kind() != stun::ALLOCATE => refusal(request, 400, "Bad Request"),
            None => refusal(request, 401, "Unauthorized")
                .with(stun::REALM, stun::OUR_REALM.as_bytes())
                .with(stun::NONCE, nonce.as_bytes()),
            Some(endpoint) if request.get(stun::REQUESTED_TRANSPORT) != Some(&stun::UDP) => {
                refusal(request, 442, "Unsupported Transport Protocol").signed(&endpoint.relay_key)
            }
            Some(endpoint) => match endpoint.relays.clone().try_acquire_owned() {
                Ok(turn) => return Ok((endpoint, turn, frame)),
                Err(_) => {
                    refusal(request, 486, "Allocation Quota Reached").signed(&endpoint.relay_key)
                }
            },
        };
        frames.write(&answer.finish()).await?;
    }
    Err(io::ErrorKind::PermissionDenied.into())
}

struct Allocation<'a> {
    endpoint: Arc<ConnectionEndpoint>,
    from: SocketAddr,
    relayed: SocketAddr,
    ours: &'a [SocketAddr],
    to_client: mpsc::Sender<(SocketAddr, Vec<u8>)>,
    /// The number of the TURN channel that is bound to each of our addresses, if any.
    channels: HashMap<SocketAddr, u16>,
    is_over: bool,
}

impl Allocation<'_> {
    /// Handles a frame from the client. Returns the answer, which is empty for a data frame.
    fn handle(&mut self, frame: &[u8], deliver: &impl Fn(Option<Arrival>)) -> io::Result<Vec<u8>> {
        let (to, packet) = if let Some((channel, packet)) = stun::channel_data(frame) {
            (
                self.channels
                    .iter()
                    .find(|(_, number)| **number == channel)
                    .map(|(to, _)| *to),
                Some(packet),
            )
        } else {
            let message = Message::parse(frame).ok_or(io::ErrorKind::InvalidData)?;
            if message.kind() & stun::FAILURE == 0 {
                return Ok(self
                    .answer(message)
                    .signed(&self.endpoint.relay_key)
                    .finish());
            }
            (
                self.peer_of(message),
                message
                    .get(stun::DATA)
                    .filter(|_| message.kind() == stun::SEND_INDICATION),
            )
        };
        let reply_path = ReplyPath::Relay(self.to_client.clone());
        deliver(to.zip(packet).and_then(|(to, packet)| {
            Arrival::new(self.endpoint.clone(), self.relayed, to, reply_path, packet)
        }));
        Ok(Vec::new())
    }

    /// The peer address that a TURN message names. `None` unless it is one of our own addresses.
    fn peer_of(&self, message: Message) -> Option<SocketAddr> {
        message
            .addresses(stun::PEER_ADDRESS)
            .next()?
            .filter(|peer| self.ours.contains(peer))
    }

    fn answer(&mut self, request: Message) -> Draft {
        let success = request.answer(stun::SUCCESS);
        match request.kind() {
            _ if !request.is_signed_with(&self.endpoint.relay_key) => {
                refusal(request, 441, "Wrong Credentials")
            }
            stun::ALLOCATE => (success.with(stun::LIFETIME, &LIFETIME_SECONDS.to_be_bytes()))
                .with_address(stun::RELAYED_ADDRESS, self.relayed)
                .with_address(stun::MAPPED_ADDRESS, self.from),
            stun::REFRESH => {
                self.is_over = request.get(stun::LIFETIME) == Some(&[0; 4]);
                success.with(
                    stun::LIFETIME,
                    &if self.is_over { 0 } else { LIFETIME_SECONDS }.to_be_bytes(),
                )
            }
            stun::CREATE_PERMISSION => {
                // A permission applies to an IP address, regardless of the port.
                let is_ours =
                    |peer: SocketAddr| self.ours.iter().any(|ours| ours.ip() == peer.ip());
                let is_allowed = request
                    .addresses(stun::PEER_ADDRESS)
                    .all(|peer| peer.is_some_and(is_ours));
                if is_allowed {
                    success
                } else {
                    refusal(request, 403, "Forbidden")
                }
            }
            stun::CHANNEL_BIND => {
                match (self.peer_of(request), request.get(stun::CHANNEL_NUMBER)) {
                    (None, _) => refusal(request, 403, "Forbidden"),
                    (Some(peer), Some(&[high @ 0x40..0x80, low, _, _])) => {
                        let channel = u16::from_be_bytes([high, low]);
                        self.channels.retain(|_, number| *number != channel);
                        self.channels.insert(peer, channel);
                        success
                    }
                    _ => refusal(request, 400, "Bad Request"),
                }
            }
            _ => refusal(request, 400, "Bad Request"),
        }
    }

    fn wrap(&self, from: SocketAddr, packet: &[u8]) -> Vec<u8> {
        match self.channels.get(&from) {
            Some(channel) => stun::channel_frame(*channel, packet),
            None => Draft::new(stun::DATA_INDICATION)
                .with_address(stun::PEER_ADDRESS, from)
                .with(stun::DATA, packet)
                .finish(),
        }
    }
}

#[cfg(test)]
mod tests;
