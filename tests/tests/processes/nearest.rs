//! Clients that know only the cluster's DNS name use the nearest region, and another one when it
//! dies.

use std::path::Path;
use std::time::{Duration, Instant};

use folkmoot_client::Client;
use hickory_proto::rr::RecordType;

use super::dns::{LOCATIONS, ZONE, answers};
use super::networks::{Site, build};
use super::node::{Node, Running, command, until};
use super::people::runtime;
use super::roaming::run_alone;
use super::survival::spread;

const REGIONS: [&str; 3] = ["eu", "us", "ap"];
/// This variable is set inside the namespaces: the folder of the test.
const FOLDER: &str = "FOLKMOOT_TEST_FOLDER";
/// Clients in each network.
const CLIENTS: usize = 2;

mod full_size {
    use super::*;

    /// Runs itself again in namespaces of its own.
    #[test]
    fn each_network_uses_its_nearest_region_while_that_lives() {
        if let Some(folder) = std::env::var_os(FOLDER) {
            return inside(folder.as_ref());
        }
        let this = std::env::current_exe().expect("the path of this program");
        let folder = tempfile::tempdir().expect("a folder");
        let done = run_alone("networks.sh")
            .arg(folder.path())
            .arg(this)
            .arg("nearest::full_size::each_network_uses_its_nearest_region_while_that_lives")
            .env(FOLDER, folder.path())
            .output();
        let done = done.expect("unshare runs");
        assert!(
            done.status.success(),
            "{}{}",
            String::from_utf8_lossy(&done.stdout),
            String::from_utf8_lossy(&done.stderr)
        );
    }
}

/// Starts the node of a region.
fn start(folder: &Path, site: Site, first: Option<&Node>) -> Node {
    let region = REGIONS[site.region()];
    let data = folder.join(region);
    let at = Running {
        listen: format!("{}:7443", site.inside()),
        gossip: format!("{}:7444", site.inside()),
        admin: format!("{}:7445", site.outside()),
        ..Running::anywhere()
    };
    let mut flags = vec!["--region", region, "--swim", "lan", "--shards", "2"];
    flags.extend(["--dns", "0.0.0.0:53", "--dns-zone", ZONE]);
    flags.extend(["--location", LOCATIONS[site.region()]]);
    let Some(first) = first else {
        let mut made = command();
        made.arg("init").arg("--data").arg(&data).args(&flags);
        let made = made.output().expect("the command runs");
        assert!(made.status.success(), "{made:?}");
        return Node::spawn_at(at, site.command(&command()), &data, &flags, &[]);
    };
    // All nodes have one certificate, as with a DNS name for all of them.
    let file = |name: &str| first.data.join(name).display().to_string();
    let (certificate, key) = (file("edge.crt"), file("edge.key"));
    flags.extend(["--certificate", &certificate, "--certificate-key", &key]);
    // A command would not read the key of a node in another network.
    let answer = first.at.http("POST /v1/tokens", r#"{"region": ""}"#);
    let (_, body) = answer.expect("an answer");
    let token: serde_json::Value = serde_json::from_str(&body).expect("JSON");
    let token = token["token"].as_str().expect("a token").to_owned();
    let once = ["--join", &first.at.listen, "--token", &token];
    Node::spawn_at(at, site.command(&command()), &data, &flags, &once)
}

/// Sessions at each living node, as `node` knows them.
fn sessions(node: &Node) -> Option<Vec<u64>> {
    let nodes = node.at.get("/v1/nodes")?;
    let nodes = nodes["nodes"].as_array()?.iter();
    let alive = nodes.filter(|node| node["state"] == "alive");
    alive.map(|node| node["sessions"].as_u64()).collect()
}

fn inside(folder: &Path) {
    let sites = build();
    let mut nodes: Vec<Node> = Vec::new();
    for site in &sites[..REGIONS.len()] {
        nodes.push(start(folder, *site, nodes.first()));
    }
    for node in &nodes {
        spread(node);
    }
    let status = nodes[0].at.get("/v1/status").expect("a status");
    let certificate = status["certificate"].as_str().expect("a certificate");
    for (number, site) in sites[REGIONS.len()..].iter().enumerate() {
        for client in 0..CLIENTS {
            let token = nodes[0].at.token(&format!("user-{number}-{client}"));
            let (site, certificate) = (*site, certificate.to_owned());
            std::thread::spawn(move || chat(site, &certificate, token));
        }
    }
    let all = CLIENTS as u64;
    until("each client at its nearest region", || {
        (sessions(&nodes[0])? == [all; 3]).then_some(())
    });
    // The nodes tell each other what the clients measured.
    let leads_to = |server: Site, client: Site, region: usize| {
        let nearest = sites[region].inside().to_string();
        until("the nearest region of the network", || {
            let server = format!("{}:53", server.outside());
            let found = answers(&server, RecordType::A, Some(client.inside()))?;
            (found == [nearest.clone()]).then_some(())
        });
    };
    for client in &sites[REGIONS.len()..] {
        for server in &sites[..REGIONS.len()] {
            leads_to(*server, *client, client.region());
        }
    }

    let killed = Instant::now();
    nodes[0].kill();
    leads_to(sites[1], sites[REGIONS.len()], 1);
    println!("no answer has the dead region after {:?}", killed.elapsed());
    until("all clients in the other regions", || {
        let living = sessions(&nodes[1])?;
        (living.len() == 2 && living.iter().sum::<u64>() == 3 * all).then_some(())
    });
    println!(
        "all clients are in other regions after {:?}",
        killed.elapsed()
    );
}

/// Keeps a client connected that knows only the name.
fn chat(site: Site, certificate: &str, token: String) {
    site.enter();
    runtime().block_on(async {
        let client = Client::builder()
            .cluster(ZONE.trim_end_matches('.'))
            .trust_fingerprint(certificate)
            .token(token)
            .connect_deadline(Duration::from_secs(60))
            .connect()
            .await
            .expect("a session");
        let mut events = client.events();
        while let Some(event) = events.next().await {
            println!("{site:?}: {event:?}");
        }
    });
}
