use std::time::Duration;

use folkmoot_consensus::Mark;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{self, PeerState};
use folkmoot_wire::{NodeId, ShardId, limits};

use super::{Finding, Older, RollbackDetector};

const ME: NodeId = NodeId(1);
const TWO: NodeId = NodeId(2);
const THREE: NodeId = NodeId(3);
const VOTERS: [NodeId; 3] = [ME, TWO, THREE];
const SHARD: ShardId = ShardId(7);
const ZERO: Duration = Duration::ZERO;

fn detector() -> RollbackDetector {
    RollbackDetector::new(ME, 10, 20, ZERO)
}

fn knows(start: u64) -> PeerState {
    PeerState {
        start,
        ..PeerState::default()
    }
}

fn mark(term: u64, index: u64) -> Mark {
    Mark { term, index }
}

fn marked(term: u64, index: u64) -> PeerState {
    let mark = proto::Mark {
        shard: SHARD.0,
        term,
        index,
    };
    PeerState {
        start: 10,
        marks: vec![mark],
        ..PeerState::default()
    }
}

fn promised(term: u64, last: (u64, u64), voters: &[NodeId]) -> PeerState {
    let promise = proto::Promise {
        shard: SHARD.0,
        term,
        last_term: last.0,
        last_index: last.1,
        voters: voters.iter().map(|node| node.0).collect(),
        unsure: false,
    };
    PeerState {
        start: 20,
        promises: vec![promise],
        ..PeerState::default()
    }
}

fn nothing(_: ShardId) -> Option<Mark> {
    Some(Mark::default())
}

#[test]
fn a_folder_that_knows_its_last_start_is_trusted_when_all_have_answered() {
    let mut detector = detector();
    assert_eq!(detector.waits_for(SHARD, &VOTERS, ZERO), [TWO, THREE]);
    assert_eq!(detector.handle_answer(TWO, ZERO, &knows(10), nothing), None);
    assert_eq!(detector.waits_for(SHARD, &VOTERS, ZERO), [THREE]);
    assert_eq!(
        detector.handle_answer(THREE, ZERO, &knows(0), nothing),
        None
    );
    assert!(detector.waits_for(SHARD, &VOTERS, ZERO).is_empty());
}

#[test]
fn a_quorum_will_do_only_when_the_rest_had_its_time() {
    let mut detector = detector();
    let late = limits::ASK_ALL_FOR;
    assert_eq!(detector.waits_for(SHARD, &VOTERS, late), [TWO, THREE]);
    detector.handle_answer(TWO, ZERO, &knows(10), nothing);
    let soon = late - Duration::from_millis(1);
    assert_eq!(detector.waits_for(SHARD, &VOTERS, soon), [THREE]);
    assert!(detector.waits_for(SHARD, &VOTERS, late).is_empty());
    assert!(detector.waits_for(SHARD, &[ME], ZERO).is_empty());
}

#[test]
fn a_later_start_than_the_folder_knows_is_found() {
    let mut detector = detector();
    detector.handle_answer(TWO, ZERO, &knows(10), nothing);
    let found = detector.handle_answer(THREE, ZERO, &knows(15), nothing);
    assert_eq!(found, Some(Finding::Older(Older::Start { by: THREE })));
    assert_eq!((detector.before(), detector.start()), (15, 20));
    // The clock went back, but the number must still rise.
    let mut detector = RollbackDetector::new(ME, 10, 20, ZERO);
    let found = detector.handle_answer(TWO, ZERO, &knows(30), nothing);
    assert_eq!(found, Some(Finding::Older(Older::Start { by: TWO })));
    assert_eq!(detector.start(), 31);
    assert_eq!(detector.handle_answer(TWO, ZERO, &knows(31), nothing), None);
}

#[test]
fn a_mark_beyond_the_folder_is_found_and_one_within_is_not() {
    for (known, here, older) in [
        ((3, 10), mark(3, 10), false),
        ((3, 10), mark(3, 9), true),
        ((3, 0), mark(2, 50), true),
        // A leader of a later term removed entries that were acknowledged before.
        ((3, 10), mark(4, 5), false),
    ] {
        let mut detector = detector();
        let answer = marked(known.0, known.1);
        let found = detector.handle_answer(TWO, ZERO, &answer, |_| Some(here));
        assert_eq!(found.is_some(), older, "{known:?} {here:?}");
        // Reports of this start do not show an old folder.
        let again = detector.handle_answer(TWO, ZERO, &answer, |_| Some(here));
        assert_eq!(again, None);
    }
}

