//! The runbook "The majority is lost".

use std::fs;

use folkmoot_client::{Carrier, Post, Upload};

use super::bad_input::assert_fails;
use super::{log_at, texts};
use crate::node::{Cluster, Node, Running, command, json, until};
use crate::people::{connect, make_group, runtime};

#[test]
fn the_last_of_three_nodes_goes_on_with_all_that_it_has() {
    let flags = ["--shards=1", "--voters=3"];
    let mut cluster = Cluster::start(&["eu"; 3], &flags);
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let (lounge, id) = make_group(&cluster.nodes[0], "lounge", "eu");
    let last = &cluster.nodes[2];
    until("three voters, and the key of the CA", || {
        let shards = last.at.get("/v1/shards")?;
        let is_spread = shards["shards"]
            .as_array()?
            .iter()
            .all(super::lost_founder::has_three_voters);
        (is_spread && last.data.join("ca.key").exists()).then_some(())
    });
    let contract = folder.path().join("contract.txt");
    fs::write(&contract, "signed").expect("a file");
    let file = runtime.block_on(async {
        let ann = connect(last, "ann", Carrier::Quic).await;
        let group = ann.group(lounge);
        let mut upload = Upload::open(&contract).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = Post::text("the last word").attach(file.clone());
        group.post(post).await.expect("committed");
        file
    });
    until("the message on the last node", || {
        (texts(&log_at(last, &id)) == ["the last word"]).then_some(())
    });
    let (old, new) = (last.data.clone(), folder.path().join("new"));
    let restore = |flags: &[&str]| {
        let mut restore = command();
        restore.args(["--json", "restore", "--from"]).arg(&old);
        let output = restore.arg("--data").arg(&new).args(flags).output();
        output.expect("the command runs")
    };
    assert!(!restore(&["--accept-loss"]).status.success(), "it runs");
    for node in &mut cluster.nodes {
        node.kill();
    }
    assert_fails(&restore(&[]), "gives up the nodes [1, 2]");
    json(&restore(&["--accept-loss"]));
    assert_fails(&restore(&["--accept-loss"]), "is not empty");

    let config = format!("--config={}", new.join("restored.toml").display());
    let node = Node::spawn_at(Running::anywhere(), command(), &new, &[&*config], &[]);
    until("the restored node", || node.at.ready().then_some(()));
    node.json(&["restore", "--go-live"]);
    runtime.block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let group = ann.group(lounge);
        let download = group.download(&file.object).await.expect("a member");
        assert_eq!(download.bytes().await.expect("all of it"), "signed");
        group.send("we go on").await.expect("committed");
    });
    assert_eq!(texts(&log_at(&node, &id)), ["the last word", "we go on"]);

    // Ann is a user, and would lose her group.
    let issuer = ["config", "set", "issuer", "shop"];
    assert_fails(&node.ask(&issuer), "--yes");
    node.json(&[&issuer[..], &["--yes"]].concat());
}
