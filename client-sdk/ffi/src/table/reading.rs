//! Reading and finding messages, threads and receipts.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_client::proto::{Member, Reactor, Receipts, Unread};
use folkmoot_client::{
    Client, ConversationFilter, ConversationPage, ConversationQuery, Group, GroupId, Inbox,
    IncomingStart, Message, MessagePage, Notice, Replies, Search, SearchPage, UnreadTotal, UserId,
};

use super::first_items;
use crate::datum::{Json, Time};
use crate::feed::Stream;
use crate::incoming::Delivery;
use crate::lines::lines;
use crate::records::records;
use crate::timeline::{self, TimelineChange};

lines! { shared;
    on group: Group, needs Client {
        /// Internal: for `timeline`.
        timeline_changes() -> Stream<TimelineChange> =
            timeline::changes(shared.feeds.timeline(&group)?);
        /// Adds older messages to the timeline.
        load_older() = shared.feeds.load_older(group.id()).await?;
        /// Internal: for `incoming`.
        deliveries(start: IncomingStart) -> Stream<Delivery> =
            shared.incoming.of_group(&group, start).await?;
        /// The messages of this group with these words, exact hits first: from this device and,
        /// with a connection, from the server.
        search(text: String, limit: u32 = 50) -> Vec<Message> = match shared.searches.try_acquire() {
            Ok(_turn) => group.search_all(&text, limit as usize).await,
            Err(_) => group.search(&text, limit as usize).await,
        };
        /// The lines that only this user sees, the oldest one first. Timelines have them too.
        notices() -> Vec<Notice> = group.notices().await;
        /// How far each member is, by user, and then each later state. Only in groups of up to 200
        /// members.
        watch_receipts() -> Stream<BTreeMap<UserId, ReadPosition>> =
            shared.feeds.refetched(group, read_positions).await?;
    }

    on group: Group, needs Turn {
        /// One message with its current text, from the cluster.
        message(seq: u64) -> Option<Message> = group.message(seq).await?;
        /// Up to 100 of the newest messages, or of those `before` a seq, from the cluster. Joins,
        /// recalled messages and replies in threads are left out.
        history(before: Option<u64> = None, limit: u32 = 50) -> MessagePage =
            group.messages_before(before, limit).await?;
        /// The seq of the first entry at or after a time, or else of the newest one.
        seq_at(time: Time) -> Option<u64> = group.seq_at(time.0).await?;
        /// The latest replies to the message `root`, or those `before` a reply.
        thread(root: u64, before: Option<u64> = None) -> Replies = group.thread(root, before).await?;
        /// Follows a thread, or stops following it.
        follow_thread(root: u64, on: bool = true) = group.follow_thread(root, on).await?;
        /// Marks a thread as read up to a reply. `root` 0: all threads.
        mark_thread_read(root: u64, seq: u64) = group.mark_thread_read(root, seq).await?;
        /// Marks all messages up to this one as read. Without a connection, the list of conversations
        /// shows that at once, and the client sends it later.
        mark_read(seq: u64) = mark_read(&group, seq, shared.session.is_offline()).await?;
        /// Marks all messages up to this one as read, but not their mentions. It needs a connection.
        mark_read_keeping_mentions(seq: u64) = group.mark_read_keeping_mentions(seq).await?;
        /// Marks the mentions in up to 100 messages or replies as read, because they are on the screen.
        mark_mentions_seen(seqs: Vec<u64>) = group.mark_mentions_seen(&seqs).await?;
        /// How many members have read each of up to 100 messages.
        receipts(seqs: Vec<u64>) -> Receipts = group.receipts(&seqs).await?;
        /// The members who have read a message. Only in groups of up to 200 members.
        read_by(seq: u64, limit: u32 = 500) -> Vec<Member> =
            first_items(limit, |after| group.read_by(seq, after), |page| (page.members, page.next)).await?;
        /// The members who have not read a message. Only in groups of up to 10,000 members.
        not_read_by(seq: u64, limit: u32 = 500) -> Vec<Member> =
            first_items(limit, |after| group.not_read_by(seq, after), |page| (page.members, page.next)).await?;
        /// The members who reacted to a message, voted in its poll or took from its red packet.
        reactors(seq: u64, limit: u32 = 500) -> Vec<Reactor> =
            first_items(limit, |after| group.reactors(seq, after), |page| (page.reactors, page.next)).await?;
    }

    on client: Client, needs Client {
        /// Internal: for `incoming`.
        deliveries(start: IncomingStart) -> Stream<Delivery> =
            shared.incoming.of_all_groups(&client, start).await?;
        /// Makes `conversations` load only this many of the newest conversations, and the pinned
        /// ones; others enter the list when they have news. Call it first, and with a higher number
        /// to load more. 0 removes the limit.
        limit_conversations(limit: u32) = client.limit_conversations(limit);
        /// The messages with these words, exact hits first: from this device and, with a
        /// connection, from the server.
        search(text: String, limit: u32 = 50) -> Vec<Message> = match shared.searches.try_acquire() {
            Ok(_turn) => client.search_all(&text, limit as usize).await,
            Err(_) => client.search(&text, limit as usize).await,
        };
    }

    on client: Client, needs Turn {
        /// A page of hits of the server, which finds a new message after a few seconds.
        search_server(
            query: String, group: Option<GroupId> = None, sender: Option<UserId> = None,
            limit: u32 = 20, page: Option<Bytes> = None,
        ) -> SearchPage = client.search_server(Search { query, group, sender, limit, page }).await?;
        /// The unread counts of all groups.
        unread() -> Unread = client.unread().await?;
        /// A page of up to 100 conversations for which every argument that you pass holds. A group's
        /// data must have each field of `data` with an equal value. The page is not kept up to date.
        query_conversations(
            unread: Option<bool> = None, muted: Option<bool> = None, hidden: Option<bool> = None,
            pinned: Option<bool> = None, data: Option<Json> = None, limit: u32 = 100,
            page: Option<Bytes> = None,
        ) -> ConversationPage = {
            let filter = conversation_filter(unread, muted, hidden, pinned, data);
            client.query_conversations(ConversationQuery { filter, limit, page }).await?
        };
        /// Sums up the unread messages in one request. It filters like `query_conversations`.
        unread_total(
            muted: Option<bool> = None, hidden: Option<bool> = None, pinned: Option<bool> = None,
            data: Option<Json> = None,
        ) -> UnreadTotal =
            client.unread_total(conversation_filter(None, muted, hidden, pinned, data)).await?;
        /// The messages that mention or answer this user in these groups, and the followed threads.
        inbox(groups: Vec<GroupId>) -> Inbox = client.inbox(&groups).await?;
    }
}

