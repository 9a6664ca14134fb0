//! The only voter of a new shard, on stores in memory.

use std::time::Duration;

use async_trait::async_trait;
use folkmoot_chat::{ChatMachine, ShardConfig};
use folkmoot_consensus::{LinkError, RaftLink, RaftOptions, SharedHeartbeat, Stores};
use folkmoot_storage::{Commit, CommitOptions, MemStore, Read, TaskCommit};
use folkmoot_wire::proto::RaftMessage;
use tokio::sync::mpsc;

use super::*;
use crate::environment::SystemClock;
use crate::environment::tests::stamps;
use crate::health::snapshot_verifier::{ReplicaSlots, SnapshotVerifier};
use crate::replica::state_machine::ShardMachine;
use crate::view::ClusterView;
use crate::write::router::tests::{ME, SHARD, state};

const CLUSTER: [u8; 16] = [1; 16];

struct NoPeers;

#[async_trait]
impl RaftLink for NoPeers {
    async fn call(&self, _: NodeId, _: RaftMessage, _: Duration) -> Result<RaftMessage, LinkError> {
        unreachable!("the shard has one voter")
    }
}

fn memory() -> Arc<dyn Store> {
    Arc::new(MemStore::new())
}

fn commit_of(store: &Arc<dyn Store>) -> Arc<dyn Commit> {
    let sync = Duration::from_millis(2);
    Arc::new(TaskCommit::start(
        Arc::clone(store),
        CommitOptions::default(),
        sync,
    ))
}

fn machine(store: &Arc<dyn Store>) -> (ShardMachine, Arc<SlotOwnership>) {
    let view = Arc::new(ClusterView::new(state()));
    let shard = view.placement().shard(SHARD).cloned().expect("placed");
    let config = ShardConfig {
        shard: SHARD,
        region: shard.region,
        slots: shard.slots,
        generation: shard.generation,
        cluster: CLUSTER,
        digest_key: [2; 32],
    };
    let apply = ChatMachine::open(config, Arc::clone(store) as Arc<dyn Read>).expect("opens");
    let extent = Arc::new(SlotOwnership::new(shard.slots, false, view));
    let verifier = Arc::new(SnapshotVerifier {
        cluster: CLUSTER,
        damaged: Arc::default(),
        keeps: ReplicaSlots {
            shard: SHARD,
            made: shard.made,
            extent: Arc::clone(&extent),
        },
    });
    let (feed, _) = mpsc::channel(1);
    let machine = ShardMachine::new(
        apply,
        shard,
        Vec::new(),
        verifier,
        Arc::clone(&extent),
        feed,
    );
    (machine, extent)
}

async fn leader() -> LocalReplica {
    let (me, store, journal) = (NodeId(ME), memory(), memory());
    let (machine, extent) = machine(&store);
    let stores = Stores {
        journal_commit: commit_of(&journal),
        journal,
        state_commit: commit_of(&store),
        state: Arc::clone(&store),
    };
    let heartbeat = SharedHeartbeat::over(Arc::new(NoPeers));
    let options = RaftOptions::default();
    let raft = RaftShard::start(
        SHARD,
        me,
        &[me],
        stores,
        Box::new(machine),
        heartbeat,
        options,
    )
    .await
    .expect("starts");
    raft.wait_until_leading().await;
    let stamps = Arc::new(stamps(Arc::new(SystemClock), memory()));
    stamps.begin();
    let no_keys: ReadKeys = Box::new(|_| None);
    let stop = CancellationToken::new();
    LocalReplica::start(
        SHARD,
        raft,
        Arc::default(),
        extent,
        stamps,
        (store, no_keys),
        stop,
    )
}

/// Proposes one command. Returns the number of outcomes, or the code of the refusal.
async fn propose(replicas: &LocalReplicas) -> Result<usize, Code> {
    let commands = EncodedCommands::new(&[Command::default()]);
    match replicas.propose(SHARD, commands).await {
        Ok(outcomes) => Ok(outcomes.len()),
        Err(NotDone::Fault(fault)) => Err(fault.code),
        Err(NotDone::NotLeader(_)) => Err(Code::NotLeader),
    }
}

#[tokio::test(start_paused = true)]
async fn a_shard_refuses_commands_until_it_has_the_apply_version_of_the_last_release() {
    let (replica, replicas) = (leader().await, LocalReplicas::default());
    replicas.insert(replica.clone());
    for next in [version::APPLY_LAST_RELEASE - 1, version::APPLY_LAST_RELEASE] {
        assert_eq!(propose(&replicas).await, Err(Code::Unavailable));
        assert!(replica.is_setting_up());
        replica.raise_apply_version(next).await.expect("committed");
    }
    assert_eq!(propose(&replicas).await, Ok(1));
    assert!(!replica.is_setting_up());
    replica.end().await;
}
