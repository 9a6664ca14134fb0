//! Creates, starts and stops the parts of a node that work with the other nodes.
//! Production and the simulator run the same code.

mod health;
mod outside_ledger;
mod status;
mod stop;

use std::pin::pin;
use std::sync::{Arc, OnceLock, Weak};

use folkmoot_consensus::{RaftOptions, Stores};
use folkmoot_gossip::{Gossip, GossipConfig, Member};
use folkmoot_ports::events::Consumers;
use folkmoot_ports::ledger::{Accounts, Ledger};
use folkmoot_ports::{ClusterPort, EdgePort};
use folkmoot_storage::Store;
use folkmoot_wire::proto::{MetaCommand, NodeStatus};
use folkmoot_wire::{Fault, NodeId};
use parking_lot::Mutex;
use status::StatusReporter;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::cluster_port::absent::AbsentUsers;
use crate::cluster_port::{NodePort, NodePortParts};
use crate::deps::{HttpSessions, Parts, StartError, StatusSource};
use crate::environment::{Clock, Random, Stamps};
use crate::follow::follow_stream::FollowStreams;
use crate::follow::followers::Followers;
use crate::health::clock_sync::{ClockSync, ClockWatcher};
use crate::health::lease_renewal::LeaseRenewal;
use crate::health::log_scrubber::{LogScrubber, repair_heads};
use crate::health::outage_log;
use crate::health::text_purge::TextPurge;
use crate::health::vote_eligibility::{VoteEligibility, VoteEligibilityParts};
use crate::join::Joining;
use crate::join::address_announcer::AddressAnnouncer;
use crate::leader::auto_rehome::AutoRehome;
use crate::leader::cuts::CutProgress;
use crate::leader::event_stream::EventProgress;
use crate::leader::placement_driver::{NodeHistory, PlacementDriver};
use crate::leader::rehome_request::RehomeRequests;
use crate::leader::split::SplitRequests;
use crate::peers::gossip_link::{GossipLink, PACKETS};
use crate::peers::name_resolver::NameResolver;
use crate::peers::rpc_client::RpcClient;
use crate::peers::tunnel_server::TunnelServer;
use crate::presence::PresenceTracker;
use crate::questions::Questions;
use crate::read::authority_lease::AuthorityLeases;
use crate::read::local_reads::LocalReads;
use crate::read::read_router::{HistoryFetches, ReadRouter};
use crate::reconciler::Reconciler;
use crate::replica::change_feed::{ChangeFeeds, Publisher};
use crate::replica::local_replica::LocalReplicas;
use crate::replica::meta_shard::MetaShard;
use crate::resubscriber::Resubscriber;
use crate::server::{RpcServer, StatePackets};
use crate::view::{ClusterView, FIRST_REPORT};
use crate::write::apply_version::ApplyVersions;
use crate::write::cursor_batcher::CursorBatcher;
use crate::write::router::Router;
use crate::write::store_and_forward::{StoreAndForward, StoreAndForwardParts};

