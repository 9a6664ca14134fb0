//! Creates, starts and stops the parts of a node that work with the other nodes.
//! Production and the simulator run the same code.

mod health;
mod local;
mod open;
mod outside_ledger;
mod requests;
mod status;
mod stop;

use std::pin::pin;
use std::sync::{Arc, OnceLock, Weak};

use folkmoot_gossip::{Gossip, Member};
use folkmoot_ports::events::Consumers;
use folkmoot_ports::ledger::Ledger;
use folkmoot_ports::{ClusterPort, EdgePort};
use folkmoot_storage::{MemoryRegions, Store};
use folkmoot_wire::proto::{ExpiryCheck, MetaCommand, NodeStatus};
use parking_lot::Mutex;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::answerers::Questions;
use crate::cluster_port::NodePort;
use crate::cluster_port::absent::AbsentUsers;
use crate::deps::{HttpSessions, StartError, StatusSource};
use crate::face_changes;
use crate::health::clock_sync::{ClockSync, ClockWatcher};
use crate::health::lease_renewal::LeaseRenewal;
use crate::health::log_scrubber::LogScrubber;
use crate::health::outage_log;
use crate::health::text_purge::TextPurge;
use crate::join::Joining;
use crate::join::address_announcer::AddressAnnouncer;
use crate::leader::auto_rehome::AutoRehome;
use crate::leader::placement_driver::PlacementDriver;
use crate::leader::rehome_request::RehomeRequests;
use crate::leader::split::SplitRequests;
use crate::leader::{held_copies, list_completion, reports};
use crate::opaque::Opaque;
use crate::peers::name_resolver::NameResolver;
use crate::peers::rpc_client::RpcClient;
use crate::peers::tunnel_server::TunnelServer;
use crate::purges::Purges;
use crate::read::local_reads::LocalReads;
use crate::reconciler::Reconciler;
use crate::replica::change_feed::{FeedEvent, Publisher};
use crate::server::{RpcServer, StatePackets};
use crate::shared::Shared;
use crate::signals::SignalRouter;
use crate::view::{ClusterView, FIRST_REPORT};

use status::StatusReporter;

pub use local::Figures;

/// Everything that this node does together with the other nodes. The public fields are services
/// with an interface of their own.
pub struct Cluster {
    pub view: Arc<ClusterView>,
    pub peers: Arc<RpcClient>,
    pub reads: Arc<LocalReads>,
    pub cluster_port: Arc<NodePort>,
    pub ledger: Arc<dyn Ledger>,
    /// The consumers that receive the events of the shards that this node leads.
    pub consumers: Arc<Consumers>,
    /// Handles infrequent requests between nodes by topic, such as those for admin commands and the
    /// console.
    pub questions: Arc<Questions>,
    pub purges: Arc<Purges>,
    /// Forwards push notifications for offline users.
    pub absent: Arc<AbsentUsers>,
    pub signals: Arc<SignalRouter>,
    pub store: Arc<dyn Store>,
    /// The layer of `store` with the regions that this node may not keep on disk.
    pub memory: Arc<MemoryRegions>,
    pub journal: Arc<dyn Store>,
    pub gossip: Option<Arc<Gossip>>,
    pub placement_driver: Opaque<Arc<PlacementDriver>>,
    pub rehome_requests: Opaque<Arc<RehomeRequests>>,
    pub split_requests: Opaque<SplitRequests>,
    shared: Opaque<Arc<Shared>>,
    /// Answers the requests that other nodes forward for sessions over plain HTTP.
    http_sessions: Arc<OnceLock<Weak<dyn HttpSessions>>>,
    clock_sync: Opaque<Arc<ClockSync>>,
    reconciler: Opaque<Arc<Reconciler>>,
    publisher: Arc<Publisher>,
    status: Opaque<Arc<StatusReporter>>,
    /// Receives gossip's state packets from other nodes.
    packets: StatePackets,
    /// The work to do at startup, until [`Cluster::start`] takes it.
    first: Opaque<Mutex<Option<StartupTasks>>>,
    failures: Mutex<Option<mpsc::Receiver<String>>>,
    stop: CancellationToken,
    tasks: TaskTracker,
}

/// Work that is prepared when the cluster is opened, and launched once by [`Cluster::start`].
#[derive(Default)]
struct StartupTasks {
    /// The command that creates the cluster, if this node founds it.
    found: Option<MetaCommand>,
    announcer: Option<AddressAnnouncer>,
    resolver: Option<NameResolver>,
    auto_rehome: Option<AutoRehome>,
    text_purge: Option<TextPurge>,
}

