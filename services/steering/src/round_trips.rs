//! The round trips that clients measured, as medians for each network and region. The memory is
//! bounded, and no person's full address is kept.

use std::collections::HashMap;

use folkmoot_wire::RegionId;
use folkmoot_wire::proto::NetworkMedian;

use crate::network::Network;

/// Number of recent measurements from which a median is taken. One wrong report among them changes
/// little.
const SAMPLES: usize = 5;
/// Number of measurements from which a median counts as certain.
const ENOUGH: u8 = 3;
/// Maximum number of regions for which one network has medians.
const REGIONS_MAX: usize = 8;
/// Maximum plausible round trip, in milliseconds.
const MS_MAX: u32 = 2_000;

/// The median round trip between a network and a region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Median {
    pub network: Network,
    pub region: RegionId,
    pub ms: u16,
    /// Whether enough clients have measured this round trip.
    pub is_certain: bool,
}

impl Median {
    /// Reads a median that another node sent; `None` if there is no such network or region.
    #[must_use]
    pub fn from_wire(wire: &NetworkMedian) -> Option<Self> {
        Some(Self {
            network: Network::from_number(wire.network)?,
            region: RegionId(wire.region.try_into().ok()?),
            ms: wire.ms.try_into().ok()?,
            is_certain: wire.certain,
        })
    }
}

impl From<Median> for NetworkMedian {
    fn from(median: Median) -> Self {
        Self {
            network: median.network.number(),
            region: median.region.0.into(),
            ms: median.ms.into(),
            certain: median.is_certain,
        }
    }
}

/// The known round trips between one network and one region.
#[derive(Debug, Clone, Copy, Default)]
struct Route {
    region: u16,
    /// The latest measurements of clients of this node.
    measured: [u16; SAMPLES],
    /// Number of valid values in `measured`, whose newest is the first.
    count: u8,
    /// The median that another node has sent, in milliseconds; 0: none.
    peer_ms: u16,
    is_peer_certain: bool,
    /// Whether clients of this node have reported a measurement since the last
    /// [`RoundTrips::take_changed`].
    is_changed: bool,
}

impl Route {
    fn measured(&mut self, ms: u16) {
        self.measured.rotate_right(1);
        self.measured[0] = ms;
        self.count = (self.count + 1).min(SAMPLES as u8);
        self.is_changed = true;
    }

    /// The median round trip that this node's clients measured. While they have reported too few,
    /// another node's median is used if it is certain.
    fn ms(&self) -> u16 {
        let knows_better = self.is_peer_certain && self.count < ENOUGH;
        if self.count == 0 || knows_better {
            return self.peer_ms;
        }
        let mut sorted = self.measured;
        let sorted = &mut sorted[..usize::from(self.count)];
        sorted.sort_unstable();
        // Of two middle values, takes the lower: a busy device measures too long, never too short.
        sorted[(sorted.len() - 1) / 2]
    }

    fn is_certain(&self) -> bool {
        self.is_peer_certain || self.count >= ENOUGH
    }
}

type Routes = Vec<Route>;

/// The median round trips of the networks from which clients reported most recently.
///
/// Networks are kept in two generations. When the new one is full, it replaces the old one.
#[derive(Debug)]
pub struct RoundTrips {
    new: HashMap<Network, Routes>,
    old: HashMap<Network, Routes>,
    /// Maximum number of networks in one generation.
    most: usize,
}

impl Default for RoundTrips {
    /// Keeps up to 100,000 networks, in at most 20 MB.
    fn default() -> Self {
        Self::with_networks(100_000)
    }
}

impl RoundTrips {
    /// Keeps at most this number of networks.
    #[must_use]
    pub fn with_networks(most: usize) -> Self {
        Self {
            new: HashMap::new(),
            old: HashMap::new(),
            most: (most / 2).max(1),
        }
    }

    /// Records a client's measurement. Returns false if it is implausible.
    pub fn measured(&mut self, network: Network, region: RegionId, ms: u32) -> bool {
        let Some(ms) = plausible_ms(ms) else {
            return false;
        };
        self.route(network, region).measured(ms);
        true
    }

    /// Records a median that another node sent. Returns false if it is implausible.
    pub fn told(&mut self, median: Median) -> bool {
        let Some(ms) = plausible_ms(median.ms.into()) else {
            return false;
        };
        let route = self.route(median.network, median.region);
        if median.is_certain || !route.is_peer_certain {
            (route.peer_ms, route.is_peer_certain) = (ms, median.is_certain);
        }
        true
    }

    /// The median round trip between a network and a region, in milliseconds.
    #[must_use]
    pub fn ms(&self, network: Network, region: RegionId) -> Option<u16> {
        self.find(network, region).map(Route::ms)
    }

    /// Whether enough clients of the network measured the way to the region.
    #[must_use]
    pub fn is_certain(&self, network: Network, region: RegionId) -> bool {
        self.find(network, region).is_some_and(Route::is_certain)
    }

    fn find(&self, network: Network, region: RegionId) -> Option<&Route> {
        let routes = self.new.get(&network).or_else(|| self.old.get(&network))?;
        routes.iter().find(|route| route.region == region.0)
    }

    /// Returns up to `most` medians that clients of this node have changed since the last call, for
    /// the other nodes. Any further ones are left for the next call.
    pub fn take_changed(&mut self, most: usize) -> Vec<Median> {
        let generations = self.new.iter_mut().chain(&mut self.old);
        let routes = generations
            .flat_map(|(network, routes)| routes.iter_mut().map(|route| (*network, route)));
        let changed = routes.filter(|(_, route)| route.is_changed).take(most);
        changed
            .map(|(network, route)| {
                route.is_changed = false;
                Median {
                    network,
                    region: RegionId(route.region),
                    ms: route.ms(),
                    is_certain: route.count >= ENOUGH,
                }
            })
            .collect()
    }

    /// Returns the round trips of a network and a region, creates them if needed, and marks both as
    /// recently used. This may evict others.
    fn route(&mut self, network: Network, region: RegionId) -> &mut Route {
        if !self.new.contains_key(&network) {
            if self.new.len() >= self.most {
                self.old = std::mem::take(&mut self.new);
            }
            let routes = self.old.remove(&network).unwrap_or_default();
            self.new.insert(network, routes);
        }
        let routes = self.new.entry(network).or_default();
        let known = routes.iter().position(|route| route.region == region.0);
        let mut route = known.map(|at| routes.remove(at)).unwrap_or_default();
        route.region = region.0;
        // Evicts the region that was updated longest ago, which is the first.
        if routes.len() == REGIONS_MAX {
            routes.remove(0);
        }
        routes.push_mut(route)
    }
}

/// Validates a measured round trip, and raises it to at least one millisecond. Returns `None` if it
/// is implausibly long.
fn plausible_ms(ms: u32) -> Option<u16> {
    let is_possible = ms <= MS_MAX;
    is_possible.then(|| u16::try_from(ms.max(1)).ok()).flatten()
}

#[cfg(test)]
mod tests;