#[test]
fn another_process_under_this_number_is_found() {
    let mut detector = detector();
    detector.handle_answer(TWO, ZERO, &knows(10), nothing);
    assert_eq!(
        detector.handle_answer(THREE, ZERO, &knows(10), nothing),
        None
    );
    let found = detector.handle_answer(THREE, ZERO, &knows(25), nothing);
    assert_eq!(found, Some(Finding::Replaced { by: THREE }));
    assert_eq!(detector.handle_answer(TWO, ZERO, &knows(20), nothing), None);
    let found = detector.handle_answer(TWO, ZERO, &knows(25), nothing);
    assert_eq!(found, Some(Finding::Replaced { by: TWO }));
}

#[test]
fn an_older_folder_waits_for_the_word_of_all_others() {
    let mut detector = detector();
    assert!(detector.mark_as_old(Older::Start { by: TWO }, ZERO));
    assert!(!detector.mark_as_old(Older::Before, ZERO));
    let late = limits::ASK_ANEW_AFTER;
    // Too early: another process may still run.
    detector.handle_answer(TWO, ZERO, &promised(9, (4, 40), &VOTERS), nothing);
    detector.handle_answer(THREE, late, &promised(8, (5, 30), &VOTERS), nothing);
    assert_eq!(detector.collect_promises(SHARD, &VOTERS), Err(vec![TWO]));
    assert_eq!(detector.waits_for(SHARD, &VOTERS, late * 9), [TWO]);
    detector.handle_answer(TWO, late, &promised(9, (4, 40), &VOTERS), nothing);
    let promises = detector.collect_promises(SHARD, &VOTERS).unwrap();
    let mut terms: Vec<u64> = promises.iter().map(|promise| promise.term).collect();
    terms.sort_unstable();
    assert_eq!(terms, [8, 9]);
    // The promises must be on disk first.
    assert!(!detector.waits_for(SHARD, &VOTERS, late).is_empty());
    detector.record_recovery(SHARD);
    assert!(detector.waits_for(SHARD, &VOTERS, late).is_empty());
}

#[test]
fn voters_named_by_other_voters_are_asked_too() {
    let mut detector = detector();
    detector.mark_as_old(Older::Before, ZERO);
    let late = limits::ASK_ANEW_AFTER;
    let now = [ME, TWO, NodeId(4)];
    detector.handle_answer(TWO, late, &promised(9, (4, 40), &now), nothing);
    detector.handle_answer(THREE, late, &promised(9, (4, 40), &VOTERS), nothing);
    assert_eq!(
        detector.collect_promises(SHARD, &VOTERS),
        Err(vec![NodeId(4)])
    );
    let mut unsure = promised(9, (4, 60), &now);
    unsure.promises[0].unsure = true;
    detector.handle_answer(NodeId(4), late, &unsure, nothing);
    assert_eq!(
        detector.collect_promises(SHARD, &VOTERS),
        Err(vec![NodeId(4)])
    );
    detector.handle_answer(NodeId(4), late, &promised(9, (4, 60), &now), nothing);
    assert_eq!(detector.collect_promises(SHARD, &VOTERS).unwrap().len(), 3);
}

#[test]
fn a_single_voter_waits_for_other_nodes_and_an_old_folder_for_the_placement() {
    let others = [TWO, THREE];
    let first = detector();
    assert_eq!(first.waits_for_others(SHARD, &others, ZERO), others);
    assert!(first.waits_for_others(SHARD, &[], ZERO).is_empty());
    let soon = limits::ASK_ALL_FOR;
    assert!(first.waits_for_others(SHARD, &others, soon).is_empty());
    let mut detector = detector();
    // A newer node knows nothing of this one.
    detector.handle_answer(THREE, ZERO, &knows(0), nothing);
    assert_eq!(detector.waits_for_others(SHARD, &others, ZERO), [TWO]);
    detector.handle_answer(TWO, ZERO, &knows(10), nothing);
    assert!(detector.waits_for_others(SHARD, &others, ZERO).is_empty());
    detector.mark_as_old(Older::Before, ZERO);
    let late = limits::ASK_ALL_FOR * 100;
    assert_eq!(detector.waits_for_others(SHARD, &others, late), others);
    detector.record_placement(TWO);
    assert!(detector.waits_for_others(SHARD, &others, late).is_empty());
}

