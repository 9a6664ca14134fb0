//! Metrics, alerts, traces, `doctor`, and the script with which the Helm chart starts its pods.

use std::collections::BTreeSet;
use std::fs;
use std::net::{TcpListener, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};

use folkmoot_client::Carrier;
use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use serde_json::Value;

use super::full_size;
use super::http_server::serve;
use super::node::{Cluster, Node, command, until};
use super::people::{connect, make_group, runtime};

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

fn read(path: &str) -> String {
    fs::read_to_string(in_repository(path)).expect("a file of the repository")
}

fn dashboard_queries() -> Vec<String> {
    let mut queries = Vec::new();
    for name in ["cluster", "node", "clients"] {
        let text = read(&format!("deploy/monitoring/dashboards/{name}.json"));
        let dashboard: Value = serde_json::from_str(&text).expect("JSON");
        for panel in dashboard["panels"].as_array().expect("panels") {
            let targets = panel["targets"].as_array().expect("targets").iter();
            queries.extend(targets.map(|target| target["expr"].as_str().expect("a query").into()));
        }
    }
    queries
}

/// Ann writes in `us` to a group at home in `eu`, and reads her message there.
fn chat_across_regions(cluster: &Cluster) {
    let (group, _) = make_group(&cluster.nodes[0], "lounge", "eu");
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[1], "ann", Carrier::Quic).await;
        let lounge = ann.group(group);
        let mut view = lounge.view().await.expect("a member");
        let seq = lounge.send("a secret").await.expect("committed").seq;
        while view.get(seq).is_none() {
            view.next().await.expect("the view has not ended");
        }
        let at = &cluster.nodes[1].at;
        until("a delivery", || {
            at.metric("folkmoot_delivery_seconds_count", &[])
                .filter(|count| *count > 0.0)
        });
    });
}

#[test]
fn a_message_leaves_a_trace_over_two_regions_and_all_watched_metrics_exist() {
    let requests = Arc::new(Mutex::new(Vec::<String>::new()));
    let received = Arc::clone(&requests);
    let collector = serve(move |_, body| {
        received.lock().expect("no panic").push(body.to_owned());
        (200, "{}".to_owned())
    });
    let url = format!("--traces-url=http://{collector}/v1/traces");
    let flags = ["--shards=1", "--traces-one-in=1", &url];
    let cluster = Cluster::start(&["eu", "us", "ap"], &flags);
    chat_across_regions(&cluster);

    until(
        "a trace from the edge over the leader to the delivery",
        || {
            let mut spans = Vec::new();
            for request in requests.lock().expect("no panic").iter() {
                assert!(!request.contains("secret") && !request.contains("Ann"));
                let request: Value = serde_json::from_str(request).expect("JSON");
                let of_node = &request["resourceSpans"][0];
                let region = &of_node["resource"]["attributes"][3]["value"]["stringValue"];
                let sent = of_node["scopeSpans"][0]["spans"].as_array()?.iter();
                spans.extend(sent.map(|span| (region.clone(), span.clone())));
            }
            let (_, root) = spans.iter().find(|(_, span)| span["name"] == "send")?;
            let has_child = |name: &str, place: &str| {
                spans.iter().any(|(region, span)| {
                    let is_child = span["parentSpanId"] == root["spanId"];
                    is_child
                        && span["traceId"] == root["traceId"]
                        && span["name"] == name
                        && region == place
                })
            };
            (has_child("commit", "eu") && has_child("deliver", "us")).then_some(())
        },
    );
    let us = &cluster.nodes[1];
    assert!(!us.log().contains("began_ms"), "the log shows spans");
    let commits = us.at.metric("folkmoot_commit_seconds_bucket", &["+Inf"]);
    assert_eq!(commits, Some(1.0));

    let rules = read("deploy/monitoring/alerts.yml");
    let mut queries = dashboard_queries();
    queries.extend(
        rules
            .lines()
            .filter(|line| line.contains("expr:"))
            .map(String::from),
    );
    let words = queries
        .iter()
        .flat_map(|query| query.split(|c: char| !c.is_alphanumeric() && c != '_'));
    let is_metric = |word: &&str| word.starts_with("folkmoot_") || word.starts_with("process_");
    for name in words.filter(is_metric).collect::<BTreeSet<_>>() {
        until(name, || {
            cluster
                .nodes
                .iter()
                .find_map(|node| node.at.metric(name, &[]))
        });
    }

    let report = us.json(&["doctor"]).to_string();
    assert!(
        report.contains(&format!("reaches {} over UDP and TCP", us.at.listen)),
        "{report}"
    );
    assert!(report.contains("the other nodes answer"), "{report}");
}

