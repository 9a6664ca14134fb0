//! Moves old messages from another system into a group.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::media::files;
use folkmoot_wire::entry::import_key;
use folkmoot_wire::limits::migration::{AHEAD_MS, EARLIEST_MS};
use folkmoot_wire::proto::{Append, MigrateMessages, OldMessage, command, outcome};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Code, GroupId, ObjectId, UserId, expiry, limits};
use futures_util::stream::{self, StreamExt};
use prost::Message;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::AppData;
use crate::arguments::{Body, PathParams};
use crate::attempt::with_id_and_salt;
use crate::messages::{check_mentions, with_bot, with_content};
use crate::path_params::GroupPath;
use crate::{Api, Application, Failure, KeyLimits};

/// Maximum number of users or messages that one request looks up at the same time.
const AT_ONCE: usize = 32;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(migrate_messages))
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MigrationBatch {
    /// The messages, in any order. Messages with the same `time_ms` keep their order. The setting
    /// `api_batch_messages` limits their number (500 by default).
    // Each is parsed by itself, so that an error can name its position.
    #[schema(value_type = Vec<SourceMessage>)]
    messages: Vec<Value>,
    /// Accepts messages that are older than already migrated ones. The older messages then appear
    /// after the newer ones.
    #[serde(default)]
    allow_older: bool,
    /// Must be true if the group has `history_from_join`. It confirms that all current members may
    /// read these messages, regardless of when they joined.
    #[serde(default)]
    show_to_all_members: bool,
}

/// A message from another chat system. It has the fields of a new message, plus its original id,
/// time and author.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SourceMessage {
    /// The message's id in the other system, unique in this group.
    #[schema(min_length = 1)]
    id: String,
    /// When the message was written, in milliseconds since 1970.
    time_ms: u64,
    /// The message's author. This user need not be a member, and may be disabled. By default, the
    /// application is the author.
    #[serde(rename = "as")]
    user: Option<String>,
    /// The name of the bot that wrote the message. You cannot combine it with `as`. The default is
    /// the name of the API key.
    bot: Option<String>,
    /// The text. It may be empty only if the message has files.
    #[serde(default)]
    text: String,
    /// The ids of up to 10 files that you have uploaded to this group.
    #[serde(default)]
    files: Vec<String>,
    /// Your application's type for the message. At most 64 bytes.
    kind: Option<String>,
    /// Your custom data (at most 8 KiB of JSON).
    #[schema(value_type = Option<BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
    /// The `id` of the earlier message to which this one replies.
    reply_to: Option<String>,
    /// The `id` of the thread's first message.
    thread: Option<String>,
    /// The users whom the message mentions, at most 64. They are not notified.
    #[serde(default)]
    mentions: Vec<String>,
    /// The message disappears this many seconds after `time_ms`. By default, or with 0, it has no
    /// expiry time of its own.
    #[schema(value_type = Option<u64>)]
    keep_seconds: Option<u32>,
    /// Has no effect, because a migration notifies nobody.
    #[serde(default, rename = "mention_all")]
    _mention_all: bool,
}

/// The result for each message, in request order.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MigratedMessages {
    messages: Vec<MigratedMessage>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MigratedMessage {
    /// The message's id in the other system.
    id: String,
    /// The message's sequence number in the group. It is `null` if the message was skipped because
    /// it had already expired, by the retention period or its `keep_seconds`.
    seq: Option<u64>,
    /// Whether this request has added the message. It is false if the message was migrated earlier
    /// or had already expired.
    added: bool,
}

