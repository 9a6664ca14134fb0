use std::assert_matches;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::{ConnectInfo, State};
use axum::response::Response;
use axum::routing::any;
use axum::{Extension, Router};
use bytes::Bytes;
use folkmoot_transport::{
    Connection, Dial, Fingerprint, TransportError, Trust, WsDialer, WsOptions, tls, ws,
};
use folkmoot_wire::version::WS_PATH;
use folkmoot_wire::{NodeId, limits};
use futures_util::{SinkExt, StreamExt};
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::Message;

use crate::quic::edge;
use crate::suite::{Pair, Setup};

type Accepted = mpsc::Sender<Arc<dyn Connection>>;

struct Server {
    addr: SocketAddr,
    fingerprint: Fingerprint,
    accepted: mpsc::Receiver<Arc<dyn Connection>>,
    handle: axum_server::Handle<SocketAddr>,
}

impl Drop for Server {
    fn drop(&mut self) {
        self.handle.shutdown();
    }
}

async fn upgrade(
    State((options, accepted)): State<(WsOptions, Accepted)>,
    ConnectInfo(remote): ConnectInfo<SocketAddr>,
    writer: Option<Extension<ws::DirectWriter>>,
    upgrade: WebSocketUpgrade,
) -> Response {
    ws::configure(upgrade, &options).on_upgrade(async move |socket| {
        let connection = ws::accept_direct(socket, writer.map(|it| it.0), remote, &options);
        let _ = accepted.send(connection).await;
    })
}

fn serve(options: WsOptions, tls: bool) -> Server {
    let (tx, accepted) = mpsc::channel(8);
    let app = Router::new()
        .route(WS_PATH, any(upgrade))
        .with_state((options, tx))
        .into_make_service_with_connect_info::<SocketAddr>();
    let listener = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    listener.set_nonblocking(true).unwrap();
    let addr = listener.local_addr().unwrap();
    let edge = edge("localhost");
    let handle = axum_server::Handle::new();
    if tls {
        let acceptor = tls::TlsAcceptor::new(&edge, Duration::from_secs(60)).unwrap();
        let server = axum_server::from_tcp(listener).unwrap();
        let server = server.acceptor(ws::DirectAcceptor(acceptor));
        tokio::spawn(server.handle(handle.clone()).serve(app));
    } else {
        let server = axum_server::from_tcp(listener).unwrap();
        tokio::spawn(server.handle(handle.clone()).serve(app));
    }
    Server {
        addr,
        fingerprint: edge.fingerprint(),
        accepted,
        handle,
    }
}

async fn pair(setup: Setup) -> Pair {
    let mut server = serve(
        WsOptions {
            frames: setup.accepted,
            counters: setup.counters,
            ..WsOptions::default()
        },
        true,
    );
    let options = WsOptions {
        frames: setup.dialled,
        ..WsOptions::default()
    };
    let dialer = WsDialer::new(&Trust::Pinned(server.fingerprint), options).unwrap();
    let dialled = dialer.dial_client(server.addr, "localhost").await.unwrap();
    let accepted = server.accepted.recv().await.unwrap();
    Pair {
        dialled,
        accepted,
        keep: Box::new(server),
    }
}

fn make(setup: Setup) -> std::pin::Pin<Box<dyn Future<Output = Pair> + Send>> {
    Box::pin(pair(setup))
}

crate::conformance!(
    #[tokio::test]
    make
);

#[tokio::test]
async fn direct_frames_arrive_whole_and_in_order_also_at_a_slow_client() {
    let mut server = serve(WsOptions::default(), true);
    let dialer = WsDialer::new(&Trust::Pinned(server.fingerprint), WsOptions::default()).unwrap();
    let dialled = dialer.dial_client(server.addr, "localhost").await.unwrap();
    let accepted = server.accepted.recv().await.unwrap();
    let mut client = dialled.open().await.unwrap();
    let mut stream = accepted.accept().await.unwrap().unwrap();
    stream.tx.send("first".into()).await.unwrap();
    assert_eq!(client.rx.recv().await.unwrap().unwrap(), "first");

    // Each kind of length, until the socket is full.
    let frame = |n: usize| Bytes::from(vec![n as u8; [125, 126, 65_535, 65_536][n % 4]]);
    let mut sent = 0;
    while accepted.try_send(&[frame(sent)]) {
        sent += 1;
        tokio::task::yield_now().await;
    }
    assert!(sent > 2, "{sent}");
    // The rest of the last frame needs no further write.
    for n in 0..sent {
        assert_eq!(client.rx.recv().await.unwrap().unwrap(), frame(n));
    }
    stream.tx.send("queued".into()).await.unwrap();
    assert!(accepted.try_send(&["direct".into(), "again".into()]));
    for text in ["queued", "direct", "again"] {
        assert_eq!(client.rx.recv().await.unwrap().unwrap(), text);
    }
    assert_eq!(accepted.stats().frames_sent, sent as u64 + 4);
    accepted.close(0, "");
    assert!(!accepted.try_send(&["late".into()]));
}

