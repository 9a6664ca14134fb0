//! Streams between nodes that move from QUIC to TCP, or stay on QUIC.

use std::assert_matches;
use std::net::{SocketAddr, UdpSocket};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use axum_server::accept::Accept;
use bytes::Bytes;
use folkmoot_transport::tls::TlsAcceptor;
use folkmoot_transport::{
    Carrier, Connection, ConnectionStats, Dial, FrameLimits, FramedStream, Listener, NodeAcceptor,
    NodeTcp, PeerKind, QuicConfig, QuicEndpoint, QuicOptions, Result, TransportError,
};
use folkmoot_wire::{Code, NodeId, limits};
use parking_lot::Mutex;
use tokio::net::TcpListener;
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;

use crate::quic::{ANY, ca, edge, identity};
use crate::suite::{Pair, Setup};

/// Longer than any test takes.
const NEVER: Duration = Duration::from_secs(600);

/// Two connected nodes. Nothing serves the TCP port of the second yet.
struct Nodes {
    endpoints: [Arc<QuicEndpoint>; 2],
    dialled: Arc<dyn Connection>,
    accepted: Arc<dyn Connection>,
    port: Arc<TcpListener>,
}

impl Nodes {
    async fn new(setup: Setup, regions: [&str; 2], tcp_stall: Duration) -> Self {
        let ca = ca(1);
        let node = async |number: u32, region: &str, frames: FrameLimits| {
            let (port, socket) = loop {
                let port = TcpListener::bind(ANY).await.unwrap();
                if let Ok(socket) = UdpSocket::bind(port.local_addr().unwrap()) {
                    break (port, socket);
                }
            };
            let config = QuicConfig {
                bind: ANY,
                edge: None,
                identity: Some(identity(&ca, number, region)),
                trust: None,
                options: QuicOptions {
                    frames,
                    tcp_stall,
                    dial_deadline: NEVER,
                    ..QuicOptions::default()
                },
            };
            (QuicEndpoint::on(socket, config).unwrap(), port)
        };
        let (first, _) = node(1, regions[0], setup.dialled).await;
        let (second, port) = node(2, regions[1], setup.accepted).await;
        let (dialled, accepted) =
            tokio::join!(first.dial_node(NodeId(2), second.local()), second.accept());
        Self {
            endpoints: [first, second],
            dialled: dialled.unwrap(),
            accepted: accepted.unwrap(),
            port: Arc::new(port),
        }
    }

    async fn near() -> Self {
        Self::new(Setup::default(), ["west"; 2], NEVER).await
    }

    fn tcp(&self, node: usize) -> Arc<NodeTcp> {
        self.endpoints[node].tcp().unwrap()
    }

    /// Serves the TCP port as a node does.
    fn serve(&self) -> AbortOnDropHandle<()> {
        let (acceptor, port) = (
            NodeAcceptor::before(https(), self.tcp(1)),
            self.port.clone(),
        );
        AbortOnDropHandle::new(tokio::spawn(async move {
            while let Ok((socket, _)) = port.accept().await {
                tokio::spawn(acceptor.accept(socket, ()));
            }
        }))
    }

    async fn stream(&self) -> [FramedStream; 2] {
        let mut here = self.dialled.open_busy().await.unwrap();
        here.tx.send(Bytes::new()).await.unwrap();
        let mut there = self.accepted.accept().await.unwrap().unwrap();
        there.rx.recv().await.unwrap().unwrap();
        [here, there]
    }

    /// Opens a stream, and uses it until both directions have moved.
    async fn moved_stream(&self) -> [FramedStream; 2] {
        let received = |node| self.tcp(node).traffic().frames_received;
        let before = [received(0), received(1)];
        let mut stream = self.stream().await;
        while received(0) == before[0] || received(1) == before[1] {
            exchange(&mut stream).await;
        }
        stream
    }
}

fn https() -> TlsAcceptor {
    TlsAcceptor::new(&edge("localhost"), NEVER).unwrap()
}

/// Sends a frame in each direction.
async fn exchange([here, there]: &mut [FramedStream; 2]) {
    here.tx.send("ping".into()).await.unwrap();
    assert_eq!(there.rx.recv().await.unwrap().unwrap(), "ping");
    there.tx.send("pong".into()).await.unwrap();
    assert_eq!(here.rx.recv().await.unwrap().unwrap(), "pong");
}

/// A connection whose first stream has already moved to TCP.
#[derive(Debug)]
struct Moved(Arc<dyn Connection>, Mutex<Option<FramedStream>>);

#[async_trait]
impl Connection for Moved {
    fn peer(&self) -> &PeerKind {
        self.0.peer()
    }

    fn remote(&self) -> SocketAddr {
        self.0.remote()
    }

    fn kind(&self) -> Carrier {
        self.0.kind()
    }

    async fn open(&self) -> Result<FramedStream> {
        Ok(self.1.lock().take().unwrap())
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        let first = self.1.lock().take();
        match first {
            Some(stream) => Ok(Some(stream)),
            None => self.0.accept().await,
        }
    }

    fn close(&self, code: u32, reason: &str) {
        self.0.close(code, reason);
    }

