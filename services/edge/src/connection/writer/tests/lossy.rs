//! Measures the delays on a connection that loses packets, with and without separate streams for
//! busy groups.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use folkmoot_transport::{
    Connection, Dial, EdgeCertificate, FrameRecv, FramedStream, Listener, QuicConfig, QuicEndpoint,
    Trust,
};
use futures_util::future::join_all;
use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::time::{Instant, interval, sleep_until, timeout};

use super::{Limits, Outbound, STALL, push, write};

/// The delay in each direction.
const DELAY: Duration = Duration::from_millis(50);
/// Percentage of lost packets towards the client.
const LOST: u64 = 3;
const TICK: Duration = Duration::from_millis(10);
/// Meaningful results need 5,000 ticks and ten sessions.
const TICKS: u64 = 200;
const SESSIONS: u64 = 2;
/// Number of first packets that are never lost, so that the handshake meets its deadline.
const SURE: u64 = 20;
/// The size of a delivery, in bytes.
const FRAME: usize = 250;

/// Forwards packets after a delay, and drops some.
async fn carry(from: Arc<UdpSocket>, to: Arc<UdpSocket>, lost: u64, mut random: u64) {
    let (late, mut due) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
    tokio::spawn(async move {
        while let Some((at, packet)) = due.recv().await {
            sleep_until(at).await;
            let _ = to.send(&packet).await;
        }
    });
    let (mut buffer, mut packets) = ([0; 2_048], 0);
    while let Ok(len) = from.recv(&mut buffer).await {
        random = random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        packets += 1;
        if packets <= SURE || (random >> 33) % 100 >= lost {
            let _ = late.send((Instant::now() + DELAY, buffer[..len].to_vec()));
        }
    }
}

/// Returns the address at which one client reaches `edge` over a lossy path.
async fn lossy(edge: SocketAddr, random: u64) -> SocketAddr {
    let any = (Ipv4Addr::LOCALHOST, 0);
    let near = Arc::new(UdpSocket::bind(any).await.unwrap());
    let far = Arc::new(UdpSocket::bind(any).await.unwrap());
    far.connect(edge).await.unwrap();
    let address = near.local_addr().unwrap();
    tokio::spawn(async move {
        let (_, client) = near.peek_from(&mut [0; 1]).await.unwrap();
        near.connect(client).await.unwrap();
        tokio::spawn(carry(Arc::clone(&near), Arc::clone(&far), 0, random));
        carry(far, near, LOST, random).await;
    });
    address
}

/// A connection over a lossy path: the ends of the client and of the edge, and their endpoints.
async fn ends(random: u64) -> ([Arc<dyn Connection>; 2], [Arc<QuicEndpoint>; 2]) {
    let any = (Ipv4Addr::LOCALHOST, 0).into();
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap();
    let names = ["localhost".to_owned()];
    let edge = EdgeCertificate::self_signed(&names, now, Duration::from_secs(3_600)).unwrap();
    let trust = Trust::Pinned(edge.fingerprint());
    let server = QuicEndpoint::bind(QuicConfig {
        edge: Some(edge),
        ..QuicConfig::client(trust.clone(), any)
    });
    let (server, client) = (
        server.unwrap(),
        QuicEndpoint::bind(QuicConfig::client(trust, any)),
    );
    let (client, path) = (client.unwrap(), lossy(server.local(), random).await);
    let (dialled, accepted) = tokio::join!(client.dial_client(path, "localhost"), server.accept());
    ([dialled.unwrap(), accepted.unwrap()], [client, server])
}

/// The group and the delay of each received delivery.
type Received = mpsc::UnboundedSender<(usize, Duration)>;

async fn receive(mut rx: Box<dyn FrameRecv>, start: Instant, received: Received) {
    while let Ok(Some(frame)) = rx.recv().await {
        // Barriers and headers are small.
        if let Some((said, rest)) = frame.split_first_chunk()
            && let Some(group) = rest.first().filter(|_| frame.len() == FRAME)
        {
            let said = Duration::from_micros(u64::from_be_bytes(*said));
            let _ = received.send((usize::from(*group), start.elapsed() - said));
        }
    }
}

/// The delays in two groups, which send once in `every` ticks.
async fn session(streams: bool, random: u64, every: [u64; 2]) -> [Vec<Duration>; 2] {
    let ([client, edge], _ends) = ends(random).await;
    let FramedStream { mut tx, rx } = client.open().await.unwrap();
    tx.send(Bytes::from("Hello")).await.unwrap();
    let first = edge.accept().await.unwrap().unwrap();
    let outbound = Arc::new(Outbound::new(Limits::default(), streams));
    tokio::spawn(write(Arc::clone(&outbound), edge, first.tx, STALL));

    let (received, mut receiving) = mpsc::unbounded_channel();
    let start = Instant::now();
    tokio::spawn(receive(rx, start, received.clone()));
    tokio::spawn(async move {
        while let Ok(Some(rx)) = client.accept_one_way().await {
            tokio::spawn(receive(rx, start, received.clone()));
        }
    });
    let (mut ticks, mut said) = (interval(TICK), 0);
    for tick in 0..TICKS {
        ticks.tick().await;
        for group in [0, 1] {
            if tick % every[group] == group as u64 {
                let mut frame = vec![group as u8; FRAME];
                let now = start.elapsed().as_micros() as u64;
                frame[..8].copy_from_slice(&now.to_be_bytes());
                push(&outbound, group as u8, tick, frame.into());
                said += 1;
            }
        }
    }
    let mut delays = [Vec::new(), Vec::new()];
    for _ in 0..said {
        let received = timeout(STALL, receiving.recv()).await;
        let (group, delay) = received.expect("a delivery is missing").unwrap();
        delays[group].push(delay);
    }
    delays
}

async fn table(what: &str, every: [u64; 2]) {
    let runs = |streams| join_all((0..SESSIONS).map(move |random| session(streams, random, every)));
    let (one, own) = tokio::join!(runs(false), runs(true));
    for (way, runs) in [("one stream", one), ("own streams", own)] {
        for group in 0..2 {
            let mut all: Vec<_> = runs.iter().flat_map(|run| &run[group]).collect();
            all.sort();
            let at = |share: usize| all[all.len() * share / 1_000].as_millis();
            let late = all.iter().filter(|delay| ***delay > 2 * DELAY).count();
            println!(
                "{what}, group {group}, {way}: p50 {} p90 {} p95 {} p99 {} p99.9 {} ms, {:.1} % late, of {}",
                at(500),
                at(900),
                at(950),
                at(990),
                at(999),
                late as f64 * 100.0 / all.len() as f64,
                all.len(),
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn all_deliveries_arrive_despite_lost_packets() {
    tokio::join!(table("both busy", [4, 4]), table("one busy", [2, 50]));
}
