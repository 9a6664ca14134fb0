//! The list of the user's conversations.

use folkmoot_client::{Client, Conversation, GroupId};

use crate::failure::Failure;
use crate::feed::{Feed, Stream, Subscription, changed_rows, persist, publish};
use crate::records::records;

#[derive(PartialEq)]
pub(crate) struct Snapshot {
    shown: Vec<Conversation>,
    hidden: Vec<Conversation>,
}

pub(crate) struct ConversationsChange {
    groups: Vec<GroupId>,
    changed: Vec<Conversation>,
}

records! {
    /// Internal: the ids of all conversations in their order, and those that this reader lacks.
    ConversationsChange(it: ConversationsChange) { groups: Vec<GroupId>, changed: Vec<Conversation> }
}

/// Publishes the list until it ends, and returns the reason.
pub(crate) async fn follow(client: &Client, feed: &Feed<Snapshot>) -> Failure {
    let mut conversations = match persist(|| client.conversations()).await {
        Ok(conversations) => conversations,
        Err(failure) => return failure,
    };
    loop {
        let all = conversations.list().iter().cloned();
        let (hidden, shown) = all.partition(|conversation| conversation.hidden);
        publish(feed, Snapshot { shown, hidden });
        if conversations.next().await.is_none() {
            let ended = client.stored().await.err();
            return ended.map_or_else(Failure::closed, Failure::from);
        }
    }
}

pub(crate) fn changes(subscription: Subscription<Snapshot>) -> Stream<ConversationsChange> {
    subscription.changes(|before, now| {
        let before = before.map_or(&[][..], |before| &before.shown);
        ConversationsChange {
            groups: now.shown.iter().map(|row| row.group).collect(),
            changed: changed_rows(before, &now.shown, |row| row.group),
        }
    })
}

pub(crate) fn hidden(subscription: Subscription<Snapshot>) -> Stream<Vec<Conversation>> {
    subscription.states(|now| now.hidden.clone())
}
