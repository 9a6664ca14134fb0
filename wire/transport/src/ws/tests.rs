use std::assert_matches;
use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use folkmoot_wire::limits;
use futures_util::{SinkExt, StreamExt, stream};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::Role;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};

use super::close::{decode, encode};
use super::connection::WsConnection;
use super::direct::SharedStream;
use super::shared::{In, InStream, Out, OutSink};
use crate::counters::Counters;
use crate::error::TransportError;
use crate::port::{Connection, PeerKind};

fn round(code: u32, reason: &str) -> Option<TransportError> {
    let (close, text) = encode(code, reason);
    assert!((4000..5000).contains(&close));
    assert!(text.len() <= 123);
    decode(Some((close, &text)))
}

#[test]
fn codes_and_reasons_survive_a_close_frame() {
    for (code, reason) in [(0, ""), (106, "going away"), (999, "x"), (70_000, "large")] {
        let closed = TransportError::Closed {
            code,
            reason: reason.into(),
        };
        assert_eq!(round(code, reason), Some(closed));
    }
}

#[test]
fn a_long_reason_is_truncated_between_characters() {
    let Some(TransportError::Closed { code, reason }) = round(101, &"é".repeat(200)) else {
        panic!("not closed");
    };
    assert_eq!(code, 101);
    assert!(reason.chars().all(|c| c == 'é') && !reason.is_empty());
}

#[test]
fn foreign_close_frames_are_understood() {
    assert_eq!(decode(None), None);
    assert_eq!(decode(Some((1000, ""))), None);
    assert_eq!(decode(Some((1001, "tab closed"))), None);
    let closed = |code, reason: &str| {
        Some(TransportError::Closed {
            code,
            reason: reason.into(),
        })
    };
    assert_eq!(decode(Some((1009, "big"))), closed(101, "big"));
    assert_eq!(decode(Some((4106, "bye bye"))), closed(106, "bye bye"));
    assert_matches!(decode(Some((1011, ""))), Some(TransportError::Lost { .. }));
}

#[tokio::test]
async fn sending_after_an_error_fails_again() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let addr = listener.local_addr().unwrap();
    let (client, accepted) = tokio::join!(TcpStream::connect(addr), listener.accept());
    drop(accepted.unwrap());
    let plain = MaybeTlsStream::Plain(client.unwrap());
    let socket = WebSocketStream::from_raw_socket(plain, Role::Client, None).await;
    let (mut sink, _stream) = super::client::halves(socket);
    let frame = || Out::Frame(vec![0; 256 * 1024].into());
    let mut failed = sink.send(frame()).await.is_err();
    // The first messages may fit into the socket's buffer.
    for _ in 0..100 {
        failed |= sink.send(frame()).await.is_err();
    }
    assert!(failed);
    let closed = sink.send(Out::Close(4_000, "goodbye".into())).await;
    assert!(closed.is_err());
}

/// Proxies end a connection on which nothing happens for a minute, and a hidden browser tab sends
/// a frame only once a minute.
#[tokio::test(start_paused = true)]
async fn a_server_pings_a_quiet_client() {
    let (tx, mut sent) = mpsc::unbounded_channel();
    let sink = futures_util::sink::unfold(tx, |tx, out: Out| async move {
        let _ = tx.send((Instant::now(), out));
        Ok::<_, TransportError>(tx)
    });
    let began = Instant::now();
    let (beat, minute) = (limits::HEARTBEAT, limits::HEARTBEAT * 2);
    // A tab that is visible for two heartbeats, and then hidden.
    let frames = stream::iter([beat, beat, minute, minute]).then(|pause| async move {
        tokio::time::sleep(pause).await;
        Ok(In::Frame("Ping".into()))
    });
    let halves = (Box::pin(sink) as _, Box::pin(frames) as _);
    let client = "127.0.0.1:1".parse().unwrap();
    let counters = Counters::new();
    let connection = WsConnection::new(PeerKind::Client, client, 64, counters, halves);
    let mut stream = connection.accept().await.unwrap().unwrap();
    while stream.rx.recv().await.is_ok() {}
    let mut pings = Vec::new();
    while let Ok(Some((at, Out::Ping))) = timeout(beat, sent.recv()).await {
        pings.push(at - began);
    }
    let first = minute + super::PING_AFTER;
    assert_eq!(pings, [first, first + minute]);
}

/// The library would keep a buffer of the size of its largest write.
#[tokio::test]
async fn the_frames_of_a_server_bypass_the_library_also_at_a_slow_client() {
    let (near, far) = tokio::io::duplex(1_000);
    let (near, writer) = SharedStream::new(near);
    let library = WebSocketStream::from_raw_socket(near, Role::Server, None).await;
    let mut client = WebSocketStream::from_raw_socket(far, Role::Client, None).await;
    let through_library = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&through_library);
    let sink: OutSink = Box::pin(library.with(move |_: Out| {
        counter.fetch_add(1, Ordering::SeqCst);
        ready(Ok::<_, TransportError>(Message::Ping(Bytes::new())))
    }));
    let silent: InStream = Box::pin(stream::pending());
    let (remote, max) = ("127.0.0.1:1".parse().unwrap(), limits::CLIENT_FRAME_MAX);
    let halves = (sink, silent);
    let connection = WsConnection::new(PeerKind::Client, remote, max, Counters::new(), halves);
    let connection = connection.with_direct(Some(writer));
    let mut stream = connection.accept().await.unwrap().unwrap();

    let frame = |n: usize| Bytes::from(vec![n as u8; [1, 9_000, 126, 70_000][n % 4]]);
    let frames: Vec<Bytes> = (1..12).map(frame).collect();
    // Only a part of this frame fits into the pipe.
    assert!(connection.try_send(&frames[..1]));
    let read = async {
        for sent in &frames {
            let received = client.next().await.unwrap().unwrap();
            assert_eq!(received, Message::Binary(sent.clone()));
        }
    };
    let (written, ()) = tokio::join!(stream.tx.send_many(&frames[1..]), read);
    written.unwrap();
    assert_eq!(through_library.load(Ordering::SeqCst), 0);
    assert_eq!(connection.stats().frames_sent, 11);
}
