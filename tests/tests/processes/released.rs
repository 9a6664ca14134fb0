//! The data of every release opens in this version.

mod expiring;
mod of_351b374;
mod of_58b039a;
mod programs;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use reqwest::RequestBuilder;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::api::answer;
use super::node::{Node, Running, command, json, until};
use super::people::runtime;
use expiring::Expiring;

const REGIONS: [&str; 3] = ["eu", "us", "ap"];

/// The folder of a release.
fn released(commit: &str) -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs this");
    Path::new(&package).join("released").join(commit)
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).expect("a file of the release")
}

/// The entries of a log, without the dependence on the order of JSON fields.
fn lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

/// The nodes in the archives know each other by their ports: the only fixed ports in the tests.
/// They lie between those of `ports::free` and those that the system gives to other programs.
/// Tests with the same ports need a group in `.config/nextest.toml`.
fn ports(first: u16) -> Running {
    let at = |port: u16| format!("127.0.0.1:{port}");
    Running {
        listen: at(first),
        gossip: at(first + 1),
        admin: at(first + 2),
        ..Running::anywhere()
    }
}

fn unpack(archive: &Path) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let unpacked = Command::new("tar")
        .arg("-xzf")
        .arg(archive)
        .arg("-C")
        .arg(folder.path())
        .status();
    assert!(unpacked.expect("tar runs").success());
    folder
}

/// What `folkmoot node verify` says about the folder of a stopped node.
fn verify(data: &Path) -> Value {
    let verified = command()
        .args(["--json", "node", "verify", "--data"])
        .arg(data)
        .output();
    json(&verified.expect("the command runs"))
}

/// Starts the three nodes of an archive, and waits until they are ready.
fn start_regions(folder: &Path, first_port: u16) -> Vec<Node> {
    let start = |(region, port): (&str, u16)| {
        let flags = ["--region", region, "--swim", "lan"];
        Node::spawn_at(ports(port), command(), &folder.join(region), &flags, &[])
    };
    let first_ports = (first_port..).step_by(10);
    wait_until_ready(REGIONS.into_iter().zip(first_ports).map(start).collect())
}

fn wait_until_ready(nodes: Vec<Node>) -> Vec<Node> {
    for node in &nodes {
        until("a node that is ready", || node.at.ready().then_some(()));
    }
    nodes
}

/// The unpacked data of 87febcc, and what that version showed.
struct Of87febcc {
    data: Expiring,
    given: Value,
    shown: BTreeMap<String, Value>,
}

impl Of87febcc {
    fn unpack() -> Self {
        let release = released("87febcc");
        let shown = read(&release.join("shown.jsonl"));
        let pair = |line| serde_json::from_str::<(String, Value)>(line).expect("JSON");
        Self {
            data: Expiring::unpack("87febcc", 28500),
            given: serde_json::from_str(&read(&release.join("given.json"))).expect("JSON"),
            shown: shown.lines().map(pair).collect(),
        }
    }

    /// Waits until `look` finds what that version showed.
    fn shows(&self, what: &str, look: impl Fn() -> Value) {
        let mut last = Value::Null;
        until(what, || {
            let found = look();
            if has_all_of(&found, &self.shown[what]) {
                return Some(());
            }
            if found != last {
                eprintln!("{what}: {found}");
            }
            last = found;
            None
        });
    }

