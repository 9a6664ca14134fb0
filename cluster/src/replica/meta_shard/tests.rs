//! A node polls a voter in another region, over a simulated network.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};

use folkmoot_gossip::MemberState;
use folkmoot_storage::MemStore;
use folkmoot_transport::sim::{SimNet, SimOptions};
use folkmoot_transport::{FramedStream, Listener};
use folkmoot_wire::proto::{NodeRecord, NodeReply, NodeRequest, ShardRecord};
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::write::router::tests::{PORT, REGION, ip, member};

const VOTER: NodeId = NodeId(1);
const MANY: usize = DIRECT_NODES + 1;
const NEWEST: u64 = 3;

fn state(nodes: usize, version: u64) -> MetaState {
    let node = |id: u32| NodeRecord {
        id,
        region: if id == VOTER.0 { "far" } else { REGION }.to_owned(),
        quic_addr: SocketAddr::new(ip(id), PORT).to_string(),
        ..NodeRecord::default()
    };
    MetaState {
        version,
        nodes: (1..=nodes as u32).map(node).collect(),
        shards: vec![ShardRecord {
            id: ShardId::META.0,
            voters: vec![VOTER.0],
            ..ShardRecord::default()
        }],
        ..MetaState::default()
    }
}

fn meta(me: NodeId, state: MetaState) -> MetaShard {
    let view = Arc::new(ClusterView::new(state));
    MetaShard::new(me, view, Arc::new(MemStore::new()))
}

/// The relay of the region, and another node there.
fn relay_and_other(nodes: usize) -> (NodeId, NodeId) {
    let relay = rendezvous(REGION, ShardId::META, (2..=nodes as u32).map(NodeId)).unwrap();
    (relay, NodeId(if relay.0 == 2 { 3 } else { 2 }))
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Current,
    /// It never gets the newest version.
    Stale,
    Silent,
    /// It does not know `only_version`.
    OlderBuild,
}

struct Peer {
    meta: MetaShard,
    kind: Kind,
    states_sent: AtomicUsize,
}

async fn answer(peer: Arc<Peer>, mut stream: FramedStream) {
    let _opening = stream.rx.recv().await;
    while let Ok(Some(frame)) = stream.rx.recv().await {
        let request = NodeRequest::decode(frame).unwrap();
        let Some(node_request::Request::FetchMeta(mut fetch)) = request.request else {
            panic!("only polls arrive");
        };
        if peer.kind == Kind::Silent {
            continue;
        }
        fetch.only_version &= peer.kind != Kind::OlderBuild;
        let reply = peer.meta.answer(fetch).await;
        if matches!(&reply, node_reply::Reply::Meta(state) if state.version > 0) {
            peer.states_sent.fetch_add(1, Ordering::Relaxed);
        }
        let (id, reply) = (request.id, Some(reply));
        let frame = NodeReply { id, reply }.encode_to_vec().into();
        let _ = stream.tx.send(frame).await;
    }
}

/// A node with version 1 of the state and its connections; and the voter and the relay.
fn cluster(nodes: usize, voter: Kind, relay: Kind) -> (MetaShard, RpcClient, [Arc<Peer>; 2]) {
    let net = SimNet::new(|_, _| Duration::from_millis(1));
    // One region for the transport, so that it compresses nothing.
    let host = |node: NodeId| net.host(ip(node.0), Some((node, REGION)), SimOptions::default());
    let (relay_id, me) = relay_and_other(nodes);
    let others = [(VOTER, voter), (relay_id, relay)].map(|(node, kind)| {
        let version = NEWEST - u64::from(kind == Kind::Stale);
        let peer = Arc::new(Peer {
            meta: meta(node, state(nodes, version)),
            kind,
            states_sent: AtomicUsize::new(0),
        });
        let (host, served) = (host(node), Arc::clone(&peer));
        let listener = host.listen(PORT).unwrap();
        tokio::spawn(async move {
            let _host = host;
            let connection = listener.accept().await.unwrap();
            while let Ok(Some(stream)) = connection.accept().await {
                tokio::spawn(answer(Arc::clone(&served), stream));
            }
        });
        peer
    });
    let own = meta(me, state(nodes, 1));
    let view = Arc::clone(&own.view);
    let peers = RpcClient::new(me, REGION.to_owned(), Arc::new(host(me)), view);
    (own, peers, others)
}

