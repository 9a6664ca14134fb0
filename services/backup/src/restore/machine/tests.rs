use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord};

use super::Machine;

/// Node 1 is in `us`, and the nodes 2 and 3 are in `eu`.
fn cluster(jurisdictions: [&str; 2]) -> MetaState {
    let regions = (1..).zip(["us", "eu"]).zip(jurisdictions);
    let regions = regions.map(|((id, name), jurisdiction)| RegionRecord {
        id,
        name: name.to_owned(),
        jurisdiction: jurisdiction.to_owned(),
        ..RegionRecord::default()
    });
    let nodes = [(1, "us"), (2, "eu"), (3, "eu")].map(|(id, region)| NodeRecord {
        id,
        region: region.to_owned(),
        ..NodeRecord::default()
    });
    MetaState {
        regions: regions.collect(),
        nodes: nodes.to_vec(),
        ..MetaState::default()
    }
}

fn machine(region: Option<&str>) -> Machine<'_> {
    Machine {
        region,
        accepts_abroad: false,
    }
}

#[test]
fn a_backup_is_unpacked_abroad_only_if_the_operator_accepts_that() {
    for (jurisdictions, region, refusal) in [
        (["", ""], None, ""),
        (["", ""], Some("mars"), ""),
        (["", "europe"], Some("eu"), ""),
        (["", "europe"], None, "where this machine is (eu, us)"),
        (
            ["", "europe"],
            Some("us"),
            "europe, and region us is abroad",
        ),
        (
            ["", "europe"],
            Some("europe"),
            "no region europe: give --region one of eu, us",
        ),
        (
            ["usa", "europe"],
            Some("eu"),
            "usa, and region eu is abroad",
        ),
    ] {
        let (meta, mut machine) = (cluster(jurisdictions), machine(region));
        let said = machine.check(&meta).err().map(|error| error.to_string());
        let said = said.unwrap_or_default();
        assert_eq!(said.is_empty(), refusal.is_empty(), "{machine:?}: {said}");
        assert!(said.contains(refusal), "{said}");
        machine.accepts_abroad = true;
        machine.check(&meta).unwrap();
    }
}

#[test]
fn with_a_jurisdiction_the_restored_node_is_in_the_region_of_its_machine() {
    for (jurisdiction, region, of_kit, expected) in [
        ("", Some("eu"), 1, Some(1)),
        ("europe", None, 1, Some(1)),
        ("europe", Some("eu"), 1, Some(2)),
        ("europe", Some("eu"), 3, Some(3)),
        ("europe", Some("us"), 3, Some(1)),
        ("europe", Some("mars"), 1, None),
    ] {
        let found = machine(region).replaced_node(&cluster(["", jurisdiction]), NodeId(of_kit));
        assert_eq!(found.ok(), expected.map(NodeId), "{region:?}, {of_kit}");
    }
}
