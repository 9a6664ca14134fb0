//! Calls through real nodes, with clients that send packets but decode none.

use std::net::{TcpStream, UdpSocket};
use std::sync::Arc;

use folkmoot_calls::simple_client::{Client as Peer, Seen, Setup, Track};
use folkmoot_client::proto::to_forwarder::What;
use folkmoot_client::proto::{CallSeat, SeatEnd, WantedPicture, WantedPictures};
use folkmoot_client::{Carrier, Code, Group, Trust};
use folkmoot_transport::tls::web_client;
use tokio::io::copy_bidirectional;
use tokio::net::TcpListener;
use tokio::task::block_in_place;
use tokio_rustls::TlsConnector;

use super::node::{Cluster, Node};
use super::people::{connect, make_group, runtime, until};
use super::voters::leader;

async fn member(node: &Node, name: &str, group: folkmoot_client::GroupId) -> Group {
    let group = connect(node, name, Carrier::Quic).await.group(group);
    until("a join", async || group.join(name).await.ok()).await;
    group
}

/// Takes a seat, and connects over UDP.
async fn join(group: &Group, seq: u64, setup: Setup, seat: Option<u64>) -> (Peer, CallSeat) {
    let mut peer = Peer::new(setup).expect("an offer");
    let offer = peer.offer_without_reports();
    let seat = until("a seat", async || {
        group.join_call(seq, &offer, seat).await.ok()
    });
    let seat = seat.await;
    peer.connect(&seat).expect("an answer that fits");
    (peer, seat)
}

/// Waits for further packets of the sender with this mark.
async fn receives(peer: &Peer, mark: u32, track: Track) -> Seen {
    let before = peer.seen().count(mark, track);
    let seen = peer.wait_for(|seen| seen.count(mark, track) > before + 20);
    seen.await.expect("packets")
}

/// A connection that passes through TLS to the HTTPS port, as that of a browser without UDP.
async fn through_https(node: &Node) -> TcpStream {
    let status = node.at.get("/v1/status").expect("a status");
    let fingerprint = status["certificate"].as_str().expect("a certificate");
    let mut config = web_client(&Trust::Pinned(fingerprint.parse().unwrap())).unwrap();
    config.alpn_protocols = vec![b"stun.turn".to_vec()];
    let tcp = tokio::net::TcpStream::connect(&node.at.listen).await;
    let tls = TlsConnector::from(Arc::new(config));
    let tls = tls.connect("localhost".try_into().unwrap(), tcp.unwrap());
    let mut tls = tls.await.expect("a handshake");
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let near = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let (mut plain, _) = listener.accept().await.unwrap();
    tokio::spawn(async move { copy_bidirectional(&mut plain, &mut tls).await });
    near
}

