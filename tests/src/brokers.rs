//! A real NATS server and a broker of Kafka, which receive events. Both are behind a gate that can
//! cut them off.
//!
//! Kafka is the mock of librdkafka, which keeps only the last 5 MB of a partition. With
//! `KAFKA=tansu` in the environment, it is a real broker.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, anyhow, bail, ensure};
use async_nats::jetstream;
use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use futures_util::StreamExt;
use rskafka::client::ClientBuilder;
use rskafka::client::partition::UnknownTopicHandling;
use rustix::process::Signal;
use serde_json::Value;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use tokio_util::task::AbortOnDropHandle;

/// The subject, the stream and the topic.
const NAME: &str = "events";
/// Partitions of the topic.
const PARTITIONS: i32 = 3;
/// A server starts within this time.
const STARTS: Duration = Duration::from_secs(60);
const LOOK: Duration = Duration::from_millis(100);
/// Bytes of one answer with records.
const FETCH: i32 = 1_000_000;
/// Messages of one answer of NATS.
const PAGE: usize = 1_000;

/// Passes connections on to a server, until it closes.
pub struct Gate {
    /// The address of the gate.
    pub at: SocketAddr,
    open: watch::Sender<bool>,
    _task: AbortOnDropHandle<()>,
}

impl Gate {
    /// Opens a gate on this IP address.
    ///
    /// # Errors
    /// When there is no free port.
    pub async fn open(ip: IpAddr, server: SocketAddr) -> anyhow::Result<Self> {
        Self::with(TcpListener::bind((ip, 0)).await?, server)
    }

    fn with(listener: TcpListener, server: SocketAddr) -> anyhow::Result<Self> {
        let at = listener.local_addr()?;
        let (open, is_open) = watch::channel(true);
        let task = tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                if *is_open.borrow() {
                    tokio::spawn(pass(client, server, is_open.clone()));
                }
            }
        });
        let _task = AbortOnDropHandle::new(task);
        Ok(Self { at, open, _task })
    }

    /// Closes all connections and refuses new ones, or accepts them again.
    pub fn set_open(&self, open: bool) {
        self.open.send_replace(open);
    }
}

async fn pass(mut client: TcpStream, server: SocketAddr, mut is_open: watch::Receiver<bool>) {
    let Ok(mut server) = TcpStream::connect(server).await else {
        return;
    };
    tokio::select! {
        _ = copy_bidirectional(&mut client, &mut server) => {}
        _ = is_open.wait_for(|open| !open) => {}
    }
}

/// The kind of a broker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Nats,
    Kafka,
}

/// A running broker. Dropping it kills the process.
pub struct Broker {
    /// The gate in front of it.
    pub gate: Gate,
    kind: Kind,
    process: Process,
    /// The address behind the gate.
    behind: SocketAddr,
}

fn in_repository(path: &str) -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR");
    let root = package.map_or_else(PathBuf::new, |package| PathBuf::from(package).join(".."));
    root.join(path)
}

fn programs() -> anyhow::Result<PathBuf> {
    let found = Command::new(in_repository("scripts/ensure-brokers.sh"))
        .stderr(Stdio::inherit())
        .output()
        .context("scripts/ensure-brokers.sh")?;
    ensure!(found.status.success(), "the brokers cannot be installed");
    Ok(PathBuf::from(String::from_utf8(found.stdout)?.trim()))
}

