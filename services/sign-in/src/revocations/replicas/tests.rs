use folkmoot_wire::proto::MetaState;

use super::*;

#[test]
fn copies_go_to_nodes_that_stay_and_to_other_regions_first() {
    let node = |id, region: &str| NodeRecord {
        id,
        region: region.into(),
        temporary: id == 3,
        draining: id == 4,
        left: id == 5,
        ..NodeRecord::default()
    };
    let mut state = MetaState::default();
    state.nodes.extend((1..=2).map(|id| node(id, "eu")));
    state.nodes.extend((3..=6).map(|id| node(id, "us")));
    let placement = Placement::new(Arc::new(state));
    assert_eq!(
        replica_targets(&placement, NodeId(1)),
        [NodeId(6), NodeId(2)]
    );
}

#[tokio::test]
async fn a_stored_ending_whose_holder_is_noted_is_not_copied() {
    let stored = StoredRevocations::new(Arc::new(folkmoot_storage::MemStore::new()));
    let revocations = [Revocation::Everywhere { user: "ann".into() }];
    stored.add(revocations.to_vec()).await.unwrap();
    let mut holders = Holders::new();
    for (holder, lone) in [(Some(NodeId(2)), 0), (None, 1)] {
        note_holder(&mut holders, &revocations, holder);
        let found = unreplicated(stored.all(), &mut holders, &[NodeId(2)]);
        assert_eq!(found.len(), lone);
    }
}

#[test]
fn an_ending_is_copied_again_only_while_no_living_node_has_it() {
    let key = Bytes::from_static(b"key");
    let waiting = vec![(key.clone(), Revocation::Everywhere { user: "ann".into() })];
    let (both, mut holders) = ([NodeId(2), NodeId(3)], BTreeMap::new());
    assert_eq!(unreplicated(waiting.clone(), &mut holders, &both), waiting);
    holders.insert(key.clone(), NodeId(2));
    assert!(unreplicated(waiting.clone(), &mut holders, &both).is_empty());
    assert_eq!(
        unreplicated(waiting.clone(), &mut holders, &both[1..]),
        waiting
    );

    // The same sign-out may come again after it was completed.
    holders.insert(key, NodeId(3));
    assert!(unreplicated(Vec::new(), &mut holders, &both).is_empty());
    assert_eq!(unreplicated(waiting.clone(), &mut holders, &both), waiting);
}
