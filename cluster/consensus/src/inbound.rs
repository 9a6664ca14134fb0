//! Answers the messages of other replicas.

use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use folkmoot_wire::{NodeId, ShardId, proto, without};
use openraft::async_runtime::WatchReceiver;
use openraft::raft::{SnapshotResponse, TransferLeaderRequest, VoteResponse};
use tokio::time::Instant;

use crate::applier::{Snapshot, SnapshotData};
use crate::codec::damaged;
use crate::liveness::Liveness;
use crate::log::ShardLog;
use crate::snapshot::manifest::{Header, decode_chunks, decode_part};
use crate::snapshot::receiver::{ReceivedSnapshot, SnapshotReceiver};
use crate::types::{SnapshotMeta, Types, Vote};
use crate::wire::{AppendAnswer, Kind, decode, decode_append, decode_vote, encode};
use crate::{Mark, SharedHeartbeat};

/// Receives the messages for one replica.
pub(crate) struct Inbound {
    shard: ShardId,
    liveness: Arc<Liveness>,
    receiver: Arc<SnapshotReceiver>,
    /// Number of rejected appends of earlier terms.
    stale: AtomicU64,
    shared: Arc<SharedHeartbeat>,
    pub(crate) log: ShardLog,
    first_commit: OnceLock<Mark>,
    /// Whether this replica, while its log is empty, refuses the first entry and waits for a
    /// snapshot.
    snapshot_first: bool,
}

/// Checks that a node votes and leads only in its own name: a node that is mistaken about
/// its number must not act for another one.
fn check_sender(from: NodeId, vote: &Vote) -> io::Result<()> {
    if vote.leader_id.voted_for == from.0 {
        return Ok(());
    }
    Err(damaged(format!(
        "node {from} sent a message in the name of node {}",
        vote.leader_id.voted_for
    )))
}

impl Inbound {
    pub(crate) fn new(
        liveness: Arc<Liveness>,
        receiver: Arc<SnapshotReceiver>,
        log: ShardLog,
        shared: Arc<SharedHeartbeat>,
        snapshot_first: bool,
    ) -> Self {
        Self {
            shard: liveness.shard,
            liveness,
            receiver,
            stale: AtomicU64::new(0),
            shared,
            log,
            first_commit: OnceLock::new(),
            snapshot_first,
        }
    }

    /// Number of rejected appends of earlier terms.
    pub(crate) fn stale(&self) -> u64 {
        self.stale.load(Ordering::Relaxed)
    }

    /// The term of the first leader that reached this replica, and how far it had committed.
    pub(crate) fn first_commit(&self) -> Option<Mark> {
        self.first_commit.get().copied()
    }

    /// Handles a request of the replica on node `from`, and returns the response. An error becomes
    /// a `Refused` or `Declined` response with the reason as text.
    pub(crate) async fn handle(
        &self,
        from: NodeId,
        message: proto::RaftMessage,
    ) -> proto::RaftMessage {
        let asked = Kind::from_number(message.kind);
        let (kind, payload) = match self.answer(from, message).await {
            Ok((kind, payload)) => (kind, payload),
            Err(error) => {
                tracing::debug!(shard = %self.shard, %from, %error, "rejected a Raft message");
                let kind = match asked {
                    Some(Kind::Manifest | Kind::Chunks | Kind::Install) => Kind::Declined,
                    _ => Kind::Refused,
                };
                (kind, Bytes::from(error.to_string()))
            }
        };
        proto::RaftMessage {
            shard: self.shard.0,
            kind: kind as u32,
            payload,
            held: 0,
        }
    }

