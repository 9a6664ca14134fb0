use super::*;

const START_MS: u64 = 1_000_000_000;

/// The checkpoints that a shard stores within an hour, counted from `START_MS - LAG_MS`.
fn stored(mut checkpoint: Checkpoint, active_ms: impl Fn(u64) -> u64) -> Vec<u64> {
    let mut all = Vec::new();
    for now_ms in (START_MS..START_MS + 3_600_000).step_by(5_000) {
        if let Some(ms) = checkpoint.next(now_ms, active_ms(now_ms)) {
            assert_eq!(ms, now_ms - LAG_MS);
            checkpoint.stored_ms = ms;
            all.push(ms - (START_MS - LAG_MS));
        }
    }
    all
}

fn checkpoint(stored_ms: u64, delayed_ms: u64) -> Checkpoint {
    Checkpoint {
        stored_ms,
        delayed_ms,
    }
}

#[test]
fn an_idle_shard_stores_only_its_first_checkpoint() {
    assert_eq!(stored(checkpoint(0, 0), |_| 0), [0]);
    assert!(stored(checkpoint(1, 0), |_| 0).is_empty());
}

#[test]
fn a_busy_shard_stores_one_a_minute() {
    assert_eq!(stored(checkpoint(1, 0), |now_ms| now_ms).len(), 60);
}

#[test]
fn the_checkpoint_rests_once_it_has_passed_the_last_work() {
    let all = stored(checkpoint(1, 0), |_| START_MS);
    assert_eq!(all.last(), Some(&(LAG_MS + STEP_MS)));
}

#[test]
fn the_checkpoint_waits_for_delayed_notifications() {
    let all = stored(checkpoint(1, START_MS), |now_ms| now_ms);
    assert_eq!(all.first(), Some(&LAG_MS));
}
