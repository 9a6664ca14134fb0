//! The messages of browsers without a WebSocket, as frames in streams of bytes.

use std::net::SocketAddr;

use bytes::Bytes;
use folkmoot_transport::WsOptions;
use folkmoot_transport::ws::{PING, accept_bytes, frame};
use futures_util::stream::{self, StreamExt};
use tokio::sync::mpsc;

#[tokio::test]
async fn frames_pings_and_the_reason_of_the_end_arrive() {
    let (bytes, incoming) = mpsc::channel(8);
    let incoming = stream::unfold(incoming, |mut incoming| async move {
        Some((Ok(incoming.recv().await?), incoming))
    });
    let remote = SocketAddr::from(([127, 0, 0, 1], 1));
    let (connection, mut outgoing) = accept_bytes(incoming, remote, &WsOptions::default());
    let mut stream = connection.accept().await.unwrap().unwrap();
    let sent = [frame(b"one"), PING, frame(b"two")].concat();
    for part in sent.chunks(5) {
        bytes.send(Bytes::copy_from_slice(part)).await.unwrap();
    }
    for expected in ["one", "two"] {
        let frame = stream.rx.recv().await.unwrap().unwrap();
        assert_eq!(frame, expected);
    }
    stream.tx.send(Bytes::from_static(b"three")).await.unwrap();
    assert_eq!(outgoing.next().await.unwrap(), frame(b"three"));
    connection.close(302, "draining");
    let close = outgoing.next().await.unwrap();
    assert_eq!(close[..6], [128, 0, 0, 14, 16, 206]);
    assert_eq!(close[6..], *b"302 draining");
    drop((bytes, stream, connection));
    assert_eq!(outgoing.next().await, None);
    // A client that polls can ask again after the end.
    assert_eq!(outgoing.next().await, None);
}

#[tokio::test]
async fn the_end_of_the_bytes_ends_the_session() {
    for (sent, ends_well) in [(frame(b"one"), true), (frame(b"one").slice(..6), false)] {
        let incoming = stream::iter([Ok(sent)]);
        let remote = SocketAddr::from(([127, 0, 0, 1], 1));
        let (connection, _outgoing) = accept_bytes(incoming, remote, &WsOptions::default());
        let mut stream = connection.accept().await.unwrap().unwrap();
        if ends_well {
            assert_eq!(stream.rx.recv().await.unwrap().unwrap(), "one");
        }
        assert_eq!(stream.rx.recv().await.is_ok(), ends_well);
    }
}

#[tokio::test]
async fn every_write_to_a_client_that_has_left_is_an_error() {
    let remote = SocketAddr::from(([127, 0, 0, 1], 1));
    let (connection, outgoing) = accept_bytes(stream::pending(), remote, &WsOptions::default());
    let mut stream = connection.accept().await.unwrap().unwrap();
    drop(outgoing);
    for _ in 0..3 {
        assert!(stream.tx.send(Bytes::from_static(b"late")).await.is_err());
    }
    assert!(stream.tx.finish().await.is_err());
}
