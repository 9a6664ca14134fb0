//! `region ls`, `region goal`, `region remove` and `region admit`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};

use super::output::{json_lines, note, out};
use super::table::{Column, text};
use super::{dry_run, leave, views};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{
    GoalAnswer, GoalRequest, ListedRegion, RegionAdmission, RegionList, RegionRemoval,
    RegionRemovalRequest,
};
use folkmoot_ops::api::plans::PlannedChange;

const REGIONS: &[Column<ListedRegion>] = &[
    ("region", |row| text(&row.region)),
    ("state", |row| text(&row.state)),
    ("nodes", |row| text(&row.nodes)),
    ("alive", |row| text(&row.nodes_alive)),
    ("shards", |row| text(&row.shards)),
    ("survival goal", |row| text(&row.survival_goal)),
    ("survives", |row| text(&row.survives)),
    ("shards created", |row| text(&row.made)),
];

pub(super) fn commands(region: Command) -> Command {
    let admit = Command::new("admit")
        .about("Let in all users whose home was given up with a region or in a restore")
        .long_about(
            "Let in all users whose home was given up with a region, also those who were disabled \
             before. Guests get the default kind. So first repeat `user disable` and `user kind`, \
             or admit people one by one with `user enable`.",
        )
        .arg(Arg::new("region").required(true).help("Name of the region"));
    let region = region.subcommand(admit);
    region.subcommand(remove_command()).subcommand(
        Command::new("goal")
            .about("Set the survival goal of a region")
            .long_about(
                "Set the survival goal of a region. `node`: the shards survive the loss of a node; all \
                 their voters are in the region, so that commits do not wait for other regions. \
                 `region`: the shards survive the loss of a region; their voters are in three regions, \
                 and each commit waits for the nearest other one. `topology`: `node` if the region has \
                 three nodes, else `region` once the cluster has three regions; in two regions, three \
                 voters over both once the cluster has three nodes. A change moves the \
                 voters of one shard after the other; `region ls` shows what the shards survive now.",
            )
            .arg(Arg::new("region").required(true).help("Name of the region"))
            .arg(
                Arg::new("goal")
                    .required(true)
                    .value_parser(["topology", "node", "region"])
                    .help("The survival goal"),
            )
            .arg(
                Arg::new("voters")
                    .long("voters")
                    .value_parser(["1", "3"])
                    .help("Voters of each shard in the region; default: 3 once the region has three nodes"),
            )
            .arg(
                Arg::new("yes")
                    .long("yes")
                    .action(ArgAction::SetTrue)
                    .help("Set the goal even if the shards then survive less; --json implies this"),
            )
            .arg(dry_run::flag()),
    )
}

fn remove_command() -> Command {
    let yes = Arg::new("yes").long("yes").action(ArgAction::SetTrue);
    let to = Arg::new("to").long("to").value_name("REGION");
    Command::new("remove")
        .about("Give the shards of a region to another one, and remove its nodes for ever")
        .long_about(
            "Give the shards of a region to another one, and remove its nodes for ever. Without a \
             flag, the command only says what it would do. If you interrupt it, repeat it.",
        )
        .arg(Arg::new("region").required(true).help("Name of the region"))
        .arg(to.help("Region that takes the shards [default: that of the node that you ask]"))
        .arg(yes.help("Remove the region if no data is lost"))
        .arg(leave::accept_loss(
            "Remove it even if shards without a majority or uploaded files are lost",
        ))
}

async fn remove(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let region = views::text(args, "region");
    let request = RegionRemovalRequest {
        to: args.get_one::<String>("to").cloned(),
        yes: args.get_flag("yes"),
        accept_loss: args.get_flag(leave::ACCEPT_LOSS),
    };
    let path = format!("/v1/regions/{region}/remove");
    let reply = api.submit::<RegionRemoval>(&path, &request).await?;
    let removal = reply.body;
    for loss in &removal.lost {
        note!("giving up {loss}");
    }
    for warning in &removal.ca_warnings {
        note!("{warning}");
    }
    for node in removal.nodes {
        leave::remove(api, node, request.accept_loss).await?;
    }
    if api.json {
        return json_lines(&reply.json);
    }
    let heir = removal.to;
    out!("region {region} is removed, and region {heir} has its shards")
}

async fn admit(api: &AdminClient, region: &str) -> anyhow::Result<()> {
    let path = format!("/v1/regions/{region}/admit");
    let reply = api.submit::<RegionAdmission>(&path, &()).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("the lost users of region {region} can sign in again")
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => {
            let rows = |list: RegionList| list.regions;
            views::list(api, "/v1/regions", "regions", rows, REGIONS).await
        }
        Some(("goal", args)) => set_goal(api, args).await,
        Some(("remove", args)) => remove(api, args).await,
        Some(("admit", args)) => admit(api, views::text(args, "region")).await,
        _ => bail!("unknown command"),
    }
}

async fn set_goal(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (region, goal) = (views::text(args, "region"), views::text(args, "goal"));
    let voters: u32 = match args.get_one::<String>("voters") {
        Some(voters) => voters.parse()?,
        None => 0,
    };
    if dry_run::is_wanted(args) {
        let command = PlannedChange::Goal {
            region: region.to_owned(),
            survival_goal: goal.to_owned(),
            voters,
        };
        return dry_run::show(api, &command).await;
    }
    // Programs read `will_survive` in the answer.
    let keep_survival = !args.get_flag("yes") && !api.json;
    let request = GoalRequest {
        survival_goal: goal.to_owned(),
        voters,
        keep_survival,
    };
    let path = format!("/v1/regions/{region}/goal");
    let reply = api.submit::<GoalAnswer>(&path, &request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let survived = reply.body.0.map(|region| text(&region.will_survive));
    out!(
        "region {region} has the survival goal {goal}; once their voters have moved, its shards survive: {}",
        survived.as_deref().unwrap_or("not known here yet")
    )
}