    /// Compares these groups, the accounts, and what operators have set.
    fn compare(&self, node: &Node, groups: &[&str]) {
        let (runtime, url) = (runtime(), self.data.url());
        let http = reqwest::Client::builder().no_proxy().build();
        let http = http.expect("a client");
        let send = |request: RequestBuilder| match runtime.block_on(answer(request)) {
            (200, body) => body,
            (status, body) => {
                let name = body["error"]["name"].as_str().unwrap_or_default();
                format!("{status} {name}").into()
            }
        };
        let get = |key: &str, path: &str| {
            let key = self.given["keys"][key]["key"].as_str().expect("a key");
            send(http.get(format!("{url}{path}")).bearer_auth(key))
        };
        let post = |path: &str, body: Value| http.post(format!("{url}{path}")).json(&body);

        for name in groups {
            let id = self.given["groups"][name].as_str().expect("an id");
            let log = format!("log of {name}");
            // Nodes may append entries of their own.
            let length = self.shown[&log].as_array().expect("entries").len();
            self.shows(&log, || log_of(node, id).into_iter().take(length).collect());
            let path = format!("/v1/groups/{id}");
            self.shows(&format!("group {name}"), || get("shop", &path));
            self.shows(&format!("messages of {name}"), || {
                get("shop", &format!("{path}/messages?limit=100"))["entries"].clone()
            });
        }
        for (name, account) in self.given["accounts"].as_object().expect("accounts") {
            let cookie = account["cookie"].as_str().expect("a cookie");
            self.shows(&format!("the session of {name}"), || {
                send(post("/v1/sign-in/token", json!({})).header("cookie", cookie))
            });
            self.shows(&format!("the password of {name}"), || {
                let form = json!({ "name": name, "password": account["password"] });
                send(post("/v1/sign-in", form))
            });
        }
        let admin = |path: &str| get("owner", &format!("/admin/v1/{path}"));
        self.shows("keys", || admin("keys")["keys"].clone());
        self.shows("roles", || admin("roles")["roles"].clone());
        self.shows("retention", || admin("retention"));
        self.shows("holds", || admin("holds"));
        self.shows("audit of roles", || {
            admin("audit?action=role.set")["entries"].clone()
        });
    }
}

/// Equality, except that a later version may add fields, and a node may have learned a `sub`.
fn has_all_of(found: &Value, wanted: &Value) -> bool {
    match (found, wanted) {
        (Value::Object(_), Value::Object(wanted)) => wanted.iter().all(|(name, wanted)| {
            (name.ends_with("sub") && wanted.is_null()) || has_all_of(&found[name], wanted)
        }),
        (Value::Array(found), Value::Array(wanted)) => {
            found.len() == wanted.len() && found.iter().zip(wanted).all(|(a, b)| has_all_of(a, b))
        }
        _ => found == wanted,
    }
}

#[test]
fn data_of_87febcc_opens_whole_with_the_messages_that_only_a_journal_has() {
    let release = Of87febcc::unpack();
    for region in REGIONS {
        let verified = verify(&release.data.path(region));
        assert_eq!(verified["opens"], true, "{region}");
    }
    let nodes = release.data.start_regions(&[]);
    release.compare(&nodes[0], &["journal", "team", "orders", "short", "held"]);
}

#[test]
fn the_backup_of_87febcc_restores() {
    let release = Of87febcc::unpack();
    let restored = release
        .data
        .folkmoot()
        .args(["--json", "restore", "--key=recovery.txt", "--data=restored"])
        .arg(release.data.path("backup"))
        .output();
    let restored = json(&restored.expect("the command runs"));
    assert_eq!(restored["lost_files"], json!([]));
    let nodes = release.data.start_restored(&[]);
    release.compare(&nodes[0], &["team", "orders", "short", "held"]);
}

#[test]
fn data_of_80ed165_opens_and_shows_the_same_logs() {
    let release = released("80ed165");
    let folder = unpack(&release.join("three-regions.tar.gz"));
    for region in REGIONS {
        let verified = verify(&folder.path().join(region));
        assert_eq!(verified["opens"], true, "{region}");
    }
    let nodes = start_regions(folder.path(), 28500);
    for name in ["direct", "moved", "orders", "rust", "web"] {
        let shown = read(&release.join(format!("{name}.group.json")));
        let shown: Value = serde_json::from_str(&shown).expect("JSON");
        let group = shown["group"].as_str().expect("an id");
        let log = lines(&read(&release.join(format!("{name}.log.jsonl"))));
        assert_eq!(log_of(&nodes[0], group), log, "{name}");
        until(&format!("the group {name} as it was"), || {
            read_json(&nodes[0], &["group", "show", group]).filter(|now| *now == shown)
        });
    }

    // Cy is a member of one group, and was banned from another before lists noted that.
    until("the completion of the users' lists", || {
        let has_ended = |node: &Node| node.log().contains("lists of groups are complete");
        nodes.iter().any(has_ended).then_some(())
    });
    let cy = "u000wzavd0j825z8f4nw4tz4v";
    nodes[0].json(&["user", "erase", cy, "--yes"]);
    let web: Value = serde_json::from_str(&read(&release.join("web.group.json"))).expect("JSON");
    until("a log without the erased name", || {
        let log = log_of(&nodes[0], web["group"].as_str().expect("an id"));
        let has_name = |entry: &Value| entry["sender"] == cy && entry["body"] == "cy";
        (!log.iter().any(has_name)).then_some(())
    });
}

