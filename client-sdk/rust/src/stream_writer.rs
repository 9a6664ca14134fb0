//! Writes a streamed message, whose text viewers see grow piece by piece.

use std::time::Duration;

use folkmoot_wire::limits::BODY_MAX;
use folkmoot_wire::limits::live::{STREAM_SILENCE, STREAM_TEXT_MAX};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AppendPiece, Appended, Content, GetStreamText, Kind, Send as SendRequest, StopStream,
    StreamPiece, Streaming,
};
use folkmoot_wire::{Code, Fault};
use prost::Message as _;
use tokio::sync::{Mutex, oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::core::guard;
use crate::core::messages::Message;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::message::SendOptions;
use crate::post::Post;
use crate::receipt::Receipt;
use crate::responses::only;

/// What viewers see until the first piece.
const PLACEHOLDER: &str = "…";
/// The pause after sending a piece, during which text accumulates for the next piece.
const PIECE_PAUSE: Duration = Duration::from_millis(100);
/// Interval at which an idle writer asks whether somebody has stopped its message. Also the minimum
/// delay before a retry after a failed piece.
const ASK_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug)]
enum Phase {
    Writing,
    /// The edge has refused the current text.
    Refused(ClientError),
    /// The final edit, which stores the whole text, is being sent.
    Ending,
    Ended(Streaming),
}

#[derive(Debug)]
struct Draft {
    text: String,
    /// Number of bytes of `text` that the edge has confirmed.
    sent: usize,
    /// Number of times that the text was replaced.
    replacements: u64,
    phase: Phase,
}

/// The byte range of the draft's text that a request in flight carries.
struct Piece {
    offset: usize,
    end: usize,
    replacements: u64,
}

impl Draft {
    fn is_writing(&self) -> bool {
        matches!(self.phase, Phase::Writing)
    }

    fn has_unsent(&self) -> bool {
        self.sent < self.text.len()
    }

    /// Returns the range and the text for the next request, or `None` unless the phase is
    /// `Writing`. With `only_asks`, the piece is empty, and only asks for the message's state.
    fn next_piece(&self, only_asks: bool) -> Option<(Piece, String)> {
        let end = if only_asks {
            self.sent
        } else {
            self.text.len()
        };
        let piece = Piece {
            offset: self.sent,
            end,
            replacements: self.replacements,
        };
        self.is_writing()
            .then(|| (piece, self.text[self.sent..end].to_owned()))
    }

    /// Updates the confirmed length or the phase from the edge's answer to `piece`.
    fn answered(&mut self, piece: &Piece, answer: Result<Appended>) {
        if !self.is_writing() {
            return;
        }
        match answer.map(|answer| (answer.streaming(), answer.length as usize)) {
            Ok((end @ (Streaming::Finished | Streaming::Stopped), _)) => {
                self.phase = Phase::Ended(end);
            }
            // The answer is about an earlier text.
            _ if piece.replacements != self.replacements => {}
            Ok((_, length)) if length == piece.end => self.sent = length,
            // The edge reports another length. It may be a different edge with the start of an
            // earlier text, so send the whole text again.
            Ok(_) => self.sent = 0,
            Err(error) => self.phase = Phase::Refused(error),
        }
    }
}

/// A message that is being written. Viewers get its text in pieces, and the log keeps it every ten
/// seconds. A message that gets no text for a minute, also because you dropped its writer, is marked
/// as interrupted. A newer writer of this client for the same message stops this one.
///
/// ```no_run
/// # async fn run(group: folkmoot_client::Group) -> folkmoot_client::Result<()> {
/// let writer = group.stream(folkmoot_client::Post::default()).await?;
/// for word in ["Green ", "tea ", "needs ", "80 °C."] {
///     if !writer.append(word)? {
///         break;
///     }
/// }
/// writer.end().await?;
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct StreamWriter {
    group: Group,
    seq: u64,
    is_repeated: bool,
    /// The content that the final edit must repeat. Its text is the placeholder.
    content: Content,
    draft: watch::Sender<Draft>,
    /// The receipt of the final edit while it is in flight, so that a repeated `end` waits for the
    /// same edit.
    last_edit: Mutex<Option<Receipt>>,
    task: JoinHandle<()>,
}

