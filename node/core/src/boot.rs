//! Starts a node on a real machine, with its data folder, its keys and its sockets.
//!
//! The data folder has the identity of the node in `identity.json`, its keys in PEM files and
//! its store in `db/`. On some nodes, it also has the key of the cluster's CA. Only the owner
//! can read the keys and the store.

mod archive;
mod calls;
mod certificate;
mod client_keys;
mod development_key;
mod empty_folder;
pub mod for_restore;
mod gossip;
mod joining;
mod leaving;
mod location_database;
mod media;
mod new_cluster;
mod older_nodes;
mod packs;
mod peer_search;
mod push;
mod running_file;
mod search;
pub mod shared_config;
mod sign_in;
mod sockets;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_api::{Commands, KeyLimits};
use folkmoot_archive::bucket::Bucket;
use folkmoot_archive::for_backup::ClusterArchive;
use folkmoot_audit::AuditLog;
use folkmoot_backup::backups::Backups;
use folkmoot_backup::copy_watch::CopyWatch;
use folkmoot_backup::folder_copies::Runs;
use folkmoot_backup::{restored_folder, waiting_files};
use folkmoot_certificates::{self as certificates, Acme, CertificateState, cluster_ca};
use folkmoot_chat::rows::digest_key;
use folkmoot_cluster::deps::{Parts, next_start};
use folkmoot_cluster::environment::{Clock, SystemClock, SystemRandom, Threads};
use folkmoot_cluster::replica::meta_shard::MetaShard;
use folkmoot_cluster::{Cluster, Opaque};
use folkmoot_consensus::RaftOptions;
use folkmoot_edge::EdgeOptions;
use folkmoot_erasure::{Erasures, RepeatedRemovals};
use folkmoot_ledger::{ANSWER_WAIT, WebhookLedger};
use folkmoot_ops::{Folder, Identity, Kind};
use folkmoot_outgoing::Networks;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::archive::PartSizes;
use folkmoot_ports::bots::CommandService;
use folkmoot_ports::call_log::CallLog;
use folkmoot_ports::ledger::Ledger;
use folkmoot_ports::previews::PreviewService;
use folkmoot_previews::Previews;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::reconcile::RowSums;
use folkmoot_sign_in::{Providers, ReplicatedRevocations, SignIn, StoredRevocations};
use folkmoot_steering::Steering;
use folkmoot_storage::{
    CheckpointOptions, CommitOptions, Indexed, MemoryRegions, RocksStore, Table, ThreadCommit,
    WriteBack, keys,
};
use folkmoot_transport::{EdgeCertificate, NodeTcp, QuicConfig, QuicEndpoint, QuicOptions};
use folkmoot_webhooks::Hooks;
use folkmoot_wire::proto::{
    EncryptionMode, InitCluster, MetaCommand, MetaState, NodeRecord, Setting, meta_command,
};
use folkmoot_wire::{NodeId, limits};
use tokio_util::task::AbortOnDropHandle;

use crate::ballast::Ballast;
use crate::bucket_watch::BucketWatch;
use crate::config::Config;
use crate::config::shared::is_public;
use crate::disk_reserve::DiskReserve;
use crate::disk_usage::DiskUsage;
use crate::edge_directory::DirectoryKeeper;
use crate::file_budget::FileBudget;
use crate::join_secret::JoinSecret;
use crate::node::{Node, NodeParts};
use crate::{auto_split, shared_round_trips};

use joining::{follows_all, record};
use sockets::{Sockets, SystemNames};

pub use calls::NodeForwarder;
pub use empty_folder::AWAITS_OWNER;
pub use running_file::RunningFile;
pub use sockets::{Addresses, Advertised, HttpSockets};

/// Interval between two checks of whether the store still works.
const CHECK_STORE: Duration = Duration::from_secs(1);

/// The key id (`kid`) of the cluster's own secret in client tokens. It must not be `cluster`,
/// because the edge recognizes tokens of earlier releases by that id.
pub const CLUSTER_KEY: &str = "folkmoot";

