use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::Mark;
use folkmoot_storage::{Commit, CommitOptions, Crash, MemStore, Store, TaskCommit};
use folkmoot_wire::{NodeId, ShardId, proto};

use super::PeerProgress;

fn over(store: &Arc<MemStore>) -> PeerProgress {
    let store = Arc::clone(store) as Arc<dyn Store>;
    let sync = Duration::from_millis(1);
    let commit = TaskCommit::start(Arc::clone(&store), CommitOptions::default(), sync);
    PeerProgress::open(store, Arc::new(commit) as Arc<dyn Commit>).unwrap()
}

#[tokio::test(start_paused = true)]
async fn the_highest_start_and_mark_are_kept_over_a_power_cut() {
    let store = Arc::new(MemStore::new());
    let progress = over(&store);
    let (two, shard) = (NodeId(2), ShardId(7));
    let mark = |term, index| Mark { term, index };
    for seen in [mark(2, 9), mark(3, 4), mark(2, 11), mark(3, 3)] {
        progress.saw(two, shard, seen);
    }
    progress.store_new_marks().unwrap();
    assert_eq!(progress.record_start(two, 5, 0).await, Ok(0));
    assert_eq!(progress.record_start(two, 4, 5).await, Ok(5));
    // A node that does not know its last recorded start receives it until it does.
    for _ in 0..2 {
        assert_eq!(progress.record_start(two, 8, 4).await, Ok(5));
    }
    assert_eq!(progress.record_start(two, 8, 5).await, Ok(5));

    let store = Arc::new(store.crash(Crash::LoseUnsynced));
    let progress = over(&store);
    assert_eq!(progress.record_start(two, 1, 1).await, Ok(8));
    let kept = proto::Mark {
        shard: 7,
        term: 3,
        index: 4,
    };
    assert_eq!(progress.marks_of(two), [kept]);
    assert!(progress.marks_of(NodeId(3)).is_empty());
}