#[test]
fn each_alert_links_to_a_section_of_the_runbooks() {
    let runbooks = read("docs/operating/runbooks.md").to_lowercase();
    let anchors = runbooks.replace('?', "").replace(' ', "-");
    let rules = read("deploy/monitoring/alerts.yml");
    let alerts: Vec<&str> = rules.split("- alert: ").skip(1).collect();
    assert!(!alerts.is_empty());
    for alert in alerts {
        let (_, anchor) = alert.split_once("/operating/runbooks.md#").expect("a link");
        let (anchor, _) = anchor.split_once('\'').expect("its end");
        assert!(anchors.contains(&format!("\n##-{anchor}\n")), "{alert}");
    }
}

#[test]
fn doctor_names_a_closed_port_and_the_command_that_opens_it() {
    // At the advertised port, TCP connects and UDP gets no answer.
    let (tcp, _silent) = until("a port for both", || {
        let tcp = TcpListener::bind("127.0.0.1:0").ok()?;
        let udp = UdpSocket::bind(tcp.local_addr().ok()?).ok()?;
        Some((tcp, udp))
    });
    let addr = tcp.local_addr().expect("bound");
    let cluster = Cluster::start(&["eu"], &["--shards=1", &format!("--advertise={addr}")]);
    let mut doctor = command();
    let doctor = doctor.args(["--at-admin", &cluster.nodes[0].at.admin, "doctor"]);
    let output = doctor.output().expect("the command runs");
    let (text, port) = (String::from_utf8_lossy(&output.stdout), addr.port());
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(
        text.contains(&format!("port {port}/udp of eu-1 is closed")),
        "{text}"
    );
    assert!(
        text.contains(&format!("sudo ufw allow {port}/udp")),
        "{text}"
    );
    assert!(!text.contains(&format!("{port}/tcp")), "{text}");
}

/// The command of a pod. `cluster`: the address of the nodes that are ready.
fn pod(folder: &Path, name: &str, volume: &str, secret: &str, cluster: &str) -> Command {
    let path = std::env::var("PATH").expect("a PATH");
    let mut pod = Command::new("bash");
    pod.arg(in_repository("deploy/helm/folkmoot/files/start.sh"))
        .env("PATH", format!("{}:{path}", folder.display()))
        .env("FOLKMOOT_DATA", folder.join(volume))
        .envs([("FOLKMOOT_NAME", name), ("FOLKMOOT_JOIN_SECRET", secret)])
        .envs([("FOUNDER", "chat-0"), ("FOUNDER_ADDRESS", cluster)])
        .envs([("READY_NODES", cluster), ("SITES", "a b c")])
        .envs([("FOLKMOOT_SHARDS", "1"), ("FOLKMOOT_LOCAL_HTTP", "off")])
        .envs(["LISTEN", "GOSSIP", "ADMIN"].map(|key| (format!("FOLKMOOT_{key}"), "127.0.0.1:0")));
    pod
}

