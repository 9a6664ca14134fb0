//! The application goes to the background, and comes back.

use std::assert_matches;

use tokio::time::sleep;

use super::*;

/// Longer than every retry.
const LONG: Duration = Duration::from_secs(60);

fn away_in_hellos(edge: &Edge) -> Vec<bool> {
    edge.state().hellos.iter().map(|hello| hello.away).collect()
}

#[tokio::test(start_paused = true)]
async fn each_session_learns_whether_the_application_is_in_front() {
    let edge = Edge::start(LATENCY);
    let builder = edge.builder(&MemoryStore::default()).in_front(false);
    let client = builder.connect().await.expect("a session");
    for is_in_front in [false, true, true] {
        client.set_in_front(is_in_front).await;
        sleep(LONG).await;
    }
    edge.drain();
    sleep(LONG).await;
    assert_eq!(away_in_hellos(&edge), [true, false]);
    assert_eq!(edge.state().aways, [false], "only changes");
}

#[tokio::test(start_paused = true)]
async fn the_client_says_again_that_it_is_away_until_the_refusal_is_permanent() {
    let edge = Edge::start(LATENCY);
    edge.state().away_refusals = [Code::TooManyRequests, Code::UnknownRequest].into();
    let client = connect(&edge).await;
    client.set_in_front(false).await;
    sleep(LONG).await;
    assert_eq!(edge.state().aways, [true, true]);
    assert_eq!(away_in_hellos(&edge), [false], "one session only");
}

#[tokio::test(start_paused = true)]
async fn a_pause_sends_what_waits_and_then_nothing_until_it_ends() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Refuse(Code::Busy)].into();
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    let _before = room.submit(SendOptions::text("before")).await;
    client.pause().await;
    assert_eq!(edge.texts(), ["before"]);
    assert_eq!(edge.state().aways, [true]);

    edge.say("meanwhile");
    let _late = room.submit(SendOptions::text("late")).await;
    client.network_changed().await;
    client.pause().await;
    sleep(LONG * 60).await;
    assert_eq!((edge.texts().len(), edge.state().hellos.len()), (2, 1));

    client.resume().await;
    assert_eq!(take(&mut entries, 3).await, [1, 2, 3]);
    assert_eq!(away_in_hellos(&edge), [false, false]);
}

#[tokio::test(start_paused = true)]
async fn a_pause_does_not_wait_for_ever_and_a_resume_cancels_it() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Refuse(Code::Busy); 1_000].into();
    let client = connect(&edge).await;
    let room = client.group(group());
    let _stuck = room.submit(SendOptions::text("stuck")).await;
    tokio::join!(client.pause(), async {
        sleep(Duration::from_secs(1)).await;
        client.resume().await;
    });
    sleep(LONG).await;
    assert_eq!(edge.state().aways, [true, false]);

    client.pause().await;
    assert!(edge.texts().is_empty());
    edge.state().fates.clear();
    client.resume().await;
    sleep(LONG).await;
    assert_eq!(edge.texts(), ["stuck"]);
    assert_eq!(edge.state().hellos.len(), 2);
}

#[tokio::test(start_paused = true)]
async fn another_network_ends_the_wait_for_the_next_attempt() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    edge.tell(Body::Closing(Closing {
        code: Code::Draining as u32,
        retry_after_ms: 30_000,
        ..Closing::default()
    }));
    sleep(Duration::from_secs(1)).await;
    assert_eq!(edge.state().hellos.len(), 1);
    client.network_changed().await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(edge.state().hellos.len(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_paused_client_says_when_the_store_has_a_message() {
    let edge = Edge::start(LATENCY);
    let store = SlowStore::default();
    let builder = edge.builder(&MemoryStore::default()).store(store.clone());
    let client = builder.connect().await.expect("a session");
    client.pause().await;
    let _receipt = client.group(group()).submit("later").await;
    assert!(store.on_disk().outbox.is_empty());
    client.stored().await.expect("stored");
    assert_eq!(store.on_disk().outbox.len(), 1);
    client.close().await;
    assert_eq!(client.stored().await, Err(ClientError::Closed));
}

#[tokio::test(start_paused = true)]
async fn a_known_user_who_starts_with_an_expired_token_gets_a_new_one() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let first_run = edge.builder(&store).connect().await;
    first_run.expect("a session").close().await;

    edge.state().refusals = [Code::TokenExpired].into();
    let builder = edge.builder(&store);
    let builder = builder.token_with(|| async { Ok("token".to_owned()) });
    let mut events = builder.events();
    let _client = builder.connect().await.expect("a session");
    let Some(Event::Disconnected { reason, .. }) = events.next().await else {
        panic!("the first event must report the refusal");
    };
    assert_eq!(reason.code(), Some(Code::TokenExpired));
    assert_matches!(events.next().await, Some(Event::Connected { .. }));
}
