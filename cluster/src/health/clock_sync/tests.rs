use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_crdt::steady::STEP_LASTS_MS;
use folkmoot_storage::{MemStore, Store};
use folkmoot_wire::{NodeId, limits};
use tokio::time::{Instant, advance};

use super::{ClockProblem, ClockSync, median};
use crate::environment::tests::stamps;
use crate::environment::{Clock, Stamps};

const NOW: u64 = 1_800_000_000_000;

/// A system clock that is wrong by a number of milliseconds.
struct System {
    start: Instant,
    off_ms: AtomicI64,
    slept_ms: AtomicU64,
}

impl System {
    /// The correct time.
    fn right_ms(&self) -> u64 {
        NOW + self.uptime().as_millis() as u64
    }
}

impl Clock for System {
    fn wall_ms(&self) -> u64 {
        self.right_ms()
            .saturating_add_signed(self.off_ms.load(Ordering::Relaxed))
    }

    fn uptime(&self) -> Duration {
        self.start.elapsed() + Duration::from_millis(self.slept_ms.load(Ordering::Relaxed))
    }
}

struct Node {
    system: Arc<System>,
    clocks: Arc<ClockSync>,
    stamps: Stamps,
}

/// A node that starts with a system clock that is wrong by `off` milliseconds.
fn node(off: i64, bound: Hlc) -> Node {
    let system = Arc::new(System {
        start: Instant::now(),
        off_ms: AtomicI64::new(off),
        slept_ms: AtomicU64::new(0),
    });
    let clocks = Arc::new(ClockSync::new(Arc::clone(&system) as Arc<dyn Clock>, bound));
    let clock = Arc::clone(&clocks) as Arc<dyn Clock>;
    let stamps = stamps(clock, Arc::new(MemStore::new()) as Arc<dyn Store>);
    Node {
        system,
        clocks,
        stamps,
    }
}

impl Node {
    /// Takes samples of peers whose clocks are wrong by these numbers of milliseconds.
    fn hear(&self, off: &[i64]) {
        let both: Vec<_> = off.iter().map(|off| (*off, *off)).collect();
        self.hear_both(&both);
    }

    /// Like `hear`, but with two errors for each peer: that of its time and of its system clock.
    fn hear_both(&self, off: &[(i64, i64)]) {
        self.clocks.set_peer_count(off.len());
        let at = |off: i64| self.system.right_ms().saturating_add_signed(off);
        for (n, (time, system)) in off.iter().enumerate() {
            let peer = NodeId(n as u32 + 2);
            self.clocks
                .record_sample(peer, at(*time), at(*system), Duration::ZERO);
        }
    }

    fn set(&self, off: i64) {
        self.system.off_ms.store(off, Ordering::Relaxed);
    }

    /// Milliseconds by which the node's time is ahead of the correct time.
    fn ahead(&self) -> i64 {
        self.clocks.wall_ms().wrapping_sub(self.system.right_ms()) as i64
    }
}

fn off(peers: &[i64]) -> Option<i64> {
    let node = node(0, Hlc::ZERO);
    node.hear(peers);
    node.clocks.off()
}

#[tokio::test(start_paused = true)]
async fn a_clock_is_judged_by_the_majority_of_the_others() {
    let is_off = |peers: &[i64]| off(peers).is_some_and(super::is_too_far);
    assert_eq!(off(&[]), None);
    // Two clocks alone do not show which one is wrong.
    assert!(!is_off(&[-60_000]));
    // One peer that is a minute ahead does not count.
    assert!(!is_off(&[60_000, 5]));
    assert!(!is_off(&[60_000, -60_000]));
    assert_eq!(off(&[-60_000, -60_010]), Some(60_000));
    assert!(!is_off(&[-240, -230]));
    assert!(is_off(&[300, 310, 5]));
    assert!(!is_off(&[300, 4, 5]));
}

