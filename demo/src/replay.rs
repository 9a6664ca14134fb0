//! Replays chat logs. Each log becomes a group, and each speaker becomes a user whose client
//! connects to a node in one region.

mod clients;
mod measure;
mod observe;
mod speaker;
mod stage;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{Entry, GroupId, UserId};
use folkmoot_wire::limits;
use parking_lot::Mutex;
use serde_json::json;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::cluster::Cluster;
use super::script::{BRIDGE, Script, User};
use super::{irc, regions};
pub use clients::Dialers;
use folkmoot_ops::api::groups::CreatedGroup;
use measure::Delays;
pub use measure::Quantiles;
pub use observe::Observers;
use stage::Stage;
pub use stage::TIME_AHEAD;

/// The `sub` in the tokens of the bridge, the user that owns the groups.
/// No other user has it, because no nick has a space.
pub const BRIDGE_SUBJECT: &str = "* bridge";
/// Maximum number of clients that connect concurrently.
const CONNECTING: usize = 48;
/// Maximum number of speakers that send concurrently with [`Pace::Pipelined`].
const SPEAKING: usize = 600;
/// Number of memberships in a group that are reserved for users who join from the web page.
const VISITORS: usize = 100;
/// Pause between the last line of a day and the first line of the next day.
const NIGHT: Duration = Duration::from_secs(60);

/// Decides when a speaker sends a line.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Pace {
    /// After the previous line is committed.
    LineByLine,
    /// After the speaker's own previous line is committed.
    Pipelined,
    /// At the time in the log, accelerated by this factor. Each speaker still waits for its
    /// own previous line. The first line is due [`TIME_AHEAD`] after the start of the replay.
    Timed(f64),
}

/// A log to replay.
pub struct Log {
    /// Name of the group.
    pub name: String,
    /// Number of lines in the log.
    pub lines: usize,
    pub script: Script,
    /// Time of each step at the original speed, since the first one.
    pub due: Vec<Duration>,
    /// Number of memberships in the group that are reserved for users who are not in the log.
    pub room: usize,
}

impl Log {
    /// Parses the bytes of a file.
    #[must_use]
    pub fn of(name: String, bytes: &[u8]) -> Self {
        Self::of_days(name, &[bytes])
    }

    /// Parses several files that follow each other.
    #[must_use]
    pub fn of_days(name: String, days: &[&[u8]]) -> Self {
        let mut timed = Vec::new();
        let mut begin = Duration::ZERO;
        for day in days {
            let times = irc::times(day);
            let first = times.first().copied().unwrap_or_default();
            let times = times.into_iter().map(|time| begin + (time - first));
            timed.extend(times.zip(irc::events(day)));
            begin = timed.last().map_or(begin, |(last, _)| *last + NIGHT);
        }
        let lines = timed.len();
        let (script, due) = Script::timed(timed);
        Self {
            name,
            lines,
            script,
            due,
            room: VISITORS,
        }
    }
}

/// Called for each entry that an observer reads, with the region, the number of the group and
/// the entry.
pub type Listen = Box<dyn Fn(usize, usize, &Entry) + Send + Sync>;

/// A group and the script that is replayed in it.
pub struct Performance {
    pub name: String,
    pub lines: usize,
    pub script: Script,
    /// Time of each step at the original speed.
    pub due: Vec<Duration>,
    pub id: GroupId,
    /// Region of the group's home.
    pub home: usize,
    /// Number of finished steps.
    pub done: AtomicU64,
    /// User ids of the script's users. The id of a user is unknown until its client connects.
    pub users: Mutex<Vec<Option<UserId>>>,
}

impl Performance {
    /// Number of entries in the complete log. It includes the creation of the group.
    pub fn entries(&self) -> u64 {
        self.script.entries().count() as u64 + 1
    }
}

/// A replay and its results.
pub struct Replay {
    pub cluster: Arc<Cluster>,
    pub dialers: Arc<Dialers>,
    pub groups: Vec<Arc<Performance>>,
    pub bridge: UserId,
    delays: Delays,
    /// Users of the web page. Their messages are in no script.
    pub guests: Mutex<BTreeSet<UserId>>,
    /// Describes each refused message.
    pub refused: Mutex<Vec<String>>,
    /// Number of clients over QUIC and over WebSocket.
    pub clients: [AtomicU64; 2],
    /// Number of entries that each region's observer has read.
    pub delivered: Vec<AtomicU64>,
    /// Receives every entry that an observer reads.
    pub listen: Option<Listen>,
    connecting: Semaphore,
    speaking: Semaphore,
}

