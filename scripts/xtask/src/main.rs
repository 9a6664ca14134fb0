//! Chores of the repository that a shell script would do badly.
//! `cargo xtask tidy` checks the rules that no compiler knows.
//! `cargo xtask plan-check COMMIT` prints what `make check` has to run.

mod changes;
mod check_plan;
mod code;
mod reference;
mod repo;
mod tidy;

use std::path::Path;
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, bail};

fn main() -> ExitCode {
    match run() {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<bool> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    // As of now, not of when it was built: checkouts may share what is built.
    let package = std::env::var_os("CARGO_MANIFEST_DIR").context("run me by cargo")?;
    let root = Path::new(&package)
        .ancestors()
        .nth(2)
        .context("xtask lies in the repository")?;
    let repo = repo::Repo::read(root)?;
    match &args[..] {
        [task] if task == "tidy" => Ok(check_keys(root)? & run_tidy(&repo)?),
        [task, base] if task == "plan-check" => print_plan(root, &repo, base).map(|()| true),
        _ => bail!("usage: cargo xtask tidy | plan-check COMMIT"),
    }
}

/// Prints a command on each line. Lines that begin with `#` are for the developer.
fn print_plan(root: &Path, repo: &repo::Repo, base: &str) -> Result<()> {
    let changed = changes::since(root, base);
    match &changed {
        Ok(paths) if paths.is_empty() => println!(
            "# No file differs from {base}. `make check BASE=HEAD~1` checks the last commit."
        ),
        Ok(paths) => println!("# Files that differ from {base}: {}.", paths.len()),
        Err(error) => {
            println!("# All files count as changed: cannot compare with {base} ({error}).")
        }
    }
    let plan = check_plan::Plan::new(repo, changed.ok().as_deref())?;
    println!("{}", plan.commands().join("\n"));
    println!("# Left out:");
    for part in plan.left_out() {
        println!("#   {part}");
    }
    Ok(())
}

/// The script prints its own findings.
fn check_keys(root: &Path) -> Result<bool> {
    let script = "scripts/check-keys.sh";
    let status = Command::new(root.join(script)).status().context(script)?;
    Ok(status.success())
}

fn run_tidy(repo: &repo::Repo) -> Result<bool> {
    let findings = tidy::check(repo)?;
    for finding in &findings {
        println!("{finding}");
    }
    println!(
        "tidy: {} files, {} findings",
        repo.files.len(),
        findings.len()
    );
    Ok(findings.is_empty())
}
