//! The result of a message.

use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::{ClientMsgId, MessageId};
use tokio::sync::oneshot;

use crate::error::{ClientError, Result};

/// A committed message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sent {
    /// The position in the group's log. 0 if there was nothing to change, such
    /// as a join of a current member. Then there is no entry.
    pub seq: u64,
    /// The time, by the clock of the log.
    pub hlc: Hlc,
    /// The id of the message. `None` if there is no entry.
    pub id: Option<MessageId>,
    /// The id that the client assigned.
    pub client_msg_id: ClientMsgId,
    /// Whether an earlier attempt had already committed the message.
    pub duplicate: bool,
}

/// The result of sending a message, on its way to the message's `Receipt`. If it is dropped unread,
/// because the application has dropped the receipt, it calls `if_unread`.
pub(crate) struct Outcome {
    result: Result<Sent>,
    if_unread: Option<Box<dyn FnOnce() + Send>>,
}

impl Outcome {
    pub(crate) fn new(result: Result<Sent>) -> Self {
        Self {
            result,
            if_unread: None,
        }
    }

    /// A refusal that calls `report` if it is dropped unread.
    pub(crate) fn refusal(error: ClientError, report: impl FnOnce() + Send + 'static) -> Self {
        Self {
            result: Err(error),
            if_unread: Some(Box::new(report)),
        }
    }

    pub(crate) fn read(mut self) -> Result<Sent> {
        self.if_unread = None;
        self.result.clone()
    }
}

impl Drop for Outcome {
    fn drop(&mut self) {
        if let Some(report) = self.if_unread.take() {
            report();
        }
    }
}

impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.result, f)
    }
}

/// Resolves when the message is committed or refused. Dropping the receipt does
/// not cancel the message.
#[derive(Debug)]
pub struct Receipt(pub(crate) oneshot::Receiver<Outcome>);

impl Future for Receipt {
    type Output = Result<Sent>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.0)
            .poll(cx)
            .map(|outcome| outcome.map_or(Err(ClientError::Closed), Outcome::read))
    }
}
