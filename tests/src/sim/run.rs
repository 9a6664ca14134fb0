//! Runs one history, or many.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::{set_hook, take_hook};
use std::sync::{Arc, Once};
use std::time::Duration;

use anyhow::Context;
use parking_lot::Mutex;
use tokio::runtime::{Builder, RngSeed};
use tokio::time::{Instant, timeout};

use super::archiving::Archiving;
use super::audience::Audience;
use super::book::Outcome;
use super::expiring::Expiring;
use super::faults::REGION_REMOVED;
use super::findings::Finding;
use super::invariants::{End, backup, sessions};
use super::moderated::Moderated;
use super::oracle::Oracle;
use super::plan::{Cut, Plan, seeds};
use super::raw::Watchers;
use super::sometimes::{Counts, FAULTS, OF_ARCHIVE, OF_CALLS, OF_RESIDENCY, State};
use super::suffering::Suffering;
use super::trace::{Event, difference};
use super::weather::Weather;
use super::workload::Crowd;
use super::world::{World, WorldParts};
use super::{calls, encrypted, net, quiet, workload};

/// The result of one history.
pub struct History {
    pub seed: u64,
    /// The kept part of the seed's plan.
    pub cut: Cut,
    /// The hash of every delivery and every write.
    pub hash: String,
    pub events: Vec<Event>,
    pub findings: Vec<Finding>,
    /// What the people did, if they make calls or their conversations are encrypted; or the calls
    /// of the bucket; or the requests of the owner of the audience.
    pub diary: String,
    /// How often each fault and each interesting state occurred.
    pub counts: Counts,
    /// Its length in virtual time.
    pub took: Duration,
    /// Acknowledged commands, and all commands.
    pub acked: usize,
    pub acts: usize,
}

impl fmt::Display for History {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (seed, hash, events) = (self.seed, &self.hash, self.events.len());
        let (acked, acts, took) = (self.acked, self.acts, self.took.as_secs());
        let verdict = match self.findings.is_empty() {
            true => "ok",
            false => "WRONG",
        };
        write!(
            f,
            "seed {seed:>6}  {hash}  {events:>6} events  {acked:>4} of {acts:>4} acknowledged  \
             {took:>4} s virtual  {verdict}"
        )
    }
}

/// Runs the history of a plan.
///
/// # Errors
/// If the runtime cannot be created.
pub fn run(plan: &Plan) -> anyhow::Result<History> {
    // tokio wakes waiting tasks in an order from its own random numbers.
    let runtime = Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .rng_seed(RngSeed::from_bytes(&plan.seed.to_be_bytes()))
        .build()?;
    watch_panics();
    PANICKED.set(None);
    let mut history = runtime.block_on(history(plan));
    // The remaining tasks end here, and must not panic either.
    drop(runtime);
    let panicked = PANICKED.take().map(|what| Finding {
        invariant: "panics",
        what,
    });
    history.findings.extend(panicked);
    Ok(history)
}

thread_local! {
    /// The last panic on this thread. No task of a node or a client may panic, and
    /// tokio would hide it.
    static PANICKED: Cell<Option<String>> = const { Cell::new(None) };
    /// The start of the history on this thread.
    static BEGAN: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// Virtual time since the start of the history on this thread, as in its trace.
#[must_use]
pub fn elapsed() -> Duration {
    BEGAN.get().map_or(Duration::ZERO, |began| began.elapsed())
}

fn watch_panics() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let before = take_hook();
        set_hook(Box::new(move |info| {
            PANICKED.set(Some(info.to_string()));
            before(info);
        }));
    });
}

async fn history(plan: &Plan) -> History {
    let start = Instant::now();
    BEGAN.set(Some(start));
    let oracle = Oracle::new(plan);
    match timeout(plan.longest(), live(plan, &oracle)).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => oracle.findings.add(format!("{error:#}")),
        Err(_) => {
            let finding = format!("the history did not end after {:?}", plan.longest());
            oracle.findings.add(finding);
        }
    }
    let took = start.elapsed();
    let (hash, events) = oracle.trace.finish();
    let pages = oracle.book.pages();
    let acked = |outcome: &Outcome| matches!(outcome, Outcome::Acked(_));
    let (others, others_acked) = *oracle.other_acts.lock();
    History {
        seed: plan.seed,
        cut: plan.cut.clone(),
        hash,
        events,
        findings: oracle.findings.all(),
        diary: oracle.diary.text(),
        counts: oracle.sometimes.counts(),
        took,
        acked: pages.acts.iter().filter(|a| acked(&a.outcome)).count() + others_acked,
        acts: pages.acts.len() + others,
    }
}