#[test]
fn a_call_shares_the_ports_of_the_chat_and_a_ban_ends_a_seat() {
    let mut cluster = Cluster::start(&["eu"], &[]);
    cluster.join("eu", &["--calls=off"]);
    let (node, without_calls) = (&cluster.nodes[0], &cluster.nodes[1]);
    let (id, _) = make_group(node, "lounge", "eu");
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await.group(id);
        let bob_client = connect(node, "bob", Carrier::WebSocket).await;
        let bob = bob_client.group(id);
        bob.join("bob").await.expect("a member");
        let cid = member(without_calls, "cid", id).await;
        let refusal = cid.start_call(false, &[]).await.expect_err("calls are off");
        assert_eq!(refusal.code(), Some(Code::Forbidden));

        let rung = [bob_client.user()];
        let seq = until("a call", async || ann.start_call(true, &rung).await.ok()).await;
        let (at_ann, _) = join(&ann, seq, Setup::video(1), None).await;
        let ringing = bob.running_call().await.expect("an answer");
        assert!(ringing.ring_ms > 0 && ringing.caller_name == "Ann");
        let shown = async || ann.view().await.ok()?.get(seq).cloned();
        let message = until("the message of the call", shown).await;
        assert_eq!(message.text.as_deref(), Some("📞 Call"));
        for (offer, code) in [
            ("x".repeat(70_000), Code::TooLarge),
            ("v=0".to_owned(), Code::Invalid),
        ] {
            let refusal = bob
                .join_call(seq, &offer, None)
                .await
                .expect_err("no offer");
            assert_eq!(refusal.code(), Some(code));
        }

        let mut at_bob = Peer::new(Setup::video(2)).expect("an offer");
        let seat = bob.join_call(seq, &at_bob.offer(), None).await.unwrap();
        let url = format!("turns:{}?transport=tcp", node.at.listen);
        assert_eq!(seat.relay_url, url);
        let relay = through_https(node).await;
        block_in_place(|| at_bob.connect_through(&seat, relay)).expect("an allocation");
        let noise = UdpSocket::bind("127.0.0.1:0").unwrap();
        for first in 0..=255 {
            noise.send_to(&[first; 100], &node.at.listen).unwrap();
        }
        for track in [Track::Microphone, Track::Camera] {
            receives(&at_bob, 1, track).await;
            receives(&at_ann, 2, track).await;
            ann.send("over QUIC, on the same port").await.unwrap();
        }
        assert_eq!(node.at.metric("folkmoot_call_seats", &[]), Some(2.0));

        ann.ban(bob_client.user()).await.expect("her group");
        let removed = at_bob.wait_for(|seen| seen.end == Some(SeatEnd::Removed));
        removed.await.expect("the end of the seat");
        let again = bob.join_call(seq, &at_bob.offer(), Some(seat.seat)).await;
        assert_eq!(again.expect_err("a ban").code(), Some(Code::Banned));
    });
}

#[test]
fn a_call_outlasts_its_leader_and_its_forwarder_and_ends_when_all_are_dead() {
    let mut cluster = Cluster::start(&["eu"; 3], &["--shards=1", "--voters=3"]);
    let (id, text) = make_group(&cluster.nodes[0], "lounge", "eu");
    let nodes = &mut cluster.nodes;
    super::node::until("three voters", || {
        let shards = nodes[0].at.get("/v1/shards")?;
        let mut shards = shards["shards"].as_array()?.iter();
        let is_complete =
            |shard: &serde_json::Value| shard["voters"].as_array().unwrap().len() == 3;
        shards.all(is_complete).then_some(())
    });
    let leads = leader(&Vec::from_iter(nodes.iter()), &text) - 1;
    let (forwards, third) = ((leads + 1) % 3, (leads + 2) % 3);
    runtime().block_on(async {
        let bob = member(&nodes[forwards], "bob", id).await;
        let cid = member(&nodes[third], "cid", id).await;
        let seq = until("a call", async || bob.start_call(false, &[]).await.ok()).await;
        let (at_bob, bob_seat) = join(&bob, seq, Setup::voice(1), None).await;
        let (at_cid, cid_seat) = join(&cid, seq, Setup::voice(2), None).await;
        receives(&at_cid, 1, Track::Microphone).await;

        nodes[leads].kill();
        cid.send("a new leader has committed this").await.unwrap();
        assert_eq!(receives(&at_cid, 1, Track::Microphone).await.end, None);
        assert_eq!(receives(&at_bob, 2, Track::Microphone).await.end, None);
        block_in_place(|| nodes[leads].again());
        let bob = connect(&nodes[leads], "bob", Carrier::Quic).await.group(id);

        nodes[forwards].kill();
        let (at_cid, _) = join(&cid, seq, Setup::voice(2), Some(cid_seat.seat)).await;
        let (at_bob, _) = join(&bob, seq, Setup::voice(1), Some(bob_seat.seat)).await;
        receives(&at_cid, 1, Track::Microphone).await;
        block_in_place(|| nodes[forwards].again());

        let running = cid.running_call().await.expect("an answer").call;
        assert_eq!(running.expect("a call").forwarder as usize, third + 1);
        nodes[third].kill();
        drop((at_bob, at_cid));
        until("the end of the call", async || {
            bob.running_call().await.ok()?.call.is_none().then_some(())
        })
        .await;
    });
}

fn bytes_to_nodes(node: &Node) -> f64 {
    let sent = node
        .at
        .metric("folkmoot_call_sent_bytes_total", &["to=\"nodes\""]);
    sent.expect("a metric")
}