impl Replay {
    /// Creates a group for each log.
    pub async fn prepare(cluster: Arc<Cluster>, logs: Vec<Log>) -> anyhow::Result<Self> {
        let mut groups = Vec::with_capacity(logs.len());
        let mut bridge = None;
        for (number, mut log) in logs.into_iter().enumerate() {
            let home = number % cluster.regions;
            let cap = log.script.users.len() + 1 + log.room;
            log.script.quiet_joins = cap > limits::LARGE_GROUP as usize;
            let (id, owner) = create_group(&cluster, irc::title(&log.name), home, cap).await?;
            bridge = Some(owner);
            groups.push(Arc::new(Performance {
                id,
                home,
                done: AtomicU64::new(0),
                users: Mutex::new(vec![None; log.script.users.len()]),
                name: log.name,
                lines: log.lines,
                script: log.script,
                due: log.due,
            }));
        }
        let regions = cluster.regions;
        Ok(Self {
            dialers: Arc::new(Dialers::new(&cluster)?),
            groups,
            bridge: bridge.context("nothing to replay")?,
            delays: Delays::new(regions),
            guests: Mutex::default(),
            refused: Mutex::default(),
            clients: Default::default(),
            delivered: (0..regions).map(|_| AtomicU64::new(0)).collect(),
            listen: None,
            connecting: Semaphore::new(CONNECTING),
            speaking: Semaphore::new(SPEAKING),
            cluster,
        })
    }

    /// The `sub` in the tokens of a user. For users of the first log it is just their name, with
    /// which people can sign in to the app.
    #[must_use]
    pub fn subject(&self, group: &Performance, user: User) -> String {
        let name = &group.script.users[user];
        match self.groups.first() {
            Some(first) if first.id == group.id => name.clone(),
            _ => format!("{}/{name}", group.name),
        }
    }

    /// The region in which a user connects.
    #[must_use]
    pub fn region_of(&self, group: &Performance, user: User) -> usize {
        self.member_of(group, user) / self.cluster.per_region
    }

    /// The node to which a user connects, as an index of the cluster's members.
    fn member_of(&self, group: &Performance, user: User) -> usize {
        let name = format!("{}/{}", group.name, group.script.users[user]);
        let [a, b, ..] = *blake3::hash(name.as_bytes()).as_bytes();
        let region = usize::from(a) % self.cluster.regions;
        region * self.cluster.per_region + usize::from(b) % self.cluster.per_region
    }

    /// Replays all groups at the same time. Returns the duration.
    pub async fn run(
        self: &Arc<Self>,
        observers: &Observers,
        pace: Pace,
    ) -> anyhow::Result<Duration> {
        let start = Instant::now();
        let mut running = JoinSet::new();
        for number in 0..self.groups.len() {
            let stage = Arc::new(Stage::new(self, observers, number));
            match pace {
                Pace::LineByLine => running.spawn(stage.line_by_line()),
                Pace::Pipelined => running.spawn(stage.all_at_once(None)),
                Pace::Timed(speed) => running.spawn(stage.all_at_once(Some(speed))),
            };
        }
        while let Some(ended) = running.join_next().await {
            ended.context("the replay of a group stopped early")??;
        }
        Ok(start.elapsed())
    }

    /// The number of finished steps and of all steps.
    pub fn progress(&self) -> (u64, u64) {
        let done = self
            .groups
            .iter()
            .map(|group| group.done.load(Ordering::Relaxed))
            .sum();
        let total = self
            .groups
            .iter()
            .map(|group| group.script.steps.len() as u64)
            .sum();
        (done, total)
    }

    /// Time from sending to the commit, by the region of the sender and of the home. For
    /// [`Pace::Timed`], it starts when the message was due.
    pub fn send_to_commit(&self) -> Vec<Quantiles> {
        self.delays.commit(self.region_names())
    }

    /// Time from sending to delivery, by the region of the sender and of the reader. For
    /// [`Pace::Timed`], it starts when the message was due.
    pub fn send_to_deliver(&self) -> Vec<Quantiles> {
        self.delays.deliver(self.region_names())
    }

    fn region_names(&self) -> &'static [&'static str] {
        &regions::NAMES[..self.cluster.regions]
    }
}

/// Creates an open group that the bridge owns, with its home in `region`. Returns the ids of the
/// group and of the bridge.
pub(crate) async fn create_group(
    cluster: &Cluster,
    name: &str,
    region: usize,
    member_cap: usize,
) -> anyhow::Result<(GroupId, UserId)> {
    let first = cluster.members.first().context("a demo has nodes")?;
    let request = json!({
        "name": name,
        "region": regions::NAMES[region],
        "owner": BRIDGE_SUBJECT,
        "nick": BRIDGE,
        "open": true,
        "member_cap": member_cap,
    });
    let api = &first.place.api;
    let reply = api.submit::<CreatedGroup>("/v1/groups", &request).await;
    let created = reply
        .with_context(|| format!("creating the group {name}"))?
        .body;
    Ok((created.group.parse()?, created.owner.parse()?))
}
