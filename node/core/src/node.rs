//! A node: the cluster, the edge and the listeners. Production and the simulator start
//! this node.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use async_trait::async_trait;
use folkmoot_backup::host::Serving;
use folkmoot_cluster::deps::{Parts, StartError};
use folkmoot_cluster::join::Joining;
use folkmoot_cluster::server::RpcServer;
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_edge::{Auth, Edge, EdgeOptions, PageTokenKey};
use folkmoot_media::address_secrets::AddressSecrets;
use folkmoot_media::{Media, MediaOptions};
use folkmoot_moderation::Moderation;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_ports::push::{PushPort, PushService};
use folkmoot_ports::signals::SignalPort;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_push::{Push, PushOptions};
use folkmoot_search::{NodeSearch, SearchOptions};
use folkmoot_storage::StoreError;
use folkmoot_transport::{Listener, PeerKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use tokio_util::sync::CancellationToken;
use tokio_util::task::{AbortOnDropHandle, TaskTracker};

/// The parts from which a node is built.
pub struct NodeParts {
    pub cluster: Parts,
    /// How this node answers requests to join.
    pub joining: Joining,
    /// The listeners that accept connections from nodes and from native clients.
    pub listeners: Vec<Arc<dyn Listener>>,
    /// No operator has confirmed the new cluster yet, so the listeners refuse clients.
    pub is_unconfirmed: bool,
    /// Checks clients' tokens.
    pub auth: Auth,
    pub edge: EdgeOptions,
    /// The settings for uploaded files, and the secrets for the keys in their URLs.
    pub media: Option<(MediaOptions, AddressSecrets)>,
    /// The settings of the message search.
    pub search: Option<SearchOptions>,
    /// The settings of push notifications.
    pub push: Option<PushOptions>,
}

/// An operator has removed this node from the cluster.
#[derive(Debug, thiserror::Error)]
#[error(
    "an operator removed this node from the cluster: to use the machine again, join it as a new node with an empty data folder"
)]
pub struct Removed;

/// The message that explains why a node of a replaced cluster serves nobody.
pub const REPLACED: &str = "a restored cluster has replaced this one, so no backup would have what is written here: `folkmoot doctor` says what to do";

/// A running node.
pub struct Node {
    /// Works with the other nodes.
    pub cluster: Opaque<Arc<Cluster>>,
    /// Serves the clients that are connected to this node.
    pub edge: Opaque<Arc<Edge>>,
    /// The service for uploaded files, and the secrets for the keys in their URLs.
    pub media: Option<(Arc<Media>, AddressSecrets)>,
    /// Finds messages.
    pub search: Option<NodeSearch>,
    /// Sends push notifications.
    pub push: Option<Arc<Push>>,
    /// Applies the word lists, and calls the moderation webhook.
    pub moderation: Opaque<Arc<Moderation>>,
    clean_media: Option<AbortOnDropHandle<()>>,
    pushing: Option<AbortOnDropHandle<()>>,
    listeners: Vec<Arc<dyn Listener>>,
    removed: CancellationToken,
    replaced: CancellationToken,
    is_unconfirmed: Arc<AtomicBool>,
    stop: CancellationToken,
    tasks: TaskTracker,
}

