use folkmoot_wire::proto::{JoinToken, NodeRecord};

use super::*;

fn three_nodes() -> MetaState {
    let node = |id| NodeRecord {
        id,
        ..NodeRecord::default()
    };
    MetaState {
        nodes: (1..=3).map(node).collect(),
        apply_version: version::APPLY_17,
        ..MetaState::default()
    }
}

fn take(state: &mut MetaState, step: CaStep, nodes: &[u32]) {
    for node in nodes {
        let taken = TakeCaStep {
            number: 1,
            step: step.into(),
            node: *node,
            former: vec![0].into(),
            next: vec![*node as u8].into(),
        };
        take_step(state, taken).unwrap();
        advance(state);
    }
}

fn position(state: &MetaState) -> (u32, CaStep) {
    let change = state.ca_change.as_ref().unwrap();
    (change.number, change.step())
}

#[test]
fn each_step_waits_for_all_members_and_repetitions_change_nothing() {
    let mut state = three_nodes();
    begin(&mut state, 0).unwrap();
    take(&mut state, CaStep::Make, &[9, 2, 1]);
    assert_eq!(unfinished(&state).unwrap().next[..], [2]);
    take(&mut state, CaStep::Trust, &[1, 2, 2]);
    take(&mut state, CaStep::Show, &[3]);
    begin(&mut state, 1).unwrap();
    assert_eq!(position(&state), (1, CaStep::Trust));
    assert_eq!(awaited(&state), [3]);
    state.tokens.push(JoinToken::default());
    state.nodes[2].left = true;
    advance(&mut state);
    assert!(state.tokens.is_empty(), "it named the old CA");
    take(&mut state, CaStep::Show, &[1, 2]);
    take(&mut state, CaStep::Forget, &[1, 2]);
    begin(&mut state, 0).unwrap();
    assert_eq!(position(&state), (1, CaStep::Done));
    begin(&mut state, 1).unwrap();
    assert_eq!(position(&state), (2, CaStep::Make));
}

#[test]
fn a_change_begins_again_if_the_maker_of_the_new_ca_is_removed() {
    let mut state = three_nodes();
    begin(&mut state, 0).unwrap();
    take(&mut state, CaStep::Make, &[2]);
    state.nodes[1].left = true;
    advance(&mut state);
    take(&mut state, CaStep::Make, &[1]);
    assert_eq!(position(&state), (2, CaStep::Make));
}

#[test]
fn no_change_begins_during_an_upgrade() {
    let mut state = three_nodes();
    state.apply_version -= 1;
    assert!(begin(&mut state, 0).is_err() && state.ca_change.is_none());
}
