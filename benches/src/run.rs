//! Runs a measurement on its own core and in its own folder, and cleans up after an
//! interruption.

use std::path::Path;

use anyhow::{Context, bail};
use serde::Serialize;
use tempfile::TempDir;
use tokio::signal::unix::{SignalKind, signal};

use crate::machine::{Cores, pin_this_thread};

/// Runs a measurement on the generator's core, which is a single thread, until it is
/// done or the user interrupts it. Dropping its values kills the servers and removes
/// the folder.
pub(crate) fn on_its_core<R>(
    measure: impl AsyncFnOnce(Cores) -> anyhow::Result<R>,
) -> anyhow::Result<R> {
    let cores = Cores::choose()?;
    if let Some(core) = cores.generator {
        pin_this_thread(core)?;
    }
    folkmoot_ops::open_files::raise()?;
    until_interrupted(measure(cores))
}

/// Runs a measurement on one thread, until it is done or the user interrupts it.
pub(crate) fn until_interrupted<R>(
    measure: impl Future<Output = anyhow::Result<R>>,
) -> anyhow::Result<R> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        tokio::select! {
            biased;
            _ = terminate.recv() => bail!("interrupted"),
            _ = interrupt.recv() => bail!("interrupted"),
            report = measure => report,
        }
    })
}

/// Runs a measurement with [`on_its_core`], and prints the result as JSON or as a table.
pub(crate) fn printed<R: Serialize>(
    json: bool,
    measure: impl AsyncFnOnce(Cores) -> anyhow::Result<R>,
    print: impl FnOnce(&R),
) -> anyhow::Result<R> {
    let report = on_its_core(measure)?;
    match json {
        true => println!("{}", serde_json::to_string_pretty(&report)?),
        false => print(&report),
    }
    Ok(report)
}

/// A new folder for all servers, inside `base` or the folder for temporary files.
pub(crate) fn folder(base: Option<&Path>) -> anyhow::Result<TempDir> {
    let base = base.map_or_else(std::env::temp_dir, Path::to_owned);
    tempfile::Builder::new()
        .prefix("folkmoot-bench-")
        .tempdir_in(&base)
        .with_context(|| base.display().to_string())
}

/// The folder of one system, which is removed when its run ends.
pub(crate) struct Clean<'a>(pub(crate) &'a Path);

impl Drop for Clean<'_> {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_dir_all(self.0) {
            eprintln!("{} could not be removed: {error}", self.0.display());
        }
    }
}
