//! No node abroad stores a European group or user on its disk, wherever the members connect.

mod markers;
mod members;

use std::path::Path;
use std::process::Output;
use std::time::Duration;

use folkmoot_client::{Carrier, Post, Upload};
use serde_json::Value;
use tokio::runtime::Runtime;

use super::backups::{Backup, moment};
use super::console::{page, post};
use super::node::{Cluster, Node, Running, json, until};
use super::packs::unzip;
use super::people::{self, connect, make_group, runtime};
use super::traces::unique;
use markers::Markers;
use members::Lounge;

/// The founder is in America, so the user directory is abroad, and so is the writer of the kit.
const REGIONS: [&str; 5] = ["us", "eu", "eu", "eu", "ap"];
const US: usize = 0;
const EU: usize = 1;
const AP: usize = 4;
const SET: [&str; 6] = ["region", "set", "eu", "--jurisdiction", "europe", "--yes"];
const MOVED: &str = "a message from before a move";
const HELD: &str = "a held message from before a move";
const HELD_FILE: &str = "a held file from before a move";

/// The node in Asia wants to store and index everything.
fn start(more: &[String]) -> Cluster {
    Cluster::start_at(&REGIONS, |at| {
        let mut flags = vec!["--shards=1".to_owned(), "--purge-every=4".to_owned()];
        flags.extend((at == AP).then(|| "--follow=full".to_owned()));
        flags.extend_from_slice(more);
        (Running::anywhere(), flags)
    })
}

fn continents(cluster: &Cluster) -> [&Node; 3] {
    [EU, US, AP].map(|at| &cluster.nodes[at])
}

fn folders_at_home(cluster: &Cluster) -> Vec<&Path> {
    let nodes = cluster.nodes[EU..AP].iter();
    nodes.map(|node| node.data.as_path()).collect()
}

fn abroad(cluster: &mut Cluster) -> Vec<&mut Node> {
    let [us, .., ap] = &mut cluster.nodes[..] else {
        panic!("five nodes");
    };
    vec![us, ap]
}

/// Waits until the row of Europe in `region ls` fits. Prints each new row, for a failure.
fn europe_when(node: &Node, what: &str, fits: impl Fn(&Value) -> bool) {
    let mut last = Value::Null;
    until(what, || {
        let answer = node.at.get("/v1/regions")?;
        let mut regions = answer["regions"].as_array()?.iter();
        let row = regions.find(|row| row["region"] == "eu")?;
        if *row != last {
            eprintln!("{row}");
            last = row.clone();
        }
        fits(row).then_some(())
    });
}

fn set_jurisdiction(node: &Node) {
    let mut last = Vec::new();
    // A new cluster needs a moment to learn the versions of its nodes.
    until("the jurisdiction", || {
        let set = node.ask(&SET);
        if set.stderr != last {
            eprintln!("{}", String::from_utf8_lossy(&set.stderr));
            last = set.stderr;
        }
        set.status.success().then_some(())
    });
}

fn wait_until_settled(cluster: &Cluster) {
    for node in continents(cluster) {
        europe_when(node, "the end of the settling", |row| {
            let unsettled = row["unsettled_nodes"].as_array();
            row["jurisdiction"] == "europe" && unsettled.is_some_and(Vec::is_empty)
        });
    }
}

fn assert_refused(output: &Output, reason: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(
        !output.status.success() && said.contains(reason),
        "expected {reason:?}: {output:?}"
    );
}

/// The copies in the answer of `where`, such as "eu: replica on disk".
fn copies(answer: &Value) -> Vec<String> {
    let copies = answer["copies"].as_array().expect("copies").iter();
    let line = |copy: &Value| {
        let [region, content, medium] =
            ["region", "content", "medium"].map(|field| copy[field].as_str().unwrap_or("-"));
        format!("{region}: {content} on {medium}")
    };
    copies.map(line).collect()
}

