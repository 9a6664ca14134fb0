//! Posts, edits and recalls messages, and reacts to them.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use folkmoot_actions::access::{Credential, judge, with_mark};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::media::{files, files_of_message};
use folkmoot_wire::app_data::check_content;
use folkmoot_wire::content::{files_in_words, holds};
use folkmoot_wire::proto::{
    Append, Content, GroupKind, Kind, PersonValue, React, Reaction, command,
};
use folkmoot_wire::text::{check_reaction, clean_name, length};
use folkmoot_wire::{Code, Fault, GroupId, UserId, expiry, limits};
use prost::Message;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{Body, Params, PathParams};
use crate::attempt::Attempt;
use crate::groups::group_id;
use crate::path_params::{GroupPath, MessagePath};
use crate::{Api, Application, Failure, Scope};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(post_message))
        .routes(routes!(edit_message, recall_message))
        .routes(routes!(edit_text))
        .routes(routes!(add_reaction, remove_reaction))
}

/// The sequence number and time of a new message.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Posted {
    /// The message's sequence number in the group.
    seq: u64,
    /// When the message was posted, in milliseconds since 1970.
    time_ms: u64,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Author {
    /// Acts as this user, with their rights, and requires the scope `as`. By default, your
    /// application acts with a group owner's rights. Encode `+` as `%2B`.
    #[serde(rename = "as")]
    pub(crate) user: Option<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Reactor {
    /// The user who reacts. The key needs the scope `as`. Encode `+` as `%2B`.
    #[serde(rename = "as")]
    user: String,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewMessage {
    /// The text. It may be empty only if the message has files.
    #[serde(default)]
    text: String,
    /// The ids of up to 10 files that were uploaded to this group.
    #[serde(default)]
    files: Vec<String>,
    /// Your application's type for the message, such as `shop.order`. At most 64 bytes. Apps that
    /// do not recognize this type show `text`.
    kind: Option<String>,
    /// Your custom data (at most 8 KiB of JSON).
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
    /// The sender name to show, at most 64 characters. You cannot combine it with `as`. The default
    /// is the name of the API key.
    bot: Option<String>,
    /// The `seq` of the message to which this one replies.
    reply_to: Option<u64>,
    /// The `seq` of the thread's first message.
    thread: Option<u64>,
    /// The users whom the message mentions, at most 64.
    #[serde(default)]
    mentions: Vec<String>,
    /// The message disappears this many seconds after it was posted. By default, or with 0, it has
    /// no expiry time of its own.
    #[schema(value_type = Option<u64>)]
    keep_seconds: Option<u32>,
    /// The message mentions, and so notifies, all members.
    #[serde(default)]
    mention_all: bool,
}

/// Replaces text, kind and data. The message keeps its files.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewText {
    #[schema(min_length = 1)]
    text: String,
    /// The new `kind`, as in a new message. If you leave it out, the kind is removed.
    kind: Option<String>,
    /// The new `data`, as in a new message. If you leave it out, the data is removed.
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OnlyText {
    #[schema(min_length = 1)]
    text: String,
}

/// Post a message
///
/// You can post as a user, as a bot, or as the application itself.
#[utoipa::path(
    post, path = "/v1/groups/{group}/messages", request_body = NewMessage,
    params(
        GroupPath,
        Author,
        ("Idempotency-Key" = Option<String>, Header, description = "A retry with the same value posts no second message, and returns the first answer"),
    ),
    responses((status = 201, body = Posted, description = "The message's `seq` and time")),
)]
async fn post_message(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
    Params(author): Params<Author>,
    Body(new): Body<NewMessage>,
) -> Result<(StatusCode, Json<Posted>), Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    let content = api.new_content(group, new.text, &new.files, new.kind, new.data);
    let content = content.await?;
    check_mentions(&new.mentions)?;
    let mentions = api.users(&attempt.application, &new.mentions).await?;
    let append = api.author(&attempt.application, &author).await?;
    let append = with_bot(append, new.bot.as_deref())?;
    let keep_ms = u64::from(new.keep_seconds.unwrap_or_default()) * 1_000;
    let append = Append {
        kind: expiry::kind_with_timer(Kind::Message as i32, keep_ms),
        keep_ms,
        mentions: mentions.iter().map(UserId::to_bytes).collect(),
        mentions_all: new.mention_all,
        reply_to: new.reply_to.unwrap_or_default(),
        thread: new.thread.unwrap_or_default(),
        ..with_content(append, &content)
    };
    let sender = UserId::from_slice(&append.sender);
    let committed = api.commit(&attempt, group, append).await?;
    let committed = committed.ok_or(Code::Internal)?;
    if let Ok(sender) = sender {
        api.signals.stop_typing(group, sender);
    }
    if !content.attachments.is_empty() {
        api.media()?
            .named(committed.seq, files(&content.attachments));
    }
    let posted = Posted {
        seq: committed.seq,
        time_ms: Hlc::from_u64(committed.hlc).millis(),
    };
    Ok((StatusCode::CREATED, Json(posted)))
}

