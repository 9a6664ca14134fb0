use std::pin::pin;

use futures_util::FutureExt;

use super::*;

#[tokio::test]
async fn a_burst_waits_for_a_service_that_works() {
    let lanes = Lanes::new(1);
    let first = lanes.enter("a").await.expect("a place");
    let mut second = pin!(lanes.enter("a"));
    assert!(second.as_mut().now_or_never().is_none());
    drop(first);
    assert!(second.await.is_some());
}

#[tokio::test]
async fn nothing_waits_for_a_service_that_hangs() {
    let lanes = Lanes::new(1);
    let hanging = lanes.enter("a").await.expect("a place");
    assert!(lanes.enter("a").await.is_none());
    assert!(matches!(lanes.enter("a").now_or_never(), Some(None)));
    assert!(lanes.enter("b").await.is_some());
    drop(hanging);
    assert!(lanes.enter("a").await.is_some());
}

#[tokio::test]
async fn many_services_have_a_common_bound_and_leave_nothing_behind() {
    let (lanes, mut permits) = (Lanes::new(1), Vec::new());
    for service in 0..2 * FULL_LANES {
        permits.extend(lanes.enter(&service.to_string()).await);
    }
    assert_eq!((permits.len(), lanes.under_way()), (FULL_LANES, FULL_LANES));
    drop(permits);
    assert!(lanes.enter("a").await.is_some());
    assert_eq!((lanes.lanes.lock().len(), lanes.under_way()), (1, 0));
}
