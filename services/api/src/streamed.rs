//! Streams a message from the body of a request, and stops one.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use bytes::Bytes;
use folkmoot_ports::streamed::{StreamPort, Writer};
use folkmoot_wire::limits::live::{SIGNAL_INTERVAL, STREAM_SILENCE, STREAM_TEXT_MAX};
use folkmoot_wire::limits::streamed::{JUDGE_INTERVAL, REQUEST_TIME, UNJUDGED_TIME};
use folkmoot_wire::proto::{Append, Kind, Streaming};
use folkmoot_wire::{Code, UserId};
use futures_util::stream::{Stream, StreamExt};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, timeout_at};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Params, Place};
use crate::attempt::{Attempt, number};
use crate::messages::{Author, edit, message, only_text, with_bot};
use crate::{Api, Application, Failure};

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
    /// The user who writes. Missing: the application itself. Needs the scope `as`. Write `+` as `%2B`.
    #[serde(rename = "as")]
    user: Option<String>,
    /// The name of a bot that writes, at most 64 characters. Only without `as`.
    bot: Option<String>,
    /// The number of the message that this one answers. Its author can stop the answer.
    reply_to: Option<u64>,
    /// The number of the message with which the thread begins.
    thread: Option<u64>,
}

/// A streamed message that has ended.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Streamed {
    /// The number of the message in the group.
    seq: u64,
    /// `finished`, or `stopped` if somebody has stopped or recalled it.
    streaming: String,
}

/// Stream a message
///
/// The body is plain text in UTF-8, at most 60 KiB. Send it in chunks: members see it grow. The
/// answer comes at the end of the body, or as soon as somebody stops the message. After an error, a
/// lost connection, a minute without text or 15 minutes in all, the message is marked as interrupted.
/// Revoking the key, and disabling or banning the user, are such errors.
#[utoipa::path(
    post, path = "/v1/groups/{group}/streamed-messages",
    request_body(content = String, content_type = "text/plain"),
    params(
        ("group" = String, Path, description = "The id of the group"),
        NewStream,
        ("Idempotency-Key" = Option<String>, Header, description = "A repeated request with the same key writes the same message from its beginning, unless that is finished or stopped"),
    ),
    responses((status = 201, body = Streamed, description = "The message has ended")),
)]
async fn stream_message(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place(group): Place<String>,
    Params(new): Params<NewStream>,
    body: Body,
) -> Result<(StatusCode, Json<Streamed>), Failure> {
    let group = api.chat_to_write(&attempt.application, &group).await?;
    let author = Author { user: new.user };
    let sender = api.author(&attempt.application, &author).await?;
    let sender = with_bot(sender, new.bot.as_deref())?;
    let placeholder = Append {
        kind: Streaming::Writing.append_kind(Kind::Message as i32),
        streaming: Streaming::Writing as i32,
        reply_to: new.reply_to.unwrap_or_default(),
        thread: new.thread.unwrap_or_default(),
        ..message(sender.clone(), PLACEHOLDER)
    };
    let committed = api.act(&attempt, group, placeholder).await?;
    let seq = committed.ok_or(Code::Internal)?.seq;
    // A retry may send a different text, so only the placeholder message uses the idempotency key.
    let attempt = attempt.without_key();
    let mut writing = Writing {
        streams: api.signals.streams(),
        writer: Writer {
            group,
            seq,
            user: UserId::from_slice(&sender.sender).ok(),
            session: number(&attempt.unique(&api)),
        },
        has_ended: false,
    };
    if let Some(user) = writing.writer.user {
        api.signals.stop_typing(group, user);
    }
    let end = tokio::select! {
        biased;
        failure = until_refused(&api, &attempt.application, &author) => Err(failure),
        end = writing.pass_on(body.into_data_stream()) => end,
    };
    let state = match end? {
        End::Early(state) => state,
        End::Text(text) => {
            // The user may have been disabled meanwhile.
            api.author(&attempt.application, &author).await?;
            let finish = Append {
                kind: Streaming::Finished.append_kind(Kind::Edit as i32),
                streaming: Streaming::Finished as i32,
                ..edit(sender, seq, &only_text(text))
            };
            match api.act(&attempt, group, finish).await {
                Ok(_) => Streaming::Finished,
                Err(fault) if matches!(fault.code, Code::Conflict | Code::TargetNotFound) => {
                    Streaming::Stopped
                }
                Err(fault) => return Err(fault.into()),
            }
        }
    };
    writing.end();
    let streaming = state.name().unwrap_or_default().to_owned();
    Ok((StatusCode::CREATED, Json(Streamed { seq, streaming })))
}

