//! Fifty regions and a hundred thousand clients that call the real choice.

use super::*;

const REGIONS: usize = 50;
const CLIENTS: usize = 100_000;
/// Clients that choose before the others learn of the new load.
const UNSEEN: usize = 1_000;

/// Points that cover the globe evenly (Fibonacci lattice), moved a little at random.
fn spread(count: usize, seed: u64) -> Vec<Location> {
    let golden = 180.0 * (3.0 - 5.0_f64.sqrt());
    let point = |n: usize| {
        let moved = |turn| (random(seed + n as u64, turn) % 100) as f64 / 100.0;
        let height = 1.0 - 2.0 * (n as f64 + 0.3 + 0.4 * moved(0)) / count as f64;
        let longitude = (golden * n as f64 + 4.0 * moved(1)) % 360.0 - 180.0;
        Location::new(height.asin().to_degrees(), longitude).unwrap()
    };
    (0..count).map(point).collect()
}

struct World {
    edges: Vec<Edge>,
    clients: Vec<Location>,
    /// The edge of each client.
    of: Vec<Option<usize>>,
    /// Sessions of each edge. The load that others see is older.
    sessions: Vec<u32>,
}

impl World {
    fn new() -> Self {
        let edges = spread(REGIONS, 1).into_iter().enumerate();
        let edges = edges.map(|(n, location)| Edge {
            node: NodeId(n as u32 + 1),
            region: RegionId(n as u16 + 1),
            location: Some(location),
            load: Load {
                sessions_max: 2 * (CLIENTS / REGIONS) as u32,
                ..Load::default()
            },
        });
        Self {
            edges: edges.collect(),
            clients: spread(CLIENTS, 2),
            of: vec![None; CLIENTS],
            sessions: vec![0; REGIONS],
        }
    }

    /// All clients without an edge choose one, in an order unrelated to their places.
    fn connect(&mut self) {
        let mut waiting: Vec<usize> = (0..CLIENTS).filter(|n| self.of[*n].is_none()).collect();
        waiting.sort_by_key(|n| random(3, *n));
        for together in waiting.chunks(UNSEEN) {
            for client in together {
                let known = Distances {
                    client: Some(self.clients[*client]),
                    ..Distances::default()
                };
                let choice = choose(&self.edges, &known, 1, *client as u64)[0];
                self.of[*client] = Some(choice.edge);
                self.sessions[choice.edge] += 1;
            }
            for (edge, sessions) in self.edges.iter_mut().zip(&self.sessions) {
                edge.load.sessions = *sessions;
            }
        }
    }

    /// The part of the clients whose edge is one of their two nearest.
    fn near(&self) -> f64 {
        let is_near = |client: &usize| {
            let at = self.clients[*client];
            let ms = |edge: &Edge| edge.location.unwrap().round_trip_ms(at);
            let own = ms(&self.edges[self.of[*client].unwrap()]);
            self.edges.iter().filter(|edge| ms(edge) < own).count() < 2
        };
        (0..CLIENTS).filter(is_near).count() as f64 / CLIENTS as f64
    }

    /// The sessions of the busiest edge over the mean.
    fn skew(&self) -> f64 {
        let most = self.sessions.iter().max().copied().unwrap_or(0);
        f64::from(most) * self.sessions.len() as f64 / CLIENTS as f64
    }

    fn lose(&mut self, edge: usize) {
        self.edges.remove(edge);
        self.sessions.remove(edge);
        for of in &mut self.of {
            *of = match *of {
                Some(at) if at == edge => None,
                Some(at) if at > edge => Some(at - 1),
                other => other,
            };
        }
    }
}

#[test]
fn clients_stay_near_and_no_edge_is_flooded_when_a_region_dies() {
    let mut world = World::new();
    world.connect();
    assert!(world.near() >= 0.95 && world.skew() <= 1.5);
    for lost in [20, 31] {
        world.lose(lost);
        world.connect();
        let (near, skew) = (world.near(), world.skew());
        assert!(near >= 0.95, "{near} of all clients have a near edge");
        assert!(skew <= 1.5, "an edge has {skew} times the mean");
    }
}
