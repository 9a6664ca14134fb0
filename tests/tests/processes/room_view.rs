//! What a client like a phone's app asks of a node in a large group. `tests/room_requests.json` has
//! the allowed numbers.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_client::{Card, Client, Event, Group, GroupId, NewGroup, SendOptions, UserId};
use folkmoot_transport::{
    Carrier, Connection, ConnectionStats, Dial, Fingerprint, FrameSend, FramedStream, PeerKind,
    Result, TransportError, Trust, WsDialer, WsOptions,
};
use folkmoot_wire::proto::{ClientFrame, JoinBody, Kind};
use folkmoot_wire::{NodeId, Slot};
use parking_lot::Mutex;
use prost::Message;
use serde_json::Value;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::node::Node;
use super::people::{builder, connect, runtime, until};
use super::tentative::PATIENCE;

const ALLOWED: &str = include_str!("../../room_requests.json");
const MEMBERS: u64 = 2_500;
const WRITERS: u64 = 20;
/// Longer than a list of conversations or a read mark waits in this group.
const SETTLE: Duration = Duration::from_millis(1_200);

/// The requests by kind, without heartbeats.
type Counts = Arc<Mutex<BTreeMap<String, u64>>>;

/// A dialer, a connection or a stream that counts the requests of its client.
#[derive(Debug)]
struct Counting<T>(T, Counts);

#[async_trait]
impl Dial for Counting<WsDialer> {
    async fn dial_node(&self, node: NodeId, addr: SocketAddr) -> Result<Arc<dyn Connection>> {
        self.0.dial_node(node, addr).await
    }

    async fn dial_client(&self, addr: SocketAddr, name: &str) -> Result<Arc<dyn Connection>> {
        let connection = self.0.dial_client(addr, name).await?;
        let counting: Arc<dyn Connection> = Arc::new(Counting(connection, self.1.clone()));
        Ok(counting)
    }

    async fn dial_join(&self, addr: SocketAddr, ca: Fingerprint) -> Result<Arc<dyn Connection>> {
        self.0.dial_join(addr, ca).await
    }
}

#[async_trait]
impl Connection for Counting<Arc<dyn Connection>> {
    fn peer(&self) -> &PeerKind {
        self.0.peer()
    }

    fn remote(&self) -> SocketAddr {
        self.0.remote()
    }

    fn kind(&self) -> Carrier {
        self.0.kind()
    }

    async fn open(&self) -> Result<FramedStream> {
        let FramedStream { tx, rx } = self.0.open().await?;
        let tx: Box<dyn FrameSend> = Box::new(Counting(tx, self.1.clone()));
        Ok(FramedStream { tx, rx })
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        self.0.accept().await
    }

    fn close(&self, code: u32, reason: &str) {
        self.0.close(code, reason);
    }

    async fn closed(&self) -> TransportError {
        self.0.closed().await
    }

    fn stats(&self) -> ConnectionStats {
        self.0.stats()
    }
}

#[async_trait]
impl FrameSend for Counting<Box<dyn FrameSend>> {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        count(&self.1, &frame);
        self.0.send(frame).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        for frame in frames {
            count(&self.1, frame);
        }
        self.0.send_many(frames).await
    }

    async fn finish(&mut self) -> Result<()> {
        self.0.finish().await
    }
}

fn count(counts: &Counts, frame: &Bytes) {
    let frame = ClientFrame::decode(frame.clone()).expect("a frame");
    let request = format!("{:?}", frame.request.expect("a request"));
    let (kind, _) = request.split_once('(').expect("a variant");
    if kind != "Ping" {
        *counts.lock().entry(kind.to_owned()).or_default() += 1;
    }
}

/// Compares the requests since the last call with the allowed ones.
async fn check(counts: &Counts, phase: &str) {
    sleep(SETTLE).await;
    let sent = std::mem::take(&mut *counts.lock());
    let allowed: Value = serde_json::from_str(ALLOWED).expect("JSON");
    let allowed = &allowed["rustView"]["2500"][phase];
    assert!(sent.contains_key("MarkRead"), "{phase}: {sent:?}");
    for (kind, count) in &sent {
        let most = allowed[kind.as_str()].as_u64().unwrap_or(0);
        assert!(*count <= most, "{phase}: {sent:?}, allowed: {allowed}");
    }
}

/// A group with room for the writers and the viewer. Its other members have no accounts.
async fn crowded_group(node: &Node) -> Group {
    let owner = builder(node, "owner", Carrier::WebSocket).pipeline(100);
    let owner = owner.connect().await.expect("a session");
    let new = NewGroup {
        name: "hall".into(),
        nick: "Owner".into(),
        open: true,
        member_cap: 10_000,
        ..NewGroup::default()
    };
    let group = until("a group", || async {
        owner.create_group(new.clone()).await.ok()
    })
    .await;
    let mut receipts = Vec::new();
    for number in WRITERS + 2..MEMBERS {
        let mut unique = [1; 11];
        unique[..8].copy_from_slice(&number.to_be_bytes());
        let body = JoinBody {
            nick: format!("member {number}"),
            role: 0,
        };
        let join = SendOptions {
            subject: Some(UserId::new(owner.user().region(), Slot(1), unique)),
            ..SendOptions::of(Kind::Join, body.encode_to_vec())
        };
        receipts.push(group.submit(join).await.expect("queued"));
    }
    for receipt in receipts {
        receipt.await.expect("added");
    }
    group
}

