use std::assert_matches;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use rustls::sign::SingleCertAndKey;
use tokio::net::UdpSocket;
use tokio::sync::watch;

use crate::pki::{ClusterCa, ClusterId};
use crate::port::{Connection, Dial, FramedStream, Listener};
use crate::quic::tests::{ANY, HOUR, identity, now};
use crate::quic::{OtherDatagrams, QuicConfig, QuicEndpoint, QuicOptions, client_config, options};
use crate::tls::{self, EdgeCertificate, Trust};

const NAME: &str = "localhost";
const HELLO: Bytes = Bytes::from_static(b"hello");
const REQUEST: Bytes = Bytes::from_static(b"request");

struct Setup {
    ca: ClusterCa,
    certificate: EdgeCertificate,
}

impl Setup {
    fn new() -> Self {
        Self {
            ca: ClusterCa::generate(ClusterId([1; 16]), now()).unwrap(),
            certificate: EdgeCertificate::self_signed(&[NAME.into()], now(), HOUR).unwrap(),
        }
    }

    fn edge(&self) -> Arc<QuicEndpoint> {
        QuicEndpoint::bind(QuicConfig {
            bind: ANY,
            edge: Some(self.certificate.clone()),
            identity: Some(identity(&self.ca, 1, now(), HOUR)),
            trust: None,
            options: QuicOptions {
                handshake_deadline: HOUR,
                ..QuicOptions::default()
            },
        })
        .unwrap()
    }

    fn trust(&self) -> Trust {
        Trust::Pinned(self.certificate.fingerprint())
    }

    /// A device with a ticket of this edge.
    async fn device(&self, edge: &QuicEndpoint) -> Arc<QuicEndpoint> {
        let mut config = QuicConfig::client(self.trust(), ANY);
        config.options.is_device = true;
        let device = QuicEndpoint::bind(config).unwrap();
        let connection = device.dial_client(edge.local(), NAME).await.unwrap();
        exchange(&*connection, edge).await;
        device
    }
}

/// Sends a frame there and back. The ticket arrives before the answer.
async fn exchange(connection: &dyn Connection, edge: &QuicEndpoint) {
    let mut stream = connection.open().await.unwrap();
    stream.tx.send(HELLO).await.unwrap();
    let mut served = accept(edge).await;
    assert_eq!(served.rx.recv().await.unwrap(), Some(HELLO));
    served.tx.send(HELLO).await.unwrap();
    assert_eq!(stream.rx.recv().await.unwrap(), Some(HELLO));
}

async fn accept(edge: &QuicEndpoint) -> FramedStream {
    let connection = edge.accept().await.unwrap();
    connection.accept().await.unwrap().unwrap()
}

/// Forwards packets to the edge. Holds its answers back until the returned switch is true.
async fn relay(edge: SocketAddr) -> (SocketAddr, watch::Sender<bool>) {
    let front = UdpSocket::bind(ANY).await.unwrap();
    let back = UdpSocket::bind(ANY).await.unwrap();
    let address = front.local_addr().unwrap();
    let (answers, mut passes) = watch::channel(false);
    tokio::spawn(async move {
        let (mut up, mut down, mut device) = ([0; 2_048], [0; 2_048], address);
        loop {
            let is_open = *passes.borrow_and_update();
            tokio::select! {
                Ok((len, from)) = front.recv_from(&mut up) => {
                    device = from;
                    back.send_to(&up[..len], edge).await.unwrap();
                }
                Ok(len) = back.recv(&mut down), if is_open => {
                    front.send_to(&down[..len], device).await.unwrap();
                }
                Ok(()) = passes.changed() => {}
            }
        }
    });
    (address, answers)
}

#[tokio::test]
async fn only_the_first_frame_arrives_before_the_handshake_ends() {
    let setup = Setup::new();
    let edge = setup.edge();
    let device = setup.device(&edge).await;
    let (address, answers) = relay(edge.local()).await;
    let connection = device.dial_early(address, NAME, HOUR).await.unwrap();
    let mut stream = connection.open().await.unwrap();
    stream.tx.send_many(&[HELLO, REQUEST]).await.unwrap();

    let mut served = accept(&edge).await;
    assert_eq!(served.rx.recv().await.unwrap(), Some(HELLO));
    assert!(served.rx.recv().now_or_never().is_none());
    answers.send_replace(true);
    assert_eq!(served.rx.recv().await.unwrap(), Some(REQUEST));
}

