use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicBool, AtomicU64};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_transport::{ConnectionStats, FramedStream, PeerKind, Result, TransportError};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, RegionId, Slot};
use futures_util::FutureExt;
use parking_lot::Mutex;

use super::*;
use crate::outbound::Limits;

#[derive(Debug)]
struct Link {
    carrier: Carrier,
    is_full: AtomicBool,
    written: Mutex<Vec<Bytes>>,
    received: AtomicU64,
}

#[async_trait]
impl Connection for Link {
    fn peer(&self) -> &PeerKind {
        &PeerKind::Client
    }

    fn remote(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, 1).into()
    }

    fn kind(&self) -> Carrier {
        self.carrier
    }

    async fn open(&self) -> Result<FramedStream> {
        Err(TransportError::Unsupported("clients open streams"))
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        Ok(None)
    }

    fn try_send(&self, frames: &[Bytes]) -> bool {
        let has_room = !self.is_full.load(Ordering::SeqCst);
        if has_room {
            self.written.lock().extend_from_slice(frames);
        }
        has_room
    }

    fn close(&self, _: u32, _: &str) {}

    async fn closed(&self) -> TransportError {
        TransportError::ClosedHere
    }

    fn stats(&self) -> ConnectionStats {
        ConnectionStats {
            wire_received: self.received.load(Ordering::SeqCst),
            ..ConnectionStats::default()
        }
    }
}

struct Client {
    link: Arc<Link>,
    outbound: Arc<Outbound>,
}

impl Client {
    /// Its writer waits for frames.
    fn over(carrier: Carrier) -> Self {
        let link = Arc::new(Link {
            carrier,
            is_full: AtomicBool::new(false),
            written: Mutex::default(),
            received: AtomicU64::new(0),
        });
        let connection: Arc<dyn Connection> = link.clone();
        let outbound = Arc::new(Outbound::new(Limits::default(), false).over(&connection));
        assert!(outbound.take(|_| true).is_none());
        Self { link, outbound }
    }

    fn push(&self, sessions: usize, text: &'static str) -> Option<Turn> {
        let turn = Turn::among(sessions, &self.outbound);
        let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
        self.outbound.push(group, &Head::default(), text.into());
        turn
    }

    fn is_woken(&self) -> bool {
        self.outbound.filled().now_or_never().is_some()
    }

    fn take(&self) -> Vec<Bytes> {
        let batch = self.outbound.take(|_| true);
        batch.map(|batch| batch.frames).unwrap_or_default()
    }
}

#[test]
fn the_writers_of_a_small_group_wake_at_once() {
    for (carrier, sessions) in [(Carrier::WebSocket, FEW), (Carrier::Quic, CROWD)] {
        let client = Client::over(carrier);
        assert!(client.push(sessions, "one").is_none());
        assert!(client.is_woken());
    }
}

#[tokio::test]
async fn pushes_wait_for_their_turn_and_replies_do_not() {
    let client = Client::over(Carrier::Quic);
    let turn = client.push(CROWD + 1, "one");
    assert!(client.push(CROWD + 1, "two").is_none());
    assert!(!client.is_woken());
    client.outbound.reply("pong".into()).await;
    assert!(client.is_woken());
    drop(turn);
    assert!(client.is_woken());
}

#[test]
fn a_turn_writes_for_an_idle_writer_and_never_overtakes_a_busy_one() {
    let client = Client::over(Carrier::WebSocket);
    let write = |text| client.push(FEW + 1, text).unwrap().write();
    write("one");
    assert!(!client.is_woken());
    assert_eq!(client.outbound.bytes(), 0);

    client.link.is_full.store(true, Ordering::SeqCst);
    write("two");
    write("three");
    assert!(client.is_woken());
    assert_eq!(client.take(), ["two", "three"]);

    client.link.is_full.store(false, Ordering::SeqCst);
    write("four");
    assert!(client.is_woken());
    assert_eq!(client.take(), ["four"]);

    assert!(client.take().is_empty());
    write("five");
    assert_eq!(*client.link.written.lock(), ["one", "five"]);
    assert_eq!(client.outbound.bytes(), 0);
}

#[test]
fn a_turn_writes_nothing_once_the_queue_is_closed() {
    let client = Client::over(Carrier::WebSocket);
    let turn = client.push(FEW + 1, "one").unwrap();
    client.outbound.close();
    turn.write();
    assert!(client.link.written.lock().is_empty());
    assert_eq!(client.take(), ["one"]);
}

#[tokio::test(start_paused = true)]
async fn a_crowd_goes_on_when_it_acknowledges_or_has_waited_too_long() {
    let (sender, receiver) = channel();
    let window = UNACKNOWLEDGED * WRITERS;
    let crowd: Vec<_> = (0..window + 3 * WRITERS)
        .map(|_| Client::over(Carrier::Quic))
        .collect();
    sender.send(crowd.iter().filter_map(|one| one.push(CROWD + 1, "news")));
    tokio::spawn(receiver.run());
    let woken_after = async |wait| {
        sleep(wait).await;
        crowd.iter().filter(|one| one.is_woken()).count()
    };
    assert_eq!(woken_after(2 * LOOK_EVERY).await, window);

    let acknowledge = |one: &Client| one.link.received.store(30, Ordering::SeqCst);
    acknowledge(&crowd[WRITERS - 1]);
    assert_eq!(woken_after(2 * LOOK_EVERY).await, 0);
    crowd[..WRITERS].iter().step_by(2).for_each(acknowledge);
    assert_eq!(woken_after(2 * LOOK_EVERY).await, WRITERS);
    assert_eq!(woken_after(ACKNOWLEDGED_WITHIN).await, 2 * WRITERS);
}
