//! Nodes as processes, on free ports.

use std::fs;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Output};
use std::time::{Duration, Instant};

use folkmoot_demo::ports;
use folkmoot_demo::supervisor::{Launch, Process};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

/// Maximum time for anything; the tests never check how long it takes.
pub const PATIENCE: Duration = Duration::from_secs(120);

pub fn command() -> Command {
    Command::new(env!("CARGO_BIN_EXE_folkmoot-under-test"))
}

/// The pause before the next look. It grows with the time waited, because a look costs up to 30 ms of
/// a processor that the nodes need.
pub fn pause(waited: Duration) -> Duration {
    (waited / 4).clamp(Duration::from_millis(50), Duration::from_millis(400))
}

/// Waits until `look` returns something.
pub fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let start = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        let waited = start.elapsed();
        assert!(waited < PATIENCE, "{what}: not within {PATIENCE:?}");
        std::thread::sleep(pause(waited));
    }
}

pub fn json(output: &Output) -> Value {
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn owned(flags: &[&str]) -> Vec<String> {
    flags.iter().map(|flag| (*flag).to_owned()).collect()
}

/// The content of `running.json` in a data folder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Running {
    pub pid: u32,
    pub listen: String,
    pub gossip: String,
    pub admin: String,
    /// The file with the key of the admin port. Requests have no key if it does not exist.
    pub key_file: PathBuf,
}

impl Running {
    /// Addresses with port 0, for which a node gets free ports.
    pub fn anywhere() -> Self {
        let anywhere = || "127.0.0.1:0".to_owned();
        Self {
            pid: 0,
            listen: anywhere(),
            gossip: anywhere(),
            admin: anywhere(),
            key_file: PathBuf::new(),
        }
    }

    /// How a node starts at these addresses.
    fn launch(&self, data: &Path, flags: &[&str]) -> Launch {
        let reserved = |addr: &str| {
            let mut addr: SocketAddr = addr.parse().expect("an address");
            // A port that the system chose could go to another test while the node restarts.
            if addr.port() == 0 {
                addr.set_port(ports::free().expect("a port").port());
            }
            addr
        };
        Launch {
            data: data.to_owned(),
            log: data.with_extension("log"),
            listen: reserved(&self.listen),
            gossip: reserved(&self.gossip),
            admin: reserved(&self.admin),
            flags: owned(flags),
        }
    }

    pub fn read(data: &Path) -> Option<Self> {
        let text = fs::read(data.join("running.json")).ok()?;
        let value: Value = serde_json::from_slice(&text).ok()?;
        let text = |key: &str| value[key].as_str().map(str::to_owned);
        Some(Self {
            pid: value["pid"].as_u64()?.try_into().ok()?,
            listen: text("listen")?,
            gossip: text("gossip")?,
            admin: text("admin")?,
            key_file: data.join("admin.key"),
        })
    }

    /// Kills the process with SIGKILL, even if it is not a child of the test.
    pub fn kill(&self) {
        let pid = Pid::from_raw(self.pid.try_into().expect("a pid")).expect("not 0");
        kill_process(pid, Signal::KILL).expect("it runs");
    }

    /// Calls the admin API; returns status and body.
    pub fn http(&self, request: &str, body: &str) -> Option<(u16, String)> {
        let mut stream = TcpStream::connect(&self.admin).ok()?;
        stream.set_read_timeout(Some(PATIENCE)).ok()?;
        let length = body.len();
        let key = fs::read_to_string(&self.key_file).unwrap_or_default();
        write!(
            stream,
            "{request} HTTP/1.1\r\nhost: node\r\nconnection: close\r\ncontent-type: application/json\r\n\
             authorization: Bearer {key}\r\ncontent-length: {length}\r\n\r\n{body}"
        )
        .ok()?;
        let mut answer = String::new();
        stream.read_to_string(&mut answer).ok()?;
        let (head, body) = answer.split_once("\r\n\r\n")?;
        let status = head.split(' ').nth(1)?.parse().ok()?;
        Some((status, body.to_owned()))
    }

    pub fn get(&self, path: &str) -> Option<Value> {
        let (status, body) = self.http(&format!("GET {path}"), "")?;
        (status == 200).then(|| serde_json::from_str(&body).expect("JSON"))
    }

    pub fn ready(&self) -> bool {
        self.http("GET /readyz", "")
            .is_some_and(|(status, _)| status == 200)
    }

