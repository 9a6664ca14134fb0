//! The founder is destroyed, and other nodes take over its duties.

use std::fs;

use folkmoot_client::Carrier;
use serde_json::Value;

use super::{Backup, log_at, texts};
use crate::node::{Cluster, Node, Running, json, until};
use crate::people::{connect, make_group, runtime};

pub(super) fn holders_of_ca(node: &Node) -> Option<Vec<u64>> {
    let nodes = node.at.get("/v1/nodes")?;
    let nodes = nodes["nodes"].as_array()?.iter();
    let holders = nodes.filter(|node| node["has_ca"] == true);
    holders.map(|node| node["node"].as_u64()).collect()
}

pub(super) fn has_three_voters(shard: &Value) -> bool {
    let count = |key: &str| shard[key].as_array().map(Vec::len);
    (count("voters"), count("next")) == (Some(3), Some(0))
}

#[test]
fn a_cluster_replaces_its_destroyed_founder_and_its_backup_restores() {
    let flags = ["--shards=1", "--voters=3"];
    let mut cluster = Cluster::start(&["eu"; 3], &flags);
    let (lounge, lounge_id) = make_group(&cluster.nodes[0], "lounge", "eu");
    until("three voters that have the key of the CA", || {
        let node = &cluster.nodes[1];
        let shards = node.at.get("/v1/shards")?;
        let is_spread = shards["shards"].as_array()?.iter().all(has_three_voters);
        let status = node.at.get("/v1/status")?.to_string();
        (is_spread && !status.contains("single voter") && holders_of_ca(node)? == [1, 2, 3])
            .then_some(())
    });
    cluster.nodes[0].kill();
    fs::remove_dir_all(&cluster.nodes[0].data).expect("deleted");
    // New nodes join through the first one of the list.
    cluster.nodes.swap(0, 2);
    until("a leader of the meta shard", || {
        let created = cluster.nodes[0].ask(&["token", "create"]);
        created.status.success().then_some(())
    });
    cluster.join("eu", &flags);
    let (node, new) = (&cluster.nodes[0], &cluster.nodes[3]);
    until("the removal of node 1", || {
        let removed = node.ask(&["node", "decommission", "1", "--accept-loss"]);
        removed.status.success().then_some(())
    });
    until("the key on the new node", || {
        (holders_of_ca(node)? == [2, 3, 4]).then_some(())
    });

    runtime().block_on(async {
        let group = connect(new, "ann", Carrier::Quic).await.group(lounge);
        group.send("without the founder").await.expect("committed");
    });
    let backup = Backup::begin(new);
    drop(cluster);
    json(&backup.restore("restored", &[]));
    let restored = backup.start("restored", Running::anywhere(), &[]);
    assert_eq!(
        texts(&log_at(&restored, &lounge_id)),
        ["without the founder"]
    );
    assert_eq!(holders_of_ca(&restored), Some(vec![1]));
}