fn check_where(node: &Node, lounge: &Lounge) {
    let answer = node.json(&["where", &lounge.id.to_string()]);
    assert_eq!(answer["jurisdiction"], "europe", "{answer:#}");
    let lines = copies(&answer);
    let count = |line: &str| lines.iter().filter(|other| *other == line).count();
    assert_eq!(count("eu: replica on disk"), 3, "{answer:#}");
    assert!(count("eu: files on disk") >= 2, "{answer:#}");
    assert!(count("eu: search_index on disk") >= 1, "{answer:#}");
    assert!(count("eu: reports on disk") >= 2, "{answer:#}");
    let mut others = lines.clone();
    others.retain(|line| !line.starts_with("eu: ") && !line.ends_with("reports on memory"));
    let expected = [
        "us: replica on memory",
        "ap: replica on memory",
        "-: everything on backup",
    ];
    assert_eq!(others, expected, "{answer:#}");

    let answer = node.json(&["where", &lounge.traveller.to_string()]);
    assert_eq!(answer["group"], lounge.traveller.self_group().to_string());
    let has_replica = copies(&answer).contains(&"eu: replica on disk".to_owned());
    assert!(has_replica, "{answer:#}");
    assert_refused(&node.ask(&["where", "nobody"]), "no such person");
}

/// Checks that the reports from all continents are one case at home, and decides it.
fn decide_moved_case(node: &Node, lounge: &Lounge) {
    let group = lounge.id.to_string();
    let mut lines = copies(&node.json(&["where", &group]));
    lines.retain(|line| line.ends_with("reports on disk"));
    let is_at_home = |line: &String| line.starts_with("eu: ");
    assert!(
        !lines.is_empty() && lines.iter().all(is_at_home),
        "{lines:?}"
    );

    let queue = page(node, "/v1/cases", |queue| queue["open"] == 1);
    assert_eq!(queue["cases"][0]["reports"], 3, "{queue:#}");
    let id = queue["cases"][0]["id"].as_str().expect("an id");
    let path = format!("/v1/cases/{id}");
    let case = page(node, &path, |_| true);
    assert_eq!(case["versions"][0]["files"][0]["copied"], true, "{case:#}");
    for name in ["Tom from eu in us", "Mei in ap"] {
        let comment = unique(&format!("before, {name}: report"));
        assert!(case.to_string().contains(&comment), "{name}: {case:#}");
    }
    let decision = serde_json::json!({ "decision": "dismiss" });
    post(node, &format!("{path}/decide"), &decision);
    page(node, "/v1/cases", |queue| queue["open"] == 0);
}

/// Moves an American group to Europe. Its message stays in the Raft log of the American shard,
/// and the copy of a message that was recalled under a hold in the American record. Returns its id.
fn move_to_europe(cluster: &Cluster, runtime: &Runtime, markers: &Markers) -> String {
    let us = &cluster.nodes[US];
    let (group, id) = make_group(us, "moved", "us");
    let [text, held, bytes] = [MOVED, HELD, HELD_FILE].map(|name| markers.mark(name.to_owned()));
    until("the hold", || {
        let added = us.ask(&["hold", "add", "case", "--group", &id]);
        added.status.success().then_some(())
    });
    runtime.block_on(async {
        let bob = connect(us, "bob", Carrier::Quic).await;
        let join = async || bob.group(group).join("Bob").await.ok();
        people::until("a join before the move", join).await;
        bob.group(group).send(text).await.expect("sent");
        let (here, path) = (bob.group(group), tempfile::NamedTempFile::new());
        let path = path.expect("a file");
        std::fs::write(&path, bytes).expect("written");
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = here.upload(&mut upload).await.expect("uploaded");
        let post = Post::text(held).attach(file);
        let seq = here.post(post).await.expect("sent").seq;
        here.recall(seq).await.expect("recalled");
        bob.close().await;
    });
    us.json(&["group", "rehome", &id, "eu"]);
    id
}

