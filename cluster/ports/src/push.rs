//! Push notifications for users who are not using any session.

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::proto::{AbsentNews, Command, PushOffer, PushTarget};
use folkmoot_wire::{Fault, ShardId, UserId};

pub use folkmoot_chat::PUSH_TOKEN_REALM;

/// Whether a user uses a session at any node. Only the leader of the user's home knows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Connected {
    /// The user has a session in use, or lost one some seconds ago.
    InUse,
    /// The user has no session, or all their sessions are connected but not in use.
    Away,
    /// This node has only recently become the leader of the user's home, and some nodes have not
    /// reported yet.
    Unknown,
    /// Another node leads the home.
    Elsewhere,
}

/// The push notifications of this node.
#[async_trait]
pub trait PushService: Debug + Send + Sync + 'static {
    /// The kinds of notifications that this cluster can send. Creates the key for browsers if the
    /// cluster has none yet.
    ///
    /// # Errors
    /// When the key cannot be stored.
    async fn offer(&self) -> Result<PushOffer, Fault>;

    /// Checks the target at which a device wants to receive notifications.
    ///
    /// # Errors
    /// `invalid` if this cluster cannot send them there.
    fn check(&self, target: &PushTarget) -> Result<(), Fault>;

    /// Makes the user the owner of the target's token, and removes it from the devices of its
    /// former owner.
    ///
    /// # Errors
    /// When the directory or the home of the former owner cannot be reached.
    async fn claim(&self, user: UserId, target: &PushTarget) -> Result<(), Fault>;

    /// Queues notifications about new messages or recalls, for users whose home this node leads.
    /// Does not wait. Returns false if the caller must repeat the call, because some of these
    /// notifications would still be lost if this leader failed.
    fn absent(&self, news: AbsentNews) -> bool;
}

/// What the service needs from the cluster, beyond [`crate::ClusterPort`].
#[async_trait]
pub trait PushPort: Send + Sync + 'static {
    /// Whether a user has a session in use, as far as this node can tell.
    fn connected(&self, user: &UserId) -> Connected;

    /// The shards that this node leads, each with the term.
    fn led_shards(&self) -> Vec<(ShardId, u64)>;

    /// Waits until the leader of a shard has applied everything that was committed before.
    ///
    /// # Errors
    /// When the shard has no leader.
    async fn confirm_leader(&self, shard: ShardId) -> Result<(), Fault>;

    /// Proposes a command only if this node leads `shard`, and only once. So it never reaches
    /// another leader, which may have read the shard's state since.
    ///
    /// # Errors
    /// `unavailable` when another node leads. Otherwise the shard's refusal.
    async fn propose_as_leader(&self, shard: ShardId, command: Command) -> Result<(), Fault>;

    /// Lists a page of the users of a shard that this node leads. Pass an empty `from` for the
    /// first page. Also returns the `from` for the next page, which is empty after the last one.
    ///
    /// # Errors
    /// When the store fails, or the shard is unknown.
    fn users(&self, shard: ShardId, from: Bytes) -> Result<(Vec<UserId>, Bytes), Fault>;

    /// Sends `news`, a report of unread messages, to the node that leads its recipients' home.
    /// Returns that node's result of [`PushService::absent`].
    ///
    /// # Errors
    /// `unavailable` when no leader can be reached.
    async fn tell_absent(&self, news: AbsentNews) -> Result<bool, Fault>;

    /// Makes the user the owner of a token, unless another user than `former` owns it. Returns the
    /// owner afterwards.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    async fn claim_token(
        &self,
        token_hash: &str,
        user: UserId,
        former: Option<UserId>,
    ) -> Result<UserId, Fault>;

    /// Stores a setting of the cluster.
    ///
    /// # Errors
    /// `unavailable` when the meta shard has no leader.
    async fn set_setting(&self, key: &str, value: String) -> Result<(), Fault>;
}