async fn live(plan: &Plan, oracle: &Oracle) -> anyhow::Result<()> {
    let weather = Arc::new(Weather::new(plan.seed));
    let parts = WorldParts {
        net: net::network(oracle, Arc::clone(&weather)),
        weather,
        oracle,
        start: Instant::now(),
    };
    let mut world = World::found(plan, parts).await.context("the cluster")?;
    if let Some(forwarders) = &oracle.forwarders {
        return Box::pin(calls::live(plan, &mut world, oracle, forwarders)).await;
    }
    if plan.is_encrypted() {
        return Box::pin(encrypted::live(plan, &mut world, oracle)).await;
    }
    let Crowd { people, groups } = workload::gather(plan, &world, oracle)
        .await
        .context("the people")?;
    let audience = Box::pin(Audience::gather(&world, oracle)).await;
    let audience = audience.context("the audience")?;
    let archiving = Archiving::start(&world, oracle, &groups).await;
    let archiving = archiving.context("the archive")?;
    let expiring = Expiring::start(plan.seed, &world, &oracle.retention).await;
    let expiring = expiring.context("the expiring groups")?;
    let mut moderated = None;
    if let Some(ordinary) = groups.first().filter(|_| expiring.is_none()) {
        let started = Moderated::start(plan.seed, &world, oracle, ordinary).await;
        moderated = Some(started.context("the moderated groups")?);
    }
    let watchers = Watchers::start(&world, &people);
    let audience = audience.map(Audience::start);
    let crowd = Crowd {
        people,
        groups: Arc::clone(&groups),
    };
    let busy = workload::start(crowd, plan.steps, &world.weather);
    let ids: Vec<_> = match &archiving {
        Some(archiving) => archiving.moving(),
        None => groups.iter().map(|group| group.id).collect(),
    };
    let suffering = Suffering::new(&mut world, oracle, &ids, expiring, moderated.as_mut());
    let suffering = suffering.with_archiving(archiving);
    suffering.all(&plan.faults).await.context("the faults")?;
    // People would wait for lost entries until the end.
    if oracle.archive.as_ref().is_some_and(|it| it.has_findings()) {
        return Ok(());
    }
    let mut people = Vec::new();
    for person in busy {
        people.push(person.await.context("a person")?);
    }
    if let Some(moderated) = &mut moderated {
        moderated.finish(&world).await?;
    }
    if let Some(audience) = audience {
        audience.finish().await;
    }
    oracle.residency.all_settle(&world).await;
    if let Err(what) = quiet::reach(&world, &people, &oracle.book).await {
        oracle.findings.add(what);
    }
    oracle.events.all_arrive(&world).await;
    for _ in quiet::rehomed(&world) {
        oracle.sometimes.saw(State::Rehomed);
    }
    for _ in world.lies.iter().filter(|lie| !lie.stands(&world)) {
        oracle.sometimes.saw(State::LieMended);
    }
    if let Some(archive) = &oracle.archive {
        archive.check_parts(&world);
        // The other checks need whole logs.
        if archive.has_findings() {
            return Ok(());
        }
    }
    let mut end = End::new(&world, oracle, &groups);
    end.check();
    if let Some(moderated) = &moderated {
        moderated.check(&end);
    }
    // It looks for messages only in a store.
    if !plan.has_archive() {
        backup::check(&world, oracle);
    }
    let findings = oracle.findings.under("bumps");
    watchers.check(&world, &mut people, &findings).await;
    oracle.retention.all_expire(&world).await;
    if let Some(moderated) = &moderated {
        moderated.end_hold(&world, oracle).await?;
    }
    if let Some(archive) = &oracle.archive {
        Box::pin(archive.check_healed(&world, &ids)).await;
    }
    oracle.residency.check(&world);
    sessions::check(&world, &people, &watchers, oracle).await;
    Ok(())
}

