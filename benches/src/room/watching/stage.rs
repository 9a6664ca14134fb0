//! The regions, their watchable group, and the members who chat in it.

use std::net::SocketAddr;
use std::ops::Range;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{Client, Fingerprint, Group, GroupId, Settings, Trust};
use folkmoot_demo::cluster::{Cluster, Member};
use folkmoot_demo::verify::agree_on;
use serde_json::json;
use tokio::time::{interval, sleep, timeout};

use crate::crowd::make_group;
use crate::process;
use crate::room::timeline::{FIRST_PAGE, numbered_text};

pub(super) const MESSAGE_EVERY_SECONDS: u32 = 2;
const MEMBERS: usize = 6;
const TOKEN_SECONDS: u64 = 24 * 3_600;
/// A run fails if a commit, or its copy in another region, takes longer.
const COMMIT_WAIT: Duration = Duration::from_mins(1);
/// The members' first connections and joins have no further commits after such a pause.
const QUIET: Duration = Duration::from_secs(2);

/// What a visitor needs to watch the group at one node.
#[derive(Clone)]
pub(super) struct Entrance {
    pub(super) addr: SocketAddr,
    pub(super) fingerprint: Fingerprint,
    pub(super) token: String,
    pub(super) group: GroupId,
}

/// Counts since the start of the nodes.
pub(super) struct Totals {
    /// Of the group's log.
    pub(super) entries: u64,
    /// Of all shards with groups and users. Each has one voter.
    pub(super) commits: u64,
    /// Frames with signals that slow watchers did not get.
    pub(super) dropped_frames: u64,
}

pub(super) struct Stage {
    cluster: Cluster,
    /// One for each region.
    pub(super) entrances: Vec<Entrance>,
    /// The members do not activate the group, so they are no viewers.
    members: Vec<Group>,
}

impl Stage {
    /// Creates the group in the first region, with a page of messages.
    pub(super) async fn open(cluster: Cluster) -> anyhow::Result<Self> {
        let founder = connect(&cluster, 0).await?;
        let group = make_group(&founder).await?;
        let mut members = vec![founder.group(group)];
        let owned = &members[0];
        // A new cluster takes this setting a moment after its start.
        process::until(&mut [], || async move {
            owned.set(Settings::new().watchable(true)).await?;
            Ok(None)
        })
        .await?;
        agree_on(&cluster, group, 1, COMMIT_WAIT).await?;
        for number in 1..MEMBERS {
            let member = connect(&cluster, number).await?.group(group);
            member.join(format!("member {number}")).await?;
            members.push(member);
        }
        for number in 0..FIRST_PAGE as usize {
            say(&members[0], number).await?;
        }
        let mut entrances = Vec::new();
        for node in &cluster.members {
            entrances.push(entrance(node, group).await?);
        }
        let stage = Self {
            cluster,
            entrances,
            members,
        };
        stage.until_quiet().await?;
        Ok(stage)
    }

    async fn until_quiet(&self) -> anyhow::Result<()> {
        process::until(&mut [], || async move {
            let before = self.totals().await?.commits;
            sleep(QUIET).await;
            let is_busy = self.totals().await?.commits != before;
            Ok(is_busy.then(|| "the idle cluster still commits".to_owned()))
        })
        .await
    }

    /// The members send the messages with these numbers in turns, one after the other.
    pub(super) async fn chat(&self, numbers: Range<usize>) -> anyhow::Result<()> {
        let mut ticks = interval(Duration::from_secs(MESSAGE_EVERY_SECONDS.into()));
        for number in numbers {
            ticks.tick().await;
            say(&self.members[number % MEMBERS], number).await?;
        }
        Ok(())
    }

    pub(super) async fn totals(&self) -> anyhow::Result<Totals> {
        let entries = agree_on(&self.cluster, self.members[0].id(), 1, COMMIT_WAIT).await?;
        let mut metrics = Vec::new();
        for node in &self.cluster.members {
            let api = &node.place.api;
            api.download("/metrics", &[], &mut metrics).await?;
        }
        let metrics = String::from_utf8(metrics)?;
        let dropped = r#"folkmoot_signal_frames_total{result="dropped"}"#;
        Ok(Totals {
            entries,
            commits: sum(&metrics, "folkmoot_shard_applied_index{")?,
            dropped_frames: sum(&metrics, dropped)?,
        })
    }
}

/// The members are spread over the regions.
async fn connect(cluster: &Cluster, number: usize) -> anyhow::Result<Client> {
    let node = &cluster.members[number % cluster.members.len()];
    let token = cluster.token(node, &format!("member-{number}")).await?;
    let builder = Client::builder()
        .edge(node.place.listen.to_string())
        .token(token)
        .trust(Trust::Pinned(node.fingerprint))
        .only_websocket();
    Ok(builder.connect().await?)
}

async fn say(member: &Group, number: usize) -> anyhow::Result<()> {
    let sent = timeout(COMMIT_WAIT, member.send(numbered_text(number))).await;
    sent.with_context(|| format!("message {number} got no answer"))??;
    Ok(())
}

/// All visitors of a node have one token, like those of a public page.
async fn entrance(node: &Member, group: GroupId) -> anyhow::Result<Entrance> {
    let asked = json!({ "watch": [group.to_string()], "seconds": TOKEN_SECONDS });
    let answer = node.place.api.post("/v1/client-token", &asked).await?;
    let token = answer["token"].as_str();
    Ok(Entrance {
        addr: node.place.listen,
        fingerprint: node.fingerprint,
        token: token.context("the node returned no token")?.to_owned(),
        group,
    })
}

/// Adds up the series that begin with `prefix`. There must be one: otherwise a gate would pass.
fn sum(metrics: &str, prefix: &str) -> anyhow::Result<u64> {
    let mut sum: Option<u64> = None;
    for line in metrics.lines().filter(|line| line.starts_with(prefix)) {
        let value = line.rsplit(' ').next().unwrap_or_default();
        let value = value.parse::<u64>().with_context(|| line.to_owned())?;
        sum = Some(sum.unwrap_or(0) + value);
    }
    sum.with_context(|| format!("the metrics of the nodes lack `{prefix}`"))
}
