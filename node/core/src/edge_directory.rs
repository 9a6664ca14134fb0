//! Tells the other nodes how busy this one is, and keeps the list of edges among which the DNS
//! server and `/v1/edges` choose.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::EdgePort;
use folkmoot_steering::{Directory, Edge, Host, Load, Location, Steering};
use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{NodeId, RegionId};
use tokio::time::sleep_until;

use crate::machine_load::{ProcessorLoad, free_disk_percent};
use crate::node::Node;

/// Time between two updates.
const UPDATE_INTERVAL: Duration = Duration::from_secs(1);
/// The smallest change of the load that is published immediately, in percent of the node's
/// capacity.
const NEWS_PERCENT: u32 = 5;
/// Number of updates after which the node publishes smaller changes too.
const UPDATES_BEFORE_REPUBLISH: u32 = 15;

/// The gossip keys of the published values.
const LOAD: &str = "load";
const VERSION: &str = "version";
const LOCATION: &str = "location";
const SERVES_DNS: &str = "dns";

/// What a node publishes by gossip.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Published {
    pub load: Option<Load>,
    pub version: String,
    pub location: Option<Location>,
    serves_dns: bool,
}

impl Published {
    fn read(values: &BTreeMap<String, String>) -> Self {
        let value = |key: &str| values.get(key).map_or("", String::as_str);
        Self {
            load: value(LOAD)
                .parse()
                .ok()
                .filter(|_| values.contains_key(LOAD)),
            version: value(VERSION).to_owned(),
            location: value(LOCATION).parse().ok(),
            serves_dns: values.contains_key(SERVES_DNS),
        }
    }

    /// Reads the values that the node `id` has published, as far as `node` has received them.
    pub fn of(node: &Node, id: NodeId) -> Self {
        let gossip = node.cluster.gossip.as_ref();
        gossip.map_or_else(Self::default, |gossip| Self::read(&gossip.state_of(id)))
    }
}

/// Keeps the list of edges up to date.
pub(crate) struct DirectoryKeeper {
    pub node: Arc<Node>,
    pub steering: Arc<Steering>,
    /// The data folder. The free space on its disk is part of the published load.
    pub data: PathBuf,
    pub location: Option<Location>,
    pub(crate) serves_dns: bool,
    /// The maximum number of sessions on this node.
    pub sessions: usize,
}

impl DirectoryKeeper {
    /// Publishes this node's load and updates the list of edges, until the future is dropped.
    pub async fn run(self) {
        self.publish(VERSION, env!("CARGO_PKG_VERSION"));
        if let Some(location) = self.location {
            self.publish(LOCATION, &location.to_string());
        }
        if self.serves_dns {
            self.publish(SERVES_DNS, "1");
        }
        let mut processors = ProcessorLoad::default();
        let mut told = (None, 0);
        loop {
            let load = self.load(&mut processors);
            told = match told {
                (Some(last), age) if !is_news(last, load, age) => (Some(last), age + 1),
                _ => {
                    self.publish(LOAD, &load.to_string());
                    (Some(load), 0)
                }
            };
            self.steering
                .update(directory(&self.node, self.node.cluster.me(), load));
            sleep_until(self.node.cluster.view.next_beat(UPDATE_INTERVAL)).await;
        }
    }

    fn publish(&self, key: &str, value: &str) {
        if let Some(gossip) = &self.node.cluster.gossip
            && let Err(error) = gossip.set(key, value)
        {
            tracing::warn!(%error, key, "cannot tell the other nodes about this one");
        }
    }

    fn load(&self, processors: &mut ProcessorLoad) -> Load {
        let sessions = self.node.edge.sessions();
        let sessions = sessions.quic + sessions.websocket;
        Load {
            sessions: u32::try_from(sessions).unwrap_or(u32::MAX),
            sessions_max: u32::try_from(self.sessions).unwrap_or(u32::MAX),
            cpu_percent: processors.percent(),
            disk_free_percent: free_disk_percent(&self.data),
            // A node that takes no sessions reports that it is draining, because `sessions_max: 0`
            // alone means "unknown".
            is_draining: self.sessions == 0 || self.node.edge.is_leaving(),
        }
    }
}

/// Lists the running edges, as the node `me` knows them. `own` is that node's own load.
#[must_use]
pub fn directory(node: &Node, me: NodeId, own: Load) -> Directory {
    let view = &node.cluster.view;
    let placement = view.placement();
    let regions: BTreeMap<&str, RegionId> = placement
        .state()
        .regions
        .iter()
        .filter_map(|region| Some((region.name.as_str(), RegionId(region.id.try_into().ok()?))))
        .collect();
    let alive = placement.nodes().filter(|(id, _)| view.alive(*id));
    let known: Vec<(NodeId, &NodeRecord, Published)> = alive
        .map(|(id, record)| (id, record, Published::of(node, id)))
        .collect();
    // A node without a location gets that of another node in its region.
    let mut locations = BTreeMap::new();
    for (_, record, published) in &known {
        if let Some(location) = published.location {
            locations.entry(record.region.as_str()).or_insert(location);
        }
    }
    let mut directory = Directory::default();
    for (id, record, published) in &known {
        let Some(region) = regions.get(record.region.as_str()) else {
            continue;
        };
        let location = published.location;
        let location = location.or_else(|| locations.get(record.region.as_str()).copied());
        let load = if *id == me { Some(own) } else { published.load };
        let mut load = load.unwrap_or_default();
        // After its start, this node assumes that nodes which gossip has not reported yet are
        // alive. Mark them as draining, so that clients go there only if this node refuses them.
        load.is_draining |= record.draining || !(own.is_draining || node.cluster.reaches(*id));
        if *id == me {
            directory.here = location.map(|location| (*region, location));
        }
        directory.edges.push(Edge {
            node: *id,
            region: *region,
            location,
            load,
        });
        directory
            .hosts
            .push(host(record, &view.addresses(*id), published.serves_dns));
    }
    directory
}

/// Whether the load should be published now. `age` is the number of updates since `last` was
/// published.
fn is_news(last: Load, now: Load, age: u32) -> bool {
    let percent = |load: Load| load.used_percent();
    last.is_draining != now.is_draining
        || percent(last).abs_diff(percent(now)) >= NEWS_PERCENT
        || (last != now && age >= UPDATES_BEFORE_REPUBLISH)
}

/// Where clients reach a node: the advertised name if there is one, because certificates are valid
/// for names.
fn host(record: &NodeRecord, addresses: &[SocketAddr], serves_dns: bool) -> Host {
    let public = match record.quic_name.as_str() {
        "" => &record.quic_addr,
        name => name,
    };
    let (name, port) = public.rsplit_once(':').unwrap_or((public, ""));
    Host {
        name: name.trim_matches(['[', ']']).to_owned(),
        port: port.parse().unwrap_or_default(),
        addresses: addresses
            .iter()
            .map(|addr| addr.ip().to_canonical())
            .collect(),
        region: record.region.clone(),
        serves_dns,
    }
}

#[cfg(test)]
mod tests;