impl Node {
    /// Starts a node.
    ///
    /// # Errors
    /// When the store, gossip or a replica does not start.
    pub async fn start(parts: NodeParts) -> Result<Arc<Self>, StartError> {
        let me = parts.cluster.me;
        let purge_every = parts.cluster.purge_every;
        let page_token_key = Some(PageTokenKey::derive(&parts.cluster.secret));
        let cluster = Cluster::open(parts.cluster).await?;
        let cluster_port = Arc::clone(&cluster.cluster_port) as Arc<dyn ClusterPort>;
        let media = parts.media.map(|(options, secret)| {
            let media =
                Media::open(Arc::clone(&cluster_port), options).map_err(StartError::Media)?;
            Ok::<_, StartError>((media, secret))
        });
        let media = media.transpose()?;
        let search = (parts.search).map(|options| NodeSearch::start(&cluster, options));
        let search = search.transpose().map_err(StartError::Search)?;
        let push = parts.push.map(|options| {
            let absent = Arc::clone(&cluster.absent) as Arc<dyn PushPort>;
            Push::open(Arc::clone(&cluster_port), absent, options)
        });
        let push = push
            .transpose()
            .map_err(|error| StartError::Push(error.to_string()))?;
        if let Some(push) = &push {
            let service = Arc::clone(push) as Arc<dyn PushService>;
            cluster.absent.serve(Arc::downgrade(&service));
        }
        let service = |(media, _): &(Arc<Media>, _)| Arc::clone(media) as Arc<dyn MediaService>;
        let moderation = Moderation::open(Arc::clone(&cluster_port));
        let options = EdgeOptions {
            moderation: Some(Arc::clone(&moderation) as Arc<dyn ModerationService>),
            media: media.as_ref().map(service),
            search: search.as_ref().map(|search| Arc::clone(&search.service)),
            ledger: Some(Arc::clone(&cluster.ledger)),
            push: push.clone().map(|push| push as Arc<dyn PushService>),
            signals: Some(Arc::clone(&cluster.signals) as Arc<dyn SignalPort>),
            page_token_key,
            ..parts.edge
        };
        let edge = Edge::new(cluster_port, parts.auth, options);
        let edge_port = Arc::downgrade(&edge);
        let server = cluster.start(edge_port, parts.joining).await?;
        let node = Arc::new(Self {
            pushing: push.as_ref().map(|push| push.run(&cluster.consumers)),
            push,
            cluster: Opaque::new(cluster),
            edge: Opaque::new(edge),
            clean_media: media
                .as_ref()
                .map(|(media, _)| media.keep_clean(purge_every)),
            media,
            search,
            moderation: Opaque::new(moderation),
            listeners: parts.listeners,
            removed: CancellationToken::new(),
            replaced: CancellationToken::new(),
            is_unconfirmed: Arc::new(AtomicBool::new(parts.is_unconfirmed)),
            stop: CancellationToken::new(),
            tasks: TaskTracker::new(),
        });
        for listener in &node.listeners {
            let (edge, server) = (Arc::clone(&node.edge), Arc::clone(&server));
            let is_unconfirmed = Arc::clone(&node.is_unconfirmed);
            let accept = accept(Arc::clone(listener), edge, server, is_unconfirmed);
            node.spawn(accept);
        }
        let (cluster, edge) = (Arc::clone(&node.cluster), Arc::clone(&node.edge));
        node.spawn(drain_when_removed(me, cluster, edge, node.removed.clone()));
        node.spawn(Arc::clone(&node.moderation).follow());
        Ok(node)
    }

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let stop = self.stop.clone();
        self.tasks.spawn(stop.run_until_cancelled_owned(work));
    }

    /// Why this node should receive no new clients. Empty: it is ready.
    #[must_use]
    pub fn unready(&self) -> Vec<String> {
        match self.removed.is_cancelled() {
            true => vec![Removed.to_string()],
            false if self.is_replaced() => vec![REPLACED.to_owned()],
            false => self.cluster.unready(),
        }
    }

    /// Whether a restored cluster has taken the place of this node's cluster.
    #[must_use]
    pub fn is_replaced(&self) -> bool {
        self.replaced.is_cancelled()
    }

    /// Whether this is a new cluster that refuses clients until an operator confirms it.
    pub(crate) fn is_unconfirmed(&self) -> bool {
        self.is_unconfirmed.load(Ordering::Relaxed)
    }

    pub(crate) fn admit_clients(&self) {
        self.is_unconfirmed.store(false, Ordering::Relaxed);
    }

    /// Waits until an operator has removed this node from the cluster.
    pub async fn removed(&self) -> Removed {
        self.removed.cancelled().await;
        Removed
    }

    /// Waits for a failure after which this node must stop, such as a broken disk.
    pub async fn failed(&self) -> String {
        self.cluster.failed().await
    }

    /// Stops the node: drains the edge, leaves the cluster, and closes the store. With `goodbye`,
    /// it tells the other nodes that it leaves. Call [`Cluster::hand_over`] first, so that no group
    /// waits for the clients to leave.
    ///
    /// # Errors
    /// When the store does not close.
    pub async fn shutdown(&self, goodbye: bool) -> Result<(), StoreError> {
        self.edge.drain().await;
        if let Some(search) = &self.search {
            search.stop().await;
        }
        self.cluster.leave(goodbye).await;
        self.stop.cancel();
        for listener in &self.listeners {
            listener.close().await;
        }
        self.tasks.close();
        self.tasks.wait().await;
        self.cluster.close().await
    }

    /// Stops the node at once, without a write or a goodbye. The simulator kills a node
    /// in this way, because its nodes share one process.
    pub async fn halt(&self) {
        self.stop.cancel();
        self.edge.halt();
        self.cluster.halt().await;
    }
}

