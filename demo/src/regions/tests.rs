use super::*;

#[test]
fn every_pair_of_regions_has_a_round_trip() {
    for a in 0..NAMES.len() {
        for b in 0..NAMES.len() {
            assert_eq!(round_trip_ms(a, b), round_trip_ms(b, a));
            assert_eq!(round_trip_ms(a, b) == 0, a == b, "{a} {b}");
        }
    }
    assert_eq!(
        [
            round_trip_ms(0, 1),
            round_trip_ms(1, 2),
            round_trip_ms(2, 0)
        ],
        [75, 140, 210]
    );
}

#[test]
fn delays_are_half_a_round_trip_scaled() {
    assert_eq!(one_way(1, 2, 1.0), Duration::from_millis(70));
    assert_eq!(one_way(1, 2, 0.5), Duration::from_millis(35));
    assert_eq!(one_way(1, 2, 0.0), Duration::ZERO);
    assert_eq!(one_way(1, 1, 1.0), Duration::ZERO);
}