/// A node that runs on this machine.
pub struct Running {
    /// The node.
    pub node: Arc<Node>,
    /// The configuration with which the node started, including the cluster's shared values.
    pub config: Config,
    /// The node's identity in the cluster.
    pub identity: Identity,
    /// The node's certificate for clients.
    pub certificate: EdgeCertificate,
    /// The node's TCP connections with other nodes.
    pub tcp: Arc<NodeTcp>,
    /// Forwards the audio and video of calls; `None` if calls are off.
    pub calls: Option<Arc<NodeForwarder>>,
    /// The node's addresses.
    pub at: Addresses,
    client_keys: Arc<client_keys::ClientKeys>,
    /// Issuer that client tokens must name.
    pub issuer: String,
    /// Audience that client tokens must name.
    pub audience: String,
    /// The accounts of people.
    pub sign_in: Arc<SignIn>,
    /// The client for the OIDC identity providers at which people sign in.
    pub oidc: Arc<folkmoot_sign_in::oidc::Oidc>,
    /// Applies what the identity providers report about their users.
    pub providers: Arc<Providers>,
    /// The origin of the console; empty without `url`.
    pub console_origin: String,
    /// The networks of the trusted proxies, whose `X-Forwarded-For` header names the client.
    pub proxies: Networks,
    /// The secret with which new nodes can join without a join token; `None` if none is configured.
    pub join_secret: Option<JoinSecret>,
    folder: Folder,
    acme: Acme,
    commit: Arc<ThreadCommit>,
    journal_commit: Arc<ThreadCommit>,
    checkpoints: AbortOnDropHandle<()>,
    /// Chooses edges for clients.
    pub steering: Arc<Steering>,
    /// Sends the events of groups to external systems.
    pub hooks: Arc<Hooks>,
    /// Runs the commands of bots.
    pub commands: Arc<Commands>,
    /// Imports and exports.
    pub packs: Arc<folkmoot_packs::Packs>,
    /// The audit log.
    pub audit: Arc<AuditLog>,
    /// The results of the last HTTP API requests, for each API key.
    pub key_calls: Arc<CallLog<String>>,
    /// Limits the HTTP API requests of each API key.
    pub key_limits: Arc<KeyLimits>,
    /// Whether `s3_bucket` works.
    pub bucket: Arc<BucketWatch>,
    /// Detects whether a copy of this cluster uses the same file storage.
    pub copies: Arc<CopyWatch>,
    /// The configuration without the shared values.
    own_config: Config,
    pub disk: DiskUsage,
    /// The bucket of the archive; `None` without `s3_bucket`.
    pub archive: Option<Arc<Bucket>>,
    pub backups: Arc<Backups>,
    pub erasures: Arc<Erasures>,
    /// The folder with web pages that replace those embedded in the program.
    pub web_files: Option<PathBuf>,
    /// Background tasks, such as those that update the list of edges, watch the disk, write
    /// backups, and answer DNS queries.
    _background_tasks: Vec<AbortOnDropHandle<()>>,
}

/// Creates the data folder of the first node of a new cluster. The first start of this node then
/// creates the cluster.
///
/// # Errors
/// When the folder already belongs to a node, or cannot be written.
pub fn init(config: &Config, kind: Kind) -> anyhow::Result<Identity> {
    new_cluster::found(config, kind, true, &SystemRandom, now())
}

/// Starts the node of the configured data folder. If the folder is new, the node joins the cluster
/// that the key `join` names. Without `join`, it creates a cluster, unless the configuration
/// suggests that one exists. Returns the TCP sockets, which the caller must serve.
///
/// # Errors
/// When the node cannot start. The error says what the operator can do.
pub async fn start(config: &Config) -> anyhow::Result<(Running, HttpSockets)> {
    let steering = Arc::new(Steering::default());
    let locations = location_database::keep(config, &steering)?;
    let folder = Folder::new(config.text("data"));
    leaving::finish_clearing(&folder)?;
    development_key::check(config, &folder)?;
    let is_new = !folder.exists()?;
    let sockets = Sockets::bind(config, &SystemNames, is_new).await?;
    let joins = config.joins()?;
    if is_new {
        restored_folder::check_not_interrupted(folder.path())?;
        folder.check_unused()?;
    } else if let Err(error) = folder.check_owner() {
        tracing::warn!("{error}");
    }
    let identity = if !is_new {
        folder.identity()?
    } else if !joins.is_empty() {
        joining::join(config, &folder, &joins, &sockets.at).await?
    } else {
        let kind = empty_folder::kind_of_cluster(config)?;
        let is_confirmed = kind == Kind::Development;
        new_cluster::found(config, kind, is_confirmed, &SystemRandom, now())?
    };
    let (mut running, http) = open(config, &folder, identity, sockets, steering).await?;
    running._background_tasks.extend(locations);
    Ok((running, http))
}

