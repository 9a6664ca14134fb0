use folkmoot_wire::proto::{AddToken, DrainNode, RegisterNode, UpdateNode};

use super::*;

#[test]
fn an_old_meta_shard_takes_only_what_its_upgrade_needs() {
    let mut state = MetaState {
        nodes: vec![NodeRecord::default()],
        ..MetaState::default()
    };
    let update = |node| Op::UpdateNode(UpdateNode { node: Some(node) });
    let ops = [
        Op::RaiseApplyVersion(version::APPLY),
        Op::DrainNode(DrainNode::default()),
        update(NodeRecord {
            quic_addr: "10.0.0.1:7443".into(),
            ..NodeRecord::default()
        }),
        update(NodeRecord {
            has_ca: true,
            ..NodeRecord::default()
        }),
        Op::RequirePasskey(true),
    ];
    let waiting = |state: &MetaState| ops.each_ref().map(|op| must_wait(state, Some(op)));
    assert_eq!(waiting(&state), [false, false, false, true, true]);
    state.apply_version = version::APPLY_16;
    assert_eq!(waiting(&state), [false, false, false, false, true]);
    state.apply_version = version::APPLY_LAST_RELEASE;
    assert_eq!(waiting(&state), [false; 5]);
}

#[test]
fn a_new_voter_can_join_an_old_meta_shard_to_replace_a_lost_one() {
    let register = |no_votes| {
        Op::Register(RegisterNode {
            node: Some(NodeRecord {
                no_votes,
                ..NodeRecord::default()
            }),
            ..RegisterNode::default()
        })
    };
    let ops = [
        Op::AddToken(AddToken::default()),
        register(false),
        register(true),
    ];
    let waiting = ops.map(|op| must_wait(&MetaState::default(), Some(&op)));
    assert_eq!(waiting, [false, false, true]);
}
