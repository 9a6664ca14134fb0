//! Backups that are damaged or have no room, and restores that must not happen.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use folkmoot_client::Carrier;
use folkmoot_ops::data_folder::Folder;
use tokio::sync::watch;

use super::{Backup, moment, texts_in};
use crate::http_server::{respond, serve_with};
use crate::node::{Cluster, Node, command, json, until};
use crate::people::{connect, make_group, runtime};
use crate::s3::{BUCKET, S3, Way, stand_before};
use crate::small_disk::SmallDisk;

#[track_caller]
pub(super) fn assert_fails(output: &Output, expected: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        !output.status.success() && said.contains(expected),
        "{output:?}"
    );
}

/// The files below a folder whose paths contain `part`, the oldest first.
fn objects(folder: &Path, part: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for file in fs::read_dir(folder).expect("a folder") {
        let path = file.expect("a file").path();
        if path.is_dir() {
            found.extend(objects(&path, part));
        } else if path.to_string_lossy().contains(part) {
            found.push(path);
        }
    }
    found.sort_by_key(|path| path.metadata().and_then(|file| file.modified()).ok());
    found
}

#[test]
fn a_check_and_a_restore_name_what_is_wrong_and_destroy_nothing() {
    let mut cluster = Cluster::start(&["eu"], &["--shards=1"]);
    let (node, runtime) = (&mut cluster.nodes[0], runtime());
    let (lounge, id) = make_group(node, "lounge", "eu");
    let ann = runtime.block_on(connect(node, "ann", Carrier::Quic));
    let say = |text: &str| {
        runtime
            .block_on(ann.group(lounge).send(text))
            .expect("committed")
    };
    assert_fails(&node.ask(&["backup", "ls"]), "this cluster has no backup");
    assert_fails(
        &node.ask(&["backup", "list"]),
        "neither a command nor a place",
    );
    assert_fails(
        &node.ask(&["backup", "ftp://host/chat"]),
        "must be a folder",
    );
    let backup = Backup::begin(node);
    let key = backup.key.display().to_string();
    say("first");
    node.json(&["backup", "now", "--state"]);
    let deep = node.json(&["backup", "check", "--deep", "--key", &key]);
    assert_eq!(deep["compared_shards"], 1, "{deep}");
    assert!(node.json(&["backup", "ls"])["checked_ms"].is_u64());
    let after_first = moment();
    node.json(&["backup", "now"]);
    say("second");
    node.json(&["backup", "now"]);
    assert!(
        objects(Path::new(&backup.url), "")
            .iter()
            .all(|path| { !crate::media::has(&fs::read(path).unwrap_or_default(), "lounge") })
    );

    let mut into_the_node = command();
    into_the_node.args(["restore", &backup.url, "--key", &key, "--data"]);
    let refused = into_the_node
        .arg(&node.data)
        .output()
        .expect("the command runs");
    assert_fails(&refused, "is not empty");
    assert_fails(
        &backup.restore("old", &["--at=2020-01-01T00:00:00Z"]),
        "no data from that time",
    );
    assert_fails(
        &backup.restore("late", &["--at=2100-01-01T00:00:00Z"]),
        "ends at",
    );

    // The newest piece has a wrong byte, and then it is missing.
    let mut pieces = objects(Path::new(&backup.url), "/log/1/");
    pieces.retain(|path| !path.to_string_lossy().contains("-at-"));
    let newest = pieces.last().expect("a piece");
    let mut bytes = fs::read(newest).expect("readable");
    bytes[100] ^= 1;
    fs::write(newest, bytes).expect("writable");
    assert_fails(&node.ask(&["backup", "check"]), "is damaged");
    assert_fails(&backup.restore("restored", &[]), "is damaged");
    assert!(
        !Folder::new(backup.data("restored"))
            .exists()
            .expect("readable")
    );
    fs::remove_file(newest).expect("deleted");
    assert_fails(&node.ask(&["backup", "check"]), "log of shard 1 is missing");
    assert_fails(
        &backup.restore("restored", &[]),
        "log of shard 1 is missing",
    );
    for (name, flag) in [("restored", &*after_first), ("with loss", "--accept-loss")] {
        json(&backup.restore(name, &[flag]));
        assert_eq!(texts_in(&backup.data(name), &id), ["first"], "{name}");
    }
    node.json(&["backup", "now", "--state"]);
    node.json(&["backup", "check"]);
    json(&backup.restore("healed", &[]));
    assert_eq!(texts_in(&backup.data("healed"), &id), ["first", "second"]);

    // The nodes save again what the backup loses: all since an older copy, or one kind of object.
    let all = |part: &str| objects(Path::new(&backup.url), part);
    let older = all("");
    say("third");
    node.json(&["backup", "now"]);
    let newer = all("/log/").into_iter().filter(|it| !older.contains(it));
    let mut lost = Vec::from_iter(newer);
    for (name, next) in [
        ("put back", "/state/"),
        ("no pages", "/kits/"),
        ("no kit", ""),
    ] {
        for path in lost {
            // A round may have replaced a mark.
            let _ = fs::remove_file(path);
        }
        let at = node.json(&["backup", "now"])["saved_ms"].as_u64();
        let at = at.expect("a time");
        let flag = format!("--at=@{}.{:03}", at / 1_000, at % 1_000);
        json(&backup.restore(name, &[&flag]));
        let restored = texts_in(&backup.data(name), &id);
        assert_eq!(restored, ["first", "second", "third"], "{name}");
        lost = all(next);
    }
    assert!(node.log().contains("saved objects are gone"));

    let other = Backup::begin(node);
    assert_fails(&node.ask(&["backup", &backup.url]), "another recovery key");
    fs::copy(&other.key, &backup.key).expect("copied");
    assert_fails(&backup.restore("wrong key", &[]), "not the recovery key");
    fs::write(&backup.key, "AGE-SECRET-KEY-1").expect("a file");
    assert_fails(&backup.restore("wrong key", &[]), "has no recovery key");
    assert!(!backup.data("wrong key").exists());

    for (place, warns) in [
        (node.data.join("backup"), true),
        (backup.data("far"), false),
    ] {
        let begun = node.ask(&["backup", &place.display().to_string()]);
        let said = String::from_utf8_lossy(&begun.stderr);
        assert!(begun.status.success(), "{said}");
        assert_eq!(said.contains("inside the node's data folder"), warns);
    }
}

