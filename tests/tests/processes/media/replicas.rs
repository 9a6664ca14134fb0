//! Files stay readable when a disk is lost, and when a bucket takes over from the folders.

use std::path::PathBuf;

use folkmoot_ports::media::object_name;
use folkmoot_wire::ObjectId;

use super::{Web, noise, small_s3};
use crate::backups::Backup;
use crate::node::{Cluster, Node, json, until};
use crate::people::{make_group, runtime};

fn upload(node: &Node, group: &str, bytes: &[u8]) -> ObjectId {
    let web = Web::new(node, "ann");
    let about = runtime().block_on(web.upload(group, bytes, "numbers", ""));
    about["object"]
        .as_str()
        .expect("an id")
        .parse()
        .expect("an id")
}

fn wait_until_served(node: &Node, group: &str, file: ObjectId, bytes: &[u8]) {
    let (web, runtime) = (Web::new(node, "ann"), runtime());
    until("the file, byte for byte", || {
        let (_, _, body) = runtime.block_on(web.get(&format!("/{group}/{file}")));
        (body == bytes).then_some(())
    });
}

fn path(node: &Node, file: ObjectId) -> PathBuf {
    node.data.join("media").join(object_name(&file))
}

fn survives(node: &Node, loss: &str) -> Option<()> {
    (node.json(&["region", "ls"])[0]["survives"] == loss).then_some(())
}

fn a_file_that_no_second_node_takes_is_counted_until_it_is_copied(cluster: &Cluster, group: &str) {
    // Without this folder, a node takes no file.
    let folders = [0, 1].map(|at| cluster.nodes[at].data.join("media/uploads"));
    for folder in &folders {
        std::fs::remove_dir(folder).expect("deleted");
    }
    upload(&cluster.nodes[2], group, b"alone");
    let first = &cluster.nodes[0];
    until("a file at risk", || {
        let losses = first.json(&["status"])["not_survived"].to_string();
        losses
            .contains("a node can lose 1 uploaded file")
            .then_some(())?;
        survives(first, "nothing")
    });
    for folder in &folders {
        std::fs::create_dir(folder).expect("a folder");
    }
    until("its second replica", || survives(first, "node"));
}

#[test]
fn files_outlive_the_disk_that_took_them_and_stay_in_the_backup() {
    let mut cluster = Cluster::start(&["eu"; 3], &["--shards=1"]);
    until("three voters", || survives(&cluster.nodes[0], "node"));
    let (_, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let bytes = noise(2_500_000);
    a_file_that_no_second_node_takes_is_counted_until_it_is_copied(&cluster, &group);
    let file = upload(&cluster.nodes[2], &group, &bytes);
    cluster.nodes[2].kill();
    std::fs::remove_dir_all(&cluster.nodes[2].data).expect("deleted");
    for node in &cluster.nodes[..2] {
        wait_until_served(node, &group, file, &bytes);
    }

    cluster.join("eu", &["--shards=1"]);
    let (first, new) = (&cluster.nodes[0], &cluster.nodes[3]);
    until("a refusal to give up files unasked", || {
        let refused = first.ask(&["node", "decommission", "3"]);
        assert!(!refused.status.success());
        let said = String::from_utf8_lossy(&refused.stderr);
        said.contains("the cluster cannot know").then_some(())
    });
    until("the removal of the lost node", || {
        let removed = first.ask(&["node", "decommission", "3", "--accept-loss"]);
        removed.status.success().then_some(())
    });
    until("a replica on the new voter", || {
        (std::fs::read(path(new, file)).ok()? == bytes).then_some(())
    });
    until("three replicas of all", || survives(first, "node"));

    let backup = Backup::begin(first);
    first.json(&["backup", "now"]);
    json(&backup.restore("restored", &[]));
    let restored = backup.data("restored/media").join(object_name(&file));
    assert!(std::fs::read(restored).expect("the backup has it") == bytes);
}

fn set_bucket(node: &Node, s3: &str) {
    let bucket = ["config", "set", "s3_bucket", "files", "s3_endpoint", s3];
    let key = ["s3_key_id", "key", "s3_secret", "secret"];
    node.json(&[&bucket[..], &key].concat());
}

#[test]
fn a_new_bucket_does_not_excuse_the_removal_of_a_node_that_died_before_it_moved_its_files() {
    let mut cluster = Cluster::start(&["eu"; 2], &["--shards=1", "--voters=1"]);
    let runtime = runtime();
    set_bucket(&cluster.nodes[0], &runtime.block_on(small_s3()));
    cluster.nodes[1].kill();
    cluster.nodes[0].stop();
    cluster.nodes[0].again();
    until("a refusal to give up files unasked", || {
        let refused = cluster.nodes[0].ask(&["node", "decommission", "2"]);
        assert!(!refused.status.success());
        let said = String::from_utf8_lossy(&refused.stderr);
        said.contains("the cluster cannot know").then_some(())
    });
}

#[test]
fn files_move_into_a_new_bucket_and_are_served_meanwhile() {
    let mut cluster = Cluster::start(&["eu"; 2], &["--shards=1", "--voters=1"]);
    let (_, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let file = upload(&cluster.nodes[0], &group, b"signed");
    let runtime = runtime();
    let s3 = runtime.block_on(small_s3());
    set_bucket(&cluster.nodes[0], &s3);
    until("the setting on the second node", || {
        let shown = cluster.nodes[1].json(&["config", "ls"]).to_string();
        shown.contains(&s3).then_some(())
    });

    // Each time, the other node still has the former setting or has not moved its files yet.
    for restarted in [1, 0] {
        cluster.nodes[restarted].stop();
        cluster.nodes[restarted].again();
        for node in &cluster.nodes {
            wait_until_served(node, &group, file, b"signed");
        }
    }
    until("folders without the file", || {
        let mut nodes = cluster.nodes.iter();
        nodes.all(|node| !path(node, file).exists()).then_some(())
    });
    let stored = runtime.block_on(async {
        let url = format!("{s3}/files/{}", object_name(&file));
        reqwest::get(url).await?.bytes().await
    });
    assert_eq!(stored.expect("an answer"), "signed");
    wait_until_served(&cluster.nodes[0], &group, file, b"signed");
}
