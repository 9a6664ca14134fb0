//! Red packets with the Rust SDK on real nodes: with play money, and with the ledger of an
//! application that fails at random.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::proto::{Kind, PacketState};
use folkmoot_client::{
    Carrier, Client, ClientError, Code, Entry, Group, Packet, RedPacket, SqliteStore, View,
};
use futures_util::FutureExt;
use futures_util::future::join_all;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::http_server::serve;
use super::node::{Cluster, Node};
use super::people::{builder, connect, make_group, runtime};
use super::sdk::open_group;
use super::survival::spread;
use super::tentative::PATIENCE;
use super::weak_networks::Counter;

/// Users who open one packet at the same moment.
const CROWD: usize = 300;
/// `whsec_` and 32 bytes.
const SECRET: &str = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
/// The content of a new account in cents.
const OPENING: u64 = 10_000;

/// Sends a packet. The leader of a new shard learns a moment later that all nodes know packets.
async fn send(group: &Group, packet: Packet) -> u64 {
    let sent = async {
        loop {
            match group.send_packet(packet.clone()).await {
                Err(ClientError::Fault(fault)) if fault.code != Code::TooLarge => {
                    sleep(Duration::from_millis(50)).await;
                }
                sent => return sent.expect("enough money"),
            }
        }
    };
    timeout(PATIENCE, sent).await.expect("a packet")
}

fn code<T: std::fmt::Debug>(refused: Result<T, ClientError>) -> Code {
    match refused {
        Err(ClientError::Fault(fault)) => fault.code,
        other => panic!("not refused: {other:?}"),
    }
}

/// Waits until an account has this content.
async fn has(client: &Client, cents: u64) {
    let mut last = None;
    let reached = async {
        while last != Some(cents) {
            last = client.balance().await.expect("an answer");
            sleep(Duration::from_millis(50)).await;
        }
    };
    let reached = timeout(PATIENCE, reached).await;
    assert!(reached.is_ok(), "{last:?} instead of {cents}");
}

/// Waits until a view of the group shows the packet so.
async fn shows(group: &Group, seq: u64, wanted: impl Fn(&RedPacket) -> bool) {
    let mut view = group.view().await.expect("a member");
    let is_wanted = async {
        while !view
            .get(seq)
            .and_then(|message| message.packet.as_ref())
            .is_some_and(&wanted)
        {
            view.next().await.expect("the view has not ended");
        }
    };
    timeout(PATIENCE, is_wanted).await.expect("the packet");
}

/// What each member took.
async fn shares(group: &Group, seq: u64) -> Vec<u64> {
    let who = group.reactors(seq, Bytes::new()).await.expect("a page");
    who.reactors.iter().map(|one| one.share_cents).collect()
}

#[test]
fn members_open_a_red_packet() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let bob = connect(&node, "bob", Carrier::WebSocket).await;
        let cat = connect(&node, "cat", Carrier::WebSocket).await;
        let anns = open_group(&ann).await;
        let [bobs, cats] = [&bob, &cat].map(|one| one.group(anns.id()));
        bobs.join("bob").await.expect("the group is open");
        let packet = Packet::random(500, 3).greeting("Good luck");
        let seq = send(&anns, packet.ends_after(Duration::from_secs(8))).await;
        has(&ann, OPENING - 500).await;
        let refused = code(anns.send_packet(Packet::equal(OPENING - 499, 3)).await);
        assert_eq!(refused, Code::TooLarge);
        assert_eq!(
            code(anns.send_packet(Packet::equal(2, 3)).await),
            Code::Invalid
        );

        let first = bobs.take(seq).await.expect("a member").expect("a share");
        assert_eq!(bobs.take(seq).await.expect("the same"), Some(first));
        assert_eq!(code(cats.take(seq).await), Code::NotFound);
        has(&bob, OPENING + first).await;
        let second = anns.take(seq).await.expect("a member").expect("a share");
        assert_eq!(shares(&anns, seq).await.iter().sum::<u64>(), first + second);
        shows(&bobs, seq, |packet| {
            packet.greeting == "Good luck" && packet.taken == 2 && packet.own_cents == Some(first)
        })
        .await;
        assert_eq!(code(anns.recall(seq).await), Code::Forbidden);

        // The sender gets the rest back.
        shows(&anns, seq, |packet| packet.state == PacketState::Ended).await;
        has(&ann, OPENING - first).await;
        cats.join("cat").await.expect("the group is open");
        assert_eq!(cats.take(seq).await.expect("a member"), None);
    });
}

