use std::path::Path;
use std::sync::{Arc, Mutex};

use super::*;
use crate::Objects;

const START_MS: u64 = 1_800_000_000_000;

/// A node's view of a folder that several clusters use.
struct Node {
    objects: Objects,
    state: Arc<Mutex<ClusterState>>,
}

impl Node {
    fn new(folder: &Path, cluster_id: &str, state: ClusterState) -> Self {
        let store = Objects::in_folder(folder).unwrap();
        let other = Objects::in_folder(&folder.join("other")).unwrap();
        let tokens = [&store, &other].map(|store| Tokens::new(store, cluster_id));
        let (fence, state) = (Fence::new(tokens.into()), Arc::new(Mutex::new(state)));
        let followed = Arc::clone(&state);
        fence.follow(move || *followed.lock().unwrap());
        let objects = store.behind(Arc::new(fence));
        Self { objects, state }
    }

    fn set(&self, state: ClusterState) {
        *self.state.lock().unwrap() = state;
    }

    /// Tries three kinds of write, and then a deletion.
    async fn changes(&self, folder: &Path) -> [Result<()>; 4] {
        let (objects, upload) = (&self.objects, folder.join("upload"));
        std::fs::write(&upload, "gin").unwrap();
        std::fs::write(folder.join("kept"), "tea").unwrap();
        [
            objects.put("small", "gin").await,
            objects.put_file("large", &upload).await,
            objects.copy("kept", "copy", 3).await,
            objects.delete("kept").await,
        ]
    }
}

fn live(token: u64, after_ms: u64) -> ClusterState {
    let now_ms = START_MS + after_ms;
    ClusterState::Live { token, now_ms }
}

fn refused(why: Fenced) -> [Result<()>; 4] {
    [why; 4].map(|why| Err(ObjectError::Fenced(why)))
}

const PASSED: [Result<()>; 4] = [Ok(()), Ok(()), Ok(()), Ok(())];

#[tokio::test]
async fn every_change_must_pass_the_fence() {
    let temporary = tempfile::tempdir().unwrap();
    let folder = temporary.path();
    let node = Node::new(folder, "a", ClusterState::Restored { shares_store: true });
    assert_eq!(node.changes(folder).await, refused(Fenced::NotLive));
    assert!(!folder.join("small").exists());

    node.set(ClusterState::Restored {
        shares_store: false,
    });
    assert_eq!(node.changes(folder).await, PASSED);

    node.set(live(0, 0));
    node.objects.fence().keep_all(true);
    let copied = Err(ObjectError::Fenced(Fenced::Copied));
    assert_eq!(node.changes(folder).await, [Ok(()), Ok(()), Ok(()), copied]);

    node.objects.fence().keep_all(false);
    node.objects.fence().close();
    assert_eq!(node.changes(folder).await, refused(Fenced::Replaced));
    assert!(folder.join("kept").exists());
    node.objects.unfenced().delete("kept").await.unwrap();
    assert!(!folder.join("runs").exists(), "no cluster has gone live");
}

#[tokio::test(start_paused = true)]
async fn the_store_alone_tells_a_cluster_that_it_was_replaced() {
    let temporary = tempfile::tempdir().unwrap();
    let folder = temporary.path();
    let original = Node::new(folder, "a", live(0, 0));
    assert_eq!(original.changes(folder).await, PASSED);

    let restored = Node::new(folder, "a", ClusterState::Restored { shares_store: true });
    let began = tokio::time::Instant::now();
    restored.objects.fence().take_over(9).await.unwrap();
    let waited_ms = u64::try_from(began.elapsed().as_millis()).unwrap();
    restored.set(live(9, waited_ms));
    original.set(live(0, waited_ms));
    assert_eq!(restored.changes(folder).await, PASSED);
    assert_eq!(original.changes(folder).await, refused(Fenced::Replaced));

    let restarted = Node::new(folder, "a", live(0, waited_ms));
    assert_eq!(restarted.changes(folder).await, refused(Fenced::Replaced));
    // A node of the restored cluster may learn its token late.
    restarted.set(live(9, waited_ms));
    assert_eq!(restarted.changes(folder).await, PASSED);
    let unrelated = Node::new(folder, "b", live(0, waited_ms));
    assert_eq!(unrelated.changes(folder).await, PASSED);
}

#[tokio::test]
async fn the_highest_token_of_any_store_counts() {
    for store in [0, 1] {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let node = Node::new(folder, "a", live(9, 0));
        for token in [10, 9] {
            let tokens = &node.objects.fence().tokens()[store];
            tokens.add(token).await.unwrap();
        }
        assert_eq!(node.changes(folder).await, refused(Fenced::Replaced));
    }
}

#[tokio::test]
async fn changes_share_one_read_of_the_tokens_until_the_clock_leaves_its_lease() {
    for (after_ms, expected) in [
        (10 + LEASE_MS - 1, PASSED),
        (10 + LEASE_MS, refused(Fenced::Replaced)),
        (9, refused(Fenced::Replaced)),
    ] {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        let node = Node::new(folder, "a", live(0, 10));
        assert_eq!(node.changes(folder).await, PASSED);
        node.objects.fence().tokens()[0].add(1).await.unwrap();
        node.set(live(0, after_ms));
        assert_eq!(node.changes(folder).await, expected, "{after_ms}");
    }
}

#[tokio::test]
async fn nothing_changes_while_the_tokens_cannot_be_read() {
    let temporary = tempfile::tempdir().unwrap();
    let folder = temporary.path();
    std::os::unix::fs::symlink("runs", folder.join("runs")).unwrap();
    let changes = Node::new(folder, "a", live(0, 0)).changes(folder).await;
    assert!(changes.iter().all(Result::is_err), "{changes:?}");
    assert!(folder.join("kept").exists());
}