/// Everything that this node does together with the other nodes.
pub struct Cluster {
    pub view: Arc<ClusterView>,
    pub peers: Arc<RpcClient>,
    pub local_replicas: Arc<LocalReplicas>,
    pub feeds: Arc<ChangeFeeds>,
    pub followers: Arc<Followers>,
    pub router: Arc<Router>,
    pub meta: Arc<MetaShard>,
    pub reads: Arc<LocalReads>,
    pub cluster_port: Arc<NodePort>,
    pub ledger: Arc<dyn Ledger>,
    /// Receive the events of the shards that this node leads.
    pub consumers: Arc<Consumers>,
    pub cuts: Arc<CutProgress>,
    /// Answers the requests that other nodes forward for sessions over plain HTTP.
    pub http_sessions: Arc<OnceLock<Weak<dyn HttpSessions>>>,
    /// Answers what the commands and the console of other nodes ask.
    pub questions: Arc<Questions>,
    pub store_and_forward: Arc<StoreAndForward>,
    pub presences: Arc<PresenceTracker>,
    pub absent: Arc<AbsentUsers>,
    pub leases: Arc<AuthorityLeases>,
    pub stamps: Arc<Stamps>,
    pub clock_sync: Arc<ClockSync>,
    pub vote_eligibility: Arc<VoteEligibility>,
    pub store: Arc<dyn Store>,
    pub journal: Arc<dyn Store>,
    pub gossip: Option<Arc<Gossip>>,
    pub placement_driver: Arc<PlacementDriver>,
    pub rehome_requests: Arc<RehomeRequests>,
    pub split_requests: SplitRequests,
    me: NodeId,
    cluster: [u8; 16],
    reconciler: Arc<Reconciler>,
    resubscriber: Arc<Resubscriber>,
    cursors: Arc<CursorBatcher>,
    publisher: Arc<Publisher>,
    status: Arc<StatusReporter>,
    random: Arc<dyn Random>,
    /// Receives gossip's state packets from other nodes.
    packets: StatePackets,
    /// [`Cluster::start`] takes this.
    first: Mutex<Option<FirstTasks>>,
    failures: Mutex<Option<mpsc::Receiver<String>>>,
    stop: CancellationToken,
    tasks: TaskTracker,
}

/// Work that only the start of the node needs.
#[derive(Default)]
struct FirstTasks {
    /// Creates the cluster.
    found: Option<MetaCommand>,
    announcer: Option<AddressAnnouncer>,
    resolver: Option<NameResolver>,
    auto_rehome: Option<AutoRehome>,
    text_purge: Option<TextPurge>,
}