#[tokio::test]
async fn another_edge_refuses_the_early_stream_and_accepts_the_next() {
    let setup = Setup::new();
    let device = setup.device(&setup.edge()).await;
    let other = setup.edge();
    let connection = device.dial_early(other.local(), NAME, HOUR).await.unwrap();
    let mut stream = connection.open().await.unwrap();
    stream.tx.send(REQUEST).await.unwrap();
    assert!(stream.rx.recv().await.is_err());
    drop(stream);
    exchange(&*connection, &other).await;
}

#[tokio::test]
async fn an_early_connection_ends_if_the_edge_does_not_answer() {
    let setup = Setup::new();
    let edge = setup.edge();
    let device = setup.device(&edge).await;
    let silent = UdpSocket::bind(ANY).await.unwrap();
    let address = silent.local_addr().unwrap();
    let connection = device.dial_early(address, NAME, Duration::ZERO).await;
    let ended = connection.unwrap().closed().await;
    assert_matches!(ended, crate::TransportError::ClosedHere);
    // The attempt has used the only ticket.
    assert!(device.dial_early(edge.local(), NAME, HOUR).await.is_err());
}

#[tokio::test]
async fn a_peer_with_a_certificate_gets_no_ticket() {
    let setup = Setup::new();
    let edge = setup.edge();
    let mut tls = tls::quic_client(&setup.trust()).unwrap();
    tls::use_tickets(&mut tls);
    let node = identity(&setup.ca, 2, now(), HOUR);
    tls.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(node.certified()));
    let mut peer = QuicEndpoint::bind(QuicConfig::client(setup.trust(), ANY)).unwrap();
    let config = client_config(tls, options::client_dial(&QuicOptions::default()));
    Arc::get_mut(&mut peer).unwrap().client = Some(config.unwrap());
    let connection = peer.dial_client(edge.local(), NAME).await.unwrap();
    exchange(&*connection, &edge).await;
    assert!(peer.dial_early(edge.local(), NAME, HOUR).await.is_err());
}

/// Whether a datagram has gone to the calls.
#[derive(Debug, Default)]
struct Diverted(AtomicBool);

impl OtherDatagrams for Diverted {
    fn receive(&self, _: SocketAddr, _: Option<IpAddr>, _: &[u8]) {
        self.0.store(true, Relaxed);
    }
}

/// Answers the first frame of each stream.
async fn answer_all(edge: Arc<QuicEndpoint>) {
    while let Some(connection) = edge.accept().await {
        tokio::spawn(async move {
            while let Ok(Some(mut stream)) = connection.accept().await {
                if let Ok(Some(frame)) = stream.rx.recv().await {
                    _ = stream.tx.send(frame).await;
                    _ = stream.tx.finish().await;
                }
            }
        });
    }
}

async fn is_answered(connection: &dyn Connection) -> bool {
    let Ok(mut stream) = connection.open().await else {
        return false;
    };
    stream.tx.send(HELLO).await.is_ok() && matches!(stream.rx.recv().await, Ok(Some(_)))
}

#[tokio::test]
async fn a_device_returns_with_a_ticket_that_lets_it_clear_the_fixed_bit() {
    let (setup, diverted) = (Setup::new(), Arc::new(Diverted::default()));
    let edge = |identity, other_datagrams| {
        let config = QuicConfig {
            bind: ANY,
            edge: Some(setup.certificate.clone()),
            identity,
            trust: None,
            options: QuicOptions {
                other_datagrams,
                ..QuicOptions::default()
            },
        };
        QuicEndpoint::bind(config).unwrap()
    };
    // An endpoint that is no node allows it, as the nodes of releases without calls do.
    let released = edge(None, None);
    let others: Arc<dyn OtherDatagrams> = diverted.clone();
    let upgraded = edge(Some(identity(&setup.ca, 1, now(), HOUR)), Some(others));
    let address = upgraded.local();
    tokio::spawn(answer_all(upgraded));

    // A device clears the bit by chance, in every second packet.
    for _ in 0..64 {
        let device = setup.device(&released).await;
        // As the SDK: the early stream, then another one, and then a connection without the ticket.
        let early = device.dial_early(address, NAME, Duration::from_millis(400));
        let early = early.await.unwrap();
        if !is_answered(&*early).await && !is_answered(&*early).await {
            let usual = device.dial_client(address, NAME).await.unwrap();
            assert!(is_answered(&*usual).await);
        }
        if diverted.0.load(Relaxed) {
            return;
        }
    }
    panic!("no device has cleared the bit");
}
