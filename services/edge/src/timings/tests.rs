use super::*;

#[test]
fn a_duration_on_a_bound_counts_below_it() {
    let histogram = Histogram::default();
    histogram.add(Duration::from_millis(2), 3);
    histogram.add(Duration::from_micros(2_001), 1);
    histogram.add(Duration::from_secs(11), 1);
    let durations = histogram.read();
    assert_eq!(durations.buckets, [0, 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);
    assert_eq!((durations.count(), durations.sum_ms), (5, 11_008));
}
