//! Chooses edges for a client, as a pure function of what is known about the edges and the client.

use folkmoot_wire::{NodeId, RegionId};

use crate::load::Load;
use crate::location::Location;
use crate::network::Network;
use crate::round_trips::RoundTrips;

/// Edges whose round trips differ by at most this many milliseconds count as equally near.
const SAME_MS: f64 = 5.0;
/// A client stays at its edge unless another one is nearer by more than this many milliseconds.
const STAY_MS: f64 = 20.0;
/// The round trip that is assumed for a region about which nothing is known, in milliseconds.
const UNKNOWN_MS: f64 = 100.0;
/// The load above which an edge counts as further away, in percent of its capacity.
const BUSY_PERCENT: u32 = 60;
/// Milliseconds that are added to an edge's distance for each percent of load above `BUSY_PERCENT`.
const BUSY_MS: f64 = 2.0;
/// The load, in percent of its capacity, from which an edge gets new clients only if there is no
/// other edge.
const FULL_PERCENT: u32 = 95;

/// An edge that clients could use.
#[derive(Debug, Clone)]
pub struct Edge {
    pub node: NodeId,
    pub region: RegionId,
    pub location: Option<Location>,
    pub load: Load,
}

/// What is known about the distances from one client to the edges, from the best source to the
/// worst.
#[derive(Debug, Clone, Copy, Default)]
pub struct Distances<'a> {
    /// The measured round trips, and the client's network under which to look them up.
    pub round_trips: Option<(&'a RoundTrips, Network)>,
    /// Where the client is, according to a database.
    pub client: Option<Location>,
    /// The region of the node that answers the client, and its location. It is probably near the
    /// client: resolvers prefer the name servers that answer fastest, and applications the nodes
    /// that they know to be near.
    pub here: Option<(RegionId, Location)>,
    /// The edge to which the client is connected. It comes first unless another one is clearly
    /// better.
    pub connected: Option<NodeId>,
}

/// The source of an edge's estimated distance, which decides its place in the order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// Clients in the same network measured the round trip.
    Measured,
    /// A database knows where the client is.
    Database,
    /// The distance is estimated from the edge's coordinates, starting at the node that answers or
    /// at a region that clients measured.
    Coordinates,
    /// Nothing is known about the distance.
    Load,
}

impl Reason {
    /// The name in answers to clients.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Measured => "measured",
            Self::Database => "database",
            Self::Coordinates => "coordinates",
            Self::Load => "load",
        }
    }
}

/// An edge for a client.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Choice {
    /// The index in the list of edges.
    pub edge: usize,
    /// The estimated round trip, in milliseconds; `None` if nothing is known about the distance.
    pub ms: Option<f64>,
    pub reason: Reason,
    /// Whether the edge is about as good as the best one.
    pub is_best: bool,
}

/// Chooses up to `most` edges for a client, the best one first.
///
/// Among equally near edges, the choice is random from `seed`, weighted by free capacity. If all
/// edges but the last are in one region, the last one is in another region, as a fallback for when
/// the first region fails.
#[must_use]
pub fn choose(edges: &[Edge], distances: &Distances<'_>, most: usize, seed: u64) -> Vec<Choice> {
    let nearest = nearest_measured(edges, distances);
    let mut rated: Vec<Rated> = usable(edges)
        .into_iter()
        .map(|edge| Rated::new(edge, &edges[edge], distances, nearest))
        .collect();
    let Some(best) = lowest_cost(&rated) else {
        return Vec::new();
    };
    let mut chosen: Vec<Choice> = Vec::new();
    let stays = |rated: &Rated| {
        distances.connected == Some(edges[rated.edge].node) && rated.cost <= best + STAY_MS
    };
    if let Some(at) = rated.iter().position(stays).filter(|_| most > 0) {
        chosen.push(rated.swap_remove(at).choice(best));
    }
    while chosen.len() < most {
        let region = |choice: &Choice| edges[choice.edge].region;
        let first = chosen.first().map(region);
        let needs_other =
            most > 1 && chosen.len() + 1 == most && chosen.iter().all(|c| Some(region(c)) == first);
        let is_other = |rated: &Rated| Some(edges[rated.edge].region) != first;
        let has_other = needs_other && rated.iter().any(is_other);
        let may = |rated: &&Rated| !has_other || is_other(rated);
        let Some(cost) = lowest_cost(rated.iter().filter(may)) else {
            break;
        };
        let near: Vec<usize> = (0..rated.len())
            .filter(|at| may(&&rated[*at]) && rated[*at].cost <= cost + SAME_MS)
            .collect();
        let free = |at: &usize| u64::from(100 - edges[rated[*at].edge].load.used_percent().min(99));
        let mut ticket = random(seed, chosen.len()) % near.iter().map(free).sum::<u64>();
        let at = near.iter().find(|at| {
            let wins = ticket < free(at);
            ticket = ticket.saturating_sub(free(at));
            wins
        });
        // The ticket is smaller than the sum, so that one edge always matches.
        let Some(at) = at else { break };
        chosen.push(rated.swap_remove(*at).choice(best));
    }
    chosen
}

