//! A router on a simulated network. One of the nodes takes calls and never answers.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use folkmoot_chat::rows::digest_key;
use folkmoot_gossip::{Member, MemberState};
use folkmoot_replication::reconcile::RowSums;
use folkmoot_storage::{Commit, CommitOptions, MemStore, MemoryRegions, Store, TaskCommit};
use folkmoot_transport::sim::{SimHost, SimNet, SimOptions};
use folkmoot_transport::{FramedStream, Listener};
use folkmoot_wire::proto::{
    MetaState, NodeRecord, NodeReply, NodeRequest, Outcomes, Rejected, ShardRecord, StreamOpen,
    outcome, stream_open,
};
use folkmoot_wire::{RegionId, Slot};
use prost::Message;
use tokio_util::sync::CancellationToken;

use super::*;
use crate::environment::SystemClock;
use crate::read::authority_lease::AuthorityLeases;
use crate::read::local_reads::LocalReads;
use crate::read::read_router::ReadRouter;
use crate::replica::change_feed::ChangeFeeds;

pub(crate) const REGION: &str = "here";
pub(crate) const PORT: u16 = 7400;
pub(crate) const SHARD: ShardId = ShardId(1);
pub(crate) const ME: u32 = 1;
pub(crate) const SILENT: u32 = 2;
pub(crate) const LEADER: u32 = 3;
/// A shard that was lost with its region.
pub(crate) const LOST_SHARD: u32 = 9;

pub(crate) struct Same;

impl Random for Same {
    fn fill(&self, out: &mut [u8]) {
        out.fill(7);
    }
}

pub(crate) fn ip(node: u32) -> IpAddr {
    Ipv4Addr::new(10, 0, 0, node as u8).into()
}

pub(crate) fn state() -> MetaState {
    let node = |id| NodeRecord {
        id,
        name: format!("node-{id}"),
        region: REGION.to_owned(),
        quic_addr: SocketAddr::new(ip(id), PORT).to_string(),
        ..NodeRecord::default()
    };
    MetaState {
        version: 1,
        nodes: vec![node(ME), node(SILENT), node(LEADER)],
        shards: vec![ShardRecord {
            id: SHARD.0,
            region: 1,
            slot_to: 65_535,
            voters: vec![SILENT, LEADER],
            generation: 1,
            ..ShardRecord::default()
        }],
        given_up: vec![ShardRecord {
            id: LOST_SHARD,
            region: 2,
            ..ShardRecord::default()
        }],
        ..MetaState::default()
    }
}

pub(crate) fn member(node: u32, state: MemberState) -> Member {
    let addr = SocketAddr::new(ip(node), PORT);
    Member {
        node: NodeId(node),
        region: REGION.to_owned(),
        addr,
        quic: addr,
        incarnation: 1,
        state,
    }
}

/// A group that is moving to another home.
pub(crate) fn fenced() -> GroupId {
    GroupId::new(RegionId(1), Slot(5), [9; 11])
}

fn outcome_of(command: &Command) -> Outcome {
    let is_fenced = command.group == fenced().to_bytes();
    let refused = || {
        outcome::Result::Rejected(Rejected {
            code: Code::Unavailable as u32,
            ..Rejected::default()
        })
    };
    Outcome {
        result: is_fenced.then(refused),
    }
}

/// How the node [`LEADER`] answers a call.
pub(crate) type Replies = Arc<dyn Fn(node_request::Request) -> node_reply::Reply + Send + Sync>;

/// Answers each command of a call with one outcome.
fn outcomes_of(request: node_request::Request) -> node_reply::Reply {
    let node_request::Request::Propose(propose) = request else {
        panic!("only proposals arrive");
    };
    let outcomes = propose.commands.iter().map(outcome_of).collect();
    node_reply::Reply::Outcomes(Outcomes { outcomes })
}

