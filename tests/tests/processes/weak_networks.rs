//! What a phone sends and receives, counted in front of the node.

use std::assert_matches;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use folkmoot_client::{
    Carrier, Client, ClientBuilder, ClientError, Group, NewGroup, PHONE_KEEP_ALIVE, SqliteStore,
    View,
};
use tokio::net::UdpSocket;
use tokio::time::timeout;

use super::node::Node;
use super::people::{connect, runtime, until};
use super::tentative::PATIENCE;

/// The headers of IPv4 and UDP.
const HEADER_BYTES: u64 = 28;
/// What a phone in front needs for two minutes without news, at most: five heartbeats of three
/// packets. The test does not wait for them.
const IDLE_BYTES: u64 = 5 * 3 * 100;

/// Forwards the packets of one device, and counts those of both directions.
pub struct Counter {
    address: SocketAddr,
    packets: AtomicU64,
    bytes: AtomicU64,
    /// Whether the packets of the node get lost.
    pub loses_answers: AtomicBool,
}

impl Counter {
    pub async fn before(node: &Node) -> Arc<Self> {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a socket");
        let edge: SocketAddr = node.at.listen.parse().expect("an address");
        let counter = Arc::new(Self {
            address: socket.local_addr().expect("an address"),
            packets: AtomicU64::new(0),
            bytes: AtomicU64::new(0),
            loses_answers: AtomicBool::new(false),
        });
        tokio::spawn(Arc::clone(&counter).forward(socket, edge));
        counter
    }

    async fn forward(self: Arc<Self>, socket: UdpSocket, edge: SocketAddr) {
        let (mut packet, mut device) = (vec![0; 65_535], self.address);
        while let Ok((len, from)) = socket.recv_from(&mut packet).await {
            if from != edge {
                device = from;
            } else if self.loses_answers.load(Relaxed) {
                continue;
            }
            self.packets.fetch_add(1, Relaxed);
            self.bytes.fetch_add(len as u64 + HEADER_BYTES, Relaxed);
            let to = if from == edge { device } else { edge };
            // QUIC repeats a lost packet.
            let _ = socket.send_to(&packet[..len], to).await;
        }
    }

    /// Configures a client of Bob that connects through this counter.
    pub fn client(&self, node: &Node) -> ClientBuilder {
        let status = node.at.get("/v1/status").expect("a status");
        Client::builder()
            .edge(self.address.to_string())
            .trust_fingerprint(status["certificate"].as_str().expect("a certificate"))
            .token(node.at.token("bob"))
            .only_quic()
    }

    async fn phone(&self, node: &Node, store: &Path) -> Client {
        let phone = self.client(node).keep_alive(PHONE_KEEP_ALIVE);
        let phone = phone.store(SqliteStore::new(store)).connect().await;
        phone.expect("a session")
    }
}

/// Ann creates groups, which Bob joins. Returns them as Ann sees them.
async fn groups_of_ann_and_bob(node: &Node, count: usize) -> Vec<Group> {
    let ann = connect(node, "ann", Carrier::WebSocket).await;
    let bob = connect(node, "bob", Carrier::WebSocket).await;
    let mut groups = Vec::new();
    for number in 0..count {
        let group = NewGroup {
            name: format!("Group {number}"),
            nick: "Ann".into(),
            open: true,
            ..NewGroup::default()
        };
        let group = ann.create_group(group).await.expect("a group");
        bob.group(group.id()).join("Bob").await.expect("joined");
        groups.push(group);
    }
    bob.close().await;
    groups
}

/// Sends messages of a usual length. Returns the seq of the last one.
async fn write(group: &Group, messages: u32) -> u64 {
    let mut seq = 0;
    for number in 0..messages {
        let text = format!("I will be at the station in {number} minutes, shall we meet there?");
        seq = group.send(text).await.expect("committed").seq;
    }
    seq
}

async fn shows(view: &mut View, seq: u64) {
    let reading = async {
        while view.get(seq).is_none() {
            view.next().await.expect("the view has not ended");
        }
    };
    timeout(PATIENCE, reading).await.expect("the message");
}

#[test]
fn a_day_with_twenty_visits_costs_less_than_half_a_megabyte() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    let store = folder.path().join("store");
    runtime().block_on(async {
        let groups = groups_of_ann_and_bob(&node, 20).await;
        let counter = Counter::before(&node).await;
        // The system ends the app after every fifth visit.
        for visited in groups.chunks(5) {
            let phone = counter.phone(&node, &store).await;
            let mut conversations = phone.conversations().await.expect("a list");
            tokio::spawn(async move { while conversations.next().await.is_some() {} });
            for group in visited {
                phone.pause().await;
                let newest = write(group, 10).await;
                phone.resume().await;
                let group = phone.group(group.id());
                shows(&mut group.view().await.expect("a view"), newest).await;
                group.mark_read(newest).await.expect("marked");
                write(&group, 1).await;
            }
            phone.close().await;
        }
        let bytes = counter.bytes.load(Relaxed) + 20 * IDLE_BYTES;
        println!("a day with 20 visits: {bytes} bytes");
        assert!(bytes < 500_000, "{bytes} bytes");
    });
}

#[test]
fn a_phone_in_the_background_sends_no_packet_and_returns_after_a_restart() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &[], &[]);
    let runtime = runtime();
    let (phone, mut view, newest) = runtime.block_on(async {
        let group = groups_of_ann_and_bob(&node, 1).await.remove(0);
        let (counter, clock) = (Counter::before(&node).await, Counter::before(&node).await);
        let phone = counter.phone(&node, &folder.path().join("store")).await;
        let view = phone.group(group.id()).view().await.expect("a view");
        let refused = clock.client(&node).keep_alive(Duration::ZERO).connect();
        assert_matches!(refused.await, Err(ClientError::Config(_)));
        let desktop = clock.client(&node).keep_alive(Duration::from_secs(1));
        let _desktop = desktop.connect().await.expect("a session");

        phone.pause().await;
        // The last packets of the session may still be under way. After them, the phone stays
        // silent while its open group gets news and the desktop sends its signs of life.
        let newest = until("silence", || async {
            let before = counter.packets.load(Relaxed);
            let newest = write(&group, 3).await;
            let later = clock.packets.load(Relaxed) + 10;
            let has_passed = || (clock.packets.load(Relaxed) >= later).then_some(());
            until("signs of life", || std::future::ready(has_passed())).await;
            (counter.packets.load(Relaxed) == before).then_some(newest)
        });
        let newest = newest.await;
        (phone, view, newest)
    });

    // The new process does not know the phone's TLS ticket.
    node.kill();
    node.again();
    runtime.block_on(async move {
        phone.resume().await;
        shows(&mut view, newest).await;
    });
}
