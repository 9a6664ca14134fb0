//! Answers the requests of other nodes.

use std::pin::pin;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_ports::EdgePort;
use folkmoot_replication::placement::Shard;
use folkmoot_transport::{Connection, FramedStream, PeerKind};
use folkmoot_wire::proto::{
    Clock, Done, FetchHead, FetchStandings, GossipPacket, GroupHead, JoinReply, MediaReply, Moved,
    NodeReply, NodeRequest, Outcomes, Propose, RaftMessage, Standing, Standings, StreamOpen,
    node_reply, node_request, stream_open,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId, limits};
use prost::Message;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::answerers::Questions;
use crate::cluster_port::NodePort;
use crate::cluster_port::absent::AbsentUsers;
use crate::deps::{HttpSessions, Joins, StatusSource};
use crate::health::vote_eligibility::VoteEligibility;
use crate::join::join_server;
use crate::peers::compression::packed;
use crate::peers::rpc_client::write_frames;
use crate::peers::tunnel_server::TunnelServer;
use crate::replica::encoded_commands::EncodedCommands;
use crate::replica::local_replica::hand_over;
use crate::replica::proposal_batcher::NotDone;
use crate::server::{follow_server, lane_server};
use crate::shared::Shared;
use crate::signals::SignalRouter;

/// Maximum number of concurrently handled requests of one stream. Further requests wait in the
/// stream.
const AT_ONCE: usize = 256;
/// Maximum number of answers in the write queue. If the queue is full, the handlers wait.
const ANSWERS: usize = 1_024;

/// The channel that passes received state packets to gossip, each with its sender.
pub type StatePackets = mpsc::Sender<(NodeId, Bytes)>;

/// Answers the requests of other nodes.
pub struct RpcServer {
    pub(crate) shared: Arc<Shared>,
    pub packets: StatePackets,
    /// Admits new nodes.
    pub joins: Arc<dyn Joins>,
    pub status: Arc<dyn StatusSource>,
    pub port: Arc<NodePort>,
    pub signals: Arc<SignalRouter>,
    pub absent: Arc<AbsentUsers>,
    pub edge_port: Weak<dyn EdgePort>,
    pub http_sessions: Arc<OnceLock<Weak<dyn HttpSessions>>>,
    pub questions: Arc<Questions>,
    pub vote_eligibility: Arc<VoteEligibility>,
    pub tunnels: TunnelServer,
    /// The tasks that serve connections.
    pub tasks: TaskTracker,
    /// Ends all connections.
    pub stop: CancellationToken,
}

/// Closes the connection of a peer whose certificate does not prove that it is the node.
fn refuse(node: NodeId, connection: &dyn Connection) {
    let why = "this node does not know the peer's number, or knows another key for it";
    tracing::warn!(node = node.0, from = %connection.remote(), "refused a connection: {why}");
    connection.close(Code::WrongCluster as u32, why);
}

impl RpcServer {
    /// Serves a connection of another node, or of one that wants to join, in a task.
    pub fn accept(self: &Arc<Self>, connection: Arc<dyn Connection>) {
        match *connection.peer() {
            PeerKind::Node { node, .. } => {
                self.tasks
                    .spawn(Arc::clone(self).connection(node, connection));
            }
            PeerKind::Joiner => {
                self.tasks
                    .spawn(join_server::serve(Arc::clone(&self.joins), connection));
            }
            PeerKind::Client | PeerKind::Edge => {}
        }
    }

    /// Serves one connection until it ends. Closes it when the other node leaves the cluster: that
    /// node's certificate stays valid, so TLS would not stop it.
    async fn connection(self: Arc<Self>, from: NodeId, connection: Arc<dyn Connection>) {
        if !self.admits(from, &*connection).await {
            return refuse(from, &*connection);
        }
        let mut distrusted = pin!(self.wait_until_distrusted(from, &*connection));
        let mut left = pin!(self.wait_until_left(from));
        loop {
            tokio::select! {
                biased;
                () = self.stop.cancelled() => return,
                () = &mut left => {
                    let why = match self.shared.view.placement().has_left_with_region(from) {
                        true => crate::view::REGION_REMOVED,
                        false => "this node has left the cluster",
                    };
                    return connection.close(Code::Forbidden as u32, why);
                }
                () = &mut distrusted => return refuse(from, &*connection),
                stream = connection.accept() => match stream {
                    Ok(Some(stream)) => {
                        tokio::spawn(Arc::clone(&self).stream(from, stream));
                    }
                    _ => return,
                },
            }
        }
    }

