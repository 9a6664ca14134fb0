//! Queries and limits of the list of conversations, with an edge that is too old to sort it.

use std::assert_matches;

use folkmoot_client::{ClientError, Code, ConversationFilter, ConversationQuery};

use super::support::Edge;
use super::{LATENCY, connect};

#[tokio::test(start_paused = true)]
async fn an_older_edge_gives_the_whole_list_but_no_unfiltered_page() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    client.limit_conversations(20);
    let conversations = client.conversations().await.expect("the list");
    assert_eq!((conversations.list().len(), edge.state().lists), (1, 1));

    let query = ConversationQuery {
        filter: ConversationFilter {
            unread: Some(true),
            ..ConversationFilter::default()
        },
        ..ConversationQuery::default()
    };
    let page = client.query_conversations(query).await;
    assert_matches!(page, Err(ClientError::Fault(fault)) if fault.code == Code::UnknownRequest);
}
