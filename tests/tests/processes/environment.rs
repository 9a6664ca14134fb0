//! A node in the environments where operators run it: containers, other users, machines with
//! unusual name resolution.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpStream, UdpSocket};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;

use folkmoot_demo::supervisor::Process;
use folkmoot_transport::{Trust, tls};
use rustix::process::{Pid, Signal, geteuid, kill_process};
use serde_json::Value;

use super::node::{Cluster, Node, Running, command, until};

/// `unshare` with these namespaces, also without root.
fn unshare(flags: &[&str]) -> Command {
    let mut unshare = Command::new("unshare");
    if !geteuid().is_root() {
        unshare.arg("--map-root-user");
    }
    unshare.args(flags);
    unshare
}

/// The node as process 1 of a container. Dropping it ends the container.
struct FirstProcess(Process);

impl FirstProcess {
    fn start(data: &Path, flags: &[&str]) -> Self {
        let child = unshare(&["--pid", "--fork", "--kill-child", "--mount-proc"])
            .arg(command().get_program())
            .args(["start", "--data"])
            .arg(data)
            .args(["--listen", "127.0.0.1:0", "--gossip", "127.0.0.1:0"])
            .args(["--admin", "127.0.0.1:0"])
            .args(flags)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn();
        Self(child.expect("unshare runs").into())
    }

    /// Sends SIGTERM to the node, which must end without an error.
    fn stop(mut self) {
        let outside = self.0.pid().expect("it runs");
        let children = format!("/proc/{outside}/task/{outside}/children");
        let inside = until("the node's process", || {
            let children = fs::read_to_string(&children).ok()?;
            children.split_whitespace().next()?.parse().ok()
        });
        let pid = Pid::from_raw(inside).expect("not 0");
        kill_process(pid, Signal::TERM).expect("it runs");
        let ended = until("the node's end", || self.0.ended());
        assert!(ended.success(), "{ended}");
    }
}

#[test]
fn the_first_process_of_a_container_stops_on_sigterm() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let node = FirstProcess::start(&data, &[]);
    let running = until("the node's start", || Running::read(&data));
    assert_eq!(running.pid, 1);
    node.stop();
    assert!(!data.join("running.json").exists());
}

fn a_first_process_stops_while_it_waits_for_the_cluster(founder: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let token = founder.json(&["token", "create"]);
    let token = token["token"].as_str().expect("a token");
    // The node that it should join through never answers.
    let silent = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let join = silent.local_addr().expect("bound").to_string();
    let flags = ["--join", &join, "--token", token];
    let node = FirstProcess::start(&folder.path().join("node"), &flags);
    silent.recv(&mut [0; 2_000]).expect("it tries to join");
    node.stop();
}

/// The environment and the arguments of the image.
fn image() -> (Vec<(String, String)>, Vec<String>) {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs this");
    let file = Path::new(&package).join("../deploy/Dockerfile");
    let file = fs::read_to_string(file).expect("a file");
    let lines = |word: &'static str| file.lines().filter_map(move |line| line.strip_prefix(word));
    let set = lines("ENV ").flat_map(str::split_whitespace).map(|set| {
        let (name, value) = set.split_once('=').expect("a value");
        (name.to_owned(), value.to_owned())
    });
    let args = lines("CMD ").next_back().expect("a command");
    (set.collect(), serde_json::from_str(args).expect("JSON"))
}

/// `docker run -p 7443:7443` forwards to an address of the container that is not loopback.
#[test]
fn the_default_command_of_the_image_is_reachable_from_outside() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let (environment, args) = image();
    let mut image = command();
    for (name, value) in environment {
        // Ports of the test instead of the fixed ones.
        image.env(name, value.replace(":7443", ":0").replace(":7444", ":0"));
    }
    image.env("FOLKMOOT_DATA", &data);
    image.env("FOLKMOOT_ADMIN", "127.0.0.1:0");
    let log = fs::File::create(folder.path().join("log")).expect("a file");
    let child = image.args(args).stderr(log).spawn();
    let _node = Process::from(child.expect("the node runs"));
    let at = until("the node's start", || Running::read(&data));
    let port = at.listen.strip_prefix("0.0.0.0:").expect("every address");
    TcpStream::connect(format!("127.0.0.2:{port}")).expect("it listens");
}

