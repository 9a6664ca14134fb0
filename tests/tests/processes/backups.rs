//! Backups, and restores after everything is lost or beside the running cluster.

mod bad_input;
mod copied_folder;
mod drill;
mod last_node;
mod lost_files;
mod lost_founder;
mod new_ca;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use folkmoot_client::{Carrier, Post, Upload};
use folkmoot_demo::supervisor::Process;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use super::http_server::serve;
use super::log::{entries, said_in};
use super::node::{Cluster, Node, Running, command, json, until};
use super::people::{self, connect, make_group, runtime, talk};

/// A backup in a folder, and its recovery key.
pub struct Backup {
    pub url: String,
    pub key: PathBuf,
    /// Has the key, and the folders that restores make.
    pub folder: tempfile::TempDir,
}

impl Backup {
    /// Begins the backup of this node's cluster.
    pub fn begin(node: &Node) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let url = folder.path().join("backup").display().to_string();
        Self::begin_at(node, &url, &[], folder)
    }

    pub fn begin_at(
        node: &Node,
        url: &str,
        variables: &[(&str, &str)],
        folder: tempfile::TempDir,
    ) -> Self {
        let mut begin = command();
        begin.args(["--at-admin", &node.at.admin, "backup", url]);
        let begun = begin.envs(variables.iter().copied()).output();
        let begun = begun.expect("the command runs");
        assert!(begun.status.success(), "{begun:?}");
        let key = folder.path().join("recovery.txt");
        fs::write(&key, begun.stdout).expect("a file");
        let url = url.to_owned();
        Self { url, key, folder }
    }

    pub fn data(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn restore_command(&self, name: &str, flags: &[&str]) -> std::process::Command {
        let mut restore = command();
        restore.args(["--json", "restore", &self.url]).args(flags);
        restore.arg("--key").arg(&self.key);
        restore.arg("--data").arg(self.data(name));
        restore
    }

    pub fn restore(&self, name: &str, flags: &[&str]) -> Output {
        let restored = self.restore_command(name, flags).output();
        restored.expect("the command runs")
    }

    /// Starts a restored node with the configuration from the backup, and waits until it is ready.
    pub fn start(&self, name: &str, at: Running, flags: &[&str]) -> Node {
        let data = self.data(name);
        let config = format!("--config={}", data.join("restored.toml").display());
        let node = Node::spawn_at(at, command(), &data, &[&[&*config], flags].concat(), &[]);
        until("the restored node", || node.at.ready().then_some(()));
        node
    }
}

/// This moment as a value of `--at`. Nothing else happens in its millisecond.
pub fn moment() -> String {
    let pause = || std::thread::sleep(Duration::from_millis(5));
    pause();
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .expect("a clock");
    pause();
    format!("--at=@{}.{:03}", now.as_secs(), now.subsec_millis())
}

/// The texts of the messages in a log.
fn texts(log: &str) -> Vec<String> {
    let said = said_in(&entries(log)).into_iter();
    said.map(|(_, _, text)| text).collect()
}