    /// Whether the connection's key is accepted for the node `from`. Waits briefly before it
    /// refuses, because this node may not have heard of a new node yet.
    async fn admits(&self, from: NodeId, connection: &dyn Connection) -> bool {
        let Some(key) = connection.peer_key() else {
            return true;
        };
        let view = &self.shared.view;
        let accepted = view.wait_until(|| view.accepts(self.shared.me, from, key));
        let accepted = timeout(limits::RPC_DEADLINE, accepted);
        matches!(self.stop.run_until_cancelled(accepted).await, Some(Ok(())))
    }

    /// Waits until the connection's key is no longer accepted for the node `from`.
    async fn wait_until_distrusted(&self, from: NodeId, connection: &dyn Connection) {
        let Some(key) = connection.peer_key() else {
            return std::future::pending().await;
        };
        let is_refused = || !self.shared.view.accepts(self.shared.me, from, key);
        self.shared.view.wait_until(is_refused).await;
    }

    /// Waits until a node has left the cluster, and a moment longer, so that the node can
    /// learn this.
    async fn wait_until_left(&self, node: NodeId) {
        if !self.shared.view.has_left(node) {
            self.shared.view.wait_until_left(node).await;
            sleep(limits::LEFT_GRACE).await;
        }
    }

    async fn stream(self: Arc<Self>, from: NodeId, stream: FramedStream) {
        let (stop, serve) = (self.stop.clone(), Arc::clone(&self));
        let work = self.tunnels.stream(from, stream, |from, stream, open| {
            serve.opened(from, stream, open)
        });
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            () = work => {}
        }
    }

    /// Serves a stream according to the kind that its first frame, `open`, names.
    async fn opened(self: Arc<Self>, from: NodeId, mut stream: FramedStream, open: StreamOpen) {
        let far = open.packed;
        if far {
            let Ok(unpacked) = packed(stream) else { return };
            stream = unpacked;
        }
        match open.what {
            Some(stream_open::What::Rpc(_)) => self.calls(from, stream, far).await,
            Some(stream_open::What::Lane(_)) => {
                let replicas = &self.shared.local_replicas;
                let submit = |shard, commands, caller| replicas.submit(shard, commands, caller);
                lane_server::serve(stream, far, submit).await;
            }
            Some(stream_open::What::Follow(_)) => {
                follow_server::serve(Arc::clone(&self.shared.feeds), stream, far).await;
            }
            Some(stream_open::What::Gossip(_)) => self.gossip(from, stream).await,
            // The tunnel server has handled these streams.
            Some(stream_open::What::Via(_) | stream_open::What::Tunnel(_)) | None => {}
        }
    }

    /// Answers the RPC requests of one stream concurrently. `far`: the caller is in another region.
    async fn calls(self: Arc<Self>, from: NodeId, stream: FramedStream, far: bool) {
        let FramedStream { tx, mut rx } = stream;
        let (answers, queue) = mpsc::channel::<Bytes>(ANSWERS);
        let writer = tokio::spawn(write_frames(queue, tx, far));
        let places = Arc::new(Semaphore::new(AT_ONCE));
        while let Ok(Some(frame)) = rx.recv().await {
            let Ok(request) = NodeRequest::decode(frame) else {
                break;
            };
            let Ok(place) = Arc::clone(&places).acquire_owned().await else {
                break;
            };
            let (serve, answers) = (Arc::clone(&self), answers.clone());
            let work = async move {
                let id = request.id;
                let reply = serve
                    .answer(from, request)
                    .await
                    .unwrap_or_else(|fault| node_reply::Reply::Error(fault.into()));
                let reply = NodeReply {
                    id,
                    reply: Some(reply),
                };
                let _ = answers.send(reply.encode_to_vec().into()).await;
                drop(place);
            };
            // The first poll puts a proposal into the shard's queue, so proposals keep
            // their order.
            let mut work = Box::pin(work);
            if futures_util::poll!(work.as_mut()).is_pending() {
                tokio::spawn(work);
            }
        }
        writer.abort();
    }

    async fn answer(&self, from: NodeId, request: NodeRequest) -> Result<node_reply::Reply, Fault> {
        let what = request.request.ok_or(Code::UnknownRequest)?;
        let changes = matches!(
            what,
            node_request::Request::MetaCommand(_) | node_request::Request::Join(_)
        );
        if changes && self.shared.view.has_left(from) {
            return Err(Code::Forbidden.into());
        }
        let reads = &self.shared.reads;
        match what {
            node_request::Request::Raft(message) => self.raft(from, message).await,
            node_request::Request::Propose(propose) => {
                // The caller stops waiting after its deadline. Without this timeout, a shard
                // without a quorum would block the stream.
                let within = Duration::from_millis(request.deadline_ms.into());
                let proposed = timeout(within, self.propose(propose)).await;
                proposed.unwrap_or_else(|_| Err(Code::Deadline.into()))
            }
            node_request::Request::FetchLog(fetch) => {
                let (shard, group) = self.target(fetch.shard, &fetch.group, fetch.as_voter)?;
                let slice = self.shared.fetch_log(shard.place(group), &fetch).await;
                self.unless_moved(&shard, &group, slice.map(node_reply::Reply::Log))
            }
            node_request::Request::FetchRows(fetch) => {
                let (shard, group) = self.target(fetch.shard, &fetch.group, fetch.as_voter)?;
                let page = reads.fetch_rows(&shard.place(group), &fetch);
                self.unless_moved(&shard, &group, page.map(node_reply::Reply::Rows))
            }
            node_request::Request::FindMembers(find) => {
                let (shard, group) = self.target(find.shard, &find.group, find.as_voter)?;
                let page = reads.find_members(&shard.place(group), find);
                self.unless_moved(&shard, &group, page.map(node_reply::Reply::Members))
            }
            node_request::Request::CountReaders(asked) => {
                let (shard, group) = self.target(asked.shard, &asked.group, asked.as_voter)?;
                let counts = reads.count_readers(&shard.place(group), &asked);
                self.unless_moved(&shard, &group, counts.map(node_reply::Reply::ReaderCounts))
            }
            node_request::Request::FindReaders(asked) => {
                let (shard, group) = self.target(asked.shard, &asked.group, asked.as_voter)?;
                let page = reads.page_of_readers(&shard.place(group), asked);
                self.unless_moved(&shard, &group, page.map(node_reply::Reply::Members))
            }
            node_request::Request::FetchMessages(fetch) => {
                let wanted = fetch.wanted.as_ref().ok_or(Code::Invalid)?;
                let (shard, group) = self.target(fetch.shard, &wanted.group, fetch.as_voter)?;
                let found = self.shared.fetch_messages(shard.place(group), &fetch).await;
                self.unless_moved(&shard, &group, found.map(node_reply::Reply::Messages))
            }
            node_request::Request::FetchThreads(fetch) => {
                let (shard, group) = self.target(fetch.shard, &fetch.group, fetch.as_voter)?;
                let found = reads.threads(&shard.place(group), &fetch);
                self.unless_moved(&shard, &group, found.map(node_reply::Reply::Threads))
            }
            node_request::Request::ScanGroups(scan) => {
                let shard = self.shard(ShardId(scan.shard))?;
                self.may_answer(&shard, true)?;
                let owned = self.shared.local_replicas.kept(shard.id);
                let found = reads.scan_groups(&shard, owned, &scan)?;
                Ok(node_reply::Reply::ScannedGroups(found))
            }
            node_request::Request::LookUpUser(wanted) => {
                self.may_answer(&self.shard(ShardId(wanted.shard))?, true)?;
                Ok(node_reply::Reply::User(reads.user(&wanted)?))
            }
            node_request::Request::ReconcileRows(asked) => {
                let (shard, group) = self.target(asked.shard, &asked.group, false)?;
                let diff = reads.reconcile(&shard.place(group), &asked).await;
                self.unless_moved(&shard, &group, diff.map(node_reply::Reply::RowDiff))
            }
            node_request::Request::FetchHead(fetch) => self.head(&fetch),
            node_request::Request::FetchStandings(fetch) => self.standings(&fetch),
            node_request::Request::Tentative(news) => Ok(node_reply::Reply::Held(
                self.port.store_and_forward.receive(news).await?,
            )),
            node_request::Request::Presence(news) => self.port.presences.answer(from, &news),
            node_request::Request::PresenceStates(states) => {
                self.port.presences.forward_push(&self.edge_port, &states)
            }
            node_request::Request::Signals(request) => {
                self.signals.answer(&self.edge_port, from, request).await
            }
            node_request::Request::Visit(visit) => self.port.meetings.answer(visit),
            node_request::Request::AbsentNews(news) => self.absent.answer(news),
            node_request::Request::NetworkMedians(told) => {
                if let Some(edge_port) = self.edge_port.upgrade() {
                    edge_port.network_medians(&told);
                }
                Ok(node_reply::Reply::Done(Done {}))
            }
            node_request::Request::Media(request) => {
                let edge_port = self.edge_port.upgrade().ok_or(Code::Unavailable)?;
                let media = edge_port.media().ok_or(Code::Unavailable)?;
                let what = Some(media.answer(request).await?);
                Ok(node_reply::Reply::Media(MediaReply { what }))
            }
            node_request::Request::Call(request) => {
                let edge_port = self.edge_port.upgrade().ok_or(Code::Unavailable)?;
                let calls = edge_port.calls().ok_or(Code::Unavailable)?;
                Ok(node_reply::Reply::Call(calls.answer(request).await?))
            }
            node_request::Request::HttpSession(request) => {
                let sessions = self.http_sessions.get().and_then(Weak::upgrade);
                let sessions = sessions.ok_or(Code::Gone)?;
                Ok(node_reply::Reply::HttpSession(
                    sessions.answer(request).await?,
                ))
            }
            node_request::Request::Question(question) => Ok(node_reply::Reply::Answer(
                self.questions.answer(question).await?,
            )),
            node_request::Request::FetchCaKey(_) => self
                .joins
                .ca_key_for(from, None)
                .map(node_reply::Reply::CaKey),
            node_request::Request::FetchKeyOfCa(certificate) => {
                let key = self.joins.ca_key_for(from, Some(&certificate[..]));
                key.map(node_reply::Reply::CaKey)
            }
            node_request::Request::FetchMeta(fetch) => Ok(self.shared.meta.answer(fetch).await),
            node_request::Request::MetaCommand(command) => Ok(node_reply::Reply::MetaOutcome(
                self.shared.meta.propose(command).await?,
            )),
            node_request::Request::LeadShard(lead) => {
                let raft = self.shared.raft_of(ShardId(lead.shard));
                hand_over(raft, NodeId(lead.to)).await?;
                Ok(node_reply::Reply::Done(Done {}))
            }
            node_request::Request::PeerState(asked) => Ok(node_reply::Reply::PeerState(
                self.vote_eligibility
                    .answer_peer_state(from, &asked)
                    .await?,
            )),
            node_request::Request::ReadClock(_) => Ok(node_reply::Reply::Clock(Clock {
                wall_ms: self.shared.stamps.wall_ms(),
                system_ms: self.shared.stamps.system_ms(),
            })),
            node_request::Request::Status(asked) if asked.only_votes => {
                Ok(node_reply::Reply::Status(self.status.votes()))
            }
            node_request::Request::Status(_) => Ok(node_reply::Reply::Status(self.status.status())),
            node_request::Request::ListGroups(list) => {
                let placement = self.shared.view.placement();
                Ok(node_reply::Reply::GroupHeads(
                    reads.list(&placement, &list, "")?,
                ))
            }
            node_request::Request::Join(join) => Ok(node_reply::Reply::Joined(
                self.joins
                    .admit(join)
                    .await
                    .unwrap_or_else(|fault| JoinReply {
                        error: Some(fault.into()),
                        ..JoinReply::default()
                    }),
            )),
        }
    }

    async fn raft(&self, from: NodeId, message: RaftMessage) -> Result<node_reply::Reply, Fault> {
        let shard = ShardId(message.shard);
        let Some(raft) = self.shared.raft_of(shard) else {
            return Err(Fault::new(
                Code::Unavailable,
                format!("this node has no replica of shard {shard}"),
            ));
        };
        if !self.has_replica(from, shard, &raft) {
            let detail = format!("node {from} has no replica of shard {shard}");
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(node_reply::Reply::Raft(raft.handle(from, message).await))
    }

    /// Whether a node has a replica of a shard according to either the placement or the shard's
    /// Raft membership, since each can be outdated on this node. Also true if the placement does
    /// not know the node or the shard. The check is needed because Raft itself trusts every sender.
    fn has_replica(&self, node: NodeId, shard: ShardId, raft: &RaftShard) -> bool {
        let placement = self.shared.view.placement();
        let placed = placement.shard(shard);
        let is_newer = placement.node(node).is_none();
        if is_newer || placed.is_none_or(|placed| placed.replicas.contains(&node)) {
            return true;
        }
        let members = raft.membership();
        members.voters.contains(&node) || members.learners.contains(&node)
    }

    async fn propose(&self, propose: Propose) -> Result<node_reply::Reply, Fault> {
        if propose.commands.len() > limits::BATCH_COMMANDS {
            return Err(Code::TooLarge.into());
        }
        let (shard, commands) = (
            ShardId(propose.shard),
            EncodedCommands::new(&propose.commands),
        );
        match self.shared.local_replicas.propose(shard, commands).await {
            Ok(outcomes) => Ok(node_reply::Reply::Outcomes(Outcomes { outcomes })),
            Err(NotDone::NotLeader(hint)) => Ok(node_reply::Reply::NotLeader(hint)),
            Err(NotDone::Fault(fault)) => Err(fault),
        }
    }

    async fn gossip(&self, from: NodeId, mut stream: FramedStream) {
        while let Ok(Some(frame)) = stream.rx.recv().await {
            let Ok(packet) = GossipPacket::decode(frame) else {
                return;
            };
            // A packet may be lost when the queue is full, because gossip repeats itself.
            let _ = self.packets.try_send((from, packet.payload));
        }
    }
}

