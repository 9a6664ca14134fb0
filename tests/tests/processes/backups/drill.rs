//! A restore beside the running cluster, with the same folder for files.

use std::fs;

use folkmoot_client::{Carrier, Post, Upload};

use super::bad_input::assert_fails;
use super::{Backup, texts_in};
use crate::node::{Cluster, Running, json, until};
use crate::people::{connect, make_group, runtime};

#[test]
fn a_drill_changes_nothing_of_the_original_until_it_replaces_it() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let (media, contract) = (folder.path().join("media"), folder.path().join("contract"));
    let flag = format!("--media={}", media.display());
    let cluster = Cluster::start(&["eu"], &["--shards=1", &flag]);
    let real = &cluster.nodes[0];
    let (lounge, id) = make_group(real, "lounge", "eu");
    fs::write(&contract, "signed").expect("a file");
    runtime.block_on(async {
        let ann = connect(real, "ann", Carrier::Quic).await;
        let group = ann.group(lounge);
        let mut upload = Upload::open(&contract).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = Post::text("here it is").attach(file);
        group.post(post).await.expect("committed");
    });
    let backup = Backup::begin(real);
    let files = media.join("1");
    fs::remove_dir_all(&files).expect("deleted");

    json(&backup.restore("drill", &[]));
    let drill = backup.start("drill", Running::anywhere(), &[]);
    // The round saves the logs, and then reports the lost file.
    assert!(!real.ask(&["backup", "now"]).status.success());
    assert_fails(&drill.ask(&["restore", "--go-live"]), "may still run");
    let brought_back = backup.restore("drill", &["--files-of=1", &flag]);
    assert_fails(&brought_back, "may still use");
    assert!(real.at.ready() && !files.exists());

    runtime.block_on(async {
        let group = connect(real, "ann", Carrier::Quic).await.group(lounge);
        group.send("the last word").await.expect("committed");
    });
    let live = drill.json(&["restore", "--go-live", "--accept-loss"]);
    let waiting = backup.data("drill").join("waiting-files");
    until("the file in its place", || {
        (files.exists() && !waiting.exists()).then_some(())
    });
    drill.ask(&["backup", "now"]);
    until("the end of the original", || {
        (real.log().contains("the backup has the last messages")).then_some(())
    });
    assert!(!real.at.ready());
    let at = format!("--at={}", live["original_until"].as_str().expect("a time"));
    json(&backup.restore("rescued", &[&at]));
    let rescued = texts_in(&backup.data("rescued"), &id);
    assert_eq!(rescued, ["here it is", "the last word"]);
}