/// The lines of `where` about the copies for holds on disks.
fn held_copies(node: &Node, group: &str) -> Vec<String> {
    let mut lines = copies(&node.json(&["where", group]));
    lines.retain(|line| line.ends_with("held_copies on disk"));
    lines
}

/// The copy for the hold has moved home, and an export still has its text and its file.
fn check_hold(node: &Node, group: &str) {
    let lines = held_copies(node, group);
    assert!(lines.len() >= 2, "{lines:?}");
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("hold.zip");
    node.json(&["hold", "export", "case", path.to_str().expect("a path")]);
    let pack = unzip(&std::fs::read(path).expect("a pack"));
    for name in [HELD, HELD_FILE] {
        let text = unique(name);
        let has_text = |bytes: &Vec<u8>| String::from_utf8_lossy(bytes).contains(&text);
        assert!(pack.values().any(has_text), "the export lacks {name}");
    }
}

/// Begins a backup, for which the operator must say where it lies.
fn begin_backup(node: &Node) -> Backup {
    let folder = tempfile::tempdir().expect("a folder");
    let url = folder.path().join("backup").display().to_string();
    assert_refused(&node.ask(&["backup", &url]), "--jurisdiction europe");
    let key = folder.path().join("recovery.txt");
    let new_key = format!("--new-key={}", key.display());
    let unstated = node.ask(&["backup", &url, &new_key]);
    assert_refused(&unstated, "--jurisdiction europe");
    assert!(!key.exists(), "the refusal leaves no key file");
    node.json(&["backup", &url, &new_key, "--jurisdiction=europe"]);
    Backup { url, key, folder }
}

/// The backup is encrypted, so only a restore shows that it has the markers.
fn check_restore(backup: &Backup, markers: &Markers) {
    assert_refused(&backup.restore("new", &[]), "say with --region");
    let abroad = backup.restore("new", &["--region=us"]);
    assert_refused(&abroad, "--accept-abroad");
    assert!(!backup.data("new").exists());
    json(&backup.restore("new", &["--region=eu"]));
    let is_message = |name: &str| name.ends_with("Message") || name.ends_with("attachment bytes");
    markers.assert_found(&[&backup.data("new")], is_message);
}

#[test]
fn european_data_leaves_all_disks_abroad_and_new_data_never_reaches_them() {
    let (mut cluster, runtime, markers) = (start(&[]), runtime(), Markers::default());
    let eu = &cluster.nodes[EU];
    until("the goal", || {
        let set = eu.ask(&["region", "goal", "eu", "region"]);
        set.status.success().then_some(())
    });
    europe_when(eu, "voters abroad", |row| row["survives"] == "region");
    let before = Lounge::fill(continents(&cluster), &markers, "before", false);
    let before = runtime.block_on(before);
    runtime.block_on(before.read_everywhere());
    let moved = move_to_europe(&cluster, &runtime, &markers);
    let lines = held_copies(eu, &moved);
    assert!(
        lines.iter().any(|line| line.starts_with("us: ")),
        "{lines:?}"
    );
    // As voters, both nodes abroad have everything of Europe. Each also has its region's records.
    let folders = [US, AP].map(|at| cluster.nodes[at].data.as_path());
    let is_in_record = |name: &str| name.ends_with(": report") || [HELD, HELD_FILE].contains(&name);
    for folder in folders {
        markers.assert_found(&[folder], |name| !is_in_record(name));
    }
    markers.assert_found(&folders, is_in_record);

    set_jurisdiction(eu);
    // A node that is down keeps the region settling, and nobody can say what it has.
    cluster.nodes[AP].kill();
    let (eu, group) = (&cluster.nodes[EU], before.id.to_string());
    europe_when(eu, "the unsettled node", |row| {
        let unsettled = row["unsettled_nodes"].as_array();
        unsettled.is_some_and(|nodes| nodes.contains(&Value::from(AP + 1)))
    });
    assert_refused(&eu.ask(&["where", &group]), "did not answer");
    cluster.nodes[AP].again();
    wait_until_settled(&cluster);
    markers.assert_none_in_files(&mut abroad(&mut cluster));
    // A voter at home would replay its log to a new node abroad.
    markers.assert_not_in_journals(&folders_at_home(&cluster), MOVED);
    check_hold(&cluster.nodes[EU], &moved);
    decide_moved_case(&cluster.nodes[EU], &before);

    let backup = begin_backup(&cluster.nodes[EU]);
    let after = Lounge::fill(continents(&cluster), &markers, "after", true);
    let after = runtime.block_on(after);
    for lounge in [&before, &after] {
        runtime.block_on(lounge.read_everywhere());
    }
    markers.assert_found(&folders_at_home(&cluster), |_| true);
    check_where(&cluster.nodes[US], &after);
    cluster.nodes[EU].json(&["where", &group]);
    cluster.nodes[EU].json(&["backup", "now"]);
    markers.assert_none_after_stop(&mut abroad(&mut cluster));
    drop(cluster);
    check_restore(&backup, &markers);
}

