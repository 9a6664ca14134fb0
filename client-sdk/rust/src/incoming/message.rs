//! A message of a stream, and its answers.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use folkmoot_wire::proto::Send;
use folkmoot_wire::{ClientMsgId, Code};

use crate::core::incoming::answer_id;
use crate::core::messages::Message;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::group::Group;
use crate::message::SendOptions;
use crate::receipt::Sent;

/// A message of another sender.
#[derive(Debug, Clone)]
pub struct IncomingMessage {
    /// Its group.
    pub group: Group,
    /// The message as it was first sent.
    pub message: Message,
    /// The ids of this user's entries near the message. The home knows an id again only from the
    /// same device, and only for a week.
    pub(super) own_ids: Arc<BTreeSet<ClientMsgId>>,
    /// The number of answers without a key.
    pub(super) answers: Arc<AtomicU32>,
}

impl IncomingMessage {
    /// Sends a message to the group, in the thread of this one. If the stream gives this message again
    /// after a restart, its first, second and further answers are each sent only once: the result is
    /// `None` for one that was sent before. For that, keep the client's store, which has its device.
    /// This holds for a week after the message.
    ///
    /// While the home of the group is unreachable, this returns once the region of the edge keeps the
    /// answer; the seq is 0 then. A region without a copy of the group cannot, and this waits for the
    /// home. If you drop the future after a timeout, the answer is still sent. In both cases,
    /// [`Event::Settled`] reports a later refusal.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn answer(&self, answer: impl Into<SendOptions>) -> Result<Option<Sent>> {
        let number = self.answers.fetch_add(1, Ordering::Relaxed) + 1;
        self.answer_with_key(&format!("#{number}"), answer).await
    }

    /// Like [`IncomingMessage::answer`], once for each key. Use it if the order of your answers can
    /// differ from run to run. A refusal stays with its key: try again with another one.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn answer_with_key(
        &self,
        key: &str,
        answer: impl Into<SendOptions>,
    ) -> Result<Option<Sent>> {
        let question = &self.message.entry;
        let id = answer_id(question.hlc(), &question.header.id, key);
        if self.own_ids.contains(&id) {
            return Ok(None);
        }
        let mut send = answer.into().request(self.group.id);
        if send.thread == 0 {
            send.thread = question.header.thread;
        }
        let with_id = Send {
            client_msg_id: id.to_bytes(),
            ..send.clone()
        };
        let events = self.group.client.events();
        let result = tokio::select! {
            biased;
            result = self.group.queue(with_id).await? => result,
            Some(sent) = accepted(events, id) => Ok(sent),
        };
        match result {
            Ok(sent) => Ok(Some(sent).filter(|sent| !sent.duplicate)),
            // The earlier answer had other words. If it was refused, older nodes name no entry.
            Err(ClientError::Fault(fault))
                if fault.code == Code::Conflict && fault.detail.contains("entry ") =>
            {
                Ok(None)
            }
            Err(error) if error.code() == Some(Code::Expired) => {
                self.group.queue(send).await?.await.map(Some)
            }
            Err(error) => Err(error),
        }
    }
}

/// Waits until the region of the edge keeps the message with this id.
async fn accepted(mut events: Events, id: ClientMsgId) -> Option<Sent> {
    loop {
        if let Event::Accepted {
            client_msg_id, hlc, ..
        } = events.next().await?
            && client_msg_id == id
        {
            return Some(Sent {
                seq: 0,
                hlc,
                id: None,
                client_msg_id,
                duplicate: false,
            });
        }
    }
}
