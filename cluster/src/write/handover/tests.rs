//! Tentative messages and read cursors after a shard was lost with its region, and abroad.

use folkmoot_ports::Progress;
use folkmoot_storage::{Direction, Table, keys};
use folkmoot_wire::proto::node_reply::Reply;
use folkmoot_wire::proto::node_request::Request;
use folkmoot_wire::proto::{
    Append, GroupHead, Head, Kind, Moved, Outcomes, RegionRecord, Rejected, ShardRecord,
};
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
    relay_with(shards, None)
}

/// As [`relay`], with this jurisdiction for region 1. The relay is in another region.
fn relay_with(shards: [Shard; 3], jurisdiction: Option<&str>) -> StoreAndForward {
    let mut state = state();
    state.regions.extend(jurisdiction.map(|name| RegionRecord {
        id: 1,
        name: "far away".to_owned(),
        jurisdiction: name.to_owned(),
        ..RegionRecord::default()
    }));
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

/// A message of a group that was created in shard 1.
fn message() -> Tentative {
    let append = Append {
        kind: Kind::Message as i32,
        sender: UserId::new(RegionId(1), Slot(1), [1; 11]).to_bytes(),
        id: vec![1; folkmoot_wire::MessageId::LEN].into(),
        client_msg_id: vec![1; 16].into(),
        ..Append::default()
    };
    Tentative::new(GroupId::new(RegionId(1), Slot(5), [2; 11]), append).unwrap()
}

/// As [`three_rounds`], for a relay that has one message.
async fn hand_over(shards: [Shard; 3]) -> [u64; 3] {
    let relay = relay(shards);
    assert!(
        relay
            .known
            .lock()
            .take(message(), true, relay.now())
            .is_ok()
    );
    three_rounds(&relay).await
}

/// Runs three rounds. Returns how many messages were committed, were refused, and still wait.
async fn three_rounds(relay: &StoreAndForward) -> [u64; 3] {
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

fn on_disk(relay: &StoreAndForward) -> usize {
    let ((from, to), store) = (keys::node::tentatives(), &relay.parts.store);
    let found = store.scan(Table::Node, &from, &to, 10, Direction::Forward);
    found.unwrap().len()
}

#[tokio::test(start_paused = true)]
async fn a_node_abroad_accepts_no_message() {
    let relay = relay_with([Unavailable, Empty, Empty], Some("eu"));
    let message = message();
    let (group, appends) = (message.group, vec![message.append]);
    let home = relay.parts.read_router.view.home_of(&group).unwrap();
    let fault = relay
        .accept(&home, group, appends, 0)
        .await
        .remove(0)
        .unwrap_err();
    assert_eq!(fault.code, Code::Unavailable);
    assert!(fault.detail.contains("jurisdiction"), "{fault}");
    assert_eq!((relay.waiting(), on_disk(&relay)), (0, 0));
    assert!(relay.may_propose(home.id, &group).await);
}

#[tokio::test(start_paused = true)]
async fn a_relay_abroad_hands_over_an_earlier_message_without_storing_it() {
    for (jurisdiction, stored) in [(None, 1), (Some("eu"), 0)] {
        let relay = relay_with([Home, Empty, Empty], jurisdiction);
        let news = TentativeNews {
            held: vec![command_of(&message())],
            keep: true,
            settled: Vec::new(),
        };
        relay.receive(news).await.unwrap();
        assert_eq!(on_disk(&relay), stored);
        assert_eq!(three_rounds(&relay).await, COMMITTED);
    }
}
