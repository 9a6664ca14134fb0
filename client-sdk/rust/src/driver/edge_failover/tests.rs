use super::*;

#[test]
fn a_few_attempts_at_once_and_then_one_at_a_time() {
    let start = Instant::now();
    let mut failover = EdgeFailover::default();
    for _ in 0..BURST {
        assert!(failover.take(start));
    }
    assert!(!failover.take(start));
    assert!(!failover.take(start + REFILL - Duration::from_millis(1)));
    assert!(failover.take(start + REFILL));
    assert!(!failover.take(start + REFILL));
    let later = start + 60 * REFILL;
    for _ in 0..BURST {
        assert!(failover.take(later));
    }
    assert!(!failover.take(later));
}

#[test]
fn leaving_a_dead_edge_does_not_count_as_an_attempt() {
    let start = Instant::now();
    let mut failover = EdgeFailover::default();
    for _ in 0..10 * BURST {
        assert!(failover.take(start));
        failover.refund_if_dead(false);
    }
    // An attempt that was already taken back does not expire a second time.
    assert!(failover.take(start));
    failover.refund_if_dead(true);
    failover.refund_if_dead(false);
    failover.refund_if_dead(false);
    let later = start + 60 * REFILL;
    for _ in 0..BURST {
        assert!(failover.take(later));
    }
    assert!(!failover.take(later));
}