fn log_at(node: &Node, group: &str) -> String {
    let output = until("the log", || {
        Some(node.ask(&["log", group])).filter(|output| output.status.success())
    });
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// The texts of a group in a restored folder.
fn texts_in(data: &Path, group: &str) -> Vec<String> {
    let mut log = command();
    let output = log
        .args(["--json", "log", group, "--data"])
        .arg(data)
        .output();
    let output = output.expect("the command runs");
    assert!(output.status.success(), "{output:?}");
    texts(&String::from_utf8_lossy(&output.stdout))
}

#[test]
fn one_empty_machine_brings_back_a_cluster_whose_machines_are_all_destroyed() {
    let flags = [
        "--shards=1",
        "--voters=1",
        "--outgoing-networks=127.0.0.0/8",
    ];
    let mut cluster = Cluster::start(&["eu", "eu", "us"], &flags);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[2]);
    let runtime = runtime();
    let groups: Vec<_> = (0..4)
        .map(|n| make_group(eu, &format!("room {n}"), "eu"))
        .collect();
    let (lounge, lounge_id) = groups[0].clone();
    let ann = runtime.block_on(connect(eu, "ann", Carrier::Quic));
    let bob = runtime.block_on(connect(us, "bob", Carrier::Quic));
    let stop = Arc::new(AtomicBool::new(false));
    let talks: Vec<_> = (groups.iter())
        .map(|(id, name)| runtime.spawn(talk(ann.clone(), *id, name.clone(), Arc::clone(&stop))))
        .collect();

    // The cluster changes in every way after the first states, while Ann talks.
    let backup = Backup::begin(us);
    until("the split", || {
        eu.ask(&["shard", "split", "1"])
            .status
            .success()
            .then_some(())
    });
    let after_the_split = moment();
    json(&eu.ask(&["group", "rehome", &lounge_id, "us"]));
    stop.store(true, Ordering::Relaxed);
    for talk in talks {
        runtime.block_on(talk).expect("talked");
    }
    let calls = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&calls);
    let hook = serve(move |_, body| {
        counter.fetch_add(
            usize::from(body.contains("after the restore")),
            Ordering::Relaxed,
        );
        (200, String::new())
    });
    eu.json(&["hook", "add", &format!("http://{hook}/")]);
    let numbers: Vec<u8> = (0..1_100_000u32).flat_map(u32::to_be_bytes).collect();
    fs::write(backup.data("numbers"), &numbers).expect("a file");
    let (file, mut view) = runtime.block_on(async {
        let group = bob.group(lounge);
        group.join("Bob").await.expect("joined");
        let mistake = group.send("a mistake").await.expect("committed");
        group.recall(mistake.seq).await.expect("recalled");
        let mut upload = Upload::open(&backup.data("numbers")).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = Post::text("all numbers").attach(file.clone());
        group.post(post).await.expect("committed");
        let is_listed = async || bob.list_groups().await.ok().filter(|list| !list.is_empty());
        people::until("Bob's list", is_listed).await;
        (file, ann.group(lounge).view().await.expect("a member"))
    });
    let homes = [us, eu, eu, eu].into_iter().zip(&groups);
    let logs: Vec<String> = homes.map(|(node, (_, id))| log_at(node, id)).collect();
    let before_the_loss = moment();
    runtime.block_on(async {
        for text in ["lost 1", "lost 2"] {
            let seq = ann.group(lounge).send(text).await.expect("committed").seq;
            while view.get(seq).is_none() {
                view.next().await.expect("the view has not ended");
            }
        }
    });
    eu.json(&["backup", "now"]);

    // Ann's client stays, and must find the same certificate at the same address.
    let address = eu.at.clone();
    let certificate =
        [("certificate", "edge.crt"), ("certificate-key", "edge.key")].map(|(key, name)| {
            fs::copy(eu.data.join(name), backup.data(name)).expect("copied");
            format!("--{key}={}", backup.data(name).display())
        });
    for node in &mut cluster.nodes {
        node.kill();
        fs::remove_dir_all(&node.data).expect("deleted");
    }
    json(&backup.restore("early", &[&after_the_split]));
    for ((_, id), log) in groups.iter().zip(&logs) {
        let early = texts_in(&backup.data("early"), id);
        assert!(
            !early.is_empty() && texts(log).starts_with(&early),
            "{id}: {early:?}"
        );
    }
    json(&backup.restore("founder", &[&before_the_loss]));
    let certificate = certificate.each_ref().map(String::as_str);
    cluster.nodes = vec![backup.start("founder", address, &certificate)];
    let founder = &cluster.nodes[0];
    for ((_, id), log) in groups.iter().zip(&logs) {
        assert_eq!(&log_at(founder, id), log);
    }
    assert!(!logs[0].contains("a mistake"));
    runtime.block_on(async {
        let bob = connect(founder, "bob", Carrier::Quic).await;
        assert_eq!(bob.list_groups().await.expect("a list").len(), 1);
        let group = bob.group(lounge);
        let download = group.download(&file.object).await.expect("a member");
        assert!(download.bytes().await.expect("all of it") == numbers);
        group.send("after the restore").await.expect("committed");
        let has = |view: &folkmoot_client::View, text: &str| {
            view.messages()
                .any(|message| message.text.as_deref() == Some(text))
        };
        while !has(&view, "after the restore") {
            view.next().await.expect("the view has not ended");
        }
        assert!(has(&view, "all numbers") && !has(&view, "lost 1") && !has(&view, "lost 2"));
    });

    // A new node gets the shard of its region back. The hook and the backup wait for the operator.
    cluster.join("us", &flags);
    let (founder, new) = (&cluster.nodes[0], &cluster.nodes[1]);
    until("a shard on the new node", || {
        (new.at.get("/v1/status")?["shards_led"] == 1).then_some(())
    });
    assert_eq!(calls.load(Ordering::Relaxed), 0);
    assert!(!founder.ask(&["backup", "now"]).status.success());
    new.json(&["restore", "--go-live", "--accept-loss"]);
    until("the call of the hook", || {
        (calls.load(Ordering::Relaxed) > 0).then_some(())
    });
    runtime.block_on(async {
        let group = connect(new, "bob", Carrier::Quic).await.group(lounge);
        let download = group.download(&file.object).await.expect("a member");
        assert!(download.bytes().await.expect("all of it") == numbers);
        group.send("on the new node").await.expect("committed");
    });
    new.json(&["backup", "now"]);
    json(&backup.restore("again", &[]));
    let again = texts_in(&backup.data("again"), &lounge_id);
    assert_eq!(again, texts(&log_at(new, &lounge_id)));
    assert!(
        again.ends_with(&["all numbers", "after the restore", "on the new node"].map(String::from))
    );
}

