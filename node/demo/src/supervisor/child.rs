//! The process of one node.

use std::fs::{File, OpenOptions};
use std::io::{Read, Seek, SeekFrom};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};

use anyhow::{Context, anyhow, bail};
use rustix::process::{Pid, Signal, getppid, kill_process, set_parent_process_death_signal};
use tokio::process::Command;
use tokio::time::{Instant, timeout_at};

/// Size of the part of a log that an error shows, in bytes.
const LOG_TAIL: u64 = 4_000;

/// A node and its process.
pub(super) struct Child {
    program: PathBuf,
    name: String,
    /// Flags of `folkmoot start`, without those for joining.
    flags: Vec<String>,
    log: PathBuf,
    process: tokio::process::Child,
    starts: u32,
}

impl Child {
    /// Starts a node. Only the first start has the flags in `extra`.
    pub(super) fn start(
        program: &Path,
        name: &str,
        (flags, extra): (&[String], &[String]),
        log: PathBuf,
    ) -> anyhow::Result<Self> {
        let all: Vec<String> = flags.iter().chain(extra).cloned().collect();
        Ok(Self {
            program: program.to_owned(),
            name: name.to_owned(),
            flags: flags.to_vec(),
            process: spawn(program, "start", &all, &log)?,
            log,
            starts: 1,
        })
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn pid(&self) -> Option<u32> {
        self.process.id()
    }

    /// Fails if the process has ended. The error has the last lines of its log.
    pub(super) fn must_run(&mut self) -> anyhow::Result<()> {
        match self.process.try_wait()? {
            None => Ok(()),
            Some(status) => Err(self.ended(status)),
        }
    }

    /// Starts the node again if it was killed, and returns its exit status. Fails if the node
    /// stopped by itself, because a node does this only after a fatal error.
    pub(super) fn keep_alive(&mut self, starts_max: u32) -> anyhow::Result<Option<ExitStatus>> {
        let Some(status) = self.process.try_wait()? else {
            return Ok(None);
        };
        if status.signal().is_none() || self.starts >= starts_max {
            return Err(self.ended(status));
        }
        self.starts += 1;
        self.process = spawn(&self.program, "start", &self.flags, &self.log)?;
        Ok(Some(status))
    }

    fn ended(&self, status: ExitStatus) -> anyhow::Error {
        anyhow!("{} stopped ({status})\n{}", self.name, self.log_tail())
    }

    /// The last lines of its log.
    pub(super) fn log_tail(&self) -> String {
        let read = || -> std::io::Result<String> {
            let mut file = File::open(&self.log)?;
            let len = file.metadata()?.len();
            file.seek(SeekFrom::Start(len.saturating_sub(LOG_TAIL)))?;
            let mut bytes = Vec::new();
            file.read_to_end(&mut bytes)?;
            Ok(String::from_utf8_lossy(&bytes).into_owned())
        };
        let text = read().unwrap_or_else(|error| error.to_string());
        format!("--- {} ---\n{text}\n", self.log.display())
    }

    /// Asks the node to stop.
    pub(super) fn terminate(&self) {
        let pid = self.process.id().and_then(|id| i32::try_from(id).ok());
        if let Some(pid) = pid.and_then(Pid::from_raw) {
            // This fails only if the process has already ended.
            let _ = kill_process(pid, Signal::TERM);
        }
    }

    /// Waits until the node stops, and kills it at `deadline`. Returns whether it stopped by
    /// itself.
    pub(super) async fn stopped_by(&mut self, deadline: Instant) -> anyhow::Result<bool> {
        if timeout_at(deadline, self.process.wait()).await.is_ok() {
            return Ok(true);
        }
        self.process.kill().await?;
        Ok(false)
    }
}

/// A command of this program in a separate process group, so that Ctrl-C in the terminal
/// reaches only the demo. It does not inherit the `FOLKMOOT_` variables of the demo.
fn command(program: &Path, what: &str, flags: &[String]) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("FOLKMOOT_") {
            command.env_remove(name);
        }
    }
    command
        .args([
            "demo",
            "--as-node",
            &std::process::id().to_string(),
            "--",
            what,
        ])
        .args(flags)
        .stdin(Stdio::null())
        .process_group(0)
        .kill_on_drop(true);
    command
}

fn spawn(
    program: &Path,
    what: &str,
    flags: &[String],
    log: &PathBuf,
) -> anyhow::Result<tokio::process::Child> {
    let file = OpenOptions::new()
        .create(true)
        .append(true)
        .open(log)
        .with_context(|| log.display().to_string())?;
    let child = command(program, what, flags)
        .stdout(file.try_clone()?)
        .stderr(file)
        .spawn();
    child.context("starting a node")
}

/// Runs a command and waits until it ends.
pub(super) async fn run(program: &Path, what: &str, flags: &[String]) -> anyhow::Result<()> {
    let output = command(program, what, flags)
        .output()
        .await
        .context("starting a node")?;
    if !output.status.success() {
        bail!("{what} failed: {}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(())
}

/// Turns this process into a node. The node stops when the demo ends, even if the demo is
/// killed. Returns only if this fails.
pub(in super::super) fn become_node(demo: u32, args: &[String]) -> anyhow::Error {
    let become_it = || -> anyhow::Result<std::convert::Infallible> {
        set_parent_process_death_signal(Some(Signal::TERM))
            .context("preparing to stop when the demo ends")?;
        // The demo may have ended before this call.
        let parent = getppid().map(|pid| pid.as_raw_nonzero().get());
        if parent.and_then(|pid| u32::try_from(pid).ok()) != Some(demo) {
            bail!("the demo has ended");
        }
        let program = std::env::current_exe().context("the path of this program")?;
        Err(std::process::Command::new(program).args(args).exec().into())
    };
    match become_it() {
        Ok(never) => match never {},
        Err(error) => error,
    }
}
