use std::net::{SocketAddr, UdpSocket};

use folkmoot_wire::proto::CallSeat;
use folkmoot_wire::{GroupId, RegionId, Slot};

use super::streams::{REPLACEMENTS, STREAMS, TRIAL};
use super::*;
use crate::api::{CallId, Options};
use crate::demux::{ReplyPath, Secrets};
use crate::media::{Numbers, Packet, Track};
use crate::offer;
use crate::simple_client::{Client, Setup};
use crate::stun::{self, Draft, Message};

fn socket() -> (UdpSocket, SocketAddr) {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    let address = socket.local_addr().unwrap();
    (socket, address)
}

fn next_packet(socket: &UdpSocket) -> (Vec<u8>, SocketAddr) {
    let mut buffer = [0; 2_048];
    // The forwarder has made its own socket non-blocking.
    socket.set_nonblocking(false).unwrap();
    socket
        .set_read_timeout(Some(Duration::from_secs(60)))
        .unwrap();
    let (length, from) = socket.recv_from(&mut buffer).unwrap();
    (buffer[..length].to_vec(), from)
}

/// A forwarder without threads.
struct Node {
    shared: Arc<Shared>,
    socket: UdpSocket,
    address: SocketAddr,
}

/// Both ends of a connection.
struct Ends {
    connection: Connection,
    client: Client,
    seat: CallSeat,
    secrets: Secrets,
    client_key: ring::hmac::Key,
}

impl Node {
    fn new() -> Self {
        let (socket, address) = socket();
        let options = Options {
            addresses: vec![address],
            mbit: 1,
            threads: 1,
        };
        let shared = Shared::new(&options, socket.try_clone().unwrap(), || 0).unwrap();
        Self {
            shared: Arc::new(shared),
            socket,
            address,
        }
    }

    fn accept(&self) -> Ends {
        let (client, now) = (Client::new(Setup::voice(1)).unwrap(), Instant::now());
        let (offer, secrets) = (offer::clean(&client.offer()).unwrap(), Secrets::random());
        let (peer, answer) = Peer::accept(&offer, &secrets, &[self.address], now).unwrap();
        let call = CallId {
            group: GroupId::new(RegionId(1), Slot(1), [1; 11]),
            seq: 7,
        };
        let endpoint = ConnectionEndpoint::new(call, 0, &secrets);
        Ends {
            connection: Connection::new(peer, endpoint, self.shared.clone(), &offer.password, now),
            client,
            seat: CallSeat {
                answer,
                ..CallSeat::default()
            },
            secrets,
            client_key: stun::key(offer.password.as_bytes()),
        }
    }

    /// Whether the packet reaches the library.
    fn passes(&self, ends: &mut Ends, from: SocketAddr, packet: &[u8]) -> bool {
        let endpoint = self.shared.demux.find(from, packet);
        endpoint
            .filter(|endpoint| ends.connection.has_endpoint(endpoint))
            .and_then(|endpoint| {
                Arrival::new(endpoint, from, self.address, ReplyPath::Udp(None), packet)
            })
            .is_some_and(|it| {
                ends.connection
                    .receive(&it, Instant::now(), &mut Vec::new())
            })
    }

    /// Answers our check, as the client behind that socket would.
    fn prove(&self, ends: &mut Ends, socket: &UdpSocket) {
        let address = socket.local_addr().unwrap();
        assert!(!self.passes(ends, address, &ends.check()));
        let request = std::iter::repeat_with(|| next_packet(socket).0)
            .find(|packet| packet.starts_with(&stun::BINDING.to_be_bytes()))
            .unwrap();
        let answer = Message::parse(&request).unwrap().answer(stun::SUCCESS);
        assert!(self.passes(ends, address, &answer.signed(&ends.client_key).finish()));
    }
}

impl Ends {
    fn check(&self) -> Vec<u8> {
        const USE_CANDIDATE: u16 = 0x25;
        let offer = self.client.offer();
        let mut names = offer.lines().flat_map(|it| it.strip_prefix("a=ice-ufrag:"));
        let name = format!("{}:{}", self.secrets.name, names.next().unwrap());
        Draft::new(stun::BINDING)
            .with(stun::USERNAME, name.as_bytes())
            .with(stun::PRIORITY, &[0x7e, 0, 0, 0])
            .with(stun::ICE_CONTROLLING, &[1; 8])
            .with(USE_CANDIDATE, &[])
            .signed(&stun::key(self.secrets.ice_password.as_bytes()))
            .finish()
    }
}

