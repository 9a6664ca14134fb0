use std::sync::Arc;

use folkmoot_wire::limits;
use tokio::time::{Instant, sleep};

use super::Admission;

#[tokio::test(start_paused = true)]
async fn clients_are_admitted_in_order() {
    let admission = Arc::new(Admission::new((1, 10), limits::GREETING_WAIT));
    let first = admission.enter().await.expect("a free permit");
    let arrive = |admission: &Arc<Admission>| {
        let admission = Arc::clone(admission);
        tokio::spawn(async move { admission.enter().await })
    };
    let second = arrive(&admission);
    tokio::task::yield_now().await;
    let third = arrive(&admission);
    tokio::task::yield_now().await;
    assert_eq!(admission.waiting(), 2);
    drop(first);
    let second = second.await.unwrap().expect("the second is next");
    tokio::task::yield_now().await;
    assert!(!third.is_finished());
    drop(second);
    assert!(third.await.unwrap().is_some());
    assert_eq!((admission.waiting(), admission.refused()), (0, 0));
}

#[tokio::test(start_paused = true)]
async fn the_number_of_waiting_clients_is_limited() {
    let admission = Arc::new(Admission::new((1, 2), limits::GREETING_WAIT));
    let admitted = admission.enter().await.expect("a free permit");
    let waiting: Vec<_> = (0..2)
        .map(|_| {
            let admission = Arc::clone(&admission);
            tokio::spawn(async move { admission.enter().await })
        })
        .collect();
    tokio::task::yield_now().await;
    assert!(admission.enter().await.is_none());
    assert_eq!(admission.refused(), 1);
    drop(admitted);
    for client in waiting {
        assert!(client.await.unwrap().is_some(), "it waited before");
    }
}

#[tokio::test(start_paused = true)]
async fn the_wait_is_limited() {
    let admission = Admission::new((1, 2), limits::GREETING_WAIT);
    let _admitted = admission.enter().await.expect("a free permit");
    let began = Instant::now();
    assert!(admission.enter().await.is_none());
    assert_eq!(began.elapsed(), limits::GREETING_WAIT);
    // A client that disconnects no longer counts as waiting.
    tokio::select! {
        biased;
        _ = admission.enter() => panic!("there is no free permit"),
        () = sleep(limits::GREETING_WAIT / 2) => {}
    }
    assert_eq!((admission.waiting(), admission.refused()), (0, 1));
}
