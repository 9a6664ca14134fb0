//! Builds a cluster from its parts.

use std::sync::{Arc, OnceLock};

use folkmoot_consensus::{RaftOptions, SharedHeartbeat, Stores};
use folkmoot_gossip::{Gossip, GossipConfig, Identity, Ports};
use folkmoot_ports::ledger::{Accounts, Ledger};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::status::StatusReporter;
use super::{Cluster, StartupTasks, outside_ledger};
use crate::cluster_port::NodePort;
use crate::cluster_port::absent::AbsentUsers;
use crate::deps::{Parts, StartError, StatusSource};
use crate::environment::{Clock, Stamps};
use crate::follow::follow_stream::FollowStreams;
use crate::health::clock_sync::ClockSync;
use crate::health::log_scrubber::repair_heads;
use crate::health::text_purge::TextPurge;
use crate::health::vote_eligibility::VoteEligibility;
use crate::join::address_announcer::AddressAnnouncer;
use crate::leader::auto_rehome::AutoRehome;
use crate::leader::cuts::CutProgress;
use crate::leader::placement_driver::{NodeHistory, PlacementDriver};
use crate::leader::rehome_request::RehomeRequests;
use crate::leader::split::SplitRequests;
use crate::leader::sweep::Sweeper;
use crate::opaque::Opaque;
use crate::peers::gossip_link::{GossipLink, PACKETS, PortRng};
use crate::peers::name_resolver::NameResolver;
use crate::reconciler::{PeerRaftLink, Reconciler};
use crate::replica::change_feed::Publisher;
use crate::resubscriber::Resubscriber;
use crate::server::StatePackets;
use crate::shared::Shared;
use crate::signals::SignalRouter;

impl Cluster {
    /// Opens the store's state and starts gossip. The node serves nobody before
    /// [`Cluster::start`].
    ///
    /// # Errors
    /// When the store or gossip fails.
    pub async fn open(mut parts: Parts) -> Result<Arc<Self>, StartError> {
        repair_heads(&*parts.store, &parts.cluster)?;
        let stop = CancellationToken::new();
        let publisher = Arc::new(Publisher::default());
        let bound = Stamps::bound(&*parts.store)?;
        let clock_sync = Arc::new(ClockSync::new(Arc::clone(&parts.clock), bound));
        let clock = Arc::clone(&clock_sync) as Arc<dyn Clock>;
        let shared = Shared::open(&parts, clock, Arc::clone(&publisher), stop.clone()).await?;
        let cluster_port = Arc::new(NodePort::open(&parts, &shared)?);
        let absent = Arc::new(AbsentUsers {
            shared: Arc::clone(&shared),
            presences: Arc::clone(&cluster_port.presences),
            service: OnceLock::new(),
        });
        let ledger = match parts.ledger.take() {
            Some(ledger) => outside_ledger::while_live(ledger, &shared.view),
            None => Arc::new(Accounts::new(cluster_port.clone(), parts.opening_cents)),
        };
        let (gossip, packets) = start_gossip(&mut parts, &shared).await?;
        let (fatal, failures) = mpsc::channel(8);
        let sweeper = Sweeper::new(Arc::clone(&shared), Arc::clone(&cluster_port));
        let reconciler =
            open_reconciler(&parts, &shared, Arc::clone(&ledger), sweeper, fatal, &stop)?;
        let status = Arc::new(StatusReporter {
            shared: Arc::clone(&shared),
            started_ms: shared.stamps.wall_ms(),
            clock_sync: Arc::clone(&clock_sync),
            vote_eligibility: Arc::clone(&reconciler.vote_eligibility),
            edge_port: OnceLock::new(),
            events: Arc::clone(&reconciler.events),
            stopping: CancellationToken::new(),
        });
        let placement_driver = Arc::new(PlacementDriver {
            shared: Arc::clone(&shared),
            replace_after: parts.replace_after,
            status: Arc::clone(&status) as Arc<dyn StatusSource>,
            seen: NodeHistory::default(),
        });
        let rehome_requests = Arc::new(RehomeRequests {
            shared: Arc::clone(&shared),
            cluster_port: Arc::clone(&cluster_port),
        });
        let signals = SignalRouter::new(Arc::clone(&shared.peers), Arc::clone(&shared.view));
        let journal = Arc::clone(&parts.journal);
        let first = first_tasks(parts, &shared, gossip.clone(), &rehome_requests);
        Ok(Arc::new(Self {
            view: Arc::clone(&shared.view),
            peers: Arc::clone(&shared.peers),
            reads: Arc::clone(&shared.reads),
            store: Arc::clone(&shared.store),
            memory: Arc::clone(&shared.memory),
            journal,
            cluster_port,
            ledger,
            consumers: Arc::clone(&reconciler.consumers),
            questions: Arc::default(),
            purges: Arc::clone(&shared.purges),
            absent,
            signals: Arc::new(signals),
            gossip,
            placement_driver: Opaque::new(placement_driver),
            rehome_requests: Opaque::new(rehome_requests),
            split_requests: Opaque::new(SplitRequests {
                shared: Arc::clone(&shared),
            }),
            shared: Opaque::new(shared),
            http_sessions: Arc::default(),
            clock_sync: Opaque::new(clock_sync),
            tasks: reconciler.tasks.clone(),
            reconciler: Opaque::new(reconciler),
            publisher,
            status: Opaque::new(status),
            packets,
            first: Opaque::new(Mutex::new(Some(first))),
            failures: Mutex::new(Some(failures)),
            stop,
        }))
    }
}

