//! From an edge to its clients: the product's edge with its windows, encoding and
//! queues, which receives the recorded pushes of a node. All clients with the group
//! open receive the same bytes, and so do all others, so one client of each kind is
//! enough.

mod client;
mod node;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use folkmoot_edge::{Auth, Edge, EdgeOptions, Grant, SigningKey, issue};
use folkmoot_ports::EdgePort;
use folkmoot_wire::proto::{Head, Resume};
use serde::Serialize;
use tokio::time::{Instant, sleep, sleep_until};

use super::follow::{Arrivals, group};
use super::home::START_MS;
use client::{Client, Got};
use node::OneGroup;

const SECRET: [u8; 32] = [5; 32];
/// After this time, the last window has closed and the last bump is sent.
const DRAIN: Duration = Duration::from_secs(3);

/// The traffic to one client, at one message rate.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Figures {
    pub(super) per_s: u32,
    pub(super) messages: u32,
    /// With the group open, per message.
    pub(super) active_frames: f64,
    pub(super) active_bytes: f64,
    /// Without the group open, per message...
    pub(super) bump_frames: f64,
    pub(super) bump_bytes: f64,
    /// ...and per bump.
    pub(super) bump_size: f64,
}

pub(super) fn measure(per_s: u32, messages: u32, arrivals: &Arrivals) -> anyhow::Result<Figures> {
    let got = replay(arrivals, &[true, false])?;
    let (active, passive) = (got[0], got[1]);
    ensure!(
        active.entries == u64::from(messages),
        "some entries were not delivered"
    );
    let per = |count: u64| count as f64 / f64::from(messages);
    Ok(Figures {
        per_s,
        messages,
        active_frames: per(active.frames),
        active_bytes: per(active.bytes),
        bump_frames: per(passive.frames),
        bump_bytes: per(passive.bytes),
        bump_size: passive.bytes as f64 / passive.bumps.max(1) as f64,
    })
}

/// The traffic to clients for these pushes, with the group open or not.
fn replay(arrivals: &Arrivals, open: &[bool]) -> anyhow::Result<Vec<Got>> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()?;
    runtime.block_on(run(arrivals, open))
}

async fn run(arrivals: &Arrivals, open: &[bool]) -> anyhow::Result<Vec<Got>> {
    let head = before(arrivals)?;
    let resume = Resume {
        group: group().to_bytes(),
        seq: head.seq,
        chain: head.chain.clone(),
        ..Resume::default()
    };
    let auth = Auth::new("app", "folkmoot").with_hs256("k", &SECRET);
    let cluster_port = Arc::new(OneGroup::new(group(), head));
    let mut options = EdgeOptions::default();
    // One session stands for those of a large group.
    options.window.per_session = options.window.time;
    let edge = Edge::new(cluster_port, auth, options);
    let mut clients = Vec::new();
    for (n, open) in open.iter().enumerate() {
        let active = open.then(|| resume.clone()).into_iter().collect();
        clients.push(Client::connect(&edge, token(n as u32 + 1)?, active).await?);
    }
    // Bumps from the start of the session do not count.
    sleep(DRAIN).await;
    for client in &mut clients {
        client.got()?;
    }
    let begun = Instant::now();
    for (after, pushes) in arrivals {
        sleep_until(begun + *after).await;
        edge.publish(pushes);
    }
    sleep(DRAIN).await;
    clients.iter_mut().map(Client::got).collect()
}

/// The head of the group before the first push.
fn before(arrivals: &Arrivals) -> anyhow::Result<Head> {
    let mut pushes = arrivals.iter().flat_map(|(_, pushes)| pushes);
    let first = pushes.find(|push| push.covers.is_some());
    let first = first.context("nothing arrived")?;
    let covers = first.covers.unwrap_or_default();
    Ok(Head {
        seq: covers.from - 1,
        chain: first.chain_before.clone(),
        version: 1,
        ..first.head.clone().unwrap_or_default()
    })
}

fn token(subject: u32) -> anyhow::Result<String> {
    let grant = Grant {
        subject: &subject.to_string(),
        issuer: "app",
        audience: "folkmoot",
        expires_ms: START_MS + 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick: None,
    };
    issue(&SigningKey::Hs256(SECRET.to_vec()), "k", &grant).map_err(|error| anyhow!("{error:?}"))
}
