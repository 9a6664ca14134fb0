//! The runbook "The majority is lost".

use std::fs;
use std::path::Path;

use folkmoot_client::{Carrier, Post, Upload};

use super::bad_input::assert_fails;
use super::{log_at, texts};
use crate::node::{Cluster, Node, Running, command, json, until};
use crate::people::{connect, make_group, runtime};

const RUNBOOKS: &str = include_str!("../../../../docs/operating/runbooks.md");

/// The words of each command of the runbook, with these paths.
fn runbook(data: &Path, config: &Path) -> Vec<Vec<String>> {
    let section = RUNBOOKS.split_once("## The majority is lost\n");
    let block = section.expect("the runbook").1.split_once("```sh\n");
    let block = block.and_then(|(_, rest)| rest.split_once("```"));
    let text = block.expect("commands").0.replace("\\\n", "");
    let own = |word: &str| {
        word.replace("/var/lib/folkmoot", &data.to_string_lossy())
            .replace("/etc/folkmoot/folkmoot.toml", &config.to_string_lossy())
    };
    text.lines()
        .map(|line| line.split_whitespace().map(own).collect())
        .collect()
}

/// The words of a command after this beginning.
fn after<'a>(beginning: &str, words: &'a [String]) -> Vec<&'a str> {
    let (first, rest) = words.split_at(beginning.split(' ').count());
    assert_eq!(first.join(" "), beginning);
    rest.iter().map(String::as_str).collect()
}

/// The test stands in for systemd, `mv` and `install`.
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
    let (data, config) = (last.data.clone(), folder.path().join("folkmoot.toml"));
    fs::write(&config, format!("data = {data:?}\nregion = \"eu\"\n")).expect("a file");
    let printed = runbook(&data, &config);
    let [stop, rename, create, restore, start, go_live] = &printed[..] else {
        panic!("the runbook has six commands");
    };
    let mut early = command();
    early
        .args(["restore", "--accept-loss", "--from"])
        .arg(&data);
    let early = early.arg("--data").arg(folder.path().join("new")).output();
    assert!(!early.expect("a command").status.success(), "the node runs");

    assert_eq!(after("sudo systemctl stop", stop), ["folkmoot"]);
    for node in &mut cluster.nodes {
        node.kill();
    }
    let paths = after("sudo mv", rename);
    fs::rename(paths[0], paths[1]).expect("moved");
    let empty = after("sudo install -d", create).pop();
    fs::create_dir(empty.expect("a path")).expect("a folder");
    let run = |words: &[&str]| {
        let output = command().arg("--json").args(words).output();
        output.expect("the command runs")
    };
    let restore = after("sudo -u folkmoot folkmoot", restore);
    let mut unasked = restore.clone();
    unasked.retain(|word| *word != "--accept-loss");
    assert_fails(&run(&unasked), "gives up the nodes [1, 2]");
    json(&run(&restore));
    assert_fails(&run(&restore), "is not empty");

    assert_eq!(after("sudo systemctl start", start), ["folkmoot"]);
    let config = format!("--config={}", config.display());
    let node = Node::spawn_at(Running::anywhere(), command(), &data, &[&*config], &[]);
    until("the restored node", || node.at.ready().then_some(()));
    node.json(&after("sudo folkmoot", go_live));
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
    assert_fails(&node.ask(&issuer), "--accept-loss");
    node.json(&[&issuer[..], &["--accept-loss"]].concat());
}
