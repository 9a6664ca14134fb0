//! The edges of the cluster as one node knows them, and all that helps to choose among them.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use arc_swap::{ArcSwap, ArcSwapOption};
use folkmoot_wire::{NodeId, RegionId};
use parking_lot::Mutex;

use crate::choice::{Choice, Distances, Edge, choose};
use crate::location::{Database, Location};
use crate::network::Network;
use crate::round_trips::{Median, RoundTrips};

/// Where clients reach an edge.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Host {
    /// The host name for which the edge has a certificate, or its address.
    pub name: String,
    pub port: u16,
    pub addresses: Vec<IpAddr>,
    /// The name of the edge's region.
    pub region: String,
    /// Whether the node answers DNS queries.
    pub serves_dns: bool,
}

impl Host {
    /// Host and port, as clients connect to them.
    #[must_use]
    pub fn address(&self) -> String {
        match self.name.parse::<IpAddr>() {
            Ok(ip) => SocketAddr::new(ip, self.port).to_string(),
            Err(_) => format!("{}:{}", self.name, self.port),
        }
    }
}

/// The running edges of the cluster, as this node knows them.
#[derive(Debug, Clone, Default)]
pub struct Directory {
    /// The edges, in the same order as `hosts`.
    pub edges: Vec<Edge>,
    pub hosts: Vec<Host>,
    /// The region of this node, and where it is.
    pub here: Option<(RegionId, Location)>,
}

/// Edges that were chosen for a client, the best one first.
pub struct Chosen {
    directory: Arc<Directory>,
    choices: Vec<Choice>,
    /// Whether enough clients in the same network have measured the round trips to the regions of
    /// all chosen edges.
    pub is_measured: bool,
}

impl Chosen {
    /// The chosen edges.
    pub fn iter(&self) -> impl Iterator<Item = (&Edge, &Host, &Choice)> {
        self.choices.iter().filter_map(move |choice| {
            let edge = self.directory.edges.get(choice.edge)?;
            Some((edge, self.directory.hosts.get(choice.edge)?, choice))
        })
    }
}

/// Chooses edges for clients by load, measured round trips and the locations of networks.
#[derive(Debug, Default)]
pub struct Steering {
    directory: ArcSwap<Directory>,
    round_trips: Mutex<RoundTrips>,
    database: ArcSwapOption<Database>,
}

impl Steering {
    /// Replaces the database that tells where networks are.
    pub fn replace_database(&self, database: Database) {
        self.database.store(Some(Arc::new(database)));
    }

    /// Replaces the known edges.
    pub fn update(&self, directory: Directory) {
        self.directory.store(Arc::new(directory));
    }

    /// The known edges.
    #[must_use]
    pub fn directory(&self) -> Arc<Directory> {
        self.directory.load_full()
    }

    /// Chooses up to `most` edges for a client. `connected`: the edge that the client uses.
    /// `seed` spreads clients over equally good edges.
    #[must_use]
    pub fn choose(
        &self,
        client: IpAddr,
        connected: Option<NodeId>,
        most: usize,
        seed: u64,
    ) -> Chosen {
        self.choose_in(self.directory(), client, connected, most, seed)
    }

    /// As [`Steering::choose`], among the edges whose hosts are `usable`.
    #[must_use]
    pub fn choose_among(
        &self,
        usable: impl Fn(&Host) -> bool,
        client: IpAddr,
        most: usize,
        seed: u64,
    ) -> Chosen {
        let mut directory = self.directory();
        if !directory.hosts.iter().all(&usable) {
            let all = directory.edges.iter().zip(&directory.hosts);
            let (edges, hosts) = all
                .filter(|(_, host)| usable(host))
                .map(|(edge, host)| (edge.clone(), host.clone()))
                .unzip();
            let here = directory.here;
            directory = Arc::new(Directory { edges, hosts, here });
        }
        self.choose_in(directory, client, None, most, seed)
    }

    fn choose_in(
        &self,
        directory: Arc<Directory>,
        client: IpAddr,
        connected: Option<NodeId>,
        most: usize,
        seed: u64,
    ) -> Chosen {
        let database = self.database.load_full();
        let network = Network::of(client);
        let round_trips = self.round_trips.lock();
        let distances = Distances {
            round_trips: Some((&round_trips, network)),
            client: database.and_then(|database| database.find(client)),
            here: directory.here,
            connected,
        };
        let choices = choose(&directory.edges, &distances, most, seed);
        let mut regions = choices.iter().map(|c| directory.edges[c.edge].region);
        let is_measured = regions.all(|region| round_trips.is_certain(network, region));
        drop(round_trips);
        Chosen {
            directory,
            choices,
            is_measured,
        }
    }

    /// Records the round trip that a client measured to an edge. Returns false if the value is
    /// implausible, or if there is no such edge.
    pub fn measured(&self, client: IpAddr, edge: NodeId, ms: u32) -> bool {
        let directory = self.directory();
        let edge = directory.edges.iter().find(|known| known.node == edge);
        edge.is_some_and(|edge| {
            let mut round_trips = self.round_trips.lock();
            round_trips.measured(Network::of(client), edge.region, ms)
        })
    }

    /// Records the medians that another node sent.
    pub fn told(&self, medians: impl IntoIterator<Item = Median>) {
        let mut round_trips = self.round_trips.lock();
        for median in medians {
            round_trips.told(median);
        }
    }

    /// The medians that changed here since the last call, for the other nodes.
    #[must_use]
    pub fn take_changed(&self, most: usize) -> Vec<Median> {
        self.round_trips.lock().take_changed(most)
    }
}

#[cfg(test)]
mod tests;