#[tokio::test]
async fn a_client_with_another_websocket_library_works() {
    let mut server = serve(WsOptions::default(), false);
    let url = format!("ws://{}{WS_PATH}", server.addr);
    let (mut browser, _) = tokio_tungstenite::connect_async(url).await.unwrap();
    let accepted = server.accepted.recv().await.unwrap();
    let mut stream = accepted.accept().await.unwrap().unwrap();

    let ping = Message::Ping(Bytes::from_static(b"there?"));
    browser.send(ping).await.unwrap();
    let frame = Message::Binary(Bytes::from_static(b"frame"));
    browser.send(frame.clone()).await.unwrap();
    assert_eq!(stream.rx.recv().await.unwrap().unwrap(), "frame");
    let pong = Message::Pong(Bytes::from_static(b"there?"));
    assert_eq!(browser.next().await.unwrap().unwrap(), pong);
    stream.tx.send(Bytes::from_static(b"frame")).await.unwrap();
    assert_eq!(browser.next().await.unwrap().unwrap(), frame);

    browser.send(Message::text("hello")).await.unwrap();
    let error = stream.rx.recv().await.unwrap_err();
    assert_eq!(error, TransportError::NotBinary);
    accepted.close(error.code() as u32, "frames are binary");
    let Message::Close(Some(close)) = browser.next().await.unwrap().unwrap() else {
        panic!("not closed");
    };
    assert_eq!(u16::from(close.code), 4100);
    assert_eq!(close.reason.as_str(), "100 frames are binary");
}

#[tokio::test]
async fn a_peer_that_only_sends_pings_is_disconnected() {
    let mut server = serve(WsOptions::default(), false);
    let url = format!("ws://{}{WS_PATH}", server.addr);
    let (mut browser, _) = tokio_tungstenite::connect_async(url).await.unwrap();
    let accepted = server.accepted.recv().await.unwrap();
    let mut stream = accepted.accept().await.unwrap().unwrap();
    let frame = Message::Binary(Bytes::from_static(b"frame"));
    for last in [frame, Message::Ping(Bytes::new())] {
        for _ in 0..limits::WS_CONTROLS {
            browser.send(Message::Ping(Bytes::new())).await.unwrap();
        }
        browser.send(last).await.unwrap();
    }
    assert_eq!(stream.rx.recv().await.unwrap().unwrap(), "frame");
    let error = stream.rx.recv().await.unwrap_err();
    assert_matches!(error, TransportError::Protocol { .. }, "{error}");
}

#[tokio::test]
async fn an_interrupted_connection_is_an_error() {
    let mut server = serve(WsOptions::default(), false);
    let url = format!("ws://{}{WS_PATH}", server.addr);
    let (browser, _) = tokio_tungstenite::connect_async(url).await.unwrap();
    let accepted = server.accepted.recv().await.unwrap();
    let mut stream = accepted.accept().await.unwrap().unwrap();
    drop(browser);
    let lost = stream.rx.recv().await.unwrap_err();
    assert_matches!(lost, TransportError::Lost { .. }, "{lost}");
    assert_eq!(accepted.closed().await, lost);
}

#[tokio::test]
async fn an_edge_with_another_fingerprint_is_rejected() {
    let server = serve(WsOptions::default(), true);
    let trust = Trust::Pinned(Fingerprint([1; 32]));
    let dialer = WsDialer::new(&trust, WsOptions::default()).unwrap();
    let refused = dialer
        .dial_client(server.addr, "localhost")
        .await
        .unwrap_err();
    assert_matches!(refused, TransportError::Tls { .. }, "{refused}");
    let node = dialer.dial_node(NodeId(1), server.addr).await.unwrap_err();
    assert_matches!(node, TransportError::Unsupported(_));
}

#[tokio::test]
async fn a_dial_ends_by_its_deadline() {
    // Accepts connections and sends nothing.
    let silent = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let options = WsOptions {
        dial_deadline: Duration::from_millis(200),
        ..WsOptions::default()
    };
    let dialer = WsDialer::plain(options);
    let addr = silent.local_addr().unwrap();
    let late = dialer.dial_client(addr, "localhost").await.unwrap_err();
    assert_matches!(late, TransportError::Deadline { .. }, "{late}");
}
