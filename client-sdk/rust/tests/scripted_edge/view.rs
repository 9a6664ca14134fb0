//! What a view asks the edge for.

use std::time::Duration;

use folkmoot_client::Change;
use folkmoot_client::proto::{MessageReactions, MessageResponses, ReactionCount};
use tokio::time::timeout;

use crate::support::{Edge, group};
use crate::{LATENCY, connect};

#[tokio::test(start_paused = true)]
async fn a_view_that_begins_again_shows_the_reactions_to_its_new_messages() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    edge.say("lost");
    let mut view = client.group(group()).view().await.expect("a view");
    // Virtual time passes only when the client has nothing left to do.
    let idle = Duration::from_secs(5);
    while let Ok(Some(_)) = timeout(idle, view.next()).await {}

    // The edge comes back with another history.
    edge.state().log.clear();
    for text in ["one", "two", "three"] {
        edge.say(text);
    }
    edge.state().responses = vec![MessageResponses {
        seq: 3,
        reactions: Some(MessageReactions {
            change: 1,
            counts: vec![ReactionCount {
                emoji: "👍".into(),
                count: 2,
            }],
            ..MessageReactions::default()
        }),
        ..MessageResponses::default()
    }];
    edge.drain();
    let mut changes = Vec::new();
    while let Ok(Some(change)) = timeout(idle, view.next()).await {
        changes.push(change);
    }
    assert!(changes.contains(&Change::Restarted), "{changes:?}");
    let reactions = &view.get(3).expect("the last message").reactions;
    assert_eq!(
        reactions.iter().map(|reaction| reaction.count).sum::<u64>(),
        2
    );
}

#[tokio::test(start_paused = true)]
async fn a_view_opens_without_the_archive_and_reads_it_on_request() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    for text in ["one", "two", "three"] {
        edge.say(text);
    }
    edge.state().archived = 2;
    let mut view = client.group(group()).view().await.expect("a view");
    assert!(view.get(3).is_some() && view.get(2).is_none());
    assert!(!view.load_older(10).await.expect("the archive"));
    assert!(view.get(1).is_some());
}
