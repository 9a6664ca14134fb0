//! Applies the configuration that the cluster shares: at the start, and when it changes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_api::KeyLimits;
use folkmoot_backup::restored_folder;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_object_store::Objects;
use folkmoot_ops::Folder;
use folkmoot_replication::meta::creators::{Credential, is_setting_paused};
use folkmoot_replication::meta::setting_creators::{TOKEN_KEYS, address_keys};
use folkmoot_replication::meta::shared_config::{Values, values};
use folkmoot_storage::{Direction, Table, keys};
use folkmoot_wire::proto::{MetaState, SettingCreator};
use folkmoot_wire::{Code, Fault, NodeId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::client_keys::{self, ClientKeys};
use super::{Running, ledger, media, push};
use crate::bucket_watch;
use crate::config::{Config, Layers, shared};
use crate::node::Node;

const TOPIC: &str = "shared_config";
/// The topic that asks a node whether its part of the user directory has an entry.
const HAS_USERS: &str = "has_users";
/// The file with the bucket's shared settings as of the last start, for commands that run beside
/// the node.
pub(super) const BUCKET_FILE: &str = "bucket.json";

fn check_services(config: &Config) -> anyhow::Result<()> {
    client_keys::check(config)?;
    media::check(config)?;
    push::check(config)?;
    ledger(config).map(drop)
}

/// Checks that a node with no settings of its own could use the change from `old` to `new`.
///
/// # Errors
/// The reason why it cannot.
pub fn check(old: &Values, new: &Values) -> anyhow::Result<()> {
    let defaults = Config::load(Layers::default())?;
    // A value that was already unusable, such as one from a newer build, must not block other
    // changes.
    let known = defaults.with_shared(old, check_services).unusable;
    for (name, why) in defaults.with_shared(new, check_services).unusable {
        anyhow::ensure!(
            known.contains_key(&name) && old.get(&name) == new.get(&name),
            why
        );
    }
    Ok(())
}

/// Tests the bucket that these shared values name, if any.
///
/// # Errors
/// The reason why this node cannot use it.
pub async fn try_bucket(running: &Running, values: &Values) -> anyhow::Result<()> {
    // A node that overrides the bucket still tests the shared one, on behalf of the other nodes.
    let own = match running.own_config.is_set("s3_bucket") {
        true => Config::load(Layers::default())?,
        false => running.own_config.clone(),
    };
    let Some(bucket) = media::bucket(&own.with_shared(values, media::check).config) else {
        return Ok(());
    };
    let objects = Objects::in_bucket(&bucket)?;
    let cluster = &running.node.cluster;
    let writer = bucket_watch::writer(&running.node);
    let tried = bucket_watch::try_out(&objects, writer).await;
    tried.map_err(|why| anyhow::anyhow!("node {} {why}", cluster.me()))
}

/// The shared values that apply to this node. A copy restored from a backup gets none, because it
/// must not use the original cluster's services.
fn values_for(own: &Config, meta: &MetaState) -> Values {
    match restored_folder::is_copy(own.text("data").as_ref()) {
        true => Values::new(),
        false => values(meta),
    }
}

/// The configuration with which a node starts.
pub(super) fn at_start(own: &Config, meta: &MetaState) -> anyhow::Result<Config> {
    let (mut values, folder) = (values_for(own, meta), Folder::new(own.text("data")));
    let config = own.with_shared(&values, check_services).for_start()?;
    values.retain(|key, _| key.starts_with("s3_"));
    if last_bucket(&folder).ok().as_ref() != Some(&values) {
        folder.write(BUCKET_FILE, &serde_json::to_vec(&values)?)?;
    }
    Ok(config)
}

/// The shared keys for client tokens that this node would use if they were not paused.
pub(super) fn paused_keys(own: &Config, meta: &MetaState) -> Vec<&'static str> {
    let paused = TOKEN_KEYS
        .into_iter()
        .filter(|key| is_setting_paused(meta, key));
    paused
        .filter(|key| !own.is_set(key) && values_for(own, meta).contains_key(*key))
        .collect()
}

