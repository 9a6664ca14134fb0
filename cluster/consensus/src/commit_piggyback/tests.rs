use std::time::Duration;

use futures_util::{StreamExt, stream};
use openraft::EntryPayload;
use tokio::time::sleep;

use super::{MAX_DELAY, Request, piggyback_commits};
use crate::types::{Entry, LogId, Vote};

const SOON: Duration = Duration::from_millis(1);
const LATE: Duration = Duration::from_millis(50);

/// An append that reports a commit, with or without an entry.
fn request(commit: u64, entry: Option<u64>) -> Request {
    let entry = entry.map(|index| Entry {
        log_id: LogId::new_term_index(1, index),
        payload: EntryPayload::Blank,
    });
    Request {
        vote: Vote::new_committed(1, 1),
        prev_log_id: None,
        leader_commit: Some(LogId::new_term_index(1, commit)),
        entries: entry.into_iter().collect(),
    }
}

/// The commits and entries that are sent if requests arrive after these delays.
async fn sent(requests: Vec<(Duration, Request)>) -> Vec<(u64, Option<u64>)> {
    let coming = stream::iter(requests).then(|(pause, request)| async move {
        sleep(pause).await;
        request
    });
    let told = |request: Request| {
        let commit = request.leader_commit.map_or(0, |commit| commit.index);
        (commit, request.entries.first().map(|e| e.log_id.index))
    };
    let sent: Vec<Request> = piggyback_commits(Box::pin(coming)).collect().await;
    sent.into_iter().map(told).collect()
}

#[tokio::test(start_paused = true)]
async fn a_commit_joins_entries_that_follow_soon() {
    let requests = vec![
        (SOON, request(0, Some(1))),
        (SOON, request(0, Some(2))),
        (SOON, request(1, None)),
        (SOON, request(2, None)),
        (SOON, request(2, Some(3))),
    ];
    let expected = [(0, Some(1)), (0, Some(2)), (2, Some(3))];
    assert_eq!(sent(requests).await, expected);
}

#[tokio::test(start_paused = true)]
async fn a_lone_commit_does_not_wait() {
    assert!(SOON < MAX_DELAY && MAX_DELAY < LATE);
    let requests = vec![
        (SOON, request(0, Some(1))),
        (SOON, request(0, Some(2))),
        // Entries came close together, and now no more arrive.
        (SOON, request(2, None)),
        (LATE, request(2, Some(3))),
        // The entries were far apart: the commit does not wait for the next ones.
        (SOON, request(3, None)),
        (SOON, request(3, Some(4))),
    ];
    let expected = [
        (0, Some(1)),
        (0, Some(2)),
        (2, None),
        (2, Some(3)),
        (3, None),
        (3, Some(4)),
    ];
    assert_eq!(sent(requests).await, expected);
}
