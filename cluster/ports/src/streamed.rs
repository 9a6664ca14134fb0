//! Streamed messages, as the HTTP API sees them.

use async_trait::async_trait;
use folkmoot_wire::limits::streamed::StreamLimits;
use folkmoot_wire::proto::Appended;
use folkmoot_wire::{Fault, GroupId, UserId};

/// Identifies a streamed message (`group` and `seq`), and the user and session that write it.
#[derive(Debug, Clone, Copy)]
pub struct Writer {
    pub group: GroupId,
    pub seq: u64,
    /// The user who writes the message, or `None` if the application does.
    pub user: Option<UserId>,
    /// Distinguishes this session or HTTP request from others that write the same message.
    pub session: u64,
}

/// What the HTTP API needs of the edge of its node to stream messages.
#[async_trait]
pub trait StreamPort: Send + Sync {
    /// Adds `text` to a streamed message at the byte `offset`, like a client's `AppendPiece`
    /// request.
    ///
    /// # Errors
    /// As that request.
    async fn append_piece(&self, by: Writer, offset: usize, text: &str) -> Result<Appended, Fault>;

    /// The current limits of this node.
    fn stream_limits(&self) -> StreamLimits;

    /// Notes that the writer has gone. Unless the message `has_ended`, it is marked as interrupted
    /// within a second.
    fn leave_stream(&self, writer: Writer, has_ended: bool);

    /// Ends a streamed message with its text so far, like a client's `StopStream` request. `by` is
    /// `None` for the application.
    ///
    /// # Errors
    /// As that request.
    async fn stop_stream(&self, group: GroupId, seq: u64, by: Option<UserId>) -> Result<(), Fault>;
}
