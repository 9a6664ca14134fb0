//! One call at several forwarders.

use std::sync::atomic::AtomicBool;

use super::*;

/// A packet of a picture between two forwarders: from, to, layer and seq.
type Crossing = (usize, usize, u32, u64);

/// Forwarders whose numbers are their indexes. All others link the first.
struct Mesh {
    nodes: Vec<Node>,
    /// Nothing reaches or leaves the last one.
    is_last_cut_off: Arc<AtomicBool>,
    /// Nothing reaches the last one, as when its edge no longer has the call.
    is_last_stopped: Arc<AtomicBool>,
    pictures: Arc<Mutex<Vec<Crossing>>>,
}

impl Mesh {
    async fn start(count: usize) -> Self {
        let mut mesh = Self {
            nodes: Vec::new(),
            is_last_cut_off: Arc::default(),
            is_last_stopped: Arc::default(),
            pictures: Arc::default(),
        };
        for _ in 0..count {
            mesh.nodes.push(Node::start().await);
        }
        for (from, node) in mesh.nodes.iter().enumerate() {
            let all = Vec::from_iter(mesh.nodes.iter().map(|node| node.forwarder.clone()));
            let (is_cut_off, pictures) = (mesh.is_last_cut_off.clone(), mesh.pictures.clone());
            let is_stopped = mesh.is_last_stopped.clone();
            tokio::spawn(async move {
                while let Some((call, to, mut traffic)) = all[from].next_traffic().await {
                    let to = to.0 as usize;
                    if is_cut_off.load(Relaxed) && from.max(to) == count - 1
                        || is_stopped.load(Relaxed) && to == count - 1
                    {
                        continue;
                    }
                    let packets = traffic.packets.iter().filter(|_| traffic.is_pictures);
                    pictures.lock().extend(
                        packets.map(|packet| (from, to, packet.source.unwrap().layer, packet.seq)),
                    );
                    traffic.node = from as u32;
                    all[to].receive_traffic(call, traffic);
                }
            });
            if from > 0 {
                node.forwarder.link(node.call, NodeId(0));
            }
        }
        mesh
    }
}

async fn sees(client: &Client, seats: &[u64]) -> Seen {
    let is_so = |seen: &Seen| {
        let people = seen.view.iter().flat_map(|view| &view.people);
        let mut shown = Vec::from_iter(people.map(|person| person.seat));
        shown.sort_by_key(|seat| seats.iter().position(|one| one == seat));
        shown == seats
    };
    client.wait_for(is_so).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_layer_crosses_once_and_only_to_a_node_with_a_viewer() {
    let mesh = Mesh::start(3).await;
    let [first, second, third] = &mesh.nodes[..] else {
        unreachable!()
    };
    let (sender, _) = second.connect(Setup::video(1), 0, MEMBER).await;
    let (listener, _) = first.connect(Setup::voice(2), 0, MEMBER).await;
    let mut viewers = Vec::new();
    for mark in 3..6 {
        let setup = Setup {
            pictures: 1,
            ..Setup::voice(mark)
        };
        viewers.push(third.connect(setup, 0, MEMBER).await.0);
    }
    for viewer in &viewers {
        gets(viewer, 2, Track::Microphone).await;
        assert_eq!(gets(viewer, 1, Track::Camera).await.breaks, 0);
    }
    gets(&sender, 3, Track::Microphone).await;
    gets(&listener, 1, Track::Microphone).await;

    let crossed = mesh.pictures.lock().clone();
    let distinct = std::collections::HashSet::<_>::from_iter(&crossed);
    assert_eq!(distinct.len(), crossed.len());
    assert!(crossed.iter().all(|&(from, to, ..)| (from, to) == (1, 2)));

    for viewer in &viewers {
        viewer.say(What::Pictures(
            folkmoot_wire::proto::WantedPictures::default(),
        ));
    }
    for attempt in 0.. {
        mesh.pictures.lock().clear();
        gets(&listener, 1, Track::Microphone).await;
        if mesh.pictures.lock().is_empty() {
            break;
        }
        assert!(attempt < 100, "a picture crosses that nobody watches");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_admin_mutes_removes_and_ends_at_other_nodes_and_a_member_cannot() {
    let mesh = Mesh::start(2).await;
    let [near, far] = &mesh.nodes[..] else {
        unreachable!()
    };
    let (admin, admin_seat) = near.connect(Setup::voice(1), 0, ADMIN).await;
    let (member, member_seat) = far.connect(Setup::voice(2), 0, MEMBER).await;
    let (witness, witness_seat) = far.connect(Setup::voice(3), 0, MEMBER).await;
    let all = [admin_seat, member_seat, witness_seat];
    sees(&admin, &all).await;
    sees(&member, &all).await;
    member.say(action(CallActionKind::Remove, admin_seat));
    let as_own = near.join(2, small_offer(), member_seat, MEMBER).await;
    assert_eq!(as_own, Err(Code::NotFound));

    admin.say(action(CallActionKind::Mute, member_seat));
    has_in_places(&admin, &[witness_seat]).await;
    hears_only(&admin, 3, 2).await;

    admin.say(action(CallActionKind::Remove, member_seat));
    let removed = member.wait_for(|seen| seen.end == Some(SeatEnd::Removed));
    removed.await.unwrap();
    sees(&admin, &[admin_seat, witness_seat]).await;
    for node in [near, far] {
        let again = node.join(2, small_offer(), 0, MEMBER).await;
        assert_eq!(again, Err(Code::Forbidden));
        let roster = node.forwarder.roster(node.call).await.unwrap();
        assert_eq!(roster.removed, [user(2)]);
    }

    admin.say(action(CallActionKind::End, 0));
    let ended = witness.wait_for(|seen| seen.end == Some(SeatEnd::CallEnded));
    ended.await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_people_of_a_silent_node_are_reconnecting_and_are_there_once_when_they_return() {
    let mesh = Mesh::start(2).await;
    let [near, far] = &mesh.nodes[..] else {
        unreachable!()
    };
    let (ann, ann_seat) = near.connect(Setup::voice(1), 0, MEMBER).await;
    let (_bob, _) = far.connect(Setup::voice(2), 0, MEMBER).await;
    let (_cid, cid_seat) = far.connect(Setup::voice(3), 0, MEMBER).await;
    gets(&ann, 2, Track::Microphone).await;
    gets(&ann, 3, Track::Microphone).await;

    mesh.is_last_cut_off.store(true, Relaxed);
    let (_bob, bob_seat) = near.connect(Setup::voice(2), 0, MEMBER).await;
    let seen = sees(&ann, &[ann_seat, bob_seat, cid_seat]).await;
    let people = seen.view.unwrap().people;
    assert!(
        people
            .iter()
            .any(|one| one.seat == cid_seat && one.reconnecting)
    );

    mesh.is_last_cut_off.store(false, Relaxed);
    gets(&ann, 3, Track::Microphone).await;
    // The node stops, and Cid is on his way to the other one.
    mesh.is_last_stopped.store(true, Relaxed);
    far.forwarder.end(far.call, SeatEnd::Moved);
    sees(&ann, &[ann_seat, bob_seat, cid_seat]).await;
    let (_cid, cid_seat) = near.connect(Setup::voice(3), 0, MEMBER).await;
    sees(&ann, &[ann_seat, bob_seat, cid_seat]).await;
}
