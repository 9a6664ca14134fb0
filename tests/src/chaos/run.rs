//! One run, from the first node to the final checks.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_demo::replay::Replay;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, timeout};

use super::acts::{Act, Library};
use super::faults::{Fault, Kind, Schedule};
use super::field::{Field, PATIENCE};
use super::ledger::Ledger;
use super::listeners::Listeners;
use super::options::Options;
use super::people::People;
use super::progress::Progress;
use super::recovery::{Past, Recovery};
use super::report::{Messages, Replayed, Report, by_kind, events, steps};
use super::targets::Targets;
use super::uploads::Uploads;
use super::{judge, rejoin, strike, upgrade};

/// If the cluster has not recovered after this time, the progress display says so.
const LONG: Duration = Duration::from_secs(5);
/// Pause between two faults.
const CALM: Duration = Duration::from_millis(1_500);
/// After the last fault, all messages have an outcome within this time.
const SETTLED: Duration = Duration::from_secs(90);
/// An act finishes within this time after the last fault.
const LAST_ACT: Duration = Duration::from_secs(240);
const LOOK: Duration = Duration::from_millis(50);

/// The parts of a run.
struct Run<'a> {
    options: &'a Options,
    seed: u64,
    field: Field,
    ledger: Arc<Ledger>,
    listeners: Arc<Listeners>,
    /// The cluster's id, in hex.
    cluster: String,
    progress: Progress,
    /// A lock for faults, and for steps that no fault may interrupt.
    calm: Mutex<()>,
}

/// Runs in `folder`, which keeps the nodes' logs.
///
/// # Errors
/// If the run itself fails. Errors of the product are in the report.
pub async fn run(options: &Options, seed: u64, folder: &Path) -> anyhow::Result<Report> {
    let start = Instant::now();
    let binary = options.binary()?;
    let next = match &options.next {
        Some(path) => std::fs::canonicalize(path).context("--next")?,
        None => upgrade::changed_copy(&binary, folder.join("folkmoot-next"))?,
    };
    let versions = [upgrade::version(&binary)?, upgrade::version(&next)?];
    let progress = Progress::show(options.time(), options.json);
    progress.says("starting the nodes");
    let field = Field::start(folder, [binary, next], options).await?;
    let cluster = field.cluster().await?;
    let run = Run {
        options,
        seed,
        field,
        cluster: cluster.id.clone(),
        ledger: Arc::default(),
        listeners: Arc::default(),
        progress,
        calm: Mutex::new(()),
    };
    let mut library = Library::open(&options.library()?, seed)?;
    let targets = match options.events {
        true => Some(Targets::start(&run.field, folder).await?),
        false => None,
    };
    let uploads = Uploads::start(&cluster, folder, seed).await?;
    let mut people = People::start(&cluster, &run.ledger, &run.listeners, options.rate).await?;
    let began = Instant::now();
    let (struck, played) = {
        let trouble = async {
            match &targets {
                Some(targets) => targets.trouble(seed).await,
                None => std::future::pending().await,
            }
        };
        let all = async { tokio::join!(run.strike_all(&people), run.play_all(&mut library)) };
        tokio::select! {
            all = all => all,
            never = trouble => match never {},
        }
    };
    let seconds = began.elapsed();
    let (pasts, mut violations) = struck;
    let (replays, wrong) = played;
    violations.extend(wrong);
    violations.extend(run.settle(&mut people).await);
    run.progress.says("downloading each file from each node");
    let (files, missing) = uploads.judge().await;
    violations.extend(missing);
    violations.extend(run.end(people, &replays, targets.as_ref(), folder).await?);
    violations.extend(run.listeners.wrong());
    let (listeners, entries_read) = run.listeners.counts();
    Ok(Report {
        ok: violations.is_empty(),
        seed,
        again: options.again(seed),
        seconds: seconds.as_secs_f64(),
        wall_seconds: start.elapsed().as_secs_f64(),
        versions,
        nodes: run.field.machines.len(),
        regions: run.field.layout.regions,
        wan: options.wan,
        faults: by_kind(&pasts),
        events: events(&pasts),
        histogram: steps(&pasts),
        messages: Messages::of(&run.ledger),
        files,
        replay: replayed(&replays),
        listeners,
        entries_read,
        violations,
        evidence: None,
    })
}

