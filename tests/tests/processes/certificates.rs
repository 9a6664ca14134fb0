//! Certificates by ACME, from Pebble: the authority that Let's Encrypt makes for tests.

use std::fs;
use std::net::{Ipv6Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpStream, UdpSocket};
use tokio::runtime::Runtime;

use crate::node::{Cluster, Node, Running, command, until};

const ORDERED: &str = "using a new certificate from the authority";
const CONSOLE: &str = "console.localhost";
const BINDING_KEY: &str = "YSBrZXkgb2YgdGhpcnR5LXR3byBieXRlcyBvciBtb3Jl";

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
        Self::start_with(runtime, port, None)
    }

    /// With `company_dns`, it is a company's: it asks that name server, and demands a binding.
    fn start_with(runtime: &Runtime, port: u16, company_dns: Option<SocketAddr>) -> Self {
        folkmoot_outgoing::install_crypto_provider();
        let folder = tempfile::tempdir().expect("a folder");
        let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("made");
        let [api, management] = [(); 2].map(|()| ports::free().expect("a port"));
        let config = json!({ "pebble": {
            "listenAddress": api, "managementListenAddress": management,
            "certificate": "own.crt", "privateKey": "own.key", "httpPort": port, "tlsPort": port,
            "externalAccountBindingRequired": company_dns.is_some(),
            "externalAccountMACKeys": { "customer": BINDING_KEY },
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
            .args(company_dns.map(|at| format!("-dnsserver={at}")))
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

/// Starts a name server that leads all names to this machine, while `knows_names` is set.
fn name_server(runtime: &Runtime, knows_names: Arc<AtomicBool>) -> SocketAddr {
    const HEADER: usize = 12;
    const TYPE_A: [u8; 2] = [0, 1];
    const LOOPBACK: [u8; 16] = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, 1];
    let socket = runtime.block_on(UdpSocket::bind("127.0.0.1:0"));
    let socket = socket.expect("a socket");
    let address = socket.local_addr().expect("an address");
    runtime.spawn(async move {
        let mut query = [0; 512];
        while let Ok((_, from)) = socket.recv_from(&mut query).await {
            let name = query[HEADER..].iter().position(|byte| *byte == 0);
            let kind = HEADER + name.expect("a name") + 1;
            let knows = query[kind..].starts_with(&TYPE_A) && knows_names.load(Ordering::SeqCst);
            let mut answer = query[..kind + 4].to_vec();
            answer[2..HEADER].copy_from_slice(&[0x81, 0x80, 0, 1, 0, knows.into(), 0, 0, 0, 0]);
            if knows {
                answer.extend(LOOPBACK);
            }
            socket.send_to(&answer, from).await.expect("sent");
        }
    });
    address
}

/// The answer of a server whose certificate `root` has signed.
fn get(runtime: &Runtime, root: &str, url: &str) -> Option<String> {
    let root = reqwest::Certificate::from_pem(root.as_bytes()).expect("a certificate");
    let client = reqwest::Client::builder().no_proxy().tls_certs_only([root]);
    let client = client.resolve(CONSOLE, ([127, 0, 0, 1], 0).into());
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
    let reason = "the authority cannot check 127.0.0.1";
    until(reason, || node.log().contains(reason).then_some(()));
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

#[test]
fn a_missing_certificate_or_name_is_reported_until_it_comes() {
    let runtime = Runtime::new().expect("a runtime");
    let front = Front::start(&runtime);
    let knows_console = Arc::<AtomicBool>::default();
    let dns = name_server(&runtime, Arc::clone(&knows_console));
    let authority = Authority::start_with(&runtime, front.port, Some(dns));
    let mut cluster = cluster(&["eu"], &format!("https://127.0.0.1:{}", front.port));
    let node = &mut cluster.nodes[0];
    front.lead_to(node);
    let customer = || {
        let mut program = authority.node();
        program.envs([
            ("FOLKMOOT_CONSOLE", CONSOLE),
            ("FOLKMOOT_ACME_EAB_KID", "customer"),
            ("FOLKMOOT_ACME_EAB_KEY", BINDING_KEY),
        ]);
        program
    };
    let reported = |node: &Node, kind: &str, line: &str| {
        until(kind, || {
            node.at.metric("folkmoot_findings", &[kind])?;
            let (status, text) = node.at.http("GET /readyz", "")?;
            (status == 200 && text.contains(line)).then_some(())
        });
    };

    restart_until(node, authority.node(), "set `acme_eab_kid`");
    reported(node, "certificate_missing", "gets no certificate");

    restart_until(node, customer(), "the certificate lacks names");
    reported(node, "certificate_lacks_name", "lacks console.localhost");
    let first = fingerprint(node);
    restart_until(node, customer(), "the certificate lacks names");
    assert_eq!(
        fingerprint(node),
        first,
        "a failing name costs no certificate"
    );

    knows_console.store(true, Ordering::SeqCst);
    restart_until(node, customer(), ORDERED);
    let at_console = format!("https://{CONSOLE}:{}/livez", front.port);
    assert!(get(&runtime, &authority.root, &at_console).is_some());
    until("no warning", || {
        (node.at.http("GET /readyz", "")?.1 == "ready").then_some(())
    });
}

/// Replaces the ordered certificate by one that is valid, but has most of its time behind it.
/// Returns it.
fn age_certificate(node: &Node) -> String {
    let path = node.data.join("acme-certificate.json");
    let mut stored: Value = serde_json::from_slice(&fs::read(&path).expect("kept")).expect("JSON");
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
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
