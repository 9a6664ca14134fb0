//! Three nodes of one region with real stores, on a simulated network.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_chat::applied;
use folkmoot_chat::rows::digest_key;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::deps::{GossipParts, Parts, next_start};
use folkmoot_cluster::environment::{Clock, SeededRandom, Threads};
use folkmoot_cluster::join::{Authority, JoinToken, Joining, Numeric, ask};
use folkmoot_cluster::peers::rpc_client::Class;
use folkmoot_consensus::{RaftOptions, entry_author};
use folkmoot_edge::{Auth, DailyLimits, EdgeOptions, Grant, SigningKey, UserLimits, issue};
use folkmoot_gossip::{Datagrams, Keyring, StateKind, SwimConfig};
use folkmoot_node_core::node::{Node, NodeParts};
use folkmoot_replication::reconcile::RowSums;
use folkmoot_storage::{
    CheckpointOptions, CommitOptions, Direction, Indexed, MemoryRegions, RocksOptions, RocksStore,
    Store, Table, TaskCommit, WriteBack, keys,
};
use folkmoot_transport::sim::{Delivered, Delivery, SIM_CA, SimDatagrams, SimNet, SimOptions};
use folkmoot_transport::{Connection, Dial};
use folkmoot_wire::proto::{
    CommandBatch, InitCluster, JoinRequest, MetaCommand, MetaState, NodeRecord, meta_command,
};
use folkmoot_wire::{Fault, NodeId, limits, version};
use prost::Message;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

use crate::sync_counter::SyncCounter;

pub const COUNT: usize = 3;

pub const REGION: &str = "west";
/// The region of the nodes that [`Nodes::with_far_node`] and [`Nodes::with_far_region`] add.
pub const FAR_REGION: &str = "east";
/// The number of the first host that is no node.
const FIRST_CLIENT: usize = 100;
const CLUSTER: [u8; 16] = [1; 16];
/// Its id, and the key.
const GOSSIP_KEY: [u8; 33] = [1; 33];
const TOKEN_SECRET: [u8; 32] = [7; 32];
/// The id of the key of tokens, their issuer and their audience.
const TOKEN_NAME: &str = "test";
const START_MS: u64 = 1_800_000_000_000;
const LATENCY: Duration = Duration::from_millis(1);
const SYNC: Duration = Duration::from_millis(2);
/// The bytes of a stored Raft entry before its payload.
const ENTRY_HEADER: usize = 14;

pub struct Nodes {
    net: SimNet,
    clock: Arc<VirtualClock>,
    folder: TempDir,
    running: Vec<(Arc<Node>, Arc<WriteBack>)>,
    journal_commits: Vec<Arc<TaskCommit>>,
    journal_syncs: Arc<AtomicU64>,
    follows_people: bool,
    /// The memory of the next node for groups from another jurisdiction, in bytes.
    memory_abroad: u64,
    bytes_to_far_region: Arc<AtomicU64>,
}

impl Nodes {
    pub async fn start() -> Self {
        Self::with_shards(limits::SHARDS_PER_REGION).await
    }

    pub async fn with_shards(shards: u32) -> Self {
        Self::with(shards, false).await
    }

    /// Adds a node in another region, which has the number [`COUNT`]. Groups follow their people.
    pub async fn with_far_node() -> Self {
        let mut nodes = Self::with(1, true).await;
        nodes.join(COUNT, FAR_REGION).await;
        sleep(Duration::from_secs(30)).await;
        nodes
    }

    /// Adds `count` nodes in another region, from the number [`COUNT`] on, each with this many
    /// bytes for groups from another jurisdiction.
    pub async fn with_far_region(count: usize, memory_abroad: u64) -> Self {
        let mut nodes = Self::with(1, false).await;
        nodes.memory_abroad = memory_abroad;
        for number in COUNT..COUNT + count {
            nodes.join(number, FAR_REGION).await;
        }
        sleep(Duration::from_secs(30)).await;
        nodes
    }

