//! Streamed messages, as the HTTP API sees them.

use async_trait::async_trait;
use folkmoot_wire::proto::Appended;
use folkmoot_wire::{Fault, GroupId, UserId};

/// Who writes which message.
#[derive(Debug, Clone, Copy)]
pub struct Writer {
    pub group: GroupId,
    pub seq: u64,
    /// `None`: the application.
    pub user: Option<UserId>,
    /// Distinguishes this session or HTTP request from others that write the same message.
    pub session: u64,
}

/// What the HTTP API needs of the edge of its node to stream messages.
#[async_trait]
pub trait StreamPort: Send + Sync {
    /// Does what `AppendPiece` does for a client.
    ///
    /// # Errors
    /// As that request.
    async fn append_piece(&self, by: Writer, offset: usize, text: &str) -> Result<Appended, Fault>;

    /// Notes that the writer has gone. Unless the message `has_ended`, it is marked as interrupted
    /// within a second.
    fn leave_stream(&self, writer: Writer, has_ended: bool);

    /// Does what `StopStream` does for a client. `by` is `None` for the application.
    ///
    /// # Errors
    /// As that request.
    async fn stop_stream(&self, group: GroupId, seq: u64, by: Option<UserId>) -> Result<(), Fault>;
}
