use std::net::Ipv4Addr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustls::pki_types::ServerName;
use tokio::io::{AsyncReadExt, AsyncWriteExt, split};
use tokio::net::TcpListener;
use tokio_rustls::TlsConnector;
use tokio_rustls::client;

use super::*;
use crate::tls::{EdgeCertificate, Trust, https_server, web_client};

fn edge() -> EdgeCertificate {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    let life = Duration::from_secs(3600);
    EdgeCertificate::self_signed(&["localhost".to_owned()], now, life).unwrap()
}

/// Both ends of a connection. The client's end has no TLS.
async fn sockets() -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let addr = listener.local_addr().unwrap();
    let (client, server) = tokio::join!(TcpStream::connect(addr), listener.accept());
    (client.unwrap(), server.unwrap().0)
}

async fn pair() -> (client::TlsStream<TcpStream>, TlsStream) {
    let edge = edge();
    let (client, server) = sockets().await;
    let trust = Trust::Pinned(edge.fingerprint());
    let connector = TlsConnector::from(Arc::new(web_client(&trust).unwrap()));
    let name = ServerName::try_from("localhost").unwrap();
    let config = Arc::new(https_server(&edge).unwrap());
    let (client, server) = tokio::join!(
        connector.connect(name, client),
        TlsStream::accept(server, config)
    );
    (client.unwrap(), server.unwrap())
}

fn kept(stream: &TlsStream) -> usize {
    stream.incomplete.capacity() + stream.plain.0.capacity() + stream.sealed.0.capacity()
}

/// Bytes that differ by position.
fn text(len: usize) -> Vec<u8> {
    (0..len).map(|at| (at / 7 + at / 1000) as u8).collect()
}

#[tokio::test]
async fn both_sides_send_much_at_the_same_time_and_no_buffer_remains() {
    let (client, server) = pair().await;
    assert!(server.tcp.nodelay().unwrap());
    assert_eq!(kept(&server), 0);
    let said = text(3_000_000);
    let (mut their_rx, mut their_tx) = split(client);
    let (mut our_rx, mut our_tx) = split(server);
    let hear = |all: Vec<u8>, said: &[u8]| assert!(all == said, "{} bytes", all.len());
    tokio::join!(
        async {
            their_tx.write_all(&said).await.unwrap();
            their_tx.shutdown().await.unwrap();
        },
        async {
            for part in said.chunks(70_001) {
                our_tx.write_all(part).await.unwrap();
            }
            our_tx.flush().await.unwrap();
        },
        async {
            let mut all = vec![0; said.len()];
            their_rx.read_exact(&mut all).await.unwrap();
            hear(all, &said);
        },
        async {
            // In parts smaller than records.
            let mut all = Vec::new();
            let mut part = [0; 5_000];
            loop {
                match our_rx.read(&mut part).await.unwrap() {
                    0 => break,
                    len => all.extend_from_slice(&part[..len]),
                }
            }
            hear(all, &said);
        },
    );
    let mut server = our_rx.unsplit(our_tx);
    assert_eq!(kept(&server), 0);
    server.shutdown().await.unwrap();
    assert_eq!(
        their_rx.read(&mut [0; 9]).await.unwrap(),
        0,
        "the server closed TLS"
    );
}

#[tokio::test]
async fn keys_can_change_during_a_connection() {
    let (mut client, mut server) = pair().await;
    let mut heard = [0; 5];
    for _ in 0..3 {
        client.get_mut().1.refresh_traffic_keys().unwrap();
        client.write_all(b"hello").await.unwrap();
        client.flush().await.unwrap();
        server.read_exact(&mut heard).await.unwrap();
        assert_eq!(&heard, b"hello");
        server.write_all(b"there").await.unwrap();
        server.flush().await.unwrap();
        client.read_exact(&mut heard).await.unwrap();
        assert_eq!(&heard, b"there");
    }
}

#[tokio::test]
async fn a_connection_without_a_proper_end_is_an_error() {
    let (mut client, mut server) = pair().await;
    // Dropping the client would reset the connection, because it has not read the session
    // tickets.
    client.get_mut().0.shutdown().await.unwrap();
    let error = server.read(&mut [0; 9]).await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof);
}

#[tokio::test]
async fn a_client_without_tls_receives_an_alert() {
    let config = Arc::new(https_server(&edge()).unwrap());
    // A record with the first byte of a hello message of 256 bytes.
    let begun: [u8; 10] = [22, 3, 1, 0, 5, 1, 0, 1, 0, 3];
    for before in [0, begun.len()] {
        let (mut client, server) = sockets().await;
        client.write_all(&begun[..before]).await.unwrap();
        client.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
        let accepted = TlsStream::accept(server, Arc::clone(&config)).await;
        let error = accepted.err().unwrap();
        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        let mut told = Vec::new();
        // A reset may follow, because the server did not read everything.
        let _ = client.read_to_end(&mut told).await;
        assert_eq!(told.first(), Some(&21), "an alert");
    }
}

#[tokio::test]
async fn after_an_invalid_record_the_server_sends_nothing() {
    let (mut client, mut server) = pair().await;
    client.get_mut().0.write_all(&[0; 100]).await.unwrap();
    let error = server.read(&mut [0; 9]).await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::InvalidData);
    let error = server.write_all(b"there").await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::BrokenPipe);
    let error = client.read(&mut [0; 9]).await.unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::InvalidData, "an alert");
}
