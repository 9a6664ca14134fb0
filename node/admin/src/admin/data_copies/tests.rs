use std::sync::Arc;

use folkmoot_ops::api::residency::CopyContent::{Files, Remains, Replica};
use folkmoot_ops::api::residency::CopyMedium::{Disk, Memory};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord};
use folkmoot_wire::{NodeId, RegionId};

use super::{NodeCopies, judge};

#[test]
fn only_what_a_node_abroad_has_or_may_have_on_disk_rests_abroad() {
    let nodes = [(1, "eu"), (2, "us"), (3, "us"), (4, "us")].map(|(id, region)| NodeRecord {
        id,
        region: region.to_owned(),
        ..NodeRecord::default()
    });
    let region = |id, name: &str| RegionRecord {
        id,
        name: name.to_owned(),
        ..RegionRecord::default()
    };
    let europe = RegionRecord {
        jurisdiction: "europe".to_owned(),
        unsettled: vec![3],
        ..region(1, "eu")
    };
    let placement = Placement::new(Arc::new(MetaState {
        nodes: nodes.to_vec(),
        regions: vec![europe, region(2, "us")],
        ..MetaState::default()
    }));
    for (home, node, expected) in [
        (1, 1, vec![]),
        (1, 2, vec![Files]),
        (1, 3, vec![Files, Remains]),
        (1, 4, vec![Files, Remains]),
        (2, 1, vec![]),
        (2, 3, vec![]),
    ] {
        let found = NodeCopies {
            copies: vec![
                (Replica, Memory, String::new()),
                (Files, Disk, String::new()),
            ],
            settling: String::new(),
            clean_regions: Vec::from_iter((node == 2).then_some(1)),
        };
        let copies = judge(&placement, RegionId(home), NodeId(node), found);
        let abroad = copies.iter().filter(|copy| copy.rests_abroad);
        let abroad: Vec<_> = abroad.map(|copy| copy.content).collect();
        assert_eq!(abroad, expected, "region {home} on node {node}");
    }
}
