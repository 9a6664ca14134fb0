use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_storage::{CommitOptions, MemStore, TaskCommit};
use folkmoot_wire::proto::MetaState;
use tokio::time::Instant;

use super::*;

const TIME: Duration = Duration::from_secs(100);
const SHARD: ShardId = ShardId(3);

/// The clocks of a machine that has slept for a number of seconds. Its wall clock stands still.
struct Machine {
    wall_ms: u64,
    start: Instant,
    slept: AtomicU64,
}

impl Machine {
    fn new(wall_ms: u64) -> Arc<Self> {
        Arc::new(Self {
            wall_ms,
            start: Instant::now(),
            slept: AtomicU64::new(0),
        })
    }

    fn sleep(&self, seconds: u64) {
        self.slept.fetch_add(seconds, Ordering::SeqCst);
    }
}

impl Clock for Machine {
    fn wall_ms(&self) -> u64 {
        self.wall_ms
    }

    fn uptime(&self) -> Duration {
        self.start.elapsed() + Duration::from_secs(self.slept.load(Ordering::SeqCst))
    }
}

fn leases(store: &Arc<MemStore>, wall_ms: u64) -> AuthorityLeases {
    lasting(TIME, store, Machine::new(wall_ms))
}

fn lasting(time: Duration, store: &Arc<MemStore>, machine: Arc<Machine>) -> AuthorityLeases {
    let store = Arc::clone(store) as Arc<dyn Store>;
    let sync = Duration::from_millis(1);
    let commit = TaskCommit::start(Arc::clone(&store), CommitOptions::default(), sync);
    AuthorityLeases::open(time, store, Arc::new(commit), machine).unwrap()
}

async fn pass(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

#[tokio::test(start_paused = true)]
async fn a_lease_lasts_from_when_the_home_was_heard_last() {
    let leases = leases(&Arc::new(MemStore::new()), 1_000);
    pass(99).await;
    leases.check(SHARD).unwrap();
    leases.renew(SHARD, leases.now());
    pass(99).await;
    leases.check(SHARD).unwrap();
    pass(1).await;
    let fault = leases.check(SHARD).unwrap_err();
    assert_eq!(fault.code, Code::Unavailable);
    assert!(fault.detail.contains("100 s"), "{}", fault.detail);
    leases.renew(SHARD, leases.now());
    leases.check(SHARD).unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_home_that_was_never_heard_of_has_one_lease() {
    let leases = leases(&Arc::new(MemStore::new()), 1_000);
    leases.check(SHARD).unwrap();
    pass(100).await;
    leases.check(SHARD).unwrap_err();
}

#[tokio::test(start_paused = true)]
async fn a_restart_makes_no_lease_longer() {
    let store = Arc::new(MemStore::new());
    let before = leases(&store, 1_000);
    before.renew(SHARD, before.now());
    pass(1).await;
    // The node was down for 60 seconds.
    let after = leases(&store, 61_000);
    pass(39).await;
    after.check(SHARD).unwrap();
    pass(1).await;
    after.check(SHARD).unwrap_err();
    // The node was down for longer than a lease.
    let late = leases(&store, 500_000);
    late.check(SHARD).unwrap_err();
    // The clock was set back while the node was down, so no time seems to have passed.
    let back = leases(&store, 0);
    back.check(SHARD).unwrap();
}

#[tokio::test(start_paused = true)]
async fn after_a_long_stop_homes_are_asked_again_soon() {
    let (day, store) = (Duration::from_secs(86_400), Arc::new(MemStore::new()));
    let before = lasting(day, &store, Machine::new(0));
    before.renew(SHARD, before.now());
    pass(1).await;
    let leases = lasting(day, &store, Machine::new(2 * 86_400_000));
    leases.check(SHARD).unwrap_err();
    let (began, view) = (Instant::now(), ClusterView::new(MetaState::default()));
    leases.wait_for_next_renewal(&view, || vec![SHARD]).await;
    assert!(began.elapsed() < RECHECK * 2);
    leases.renew(SHARD, leases.now());
    leases.wait_for_next_renewal(&view, || vec![SHARD]).await;
    assert!(began.elapsed() >= LONGEST_PAUSE);
}

#[tokio::test(start_paused = true)]
async fn a_lease_expires_while_the_machine_sleeps() {
    let machine = Machine::new(0);
    let day = Duration::from_secs(86_400);
    let leases = lasting(day, &Arc::new(MemStore::new()), Arc::clone(&machine));
    // The home answers after the sleep, but its answer may be older.
    let asked = leases.now();
    machine.sleep(3_600);
    leases.renew(SHARD, asked);
    machine.sleep(22 * 3_600);
    leases.check(SHARD).unwrap();
    machine.sleep(3_600);
    leases.check(SHARD).unwrap_err();
}

#[tokio::test(start_paused = true)]
async fn homes_are_asked_as_soon_as_the_machine_wakes_up() {
    let machine = Machine::new(0);
    let day = Duration::from_secs(86_400);
    let leases = lasting(day, &Arc::new(MemStore::new()), Arc::clone(&machine));
    leases.renew(SHARD, leases.now());
    let (began, view) = (Instant::now(), ClusterView::new(MetaState::default()));
    let sleeps = async {
        pass(5).await;
        machine.sleep(3 * 86_400);
    };
    tokio::join!(leases.wait_for_next_renewal(&view, || vec![SHARD]), sleeps);
    assert!(began.elapsed() < RECHECK);
}

#[tokio::test(start_paused = true)]
async fn each_expiry_is_reported_once_without_waiting_for_a_renewal() {
    let machine = Machine::new(0);
    let leases = lasting(TIME, &Arc::new(MemStore::new()), Arc::clone(&machine));
    let (view, never_renewed) = (ClusterView::new(MetaState::default()), ShardId(4));
    let expired = Mutex::new(Vec::new());
    let shards = || BTreeSet::from([SHARD, never_renewed]);
    let watch = leases.watch(&view, shards, |shard| expired.lock().push(shard));
    let steps = async {
        pass(50).await;
        leases.renew(SHARD, leases.now());
        pass(99).await;
        assert_eq!(*expired.lock(), [never_renewed]);
        pass(3).await;
        assert_eq!(*expired.lock(), [never_renewed, SHARD]);
        leases.renew(SHARD, leases.now());
        machine.sleep(TIME.as_secs());
        pass(2).await;
        assert_eq!(*expired.lock(), [never_renewed, SHARD, SHARD]);
    };
    tokio::select! {
        biased;
        () = watch => panic!("the watch has ended"),
        () = steps => {}
    }
}
