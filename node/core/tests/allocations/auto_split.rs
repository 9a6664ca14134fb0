//! An overloaded shard splits by itself.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_cluster::auto_split::next_split;
use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_ports::ClusterPort;
use folkmoot_wire::limits::splits::{BUSY_CHECKS, CHECK_EVERY};
use folkmoot_wire::{GroupId, ShardId};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::nodes::{COUNT, Nodes};
use crate::sender::Sender;

/// The time between two messages in each group.
const PAUSE: Duration = Duration::from_secs(10);
/// Enough for two shards, but not for three.
const CORES: usize = 3;

/// With this cost of a log entry, one entry in each pause fills a core.
fn apply_time(raft: &RaftShard) -> Duration {
    PAUSE * raft.status().last_applied as u32
}

async fn seqs(nodes: &Nodes, groups: &[Bytes]) -> Vec<u64> {
    let port = Arc::clone(&nodes.cluster(0).cluster_port) as Arc<dyn ClusterPort>;
    let mut seqs = Vec::new();
    for group in groups {
        let head = port.head(GroupId::from_slice(group).unwrap()).await;
        seqs.push(head.unwrap().unwrap().seq);
    }
    seqs
}

#[tokio::test(start_paused = true)]
async fn an_overloaded_shard_splits_and_its_leaders_spread() {
    let nodes = Nodes::with_shards(1).await;
    let mut sender = Sender::connect(&nodes, 0).await;
    let groups = sender.create_groups(16).await;
    let mut splits = JoinSet::new();
    for number in 0..COUNT {
        let cluster = nodes.cluster(number);
        splits.spawn(async move { next_split(&cluster, CORES, apply_time).await });
    }
    // This sender does not retry, so it writes between the checks.
    sleep(PAUSE / 2).await;
    let before = seqs(&nodes, &groups).await;
    // One more check begins the count, and the last minute of messages follows the split.
    let rounds = (CHECK_EVERY * (BUSY_CHECKS + 2)).as_secs() / PAUSE.as_secs();
    for _ in 0..rounds {
        sender.prepare_messages(&groups);
        sender.send(groups.len()).await;
        sleep(PAUSE).await;
        sender.read_arrived();
        sender.assert_all_committed();
    }

    let split = splits.try_join_next().expect("a split").unwrap();
    assert_eq!((split.shard, split.child), (ShardId(1), ShardId(2)));
    let placement = nodes.cluster(0).view.placement();
    assert_eq!(placement.shards().filter(|it| !it.splitting).count(), 2);
    let leader = |shard| (0..COUNT).find(|number| nodes.cluster(*number).leads(shard));
    let leaders: BTreeSet<_> = placement.shards().filter_map(|it| leader(it.id)).collect();
    assert_eq!(leaders.len(), 2);
    let expected: Vec<u64> = before.iter().map(|seq| seq + rounds).collect();
    assert_eq!(seqs(&nodes, &groups).await, expected);
    splits.abort_all();
    nodes.halt().await;
}
