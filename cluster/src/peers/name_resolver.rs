//! Resolves the host names that nodes advertise. Each node does this for itself: the same name can
//! have other addresses elsewhere, and a node often knows its own name as a loopback address.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_gossip::{Gossip, MemberState};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::NodeRecord;
use futures_util::stream::{self, StreamExt};
use tokio::time::{Instant, timeout_at};

use crate::environment::Names;
use crate::view::ClusterView;

/// Interval at which all names are resolved again.
const REFRESH_EVERY: Duration = Duration::from_secs(60);
/// Interval at which the names of a node are resolved while it is unreachable, or for
/// [`REFRESH_EVERY`] after its start. The node may have a new address, while DNS caches still
/// return the old one.
const RETRY_EVERY: Duration = Duration::from_secs(5);
/// Maximum number of concurrent name lookups.
const AT_ONCE: usize = 8;

/// For each node that is alive: its gossip incarnation, which identifies its start, and when this
/// node first saw that incarnation.
type Starts = BTreeMap<NodeId, (u64, Instant)>;

/// Periodically resolves the host names that other nodes advertise, and passes the addresses to the
/// cluster view and to gossip.
pub struct NameResolver {
    pub(crate) me: NodeId,
    pub(crate) names: Arc<dyn Names>,
    pub(crate) view: Arc<ClusterView>,
    pub(crate) gossip: Option<Arc<Gossip>>,
}

impl NameResolver {
    /// Runs until the node stops.
    pub async fn run(self) {
        let mut changed = self.view.watch();
        let mut known: BTreeMap<String, Vec<SocketAddr>> = BTreeMap::new();
        let mut starts = Starts::new();
        let (mut wanted, mut all_due) = (BTreeSet::new(), Instant::now());
        loop {
            let (advertised, doubtful) = (self.advertised(), self.unstable_names(&mut starts));
            let are_all_due = advertised != wanted || all_due <= Instant::now();
            wanted = advertised;
            known.retain(|name, _| wanted.contains(name));
            let names = if are_all_due { &wanted } else { &doubtful };
            self.resolve(names, &mut known).await;
            if are_all_due {
                all_due = Instant::now() + REFRESH_EVERY;
            }
            let resolved = |name: fn(&NodeRecord) -> &str| self.by_node(&known, name);
            self.view.set_resolved(resolved(|node| &node.quic_name));
            if let Some(gossip) = &self.gossip {
                // This fails only while the node stops.
                let _ = gossip
                    .set_resolved(resolved(|node| &node.gossip_name))
                    .await;
            }
            let due = match doubtful.is_empty() {
                true => all_due,
                false => Instant::now() + RETRY_EVERY,
            };
            let news = async {
                while self.advertised() == wanted
                    && (!doubtful.is_empty() || self.unstable_names(&mut starts).is_empty())
                    && changed.changed().await.is_ok()
                {}
            };
            let _ = timeout_at(due, news).await;
        }
    }

    /// The host names that all other nodes advertise.
    fn advertised(&self) -> BTreeSet<String> {
        self.names_of(|_| true)
    }

    /// The names of the other nodes whose addresses may just have changed.
    fn unstable_names(&self, starts: &mut Starts) -> BTreeSet<String> {
        let (before, members) = (std::mem::take(starts), self.view.members());
        for member in members.iter() {
            if matches!(member.state, MemberState::Alive | MemberState::Draining) {
                let same = before.get(&member.node).copied();
                let same = same.filter(|(start, _)| *start == member.incarnation);
                let start = same.unwrap_or((member.incarnation, Instant::now()));
                starts.insert(member.node, start);
            }
        }
        self.names_of(|node| {
            (starts.get(&node)).is_none_or(|(_, since)| since.elapsed() < REFRESH_EVERY)
        })
    }

    fn names_of(&self, is_meant: impl Fn(NodeId) -> bool) -> BTreeSet<String> {
        let placement = self.view.placement();
        let others = placement
            .nodes()
            .filter(|(id, _)| *id != self.me && is_meant(*id));
        others
            .flat_map(|(_, node)| [node.quic_name.clone(), node.gossip_name.clone()])
            .filter(|name| !name.is_empty())
            .collect()
    }

    /// Resolves the names in `wanted` and stores their addresses in `known`. A name that fails to
    /// resolve keeps its previous addresses.
    async fn resolve(
        &self,
        wanted: &BTreeSet<String>,
        known: &mut BTreeMap<String, Vec<SocketAddr>>,
    ) {
        let lookups = wanted.clone().into_iter().map(|name| async {
            let found = self.names.resolve(&name).await;
            (name, found)
        });
        let mut found = stream::iter(lookups).buffer_unordered(AT_ONCE);
        while let Some((name, found)) = found.next().await {
            match found {
                Ok(addrs) => drop(known.insert(name, addrs)),
                Err(error) => tracing::debug!(
                    error = format!("{error:#}"),
                    "cannot resolve the name of a node"
                ),
            }
        }
    }

    fn by_node(
        &self,
        known: &BTreeMap<String, Vec<SocketAddr>>,
        name: fn(&NodeRecord) -> &str,
    ) -> BTreeMap<NodeId, Vec<SocketAddr>> {
        let placement = self.view.placement();
        let nodes = placement.nodes().filter(|(id, _)| *id != self.me);
        nodes
            .filter_map(|(id, node)| Some((id, known.get(name(node))?.clone())))
            .collect()
    }
}

#[cfg(test)]
mod tests;
