//! The edge tells its clients which edges are best for them.

use folkmoot_steering::{Directory, Host, Load};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Edges, FindEdges, RoundTrip};
use folkmoot_wire::{NodeId, RegionId};

use super::client::{Client, hello};
use super::world::World;
use crate::EdgeOptions;

/// Options of node 1, which knows node 2 in another region.
fn two_regions() -> EdgeOptions {
    let options = EdgeOptions::default();
    let edge = |number: u16| folkmoot_steering::Edge {
        node: NodeId(number.into()),
        region: RegionId(number),
        location: None,
        load: Load::default(),
    };
    let host = |number: u16| Host {
        name: format!("n{number}.example.org"),
        port: 7_443,
        region: format!("region{number}"),
        ..Host::default()
    };
    options.steering.update(Directory {
        edges: [1, 2].map(edge).to_vec(),
        hosts: [1, 2].map(host).to_vec(),
        here: None,
    });
    options
}

fn nodes(edges: &Edges) -> Vec<u32> {
    edges.edges.iter().map(|edge| edge.node).collect()
}

#[tokio::test(start_paused = true)]
async fn a_client_measures_and_learns_of_a_nearer_edge() {
    let world = World::with(two_regions());
    let mut asks = hello("ann");
    asks.features.push("edges".into());
    let (mut ann, welcome) = Client::hello(&world, asks).await;
    let edges = welcome.edges.unwrap();
    assert_eq!((nodes(&edges), edges.measure), (vec![1, 2], true));
    assert_eq!(edges.edges[1].address, "n2.example.org:7443");
    let trip = |node, ms| RoundTrip { node, ms };
    for round_trips in [
        vec![trip(1, 90), trip(2, u32::MAX), trip(7, 1)],
        vec![trip(1, 91), trip(2, 10)],
    ] {
        let expected = if round_trips.len() == 3 {
            [1, 2]
        } else {
            [2, 1]
        };
        let request = Request::FindEdges(FindEdges { round_trips });
        let Body::Edges(edges) = ann.call(request).await else {
            panic!("no edges");
        };
        assert_eq!(nodes(&edges), expected);
    }
    let (_, welcome) = Client::hello(&world, hello("bob")).await;
    assert_eq!(welcome.edges, None, "bob did not ask for them");
}

#[tokio::test(start_paused = true)]
async fn a_draining_edge_names_another_one() {
    let world = World::with(two_regions());
    let mut ann = Client::connect(&world, "ann").await;
    let edge = world.edge().clone();
    tokio::spawn(async move { edge.drain().await });
    let closing = ann.push_of(|push| match push {
        Body::Closing(closing) => Some(closing),
        _ => None,
    });
    assert_eq!(nodes(&closing.await.edges.unwrap()), [2]);
}