#[test]
fn the_median_of_an_even_number_is_the_one_nearer_to_us() {
    assert_eq!(median(vec![1, 2, 3]), Some(2));
    assert_eq!(median(vec![10, 2, 30, 40]), Some(10));
    assert_eq!(median(vec![-10, -2, -30, -40]), Some(-10));
    assert_eq!(median(vec![-10, 10]), Some(0));
}

#[tokio::test(start_paused = true)]
async fn old_samples_do_not_count() {
    let node = node(0, Hlc::ZERO);
    node.hear(&[-60_000, -60_000]);
    assert_eq!(node.clocks.off(), Some(60_000));
    advance(limits::CLOCK_SAMPLE_LIFE).await;
    assert_eq!(node.clocks.off(), None);
}

#[tokio::test(start_paused = true)]
async fn a_sleep_of_the_machine_is_no_step_of_its_clock() {
    let node = node(0, Hlc::ZERO);
    node.hear(&[3, -4]);
    node.system.slept_ms.store(3_600_000, Ordering::Relaxed);
    assert_eq!(node.ahead(), 0, "its stamps are not an hour old");
    let now = node.system.right_ms();
    assert_eq!(node.clocks.civil_ms(), now, "tokens expire in time");
    assert_eq!(node.clocks.off(), None, "samples are an hour old");
    assert_eq!(node.clocks.trouble(&node.stamps), None);
}

