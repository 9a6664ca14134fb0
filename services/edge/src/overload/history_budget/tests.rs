use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::*;

const PAGE: usize = limits::CLIENT_FRAME_MAX;
const SOON: Duration = Duration::from_millis(10);

fn page(bytes: usize) -> Bytes {
    vec![7; bytes].into()
}

#[tokio::test(start_paused = true)]
async fn a_request_waits_until_an_earlier_page_is_sent() {
    let budget = HistoryBudget::new(2 * PAGE);
    let first = budget.reserve(&SessionPages::default()).await.unwrap();
    let second = budget.reserve(&SessionPages::default()).await.unwrap();
    assert_eq!(budget.bytes(), 2 * PAGE);
    let session = SessionPages::default();
    let mut third = std::pin::pin!(budget.reserve(&session));
    assert!(timeout(SOON, &mut third).await.is_err());
    assert_eq!(budget.waiting(), 1);
    // The memory is free once every copy of the page is dropped.
    let (frame, copy) = {
        let frame = first.attach_to(page(PAGE));
        (frame.clone(), frame)
    };
    drop(frame);
    assert!(timeout(SOON, &mut third).await.is_err());
    drop(copy);
    let third = timeout(SOON, third).await.unwrap().unwrap();
    assert_eq!(budget.waiting(), 0);
    drop((second, third));
    assert_eq!(budget.bytes(), 0);
}

#[tokio::test(start_paused = true)]
async fn a_small_page_reserves_its_own_size_only() {
    let budget = HistoryBudget::new(PAGE);
    let reservation = budget.reserve(&SessionPages::default()).await.unwrap();
    let frame = reservation.attach_to(page(3_000));
    assert_eq!(frame.len(), 3_000);
    assert_eq!(budget.bytes(), 3 * UNIT);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_does_not_read_blocks_others_for_a_short_time() {
    let budget = HistoryBudget::new(PAGE);
    let slow = SessionPages::default();
    let kept = budget.reserve(&slow).await.unwrap().attach_to(page(PAGE));
    let session = SessionPages::default();
    let before = Instant::now();
    let other = budget.reserve(&session).await.unwrap();
    assert_eq!(before.elapsed(), limits::PAGE_HELD);
    drop(other);
    // The slow client itself gets no more pages than the limit of its session.
    let mut more = Vec::new();
    for _ in 1..limits::SESSION_PAGES {
        more.push(budget.reserve(&slow).await.unwrap());
    }
    let mut next = std::pin::pin!(budget.reserve(&slow));
    assert!(timeout(10 * limits::PAGE_HELD, &mut next).await.is_err());
    drop(kept);
    assert!(timeout(10 * limits::PAGE_HELD, next).await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn the_number_of_waiting_requests_is_limited() {
    let budget = Arc::new(HistoryBudget::new(PAGE));
    let held = budget.reserve(&SessionPages::default()).await.unwrap();
    for _ in 0..limits::PAGES_WAITING {
        let budget = Arc::clone(&budget);
        tokio::spawn(async move {
            let reservation = budget.reserve(&SessionPages::default()).await;
            assert!(reservation.is_some());
        });
    }
    sleep(SOON).await;
    assert_eq!(budget.waiting(), limits::PAGES_WAITING);
    assert!(budget.reserve(&SessionPages::default()).await.is_none());
    drop(held);
    sleep(SOON).await;
    assert_eq!((budget.waiting(), budget.bytes()), (0, 0));
}
