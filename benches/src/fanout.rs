//! `folkmoot-bench fanout`: the cost of sending one user's messages to many listeners;
//! beside other systems, and beside the minimum cost.

pub(crate) mod growth;
mod load;
mod report;
mod table;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};

use crate::crowd::{Folkmoot, Host, Hosts, Over, Product, Setup, Which, gathered};
use crate::flags::{Common, NatsAt};
use crate::machine::{Cores, Machine, Usage};
use crate::progress::Progress;
use crate::run::{self, Clean};
use load::{Crowd, Heard, Pace, Plan};
use report::{Cell, Failed, Size};

pub(crate) use report::Report;
pub(crate) use table::print;

/// The systems that can be measured.
const HOSTS: [Which; 11] = [
    Which::Websocket,
    Which::WebsocketNoWindow,
    Which::Quic,
    Which::Redis,
    Which::RedisTls,
    Which::Nats,
    Which::NatsTls,
    Which::Bun,
    Which::FloorTcp,
    Which::FloorTls,
    Which::FloorQuic,
];

/// Flags of `folkmoot-bench fanout`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// One short run, to check that it works; ignore the figures
    #[arg(long)]
    quick: bool,
    /// Listeners, one connection each [default: 1000,5000]
    #[arg(long, value_delimiter = ',', value_name = "NUMBERS")]
    listeners: Vec<usize>,
    /// Messages per second [default: 100,10]
    #[arg(long, value_delimiter = ',', value_name = "NUMBERS")]
    rates: Vec<f64>,
    /// Skip the measurement at full speed
    #[arg(long)]
    no_most: bool,
    /// Percent of the listeners that read nothing [default: 0]
    #[arg(long, value_delimiter = ',', value_name = "NUMBERS")]
    slow: Vec<usize>,
    /// Seconds of each measurement, after a fifth of that for the warm-up [default: 10]
    #[arg(long)]
    seconds: Option<f64>,
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    hosts: Hosts,
}

impl Options {
    fn time(&self) -> anyhow::Result<Duration> {
        let seconds = self.seconds.unwrap_or(if self.quick { 2.0 } else { 10.0 });
        if !(0.5..=600.0).contains(&seconds) {
            bail!("--seconds must be between 0.5 and 600");
        }
        Ok(Duration::from_secs_f64(seconds))
    }

    fn listeners(&self) -> anyhow::Result<Vec<usize>> {
        let all = match (self.listeners.is_empty(), self.quick) {
            (false, _) => self.listeners.clone(),
            (true, true) => vec![200],
            (true, false) => vec![1_000, 5_000],
        };
        if all.iter().any(|count| !(1..=20_000).contains(count)) {
            bail!("--listeners must be between 1 and 20000");
        }
        Ok(all)
    }

    fn slow(&self) -> anyhow::Result<Vec<usize>> {
        if self.slow.iter().any(|percent| *percent > 90) {
            bail!(
                "--slow must be at most 90 percent: listeners that read nothing are not measured"
            );
        }
        Ok(match self.slow.is_empty() {
            true => vec![0],
            false => self.slow.clone(),
        })
    }

    fn paces(&self) -> anyhow::Result<Vec<Pace>> {
        let rates = match self.rates.is_empty() {
            true => &[100.0, 10.0][..],
            false => &self.rates,
        };
        if rates.iter().any(|rate| !(0.1..=100_000.0).contains(rate)) {
            bail!("--rates must be between 0.1 and 100000 messages per second");
        }
        let mut paces: Vec<Pace> = rates.iter().map(|rate| Pace::Rate(*rate)).collect();
        if !self.no_most {
            paces.push(Pace::Most);
        }
        Ok(paces)
    }
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    run::printed(
        options.common.json,
        async |cores| measure(options, cores).await,
        table::print,
    )?;
    Ok(())
}

/// Measures a quiet group, beside NATS.
pub(crate) async fn quiet(
    time: Duration,
    common: &Common,
    nats: &NatsAt,
    cores: Cores,
) -> anyhow::Result<Report> {
    let options = Options {
        quick: false,
        listeners: vec![1_000],
        rates: vec![20.0],
        no_most: true,
        slow: Vec::new(),
        seconds: Some(time.as_secs_f64()),
        common: common.clone(),
        hosts: Hosts::with_nats(nats.clone()),
    };
    measure(&options, cores).await
}

