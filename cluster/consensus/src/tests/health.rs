//! What replicas say about their leader after others have died.

use std::time::Duration;

use folkmoot_storage::Crash;
use folkmoot_wire::NodeId;
use tokio::time::sleep;

use super::Cluster;
use crate::{RaftOptions, Sequencer};

const SETTLED: Duration = Duration::from_secs(5);

#[tokio::test(start_paused = true)]
async fn the_last_of_three_replicas_confirms_no_leader() {
    for survivor_leads in [true, false] {
        let mut cluster = Cluster::new(3, RaftOptions::default()).await;
        let leader = cluster.leader().await;
        sleep(SETTLED).await;
        for node in cluster.nodes.values() {
            assert_eq!(node.shard.confirmed_leader(), Some(NodeId(leader)));
            assert_eq!(node.shard.backlog(), 0);
        }

        let survivor = if survivor_leads {
            leader
        } else {
            leader % 3 + 1
        };
        for node in (1..=3).filter(|node| *node != survivor) {
            cluster.cut_power(node, Crash::LoseUnsynced).await;
        }
        sleep(SETTLED).await;

        let shard = &cluster.nodes[&survivor].shard;
        assert_eq!(shard.confirmed_leader(), None, "{:?}", shard.status());
    }
}

#[tokio::test(start_paused = true)]
async fn a_dead_voter_with_the_whole_log_does_not_count_as_answering() {
    let mut cluster = Cluster::new(3, RaftOptions::default()).await;
    let leader = cluster.leader().await;
    sleep(SETTLED).await;
    assert_eq!(cluster.nodes[&leader].shard.answering_voters().len(), 2);

    let dead = leader % 3 + 1;
    cluster.cut_power(dead, Crash::LoseUnsynced).await;
    sleep(SETTLED).await;

    let shard = &cluster.nodes[&leader].shard;
    let living = NodeId(dead % 3 + 1);
    assert_eq!(
        shard.answering_voters(),
        [(living, shard.status().last_log)]
    );
    assert_eq!(cluster.nodes[&living.0].shard.answering_voters(), []);
}