impl Group {
    /// Sends a message whose text you write piece by piece, and waits until it is committed. The text
    /// of `post`, or else "…", shows until the first piece. The author of the message that it
    /// [answers](Post::reply_to) can stop it.
    ///
    /// # Errors
    /// As [`Group::send`], and in an encrypted conversation.
    pub async fn stream(&self, post: Post) -> Result<StreamWriter> {
        let (send, content) = self.placeholder(post)?;
        let sent = self.queue(send).await?.await?;
        self.writer(sent.seq, content, false).await
    }

    /// Ends a streamed message with its text so far. Its writer, the user whom it answers and admins
    /// can do this. Changes nothing if the message has ended.
    ///
    /// # Errors
    /// When this user is not allowed to, or no edge answered in time.
    pub async fn stop_stream(&self, seq: u64) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::StopStream(StopStream { group, seq });
        self.client.request(request).await
    }

    /// Builds the request for the first entry of a streamed message, and returns it with its
    /// content.
    pub(crate) fn placeholder(&self, post: Post) -> Result<(SendRequest, Content)> {
        guard::refuse_if_encrypted(self.id.as_bytes(), "streamed messages")?;
        let mut send = post.request().request(self.id);
        let mut content = Content::decode(send.body.clone()).unwrap_or_default();
        if content.text.is_empty() || content.fallback {
            (content.text, content.fallback) = (PLACEHOLDER.into(), false);
        }
        send.body = content.encode_to_vec().into();
        send.set_streaming(Streaming::Writing);
        Ok((send, content))
    }

    /// Creates the writer of the committed message `seq`. If `is_repeated`, an earlier run began
    /// the message, and the writer continues from its text so far.
    pub(crate) async fn writer(
        &self,
        seq: u64,
        content: Content,
        is_repeated: bool,
    ) -> Result<StreamWriter> {
        if seq == 0 {
            let detail = "the log does not have the placeholder: the home of the group is unreachable, or a bot took the text for its command";
            return Err(Fault::new(Code::Unavailable, detail).into());
        }
        let (text, phase) = match is_repeated {
            true => self.written_so_far(seq).await?,
            false => (String::new(), Phase::Writing),
        };
        let draft = watch::Sender::new(Draft {
            text,
            sent: 0,
            replacements: 0,
            phase,
        });
        let taken_over = self.client.rooms().take_over_stream(self.id, seq);
        Ok(StreamWriter {
            task: tokio::spawn(run(self.clone(), seq, draft.clone(), taken_over)),
            group: self.clone(),
            seq,
            is_repeated,
            // An edit without files keeps those of the message.
            content: Content {
                text: content.text,
                kind: content.kind,
                data: content.data,
                preview: content.preview,
                ..Content::default()
            },
            draft,
            last_edit: Mutex::default(),
        })
    }

    /// Fetches the text and the phase in which an earlier run left the message `seq`.
    async fn written_so_far(&self, seq: u64) -> Result<(String, Phase)> {
        let mut found = self.look_up_unopened(only(seq)).await?;
        let Some(mut message) = found.entries.pop().map(Message::new) else {
            // This edge's replica may not have the message yet.
            return Ok((String::new(), Phase::Writing));
        };
        let placeholder = match message.streaming {
            Streaming::Writing => message.text.clone(),
            _ => None,
        };
        for change in &found.changes {
            message.change(change);
        }
        let phase = match message.streaming {
            _ if message.recalled => Phase::Ended(Streaming::Stopped),
            Streaming::Writing | Streaming::Interrupted => Phase::Writing,
            Streaming::Stopped => Phase::Ended(Streaming::Stopped),
            Streaming::None | Streaming::Finished => Phase::Ended(Streaming::Finished),
        };
        let text = message
            .text
            .filter(|text| placeholder.as_ref() != Some(text));
        let mut text = text.unwrap_or_default();
        // Viewers have seen more than the log has, and their text must not shrink.
        if message.streaming == Streaming::Writing
            && let Some(shown) = self.stream_text(seq).await
            && !text.starts_with(&shown.text)
        {
            text = shown.text;
        }
        Ok((text, phase))
    }

    /// Fetches the text that viewers have received so far of a message that is being written.
    /// Returns `None` if no node provides any.
    pub(crate) async fn stream_text(&self, seq: u64) -> Option<StreamPiece> {
        let group = self.id.to_bytes();
        let request = Request::GetStreamText(GetStreamText { group, seq });
        match self.client.call(request).await {
            Ok(Body::StreamText(piece)) if !piece.text.is_empty() => Some(piece),
            _ => None,
        }
    }
}

