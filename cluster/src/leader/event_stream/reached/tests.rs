use std::time::Duration;

use super::*;

#[test]
fn no_position_passes_an_unfinished_event() {
    let (mut reached, start) = (Reached::default(), Instant::now());
    let at = |second| start + Duration::from_secs(second);
    for index in 1..=1_000 {
        let position = Position {
            index,
            ..Position::default()
        };
        reached.add(position, at(index));
    }
    assert_eq!(reached.0.len(), POSITIONS_MAX);
    let mut kept = |since: Option<u64>| Some(reached.take_before(since.map(at))?.index);
    assert_eq!(kept(Some(1)), None);
    assert_eq!(kept(Some(5)), Some(4));
    assert_eq!(kept(Some(5)), None);
    assert_eq!(kept(None), Some(1_000));
}
