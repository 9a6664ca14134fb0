//! Temporary nodes come and go beside three nodes under load, of which one has no clients.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_client::Carrier;
use folkmoot_wire::proto::server_frame::Body;
use serde_json::Value;

use super::environment::https;
use super::media::{has, small_s3};
use super::node::{Cluster, Node, Running, command, until};
use super::people::{connect, make_group, runtime, talk};
use super::raw::Raw;
use super::tentative::Person;

const JOIN_SECRET: &str = "--join-secret=0123456789abcdef0123456789abcdef";

/// The temporary nodes in `node ls`. No look may show a replica there.
fn temporary_nodes(node: &Node) -> Vec<Value> {
    let mut nodes: Vec<Value> = serde_json::from_value(node.json(&["node", "ls"])).expect("a list");
    nodes.retain(|listed| listed["node"].as_u64() > Some(3));
    for listed in &nodes {
        assert_eq!(listed["replicas"].as_u64().unwrap_or(0), 0, "{listed}");
    }
    nodes
}

fn is_load(text: &str) -> bool {
    text.starts_with("load ")
}

/// `TEMPORARY_NODES=50` lets so many come and go.
#[test]
fn temporary_nodes_serve_clients_get_no_shard_and_remove_themselves() {
    let turns: u32 =
        std::env::var("TEMPORARY_NODES").map_or(2, |text| text.parse().expect("a number"));
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let cluster = Cluster::start_at(&["eu"; 3], |place| {
        let mut flags = vec![JOIN_SECRET.to_owned(), "--voters=3".to_owned()];
        flags.extend((place == 0).then(|| "--sessions=0".to_owned()));
        (Running::anywhere(), flags)
    });
    let (voter, data) = (&cluster.nodes[0], folder.path().join("temporary"));
    let (id, _) = make_group(voter, "lounge", "eu");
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
        assert!(temporary_nodes(voter).is_empty());
    }
    let s3 = runtime.block_on(small_s3());
    let bucket =
        format!("config set s3_bucket files s3_endpoint {s3} s3_key_id key s3_secret secret");
    let mistyped = bucket.replace("http://", "");
    let refused = voter.ask(&mistyped.split(' ').collect::<Vec<_>>());
    assert!(!refused.status.success() && has(&refused.stderr, "must be a URL"));
    voter.json(&bucket.split(' ').collect::<Vec<_>>());

    let (stop, mut heard) = (Arc::new(AtomicBool::new(false)), Vec::new());
    let writer = runtime.block_on(async {
        let bob = connect(&cluster.nodes[2], "bob", Carrier::Quic).await;
        bob.group(id).join("Bob").await.expect("joined");
        bob.close().await;
        connect(&cluster.nodes[1], "ann", Carrier::Quic).await
    });
    let load = runtime.spawn(talk(writer, id, "load".into(), Arc::clone(&stop)));

    let mut temporary = Node::start(&data, &[&role[..], &["--region=eu"]].concat(), &[]);
    // After a crash, it is the same node.
    temporary.kill();
    std::fs::write(data.join("notes.txt"), "of the operator").expect("a file");
    for number in 4..turns + 4 {
        temporary.again();
        until("the node", || {
            let is_known = temporary_nodes(voter).first()?["sessions"].is_number();
            (is_known && temporary.at.ready()).then_some(())
        });
        until("the way to other nodes", || {
            let (_, refusal) = runtime.block_on(Raw::try_hello(voter, "ann", Carrier::Quic));
            let Some(Body::Closing(closing)) = refusal else {
                panic!("a session on a node without clients: {refusal:?}");
            };
            let edges = closing.edges?.edges;
            assert!(edges.iter().all(|edge| edge.node != 1), "{edges:?}");
            (!edges.is_empty()).then_some(())
        });
        runtime.block_on(async {
            let bob = connect(&temporary, "bob", Carrier::Quic).await;
            let mut bob = Person::of(bob, id).await;
            let ann = connect(&temporary, "ann", Carrier::Quic).await;
            ann.group(id).send(number.to_string()).await.expect("sent");
            ann.close().await;
            let mut texts = bob.read(&number.to_string()).await;
            let so_far = texts.iter().filter(|text| is_load(text)).count();
            texts.extend(bob.read(&format!("load {}", so_far + 50)).await);
            heard.push(texts);
            bob.client.close().await;
        });
        let listed = &temporary_nodes(voter)[0];
        assert!(
            listed["node"] == number && listed["replicas"] == 0,
            "{listed}"
        );
        assert!(!data.join("ca.key").exists());
        assert!(temporary.stop().success());
        until("its removal", || {
            temporary_nodes(voter).is_empty().then_some(())
        });
        let files = ["db", "node.key", "notes.txt"];
        assert_eq!(
            files.map(|name| data.join(name).exists()),
            [false, false, true]
        );
    }
    assert!(temporary.stop_during_start("joined the cluster").success());
    assert!(!data.join("node.key").exists());
    until("the removal after a stop during the start", || {
        temporary_nodes(voter).is_empty().then_some(())
    });
    stop.store(true, Ordering::Relaxed);
    let said = runtime.block_on(load).expect("no message has failed");
    let log = runtime.block_on(async {
        let bob = connect(&cluster.nodes[2], "bob", Carrier::Quic).await;
        let mut bob = Person::of(bob, id).await;
        bob.read(said.last().expect("a message")).await
    });
    assert!(heard.iter().all(|texts| log.starts_with(texts)));
    let (of_load, numbers): (Vec<_>, Vec<_>) = log.into_iter().partition(|text| is_load(text));
    assert_eq!(of_load, said);
    let expected = (4..turns + 4).map(|number| number.to_string());
    assert_eq!(numbers, Vec::from_iter(expected));
}

#[test]
fn a_node_that_has_just_started_offers_no_node_that_gossip_has_not_reported() {
    let mut cluster = Cluster::start(&["eu"; 2], &["--shards=1", "--voters=1"]);
    for node in &mut cluster.nodes {
        node.kill();
    }
    let node = &mut cluster.nodes[0];
    node.again();
    let edges = until("a list of edges", || {
        let answer: Value = serde_json::from_str(&https(node, "/v1/edges").1).ok()?;
        answer["edges"]
            .as_array()
            .filter(|all| !all.is_empty())
            .cloned()
    });
    let is_own = |edge: &Value| edge["address"] == node.at.listen.as_str();
    assert!(edges.iter().all(is_own), "{edges:?}");
}