#[test]
fn an_address_gets_only_our_check_until_it_has_answered() {
    let (node, (socket, address)) = (Node::new(), socket());
    let mut ends = node.accept();
    let check = ends.check();
    assert!(!node.passes(&mut ends, address, &check));
    let (request, _) = next_packet(&socket);
    let request = Message::parse(&request).unwrap();
    assert!(request.is_signed_with(&ends.client_key));
    assert!(request.get(stun::ICE_CONTROLLED).is_some());

    let answer = || request.answer(stun::SUCCESS);
    let proof = answer().signed(&ends.client_key).finish();
    let guess = Draft::new(stun::BINDING | stun::SUCCESS).signed(&ends.client_key);
    for (from, packet) in [
        (address, guess.finish()),
        (address, answer().finish()),
        (node.address, proof.clone()),
        (address, vec![22; 20]),
    ] {
        assert!(!node.passes(&mut ends, from, &packet));
    }
    assert_eq!(node.shared.stats(0).packets_out, 1);

    assert!(node.passes(&mut ends, address, &proof));
    let (answer, _) = next_packet(&socket);
    assert_eq!(
        Message::parse(&answer).unwrap().transaction(),
        Message::parse(&check).unwrap().transaction()
    );
    assert!(node.passes(&mut ends, address, &check));
}

#[test]
fn an_address_belongs_to_the_connection_that_proved_it_last() {
    let (node, (socket, address)) = (Node::new(), socket());
    let (mut former, mut present) = (node.accept(), node.accept());
    node.prove(&mut former, &socket);
    node.prove(&mut present, &socket);
    for ends in [&mut former, &mut node.accept()] {
        assert!(!node.passes(ends, address, &ends.check()));
        let endpoint = node.shared.demux.find(address, &[22; 20]).unwrap();
        assert!(present.connection.has_endpoint(&endpoint));
    }
}

#[test]
fn only_genuine_streams_keep_their_room() {
    let (mut streams, now) = (Streams::default(), Instant::now());
    let mut admitted = |first: u32, at| {
        let count = (first..first + 99).filter(|ssrc| streams.admits(*ssrc, at));
        let count = count.count();
        streams.confirm(0);
        count
    };
    assert_eq!(admitted(0, now), STREAMS);
    assert_eq!(admitted(100, now + TRIAL / 2), 0);
    assert_eq!(admitted(200, now + TRIAL), STREAMS - 1);
    let later: usize = (3..99).map(|n| admitted(n * 100, now + TRIAL * n)).sum();
    assert_eq!(STREAMS - 1 + later, REPLACEMENTS);
    assert!(streams.is_used_up() && streams.admits(0, now));
}

#[test]
fn a_farewell_waits_for_a_slow_client_but_not_for_ever() {
    let node = Node::new();
    let mut ends = node.accept();
    ends.client.connect(&ends.seat).unwrap();
    while !ends.connection.is_listening() {
        let (packet, from) = next_packet(&node.socket);
        node.passes(&mut ends, from, &packet);
    }
    // From here on, nothing of the client arrives.
    let now = Instant::now();
    let mut farewell = Farewell::new(ends.connection, SeatEnd::Moved, now).unwrap();
    let goes_on =
        [Duration::ZERO, FAREWELL, LONGEST_FAREWELL].map(|time| farewell.run(now + time).is_some());
    assert_eq!(goes_on, [true, true, false]);
}

#[test]
fn one_run_sends_all_packets_that_are_due() {
    let node = Node::new();
    let mut ends = node.accept();
    ends.client.connect(&ends.seat).unwrap();
    while !ends.connection.is_listening() {
        let (packet, from) = next_packet(&node.socket);
        node.passes(&mut ends, from, &packet);
    }
    let (before, now) = (node.shared.stats(0).packets_out, Instant::now());
    for seq in 1..=20 {
        let numbers = Numbers {
            seq,
            time: seq as u32 * 960,
            ..Numbers::default()
        };
        let packet = Packet {
            track: Track::Microphone,
            layer: 0,
            ssrc: 1,
            numbers,
            marker: false,
            is_start: true,
            height: None,
            level: None,
            rotation: None,
            recorded: None,
            payload: [0; 40].into(),
        };
        ends.connection.egress.write(0, &packet, numbers, now, now);
    }
    ends.connection.run(now, &mut Vec::new());
    assert!(node.shared.stats(0).packets_out >= before + 20);
}
