//! `shard`: lists and splits shards.

use std::time::Duration;

use anyhow::bail;
use clap::{Args, Subcommand};

use super::dry_run;
use super::output::json_or_text;
use super::table::{Column, text};
use super::views::list;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{
    ListedShard, ShardHolder, ShardHolders, ShardList, ShardSplit, SplitRequest,
};
use folkmoot_ops::api::plans::PlannedChange;

const SHARDS: &[Column<ListedShard>] = &[
    ("shard", |row| text(&row.shard)),
    ("region", |row| text(&row.region)),
    ("state", |row| text(&row.state)),
    ("slots", |row| text(&row.slots)),
    ("split", |row| text(&row.split)),
    ("voters", |row| text(&row.voters)),
    ("next voters", |row| text(&row.next)),
    ("joint", |row| text(&row.joint)),
    ("learners", |row| text(&row.learners)),
    ("leader", |row| text(&row.leader)),
    ("term", |row| text(&row.term)),
    ("applied", |row| text(&row.applied)),
    ("slowest voter behind by", |row| text(&row.behind)),
    ("watermark", |row| text(&row.watermark)),
    ("upstream", |row| text(&row.upstream)),
    ("followers", |row| text(&row.followers)),
];

const HOLDERS: &[Column<ShardHolder>] = &[
    ("node", |row| text(&row.named.node)),
    ("name", |row| text(&row.named.name)),
    ("region", |row| text(&row.named.region)),
    ("role", |row| text(&row.part)),
    ("follows node", |row| text(&row.upstream)),
    ("version", |row| text(&row.version)),
    ("behind by", |row| text(&row.behind)),
];

/// Interval between checks whether the new shard has a leader.
const POLL: Duration = Duration::from_millis(200);
/// Number of requests after which the command stops waiting.
const POLLS_MAX: u32 = 150;

/// The shards of the cluster
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all shards
    Ls,
    /// Show a shard on all nodes: which node leads, votes or follows, and how far each is behind
    #[group(skip)]
    Show {
        /// Number of the shard
        #[arg(value_name = None)]
        shard: u32,
    },
    /// Split an overloaded shard: a part of its slots gets its own leader
    #[command(
        long_about = "Split an overloaded shard. Each shard covers a range of slots, to which \
        groups are assigned. The upper part of the range becomes a new shard with its own leader. \
        The new shard starts on the same voters, and the cluster later rebalances it like any \
        other shard. Nothing is copied; the groups of the new shard pause for about one leader \
        election. The command waits until the new shard is ready. You cannot undo a split."
    )]
    Split(SplitFlags),
}

#[derive(Args)]
#[group(skip)]
pub(super) struct SplitFlags {
    /// Number of the shard
    #[arg(value_name = None)]
    shard: u32,
    /// First slot of the new shard [default: the middle]
    #[arg(long, value_name = "SLOT")]
    at: Option<u16>,
    /// Do not wait for the new shard
    #[arg(long)]
    no_wait: bool,
    #[arg(long, help = dry_run::HELP)]
    dry_run: bool,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => {
            let rows = |all: ShardList| all.shards;
            list(api, "/v1/shards", "shards", rows, SHARDS).await
        }
        Action::Show { shard } => {
            let rows = |holders: ShardHolders| holders.nodes;
            list(api, &format!("/v1/shards/{shard}"), "nodes", rows, HOLDERS).await
        }
        Action::Split(flags) => split(api, &flags).await,
    }
}

async fn split(api: &AdminClient, flags: &SplitFlags) -> anyhow::Result<()> {
    let (shard, at) = (flags.shard, flags.at);
    if flags.dry_run {
        return dry_run::show(api, &PlannedChange::Split { shard, at }).await;
    }
    let (path, request) = (format!("/v1/shards/{shard}/split"), SplitRequest { at });
    let reply = api.submit::<ShardSplit>(&path, &request).await?;
    let split = &reply.body;
    if !flags.no_wait {
        wait(api, split.new_shard).await?;
    }
    let line = format!(
        "shard {shard} keeps slots {}; the new shard {} has slots {}",
        split.keeps, split.new_shard, split.slots
    );
    json_or_text(api.json, &reply.json, &line)
}

/// Waits until the new shard exists.
async fn wait(api: &AdminClient, child: u32) -> anyhow::Result<()> {
    for _ in 0..POLLS_MAX {
        let shards = api.read::<ShardList>("/v1/shards", &[]).await?.body.shards;
        if shards.iter().any(|one| one.shard == child && !one.unborn) {
            return Ok(());
        }
        tokio::time::sleep(POLL).await;
    }
    bail!(
        "the cluster has accepted the split, and waits for the voters of the shard: see `folkmoot shard ls`"
    )
}