/// Reads changes until the last message has this text. Returns the texts of all messages.
async fn texts_up_to(view: &mut View, last: &str) -> Vec<String> {
    let reading = async {
        loop {
            let entries = view.messages().map(|message| &message.entry);
            let messages = entries.filter(|entry| entry.kind() == Kind::Message);
            let texts: Vec<String> = messages.filter_map(Entry::text).collect();
            if texts.last().is_some_and(|text| text == last) {
                return texts;
            }
            view.next().await.expect("the view has not ended");
        }
    };
    timeout(PATIENCE, reading).await.expect(last)
}

#[test]
fn a_packet_is_paid_once_after_a_lost_answer_and_a_killed_app() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    let store = || SqliteStore::new(folder.path().join("store"));
    let online = || {
        builder(&node, "bob", Carrier::Quic)
            .store(store())
            .connect()
    };
    let packet = |cents, greeting: &str| Packet::equal(cents, 1).greeting(greeting);
    let (world, app) = (runtime(), runtime());
    let (network, anns, mut anns_view) = world.block_on(async {
        let anns = open_group(&connect(&node, "ann", Carrier::Quic).await).await;
        let bob = online().await.expect("a session");
        let bobs = bob.group(anns.id());
        bobs.join("bob").await.expect("the group is open");
        send(&bobs, packet(100, "first")).await;
        texts_up_to(&mut bobs.view().await.expect("a member"), "🧧 first").await;
        bob.close().await;
        let view = anns.view().await.expect("a member");
        (Counter::before(&node).await, anns, view)
    });
    let on_weak_network = || network.client(&node).store(store()).connect();

    // The packet is paid, but its answer is lost, and the app has dropped the future.
    let killed = app.block_on(async {
        let bob = on_weak_network().await.expect("a session");
        let bobs = bob.group(anns.id());
        has(&bob, OPENING - 100).await;
        network.loses_answers.store(true, Relaxed);
        let sending = bobs.send_packet(packet(200, "lost"));
        assert!(sending.now_or_never().is_none());
        drop(bobs.submit("between").await.expect("queued"));
        bob.stored().await.expect("stored");
        bob
    });
    world.block_on(texts_up_to(&mut anns_view, "🧧 lost"));
    // Without its runtime, the client can neither send nor store anything more.
    drop(app);
    drop(killed);

    world.block_on(async {
        let bob = on_weak_network().await.expect("the store knows the user");
        let bobs = bob.group(anns.id());
        let view = bobs.view().await.expect("from the store");
        let (unknown, ()) = tokio::join!(biased; bobs.send_packet(packet(400, "offline")), async {
            bob.stored().await.expect("stored");
            let unsent: Vec<String> = view.unsent().into_iter().map(|one| one.text).collect();
            assert_eq!(unsent, ["🧧 lost", "between", "🧧 offline"]);
            bob.close().await;
        });
        assert_eq!(unknown, Err(ClientError::OutcomeUnknown));

        let bob = online().await.expect("known");
        bob.group(anns.id()).send("last").await.expect("committed");
        assert_eq!(
            texts_up_to(&mut anns_view, "last").await,
            ["🧧 first", "🧧 lost", "between", "🧧 offline", "last"]
        );
        has(&bob, OPENING - 700).await;
    });
}

/// The ledger of an application. It knows its users by the `sub` of their tokens.
#[derive(Default)]
struct Application {
    made: BTreeSet<String>,
    accounts: BTreeMap<String, i64>,
    held: BTreeMap<String, i64>,
    attempts: BTreeMap<String, u32>,
}