impl Cluster {
    /// Opens the store's state and starts gossip. The node serves nobody before
    /// [`Cluster::start`].
    ///
    /// # Errors
    /// When the store or gossip fails.
    pub async fn open(parts: Parts) -> Result<Arc<Self>, StartError> {
        repair_heads(&*parts.store, &parts.cluster)?;
        let view = Arc::new(ClusterView::new(parts.meta));
        let peers = Arc::new(RpcClient::new(
            parts.me,
            parts.region.clone(),
            Arc::clone(&parts.dial),
            Arc::clone(&view),
        ));
        let stop = CancellationToken::new();
        let publisher = Arc::new(Publisher::default());
        let feeds = Arc::new(ChangeFeeds::new(
            Arc::clone(&parts.store),
            Arc::clone(&publisher),
            parts.names_heads,
            stop.clone(),
        ));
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
        let bound = Stamps::bound(&*parts.store)?;
        let clock_sync = Arc::new(ClockSync::new(parts.clock, bound));
        let stamps = Arc::new(Stamps::open(
            Arc::clone(&clock_sync) as Arc<dyn Clock>,
            Arc::clone(&parts.store),
            Arc::clone(&parts.commit),
        )?);
        stamps.reach_bound().await;
        let cursors = Arc::new(CursorBatcher::default());
        let leases = Arc::new(AuthorityLeases::open(
            parts.authority_lease,
            Arc::clone(&parts.store),
            Arc::clone(&parts.commit),
            Arc::clone(&clock_sync) as Arc<dyn Clock>,
        )?);
        let read_router = Arc::new(ReadRouter {
            peers: Arc::clone(&peers),
            view: Arc::clone(&view),
            local_replicas: Arc::clone(&local_replicas),
            feeds: Arc::clone(&feeds),
            followers: Arc::clone(&followers),
            reads: Arc::clone(&reads),
            leases: Arc::clone(&leases),
            history_fetches: HistoryFetches::default(),
        });
        let store_and_forward = Arc::new(StoreAndForward::open(StoreAndForwardParts {
            store: Arc::clone(&parts.store),
            commit: Arc::clone(&parts.commit),
            read_router: Arc::clone(&read_router),
            router: Arc::clone(&router),
        })?);
        let presences = Arc::new(PresenceTracker::new(
            Arc::clone(&peers),
            Arc::clone(&local_replicas),
            Arc::clone(&view),
        ));
        let cluster_port = NodePort::new(NodePortParts {
            region: parts.region.clone(),
            cluster: parts.cluster,
            claim_key: blake3::derive_key("folkmoot v1 user claims", &parts.secret),
            read_router,
            router: Arc::clone(&router),
            meta: Arc::clone(&meta),
            cursors: Arc::clone(&cursors),
            presences: Arc::clone(&presences),
            store_and_forward: Arc::clone(&store_and_forward),
            stamps: Arc::clone(&stamps),
            random: Arc::clone(&parts.random),
        });
        let cluster_port = Arc::new(cluster_port);
        let absent = Arc::new(AbsentUsers {
            peers: Arc::clone(&peers),
            local_replicas: Arc::clone(&local_replicas),
            view: Arc::clone(&view),
            presences: Arc::clone(&presences),
            router: Arc::clone(&router),
            meta: Arc::clone(&meta),
            stamps: Arc::clone(&stamps),
            service: OnceLock::new(),
        });
        let ledger = (parts.ledger).map(|ledger| outside_ledger::while_live(ledger, &view));
        let ledger = ledger.unwrap_or_else(|| {
            let cluster_port = Arc::clone(&cluster_port) as Arc<dyn ClusterPort>;
            Arc::new(Accounts::new(cluster_port, parts.opening_cents))
        });
        let resubscriber = Arc::new(Resubscriber::new(Arc::clone(&view), Arc::clone(&followers)));
        let (packets, state_packets) = mpsc::channel(PACKETS);
        let gossip = match parts.gossip {
            None => None,
            Some(gossip) => {
                let link = GossipLink::new(Arc::clone(&peers), state_packets);
                let config = GossipConfig {
                    cluster: hex::encode(parts.cluster),
                    me: folkmoot_gossip::Identity::new(
                        parts.me,
                        parts.region.clone(),
                        gossip.addr,
                        gossip.quic,
                        parts.started.now,
                    )?,
                    keyring: gossip.keyring,
                    seeds: gossip.seeds,
                    swim: gossip.swim,
                    state: gossip.state,
                };
                let ports = folkmoot_gossip::Ports {
                    rng: Box::new(crate::peers::gossip_link::PortRng(Arc::clone(
                        &parts.random,
                    ))),
                };
                let started =
                    Gossip::start(config, gossip.datagrams, Arc::new(link), ports).await?;
                Some(Arc::new(started))
            }
        };
        let (fatal, failures) = mpsc::channel(8);
        let stores = Stores {
            journal: parts.journal,
            journal_commit: parts.journal_commit,
            state: Arc::clone(&parts.store),
            state_commit: parts.commit,
        };
        let vote_eligibility = Arc::new(VoteEligibility::open(VoteEligibilityParts {
            me: parts.me,
            started: parts.started,
            stores: stores.clone(),
            peers: Arc::clone(&peers),
            view: Arc::clone(&view),
            local_replicas: Arc::clone(&local_replicas),
            meta: Arc::clone(&meta),
            fatal: fatal.clone(),
        })?);
        let (store, sums) = (parts.store, parts.sums);
        let tasks = TaskTracker::new();
        let (consumers, events) = (Arc::<Consumers>::default(), Arc::<EventProgress>::default());
        let cuts = Arc::new(CutProgress::new(parts.purge_every));
        let reconciler = Arc::new(Reconciler {
            read_router: Arc::clone(&cluster_port.read_router),
            me: parts.me,
            cluster: parts.cluster,
            follow_all: parts.follow_all,
            catch_up: parts.catch_up,
            cuts: Arc::clone(&cuts),
            raft: RaftOptions {
                heartbeats_from: Some(view.started),
                ..parts.raft
            },
            view: Arc::clone(&view),
            peers: Arc::clone(&peers),
            local_replicas: Arc::clone(&local_replicas),
            feeds: Arc::clone(&feeds),
            followers: Arc::clone(&followers),
            links: Arc::new(FollowStreams::new(Arc::clone(&peers))),
            router: Arc::clone(&router),
            meta: Arc::clone(&meta),
            reads: Arc::clone(&reads),
            leases: Arc::clone(&leases),
            vote_eligibility: Arc::clone(&vote_eligibility),
            resubscriber: Arc::clone(&resubscriber),
            ledger: Arc::clone(&ledger),
            consumers: Arc::clone(&consumers),
            events: Arc::clone(&events),
            stamps: Arc::clone(&stamps),
            store: Arc::clone(&store),
            sums,
            stores: stores.clone(),
            tasks: tasks.clone(),
            stop: stop.clone(),
            fatal,
            ended: tokio::sync::Mutex::new(false),
            ending: CancellationToken::new(),
        });
        let status = Arc::new(StatusReporter {
            me: parts.me,
            started_ms: stamps.wall_ms(),
            view: Arc::clone(&view),
            local_replicas: Arc::clone(&local_replicas),
            feeds: Arc::clone(&feeds),
            followers: Arc::clone(&followers),
            stamps: Arc::clone(&stamps),
            clock_sync: Arc::clone(&clock_sync),
            vote_eligibility: Arc::clone(&vote_eligibility),
            edge_port: OnceLock::new(),
            events,
            stopping: CancellationToken::new(),
        });
        let placement_driver = Arc::new(PlacementDriver {
            me: parts.me,
            replace_after: parts.replace_after,
            view: Arc::clone(&view),
            peers: Arc::clone(&peers),
            local_replicas: Arc::clone(&local_replicas),
            meta: Arc::clone(&meta),
            router: Arc::clone(&router),
            stamps: Arc::clone(&stamps),
            status: Arc::clone(&status) as Arc<dyn StatusSource>,
            seen: NodeHistory::default(),
        });
        let rehome_requests = Arc::new(RehomeRequests {
            view: Arc::clone(&view),
            router: Arc::clone(&router),
            local_replicas: Arc::clone(&local_replicas),
            reads: Arc::clone(&reads),
            cluster_port: Arc::clone(&cluster_port),
        });
        let split_requests = SplitRequests {
            view: Arc::clone(&view),
            router: Arc::clone(&router),
            meta: Arc::clone(&meta),
            stamps: Arc::clone(&stamps),
        };
        let first = FirstTasks {
            text_purge: Some(TextPurge {
                every: parts.purge_every,
                journal: Arc::clone(&stores.journal),
                journal_commit: stores.journal_commit,
                store: Arc::clone(&store),
                blocking: parts.blocking,
                local_replicas: Arc::clone(&local_replicas),
                followers: Arc::clone(&followers),
                read_router: Arc::clone(&cluster_port.read_router),
            }),
            found: parts.found,
            announcer: parts.announce.map(|record| AddressAnnouncer {
                me: parts.me,
                record,
                peers: Arc::clone(&peers),
                view: Arc::clone(&view),
                router: Arc::clone(&router),
                meta: Arc::clone(&meta),
                stamps: Arc::clone(&stamps),
            }),
            resolver: parts.names.map(|names| NameResolver {
                me: parts.me,
                names,
                view: Arc::clone(&view),
                gossip: gossip.clone(),
            }),
            auto_rehome: parts.auto_rehome.then(|| AutoRehome {
                requests: Arc::clone(&rehome_requests),
                view: Arc::clone(&view),
                local_replicas: Arc::clone(&local_replicas),
                store: Arc::clone(&store),
                stamps: Arc::clone(&stamps),
            }),
        };
        Ok(Arc::new(Self {
            view,
            peers,
            local_replicas,
            feeds,
            followers,
            router,
            meta,
            reads,
            cluster_port,
            ledger,
            consumers,
            cuts,
            http_sessions: Arc::default(),
            questions: Arc::default(),
            store_and_forward,
            presences,
            absent,
            leases,
            stamps,
            clock_sync,
            vote_eligibility,
            store,
            journal: stores.journal,
            gossip,
            placement_driver,
            rehome_requests,
            split_requests,
            me: parts.me,
            cluster: parts.cluster,
            reconciler,
            resubscriber,
            cursors,
            publisher,
            status,
            random: parts.random,
            packets,
            first: Mutex::new(Some(first)),
            failures: Mutex::new(Some(failures)),
            stop,
            tasks,
        }))
    }

