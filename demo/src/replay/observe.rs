//! The observers: one client in each region that reads every group. They sign in as the
//! bridge, which owns all groups, so they need not join and add nothing to the logs.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_client::{Carrier, Client, Start};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::{BRIDGE_SUBJECT, Replay};
use crate::regions;

/// Time in which a new group must be readable in all regions.
const GROUP_READABLE: Duration = Duration::from_secs(30);
/// Time between two attempts.
const PAUSE: Duration = Duration::from_millis(200);

/// The observers.
pub struct Observers {
    clients: Vec<Client>,
    /// The seq of the last entry that was read, by region and group.
    seen: Arc<Vec<Vec<AtomicU64>>>,
    readers: JoinSet<()>,
}

impl Observers {
    /// Connects the observers and starts to read.
    pub async fn start(replay: &Arc<Replay>) -> anyhow::Result<Self> {
        let cluster = &replay.cluster;
        let none = || {
            (0..replay.groups.len())
                .map(|_| AtomicU64::new(0))
                .collect()
        };
        let seen: Arc<Vec<Vec<AtomicU64>>> =
            Arc::new((0..cluster.regions).map(|_| none()).collect());
        let mut clients = Vec::new();
        let mut readers = JoinSet::new();
        for region in 0..cluster.regions {
            let carrier = [Carrier::Quic, Carrier::WebSocket][region % 2];
            let edges = cluster.of_region(region);
            let first = edges.first().context("a region has nodes")?;
            let client = replay
                .dialers
                .builder(carrier)
                .edges(edges.iter().map(|member| member.place.listen.to_string()))
                .token(cluster.token(first, BRIDGE_SUBJECT).await?)
                .connect()
                .await
                .with_context(|| {
                    format!("connecting the observer in {}", regions::NAMES[region])
                })?;
            if client.user() != replay.bridge {
                bail!(
                    "the user `{BRIDGE_SUBJECT}` has another id in {}",
                    regions::NAMES[region]
                );
            }
            for number in 0..replay.groups.len() {
                let mut entries = open(replay, &client, number).await?;
                let replay = Arc::clone(replay);
                let seen = Arc::clone(&seen);
                readers.spawn(async move {
                    while let Some(entry) = entries.next().await {
                        if entry.seq() > 1 {
                            replay.delays.delivered(number, entry.seq(), region);
                        }
                        replay.delivered[region].fetch_add(1, Ordering::Relaxed);
                        seen[region][number].store(entry.seq(), Ordering::Relaxed);
                        if let Some(listen) = &replay.listen {
                            listen(region, number, &entry);
                        }
                    }
                });
            }
            clients.push(client);
        }
        Ok(Self {
            clients,
            seen,
            readers,
        })
    }

    /// The observer in a region. It can also send messages as the bridge.
    pub fn client(&self, region: usize) -> Client {
        self.clients[region].clone()
    }

    /// Waits until every observer has read all entries of all groups.
    pub async fn all_seen(&self, replay: &Replay, within: Duration) -> anyhow::Result<()> {
        let deadline = Instant::now() + within;
        loop {
            let mut missing = None;
            for (region, seen) in self.seen.iter().enumerate() {
                for (group, seen) in replay.groups.iter().zip(seen) {
                    let seen = seen.load(Ordering::Relaxed);
                    if seen < group.entries() {
                        missing = Some(format!(
                            "the observer in {} has read only {seen} of {} entries of {}",
                            regions::NAMES[region],
                            group.entries(),
                            group.name
                        ));
                    }
                }
            }
            match missing {
                None => return Ok(()),
                Some(missing) if Instant::now() > deadline => bail!("{missing}"),
                Some(_) => sleep(PAUSE).await,
            }
        }
    }

    /// Disconnects the observers.
    pub async fn close(mut self) {
        self.readers.abort_all();
        for client in self.clients {
            client.close().await;
        }
    }
}

/// Starts to read a group. Retries on errors, because a new group can take a moment to become known
/// in another region.
async fn open(
    replay: &Replay,
    client: &Client,
    number: usize,
) -> anyhow::Result<folkmoot_client::Entries> {
    let group = &replay.groups[number];
    let deadline = Instant::now() + GROUP_READABLE;
    loop {
        match client.group(group.id).entries_from(Start::Beginning).await {
            Ok(entries) => return Ok(entries),
            Err(error) if Instant::now() > deadline => {
                return Err(error).with_context(|| format!("reading {}", group.name));
            }
            Err(_) => sleep(PAUSE).await,
        }
    }
}
