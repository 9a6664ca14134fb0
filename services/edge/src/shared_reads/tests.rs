use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{sleep, timeout};

use super::*;

async fn count(runs: &AtomicU32) -> Result<u32, Fault> {
    let run = runs.fetch_add(1, Ordering::SeqCst);
    sleep(Duration::from_secs(1)).await;
    Ok(run)
}

#[tokio::test(start_paused = true)]
async fn callers_share_a_read_only_while_it_is_under_way() {
    let (reads, runs) = (SharedReads::<u8, u32>::default(), AtomicU32::new(0));
    let asked = [1, 2, 1, 1].map(|key| reads.get(key, count(&runs)));
    assert_eq!(join_all(asked).await, [Ok(0), Ok(1), Ok(0), Ok(0)]);
    assert_eq!(reads.get(1, count(&runs)).await, Ok(2));
    assert!(reads.0.lock().is_empty());
}

#[tokio::test(start_paused = true)]
async fn another_caller_reads_when_the_first_one_gives_up() {
    let (reads, runs) = (SharedReads::<u8, u32>::default(), AtomicU32::new(0));
    let impatient = timeout(Duration::from_millis(10), reads.get(1, count(&runs)));
    let (first, second) = tokio::join!(biased; impatient, reads.get(1, count(&runs)));
    assert!(first.is_err());
    assert_eq!(second, Ok(1));
    assert!(reads.0.lock().is_empty());
}