/// Measures one build in a busy group: 100 messages per second, over WebSocket. Returns the
/// processor time of a delivery in microseconds. Fails if one is lost.
pub(crate) async fn busy(
    program: &Path,
    listeners: usize,
    time: Duration,
    folder: &Path,
    cores: Cores,
) -> anyhow::Result<(f64, Usage)> {
    let mut host = Folkmoot::new(Some(program.to_owned()), Over::WebSocket, true);
    let version = host.prepare().await?;
    let stage = Stage {
        host: &host,
        setup: Setup {
            listeners,
            folder: folder.join("server"),
            core: cores.server,
        },
        size: Size { listeners, slow: 0 },
        cores,
    };
    let plan = Plan {
        pace: Pace::Rate(100.0),
        warmup: time / 5,
        time,
    };
    let mut all = Vec::new();
    stage.all(&[plan], |_| {}, &mut all).await?;
    let heard = all.first().context("no result")?;
    if heard.lost > 0 {
        bail!("{} deliveries were lost", heard.lost);
    }
    let cell = Cell::new(&host, &version, stage.size, plan, heard);
    Ok((cell.cost(), heard.usage))
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let (time, paces) = (options.time()?, options.paces()?);
    let crowds = crowds(&options.listeners()?, &options.slow()?);
    let mut hosts = options.hosts.hosts(&options.common, &HOSTS)?;
    let mut versions = Vec::new();
    for host in &mut hosts {
        versions.push(host.prepare().await?);
    }
    let folder = run::folder(options.common.data.as_deref())?;
    let mut report = Report::new(Machine::here(&cores, folder.path()), time);
    let progress = Progress::show(hosts.len() * crowds.len() * paces.len());
    for size in crowds {
        for (host, version) in hosts.iter().zip(&versions) {
            let setup = Setup {
                listeners: size.listeners,
                folder: folder.path().join("server"),
                core: cores.server,
            };
            let plans = paces.iter().map(|pace| Plan {
                pace: *pace,
                warmup: time / 5,
                time,
            });
            let (name, plans) = (host.name(), plans.collect::<Vec<_>>());
            let says =
                |plan: &Plan| progress.step(&format!("{name}, {size}, {}", plan.pace.name()));
            let stage = Stage {
                host: &**host,
                setup,
                size,
                cores,
            };
            let mut all = Vec::new();
            let failed = stage.all(&plans, says, &mut all).await.err();
            for (plan, heard) in plans.iter().zip(&all) {
                let cell = Cell::new(&**host, version, size, *plan, heard);
                progress.note(&cell.line());
                report.add(cell);
            }
            // The other hosts took minutes: print their figures all the same.
            report.failed.extend(failed.map(|error| Failed {
                host: name,
                size,
                error: format!("{error:#}"),
            }));
        }
    }
    if let ([], Some(failed)) = (report.cells.as_slice(), report.failed.first()) {
        bail!("{} with {}: {}", failed.host, failed.size, failed.error);
    }
    Ok(report)
}

/// Every number of listeners, with every percentage of slow ones.
fn crowds(listeners: &[usize], slow: &[usize]) -> Vec<Size> {
    let with = |listeners: &usize| {
        let listeners = *listeners;
        slow.iter().map(move |percent| Size {
            listeners,
            slow: listeners * percent / 100,
        })
    };
    listeners.iter().flat_map(with).collect()
}

/// One host with one size of a group.
struct Stage<'a> {
    host: &'a dyn Host,
    setup: Setup,
    size: Size,
    cores: Cores,
}

impl Stage<'_> {
    /// Runs one load after the other. After a load with lost deliveries it starts a new
    /// server, because the old one is still busy with them.
    async fn all(
        &self,
        plans: &[Plan],
        says: impl Fn(&Plan),
        all: &mut Vec<Heard>,
    ) -> anyhow::Result<()> {
        while all.len() < plans.len() {
            self.until_lost(&plans[all.len()..], &says, all).await?;
        }
        Ok(())
    }

    /// Runs one server under one load after the other, up to the first with lost
    /// deliveries.
    async fn until_lost(
        &self,
        plans: &[Plan],
        says: impl Fn(&Plan),
        all: &mut Vec<Heard>,
    ) -> anyhow::Result<()> {
        let Self {
            host,
            setup,
            size,
            cores,
        } = self;
        std::fs::create_dir(&setup.folder)?;
        let _clean = Clean(&setup.folder);
        let mut room = host.open(setup).await?;
        let listeners = gathered(room.listeners()).await;
        let mut listeners = listeners.context("connecting listeners")?;
        // Slow listeners stay connected and read nothing.
        let slow = listeners.split_off(size.listeners - size.slow);
        let speaker = room.speaker().await.context("connecting the speaker")?;
        let mut crowd = Crowd {
            receivers: listeners.len(),
            listeners,
            speaker,
            next: 0,
        };
        for plan in plans {
            says(plan);
            let heard = load::run(&mut crowd, *plan, room.pids(), *cores).await;
            room.must_run()?;
            all.push(heard.with_context(|| plan.pace.name())?);
            if all.last().is_some_and(|heard| heard.lost > 0) {
                break;
            }
        }
        drop((crowd, slow));
        room.stop().await
    }
}
