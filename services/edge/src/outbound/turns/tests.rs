use std::net::{Ipv4Addr, SocketAddr};
use std::pin::pin;
use std::sync::atomic::{AtomicBool, AtomicU64};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_transport::{FramedStream, PeerKind, Result, TransportError};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, RegionId, Slot};
use futures_util::{FutureExt, poll};
use parking_lot::Mutex;

use super::*;
use crate::outbound::Limits;

#[derive(Debug)]
struct Link {
    carrier: Carrier,
    is_full: AtomicBool,
    written: Mutex<Vec<Bytes>>,
    sent: AtomicU64,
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
            wire_sent: self.sent.load(Ordering::SeqCst),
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
            sent: AtomicU64::new(0),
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
async fn the_pace_of_a_crowd_rises_until_packets_are_sent_again() {
    let (fewest, most) = PACED_WRITERS.into_inner();
    let (sender, receiver) = channel();
    let crowd: Vec<_> = (0..40_000).map(|_| Client::over(Carrier::Quic)).collect();
    sender.send(crowd.iter().filter_map(|one| one.push(CROWD + 1, "news")));
    let (mut task, mut woken) = (pin!(receiver.run()), 0);
    // Returns the size of the last turn. After each, the recent clients do the same.
    let mut turns = async |count: usize, act: fn(&Link) -> Option<&AtomicU64>| {
        let mut size = 0;
        for _ in 0..count {
            assert!(poll!(tokio::task::unconstrained(task.as_mut())).is_pending());
            let waiting = crowd[woken..].iter();
            size = waiting.take_while(|one| one.is_woken()).count();
            woken += size;
            let recent = &crowd[woken.saturating_sub(3 * most)..woken];
            for counter in recent.iter().filter_map(|one| act(&one.link)) {
                counter.fetch_add(30, Ordering::SeqCst);
            }
            tokio::time::advance(TURN_EVERY).await;
        }
        size
    };
    assert_eq!(turns(1, |link| Some(&link.received)).await, fewest);
    assert_eq!(turns(100, |link| Some(&link.received)).await, most);
    assert_eq!(turns(20, |link| Some(&link.sent)).await, fewest);
    assert_eq!(turns(100, |link| Some(&link.received)).await, most);
    // Clients that are gone slow the others down a little, and never stop them.
    assert_eq!(turns(250, |_| None).await, most * 3 / 4);
}