impl StreamWriter {
    /// The seq of the message.
    #[must_use]
    pub fn seq(&self) -> u64 {
        self.seq
    }

    /// Whether an earlier run has begun this message. The text then begins as what viewers last saw:
    /// continue it, or [replace](StreamWriter::replace) it.
    #[must_use]
    pub fn is_repeated(&self) -> bool {
        self.is_repeated
    }

    /// The text so far.
    #[must_use]
    pub fn text(&self) -> String {
        self.draft.borrow().text.clone()
    }

    /// Appends text. This never waits, and the text is still delivered after a reconnect. Returns
    /// false if the message takes no more text, because it was stopped, recalled or finished.
    ///
    /// # Errors
    /// `too_large` if the text would have more than 60 KiB: nothing is added, and you can still end
    /// the message. Also the reason for which the edge has refused earlier text.
    pub fn append(&self, text: &str) -> Result<bool> {
        self.write(text, false)
    }

    /// Replaces the whole text, even if the edge has refused the current one. If the new text is
    /// empty, viewers keep the earlier text until the next piece. Returns false if the message
    /// takes no more text, as [`StreamWriter::append`] does.
    ///
    /// # Errors
    /// `too_large` if the text has more than 60 KiB.
    pub fn replace(&self, text: &str) -> Result<bool> {
        self.write(text, true)
    }

    /// Appends `text`, or replaces the whole text if `replaces` is set. Returns false if the
    /// message takes no more text.
    fn write(&self, text: &str, replaces: bool) -> Result<bool> {
        // The encoding of the text needs a few bytes too.
        let most = STREAM_TEXT_MAX.min(BODY_MAX.saturating_sub(self.content.encoded_len() + 8));
        let mut result = Ok(true);
        self.draft.send_modify(|draft| {
            let length = text.len() + if replaces { 0 } else { draft.text.len() };
            match &draft.phase {
                Phase::Ending | Phase::Ended(_) => result = Ok(false),
                Phase::Refused(error) if !replaces => result = Err(error.clone()),
                _ if length > most => {
                    let detail = format!(
                        "the text would have {length} bytes, at most {most} are allowed: end this message, and continue in another"
                    );
                    result = Err(Fault::new(Code::TooLarge, detail).into());
                }
                _ if replaces => {
                    // Some language models return the whole text each time. If it extends the old
                    // text, the edge needs only the new part.
                    if !draft.is_writing() || !text.starts_with(&draft.text) {
                        (draft.sent, draft.phase) = (0, Phase::Writing);
                        draft.replacements += 1;
                    }
                    text.clone_into(&mut draft.text);
                }
                _ => draft.text.push_str(text),
            }
        });
        result
    }

    /// Waits until [`StreamWriter::append`] would add nothing, or the writer is dropped. Use it to
    /// cancel the work that makes the text.
    pub fn stopped(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut draft = self.draft.subscribe();
        async move { drop(draft.wait_for(|draft| !draft.is_writing()).await) }
    }

    /// Stores the whole text, and waits until it is committed. Returns `Finished`, or `Stopped` if
    /// somebody has stopped or recalled the message first. Like any message, the text is sent even if
    /// you drop the future, and with a durable store after a restart.
    ///
    /// # Errors
    /// As [`Group::send`]. You can then replace the text, and call this again.
    pub async fn end(&self) -> Result<Streaming> {
        let mut last_edit = self.last_edit.lock().await;
        let receipt = match last_edit.take() {
            Some(receipt) => receipt,
            None => {
                if let Some(end) = self.begin_end() {
                    return Ok(end);
                }
                self.group.queue(self.whole_text()).await?
            }
        };
        let result = match last_edit.insert(receipt).await {
            Ok(_) => Ok(Streaming::Finished),
            Err(error) => match error.code() {
                Some(Code::Conflict | Code::TargetNotFound) => Ok(Streaming::Stopped),
                _ => Err(error),
            },
        };
        *last_edit = None;
        let phase = result.clone().map_or_else(Phase::Refused, Phase::Ended);
        self.draft.send_modify(|draft| draft.phase = phase);
        result
    }

