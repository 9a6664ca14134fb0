//! A message of a stream, and its answers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::Send;
use folkmoot_wire::{ClientMsgId, Code};
use tokio::time::sleep;

use super::postponement::Postponement;
use crate::core::incoming::answer_id;
use crate::core::messages::Message;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::group::Group;
use crate::message::SendOptions;
use crate::receipt::{Receipt, Sent};

/// The number of seconds for which an unconfirmed answer may block the other groups of a stream.
/// Only time with a session counts. It is long enough for a second attempt.
const PATIENCE_SECONDS: u32 = 15;

/// A message of another sender.
#[derive(Debug, Clone)]
pub struct IncomingMessage {
    /// Its group.
    pub group: Group,
    /// The message as it was first sent. A streamed message has the text and the state with which
    /// it ended.
    pub message: Message,
    /// The ids and seqs of this user's entries near the message, for detecting repeated answers.
    /// The home detects a repeated id only from the same device, and only for a week.
    pub(super) own_ids: Arc<BTreeMap<ClientMsgId, u64>>,
    /// Counts the answers sent without a key, which are identified by their order.
    pub(super) answers: Arc<AtomicU32>,
    pub(super) postponement: Arc<Postponement>,
}

/// The result of [`IncomingMessage::answer`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answered {
    /// The position of the answer in the log. 0 while it waits for the home of the group.
    pub seq: u64,
    /// Whether this answer was already sent, perhaps with a different text. In that case, nothing
    /// was added to the log.
    pub repeated: bool,
}

impl Answered {
    fn of(sent: Sent) -> Self {
        Self {
            seq: sent.seq,
            repeated: sent.duplicate,
        }
    }

    fn earlier(seq: u64) -> Self {
        Self {
            seq,
            repeated: true,
        }
    }
}

impl IncomingMessage {
    /// Sends an answer to the group, in the thread of this message. Answers are idempotent by their
    /// order: if the stream yields this message again after a restart, a first, second or later
    /// answer that was already sent is not sent again, and is returned as `repeated` with its
    /// original seq. This needs the same client store, which has the device id, and holds for a
    /// week after the message.
    ///
    /// While the group's home is unreachable, this returns with seq 0 once the edge's region has
    /// accepted the answer. The seq is also 0 if the message is [postponed](Self::is_postponed). If
    /// you drop the future after a timeout, the answer is still sent. [`Event::Settled`] reports a
    /// refusal for which nobody waits.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn answer(&self, answer: impl Into<SendOptions>) -> Result<Answered> {
        let send = answer.into().request(self.group.id);
        self.send_answer(None, send).await
    }

    /// Like [`IncomingMessage::answer`], but identifies the answer by the idempotency key `key`.
    /// Use it if the order of your answers can differ from run to run. A refused key stays refused:
    /// retry with another one.
    ///
    /// # Errors
    /// As [`IncomingMessage::answer`].
    pub async fn answer_with_key(
        &self,
        key: &str,
        answer: impl Into<SendOptions>,
    ) -> Result<Answered> {
        let send = answer.into().request(self.group.id);
        self.send_answer(Some(key), send).await
    }

    /// Whether this message is postponed, because an answer to it has blocked the stream of all
    /// groups for 15 seconds while connected. The client keeps sending that answer; further answers
    /// return at once and send nothing. The stream serves the other groups, and yields this message
    /// again when the answer has a result. Repeating the answer then returns its seq.
    #[must_use]
    pub fn is_postponed(&self) -> bool {
        self.postponement.has_begun()
    }

    /// The key of the next answer: the given one, or one that follows from the order of the answers.
    pub(super) fn answer_key(&self, key: Option<&str>) -> String {
        let by_order = || format!("#{}", self.answers.fetch_add(1, Ordering::Relaxed) + 1);
        key.map_or_else(by_order, str::to_owned)
    }

    pub(crate) async fn send_answer(&self, key: Option<&str>, mut send: Send) -> Result<Answered> {
        let key = self.answer_key(key);
        let question = &self.message.entry;
        let id = answer_id(question.hlc(), &question.header.id, &key);
        if let Some(sent) = self.postponement.late(id) {
            return Ok(Answered::earlier(sent.seq));
        }
        if let Some(seq) = self.own_ids.get(&id) {
            return Ok(Answered::earlier(*seq));
        }
        let waiting = without_entry(id, question.hlc());
        if self.is_postponed() {
            return Ok(Answered::of(waiting));
        }
        if send.thread == 0 {
            send.thread = question.header.thread;
        }
        let with_id = Send {
            client_msg_id: id.to_bytes(),
            ..send.clone()
        };
        let events = self.group.client.events();
        let receipt = self.group.queue(with_id).await?;
        let result = tokio::select! {
            biased;
            result = self.wait_or_postpone(receipt, waiting) => result,
            Some(sent) = accepted(events, id) => Ok(sent),
        };
        match result {
            Ok(sent) => Ok(Answered::of(sent)),
            Err(error) if error.code() == Some(Code::Expired) => {
                self.group.queue(send).await?.await.map(Answered::of)
            }
            Err(error) => earlier_seq(&error).map(Answered::earlier).ok_or(error),
        }
    }

    /// Waits for the answer's result, or postpones the message and returns `waiting` if that takes
    /// too long. An error instead would end programs that propagate every error.
    async fn wait_or_postpone(&self, mut receipt: Receipt, waiting: Sent) -> Result<Sent> {
        tokio::select! {
            biased;
            result = &mut receipt => return result,
            () = self.wait_out_patience() => {}
        }
        match self.postponement.begin(receipt) {
            Ok(()) => Ok(waiting),
            Err(receipt) => receipt.await,
        }
    }

    /// Waits for `PATIENCE_SECONDS`. Time without a session does not count, because no other group
    /// could make progress then.
    async fn wait_out_patience(&self) {
        for _ in 0..PATIENCE_SECONDS {
            self.group.client.files().wait_for_edge().await;
            sleep(Duration::from_secs(1)).await;
        }
    }
}

/// Extracts the seq from a `Conflict` error, which means that this answer was already sent with a
/// different text.
fn earlier_seq(error: &ClientError) -> Option<u64> {
    match error {
        ClientError::Fault(fault) if fault.code == Code::Conflict => {
            let (_, rest) = fault.detail.rsplit_once("entry ")?;
            let mut numbers = rest.split(|c: char| !c.is_ascii_digit());
            numbers.next()?.parse().ok()
        }
        _ => None,
    }
}

/// Builds the result for an answer that is not in the log yet: its seq is 0.
fn without_entry(client_msg_id: ClientMsgId, hlc: Hlc) -> Sent {
    Sent {
        seq: 0,
        hlc,
        id: None,
        client_msg_id,
        duplicate: false,
    }
}

/// Waits until the edge's region has accepted the message with this id.
async fn accepted(mut events: Events, id: ClientMsgId) -> Option<Sent> {
    loop {
        if let Event::Accepted {
            client_msg_id, hlc, ..
        } = events.next().await?
            && client_msg_id == id
        {
            return Some(without_entry(id, hlc));
        }
    }
}
