//! The traits between consensus and the rest of the system, in both directions.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_storage::{Batch, Read, Table};
use folkmoot_wire::{NodeId, ShardId, proto};
use tokio::sync::watch;

/// The place of a payload in the log. The same on every replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// Index in the shard's Raft log.
    pub index: u64,
    /// Term of the leader that proposed it.
    pub term: u64,
    /// The leader that proposed it.
    pub leader: NodeId,
}

/// A future that completes when the machine can accept more changes. See [`Machine::room`].
pub type Room = Pin<Box<dyn Future<Output = ()> + Send>>;

/// Keys `[from, to)` of one table.
pub type Range = (Table, Bytes, Bytes);

/// Why a payload could not be applied. The shard stops: a replica that skipped the
/// payload would differ from the others.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the state machine stopped: {0}")]
pub struct MachineError(pub String);

impl MachineError {
    /// An error with the text of `cause`.
    pub fn new(cause: impl ToString) -> Self {
        Self(cause.to_string())
    }
}

/// Why a state failed verification.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidState(pub String);

/// The origin of a state that is verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateOrigin {
    /// The state of this replica, before a part of it is sent.
    Own,
    /// The state that another replica has sent, before it replaces this replica's state.
    Received,
}

/// Verifies a shard's state before a replica sends or installs it. The hash chains of the logs
/// prove most of the state.
pub trait Inspector: Send + Sync {
    /// Checks that the rows in `part` agree with each other and with the rows next to
    /// them. It may read the rest of `state`, which other calls check as far as it was
    /// sent.
    ///
    /// # Errors
    /// With the first contradiction. The snapshot is then neither sent nor installed,
    /// and the transfer is tried again.
    fn inspect(
        &self,
        state: &dyn Read,
        part: &Range,
        origin: StateOrigin,
    ) -> Result<(), InvalidState>;
}

/// Accepts every state: for machines whose state contains no proofs.
struct Trusting;

impl Inspector for Trusting {
    fn inspect(&self, _: &dyn Read, _: &Range, _: StateOrigin) -> Result<(), InvalidState> {
        Ok(())
    }
}

/// The Raft state machine, to which the log is applied. One task makes all calls, in the order of
/// the log.
pub trait Machine: Send + 'static {
    /// Applies one committed payload, and returns the outcome for its proposer. If `is_awaited` is
    /// false, the returned value is ignored. The effects go into `batch`, which is written
    /// atomically together with the applied position. Until [`applied`](Self::applied) is called,
    /// reads of the store might not show the effects of earlier payloads, which can still be only
    /// in `batch`.
    ///
    /// The result must depend only on the payloads so far, not on a clock or on randomness. After a
    /// crash, the last payloads are applied again to the state before them.
    ///
    /// # Errors
    /// Only if the shard cannot continue. A rejected command is an outcome, not an
    /// error.
    fn apply(
        &mut self,
        at: Position,
        payload: &Bytes,
        is_awaited: bool,
        batch: &mut Batch,
    ) -> Result<Bytes, MachineError>;

    /// The shard that the last payload split off from this one, if any. The new shard's
    /// log starts at this position, with the same voters, and with the rows that the
    /// payload wrote to the batch for it. Once the batch is written, the new replica
    /// can be started like any other.
    fn take_child(&mut self) -> Option<ShardId> {
        None
    }

    /// Called when the batch with everything applied so far is written and visible to reads, so
    /// that the machine publishes the changes. Must not block; [`room`](Self::room) was awaited
    /// before.
    fn applied(&mut self);

    /// Completes when the receivers of the changes that [`applied`](Self::applied)
    /// publishes have room for more. The replica writes nothing until then, so it is
    /// never faster than its readers.
    fn room(&self) -> Room {
        Box::pin(std::future::ready(()))
    }

    /// The key ranges that make up this shard's state, for snapshots.
    fn ranges(&self) -> Vec<Range>;

    /// Returns the inspector that verifies this machine's state when it is sent or received.
    fn inspector(&self) -> Arc<dyn Inspector> {
        Arc::new(Trusting)
    }

    /// Called before a snapshot replaces the ranges part by part. Until
    /// [`restored`](Self::restored) is called, they contain a mixture of the old and the new state.
    fn replacing(&mut self) {}

    /// Called after a snapshot has replaced the ranges, so that the machine reloads its caches.
    ///
    /// # Errors
    /// When the new state cannot be read.
    fn restored(&mut self) -> Result<(), MachineError>;
}

