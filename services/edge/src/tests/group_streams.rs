//! Separate streams for groups, over QUIC.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use folkmoot_transport::{
    Connection, Dial, EdgeCertificate, FrameRecv, FramedStream, Listener, QuicConfig, QuicEndpoint,
    QuicOptions, Trust,
};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ClientFrame, Deliver, Hello, Resume, ServerFrame, StreamHeader};
use folkmoot_wire::{GroupId, version};
use prost::Message;
use tokio::time::timeout;

use super::client::{Client, hello};
use super::limits::talkative;
use super::world::World;

/// A timeout that only a failure exceeds.
const LATE: Duration = Duration::from_secs(20);

/// Connects to the edge of the world over QUIC.
struct Wire {
    connection: Arc<dyn Connection>,
    first: FramedStream,
    _ends: [Arc<QuicEndpoint>; 2],
}

async fn wire(world: &World) -> Wire {
    let any = (Ipv4Addr::LOCALHOST, 0).into();
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap();
    let names = ["localhost".to_owned()];
    let edge = EdgeCertificate::self_signed(&names, now, Duration::from_secs(3600)).unwrap();
    let trust = Trust::Pinned(edge.fingerprint());
    let server = QuicEndpoint::bind(QuicConfig {
        bind: any,
        edge: Some(edge),
        identity: None,
        trust: None,
        options: QuicOptions::default(),
    });
    let client = QuicEndpoint::bind(QuicConfig::client(trust, any)).unwrap();
    let server = server.unwrap();
    let (dialled, accepted) = tokio::join!(
        client.dial_client(server.local(), "localhost"),
        server.accept()
    );
    world.edge().serve(accepted.unwrap());
    let connection = dialled.unwrap();
    Wire {
        first: connection.open().await.unwrap(),
        connection,
        _ends: [server, client],
    }
}

async fn next(rx: &mut dyn FrameRecv) -> Body {
    let frame = timeout(LATE, rx.recv()).await.expect("no frame arrived");
    let frame = frame.unwrap().expect("the stream ended");
    ServerFrame::decode(frame).unwrap().body.unwrap()
}

async fn deliver(rx: &mut dyn FrameRecv) -> Deliver {
    match next(rx).await {
        Body::Deliver(deliver) => deliver,
        other => panic!("expected a delivery, got {other:?}"),
    }
}

impl Wire {
    async fn hello(&mut self, hello: Hello) -> Vec<String> {
        let frame = ClientFrame {
            id: 1,
            request: Some(Request::Hello(hello)),
        };
        let frame = Bytes::from(frame.encode_to_vec());
        self.first.tx.send(frame).await.unwrap();
        match next(&mut *self.first.rx).await {
            Body::Welcome(welcome) => welcome.features,
            other => panic!("expected a Welcome, got {other:?}"),
        }
    }

    /// The next stream that the edge opens, after its header.
    async fn stream(&self) -> (StreamHeader, Box<dyn FrameRecv>) {
        let accepted = timeout(LATE, self.connection.accept_one_way()).await;
        let mut rx = accepted.expect("no stream arrived").unwrap().unwrap();
        match next(&mut *rx).await {
            Body::StreamHeader(header) => (header, rx),
            other => panic!("expected a header, got {other:?}"),
        }
    }
}

/// The groups of ann, and the resume points that activate them.
async fn groups(ann: &mut Client) -> ([GroupId; 2], Hello) {
    let busy = ann.create("busy", |_| {}).await;
    let calm = ann.create("calm", |_| {}).await;
    let resume = |group: GroupId| Resume {
        group: group.to_bytes(),
        ..Resume::default()
    };
    let hello = Hello {
        device: 2,
        active: vec![resume(busy), resume(calm)],
        ..hello("ann")
    };
    ([busy, calm], hello)
}

/// The stream of one group is blocked, with more data than the connection and the queue can
/// hold. Messages of another group still arrive.
#[tokio::test]
async fn a_blocked_stream_does_not_delay_other_groups() {
    let world = World::with(talkative());
    let mut ann = Client::connect(&world, "ann").await;
    let ([busy, calm], mut hello) = groups(&mut ann).await;
    let mut wire = wire(&world).await;
    hello.features.push(version::STREAMS.to_owned());
    let features = wire.hello(hello).await;
    assert!(features.iter().any(|feature| feature == version::STREAMS));

    for group in [busy, calm] {
        ann.say(group, "by the first stream").await;
        while deliver(&mut *wire.first.rx).await.group != group.to_bytes() {}
    }
    let mut streams = BTreeMap::new();
    for (group, barriers) in [(busy, 1), (calm, 2)] {
        ann.say(group, "by its own").await;
        let (header, mut rx) = wire.stream().await;
        assert_eq!(header.barriers, barriers, "after the earlier messages");
        let first = deliver(&mut *rx).await;
        assert_eq!(first.group, group.to_bytes());
        streams.insert(group, (first.covers.unwrap().to, rx));
    }
    let long = "long ".repeat(8_000);
    let mut last = 0;
    for _ in 0..80 {
        last = ann.say(busy, &long).await;
    }
    let (_, rx) = streams.get_mut(&calm).unwrap();
    for line in 0..10 {
        let seq = ann.say(calm, &format!("line {line}")).await;
        while deliver(&mut **rx).await.covers.unwrap().to < seq {}
    }
    // The delayed messages arrive later, or a gap replaces them.
    let (known, rx) = streams.get_mut(&busy).unwrap();
    let mut gaps = 0;
    while *known < last {
        match next(&mut **rx).await {
            Body::Deliver(deliver) => {
                let covers = deliver.covers.unwrap();
                assert_eq!(covers.from, *known + 1, "entries are missing without a gap");
                *known = covers.to;
            }
            Body::Gap(gap) => {
                gaps += 1;
                *known = gap.head.unwrap().seq;
            }
            _ => {}
        }
    }
    assert!(gaps > 0, "the stream was not blocked");
}

/// Older clients use a single stream.
#[tokio::test]
async fn a_client_without_the_feature_gets_no_separate_streams() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let ([busy, calm], hello) = groups(&mut ann).await;
    let mut wire = wire(&world).await;
    assert!(
        !wire
            .hello(hello)
            .await
            .contains(&version::STREAMS.to_owned())
    );
    for group in [busy, calm] {
        ann.say(group, "first").await;
        loop {
            match next(&mut *wire.first.rx).await {
                Body::Deliver(deliver) if deliver.group == group.to_bytes() => break,
                Body::Barrier(_) | Body::StreamHeader(_) => {
                    panic!("the client did not request streams")
                }
                _ => {}
            }
        }
    }
}
