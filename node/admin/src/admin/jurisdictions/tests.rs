use std::sync::Arc;

use folkmoot_ops::api::nodes::JurisdictionRequest;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord, SurvivalGoal};
use folkmoot_wire::version;

use super::check;

/// A cluster with this many nodes in the regions de, fr and us. Each region has one shard.
fn cluster(nodes: [u32; 3]) -> Placement {
    let mut state = MetaState {
        apply_version: version::APPLY_18,
        ..MetaState::default()
    };
    for ((id, name), count) in (1..).zip(["de", "fr", "us"]).zip(nodes) {
        state.regions.push(RegionRecord {
            id,
            name: name.into(),
            goal: SurvivalGoal::Topology.into(),
            ..RegionRecord::default()
        });
        let first = state.nodes.len() as u32 + 1;
        state
            .nodes
            .extend((first..first + count).map(|id| NodeRecord {
                id,
                region: name.into(),
                apply_version: version::APPLY_18,
                ..NodeRecord::default()
            }));
        state.shards.push(ShardRecord {
            id,
            region: id,
            voters: vec![first],
            ..ShardRecord::default()
        });
    }
    Placement::new(Arc::new(state))
}

fn confirmed(regions: &[&str]) -> JurisdictionRequest {
    JurisdictionRequest {
        regions: regions.iter().map(|name| (*name).to_owned()).collect(),
        jurisdiction: "eu".into(),
        yes: true,
        accept_fewer_voters: false,
    }
}

#[test]
fn a_jurisdiction_needs_a_confirmation_once() {
    let before = cluster([3, 1, 1]);
    let unconfirmed = JurisdictionRequest {
        yes: false,
        ..confirmed(&["de"])
    };
    let refusal = check(&before, &[], &unconfirmed).unwrap_err().detail;
    assert!(refusal.contains("2 nodes abroad"), "{refusal}");
    assert!(refusal.ends_with("Add --yes to go on"), "{refusal}");
    let after = check(&before, &[], &confirmed(&["de"])).unwrap();
    assert!(check(&after, &[], &unconfirmed).is_ok());
}

#[test]
fn fewer_voters_need_their_own_flag_and_the_refusal_names_the_missing_nodes() {
    for (nodes, regions, loss, needed) in [
        (
            [1, 1, 1],
            &["de"][..],
            "1 voter instead of 3",
            "2 more voting nodes in region de",
        ),
        (
            [1, 1, 1],
            &["de", "fr"],
            "1 voter instead of 3",
            "2 more voting nodes in region fr",
        ),
        (
            [2, 2, 1],
            &["de", "fr"],
            "3 voters instead of 5",
            "three regions in the jurisdiction",
        ),
    ] {
        let (before, mut request) = (cluster(nodes), confirmed(regions));
        let refusal = check(&before, &[], &request).unwrap_err().detail;
        assert!(
            refusal.contains(loss) && refusal.contains(needed),
            "{refusal}"
        );
        request.accept_fewer_voters = true;
        assert!(check(&before, &[], &request).is_ok());
    }
}

#[test]
fn regions_that_enter_together_count_for_each_other() {
    let before = cluster([2, 1, 1]);
    assert!(check(&before, &[], &confirmed(&["de"])).is_err());
    assert!(check(&before, &[], &confirmed(&["de", "fr"])).is_ok());
}
