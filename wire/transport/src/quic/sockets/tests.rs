//! The system selects the socket, so the tests use enough addresses to meet several.

use std::assert_matches;
use std::io::IoSliceMut;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::NodeId;
use futures_util::FutureExt;
use quinn::udp::{RecvMeta, Transmit};
use quinn_proto::ConnectionIdGenerator;
use tokio::sync::mpsc;

use super::route::RoutedSocket;
use super::*;
use crate::pki::{ClusterCa, ClusterId, NodeIdentity};
use crate::port::{Connection, Dial, Listener};
use crate::quic::tests::{ANY, HOUR, identity, now};
use crate::quic::{OtherDatagrams, QuicConfig, QuicEndpoint};
use crate::tls::{EdgeCertificate, Trust};

const NAME: &str = "localhost";
const HELLO: Bytes = Bytes::from_static(b"hello");
const ADDRESSES: usize = 16;

type Ends = [Arc<dyn Connection>; 2];

struct Setup {
    identity: Arc<NodeIdentity>,
    other: Arc<NodeIdentity>,
    certificate: EdgeCertificate,
}

impl Setup {
    fn new() -> Self {
        let ca = ClusterCa::generate(ClusterId([1; 16]), now()).unwrap();
        Self {
            identity: identity(&ca, 1, now(), HOUR),
            other: identity(&ca, 2, now(), HOUR),
            certificate: EdgeCertificate::self_signed(&[NAME.into()], now(), HOUR).unwrap(),
        }
    }

    fn config(&self, bind: SocketAddr, sockets: usize) -> QuicConfig {
        QuicConfig {
            bind,
            edge: Some(self.certificate.clone()),
            identity: Some(self.identity.clone()),
            trust: None,
            options: QuicOptions {
                sockets,
                handshake_deadline: HOUR,
                ..QuicOptions::default()
            },
        }
    }

    fn node(&self, change: impl FnOnce(&mut QuicConfig)) -> Arc<QuicEndpoint> {
        let mut config = self.config(ANY, 4);
        change(&mut config);
        QuicEndpoint::bind(config).unwrap()
    }

    fn client(&self) -> Arc<QuicEndpoint> {
        let mut config = QuicConfig::client(Trust::Pinned(self.certificate.fingerprint()), ANY);
        config.options.is_device = true;
        QuicEndpoint::bind(config).unwrap()
    }

    async fn assert_refuses_all(&self, node: &QuicEndpoint) {
        for _ in 0..ADDRESSES {
            let dialled = self.client().dial_client(node.local(), NAME).await;
            let error = dialled.err().unwrap().to_string();
            assert!(error.contains("refused"), "{error}");
        }
    }

    /// Returns the first answer to a new client, which never gets it.
    async fn begin_handshake(&self, node: &QuicEndpoint) -> [u8; 2_048] {
        let front = tokio::net::UdpSocket::bind(ANY).await.unwrap();
        let back = tokio::net::UdpSocket::bind(ANY).await.unwrap();
        let (client, mut packet) = (self.client(), [0; 2_048]);
        let len = tokio::select! {
            _ = client.dial_client(front.local_addr().unwrap(), NAME) => panic!("nothing was sent"),
            len = front.recv(&mut packet) => len.unwrap(),
        };
        back.send_to(&packet[..len], node.local()).await.unwrap();
        back.recv(&mut packet).await.unwrap();
        packet
    }
}

async fn connect(client: &QuicEndpoint, node: &QuicEndpoint) -> Ends {
    let dialled = client.dial_client(node.local(), NAME).await.unwrap();
    [dialled, node.accept().await.unwrap()]
}

async fn exchange([dialled, accepted]: &Ends) {
    let mut stream = dialled.open().await.unwrap();
    stream.tx.send(HELLO).await.unwrap();
    let mut served = accepted.accept().await.unwrap().unwrap();
    assert_eq!(served.rx.recv().await.unwrap(), Some(HELLO));
    served.tx.send(HELLO).await.unwrap();
    assert_eq!(stream.rx.recv().await.unwrap(), Some(HELLO));
}

fn change_address(client: &QuicEndpoint) {
    let socket = UdpSocket::bind(ANY).unwrap();
    client.endpoints.all[0].rebind(socket).unwrap();
}

fn busy_endpoints(node: &QuicEndpoint) -> usize {
    let all = node.endpoints.all.iter();
    all.filter(|it| it.open_connections() > 0).count()
}