    async fn with(shards: u32, follows_people: bool) -> Self {
        let bytes_to_far_region = Arc::<AtomicU64>::default();
        let crossed = Arc::clone(&bytes_to_far_region);
        let observe = move |delivery: &Delivery<'_>| {
            let is_to_far = (ip(COUNT)..ip(FIRST_CLIENT)).contains(&delivery.to.ip());
            if delivery.what == Delivered::Frame && delivery.from.ip() < ip(COUNT) && is_to_far {
                crossed.fetch_add(delivery.bytes.len() as u64, Ordering::Relaxed);
            }
        };
        let mut nodes = Self {
            net: SimNet::observed(|_, _| LATENCY, Box::new(observe)),
            clock: Arc::new(VirtualClock(Instant::now())),
            folder: TempDir::new().unwrap(),
            running: Vec::new(),
            journal_commits: Vec::new(),
            journal_syncs: Arc::default(),
            follows_people,
            memory_abroad: u64::MAX,
            bytes_to_far_region,
        };
        let init = InitCluster {
            apply_version: version::APPLY,
            cluster: Bytes::from_static(&CLUSTER),
            name: "test".into(),
            first: Some(record(0, REGION)),
            shards,
            voters: COUNT as u32,
            ..InitCluster::default()
        };
        let found = MetaCommand {
            now_ms: START_MS,
            op: Some(meta_command::Op::Init(init)),
        };
        nodes
            .add(NodeId(1), REGION, MetaState::default(), Some(found))
            .await;
        for number in 1..COUNT {
            nodes.join(number, REGION).await;
        }
        // Voters are added, and leaders spread.
        sleep(Duration::from_secs(30)).await;
        let placement = nodes.running[0].0.cluster.view.placement();
        assert!(placement.shards().all(|it| it.voters.len() == COUNT));
        nodes
    }

    async fn join(&mut self, number: usize, region: &str) {
        let token = JoinToken::generate(SIM_CA, &SeededRandom::new(number as u64));
        let founder = &self.running[0].0.cluster;
        let admitted = founder.admit(&token, region, limits::JOIN_TOKEN_TTL, None);
        admitted.await.unwrap();
        let request = JoinRequest {
            token: token.secret().to_owned(),
            node: Some(record(number, region)),
            csr: format!("key {number}").into(),
            ..JoinRequest::default()
        };
        let host = self.net.host(ip(number), None, SimOptions::default());
        let founder = [quic(0).to_string()];
        let reply = ask(&host, &Numeric, &founder, token.ca, &request).await;
        let reply = reply.unwrap();
        self.add(NodeId(reply.node), region, reply.meta.unwrap(), None)
            .await;
    }

    async fn add(&mut self, me: NodeId, region: &str, meta: MetaState, found: Option<MetaCommand>) {
        let number = self.running.len();
        let folder = self.folder.path().join(number.to_string());
        let files = Arc::new(RocksStore::open(folder, &RocksOptions::default()).unwrap());
        let journal = Arc::new(files.open_journal().unwrap());
        let journal_commit = commit_of(Arc::new(SyncCounter {
            store: journal.clone(),
            syncs: Arc::clone(&self.journal_syncs),
        }));
        self.journal_commits.push(Arc::clone(&journal_commit));
        let write_back = WriteBack::over(files.clone(), CheckpointOptions::default());
        let memory = MemoryRegions::over(write_back.clone(), self.memory_abroad);
        let store = Indexed::over(memory.clone()).unwrap();
        let (store, sums) = RowSums::over(store, digest_key(&CLUSTER));
        let commit = commit_of(store.clone());
        let weak = Arc::<TaskCommit>::downgrade(&commit);
        tokio::spawn(write_back.clone().run_checkpoints(weak));
        let identity = Some((me, region));
        let host = self.net.host(ip(number), identity, SimOptions::default());
        let listener = Arc::new(host.listen(quic(number).port()).unwrap());
        let socket = self.net.datagrams(gossip(number), Box::new(|| false));
        let gossip = GossipParts {
            datagrams: Arc::new(GossipSocket(socket.unwrap())),
            addr: gossip(number),
            quic: quic(number),
            keyring: Keyring::new(1, [(1, [1; 32].into())]).unwrap(),
            seeds: (0..number).map(gossip).collect(),
            swim: SwimConfig::default(),
            state: StateKind::Memory,
        };
        let cluster = Parts {
            me,
            region: region.into(),
            cluster: CLUSTER,
            secret: [2; 32],
            started: next_start(&*store, self.clock.wall_ms()).unwrap(),
            gossip: Some(gossip),
            meta,
            found,
            follow_all: false,
            catch_up: limits::CATCH_UP_ENTRIES,
            sessions: limits::SESSIONS_MAX,
            replace_after: Duration::from_secs(3_600),
            announce: None,
            auto_rehome: self.follows_people,
            authority_lease: limits::AUTHORITY_LEASE,
            purge_every: Duration::from_secs(3_600),
            archive_bucket: None,
            part_sizes: Default::default(),
            ledger: None,
            opening_cents: limits::OPENING_CENTS,
            raft: RaftOptions::default().with_seed(number as u64),
            store,
            memory,
            sums,
            commit,
            journal_commit,
            journal,
            clock_commit: commit_of(files.clone()),
            clock_store: files,
            dial: Arc::new(host),
            names: None,
            clock: self.clock.clone(),
            random: Arc::new(SeededRandom::new(100 + number as u64)),
            blocking: Arc::new(Threads),
        };
        let parts = NodeParts {
            cluster,
            joining: Joining::Allowed {
                ca: Arc::new(NoCertificates),
                cluster: CLUSTER,
                gossip_key: Bytes::from_static(&GOSSIP_KEY),
                clock: self.clock.clone(),
            },
            listeners: vec![listener],
            is_unconfirmed: false,
            auth: Auth::new(TOKEN_NAME, TOKEN_NAME).with_hs256(TOKEN_NAME, &TOKEN_SECRET),
            edge: edge_without_limits(),
            media: None,
            search: None,
            push: None,
        };
        let node = Node::start(parts).await.unwrap();
        self.running.push((node, write_back));
    }

    pub fn cluster(&self, number: usize) -> Arc<Cluster> {
        Arc::clone(&self.running[number].0.cluster)
    }

    /// Connects the client with this number. The nodes get their clients in turns.
    pub async fn dial(&self, number: usize) -> Arc<dyn Connection> {
        self.dial_at(number, number % COUNT).await
    }

    pub async fn dial_at(&self, number: usize, node: usize) -> Arc<dyn Connection> {
        let host = self
            .net
            .host(ip(FIRST_CLIENT + number), None, SimOptions::default());
        host.dial_client(quic(node), "node").await.unwrap()
    }

    /// The bytes that the streams of the first region have carried to the far one so far.
    pub fn bytes_to_far_region(&self) -> u64 {
        self.bytes_to_far_region.load(Ordering::Relaxed)
    }

    /// The Raft rounds, journal syncs and commands so far.
    pub fn totals(&self) -> [u64; 3] {
        let syncs = self.journal_syncs.load(Ordering::Relaxed);
        [self.raft_entries(), syncs, self.commands()]
    }

    /// The number of Raft entries that the first node has applied, in all shards of groups.
    fn raft_entries(&self) -> u64 {
        let cluster = &self.running[0].0.cluster;
        let placement = cluster.view.placement();
        let index = |id| applied(&*cluster.store, id).unwrap().unwrap().index;
        placement.shards().map(|shard| index(shard.id)).sum()
    }

    /// The number of commands in the first node's journal, in all shards of groups.
    fn commands(&self) -> u64 {
        let cluster = &self.running[0].0.cluster;
        let placement = cluster.view.placement();
        let mut commands = 0;
        for shard in placement.shards() {
            let (from, to) = keys::raft::entries_from(shard.id, 0);
            let entries =
                cluster
                    .journal
                    .scan(Table::Raft, &from, &to, usize::MAX, Direction::Forward);
            for (_, entry) in entries.unwrap() {
                // The entries of Raft itself have no proposer.
                if let Some((_, Some(_))) = entry_author(&entry) {
                    let batch = CommandBatch::decode(entry.slice(ENTRY_HEADER..));
                    commands += batch.unwrap().commands.len() as u64;
                }
            }
        }
        commands
    }

    pub fn set_journal_latency(&self, latency: Duration) {
        for commit in &self.journal_commits {
            commit.set_latency(latency);
        }
    }

    pub fn checkpoint(&self) {
        for (_, write_back) in &self.running {
            write_back.checkpoint().unwrap();
        }
    }

    pub async fn halt(&self) {
        for (node, _) in &self.running {
            node.halt().await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_report_for_the_placement_lists_only_the_votes_of_a_node() {
    let mut nodes = Nodes::start().await;
    nodes.join(COUNT, REGION).await;
    // The fourth node gets its share of the voters.
    sleep(Duration::from_secs(30)).await;
    let peers = &nodes.running[0].0.cluster.peers;
    let all = peers.status_of(NodeId(4), Class::Live).await.unwrap();
    let votes = peers.votes_of(NodeId(4), Class::Live).await.unwrap();
    let voted = all.shards.iter().filter(|it| it.voter).map(|it| it.shard);
    assert!(voted.eq(votes.shards.iter().map(|it| it.shard)));
    assert!((1..all.shards.len()).contains(&votes.shards.len()));
    nodes.halt().await;
}

pub fn token(nick: &str) -> String {
    let grant = Grant {
        subject: nick,
        issuer: TOKEN_NAME,
        audience: TOKEN_NAME,
        expires_ms: START_MS + 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick: Some(nick),
    };
    let key = SigningKey::Hs256(TOKEN_SECRET.to_vec());
    issue(&key, TOKEN_NAME, &grant).unwrap()
}

fn edge_without_limits() -> EdgeOptions {
    let user_limits = UserLimits {
        sends: (1_000_000, 1_000_000),
        work: Duration::from_secs(1_000),
        daily: DailyLimits {
            bytes: 1 << 40,
            groups: 1_000_000,
            ..DailyLimits::default()
        },
        ..UserLimits::default()
    };
    EdgeOptions {
        user_limits,
        ..EdgeOptions::default()
    }
}

fn commit_of(store: Arc<dyn Store>) -> Arc<TaskCommit> {
    Arc::new(TaskCommit::start(store, CommitOptions::default(), SYNC))
}

fn ip(number: usize) -> IpAddr {
    Ipv4Addr::new(10, 0, 0, number as u8 + 1).into()
}

fn quic(number: usize) -> SocketAddr {
    SocketAddr::new(ip(number), 7300)
}

fn gossip(number: usize) -> SocketAddr {
    SocketAddr::new(ip(number), 7301)
}

fn record(number: usize, region: &str) -> NodeRecord {
    NodeRecord {
        region: region.into(),
        name: format!("node-{number}"),
        quic_addr: quic(number).to_string(),
        gossip_addr: gossip(number).to_string(),
        apply_version: version::APPLY,
        ..NodeRecord::default()
    }
}

struct VirtualClock(Instant);

impl Clock for VirtualClock {
    fn wall_ms(&self) -> u64 {
        START_MS + self.uptime().as_millis() as u64
    }

    fn uptime(&self) -> Duration {
        self.0.elapsed()
    }
}

/// The simulated network guarantees the identity of a node.
struct NoCertificates;

impl Authority for NoCertificates {
    fn has_key(&self) -> bool {
        true
    }

    fn key(&self) -> Option<Bytes> {
        Some(self.certificate())
    }

    fn keep_key(&self, _: &[u8]) -> Result<(), Fault> {
        Ok(())
    }

    fn issue(&self, _: &[u8], _: NodeId, _: &str, _: Duration) -> Result<Bytes, Fault> {
        Ok(self.certificate())
    }

    fn certificate(&self) -> Bytes {
        Bytes::from_static(b"none")
    }
}

struct GossipSocket(SimDatagrams);

#[async_trait]
impl Datagrams for GossipSocket {
    async fn send(&self, to: SocketAddr, packet: &[u8]) -> io::Result<()> {
        self.0.send(to, packet).await
    }

    async fn recv(&self) -> io::Result<(SocketAddr, Bytes)> {
        self.0.recv().await
    }

    fn local(&self) -> SocketAddr {
        self.0.local()
    }
}