#[test]
fn pods_join_with_one_secret_and_an_empty_founder_creates_no_second_cluster() {
    let folder = tempfile::tempdir().expect("a folder");
    let folder = folder.path();
    std::os::unix::fs::symlink(command().get_program(), folder.join("folkmoot")).expect("a link");
    let secret = "0123456789abcdef".repeat(2);
    let start = |name: &str, cluster: &str| {
        let pod = pod(folder, name, name, &secret, cluster);
        Node::spawn(pod, &folder.join(name), &[], &[])
    };
    // No other pod answers, as after a restart of all of them.
    let (log, data) = (folder.join("waiting.log"), folder.join("chat-0"));
    let mut first = pod(folder, "chat-0", "chat-0", &secret, "127.0.0.1:0");
    let waiting = Process::start(&mut first, &log).expect("the script runs");
    until("the founder waits", || {
        let said = fs::read_to_string(&log).ok()?;
        said.contains("Restore it from a backup").then_some(())
    });
    drop(waiting);
    assert!(!data.exists());
    let init = command()
        .args(["init", "--name=chat-0", "--data"])
        .arg(&data)
        .output();
    assert!(init.expect("the command runs").status.success());
    let founder = start("chat-0", "127.0.0.1:0");
    let at = &founder.at.listen;
    let other = start("chat-1", at);
    // The first pod with an empty volume joins the cluster that runs.
    let replaced = pod(folder, "chat-0", "new", &secret, &other.at.listen);
    let _replaced = Node::spawn(replaced, &folder.join("new"), &[], &[]);
    let nodes = founder.at.get("/v1/nodes").expect("an answer");
    assert_eq!(nodes["nodes"].as_array().map(Vec::len), Some(3), "{nodes}");
    assert_eq!(nodes["nodes"][1]["site"], "b");
    let check = |nodes: &str| {
        let mut check = Command::new("bash");
        check.arg(in_repository("deploy/helm/folkmoot/files/check.sh"));
        let output = check.env("NODES", nodes).output();
        output.expect("the script runs").status.success()
    };
    until("the check before an upgrade", || {
        check(&founder.at.admin).then_some(())
    });
    drop(other);
    until("a refused upgrade", || {
        (!check(&founder.at.admin)).then_some(())
    });

    let refusal = |name: &str, secret: &str| {
        let output = pod(folder, name, "empty", secret, at).output();
        let output = output.expect("the script runs");
        assert!(!output.status.success());
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    assert!(refusal("chat-3", &secret.to_uppercase()).contains("has another `join_secret`"));
    assert!(refusal("chat-3", "short").contains("at least 32 characters"));
}

/// A Prometheus with our rules. Their alerts wait a whole minute only at full size. Dropping it ends
/// the process.
struct Prometheus {
    _process: Process,
    address: String,
}

impl Prometheus {
    fn watch(cluster: &Cluster, folder: &Path) -> Self {
        let targets: Vec<&String> = cluster.nodes.iter().map(|node| &node.at.admin).collect();
        let mut rules = read("deploy/monitoring/alerts.yml");
        if !full_size() {
            rules = rules.replace("for: 1m\n", "for: 2s\n");
        }
        fs::write(folder.join("alerts.yml"), rules).expect("written");
        let config = serde_json::json!({
            "global": { "scrape_interval": "1s", "evaluation_interval": "1s" },
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{ "job_name": "folkmoot", "static_configs": [{ "targets": targets }] }],
        });
        fs::write(folder.join("prometheus.yml"), config.to_string()).expect("written");
        let address = ports::free().expect("a port").to_string();
        let found = Command::new(in_repository("scripts/ensure-prometheus.sh")).output();
        let programs = String::from_utf8(found.expect("the script runs").stdout).expect("UTF-8");
        let process = Command::new(Path::new(programs.trim()).join("prometheus"))
            .current_dir(folder)
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"])
            .arg(format!("--web.listen-address={address}"))
            .stderr(Stdio::null())
            .spawn()
            .expect("Prometheus is installed");
        Self {
            _process: process.into(),
            address,
        }
    }

    /// Asks in HTTP/1.0, because Prometheus would otherwise send a long answer in chunks.
    fn get(&self, path: &str) -> Option<Value> {
        use std::io::{Read, Write};
        let mut stream = std::net::TcpStream::connect(&self.address).ok()?;
        let request = format!("GET {path} HTTP/1.0\r\n\r\n");
        stream.write_all(request.as_bytes()).ok()?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer).ok()?;
        let (head, body) = answer.split_once("\r\n\r\n")?;
        let is_ok = head.split(' ').nth(1) == Some("200");
        is_ok.then(|| serde_json::from_str(body).expect("JSON"))
    }

    fn firing(&self) -> Vec<Value> {
        let answer = self.get("/api/v1/alerts").expect("an answer");
        let alerts = answer["data"]["alerts"].as_array().expect("a list").iter();
        alerts
            .filter(|alert| alert["state"] == "firing")
            .cloned()
            .collect()
    }
}

#[test]
fn prometheus_answers_each_panel_and_raises_an_alert_for_a_stopped_node() {
    let mut cluster = Cluster::start(&["eu", "us", "ap", "eu"], &["--shards=1"]);
    chat_across_regions(&cluster);
    let folder = tempfile::tempdir().expect("a folder");
    let prometheus = Prometheus::watch(&cluster, folder.path());
    for query in dashboard_queries() {
        let query = query.replace("$job", "folkmoot").replace("$instance", ".*");
        let query = query.replace("$__rate_interval", "1m");
        let escaped: String = query
            .bytes()
            .flat_map(|byte| ["%".to_owned(), hex::encode([byte])])
            .collect();
        until(&query, || {
            let answer = prometheus.get(&format!("/api/v1/query?query={escaped}"))?;
            answer["data"]["result"].get(0).map(drop)
        });
    }

    assert!(cluster.nodes[2].stop().success());
    let named = |name: &'static str| {
        let alerts = prometheus.firing().into_iter();
        alerts.filter(move |alert| alert["labels"]["alertname"] == name)
    };
    // A busy machine can make other nodes miss some scrapes.
    let alert = until("an alert for the stopped node alone", || {
        let [alert]: [Value; 1] = Vec::from_iter(named("FolkmootNodeDown")).try_into().ok()?;
        (alert["labels"]["instance"] == *cluster.nodes[2].at.admin).then_some(alert)
    });
    let link = alert["annotations"]["runbook_url"]
        .as_str()
        .expect("a link");
    assert!(
        link.ends_with("/runbooks.md#a-node-does-not-answer"),
        "{link}"
    );
    until("the alert of the other nodes", || {
        named("FolkmootNodeUnreachable").next()
    });
}