/// Checks that one round brings the newest state. Returns how many states the voter and the relay sent.
async fn states_sent(nodes: usize, voter: Kind, relay: Kind) -> [usize; 2] {
    let (own, peers, others) = cluster(nodes, voter, relay);
    assert!(own.round(&peers, &mut 0).await);
    assert_eq!(own.version(), NEWEST);
    let stored = MetaShard::stored(&*own.store).unwrap();
    assert_eq!(stored, Some(state(nodes, NEWEST)));
    others.map(|peer| peer.states_sent.load(Ordering::Relaxed))
}

#[tokio::test(start_paused = true)]
async fn only_a_node_with_the_newest_state_says_that_a_group_has_no_home() {
    let group = GroupId::new(RegionId(9), Slot(5), [9; 11]);
    for (voter, version, code) in [
        (Kind::Current, NEWEST, Code::NotFound),
        (Kind::Current, NEWEST - 1, Code::Unavailable),
        (Kind::Silent, NEWEST, Code::Unavailable),
    ] {
        let (own, peers, _) = cluster(MANY, voter, Kind::Current);
        assert!(own.view.set_meta(state(MANY, version)));
        assert_eq!(unknown_home(&peers, &own.view, &group).await.code, code);
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_large_cluster_takes_the_state_from_relays() {
    for (nodes, sent) in [(DIRECT_NODES, [1, 0]), (MANY, [0, 1])] {
        assert_eq!(states_sent(nodes, Kind::Current, Kind::Current).await, sent);
    }
}

#[tokio::test(start_paused = true)]
async fn a_stale_or_silent_relay_hides_no_change() {
    for relay in [Kind::Stale, Kind::Silent] {
        assert_eq!(states_sent(MANY, Kind::Current, relay).await, [1, 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn older_builds_serve_as_voters_and_relays() {
    let (old, new) = (Kind::OlderBuild, Kind::Current);
    assert_eq!(states_sent(MANY, old, new).await, [1, 0]);
    assert_eq!(states_sent(MANY, new, old).await, [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_relay_has_no_relay_and_a_dead_one_is_replaced() {
    let (relay, other) = relay_and_other(MANY);
    assert_eq!(meta(relay, state(MANY, 1)).relay(), None);
    let other = meta(other, state(MANY, 1));
    assert_eq!(other.relay(), Some(relay));
    other
        .view
        .set_members(&[member(relay.0, MemberState::Dead)]);
    assert_ne!(other.relay(), Some(relay));
}

#[tokio::test]
async fn an_old_meta_shard_refuses_changes_and_names_its_dead_voter() {
    let meta = meta(NodeId(2), state(2, 1));
    meta.view.set_members(&[member(VOTER.0, MemberState::Dead)]);
    let op = Some(folkmoot_wire::proto::meta_command::Op::RequirePasskey(true));
    let refused = meta.propose(MetaCommand { now_ms: 1, op }).await;
    let fault = refused.unwrap_err();
    assert_eq!(fault.code, Code::Unavailable);
    assert!(fault.detail.contains("start node 1 with"), "{fault}");
}

#[test]
fn a_delayed_save_stores_the_newest_state() {
    let meta = meta(NodeId(2), state(2, 1));
    std::thread::scope(|scope| {
        let _saving = meta.saving.lock();
        scope.spawn(|| meta.adopt(node_reply::Reply::Meta(state(2, 2))));
        while meta.version() < 2 {
            std::thread::yield_now();
        }
        assert!(meta.view.set_meta(state(2, NEWEST)));
    });
    let stored = MetaShard::stored(&*meta.store).unwrap();
    assert_eq!(stored, Some(state(2, NEWEST)));
}