fn replayed(replays: &[Arc<Replay>]) -> Replayed {
    let mut all = Replayed::default();
    for replay in replays {
        all.acts += 1;
        for group in &replay.groups {
            all.logs += 1;
            all.lines += group.lines;
            all.entries += group.entries();
        }
        for (sum, clients) in all.clients.iter_mut().zip(&replay.clients) {
            *sum += clients.load(std::sync::atomic::Ordering::Relaxed);
        }
    }
    all
}

impl Run<'_> {
    /// Injects one fault after the other, until the time is over.
    async fn strike_all(&self, people: &People) -> (Vec<Past>, Vec<String>) {
        let (mut pasts, mut violations) = (Vec::new(), Vec::new());
        let start = Instant::now();
        for fault in Schedule::of(self.seed, self.options.kinds(), self.field.layout) {
            self.progress.at(start.elapsed());
            if start.elapsed() >= self.options.time() {
                break;
            }
            let _calm = self.calm.lock().await;
            let whom = self.whom(&fault);
            self.progress
                .says(&format!("{}: {} of {whom}", fault.number, fault.kind));
            match self.one(&fault, people).await {
                Ok(past) => {
                    self.progress.line(&line(&past));
                    pasts.push(past);
                }
                Err(error) => {
                    let what = format!(
                        "fault {}, {} of {whom}: {error:#}",
                        fault.number, fault.kind
                    );
                    self.progress.line(&what);
                    violations.push(what);
                    if let Err(error) = self.field.revive() {
                        violations.push(format!("healing all: {error:#}"));
                    }
                    // Further faults would only report the same damage again.
                    break;
                }
            }
        }
        self.progress.at(start.elapsed());
        (pasts, violations)
    }

    fn whom(&self, fault: &Fault) -> String {
        let name = |region: usize| folkmoot_demo::regions::NAMES[region].to_owned();
        match fault.kind {
            Kind::RegionCut | Kind::RegionLoss => name(fault.region),
            Kind::RegionDeaf => format!("{} to {}", name(fault.region), name(fault.other)),
            Kind::Upgrade => "all".to_owned(),
            _ => self.field.machines[fault.machine].name().to_owned(),
        }
    }

    async fn one(&self, fault: &Fault, people: &People) -> anyhow::Result<Past> {
        let mut struck = strike::strike(&self.field, fault, self.seed).await?;
        let mut late = Vec::new();
        let end = struck.healed + PATIENCE;
        loop {
            let recovery = Recovery::of(&self.ledger, &people.lanes, &struck);
            if recovery.spans.all_from_healing.is_some() {
                break;
            }
            late.extend(rejoin::late(&self.field).await?);
            anyhow::ensure!(
                Instant::now() < end,
                "after {PATIENCE:?}, some publishers have no new commit: {:?}",
                self.unserved(people, &struck)
            );
            sleep(LOOK).await;
        }
        let lacked = self.wait_until_whole(&mut late).await?;
        let whole = struck.healed.elapsed();
        if whole > LONG {
            late.push(format!("recovered late: {lacked}"));
        }
        let recovery = Recovery {
            whole: Some(whole),
            ..Recovery::of(&self.ledger, &people.lanes, &struck)
        };
        sleep(CALM).await;
        late.extend(rejoin::late(&self.field).await?);
        self.wait_until_whole(&mut late).await?;
        struck
            .note
            .extend(late.iter().map(|said| format!("; {said}")));
        Ok(Past {
            fault: fault.clone(),
            whom: self.whom(fault),
            recovery,
            struck,
        })
    }

    /// Waits for all nodes, and returns what they lacked last. Replaces a node that finds older
    /// damage meanwhile, and adds that to `late`.
    async fn wait_until_whole(&self, late: &mut Vec<String>) -> anyhow::Result<String> {
        let whole = self.field.is_whole(PATIENCE).await;
        let replaced = rejoin::late(&self.field).await?;
        if replaced.is_empty() {
            return whole;
        }
        late.extend(replaced);
        self.field.is_whole(PATIENCE).await
    }

    fn unserved(&self, people: &People, struck: &strike::Struck) -> Vec<super::ledger::Lane> {
        let first = self.ledger.first_since(struck.healed, &people.lanes);
        let lanes = people.lanes.iter().zip(first);
        (lanes.filter(|(_, first)| first.is_none()))
            .map(|(lane, _)| *lane)
            .collect()
    }

    /// Replays one act after the other, until the time is over.
    async fn play_all(&self, library: &mut Library) -> (Vec<Arc<Replay>>, Vec<String>) {
        let (mut replays, mut violations) = (Vec::new(), Vec::new());
        let end = Instant::now() + self.options.time();
        let has_replays = !self.options.events && !self.field.layout.default_settings;
        while has_replays && Instant::now() < end && violations.is_empty() {
            let prepared = {
                let _calm = self.calm.lock().await;
                Act::prepare(&self.field, library, &self.listeners).await
            };
            let act = match prepared {
                Ok(act) => act,
                Err(error) => {
                    violations.push(format!("an act cannot start: {error:#}"));
                    break;
                }
            };
            let left = end.saturating_duration_since(Instant::now()) + LAST_ACT;
            match timeout(left, act.play()).await {
                Ok(Ok(wrong)) => violations.extend(wrong),
                Ok(Err(error)) => violations.push(format!("an act failed: {error:#}")),
                Err(_) => violations.push(format!("an act did not finish: {}", how_far(&act))),
            }
            replays.push(act.end().await);
        }
        (replays, violations)
    }

    /// Waits for the cluster to recover, and then stops the publishers, whose messages would slow
    /// down the later checks. Returns what the cluster still lacks.
    async fn settle(&self, people: &mut People) -> Option<String> {
        self.progress
            .says("the faults are over: waiting for open messages");
        let whole = self.field.is_whole(PATIENCE).await;
        people.fall_silent(SETTLED).await;
        whole
            .err()
            .map(|error| format!("after the faults: {error:#}"))
    }

    /// Checks the result after all faults are over.
    async fn end(
        &self,
        people: People,
        replays: &[Arc<Replay>],
        targets: Option<&Targets>,
        folder: &Path,
    ) -> anyhow::Result<Vec<String>> {
        let mut violations = Vec::new();
        if let Some(targets) = targets {
            self.progress.says("waiting for the last events");
            targets.heal();
            for target in targets.judge(&self.field).await? {
                match target {
                    Ok(received) => self.progress.line(&received),
                    Err(wrong) => violations.push(wrong),
                }
            }
        }
        self.progress.says("comparing the nodes");
        let groups = people.groups.clone();
        match self.field.cluster().await {
            Ok(now) => {
                let wrong = judge::online(&now, replays, &groups, &self.listeners).await;
                violations.extend(wrong);
            }
            Err(error) => violations.push(format!("the nodes do not answer: {error:#}")),
        }
        people.leave().await;
        self.progress
            .says("stopping the nodes, and reading their folders");
        for machine in &self.field.machines {
            let ended = match machine.ended()? {
                Some(status) => status,
                None => machine.stop().await?,
            };
            if !ended.success() {
                let why = machine.last_words();
                violations.push(format!("{} ended with {ended}: {why}", machine.name()));
            }
        }
        let export = folder.join("export");
        let (ledger, id) = (&self.ledger, &self.cluster);
        let read = judge::offline(&self.field, replays, &groups, ledger, id, &export);
        violations.extend(read?);
        Ok(violations)
    }
}

fn how_far(act: &Act) -> String {
    let (done, of) = act.replay.progress();
    format!("{done} of {of} steps")
}

fn line(past: &Past) -> String {
    let ms = |time: Option<Duration>| time.map_or("-".to_owned(), |t| t.as_millis().to_string());
    format!(
        "{:>4} {:<16}{:<10} groups {:>6} ms; after its end all {:>6} ms, whole {:>6} ms  {}",
        past.fault.number,
        past.fault.kind,
        past.whom,
        ms(past.recovery.spans.groups_from_injection),
        ms(past.recovery.spans.all_from_healing),
        ms(past.recovery.whole),
        past.struck.note
    )
}
