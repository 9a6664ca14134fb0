//! Certificates by ACME, from Pebble: the authority that Let's Encrypt makes for tests.

use std::fs;
use std::net::{Ipv6Addr, TcpListener};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;

use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::copy_bidirectional;
use tokio::net::TcpStream;
use tokio::runtime::Runtime;

use crate::node::{Cluster, Node, Running, command, until};

const ORDERED: &str = "using a new certificate from the authority";

/// The port of `url`, where the authority checks. Like DNS, it leads to a node of its choice.
struct Front {
    port: u16,
    target: Arc<Mutex<String>>,
}

impl Front {
    fn start(runtime: &Runtime) -> Self {
        let first = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = first.local_addr().expect("bound").port();
        // `localhost` may have this address too.
        let second = TcpListener::bind((Ipv6Addr::LOCALHOST, port));
        let target = Arc::<Mutex<String>>::default();
        for listener in [Ok(first), second].into_iter().flatten() {
            listener.set_nonblocking(true).expect("a socket");
            let target = Arc::clone(&target);
            runtime.spawn(async move {
                let listener = tokio::net::TcpListener::from_std(listener).expect("a socket");
                while let Ok((mut near, _)) = listener.accept().await {
                    let target = target.lock().clone();
                    tokio::spawn(async move {
                        let mut far = TcpStream::connect(target).await?;
                        copy_bidirectional(&mut near, &mut far).await
                    });
                }
            });
        }
        Self { port, target }
    }

    fn lead_to(&self, node: &Node) {
        self.target.lock().clone_from(&node.at.listen);
    }
}

/// Pebble. Dropping it ends the process.
struct Authority {
    process: Process,
    folder: TempDir,
    directory: String,
    /// The certificate that signs what it issues.
    root: String,
}

impl Authority {
    /// Starts an authority that checks names at `port`.
    fn start(runtime: &Runtime, port: u16) -> Self {
        let _ = rustls::crypto::ring::default_provider().install_default();
        let folder = tempfile::tempdir().expect("a folder");
        let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("made");
        let [api, management] = [(); 2].map(|()| ports::free().expect("a port"));
        let config = json!({ "pebble": {
            "listenAddress": api, "managementListenAddress": management,
            "certificate": "own.crt", "privateKey": "own.key", "httpPort": port, "tlsPort": port,
        }});
        for (name, content) in [
            ("own.crt", own.cert.pem()),
            ("own.key", own.signing_key.serialize_pem()),
            ("pebble.json", config.to_string()),
        ] {
            fs::write(folder.path().join(name), content).expect("written");
        }
        let child = Command::new("pebble")
            .args(["-config", "pebble.json"])
            .current_dir(folder.path())
            .env("PEBBLE_VA_NOSLEEP", "1")
            .env("PEBBLE_WFE_NONCEREJECT", "0")
            .env("PEBBLE_AUTHZREUSE", "0")
            .stdout(Stdio::null())
            .spawn()
            .expect("Pebble runs: install it with `make deps-acme`");
        let mut authority = Self {
            process: child.into(),
            folder,
            directory: format!("https://{api}/dir"),
            root: String::new(),
        };
        let get = |url: &str| get(runtime, &own.cert.pem(), url);
        authority.root = until("Pebble's root", || {
            assert_eq!(authority.process.ended(), None);
            get(&authority.directory)?;
            get(&format!("https://{management}/roots/0"))
        });
        authority
    }

    fn ca(&self) -> PathBuf {
        self.folder.path().join("own.crt")
    }

    /// The program as a node that orders here.
    fn node(&self) -> Command {
        let mut node = command();
        node.env("FOLKMOOT_ACME", &self.directory)
            .env("FOLKMOOT_ACME_CA", self.ca());
        node
    }
}

/// The answer of a server whose certificate `root` has signed.
fn get(runtime: &Runtime, root: &str, url: &str) -> Option<String> {
    let root = reqwest::Certificate::from_pem(root.as_bytes()).expect("a certificate");
    let client = reqwest::Client::builder().no_proxy().tls_certs_only([root]);
    runtime.block_on(async {
        let client = client.build().expect("a client");
        client.get(url).send().await.ok()?.text().await.ok()
    })
}