/// Returns once the user in whose name the application writes is disabled, or could not be checked
/// for `UNJUDGED_TIME`. Bans are detected by the edge instead.
async fn until_refused(api: &Api, application: &Application, author: &Author) -> Failure {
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
/// It keeps the text so far, and its writer learns of it. As a user, only its writer, the member whom
/// it answers and admins can do this.
#[utoipa::path(
    post, path = "/v1/groups/{group}/messages/{seq}/stop",
    params(
        ("group" = String, Path, description = "The id of the group"),
        ("seq" = u64, Path, description = "The number of the message"),
        Author,
    ),
    responses((status = 204, description = "The message has ended")),
)]
async fn stop_message(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Place((group, seq)): Place<(String, u64)>,
    Params(author): Params<Author>,
) -> Result<StatusCode, Failure> {
    let group = api.chat_to_write(&application, &group).await?;
    let by = UserId::from_slice(&api.author(&application, &author).await?.sender).ok();
    api.signals.streams().stop_stream(group, seq, by).await?;
    Ok(StatusCode::NO_CONTENT)
}

#[derive(Debug, PartialEq)]
enum End {
    /// The whole body.
    Text(String),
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

    /// Forwards the received text to the edge a few times a second, until the body or the message
    /// ends.
    async fn pass_on<E>(
        &self,
        mut chunks: impl Stream<Item = Result<Bytes, E>> + Unpin,
    ) -> Result<End, Failure> {
        let (mut received, mut taken) = (Received::new(), 0);
        let mut is_complete: Result<bool, Failure> = Ok(false);
        loop {
            let text = received.text();
            if is_complete == Ok(true) {
                return Ok(End::Text(text.to_owned()));
            }
            let rest = text.get(taken..).unwrap_or_default();
            match self.streams.append_piece(self.writer, taken, rest).await {
                Ok(appended) if appended.streaming().is_open() => taken = appended.length as usize,
                Ok(appended) => return Ok(End::Early(appended.streaming())),
                // Ignore temporary errors, as during a leader change: viewers only miss the text
                // for a moment.
                Err(fault) if fault.code.temporary() && fault.code != Code::Muted => {}
                Err(fault) => return Err(fault.into()),
            }
            // Return a read error only after forwarding, so that the interrupted message keeps the
            // text that came before the error.
            is_complete?;
            is_complete = received.read(&mut chunks).await;
        }
    }
}

/// The body of a request so far.
struct Received {
    bytes: Vec<u8>,
    began: Instant,
    last_chunk: Instant,
}

impl Received {
    fn new() -> Self {
        let now = Instant::now();
        Self {
            bytes: Vec::new(),
            began: now,
            last_chunk: now,
        }
    }

    /// Returns the text received so far, without an incomplete UTF-8 character at its end.
    fn text(&self) -> &str {
        let first = self.bytes.utf8_chunks().next();
        first.map_or("", |first| first.valid())
    }

    /// Reads chunks of the body for one `SIGNAL_INTERVAL`. Returns whether the body is complete.
    async fn read<E>(
        &mut self,
        chunks: &mut (impl Stream<Item = Result<Bytes, E>> + Unpin),
    ) -> Result<bool, Failure> {
        let until = Instant::now() + SIGNAL_INTERVAL;
        let is_complete = loop {
            let chunk = match timeout_at(until, chunks.next()).await {
                Ok(Some(Ok(chunk))) => chunk,
                Ok(Some(Err(_))) => return Err(Failure::invalid("the body broke off")),
                Ok(None) => break true,
                Err(_) => break false,
            };
            if self.bytes.len() + chunk.len() > STREAM_TEXT_MAX {
                let why = format!("a streamed message can have at most {STREAM_TEXT_MAX} bytes");
                return Err(Failure::new(Code::TooLarge, why));
            }
            self.bytes.extend_from_slice(&chunk);
            self.last_chunk = Instant::now();
        };
        if let Err(error) = std::str::from_utf8(&self.bytes)
            && (is_complete || error.error_len().is_some())
        {
            let why = format!("the body is not UTF-8 at byte {}", error.valid_up_to());
            return Err(Failure::new(Code::NotUtf8, why));
        }
        let why = match is_complete {
            true if self.text().trim().is_empty() => "the body must not be empty",
            false if self.last_chunk.elapsed() >= STREAM_SILENCE => "no text came for a minute",
            false if self.began.elapsed() >= REQUEST_TIME => "the request has taken too long",
            _ => return Ok(is_complete),
        };
        Err(Failure::invalid(why))
    }
}

#[cfg(test)]
mod tests;
