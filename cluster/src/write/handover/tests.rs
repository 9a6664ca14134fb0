//! Tentative messages and read cursors after a shard was lost with its region.

use folkmoot_ports::Progress;
use folkmoot_wire::proto::node_reply::Reply;
use folkmoot_wire::proto::node_request::Request;
use folkmoot_wire::proto::{Append, GroupHead, Head, Kind, Moved, Outcomes, Rejected, ShardRecord};
use folkmoot_wire::{RegionId, Slot, UserId};

use super::*;
use crate::write::cursor_batcher::CursorBatcher;
use crate::write::router::tests::{LEADER, LOST_SHARD, reader_with, router_with, state};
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
    // Shard 1 replaces a lost one too.
    state.given_up.push(ShardRecord { id: 8, ..first });
    let (router, view, peers) = router_with(state, Arc::new(move |asked| reply(shards, asked)));
    let (read_router, store, commit) = reader_with(view, peers);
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

#[tokio::test(start_paused = true)]
async fn a_cursor_is_dropped_only_once_every_shard_denies_having_its_group() {
    let lost = To(LOST_SHARD, 1);
    // How many cursors wait after the first and the second flush, and the group's home by then.
    for (shards, waiting, home) in [
        ([lost, Empty, Home], [1, 0], 3),
        ([Empty, Empty, Home], [1, 0], 3),
        ([lost, Empty, Unavailable], [1, 1], 1),
        ([lost, Empty, Empty], [0, 0], 1),
    ] {
        let (parts, cursors) = (relay(shards).parts, CursorBatcher::default());
        let group = GroupId::new(RegionId(1), Slot(5), [2; 11]);
        let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
        assert!(cursors.put(group, user, Progress::default()));
        for expected in waiting {
            cursors.finish(&parts.router, &parts.read_router).await;
            assert_eq!(cursors.waiting.lock().len(), expected);
        }
        assert!(parts.read_router.view.is_home(&group, ShardId(home)));
    }
}