/// Migrate old messages
///
/// Sorts the messages by time and appends them to the group. Messages whose `id` was already
/// migrated are skipped, so you can repeat a migration, even with different batches. Send the
/// batches of a group one after the other, the oldest first. Nobody is notified, and nothing counts
/// as unread. If one message is refused, none is added, and the error gives the refused message's
/// position.
#[utoipa::path(
    post, path = "/v1/groups/{group}/migrated-messages", request_body = MigrationBatch,
    params(GroupPath),
    responses((status = 200, body = MigratedMessages, description = "The `seq` of each message")),
)]
async fn migrate_messages(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Extension(key_limits): Extension<Arc<KeyLimits>>,
    PathParams(group): PathParams<String>,
    Body(batch): Body<MigrationBatch>,
) -> Result<Json<MigratedMessages>, Failure> {
    let most = key_limits.batches().messages;
    let sources = parse(batch.messages, most, api.cluster_port.wall_ms())?;
    let group = api.chat_to_write(&application, &group).await?;
    if api.group_value(group).await?.history_from_join && !batch.show_to_all_members {
        return Err(Failure::invalid(
            "this group has `history_from_join`, but its present members would see all migrated \
             messages, also those from before they joined: set `show_to_all_members` if they may",
        ));
    }
    let migration = Migration::new(&api, &application, group, &sources).await;
    // Boxed, because the compiler cannot show that the closure lives long enough.
    let prepared = sources.iter().map(|source| migration.prepare(source));
    let prepared: Vec<_> = prepared.map(Box::pin).collect();
    let prepared: Vec<_> = stream::iter(prepared).buffered(AT_ONCE).collect().await;
    let (mut messages, mut attached) = (Vec::new(), Vec::new());
    for (at, result) in prepared.into_iter().enumerate() {
        let (message, files) = result.map_err(|failure| at_position(at, failure))?;
        messages.push(message);
        attached.push(files);
    }
    let command = MigrateMessages {
        messages,
        key_name: application.name.clone(),
        allows_older: batch.allow_older,
        limits: None,
    };
    // The descriptions of files can be much larger than their ids in the request.
    if command.encoded_len() > limits::BATCH_BYTES / 2 {
        let message = "these messages are too large together: send fewer in each request";
        return Err(Failure::new(Code::TooLarge, message));
    }
    let op = command::Op::MigrateMessages(command);
    let Some(outcome::Result::MigratedSeqs(placed)) = api.propose(group, op).await?.result else {
        return Err(Code::Internal.into());
    };
    let mut messages = Vec::new();
    for ((source, files), seq) in sources.iter().zip(attached).zip(placed.seqs) {
        let added = seq > placed.after;
        if added && !files.is_empty() {
            api.media()?.named(seq, files);
        }
        messages.push(MigratedMessage {
            id: source.id.clone(),
            seq: (seq > 0).then_some(seq),
            added,
        });
    }
    Ok(Json(MigratedMessages { messages }))
}

/// Names the message that a refusal concerns, by its position in the request.
fn at_position(at: usize, failure: Failure) -> Failure {
    failure.in_field(&format!("messages[{at}]"))
}

/// Parses the messages of a request, and checks their ids and times.
fn parse(messages: Vec<Value>, most: usize, now_ms: u64) -> Result<Vec<SourceMessage>, Failure> {
    if messages.len() > most {
        let message =
            format!("messages: at most {most} in one request (the setting `api_batch_messages`)");
        return Err(Failure::new(Code::TooLarge, message));
    }
    let (mut sources, mut ids) = (Vec::new(), BTreeSet::new());
    for (at, message) in messages.into_iter().enumerate() {
        let invalid = |why: &str| at_position(at, Failure::invalid(why));
        let source: SourceMessage =
            serde_json::from_value(message).map_err(|error| invalid(&error.to_string()))?;
        if source.id.is_empty() {
            return Err(invalid("id: must not be empty"));
        }
        if !ids.insert(import_key(&source.id)) {
            return Err(invalid("id: another message of this request has it too"));
        }
        if source.time_ms < EARLIEST_MS {
            return Err(invalid("time_ms: must be in milliseconds, not in seconds"));
        }
        if source.time_ms > now_ms + AHEAD_MS {
            return Err(invalid("time_ms: is in the future, or not in milliseconds"));
        }
        sources.push(source);
    }
    Ok(sources)
}

/// The state that all messages of one request share.
struct Migration<'a> {
    api: &'a Api,
    application: &'a Application,
    group: GroupId,
    /// The id and the name of each author and mentioned user, by the text that names them.
    people: BTreeMap<String, Result<(UserId, String), Failure>>,
}