#[test]
fn a_node_at_home_ends_the_settling_and_a_restore_to_an_earlier_time_keeps_the_jurisdiction() {
    let cluster = Cluster::start(&["eu", "us"], &["--shards=1", "--purge-every=4"]);
    let eu = &cluster.nodes[0];
    let backup = Backup::begin(eu);
    eu.json(&["backup", "now"]);
    // A restore needs a saved state that is a second older than its time.
    std::thread::sleep(Duration::from_millis(1_100));
    let before = moment();
    set_jurisdiction(eu);
    // The only node abroad comes home before it has settled.
    eu.json(&["region", "set", "us", "--jurisdiction", "europe", "--yes"]);
    europe_when(eu, "the end of the settling", |row| {
        row["unsettled_nodes"].as_array().is_some_and(Vec::is_empty)
    });
    assert!(eu.log().contains("all nodes purge their Raft logs"));
    eu.json(&["backup", "now"]);
    drop(cluster);

    assert_refused(&backup.restore("new", &[&before]), "say with --region");
    json(&backup.restore("new", &[&before, "--region=eu"]));
    let node = backup.start("new", Running::anywhere(), &[]);
    europe_when(&node, "the restored jurisdiction", |row| {
        row["jurisdiction"] == "europe"
    });
    until("the restored node to settle", || {
        let step = "reports and copies for legal holds move home";
        node.log().contains(step).then_some(())
    });
}

