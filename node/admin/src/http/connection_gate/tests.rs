use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::sleep;

use super::*;

/// Accepts as many connections as it has permits.
#[derive(Clone)]
struct WithPermits(Arc<Semaphore>);

impl Accept<TcpStream, usize> for WithPermits {
    type Stream = TcpStream;
    type Service = usize;
    type Future = BoxFuture<'static, io::Result<(TcpStream, usize)>>;

    fn accept(&self, stream: TcpStream, number: usize) -> Self::Future {
        let permits = Arc::clone(&self.0);
        async move {
            permits.acquire().await.expect("open").forget();
            Ok((stream, number))
        }
        .boxed()
    }
}

/// The two ends of a connection.
async fn pair(listener: &TcpListener) -> (TcpStream, TcpStream) {
    let at = listener.local_addr().unwrap();
    let (client, server) = tokio::join!(TcpStream::connect(at), listener.accept());
    (client.unwrap(), server.unwrap().0)
}

async fn until(what: impl Fn() -> bool) {
    let long = timeout(Duration::from_secs(60), async {
        while !what() {
            sleep(Duration::from_millis(5)).await;
        }
    });
    long.await.expect("the condition holds in time");
}

#[tokio::test]
async fn handshakes_are_limited_and_silent_connections_take_no_place() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let handshakes = Arc::new(Admission::new((2, 3), Duration::from_secs(600)));
    let permits = Arc::new(Semaphore::new(0));
    let gate = ConnectionGate::before(WithPermits(Arc::clone(&permits)), Arc::clone(&handshakes));
    let mut kept = Vec::new();
    for _ in 0..10 {
        let (client, server) = pair(&listener).await;
        kept.push(client);
        tokio::spawn(gate.accept(server, 0));
    }
    let mut coming = Vec::new();
    for number in 1..=5 {
        let (mut client, server) = pair(&listener).await;
        client.write_all(b"hello").await.unwrap();
        kept.push(client);
        coming.push(tokio::spawn(gate.accept(server, number)));
        // Wait, so that the connections arrive in this order.
        let inside = number.min(2);
        until(|| handshakes.waiting() == number - inside).await;
        sleep(Duration::from_millis(20)).await;
    }
    let (mut client, server) = pair(&listener).await;
    client.write_all(b"hello").await.unwrap();
    let refused = gate.accept(server, 6).await.err().expect("no room");
    assert_eq!(refused.kind(), io::ErrorKind::ConnectionRefused);
    assert_eq!((handshakes.waiting(), handshakes.refused()), (3, 1));
    permits.add_permits(5);
    for (number, one) in (1..).zip(coming) {
        let (_, accepted) = one.await.unwrap().expect("accepted");
        assert_eq!(accepted, number);
    }
    assert_eq!((handshakes.waiting(), handshakes.refused()), (0, 1));
}

const WITHIN: Duration = Duration::from_secs(10);

fn connection() -> (DuplexStream, FirstByteTimeout<DuplexStream>) {
    let (client, server) = duplex(64);
    let idle = Arc::new(IdleConnections::new(1)).add();
    (client, FirstByteTimeout::new(server, WITHIN, idle))
}

#[tokio::test(start_paused = true)]
async fn the_oldest_idle_connection_closes_but_no_websocket_does() {
    let idle = Arc::new(IdleConnections::new(2));
    let connect = || {
        let (client, server) = duplex(64);
        (client, FirstByteTimeout::new(server, WITHIN, idle.add()))
    };
    let (mut client, mut session) = connect();
    let upgraded = b"HTTP/1.1 101 Switching Protocols\r\n";
    session.write_all(upgraded).await.unwrap();
    let mut others: Vec<_> = (0..3).map(|_| connect()).collect();
    let mut buf = [0; 64];
    let mut readable = Vec::new();
    for (client, server) in &mut others {
        client.write_all(b"GET /livez").await.unwrap();
        readable.push(server.read(&mut buf).await.is_ok());
    }
    assert_eq!(readable, [false, true, true]);
    client.write_all(b"frame").await.unwrap();
    assert_eq!(session.read(&mut buf).await.unwrap(), 5);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_accepts_no_response_can_be_replaced_too() {
    let idle = Arc::new(IdleConnections::new(1));
    let (_client, server) = duplex(64);
    let mut server = FirstByteTimeout::new(server, WITHIN, idle.add());
    let stuck = tokio::spawn(async move { server.write_all(&[0; 65]).await });
    sleep(Duration::from_millis(1)).await;
    let _newer = idle.add();
    let written = timeout(WITHIN, stuck).await.expect("an end").unwrap();
    let error = written.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::ConnectionAborted);
}

