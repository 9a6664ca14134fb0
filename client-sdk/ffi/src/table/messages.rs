//! Writing and changing messages.

use std::time::Duration;

use folkmoot_client::proto::{Attachment, LinkPreview};
use folkmoot_client::{Answered, Client, Group, GroupId, IncomingMessage, Post, Scheduled, UserId};

use super::Optionally;
use crate::datum::{Json, Kept, Time};
use crate::failure::Failure;
use crate::lines::lines;
use crate::sending::{self, Draft};
use crate::source::Source;

lines! { shared;
    // It waits for the client itself, so that messages keep the order of their calls.
    on group: GroupId, needs Nothing {
        /// Uploads `files`, and stores the message on this device. The client then sends it, once,
        /// even if the call is cancelled. `refusals` reports if the cluster refuses it later. With
        /// `wait`, this instead waits for the cluster, and returns the seq. `uploaded` has files from
        /// `upload`, and `preview` comes from `preview_link`.
        send(
            #[swift = "_"] text: String = "", kind: Option<String> = None, data: Option<Json> = None,
            reply_to: Option<u64> = None, thread: Option<u64> = None, mentions: Vec<UserId> = [],
            files: Vec<Source> = [], wait: bool = false, mention_all: bool = false,
            uploaded: Vec<Kept<Attachment>> = [], preview: Option<Kept<LinkPreview>> = None,
        ) -> Option<u64> = {
            let draft = Draft { text, kind, data, reply_to, thread, mentions, files, uploaded, preview };
            sending::send(&shared, group, draft, mention_all, wait).await?
        };
    }

    on incoming_message: Kept<IncomingMessage>, needs Client {
        /// Answers a message from `incoming`, in its thread if it has one, and waits for the cluster. If the
        /// message comes again after a crash, the same answer is not sent again: the result is then
        /// `repeated`, and has the first seq. To send several answers to one message, give each its own
        /// `key`, or always send them in the same order. The seq is 0 if the cluster has accepted the answer
        /// while the home of the group is unreachable. It is also 0 if no node takes it for 15 seconds while
        /// `incoming` of all groups waits: the message then comes again later, and the same answer returns
        /// its seq.
        answer(
            #[swift = "_"] text: String = "", kind: Option<String> = None, data: Option<Json> = None,
            reply_to: Option<u64> = None, mentions: Vec<UserId> = [], files: Vec<Source> = [],
            key: Option<String> = None,
        ) -> Answered = {
            let draft = Draft { text, kind, data, reply_to, mentions, files, ..Draft::default() };
            let post = draft.into_post(&shared, incoming_message.group.id()).await?;
            match key {
                Some(key) => incoming_message.answer_with_key(&key, post).await?,
                None => incoming_message.answer(post).await?,
            }
        };
    }

    on group: Group, needs Turn {
        /// Sends a message that disappears everywhere `after` this time. Returns its seq.
        send_disappearing(
            text: String, after: Duration, kind: Option<String> = None, data: Option<Json> = None,
            reply_to: Option<u64> = None, thread: Option<u64> = None, mentions: Vec<UserId> = [],
            files: Vec<Source> = [],
        ) -> u64 = {
            let draft = Draft { text, kind, data, reply_to, thread, mentions, files, ..Draft::default() };
            group.post_disappearing(draft.into_post(&shared, group.id()).await?, after).await?.seq
        };
        /// Sends a reply in a thread that is also unread for all members. Returns its seq.
        send_in_thread_and_group(
            text: String, thread: u64, kind: Option<String> = None, data: Option<Json> = None,
            mentions: Vec<UserId> = [], files: Vec<Source> = [],
        ) -> u64 = {
            let draft = Draft { text, kind, data, mentions, files, ..Draft::default() };
            let post = draft.into_post(&shared, group.id()).await?;
            group.post_in_thread_and_group(thread, post).await?.seq
        };
        /// Replaces text, kind and data of this user's own message, and its files if there are new
        /// ones. `edit_text` changes only the text.
        edit(
            seq: u64, text: String, kind: Option<String> = None, data: Option<Json> = None,
            files: Vec<Source> = [], add_mentions: Vec<UserId> = [], remove_mentions: Vec<UserId> = [],
            remove_mention_of_all: bool = false, preview: Option<Kept<LinkPreview>> = None,
        ) = {
            let mentions = add_mentions;
            let draft = Draft { text, kind, data, files, mentions, preview, ..Draft::default() };
            let post = draft.into_edit(&shared, group.id()).await?;
            let post = remove_mentions.into_iter().fold(post, Post::remove_mention);
            group.edit_with(seq, post.when(remove_mention_of_all, Post::remove_mention_of_all)).await?
        };
        /// Changes the text of this user's own message. Its kind, data and files stay.
        edit_text(seq: u64, text: String) = group.edit_text(seq, text).await?;
        /// Erases a message for all members.
        recall(seq: u64) = group.recall(seq).await?;
        /// Adds a reaction, or removes it.
        react(#[swift = "to"] seq: u64, #[swift = "with"] emoji: String, on: bool = true) =
            group.react(seq, emoji, on).await?;
        /// Copies a message with its files into the group with the id `to`. Returns the seq there.
        forward(seq: u64, to: GroupId) -> u64 =
            group.forward(seq, &shared.client().await?.group(to)).await?.seq;
        /// Deletes messages for this user, on all devices. Nobody else notices.
        hide_messages(seqs: Vec<u64>) = group.hide(&seqs).await?;
        /// Deletes all current messages for this user, on all devices. Nobody else notices.
        clear_history() = group.clear().await?;
        /// Lets the cluster post a message at a time within a year. Returns an id for `reschedule`.
        schedule(
            text: String, at: Time, kind: Option<String> = None, data: Option<Json> = None,
            reply_to: Option<u64> = None, thread: Option<u64> = None, mentions: Vec<UserId> = [],
            files: Vec<Source> = [],
        ) -> u64 = {
            let draft = Draft { text, kind, data, reply_to, thread, mentions, files, ..Draft::default() };
            group.schedule(draft.into_post(&shared, group.id()).await?, at.0).await?
        };
        /// The scheduled messages of this user, the earliest first.
        scheduled() -> Vec<Scheduled> = group.scheduled().await?;
        /// Gives a scheduled message another time. A past one means now.
        reschedule(id: u64, at: Time) = group.reschedule(id, Some(at.0)).await?;
        /// Cancels a scheduled message.
        cancel_scheduled(id: u64) = group.reschedule(id, None).await?;
    }

    on group: Group, needs Client {
        /// Removes a message or red packet in the timeline's `unsent`, so that later ones no longer wait for
        /// it. Returns true if it was never sent, and false if a node has confirmed it or it no longer
        /// waits. Fails with `outcome_unknown` if it is removed but an earlier attempt may have arrived:
        /// the message may then still appear, and the packet may be paid.
        cancel(id: u64) -> bool = group.cancel(id).await?;
        /// Keeps what the user is writing, for all devices.
        set_draft(text: String) = group.set_draft(text);
        /// What the user has written here and not sent, on any device.
        draft() -> String = group.draft().await;
        /// Shows others for six seconds that this user is typing: repeat it every four. Sending a
        /// message ends it. Only in groups of up to 200 members. While the client waits for a
        /// connection, this does nothing.
        typing(#[swift = "_"] on: bool = true) = {
            let tell = async {
                let _turn = shared.turn().await?;
                let _open = shared.feeds.open_group(&group).await?;
                group.activate().await?;
                let told = if on { group.typing().await } else { group.stopped_typing().await };
                told.map_err(Failure::from)
            };
            shared.unless_offline(tell).await?
        };
    }

    on client: Client, needs Turn {
        /// Asks a node to read a page, for `send`. Absent if it has no preview, or cannot be reached.
        preview_link(url: String) -> Option<Kept<LinkPreview>> =
            client.preview_link(url).await?.map(Kept::new);
    }
}
