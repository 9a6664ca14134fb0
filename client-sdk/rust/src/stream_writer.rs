//! Writes a streamed message, whose text viewers see grow piece by piece. A long text continues in
//! further messages.

mod draft;

use std::time::Duration;

use folkmoot_wire::limits::BODY_MAX;
use folkmoot_wire::limits::live::{STREAM_CUT_RANGE, STREAM_SILENCE, STREAM_TEXT_MAX};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AppendPiece, Appended, Content, GetStreamText, Kind, Send as SendRequest, StopStream,
    StreamPiece, Streaming,
};
use folkmoot_wire::{Code, Fault};
use futures_util::future::BoxFuture;
use prost::Message as _;
use tokio::sync::{Mutex, oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::core::guard;
use crate::core::messages::Message;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::message::SendOptions;
use crate::post::Post;
use crate::receipt::{Receipt, Sent};
use crate::responses::by_seqs;
use draft::{Draft, Handover, Phase};

/// What viewers see until the first piece.
const PLACEHOLDER: &str = "…";
/// The pause after sending a piece, during which text accumulates for the next piece.
const PIECE_PAUSE: Duration = Duration::from_millis(100);
/// Interval at which an idle writer shows that it is alive, and asks whether somebody has stopped
/// its message. Also the minimum delay before a retry after a failed piece.
const ASK_EVERY: Duration = Duration::from_secs(1);
/// Time without new text after which a writer stops sending its keep-alive requests, so that a
/// forgotten message is marked as interrupted.
const IDLE_MAX: Duration = Duration::from_hours(1);

/// A function that sends the placeholder of a text's next message, given the number of earlier
/// messages. It returns the seq, and whether an earlier run had already sent that placeholder.
pub(crate) type Begin =
    Box<dyn Fn(usize, SendRequest) -> BoxFuture<'static, Result<(u64, bool)>> + Send + Sync>;

/// Sends the placeholder of each message into which one long text is split.
struct Messages {
    group: Group,
    begin: Begin,
    placeholder: SendRequest,
    /// The content that each final edit must repeat. Its text is the placeholder.
    content: Content,
}

/// A message that is being written. Viewers get its text in pieces, and the log keeps it every ten
/// seconds. After 60 KiB, the text continues in a next message. A message is marked as interrupted
/// when its writer is dropped or disconnected for a minute, or has no new text for an hour. A newer
/// writer of this client for the same message stops this one.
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
        let group = self.clone();
        let begin: Begin = Box::new(move |_, send| {
            let group = group.clone();
            Box::pin(async move { Ok((group.queue(send).await?.await?.seq, false)) })
        });
        self.writer(self.placeholder(post)?, begin).await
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

    /// Builds the request for the first entry of a streamed message.
    pub(crate) fn placeholder(&self, post: Post) -> Result<SendRequest> {
        guard::refuse_if_encrypted(self.id.as_bytes(), "streamed messages")?;
        let mut send = post.request().request(self.id);
        let mut content = Content::decode(send.body.clone()).unwrap_or_default();
        if content.text.is_empty() || content.fallback {
            (content.text, content.fallback) = (PLACEHOLDER.into(), false);
        }
        send.body = content.encode_to_vec().into();
        send.set_streaming(Streaming::Writing);
        Ok(send)
    }

    /// Sends the placeholder, and creates its writer. If an earlier run began the message, the
    /// writer continues from its text so far.
    pub(crate) async fn writer(
        &self,
        placeholder: SendRequest,
        begin: Begin,
    ) -> Result<StreamWriter> {
        let given = Content::decode(placeholder.body.clone()).unwrap_or_default();
        // An edit without files keeps those of the message.
        let content = Content {
            text: given.text,
            kind: given.kind,
            data: given.data,
            preview: given.preview,
            ..Content::default()
        };
        // The encoding of the text needs a few bytes too.
        let room = BODY_MAX.saturating_sub(content.encoded_len() + 8);
        let mut draft = Draft::new(room.clamp(2 * STREAM_CUT_RANGE, STREAM_TEXT_MAX));
        let messages = Messages {
            group: self.clone(),
            begin,
            placeholder,
            content: content.clone(),
        };
        let (first, is_repeated) = messages.begin(0).await?;
        draft.continue_in(first);
        let mut has_past = is_repeated;
        while has_past {
            let (text, phase) = self.written_so_far(draft.seq).await?;
            let is_finished = matches!(phase, Phase::Ended(Streaming::Finished));
            if !is_finished || text.len() + STREAM_CUT_RANGE < draft.max_bytes {
                (draft.text, draft.phase) = (text, phase);
                break;
            }
            // The message is full, so the text continues in the next one.
            draft.earlier.push_str(&text);
            let (seq, is_repeated) = messages.begin(draft.messages).await?;
            has_past = is_repeated;
            draft.continue_in(seq);
        }
        let draft = watch::Sender::new(draft);
        let taken_over = self.client.rooms().take_over_stream(self.id, first);
        Ok(StreamWriter {
            task: tokio::spawn(run(messages, draft.clone(), taken_over)),
            group: self.clone(),
            is_repeated,
            content,
            draft,
            last_edit: Mutex::default(),
        })
    }

    /// Queues the final edit, which stores the whole text and marks the message `seq` as finished.
    async fn finish_stream(&self, seq: u64, content: &Content, text: String) -> Result<Receipt> {
        let mut content = content.clone();
        // A message needs a text, so the placeholder stays.
        if !text.trim().is_empty() {
            content.text = text;
        }
        let mut send = SendOptions::of(Kind::Edit, content.encode_to_vec()).request(self.id);
        send.target = seq;
        send.set_streaming(Streaming::Finished);
        self.queue(send).await
    }

    /// Fetches the text and the phase in which an earlier run left the message `seq`.
    async fn written_so_far(&self, seq: u64) -> Result<(String, Phase)> {
        let mut found = self.look_up_unopened(by_seqs(vec![seq])).await?;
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
    /// The seq of the message. It changes when a long text continues in a next message.
    #[must_use]
    pub fn seq(&self) -> u64 {
        self.draft.borrow().seq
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
        let draft = self.draft.borrow();
        [&draft.earlier[..], &draft.text].concat()
    }

    /// Appends text. This never waits, and the text is still delivered after a reconnect. Returns
    /// false if the message takes no more text, because it was stopped, recalled or finished.
    ///
    /// # Errors
    /// `too_large` if this one piece has more than 60 KiB: nothing is added, and you can still end
    /// the message. Also the reason for which the edge has refused earlier text.
    pub fn append(&self, text: &str) -> Result<bool> {
        let mut result = Ok(true);
        self.draft.send_modify(|draft| match &draft.phase {
            Phase::Ending | Phase::Ended(_) => result = Ok(false),
            Phase::Refused(error) => result = Err(error.clone()),
            Phase::Writing if text.len() > STREAM_TEXT_MAX => {
                let detail = format!("one piece can have at most {STREAM_TEXT_MAX} bytes");
                result = Err(Fault::new(Code::TooLarge, detail).into());
            }
            Phase::Writing => draft.text.push_str(text),
        });
        result
    }

    /// Replaces the whole text, even if the edge has refused the current one. If the new text is
    /// empty, viewers keep the earlier text until the next piece. The finished messages of a long
    /// text stay: a text that does not begin with them starts in the current message. Returns false
    /// if the message takes no more text, as [`StreamWriter::append`] does.
    ///
    /// # Errors
    /// None so far: a text can have any length.
    pub fn replace(&self, text: &str) -> Result<bool> {
        Ok(self.draft.send_if_modified(|draft| {
            let is_open = matches!(draft.phase, Phase::Writing | Phase::Refused(_));
            if is_open {
                draft.replace(text);
            }
            is_open
        }))
    }

    /// Waits until [`StreamWriter::append`] would add nothing, or the writer is dropped. Use it to
    /// cancel the work that makes the text.
    pub fn stopped(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut draft = self.draft.subscribe();
        async move { drop(draft.wait_for(|draft| !draft.is_writing()).await) }
    }

    /// Stores the whole text, and waits until it is committed. Returns `Finished`, or `Stopped` if
    /// somebody has stopped or recalled the message first. Once the last message of the text has
    /// begun, its text is sent even if you drop the future, and with a durable store after a restart.
    ///
    /// # Errors
    /// As [`Group::send`]. You can then replace the text, and call this again.
    pub async fn end(&self) -> Result<Streaming> {
        let mut last_edit = self.last_edit.lock().await;
        let receipt = match last_edit.take() {
            Some(receipt) => receipt,
            None => {
                if let Some(end) = self.begin_end().await {
                    return end;
                }
                let text = self.draft.borrow().fitting().to_owned();
                let edit = self.group.finish_stream(self.seq(), &self.content, text);
                edit.await?
            }
        };
        let result = end_after(last_edit.insert(receipt).await);
        *last_edit = None;
        let phase = result.clone().map_or_else(Phase::Refused, Phase::Ended);
        self.draft.send_modify(|draft| draft.phase = phase);
        result
    }

    /// Waits until the rest of the text fits into the current message. Then enters the phase
    /// `Ending`, which stops the pieces, and returns `None`. Returns the result of `end` instead if
    /// the message has already ended, or if the text cannot continue in a next message.
    async fn begin_end(&self) -> Option<Result<Streaming>> {
        let (mut changes, mut ended) = (self.draft.subscribe(), None);
        let mut try_to_end = |draft: &mut Draft| {
            match &draft.phase {
                Phase::Ended(end) => ended = Some(Ok(*end)),
                Phase::Refused(error) if draft.needs_next_message() => {
                    ended = Some(Err(error.clone()));
                }
                _ if draft.needs_next_message() => return false,
                _ => draft.phase = Phase::Ending,
            }
            true
        };
        while !self.draft.send_if_modified(&mut try_to_end) {
            // This writer has a sender, so the wait cannot fail.
            _ = changes.changed().await;
        }
        ended
    }
}

/// Returns whether a message was finished or stopped, given the result of its final edit.
fn end_after(edit: Result<Sent>) -> Result<Streaming> {
    match edit {
        Ok(_) => Ok(Streaming::Finished),
        Err(error) => match error.code() {
            Some(Code::Conflict | Code::TargetNotFound) => Ok(Streaming::Stopped),
            _ => Err(error),
        },
    }
}

impl Messages {
    /// Sends the placeholder of the message that follows `earlier` others, and returns what
    /// [`Begin`] does. Only the first message has the files and the mentions.
    async fn begin(&self, earlier: usize) -> Result<(u64, bool)> {
        let mut send = self.placeholder.clone();
        if earlier > 0 {
            send.body = self.content.encode_to_vec().into();
            (send.mentions, send.mentions_all) = (Vec::new(), false);
        }
        let (seq, is_repeated) = (self.begin)(earlier, send).await?;
        if seq == 0 {
            let detail = "the log does not have the placeholder: the home of the group is unreachable, or a bot took the text for its command";
            return Err(Fault::new(Code::Unavailable, detail).into());
        }
        Ok((seq, is_repeated))
    }

    /// Finishes the current message if it is full, and begins the next one.
    async fn hand_over(&self, draft: &watch::Sender<Draft>) {
        let mut full = None;
        draft.send_modify(|draft| full = draft.begin_handover());
        if let Some(full) = full {
            let seq = draft.borrow().seq;
            let edit = async {
                self.group
                    .finish_stream(seq, &self.content, full.clone())
                    .await?
                    .await
            };
            let result = end_after(edit.await);
            draft.send_modify(|draft| draft.finished(&full, result));
        }
        if draft.borrow().handover == Handover::Finished {
            let earlier = draft.borrow().messages;
            let begun = self.begin(earlier).await;
            draft.send_modify(|draft| match begun {
                Ok((seq, _)) => draft.continue_in(seq),
                Err(error) => draft.phase = Phase::Refused(error),
            });
        }
    }
}

impl Drop for StreamWriter {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Sends pieces until a newer writer takes over, or the client ends.
async fn run(messages: Messages, draft: watch::Sender<Draft>, taken_over: oneshot::Receiver<()>) {
    let is_taken_over = tokio::select! {
        biased;
        news = taken_over => news.is_ok(),
        () = send_pieces(&messages, &draft) => return,
    };
    let mut changes = draft.subscribe();
    // `replace` lifts a refusal, but nobody would send its text.
    loop {
        draft.send_modify(|draft| {
            if matches!(draft.phase, Phase::Writing | Phase::Refused(_)) {
                draft.phase = match is_taken_over {
                    true => Phase::Ended(Streaming::Stopped),
                    false => Phase::Refused(messages.group.client.ended()),
                };
            }
        });
        drop(changes.wait_for(Draft::is_writing).await);
    }
}

/// Keeps the edge up to date, with one request at a time.
async fn send_pieces(messages: &Messages, draft: &watch::Sender<Draft>) {
    let (group, mut changes) = (&messages.group, draft.subscribe());
    let mut last_text = Instant::now();
    // After a failure, requests carry no text until one succeeds, because the unsent text keeps
    // growing meanwhile.
    let mut has_failed = false;
    loop {
        // This task has a sender, so the waits cannot fail.
        drop(changes.wait_for(Draft::is_writing).await);
        let new_text = async { drop(changes.wait_for(Draft::has_unsent).await) };
        let idle_pause = match last_text.elapsed() < IDLE_MAX {
            true => ASK_EVERY,
            false => Duration::MAX,
        };
        if timeout(idle_pause, new_text).await.is_ok() {
            last_text = Instant::now();
        }
        if draft.borrow().needs_next_message() {
            messages.hand_over(draft).await;
            continue;
        }
        group.client.files().wait_for_edge().await;
        let permit = group.client.stream_calls().acquire().await;
        let next = draft.borrow().next_piece(has_failed);
        let Some((piece, text)) = next else {
            continue;
        };
        let request = Request::AppendPiece(AppendPiece {
            group: group.id.to_bytes(),
            seq: draft.borrow().seq,
            offset: u32::try_from(piece.offset).unwrap_or(u32::MAX),
            text,
        });
        let answer = group.client.request::<Appended>(request).await;
        drop(permit);
        has_failed = answer.as_ref().is_err_and(is_transient);
        match answer {
            Err(error) if has_failed => sleep(error.retry_after().max(ASK_EVERY)).await,
            answer => draft.send_modify(|draft| draft.answered(&piece, answer)),
        }
        sleep(PIECE_PAUSE).await;
    }
}

/// Whether a retry of a piece may succeed before its message is marked as interrupted. That is not
/// so after a long mute or at a daily limit. `TargetNotFound` is retried, because an edge may not
/// have the message yet.
fn is_transient(error: &ClientError) -> bool {
    (error.is_transient() && error.retry_after() < STREAM_SILENCE)
        || error.code() == Some(Code::TargetNotFound)
}