    /// Starts everything that works with the other nodes, and returns the server for
    /// their connections. `frontend` serves the clients of this node.
    ///
    /// # Errors
    /// When the cluster cannot be created, or a replica does not start.
    pub async fn start(
        &self,
        edge_port: Weak<dyn EdgePort>,
        joining: Joining,
    ) -> Result<Arc<RpcServer>, StartError> {
        let _ = self.status.edge_port.set(Weak::clone(&edge_port));
        let publish = self.resubscriber.publish_to(Weak::clone(&edge_port));
        let reads = Arc::clone(&self.reads);
        self.publisher.set(Box::new(move |shard, event| {
            reads.forget_recalled(event);
            publish(shard, event);
        }));
        self.store_and_forward.show_to(Weak::clone(&edge_port));
        let watch = ClockWatcher {
            clocks: Arc::clone(&self.clock_sync),
            stamps: Arc::clone(&self.stamps),
            peers: Arc::clone(&self.peers),
            view: Arc::clone(&self.view),
            local_replicas: Arc::clone(&self.local_replicas),
            meta: Arc::clone(&self.meta),
            edge_port: Weak::clone(&edge_port),
            random: Arc::clone(&self.random),
        };
        self.tasks.spawn(watch.run(self.stop.clone()));
        let first = self.first.lock().take().unwrap_or_default();
        if let Some(command) = first.found {
            self.reconciler.found(command).await?;
        }
        self.reconciler.reconcile().await?;
        let server = Arc::new(RpcServer {
            me: self.me,
            view: Arc::clone(&self.view),
            reads: Arc::clone(&self.reads),
            local_replicas: Arc::clone(&self.local_replicas),
            leases: Arc::clone(&self.leases),
            feeds: Arc::clone(&self.feeds),
            meta: Arc::clone(&self.meta),
            packets: self.packets.clone(),
            joins: joining.handler(&self.peers, &self.router, &self.meta, &self.view),
            status: Arc::clone(&self.status) as Arc<dyn StatusSource>,
            store_and_forward: Arc::clone(&self.store_and_forward),
            presences: Arc::clone(&self.presences),
            meetings: Arc::clone(&self.cluster_port.meetings),
            absent: Arc::clone(&self.absent),
            http_sessions: Arc::clone(&self.http_sessions),
            questions: Arc::clone(&self.questions),
            edge_port: Weak::clone(&edge_port),
            vote_eligibility: Arc::clone(&self.vote_eligibility),
            stamps: Arc::clone(&self.stamps),
            tunnels: TunnelServer::new(self.me, Arc::clone(&self.view), self.peers.ways()),
            tasks: self.tasks.clone(),
            stop: self.stop.clone(),
        });
        let resubscriber = Arc::clone(&self.resubscriber);
        self.tasks.spawn(resubscriber.run(
            Arc::clone(&self.cluster_port.read_router),
            self.stop.clone(),
        ));
        self.run(&edge_port);
        self.tasks
            .spawn(Arc::clone(&self.placement_driver).run(self.stop.clone()));
        if let Some(announcer) = first.announcer {
            self.tasks.spawn(announcer.run(self.stop.clone()));
        }
        if let Some(resolver) = first.resolver {
            self.tasks.spawn(resolver.run(self.stop.clone()));
        }
        if let Some(auto_rehome) = first.auto_rehome {
            self.tasks.spawn(auto_rehome.run(self.stop.clone()));
        }
        if let Some(text_purge) = first.text_purge {
            self.tasks.spawn(text_purge.run(self.stop.clone()));
        }
        Ok(server)
    }