/// Sends a GET request to the port for clients; returns the head and the body of the answer.
pub fn https(node: &Node, path: &str) -> (String, String) {
    let status = node.at.get("/v1/status").expect("a status");
    let pin = status["certificate"].as_str().expect("a certificate");
    let trust = Trust::Pinned(pin.parse().expect("a fingerprint"));
    let config = Arc::new(tls::web_client(&trust).expect("a configuration"));
    let name = "localhost".try_into().expect("a name");
    let session = rustls::ClientConnection::new(config, name).expect("a session");
    let socket = TcpStream::connect(&node.at.listen).expect("it listens");
    let mut stream = rustls::StreamOwned::new(session, socket);
    write!(
        stream,
        "GET {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n"
    )
    .expect("sent");
    let mut answer = String::new();
    // Some servers end TLS without a notice; the head says whether the body is complete.
    let _ = stream.read_to_string(&mut answer);
    let (head, body) = answer.split_once("\r\n\r\n").expect("an answer");
    (head.to_lowercase(), body.to_owned())
}

fn a_load_balancer_sees_on_the_client_port_whether_a_node_is_ready(node: &Node) {
    until("the node to be ready", || {
        let (head, body) = https(node, "/readyz");
        match head.split(' ').nth(1) {
            Some("200") => {
                assert_eq!(body, "ready");
                Some(())
            }
            status => {
                assert_eq!(status, Some("503"));
                None
            }
        }
    });
}

/// A machine on which `/etc/hosts` has this line.
fn with_hosts(folder: &Path, line: &str) -> Command {
    let hosts = folder.join(line.replace(' ', "-"));
    fs::write(&hosts, format!("127.0.0.1 localhost\n{line}\n")).expect("a file");
    let mut machine = unshare(&["--mount"]);
    let script = "mount --bind \"$0\" /etc/hosts && exec \"$@\"";
    machine.args(["sh", "-c", script]).arg(hosts);
    machine.arg(command().get_program());
    machine
}

/// Debian's installer writes `127.0.1.1 NAME` into /etc/hosts, so a node resolves its own name to
/// an address at which nobody reaches it.
#[test]
fn nodes_resolve_advertised_names_themselves() {
    let folder = tempfile::tempdir().expect("a folder");
    let (eu, us) = (folder.path().join("eu"), folder.path().join("us"));
    let made = command()
        .args(["init", "--region", "eu", "--data"])
        .arg(&eu)
        .output()
        .expect("the command runs");
    assert!(made.status.success(), "{made:?}");
    let at = |host: &str| Running {
        listen: format!("{host}:0"),
        gossip: format!("{host}:0"),
        ..Running::anywhere()
    };
    // The first start finds free ports.
    let lan = ["--swim", "lan"];
    let mut first = Node::spawn_at(at("127.0.0.2"), command(), &eu, &lan, &[]);
    first.stop();
    let port = |addr: &str| addr.rsplit_once(':').expect("a port").1.to_owned();
    let listen = format!("eu.test:{}", port(&first.at.listen));
    let gossip = format!("eu.test:{}", port(&first.at.gossip));
    let names = ["--advertise", &listen, "--advertise-gossip", &gossip];
    let machine = with_hosts(folder.path(), "127.0.1.1 eu.test");
    let first = Node::spawn_at(
        first.at.clone(),
        machine,
        &eu,
        &[&lan[..], &names].concat(),
        &[],
    );
    let token = first.json(&["token", "create", "--region", "us"]);
    let token = token["token"].as_str().expect("a token");
    let join = ["--region", "us", "--join", &listen, "--token", token];
    let machine = with_hosts(folder.path(), "127.0.0.2 eu.test");
    let second = Node::spawn_at(at("127.0.0.3"), machine, &us, &lan, &join);
    for node in [&first, &second] {
        until("both nodes to see each other", || {
            let seen = node.at.get("/v1/nodes")?;
            let seen = seen["nodes"].as_array()?;
            let alive = seen.iter().filter(|node| node["state"] == "alive").count();
            (alive == 2 && node.at.ready()).then_some(())
        });
    }
    // The second node calls the first one, which is the home of the group.
    let made = second.ask(&["group", "create", "lounge", "--region", "eu"]);
    assert!(made.status.success(), "{made:?}");

    // Clients receive the name, which a certificate can contain, also in web pages.
    let (head, body) = https(&second, "/v1/edges");
    assert!(head.contains("access-control-allow-origin: *"), "{head}");
    let edges: Value = serde_json::from_str(&body).expect("JSON");
    let edges = edges["edges"].as_array().expect("a list");
    let is_named = |edge: &Value| edge["address"] == listen.as_str();
    assert!(edges.iter().any(is_named), "{body}");
}