type Reply = Result<node_reply::Reply, Fault>;

/// The error for a request about a shard that is not in this node's placement.
fn unknown() -> Fault {
    Fault::new(Code::Unavailable, "this node does not know the shard yet")
}

impl RpcServer {
    /// Resolves the shard and the group of a request. Shard 0 means the shard in which the group
    /// was created. Also checks the request with [`Self::may_answer`].
    fn target(&self, shard: u32, group: &Bytes, as_voter: bool) -> Result<(Shard, GroupId), Fault> {
        let group = GroupId::from_slice(group)
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        let shard = match shard {
            0 => {
                let placement = self.shared.view.placement();
                placement.birth_shard(&group).cloned().ok_or_else(unknown)?
            }
            shard => self.shard(ShardId(shard))?,
        };
        self.may_answer(&shard, as_voter)?;
        Ok((shard, group))
    }

    fn shard(&self, shard: ShardId) -> Result<Shard, Fault> {
        let placement = self.shared.view.placement();
        placement.shard(shard).cloned().ok_or_else(unknown)
    }

    /// If the request asks for a voter's answer (`as_voter`), checks that this node is a voter of
    /// the shard with a complete replica and a valid lease.
    fn may_answer(&self, shard: &Shard, as_voter: bool) -> Result<(), Fault> {
        if !as_voter {
            return Ok(());
        }
        if shard.voters.contains(&self.shared.me)
            && self.shared.local_replicas.kept(shard.id).is_some()
        {
            // A voter without a valid lease may be partitioned together with the caller.
            return self.shared.leases.check(shard.id);
        }
        Err(Fault::new(
            Code::Unavailable,
            "this node does not vote on the shard: ask one of its voters",
        ))
    }

