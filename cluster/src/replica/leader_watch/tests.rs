use std::time::Duration;

use folkmoot_consensus::Status;
use folkmoot_wire::{NodeId, ShardId};

use crate::replica::leader_watch::{LeaderEvent, Observed};

fn status(leader: u32, term: u64) -> Status {
    Status {
        shard: ShardId(3),
        leader: (leader > 0).then_some(NodeId(leader)),
        term,
        is_leader: false,
        last_log: 0,
        last_applied: 0,
        voters: Vec::new(),
    }
}

fn see(known: &mut Observed, leader: u32, term: u64, ms: u64) -> Option<LeaderEvent> {
    let now = Duration::from_millis(ms);
    known.observe(NodeId(1), &status(leader, term), now)
}

#[test]
fn each_leader_of_each_term_is_noted_once() {
    let mut known = Observed::default();
    assert_eq!(
        see(&mut known, 2, 1, 0),
        Some(LeaderEvent::Follows(NodeId(2)))
    );
    assert_eq!(see(&mut known, 2, 1, 10), None);
    assert_eq!(see(&mut known, 0, 2, 20), None, "an election");
    assert_eq!(see(&mut known, 2, 1, 25), None, "the election failed");
    assert_eq!(see(&mut known, 1, 3, 30), Some(LeaderEvent::Leads));
    assert_eq!(see(&mut known, 1, 4, 40), Some(LeaderEvent::Leads));
}

#[test]
fn a_shard_that_stays_without_a_leader_is_noted_once() {
    let mut known = Observed::default();
    assert_eq!(see(&mut known, 0, 1, 0), None);
    assert_eq!(see(&mut known, 0, 2, 1_999), None);
    assert_eq!(see(&mut known, 0, 3, 2_000), Some(LeaderEvent::Leaderless));
    assert_eq!(see(&mut known, 0, 4, 9_000), None);
    assert_eq!(
        see(&mut known, 2, 5, 9_100),
        Some(LeaderEvent::Follows(NodeId(2)))
    );
    assert_eq!(see(&mut known, 0, 6, 9_200), None);
    assert_eq!(see(&mut known, 0, 6, 11_200), Some(LeaderEvent::Leaderless));
}

#[test]
fn only_elections_that_this_replica_saw_fail_in_a_row_count() {
    let mut known = Observed::default();
    for (leader, term, elections) in [(0, 1, 1), (0, 1, 1), (0, 50, 2), (2, 50, 0), (0, 51, 1)] {
        see(&mut known, leader, term, 0);
        assert_eq!(known.elections, elections, "term {term}");
    }
}
