use proptest::prelude::{any, prop, prop_assert, proptest};

use super::{Belief, SLEW_MS, STEP_LASTS_MS, SteadyClock};

const NOW: u64 = 1_800_000_000_000;
const MINUTE: u64 = 60_000;

#[test]
fn small_corrections_are_followed_and_a_step_is_not() {
    let mut clock = SteadyClock::new(NOW, 0);
    let read = |clock: &mut SteadyClock, off: i64, at: u64| {
        let system = (NOW + at).saturating_add_signed(off);
        clock.read(system, at, Belief::Steady) as i64 - (NOW + at) as i64
    };
    assert_eq!(read(&mut clock, 0, 1_000), 0);
    assert_eq!(read(&mut clock, 40, 2_000), 40);
    assert_eq!(read(&mut clock, -10, 3_000), -10);
    assert_eq!(read(&mut clock, 60_000, 4_000), -10);
    assert_eq!(read(&mut clock, -60_000, 5_000), -10);
    assert_eq!(
        read(&mut clock, 0, 6_000),
        0,
        "the system clock is corrected again"
    );
}

#[test]
fn the_owner_may_follow_a_step_either_way() {
    for system in [NOW + MINUTE, NOW - MINUTE] {
        let mut clock = SteadyClock::new(NOW, 0);
        assert_eq!(clock.read(system, 0, Belief::Steady), NOW);
        clock.follow(system, 0);
        assert_eq!(clock.read(system + 7, 7, Belief::Steady), system + 7);
    }
}

#[test]
fn without_other_nodes_it_follows_steps_back_at_half_speed() {
    let mut clock = SteadyClock::new(NOW, 0);
    let ahead = NOW + MINUTE;
    assert_eq!(clock.read(ahead, 0, Belief::System), ahead);
    // The system clock was corrected back: this clock runs at half speed for two minutes,
    // however often it is read.
    for at in 0..2 * MINUTE - 3 * SLEW_MS {
        let shown = clock.read(NOW + at, at, Belief::System);
        assert_eq!(shown, ahead + at / 2, "after {at} ms");
    }
    let at = 2 * MINUTE;
    assert_eq!(clock.read(NOW + at, at, Belief::System), NOW + at);
}

#[test]
fn without_other_nodes_it_follows_a_large_step_forward_only_after_it_has_lasted() {
    const DAY: u64 = 1_440 * MINUTE;
    let mut clock = SteadyClock::new(NOW, 0);
    let mut ahead = |off: u64, at: u64| clock.read(NOW + at + off, at, Belief::System) - NOW - at;
    assert_eq!(ahead(DAY, 0), 0);
    assert_eq!(ahead(DAY, STEP_LASTS_MS - 1), 0);
    assert_eq!(ahead(0, STEP_LASTS_MS), 0, "it was corrected in time");
    assert_eq!(ahead(DAY, 2 * STEP_LASTS_MS), 0, "the wait begins again");
    assert_eq!(
        ahead(2 * DAY, 3 * STEP_LASTS_MS),
        0,
        "also for another step"
    );
    assert_eq!(ahead(2 * DAY, 4 * STEP_LASTS_MS), 2 * DAY);
}

proptest! {
    #[test]
    fn with_other_nodes_no_step_changes_it(
        steps in prop::collection::vec((0..10_000_u64, any::<i32>()), 1..50),
    ) {
        let mut clock = SteadyClock::new(NOW, 0);
        let mut at = 0;
        for (pause, off) in steps {
            at += pause;
            let system = (NOW + at).saturating_add_signed(i64::from(off));
            let shown = clock.read(system, at, Belief::Steady);
            // Up to fifty steps are small enough to look like time synchronisation.
            prop_assert!(shown.abs_diff(NOW + at) <= 50 * SLEW_MS);
        }
    }

    #[test]
    fn without_other_nodes_it_never_runs_backwards(
        steps in prop::collection::vec((0..10_000_u64, any::<i32>()), 1..50),
    ) {
        let mut clock = SteadyClock::new(NOW, 0);
        let (mut at, mut last) = (0, NOW);
        for (pause, off) in steps {
            at += pause;
            let system = (NOW + at).saturating_add_signed(i64::from(off));
            let shown = clock.read(system, at, Belief::System);
            prop_assert!(shown + SLEW_MS >= last, "{shown} after {last}");
            last = shown;
        }
    }
}
