//! `shard`: lists and splits shards.

use std::time::Duration;

use anyhow::{Context, bail};
use clap::{Arg, ArgAction, ArgMatches, Command};

use super::dry_run;
use super::output::{json_lines, out};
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

/// How often to ask whether the new shard has a leader.
const POLL: Duration = Duration::from_millis(200);
/// Number of requests after which the command stops waiting.
const POLLS_MAX: u32 = 150;

pub(super) fn commands(shard: Command) -> Command {
    let show = Command::new("show")
        .about("Show a shard on all nodes: which node leads, votes or follows, and how far each is behind")
        .arg(
            Arg::new("shard")
                .required(true)
                .value_parser(clap::value_parser!(u32))
                .help("Number of the shard"),
        );
    shard.subcommand(show).subcommand(
        Command::new("split")
            .about("Split an overloaded shard: a part of its slots gets its own leader")
            .long_about(
                "Split an overloaded shard. The upper part of its slots becomes a new shard with its own \
                 leader. The new shard starts on the same voters, and the cluster then distributes it \
                 like any other. Nothing is copied; the groups of the new shard pause for about an \
                 election. The command waits for that. You cannot undo a split.",
            )
            .arg(
                Arg::new("shard")
                    .required(true)
                    .value_parser(clap::value_parser!(u32))
                    .help("Number of the shard"),
            )
            .arg(
                Arg::new("at")
                    .long("at")
                    .value_name("SLOT")
                    .value_parser(clap::value_parser!(u16))
                    .help("First slot of the new shard [default: the middle]"),
            )
            .arg(
                Arg::new("no-wait")
                    .long("no-wait")
                    .action(ArgAction::SetTrue)
                    .help("Do not wait for the new shard"),
            )
            .arg(dry_run::flag()),
    )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => {
            let rows = |all: ShardList| all.shards;
            list(api, "/v1/shards", "shards", rows, SHARDS).await
        }
        Some(("show", args)) => {
            let shard = args.get_one::<u32>("shard").context("a shard")?;
            let rows = |holders: ShardHolders| holders.nodes;
            list(api, &format!("/v1/shards/{shard}"), "nodes", rows, HOLDERS).await
        }
        Some(("split", args)) => split(api, args).await,
        _ => bail!("unknown command"),
    }
}

async fn split(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let shard = *args.get_one::<u32>("shard").context("a shard")?;
    let at = args.get_one::<u16>("at").copied();
    if dry_run::is_wanted(args) {
        return dry_run::show(api, &PlannedChange::Split { shard, at }).await;
    }
    let (path, request) = (format!("/v1/shards/{shard}/split"), SplitRequest { at });
    let reply = api.submit::<ShardSplit>(&path, &request).await?;
    let split = &reply.body;
    if !args.get_flag("no-wait") {
        wait(api, split.new_shard).await?;
    }
    if api.json {
        return json_lines(&reply.json);
    }
    out!(
        "shard {shard} keeps slots {}; the new shard {} has slots {}",
        split.keeps,
        split.new_shard,
        split.slots
    )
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
