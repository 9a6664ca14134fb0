//! Real clients on the loopback interface.

mod demux;
mod media;
mod nodes;
mod seats;

use std::time::Duration;

use folkmoot_wire::proto::{CallAction, CallActionKind, OwnSignals, to_forwarder::What};
use folkmoot_wire::{GroupId, RegionId, Slot};
use tokio::net::TcpListener;

use super::*;
use crate::simple_client::{Client, Seen, Setup, Track};

const MEMBER: Rights = Rights {
    may_send: true,
    rank: 2,
    is_admin: false,
};
const ADMIN: Rights = Rights {
    may_send: true,
    rank: 3,
    is_admin: true,
};

fn user(number: u32) -> UserId {
    let mut unique = [0; 11];
    unique[7..].copy_from_slice(&number.to_be_bytes());
    UserId::new(RegionId(1), Slot(1), unique)
}

/// A forwarder with both doors, and one call.
struct Node {
    forwarder: Arc<Forwarder>,
    udp: SocketAddr,
    tcp: SocketAddr,
    call: CallId,
}

impl Node {
    async fn start() -> Self {
        Self::on(UdpSocket::bind("127.0.0.1:0").unwrap(), 200).await
    }

    async fn on(socket: UdpSocket, mbit: u32) -> Self {
        socket.set_nonblocking(true).unwrap();
        let bound = socket.local_addr().unwrap();
        // By itself, a socket for all addresses would answer from 127.0.0.1.
        let host = if bound.ip().is_unspecified() { 2 } else { 1 };
        let udp = SocketAddr::from(([127, 0, 0, host], bound.port()));
        let to = if bound.ip().is_unspecified() {
            udp.ip()
        } else {
            bound.ip()
        };
        let forwarder = Forwarder::start_with(
            Options {
                addresses: vec![udp],
                mbit,
                threads: 2,
            },
            socket.try_clone().unwrap(),
            // No test depends on how fast this machine is.
            || 0,
        )
        .unwrap();
        let (socket, receiver) = (
            tokio::net::UdpSocket::from_std(socket).unwrap(),
            forwarder.clone(),
        );
        tokio::spawn(async move {
            let mut buffer = [0; 2_048];
            while let Ok((length, from)) = socket.recv_from(&mut buffer).await {
                receiver.receive(from, Some(to), &buffer[..length]);
            }
        });
        let (listener, relay) = (
            TcpListener::bind("127.0.0.1:0").await.unwrap(),
            forwarder.clone(),
        );
        let tcp = listener.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((stream, from)) = listener.accept().await {
                let relay = relay.clone();
                tokio::spawn(async move { relay.relay(stream, from).await });
            }
        });
        Self {
            forwarder,
            udp,
            tcp,
            call: CallId {
                group: GroupId::new(RegionId(1), Slot(1), [1; 11]),
                seq: 7,
            },
        }
    }

    async fn join(
        &self,
        number: u32,
        offer: String,
        seat: u64,
        rights: Rights,
    ) -> Result<CallSeat, Code> {
        let joining = Joining {
            call: self.call,
            user: user(number),
            name: format!("user {number}"),
            offer,
            seat,
            rights,
        };
        self.forwarder
            .join(joining)
            .await
            .map_err(|fault| fault.code)
    }

    /// The setup's mark is the number of the user.
    async fn connect(&self, setup: Setup, seat: u64, rights: Rights) -> (Client, u64) {
        let mut client = Client::new(setup).unwrap();
        let seat = self
            .join(setup.mark, client.offer(), seat, rights)
            .await
            .unwrap();
        client.connect(&seat).unwrap();
        (client, seat.seat)
    }

    async fn seats(&self) -> Vec<u64> {
        self.forwarder
            .roster(self.call)
            .await
            .unwrap()
            .people
            .iter()
            .map(|person| person.seat)
            .collect()
    }
}

fn small_offer() -> String {
    Client::new(Setup {
        voices: 0,
        channel: false,
        ..Setup::voice(0)
    })
    .unwrap()
    .offer()
}

fn action(kind: CallActionKind, seat: u64) -> What {
    What::Action(CallAction {
        kind: kind as i32,
        seat,
    })
}

fn signals(microphone: bool, hand: bool) -> What {
    What::Signals(OwnSignals {
        microphone,
        hand,
        ..OwnSignals::default()
    })
}

/// Waits for ten further packets.
async fn gets(client: &Client, mark: u32, track: Track) -> Seen {
    let before = client.seen().count(mark, track);
    client
        .wait_for(|seen| seen.count(mark, track) >= before + 10)
        .await
        .unwrap()
}

/// Waits until exactly these seats are in the client's places.
async fn has_in_places(client: &Client, seats: &[u64]) {
    let is_so = |seen: &Seen| {
        let places = seen.places.iter().flat_map(|places| &places.places);
        seen.places.is_some()
            && places.clone().all(|place| seats.contains(&place.seat))
            && seats
                .iter()
                .all(|seat| places.clone().any(|place| place.seat == *seat))
    };
    client.wait_for(is_so).await.unwrap();
}

/// Nothing of `silent` arrives while ten packets of `witness` do.
async fn hears_only(client: &Client, witness: u32, silent: u32) {
    let before = gets(client, witness, Track::Microphone)
        .await
        .count(silent, Track::Microphone);
    assert_eq!(
        gets(client, witness, Track::Microphone)
            .await
            .count(silent, Track::Microphone),
        before
    );
}
