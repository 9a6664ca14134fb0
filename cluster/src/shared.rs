//! The components that most other components of this crate depend on.

use std::sync::Arc;

use folkmoot_consensus::RaftShard;
use folkmoot_storage::{MemoryRegions, Place, Store};
use folkmoot_wire::proto::{FetchLog, FetchMessages, LogSlice, Messages};
use folkmoot_wire::proto::{MetaCommand, MetaOutcome, meta_command};
use folkmoot_wire::{Fault, NodeId, ShardId};
use tokio_util::sync::CancellationToken;

use crate::deps::{Parts, StartError};
use crate::environment::{Clock, Random, Stamps};
use crate::follow::followers::Followers;
use crate::peers::rpc_client::RpcClient;
use crate::purges::Purges;
use crate::read::archive::Archive;
use crate::read::authority_lease::AuthorityLeases;
use crate::read::local_reads::LocalReads;
use crate::read::log_pages::range_of;
use crate::read::read_router::ReadRouter;
use crate::replica::change_feed::{ChangeFeeds, Publisher};
use crate::replica::local_replica::LocalReplicas;
use crate::replica::meta_shard::MetaShard;
use crate::view::ClusterView;
use crate::write::router::Router;

/// What this node knows and stores, and how it reads from and writes to the other nodes.
pub(crate) struct Shared {
    pub(crate) me: NodeId,
    /// The id of the cluster.
    pub(crate) cluster: [u8; 16],
    pub(crate) view: Arc<ClusterView>,
    pub(crate) peers: Arc<RpcClient>,
    pub(crate) local_replicas: Arc<LocalReplicas>,
    pub(crate) feeds: Arc<ChangeFeeds>,
    pub(crate) followers: Arc<Followers>,
    pub(crate) router: Arc<Router>,
    pub(crate) meta: Arc<MetaShard>,
    pub(crate) reads: Arc<LocalReads>,
    pub(crate) archive: Arc<Archive>,
    pub(crate) leases: Arc<AuthorityLeases>,
    pub(crate) read_router: Arc<ReadRouter>,
    pub(crate) purges: Arc<Purges>,
    pub(crate) stamps: Arc<Stamps>,
    pub(crate) store: Arc<dyn Store>,
    pub(crate) memory: Arc<MemoryRegions>,
    pub(crate) random: Arc<dyn Random>,
}

impl Shared {
    /// Answers another node's request for entries. Includes archived ones only if the request has
    /// both `with_archive` and `as_voter`.
    pub(crate) async fn fetch_log(
        &self,
        place: Place,
        fetch: &FetchLog,
    ) -> Result<LogSlice, Fault> {
        if !(fetch.with_archive && fetch.as_voter) {
            return self.reads.fetch_log(&place, fetch);
        }
        let (range, check) = (range_of(fetch)?, fetch.expiry.as_ref());
        let read = |archived: &mut _| self.reads.whole_log(&place, &range, check, archived);
        Ok(self.archive.read(place.group, read).await?.into())
    }

    /// Answers another node's request for messages, from the archive too if it asks for a voter's
    /// answer.
    pub(crate) async fn fetch_messages(
        &self,
        place: Place,
        fetch: &FetchMessages,
    ) -> Result<Messages, Fault> {
        if !fetch.as_voter {
            return self.reads.messages(&place, fetch);
        }
        let read = |archived: &mut _| self.reads.all_messages(&place, fetch, archived);
        self.archive.read(place.group, read).await
    }

    /// Creates the shared components from the stored state. `clock` is the node's own time, not
    /// that of the system.
    pub(crate) async fn open(
        parts: &Parts,
        clock: Arc<dyn Clock>,
        publisher: Arc<Publisher>,
        stop: CancellationToken,
    ) -> Result<Arc<Self>, StartError> {
        let view = Arc::new(ClusterView::new(parts.meta.clone()).with_wall_clock(clock.wall_ms()));
        let peers = Arc::new(RpcClient::new(
            parts.me,
            parts.region.clone(),
            Arc::clone(&parts.dial),
            Arc::clone(&view),
        ));
        let feeds = Arc::new(ChangeFeeds::new(Arc::clone(&parts.store), publisher, stop));
        let local_replicas = Arc::new(LocalReplicas::default());
        let followers = Arc::new(Followers::default());
        let router = Arc::new(Router::new(
            Arc::clone(&peers),
            Arc::clone(&local_replicas),
            Arc::clone(&view),
            Arc::clone(&parts.random),
        ));
        let meta = Arc::new(MetaShard::new(
            parts.me,
            Arc::clone(&view),
            Arc::clone(&parts.store),
        ));
        let reads = Arc::new(LocalReads::new(
            Arc::clone(&parts.store),
            Arc::clone(&parts.sums),
            parts.cluster,
        ));
        let stamps = Arc::new(Stamps::open(
            Arc::clone(&clock),
            Arc::clone(&parts.clock_store),
            Arc::clone(&parts.clock_commit),
        )?);
        stamps.reach_bound().await;
        let leases = Arc::new(AuthorityLeases::open(
            parts.authority_lease,
            Arc::clone(&parts.store),
            Arc::clone(&parts.commit),
            clock,
        )?);
        let read_router = Arc::new(ReadRouter {
            peers: Arc::clone(&peers),
            view: Arc::clone(&view),
            local_replicas: Arc::clone(&local_replicas),
            feeds: Arc::clone(&feeds),
            followers: Arc::clone(&followers),
            reads: Arc::clone(&reads),
            leases: Arc::clone(&leases),
            memory: Arc::clone(&parts.memory),
            history_fetches: Default::default(),
        });
        Ok(Arc::new(Self {
            archive: Arc::new(Archive::new(
                parts.archive_bucket.clone(),
                parts.part_sizes,
                Arc::clone(&parts.blocking),
            )),
            me: parts.me,
            cluster: parts.cluster,
            view,
            peers,
            local_replicas,
            feeds,
            followers,
            router,
            meta,
            reads,
            leases,
            read_router,
            purges: Arc::new(Purges::new(parts.purge_every)),
            stamps,
            store: Arc::clone(&parts.store),
            memory: Arc::clone(&parts.memory),
            random: Arc::clone(&parts.random),
        }))
    }

    /// Proposes a change to the meta shard.
    pub(crate) async fn change_meta(&self, op: meta_command::Op) -> Result<MetaOutcome, Fault> {
        let command = MetaCommand {
            now_ms: self.stamps.wall_ms(),
            op: Some(op),
        };
        self.router.meta(&self.meta, command).await
    }

    /// The replica of a shard on this node, including the meta shard.
    pub(crate) fn raft_of(&self, shard: ShardId) -> Option<Arc<RaftShard>> {
        match shard {
            ShardId::META => self.meta.raft(),
            shard => self.local_replicas.get(shard).map(|voter| voter.raft),
        }
    }
}