/// New voters of the meta shard begin with a snapshot, so only the founder has the entries before.
#[test]
fn no_time_is_lost_when_a_new_node_takes_the_lead() {
    let flags = ["--shards=1"];
    let mut cluster = Cluster::start(&["eu"], &flags);
    let (founder, runtime) = (&cluster.nodes[0], runtime());
    let backup = Backup::begin(founder);
    let (lounge, id) = make_group(founder, "lounge", "eu");
    let ann = runtime.block_on(connect(founder, "ann", Carrier::Quic));
    let sent = runtime.block_on(ann.group(lounge).send("not saved yet"));
    sent.expect("committed");
    let before = moment();

    cluster.join("eu", &flags);
    cluster.join("eu", &flags);
    let (founder, others) = cluster.nodes.split_first().expect("three nodes");
    let has_logged = |nodes: &[Node], line: &str| {
        let has = |node: &Node| node.log().contains(line);
        nodes.iter().any(has).then_some(())
    };
    until("three voters", || {
        has_logged(&cluster.nodes, "is complete shard=0 voters=[1, 2, 3]")
    });
    let pid = Pid::from_raw(founder.at.pid.try_into().expect("a pid")).expect("not 0");
    kill_process(pid, Signal::STOP).expect("it runs");
    until("a new leader", || {
        has_logged(others, "the leader of the shard shard=0")
    });
    kill_process(pid, Signal::CONT).expect("it runs");
    until("the backup", || {
        let saved = founder.ask(&["backup", "now"]).status.success();
        (saved && backup.restore("restored", &[&before]).status.success()).then_some(())
    });
    assert_eq!(texts_in(&backup.data("restored"), &id), ["not saved yet"]);
}