/// Runs a plan twice: returns the findings, and reports if the two runs differ.
///
/// # Errors
/// As [`run`].
pub fn run_twice(plan: &Plan) -> anyhow::Result<History> {
    let mut first = run(plan)?;
    let second = run(plan)?;
    if first.hash != second.hash {
        let where_to = difference(&first.events, &second.events);
        first.findings.push(Finding {
            invariant: "repeats",
            what: where_to.unwrap_or_else(|| "in what the short form does not show".into()),
        });
    }
    Ok(first)
}

/// The seeds of a campaign, and the kept part of their plans.
#[derive(Debug, Clone, Default)]
pub struct Campaign {
    pub from: u64,
    pub count: u64,
    pub cut: Cut,
    /// Runs each seed once: in half the time, more seeds show more faults of the
    /// product, but nothing shows that a seed repeats.
    pub once: bool,
    /// Takes only the seeds with encrypted conversations.
    pub encrypted: bool,
}

/// Runs the seeds, on all processors, and reports each history when it ends. Two seeds
/// with the same hash count as a violation.
#[must_use]
pub fn campaign(asked: &Campaign, show: impl Fn(&History) + Sync) -> Summary {
    let next = Mutex::new(seeds(asked.from, asked.encrypted).take(asked.count as usize));
    let summary = Mutex::new(Summary::new(asked));
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                loop {
                    let Some(seed) = next.lock().next() else {
                        return;
                    };
                    let run = if asked.once { run } else { run_twice };
                    match run(&Plan::cut_down(seed, &asked.cut)) {
                        Ok(mut history) => {
                            summary.lock().add(&mut history);
                            show(&history);
                        }
                        Err(error) => {
                            summary.lock().violations += 1;
                            eprintln!("seed {seed}: {error:#}");
                        }
                    }
                }
            });
        }
    });
    summary.into_inner()
}

/// The result of many histories.
pub struct Summary {
    pub seeds: u64,
    /// Seeds with findings.
    pub violations: u64,
    /// All commands, and the acknowledged ones.
    pub acts: usize,
    pub acked: usize,
    /// How often each fault and state occurred.
    pub counts: Counts,
    hashes: BTreeMap<String, u64>,
    /// Whether no kind of history is left out.
    has_all_kinds: bool,
    /// Whether these are the histories with calls, which have states of their own.
    has_calls: bool,
    /// Whether these are the histories with an archive, which have states of their own.
    has_archive: bool,
    /// Whether these are the histories with a jurisdiction, which have states of their own.
    has_jurisdiction: bool,
}

/// With this many seeds, everything should occur.
pub const ENOUGH: u64 = 100;

impl Summary {
    fn new(asked: &Campaign) -> Self {
        let first = Plan::of(asked.from);
        Self {
            seeds: 0,
            violations: 0,
            acts: 0,
            acked: 0,
            counts: Counts::none(),
            hashes: BTreeMap::new(),
            has_all_kinds: !asked.encrypted,
            has_calls: first.has_calls(),
            has_archive: first.has_archive(),
            has_jurisdiction: first.has_jurisdiction(),
        }
    }

    /// Faults and states that never occurred although there were enough seeds.
    #[must_use]
    pub fn never(&self) -> Vec<&'static str> {
        let is_due = |name: &&str| {
            if FAULTS.contains(name) {
                return !self.has_jurisdiction || *name != REGION_REMOVED;
            }
            let kind = [OF_CALLS, OF_ARCHIVE, OF_RESIDENCY].map(|kind| name.starts_with(kind));
            kind == [self.has_calls, self.has_archive, self.has_jurisdiction]
        };
        match self.has_all_kinds && self.seeds >= ENOUGH {
            true => self.counts.never().into_iter().filter(is_due).collect(),
            false => Vec::new(),
        }
    }

    /// Whether everything held, and everything occurred.
    #[must_use]
    pub fn is_good(&self) -> bool {
        self.violations == 0 && self.never().is_empty()
    }

    fn add(&mut self, history: &mut History) {
        self.seeds += 1;
        if let Some(other) = self.hashes.insert(history.hash.clone(), history.seed) {
            history.findings.push(Finding {
                invariant: "repeats",
                what: format!("seed {other} has the same hash"),
            });
        }
        self.acts += history.acts;
        self.acked += history.acked;
        self.counts.add(&history.counts);
        self.violations += u64::from(!history.findings.is_empty());
    }
}