#[test]
fn a_full_folder_delays_the_backup_and_no_message() {
    let folder = tempfile::tempdir().expect("a folder");
    let disk = SmallDisk::mount(&folder.path().join("disk"), "4m");
    let node = Node::spawn(
        disk.command(),
        &folder.path().join("node"),
        &["--shards=1"],
        &[],
    );
    let ((lounge, _), runtime) = (make_group(&node, "lounge", "local"), runtime());
    let ann = runtime.block_on(connect(&node, "ann", Carrier::Quic));
    let url = folder.path().join("disk/backup").display().to_string();
    let mounted = folder.path().join("disk");
    let backup = Backup::begin_at(&node, &url, &[], folder);
    let warns = || {
        node.at
            .http("GET /readyz", "")
            .expect("an answer")
            .1
            .contains("the backup fails")
    };

    disk.fill(0);
    runtime
        .block_on(ann.group(lounge).send("no room"))
        .expect("committed");
    assert_fails(&node.ask(&["backup", "now"]), "the disk is full");
    assert!(warns() && node.at.ready());
    let failing = node.at.metric("folkmoot_findings", &["backup_failing"]);
    assert_eq!(failing, Some(1.0));
    let status = node.json(&["status"]).to_string();
    assert!(status.contains("the backup fails") && !status.contains("the disk is full"));
    let now = node.at.get("/v1/now").expect("the page");
    for with_reason in [&now["problems"], &node.json(&["doctor"])] {
        assert!(with_reason.to_string().contains("the disk is full"));
    }
    disk.free();
    node.json(&["backup", "now"]);
    assert!(!warns());
    node.json(&["backup", "check"]);
    assert_eq!(
        node.json(&["backup", "ls"])["periods"]
            .as_array()
            .map(Vec::len),
        Some(1)
    );

    // The configuration fits, and the store does not.
    disk.fill(100_000);
    let mut restore = disk.command();
    restore.args(["restore", &url, "--key"]).arg(&backup.key);
    let full = restore.arg("--data").arg(mounted.join("restored")).output();
    let full = full.expect("the command runs");
    assert_fails(&full, "free some space. The restore is unfinished");
    assert!(!String::from_utf8_lossy(&full.stderr).contains("restart"));
}

