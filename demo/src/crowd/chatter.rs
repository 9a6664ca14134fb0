//! The members of the large group that have clients. Some send messages; all read, each at
//! its own pace.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_client::{Carrier, Client, Group, Start};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

use super::Crowd;
use crate::regions;

/// Number of members with clients, in all regions together.
const CLIENTS: usize = 240;
/// Number of members with clients that also send messages.
const SENDERS: usize = 24;
/// Time between two messages.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(200);
/// Number of clients that connect concurrently.
const CONNECTING: usize = 12;
/// Shortest time after which a member reads new messages, in milliseconds.
const READ_AFTER_MIN: u64 = 500;
/// Range of the random delay that is added to [`READ_AFTER_MIN`], in milliseconds.
const READ_AFTER_SPREAD: u64 = 12_000;

impl Crowd {
    pub(super) async fn chat(self: Arc<Self>, lines: Vec<String>) -> anyhow::Result<()> {
        let mut clients: Vec<Client> = Vec::with_capacity(CLIENTS);
        while clients.len() < CLIENTS {
            let mut connecting = JoinSet::new();
            for number in clients.len()..(clients.len() + CONNECTING).min(CLIENTS) {
                let crowd = Arc::clone(&self);
                connecting.spawn(async move { crowd.connect(number).await });
            }
            while let Some(client) = connecting.join_next().await {
                clients.push(client.context("a client stopped while it connected")??);
            }
        }
        let first = clients.first().context("the large group has no clients")?;
        let head = Arc::new(AtomicU64::new(0));
        let mut reading = JoinSet::new();
        reading.spawn(watch_head(first.group(self.group), Arc::clone(&head)));
        for (number, client) in clients.iter().enumerate() {
            reading.spawn(read(
                client.group(self.group),
                Arc::clone(&head),
                number as u64,
            ));
        }
        if lines.is_empty() {
            bail!("there are no messages for the large group");
        }
        let senders: Vec<Group> = clients
            .iter()
            .take(SENDERS)
            .map(|client| client.group(self.group))
            .collect();
        let mut ticks = interval(MESSAGE_INTERVAL);
        for (number, line) in lines.iter().cycle().enumerate() {
            ticks.tick().await;
            let sender = &senders[random(number as u64) as usize % senders.len()];
            // Do not wait for the outcome: the client repeats a message until it is
            // committed, and keeps the order.
            drop(sender.submit(line.as_str()).await?);
        }
        Ok(())
    }

    async fn connect(&self, number: usize) -> anyhow::Result<Client> {
        let region = number % self.cluster.regions;
        let name = format!("{}-{number}", regions::NAMES[region]);
        let subject = format!("crowd-{name}");
        let carrier = [Carrier::Quic, Carrier::WebSocket][number / self.cluster.regions % 2];
        let builder = self
            .dialers
            .builder_in(&self.cluster, region, carrier, &subject);
        let client = builder.await?.connect().await;
        let client = client.with_context(|| format!("connecting {name}"))?;
        let joined = client.group(self.group).join(name.as_str()).await;
        joined.with_context(|| format!("{name} could not join the large group"))?;
        Ok(client)
    }
}

/// Stores the number of the newest entry in `head`.
async fn watch_head(group: Group, head: Arc<AtomicU64>) -> anyhow::Result<()> {
    let mut entries = group.entries_from(Start::Recent(0)).await?;
    while let Some(entry) = entries.next().await {
        head.store(entry.seq(), Ordering::Relaxed);
    }
    Ok(())
}

/// Marks new entries as read from time to time.
async fn read(group: Group, head: Arc<AtomicU64>, number: u64) -> anyhow::Result<()> {
    let mut read = 0;
    for time in 0..=u64::MAX {
        let pause = READ_AFTER_MIN + random(number << 32 | time) % READ_AFTER_SPREAD;
        sleep(Duration::from_millis(pause)).await;
        let head = head.load(Ordering::Relaxed);
        // In a distant region, the newest entry may not have arrived yet. The next attempt
        // marks it.
        if head > read && group.mark_read(head).await.is_ok() {
            read = head;
        }
    }
    Ok(())
}

/// A pseudo-random number that depends only on `number` (splitmix64).
fn random(number: u64) -> u64 {
    let mut mixed = number.wrapping_add(0x9e37_79b9_7f4a_7c15);
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}