fn lowest_cost<'a>(rated: impl IntoIterator<Item = &'a Rated>) -> Option<f64> {
    let costs = rated.into_iter().map(|rated| rated.cost);
    costs.min_by(f64::total_cmp)
}

/// The indexes of the edges that accept new clients. If there are none, falls back to full edges,
/// and then to draining ones.
fn usable(edges: &[Edge]) -> Vec<usize> {
    let filters: [fn(&Load) -> bool; 3] = [
        |load| !load.is_draining && load.used_percent() < FULL_PERCENT,
        |load| !load.is_draining,
        |_| true,
    ];
    let mut lists = filters
        .into_iter()
        .map(|may| Vec::from_iter((0..edges.len()).filter(|at| may(&edges[*at].load))));
    lists.find(|list| !list.is_empty()).unwrap_or_default()
}

/// The location of the region with the shortest measured round trip from the client's network, and
/// that round trip in milliseconds.
fn nearest_measured(edges: &[Edge], distances: &Distances<'_>) -> Option<(Location, f64)> {
    let (trips, network) = distances.round_trips?;
    let known = edges.iter().filter_map(|edge| {
        let ms = trips.ms(network, edge.region)?;
        Some((edge.location?, f64::from(ms)))
    });
    known.min_by(|a, b| a.1.total_cmp(&b.1))
}

/// An edge with its distance.
struct Rated {
    edge: usize,
    ms: Option<f64>,
    reason: Reason,
    /// The distance in milliseconds, longer for busy edges.
    cost: f64,
}

impl Rated {
    fn new(
        edge: usize,
        candidate: &Edge,
        distances: &Distances<'_>,
        nearest: Option<(Location, f64)>,
    ) -> Self {
        let (ms, reason) = distance(candidate, distances, nearest);
        let busy = candidate.load.used_percent().saturating_sub(BUSY_PERCENT);
        Self {
            edge,
            ms,
            reason,
            cost: ms.unwrap_or(UNKNOWN_MS) + BUSY_MS * f64::from(busy),
        }
    }

    /// Converts this rating to a choice. `best` is the lowest cost of all edges.
    fn choice(self, best: f64) -> Choice {
        Choice {
            edge: self.edge,
            ms: self.ms,
            reason: self.reason,
            is_best: self.cost <= best + SAME_MS,
        }
    }
}

/// Estimates the round trip to an edge in milliseconds, from the best source that has an answer.
/// `nearest` is the result of `nearest_measured`.
fn distance(
    edge: &Edge,
    distances: &Distances<'_>,
    nearest: Option<(Location, f64)>,
) -> (Option<f64>, Reason) {
    let measured = distances.round_trips;
    if let Some(ms) = measured.and_then(|(trips, network)| trips.ms(network, edge.region)) {
        return (Some(ms.into()), Reason::Measured);
    }
    if let (Some(client), Some(location)) = (distances.client, edge.location) {
        return (Some(client.round_trip_ms(location)), Reason::Database);
    }
    if let (Some((near, ms)), Some(location)) = (nearest, edge.location) {
        return (Some(ms + near.round_trip_ms(location)), Reason::Coordinates);
    }
    if let (Some((region, here)), Some(location)) = (distances.here, edge.location) {
        let ms = if region == edge.region {
            0.0
        } else {
            here.round_trip_ms(location)
        };
        return (Some(ms), Reason::Coordinates);
    }
    (None, Reason::Load)
}

/// A pseudo-random number (splitmix64).
fn random(seed: u64, turn: usize) -> u64 {
    let mut mixed = seed.wrapping_add(0x9e37_79b9_7f4a_7c15_u64.wrapping_mul(turn as u64 + 1));
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}

#[cfg(test)]
mod tests;
