//! Shards that sleep, and what wakes them.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_storage::Crash;
use folkmoot_wire::beat::next_beat;
use folkmoot_wire::{NodeId, ShardId, proto};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::{Cluster, Disk, FSYNC, Ledger, number};
use crate::wire::Kind;
use crate::{
    LinkError, ProposeError, RaftLink, RaftOptions, RaftShard, Sequencer, SharedHeartbeat,
};

const LONG: Duration = Duration::from_secs(6);

/// Whether the replicas, after a while, exchange nothing but shared heartbeats.
async fn falls_asleep(cluster: &Cluster) -> bool {
    sleep(LONG).await;
    let before = cluster.hub.trace().len();
    sleep(LONG).await;
    let sent = cluster.hub.trace().split_off(before);
    let kinds: BTreeSet<u32> = sent.iter().map(|(.., kind, _)| *kind).collect();
    kinds == BTreeSet::from([Kind::SharedHeartbeat as u32])
}

/// A sleeping group, its leader and a follower.
async fn sleeping_group() -> (Cluster, u32, u32) {
    let cluster = Cluster::new(3, RaftOptions::default()).await;
    let leader = cluster.leader().await;
    assert!(falls_asleep(&cluster).await);
    (cluster, leader, leader % 3 + 1)
}

#[tokio::test(start_paused = true)]
async fn a_sleeping_shard_is_healthy_and_commits_proposals_in_their_order() {
    let (cluster, leader, follower) = sleeping_group().await;
    let term = cluster.shard(leader).status().term;
    assert!(cluster.shard(leader).is_leader());
    assert_eq!(cluster.shard(leader).answering_voters().len(), 2);
    assert_eq!(
        cluster.shard(follower).confirmed_leader(),
        Some(NodeId(leader))
    );
    // The pauses end before, while and after the shard falls asleep.
    for pause in (1_900..2_900).step_by(13) {
        let proposed = join_all((0..8).map(|_| cluster.propose(leader, "text"))).await;
        assert!(proposed.into_iter().map(number).is_sorted());
        sleep(Duration::from_millis(pause)).await;
    }
    assert!(falls_asleep(&cluster).await);
    assert_eq!(cluster.shard(leader).status().term, term);
}

#[tokio::test(start_paused = true)]
async fn an_isolated_sleeping_leader_neither_leads_nor_confirms_a_read() {
    let (cluster, leader, follower) = sleeping_group().await;
    cluster.hub.isolate(leader);
    let shard = cluster.shard(leader);
    let (read, write) = tokio::join!(shard.linearizable(), cluster.propose(leader, "lost"));
    assert_matches!(read, Err(ProposeError::NotLeader { .. }));
    assert_matches!(write, Err(ProposeError::NotLeader { .. }));
    assert!(!shard.is_leader());
    let next = cluster.leader_among(&[follower, follower % 3 + 1]).await;
    cluster.propose(next, "kept").await.unwrap();
    cluster.hub.heal();
    assert_eq!(cluster.converged().await, ["kept"]);
}

#[tokio::test(start_paused = true)]
async fn a_candidate_does_not_replace_a_sleeping_leader() {
    let (cluster, leader, follower) = sleeping_group().await;
    let before = cluster.shard(leader).status();
    cluster.shard(follower).start_election().await.unwrap();
    assert!(falls_asleep(&cluster).await);
    assert_eq!(cluster.shard(leader).status(), before);
}

