use std::time::Duration;

use folkmoot_wire::NodeId;
use futures_util::{StreamExt, stream};
use openraft::EntryPayload;
use tokio::time::{Instant, sleep};

use super::{MAX_DELAY, Request, SEND_AT_ONCE_BYTES, SPARE_PAUSE, SpareFollower, pace};
use crate::types::{Command, Entry, LogId, Vote};

const QUICK: NodeId = NodeId(2);
const SLOW: NodeId = NodeId(3);
const COMMIT_WAIT: Duration = Duration::from_millis(2);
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

/// The commits and entries that the slow follower is sent if requests arrive after these delays.
async fn sent_with(
    spare: &SpareFollower,
    requests: Vec<(Duration, Request)>,
) -> Vec<(u64, Vec<u64>)> {
    let coming = stream::iter(requests).then(|(pause, request)| async move {
        sleep(pause).await;
        request
    });
    let content = |request: Request| {
        let commit = request.leader_commit.map_or(0, |commit| commit.index);
        let entries = request.entries.iter().map(|entry| entry.log_id.index);
        (commit, entries.collect())
    };
    let paced = pace(Box::pin(coming), SLOW, spare.clone());
    paced.map(content).collect().await
}

/// Like `sent_with`, but without a spare follower, so each request has at most one entry.
async fn sent(requests: Vec<(Duration, Request)>) -> Vec<(u64, Option<u64>)> {
    let sent = sent_with(&SpareFollower::new(COMMIT_WAIT), requests).await;
    let first = |(commit, entries): (u64, Vec<u64>)| (commit, entries.first().copied());
    sent.into_iter().map(first).collect()
}

/// Both followers acknowledge an entry after this time, the slow one last.
async fn acknowledge(spare: &SpareFollower, index: u64, after: Duration) {
    let sent = Instant::now();
    sleep(after).await;
    for follower in [QUICK, SLOW] {
        spare.acknowledged(follower, LogId::new_term_index(1, index), sent);
    }
}

async fn slow_is_spare() -> SpareFollower {
    let spare = SpareFollower::new(COMMIT_WAIT);
    acknowledge(&spare, 0, SOON).await;
    spare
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

#[tokio::test(start_paused = true)]
async fn a_follower_is_spare_only_if_another_one_answers_quickly() {
    let spare = SpareFollower::new(COMMIT_WAIT);
    acknowledge(&spare, 1, COMMIT_WAIT * 2).await;
    assert!(!spare.is(QUICK) && !spare.is(SLOW));
    acknowledge(&spare, 2, SOON).await;
    assert!(!spare.is(QUICK) && spare.is(SLOW));
}

#[tokio::test(start_paused = true)]
async fn the_spare_follower_gets_a_lone_entry_with_its_commit() {
    let requests = vec![
        (LATE, request(0, Some(1))),
        (SOON, request(1, None)),
        // The shard was quiet: the first entry does not wait for this one.
        (SOON, request(1, Some(2))),
        (SOON, request(2, None)),
    ];
    let sent = sent_with(&slow_is_spare().await, requests).await;
    assert_eq!(sent, [(1, vec![1]), (2, vec![2])]);
}

#[tokio::test(start_paused = true)]
async fn the_spare_follower_of_a_busy_shard_gets_all_entries_in_few_requests() {
    let requests = (1..=50).flat_map(|index| {
        [request(index - 1, Some(index)), request(index, None)].map(|request| (SOON, request))
    });
    let spare = slow_is_spare().await;
    let sent = sent_with(&spare, requests.collect()).await;
    assert!((9..=12).contains(&sent.len()), "{sent:?}");
    let entries = sent.into_iter().flat_map(|(_, entries)| entries);
    assert!(entries.eq(1..=50));
    assert!(spare.is(SLOW));
}

#[tokio::test(start_paused = true)]
async fn a_late_commit_ends_the_role_of_the_spare_follower_for_a_while() {
    let requests = vec![
        (SOON, request(0, Some(1))),
        (COMMIT_WAIT * 2, request(1, None)),
    ];
    let spare = slow_is_spare().await;
    assert_eq!(
        sent_with(&spare, requests).await,
        [(0, vec![1]), (1, vec![])]
    );
    acknowledge(&spare, 2, SOON).await;
    assert!(!spare.is(SLOW));
    sleep(SPARE_PAUSE).await;
    acknowledge(&spare, 3, SOON).await;
    assert!(spare.is(SLOW));
}

#[tokio::test(start_paused = true)]
async fn large_entries_and_the_last_ones_of_a_stream_do_not_wait() {
    let mut large = request(0, Some(1));
    large.entries[0].payload = EntryPayload::Normal(Command {
        proposer: 1,
        data: vec![0; SEND_AT_ONCE_BYTES].into(),
    });
    let requests = vec![
        (SOON, large),
        (SOON, request(1, None)),
        (SOON, request(1, Some(2))),
    ];
    let sent = sent_with(&slow_is_spare().await, requests).await;
    assert_eq!(sent, [(0, vec![1]), (1, vec![]), (1, vec![2])]);
}