    fn run(&self, edge_port: &Weak<dyn EdgePort>) {
        let vote_eligibility = Arc::clone(&self.vote_eligibility);
        let progress = Arc::clone(&vote_eligibility.progress);
        self.tasks
            .spawn(progress.run(Arc::clone(&self.view), self.stop.clone()));
        self.tasks.spawn(vote_eligibility.run(self.stop.clone()));
        self.tasks.spawn(Arc::clone(&self.reconciler).run());
        self.tasks.spawn(Arc::clone(&self.cursors).run(
            Arc::clone(&self.router),
            Arc::clone(&self.view),
            self.stop.clone(),
        ));
        self.tasks
            .spawn(Arc::clone(&self.store_and_forward).run(self.stop.clone()));
        self.tasks
            .spawn(Arc::clone(&self.store_and_forward).show_effects(self.stop.clone()));
        let presences = Arc::clone(&self.presences);
        self.tasks
            .spawn(presences.run(Weak::clone(edge_port), self.stop.clone()));
        let meetings = Arc::clone(&self.cluster_port.meetings);
        self.tasks.spawn(meetings.run(self.stop.clone()));
        let renewal = LeaseRenewal {
            leases: Arc::clone(&self.leases),
            view: Arc::clone(&self.view),
            router: Arc::clone(&self.router),
            local_replicas: Arc::clone(&self.local_replicas),
            followers: Arc::clone(&self.followers),
            edge_port: Weak::clone(edge_port),
        };
        self.tasks.spawn(renewal.run(self.stop.clone()));
        let scrubber = LogScrubber {
            cluster: self.cluster,
            store: Arc::clone(&self.store),
            damaged: Arc::clone(&self.reads.damaged),
            peers: Arc::clone(&self.peers),
            view: Arc::clone(&self.view),
        };
        self.tasks.spawn(scrubber.run(self.stop.clone()));
        let meta = Arc::clone(&self.meta);
        self.tasks
            .spawn(meta.run(Arc::clone(&self.peers), self.stop.clone()));
        if let Some(gossip) = &self.gossip {
            let outages = outage_log::run(self.me, Arc::clone(&self.view));
            let outages = self.stop.clone().run_until_cancelled_owned(outages);
            self.tasks.spawn(outages);
            let (view, members, stop) = (Arc::clone(&self.view), gossip.watch(), self.stop.clone());
            self.tasks.spawn(async move {
                let _ = stop
                    .run_until_cancelled(watch_members(&view, members))
                    .await;
            });
        }
    }

