//! openraft's network, implemented with a [`RaftLink`].

mod snapshot_sender;

use std::future::Future;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::{NodeId, ShardId, proto};
use futures_util::Stream;
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{
    NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable,
};
use openraft::network::{RPCOption, RPCTypes, stream_append_sequential};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{OptionalSend, RaftNetworkFactory, RaftNetworkV2};
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::append_pacer::{SpareFollower, pace};
use crate::applier::{Snapshot, SnapshotData};
use crate::codec::damaged;
use crate::log::ShardLog;
use crate::snapshot::stats::SnapshotCounters;
use crate::types::{Types, Vote};
use crate::wire::{AppendAnswer, Kind, decode, encode, encode_append, encode_vote};
use crate::{Inspector, LinkError, Mark, RaftLink, RaftOptions};

type RpcError = RPCError<Types>;

/// Creates the connections to the other replicas of one shard.
#[derive(Clone)]
pub(crate) struct Network {
    pub(crate) shard: ShardId,
    me: NodeId,
    link: Arc<dyn RaftLink>,
    log: ShardLog,
    pub(crate) inspector: Arc<dyn Inspector>,
    pub(crate) counters: Arc<SnapshotCounters>,
    pub(crate) call_deadline: Duration,
    pub(crate) install_deadline: Duration,
    pub(crate) part_bytes: usize,
    /// Number of snapshot transfers that have started.
    pub(crate) transfers: Arc<AtomicU64>,
    spare: SpareFollower,
}

impl Network {
    pub(crate) fn new(
        shard: ShardId,
        me: NodeId,
        link: Arc<dyn RaftLink>,
        log: ShardLog,
        inspector: Arc<dyn Inspector>,
        counters: Arc<SnapshotCounters>,
        options: &RaftOptions,
    ) -> Self {
        Self {
            shard,
            me,
            link,
            log,
            inspector,
            counters,
            call_deadline: options.call_deadline,
            install_deadline: options.install_deadline,
            part_bytes: options.part_bytes,
            transfers: Arc::default(),
            spare: SpareFollower::new(options.commit_wait),
        }
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = PeerClient;

    async fn new_client(&mut self, target: u32, _: &openraft::impls::EmptyNode) -> PeerClient {
        // The followers have changed, or this node has just begun to lead.
        self.spare.dismiss();
        PeerClient {
            network: self.clone(),
            to: NodeId(target),
        }
    }
}

/// Sends messages to one replica.
pub(crate) struct PeerClient {
    pub(crate) network: Network,
    pub(crate) to: NodeId,
}

fn broken(error: &io::Error) -> RpcError {
    NetworkError::new(error).into()
}

impl PeerClient {
    /// Reports to the link that the peer has stored on disk its vote of `term`, and its log up to
    /// `index`.
    fn saw(&self, term: u64, index: u64) {
        let (to, shard) = (self.to, self.network.shard);
        self.network.link.saw(to, shard, Mark { term, index });
    }

    /// Like `ask`, but also reports `held`: the index up to which this leader has its own log on
    /// disk. 0 reports nothing.
    async fn exchange<T: DeserializeOwned>(
        &self,
        kind: Kind,
        action: RPCTypes,
        payload: io::Result<Bytes>,
        held: u64,
        deadline: Duration,
    ) -> Result<T, RpcError> {
        let timed_out = || {
            RpcError::Timeout(Timeout {
                action,
                id: self.network.me.0,
                target: self.to.0,
                timeout: deadline,
            })
        };
        let message = proto::RaftMessage {
            shard: self.network.shard.0,
            kind: kind as u32,
            payload: payload.map_err(|error| broken(&error))?,
            held,
        };
        // The link enforces the same deadline. This timeout is a safeguard in case it does not.
        let call = self.network.link.call(self.to, message, deadline);
        let answer = match tokio::time::timeout(deadline, call).await {
            Err(_) | Ok(Err(LinkError::Timeout(_))) => return Err(timed_out()),
            Ok(Err(error @ LinkError::Unreachable(_))) => {
                return Err(Unreachable::new(&error).into());
            }
            Ok(Err(error @ LinkError::Broken(_))) => return Err(NetworkError::new(&error).into()),
            Ok(Ok(answer)) => answer,
        };
        let why = || String::from_utf8_lossy(&answer.payload).into_owned();
        match Kind::from_number(answer.kind) {
            // The node is reachable but cannot answer (not started, stopped, busy):
            // `Unreachable` makes the engine wait before the next attempt.
            Some(Kind::Refused | Kind::Declined) => Err(Unreachable::from_string(why()).into()),
            Some(of) if of == kind && answer.shard == self.network.shard.0 => {
                decode(&answer.payload).map_err(|error| broken(&error))
            }
            _ => Err(broken(&damaged("the answer belongs to another request"))),
        }
    }

    /// Sends one request, and decodes the response.
    pub(crate) async fn ask<T: DeserializeOwned>(
        &self,
        kind: Kind,
        action: RPCTypes,
        payload: io::Result<Bytes>,
        deadline: Duration,
    ) -> Result<T, RpcError> {
        self.exchange(kind, action, payload, 0, deadline).await
    }
}

impl RaftNetworkV2<Types> for PeerClient {
    type SnapshotData = SnapshotData;

    /// Sends one request after the other, as openraft's default does, but merges requests that can
    /// be delayed.
    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<Types>, RpcError>>, RpcError>>
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + OptionalSend + Unpin + 'static,
    {
        let requests = pace(requests, self.to, self.network.spare.clone());
        stream_append_sequential(self, requests, option)
    }

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendResult<Types>, RpcError> {
        // A late heartbeat is useless; late entries are still useful.
        let deadline = if request.entries.is_empty() {
            option.soft_ttl()
        } else {
            self.network.call_deadline
        };
        let payload = encode_append(&request);
        let action = RPCTypes::AppendEntries;
        let term = request.vote.leader_id.term;
        let held = self.network.log.durable_index_in(term);
        let sent = Instant::now();
        let answer: AppendAnswer = self
            .exchange(Kind::Append, action, payload, held, deadline)
            .await?;
        let result = answer.result_of(&request).map_err(|error| broken(&error))?;
        if let Ok(last) = result {
            self.saw(term, last.map_or(0, |last| last.index));
            if let Some(last) = last.filter(|_| !request.entries.is_empty()) {
                self.network.spare.acknowledged(self.to, last, sent);
            }
        }
        Ok(result)
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RpcError> {
        let payload = encode_vote(&request);
        let answer: VoteResponse<Types> = self
            .ask(Kind::Vote, RPCTypes::Vote, payload, option.soft_ttl())
            .await?;
        if answer.vote_granted && answer.vote == request.vote {
            self.saw(request.vote.leader_id.term, 0);
        }
        Ok(answer)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RpcError> {
        let payload = encode_vote(&request);
        self.ask(Kind::PreVote, RPCTypes::PreVote, payload, option.soft_ttl())
            .await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            sent = self.send_snapshot(vote, snapshot) => sent,
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RpcError> {
        let payload = encode(&request);
        self.ask(
            Kind::Transfer,
            RPCTypes::TransferLeader,
            payload,
            option.soft_ttl(),
        )
        .await
    }
}
