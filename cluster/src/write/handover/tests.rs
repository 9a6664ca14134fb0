//! The handover after a shard was lost with its region.

use folkmoot_chat::rows::digest_key;
use folkmoot_replication::reconcile::RowSums;
use folkmoot_storage::{Commit, CommitOptions, MemStore, TaskCommit};
use folkmoot_wire::proto::node_reply::Reply;
use folkmoot_wire::proto::node_request::Request;
use folkmoot_wire::proto::{Append, GroupHead, Head, Kind, Outcomes, Rejected, ShardRecord};
use folkmoot_wire::{RegionId, Slot, UserId};

use super::*;
use crate::environment::SystemClock;
use crate::read::authority_lease::AuthorityLeases;
use crate::read::local_reads::LocalReads;
use crate::read::read_router::{HistoryFetches, ReadRouter};
use crate::replica::change_feed::ChangeFeeds;
use crate::write::router::tests::{LEADER, LOST_SHARD, router_with, state};
use crate::write::store_and_forward::StoreAndForwardParts;

/// How a shard answers about the group.
#[derive(Clone, Copy)]
enum Shard {
    Home,
    /// It is the home, and the sender is no member.
    Refuses,
    /// It does not have the group, and has no record of it.
    Empty,
    /// It redirects to a shard, since an epoch.
    To(u32, u64),
    Unavailable,
}
use Shard::{Empty, Home, Refuses, To, Unavailable};

fn reply(shards: [Shard; 3], request: Request) -> Reply {
    match request {
        Request::Propose(propose) => {
            let result = match shards[propose.shard as usize - 1] {
                Home => outcome::Result::Committed(Committed::default()),
                To(shard, epoch) => outcome::Result::Moved(Moved { shard, epoch }),
                Refuses | Empty | Unavailable => outcome::Result::Rejected(Rejected {
                    code: Code::NotFound as u32,
                    ..Rejected::default()
                }),
            };
            let result = Some(result);
            let outcomes = vec![Outcome { result }; propose.commands.len()];
            Reply::Outcomes(Outcomes { outcomes })
        }
        Request::FetchHead(fetch) => match shards[fetch.shard as usize - 1] {
            Home | Refuses => Reply::Head(GroupHead {
                head: Some(Head::default()),
                ..GroupHead::default()
            }),
            Empty => Reply::Head(GroupHead::default()),
            To(shard, epoch) => Reply::Moved(Moved { shard, epoch }),
            Unavailable => Reply::Error(Fault::from(Code::Unavailable).into()),
        },
        _ => Reply::Done(Default::default()),
    }
}

/// A relay in a cluster whose shards 1 to 3 each have all slots of the region with their number.
fn relay(shards: [Shard; 3]) -> StoreAndForward {
    let mut state = state();
    let first = state.shards[0].clone();
    let shard = |id| ShardRecord {
        id,
        region: id,
        voters: vec![LEADER],
        ..first.clone()
    };
    state.shards = Vec::from([1, 2, 3].map(shard));
    state.given_up[0].slot_to = first.slot_to;
    let (router, view, peers) = router_with(state, Arc::new(move |asked| reply(shards, asked)));
    let (store, sums) = RowSums::over(Arc::new(MemStore::new()), digest_key(&[0; 16]));
    let commit = TaskCommit::start(Arc::clone(&store), CommitOptions::default(), GATHER);
    let commit: Arc<dyn Commit> = Arc::new(commit);
    let clock = Arc::new(SystemClock);
    let leases = AuthorityLeases::open(IDLE, Arc::clone(&store), Arc::clone(&commit), clock);
    let feeds = ChangeFeeds::new(Arc::clone(&store), Arc::default(), CancellationToken::new());
    let read_router = Arc::new(ReadRouter {
        peers,
        view,
        local_replicas: Arc::default(),
        feeds: Arc::new(feeds),
        followers: Arc::default(),
        reads: Arc::new(LocalReads::new(Arc::clone(&store), sums, [0; 16])),
        leases: Arc::new(leases.unwrap()),
        history_fetches: HistoryFetches::default(),
    });
    let parts = StoreAndForwardParts {
        store,
        commit,
        read_router,
        router,
    };
    StoreAndForward::open(parts).unwrap()
}

/// Runs three rounds for one message of a group that was created in shard 1. Returns how many
/// messages were committed, were refused, and still wait.
async fn hand_over(shards: [Shard; 3]) -> [u64; 3] {
    let relay = relay(shards);
    let append = Append {
        kind: Kind::Message as i32,
        sender: UserId::new(RegionId(1), Slot(1), [1; 11]).to_bytes(),
        id: vec![1; folkmoot_wire::MessageId::LEN].into(),
        client_msg_id: vec![1; 16].into(),
        ..Append::default()
    };
    let message = Tentative::new(GroupId::new(RegionId(1), Slot(5), [2; 11]), append).unwrap();
    assert!(relay.known.lock().take(message, true, relay.now()).is_ok());
    for _ in 0..3 {
        for (batch, groups) in relay.batches() {
            relay.hand_over(batch.home, groups).await;
        }
    }
    let [_, (_, committed), (_, refused)] = relay.counts();
    [committed, refused, relay.waiting() as u64]
}

const COMMITTED: [u64; 3] = [1, 0, 0];
const REFUSED: [u64; 3] = [0, 1, 0];
const WAITS: [u64; 3] = [0, 0, 1];

#[tokio::test(start_paused = true)]
async fn a_message_follows_a_group_that_has_left_the_lost_shard() {
    assert_eq!(hand_over([To(LOST_SHARD, 1), Empty, Home]).await, COMMITTED);
    // The birth shard itself was lost, and has begun again empty.
    assert_eq!(hand_over([Empty, Unavailable, Home]).await, COMMITTED);
}

#[tokio::test(start_paused = true)]
async fn a_message_is_refused_only_once_every_shard_denies_having_its_group() {
    let lost = To(LOST_SHARD, 2);
    assert_eq!(hand_over([lost, Empty, Unavailable]).await, WAITS);
    assert_eq!(hand_over([lost, Empty, Empty]).await, REFUSED);
    // An earlier redirect to a living shard proves nothing.
    assert_eq!(hand_over([lost, Empty, To(1, 1)]).await, REFUSED);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_by_the_home_needs_no_other_shard() {
    let shards = [Refuses, Unavailable, Unavailable];
    assert_eq!(hand_over(shards).await, REFUSED);
}
