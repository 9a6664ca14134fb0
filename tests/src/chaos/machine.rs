//! One machine: a place in the network, a disk, a clock, and a real node.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_demo::cluster::Place;
use folkmoot_demo::regions;
use folkmoot_demo::supervisor::{Launch, Process, clean_command};
use folkmoot_demo::wan::Wan;
use folkmoot_ops::AdminClient;
use parking_lot::Mutex;
use rustix::process::Signal;
use tokio::time::{Instant, sleep};

use super::clock::Clock;
use super::disk::Disk;
use super::lab::Space;
use super::options::Options;
use super::targets::NETWORK;
use super::wide::Front;

/// Each node has its own network namespace, so all use the same ports.
pub const SERVICE: u16 = 7443;
const GOSSIP: u16 = 7444;
const ADMIN: u16 = 7445;
const LOOK: Duration = Duration::from_millis(50);
const ENDS: Duration = Duration::from_secs(30);
/// Settings with which a run covers more in its time.
const TUNED: [&str; 7] = [
    "--swim=lan",
    "--follow=full",
    "--shards=2",
    "--voters=3",
    "--replace-after=10",
    "--sends-per-second=2000",
    "--sends-burst=4000",
];

/// A machine.
pub struct Machine {
    /// Its place in the network.
    pub space: Space,
    /// Its disk.
    pub disk: Disk,
    /// Its clock.
    pub clock: Clock,
    /// The log of its node.
    pub log: PathBuf,
    front: Front,
    /// The certificate for clients, outside of the data folder.
    certificate: [PathBuf; 2],
    process: Mutex<Option<Process>>,
    /// Whether bytes of its data were changed, and the node has not joined again.
    damaged: AtomicBool,
    /// Whether its node may call the systems that receive events.
    hooks: bool,
    /// Whether its node gets only its name and its addresses.
    default_settings: bool,
}