    /// Enters the phase `Ending`, which stops the pieces, and returns `None`. If the message has
    /// already ended, returns how it ended instead.
    fn begin_end(&self) -> Option<Streaming> {
        let mut ended = None;
        self.draft.send_modify(|draft| match draft.phase {
            Phase::Ended(end) => ended = Some(end),
            _ => draft.phase = Phase::Ending,
        });
        ended
    }

    /// Builds the final edit, which stores the whole text and marks the message as finished.
    fn whole_text(&self) -> SendRequest {
        let (mut content, text) = (self.content.clone(), self.text());
        // A message needs a text, so the placeholder stays.
        if !text.trim().is_empty() {
            content.text = text;
        }
        let mut send = SendOptions::of(Kind::Edit, content.encode_to_vec()).request(self.group.id);
        send.target = self.seq;
        send.set_streaming(Streaming::Finished);
        send
    }
}

impl Drop for StreamWriter {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Sends pieces until a newer writer takes over, or the client ends.
async fn run(
    group: Group,
    seq: u64,
    draft: watch::Sender<Draft>,
    taken_over: oneshot::Receiver<()>,
) {
    let phase = tokio::select! {
        biased;
        news = taken_over => match news {
            Ok(()) => Phase::Ended(Streaming::Stopped),
            Err(_) => Phase::Refused(group.client.ended()),
        },
        () = send_pieces(&group, seq, &draft) => return,
    };
    draft.send_modify(|draft| {
        if matches!(draft.phase, Phase::Writing | Phase::Refused(_)) {
            draft.phase = phase;
        }
    });
}

/// Keeps the edge up to date, with one request at a time.
async fn send_pieces(group: &Group, seq: u64, draft: &watch::Sender<Draft>) {
    let mut changes = draft.subscribe();
    let mut idle_pause = ASK_EVERY;
    // After a failure, requests carry no text until one succeeds, because the unsent text keeps
    // growing meanwhile.
    let mut has_failed = false;
    loop {
        // This task has a sender, so the waits cannot fail.
        drop(changes.wait_for(Draft::is_writing).await);
        let new_text = async { drop(changes.wait_for(Draft::has_unsent).await) };
        let _ = timeout(idle_pause, new_text).await;
        group.client.files().wait_for_edge().await;
        let permit = group.client.stream_calls().acquire().await;
        let next = draft.borrow().next_piece(has_failed);
        let Some((piece, text)) = next else {
            continue;
        };
        let is_empty = text.is_empty();
        let request = Request::AppendPiece(AppendPiece {
            group: group.id.to_bytes(),
            seq,
            offset: u32::try_from(piece.offset).unwrap_or(u32::MAX),
            text,
        });
        let answer = group.client.request::<Appended>(request).await;
        drop(permit);
        idle_pause = ASK_EVERY;
        has_failed = answer.as_ref().is_err_and(is_transient);
        match answer {
            // The message was marked as interrupted. Resending its text would count as writing, so
            // wait for new text.
            Ok(answer) if is_empty && answer.streaming() == Streaming::Interrupted => {
                idle_pause = Duration::MAX;
            }
            Err(error) if has_failed => sleep(asked_pause(&error).max(ASK_EVERY)).await,
            answer => draft.send_modify(|draft| draft.answered(&piece, answer)),
        }
        sleep(PIECE_PAUSE).await;
    }
}

fn asked_pause(error: &ClientError) -> Duration {
    Duration::from_millis(error.retry_after_ms())
}

/// Whether a retry of a piece may succeed before its message is marked as interrupted. That is not
/// so after a long mute or at a daily limit. `TargetNotFound` is retried, because an edge may not
/// have the message yet.
fn is_transient(error: &ClientError) -> bool {
    (error.is_temporary() && asked_pause(error) < STREAM_SILENCE)
        || matches!(error, ClientError::TooManyCalls { .. })
        || error.code() == Some(Code::TargetNotFound)
}
