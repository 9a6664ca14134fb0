//! The runbook for an archive that has lost its objects.

use std::fs;
use std::path::Path;

use folkmoot_client::Carrier;
use folkmoot_object_store::{Listed, Objects};
use futures_util::TryStreamExt;

use super::{QUIET, TURN_ON, count, fill, scroll, takes_reactions};
use crate::backups::Backup;
use crate::media::has;
use crate::node::{Node, command, until};
use crate::people::{self, connect, make_group, runtime};
use crate::s3::{BUCKET, S3};

const RUNBOOKS: &str = include_str!("../../../../docs/operating/runbooks.md");

/// Runs one block of the runbook. Returns which of its commands have succeeded.
fn follow(block: usize, node: &Node, backup: &Backup, config: &Path) -> Vec<bool> {
    let section = RUNBOOKS.split_once("## The archive has lost messages\n");
    let mut blocks = section.expect("the runbook").1.split("```sh\n").skip(1);
    let text = blocks.nth(block).and_then(|text| text.split_once("```"));
    let text = text.expect("commands").0.replace("\\\n", "");
    let run = |line: &str| {
        let mut folkmoot = command();
        folkmoot.args(["--at-admin", &node.at.admin]);
        let (_, words) = line.rsplit_once(" folkmoot ").expect("a command");
        for word in words.split_whitespace() {
            match word {
                "'URL'" => folkmoot.arg(&backup.url),
                "/run/recovery.txt" => folkmoot.arg(&backup.key),
                "/etc/folkmoot/folkmoot.toml" => folkmoot.arg(config),
                _ => folkmoot.arg(word),
            };
        }
        folkmoot.status().expect("the command runs").success()
    };
    text.lines().map(run).collect()
}

async fn lose_parts(bucket: &Objects) {
    let listed: Vec<Listed> = bucket.list("archive").try_collect().await.expect("a list");
    for object in listed {
        if object.name.contains("/parts/") {
            bucket.delete(&object.name).await.expect("deleted");
        }
    }
}

#[test]
fn lost_objects_come_back_from_the_backup_or_are_given_up() {
    runtime().block_on(async {
        let folder = tempfile::tempdir().expect("a folder");
        let s3 = S3::start(folder.path()).await;
        let (data, config) = (folder.path().join("node"), folder.path().join("node.toml"));
        let (place, at, [id, secret]) = (data.display().to_string(), &s3.at, &s3.key);
        let keys = format!(
            "data = {place:?}\ns3_bucket = {BUCKET:?}\ns3_endpoint = {at:?}\ns3_key_id = {id:?}\ns3_secret = {secret:?}\n"
        );
        fs::write(&config, keys).expect("a file");
        let keys = s3.flags(at);
        let flags: Vec<&str> = keys.iter().map(String::as_str).chain(QUIET).collect();
        let mut node = Node::start(&data, &flags, &[]);
        let (lounge, name) = make_group(&node, "lounge", "local");
        let zoe = connect(&node, "zoe", Carrier::Quic).await;
        zoe.group(lounge).join("Zoe").await.expect("an open group");
        let first = zoe.group(lounge).send("hello").await.expect("said").seq;
        zoe.close().await;
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let anns = ann.group(lounge);
        let last = fill(&anns, 1..=350).await;
        let backup = Backup::begin(&node);
        node.json(&TURN_ON);
        people::until("the part", || async {
            (!takes_reactions(&anns, first).await).then_some(())
        })
        .await;
        ann.close().await;
        node.json(&["backup", "now"]);
        let key = format!("--key={}", backup.key.display());
        let deep = ["backup", "check", "--deep", &key];
        assert!(node.json(&deep)["archived_entries"].as_u64() >= Some(200));

        let bucket = s3.objects();
        lose_parts(&bucket).await;
        let checked = node.ask(&deep);
        assert!(!checked.status.success() && has(&checked.stderr, "the bucket lacks"));
        let is_reported = |node: &Node, objects: f64| {
            let lost = || node.at.metric("folkmoot_archive_lost_objects", &[]);
            until("the metric", || (lost() == Some(objects)).then_some(()));
            has(&node.ask(&["status"]).stdout, "archive has lost messages")
        };
        assert!(is_reported(&node, 1.0));
        assert_eq!(follow(0, &node, &backup, &config), [false, true, true]);
        assert!(!is_reported(&node, 0.0));

        // The restart empties the cache.
        lose_parts(&bucket).await;
        assert!(node.stop().success());
        node.again();
        until("the node", || node.at.ready().then_some(()));
        let names_the_loss = |kind: &str, what: &str, file: &str| {
            let file = folder.path().join(file).display().to_string();
            let exported = node.json(&[kind, "export", what, &file]);
            exported["skipped"].to_string().contains("archive has lost")
        };
        assert!(names_the_loss("user", "sub:ann", "ann.zip"));
        assert_eq!(follow(1, &node, &backup, &config), [true]);
        assert_eq!(node.json(&["archive", "check"])["objects"], 1);
        assert!(names_the_loss("group", &name, "lounge.zip"));
        node.json(&["user", "erase", "sub:zoe", "--yes", "--wait"]);
        let anns = connect(&node, "ann", Carrier::Quic).await.group(lounge);
        let entries = scroll(&anns, last).await;
        let counts = ["number 1:", "number 350:"].map(|text| count(&entries, text));
        assert_eq!((entries.len() as u64, counts), (last, [0, 1]));
        node.json(&deep);
    });
}
