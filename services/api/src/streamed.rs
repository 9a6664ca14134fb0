//! Streams a text from the body of a request into messages, and stops a streamed message.

mod received;

use std::sync::Arc;

use axum::Json;
use axum::body::{Body, BodyDataStream};
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_ports::streamed::{StreamPort, Writer};
use folkmoot_wire::limits::streamed::{JUDGE_INTERVAL, UNJUDGED_TIME};
use folkmoot_wire::proto::{Append, Kind, Streaming};
use folkmoot_wire::{Code, GroupId, UserId};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Params, PathParams};
use crate::attempt::{Attempt, hash_prefix};
use crate::messages::{Author, edit, message, only_text, with_bot};
use crate::path_params::{GroupPath, MessagePath};
use crate::{Api, Application, Failure};
use received::{FULL_MIN, Received};

/// The text of a message before its first piece.
const PLACEHOLDER: &str = "…";

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(stream_message))
        .routes(routes!(stop_message))
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct NewStream {
    /// Writes as this user, and requires the scope `as`. By default, your application is the
    /// sender. Encode `+` as `%2B`.
    #[serde(rename = "as")]
    user: Option<String>,
    /// The sender name to show, at most 64 characters. You cannot combine it with `as`.
    bot: Option<String>,
    /// The `seq` of the message to reply to. That message's author can stop the streamed reply.
    reply_to: Option<u64>,
    /// The `seq` of the thread's first message.
    thread: Option<u64>,
}

/// A streamed text that has ended.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Streamed {
    /// The `seq` of the first message that contains the text.
    seq: u64,
    /// The `seq` of each message that contains part of the text. A text over 60 KiB spans several
    /// messages.
    seqs: Vec<u64>,
    /// How the text has ended: `finished`, or `stopped` if somebody has stopped or recalled it.
    streaming: String,
}

/// Stream a message
///
/// The body is plain text in UTF-8, at most 1 MiB (the setting `stream_text_kib`). Send it in
/// chunks, and members see the message grow. After each 60 KiB, the text continues in a new
/// message. The node responds when the body ends or somebody stops the message. The message is
/// marked as `interrupted` after an error, a lost connection, or an hour without text (the setting
/// `stream_pause_seconds`). Revoking the API key, or disabling or banning the user, also interrupts
/// the message.
#[utoipa::path(
    post, path = "/v1/groups/{group}/streamed-messages",
    request_body(content = String, content_type = "text/plain"),
    params(
        GroupPath,
        NewStream,
        ("Idempotency-Key" = Option<String>, Header, description = "A retry with the same value rewrites the first request's message from its beginning, unless that message is finished or stopped. If the text spans several messages, the retry rewrites only the last one"),
    ),
    responses((status = 201, body = Streamed, description = "The message has ended")),
)]
async fn stream_message(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
    Params(new): Params<NewStream>,
    body: Body,
) -> Result<(StatusCode, Json<Streamed>), Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    let author = Author { user: new.user };
    let sender = api.author(&attempt.application, &author).await?;
    let sender = with_bot(sender, new.bot.as_deref())?;
    let text = StreamedText {
        api: &api,
        attempt: &attempt,
        author: &author,
        group,
        placeholder: Append {
            kind: Streaming::Writing.append_kind(Kind::Message as i32),
            streaming: Streaming::Writing as i32,
            reply_to: new.reply_to.unwrap_or_default(),
            thread: new.thread.unwrap_or_default(),
            ..message(sender.clone(), PLACEHOLDER)
        },
        sender,
    };
    tokio::select! {
        biased;
        failure = wait_for_refusal(&api, &attempt.application, &author) => Err(failure),
        streamed = text.write(body) => Ok((StatusCode::CREATED, Json(streamed?))),
    }
}

/// The state that all messages of one request share.
struct StreamedText<'a> {
    api: &'a Api,
    attempt: &'a Attempt,
    author: &'a Author,
    group: GroupId,
    sender: Append,
    /// The first entry of each message.
    placeholder: Append,
}