/// Warns if the configured `region` or `name` differs from the node's identity, which cannot
/// change.
fn warn_of_fixed(config: &Config, identity: &Identity) {
    for (key, fixed) in [("region", &identity.region), ("name", &identity.name)] {
        if config.is_set(key) && config.text(key) != fixed {
            let configured = config.text(key);
            tracing::warn!(
                "the {key} of this node is {fixed:?} and cannot change: `{key}` = {configured:?} has no effect"
            );
        }
    }
}

/// Runs `task` in the background, until the handle is dropped.
fn spawn(task: impl Future<Output = ()> + Send + 'static) -> AbortOnDropHandle<()> {
    AbortOnDropHandle::new(tokio::spawn(task))
}

fn now() -> Duration {
    Duration::from_millis(SystemClock.wall_ms())
}

/// Opens the store in an existing data folder, and starts the node and its background tasks.
/// `own_config` is the configuration without the cluster's shared values.
async fn open(
    own_config: &Config,
    folder: &Folder,
    identity: Identity,
    sockets: Sockets,
    steering: Arc<Steering>,
) -> anyhow::Result<(Running, HttpSockets)> {
    let ballast = Ballast::of(folder);
    ballast.drop_if_disk_is_full();
    cluster_ca::finish_switch(folder)?;
    older_nodes::check(folder, NodeId(identity.node), sockets.at.listen.ip()).await?;
    let store = RocksStore::open(folder.store(), &FileBudget::current().store_options())
        .with_context(|| format!("cannot open the store in {}", folder.store().display()))?;
    let journal = Arc::new(store.open_journal().context("cannot open the journal")?);
    let journal_commit = ThreadCommit::start(journal.clone(), CommitOptions::default())?;
    let journal_commit = Arc::new(journal_commit);
    let rows_key = digest_key(&identity.cluster_bytes()?);
    let files = Arc::new(store);
    let clock_commit = ThreadCommit::start(files.clone(), CommitOptions::default())?;
    let clock_store = files.clone();
    let write_back = WriteBack::over(files.clone(), CheckpointOptions::default());
    let memory_bytes = u64::from(own_config.number("memory_abroad_mb")?) * 1_000_000;
    let memory = MemoryRegions::over(write_back.clone(), memory_bytes);
    let store = Indexed::over(memory.clone()).context("cannot update the index of members")?;
    let (store, sums) = RowSums::over(store, rows_key);
    let (search, store) = search::options(own_config, folder, store)?;
    let commit = Arc::new(ThreadCommit::start(
        Arc::clone(&store),
        CommitOptions::default(),
    )?);
    let checkpoints = write_back.run_checkpoints(Arc::<ThreadCommit>::downgrade(&commit));
    let checkpoints = spawn(checkpoints);
    let started = next_start(&*store, SystemClock.wall_ms())?;
    let is_first_start = started.before == 0;
    let Sockets {
        quic,
        gossip,
        http,
        dns,
        mut at,
    } = sockets;
    let meta = match MetaShard::stored(&*store)? {
        Some(meta) => meta,
        None => folder.first_meta()?.unwrap_or_default(),
    };
    let config = &shared_config::at_start(own_config, &meta)?;
    let creators = shared_config::address_creators(own_config, config, &meta);
    let last = meta.nodes.iter().find(|node| node.id == identity.node);
    joining::check_role(config, last)?;
    at.advertise
        .recall(last.map(|node| node.quic_addr.as_str()));
    at.gossip.recall(last.map(|node| node.gossip_addr.as_str()));
    warn_of_fixed(config, &identity);
    let host = at.advertise.host();
    let certificate_options = certificate::options(config);
    let certificate = certificates::current(folder, &certificate_options, &host, now())?;
    let advertised = (host.as_str(), at.advertise.addr.port());
    let acme = Acme::new(&certificate_options, folder, &certificate, advertised)?;
    if identity.kind == Kind::Cluster {
        at.warn();
        if config.optional("certificate").is_some() {
            certificates::check_host(&certificate, &host);
        }
    }
    let node_identity = Arc::new(folder.node_identity()?);
    let rotation = cluster_ca::Rotation::open(folder, &node_identity)?;
    let accounts = sign_in::options(config, &node_identity)?;
    let announced = NodeRecord {
        key_fingerprint: Bytes::copy_from_slice(&node_identity.key_fingerprint().0),
        token_key: sign_in::public_key(&accounts)?,
        ..record(config, &identity, &at)
    };
    let sessions = config.sessions()?;
    let calls = calls::start(config, &at, &quic)?;
    let options = QuicConfig {
        bind: at.listen,
        edge: Some(certificate.clone()),
        identity: Some(node_identity),
        trust: None,
        options: QuicOptions {
            sockets: config.quic_sockets()?,
            connections: sessions.max(limits::SESSIONS_MAX) + limits::OTHER_CONNECTIONS,
            other_datagrams: calls.clone().map(|calls| calls as _),
            ..QuicOptions::default()
        },
    };
    let quic = QuicEndpoint::on(quic, options)?;
    let tcp = quic.tcp().context("the QUIC endpoint has no identity")?;
    let found = found_command(config, &identity, &meta, &at)?;
    if found.is_some() && folder.has_founded() {
        bail!(
            "the store in {} is empty, but this node has already created its cluster. Restore {} from a backup. To create a new cluster, use another folder",
            folder.store().display(),
            folder.path().display()
        );
    }
    let gossip = gossip::parts(config, &identity, &meta, gossip, &at)?;
    let peer_search = peer_search::PeerSearch {
        joins: config.joins()?,
        seeds: gossip.seeds.clone(),
        own: gossip.addr,
        dial: quic.clone(),
    };
    let (issuer, audience) = (
        config.text("issuer").to_owned(),
        config.text("audience").to_owned(),
    );
    let client_keys = Arc::new(client_keys::ClientKeys::new(config, &identity, &meta));
    let auth = client_keys.load(config, &shared_config::paused_keys(own_config, &meta), true)?;
    let replace_after = config.number("replace_after")?;
    let media = media::parts(config, folder, &identity, SystemClock.wall_ms())?;
    let fence = Arc::clone(media.0.objects.fence());
    let archive = archive::open(config, folder, &identity.cluster, fence)?;
    let reserve = DiskReserve::new(folder.path(), config.reserve()?);
    let disk = DiskUsage {
        data: folder.path().to_owned(),
        reserve: reserve.bytes,
        files,
        store: Arc::clone(&store),
    };
    let reserve_for_media = reserve.on_disk_of(&media.0.folder);
    let networks = config.networks("outgoing_networks")?;
    let networks = networks.without(at.http_sockets());
    let commands = Arc::new(Commands::new(networks.clone())?);
    let previews = previews(config, &at)?;
    let repeated = RepeatedRemovals::read(folder, quic.clone())?;
    let node = Node::start(NodeParts {
        cluster: Parts {
            me: NodeId(identity.node),
            region: identity.region.clone(),
            cluster: identity.cluster_bytes()?,
            secret: *identity.gossip_key()?.1,
            started,
            meta,
            found,
            follow_all: follows_all(config),
            catch_up: limits::CATCH_UP_ENTRIES,
            sessions,
            replace_after: Duration::from_secs(replace_after.into()),
            announce: Some(announced),
            auto_rehome: config.text("follow_people") == "on",
            authority_lease: Duration::from_secs(config.number("authority_lease")?.into()),
            ledger: ledger(config)?,
            opening_cents: config.number("opening_balance")?.into(),
            purge_every: Duration::from_secs(config.number("purge_every")?.max(1).into()),
            archive_bucket: archive.clone().map(|bucket| bucket as _),
            part_sizes: PartSizes::default(),
            raft: RaftOptions::default(),
            store,
            memory,
            sums,
            commit: Arc::clone(&commit) as Arc<dyn folkmoot_storage::Commit>,
            journal,
            journal_commit: journal_commit.clone(),
            clock_store,
            clock_commit: Arc::new(clock_commit),
            dial: Arc::clone(&quic) as Arc<dyn folkmoot_transport::Dial>,
            names: Some(Arc::new(SystemNames)),
            gossip: Some(gossip),
            clock: Arc::new(SystemClock),
            random: Arc::new(SystemRandom),
            blocking: Arc::new(Threads),
        },
        joining: cluster_ca::joining(&rotation, &identity)?,
        media: Some(media),
        search: Some(search),
        push: Some(push::options(config, &at)?),
        listeners: vec![repeated.clone()],
        is_unconfirmed: empty_folder::is_unconfirmed(folder),
        auth,
        edge: EdgeOptions {
            sessions,
            user_limits: config.user_limits()?,
            window: config.window()?,
            encryption: match config.text("encryption") {
                "off" => EncryptionMode::Off,
                "direct" => EncryptionMode::Direct,
                _ => EncryptionMode::Offer,
            },
            named_members: config.named_members()?,
            find_users: config.is_on("find_users"),
            link_previews: config.is_on("link_previews"),
            previews: Some(previews),
            forwarder: calls.clone().map(|calls| calls as _),
            // Start with an expired lease, until `Backups` has checked whether a restored cluster
            // has replaced this one.
            lease_ms: 0,
            may_invite_accounts: accounts.may_invite_accounts,
            steering: Arc::clone(&steering),
            commands: Some(Arc::clone(&commands) as Arc<dyn CommandService>),
            ..EdgeOptions::default()
        },
    })
    .await?;
    // Until now, the node has also paused the keys for which it has its own value.
    shared_config::pause_addresses(&node, &creators, node.cluster.view.placement().state());
    let runs = Runs::of(&node.cluster, folder);
    let copies = Arc::new(CopyWatch::default());
    let renewals = media::has_outside_place(config).then(|| {
        let cluster = identity.cluster.clone();
        media::watch_copies(&node, &copies, &runs, cluster)
    });
    let collector = archive::start(&node.cluster, archive.clone(), folder);
    node.moderation.allow_calls(networks.clone())?;
    if identity.founder {
        folder.founded()?;
    }
    if let Some((media, _)) = &node.media {
        media.leave_free(reserve_for_media);
    }
    let hooks = Hooks::new(
        Arc::clone(&node.cluster.cluster_port) as Arc<dyn ClusterPort>,
        Arc::clone(&node.cluster.consumers),
        networks,
    )?;
    let hooks = Arc::new(hooks);
    let keeper = DirectoryKeeper {
        node: Arc::clone(&node),
        steering: Arc::clone(&steering),
        data: folder.path().to_owned(),
        location: config.location()?,
        serves_dns: dns.is_some(),
        sessions,
    };
    let sharing = shared_round_trips::share(Arc::clone(&node), Arc::clone(&steering));
    let host = backup_host(&node, archive.clone());
    let backups = Backups::new(host, folder.clone(), runs, config.portable());
    let ballast = ballast.keep(Arc::clone(&node), reserve.bytes);
    let mut tasks = vec![
        spawn(Arc::clone(&backups).run()),
        spawn(ballast),
        spawn(rotation.run(Arc::clone(&node.cluster))),
        spawn(keeper.run()),
        spawn(sharing),
        spawn(reserve.watch(Arc::clone(&node))),
    ];
    let open_place = {
        let (config, folder) = (config.clone(), folder.clone());
        move || media::objects(&config, &folder)
    };
    let files =
        waiting_files::move_when_live(Arc::clone(&node.cluster), folder.clone(), open_place);
    tasks.push(spawn(files));
    tasks.extend(collector);
    tasks.extend(renewals.flatten());
    let bucket = Arc::new(BucketWatch::default());
    tasks.extend(media::watch_bucket(&node, &bucket));
    tasks.extend(media::watch_owner(&node));
    tasks.push(peer_search.start(Arc::clone(&node)));
    if let (Some((udp, tcp)), Some(zone)) = (dns, config.zone()?) {
        let answers = folkmoot_dns::serve(udp, tcp, zone, Arc::clone(&steering));
        tasks.push(spawn(answers));
    }
    let cluster_port = Arc::clone(&node.cluster.cluster_port) as Arc<dyn ClusterPort>;
    let audit = Arc::new(AuditLog::open(cluster_port, folder.path(), is_public));
    let splits = auto_split::run(Arc::clone(&node), disk.clone(), Arc::clone(&audit));
    tasks.push(spawn(splits));
    let host = Arc::new(folkmoot_erasure::Host {
        cluster: Opaque::new(Arc::clone(&node.cluster)),
        services: node.clone(),
        is_first_start,
    });
    let erasures = Erasures::new(&host, &audit, &backups);
    tasks.push(spawn(Arc::clone(&erasures).run()));
    repeated.run(&node.cluster, &erasures).await?;
    let revocations = Arc::new(StoredRevocations::new(Arc::clone(&node.cluster.store)));
    let copied = ReplicatedRevocations::start(&node.cluster, &revocations);
    tasks.push(spawn(Arc::clone(&copied).renew_copies()));
    let sign_in = SignIn::new(node.cluster.cluster_port.clone(), copied, accounts);
    let sign_in = Arc::new(sign_in);
    let oidc = Arc::new(sign_in::oidc(config, &at)?);
    let providers = Arc::new(Providers {
        cluster: Opaque::new(Arc::clone(&node.cluster)),
        sign_in: Arc::clone(&sign_in),
        oidc: Arc::clone(&oidc),
        audit: Arc::clone(&audit),
    });
    let completer = Arc::clone(&providers);
    let waiting = revocations.run(move |revocation| Arc::clone(&completer).complete(revocation));
    tasks.push(spawn(waiting));
    tasks.push(spawn(Arc::clone(&providers).recheck()));
    let (own, keys) = (own_config.clone(), Arc::clone(&client_keys));
    let key_limits = Arc::new(KeyLimits::new(config.api_rate()?));
    let (started, rate) = (config.clone(), Arc::clone(&key_limits));
    let changes = shared_config::follow(Arc::clone(&node), own, started, keys, rate, creators);
    tasks.push(spawn(changes));
    tasks.push(spawn(Arc::clone(&hooks).run()));
    tasks.push(spawn(Arc::clone(&audit).run()));
    let running = Running {
        config: config.clone(),
        packs: packs::open(config, &at, &node, &sign_in, &issuer, archive.clone())?,
        sign_in,
        oidc,
        providers,
        console_origin: sign_in::console_origin(config)?,
        proxies: config.networks("proxies")?,
        node,
        identity,
        certificate,
        tcp,
        calls,
        at,
        client_keys,
        issuer,
        audience,
        join_secret: JoinSecret::of(config)?,
        folder: folder.clone(),
        acme,
        commit,
        journal_commit,
        checkpoints,
        steering,
        hooks,
        commands,
        audit,
        key_calls: Arc::default(),
        key_limits,
        bucket,
        copies,
        own_config: own_config.clone(),
        disk,
        archive,
        backups,
        erasures,
        web_files: config.optional("web_files").map(PathBuf::from),
        _background_tasks: tasks,
    };
    Ok((running, http))
}