async fn member(node: &Node, group: GroupId, name: &str) -> Client {
    let client = connect(node, name, Carrier::WebSocket).await;
    let card = Card::named(name);
    until("a name", || async {
        client.people().set_card(card.clone()).await.ok()
    })
    .await;
    client.group(group).join(name).await.expect("joined");
    client
}

/// What the screens of the app show.
#[derive(Default)]
struct Screens {
    /// The last line and the unread count in the list.
    row: (String, u64),
    /// The name of the newest sender in the view.
    sender: String,
}

/// Shows the list, the contacts and a group, until the client is closed.
async fn show(client: Client, group: GroupId) -> watch::Receiver<Screens> {
    let (screens, shown) = watch::channel(Screens::default());
    let mut conversations = client.conversations().await.expect("a list");
    let list = screens.clone();
    tokio::spawn(async move {
        loop {
            let row = conversations.list()[0].clone();
            let row = (row.last.unwrap_or_default().text, row.unread);
            list.send_modify(|screens| screens.row = row);
            if conversations.next().await.is_none() {
                return;
            }
        }
    });
    let mut contacts = client.people().contacts().await.expect("contacts");
    tokio::spawn(async move { while contacts.next().await.is_some() {} });
    let group = client.group(group);
    let mut view = group.view().await.expect("a view");
    tokio::spawn(async move {
        loop {
            let newest = view.messages().next_back().expect("a message");
            let (seq, sender) = (newest.seq(), newest.entry.sender().expect("a user"));
            group.mark_seen(seq).await.expect("marked");
            let settings = group.shown_settings().await.expect("settings");
            assert_eq!(u64::from(settings.members), MEMBERS);
            let faces = client.people().faces(&[sender]).await.expect("a face");
            screens.send_modify(|screens| screens.sender.clone_from(&faces[&sender].name));
            if view.next().await.is_none() {
                return;
            }
        }
    });
    shown
}

/// Waits until the viewer has read a message, whose text is the name of its sender.
async fn has_read(screens: &mut watch::Receiver<Screens>, name: &str) {
    let is_read = |now: &Screens| now.sender == name && now.row.0 == name && now.row.1 == 0;
    let read = timeout(PATIENCE, screens.wait_for(is_read)).await;
    assert!(read.is_ok_and(|read| read.is_ok()), "{name} is not shown");
}

#[test]
fn a_view_of_a_large_group_answers_messages_only_with_read_marks() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--shards=1", "--adds-daily=10000"];
    let node = &Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        let hall = crowded_group(node).await;
        let id = hall.id();
        let mut writers = Vec::new();
        for number in 0..WRITERS {
            let name = format!("writer{number}");
            writers.push((member(node, id, &name).await.group(id), name));
        }
        let earlier = member(node, id, "viewer").await;
        until("the group in the list", || async {
            earlier.list_groups().await.ok()?.pop()
        })
        .await;
        earlier.close().await;
        // Joins do not fill the first page.
        for _ in 0..50 {
            hall.send("earlier").await.expect("sent");
        }
        let (last, last_name) = writers.last().expect("a writer");
        last.send(last_name).await.expect("sent");

        let status = node.at.get("/v1/status").expect("a status");
        let pin = status["certificate"].as_str().expect("a certificate");
        let trust = Trust::Pinned(pin.parse().expect("a fingerprint"));
        let dialer = WsDialer::new(&trust, WsOptions::default()).expect("a dialer");
        let counts = Counts::default();
        let viewer = builder(node, "viewer", Carrier::WebSocket)
            .dialer(Arc::new(Counting(dialer, counts.clone())))
            .faces(true);
        let mut events = viewer.events();
        let viewer = viewer.connect().await.expect("a session");
        // This event can follow the start, and would make the lists ask again.
        while !matches!(events.next().await, Some(Event::Connected { .. })) {}
        let mut screens = show(viewer.clone(), id).await;
        has_read(&mut screens, last_name).await;
        check(&counts, "arrival").await;

        for (writer, name) in &writers {
            writer.send(name).await.expect("sent");
            has_read(&mut screens, name).await;
        }
        check(&counts, "messages").await;

        viewer.pause().await;
        counts.lock().clear();
        let (first, first_name) = &writers[0];
        first.send(first_name).await.expect("sent");
        viewer.resume().await;
        has_read(&mut screens, first_name).await;
        check(&counts, "return").await;
        viewer.close().await;
    });
}
