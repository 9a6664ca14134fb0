//! A restore beside the running cluster, with the same folder for files.

use std::fs;

use folkmoot_client::{Carrier, Post, Upload};

use super::Backup;
use super::bad_input::assert_fails;
use crate::node::{Cluster, Running, json, until};
use crate::people::{connect, make_group, runtime};

#[test]
fn a_drill_changes_nothing_of_the_original_until_it_replaces_it() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let (media, contract) = (folder.path().join("media"), folder.path().join("contract"));
    let flag = format!("--media={}", media.display());
    let cluster = Cluster::start(&["eu"], &["--shards=1", &flag]);
    let real = &cluster.nodes[0];
    let (lounge, _) = make_group(real, "lounge", "eu");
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

    drill.json(&["restore", "--go-live", "--accept-loss"]);
    let waiting = backup.data("drill").join("waiting-files");
    until("the file in its place", || {
        (files.exists() && !waiting.exists()).then_some(())
    });
    drill.ask(&["backup", "now"]);
    until("the end of the original", || {
        real.ask(&["backup", "now"]);
        (!real.at.ready()).then_some(())
    });
}
