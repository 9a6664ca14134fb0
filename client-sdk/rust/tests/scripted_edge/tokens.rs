//! Sources of tokens that fail, refuse and renew.

use std::assert_matches;
use std::collections::VecDeque;
use std::sync::Mutex;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_client::{ClientBuilder, TokenError};
use futures_util::FutureExt;
use tokio::time::sleep;

use super::*;

/// What a source does. `None`: it hangs.
type Turn = Option<Result<String, TokenError>>;

fn gives(token: &str) -> Turn {
    Some(Ok(token.to_owned()))
}

fn fails() -> Turn {
    Some(Err(TokenError::Unavailable("status 502".into())))
}

fn refuses() -> Turn {
    Some(Err(TokenError::Refused("signed out".into())))
}

/// The time of the edge begins at 0.
fn token_until(seconds: u64) -> String {
    let claims = URL_SAFE_NO_PAD.encode(format!(r#"{{"exp":{seconds}}}"#));
    format!("header.{claims}.signature")
}

fn with_source(edge: &Edge, store: &MemoryStore, turns: Vec<Turn>) -> ClientBuilder {
    let turns = Mutex::new(VecDeque::from(turns));
    edge.builder(store).token_source(move || {
        let turn = turns.lock().unwrap().pop_front().flatten();
        async move {
            match turn {
                Some(result) => result,
                None => std::future::pending().await,
            }
        }
    })
}

fn tokens(edge: &Edge) -> Vec<String> {
    let state = edge.state();
    state.hellos.iter().map(|it| it.token.clone()).collect()
}

#[tokio::test(start_paused = true)]
async fn a_known_user_outlasts_an_error_page_failures_and_a_source_that_hangs() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let first_run = edge.builder(&store).connect().await;
    first_run.expect("a session").close().await;

    edge.state().refusals = [Code::TokenMalformed].into();
    let mut turns = vec![gives("<html>")];
    turns.extend(vec![fails(); 8]);
    turns.extend([None, gives("next")]);
    let client = with_source(&edge, &store, turns).connect().await;
    let room = client.expect("the store knows the user").group(group());
    room.send("still here").await.expect("sent");
    assert_eq!(tokens(&edge), ["token", "<html>", "next"]);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_of_the_source_ends_the_client_with_its_reason() {
    // The client asks because the session has ended, or because the token will.
    for loses_session in [true, false] {
        let edge = Edge::start(LATENCY);
        let store = MemoryStore::default();
        let turns = vec![gives(&token_until(60)), refuses()];
        let builder = with_source(&edge, &store, turns).edge(Edge::address(3));
        let room = builder.connect().await.expect("a session").group(group());
        edge.state().fates = [Fate::Refuse(Code::Busy); 1_000].into();
        let pending = room.submit("pending").await.expect("queued");
        if loses_session {
            edge.drain();
        }
        let reason = pending.await.expect_err("not sent");
        assert_eq!(reason.code(), Some(Code::TokenMissing));
        assert!(reason.to_string().contains("signed out"), "{reason}");
        assert_eq!(store.saved().outbox.len(), 1, "the next client sends it");
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_later_token_replaces_the_session_and_no_outage_is_reported() {
    let edge = Edge::start(LATENCY);
    let (first, next) = (token_until(100), token_until(100_000));
    let turns = vec![
        gives(&first),
        gives("<html>"),
        fails(),
        gives(&first),
        gives(&next),
    ];
    let builder = with_source(&edge, &MemoryStore::default(), turns);
    let mut events = builder.events();
    let client = builder.connect().await.expect("a session");
    let mut entries = client.group(group()).entries().await.expect("activated");
    sleep(Duration::from_secs(400)).await;
    assert_eq!(tokens(&edge), [first, next]);
    let events = std::iter::from_fn(|| events.next().now_or_never().flatten());
    let events: Vec<Event> = events.collect();
    assert_matches!(
        events[..],
        [Event::Connected { .. }, Event::Connected { .. }],
        "{events:?}"
    );
    edge.say("in the second session");
    assert_eq!(take(&mut entries, 1).await, [1]);
}