impl StreamedText<'_> {
    /// Writes one message after the other, until the body ends or somebody stops a message.
    async fn write(&self, body: Body) -> Result<Streamed, Failure> {
        let limits = self.api.signals.streams().stream_limits();
        let mut received = Received::new(body.into_data_stream(), limits);
        let mut seqs = Vec::new();
        loop {
            let (index, placeholder) = (seqs.len() as u64, self.placeholder.clone());
            let begun = self
                .api
                .commit_at(self.attempt, index, self.group, placeholder);
            let seq = begun.await?.ok_or(Code::Internal)?.seq;
            seqs.push(seq);
            if let Some(state) = self.write_message(seq, &mut received).await? {
                return Ok(Streamed {
                    seq: seqs[0],
                    seqs,
                    streaming: state.name().unwrap_or_default().to_owned(),
                });
            }
        }
    }

    /// Writes the message `seq`. Returns how the text has ended, or `None` if it continues in a next
    /// message.
    async fn write_message(
        &self,
        seq: u64,
        received: &mut Received<BodyDataStream>,
    ) -> Result<Option<Streaming>, Failure> {
        // A retry may send a different text, so only the placeholders use the idempotency key.
        let (api, attempt) = (self.api, self.attempt.clone().without_key());
        let mut writing = Writing {
            streams: api.signals.streams(),
            writer: Writer {
                group: self.group,
                seq,
                user: UserId::from_slice(&self.sender.sender).ok(),
                session: hash_prefix(&attempt.unique(api)),
            },
            has_ended: false,
        };
        if let Some(user) = writing.writer.user {
            api.signals.stop_typing(self.group, user);
        }
        let end = match writing.forward_text(received).await? {
            MessageEnd::Early(Streaming::Finished) => {
                let stored = StreamedMessage::read(&*api.cluster_port, self.group, seq, 0);
                let stored = stored.await?.content.text;
                let continues = stored.len() >= FULL_MIN && received.skip(&stored).await?;
                (!continues).then_some(Streaming::Finished)
            }
            MessageEnd::Early(state) => Some(state),
            MessageEnd::Last(text) => Some(self.finish(&attempt, seq, text).await?),
            MessageEnd::Full(text) => {
                received.drop_first(text.len());
                let state = self.finish(&attempt, seq, text).await?;
                (state != Streaming::Finished).then_some(state)
            }
        };
        writing.end();
        Ok(end)
    }

    /// Stores the whole text of a message. Returns `Stopped` if somebody has ended it first.
    async fn finish(
        &self,
        attempt: &Attempt,
        seq: u64,
        text: String,
    ) -> Result<Streaming, Failure> {
        // The user may have been disabled meanwhile.
        self.api.author(&attempt.application, self.author).await?;
        // A message needs a text.
        let text = match text.trim().is_empty() {
            true => PLACEHOLDER.to_owned(),
            false => text,
        };
        let finish = Append {
            kind: Streaming::Finished.append_kind(Kind::Edit as i32),
            streaming: Streaming::Finished as i32,
            ..edit(self.sender.clone(), seq, &only_text(text))
        };
        match self.api.commit(attempt, self.group, finish).await {
            Ok(_) => Ok(Streaming::Finished),
            Err(fault) if matches!(fault.code, Code::Conflict | Code::TargetNotFound) => {
                Ok(Streaming::Stopped)
            }
            Err(fault) => Err(fault.into()),
        }
    }
}

/// Returns once the user in whose name the application writes is disabled, or could not be checked
/// for `UNJUDGED_TIME`. Bans are detected by the edge instead.
async fn wait_for_refusal(api: &Api, application: &Application, author: &Author) -> Failure {
    let mut judged = Instant::now();
    loop {
        sleep(JUDGE_INTERVAL).await;
        match api.author(application, author).await {
            Ok(_) => judged = Instant::now(),
            Err(failure) if failure.is_temporary() && judged.elapsed() < UNJUDGED_TIME => {}
            Err(failure) => return failure,
        }
    }
}

/// Stop a streamed message
///
/// The message keeps its text so far, and the node tells its writer to stop. With `as`, the user
/// must be the writer, the author of the message that it replies to, or an admin.
#[utoipa::path(
    post, path = "/v1/groups/{group}/messages/{seq}/stop",
    params(GroupPath, MessagePath, Author),
    responses((status = 204, description = "The message has ended")),
)]
async fn stop_message(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(author): Params<Author>,
) -> Result<StatusCode, Failure> {
    let group = api.chat_to_write(&application, &group).await?;
    let by = UserId::from_slice(&api.author(&application, &author).await?.sender).ok();
    api.signals.streams().stop_stream(group, seq, by).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Why a message gets no more pieces.
enum MessageEnd {
    /// The body has ended with this text.
    Last(String),
    /// This text fills the message, and more follows.
    Full(String),
    /// The message has ended before the body, with this state.
    Early(Streaming),
}

/// A streamed message that a request is writing. If the connection closes, the server drops the
/// request and this value, which marks the message as interrupted.
struct Writing<'a> {
    streams: &'a dyn StreamPort,
    writer: Writer,
    has_ended: bool,
}

impl Drop for Writing<'_> {
    fn drop(&mut self) {
        self.streams.leave_stream(self.writer, self.has_ended);
    }
}

impl Writing<'_> {
    fn end(&mut self) {
        self.has_ended = true;
    }

    /// Forwards the received text to the edge a few times a second, until the body ends, or the
    /// message ends or is full. Empty pieces keep the message open while the writer thinks.
    async fn forward_text(
        &self,
        received: &mut Received<BodyDataStream>,
    ) -> Result<MessageEnd, Failure> {
        let mut taken = 0;
        loop {
            let text = received.fitting();
            let end = match received.full_message() {
                Some(full) => Some(MessageEnd::Full(full.to_owned())),
                None if received.is_complete == Ok(true) => Some(MessageEnd::Last(text.to_owned())),
                None => None,
            };
            let rest = match end {
                // Only ask for the state, because an earlier request may have finished the message.
                Some(_) => "",
                None => text.get(taken..).unwrap_or_default(),
            };
            match self.streams.append_piece(self.writer, taken, rest).await {
                Ok(appended) if appended.streaming().is_open() => taken = appended.length as usize,
                Ok(appended) => return Ok(MessageEnd::Early(appended.streaming())),
                // Ignore temporary errors, as during a leader change: viewers only miss the text
                // for a moment.
                Err(fault) if fault.code.temporary() && fault.code != Code::Muted => {}
                Err(fault) => return Err(fault.into()),
            }
            if let Some(end) = end {
                return Ok(end);
            }
            // Return a read error only after forwarding, so that the interrupted message keeps the
            // text that came before the error.
            received.is_complete.clone()?;
            received.read().await;
        }
    }
}
