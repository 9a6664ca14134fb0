use folkmoot_wire::{RegionId, Slot};

use super::*;

fn group(slot: usize) -> GroupId {
    GroupId::new(RegionId(1), Slot(slot as u16), [0; 11])
}

#[test]
fn a_steady_rate_stays_across_windows_and_ends_with_the_silence() {
    let start = Instant::now();
    let at = |seconds| start + Duration::from_secs(seconds);
    let mut traffic = Traffic::new(start);
    for second in 0..150 {
        traffic.count(group(1), 2, at(second));
    }
    assert_eq!(traffic.per_minute(at(150)).round() as u64, 120);
    let rates = traffic.groups_per_minute(at(150));
    assert_eq!(rates[&group(1)].round() as u64, 120);
    assert!(traffic.groups_per_minute(at(300)).is_empty());
    assert_eq!(traffic.total(), 300);
}

#[test]
fn groups_beyond_the_limit_count_only_for_the_shard() {
    let now = Instant::now();
    let mut traffic = Traffic::new(now);
    (0..=GROUPS_MAX).for_each(|slot| traffic.count(group(slot), 1, now));
    assert_eq!(traffic.groups_per_minute(now).len(), GROUPS_MAX);
    assert_eq!(traffic.per_minute(now).round() as usize, GROUPS_MAX + 1);
}
