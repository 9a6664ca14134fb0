//! The port for systems that store messages: it starts servers, publishers send
//! messages and learn when these are durable, and a subscriber receives them.

mod folkmoot;
mod jetstream;
mod redis;
mod replicated;
mod socket;

use std::path::PathBuf;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_client::{Client, Group};

pub(crate) use folkmoot::{Cluster, Folkmoot, Node, flags_without_limits, publisher};
pub(crate) use jetstream::{JetStream, prepare as prepare_nats};
pub(crate) use redis::{Redis, version as redis_version};
pub(crate) use replicated::Replicated;

/// The number of a message, unique since the start of its servers.
pub(crate) type Tag = u64;

/// Settings for servers.
#[derive(Debug, Clone)]
pub(crate) struct Setup {
    /// One process, or three.
    pub(crate) replicas: usize,
    /// Groups, subjects or streams.
    pub(crate) targets: usize,
    pub(crate) publishers: usize,
    /// A new folder for their data.
    pub(crate) folder: PathBuf,
    /// The core for the servers, if they are pinned.
    pub(crate) core: Option<usize>,
}

impl Setup {
    /// One server with one target and one publisher, for many readers.
    pub(crate) fn of_one(folder: PathBuf, core: Option<usize>) -> Self {
        Self {
            replicas: 1,
            targets: 1,
            publishers: 1,
            folder,
            core,
        }
    }
}

/// A system to measure.
#[async_trait]
pub(crate) trait Peer: Send + Sync {
    fn name(&self) -> &'static str;

    /// The numbers of replicas that this system supports. Several replicas must survive
    /// the loss of one.
    fn replicas(&self) -> &'static [usize];

    /// The durability of an acknowledged message, for the notes.
    fn durability(&self, replicas: usize) -> String;

    /// Finds or installs the program; returns the version.
    async fn prepare(&mut self) -> anyhow::Result<String>;

    /// Starts servers and creates the targets.
    async fn start(&self, setup: &Setup) -> anyhow::Result<Box<dyn Servers>>;

    /// Starts servers that may be killed, and creates the targets. Fails if the system does not
    /// support that.
    async fn start_replicated(&self, setup: &Setup) -> anyhow::Result<Box<dyn Replicated>> {
        anyhow::bail!(
            "{} has no mode with {} replicas that survives the loss of one",
            self.name(),
            setup.replicas
        )
    }
}

/// Running servers of one system. Dropping them kills them.
#[async_trait]
pub(crate) trait Servers: Send {
    fn pids(&self) -> Vec<u32>;

    /// Connects all publishers for load on the first `targets`, each to the server
    /// where this system is fastest.
    async fn publishers(&mut self, targets: usize) -> anyhow::Result<Vec<Box<dyn Publisher>>>;

    /// Receives the messages of the first target from now on.
    async fn subscriber(&mut self) -> anyhow::Result<Box<dyn Subscriber>>;

    /// Connects the user of one publisher for load on all targets, if the system is Folkmoot.
    async fn user(&mut self, _publisher: usize) -> anyhow::Result<User> {
        anyhow::bail!("only Folkmoot has users")
    }

    /// Fails if a server has ended.
    fn must_run(&mut self) -> anyhow::Result<()>;

    async fn stop(self: Box<Self>) -> anyhow::Result<()>;
}

/// A client of Folkmoot that is a member of all groups.
#[derive(Clone)]
pub(crate) struct User {
    pub(crate) client: Client,
    pub(crate) groups: Vec<Group>,
}

/// A connection that sends.
#[async_trait]
pub(crate) trait Publisher: Send {
    /// Sends the message `tag` to a target, at the latest with the next flush.
    async fn send(&mut self, target: usize, tag: Tag) -> anyhow::Result<()>;

    async fn flush(&mut self) -> anyhow::Result<()>;

    /// Waits for at least one acknowledgement, and appends all that have arrived. Fails
    /// if a message is refused. Cancel-safe.
    async fn done(&mut self, tags: &mut Vec<Tag>) -> anyhow::Result<()>;

    async fn close(self: Box<Self>);
}

/// A connection that receives.
#[async_trait]
pub(crate) trait Subscriber: Send {
    /// Waits for at least one message, and appends all that have arrived. Cancel-safe.
    async fn next(&mut self, tags: &mut Vec<Tag>) -> anyhow::Result<()>;

    async fn close(self: Box<Self>);
}

/// Names of targets: `bench.17`.
fn target_names(count: usize) -> Arc<[String]> {
    (0..count).map(|target| format!("bench.{target}")).collect()
}