#[test]
fn a_slow_or_refusing_bucket_loses_nothing() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let s3 = runtime.block_on(S3::start(folder.path()));
    let (way, seen) = watch::channel(Way::Slow);
    let endpoint = runtime.block_on(stand_before(&s3, seen));
    let url = format!("s3://{BUCKET}/chat/backup?endpoint={endpoint}");
    let node = Node::start(&folder.path().join("node"), &["--shards=1"], &[]);
    let (lounge, id) = make_group(&node, "lounge", "local");
    let ann = runtime.block_on(connect(&node, "ann", Carrier::Quic));
    let [key_id, secret] = s3.key.each_ref().map(String::as_str);
    let access = [
        ("AWS_ACCESS_KEY_ID", key_id),
        ("AWS_SECRET_ACCESS_KEY", secret),
    ];
    let backup = Backup::begin_at(&node, &url, &access, folder);

    way.send_replace(Way::Refuses);
    runtime
        .block_on(ann.group(lounge).send("while it refuses"))
        .expect("committed");
    assert_fails(&node.ask(&["backup", "now"]), "the backup fails");
    way.send_replace(Way::Slow);
    until("the backup", || {
        node.ask(&["backup", "now"]).status.success().then_some(())
    });
    let restored = backup
        .restore_command("restored", &[])
        .envs(access)
        .output();
    json(&restored.expect("the command runs"));
    assert_eq!(
        texts_in(&backup.data("restored"), &id),
        ["while it refuses"]
    );
    let audit = node.json(&["audit"]).to_string();
    assert!(audit.contains("backup.set"), "{audit}");
    assert!(!audit.contains(secret) && !node.log().contains(secret));
}

#[test]
fn a_bucket_gets_the_session_token_and_a_write_with_and_without_a_checksum() {
    let (sender, requests) = std::sync::mpsc::channel();
    let s3 = serve_with(move |request, stream| {
        let is_write = request.what.starts_with("PUT");
        let _ = sender.send((is_write, request.headers));
        respond(stream, if is_write { 400 } else { 404 }, "", "")
    });
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &["--shards=1"], &[]);
    let run = |args: &[&str], token: &str| {
        let mut run = command();
        run.args(["--at-admin", &node.at.admin]).args(args);
        run.arg(format!("s3://locked/chat?endpoint=http://{s3}"));
        run.envs([("AWS_ACCESS_KEY_ID", "a"), ("AWS_SECRET_ACCESS_KEY", "b")]);
        run.env("AWS_SESSION_TOKEN", token);
        run.output().expect("the command runs")
    };
    run(&["backup", "ls"], "session");
    let (_, headers) = requests.try_recv().expect("a request");
    assert_eq!(headers["x-amz-security-token"], "session");
    assert_fails(&run(&["backup"], "session"), "use a permanent key");
    assert_fails(&run(&["backup"], ""), "cannot write");
    let writes = requests.try_iter().filter(|(is_write, _)| *is_write);
    let checksums = writes.map(|(_, headers)| headers.contains_key("x-amz-checksum-sha256"));
    assert_eq!(Vec::from_iter(checksums), [true, false]);
}