/// Starts gossip, if it is configured. Also returns the channel that passes the state packets of
/// other nodes to it.
async fn start_gossip(
    parts: &mut Parts,
    shared: &Shared,
) -> Result<(Option<Arc<Gossip>>, StatePackets), StartError> {
    let (packets, state_packets) = mpsc::channel(PACKETS);
    let Some(gossip) = parts.gossip.take() else {
        return Ok((None, packets));
    };
    let link = GossipLink::new(Arc::clone(&shared.peers), state_packets);
    let config = GossipConfig {
        cluster: hex::encode(parts.cluster),
        me: Identity::new(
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
        beats_from: shared.view.beats_from,
    };
    let ports = Ports {
        rng: Box::new(PortRng(Arc::clone(&parts.random))),
    };
    let started = Gossip::start(config, gossip.datagrams, Arc::new(link), ports).await?;
    Ok((Some(Arc::new(started)), packets))
}

fn open_reconciler(
    parts: &Parts,
    shared: &Arc<Shared>,
    ledger: Arc<dyn Ledger>,
    sweeper: Arc<Sweeper>,
    fatal: mpsc::Sender<String>,
    stop: &CancellationToken,
) -> Result<Arc<Reconciler>, StartError> {
    let resubscriber = Resubscriber::new(Arc::clone(&shared.view), Arc::clone(&shared.followers));
    let stores = Stores {
        journal: Arc::clone(&parts.journal),
        journal_commit: Arc::clone(&parts.journal_commit),
        state: Arc::clone(&parts.store),
        state_commit: Arc::clone(&parts.commit),
    };
    let vote_eligibility = VoteEligibility::open(
        Arc::clone(shared),
        parts.started,
        stores.clone(),
        fatal.clone(),
    )?;
    Ok(Arc::new(Reconciler {
        shared: Arc::clone(shared),
        follow_all: parts.follow_all,
        catch_up: parts.catch_up,
        abroad: Mutex::default(),
        cuts: Arc::new(CutProgress::new(parts.purge_every)),
        blocking: Arc::clone(&parts.blocking),
        raft: RaftOptions {
            heartbeats_from: Some(shared.view.beats_from),
            ..parts.raft.clone()
        },
        heartbeat: SharedHeartbeat::over(Arc::new(PeerRaftLink {
            peers: Arc::clone(&shared.peers),
            progress: Arc::clone(&vote_eligibility.progress),
        })),
        links: Arc::new(FollowStreams::new(Arc::clone(&shared.peers))),
        vote_eligibility: Arc::new(vote_eligibility),
        resubscriber: Arc::new(resubscriber),
        ledger,
        sweeper,
        consumers: Arc::default(),
        events: Arc::default(),
        sums: Arc::clone(&parts.sums),
        stores,
        tasks: TaskTracker::new(),
        stop: stop.clone(),
        fatal,
        ended: tokio::sync::Mutex::new(false),
        ending: CancellationToken::new(),
    }))
}

fn first_tasks(
    parts: Parts,
    shared: &Arc<Shared>,
    gossip: Option<Arc<Gossip>>,
    rehome_requests: &Arc<RehomeRequests>,
) -> StartupTasks {
    StartupTasks {
        text_purge: Some(TextPurge {
            shared: Arc::clone(shared),
            every: parts.purge_every,
            journal: parts.journal,
            journal_commit: parts.journal_commit,
            blocking: parts.blocking,
        }),
        found: parts.found,
        announcer: parts.announce.map(|record| AddressAnnouncer {
            shared: Arc::clone(shared),
            record,
        }),
        resolver: parts.names.map(|names| NameResolver {
            me: shared.me,
            names,
            view: Arc::clone(&shared.view),
            gossip,
        }),
        auto_rehome: parts.auto_rehome.then(|| AutoRehome {
            shared: Arc::clone(shared),
            requests: Arc::clone(rehome_requests),
        }),
    }
}