impl Broker {
    /// Starts a broker with a gate on this IP address, and creates the stream or the topic.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn start(kind: Kind, ip: IpAddr, folder: &Path) -> anyhow::Result<Self> {
        let mut behind = ports::free()?;
        let listener = TcpListener::bind((ip, 0)).await?;
        let gate = listener.local_addr()?;
        let log = std::fs::File::create(folder.join(format!("{kind:?}.log")))?;
        let programs = programs()?;
        let mut command = match kind {
            Kind::Nats => {
                let mut command = Command::new(programs.join("nats-server"));
                command.args(["-a", "127.0.0.1", "-p", &behind.port().to_string()]);
                command.arg("-js").arg("-sd").arg(folder.join("nats"));
                command
            }
            Kind::Kafka if std::env::var("KAFKA").is_ok_and(|name| name == "tansu") => {
                let mut command = Command::new(programs.join("tansu"));
                command.args(["--listener-url", &format!("tcp://{behind}")]);
                command.args(["--advertised-listener-url", &format!("tcp://{gate}")]);
                command.args(["--storage-engine", "memory://tansu/"]);
                command.stdout(log.try_clone()?);
                command
            }
            Kind::Kafka => {
                let mut command = Command::new(programs.join("venv/bin/python"));
                command.arg(in_repository("tests/kafka_mock.py"));
                command.args([gate.ip().to_string(), gate.port().to_string()]);
                command.args([NAME, &PARTITIONS.to_string()]);
                command.stdout(Stdio::piped());
                command
            }
        };
        let mut process = command.stderr(log).spawn()?;
        // The mock chooses its port itself.
        if let Some(output) = process.stdout.take() {
            let line = BufReader::new(output).lines().next();
            behind = line.context("the mock of Kafka has ended")??.parse()?;
        }
        let broker = Self {
            gate: Gate::with(listener, behind)?,
            kind,
            process: process.into(),
            behind,
        };
        let end = Instant::now() + STARTS;
        while let Err(error) = broker.prepare().await {
            if Instant::now() > end {
                return Err(error.context(format!("{kind:?} does not start")));
            }
            sleep(LOOK).await;
        }
        Ok(broker)
    }

    async fn prepare(&self) -> anyhow::Result<()> {
        // Its client would try for a long time.
        TcpStream::connect(self.behind).await?;
        match self.kind {
            Kind::Nats => {
                let context = self.nats().await?;
                let stream = jetstream::stream::Config {
                    name: NAME.to_owned(),
                    subjects: vec![NAME.to_owned()],
                    ..Default::default()
                };
                context.get_or_create_stream(stream).await?;
            }
            Kind::Kafka => {
                let client = self.kafka().await?;
                let topics = client.list_topics().await?;
                if !topics.iter().any(|topic| topic.name == NAME) {
                    let controller = client.controller_client()?;
                    controller.create_topic(NAME, PARTITIONS, 1, 5_000).await?;
                }
            }
        }
        Ok(())
    }

    async fn nats(&self) -> anyhow::Result<jetstream::Context> {
        Ok(jetstream::new(
            async_nats::connect(self.behind.to_string()).await?,
        ))
    }

    async fn kafka(&self) -> anyhow::Result<rskafka::client::Client> {
        Ok(ClientBuilder::new(vec![self.behind.to_string()])
            .build()
            .await?)
    }

    /// The URL for `folkmoot hook add`.
    #[must_use]
    pub fn url(&self) -> String {
        let scheme = match self.kind {
            Kind::Nats => "nats",
            Kind::Kafka => "kafka",
        };
        format!("{scheme}://{}/{NAME}", self.gate.at)
    }

    /// Stops the process, or continues it.
    ///
    /// # Errors
    /// When it has ended.
    pub fn pause(&self, paused: bool) -> anyhow::Result<()> {
        let signal = if paused { Signal::STOP } else { Signal::CONT };
        self.process.signal(signal)
    }

    /// All stored events, in order for each group.
    ///
    /// # Errors
    /// When the broker does not answer.
    pub async fn events(&self) -> anyhow::Result<Vec<Heard>> {
        match self.kind {
            Kind::Nats => {
                let stream = self.nats().await?.get_stream(NAME).await?;
                let reader = jetstream::consumer::pull::Config {
                    ack_policy: jetstream::consumer::AckPolicy::None,
                    ..Default::default()
                };
                let reader = stream.create_consumer(reader).await?;
                let mut events = Vec::new();
                loop {
                    let before = events.len();
                    // Without the messages that arrive later.
                    let mut page = reader.fetch().max_messages(PAGE).messages().await?;
                    while let Some(message) = page.next().await {
                        let message = message.map_err(|error| anyhow!(error))?;
                        events.push(Heard::of(&message.payload)?);
                    }
                    if events.len() == before {
                        return Ok(events);
                    }
                }
            }
            Kind::Kafka => {
                let client = self.kafka().await?;
                let mut events = Vec::new();
                for partition in 0..PARTITIONS {
                    let reader = client
                        .partition_client(NAME, partition, UnknownTopicHandling::Error)
                        .await?;
                    let mut next = 0;
                    loop {
                        let (records, end) = reader.fetch_records(next, 1..FETCH, 1_000).await?;
                        for one in records {
                            next = one.offset + 1;
                            let value = one.record.value.context("a record has a value")?;
                            events.push(Heard::of(&value)?);
                        }
                        if next >= end {
                            break;
                        }
                    }
                }
                Ok(events)
            }
        }
    }
}

/// An event that another system has received.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heard {
    pub id: String,
    /// The type, such as `folkmoot.message`.
    pub kind: String,
    pub group: String,
    pub seq: u64,
}

impl Heard {
    /// Reads the JSON of an event.
    ///
    /// # Errors
    /// When a field is missing.
    pub fn of(json: &[u8]) -> anyhow::Result<Self> {
        let event: Value = serde_json::from_slice(json)?;
        let text = |value: &Value| value.as_str().map(str::to_owned).context("a text");
        Ok(Self {
            id: text(&event["id"])?,
            kind: text(&event["type"])?,
            group: text(&event["data"]["group"])?,
            seq: event["data"]["seq"].as_u64().context("a seq")?,
        })
    }
}

/// The events of each group without repetitions. Each starts with the first entry and lacks none.
///
/// # Errors
/// When an event is missing, in the wrong place or different from its repetition.
pub fn in_order(events: &[Heard]) -> anyhow::Result<BTreeMap<&str, Vec<&Heard>>> {
    let mut by_group: BTreeMap<&str, Vec<&Heard>> = BTreeMap::new();
    for event in events {
        let before = by_group.entry(&event.group).or_default();
        let at = usize::try_from(event.seq)?
            .checked_sub(1)
            .context("a seq")?;
        match before.get(at) {
            Some(same) if *same == event => {}
            None if at == before.len() => before.push(event),
            _ => bail!("{event:?} came after event {}", before.len()),
        }
    }
    Ok(by_group)
}