/// The parts of the node that its backup uses.
fn backup_host(node: &Arc<Node>, bucket: Option<Arc<Bucket>>) -> folkmoot_backup::host::Host {
    let cluster = || Opaque::new(Arc::<Cluster>::clone(&node.cluster));
    folkmoot_backup::host::Host {
        cluster: cluster(),
        media: node.media.as_ref().map(|(media, _)| Arc::clone(media)),
        archive: Box::new(ClusterArchive {
            cluster: cluster(),
            bucket,
        }),
        serving: node.clone(),
    }
}

/// Creates the service for link previews. Any user can choose the URLs that it fetches, so it never
/// gets access to `outgoing_networks`.
fn previews(config: &Config, at: &Addresses) -> anyhow::Result<Arc<dyn PreviewService>> {
    let networks = config.networks("preview_networks")?;
    let previews = Previews::new(networks.without(at.http_sockets()))?;
    Ok(Arc::new(previews))
}

/// The ledger of the application, if there is one.
fn ledger(config: &Config) -> anyhow::Result<Option<Arc<dyn Ledger>>> {
    let Some(url) = config.optional("ledger_url") else {
        return Ok(None);
    };
    let ledger = WebhookLedger::new(url, config.text("ledger_secret"), ANSWER_WAIT);
    let ledger = ledger.context("`ledger_url` and `ledger_secret`")?;
    Ok(Some(Arc::new(ledger)))
}

