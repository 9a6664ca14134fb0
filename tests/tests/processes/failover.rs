//! A node is killed in the middle of a replay with many open messages, and restarted:
//! clients continue, it catches up by itself, and every message is there once.

use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, ExitStatus};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::full_size;
use super::log::{bundled, check_one_log, check_speakers, regions, said, said_in};
use super::node::{PATIENCE, Running, command, until};

/// One group for each region.
const GROUPS: [&str; 3] = ["first", "second", "third"];

/// The number of lines that each group takes from the log, which has 1,500.
fn lines() -> usize {
    if full_size() { 1_500 } else { 500 }
}

struct Demo {
    child: Child,
    folder: tempfile::TempDir,
}

impl Demo {
    fn start(extra: &[&str]) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let at = |name: &str| folder.path().join(name);
        let logs = GROUPS.map(|group| at(&format!("{group}.txt")));
        let whole = fs::read_to_string(bundled()).expect("the log");
        let part = String::from_iter(whole.split_inclusive('\n').take(lines()));
        for log in &logs {
            fs::write(log, &part).expect("a copy");
        }
        let out = File::create(at("out")).expect("a file");
        let child = command()
            .args([
                "demo",
                "--headless",
                "--exit",
                "--pipelined",
                "--shards=4",
                "--wan",
                "0.2",
            ])
            .arg("--replay")
            .args(&logs)
            .arg("--export")
            .arg(at("export"))
            .arg("--data")
            .arg(at("data"))
            .args(extra)
            .stdout(out.try_clone().expect("the same file"))
            .stderr(out)
            .spawn()
            .expect("the demo runs");
        Self { child, folder }
    }

    fn path(&self, name: &str) -> std::path::PathBuf {
        self.folder.path().join(name)
    }

    fn said(&self) -> String {
        fs::read_to_string(self.path("out")).unwrap_or_default()
    }

    /// Entries of all groups, as a node sees them.
    fn entries(&self, node: &Path) -> Option<u64> {
        let answer = Running::read(node)?.get("/v1/groups")?;
        let groups = answer["groups"].as_array()?;
        Some(
            groups
                .iter()
                .filter_map(|group| group["seq"].as_u64())
                .sum(),
        )
    }

    fn ended(&mut self) -> ExitStatus {
        let child = &mut self.child;
        until("the demo's end", || child.try_wait().expect("a child"))
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Kills `name` during the replay, and checks the data of all nodes at the end.
fn survives(name: &str, extra: &[&str]) {
    let mut demo = Demo::start(extra);
    let data = demo.path("data");
    let node = data.join(name);
    let replayed = said(&demo.path(&format!("{}.txt", GROUPS[0])));
    // Each group has some entries then, and most are still to come.
    let kill_at = lines() as u64 * 2 / 5;
    // Not with `until`, in whose growing pauses a fast machine would finish the replay.
    let start = Instant::now();
    while demo.entries(&node).is_none_or(|entries| entries < kill_at) {
        let ended = demo.child.try_wait().expect("a child");
        assert!(ended.is_none(), "{}", demo.said());
        assert!(start.elapsed() < PATIENCE, "{}", demo.said());
        std::thread::sleep(Duration::from_millis(50));
    }
    let killed = Running::read(&node).expect("it runs");
    let total = (replayed.len() * GROUPS.len()) as u64;
    let before = demo.entries(&node).unwrap_or_default();
    killed.kill();
    assert!(before < total, "the replay was over before the kill");
    let again = until("the node to be started again", || {
        Running::read(&node).filter(|now| now.pid != killed.pid)
    });
    assert_eq!(again.listen, killed.listen);
    let status = demo.ended();
    assert!(status.success(), "{}", demo.said());
    assert!(
        demo.said().contains(&format!("{name} was killed")),
        "{}",
        demo.said()
    );
    let report = fs::read(demo.path("export/report.json")).expect("the report");
    let report: Value = serde_json::from_slice(&report).expect("JSON");
    for group in report["groups"].as_array().expect("groups") {
        let mut copies = regions(
            &demo.path("export"),
            group["name"].as_str().expect("a name"),
        );
        assert_eq!(copies.len(), 3);
        // Also for the second node of a region: the export uses the first.
        let id = group["id"].as_str().expect("an id");
        copies.push(offline(&node, id));
        check_speakers(&said_in(&check_one_log(&copies)), &replayed);
    }
}

fn offline(data: &Path, group: &str) -> String {
    let output = command()
        .args(["--json", "log", group, "--data"])
        .arg(data)
        .output()
        .expect("the command runs");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}");
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// It has the directory and the meta shard, and is the home of one group.
#[test]
fn a_killed_founder_recovers() {
    survives("eu-1", &[]);
}

mod full_size {
    use super::*;

    /// It is the home of one group, and an edge that follows the two others.
    #[test]
    fn a_killed_node_of_another_region_recovers() {
        survives("us-1", &[]);
    }

    /// Its neighbour follows the other regions, through it or directly.
    #[test]
    fn a_killed_node_recovers_beside_its_neighbour() {
        survives("ap-2", &["--nodes-per-region", "2"]);
    }
}