/// Answers calls, and refuses lanes.
async fn answer(mut stream: FramedStream, replies: Replies) {
    let opening = stream.rx.recv().await.expect("no fault").expect("a frame");
    let opening = StreamOpen::decode(opening).expect("an opening");
    if matches!(opening.what, Some(stream_open::What::Lane(_))) {
        return;
    }
    while let Ok(Some(frame)) = stream.rx.recv().await {
        let request = NodeRequest::decode(frame).expect("a request");
        let reply = NodeReply {
            id: request.id,
            reply: request.request.map(&*replies),
        };
        let frame = reply.encode_to_vec().into();
        stream
            .tx
            .send(frame)
            .await
            .expect("the caller is connected");
    }
}

/// Accepts connections. Answers the calls only if it has `replies`.
fn serve(host: SimHost, replies: Option<Replies>) {
    let listener = host.listen(PORT).expect("the port is free");
    tokio::spawn(async move {
        let _host = host;
        while let Some(connection) = listener.accept().await {
            let replies = replies.clone();
            tokio::spawn(async move {
                let mut held = Vec::new();
                while let Ok(Some(stream)) = connection.accept().await {
                    if let Some(replies) = &replies {
                        tokio::spawn(answer(stream, Arc::clone(replies)));
                    } else {
                        held.push(stream);
                    }
                }
            });
        }
    });
}

/// The router assumes that the silent node is the leader.
pub(crate) fn router() -> (Arc<Router>, Arc<ClusterView>) {
    let (router, view, _) = router_with(state(), Arc::new(outcomes_of));
    view.set_leader(SHARD, Some(NodeId(SILENT)));
    (router, view)
}

pub(crate) fn router_with(
    state: MetaState,
    replies: Replies,
) -> (Arc<Router>, Arc<ClusterView>, Arc<RpcClient>) {
    let net = SimNet::new(|_, _| Duration::from_millis(1));
    let host = |node| {
        let identity = Some((NodeId(node), REGION));
        net.host(ip(node), identity, SimOptions::default())
    };
    serve(host(SILENT), None);
    serve(host(LEADER), Some(replies));
    let view = Arc::new(ClusterView::new(state));
    let peers = Arc::new(RpcClient::new(
        NodeId(ME),
        REGION.to_owned(),
        Arc::new(host(ME)),
        Arc::clone(&view),
    ));
    let router = Router::new(
        Arc::clone(&peers),
        Arc::default(),
        Arc::clone(&view),
        Arc::new(Same),
    );
    (Arc::new(router), view, peers)
}

/// The reader of a node without replicas, and its empty store.
pub(crate) fn reader_with(
    view: Arc<ClusterView>,
    peers: Arc<RpcClient>,
) -> (Arc<ReadRouter>, Arc<dyn Store>, Arc<dyn Commit>) {
    let memory = MemoryRegions::over(Arc::new(MemStore::new()), u64::MAX);
    let (store, sums) = RowSums::over(memory.clone(), digest_key(&[0; 16]));
    let commit = TaskCommit::start(Arc::clone(&store), CommitOptions::default(), PAUSE.0);
    let commit: Arc<dyn Commit> = Arc::new(commit);
    let clock = Arc::new(SystemClock);
    let leases = AuthorityLeases::open(META_TRY, Arc::clone(&store), Arc::clone(&commit), clock);
    let feeds = ChangeFeeds::new(Arc::clone(&store), Arc::default(), CancellationToken::new());
    let reader = Arc::new(ReadRouter {
        peers,
        view,
        local_replicas: Arc::default(),
        feeds: Arc::new(feeds),
        followers: Arc::default(),
        reads: Arc::new(LocalReads::new(Arc::clone(&store), sums, [0; 16])),
        leases: Arc::new(leases.unwrap()),
        memory,
        history_fetches: Default::default(),
    });
    (reader, store, commit)
}

/// As [`router`], with a reader.
pub(crate) fn router_and_reader() -> (Arc<Router>, Arc<ReadRouter>) {
    let (router, view) = router();
    let (reader, ..) = reader_with(view, Arc::clone(&router.peers));
    (router, reader)
}

