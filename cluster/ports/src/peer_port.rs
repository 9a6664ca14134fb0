//! Requests to services on other nodes.

use std::time::Duration;

use async_trait::async_trait;
use folkmoot_wire::proto::{CallReply, CallRequest, MediaRequest, Visit, Visited, media_reply};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, UserId};

use crate::presence::{Answer, PresenceUpdate};

/// Sends requests to the node that has a file, a call, a presence or a meeting.
#[async_trait]
pub trait PeerPort: Send + Sync + 'static {
    /// Asks another node about a file that it keeps. Without other nodes, this always fails.
    ///
    /// # Errors
    /// When the node cannot be reached, or the reason for its refusal.
    async fn media(&self, _: NodeId, _: MediaRequest) -> Result<media_reply::What, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Asks the forwarder of a call, which may be this node.
    ///
    /// # Errors
    /// When the node cannot be reached or forwards no calls, or the reason for its refusal.
    async fn call(&self, _: NodeId, _: CallRequest) -> Result<CallReply, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Sends a presence update to the leader of a shard. Returns the leader and its answer.
    ///
    /// # Errors
    /// When the leader cannot be reached, or the shard has none.
    async fn presence(
        &self,
        shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<(NodeId, Answer), Fault>;

    /// Counts a user's look-up of another user against their daily limit, by calling
    /// [`crate::EdgePort::may_find`] at the user's home. `Some(Err(wait))`: the limit is reached
    /// for that long. `None`: no node there has answered.
    async fn count_look_up(&self, _: UserId) -> Option<Result<(), Duration>> {
        None
    }

    /// Asks who is at the same place and typed the same digits. Without a cluster, this always
    /// fails.
    ///
    /// # Errors
    /// When the leader that has the meeting cannot be reached, or the reason for its refusal.
    async fn visit(&self, _: Visit) -> Result<Visited, Fault> {
        Err(Code::Unavailable.into())
    }
}