fn conversation_filter(
    unread: Option<bool>,
    muted: Option<bool>,
    hidden: Option<bool>,
    pinned: Option<bool>,
    data: Option<Json>,
) -> ConversationFilter {
    ConversationFilter {
        unread,
        muted,
        hidden,
        pinned,
        // A `Json` is a valid object, or empty.
        data: data.and_then(|json| serde_json::from_str(&json.0).ok()),
    }
}

#[derive(Default)]
struct ReadPosition {
    read: u64,
    delivered: u64,
}

records! {
    ReadPosition(it: ReadPosition) {
        /// The member has read all messages up to this seq.
        read: u64,
        /// The last seq that has reached the member. With more than 20 members, only reading counts.
        delivered: u64,
    }
}

async fn read_positions(group: Group) -> folkmoot_client::Result<BTreeMap<UserId, ReadPosition>> {
    let mut positions = BTreeMap::<UserId, ReadPosition>::new();
    for member in group.cursors(&[]).await?.cursors {
        if let (Ok(user), Some(cursor)) = (UserId::from_slice(&member.user), member.cursor) {
            positions.entry(user).or_default().read = cursor.seq;
        }
    }
    for (user, seq) in group.delivered().await? {
        positions.entry(user).or_default().delivered = seq;
    }
    Ok(positions)
}

/// The stored outbox keeps a mark that no edge takes now.
async fn mark_read(group: &Group, seq: u64, is_offline: bool) -> folkmoot_client::Result<()> {
    if !is_offline {
        match group.mark_read(seq).await {
            Err(error) if error.is_temporary() => {}
            result => return result,
        }
    }
    group.mark_seen(seq).await
}
