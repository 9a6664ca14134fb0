//! Filtered pages, unread totals and limited lists of conversations with the Rust SDK.

use folkmoot_client::proto::MemberSelf;
use folkmoot_client::{
    Carrier, Conversation, ConversationFilter, ConversationQuery, Conversations, GroupId,
};
use serde_json::json;
use tokio::time::timeout;

use super::node::Node;
use super::people::{connect, runtime, until};
use super::sdk::open_group;
use super::tentative::PATIENCE;

fn ids(list: &[Conversation]) -> Vec<GroupId> {
    list.iter().map(|one| one.group).collect()
}

async fn shows(list: &mut Conversations, wanted: &[GroupId]) {
    let reading = async {
        while ids(list.list()) != wanted {
            list.next().await.expect("the client is open");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?}", list.list());
}

#[test]
fn a_seller_filters_counts_and_limits_conversations() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    runtime().block_on(async {
        let buyer = connect(&node, "buyer", Carrier::WebSocket).await;
        let seller = &connect(&node, "seller", Carrier::WebSocket).await;
        let mut groups = Vec::new();
        for state in ["open", "closed", "open"] {
            let group = &open_group(&buyer).await;
            seller
                .group(group.id())
                .join("seller")
                .await
                .expect("an open group");
            // The leader of a new shard learns a moment later that all nodes know the data of groups.
            until("the data", || async move {
                group.set_data(json!({ "state": state })).await.ok()
            })
            .await;
            group.send("paid").await.expect("said");
            groups.push(group.id());
        }
        until("all unread messages", || async move {
            let total = seller.unread_total(ConversationFilter::default()).await;
            total.ok().filter(|total| total.unread == 3)
        })
        .await;

        let filter = ConversationFilter {
            data: json!({ "state": "open" }).as_object().cloned(),
            ..ConversationFilter::default()
        };
        let total = seller.unread_total(filter.clone()).await.expect("a total");
        assert_eq!(
            (total.unread, total.conversations, total.missing),
            (2, 2, None)
        );
        let mut query = ConversationQuery {
            filter,
            limit: 1,
            page: None,
        };
        let first = seller
            .query_conversations(query.clone())
            .await
            .expect("a page");
        assert_eq!(ids(&first.conversations), [groups[2]]);
        assert_eq!(first.conversations[0].others[0].user, buyer.user());
        query.page = first.next;
        let second = seller.query_conversations(query).await.expect("a page");
        assert_eq!(ids(&second.conversations), [groups[0]]);

        let phone = connect(&node, "seller", Carrier::WebSocket).await;
        phone.limit_conversations(1);
        let mut list = phone.conversations().await.expect("the list");
        assert_eq!(ids(list.list()), [groups[2]]);
        buyer.group(groups[0]).send("sent?").await.expect("said");
        while list.list()[0].group != groups[0] {
            let changed = timeout(PATIENCE, list.next()).await;
            changed.expect("news").expect("the client is open");
        }
        phone.limit_conversations(3);
        shows(&mut list, &[groups[0], groups[2], groups[1]]).await;

        let pinned = MemberSelf {
            pinned: true,
            ..MemberSelf::default()
        };
        let oldest = phone.group(groups[1]);
        oldest.update_self(pinned).await.expect("pinned");
        shows(&mut list, &[groups[1], groups[0], groups[2]]).await;
        phone.limit_conversations(1);
        shows(&mut list, &[groups[1], groups[0]]).await;
    });
}
