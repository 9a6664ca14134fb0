use std::time::Duration;

use tokio::time::advance;

use super::*;

#[tokio::test(start_paused = true)]
async fn deliveries_before_and_after_the_commit_are_measured() {
    let delays = Delays::new(2);
    let sent = Instant::now();
    advance(Duration::from_millis(10)).await;
    delays.delivered(0, 7, 0);
    advance(Duration::from_millis(10)).await;
    delays.committed(0, 7, 1, 0, sent);
    advance(Duration::from_millis(10)).await;
    delays.delivered(0, 7, 1);
    let names = ["eu", "us"];
    let commit = delays.commit(&names);
    assert_eq!(commit.len(), 1);
    assert_eq!(
        (commit[0].from.as_str(), commit[0].to.as_str()),
        ("us", "eu")
    );
    assert!((commit[0].p50_ms - 20.0).abs() < 0.1);
    let deliver = delays.deliver(&names);
    let found: Vec<_> = deliver
        .iter()
        .map(|q| (q.to.as_str(), q.p99_ms.round() as u64))
        .collect();
    assert_eq!(found, [("eu", 10), ("us", 30)]);
    assert!(delays.open.lock().is_empty());
}