/// The creator of each shared address (of a bucket or another external service) that this node
/// uses, by configuration key.
pub(super) type AddressCreators = BTreeMap<&'static str, SettingCreator>;

/// The creators of the shared addresses with which this node has started, and that are still set.
/// `started` is the result of [`at_start`].
pub(super) fn address_creators(
    own: &Config,
    started: &Config,
    meta: &MetaState,
) -> AddressCreators {
    let (values, mut creators) = (values_for(own, meta), AddressCreators::new());
    for key in address_keys() {
        let is_in_use =
            !own.is_set(key) && (values.get(key)).is_some_and(|value| value == started.text(key));
        let held = meta.setting_creators.iter().find(|held| held.name == key);
        if is_in_use && let Some(held) = held {
            creators.insert(key, held.clone());
        }
    }
    creators
}

/// Pauses exactly those addresses of this node whose creators have left.
pub(super) fn pause_addresses(node: &Node, creators: &AddressCreators, state: &MetaState) {
    let paused = creators
        .iter()
        .filter_map(|(key, held)| Credential::Setting(held).pause(state, 0).map(|_| *key));
    let paused: Vec<&'static str> = paused.collect();
    if let Some(push) = &node.push {
        push.set_paused_addresses(paused.clone());
    }
    node.cluster.view.set_paused_addresses(paused);
}

fn last_bucket(folder: &Folder) -> anyhow::Result<Values> {
    match folder.path().join(BUCKET_FILE).try_exists()? {
        true => Ok(serde_json::from_str(&folder.read(BUCKET_FILE)?)?),
        false => Ok(Values::new()),
    }
}

/// Returns `own` plus the shared bucket settings with which the node of `folder` last started. The
/// node may be running.
///
/// # Errors
/// When the folder cannot be read, or the keys do not fit together.
pub fn with_bucket(own: &Config, folder: &Folder) -> anyhow::Result<Config> {
    own.with_shared(&last_bucket(folder)?, media::check)
        .for_start()
}

/// The shared keys whose values are not in effect on a node.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Differences {
    /// Keys for which the node has its own value.
    pub overridden: BTreeSet<String>,
    /// Keys that had another value when the node started.
    pub needs_restart: BTreeSet<String>,
    /// Keys whose values the node cannot use, each with the reason.
    pub unusable: Values,
}

/// Asks all nodes for their [`Differences`]. Each node first waits until it has `version` of the
/// meta shard.
pub async fn differences(
    cluster: &Cluster,
    version: u64,
) -> BTreeMap<NodeId, Result<Differences, Fault>> {
    questions::ask_all(cluster, TOPIC, &version).await
}

/// Whether the cluster has users. Also true if a node that would know does not answer.
pub async fn may_have_users(cluster: &Cluster) -> bool {
    let answers = questions::ask_all::<bool>(cluster, HAS_USERS, &()).await;
    answers.into_values().any(|answer| answer.unwrap_or(true))
}

fn has_users(node: Option<Arc<Node>>) -> Result<bool, Fault> {
    let node = node.ok_or(Code::Unavailable)?;
    let first = node
        .cluster
        .store
        .scan(Table::Users, &[], keys::TABLE_END, 1, Direction::Forward);
    Ok(!first.map_err(|_| Code::Unavailable)?.is_empty())
}

impl Running {
    /// The configuration with the values that the cluster shares now. It does not check those of
    /// external services, so use it only for limits.
    #[must_use]
    pub fn current_config(&self) -> Config {
        let placement = self.node.cluster.view.placement();
        let values = values_for(&self.own_config, placement.state());
        self.own_config.with_shared(&values, |_| Ok(())).config
    }
}

/// Applies changes of the shared configuration to a running node.
struct Follower {
    node: Arc<Node>,
    own: Config,
    started: Config,
    keys: Arc<ClientKeys>,
    key_limits: Arc<KeyLimits>,
    applied: Mutex<Applied>,
}