    /// The sum of a metric over all series with these labels; `None`: there is no such
    /// series.
    pub fn metric(&self, name: &str, labels: &[&str]) -> Option<f64> {
        let (_, metrics) = self.http("GET /metrics", "")?;
        let series = metrics.lines().filter_map(|line| {
            let rest = line.strip_prefix(name)?;
            let named = rest.starts_with(['{', ' ']) && labels.iter().all(|l| rest.contains(l));
            rest.rsplit(' ').next().filter(|_| named)?.parse().ok()
        });
        series.fold(None, |sum, value: f64| Some(sum.unwrap_or(0.0) + value))
    }

    /// A token for a client.
    pub fn token(&self, subject: &str) -> String {
        let body = format!("{{\"subject\":\"{subject}\"}}");
        let (status, body) = self
            .http("POST /v1/client-token", &body)
            .expect("it answers");
        assert_eq!(status, 200, "{body}");
        let answer: Value = serde_json::from_str(&body).expect("JSON");
        answer["token"].as_str().expect("a token").to_owned()
    }
}

/// The node of a test. Dropping it kills the process.
pub struct Node {
    pub data: PathBuf,
    launch: Launch,
    process: Option<Process>,
    pub at: Running,
}

impl Node {
    /// Starts a node and waits until it answers. Panics if it ends.
    pub fn start(data: &Path, flags: &[&str], once: &[&str]) -> Self {
        Self::spawn(command(), data, flags, once)
    }

    /// Starts a node through `command`, which must become the node, and waits until it answers.
    pub fn spawn(command: Command, data: &Path, flags: &[&str], once: &[&str]) -> Self {
        Self::spawn_at(Running::anywhere(), command, data, flags, once)
    }

    /// Starts a node through `command` with the addresses `at`, and waits until it answers.
    pub fn spawn_at(
        at: Running,
        command: Command,
        data: &Path,
        flags: &[&str],
        once: &[&str],
    ) -> Self {
        Self::launch(at.launch(data, flags), command, once)
    }

    fn launch(launch: Launch, command: Command, once: &[&str]) -> Self {
        let mut node = Self {
            data: launch.data.clone(),
            launch,
            process: None,
            at: Running::anywhere(),
        };
        node.run(command, once);
        node
    }

    fn start_process(&mut self, mut command: Command, once: &[&str]) {
        command
            // Few tests need this port. Those have a flag for it.
            .env("FOLKMOOT_LOCAL_HTTP", "off")
            // In tests, one user writes as much as many.
            .env("FOLKMOOT_SENDS_PER_SECOND", "2000")
            .env("FOLKMOOT_SENDS_BURST", "4000")
            .env("FOLKMOOT_MESSAGES_DAILY_MB", "10000")
            .env("FOLKMOOT_GROUPS_DAILY", "10000");
        let process = self.launch.start(command, &owned(once));
        self.process = Some(process.expect("the node runs"));
    }

    fn run(&mut self, command: Command, once: &[&str]) {
        self.start_process(command, once);
        self.at = until("the node's start", || {
            self.process().must_run().expect("the node runs");
            Running::read(&self.data)
        });
        // The node reports its advertised address, which may belong to a proxy.
        self.at.gossip = self.launch.gossip.to_string();
    }

    fn process(&mut self) -> &mut Process {
        self.process.as_mut().expect("it was started")
    }

    /// The log of the node.
    pub fn log(&self) -> String {
        fs::read_to_string(&self.launch.log).unwrap_or_default()
    }

    /// Kills the node with SIGKILL.
    pub fn kill(&mut self) {
        self.process = None;
    }

    /// Restarts the node with its folder and addresses.
    pub fn again(&mut self) {
        self.again_through(command());
    }

    /// Restarts the node through `command`, which must become the node.
    pub fn again_through(&mut self, command: Command) {
        self.run(command, &[]);
    }

    /// Restarts the node, which must end by itself; returns its output.
    pub fn refuses(&mut self) -> String {
        let before = self.log().len();
        self.start_process(command(), &[]);
        assert!(!self.ended().success());
        self.log()[before..].to_owned()
    }

    /// Restarts the node, and stops it with SIGTERM as soon as it has logged this text.
    pub fn stop_during_start(&mut self, text: &str) -> ExitStatus {
        let before = self.log().len();
        self.start_process(command(), &[]);
        // The rest of a start is shorter than a pause of `until`.
        let end = Instant::now() + PATIENCE;
        while !self.log()[before..].contains(text) {
            assert!(Instant::now() < end, "the log lacks {text:?}");
            self.process().must_run().expect("the node runs");
            std::thread::sleep(Duration::from_millis(1));
        }
        self.stop()
    }

