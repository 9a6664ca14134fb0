//! `region ls`, `region goal`, `region remove` and `region admit`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use serde_json::json;

use super::output::{json_lines, note, out};
use super::table::Column;
use super::{dry_run, leave, views};
use folkmoot_ops::AdminClient;
use folkmoot_ops::region_removal::{RemovalAnswer, RemovalRequest};

const REGIONS: &[Column] = &[
    ("region", "region"),
    ("state", "state"),
    ("nodes", "nodes"),
    ("alive", "nodes_alive"),
    ("shards", "shards"),
    ("survival goal", "survival_goal"),
    ("survives", "survives"),
    ("shards created", "made"),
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
                 three nodes, else `region` once the cluster has three regions. A change moves the \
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
    let request = RemovalRequest {
        to: args.get_one::<String>("to").cloned(),
        yes: args.get_flag("yes"),
        accept_loss: args.get_flag(leave::ACCEPT_LOSS),
    };
    let path = format!("/v1/regions/{region}/remove");
    let answer = api.post(&path, &serde_json::to_value(&request)?).await?;
    let removal: RemovalAnswer = serde_json::from_value(answer.clone())?;
    for loss in &removal.lost {
        note!("giving up {loss}");
    }
    for warning in &removal.ca_warnings {
        note!("{warning}");
    }
    for node in removal.nodes {
        leave::remove(api, &node.into(), request.accept_loss).await?;
    }
    if api.json {
        return json_lines(&answer);
    }
    let heir = removal.to;
    out!("region {region} is removed, and region {heir} has its shards")
}

async fn admit(api: &AdminClient, region: &str) -> anyhow::Result<()> {
    let path = format!("/v1/regions/{region}/admit");
    let answer = api.post(&path, &json!({})).await?;
    if api.json {
        return json_lines(&answer);
    }
    out!("the lost users of region {region} can sign in again")
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => views::list(api, "/v1/regions", "regions", REGIONS).await,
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
        let command =
            json!({ "action": "goal", "region": region, "survival_goal": goal, "voters": voters });
        return dry_run::show(api, &command).await;
    }
    // Programs read `will_survive` in the answer.
    let keep_survival = !args.get_flag("yes") && !api.json;
    let body = json!({ "survival_goal": goal, "voters": voters, "keep_survival": keep_survival });
    let answer = api
        .post(&format!("/v1/regions/{region}/goal"), &body)
        .await?;
    if api.json {
        return json_lines(&answer);
    }
    out!(
        "region {region} has the survival goal {goal}; once their voters have moved, its shards survive: {}",
        answer["will_survive"]
            .as_str()
            .unwrap_or("not known here yet")
    )
}