#[tokio::test(start_paused = true)]
async fn the_leader_keeps_its_lease_when_a_follower_stops_answering() {
    let (cluster, leader, follower) = sleeping_group().await;
    cluster.hub.isolate(follower);
    for _ in 0..500 {
        sleep(Duration::from_millis(10)).await;
        assert!(cluster.shard(leader).is_leader());
    }
    assert_eq!(cluster.shard(leader).answering_voters().len(), 1);
    cluster.hub.heal();
    assert!(falls_asleep(&cluster).await);
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_lost_its_log_between_two_heartbeats_gets_it_again() {
    let (mut cluster, leader, follower) = sleeping_group().await;
    cluster.propose(leader, "text").await.unwrap();
    assert!(falls_asleep(&cluster).await);
    cluster.cut_power(follower, Crash::LoseUnsynced).await;
    cluster.options.bootstrap = false;
    cluster.start(follower, Disk::default()).await;
    assert!(falls_asleep(&cluster).await);
    assert_eq!(cluster.payloads(follower), ["text"]);
}

#[tokio::test(start_paused = true)]
async fn a_sleeping_shard_changes_its_leader_and_its_voters() {
    let (cluster, leader, follower) = sleeping_group().await;
    cluster
        .shard(leader)
        .transfer(NodeId(follower))
        .await
        .unwrap();
    assert!(falls_asleep(&cluster).await);
    let voters = [NodeId(leader), NodeId(follower)];
    cluster.shard(follower).set_voters(&voters).await.unwrap();
    assert_eq!(
        cluster.shard(follower).membership().voters,
        BTreeSet::from(voters)
    );
}

#[tokio::test(start_paused = true)]
async fn a_read_wakes_the_shard_only_if_its_first_round_is_lost() {
    let (cluster, leader, _) = sleeping_group().await;
    let shard = cluster.shard(leader);
    shard.linearizable().await.unwrap();
    assert!(shard.liveness.is_asleep());
    for _ in 0..5 {
        sleep(LONG + Duration::from_millis(31)).await;
        cluster.hub.isolate(leader);
        let heal = async {
            sleep(Duration::from_millis(10)).await;
            cluster.hub.heal();
        };
        tokio::join!(shard.linearizable(), heal).0.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_transfer_ends_the_lease_and_leaves_a_leader() {
    let (cluster, leader, target) = sleeping_group().await;
    let (third, term) = (target % 3 + 1, cluster.shard(leader).status().term);
    cluster.hub.isolate(target);
    let _ = cluster.shard(leader).transfer(NodeId(target)).await;
    assert_eq!(cluster.shard(third).liveness.lease_in(term), Duration::ZERO);
    let next = cluster.leader_among(&[leader, third]).await;
    cluster.propose(next, "text").await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn voters_in_several_regions_stay_awake() {
    let cluster = Cluster::new(3, RaftOptions::default().across_regions()).await;
    cluster.leader().await;
    assert!(!falls_asleep(&cluster).await);
}

/// Three nodes that vote on twelve shards.
#[derive(Default)]
struct Nodes {
    replicas: Mutex<BTreeMap<(NodeId, u32), Arc<RaftShard>>>,
    calls: AtomicUsize,
    /// Whether receivers do not know the shared heartbeat.
    are_older: AtomicBool,
}

struct Link(NodeId, Arc<Nodes>);

#[async_trait]
impl RaftLink for Link {
    async fn call(
        &self,
        to: NodeId,
        mut message: proto::RaftMessage,
        _: Duration,
    ) -> Result<proto::RaftMessage, LinkError> {
        let Self(me, nodes) = self;
        nodes.calls.fetch_add(1, Ordering::Relaxed);
        if nodes.are_older.load(Ordering::Relaxed) && message.kind == Kind::SharedHeartbeat as u32 {
            message.kind = u32::MAX;
        }
        let replica = nodes
            .replicas
            .lock()
            .unwrap()
            .get(&(to, message.shard))
            .cloned();
        Ok(replica
            .ok_or(LinkError::Unreachable(to))?
            .handle(*me, message)
            .await)
    }
}

impl Nodes {
    async fn start() -> Arc<Self> {
        let (nodes, voters) = (Arc::<Self>::default(), [1, 2, 3].map(NodeId));
        let options = RaftOptions {
            heartbeats_from: Some(Instant::now()),
            ..RaftOptions::default()
        };
        for me in voters {
            let shared = SharedHeartbeat::over(Arc::new(Link(me, Arc::clone(&nodes))));
            for shard in (1..=12).map(ShardId) {
                let disk = Disk::default();
                let machine = Box::new(Ledger::open(shard, disk.state.clone(), Arc::default()));
                let (stores, options) = (disk.stores(FSYNC), options.clone());
                let replica =
                    RaftShard::start(shard, me, &voters, stores, machine, shared.clone(), options);
                let replica = replica.await.unwrap();
                nodes
                    .replicas
                    .lock()
                    .unwrap()
                    .insert((me, shard.0), replica);
            }
        }
        sleep(LONG).await;
        let beat = next_beat(
            options.heartbeats_from.unwrap(),
            Instant::now(),
            options.heartbeat,
        );
        tokio::time::sleep_until(beat + options.heartbeat / 2).await;
        nodes
    }

    fn leaders(&self) -> Vec<Arc<RaftShard>> {
        let replicas = self.replicas.lock().unwrap();
        replicas
            .values()
            .filter(|it| it.is_leader())
            .cloned()
            .collect()
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_sends_another_one_heartbeat_for_all_shards() {
    let nodes = Nodes::start().await;
    nodes.calls.store(0, Ordering::Relaxed);
    sleep(RaftOptions::default().heartbeat * 100).await;
    let leaders = nodes.leaders();
    let senders: BTreeSet<_> = leaders.iter().map(|it| it.leader()).collect();
    assert_eq!(nodes.calls.load(Ordering::Relaxed), senders.len() * 2 * 100);

    leaders[0].propose(Bytes::from("text")).await.unwrap();
    assert_eq!(
        leaders.iter().filter(|it| it.liveness.is_asleep()).count(),
        11
    );
}

#[tokio::test(start_paused = true)]
async fn followers_of_an_older_release_keep_their_leaders() {
    let nodes = Nodes::start().await;
    let statuses = || {
        nodes
            .leaders()
            .iter()
            .map(|it| it.status())
            .collect::<Vec<_>>()
    };
    let before = statuses();
    assert_eq!(before.len(), 12);
    nodes.are_older.store(true, Ordering::Relaxed);
    for _ in 0..200 {
        sleep(Duration::from_millis(50)).await;
        assert_eq!(statuses(), before);
    }
}