    /// Stops the node with SIGTERM; returns its exit status.
    pub fn stop(&mut self) -> ExitStatus {
        self.process().signal(Signal::TERM).expect("it runs");
        self.ended()
    }

    /// Whether the node has ended by itself.
    pub fn has_ended(&mut self) -> bool {
        self.process().ended().is_some()
    }

    /// Waits until the node ends by itself.
    pub fn ended(&mut self) -> ExitStatus {
        until("the node's end", || self.process().ended())
    }

    /// Runs a `folkmoot` command against this node.
    pub fn ask(&self, args: &[&str]) -> Output {
        command()
            .args(["--json", "--at-admin", &self.at.admin])
            .args(args)
            .output()
            .expect("the command runs")
    }

    pub fn json(&self, args: &[&str]) -> Value {
        json(&self.ask(args))
    }

    /// The log of a group from its folder, as lines of JSON.
    pub fn offline(&self, group: &str) -> String {
        let output = command()
            .args(["--json", "log", group, "--data"])
            .arg(&self.data)
            .output()
            .expect("the command runs");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{said}");
        String::from_utf8(output.stdout).expect("UTF-8")
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            eprintln!("--- {}\n{}", self.data.display(), self.log());
        }
    }
}

/// The nodes of one cluster. All run and know each other.
pub struct Cluster {
    pub nodes: Vec<Node>,
    folder: tempfile::TempDir,
}

/// Flags for the survival goal.
const GOALS: [&str; 2] = ["--survival-goal", "--voters"];

impl Cluster {
    /// Starts one node for each of these regions, in this order.
    pub fn start(regions: &[&str], flags: &[&str]) -> Self {
        Self::start_at(regions, |_| (Running::anywhere(), owned(flags)))
    }

    /// Starts one node for each region. `of` returns the addresses and the flags of each node.
    pub fn start_at(regions: &[&str], of: impl Fn(usize) -> (Running, Vec<String>)) -> Self {
        Self::start_through(command, regions, of)
    }

    /// Starts one node for each region, with the addresses and flags from `of`. `command` returns
    /// the program that creates the cluster or becomes a node.
    pub fn start_through(
        command: impl Fn() -> Command,
        regions: &[&str],
        of: impl Fn(usize) -> (Running, Vec<String>),
    ) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let mut cluster = Self {
            nodes: Vec::new(),
            folder,
        };
        for (place, region) in regions.iter().enumerate() {
            let (at, flags) = of(place);
            let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
            cluster.add(&command, region, at, &flags);
        }
        for node in &cluster.nodes {
            until("everybody known to everybody", || {
                let seen = node.at.get("/v1/nodes")?;
                let seen = seen["nodes"].as_array()?;
                let alive = seen.iter().filter(|node| node["state"] == "alive").count();
                (alive == regions.len() && node.at.ready()).then_some(())
            });
        }
        cluster
    }

    /// Starts one more node.
    pub fn join(&mut self, region: &str, flags: &[&str]) -> &Node {
        self.add(command, region, Running::anywhere(), flags);
        &self.nodes[self.nodes.len() - 1]
    }

    fn add(&mut self, command: impl Fn() -> Command, region: &str, at: Running, flags: &[&str]) {
        let number = self.nodes.len() + 1;
        let data = self.folder.path().join(format!("{region}-{number}"));
        // Without these flags, one voter per region is enough.
        let says = |flag: &&str| GOALS.iter().any(|goal| flag.starts_with(goal));
        let goal: &[&str] = match flags.iter().any(says) {
            true => &[],
            false => &["--survival-goal", "node"],
        };
        // Several shards, so that effects, lists and failovers span more than one.
        let shards: &[&str] = match flags.iter().any(|flag| flag.starts_with("--shards")) {
            true => &[],
            false => &["--shards=4"],
        };
        let flags = [&["--region", region, "--swim", "lan"], goal, shards, flags].concat();
        let launch = at.launch(&data, &flags);
        let node = match self.nodes.first() {
            None => {
                launch.init(command()).expect("a cluster");
                Node::launch(launch, command(), &[])
            }
            Some(first) => {
                let token = first.json(&["token", "create", "--region", region]);
                let token = token["token"].as_str().expect("a token").to_owned();
                // Join by host name, as most users do.
                let port = first.at.listen.rsplit_once(':').expect("a port").1;
                let join = format!("localhost:{port}");
                let once = ["--join", &join, "--token", &token];
                Node::launch(launch, command(), &once)
            }
        };
        self.nodes.push(node);
    }
}
