//! Changes of voters in the records of the meta shard.

use folkmoot_wire::Code;
use folkmoot_wire::proto::{
    DrainNode, MetaCommand, MetaState, MoveShard, NodeRecord, RemoveNode, SettleShard, ShardRecord,
    meta_command::Op,
};

use super::may_vote;
use crate::meta::apply;
use crate::placement::Shard;

/// Nodes 1 to 4. Nodes 1 to 3 vote on the only shard, and node 1 on the meta
/// shard.
fn state() -> MetaState {
    let node = |id| NodeRecord {
        id,
        ..NodeRecord::default()
    };
    let shard = |id, voters: &[u32]| ShardRecord {
        id,
        voters: voters.to_vec(),
        generation: 1,
        ..ShardRecord::default()
    };
    MetaState {
        nodes: (1..=4).map(node).collect(),
        shards: vec![shard(0, &[1]), shard(1, &[1, 2, 3])],
        ..MetaState::default()
    }
}

fn run(state: &mut MetaState, op: Op) -> Option<Code> {
    let before = state.clone();
    let command = MetaCommand {
        now_ms: 1,
        op: Some(op),
    };
    let outcome = apply(state, state.version + 1, command);
    if outcome.code != 0 {
        assert_eq!(*state, before, "a refusal leaves nothing behind");
    }
    Code::from_u32(outcome.code)
}

fn to(change: u64, next: &[u32]) -> Op {
    Op::MoveShard(MoveShard {
        shard: 1,
        change,
        next: next.to_vec(),
    })
}

fn settled(change: u64) -> Op {
    Op::SettleShard(SettleShard { shard: 1, change })
}

#[test]
fn a_change_is_recorded_before_and_after() {
    let mut state = state();
    assert_eq!(run(&mut state, settled(0)), Some(Code::Invalid));
    assert_eq!(run(&mut state, to(0, &[2, 4, 3, 4])), None);
    let shard = &state.shards[1];
    assert_eq!(
        (&shard.voters[..], &shard.next[..]),
        (&[1, 2, 3][..], &[2, 3, 4][..])
    );
    assert_eq!((shard.change, shard.generation), (1, 1));
    // Outdated commands are refused: a plan from before the change, and a late
    // report of a leader.
    assert_eq!(run(&mut state, to(0, &[1])), Some(Code::AlreadyExists));
    assert_eq!(run(&mut state, settled(0)), Some(Code::AlreadyExists));
    assert_eq!(run(&mut state, settled(1)), None);
    let shard = &state.shards[1];
    assert_eq!((&shard.voters[..], shard.change), (&[2, 3, 4][..], 2));
    assert!(shard.next.is_empty());
}

#[test]
fn the_first_voters_create_a_shard_also_after_its_first_change_has_begun() {
    let mut state = state();
    assert!(Shard::from(&state.shards[1]).may_be_new());
    for (op, may_be_new) in [
        (to(0, &[2, 3, 4]), true),
        (settled(1), false),
        (to(2, &[1, 2, 3]), false),
    ] {
        assert_eq!(run(&mut state, op), None);
        assert_eq!(Shard::from(&state.shards[1]).may_be_new(), may_be_new);
    }
}

#[test]
fn possible_voters_count_until_a_change_has_finished() {
    let mut state = state();
    assert_eq!(run(&mut state, to(0, &[1, 2, 4])), None);
    assert_eq!(run(&mut state, to(1, &[1, 2, 3])), None);
    assert!(may_vote(&state.shards[1]).contains(&4));
    let remove = |node| Op::RemoveNode(RemoveNode { node });
    assert_eq!(run(&mut state, remove(4)), Some(Code::Forbidden));
    assert_eq!(run(&mut state, settled(2)), None);
    assert!(!may_vote(&state.shards[1]).contains(&4));
    assert_eq!(run(&mut state, remove(4)), None);
    // A removed node cannot come back.
    assert_eq!(run(&mut state, to(3, &[1, 2, 4])), Some(Code::Invalid));
    let drain = DrainNode {
        node: 4,
        draining: true,
    };
    assert_eq!(run(&mut state, Op::DrainNode(drain)), Some(Code::Invalid));
    for node in [1, 2, 9] {
        assert!(run(&mut state, remove(node)).is_some(), "node {node}");
    }
}

#[test]
fn invalid_commands_are_refused() {
    let mut state = state();
    let many: Vec<u32> = (1..=8).collect();
    for next in [&[][..], &[9], &many] {
        assert_eq!(run(&mut state, to(0, next)), Some(Code::Invalid));
    }
    let nowhere = MoveShard {
        shard: 7,
        change: 0,
        next: vec![1],
    };
    assert_eq!(run(&mut state, Op::MoveShard(nowhere)), Some(Code::Invalid));
}
