//! The watchers. Each is a client of the Rust SDK with its own WebSocket.

use std::convert::Infallible;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use folkmoot_client::{Client, Entry, Group, Start};
use folkmoot_transport::{Counters, Trust, WsDialer, WsOptions};
use folkmoot_wire::proto::Kind;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;
use tokio::time::{Instant, interval, sleep};

use super::report::{Hearts, Viewers};
use super::stage::Entrance;
use crate::room::timeline::{FIRST_PAGE, numbered_text};

const HEART: &str = "heart";
/// Watchers that connect at the same time.
const ARRIVING: usize = 256;
/// A run fails if a watcher makes it wait for longer.
const WAIT: Duration = Duration::from_mins(5);
const LOOK: Duration = Duration::from_millis(100);
/// Hearts that have not arrived after such a pause are lost.
const QUIET: Duration = Duration::from_secs(2);

/// What the transport has counted for one watcher: frames of every kind, and connections.
#[derive(Default)]
pub(super) struct Traffic {
    pub(super) received: u64,
    pub(super) sent: u64,
    pub(super) connections: u64,
}

#[derive(Default)]
struct Watcher {
    counters: Arc<Counters>,
    /// Set when the group is active.
    group: OnceLock<Group>,
    messages: AtomicUsize,
    hearts: AtomicU64,
    problem: OnceLock<String>,
}

impl Watcher {
    /// Arrives, and reads until it fails.
    async fn watch(&self, entrance: Entrance, turns: &Semaphore) -> anyhow::Result<Infallible> {
        let turn = turns.acquire().await?;
        let options = WsOptions {
            counters: Arc::clone(&self.counters),
            ..WsOptions::default()
        };
        let dialer = WsDialer::new(&Trust::Pinned(entrance.fingerprint), options)?;
        let builder = Client::builder()
            .edge(entrance.addr.to_string())
            .token(entrance.token)
            .dialer(Arc::new(dialer))
            .signals(true);
        let group = builder.connect().await?.watch_group(entrance.group);
        let mut signals = group.signals()?;
        let mut entries = group.entries_from(Start::Recent(FIRST_PAGE.into())).await?;
        self.group.get_or_init(|| group);
        drop(turn);
        loop {
            tokio::select! {
                biased;
                entry = entries.next() => self.take(&entry.context("its entries have ended")?)?,
                batch = signals.next() => {
                    let counts = batch.context("its signals have ended")?.counts;
                    self.hearts.fetch_add(counts.get(HEART).copied().unwrap_or(0), Relaxed);
                }
            }
        }
    }

    fn take(&self, entry: &Entry) -> anyhow::Result<()> {
        if entry.kind() == Kind::Message {
            let (number, text) = (self.messages.load(Relaxed), entry.text());
            let is_next = text == Some(numbered_text(number));
            ensure!(is_next, "got {text:?} instead of message {number}");
            self.messages.store(number + 1, Relaxed);
        }
        Ok(())
    }

    fn traffic(&self) -> Traffic {
        let row = self.counters.snapshot().pop();
        row.map_or_else(Traffic::default, |row| Traffic {
            received: row.total.frames_received,
            sent: row.total.frames_sent,
            connections: row.made,
        })
    }
}

/// All watchers. Dropping this disconnects them.
pub(super) struct Crowd {
    watchers: Vec<Arc<Watcher>>,
    /// Their own thread. On the caller's, they would delay the packets between the regions.
    runtime: Option<Runtime>,
}

impl Drop for Crowd {
    fn drop(&mut self) {
        // Dropping a runtime blocks, which async code must not do.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

impl Crowd {
    /// The watchers are still away.
    pub(super) fn new(watchers: usize) -> anyhow::Result<Self> {
        let mut builder = Builder::new_multi_thread();
        Ok(Self {
            watchers: (0..watchers).map(|_| Arc::default()).collect(),
            runtime: Some(builder.worker_threads(1).enable_all().build()?),
        })
    }

    pub(super) fn len(&self) -> usize {
        self.watchers.len()
    }

    /// Spreads the watchers over the regions, and waits until all have the first messages.
    pub(super) async fn arrive(
        &self,
        entrances: &[Entrance],
        messages: usize,
    ) -> anyhow::Result<()> {
        let runtime = self.runtime.as_ref().context("the watchers have left")?;
        let turns = Arc::new(Semaphore::new(ARRIVING));
        for (watcher, entrance) in self.watchers.iter().zip(entrances.iter().cycle()) {
            let (watcher, turns) = (Arc::clone(watcher), Arc::clone(&turns));
            let entrance = entrance.clone();
            runtime.spawn(async move {
                let Err(error) = watcher.watch(entrance, &turns).await;
                watcher.problem.get_or_init(|| format!("{error:#}"));
            });
        }
        self.until_read(messages).await
    }

    /// Each watcher taps once a second, this many times. The taps are spread over the second.
    pub(super) async fn tap(&self, times: u32) -> anyhow::Result<()> {
        let mut ticks = interval(Duration::from_secs(1) / u32::try_from(self.len())?);
        for _ in 0..times {
            for watcher in &self.watchers {
                ticks.tick().await;
                let group = watcher.group.get().context("a watcher has not arrived")?;
                group.send_count(HEART, 1).await?;
            }
        }
        Ok(())
    }

    /// Waits until all watchers have so many messages.
    pub(super) async fn until_read(&self, messages: usize) -> anyhow::Result<()> {
        let deadline = Instant::now() + WAIT;
        for (number, watcher) in self.watchers.iter().enumerate() {
            loop {
                if let Some(problem) = watcher.problem.get() {
                    bail!("watcher {number}: {problem}");
                }
                let read = watcher.messages.load(Relaxed);
                if read >= messages {
                    break;
                }
                ensure!(
                    Instant::now() < deadline,
                    "watcher {number} has {read} of {messages} messages after {WAIT:?}"
                );
                sleep(LOOK).await;
            }
        }
        Ok(())
    }

    /// Waits until no more hearts arrive. Each watcher should have got all `taps`.
    pub(super) async fn hearts_of(&self, taps: u64) -> Hearts {
        let hearts = || self.watchers.iter().map(|one| one.hearts.load(Relaxed));
        let (expected, mut arrived) = (taps * self.len() as u64, hearts().sum::<u64>());
        while arrived <= expected {
            sleep(QUIET).await;
            let before = std::mem::replace(&mut arrived, hearts().sum::<u64>());
            if arrived == before {
                break;
            }
        }
        Hearts {
            share: arrived as f64 / expected as f64,
            fewest: hearts().min().unwrap_or(0),
            most: hearts().max().unwrap_or(0),
        }
    }

    /// The numbers of viewers that the watchers show now. One without a number shows 0.
    pub(super) fn viewers(&self) -> Viewers {
        let groups = self.watchers.iter().map(|one| one.group.get());
        let shown = groups.map(|group| group.and_then(Group::viewers).unwrap_or(0));
        Viewers {
            fewest: shown.clone().min().unwrap_or(0),
            most: shown.max().unwrap_or(0),
        }
    }

    pub(super) fn traffic(&self) -> Vec<Traffic> {
        self.watchers.iter().map(|one| one.traffic()).collect()
    }
}