/// Edit a message
///
/// With `as`, you can edit that user's messages. Without `as`, you can edit only messages that no
/// user sent.
#[utoipa::path(
    patch, path = "/v1/groups/{group}/messages/{seq}", request_body = NewText,
    params(GroupPath, MessagePath, Author),
    responses((status = 204, description = "The message has the new text")),
)]
async fn edit_message(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(author): Params<Author>,
    Body(new): Body<NewText>,
) -> Result<StatusCode, Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    let content = checked_content(new.text, new.kind, new.data)?;
    let author = api.author(&attempt.application, &author).await?;
    api.commit(&attempt, group, edit(author, seq, &content))
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Change only the text of a message
///
/// This request leaves the message's `kind`, `data` and files unchanged, and never overwrites a
/// concurrent edit of them.
#[utoipa::path(
    put, path = "/v1/groups/{group}/messages/{seq}/text", request_body = OnlyText,
    params(GroupPath, MessagePath, Author),
    responses((status = 204, description = "The message has the new text")),
)]
async fn edit_text(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(author): Params<Author>,
    Body(new): Body<OnlyText>,
) -> Result<StatusCode, Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    let text = checked_content(new.text, None, None)?.text;
    let author = api.author(&attempt.application, &author).await?;
    let mut pauses_ms = limits::TEXT_EDIT_PAUSES_MS.into_iter();
    loop {
        let (kept, based_on) = api.content_to_keep(group, seq).await?;
        let content = Content {
            preview: kept.preview.filter(|preview| text.contains(&preview.url)),
            fallback: false,
            text: text.clone(),
            ..kept
        };
        let append = Append {
            based_on,
            ..edit(author.clone(), seq, &content)
        };
        match (api.commit(&attempt, group, append).await, pauses_ms.next()) {
            (Ok(_), _) => return Ok(StatusCode::NO_CONTENT),
            (Err(fault), Some(ms)) if fault.code == Code::Conflict => {
                tokio::time::sleep(Duration::from_millis(ms)).await;
            }
            (Err(fault), _) => return Err(fault.into()),
        }
    }
}

/// Sets `bot`, if given, as the sender name of the application's append. Fails if the append
/// already has a sending user.
pub(crate) fn with_bot(mut author: Append, bot: Option<&str>) -> Result<Append, Failure> {
    match bot.map(clean_name) {
        Some(_) if !author.sender.is_empty() => {
            return Err(Failure::invalid("use either `bot` or `as`"));
        }
        Some(bot) if !(1..=limits::NICK_MAX).contains(&length(&bot)) => {
            let message = format!("bot: must have 1 to {} characters", limits::NICK_MAX);
            return Err(Failure::invalid(message));
        }
        Some(bot) => author.sender_name = bot,
        None => {}
    }
    Ok(author)
}

pub(crate) fn edit(author: Append, seq: u64, content: &Content) -> Append {
    Append {
        kind: Kind::Edit as i32,
        target: seq,
        body: content.encode_to_vec().into(),
        ..author
    }
}

/// Recall a message
///
/// Deletes the message for everybody. The nodes erase its text and files.
#[utoipa::path(
    delete, path = "/v1/groups/{group}/messages/{seq}",
    params(GroupPath, MessagePath, Author),
    responses((status = 204, description = "The message is recalled")),
)]
async fn recall_message(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(author): Params<Author>,
) -> Result<StatusCode, Failure> {
    let group = api.chat(&attempt.application, &group).await?;
    let recall = Append {
        kind: Kind::Recall as i32,
        target: seq,
        ..api.author(&attempt.application, &author).await?
    };
    // Read the message's files before the recall makes it unreadable. If the read fails, the hourly
    // search finds them.
    let named = files_of_message(&*api.cluster_port, group, seq).await;
    api.commit(&attempt, group, recall).await?;
    if let (Some(media), Some((seqs, files))) = (&api.media, named) {
        media.recalled(seqs, files);
    }
    Ok(StatusCode::NO_CONTENT)
}

/// React to a message as a user
#[utoipa::path(
    put, path = "/v1/groups/{group}/messages/{seq}/reactions/{emoji}",
    params(
        GroupPath,
        MessagePath,
        ("emoji" = String, Path, description = "The reaction"),
        Reactor,
    ),
    responses((status = 204, description = "The message has the reaction")),
)]
async fn add_reaction(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(place): PathParams<(String, u64, String)>,
    Params(reactor): Params<Reactor>,
) -> Result<StatusCode, Failure> {
    react(&api, &attempt, place, reactor, false).await
}

/// Remove the reaction of a user
#[utoipa::path(
    delete, path = "/v1/groups/{group}/messages/{seq}/reactions/{emoji}",
    params(
        GroupPath,
        MessagePath,
        ("emoji" = String, Path, description = "The reaction"),
        Reactor,
    ),
    responses((status = 204, description = "The message does not have the reaction")),
)]
async fn remove_reaction(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(place): PathParams<(String, u64, String)>,
    Params(reactor): Params<Reactor>,
) -> Result<StatusCode, Failure> {
    react(&api, &attempt, place, reactor, true).await
}

