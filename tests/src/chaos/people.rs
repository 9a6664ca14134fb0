//! Publishers: clients in every region, over both transports. Each sends messages to a
//! group of each region again and again, whatever happens, and reads all messages
//! there.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{
    Backoff, Carrier, Client, ClientError, Entries, Group, GroupId, Receipt, Start,
};
use folkmoot_demo::cluster::Cluster;
use folkmoot_demo::regions;
use folkmoot_demo::replay::Dialers;
use serde_json::json;
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use super::ledger::{Lane, Ledger, Outcome};
use super::listeners::Listeners;

/// All nodes know a new group within this time.
const KNOWN: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(200);
const BACKOFF: Backoff = Backoff {
    base: Duration::from_millis(50),
    cap: Duration::from_secs(2),
};
const CARRIERS: [Carrier; 2] = [Carrier::Quic, Carrier::WebSocket];

/// The publishers and their groups.
pub struct People {
    /// One group per region.
    pub groups: Vec<GroupId>,
    /// All pairs of a publisher and a group.
    pub lanes: Vec<Lane>,
    clients: Vec<Client>,
    /// Interval between two messages of a publisher to a group.
    every: Duration,
    stop: watch::Sender<bool>,
    speaking: Vec<JoinHandle<()>>,
    reading: JoinSet<()>,
}

impl People {
    /// Creates the groups, connects all publishers, and starts them.
    ///
    /// # Errors
    /// If a group cannot be created or a publisher cannot join.
    ///
    /// # Panics
    /// If `rate`, the number of messages in a second, is 0.
    pub async fn start(
        cluster: &Cluster,
        ledger: &Arc<Ledger>,
        listeners: &Arc<Listeners>,
        rate: u32,
    ) -> anyhow::Result<Self> {
        let groups = make_groups(cluster, "publishers").await?;
        let lanes = cluster.regions * CARRIERS.len() * groups.len();
        let dialers = Dialers::new(cluster)?;
        let (stop, stopped) = watch::channel(false);
        let mut people = Self {
            groups,
            lanes: Vec::new(),
            clients: Vec::new(),
            every: Duration::from_secs(lanes as u64) / rate,
            stop,
            speaking: Vec::new(),
            reading: JoinSet::new(),
        };
        for region in 0..cluster.regions {
            for (first, carrier) in CARRIERS.into_iter().enumerate() {
                let client = connect(cluster, &dialers, region, first, carrier).await?;
                people.begin(client, ledger, listeners, &stopped).await?;
            }
        }
        Ok(people)
    }

    async fn begin(
        &mut self,
        client: Client,
        ledger: &Arc<Ledger>,
        listeners: &Arc<Listeners>,
        stopped: &watch::Receiver<bool>,
    ) -> anyhow::Result<()> {
        let publisher = self.clients.len();
        for number in 0..self.groups.len() {
            let group = client.group(self.groups[number]);
            let mut entries = come_in(&group, &format!("publisher {publisher}")).await?;
            let listener = listeners.add(format!("publisher {publisher}"), group.id());
            let listeners = Arc::clone(listeners);
            self.reading.spawn(async move {
                while let Some(entry) = entries.next().await {
                    listeners.heard(listener, &entry);
                }
            });
            let lane = Lane {
                publisher,
                group: number,
            };
            self.lanes.push(lane);
            let speaking = speak(group, lane, Arc::clone(ledger), stopped.clone(), self.every);
            self.speaking.push(tokio::spawn(speaking));
        }
        self.clients.push(client);
        Ok(())
    }

    /// Stops sending. Gives up on open messages after `patience`: these stay open in
    /// the ledger.
    pub async fn fall_silent(&mut self, patience: Duration) {
        self.stop.send_replace(true);
        let end = Instant::now() + patience;
        for speaking in &mut self.speaking {
            let left = end.saturating_duration_since(Instant::now());
            if timeout(left, &mut *speaking).await.is_err() {
                speaking.abort();
            }
        }
    }

