//! What the cluster calls to reach the clients that are connected to this node.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{
    GroupPush, NetworkMedians, PersonValue, SealedEntry, Settled, SignalReply, SignalRequest,
};
use folkmoot_wire::{Fault, GroupId, NodeId, UserId};
use prost::Message;

use crate::MediaService;
use crate::calls::CallService;
use crate::moderation::ModerationService;
use crate::presence::States;

/// Sessions of clients that are open now.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Sessions {
    pub quic: u64,
    pub websocket: u64,
}

/// A change of a user's face (their name and picture), as one node sends it to the others.
#[derive(Message)]
pub struct FaceChange {
    #[prost(bytes = "bytes", tag = "1")]
    pub user: Bytes,
    /// The user's new values. Only `hlc`, `erased_ms`, `name` and `picture` are set.
    #[prost(message, optional, tag = "2")]
    pub person: Option<PersonValue>,
    /// The groups of the user.
    #[prost(bytes = "bytes", repeated, tag = "3")]
    pub groups: Vec<Bytes>,
}

/// The side of a node that serves clients, as the cluster sees it. No method waits.
///
/// The cluster holds a weak reference, because the edge owns the
/// [`ClusterPort`](crate::ClusterPort), which the cluster implements.
pub trait EdgePort: Send + Sync + 'static {
    /// Delivers new data of this node to the sessions: for each group contiguous
    /// entries in order, rows, or a head alone. The cluster must be able to read
    /// the entries before this call.
    fn publish(&self, pushes: &[GroupPush]);

    /// Called when this node has replaced its whole replica of the groups that `is_of` selects: the
    /// entries that are published next do not continue those published before.
    fn replaced(&self, is_of: &dyn Fn(&GroupId) -> bool);

    /// Suspends the delivery of the groups that `is_of` selects to each session, until that
    /// session's access has been checked again. If a user's self group is selected and their access
    /// can no longer be confirmed, ends their sessions.
    fn reauthorize(&self, is_of: &dyn Fn(&GroupId) -> bool);

    /// Shows `entries`: messages that are accepted but not committed, because the group's home is
    /// unreachable. `settled` has the final outcome of earlier such messages.
    fn tentative(&self, group: GroupId, entries: Vec<SealedEntry>, settled: Vec<Settled>);

    /// Shows the presence of users, as the leader of their shard reported it.
    fn presence(&self, states: &States);

    /// Handles another node's request that brings signals or viewer counts, or asks about them.
    ///
    /// # Errors
    /// As `Exchange::answer` in `folkmoot_actions::signals`.
    fn signals(&self, from: NodeId, request: SignalRequest) -> Result<SignalReply, Fault>;

    /// Shows the new name or picture of a user in the groups of this user.
    fn face_changed(&self, change: &FaceChange);

    /// Receives the median round-trip times that the clients of another node have measured.
    fn network_medians(&self, told: &NetworkMedians);

    /// While `away` is true, the edge redirects its clients to other nodes, and admits no new ones.
    fn send_away(&self, away: bool);

    /// Counts one look-up of another user against the daily limit of `user`, who needs no session
    /// at this node.
    ///
    /// # Errors
    /// If the limit is reached, the time until the user may try again.
    fn may_find(&self, user: UserId) -> Result<(), Duration>;

    /// Counts the open sessions.
    fn sessions(&self) -> Sessions;

    /// The media service of this node, if it has one.
    fn media(&self) -> Option<Arc<dyn MediaService>>;

    /// The service for the calls that this node forwards. `None`: calls are turned off.
    fn calls(&self) -> Option<Arc<dyn CallService>>;

    /// The moderation service of this node, with its word lists and moderation webhook, if it has
    /// one.
    fn moderation(&self) -> Option<Arc<dyn ModerationService>>;
}
