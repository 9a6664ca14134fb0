//! A restore beside the running cluster, with the same folder for files.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::path::Path;
use std::time::Duration;

use folkmoot_client::{Carrier, Post, Upload};
use tokio::time::timeout;

use super::bad_input::assert_fails;
use super::{Backup, texts_in};
use crate::environment::https;
use crate::node::{Cluster, Node, Running, json, until};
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

#[test]
fn the_files_alone_tell_a_cluster_without_a_backup_that_it_was_replaced() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let (media, contract) = (folder.path().join("media"), folder.path().join("contract"));
    let flag = format!("--media={}", media.display());
    let mut cluster = Cluster::start(&["eu"], &["--shards=1", &flag]);
    let real = &mut cluster.nodes[0];
    let (lounge, _) = make_group(real, "lounge", "eu");
    fs::write(&contract, "signed").expect("a file");
    let (file, seq) = runtime.block_on(async {
        let group = connect(real, "ann", Carrier::Quic).await.group(lounge);
        let mut upload = Upload::open(&contract).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = Post::text("here it is").attach(file.clone());
        (file, group.post(post).await.expect("committed").seq)
    });
    let backup = Backup::begin(real);
    real.json(&["backup", "off"]);

    json(&backup.restore("restored", &[]));
    let restored = backup.start("restored", Running::anywhere(), &[]);
    restored.json(&["backup", "off"]);
    // A start renews the trace in the files, which otherwise takes up to a minute.
    let restart = |node: &mut Node| {
        node.kill();
        node.again();
    };
    let traces = || names_in(&media.join("runs"));
    let former = traces();
    restart(real);
    until("a new trace of the original", || {
        (!traces().is_subset(&former)).then_some(())
    });
    assert_fails(&restored.ask(&["restore", "--go-live"]), "may still run");

    let ann = runtime.block_on(connect(real, "ann", Carrier::Quic));
    restored.json(&["restore", "--go-live", "--accept-loss"]);
    // The original may already have sent Ann away. Otherwise her recall must not reach the file.
    let recall = async { timeout(Duration::from_secs(1), ann.group(lounge).recall(seq)).await };
    let _ = runtime.block_on(recall);
    until("the end of the original", || {
        real.log().contains("sends its users away").then_some(())
    });
    restart(real);
    until("the admin API", || real.at.get("/v1/status"));
    for path in ["/v1/sign-in/sessions", "/v1/media/export"] {
        let (head, body) = https(real, path);
        assert!(
            head.contains(" 503 ") && body.contains("has replaced this one"),
            "{head} {body}"
        );
    }
    assert!(!https(real, "/v1/sign-in/methods").0.contains(" 503 "));
    let status = real.ask(&["status"]).stdout;
    assert!(String::from_utf8_lossy(&status).contains("has replaced this one"));
    assert!(!real.at.ready());
    runtime.block_on(async {
        let group = connect(&restored, "ann", Carrier::Quic).await.group(lounge);
        let download = group.download(&file.object).await.expect("a member");
        assert_eq!(download.bytes().await.expect("all of it"), &b"signed"[..]);
    });

    // The operator decides that the original is the real cluster after all.
    drop(restored);
    fs::remove_dir_all(media.join("runs/owner")).expect("deleted");
    restart(real);
    until("the original", || real.at.ready().then_some(()));
    runtime.block_on(async {
        let group = connect(real, "ann", Carrier::Quic).await.group(lounge);
        let mut upload = Upload::open(&contract).await.expect("a file");
        group.upload(&mut upload).await.expect("uploaded");
    });
}

/// The names of the files in the subfolders of `folder`.
fn names_in(folder: &Path) -> BTreeSet<OsString> {
    let entries = |folder: &Path| fs::read_dir(folder).into_iter().flatten().flatten();
    let files = entries(folder).flat_map(|subfolder| entries(&subfolder.path()));
    files.map(|file| file.file_name()).collect()
}
