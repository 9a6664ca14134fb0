//! Kills or stops the leader again and again, and checks the messages at the end.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context;
use tokio::time::{Instant, sleep, timeout};

use super::load::{Gaps, Load};
use crate::peer::{Replicated, Tag};

/// Pause between the recovery of a server and the next kill.
const CALM: Duration = Duration::from_millis(500);
/// After this time, the measurement gives up on a pause.
const ENDLESS: Duration = Duration::from_secs(60);
/// Interval between two checks.
const LOOK: Duration = Duration::from_millis(1);

/// The effect of a kill.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pause {
    /// From the kill to the first acknowledgement, by any publisher, of a message that
    /// was sent after it.
    pub(super) first: Duration,
    /// From the kill until every publisher, including those of the killed server, has an
    /// acknowledgement of a message that was sent after the kill.
    pub(super) all: Duration,
    /// From the restart until that server has caught up.
    pub(super) whole: Duration,
}

/// Kills the leader under load, and restarts it.
pub(super) async fn kill(servers: &mut dyn Replicated, load: &Load) -> anyhow::Result<Pause> {
    load.check()?;
    let leader = servers.leader().await?;
    let at = Instant::now();
    servers.kill(leader).await?;
    let after = load.next_tag();
    let first = until(load, at, || load.first_since(after))
        .await
        .context("no message was committed after the kill")?;
    let all = until(load, at, || load.all_since(after))
        .await
        .context("a publisher did not recover")?;
    let again = Instant::now();
    servers.again(leader).await?;
    let whole = again.elapsed();
    sleep(CALM).await;
    Ok(Pause { first, all, whole })
}

/// Stops the leader cleanly under load, and restarts it, as a rolling upgrade does. The group goes
/// on for a while after the signal, so the pause is the longest gap until the server is back.
pub(super) async fn stop(servers: &mut dyn Replicated, load: &Load) -> anyhow::Result<Gaps> {
    load.check()?;
    let leader = servers.leader().await?;
    load.take_gaps();
    servers.terminate(leader).await?;
    servers.again(leader).await?;
    let after = load.next_tag();
    until(load, Instant::now(), || load.all_since(after))
        .await
        .context("a publisher did not recover")?;
    let gaps = load.take_gaps();
    sleep(CALM).await;
    Ok(gaps)
}

async fn until(
    load: &Load,
    since: Instant,
    seen: impl Fn() -> Option<Instant>,
) -> anyhow::Result<Duration> {
    let look = async {
        loop {
            if let Some(at) = seen() {
                return Ok(at.duration_since(since));
            }
            load.check()?;
            sleep(LOOK).await;
        }
    };
    timeout(ENDLESS, look)
        .await
        .with_context(|| format!("no recovery within {} s", ENDLESS.as_secs()))?
}

/// All kills and clean stops of one system.
#[derive(Debug)]
pub(super) struct Outcome {
    pub(super) pauses: Vec<Pause>,
    pub(super) stops: Vec<Gaps>,
    pub(super) acknowledged: usize,
    /// Acknowledged messages that are missing.
    pub(super) lost: usize,
    /// Messages that exist more than once.
    pub(super) doubled: usize,
}

impl Outcome {
    pub(super) fn new(
        pauses: Vec<Pause>,
        stops: Vec<Gaps>,
        acknowledged: &[Tag],
        stored: &[Tag],
    ) -> Self {
        let mut times: BTreeMap<Tag, usize> = BTreeMap::new();
        for tag in stored {
            *times.entry(*tag).or_default() += 1;
        }
        let lost = |tag: &&Tag| !times.contains_key(tag);
        Self {
            pauses,
            stops,
            acknowledged: acknowledged.len(),
            lost: acknowledged.iter().filter(lost).count(),
            doubled: times.values().filter(|times| **times > 1).count(),
        }
    }
}

#[cfg(test)]
mod tests;
