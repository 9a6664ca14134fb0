use super::*;

#[test]
fn clients_of_a_network_teach_it_the_nearest_edge() {
    let steering = Steering::default();
    let address = |text: &str| text.parse::<IpAddr>().unwrap();
    let edge = |number: u8| Edge {
        node: NodeId(number.into()),
        region: RegionId(number.into()),
        location: None,
        load: crate::Load::default(),
    };
    steering.update(Directory {
        edges: (1..=3).map(edge).collect(),
        hosts: vec![Host::default(); 3],
        here: None,
    });
    let client = address("198.51.100.7");
    for _ in 0..3 {
        assert!(!steering.choose(client, None, 2, 7).is_measured);
        assert!(steering.measured(client, NodeId(1), 90));
        assert!(steering.measured(client, NodeId(2), 12));
    }
    assert!(!steering.measured(client, NodeId(9), 1));
    let nodes = |steering: &Steering, connected: Option<NodeId>| -> Vec<u32> {
        let neighbour = address("198.51.100.200");
        let chosen = steering.choose(neighbour, connected, 2, 7);
        assert!(chosen.is_measured);
        chosen.iter().map(|(edge, ..)| edge.node.0).collect()
    };
    assert_eq!(nodes(&steering, None), [2, 1]);
    assert_eq!(nodes(&steering, Some(NodeId(1))), [2, 1]);
    let other = Steering::default();
    other.told(steering.take_changed(10));
    assert_eq!(steering.take_changed(10), []);
    other.update((*steering.directory()).clone());
    assert_eq!(nodes(&other, None), [2, 1]);
}