#[test]
fn a_join_can_be_stopped_and_needs_the_spelling_of_its_region() {
    let cluster = Cluster::start(&["eu"], &["--shards=1"]);
    a_first_process_stops_while_it_waits_for_the_cluster(&cluster.nodes[0]);
    a_region_keeps_the_spelling_of_its_first_node(&cluster.nodes[0]);
}

fn a_region_keeps_the_spelling_of_its_first_node(first: &Node) {
    let token = first.json(&["token", "create"]);
    let folder = tempfile::tempdir().expect("a folder");
    let refused = command()
        .args(["start", "--region", "EU", "--listen", "127.0.0.1:0"])
        .args(["--gossip", "127.0.0.1:0", "--admin", "127.0.0.1:0"])
        .args(["--join", &first.at.listen])
        .args(["--token", token["token"].as_str().expect("a token")])
        .arg("--data")
        .arg(folder.path().join("node"))
        .output()
        .expect("the command runs");
    assert!(!refused.status.success());
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(said.contains("already has the region \"eu\""), "{said}");
    let token = first.json(&["token", "create", "--region", "EU"]);
    let command = token["command"].as_str().expect("a command");
    assert!(command.contains("--region eu "), "{command}");
}

/// Runs a command as a user who may not enter the folder, even if root runs the tests.
fn as_another_user() -> Command {
    let mut other = Command::new("setpriv");
    other.args(["--bounding-set", "-dac_override,-dac_read_search"]);
    match geteuid().is_root() {
        true => other.arg(command().get_program()).stdin(Stdio::null()),
        false => return command(),
    };
    other
}

fn a_missing_permission_is_not_reported_as_a_missing_node(node: &Node) {
    use std::os::unix::fs::PermissionsExt;

    let allow = |path: &Path, mode| {
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).expect("an own file");
    };
    let denied = |args: &[&str]| {
        let output = as_another_user().args(args).arg(&node.data).output();
        let output = output.expect("the command runs");
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(!output.status.success() && said.contains("chown"), "{said}");
    };
    allow(&node.data, 0o000);
    denied(&["node", "verify", "--data"]);
    denied(&["start", "--listen", "127.0.0.1:0", "--data"]);
    denied(&["init", "--data"]);
    allow(&node.data, 0o700);
    // Files that root left in the store are not damage.
    let current = node.data.join("db/data/CURRENT");
    allow(&current, 0o000);
    denied(&["node", "verify", "--data"]);
    allow(&current, 0o600);
}

#[test]
fn a_node_fits_in_with_balancers_and_permissions() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::spawn(command(), &folder.path().join("node"), &[], &[]);
    a_load_balancer_sees_on_the_client_port_whether_a_node_is_ready(&node);
    assert!(node.stop().success(), "{}", node.log());
    a_missing_permission_is_not_reported_as_a_missing_node(&node);
}
