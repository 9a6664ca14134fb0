//! Purges on request.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::snapshot::small;
use super::{Cluster, number};
use crate::Sequencer;

#[tokio::test(start_paused = true)]
async fn a_purge_waits_for_entries_that_are_being_sent() {
    let cluster = Cluster::new(3, small()).await;
    let leader = cluster.leader().await;
    for _ in 0..40 {
        number(cluster.propose(leader, "p").await);
    }
    cluster.converged().await;
    // Entries on their way to the isolated node are in use until the engine gives up.
    cluster.hub.isolate(leader % 3 + 1);
    number(cluster.propose(leader, "q").await);
    let at = cluster.shard(leader).status().last_applied;
    // Meanwhile the log gets marks that would keep more entries than the request.
    let purged = async {
        while !cluster.shard(leader).purge(at).await.unwrap() {
            number(cluster.propose(leader, "r").await);
            sleep(Duration::from_millis(50)).await;
        }
    };
    let purged = timeout(Duration::from_secs(60), purged).await;
    purged.expect("the entries are purged at last");
    assert_eq!(*cluster.shard(leader).failed().borrow(), None);
    cluster.hub.heal();
    cluster.converged().await;
}
