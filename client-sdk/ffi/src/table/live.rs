//! Live rooms and streamed messages.

use std::collections::BTreeMap;

use folkmoot_client::{
    Client, Group, GroupId, IncomingMessage, Post, SignalBatch, SignalValue, StreamWriter,
    Streaming, UserId,
};
use futures_util::future::ready;
use futures_util::stream::{iter, try_unfold};
use futures_util::{StreamExt, TryStreamExt};

use super::Optionally;
use crate::datum::{Count, Json, Kept};
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::feeds::OpenGroup;
use crate::lines::lines;
use crate::records::records;
use crate::shared::Shared;
use crate::timeline::why_reading_ended;

lines! { shared;
    on client: Client, needs Turn {
        /// The group to which your application has given this key. Absent if there is none.
        find_group(key: String) -> Option<Group> = client.find_group(key).await?;
    }

    on client: Client, needs Client {
        /// Whether the token names no user, but only groups to watch.
        is_visitor() -> bool = client.is_visitor();
    }

    on group: GroupId, needs Client {
        /// From now on, this client can also read the group without joining it, if it is watchable. A
        /// watcher sends only counts.
        allow_watching() = drop(shared.client().await?.watch_group(group));
        /// From now on, the timeline keeps at most this many messages, from 10 to 5,000. If it falls
        /// far behind, it continues with the newest.
        stay_at_end(max_messages: u32 = 200) = {
            shared.session.staying_at_end.lock().insert(group, max_messages);
        };
    }

    on group: Group, needs Client {
        /// Whether the open group is only watched, because this user is no member.
        is_watching() -> bool = group.is_watching();
        /// The counts and values from now on, at most four times a second. Nobody stores them, and
        /// some may be lost.
        signals() -> Stream<SignalBatch> = {
            let has_news = |batch: &SignalBatch| ready(!batch.counts.is_empty() || !batch.values.is_empty());
            Stream::new(batches(&shared, &group).await?.values.try_filter(has_news))
        };
        /// The number of sessions that have this group open, and then each later one.
        watch_viewers() -> Stream<Count> = {
            let later = batches(&shared, &group).await?.values;
            let later = later.try_filter_map(|batch| ready(Ok(batch.viewers)));
            Stream::of_states(iter(group.viewers().map(Ok)).chain(later).map_ok(Count))
        };
        /// Adds to a count, such as that of hearts. Call it for each tap: the client sends the sum four
        /// times a second, each at most 100. While it waits for a connection, this does nothing.
        send_count(name: String, count: u32 = 1) = {
            let send = async {
                let _open = activated(&shared, &group).await?;
                group.send_count(name, count).await.map_err(Failure::from)
            };
            shared.unless_offline(send).await?
        };
        /// Sends a message whose text you write piece by piece. `placeholder` shows until the first
        /// piece. The sender of the message `reply_to` can stop it.
        stream(
            placeholder: String = "", kind: Option<String> = None, data: Option<Json> = None,
            reply_to: Option<u64> = None, thread: Option<u64> = None, mentions: Vec<UserId> = [],
        ) -> Kept<StreamWriter> = {
            let post = first_post(placeholder, kind, data, mentions);
            let post = post.with(reply_to, Post::reply_to).with(thread, Post::thread);
            Kept::new(group.stream(post).await?)
        };
    }

    on group: Group, needs Turn {
        /// Replaces this user's value of a name, with at most 1 KiB. Only the current viewers get it.
        send_value(name: String, value: String) = {
            let _open = shared.in_time(activated(&shared, &group)).await?;
            group.send_value(name, value).await?
        };
        /// Ends a streamed message with its text so far. For its writer, the user whom it answers, and
        /// admins.
        stop_stream(seq: u64) = group.stop_stream(seq).await?;
    }

    on incoming_message: Kept<IncomingMessage>, needs Client {
        /// Like `answer`, with a text that you write piece by piece. The sender of this message can
        /// stop it. If this message comes again after a crash, the writer is that of the same answer.
        stream(
            placeholder: String = "", kind: Option<String> = None, data: Option<Json> = None,
            mentions: Vec<UserId> = [], key: Option<String> = None,
        ) -> Kept<StreamWriter> = {
            let post = first_post(placeholder, kind, data, mentions);
            Kept::new(match key {
                Some(key) => incoming_message.stream_with_key(&key, post).await?,
                None => incoming_message.stream(post).await?,
            })
        };
    }

    on stream_writer: Kept<StreamWriter>, needs Client {
        /// The text so far.
        text() -> String = stream_writer.text();
        /// Adds text, up to 60 KiB a call. Await one call before the next; none waits for the network.
        /// Returns false if the message takes no more, because it was stopped, recalled or finished.
        append(text: String) -> bool = stream_writer.append(&text)?;
        /// Replaces the whole text, also one that the cluster has refused. Returns the same as `append`.
        replace(text: String) -> bool = stream_writer.replace(&text)?;
        /// Waits until `append` would add nothing. Use it to cancel the work that makes the text.
        wait_for_stop() = {
            let stopped = stream_writer.stopped();
            // The task outlives a cancelled call, so it must not hold the writer.
            drop(stream_writer);
            stopped.await
        };
        /// Stores the whole text, and waits for the cluster. Returns false if somebody has stopped or
        /// recalled the message first.
        end() -> bool = stream_writer.end().await? == Streaming::Finished;
    }
}

records! {
    /// A message that is being written. After 60 KiB, its text continues in a next message.
    StreamWriter(it: StreamWriter) {
        seq: u64 = it.seq(),
        /// Whether an earlier run has begun this message. Its `text` is then what viewers last saw.
        is_repeated: bool = it.is_repeated(),
    }
    /// The signals of a group since the last batch, with those of this client.
    SignalBatch(it: SignalBatch) {
        /// The sum for each name.
        counts: BTreeMap<String, Count> =
            it.counts.iter().map(|(name, sum)| (name.clone(), Count(*sum))).collect(),
        /// The newest value for each sender and name.
        values: Vec<SignalValue>,
    }
    /// Members can send any text: check it before you use it.
    SignalValue(it: SignalValue) {
        /// Absent: your application.
        sender: Option<UserId>,
        name: String,
        value: String,
    }
}

fn first_post(
    text: String,
    kind: Option<String>,
    data: Option<Json>,
    mentions: Vec<UserId>,
) -> Post {
    let post = Post::text(text).kind(kind.unwrap_or_default());
    let post = post.data(data.map(|json| json.0).unwrap_or_default());
    mentions.into_iter().fold(post, Post::mention)
}

/// Waits until the edge takes signals for the group, without a deadline.
async fn activated(shared: &Shared, group: &Group) -> Result<OpenGroup> {
    let open = shared.feeds.open_group(group).await?;
    group.activate().await?;
    Ok(open)
}

/// Keeps the group open while somebody reads them.
async fn batches(shared: &Shared, group: &Group) -> Result<Stream<SignalBatch>> {
    let signals = group.signals()?;
    let first = (
        shared.client().await?,
        shared.feeds.open_group(group).await?,
        signals,
    );
    Ok(Stream::new(try_unfold(
        first,
        |(client, open, mut signals)| async move {
            match signals.next().await {
                Some(batch) => Ok(Some((batch, (client, open, signals)))),
                None => Err(why_reading_ended(&client).await),
            }
        },
    )))
}
