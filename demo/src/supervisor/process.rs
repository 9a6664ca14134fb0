//! A child process that does not outlive its owner.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use rustix::process::{Pid, Signal, getppid, kill_process};
use tokio::time::sleep;

/// A process that takes longer than this to stop is killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(20);
/// Interval between checks whether a process has ended. It is short, because benchmarks time what
/// follows a kill.
const END_POLL: Duration = Duration::from_millis(1);
/// Processes that are not ready after this time have failed.
const READY_TIMEOUT: Duration = Duration::from_secs(60);
const READY_POLL: Duration = Duration::from_millis(50);
/// Size of the part of a log that an error shows, in bytes.
const LOG_TAIL: u64 = 4_000;

/// A process. Dropping it kills it and waits for its end, so that it writes nothing afterwards.
pub struct Process {
    child: Child,
    /// The path of the process's log file, or empty if it has none.
    log: PathBuf,
    /// The exit status. Once it is set, the process id may belong to another process.
    status: Option<ExitStatus>,
}

impl From<Child> for Process {
    fn from(child: Child) -> Self {
        Self {
            child,
            log: PathBuf::new(),
            status: None,
        }
    }
}

impl Process {
    /// Starts a command, and appends its standard error to `log`.
    ///
    /// # Errors
    /// When the log cannot be written, or the program cannot run.
    pub fn start(command: &mut Command, log: &Path) -> anyhow::Result<Self> {
        let child = command.stderr(open_log(log)?).spawn();
        Ok(Self {
            child: child
                .with_context(|| format!("starting {}", command.get_program().display()))?,
            log: log.to_owned(),
            status: None,
        })
    }

    /// The name of its log, without the extension.
    pub(super) fn name(&self) -> impl std::fmt::Display {
        self.log
            .file_stem()
            .unwrap_or(OsStr::new("a process"))
            .display()
    }

    /// The process id; `None` if the process is known to have ended.
    #[must_use]
    pub fn pid(&self) -> Option<u32> {
        self.status.is_none().then(|| self.child.id())
    }

    /// Sends a signal.
    ///
    /// # Errors
    /// When the process is known to have ended.
    pub fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        ensure!(self.status.is_none(), "{} has ended", self.name());
        Ok(kill_process(Pid::from_child(&self.child), signal)?)
    }

    /// The exit status, if the process has ended.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        // Waiting fails only for a process that is not a child.
        self.status = self.child.try_wait().ok().flatten();
        self.status
    }

    /// Checks that the process runs.
    ///
    /// # Errors
    /// When it has ended. The error has the last lines of its log.
    pub fn must_run(&mut self) -> anyhow::Result<()> {
        match self.ended() {
            None => Ok(()),
            Some(status) => bail!("{} stopped ({status})\n{}", self.name(), self.log_tail()),
        }
    }

    /// Kills the process, and waits for its end.
    ///
    /// # Errors
    /// When it does not end.
    pub async fn kill(&mut self) -> anyhow::Result<()> {
        self.end_with(Signal::KILL).await
    }

    /// Asks the process to stop, and waits for its end.
    ///
    /// # Errors
    /// When it had to be killed. The error has the last lines of its log.
    pub async fn terminate(&mut self) -> anyhow::Result<()> {
        self.end_with(Signal::TERM).await
    }

    /// Like [`Process::terminate`], but consumes the process.
    ///
    /// # Errors
    /// As [`Process::terminate`].
    pub async fn stop(mut self) -> anyhow::Result<()> {
        self.terminate().await
    }

    async fn end_with(&mut self, signal: Signal) -> anyhow::Result<()> {
        // An error means that it has already ended.
        let _ = self.signal(signal);
        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.ended().is_none() {
            if Instant::now() > deadline {
                self.child.kill()?;
                let (name, log) = (self.name(), self.log_tail());
                bail!("killed {name}, because it did not stop within {STOP_TIMEOUT:?}\n{log}");
            }
            sleep(END_POLL).await;
        }
        Ok(())
    }

    fn log_tail(&self) -> String {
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
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        // The wait has a deadline, because a process that is blocked on a frozen disk does not end.
        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.ended().is_none() && Instant::now() < deadline {
            std::thread::sleep(END_POLL);
        }
    }
}

/// Opens a file for appending.
///
/// # Errors
/// When it cannot be written.
pub fn open_log(log: &Path) -> anyhow::Result<File> {
    let file = File::options().create(true).append(true).open(log);
    file.with_context(|| log.display().to_string())
}

/// Polls `missing` until it returns `Ok(None)`. Before that, it returns a description of what is
/// missing, or an error.
///
/// # Errors
/// When one of the processes ends, or after a minute. The error has the last lines of the logs.
pub async fn until<F>(
    processes: &mut [Process],
    mut missing: impl FnMut() -> F,
) -> anyhow::Result<()>
where
    F: Future<Output = anyhow::Result<Option<String>>>,
{
    let deadline = Instant::now() + READY_TIMEOUT;
    loop {
        processes.iter_mut().try_for_each(Process::must_run)?;
        let why = match missing().await {
            Ok(None) => return Ok(()),
            Ok(Some(why)) => why,
            Err(error) => format!("{error:#}"),
        };
        if Instant::now() > deadline {
            let logs: String = processes.iter().map(Process::log_tail).collect();
            bail!("not ready after {READY_TIMEOUT:?}: {why}\n{logs}");
        }
        sleep(READY_POLL).await;
    }
}

/// A command without input, and without the `FOLKMOOT_` variables of this process.
pub fn clean_command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("FOLKMOOT_") {
            command.env_remove(name);
        }
    }
    command.stdin(Stdio::null());
    command
}

/// Makes this process stop when `parent` ends, even if the parent is killed. The setting survives
/// `exec`. It works only on Linux: elsewhere, a killed parent leaves its children running.
///
/// # Errors
/// When the parent has already ended.
pub fn end_with_parent(parent: u32) -> anyhow::Result<()> {
    #[cfg(target_os = "linux")]
    rustix::process::set_parent_process_death_signal(Some(Signal::TERM))
        .context("preparing to stop with the parent process")?;
    let now = getppid().and_then(|pid| u32::try_from(pid.as_raw_nonzero().get()).ok());
    ensure!(now == Some(parent), "the parent process has ended");
    Ok(())
}
