//! A node within this process, full of WebSocket sessions. Pipes in memory take the place of TCP,
//! so the sessions need no open files.
//!
//! The gate, the HTTP server, the routes, the edge and the cluster are the node's own. Its
//! `TlsAcceptor` and `NodeAcceptor` take only TCP: here, `tokio-rustls` runs the node's TLS
//! configuration, with more memory for each connection.

use std::assert_matches;
use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use axum::extract::connect_info::Connected;
use axum_server::accept::Accept;
use axum_server::{AddrListener, Address, Server};
use bytes::Bytes;
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_node_admin::app::Pages;
use folkmoot_node_admin::http::{self, Socket};
use folkmoot_node_core::boot::{self, Running};
use folkmoot_node_core::config::{Config, Layers};
use folkmoot_ports::ClockPort;
use folkmoot_transport::{Trust, tls};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ClientFrame, Hello, Ping, ServerFrame};
use folkmoot_wire::{Code, limits, version};
use futures_util::future::BoxFuture;
use futures_util::{StreamExt, stream};
use prost::Message;
use rustls::client::Resumption;
use rustls::pki_types::ServerName;
use tokio::io::{
    AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream, duplex,
};
use tokio::sync::{Mutex, mpsc};
use tokio::task::JoinSet;
use tokio::time::sleep;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::people::runtime;

/// Clients that sign in, or make their last request, at the same time.
const AT_ONCE: usize = 256;
/// Attempts to sign in. A session that has begun is never replaced.
const TRIES: usize = 20;

/// More than the gate lets in at once, so a session must give its places back. The variable
/// `SESSIONS` sets another number.
#[test]
fn a_full_node_keeps_its_websocket_sessions_and_refuses_the_next() {
    let sessions = std::env::var("SESSIONS").map(|number| number.parse().expect("a number"));
    runtime().block_on(fill(sessions.unwrap_or(limits::HANDSHAKES_AT_ONCE + 1)));
}

async fn fill(sessions: usize) {
    let folder = tempfile::tempdir().expect("a folder");
    let flag = |name, value: &str| (name, value.to_owned());
    let flags = vec![
        flag("data", folder.path().join("node").to_str().expect("UTF-8")),
        flag("listen", "127.0.0.1:0"),
        flag("gossip", "127.0.0.1:0"),
        flag("admin", "127.0.0.1:0"),
        flag("local_http", "off"),
        flag("acme", "off"),
        flag("link_previews", "off"),
        flag("sessions", &sessions.to_string()),
    ];
    let layers = Layers {
        file: None,
        environment: Vec::new(),
        flags,
    };
    let config = Config::load(layers).expect("a configuration");
    let (running, _sockets) = boot::start(&config).await.expect("a node");
    let dialer = serve(&running);
    let start = Instant::now();
    report("no sessions", start);

    let mut clients = HashMap::new();
    let mut heartbeats = JoinSet::new();
    let mut coming = stream::iter(0..sessions)
        .map(|user| tokio::spawn(dialer.clone().sign_in(hello(&running, user))))
        .buffer_unordered(AT_ONCE);
    while let Some(signed_in) = coming.next().await {
        let (user, client) = signed_in.expect("a session");
        let client = Arc::new(Mutex::new(client));
        heartbeats.spawn(keep_alive(Arc::clone(&client)));
        assert!(clients.insert(user, client).is_none(), "a user came twice");
        assert!(heartbeats.try_join_next().is_none(), "a session has ended");
        if clients.len().is_multiple_of(10_000) {
            report(&format!("{} sessions", clients.len()), start);
        }
    }

    let further = dialer.greet(hello(&running, sessions)).await;
    let (_, answer) = further.expect("an answer");
    let is_busy = matches!(&answer, Body::Closing(closing) if closing.code == Code::Busy as u32);
    assert!(is_busy, "{answer:?}");

    let mut answers = stream::iter(clients.values())
        .map(|client| tokio::spawn(ping(Arc::clone(client))))
        .buffer_unordered(AT_ONCE);
    while let Some(answer) = answers.next().await {
        answer.expect("each session answers");
    }
    assert!(heartbeats.try_join_next().is_none(), "a session has ended");
    let held = running.node.edge.stats().sessions_websocket;
    assert_eq!(held, sessions as u64);
    report(&format!("all {sessions} sessions answered"), start);

    heartbeats.shutdown().await;
    running.node.edge.halt();
    running.node.shutdown(true).await.expect("closed");
}