async fn propose(router: Arc<Router>, view: &ClusterView) -> Result<Vec<Outcome>, Fault> {
    let shard = view.placement().shard(SHARD).cloned().expect("placed");
    router.propose(&shard, vec![Command::default()]).await
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_dies_with_the_proposal_is_passed_over() {
    let (router, view) = router();
    let start = Instant::now();
    let seen = Arc::clone(&view);
    tokio::spawn(async move {
        sleep(Duration::from_millis(600)).await;
        seen.set_members(&[member(SILENT, MemberState::Dead)]);
    });
    let outcomes = propose(router, &view)
        .await
        .expect("the other node is the leader");
    assert_eq!(outcomes.len(), 1);
    assert!(start.elapsed() >= Duration::from_millis(600));
    assert!(start.elapsed() < limits::PROPOSE_DEADLINE / 2);
    assert_eq!(view.leader(SHARD), Some(NodeId(LEADER)));
}

#[tokio::test(start_paused = true)]
async fn one_that_is_slow_and_lives_is_waited_for() {
    let (router, view) = router();
    let seen = Arc::clone(&view);
    tokio::spawn(async move {
        sleep(Duration::from_millis(600)).await;
        seen.set_members(&[member(SILENT, MemberState::Suspect)]);
    });
    let fault = propose(router, &view).await.expect_err("it never answers");
    assert_eq!(fault.code, Code::Unavailable);
}

#[tokio::test(start_paused = true)]
async fn where_gossip_holds_all_for_dead_they_are_asked_all_the_same() {
    let (router, view) = router();
    let dead = |node| member(node, MemberState::Dead);
    view.set_members(&[dead(SILENT), dead(LEADER)]);
    view.set_leader(SHARD, None);
    let mut state = state();
    state.version = 2;
    state.shards[0].voters = vec![LEADER];
    view.set_meta(state);
    let outcomes = propose(router, &view).await.expect("it lives");
    assert_eq!(outcomes.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_home_that_answers_others_is_waited_for() {
    const WITHIN: Duration = Duration::from_secs(2);
    let (router, view) = router();
    view.set_leader(SHARD, Some(NodeId(LEADER)));
    let work = || sleep(WITHIN * 3);
    let start = Instant::now();
    let done = router.while_answering(SHARD, WITHIN, work()).await;
    assert_eq!(
        (done, start.elapsed()),
        (None, WITHIN),
        "gossip did not report the failure"
    );
    assert!(!router.answers(SHARD));

    let (asking, seen) = (Arc::clone(&router), Arc::clone(&view));
    let others = tokio::spawn(async move {
        for _ in 0..4 {
            propose(Arc::clone(&asking), &seen).await.expect("it leads");
            sleep(WITHIN / 2).await;
        }
    });
    let start = Instant::now();
    let done = router.while_answering(SHARD, WITHIN, work()).await;
    assert_eq!(
        done, None,
        "the other proposals were only answered for a while"
    );
    assert!(start.elapsed() > WITHIN * 2 && start.elapsed() < WITHIN * 3);
    others.await.expect("no fault");

    propose(Arc::clone(&router), &view).await.expect("it leads");
    assert!(router.answers(SHARD));
}

/// The home answers, but refuses the group: the region may accept its messages.
#[tokio::test(start_paused = true)]
async fn a_group_that_stays_on_its_way_is_told_from_a_home_that_is_busy() {
    let (router, view) = router();
    view.set_leader(SHARD, Some(NodeId(LEADER)));
    let command = Command {
        group: fenced().to_bytes(),
        ..Command::default()
    };
    let proposed = router.propose_of(&fenced(), &[command]).await;
    let fault = proposed.expect_err("the home refuses the group");
    assert_eq!(fault.code, Code::Moved);
    assert!(router.answers(SHARD));
}