impl Running {
    /// Deletes `ca.key`, with which this machine could admit nodes, if another live node has that
    /// key too. Call it after the node's removal.
    pub fn give_up_ca_key(&self) {
        let cluster = &self.node.cluster;
        let has_other_holder = cluster
            .view
            .placement()
            .nodes()
            .any(|(id, node)| node.has_ca && id != cluster.me() && cluster.view.alive(id));
        match cluster_ca::give_up_key(&self.folder, has_other_holder) {
            Ok(true) => tracing::info!("deleted ca.key, because this node was removed"),
            Ok(false) => {}
            Err(error) => tracing::warn!(%error, "cannot delete ca.key: wipe the data folder"),
        }
    }

    /// Fingerprint of the cluster's CA. Every join token contains it.
    ///
    /// # Errors
    /// When the certificate of the CA cannot be read.
    pub fn ca_fingerprint(&self) -> anyhow::Result<folkmoot_transport::Fingerprint> {
        self.folder.ca_fingerprint()
    }

    /// Keeps the certificate for clients up to date. Runs until it is dropped.
    pub async fn keep_certificate(&self, config: Config) {
        let (folder, host) = (self.folder.clone(), self.at.advertise.host());
        let options = certificate::options(&config);
        let files = certificates::keep(self.certificate.clone(), folder, options, host, now);
        tokio::join!(files, self.acme.run(&self.node.cluster, now));
    }