#[tokio::test(start_paused = true)]
async fn a_request_that_does_not_start_in_time_fails() {
    let (mut client, mut server) = connection();
    let mut buf = [0; 64];
    let unfinished = b"GET / HTTP/1.1\r\nhost: chat.example.org\r\n";
    client.write_all(unfinished).await.unwrap();
    assert_eq!(server.read(&mut buf).await.unwrap(), unfinished.len());
    let error = server.read(&mut buf).await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::TimedOut);
}

#[tokio::test(start_paused = true)]
async fn http2_is_refused() {
    let (mut client, mut server) = connection();
    client.write_all(b"PRI * HTTP/2").await.unwrap();
    let error = server.read(&mut [0; 64]).await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::InvalidData);
}

#[tokio::test(start_paused = true)]
async fn a_started_connection_may_be_slow() {
    let (mut client, mut server) = connection();
    let mut buf = [0; 64];
    let request = b"GET / HTTP/1.1\r\nhost: x\r\n\r\n";
    client.write_all(request).await.unwrap();
    assert_eq!(server.read(&mut buf).await.unwrap(), request.len());
    let later = tokio::spawn(async move {
        sleep(10 * WITHIN).await;
        client.write_all(b"more").await.unwrap();
        client
    });
    assert_eq!(server.read(&mut buf).await.unwrap(), 4);
    server.write_all(b"answer").await.unwrap();
    let mut client = later.await.unwrap();
    assert_eq!(client.read(&mut buf).await.unwrap(), 6);
}

#[tokio::test]
async fn sessions_leave_files_for_the_store_and_for_new_connections() {
    const UPGRADED: &[u8] = b"HTTP/1.1 101 Switching Protocols\r\n";
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let handshakes = Arc::new(Admission::new((2, 3), Duration::from_secs(600)));
    let mut gate = ConnectionGate::before(WithPermits(Arc::new(Semaphore::new(99))), handshakes);
    // 8 connections, of which 6 may be sessions.
    gate.files = FilePermits::new(FileBudget::of(16));
    let connect = || async {
        let (mut client, server) = pair(&listener).await;
        client.write_all(b"hello").await.unwrap();
        let accepted = gate.accept(server, 0).await;
        accepted.map(|(server, _)| (client, server))
    };
    let (_caller, mut call) = connect().await.unwrap();
    call.begin_call().unwrap();
    let mut sessions = Vec::new();
    for _ in 0..5 {
        let (client, mut server) = connect().await.unwrap();
        server.write_all(UPGRADED).await.unwrap();
        sessions.push((client, server));
    }

    let (_first, mut older) = connect().await.unwrap();
    assert!(older.write_all(UPGRADED).await.is_err());
    older.write_all(b"HTTP/1.1 200 OK\r\n").await.unwrap();
    let (_second, _newer) = connect().await.unwrap();
    let replaced = older.flush().await.unwrap_err();
    assert_eq!(replaced.kind(), io::ErrorKind::ConnectionAborted);
    assert!(connect().await.is_err());

    drop((older, call));
    let (_third, mut next) = connect().await.unwrap();
    next.write_all(UPGRADED).await.unwrap();
}

/// A connection that sends nothing, from an address that is not loopback. It is no real socket.
struct Silent(u8);

impl Socket for Silent {
    const TAKES_FILE: bool = true;

    fn remote(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr::from(([192, 0, 2, self.0], 1)))
    }

    fn poll_first_byte(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Pending
    }
}

impl Accept<Silent, usize> for WithPermits {
    type Stream = DuplexStream;
    type Service = usize;
    type Future = std::future::Pending<io::Result<(DuplexStream, usize)>>;

    fn accept(&self, _: Silent, _: usize) -> Self::Future {
        std::future::pending()
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_address_leaves_files_for_others_and_closes_no_connection() {
    let handshakes = Arc::new(Admission::new((2, 3), Duration::from_secs(600)));
    let mut gate = ConnectionGate::before(WithPermits(Arc::new(Semaphore::new(0))), handshakes);
    gate.files = FilePermits::new(FileBudget::of(1_024));
    let mut download = gate.idle.add();
    let mut waiting = Vec::new();
    let mut admits = |address| {
        let mut accepting = gate.accept(Silent(address), 0);
        let is_waiting = (&mut accepting).now_or_never().is_none();
        waiting.push(accepting);
        is_waiting
    };
    // All 512 files, apart from half of the 128 spare ones.
    assert_eq!((0..600).filter(|_| admits(1)).count(), 448);
    assert!(admits(2));
    let replaced = poll_fn(|cx| download.poll_replaced(cx));
    assert!(replaced.now_or_never().is_none());
}