fn without_acme() -> Command {
    let mut node = command();
    node.env("FOLKMOOT_ACME", "off");
    node
}

fn cluster(regions: &[&str], url: &str) -> Cluster {
    let flags = vec!["--url".to_owned(), url.to_owned()];
    Cluster::start_through(without_acme, regions, |_| {
        (Running::anywhere(), flags.clone())
    })
}

/// Restarts a node, and waits until it logs `text` once more.
fn restart_until(node: &mut Node, program: Command, text: &str) {
    assert!(node.stop().success());
    let before = node.log().matches(text).count();
    node.again_through(program);
    until(text, || {
        (node.log().matches(text).count() > before).then_some(())
    });
}

fn fingerprint(node: &Node) -> Value {
    until("the status", || node.at.get("/v1/status"))["certificate"].clone()
}

#[test]
fn each_node_gets_a_certificate_although_the_authority_reaches_another_node() {
    let runtime = Runtime::new().expect("a runtime");
    let front = Front::start(&runtime);
    let authority = Authority::start(&runtime, front.port);
    let url = format!("https://localhost:{}", front.port);
    let mut cluster = cluster(&["eu", "us"], &url);
    let livez = || get(&runtime, &authority.root, &format!("{url}/livez"));
    for (ordering, other) in [(1, 0), (0, 1)] {
        front.lead_to(&cluster.nodes[ordering]);
        assert_eq!(livez(), None, "a self-signed certificate");
        front.lead_to(&cluster.nodes[other]);
        restart_until(&mut cluster.nodes[ordering], authority.node(), ORDERED);
        front.lead_to(&cluster.nodes[ordering]);
        assert_eq!(livez().as_deref(), Some("ok"));
    }
}

#[test]
fn a_certificate_for_an_address_is_kept_and_renewed_and_failures_are_explained() {
    let runtime = Runtime::new().expect("a runtime");
    let front = Front::start(&runtime);
    let authority = Authority::start(&runtime, front.port);
    let url = format!("https://127.0.0.1:{}", front.port);
    let mut cluster = cluster(&["eu"], &url);
    let node = &mut cluster.nodes[0];

    // The port leads nowhere yet.
    restart_until(node, authority.node(), "Browsers will say");
    assert!(node.log().contains("the authority cannot check 127.0.0.1"));
    let own = fs::read_to_string(node.data.join("edge.crt")).expect("a certificate");
    front.lead_to(node);
    let livez = |root: &str| get(&runtime, root, &format!("{url}/livez"));
    assert_eq!(livez(&own).as_deref(), Some("ok"));

    restart_until(node, authority.node(), ORDERED);
    let first = fingerprint(node);
    restart_until(node, authority.node(), "node started");
    assert_eq!(fingerprint(node), first);

    age_certificate(node);
    restart_until(node, authority.node(), ORDERED);
    assert_ne!(fingerprint(node), first);
    assert_eq!(livez(&authority.root).as_deref(), Some("ok"));

    let aged = age_certificate(node);
    let mut without_internet = authority.node();
    without_internet.env("FOLKMOOT_ACME", format!("{url}/directory"));
    front.target.lock().clear();
    restart_until(node, without_internet, "ordering a certificate");
    until("the failure", || {
        (node.log().matches("tries again in 2 minutes").count() == 2).then_some(())
    });
    front.lead_to(node);
    assert_eq!(livez(&aged).as_deref(), Some("ok"));
}

/// Replaces the ordered certificate by one that is valid, but has most of its time behind it.
/// Returns it.
fn age_certificate(node: &Node) -> String {
    let path = node.data.join("acme-certificate.json");
    let mut stored: Value = serde_json::from_slice(&fs::read(&path).expect("kept")).expect("JSON");
    let key = rcgen::KeyPair::generate().expect("a key");
    let mut params = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).expect("a name");
    params.not_before = rcgen::date_time_ymd(1971, 1, 1);
    params.not_after =
        (std::time::SystemTime::now() + std::time::Duration::from_secs(86_400)).into();
    let chain = params.self_signed(&key).expect("signed").pem();
    stored["chain"] = chain.clone().into();
    stored["key"] = key.serialize_pem().into();
    fs::write(path, stored.to_string()).expect("written");
    chain
}
