//! Runs a measurement as a separate process of this program, as a user would run it.

use std::path::Path;
use std::process::Stdio;
use std::time::Instant;

use anyhow::{Context, bail};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::process::Command;

use crate::flags::Common;

/// The output of a measurement.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Said {
    pub(crate) command: String,
    pub(crate) seconds: f64,
    pub(crate) report: Value,
}

/// Runs this program with these arguments, `--json` and the common flags.
pub(crate) async fn run(words: &str, common: &Common) -> anyhow::Result<Said> {
    let program = std::env::current_exe().context("the path of this program")?;
    let start = Instant::now();
    let ran = Command::new(program)
        .args(args(words, common))
        .arg("--json")
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .output()
        .await?;
    let command = command(words, common);
    if !ran.status.success() {
        let why = String::from_utf8_lossy(&ran.stderr);
        bail!("{command}: {}", why.trim());
    }
    let report = serde_json::from_slice(&ran.stdout);
    Ok(Said {
        seconds: start.elapsed().as_secs_f64(),
        report: report.with_context(|| format!("the output of {command}"))?,
        command,
    })
}

/// The command that a user would type.
pub(crate) fn command(words: &str, common: &Common) -> String {
    format!("folkmoot-bench {}", args(words, common).join(" "))
}

fn args(words: &str, common: &Common) -> Vec<String> {
    let mut args: Vec<String> = words.split_whitespace().map(str::to_owned).collect();
    let given = |flag: &str, path: Option<&Path>| {
        let path = path.map(|path| [flag.to_owned(), path.display().to_string()]);
        path.into_iter().flatten()
    };
    args.extend(given("--data", common.data.as_deref()));
    args.extend(given("--folkmoot", common.folkmoot.as_deref()));
    args
}