    /// Returns the source and the expiry of the certificate for clients, and any ACME problem.
    #[must_use]
    pub fn certificate_state(&self) -> CertificateState {
        let source = if self.config.optional("certificate").is_some() {
            "file"
        } else if certificates::is_self_signed(&self.certificate) {
            "self-signed"
        } else {
            "acme"
        };
        CertificateState {
            source,
            ends: self.certificate.ends().unwrap_or_default(),
            problem: self.acme.problem(),
        }
    }

    /// Returns the TLS certificate resolver that answers ACME challenges.
    #[must_use]
    pub fn challenge_answers(&self) -> Arc<dyn rustls::server::ResolvesServerCert> {
        Arc::new(certificates::Answers(Arc::clone(&self.node.cluster)))
    }

    /// This node's current view of the cluster: its nodes, its shards and the meta state.
    #[must_use]
    pub fn placement(&self) -> Arc<Placement> {
        self.node.cluster.view.placement()
    }

    /// The path of the data folder.
    #[must_use]
    pub fn data_folder(&self) -> &std::path::Path {
        self.folder.path()
    }

    /// Writes the process id and the addresses of this node to `running.json`.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn file(&self) -> anyhow::Result<RunningFile> {
        RunningFile::write(&self.folder, &self.at)
    }

    /// Stops the periodic checkpoints. Call this before closing the store: closing makes the last
    /// checkpoint, and a later one would fail.
    pub fn stop_checkpoints(&self) {
        self.checkpoints.abort();
    }

    /// Why the store no longer works; `None` while it works.
    #[must_use]
    pub fn store_failure(&self) -> Option<String> {
        let stores = [&self.node.cluster.store, &self.node.cluster.journal];
        let reads = stores.map(|store| store.get(Table::Node, keys::node::INCARNATION));
        let error = reads.into_iter().find_map(Result::err);
        error.map(|error| error.to_string())
    }

    /// Polls the store until it fails, and returns the reason. This detects failed writes on which
    /// no commit depends.
    async fn store_fails(&self) -> String {
        loop {
            tokio::time::sleep_until(self.node.cluster.view.next_beat(CHECK_STORE)).await;
            if let Some(why) = self.store_failure() {
                return why;
            }
        }
    }

    /// Waits for a failure after which the node cannot continue. Returns the reason.
    pub async fn failed(&self) -> String {
        tokio::select! {
            biased;
            reason = self.node.failed() => reason,
            reason = self.store_fails() => reason,
            reason = commit_fails(&self.commit) => reason,
            reason = commit_fails(&self.journal_commit) => reason,
        }
    }
}