impl Cluster {
    /// Starts everything that works with the other nodes, and returns the server for
    /// their connections. `edge_port` serves the clients of this node.
    ///
    /// # Errors
    /// When the cluster cannot be created, or a replica does not start.
    pub async fn start(
        &self,
        edge_port: Weak<dyn EdgePort>,
        joining: Joining,
    ) -> Result<Arc<RpcServer>, StartError> {
        let _ = self.status.edge_port.set(Weak::clone(&edge_port));
        let _ = self.cluster_port.edge_port.set(Weak::clone(&edge_port));
        self.cluster_port
            .serve(&self.questions, &self.store, &edge_port);
        crate::leader::sweep::wake::serve(&self.questions, Arc::clone(&self.shared.archive));
        face_changes::serve(&self.questions, Weak::clone(&edge_port));
        let publish = self
            .reconciler
            .resubscriber
            .publish_to(Weak::clone(&edge_port));
        let reads = Arc::clone(&self.reads);
        let (view, stamps) = (Arc::clone(&self.view), Arc::clone(&self.shared.stamps));
        self.publisher.set(Box::new(move |shard, event| {
            reads.forget_recalled(event);
            let FeedEvent::Pushes(pushes) = event else {
                return publish(shard, event);
            };
            let shown = reads.without_expired_edits(pushes, |group| {
                let check = ExpiryCheck {
                    now_ms: stamps.wall_ms(),
                    limits: Some(view.placement().retention_limits()),
                };
                (view.place_of(group), check)
            });
            publish(shard, FeedEvent::Pushes(shown.as_deref().unwrap_or(pushes)));
        }));
        self.cluster_port
            .store_and_forward
            .show_to(Weak::clone(&edge_port));
        let watch = ClockWatcher {
            shared: Arc::clone(&self.shared),
            clocks: Arc::clone(&self.clock_sync),
            edge_port: Weak::clone(&edge_port),
        };
        self.spawn_until_stop(watch.run());
        let first = self.first.lock().take().unwrap_or_default();
        if let Some(command) = first.found {
            self.reconciler.found(command).await?;
        }
        self.reconciler.reconcile().await?;
        let ca = joining.authority();
        let server = Arc::new(RpcServer {
            shared: Arc::clone(&self.shared),
            packets: self.packets.clone(),
            joins: joining.handler(&self.shared),
            status: Arc::clone(&self.status) as Arc<dyn StatusSource>,
            port: Arc::clone(&self.cluster_port),
            signals: Arc::clone(&self.signals),
            absent: Arc::clone(&self.absent),
            http_sessions: Arc::clone(&self.http_sessions),
            questions: Arc::clone(&self.questions),
            edge_port: Weak::clone(&edge_port),
            vote_eligibility: Arc::clone(&self.reconciler.vote_eligibility),
            tunnels: TunnelServer::new(self.shared.me, Arc::clone(&self.view), self.peers.paths()),
            tasks: self.tasks.clone(),
            stop: self.stop.clone(),
        });
        let resubscriber = Arc::clone(&self.reconciler.resubscriber);
        self.spawn_until_stop(resubscriber.run(Arc::clone(&self.shared.read_router)));
        self.run(&edge_port);
        self.spawn_until_stop(Arc::clone(&self.placement_driver).run());
        if let Some(announcer) = first.announcer {
            self.spawn_until_stop(announcer.run(ca));
        }
        if let Some(resolver) = first.resolver {
            self.spawn_until_stop(resolver.run());
        }
        if let Some(auto_rehome) = first.auto_rehome {
            self.spawn_until_stop(auto_rehome.run());
        }
        if let Some(text_purge) = first.text_purge {
            self.spawn_until_stop(text_purge.run());
        }
        Ok(server)
    }

    /// Spawns most of the background tasks, which run until the node stops.
    fn run(&self, edge_port: &Weak<dyn EdgePort>) {
        let (shared, port) = (&self.shared, &self.cluster_port);
        let vote_eligibility = Arc::clone(&self.reconciler.vote_eligibility);
        let progress = Arc::clone(&vote_eligibility.progress);
        self.spawn_until_stop(progress.run(Arc::clone(&self.view)));
        self.spawn_until_stop(vote_eligibility.run());
        self.tasks.spawn(Arc::clone(&self.reconciler).run());
        let (router, read_router) = (Arc::clone(&shared.router), Arc::clone(&shared.read_router));
        self.spawn_until_stop(Arc::clone(&port.cursors).run(router, read_router));
        self.spawn_until_stop(Arc::clone(&port.store_and_forward).run());
        self.spawn_until_stop(Arc::clone(&port.store_and_forward).show_effects());
        self.spawn_until_stop(Arc::clone(&port.presences).run(Weak::clone(edge_port)));
        self.spawn_until_stop(Arc::clone(&port.meetings).run());
        self.spawn_until_stop(Arc::clone(&port.face_changes).run(
            Arc::clone(&self.cluster_port) as Arc<dyn ClusterPort>,
            Arc::clone(&self.peers),
            Arc::clone(&self.view),
            Weak::clone(edge_port),
        ));
        self.spawn_until_stop(held_copies::run(Arc::clone(shared), Arc::clone(port)));
        let files = reports::copy_awaited_files(Arc::clone(shared), Arc::clone(port));
        self.spawn_until_stop(files);
        self.spawn_until_stop(list_completion::run(Arc::clone(shared), Arc::clone(port)));
        let renewal = LeaseRenewal {
            shared: Arc::clone(shared),
            edge_port: Weak::clone(edge_port),
        };
        self.spawn_until_stop(renewal.run());
        let scrubber = LogScrubber {
            shared: Arc::clone(shared),
        };
        self.spawn_until_stop(scrubber.run());
        self.spawn_until_stop(Arc::clone(&shared.meta).run(Arc::clone(&self.peers)));
        if let Some(gossip) = &self.gossip {
            self.spawn_until_stop(outage_log::run(self.shared.me, Arc::clone(&self.view)));
            self.spawn_until_stop(watch_members(Arc::clone(&self.view), gossip.watch()));
        }
    }

    /// Runs a task until the node stops.
    fn spawn_until_stop(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.reconciler.spawn_until(&self.stop, task);
    }

    /// Lets `sessions` answer the requests that other nodes forward. Only the first call counts.
    pub fn serve_http_sessions(&self, sessions: Weak<dyn HttpSessions>) {
        let _ = self.http_sessions.set(sessions);
    }

    /// The status of this node.
    #[must_use]
    pub fn status(&self) -> NodeStatus {
        self.status.status()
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
async fn watch_members(view: Arc<ClusterView>, mut members: watch::Receiver<Arc<Vec<Member>>>) {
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
            // Gossip never reports a node that it has not seen. After this timeout, such a node
            // counts as dead, so notify the view's subscribers.
            () = &mut told, if !told.is_elapsed() => view.notify(),
        }
    }
}
