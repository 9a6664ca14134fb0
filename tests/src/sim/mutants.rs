//! Checks that the simulator notices missing safeguards: removes one at a time, and
//! searches for a history that shows it.

use std::fmt::Write;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_crdt::mutants::{Mutant, take_out};
use parking_lot::Mutex;

use super::findings::Finding;
use super::plan::{FIRST_WITH_ARCHIVE, FIRST_WITH_CALLS, FIRST_WITH_JURISDICTION, Plan, seeds};
use super::run::run;

/// A mutant must be noticed within this many seeds.
pub const WITHIN: u64 = 500;

/// Only histories with encrypted conversations can show these.
const OF_ENCRYPTION: &[Mutant] = &[
    Mutant::RekeyInTurn,
    Mutant::RekeyAfterLeave,
    Mutant::OldKeyRefused,
    Mutant::RekeyEndsKeys,
    Mutant::WaitsForLeaf,
    Mutant::HistoryEndsKeys,
    Mutant::RestartWithoutLeaves,
    Mutant::OnlyEncrypted,
];

/// Only histories with calls can show these.
const OF_CALLS: &[Mutant] = &[
    Mutant::OneDeviceAnswers,
    Mutant::HomeEndsCalls,
    Mutant::BanEndsSeat,
    Mutant::SeatNeedsHome,
];

/// Only histories with an archive can show these.
const OF_ARCHIVE: &[Mutant] = &[
    Mutant::PartReadBack,
    Mutant::PartChecked,
    Mutant::PartRecalls,
    Mutant::PartUpToDate,
];

/// The result for a mutant.
pub struct Tried {
    pub mutant: Mutant,
    /// The seed of the first failing history, and its finding.
    pub caught: Option<(u64, Finding)>,
}

/// Removes one safeguard after the other.
///
/// # Errors
/// If no runtime can be created.
pub fn all(names: &[String], show: impl Fn(&Tried)) -> anyhow::Result<Vec<Tried>> {
    let asked = |mutant: &&Mutant| {
        let name = format!("{mutant:?}");
        names.is_empty() || names.contains(&name)
    };
    let mut tried = Vec::new();
    for mutant in Mutant::ALL.iter().filter(asked) {
        take_out(Some(*mutant));
        let from = match OF_CALLS.contains(mutant) {
            true => FIRST_WITH_CALLS,
            false if OF_ARCHIVE.contains(mutant) => FIRST_WITH_ARCHIVE,
            false if matches!(mutant, Mutant::MemoryAbroad) => FIRST_WITH_JURISDICTION,
            false => 0,
        };
        let caught = hunt(from, OF_ENCRYPTION.contains(mutant));
        take_out(None);
        let one = Tried {
            mutant: *mutant,
            caught: caught?,
        };
        show(&one);
        tried.push(one);
    }
    Ok(tried)
}

/// The first seed with a finding, or one soon after it.
fn hunt(from: u64, only_encrypted: bool) -> anyhow::Result<Option<(u64, Finding)>> {
    let next = Mutex::new(seeds(from, only_encrypted).take_while(|seed| *seed < from + WITHIN));
    let found = AtomicBool::new(false);
    let caught: Mutex<Option<(u64, Finding)>> = Mutex::new(None);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let hunt = || -> anyhow::Result<()> {
        while !found.load(Ordering::Relaxed) {
            let Some(seed) = next.lock().next() else {
                break;
            };
            let history = run(&Plan::of(seed))?;
            if let Some(finding) = history.findings.into_iter().next() {
                found.store(true, Ordering::Relaxed);
                let mut caught = caught.lock();
                if caught.as_ref().is_none_or(|(other, _)| seed < *other) {
                    *caught = Some((seed, finding));
                }
            }
        }
        Ok(())
    };
    std::thread::scope(|scope| {
        let hunters: Vec<_> = (0..threads).map(|_| scope.spawn(hunt)).collect();
        let mut ended = hunters.into_iter().map(|hunter| hunter.join());
        ended.try_for_each(|end| end.unwrap_or_else(|_| anyhow::bail!("a hunter panicked")))
    })?;
    Ok(caught.into_inner())
}

/// One line of the table.
#[must_use]
pub fn line(tried: &Tried) -> String {
    let all = Mutant::ALL.iter().map(|mutant| mutant.text().len());
    let width = all.max().unwrap_or_default() + 2;
    let mut line = format!("{:<width$}", tried.mutant.text());
    let _ = match &tried.caught {
        Some((seed, finding)) => {
            let what: String = finding.what.chars().take(100).collect();
            write!(line, "{:<12} seed {seed:>4}  {what}", finding.invariant)
        }
        None => write!(line, "NOT NOTICED within {WITHIN} seeds"),
    };
    line
}
