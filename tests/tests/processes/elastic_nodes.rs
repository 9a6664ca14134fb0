//! Temporary nodes come and go beside a node without clients.

use folkmoot_client::Carrier;
use folkmoot_wire::proto::server_frame::Body;
use serde_json::Value;

use super::log::{check_one_log, said_in};
use super::media::small_s3;
use super::node::{Cluster, Node, command, until};
use super::people::{connect, make_group, runtime};
use super::raw::Raw;

const JOIN_SECRET: &str = "--join-secret=0123456789abcdef0123456789abcdef";

fn nodes(node: &Node) -> Vec<Value> {
    serde_json::from_value(node.json(&["node", "ls"])).expect("a list")
}

/// `TEMPORARY_NODES=50` lets so many come and go.
#[test]
fn temporary_nodes_serve_clients_get_no_shard_and_remove_themselves() {
    let turns: u32 =
        std::env::var("TEMPORARY_NODES").map_or(2, |text| text.parse().expect("a number"));
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let mut cluster = Cluster::start(&["eu"], &[JOIN_SECRET, "--sessions=0"]);
    let (voter, data) = (&mut cluster.nodes[0], folder.path().join("temporary"));
    let (id, group) = make_group(voter, "lounge", "eu");
    let join = format!("--join={}", voter.at.listen);
    let role = [
        join.as_str(),
        JOIN_SECRET,
        "--votes=off",
        "--temporary=on",
        "--swim=lan",
    ];

    for (region, reason) in [("eu", "needs `s3_bucket`"), ("us", "has its shards")] {
        let mut start = command();
        start
            .args(["start", "--local-http=off", "--region", region])
            .args(role);
        start.args(["listen", "gossip", "admin"].map(|key| format!("--{key}=127.0.0.1:0")));
        let refused = start.arg("--data").arg(&data).output().expect("it runs");
        let error = String::from_utf8_lossy(&refused.stderr);
        assert!(error.contains(reason), "{error}");
        assert_eq!(nodes(voter).len(), 1);
    }
    let s3 = runtime.block_on(small_s3());
    let bucket =
        format!("config set s3_bucket files s3_endpoint {s3} s3_key_id key s3_secret secret");
    voter.json(&bucket.split(' ').collect::<Vec<_>>());

    let mut temporary = Node::start(&data, &[&role[..], &["--region=eu"]].concat(), &[]);
    // After a crash, it is the same node.
    temporary.kill();
    std::fs::write(data.join("notes.txt"), "of the operator").expect("a file");
    for number in 2..turns + 2 {
        temporary.again();
        until("the node", || {
            let is_known = nodes(voter).get(1)?["sessions"].is_number();
            (is_known && temporary.at.ready()).then_some(())
        });
        until("the way to the node", || {
            let (_, refusal) = runtime.block_on(Raw::try_hello(voter, "ann", Carrier::Quic));
            let Some(Body::Closing(closing)) = refusal else {
                panic!("a session on a node without clients: {refusal:?}");
            };
            closing
                .edges?
                .edges
                .iter()
                .map(|edge| edge.node)
                .eq([number])
                .then_some(())
        });
        runtime.block_on(async {
            let ann = connect(&temporary, "ann", Carrier::Quic).await;
            ann.group(id).send(number.to_string()).await.expect("sent");
            ann.close().await;
        });
        let listed = &nodes(voter)[1];
        assert!(
            listed["node"] == number && listed["replicas"] == 0,
            "{listed}"
        );
        assert!(!data.join("ca.key").exists());
        assert!(temporary.stop().success());
        until("its removal", || (nodes(voter).len() == 1).then_some(()));
        let files = ["db", "node.key", "notes.txt"];
        assert_eq!(
            files.map(|name| data.join(name).exists()),
            [false, false, true]
        );
    }
    assert!(voter.stop().success());
    let said = said_in(&check_one_log(&[voter.offline(&group)]));
    let expected = (2..turns + 2).map(|number| number.to_string());
    assert!(said.into_iter().map(|said| said.2).eq(expected));
}
