//! The home of a user across changes of its leader.

mod cluster;

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::proto::{AbsentNews, NewMessage};
use tokio::time::Instant;

use crate::unseen::Unseen;
use crate::{Push, PushOptions};
use cluster::{Cluster, NOW_MS, State, group, user};

/// The time of the only message of the first group. That of the second group is later.
const FIRST_MS: u64 = NOW_MS - 60_000;

/// A leader whose user is in a session, so that notifications wait.
fn leader(stored_ms: u64) -> (Arc<Push>, Arc<Cluster>) {
    let cluster = Arc::new(Cluster::default());
    *cluster.0.lock() = State {
        term: 1,
        stored_ms,
        applied_ms: stored_ms,
        messages: BTreeMap::from([(group(1), FIRST_MS), (group(2), FIRST_MS + 1)]),
        ..State::default()
    };
    let (port, push_port) = (Arc::clone(&cluster), Arc::clone(&cluster));
    let push = Push::open(port, push_port, PushOptions::default());
    (push.unwrap(), cluster)
}

/// The report of a message of the first group.
fn report(time_ms: u64) -> Unseen {
    let news = AbsentNews {
        messages: vec![NewMessage {
            seq: 1,
            ..NewMessage::default()
        }],
        time_ms,
        ..AbsentNews::default()
    };
    Unseen::of(group(1), &news, Instant::now())
}

/// Processes the user once, and returns what waits afterwards.
async fn process_user(push: &Push, mut unseen: Unseen) -> Unseen {
    unseen.is_stored = false;
    push.process_user(user(), unseen).await;
    let later = Instant::now() + crate::unseen::KEEP;
    push.inbox.lock().take(later).unwrap().1
}

#[tokio::test]
async fn a_repeated_report_does_not_stand_for_the_other_waiting_messages() {
    let (push, _) = leader(FIRST_MS);
    let unseen = process_user(&push, report(FIRST_MS)).await;
    assert_eq!(unseen.conversations.len(), 2);
}

#[tokio::test]
async fn a_leader_that_returns_reads_what_has_arrived_without_it() {
    let (push, cluster) = leader(0);
    let unseen = process_user(&push, report(FIRST_MS)).await;
    assert_eq!(cluster.0.lock().stored_ms, FIRST_MS);
    let unseen = process_user(&push, unseen).await;
    assert_eq!(unseen.conversations.len(), 1, "one term needs no search");
    cluster.0.lock().term = 3;
    assert_eq!(process_user(&push, unseen).await.conversations.len(), 2);
}

#[tokio::test]
async fn a_new_leader_applies_the_stored_wait_before_it_replaces_it() {
    let (push, cluster) = leader(FIRST_MS);
    cluster.0.lock().applied_ms = 0;
    let unseen = process_user(&push, report(NOW_MS)).await;
    assert_eq!(unseen.conversations.len(), 2);
    assert_eq!(cluster.0.lock().stored_ms, FIRST_MS);
}

#[tokio::test]
async fn a_lagging_replica_is_read_again_although_another_group_has_news() {
    let (push, cluster) = leader(FIRST_MS);
    cluster.0.lock().lagging = Some(group(2));
    let unseen = process_user(&push, Unseen::default()).await;
    assert_eq!(unseen.conversations.len(), 1);
    cluster.0.lock().lagging = None;
    assert_eq!(process_user(&push, unseen).await.conversations.len(), 2);
}

#[tokio::test]
async fn a_late_report_is_stored_although_the_search_is_incomplete() {
    let (push, cluster) = leader(FIRST_MS + 1);
    cluster.0.lock().lagging = Some(group(2));
    process_user(&push, report(FIRST_MS)).await;
    assert_eq!(cluster.0.lock().stored_ms, FIRST_MS);
}

#[tokio::test]
async fn neither_a_second_task_nor_a_deposed_leader_stores_a_wait() {
    for is_deposed in [false, true] {
        let (push, cluster) = leader(0);
        match is_deposed {
            true => cluster.0.lock().loses_term_at_read = true,
            false => drop(push.users_in_flight.lock().insert(user())),
        }
        let mut unseen = report(FIRST_MS);
        unseen.tickets.push(Arc::new(7));
        assert_eq!(process_user(&push, unseen).await.tickets.len(), 1);
        assert_eq!(cluster.0.lock().stored_ms, 0);
    }
}
