//! `make sim SEEDS=n FROM=s`: the simulator over many seeds.

use std::process::ExitCode;

use clap::Parser;
use folkmoot_tests::sim::failure;
use folkmoot_tests::sim::plan::{
    Cut, FIRST_WITH_ARCHIVE, FIRST_WITH_CALLS, FIRST_WITH_JURISDICTION, Plan,
};
use folkmoot_tests::sim::report::{json, table};
use folkmoot_tests::sim::run::{Campaign, History, campaign, elapsed};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::FormatTime;

/// The allocator of the product.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Runs histories of a simulated cluster, and reports what was wrong
#[derive(Parser)]
struct Options {
    /// Number of seeds
    #[arg(long, default_value_t = 20)]
    seeds: u64,
    /// The first seed
    #[arg(long, default_value_t = 0)]
    from: u64,
    /// Run each seed once instead of twice: more seeds in the same time, but no proof
    /// that each repeats
    #[arg(long)]
    once: bool,
    /// Take only the seeds with encrypted conversations
    #[arg(long)]
    encrypted: bool,
    /// Take the seeds with calls, which begin at 1000000000
    #[arg(long, conflicts_with = "encrypted")]
    calls: bool,
    /// Take the seeds with an archive, which begin at 2000000000
    #[arg(long, conflicts_with_all = ["encrypted", "calls"])]
    archive: bool,
    /// Take the seeds with a jurisdiction, which begin at 3000000000
    #[arg(long, conflicts_with_all = ["encrypted", "calls", "archive"])]
    residency: bool,
    /// Print the plan of each seed: all faults with their times
    #[arg(long)]
    plan: bool,
    /// Keep only the faults at these places of each plan; "-": none
    #[arg(long)]
    faults: Option<String>,
    /// Steps of each person
    #[arg(long)]
    steps: Option<usize>,
    /// Remove the product's safeguards one at a time, these or all, and report whether
    /// a check notices
    #[cfg(folkmoot_mutants)]
    #[arg(long, num_args = 0..)]
    mutants: Option<Vec<String>>,
    /// Print the summary as JSON.
    #[arg(long)]
    json: bool,
}

impl Options {
    fn cut(&self) -> anyhow::Result<Cut> {
        let places = |list: &String| match list.as_str() {
            "-" => Ok(Vec::new()),
            list => list.split(',').map(str::parse).collect(),
        };
        Ok(Cut {
            faults: self.faults.as_ref().map(places).transpose()?,
            steps: self.steps,
        })
    }
}

/// Shows the times of log lines as in the trace.
struct Virtual;

impl FormatTime for Virtual {
    fn format_time(&self, writer: &mut Writer<'_>) -> std::fmt::Result {
        write!(writer, "{:.3}s", elapsed().as_secs_f64())
    }
}

fn main() -> anyhow::Result<ExitCode> {
    let options = Options::parse();
    // `RUST_LOG=debug` shows the logs of the nodes. By default they are off, because
    // nodes log many errors while others are killed.
    if std::env::var_os("RUST_LOG").is_some() {
        tracing_subscriber::fmt()
            .with_env_filter(EnvFilter::from_default_env())
            .with_writer(std::io::stderr)
            .with_timer(Virtual)
            .init();
    }
    #[cfg(folkmoot_mutants)]
    if let Some(names) = &options.mutants {
        return mutants(names);
    }
    let first = match (options.calls, options.archive) {
        (true, _) => FIRST_WITH_CALLS,
        (_, true) => FIRST_WITH_ARCHIVE,
        _ if options.residency => FIRST_WITH_JURISDICTION,
        _ => 0,
    };
    let asked = Campaign {
        from: match options.from < first {
            true => first + options.from,
            false => options.from,
        },
        count: options.seeds,
        cut: options.cut()?,
        once: options.once,
        encrypted: options.encrypted,
    };
    let summary = campaign(&asked, |history| show(history, &options));
    if options.json {
        println!("{}", json(&summary));
    } else {
        print!("{}", table(&summary));
    }
    Ok(ExitCode::from(u8::from(!summary.is_good())))
}

#[cfg(folkmoot_mutants)]
fn mutants(names: &[String]) -> anyhow::Result<ExitCode> {
    use folkmoot_tests::sim::mutants::{all, line};
    // A mutant may panic: that is one way to be noticed.
    std::panic::set_hook(Box::new(|_| {}));
    println!("{:<42}{:<12} where", "without", "invariant");
    let tried = all(names, |tried| println!("{}", line(tried)))?;
    let missed = tried.iter().filter(|one| one.caught.is_none()).count();
    println!("mutants {}, not noticed {missed}", tried.len());
    Ok(ExitCode::from(u8::from(missed > 0)))
}

fn show(history: &History, options: &Options) {
    if !options.json {
        println!("{history}");
    }
    if options.plan && history.findings.is_empty() {
        println!("{}", Plan::cut_down(history.seed, &history.cut));
    }
    if !history.findings.is_empty() {
        // Shrinking takes as long as dozens of seeds, and one fault often shows in many.
        let report = match options.seeds {
            1 => failure::report,
            _ => failure::short_report,
        };
        eprint!("{}", report(history));
    }
}