#[test]
fn a_node_abroad_with_an_old_folder_purges_itself_and_a_new_one_need_not() {
    let flags = ["--shards=1", "--purge-every=4"];
    let mut cluster = Cluster::start(&["eu", "us"], &flags);
    let (_, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let data = cluster.nodes[1].data.clone();
    let old = data.with_extension("old");
    cluster.nodes[1].stop();
    let mut copy = std::process::Command::new("cp");
    let copied = copy.arg("-a").arg(&data).arg(&old).status();
    assert!(copied.expect("cp runs").success());
    cluster.nodes[1].again();
    set_jurisdiction(&cluster.nodes[0]);
    europe_when(&cluster.nodes[0], "the end of the settling", |row| {
        let unsettled = row["unsettled_nodes"].as_array();
        row["jurisdiction"] == "europe" && unsettled.is_some_and(Vec::is_empty)
    });
    cluster.nodes[0].json(&["where", &group]);

    cluster.nodes[1].stop();
    std::fs::remove_dir_all(&data).expect("removed");
    std::fs::rename(&old, &data).expect("renamed");
    cluster.nodes[1].again();
    // The node has lost its mark with the folder, so this passes only after a new purge.
    let passes = |node: &Node| node.ask(&["where", &group]).status.success().then_some(());
    let purge = "it rewrites its store";
    until("the purge of the old folder", || passes(&cluster.nodes[0]));
    assert!(cluster.nodes[1].log().matches(purge).count() >= 2);

    cluster.join("ap", &flags);
    until("the answer of the new node", || passes(&cluster.nodes[2]));
    assert!(!cluster.nodes[2].log().contains(purge));
}

#[test]
fn nodes_abroad_that_join_during_the_settling_keep_nothing() {
    let flags = ["--shards=1", "--purge-every=4"];
    let mut cluster = Cluster::start(&["us", "eu", "ap"], &flags);
    let markers = Markers::default();
    let moved = move_to_europe(&cluster, &runtime(), &markers);
    set_jurisdiction(&cluster.nodes[EU]);
    // The region settles for as long as the node in Asia is down.
    cluster.nodes[2].kill();
    for _ in 0..2 {
        cluster.join("us", &flags);
    }
    cluster.nodes[2].again();

    until("the end of all purges", || {
        let answer = cluster.nodes[EU].ask(&["where", &moved]);
        answer.status.success().then_some(())
    });
    // As new voters of the American shard, they may have received European data with it.
    for joined in &cluster.nodes[3..] {
        assert!(joined.log().contains("it rewrites its store"));
    }
    let mut abroad: Vec<&mut Node> = cluster.nodes.iter_mut().collect();
    abroad.remove(EU);
    markers.assert_none_after_stop(&mut abroad);
}

mod full_size {
    use super::members::IN_FILE;
    use super::*;
    use crate::s3::S3;

    /// Longer than a node needs to accept a message for an unreachable home.
    const OUTAGE: Duration = Duration::from_secs(20);

    #[test]
    fn with_a_bucket_nothing_rests_abroad_until_a_restore_is_accepted_there() {
        let (runtime, markers) = (runtime(), Markers::default());
        let folder = tempfile::tempdir().expect("a folder");
        let s3 = runtime.block_on(S3::start(folder.path()));
        let mut cluster = start(&s3.flags(&s3.at));
        let eu = &cluster.nodes[EU];
        let backup = Backup::begin(eu);
        europe_when(eu, "three voters", |row| row["survives"] == "node");
        set_jurisdiction(eu);
        let second = ["region", "set", "us", "--jurisdiction", "usa", "--yes"];
        assert_refused(&eu.ask(&second), "only one jurisdiction");
        wait_until_settled(&cluster);

        let lounge = Lounge::fill(continents(&cluster), &markers, "first", true);
        let lounge = runtime.block_on(lounge);
        runtime.block_on(lounge.read_everywhere());
        // The bucket has the files, and the records with their names.
        let is_on_nodes = |name: &str| !name.ends_with(IN_FILE) && !name.ends_with("file name");
        markers.assert_found(&folders_at_home(&cluster), is_on_nodes);
        let group = lounge.id.to_string();
        let answer = eu.json(&["where", &group]);
        let has_bucket = copies(&answer).contains(&"-: files on bucket".to_owned());
        assert!(has_bucket, "{answer:#}");
        eu.json(&["backup", "now"]);

        for node in &mut cluster.nodes[EU..AP] {
            node.kill();
        }
        let text = markers.mark("a message while Europe is cut off".to_owned());
        runtime.block_on(async {
            let group = lounge.american().group(lounge.id);
            let sent = tokio::time::timeout(OUTAGE, group.send(text)).await;
            assert!(!matches!(sent, Ok(Ok(_))), "{sent:?}");
        });
        markers.assert_none_after_stop(&mut abroad(&mut cluster));
        drop(cluster);

        json(&backup.restore("abroad", &["--region=us", "--accept-abroad"]));
        let node = backup.start("abroad", Running::anywhere(), &[]);
        europe_when(&node, "a new settling", |row| {
            row["unsettled_nodes"] == serde_json::json!([1])
        });
        assert_refused(&node.ask(&["where", &group]), "abroad");
    }
}