#[async_trait]
impl Serving for Node {
    fn set_lease(&self, end_ms: u64) {
        self.edge.set_lease(end_ms);
        if let Some(push) = &self.push {
            push.set_paused(end_ms == 0);
        }
    }

    fn give_way_to_restored(&self) {
        if self.is_replaced() {
            return;
        }
        self.replaced.cancel();
        tracing::error!(
            "a restored cluster has replaced this one, so this node sends its users away"
        );
        if let Some((media, _)) = &self.media {
            media.objects().fence().close();
        }
        for task in self.clean_media.iter().chain(&self.pushing) {
            task.abort();
        }
        let edge: Arc<Edge> = Arc::clone(&self.edge);
        self.spawn(async move { edge.drain().await });
    }

    async fn drain(&self) {
        self.edge.drain().await;
    }
}

#[async_trait]
impl folkmoot_erasure::Services for Node {
    fn media(&self) -> Option<&dyn MediaService> {
        let (media, _) = self.media.as_ref()?;
        Some(&**media)
    }

    async fn delete_files_of_erased_copies(&self, record: GroupId) -> Result<(), Fault> {
        match &self.media {
            Some((media, _)) => media.delete_files_of_erased_copies(record).await,
            None => Ok(()),
        }
    }

    async fn purge_search(&self) -> Result<(), Fault> {
        match &self.search {
            Some(search) => search.purge().await,
            None => Ok(()),
        }
    }

    async fn delete_uploads_of(&self, users: &BTreeSet<UserId>) -> Result<(), Fault> {
        match &self.media {
            Some((media, _)) => media.delete_uploads_of(users).await,
            None => Ok(()),
        }
    }

    async fn delete_files_abroad(&self) -> Result<(), Fault> {
        match &self.media {
            Some((media, _)) => media.delete_files_abroad().await,
            None => Ok(()),
        }
    }
}

async fn accept(
    listener: Arc<dyn Listener>,
    edge: Arc<Edge>,
    server: Arc<RpcServer>,
    is_unconfirmed: Arc<AtomicBool>,
) {
    while let Some(connection) = listener.accept().await {
        match connection.peer() {
            PeerKind::Client if is_unconfirmed.load(Ordering::Relaxed) => {
                connection.close(Code::Unavailable as u32, Code::Unavailable.name());
            }
            PeerKind::Client => edge.serve(connection),
            PeerKind::Node { .. } | PeerKind::Joiner => server.accept(connection),
            PeerKind::Edge => {}
        }
    }
}

async fn drain_when_removed(
    me: NodeId,
    cluster: Arc<Cluster>,
    edge: Arc<Edge>,
    removed: CancellationToken,
) {
    let is_temporary = cluster.view.placement().is_temporary(me);
    cluster.view.wait_until_removed(me).await;
    // Do not warn on a temporary node that is stopping, because it has requested its own removal.
    if !(is_temporary && edge.is_leaving()) {
        tracing::warn!("{Removed}");
    }
    removed.cancel();
    edge.drain().await;
}
