//! What people do in a chat, at full speed: the members of many groups write, listen, reply,
//! react, edit and mark as read. Only Folkmoot has all of these.

mod log;
mod member;
mod script;

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures_util::stream::{FuturesUnordered, TryStreamExt};
use tokio::time::timeout;

use crate::machine::{Cores, Meter, Usage};
use crate::peer::User;
use log::Committed;
use member::Member;

/// After the load, the answers, the deliveries and the index are complete within this time each.
const DRAIN: Duration = Duration::from_secs(120);

/// The load.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Plan {
    /// Outstanding operations per member.
    pub(crate) window: usize,
    /// Not measured.
    pub(crate) warmup: Duration,
    pub(crate) time: Duration,
}

/// The result. Reactions, edits and read marks are part of the cost, but are no messages.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cost {
    /// Committed messages.
    pub(crate) per_second: f64,
    /// Processor time of the servers for one message, until it is delivered and indexed.
    pub(crate) cpu_micros: f64,
    /// While the members send.
    pub(crate) usage: Usage,
}

/// Runs the load. Fails if an operation is refused, a listener misses an entry, or search does
/// not find the last messages.
pub(crate) async fn run(
    users: Vec<User>,
    plan: Plan,
    pids: Vec<u32>,
    cores: Cores,
) -> anyhow::Result<Cost> {
    let opened = (0..users.len()).map(|number| Member::open(&users, number, plan.window));
    let mut members = all(opened, DRAIN).await.context("opening groups")?;
    send(&mut members, plan.warmup).await?;
    settle(&mut members).await?;

    let start = Instant::now();
    let until_settled = Meter::start(pids.clone(), cores)?;
    let while_sending = Meter::start(pids, cores)?;
    let messages = send(&mut members, plan.time).await? as f64;
    let (usage, sending) = (while_sending.stop()?, start.elapsed());
    ensure!(messages > 0.0, "no message was committed");
    settle(&mut members).await?;
    let cpu_seconds = until_settled.stop()?.server / 100.0 * start.elapsed().as_secs_f64();

    drop(members);
    for user in users {
        user.client.close().await;
    }
    Ok(Cost {
        per_second: messages / sending.as_secs_f64(),
        cpu_micros: cpu_seconds * 1e6 / messages,
        usage,
    })
}

/// Sends for this time and waits for all answers. Returns the number of messages.
async fn send(members: &mut [Member], time: Duration) -> anyhow::Result<u64> {
    let end = tokio::time::Instant::now() + time;
    let sent = members.iter_mut().map(|member| member.send_until(end));
    let counts = all(sent, time + DRAIN).await.context("sending")?;
    Ok(counts.into_iter().sum())
}

/// Waits for the work that follows the answers. Otherwise a node that leaves its index further
/// behind would look cheaper.
async fn settle(members: &mut [Member]) -> anyhow::Result<()> {
    let indexed = members.iter_mut().map(Member::wait_for_index);
    let indexed = all(indexed, DRAIN).await;
    indexed.context("searching for the last messages")?;
    let mut committed = Committed::default();
    for member in &*members {
        committed.merge(member.committed());
    }
    let received = members.iter_mut().map(|it| it.receive_all(&committed));
    let received = all(received, DRAIN).await;
    received.context("waiting until the listeners have all entries")?;
    Ok(())
}

/// Runs these side by side, up to the first error.
async fn all<T>(
    tasks: impl Iterator<Item = impl Future<Output = anyhow::Result<T>>>,
    within: Duration,
) -> anyhow::Result<Vec<T>> {
    let tasks: FuturesUnordered<_> = tasks.collect();
    let done = timeout(within, tasks.try_collect()).await;
    done.with_context(|| format!("not done after {} s", within.as_secs()))?
}