async fn react(
    api: &Api,
    attempt: &Attempt,
    (group, seq, emoji): (String, u64, String),
    reactor: Reactor,
    removed: bool,
) -> Result<StatusCode, Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    // Earlier releases have accepted any word, and members can still remove those.
    if !removed {
        check_reaction(&emoji)?;
    }
    let (user, _) = api
        .enabled_user(&attempt.application, &reactor.user)
        .await?;
    let react = command::Op::React(React {
        user: user.to_bytes(),
        seq,
        reaction: Some(Reaction {
            emoji,
            hlc: api.cluster_port.stamp()?.as_u64(),
            removed,
        }),
    });
    api.propose(group, react).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) fn check_mentions(mentions: &[String]) -> Result<(), Failure> {
    if mentions.len() > limits::MENTIONS_MAX {
        let message = format!("mentions: at most {}", limits::MENTIONS_MAX);
        return Err(Failure::new(Code::TooLarge, message));
    }
    Ok(())
}

fn checked_content(
    text: String,
    kind: Option<String>,
    data: Option<AppData>,
) -> Result<Content, Failure> {
    if text.trim().is_empty() {
        return Err(Failure::invalid("text: must not be empty"));
    }
    let content = Content {
        kind: kind.unwrap_or_default(),
        data: app_data::to_text(data),
        ..only_text(text)
    };
    check_content(&content)?;
    Ok(content)
}

pub(crate) fn only_text(text: String) -> Content {
    Content {
        text,
        ..Content::default()
    }
}

/// A message with this text.
pub(crate) fn message(append: Append, text: &str) -> Append {
    with_content(append, &only_text(text.to_owned()))
}

pub(crate) fn with_content(append: Append, content: &Content) -> Append {
    Append {
        kind: Kind::Message as i32,
        holds: holds(content),
        body: content.encode_to_vec().into(),
        ..append
    }
}

impl Api {
    /// Checks and builds the content of a new message. One with only files gets their names as its
    /// text.
    pub(crate) async fn new_content(
        &self,
        group: GroupId,
        text: String,
        files: &[String],
        kind: Option<String>,
        data: Option<AppData>,
    ) -> Result<Content, Failure> {
        let attachments = self.attachments(group, files).await?;
        let fallback = text.trim().is_empty();
        let text = match fallback {
            true => files_in_words(&attachments),
            false => text,
        };
        Ok(Content {
            fallback,
            attachments,
            ..checked_content(text, kind, data)?
        })
    }

    /// Parses the id of a group whose messages a request uses, and checks that the API key has the
    /// scope `direct` if it is a direct chat.
    pub(crate) async fn chat(
        &self,
        application: &Application,
        text: &str,
    ) -> Result<GroupId, Failure> {
        let group = group_id(text)?;
        if !application.has(Scope::Direct)
            && self.group_value(group).await?.kind() != GroupKind::Group
        {
            application.require(Scope::Direct)?;
        }
        Ok(group)
    }

    /// Like `chat`, for a request that writes a text or a file: also refuses encrypted groups. The
    /// home would refuse the content too, but only after it has been written to disk.
    pub(crate) async fn chat_to_write(
        &self,
        application: &Application,
        text: &str,
    ) -> Result<GroupId, Failure> {
        let group = self.chat(application, text).await?;
        if group.is_encrypted() {
            let message =
                "the conversation is encrypted: only a member with an SDK can write there";
            return Err(Failure::new(Code::Forbidden, message));
        }
        Ok(group)
    }

    /// Resolves the user in whose name the application acts. Fails if the API key lacks the scope
    /// `as`, or the user has no access.
    pub(crate) async fn enabled_user(
        &self,
        application: &Application,
        text: &str,
    ) -> Result<(UserId, PersonValue), Failure> {
        application.require(Scope::As)?;
        let user = self.user(application, text).await;
        let user = user.map_err(|failure| match text.contains(' ') {
            true => failure.with_hint("in a query, + means a space: write it as %2B"),
            false => failure,
        })?;
        let person = self.person(user).await?;
        let person = with_mark(self.cluster_port.placement().state(), user, person);
        judge(Credential::Standing, &person, self.cluster_port.wall_ms()).map_err(Fault::from)?;
        Ok((user, person))
    }

    /// Starts an append whose sender is the user in the request's `as`. Without `as`, it has no
    /// sender.
    pub(crate) async fn author(
        &self,
        application: &Application,
        author: &Author,
    ) -> Result<Append, Failure> {
        let Some(text) = &author.user else {
            return Ok(Append::default());
        };
        let (user, person) = self.enabled_user(application, text).await?;
        Ok(Append {
            sender: user.to_bytes(),
            sender_name: person.name,
            ..Append::default()
        })
    }
}