    /// Disconnects all publishers.
    pub async fn leave(mut self) {
        self.reading.abort_all();
        for client in self.clients {
            client.close().await;
        }
    }
}

/// Creates an open group in each region. Their names begin with `prefix`.
pub(super) async fn make_groups(cluster: &Cluster, prefix: &str) -> anyhow::Result<Vec<GroupId>> {
    let first = cluster
        .members
        .first()
        .context("every cluster has a node")?;
    let mut groups = Vec::new();
    for name in regions::NAMES.iter().take(cluster.regions) {
        let request = json!({
            "name": format!("{prefix}-{name}"),
            "region": name,
            "owner": "warden",
            "nick": "warden",
            "open": true,
        });
        let made = first.place.api.post("/v1/groups", &request).await?;
        let id = made["group"].as_str().context("the group has no id")?;
        groups.push(id.parse()?);
    }
    Ok(groups)
}

async fn connect(
    cluster: &Cluster,
    dialers: &Dialers,
    region: usize,
    first: usize,
    carrier: Carrier,
) -> anyhow::Result<Client> {
    // The publishers of a region use different nodes.
    let (late, early) = cluster
        .of_region(region)
        .split_at(first % cluster.per_region);
    let edges = || early.iter().chain(late);
    let first = early.first().context("every region has a node")?;
    let subject = format!("publisher-{}-{carrier:?}", regions::NAMES[region]);
    let client = dialers
        .builder(carrier)
        .edges(edges().map(|member| member.place.listen.to_string()))
        .backoff(BACKOFF)
        .token(cluster.token(first, &subject).await?)
        .connect()
        .await;
    client.with_context(|| format!("{subject} cannot connect"))
}

/// Joins a group. A new group, or a new member, may reach an edge a moment later.
pub(super) async fn come_in(group: &Group, nick: &str) -> anyhow::Result<Entries> {
    let end = Instant::now() + KNOWN;
    loop {
        let joined = match group.join(nick).await {
            Ok(_) => group.entries_from(Start::Beginning).await,
            Err(error) => Err(error),
        };
        match joined {
            Ok(entries) => return Ok(entries),
            Err(error) if Instant::now() > end => {
                return Err(error).with_context(|| format!("{nick} cannot join"));
            }
            Err(_) => sleep(PAUSE).await,
        }
    }
}

/// Sends messages until it is stopped, then waits for open ones.
async fn speak(
    group: Group,
    lane: Lane,
    ledger: Arc<Ledger>,
    mut stopped: watch::Receiver<bool>,
    every: Duration,
) {
    let mut ticks = interval(every);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut open = JoinSet::new();
    loop {
        tokio::select! {
            biased;
            _ = stopped.changed() => break,
            _ = ticks.tick() => {}
        }
        let (no, text) = ledger.sends(lane);
        match group.submit(text).await {
            Ok(receipt) => {
                open.spawn(settle(receipt, no, Arc::clone(&ledger)));
            }
            Err(error) => ledger.settled(no, outcome_of(error)),
        }
        while open.try_join_next().is_some() {}
    }
    while open.join_next().await.is_some() {}
}

async fn settle(receipt: Receipt, no: usize, ledger: Arc<Ledger>) {
    let outcome = match receipt.await {
        Ok(sent) => Outcome::Acknowledged {
            seq: sent.seq,
            at: Instant::now(),
        },
        Err(error) => outcome_of(error),
    };
    ledger.settled(no, outcome);
}

fn outcome_of(error: ClientError) -> Outcome {
    match error {
        // The message never reached an edge.
        ClientError::Full(_) => Outcome::Refused("the send queue is full".to_owned()),
        ClientError::Fault(fault) if !fault.code.temporary() => Outcome::Refused(fault.to_string()),
        other => Outcome::Unknown(other.to_string()),
    }
}
