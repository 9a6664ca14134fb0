use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{CommitOptions, Crash, MemStore, Read, Store, Table, TaskCommit};
use folkmoot_wire::limits;
use tokio::time::Instant;

use super::{BOUND_KEYS, Clock, Stamps};

/// Stamps whose bounds are written in the background. A sync takes a few milliseconds.
pub(crate) fn stamps(clock: Arc<dyn Clock>, store: Arc<dyn Store>) -> Stamps {
    let sync = Duration::from_millis(5);
    let commit = TaskCommit::start(Arc::clone(&store), CommitOptions::default(), sync);
    Stamps::open(clock, store, Arc::new(commit)).expect("stamps")
}

/// A wall clock that goes with tokio's, and can be set.
struct Wall {
    start: Instant,
    ms: AtomicU64,
}

impl Wall {
    fn new() -> Arc<Self> {
        Arc::new(Self {
            start: Instant::now(),
            ms: AtomicU64::new(1_700_000_000_000),
        })
    }
}

impl Clock for Wall {
    fn wall_ms(&self) -> u64 {
        self.ms.load(Ordering::SeqCst) + self.start.elapsed().as_millis() as u64
    }

    fn uptime(&self) -> Duration {
        self.start.elapsed()
    }
}

async fn start(wall: &Arc<Wall>, store: &Arc<MemStore>) -> Stamps {
    let clock = Arc::clone(wall) as Arc<dyn Clock>;
    let stamps = stamps(clock, Arc::clone(store) as Arc<dyn Store>);
    stamps.reach_bound().await;
    stamps
}

#[tokio::test(start_paused = true)]
async fn restarts_in_a_row_do_not_take_the_clock_ahead() {
    let (wall, store) = (Wall::new(), Arc::new(MemStore::new()));
    let mut last = Hlc::default();
    for _ in 0..50 {
        let stamps = start(&wall, &store).await;
        for _ in 0..20 {
            let stamp = stamps.tick().unwrap();
            assert!(stamp > last);
            last = stamp;
            let ahead = stamp.millis().saturating_sub(wall.wall_ms());
            assert!(ahead <= limits::HLC_DRIFT_MS, "{ahead} ms: peers refuse it");
            tokio::time::sleep(Duration::from_millis(7)).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_clock_that_was_set_back_does_not_keep_the_node_from_starting() {
    let (wall, store) = (Wall::new(), Arc::new(MemStore::new()));
    let last = start(&wall, &store).await.tick().unwrap();
    wall.ms.fetch_sub(3_600_000, Ordering::SeqCst);
    let before = Instant::now();
    let stamps = start(&wall, &store).await;
    assert!(before.elapsed() < Duration::from_secs(5));
    assert!(stamps.tick().unwrap() > last);
}

#[tokio::test(start_paused = true)]
async fn no_stamp_is_above_the_bound_that_survives_a_power_cut() {
    let pauses = [7, 450, 7, 600, 2_000, 7].into_iter().cycle();
    for ticks in 1..60 {
        let (wall, store) = (Wall::new(), Arc::new(MemStore::new()));
        let stamps = start(&wall, &store).await;
        let mut last = Hlc::ZERO;
        for pause in pauses.clone().take(ticks) {
            tokio::time::sleep(Duration::from_millis(pause)).await;
            last = stamps.tick().unwrap();
        }
        let survived = store.crash(Crash::LoseUnsynced);
        assert!(last <= Stamps::bound(&survived).unwrap(), "{ticks} ticks");
    }
}

#[tokio::test(start_paused = true)]
async fn stamps_without_a_pause_do_not_wait_for_the_disk() {
    let (wall, store) = (Wall::new(), Arc::new(MemStore::new()));
    let stamps = start(&wall, &store).await;
    stamps.tick().unwrap();
    let late = || store.get(Table::Node, BOUND_KEYS[1]).unwrap();
    let first = late();
    for _ in 0..1_000 {
        tokio::time::sleep(Duration::from_millis(10)).await;
        stamps.tick().unwrap();
    }
    assert_eq!(late(), first);
}
