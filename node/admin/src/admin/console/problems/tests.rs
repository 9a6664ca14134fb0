use std::sync::Arc;

use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{MetaState, NodeStatus, ShardRecord};

use super::*;
use crate::report::answers::{Disk, NodeReport};

/// Nodes 1 to 3 in eu vote on the meta shard, and nodes 4 and 5 in us on shard 1.
fn survey(answering: &[u32]) -> Survey {
    let node = |id| NodeRecord {
        id,
        region: if id <= 3 { "eu" } else { "us" }.to_owned(),
        ..NodeRecord::default()
    };
    let shard = |id, voters: &[u32]| ShardRecord {
        id,
        voters: voters.to_vec(),
        ..ShardRecord::default()
    };
    let state = MetaState {
        nodes: (1..=5).map(node).collect(),
        shards: vec![shard(0, &[1, 2, 3]), shard(1, &[4, 5])],
        ..MetaState::default()
    };
    let status = |id: &u32| (NodeId(*id), NodeStatus::default());
    Survey {
        placement: Arc::new(Placement::new(Arc::new(state))),
        statuses: answering.iter().map(status).collect(),
        ..Survey::default()
    }
}

fn texts(survey: &Survey) -> Vec<String> {
    let problems = of_cluster(survey).into_iter();
    problems.map(|problem| problem.text).collect()
}

#[test]
fn a_silent_region_is_one_problem_and_a_silent_node_another() {
    assert!(texts(&survey(&[1, 2, 3, 4, 5])).is_empty());
    assert_eq!(
        texts(&survey(&[1, 2])),
        [
            "Node eu-3 does not answer",
            "Region us does not answer",
            "Too few voters answer for shard 1"
        ]
    );
}

#[test]
fn a_disk_is_a_problem_a_week_before_it_is_full_and_the_worst_comes_first() {
    let mut survey = survey(&[1, 2, 3, 4, 5]);
    for (node, free) in [(1, 900), (2, 350), (3, 100)] {
        let disk = Some(Disk {
            free,
            reserve: 100,
            growth_per_day: Some(100),
            ..Disk::default()
        });
        let report = NodeReport {
            disk,
            ..NodeReport::default()
        };
        survey.reports.insert(NodeId(node), report);
    }
    assert_eq!(
        texts(&survey),
        [
            "Node eu-3 is short of disk space",
            "Node eu-2 has a full disk within 3 days"
        ]
    );
}