    async fn answer(&self, from: NodeId, message: proto::RaftMessage) -> io::Result<(Kind, Bytes)> {
        if message.shard != self.shard.0 {
            return Err(damaged(format!(
                "a message for shard {} arrived at shard {}",
                message.shard, self.shard
            )));
        }
        let kind = Kind::from_number(message.kind)
            .ok_or_else(|| damaged(format!("unknown kind of message {}", message.kind)))?;
        let bytes = message.payload;
        let raft = &self.liveness.raft;
        let answer = match kind {
            Kind::Append => {
                let request = decode_append(bytes)?;
                check_sender(from, &request.vote)?;
                let from_the_first = request.prev_log_id.is_none() && !request.entries.is_empty();
                if self.snapshot_first && from_the_first && self.log.is_empty() {
                    return Err(io::Error::other("this replica needs a snapshot first"));
                }
                if message.held > 0 {
                    let term = request.vote.leader_id.term;
                    let index = message.held;
                    self.shared.link.saw(from, self.shard, Mark { term, index });
                }
                without!(EpochCheck => {
                    let mut request = request;
                    let now = raft.with_raft_state(|state| *state.vote_ref()).await;
                    let now = now.map_err(io::Error::other)?;
                    if now > request.vote {
                        request.vote = now;
                    }
                    let answer = raft.append_entries(request).await;
                    let answer = AppendAnswer::of(&answer.map_err(io::Error::other)?);
                    return Ok((kind, encode(&answer)?));
                });
                let arrived = Instant::now();
                let commit = request.leader_commit.map(|commit| Mark {
                    term: request.vote.leader_id.term,
                    index: commit.index,
                });
                let answer = raft.append_entries(request).await;
                let answer = AppendAnswer::of(&answer.map_err(io::Error::other)?);
                if let AppendAnswer::HigherVote(vote) = &answer {
                    self.stale.fetch_add(1, Ordering::Relaxed);
                    tracing::info!(
                        shard = %self.shard, %from, %vote,
                        "rejected messages from a former leader: it was partitioned or paused, and will become a follower"
                    );
                } else {
                    if let Some(commit) = commit {
                        self.first_commit.get_or_init(|| commit);
                    }
                    self.liveness.note_append(arrived);
                }
                encode(&answer)
            }
            Kind::Vote | Kind::PreVote => {
                let own_vote = raft.metrics().borrow_watched().vote;
                let request = decode_vote(&bytes, own_vote)?;
                check_sender(from, &request.vote)?;
                if self.log.is_short(request.last_log_id.as_ref()) {
                    return Err(io::Error::other(
                        "the candidate lacks entries that this node once acknowledged",
                    ));
                }
                let has_leader = (self.liveness).has_shared_lease(&raft.metrics().borrow_watched());
                if has_leader && request.leadership_transfer_from.is_none() {
                    return Ok((kind, encode(&self.deny_vote().await?)?));
                }
                let answer = if kind == Kind::Vote {
                    raft.vote(request).await
                } else {
                    raft.pre_vote(request).await
                };
                encode(&answer.map_err(io::Error::other)?)
            }
            Kind::SharedHeartbeat => self.shared.answer(from, self.shard, &bytes),
            Kind::Manifest => {
                let part = decode_part(&bytes)?;
                check_sender(from, &part.step.vote)?;
                encode(&self.receiver.manifest(from, part).await?)
            }
            Kind::Chunks => {
                let (step, chunks) = decode_chunks(bytes)?;
                check_sender(from, &step.vote)?;
                encode(&self.receiver.chunks(from, &step, chunks).await?)
            }
            Kind::Install => {
                let step: Header = decode(&bytes)?;
                check_sender(from, &step.vote)?;
                let (meta, staged) = self.receiver.complete(from, &step).await?;
                encode(&self.install(step.vote, meta, staged).await?)
            }
            Kind::Transfer => {
                let request: TransferLeaderRequest<Types> = decode(&bytes)?;
                check_sender(from, request.from_leader())?;
                self.liveness
                    .note_transfer(request.from_leader().leader_id.term);
                let answer = raft.handle_transfer_leader(request).await;
                encode(&answer.map_err(io::Error::other)?)
            }
            Kind::Refused | Kind::Declined => Err(damaged("received an answer as a request")),
        };
        answer.map(|answer| (kind, answer))
    }

    /// Builds the denial that the engine would send to a candidate while the leader's lease lasts.
    async fn deny_vote(&self) -> io::Result<VoteResponse<Types>> {
        let denial = self.liveness.raft.with_raft_state(|state| {
            VoteResponse::new(state.vote_ref(), state.log_ids.last().copied(), false)
        });
        denial.await.map_err(io::Error::other)
    }

    async fn install(
        &self,
        vote: Vote,
        meta: SnapshotMeta,
        staged: ReceivedSnapshot,
    ) -> io::Result<SnapshotResponse<Types>> {
        let snapshot = SnapshotData::Received(staged);
        self.liveness
            .raft
            .install_full_snapshot(vote, Snapshot { meta, snapshot })
            .await
            .map_err(io::Error::other)
    }
}