    /// The status of this node.
    #[must_use]
    pub fn status(&self) -> NodeStatus {
        self.status.status()
    }

    /// Checks that all live nodes support an apply version.
    ///
    /// # Errors
    /// `unavailable` when a node does not, or does not answer.
    pub async fn check_versions(&self, version: u32) -> Result<(), Fault> {
        self.versions().check_living(&self.view, version).await
    }

    /// Checks that all voters of the meta shard would keep a command of an apply version.
    ///
    /// # Errors
    /// `unavailable` when a voter may still have an older version.
    pub async fn check_meta_voters(&self, version: u32) -> Result<(), Fault> {
        self.versions()
            .check_meta_voters(&self.view, &self.meta, version)
            .await
    }

    fn versions(&self) -> ApplyVersions {
        ApplyVersions {
            peers: Arc::clone(&self.peers),
            router: Arc::clone(&self.router),
        }
    }

    /// Waits for a failure after which this node must stop, such as a broken disk.
    pub async fn failed(&self) -> String {
        let failures = self.failures.lock().take();
        match failures {
            Some(mut failures) => failures.recv().await.unwrap_or_default(),
            None => std::future::pending().await,
        }
    }
}

/// Copies the members that gossip knows into the view.
async fn watch_members(view: &ClusterView, mut members: watch::Receiver<Arc<Vec<Member>>>) {
    let mut told = pin!(sleep(FIRST_REPORT));
    loop {
        let now = Arc::clone(&members.borrow_and_update());
        if view.set_members(&now) {
            told.as_mut().reset(Instant::now() + FIRST_REPORT);
        }
        tokio::select! {
            biased;
            changed = members.changed() => if changed.is_err() {
                return;
            },
            // A node that gossip has not reported by now is dead. Gossip will not
            // report that.
            () = &mut told, if !told.is_elapsed() => view.notify(),
        }
    }
}