#[test]
fn a_second_restore_also_loses_the_remembered_promises() {
    let others = [TWO, THREE];
    let mut detector = detector();
    detector.mark_as_old(Older::Before, ZERO);
    detector.record_recovery(SHARD);
    // As after a repair with --accept-loss: the other nodes may not exist any longer.
    let late = limits::ASK_ALL_FOR;
    assert!(detector.waits_for_others(SHARD, &others, late).is_empty());
    assert!(detector.waits_for(SHARD, &VOTERS, late).is_empty());
    assert!(!detector.mark_as_old(
        Older::Mark {
            by: TWO,
            shard: SHARD,
            known: mark(9, 9),
            here: mark(1, 1)
        },
        late
    ));
    assert!(detector.mark_as_old(Older::Start { by: TWO }, late));
    assert_eq!(detector.waits_for_others(SHARD, &others, late * 9), others);
    assert!(!detector.waits_for(SHARD, &VOTERS, late * 9).is_empty());
}

#[test]
fn shards_that_are_younger_than_the_loss_need_no_promises() {
    let mut detector = detector();
    detector.mark_as_old(Older::Before, ZERO);
    detector.record_placement(TWO);
    assert!(!detector.has_placement_from(VOTERS.into_iter()));
    detector.record_placement(THREE);
    assert!(detector.has_placement_from(VOTERS.into_iter()));
    let younger = ShardId(SHARD.0 + 1);
    detector.set_horizon(younger);

    // As on any node, the voters must first confirm that the folder was not restored again.
    assert_eq!(detector.waits_for(younger, &VOTERS, ZERO), [TWO, THREE]);
    for node in [TWO, THREE] {
        assert_eq!(
            detector.handle_answer(node, ZERO, &knows(10), nothing),
            None
        );
    }
    assert!(detector.waits_for(younger, &VOTERS, ZERO).is_empty());
    assert!(detector.may_lack_promises(SHARD) && detector.may_lack_promises(ShardId::META));

    // The next restore loses what the node has promised since.
    detector.mark_as_old(Older::Start { by: TWO }, ZERO);
    assert!(detector.may_lack_promises(younger) && detector.lacks_horizon());
}

#[test]
fn two_restored_nodes_that_join_a_shard_do_not_wait_for_each_other() {
    let shard = |voters: &[u32]| {
        Shard::from(&proto::ShardRecord {
            id: SHARD.0,
            voters: voters.to_vec(),
            next: vec![1, 2, 3],
            ..proto::ShardRecord::default()
        })
    };
    let mut detector = detector();
    detector.mark_as_old(Older::Before, ZERO);
    let late = limits::ASK_ANEW_AFTER;
    let mut unsure = promised(0, (0, 0), &VOTERS);
    unsure.promises[0].unsure = true;
    detector.handle_answer(TWO, late, &unsure, nothing);
    detector.handle_answer(THREE, late, &promised(9, (4, 40), &[THREE]), nothing);
    let recall = |detector: &RollbackDetector, voters: &[u32]| {
        let promises = detector.collect_promises(SHARD, &detector.sources(&shard(voters)));
        promises.map(|promises| promises.len())
    };
    assert_eq!(recall(&detector, &[3]), Ok(1));
    assert_eq!(recall(&detector, &[2, 3]), Err(vec![TWO]));
    assert_eq!(recall(&detector, &[1, 3]), Err(vec![TWO]));

    // The change went further than the placement says: both may have voted.
    detector.handle_answer(THREE, late, &promised(9, (4, 40), &VOTERS), nothing);
    assert_eq!(recall(&detector, &[3]), Err(vec![TWO]));
}