    async fn closed(&self) -> TransportError {
        self.0.closed().await
    }

    fn stats(&self) -> ConnectionStats {
        self.0.stats()
    }
}

fn make(setup: Setup) -> Pin<Box<dyn Future<Output = Pair> + Send>> {
    Box::pin(async move {
        let nodes = Nodes::new(setup, ["west"; 2], NEVER).await;
        let _server = nodes.serve();
        let [here, there] = nodes.moved_stream().await;
        Pair {
            dialled: Arc::new(Moved(nodes.dialled, Mutex::new(Some(here)))),
            accepted: Arc::new(Moved(nodes.accepted, Mutex::new(Some(there)))),
            keep: Box::new(nodes.endpoints),
        }
    })
}

// The other common tests are about connections of clients.
crate::conformance!(@all [#[tokio::test]] make;
    frames_arrive_complete_and_in_order
    both_directions_at_once
    the_largest_frame_passes
    a_frame_beyond_the_readers_limit_is_rejected_with_its_size
    a_frame_beyond_the_writers_limit_is_not_sent
    close_code_and_reason_arrive
    frames_before_finish_arrive
    the_last_frames_arrive_before_the_close
    dropping_the_sender_ends_the_peers_recv
    dropping_everything_ends_the_connection
    a_reader_that_does_not_read_blocks_the_writer
    a_cancelled_recv_loses_nothing);

#[tokio::test]
async fn a_stream_does_not_wait_for_tcp_and_keeps_its_order_when_it_moves() {
    let nodes = Nodes::near().await;
    let mut stream = nodes.stream().await;
    // The port is silent, like one behind a firewall that drops packets.
    exchange(&mut stream).await;
    let [here, there] = &mut stream;
    let frame = |number: u32| Bytes::copy_from_slice(&number.to_be_bytes());
    for number in 0..100 {
        here.tx.send(frame(number)).await.unwrap();
    }
    assert_eq!(nodes.tcp(0).streams(), 0);

    let _server = nodes.serve();
    while nodes.tcp(0).streams() == 0 {
        sleep(Duration::from_millis(5)).await;
    }
    for number in 100..150 {
        here.tx.send(frame(number)).await.unwrap();
    }
    for number in 0..150 {
        assert_eq!(there.rx.recv().await.unwrap().unwrap(), frame(number));
    }
    assert_eq!(nodes.tcp(0).traffic().wire_sent, 50 * 8);
    assert_eq!(nodes.tcp(1).traffic().wire_received, 50 * 8);
    assert_eq!(nodes.dialled.stats().frames_sent, 152);
    drop(stream);
    assert_eq!((nodes.tcp(0).streams(), nodes.tcp(1).streams()), (0, 0));
}

#[tokio::test]
async fn a_stream_stays_on_quic_while_the_port_serves_only_https() {
    let nodes = Nodes::near().await;
    let mut stream = nodes.stream().await;
    // This is the port of an older version.
    let (socket, _) = nodes.port.accept().await.unwrap();
    assert!(https().accept(socket, ()).await.is_err());
    exchange(&mut stream).await;
    assert_eq!(nodes.tcp(0).traffic(), ConnectionStats::default());

    let _server = nodes.serve();
    while nodes.tcp(0).traffic().frames_received == 0 {
        exchange(&mut stream).await;
        sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test]
async fn a_stream_to_another_region_stays_on_quic() {
    let nodes = Nodes::new(Setup::default(), ["west", "east"], NEVER).await;
    let mut stream = nodes.stream().await;
    for _ in 0..20 {
        exchange(&mut stream).await;
    }
    let dialled = tokio::time::timeout(Duration::from_millis(100), nodes.port.accept()).await;
    assert!(dialled.is_err());
}

#[tokio::test]
async fn a_refused_node_loses_its_stream_although_frames_wait() {
    let nodes = Nodes::near().await;
    let _server = nodes.serve();
    let [mut here, mut there] = nodes.moved_stream().await;
    here.tx.send("too late".into()).await.unwrap();
    nodes.accepted.close(Code::Forbidden as u32, "removed");
    assert_eq!(there.rx.recv().await, Err(TransportError::ClosedHere));
    let sent = there.tx.send("secret".into()).await;
    assert_eq!(sent, Err(TransportError::ClosedHere));
}

/// For the sender, a peer that accepts no data is like one behind a partition.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_stalled_stream_breaks_at_both_ends_and_the_next_one_works() {
    let nodes = Nodes::new(Setup::default(), ["west"; 2], Duration::from_secs(1)).await;
    let _server = nodes.serve();
    let [mut here, mut there] = nodes.moved_stream().await;
    let large = Bytes::from(vec![1; limits::NODE_FRAME_MAX]);
    let error = loop {
        if let Err(error) = here.tx.send(large.clone()).await {
            break error;
        }
    };
    assert_matches!(error, TransportError::Lost { .. }, "{error}");
    while there.rx.recv().await.is_ok_and(|frame| frame.is_some()) {}
    assert!(there.rx.recv().await.is_err());
    nodes.moved_stream().await;
}