impl Machine {
    /// Creates a machine; nothing runs on it yet.
    ///
    /// # Errors
    /// If the system refuses.
    pub fn make(
        space: Space,
        folder: &Path,
        wan: &Arc<Wan>,
        options: &Options,
    ) -> anyhow::Result<Self> {
        let own = folder.join(&space.name);
        fs::create_dir_all(&own)?;
        let at = |port| SocketAddr::from((space.ip, port));
        wan.place(at(SERVICE), space.region);
        wan.place(at(GOSSIP), space.region);
        Ok(Self {
            disk: Disk::make(own.join("disk"))?,
            clock: Clock::new(own.join("clock"))?,
            log: folder.join(format!("{}.log", space.name)),
            front: Front::open(wan, &space, at(SERVICE), at(GOSSIP))?,
            certificate: [own.join("edge.crt"), own.join("edge.key")],
            process: Mutex::default(),
            damaged: AtomicBool::new(false),
            hooks: options.events,
            default_settings: options.layout().default_settings,
            space,
        })
    }

    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.space.name
    }

    fn at(&self, port: u16) -> SocketAddr {
        (self.space.ip, port).into()
    }

    /// Whether bytes of its data were changed.
    pub fn set_damaged(&self, damaged: bool) {
        self.damaged.store(damaged, Ordering::Relaxed);
    }

    /// Whether its node has found changed bytes and stopped.
    #[must_use]
    pub fn gave_up(&self) -> bool {
        let failed = |ended: Option<ExitStatus>| ended.is_some_and(|status| !status.success());
        self.damaged.load(Ordering::Relaxed) && self.ended().is_ok_and(failed)
    }

    /// The address for clients.
    #[must_use]
    pub fn listen(&self) -> SocketAddr {
        self.at(SERVICE)
    }

    /// The machine, in the form that the clients need.
    ///
    /// # Errors
    /// If no HTTP client can be created.
    pub fn place(&self) -> anyhow::Result<Place> {
        Ok(Place {
            name: self.space.name.clone(),
            region: self.space.region,
            folder: self.disk.data(),
            listen: self.listen(),
            gossip: self.at(GOSSIP),
            admin: self.at(ADMIN),
            api: AdminClient::at(self.at(ADMIN), true)?.sharing_files(),
        })
    }

    /// How its node starts.
    #[must_use]
    pub fn launch(&self) -> Launch {
        let mut flags = vec![
            format!("--name={}", self.space.name),
            format!("--region={}", regions::NAMES[self.space.region]),
            format!("--advertise={}", self.front.quic),
            format!("--advertise-gossip={}", self.front.gossip),
            // The test calls nothing outside this machine.
            "--link-previews=off".to_owned(),
        ];
        if !self.default_settings {
            flags.extend(TUNED.map(str::to_owned));
        }
        if self.hooks {
            flags.push(format!("--outgoing-networks={NETWORK}"));
        }
        let [certificate, key] = &self.certificate;
        if certificate.exists() {
            flags.push(format!("--certificate={}", certificate.display()));
            flags.push(format!("--certificate-key={}", key.display()));
        }
        Launch {
            data: self.disk.data(),
            log: self.log.clone(),
            listen: self.listen(),
            gossip: self.at(GOSSIP),
            admin: self.at(ADMIN),
            flags,
        }
    }

    /// A command that runs a program on this machine.
    fn command(&self, node: &Path) -> Command {
        let mut command = clean_command("nsenter");
        command.arg(format!("--net={}", self.space.file().display()));
        command.arg("env").args(self.clock.environment()).arg(node);
        command
    }

    /// Runs `folkmoot init`.
    ///
    /// # Errors
    /// If it fails.
    pub fn init(&self, node: &Path) -> anyhow::Result<()> {
        self.launch().init(self.command(node))
    }

    /// Starts `node` on the machine.
    ///
    /// # Errors
    /// If no process can be created.
    pub fn start(&self, node: &Path, extra: &[String]) -> anyhow::Result<()> {
        let process = self.launch().start(self.command(node), extra)?;
        *self.process.lock() = Some(process);
        Ok(())
    }

    /// Saves the self-signed certificate, so that clients still trust the node after
    /// its data is gone.
    ///
    /// # Errors
    /// If there is none.
    pub fn keep_certificate(&self) -> anyhow::Result<()> {
        for path in &self.certificate {
            let name = path.file_name().context("a file's name")?;
            fs::copy(self.disk.data().join(name), path).context("the node's certificate")?;
        }
        Ok(())
    }

    /// Sends a signal to its node.
    ///
    /// # Errors
    /// If none runs.
    pub fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let held = self.process.lock();
        held.as_ref().context("no node runs")?.signal(signal)
    }

    /// The binary that its node runs.
    ///
    /// # Errors
    /// If none runs.
    pub fn runs(&self) -> anyhow::Result<PathBuf> {
        let held = self.process.lock();
        let pid = held
            .as_ref()
            .and_then(Process::pid)
            .context("no node runs")?;
        Ok(fs::read_link(format!("/proc/{pid}/exe"))?)
    }

    /// Kills the node with SIGKILL, and waits for its end.
    ///
    /// # Errors
    /// If it cannot be killed.
    pub async fn kill(&self) -> anyhow::Result<()> {
        if self.ended()?.is_none() {
            self.signal(Signal::KILL)?;
        }
        self.end().await.map(drop)
    }

    /// Stops the node with SIGTERM; returns its exit status.
    ///
    /// # Errors
    /// If it does not stop.
    pub async fn stop(&self) -> anyhow::Result<ExitStatus> {
        self.signal(Signal::TERM)?;
        self.end().await
    }

    /// The exit status of the node, if it has ended.
    ///
    /// # Errors
    /// If none was started.
    pub fn ended(&self) -> anyhow::Result<Option<ExitStatus>> {
        let mut held = self.process.lock();
        Ok(held.as_mut().context("no node was started")?.ended())
    }

    /// Waits until the node has ended.
    ///
    /// # Errors
    /// If it does not end.
    pub async fn end(&self) -> anyhow::Result<ExitStatus> {
        self.ends_within(ENDS)
            .await?
            .with_context(|| format!("{} does not stop", self.name()))
    }

    /// The exit status of the node if it ends within this time; otherwise `None`.
    ///
    /// # Errors
    /// If none was started.
    pub async fn ends_within(&self, time: Duration) -> anyhow::Result<Option<ExitStatus>> {
        let end = Instant::now() + time;
        loop {
            let ended = self.ended()?;
            if ended.is_some() || Instant::now() > end {
                return Ok(ended);
            }
            sleep(LOOK).await;
        }
    }

    /// Whether the node reports that it is ready; otherwise its reasons.
    pub async fn ready(&self) -> Result<(), String> {
        self.launch().ready().await
    }

    /// Waits until the node is ready.
    ///
    /// # Errors
    /// If it has ended, or is not ready within this time, with its reasons.
    pub async fn becomes_ready(&self, within: Duration) -> anyhow::Result<()> {
        let end = Instant::now() + within;
        loop {
            if let Some(status) = self.ended()? {
                bail!("{} ended ({status}): {}", self.name(), self.last_words());
            }
            match self.ready().await {
                Ok(()) => return Ok(()),
                Err(why) if Instant::now() > end => {
                    bail!("{} is not ready within {within:?}: {why}", self.name());
                }
                Err(_) => sleep(LOOK).await,
            }
        }
    }

    /// Waits until the node is no longer ready; returns its reasons.
    ///
    /// # Errors
    /// If it stays ready for this time.
    pub async fn becomes_unready(&self, within: Duration) -> anyhow::Result<String> {
        let end = Instant::now() + within;
        loop {
            match self.ready().await {
                Err(why) => return Ok(why),
                Ok(()) if Instant::now() > end => {
                    bail!("{} is still ready after {within:?}", self.name());
                }
                Ok(()) => sleep(LOOK).await,
            }
        }
    }

    /// The last line of its log.
    #[must_use]
    pub fn last_words(&self) -> String {
        let text = fs::read(&self.log).unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        text.lines().last().unwrap_or_default().to_owned()
    }
}
