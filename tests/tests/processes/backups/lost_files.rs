//! The place of the uploaded files is lost.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_client::{Carrier, Post, Upload};

use super::Backup;
use super::bad_input::assert_fails;
use crate::http_server::serve;
use crate::node::{Node, json, until};
use crate::people::{connect, make_group, runtime};

#[test]
fn a_running_node_gets_its_lost_files_back() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let node = Node::start(&folder.path().join("node"), &["--shards=1"], &[]);
    let (lounge, _) = make_group(&node, "lounge", "local");
    let ann = runtime.block_on(connect(&node, "ann", Carrier::Quic));
    let (group, path) = (ann.group(lounge), folder.path().join("contract"));
    fs::write(&path, "signed").expect("a file");
    let file = runtime.block_on(async {
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = Post::text("here").attach(file.clone());
        group.post(post).await.expect("committed");
        file
    });
    let url = folder.path().join("backup").display().to_string();
    let key = folder.path().join("key");
    let new_key = format!("--new-key={}", key.display());
    node.json(&["backup", &url, &new_key]);
    assert_fails(&node.ask(&["backup", &url, &new_key]), "stays valid");
    let backup = Backup { url, key, folder };

    fs::remove_dir_all(node.data.join("media/1")).expect("deleted");
    assert_fails(&node.ask(&["backup", "now"]), "--files-of 1");
    assert_eq!(node.at.metric("folkmoot_lost_files", &[]), Some(1.0));
    assert_fails(&node.ask(&["backup", "check"]), "--files-of 1");
    json(&backup.restore("node", &["--files-of=1"]));
    node.json(&["backup", "now"]);
    assert_eq!(node.at.metric("folkmoot_lost_files", &[]), Some(0.0));
    runtime.block_on(async {
        let download = group.download(&file.object).await.expect("a member");
        assert_eq!(download.bytes().await.expect("all of it"), "signed");
    });

    // Neither the node nor the backup has the file.
    fs::remove_dir_all(node.data.join("media/1")).expect("deleted");
    assert_fails(&node.ask(&["backup", "now"]), "--accept-loss");
    node.json(&["backup", "now", "--accept-loss"]);
    fs::remove_dir_all(backup.data("backup/files")).expect("deleted");
    let strict = backup.restore("new", &["--require-files"]);
    assert_fails(&strict, "the backup lacks the file");
    let lost = json(&backup.restore("other", &[]))["lost_files"].to_string();
    assert!(lost.contains("the backup lacks the file"), "{lost}");
    let key = format!("--key={}", backup.key.display());
    let check = ["backup", "check", "--deep", &key];
    assert_fails(&node.ask(&check), "the backup lacks the file");
    node.json(&[&check[..], &["--accept-loss", "--prune"]].concat());
    node.json(&check);
}

#[test]
fn a_lost_file_is_reported_and_given_up_without_a_backup() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let data = folder.path().join("node");
    let mut node = Node::start(&data, &["--shards=1"], &[]);
    let (lounge, _) = make_group(&node, "lounge", "local");
    let path = folder.path().join("contract");
    fs::write(&path, "signed").expect("a file");
    runtime.block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let mut upload = Upload::open(&path).await.expect("a file");
        let group = ann.group(lounge);
        group.upload(&mut upload).await.expect("uploaded");
        ann.close().await;
    });
    assert!(node.stop().success());
    fs::remove_dir_all(data.join("media/1")).expect("deleted");
    let node = Node::start(&data, &["--shards=1"], &[]);
    until("the report of the loss", || {
        (node.at.metric("folkmoot_lost_files", &[]) == Some(1.0)).then_some(())
    });
    assert_eq!(node.json(&["status"])["healthy"], false);
    until("a ready node", || node.at.ready().then_some(()));
    node.json(&["backup", "now", "--accept-loss"]);
    until("a healthy status", || {
        (node.json(&["status"])["healthy"] == true).then_some(())
    });
}

#[test]
fn a_restore_does_not_need_the_former_bucket() {
    let is_lost = Arc::new(AtomicBool::new(false));
    let seen = Arc::clone(&is_lost);
    let s3 = serve(move |_, _| match seen.load(Ordering::Relaxed) {
        true => (403, String::new()),
        false => (200, "<ListBucketResult></ListBucketResult>".to_owned()),
    });
    let folder = tempfile::tempdir().expect("a folder");
    let endpoint = format!("--s3-endpoint=http://{s3}");
    let flags = [
        "--shards=1",
        "--s3-bucket=old",
        "--s3-key-id=key",
        "--s3-secret=secret",
        &endpoint,
    ];
    let backup = Backup::begin(&Node::start(&folder.path().join("node"), &flags, &[]));
    let has_bucket = |name: &str, flag: &str| {
        json(&backup.restore(name, &[flag]));
        let keys = fs::read_to_string(backup.data(name).join("restored.toml"));
        keys.expect("a file").contains("s3_bucket")
    };
    let media = format!("--media={}", backup.data("media").display());
    assert!(has_bucket("other", "--s3-bucket=new"));
    assert!(has_bucket("cache", &media));
    is_lost.store(true, Ordering::Relaxed);
    assert_fails(&backup.restore("folder", &[]), "--media DIR");
    assert!(!has_bucket("folder", &media));
    assert!(!has_bucket("none", "--s3-bucket="));
}