#[tokio::test(start_paused = true)]
async fn a_wrong_step_of_the_system_clock_is_ignored() {
    for step in [60_000, -60_000] {
        let node = node(0, Hlc::ZERO);
        node.hear(&[3, -4]);
        node.set(step);
        advance(Duration::from_secs(7)).await;
        assert_eq!(node.ahead(), 0);
        assert_eq!(node.clocks.correct_time(), None);
        let trouble = node.clocks.trouble(&node.stamps).expect("it is told");
        assert_matches!(trouble, ClockProblem::System(off) if (off - step).abs() < 10);
        assert!(!trouble.bars_from_leading());
        assert!(node.clocks.civil_ms().abs_diff(NOW + 7_000) < 10);
        node.set(0);
        assert_eq!(node.clocks.trouble(&node.stamps), None);
        assert_eq!(node.ahead(), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn a_partitioned_node_ignores_a_step_too() {
    let node = node(0, Hlc::ZERO);
    node.clocks.set_peer_count(2);
    node.set(60_000);
    advance(limits::CLOCK_SAMPLE_LIFE).await;
    assert_eq!(node.ahead(), 0);
    node.hear(&[60_000, 60_010]);
    assert_eq!(node.clocks.correct_time(), Some(60_000));
}

#[tokio::test(start_paused = true)]
async fn a_step_that_sets_the_clock_right_is_followed_and_stamps_do_not_go_back() {
    let node = node(60_000, Hlc::ZERO);
    let before = node.stamps.tick().expect("a stamp");
    node.set(0);
    node.hear(&[0, 0]);
    assert_eq!(
        node.clocks.trouble(&node.stamps),
        Some(ClockProblem::Off(60_000))
    );
    assert_eq!(node.clocks.correct_time(), Some(-60_000));
    assert_eq!(node.ahead(), 0);
    assert!(node.stamps.tick().expect("a stamp") > before);
    let trouble = node.clocks.trouble(&node.stamps).expect("stamps are ahead");
    assert_eq!(trouble, ClockProblem::Stamps(60_000));
    assert!(trouble.bars_from_leading());
    advance(Duration::from_secs(60)).await;
    node.hear(&[0, 0]);
    assert_eq!(node.clocks.trouble(&node.stamps), None);
}

#[tokio::test(start_paused = true)]
async fn a_node_that_starts_with_a_wrong_clock_takes_its_peers_time() {
    for off in [60_000, -60_000] {
        let node = node(off, Hlc::ZERO);
        node.hear(&[10, -20, 30]);
        assert_eq!(node.clocks.correct_time(), Some(10 - off));
        assert_eq!(node.ahead(), 10);
        let trouble = node.clocks.trouble(&node.stamps);
        assert_eq!(trouble, Some(ClockProblem::System(off - 10)));
        // An operator corrects the system clock, and the node follows it.
        node.set(0);
        assert_eq!(node.ahead(), 0);
        assert_eq!(node.clocks.trouble(&node.stamps), None);
    }
}

#[tokio::test(start_paused = true)]
async fn alone_a_node_goes_by_the_systems_clock_and_never_stamps_far_ahead_of_itself() {
    let node = node(3_600_000, Hlc::ZERO);
    node.stamps.tick().expect("a stamp");
    node.set(0);
    assert_eq!(node.ahead(), 3_600_000);
    for _ in 0..10 {
        advance(Duration::from_secs(60)).await;
        node.stamps.tick().expect("a stamp");
        // The node accepts its own stamps.
        assert!(node.stamps.ahead_ms() < limits::HLC_DRIFT_MS);
    }
    assert_eq!(node.ahead(), 3_600_000 - 300_000, "it lingers");
    let now = NOW + 600_000;
    assert_eq!(node.clocks.civil_ms(), now, "tokens go by the system's");
    node.set(7_200_000);
    assert_eq!(node.ahead(), 3_600_000 - 300_000);
    advance(Duration::from_millis(STEP_LASTS_MS)).await;
    assert_eq!(node.ahead(), 7_200_000);
}

#[tokio::test(start_paused = true)]
async fn a_brief_step_forward_leaves_no_trace_on_a_lone_node() {
    let node = stepped(0, STEP).await;
    node.stamps.tick().expect("a stamp");
    advance(Duration::from_secs(10)).await;
    assert_eq!((node.clocks.correct_time(), node.ahead()), (None, 0));
    assert_eq!(node.clocks.trouble(&node.stamps), None, "it stays ready");
    let warning = node.clocks.warning().expect("a warning");
    assert!(warning.contains("stepped 2 h ahead"), "{warning}");
    assert_eq!(node.clocks.latest_ms(), node.system.wall_ms(), "tokens end");
    node.set(0);
    let stamp = node.stamps.tick().expect("a stamp");
    assert_eq!(stamp.millis(), node.system.right_ms());
    assert_eq!(node.clocks.warning(), None);
}

#[tokio::test(start_paused = true)]
async fn a_lone_node_doubts_a_step_until_it_is_corrected_or_has_lasted() {
    let node = stepped(0, STEP).await;
    assert!(node.stamps.doubts_step());
    node.set(0);
    assert!(!node.stamps.doubts_step());
    node.set(STEP);
    assert!(node.stamps.doubts_step());
    advance(Duration::from_millis(STEP_LASTS_MS)).await;
    assert!(!node.stamps.doubts_step());
    assert_eq!(node.ahead(), STEP);
}

#[tokio::test(start_paused = true)]
async fn the_only_peer_can_confirm_a_step_forward() {
    let node = stepped(1, STEP).await;
    node.hear(&[0]);
    assert_eq!((node.clocks.correct_time(), node.ahead()), (None, 0));
    node.hear_both(&[(0, STEP)]);
    assert_eq!(
        (node.clocks.correct_time(), node.ahead()),
        (Some(STEP), STEP)
    );
}

#[tokio::test(start_paused = true)]
async fn a_clock_that_was_set_back_differs_from_reserved_stamps() {
    let bound = |ahead| Hlc::from_parts(NOW + ahead, 0);
    assert_eq!(node(0, bound(900)).ahead(), 0);
    let set_back = node(0, bound(60_000));
    assert_eq!(set_back.ahead(), 60_000);
    set_back.hear(&[0, 0]);
    assert_eq!(set_back.clocks.correct_time(), Some(-60_000));
}

#[tokio::test(start_paused = true)]
async fn a_lone_node_says_how_long_its_time_stays_ahead() {
    const HOUR_MS: i64 = 3_600_000;
    let node = node(8 * HOUR_MS, Hlc::ZERO);
    assert_eq!(node.clocks.warning(), None);

    node.system.off_ms.store(0, Ordering::Relaxed);
    let warning = node.clocks.warning().expect("a warning");
    assert!(
        warning.contains("8 h ahead") && warning.ends_with("in 16 h"),
        "{warning}"
    );

    advance(Duration::from_secs(16 * 3_600)).await;
    assert_eq!(node.clocks.warning(), None);
}

const STEP: i64 = 7_200_000;

/// A node among `peers` others, a second after its system clock has stepped.
async fn stepped(peers: usize, by: i64) -> Node {
    let node = node(0, Hlc::ZERO);
    node.hear(&vec![0; peers]);
    advance(Duration::from_secs(1)).await;
    node.set(by);
    node
}

#[tokio::test(start_paused = true)]
async fn a_step_of_most_system_clocks_is_followed() {
    // The peers have not followed yet; one has; one has not stepped.
    for peers in [
        [(0, STEP), (0, STEP)],
        [(STEP, STEP), (0, STEP)],
        [(0, STEP), (0, 0)],
    ] {
        let node = stepped(2, STEP).await;
        node.hear_both(&peers);
        assert_eq!(node.clocks.correct_time(), Some(STEP));
        assert_eq!(node.clocks.correct_time(), None, "it does not go back");
        node.hear(&[STEP, STEP]);
        assert_eq!(node.ahead(), STEP);
        assert_eq!(node.clocks.trouble(&node.stamps), None);
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_of_half_of_the_clocks_or_fewer_is_not_followed() {
    for by in [STEP, -STEP] {
        for peers in [3, 4] {
            let node = stepped(peers, by).await;
            let mut heard = vec![(0, 0); peers];
            heard[0] = (0, by);
            node.hear_both(&heard);
            assert_eq!((node.clocks.correct_time(), node.ahead()), (None, 0));
            assert_eq!(
                node.clocks.trouble(&node.stamps),
                Some(ClockProblem::System(by))
            );

            // Nor when the two are cut off from the others.
            advance(limits::CLOCK_SAMPLE_LIFE).await;
            node.hear_both(&heard[..1]);
            node.clocks.set_peer_count(peers);
            assert_eq!((node.clocks.correct_time(), node.ahead()), (None, 0));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn tokens_expire_by_a_stepped_clock_until_the_peers_contradict_it() {
    let node = stepped(2, STEP).await;
    let (old, new) = (node.system.right_ms(), node.system.wall_ms());
    assert_eq!(node.clocks.latest_ms(), new);
    assert_eq!(node.clocks.civil_ms(), old);
    node.hear(&[0, 0]);
    assert_eq!(node.clocks.latest_ms(), old);
    node.hear_both(&[(0, STEP), (0, STEP)]);
    assert_eq!(node.clocks.latest_ms(), new);
    assert_eq!(node.clocks.civil_ms(), new);
}

#[tokio::test(start_paused = true)]
async fn after_all_clocks_step_back_the_nodes_follow_slowly_and_keep_working() {
    let node = stepped(2, -10_000).await;
    for round in 0..100 {
        node.stamps.tick().expect("a stamp");
        node.hear_both(&[(node.ahead(), -10_000); 2]);
        assert_eq!(node.clocks.correct_time(), None);
        assert_eq!(node.clocks.trouble(&node.stamps), None);
        assert_eq!(node.clocks.civil_ms(), node.system.wall_ms());
        assert_eq!(node.clocks.warning().is_some(), round < 49);
        advance(limits::CLOCK_SAMPLE_EVERY).await;
    }
    assert_eq!(node.ahead(), -9_800);
}