fn report(what: &str, start: Instant) {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let peak = peak.map_or("unknown", str::trim);
    let seconds = start.elapsed().as_secs();
    println!("{seconds} s: {what}; peak memory of the node and its clients: {peak}");
}

fn hello(running: &Running, user: usize) -> Hello {
    let subject = format!("user-{user}");
    let grant = Grant {
        subject: &subject,
        issuer: &running.issuer,
        audience: &running.audience,
        expires_ms: running.node.cluster.cluster_port.wall_ms() + 24 * 3_600_000,
        ..Grant::default()
    };
    let secret = running.jwt_secret().expect("a secret");
    let key = SigningKey::Hs256(secret.into_bytes());
    Hello {
        version_min: 1,
        version_max: 1,
        token: issue(&key, boot::CLUSTER_KEY, &grant).expect("a token"),
        device: 1,
        ..Hello::default()
    }
}

async fn keep_alive(client: Arc<Mutex<Client>>) {
    loop {
        sleep(limits::HEARTBEAT).await;
        ping(Arc::clone(&client)).await;
    }
}

async fn ping(client: Arc<Mutex<Client>>) {
    let answer = client.lock().await.ask(Request::Ping(Ping {})).await;
    assert_matches!(answer, Ok(Body::Pong(_)));
}

/// Serves the node's routes on pipes, until the runtime ends.
fn serve(running: &Running) -> Dialer {
    let (pipes, waiting) = mpsc::channel(AT_ONCE);
    let config = tls::https_server(&running.certificate).expect("a certificate");
    let acceptor = Tls(TlsAcceptor::from(Arc::new(config)));
    let server = Server::<Proxy>::from_listener(Pipes(Mutex::new(waiting)));
    let server = http::with_limits(server, acceptor, running.calls.clone(), running);
    let routes = http::routes(running, Pages::default());
    tokio::spawn(server.serve(routes.into_make_service_with_connect_info::<SocketAddr>()));
    let trust = Trust::Pinned(running.certificate.fingerprint());
    let mut config = tls::web_client(&trust).expect("a configuration");
    config.resumption = Resumption::default();
    let tls = TlsConnector::from(Arc::new(config));
    Dialer { pipes, tls }
}

/// All pipes have one address, like clients behind a proxy. It is not a loopback address, because
/// those have no limits. Nothing is sent to it.
#[derive(Clone)]
struct Proxy;

impl Address for Proxy {
    type Stream = Pipe;
    type Listener = Pipes;
}

impl Connected<Proxy> for SocketAddr {
    fn connect_info(_: Proxy) -> Self {
        Self::from(([192, 0, 2, 1], 50_000))
    }
}

struct Pipes(Mutex<mpsc::Receiver<DuplexStream>>);

impl AddrListener<Pipe, Proxy> for Pipes {
    async fn bind_to(_: Proxy) -> io::Result<Self> {
        Err(io::ErrorKind::Unsupported.into())
    }

    async fn accept_stream(&self) -> io::Result<(Pipe, Proxy)> {
        let next = self.0.lock().await.recv().await;
        let pipe = next.ok_or(io::ErrorKind::NotConnected)?;
        Ok((Pipe(BufReader::with_capacity(1, pipe)), Proxy))
    }

    fn get_local_addr(&self) -> io::Result<Proxy> {
        Ok(Proxy)
    }
}

/// The node's end of a pipe. The buffer holds the byte for which the gate waits.
struct Pipe(BufReader<DuplexStream>);

impl Socket for Pipe {
    fn remote(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr::connect_info(Proxy))
    }

    fn poll_first_byte(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_fill_buf(cx).map_ok(|_| ())
    }
}

#[derive(Clone)]
struct Tls(TlsAcceptor);

impl<S: Send + 'static> Accept<Pipe, S> for Tls {
    type Stream = tokio_rustls::server::TlsStream<BufReader<DuplexStream>>;
    type Service = S;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, S)>>;

    fn accept(&self, pipe: Pipe, service: S) -> Self::Future {
        let handshake = self.0.accept(pipe.0);
        Box::pin(async move { handshake.await.map(|stream| (stream, service)) })
    }
}