impl Application {
    /// Fails up to three times for each payment, before or after it. The payment's id, which
    /// is random, decides how often.
    fn call(&mut self, body: &str) -> u16 {
        let call: Value = serde_json::from_str(body).expect("JSON");
        let text = |value: &Value| value.as_str().expect("a text").to_owned();
        let data = &call["data"];
        let id = text(&call["id"]);
        let attempt = self.attempts.entry(id.clone()).or_default();
        let luck = match *attempt {
            0..3 => id
                .as_bytes()
                .get(*attempt as usize)
                .map_or(0, |byte| byte % 3),
            _ => 0,
        };
        *attempt += 1;
        if luck == 1 {
            return 503;
        }
        if self.made.insert(id) {
            let cents = data["cents"].as_i64().expect("an amount");
            let (packet, subject) = (text(&data["packet"]), text(&data["subject"]));
            match text(&call["type"]).as_str() {
                "folkmoot.payment.hold" => drop(self.held.insert(packet, cents)),
                "folkmoot.payment.confirm" => {
                    let held = self.held.remove(&packet).expect("a reservation");
                    *self.accounts.entry(subject).or_default() -= held;
                }
                "folkmoot.payment.pay" | "folkmoot.payment.refund" => {
                    *self.accounts.entry(subject).or_default() += cents;
                }
                "folkmoot.payment.release" => drop(self.held.remove(&packet)),
                other => panic!("unexpected call: {other}"),
            }
        }
        if luck == 2 { 500 } else { 204 }
    }
}

#[test]
fn a_ledger_that_fails_at_random_pays_each_share_once() {
    let application = Arc::new(Mutex::new(Application::default()));
    let ledger = Arc::clone(&application);
    let at = serve(move |_, body| (ledger.lock().call(body), String::new()));
    let folder = tempfile::tempdir().expect("a folder");
    let url = format!("http://{at}/ledger");
    let flags = ["--ledger-url", &url, "--ledger-secret", SECRET];
    let node = Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let bob = connect(&node, "bob", Carrier::WebSocket).await;
        assert_eq!(ann.balance().await.expect("an answer"), None);
        let anns = open_group(&ann).await;
        let bobs = bob.group(anns.id());
        bobs.join("bob").await.expect("the group is open");
        let mut bob_got = 0;
        for _ in 0..5 {
            // The ledger may confirm the payment only after several attempts.
            let packet = Packet::random(300, 3).ends_after(Duration::from_secs(20));
            let seq = send(&anns, packet).await;
            bob_got += bobs.take(seq).await.expect("a member").expect("a share");
        }
        let bob_got = i64::try_from(bob_got).expect("a small amount");
        let is_settled = || {
            let application = application.lock();
            let account = |name| application.accounts.get(name).copied().unwrap_or_default();
            (account("ann"), account("bob")) == (-bob_got, bob_got)
        };
        let settled = async {
            while !is_settled() {
                sleep(Duration::from_millis(50)).await;
            }
        };
        let settled = timeout(PATIENCE, settled).await;
        assert!(settled.is_ok(), "{:?}", application.lock().accounts);
    });
}

mod full_size {
    use super::*;

    #[test]
    fn a_crowd_opens_one_packet_while_the_leader_is_killed() {
        let flags = ["--shards=1", "--survival-goal=topology"];
        let mut cluster = Cluster::start(&["eu", "us", "ap"], &flags);
        for node in &cluster.nodes {
            spread(node);
        }
        let (id, _) = make_group(&cluster.nodes[0], "lounge", "eu");
        let runtime = runtime();
        let (ann, seq, crowd) = runtime.block_on(async {
            let ann = connect(&cluster.nodes[1], "ann", Carrier::Quic).await;
            let mut crowd = Vec::new();
            for number in 0..CROWD {
                let node = &cluster.nodes[number % 3];
                let one = connect(node, &format!("user{number}"), Carrier::WebSocket).await;
                let group = one.group(id);
                group.join(&format!("user{number}")).await.expect("open");
                crowd.push((one, group));
            }
            let seq = send(&ann.group(id), Packet::random(1_000, 10)).await;
            (ann, seq, crowd)
        });
        let opening = runtime.spawn(async move {
            let open = crowd.iter().map(async |(_, group)| {
                // A call ends after some time, and users try again.
                loop {
                    if let Ok(share) = group.take(seq).await {
                        return share;
                    }
                }
            });
            let got = join_all(open).await;
            (got, crowd)
        });
        cluster.nodes[0].kill();
        cluster.nodes[0].again();
        runtime.block_on(async {
            let (got, _crowd) = timeout(PATIENCE, opening)
                .await
                .expect("shares")
                .expect("ends");
            let got: Vec<u64> = got.into_iter().flatten().collect();
            assert_eq!((got.len(), got.iter().sum::<u64>()), (10, 1_000));
            let mut told = shares(&ann.group(id), seq).await;
            let mut got = got;
            told.sort_unstable();
            got.sort_unstable();
            assert_eq!(told, got);
        });
    }
}
