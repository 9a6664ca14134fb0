use super::*;

mod world;

const FRANKFURT: &str = "50.11,8.68";
const DUBLIN: &str = "53.35,-6.26";
const SYDNEY: &str = "-33.87,151.21";

fn edge(node: u32, region: u16, location: Option<&str>) -> Edge {
    Edge {
        node: NodeId(node),
        region: RegionId(region),
        location: location.map(|text| text.parse().unwrap()),
        load: Load {
            sessions_max: 1_000,
            ..Load::default()
        },
    }
}

/// Two edges in Frankfurt, one in Dublin, one in Sydney.
fn edges() -> Vec<Edge> {
    vec![
        edge(1, 1, Some(FRANKFURT)),
        edge(2, 1, Some(FRANKFURT)),
        edge(3, 2, Some(DUBLIN)),
        edge(4, 3, Some(SYDNEY)),
    ]
}

fn nodes(edges: &[Edge], chosen: &[Choice]) -> Vec<u32> {
    chosen
        .iter()
        .map(|choice| edges[choice.edge].node.0)
        .collect()
}

#[test]
fn the_best_source_decides() {
    let edges = edges();
    let network = Network::of("198.51.100.7".parse().unwrap());
    let mut trips = RoundTrips::default();
    let first = |distances: &Distances<'_>| {
        let choice = choose(&edges, distances, 3, 7)[0];
        (edges[choice.edge].region.0, choice.reason)
    };
    let mut known = Distances::default();
    assert_eq!(first(&known).1, Reason::Load);
    known.here = Some((RegionId(3), SYDNEY.parse().unwrap()));
    assert_eq!(first(&known), (3, Reason::Coordinates));
    known.client = Some(DUBLIN.parse().unwrap());
    assert_eq!(first(&known), (2, Reason::Database));
    trips.measured(network, RegionId(1), 9);
    trips.measured(network, RegionId(2), 40);
    known.round_trips = Some((&trips, network));
    assert_eq!(first(&known), (1, Reason::Measured));
    // Sydney is near a region that the network's clients measured.
    let mut far = RoundTrips::default();
    far.measured(network, RegionId(3), 12);
    let known = Distances {
        round_trips: Some((&far, network)),
        ..Distances::default()
    };
    let chosen = choose(&edges, &known, 4, 7);
    assert_eq!(chosen[0].ms, Some(12.0));
    assert!(chosen[1].reason == Reason::Coordinates && chosen[1].ms > Some(200.0));
}

#[test]
fn the_last_edge_is_in_another_region() {
    let edges = edges();
    let here = Distances {
        here: Some((RegionId(1), FRANKFURT.parse().unwrap())),
        ..Distances::default()
    };
    for seed in 0..50 {
        let chosen = choose(&edges, &here, 2, seed);
        assert!(nodes(&edges, &chosen)[0] <= 2);
        assert_eq!(nodes(&edges, &chosen)[1], 3);
        assert_eq!((chosen[0].is_best, chosen[1].is_best), (true, false));
        let all = choose(&edges, &here, 9, seed);
        let mut sorted = nodes(&edges, &all);
        assert_eq!(sorted[2..], [3, 4]);
        sorted.sort_unstable();
        assert_eq!(sorted, [1, 2, 3, 4]);
    }
    assert!(choose(&[], &here, 3, 7).is_empty());
    assert_eq!(choose(&edges[..1], &here, 3, 7).len(), 1);
    assert!(choose(&edges, &here, 0, 7).is_empty());
}

#[test]
fn busy_edges_receive_fewer_clients_and_full_ones_none() {
    let mut edges = edges();
    let here = Distances {
        here: Some((RegionId(1), FRANKFURT.parse().unwrap())),
        ..Distances::default()
    };
    let count = |edges: &[Edge], node: u32| {
        let first = |seed| nodes(edges, &choose(edges, &here, 1, seed))[0];
        (0..1_000).filter(|seed| first(*seed) == node).count()
    };
    edges[0].load.sessions = 500;
    let half = count(&edges, 1);
    assert!((270..400).contains(&half), "{half}");
    edges[0].load.sessions = 950;
    assert_eq!((count(&edges, 1), count(&edges, 2)), (0, 1_000));
    edges[1].load.is_draining = true;
    assert_eq!(count(&edges, 3), 1_000);
    // If no edge has room, the ones that stay are better than none.
    for full in &mut edges[2..] {
        full.load.cpu_percent = 100;
    }
    assert_eq!(count(&edges, 2), 0);
    edges
        .iter_mut()
        .for_each(|edge| edge.load.is_draining = true);
    assert_eq!(choose(&edges, &here, 9, 7).len(), 4);
}