#[derive(Clone)]
struct Dialer {
    pipes: mpsc::Sender<DuplexStream>,
    tls: TlsConnector,
}

impl Dialer {
    /// The user's id and session. Like an SDK, it tries again when a busy machine misses a deadline.
    async fn sign_in(self, hello: Hello) -> (Bytes, Client) {
        for _ in 0..TRIES {
            match self.greet(hello.clone()).await {
                Ok((client, Body::Welcome(welcome))) => return (welcome.user, client),
                Ok((_, answer)) => println!("not welcome: {answer:?}"),
                Err(error) => println!("not connected: {error}"),
            }
            sleep(Duration::from_secs(1)).await;
        }
        panic!("no session after {TRIES} attempts");
    }

    /// A new WebSocket, and the answer to its Hello.
    async fn greet(&self, hello: Hello) -> anyhow::Result<(Client, Body)> {
        // A pipe allocates only what is written to it.
        let (ours, theirs) = duplex(16 * 1024);
        ensure!(self.pipes.send(theirs).await.is_ok(), "no server");
        let name = ServerName::try_from("localhost")?;
        let mut stream = BufReader::with_capacity(256, self.tls.connect(name, ours).await?);
        let upgrade = format!(
            "GET {} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\
             Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
            version::WS_PATH
        );
        stream.write_all(upgrade.as_bytes()).await?;
        stream.flush().await?;
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            let read = stream.read_line(&mut head).await?;
            ensure!(read > 0, "closed before the upgrade");
        }
        ensure!(head.starts_with("HTTP/1.1 101"), "no upgrade: {head}");
        let mut client = Client { stream, id: 0 };
        let answer = client.ask(Request::Hello(hello)).await?;
        Ok((client, answer))
    }
}

/// The first byte of a whole binary message, and of a ping (RFC 6455, section 5.2).
const BINARY: u8 = 0x82;
const PING: u8 = 0x89;
/// In the second byte: the message has a mask, and its length follows in two bytes.
const MASKED: u8 = 0x80;
const LONG: u8 = 126;

/// A WebSocket client that needs little memory.
struct Client {
    stream: BufReader<tokio_rustls::client::TlsStream<DuplexStream>>,
    /// The id of the last request.
    id: u64,
}

impl Client {
    /// The reply to a request, or the `Closing` that came instead.
    async fn ask(&mut self, request: Request) -> anyhow::Result<Body> {
        self.id += 1;
        let frame = ClientFrame {
            id: self.id,
            request: Some(request),
        };
        // If the node has closed the pipe, its reason can still be read.
        let _ = self.write(&frame.encode_to_vec()).await;
        loop {
            let frame = ServerFrame::decode(self.read().await?)?;
            if let Some(body) = frame.body
                && (frame.id == self.id || matches!(body, Body::Closing(_)))
            {
                return Ok(body);
            }
        }
    }

    async fn write(&mut self, payload: &[u8]) -> io::Result<()> {
        let len = u16::try_from(payload.len()).expect("a short request");
        let mut message = match len.to_be_bytes() {
            [0, short] if short < LONG => vec![BINARY, MASKED | short],
            [high, low] => vec![BINARY, MASKED | LONG, high, low],
        };
        // This mask changes nothing.
        message.extend_from_slice(&[0; 4]);
        message.extend_from_slice(payload);
        self.stream.write_all(&message).await?;
        self.stream.flush().await
    }

    async fn read(&mut self) -> anyhow::Result<Bytes> {
        loop {
            let [kind, len] = self.stream.read_u16().await?.to_be_bytes();
            let len = match len {
                0..LONG => usize::from(len),
                LONG => usize::from(self.stream.read_u16().await?),
                _ => bail!("a message is too long"),
            };
            let mut payload = vec![0; len];
            self.stream.read_exact(&mut payload).await?;
            match kind {
                BINARY => return Ok(payload.into()),
                PING => {}
                _ => bail!("closed: {}", String::from_utf8_lossy(&payload)),
            }
        }
    }
}