#[test]
fn data_of_05cbebe_opens_and_shows_the_same_logs() {
    let release = released("05cbebe");
    let folder = unpack(&release.join("three-regions.tar.gz"));

    let shown: Value = serde_json::from_str(&read(&release.join("group.json"))).expect("JSON");
    let group = shown["group"].as_str().expect("an id").to_owned();
    let logs = ["eu.group.jsonl", "eu.direct.jsonl"].map(|name| lines(&read(&release.join(name))));
    let [group_log, direct_log] = &logs;

    // The folders of the stopped nodes.
    for region in REGIONS {
        let data = folder.path().join(region);
        assert_eq!(verify(&data)["opens"], true, "{region}");
        let offline = command()
            .args(["--json", "log", &group, "--data"])
            .arg(&data)
            .output()
            .expect("the command runs");
        let offline = String::from_utf8(offline.stdout).expect("UTF-8");
        assert_eq!(&lines(&offline), group_log, "{region}");
    }

    // The cluster.
    let nodes = start_regions(folder.path(), 28400);
    // The leases of this old data have expired: until the homes answer for the first time, the
    // nodes do not know who may read.
    let eu = &nodes[0];
    let now = until("the home of the group", || {
        read_json(eu, &["group", "show", &group])
    });
    assert_eq!(now, shown);
    assert_eq!(log_of(eu, &group), without_recalled(group_log));
    let direct = eu.json(&["group", "ls"]);
    let direct = direct.as_array().expect("groups").iter();
    let found = direct
        .filter_map(|listed| listed["group"].as_str())
        .find(|id| *id != group && log_of(eu, id) == *direct_log);
    assert!(found.is_some(), "no direct group with this log");
}

/// By apply version 1, a join made an entry in the user's own group too. A voter that applied the
/// old Raft log by today's rules would lack it.
#[test]
fn new_voters_keep_what_05cbebe_applied_before_it_raised_the_apply_version() {
    let folder = unpack(&released("05cbebe").join("early-commands.tar.gz"));
    let data = folder.path().join("eu");
    let entries = |data: &Path| verify(data)["shards"][1]["entries"].clone();
    let before = 10;
    assert_eq!(entries(&data), before);

    let flags = ["--region", "eu", "--swim", "lan"];
    let first = Node::spawn_at(ports(28430), command(), &data, &flags, &[]);
    until("a node that is ready", || first.at.ready().then_some(()));
    let mut joined = ["second", "third"].map(|name| {
        let token = first.json(&["token", "create", "--region", "eu"]);
        let token = token["token"].as_str().expect("a token");
        let once = ["--join", &first.at.listen, "--token", token];
        Node::start(&folder.path().join(name), &flags, &once)
    });
    let audited = until("both tokens in the audit log", || {
        read_json(&first, &["audit"])?[0]["seq"].as_u64()
    });
    until("three voters that have caught up", || {
        let shards = read_json(&first, &["shard", "ls"])?;
        let has_three = |shard: &Value| shard["voters"].as_array().is_some_and(|v| v.len() == 3);
        let are_ready = joined.iter().all(|node| node.at.ready());
        (shards.as_array()?.iter().all(has_three) && are_ready).then_some(())
    });
    for node in &mut joined {
        node.stop();
        assert_eq!(entries(&node.data), before + audited);
    }
}

/// The log without the texts of recalled messages, which that version kept.
fn without_recalled(log: &[Value]) -> Vec<Value> {
    let recalls = log.iter().filter(|entry| entry["kind"] == "recall");
    let recalled: Vec<&Value> = recalls.map(|entry| &entry["target"]).collect();
    let mut log = log.to_vec();
    for entry in &mut log {
        if recalled.contains(&&entry["seq"]) {
            entry["body"] = "".into();
        }
    }
    log
}

/// The answer of a command, unless it fails.
fn read_json(node: &Node, args: &[&str]) -> Option<Value> {
    let output = node.ask(args);
    output.status.success().then(|| json(&output))
}

fn log_of(node: &Node, group: &str) -> Vec<Value> {
    let log = until("the home of a group", || {
        let log = node.ask(&["log", group]);
        log.status.success().then_some(log.stdout)
    });
    lines(&String::from_utf8(log).expect("UTF-8"))
}