#[derive(Default)]
struct Applied {
    /// The shared values and the names of the paused token keys, as last applied. `None` if nothing
    /// is applied yet.
    input: Option<(Values, Vec<&'static str>)>,
    differences: Differences,
    creators: AddressCreators,
}

/// Applies changes of the shared configuration until the future is dropped. `started` is the result
/// of [`at_start`], and `creators` is that of [`address_creators`] for the same meta state.
pub(super) async fn follow(
    node: Arc<Node>,
    own: Config,
    started: Config,
    keys: Arc<ClientKeys>,
    key_limits: Arc<KeyLimits>,
    creators: AddressCreators,
) {
    let follower = Arc::new(Follower {
        node,
        own,
        started,
        keys,
        key_limits,
        applied: Mutex::new(Applied {
            creators,
            ..Applied::default()
        }),
    });
    let (cluster, weak) = (&follower.node.cluster, Arc::downgrade(&follower));
    let mut changed = cluster.view.watch();
    follower.refresh();
    let node = Arc::downgrade(&follower.node);
    questions::serve(cluster, HAS_USERS, move |(): ()| {
        std::future::ready(has_users(node.upgrade()))
    });
    questions::serve(cluster, TOPIC, move |version: u64| {
        let follower = weak.upgrade();
        async move {
            let follower = follower.ok_or(Code::Unavailable)?;
            let arrived = follower.node.cluster.view.wait_for_version(version);
            timeout(questions::WAIT, arrived)
                .await
                .map_err(|_| Code::Deadline)?;
            Ok(follower.refresh())
        }
    });
    while changed.changed().await.is_ok() {
        follower.refresh();
    }
}

impl Follower {
    fn refresh(&self) -> Differences {
        let mut applied = self.applied.lock();
        let placement = self.node.cluster.view.placement();
        let state = placement.state();
        let (values, paused) = (values_for(&self.own, state), paused_keys(&self.own, state));
        // The node keeps using the addresses with which it started, so a replaced address depends on
        // its last creator until the node restarts.
        let creators = address_creators(&self.own, &self.started, state);
        applied.creators.extend(creators);
        pause_addresses(&self.node, &applied.creators, state);
        let input = (values, paused);
        if applied.input.as_ref() != Some(&input) {
            applied.differences = self.apply(&input.0, &input.1);
            applied.input = Some(input);
        }
        applied.differences.clone()
    }

    fn apply(&self, values: &Values, paused: &[&'static str]) -> Differences {
        let shared::Combined { config, unusable } = self.own.with_shared(values, check_services);
        let edge = &self.node.edge;
        let is_complete = !TOKEN_KEYS.iter().any(|key| unusable.contains_key(*key));
        let auth = self.keys.load(&config, paused, is_complete);
        edge.set_auth(auth.unwrap_or_else(|error| {
            tracing::warn!(%error, "this node cannot use its keys, and refuses client tokens");
            self.keys.without_keys()
        }));
        // `with_shared` has checked the limits.
        if let Ok(limits) = config.user_limits() {
            edge.set_user_limits(limits);
        }
        if let Ok(rate) = config.api_rate() {
            self.key_limits.set_rate(rate);
        }
        if let Ok(limits) = config.batch_limits() {
            self.key_limits.set_batches(limits);
        }
        if let Ok(most) = config.listed_conversations() {
            edge.set_listed_conversations(most);
        }
        if let Ok(limits) = config.stream_limits() {
            edge.set_stream_limits(limits);
        }
        edge.set_find_users(config.is_on("find_users"));
        edge.set_link_previews(config.is_on("link_previews"));
        for (key, why) in &unusable {
            tracing::warn!(key, why, "this node cannot use a shared value");
        }
        let is_outdated = |name: &&str| {
            !shared::holds_at_once(name) && config.text(name) != self.started.text(name)
        };
        let needs_restart: BTreeSet<_> = shared::names()
            .filter(is_outdated)
            .map(str::to_owned)
            .collect();
        if !needs_restart.is_empty() {
            tracing::warn!(keys = ?needs_restart, "the shared configuration has changed: restart this node to use it");
        }
        let overridden = values.keys().filter(|name| self.own.is_set(name));
        let overridden = overridden.cloned().collect();
        Differences {
            overridden,
            needs_restart,
            unusable,
        }
    }
}