#[tokio::test]
async fn connections_spread_and_are_counted_limited_and_closed_together() {
    let setup = Setup::new();
    let node = setup.node(|config| config.options.connections = ADDRESSES);
    let mut all = Vec::new();
    for _ in 0..ADDRESSES {
        all.push(connect(&setup.client(), &node).await);
    }
    assert!(busy_endpoints(&node) > 1);
    assert_eq!(node.open_connections(), ADDRESSES);
    setup.assert_refuses_all(&node).await;
    node.close().await;
    for [_, accepted] in all {
        let ended = accepted.closed().await;
        assert_matches!(ended, crate::TransportError::ClosedHere, "{ended}");
    }
    assert!(node.accept().await.is_none());
}

#[tokio::test]
async fn handshakes_are_limited_together() {
    let setup = Setup::new();
    let node = setup.node(|config| config.options.handshakes = 1);
    setup.begin_handshake(&node).await;
    setup.assert_refuses_all(&node).await;
}

#[tokio::test]
async fn clients_connect_after_a_retry() {
    let setup = Setup::new();
    let node = setup.node(|config| config.options.handshakes = 2);
    setup.begin_handshake(&node).await;
    for _ in 0..ADDRESSES {
        assert_eq!(setup.begin_handshake(&node).await[0] >> 4, 0xf, "a Retry");
        exchange(&connect(&setup.client(), &node).await).await;
    }
}

#[tokio::test]
async fn every_socket_takes_early_data_with_the_ticket_of_another() {
    let setup = Setup::new();
    let (node, mut client) = (setup.node(|_| ()), setup.client());
    exchange(&connect(&client, &node).await).await;
    for _ in 0..ADDRESSES {
        client = client.client_on_new_socket(ANY).unwrap();
        let dialled = client.dial_early(node.local(), NAME, HOUR).await.unwrap();
        let mut stream = dialled.open().await.unwrap();
        stream.tx.send(HELLO).await.unwrap();
        let accepted = node.accept().await.unwrap();
        let mut served = accepted.accept().await.unwrap().unwrap();
        assert_eq!(served.rx.recv().await.unwrap(), Some(HELLO));
        // The next ticket arrives meanwhile.
        let ends = [dialled, accepted];
        exchange(&ends).await;
        exchange(&ends).await;
    }
}

#[tokio::test]
async fn a_connection_survives_new_addresses_and_the_drop_of_the_listener() {
    let setup = Setup::new();
    for _ in 0..ADDRESSES {
        let socket = UdpSocket::bind(ANY).unwrap();
        let _of_calls = socket.try_clone().unwrap();
        let node = QuicEndpoint::on(socket, setup.config(ANY, 3)).unwrap();
        let client = setup.client();
        let ends = connect(&client, &node).await;
        exchange(&ends).await;
        change_address(&client);
        exchange(&ends).await;
        drop(node);
        change_address(&client);
        exchange(&ends).await;
    }
}

#[tokio::test]
async fn answers_and_resets_reach_each_dialling_endpoint() {
    let setup = Setup::new();
    for (before, after) in [(4, 4), (4, 3), (1, 4), (4, 1)] {
        let node = setup.node(|config| config.identity = Some(setup.other.clone()));
        let mut process = tokio::runtime::Builder::new_multi_thread();
        let process = process.worker_threads(1).enable_all().build().unwrap();
        let socket = UdpSocket::bind(ANY).unwrap();
        // Holds the port, so that no other test takes it during the restart.
        let held = socket.try_clone().unwrap();
        let peer = {
            let _inside = process.enter();
            QuicEndpoint::on(socket, setup.config(ANY, before)).unwrap()
        };
        let (mut links, mut accepted) = (Vec::new(), Vec::new());
        for _ in 0..4 {
            links.push(node.dial_node(NodeId(1), peer.local()).await.unwrap());
            accepted.push(peer.accept().await.unwrap());
        }
        assert_eq!(busy_endpoints(&node), 4);
        // Ends the runtime first, so that the peer says no goodbye.
        let kill = move || drop((process, accepted, peer));
        std::thread::spawn(kill).join().unwrap();
        let _again = QuicEndpoint::on(held, setup.config(ANY, after)).unwrap();
        for link in links {
            if let Ok(mut stream) = link.open().await {
                _ = stream.tx.send(HELLO).await;
            }
            let ended = link.closed().await.to_string();
            assert!(ended.contains("reset"), "{before} to {after}: {ended}");
        }
    }
}

#[tokio::test]
async fn a_second_node_finds_the_address_in_use() {
    let setup = Setup::new();
    let node = setup.node(|_| ());
    for sockets in [1, 4] {
        let error = QuicEndpoint::bind(setup.config(node.local(), sockets)).unwrap_err();
        assert!(error.to_string().contains("in use"), "{error}");
    }
}

