//! Heartbeats of a quiet group, and the election after its leader died.

use std::time::Duration;

use folkmoot_storage::Crash;
use tokio::time::{Instant, sleep};

use super::Cluster;
use crate::RaftOptions;

#[tokio::test(start_paused = true)]
async fn a_leader_sends_its_heartbeats_at_the_times_of_its_node() {
    let options = RaftOptions {
        // The trace counts from almost the same time.
        heartbeats_from: Some(Instant::now()),
        sleep_after: None,
        ..RaftOptions::default()
    };
    let interval = options.heartbeat.as_micros();
    let cluster = Cluster::new(3, options).await;
    let leader = cluster.leader().await;
    sleep(Duration::from_secs(2)).await;
    let before = cluster.hub.trace().len();
    sleep(Duration::from_secs(12)).await;

    let sent = cluster.hub.trace().split_off(before);
    assert_eq!(sent.len(), 192, "one to each follower every 125 ms");
    for (at, from, ..) in sent {
        assert_eq!(from, leader);
        assert!(at % interval < 5_000, "sent {} µs late", at % interval);
    }
}

#[tokio::test(start_paused = true)]
async fn a_dead_leader_of_a_quiet_group_is_replaced_within_its_timeouts() {
    let options = RaftOptions::default();
    // The lease, and two rounds of votes: the first one can end in a tie.
    let most = options.election_max * 3 + options.heartbeat;
    for seed in super::seeds(12) {
        let options = RaftOptions {
            sleep_after: options.sleep_after.filter(|_| seed >= 6),
            ..options.clone()
        };
        let mut cluster = Cluster::new(3, options.with_seed(seed)).await;
        let leader = cluster.leader().await;
        sleep(Duration::from_secs(60) + Duration::from_millis(seed * 7)).await;
        cluster.cut_power(leader, Crash::LoseUnsynced).await;
        let died = Instant::now();
        cluster.leader().await;
        let took = died.elapsed();
        assert!(took < most, "seed {seed}: {took:?}");
    }
}
