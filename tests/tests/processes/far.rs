//! A cluster of three regions with wide-area delays between them, and its users.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_client::{Carrier, Client, Entries, Group, GroupId};
use folkmoot_demo::ports;
use folkmoot_demo::wan::{Carried, Proxy, Wan};
use tokio::runtime::Runtime;
use tokio::time::timeout;

use super::node::{Cluster, Node, Running};
use super::people::connect;

pub const REGIONS: [&str; 3] = ["eu", "us", "ap"];
pub const EU: usize = 0;
pub const US: usize = 1;
pub const AP: usize = 2;
/// Maximum time for an expected event.
pub const PATIENCE: Duration = Duration::from_secs(60);

/// The addresses of a node, and the simulated network in front of it.
pub struct Site {
    at: Running,
    proxies: [Proxy; 2],
}

async fn site(wan: &Arc<Wan>, region: usize) -> Site {
    let free = || ports::free().expect("a port");
    let (listen, gossip, admin) = (free(), free(), free());
    wan.place(listen, region);
    wan.place(gossip, region);
    let quic = wan.proxy(Carried::Quic, region, listen).await;
    let packets = wan.proxy(Carried::Gossip, region, gossip).await;
    Site {
        at: Running {
            listen: listen.to_string(),
            gossip: gossip.to_string(),
            admin: admin.to_string(),
            ..Running::anywhere()
        },
        proxies: [quic.expect("a socket"), packets.expect("a socket")],
    }
}

/// A user who is connected to a node and has the group open.
pub struct Person {
    pub client: Client,
    pub group: Group,
    entries: Entries,
}

impl Person {
    pub async fn new(node: &Node, nick: &str, id: GroupId) -> Self {
        let client = connect(node, nick, Carrier::Quic).await;
        let group = client.group(id);
        group.join(nick).await.expect("joined");
        let entries = group.entries().await.expect("active");
        Self {
            client,
            group,
            entries,
        }
    }

    /// Sends a message, and waits until it is committed.
    pub async fn say(&self, text: &str) {
        let said = timeout(PATIENCE, self.group.send(text)).await;
        said.expect("in time").expect("committed");
    }

    pub async fn hears(&mut self, text: &str) {
        loop {
            let entry = timeout(PATIENCE, self.entries.next()).await;
            let entry = entry.unwrap_or_else(|_| panic!("{text:?} is not heard"));
            if entry.expect("an entry").text().as_deref() == Some(text) {
                return;
            }
        }
    }
}

/// One node in each region, with the simulated networks in front of them for as long as
/// they are kept.
pub fn cluster(runtime: &Runtime, wan: &Arc<Wan>, flags: &[&str]) -> (Cluster, Vec<Site>) {
    let sites: Vec<Site> = runtime.block_on(async {
        let mut sites = Vec::new();
        for region in 0..REGIONS.len() {
            sites.push(site(wan, region).await);
        }
        sites
    });
    let cluster = Cluster::start_at(&REGIONS, |place| {
        let Site { at, proxies } = &sites[place];
        let mut flags: Vec<String> = flags.iter().map(|flag| (*flag).to_owned()).collect();
        flags.push(format!("--advertise={}", proxies[0].addr()));
        flags.push(format!("--advertise-gossip={}", proxies[1].addr()));
        (at.clone(), flags)
    });
    (cluster, sites)
}