impl<'a> Migration<'a> {
    /// Looks up each user once.
    async fn new(
        api: &'a Api,
        application: &'a Application,
        group: GroupId,
        sources: &[SourceMessage],
    ) -> Self {
        let mut named = BTreeSet::new();
        for source in sources {
            named.extend(source.user.clone());
            named.extend(source.mentions.iter().take(limits::MENTIONS_MAX).cloned());
        }
        let mut lookups = Vec::new();
        for text in named {
            lookups.push(Box::pin(async move {
                let found = find_person(api, application, &text).await;
                (text, found)
            }));
        }
        let people: BTreeMap<_, _> = stream::iter(lookups).buffered(AT_ONCE).collect().await;
        Self {
            api,
            application,
            group,
            people,
        }
    }

    fn person(&self, text: &str) -> Result<(UserId, String), Failure> {
        let found = self.people.get(text).cloned();
        found.unwrap_or_else(|| Err(Code::Internal.into()))
    }

    /// Converts a message to its form in the command. Also returns the ids of its files.
    async fn prepare(
        &self,
        source: &SourceMessage,
    ) -> Result<(OldMessage, Vec<ObjectId>), Failure> {
        let key = import_key(&source.id);
        let (append, files) = match self.append(source).await {
            Ok((append, files)) => (Some(append), files),
            Err(failure) if failure.is_temporary() => return Err(failure),
            // A repetition must also work after the author was erased, or the files were deleted.
            Err(failure) => match self.has(key).await? {
                true => (None, Vec::new()),
                false => return Err(failure),
            },
        };
        let message = OldMessage {
            key,
            said_ms: source.time_ms,
            append,
            reply_to: source.reply_to.as_deref().map(import_key),
            thread: source.thread.as_deref().map(import_key),
        };
        Ok((message, files))
    }

    /// Whether an earlier request has already migrated the message with this import key.
    async fn has(&self, key: u64) -> Result<bool, Failure> {
        let port = &self.api.cluster_port;
        let row = port.row_at_home(self.group, RowKey::SourceId(key)).await?;
        Ok(row.is_some())
    }

    async fn append(&self, source: &SourceMessage) -> Result<(Append, Vec<ObjectId>), Failure> {
        let (sender, sender_name) = match &source.user {
            Some(text) => self
                .person(text)
                .map(|(user, name)| (user.to_bytes(), name))?,
            None => (Bytes::new(), self.application.name.clone()),
        };
        check_mentions(&source.mentions)?;
        let mut mentions = Vec::new();
        for text in &source.mentions {
            mentions.push(self.person(text)?.0.to_bytes());
        }
        let keep_ms = u64::from(source.keep_seconds.unwrap_or_default()) * 1_000;
        expiry::check_length("keep_seconds", keep_ms)?;
        // Exports and imports recognise an old message by the key in this id.
        let id = ClientMsgId::new(Hlc::from_parts(source.time_ms, 0), import_key(&source.id));
        let append = Append {
            sender,
            sender_name,
            client_msg_id: id.to_bytes(),
            mentions,
            keep_ms,
            ..Append::default()
        };
        let append = with_bot(append, source.bot.as_deref())?;
        let text = source.text.clone();
        let (kind, data) = (source.kind.clone(), source.data.clone());
        let content = (self.api).new_content(self.group, text, &source.files, kind, data);
        let content = content.await?;
        let append = with_id_and_salt(&*self.api.cluster_port, with_content(append, &content))?;
        Ok((append, files(&content.attachments)))
    }
}

/// Returns the id and the name of a user. A disabled one is found too, but not an erased one.
async fn find_person(
    api: &Api,
    application: &Application,
    text: &str,
) -> Result<(UserId, String), Failure> {
    let user = api.user(application, text).await?;
    let person = api.person(user).await?;
    if person.erased_ms > 0 {
        let message = format!("the user {user} is erased");
        return Err(Failure::new(Code::Forbidden, message));
    }
    Ok((user, person.name))
}

#[cfg(test)]
mod tests;
