use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use super::*;

#[test]
fn many_threads_compute_each_result_once() {
    let (memo, runs) = (Memo::new(10_000), AtomicUsize::new(0));
    let get = |input: &'static [u8]| {
        memo.get(input, &|| {
            runs.fetch_add(1, Ordering::SeqCst);
            thread::yield_now();
            Some(Bytes::from_static(input))
        })
    };
    thread::scope(|scope| {
        for input in [b"tea", b"pot"].repeat(8) {
            scope.spawn(move || assert_eq!(get(input).unwrap(), input[..]));
        }
    });
    assert_eq!(runs.into_inner(), 2);
}

#[test]
fn the_memory_is_bounded_and_a_used_result_stays() {
    let memo = Memo::new(10_000);
    memo.get(b"used", &|| Some(Bytes::new()));
    for n in 0..100 {
        memo.get(&[n; 1_000], &|| Some(Bytes::new()));
        assert!(memo.get(b"used", &|| None).is_some());
        memo.0.run_pending_tasks();
    }
    assert!(memo.0.weighted_size() <= 10_000);
    assert!(memo.get(&[0; 1_000], &|| None).is_none());
}