/// What the node sends to others for each packet of a picture that reaches this viewer.
async fn bytes_for_each_packet(node: &Node, viewer: &Peer) -> f64 {
    let (bytes, packets) = (bytes_to_nodes(node), viewer.seen().count(1, Track::Camera));
    let seen = viewer.wait_for(|seen| seen.count(1, Track::Camera) >= packets + 75);
    let packets = seen.await.expect("a picture").count(1, Track::Camera) - packets;
    (bytes_to_nodes(node) - bytes) / packets as f64
}

mod full_size {
    use super::*;

    #[test]
    fn each_region_meets_at_one_node_and_a_picture_crosses_once() {
        let mut cluster = Cluster::start(&["ap", "us", "us", "eu"], &["--shards=1", "--voters=1"]);
        let nodes = &mut cluster.nodes;
        let (id, _) = make_group(&nodes[0], "lounge", "ap");
        let viewer_count = 10;
        let viewing = |mark| Setup {
            microphone: false,
            voices: 1,
            pictures: 1,
            ..Setup::voice(mark)
        };
        runtime().block_on(async {
            let ann = member(&nodes[3], "ann", id).await;
            let seq = until("a call", async || ann.start_call(true, &[]).await.ok()).await;
            let one_layer = Setup {
                camera_layers: 1,
                picture_bytes: 1_000,
                ..Setup::video(1)
            };
            let (at_ann, _) = join(&ann, seq, one_layer, None).await;
            let bob = member(&nodes[0], "bob", id).await;
            let (at_bob, _) = join(&bob, seq, Setup::video(2), None).await;
            let cid = member(&nodes[1], "cid", id).await;
            let (at_cid, cid_seat) = join(&cid, seq, Setup::video(3), None).await;
            for (peer, marks) in [(&at_ann, [2, 3]), (&at_bob, [1, 3]), (&at_cid, [1, 2])] {
                for mark in marks {
                    receives(peer, mark, Track::Microphone).await;
                    receives(peer, mark, Track::Camera).await;
                }
            }
            let with_one = bytes_for_each_packet(&nodes[3], &at_cid).await;

            let mut viewers = Vec::new();
            for mark in 10..10 + viewer_count {
                let edge = &nodes[1 + mark as usize % 2];
                let group = member(edge, &format!("viewer{mark}"), id).await;
                let (viewer, _) = join(&group, seq, viewing(mark), None).await;
                let ann_seat = at_ann.seen().view.expect("a view").people[0].seat;
                viewer.say(What::Pictures(WantedPictures {
                    pictures: vec![WantedPicture {
                        seat: ann_seat,
                        ..WantedPicture::default()
                    }],
                }));
                viewers.push(viewer);
            }
            for viewer in &viewers {
                receives(viewer, 1, Track::Camera).await;
            }
            let seats = nodes
                .iter()
                .map(|node| node.at.metric("folkmoot_call_seats", &[]));
            assert_eq!(
                Vec::from_iter(seats.flatten()),
                [1.0, f64::from(viewer_count + 1), 0.0, 1.0]
            );
            let with_many = bytes_for_each_packet(&nodes[3], &at_cid).await;
            assert!(with_many < 1.5 * with_one, "{with_one}, {with_many}");
            drop(viewers);

            nodes[3].kill();
            until("another forwarder", async || {
                let call = bob.running_call().await.ok()?.call.expect("a call");
                (call.forwarder != 4).then_some(())
            })
            .await;
            assert_eq!(receives(&at_bob, 3, Track::Microphone).await.end, None);
            // A new session at another edge finds the seat.
            let cid = connect(&nodes[2], "cid", Carrier::Quic).await.group(id);
            let renewed = async || cid.join_call(seq, "", Some(cid_seat.seat)).await.ok();
            assert_eq!(until("a renewal", renewed).await.seat, cid_seat.seat);
            cid.leave_call(seq, Some(cid_seat.seat)).await.unwrap();
            let closed = at_cid.wait_for(|seen| seen.is_closed);
            closed.await.expect("the end of the seat");
        });
    }
}
