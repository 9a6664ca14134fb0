//! The voters of a shard take different buildings, and survive the loss of one.

use std::collections::BTreeSet;

use folkmoot_client::Carrier;
use serde_json::json;

use super::node::{Cluster, Running, until};
use super::people::{connect, make_group, runtime};

#[test]
fn every_group_takes_messages_after_the_loss_of_a_site() {
    // The shards begin on the first three nodes, and so with a majority at site b.
    let sites = ["a", "b", "b", "c"];
    let mut cluster = Cluster::start_at(&["eu"; 4], |place| {
        let flags = ["--shards=2", "--voters=3", "--site", sites[place]];
        (Running::anywhere(), flags.map(str::to_owned).to_vec())
    });
    let first = &cluster.nodes[0];
    assert_eq!(first.json(&["node", "ls"])[3]["site"], "c");
    until("a voter of each shard at site a, and one at c", || {
        let shards = first.at.get("/v1/shards")?;
        let is_spread = |shard: &serde_json::Value| {
            let votes = |node: u32| {
                shard["voters"]
                    .as_array()
                    .is_some_and(|all| all.contains(&json!(node)))
            };
            votes(1) && votes(4) && shard["next"] == json!([])
        };
        shards["shards"]
            .as_array()?
            .iter()
            .all(is_spread)
            .then_some(())
    });
    let (mut groups, mut shards) = (Vec::new(), BTreeSet::new());
    while shards.len() < 2 {
        let (id, text) = make_group(first, "lounge", "eu");
        shards.insert(first.json(&["group", "show", &text])["shard"].to_string());
        groups.push(id);
    }

    cluster.nodes[1].kill();
    cluster.nodes[2].kill();
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[3], "ann", Carrier::Quic).await;
        for group in groups {
            let sent = ann.group(group).send("without site b").await;
            assert!(sent.expect("a commit").seq > 0);
        }
    });
}