#[test]
fn a_cluster_that_returns_without_its_backup_serves_unless_it_was_replaced() {
    let mut cluster = Cluster::start(&["eu"], &["--shards=1"]);
    let node = &mut cluster.nodes[0];
    let backup = Backup::begin(node);
    let served = node.data.join("served.json");
    until("the time of the lease", || served.exists().then_some(()));
    node.kill();
    fs::rename(&backup.url, backup.data("unmounted")).expect("a folder");
    fs::write(&served, r#"{"last_ms": 1}"#).expect("a file");

    node.again();
    until("the node", || node.at.ready().then_some(()));
    let runtime = runtime();
    let ann = runtime.block_on(connect(node, "ann", Carrier::Quic));
    runtime.block_on(ann.close());
    until("the finding", || {
        let status = node.ask(&["status"]).stdout;
        (String::from_utf8_lossy(&status).contains("the backup fails")).then_some(())
    });

    node.kill();
    fs::write(&served, r#"{"is_replaced": true}"#).expect("a file");
    node.again();
    until("the refusal", || {
        node.log().contains("sends its users away").then_some(())
    });
    assert!(!node.at.ready());
}

#[test]
fn a_group_that_was_dissolved_by_mistake_returns_from_a_copy_beside_the_cluster() {
    let mut cluster = Cluster::start(&["eu"], &["--shards=1"]);
    let (node, runtime) = (&cluster.nodes[0], runtime());
    let (lounge, id) = make_group(node, "lounge", "eu");
    let ann = runtime.block_on(connect(node, "ann", Carrier::Quic));
    let say = |text: &str| {
        runtime
            .block_on(ann.group(lounge).send(text))
            .expect("committed")
    };
    say("before the backup");
    let backup = Backup::begin(node);
    say("the last word");
    let before = moment();
    runtime
        .block_on(ann.group(lounge).dissolve())
        .expect("dissolved");
    node.json(&["backup", "now"]);

    let flags = [&*before, "--beside", "--listen=127.0.0.2:0"];
    let mut restore = backup.restore_command("copy", &flags);
    let mut beside = Process::from(
        restore
            .stdout(Stdio::null())
            .spawn()
            .expect("the command runs"),
    );
    let copy = until("the copy", || {
        assert!(beside.ended().is_none());
        Running::read(&backup.data("copy")).filter(Running::ready)
    });
    let written = std::fs::read_to_string(backup.data("copy").join("restored.toml"));
    assert!(written.expect("a file").contains("127.0.0.2:0"));
    let ask_copy = |args: &[&str]| {
        let asked = command()
            .args(["--at-admin", &copy.admin])
            .args(args)
            .output();
        asked.expect("the command runs")
    };
    assert!(!ask_copy(&["restore", "--go-live"]).status.success());
    let pack = backup.data("lounge.zip").display().to_string();
    let exported = ask_copy(&["group", "export", &id, &pack]);
    assert!(exported.status.success(), "{exported:?}");
    let imported: Value = node.json(&["group", "import", &pack]);
    let new_id = imported["groups"][0]["id"].as_str().expect("an id");
    let returned = ann.group(new_id.parse().expect("an id"));
    runtime
        .block_on(returned.send("we are back"))
        .expect("Ann is a member");
    let expected = ["before the backup", "the last word", "we are back"];
    assert_eq!(texts(&log_at(node, new_id)), expected);

    // A clean stop saves what no round has saved yet.
    assert!(cluster.nodes[0].stop().success());
    let log = cluster.nodes[0].log();
    assert!(log.contains("the backup has all that was written"), "{log}");
    json(&backup.restore("moved", &[]));
    assert_eq!(texts_in(&backup.data("moved"), new_id), expected);

    // The old node returns after the restored one went live. It serves nobody until it saves elsewhere.
    let moved = backup.start("moved", Running::anywhere(), &[]);
    moved.json(&["restore", "--go-live", "--accept-loss"]);
    moved.json(&["backup", "now"]);
    cluster.nodes[0].again();
    let old = &cluster.nodes[0];
    until("the old node", || {
        old.log().contains("sends its users away").then_some(())
    });
    until("its admin API", || old.at.get("/v1/backup"));
    bad_input::assert_fails(&old.ask(&["backup", "now"]), "no longer saves into it");
    assert!(!old.at.ready());
    let status = old.ask(&["status"]).stdout;
    assert!(String::from_utf8_lossy(&status).contains("has replaced this one"));
    let rescued = backup.data("rescued.zip").display().to_string();
    until("the export from the replaced node", || {
        let exported = old.ask(&["group", "export", new_id, &rescued]);
        exported.status.success().then_some(())
    });
    moved.json(&["backup", "now"]);
    let _elsewhere = Backup::begin(old);
    cluster.nodes[0].kill();
    cluster.nodes[0].again();
    let old = &cluster.nodes[0];
    until("the old node", || old.at.ready().then_some(()));
    let key = format!("--key={}", backup.key.display());
    let back = old.ask(&["backup", &backup.url, &key]);
    bad_input::assert_fails(&back, "a restored cluster took this backup");
    old.json(&["backup", "now"]);
}