#[tokio::test]
async fn the_count_is_bounded_and_a_single_socket_does_not_share_its_port() {
    let setup = Setup::new();
    for (wanted, used) in [(0, 1), (1, 1), (1_000, limits::QUIC_SOCKETS_MAX)] {
        let socket = UdpSocket::bind(ANY).unwrap();
        let node = QuicEndpoint::on(socket.try_clone().unwrap(), setup.config(ANY, wanted));
        assert_eq!(node.unwrap().endpoints.all.len(), used);
        assert_eq!(SockRef::from(&socket).reuse_port().unwrap(), used > 1);
    }
}

#[derive(Debug)]
struct Calls(mpsc::Sender<SocketAddr>);

impl OtherDatagrams for Calls {
    fn receive(&self, from: SocketAddr, _: Option<IpAddr>, _: &[u8]) {
        self.0.try_send(from).unwrap();
    }
}

#[tokio::test]
async fn calls_get_their_datagrams_once_from_every_socket() {
    let (calls, mut senders) = mpsc::channel(ADDRESSES);
    let calls = Arc::new(Calls(calls));
    let node = Setup::new().node(|config| config.options.other_datagrams = Some(calls));
    for _ in 0..ADDRESSES {
        let caller = UdpSocket::bind(ANY).unwrap();
        caller.send_to(&[0; 40], node.local()).unwrap();
        let from = tokio::time::timeout(Duration::from_secs(60), senders.recv()).await;
        assert_eq!(from.unwrap(), caller.local_addr().ok());
    }
}

/// Two linked sockets. Each has its own port, so that a test can select one.
fn linked() -> [RoutedSocket; 2] {
    let bind = || {
        TokioRuntime
            .wrap_udp_socket(UdpSocket::bind(ANY).unwrap())
            .unwrap()
    };
    route::link(vec![bind(), bind()], 7).try_into().unwrap()
}

fn packet_for(socket: &RoutedSocket) -> Vec<u8> {
    let mut ids = socket.ids;
    [&[0x40][..], &ids.generate_cid()[..], &[0; 31][..]].concat()
}

async fn receive(socket: &RoutedSocket, count: usize) -> Vec<Vec<u8>> {
    let (mut space, mut metas) = ([[0; 2_048]; 2], [RecvMeta::default(); 2]);
    let mut buffers = space.each_mut().map(|space| IoSliceMut::new(space));
    let mut all = Vec::new();
    while all.len() < count {
        let filled = std::future::poll_fn(|cx| socket.poll_recv(cx, &mut buffers, &mut metas));
        let filled = filled.await.unwrap();
        for (buffer, meta) in buffers.iter().zip(metas).take(filled) {
            all.extend(buffer[..meta.len].chunks(meta.stride).map(<[u8]>::to_vec));
        }
    }
    all
}

#[tokio::test]
async fn joined_datagrams_are_routed_one_by_one() {
    let [here, there] = linked();
    let (ours, theirs) = (packet_for(&here), packet_for(&there));
    let initial = [&[0xc0, 0, 0, 0, 1, 8][..], &[1; 34][..]].concat();
    let reset = vec![0x41; 30];
    let joined = Transmit {
        destination: here.local_addr().unwrap(),
        ecn: None,
        contents: &[&theirs[..], &ours[..], &initial[..], &reset[..]].concat(),
        segment_size: Some(40),
        src_ip: None,
    };
    let sender = UdpSocket::bind(ANY).unwrap();
    let state = quinn::udp::UdpSocketState::new((&sender).into()).unwrap();
    state.try_send((&sender).into(), &joined).unwrap();
    assert_eq!(receive(&here, 3).await, [ours, initial, reset.clone()]);
    assert_eq!(receive(&there, 2).await, [theirs, reset]);
}

#[tokio::test]
async fn a_queue_is_bounded_and_noise_fills_only_half_of_it() {
    let [here, there] = linked();
    let (packet, places) = (packet_for(&there), limits::QUIC_PASSED_QUEUE);
    let route = |datagram: &[u8]| {
        let meta = RecvMeta {
            stride: datagram.len(),
            ..RecvMeta::default()
        };
        here.route(&meta, datagram)
    };
    assert!(!route(&packet.repeat(40)), "too large for the queue");
    for len in (0..20).cycle().take(places) {
        assert!(route(&[8; 20][..len]));
        assert!(route(&[&[0xc0][..], &[8; 20][..len]].concat()));
    }
    assert!((0..places).all(|_| !route(&packet)));
    let passed = receive(&there, places).await;
    assert!(passed[..places / 2].iter().all(|it| it[0] == 8));
    assert!(passed[places / 2..].iter().all(|it| *it == packet));
    let more = tokio::task::unconstrained(receive(&there, 1));
    assert!(more.now_or_never().is_none());
}
