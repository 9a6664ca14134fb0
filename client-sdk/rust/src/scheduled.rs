//! Messages that the home of a group posts at a later time.

use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    Content, GetScheduled, Reschedule, Schedule, ScheduledMessage, ScheduledValue,
};
use prost::Message;

use crate::error::Result;
use crate::group::Group;
use crate::post::Post;

/// A message that this user has scheduled for a later time.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Scheduled {
    pub id: u64,
    /// When it is to be posted, in milliseconds since 1970.
    pub at_ms: u64,
    pub content: Content,
    /// Why the group refused the message when it was due. A refused message stays until it is
    /// cancelled or rescheduled.
    pub refused: Option<Code>,
}

impl Group {
    /// Lets the home post a message at `at_ms`, in milliseconds since 1970, if this user may post
    /// then. No device has to be connected. Returns the id of the scheduled message.
    ///
    /// # Errors
    /// When the time is more than a year ahead, the message has a poll, or this user has scheduled
    /// 50 messages or 12 KiB in this group.
    pub async fn schedule(&self, post: Post, at_ms: u64) -> Result<u64> {
        let send = post.request().request(self.id);
        let id = rand::random::<u64>().max(1);
        let request = Request::Schedule(Schedule {
            group: send.group,
            message: Some(ScheduledMessage {
                id,
                at_ms,
                body: send.body,
                mentions: send.mentions,
                mentions_all: send.mentions_all,
                thread: send.thread,
                reply_to: send.reply_to,
                ..ScheduledMessage::default()
            }),
        });
        self.client.call(request).await.map(|_| id)
    }

    /// The scheduled messages of this user in this group, the earliest first.
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn scheduled(&self) -> Result<Vec<Scheduled>> {
        let group = self.id.to_bytes();
        let request = Request::GetScheduled(GetScheduled { group });
        let value: ScheduledValue = self.client.request(request).await?;
        let messages = value.messages.into_iter();
        let messages = messages.map(|message| Scheduled {
            id: message.id,
            at_ms: message.at_ms,
            content: Content::decode(message.body).unwrap_or_default(),
            refused: (message.refused > 0)
                .then(|| Code::from_u32(message.refused).unwrap_or(Code::Forbidden)),
        });
        Ok(messages.collect())
    }

    /// Changes the time of a scheduled message. A time in the past posts it now, and `None` cancels
    /// it.
    ///
    /// # Errors
    /// `target_not_found` if it is already sent or cancelled.
    pub async fn reschedule(&self, id: u64, at_ms: Option<u64>) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::Reschedule(Reschedule { group, id, at_ms });
        self.client.call(request).await.map(drop)
    }
}