/// Why a message received no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The node cannot be reached now; wait before the next attempt.
    #[error("node {0} is unreachable")]
    Unreachable(NodeId),
    /// The answer did not arrive in time. The message may have arrived.
    #[error("no answer within {0:?}")]
    Timeout(Duration),
    /// The connection broke. The message may have arrived.
    #[error("the connection broke: {0}")]
    Broken(String),
}

/// What a replica has reported as durable: its vote in `term`, and the entries that it had in that
/// term up to `index`. Marks are ordered by term, then by index. A replica never falls behind its
/// mark, unless its disk was replaced by an older one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Mark {
    /// The term.
    pub term: u64,
    /// Index of the last durable entry; 0 if only the vote is known.
    pub index: u64,
}

/// How replicas reach each other.
#[async_trait]
pub trait RaftLink: Send + Sync {
    /// Called when the node `of` has reported that it has `mark` of the shard on its disk. Called
    /// often; must not block.
    fn saw(&self, of: NodeId, shard: ShardId, mark: Mark) {
        let _ = (of, shard, mark);
    }

    /// Sends `message` to the [`Sequencer::handle`] of the same shard on node
    /// `to` and returns its answer.
    async fn call(
        &self,
        to: NodeId,
        message: proto::RaftMessage,
        deadline: Duration,
    ) -> Result<proto::RaftMessage, LinkError>;
}

/// The state of a shard, as one of its replicas knows it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Status {
    /// The shard.
    pub shard: ShardId,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The current term.
    pub term: u64,
    /// Whether this replica leads and a quorum has answered it recently.
    pub is_leader: bool,
    /// Index of the last log entry; 0 when there is none.
    pub last_log: u64,
    /// Index of the last applied entry; 0 when there is none.
    pub last_applied: u64,
    /// The ids of the voters, in ascending order.
    pub voters: Vec<NodeId>,
}

/// The result of a payload that was committed and applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proposed {
    /// Its index in the log.
    pub index: u64,
    /// The term it was proposed in.
    pub term: u64,
    /// What the machine returned.
    pub outcome: Bytes,
}

/// Why a proposal has no outcome.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// This replica is not the leader, or was just elected and waits for its first
    /// quorum, or lost the leadership during the call: in the last case the next
    /// leader may still commit the payload. Retry there; a payload must therefore
    /// tolerate being proposed twice.
    #[error("this replica is not the leader of the shard in term {term}; the leader is {leader:?}")]
    NotLeader {
        /// The leader, if known.
        leader: Option<NodeId>,
        /// The term in which this was learned.
        term: u64,
    },
    /// Too many proposals are waiting; this one was rejected. Retry later.
    #[error("too many proposals are waiting: retry later")]
    Busy,
    /// The replica was shut down. The payload may still be committed.
    #[error("the replica was shut down")]
    Stopped,
    /// The replica stopped after a failure of its store or its machine and accepts no
    /// more proposals. Other replicas may still commit the payload.
    #[error("the replica stopped after a failure: {0}")]
    Failed(String),
    /// The proposal is invalid and was rejected; a retry cannot succeed.
    #[error("rejected: {0}")]
    Refused(String),
}

/// One replica of one shard.
#[async_trait]
pub trait Sequencer: Send + Sync {
    /// Appends a payload to the log and waits until a quorum has it on disk and this replica has
    /// applied it. Concurrent callers share appends and fsyncs. If the future is dropped, the
    /// payload may still be committed. Without a quorum the call waits until the leadership
    /// changes; it has no deadline of its own.
    async fn propose(&self, payload: Bytes) -> Result<Proposed, ProposeError>;

    /// The current status.
    fn status(&self) -> Status;

    /// Subscribes to every change of the status. While the receiver exists, each log entry takes
    /// more time to process.
    fn watch(&self) -> watch::Receiver<Status>;

    /// Answers a message that a replica on node `from` sent.
    async fn handle(&self, from: NodeId, message: proto::RaftMessage) -> proto::RaftMessage;

    /// Waits until this replica has applied everything that was committed before the
    /// call, and returns the applied index. Works only at the leader; costs a round
    /// trip to a quorum.
    async fn linearizable(&self) -> Result<u64, ProposeError>;

    /// Hands the leadership to voter `to` and waits until this replica follows it.
    /// Returns `Busy` if this replica still leads after two election timeouts.
    async fn transfer(&self, to: NodeId) -> Result<(), ProposeError>;

    /// Stops the replica; it applies nothing afterwards. Acknowledged entries stay.
    async fn shutdown(&self);
}