/// Waits until a group commit fails. Returns the reason.
async fn commit_fails(commit: &ThreadCommit) -> String {
    let _ = commit.failed().wait_for(Option::is_some).await;
    let error = commit.failed().borrow().clone();
    error.map_or("the disk failed".to_owned(), |error| error.to_string())
}

/// The command that creates the cluster. `None`: the cluster exists, or this node joined it.
fn found_command(
    config: &Config,
    identity: &Identity,
    meta: &MetaState,
    at: &Addresses,
) -> anyhow::Result<Option<MetaCommand>> {
    if !identity.founder || !meta.nodes.is_empty() {
        return Ok(None);
    }
    let survive = config.survive()?;
    Ok(Some(MetaCommand {
        now_ms: SystemClock.wall_ms(),
        op: Some(meta_command::Op::Init(InitCluster {
            apply_version: folkmoot_wire::version::APPLY,
            cluster: Bytes::copy_from_slice(&identity.cluster_bytes()?),
            name: identity.name.clone(),
            ca_certificate: Bytes::new(),
            first: Some(record(config, identity, at)),
            shards: config.number("shards")?,
            voters: survive.1,
            goal: survive.0.into(),
            settings: vec![Setting {
                key: "jwt_secret".to_owned(),
                value: identity.jwt_secret.clone(),
            }],
        })),
    }))
}
