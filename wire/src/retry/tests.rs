use std::collections::BTreeSet;

use super::*;

#[test]
fn pauses_differ_and_are_never_shorter_than_asked() {
    let seconds = Duration::from_secs;
    for (asked, range) in [(0, 4..8), (6, 6..10), (600, 600..660)] {
        let pause = |random: u64| pause(seconds(8), seconds(asked), random * 7_919).as_secs();
        let pauses: BTreeSet<u64> = (0..1_000).map(pause).collect();
        assert_eq!(pauses, range.collect(), "asked for {asked} s");
    }
    assert_eq!(pause(Duration::ZERO, Duration::ZERO, 7), Duration::ZERO);
    assert_eq!(pause(seconds(1), Duration::MAX, 7), Duration::MAX);
}