    /// The reply, or `Moved` if the group has left the shard. This check comes after the
    /// read, which proves that the data came from the home.
    fn unless_moved(&self, shard: &Shard, group: &GroupId, reply: Reply) -> Reply {
        match self.moved(shard, group)? {
            Some(moved) => Ok(node_reply::Reply::Moved(moved)),
            None => reply,
        }
    }

    fn moved(&self, shard: &Shard, group: &GroupId) -> Result<Option<Moved>, Fault> {
        self.shared
            .reads
            .moved(shard, group, self.shared.local_replicas.kept(shard.id))
    }

    /// Answers `fetch` for each of its groups: with the head, and the user's read cursor and
    /// mentions, or with the newest message if `fetch.activity` is set.
    fn standings(&self, fetch: &FetchStandings) -> Reply {
        if fetch.groups.len() > crate::cluster_port::read_states::groups_per_request(fetch.inbox) {
            return Err(Code::TooLarge.into());
        }
        let shard = self.shard(ShardId(fetch.shard))?;
        self.may_answer(&shard, fetch.as_voter)?;
        let user = UserId::from_slice(&fetch.user)
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        let groups = fetch.groups.iter().map(|group| GroupId::from_slice(group));
        let groups: Vec<GroupId> = groups
            .collect::<Result<_, _>>()
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        let mut standings = Vec::with_capacity(groups.len());
        if let Some(query) = &fetch.activity {
            let read = self.shared.reads.activities(&shard, user, &groups, query)?;
            let keeps = self.shared.local_replicas.kept(shard.id);
            for (group, activity) in groups.iter().zip(read) {
                standings.push(Standing {
                    moved: self.shared.reads.moved(&shard, group, keeps)?.is_some(),
                    activity: Some(activity),
                    ..Standing::default()
                });
            }
            return Ok(node_reply::Reply::Standings(Standings { standings }));
        }
        let read = self
            .shared
            .reads
            .read_states(&shard, &user, &groups, fetch.inbox);
        // As in `unless_moved`: one check after all reads is enough.
        let keeps = self.shared.local_replicas.kept(shard.id);
        let mut runs = 0;
        for (group, read) in groups.iter().zip(read) {
            let read = read?;
            let own_runs = read.recalls.messages.len() + read.recalls.at_all.len();
            runs += own_runs;
            let has_runs = own_runs > 0 && runs <= limits::RECALL_RUNS_SENT;
            standings.push(match self.shared.reads.moved(&shard, group, keeps)? {
                Some(_) => Standing {
                    moved: true,
                    ..Standing::default()
                },
                None => Standing {
                    head: read.head,
                    cursor: read.cursor,
                    moved: false,
                    mentions: read.mentions,
                    recalls: has_runs.then_some(read.recalls),
                    inbox: read.inbox.map(|inbox| *inbox),
                    activity: None,
                },
            });
        }
        Ok(node_reply::Reply::Standings(Standings { standings }))
    }

    fn head(&self, fetch: &FetchHead) -> Reply {
        let (shard, group) = self.target(fetch.shard, &fetch.group, fetch.as_voter)?;
        let reply = node_reply::Reply::Head(GroupHead {
            group: fetch.group.clone(),
            head: self.shared.reads.head(&shard.place(group))?,
            home: Some(self.shared.reads.home(&shard, &group)?),
        });
        self.unless_moved(&shard, &group, Ok(reply))
    }
}
