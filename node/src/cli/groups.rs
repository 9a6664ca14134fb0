//! `group`: lists, creates and moves groups.

use std::time::Duration;

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ports::people::PersonName;
use folkmoot_wire::{GroupId, limits};
use serde_json::{Value, json};

use super::dry_run;
use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;
use folkmoot_ops::{AdminClient, each_group, find_group};

const GROUPS: &[Column] = &[
    ("group", "group"),
    ("name", "name"),
    ("home", "home"),
    ("members", "members"),
    ("seq", "seq"),
    ("messages", "count"),
];

const GROUP: &[Column] = &[
    ("group", "group"),
    ("name", "name"),
    ("home", "home"),
    ("shard", "shard"),
    ("members", "members"),
    ("member limit", "member_cap"),
    ("open", "open"),
    ("dissolved", "dissolved"),
    ("seq", "seq"),
    ("messages", "count"),
    ("chain", "chain"),
    ("rows", "rows"),
    ("digest of rows", "rows_digest"),
];

const COPY: &[Column] = &[
    ("group", "group"),
    ("copy of node", "node"),
    ("members", "members_listed"),
    ("seq", "seq"),
    ("messages", "count"),
    ("chain", "chain"),
    ("rows", "rows"),
    ("digest of rows", "rows_digest"),
    ("of members", "digest_of_members"),
    ("of cursors", "digest_of_cursors"),
    ("of the profile", "digest_of_profile"),
];

/// How often to ask for the state of a move.
const POLL: Duration = Duration::from_millis(300);
/// Number of failed requests in a row after which the command gives up.
const FAILURES_MAX: u32 = 100;

/// The group to which a command applies.
pub(super) fn name() -> Arg {
    Arg::new("group")
        .required(true)
        .help("Id or name of the group")
}

pub(super) fn command() -> Command {
    Command::new("group")
        .about("Groups")
        .subcommand_required(true)
        .subcommand(Command::new("ls").about("List the groups that the node has a copy of"))
        .subcommand(
            Command::new("show")
                .about("Show one group")
                .arg(name())
                .arg(
                    Arg::new("at")
                        .long("at")
                        .value_name("NODE")
                        .default_value("")
                        .help("Show the copy of this node, given by number or name"),
                ),
        )
        .subcommand(
            Command::new("create")
                .about("Create a group")
                .arg(Arg::new("name").required(true).help("Name of the group"))
                .arg(
                    Arg::new("region")
                        .long("region")
                        .default_value("")
                        .help("Home region [default: the node's]"),
                )
                .arg(
                    Arg::new("owner")
                        .long("owner")
                        .default_value("")
                        .help("The id or sign-in name of the owner, mail:ADDRESS or sub:SUB. Without accounts, a plain name is the `sub` [default: an operator]"),
                )
                .arg(
                    Arg::new("nick")
                        .long("nick")
                        .default_value("")
                        .help("The owner's nick in the group [default: their name]"),
                )
                .arg(
                    Arg::new("closed")
                        .long("closed")
                        .action(ArgAction::SetTrue)
                        .help("Only admins can add members"),
                ),
        )
        .subcommand(
            Command::new("freeze")
                .about("Let nobody post, react or join. Members can still read and leave")
                .arg(name())
                .arg(Arg::new("undo").long("undo").action(ArgAction::SetTrue).help("End the freeze")),
        )
        .subcommand(
            Command::new("rehome")
                .about("Move a group to another home region")
                .long_about(
                    "Move a group to another home region, which then orders its messages. Users can \
                     keep chatting; at the end, messages wait for a moment. The command waits until \
                     the group has moved. If you interrupt the command, the move continues, and the \
                     same command waits again.",
                )
                .arg(name())
                .arg(Arg::new("region").required(true).help("Name of the region"))
                .arg(dry_run::flag()),
        )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => list(api).await,
        Some(("freeze", args)) => {
            let group = find_group(api, text(args, "group")).await?;
            let (path, frozen) = (format!("/v1/groups/{group}/freeze"), !args.get_flag("undo"));
            let answer = api.post(&path, &json!({ "frozen": frozen })).await?;
            match (api.json, frozen) {
                (true, _) => json_lines(&answer),
                (false, true) => out!("The group is frozen. End this with --undo."),
                (false, false) => out!("The group is not frozen."),
            }
        }
        Some(("show", args)) => {
            let group = find_group(api, text(args, "group")).await?;
            let at = text(args, "at");
            let answer = api.get(&format!("/v1/groups/{group}?node={at}")).await?;
            if api.json {
                return json_lines(&answer);
            }
            table::print_one(if at.is_empty() { GROUP } else { COPY }, &answer)
        }
        Some(("create", args)) => {
            let owner = text(args, "owner");
            let is_plain = matches!(PersonName::parse(owner), Ok(PersonName::Plain(_)));
            let nick = match text(args, "nick") {
                "" if is_plain && owner.chars().count() <= limits::NICK_MAX => owner,
                nick => nick,
            };
            let body = json!({
                "name": text(args, "name"),
                "region": text(args, "region"),
                "owner": owner,
                "nick": nick,
                "open": !args.get_flag("closed"),
            });
            let answer = api.post("/v1/groups", &body).await?;
            if api.json {
                return json_lines(&answer);
            }
            out!("{}", answer["group"].as_str().unwrap_or_default())
        }
        Some(("rehome", args)) => {
            let group = find_group(api, text(args, "group")).await?;
            let region = text(args, "region");
            if dry_run::is_wanted(args) {
                let group = group.to_string();
                let command = json!({ "action": "move", "group": group, "region": region });
                return dry_run::show(api, &command).await;
            }
            rehome(api, group, region).await
        }
        _ => bail!("unknown command"),
    }
}

async fn list(api: &AdminClient) -> anyhow::Result<()> {
    let mut groups = Vec::new();
    each_group(api, |group| {
        groups.push(group);
        Ok(())
    })
    .await?;
    match api.json {
        true => json_lines(&groups),
        false => table::print(GROUPS, &groups),
    }
}

async fn rehome(api: &AdminClient, group: GroupId, region: &str) -> anyhow::Result<()> {
    let path = format!("/v1/groups/{group}/home");
    // Repeating a finished move is not an error.
    let now = api.get(&path).await?;
    if now["home"] == region && now["state"] == "here" {
        if api.json {
            return json_lines(&now);
        }
        return out!("group {group} already has its home in {region}");
    }
    let begun = api.post(&path, &json!({ "region": region })).await?;
    let (mut last, mut failures) = (String::new(), 0);
    loop {
        let now = match api.get(&path).await {
            Ok(now) => now,
            // During the move, there may be no node for a moment that knows the home.
            Err(error) if failures < FAILURES_MAX => {
                failures += 1;
                note!("{error}; retrying");
                tokio::time::sleep(POLL).await;
                continue;
            }
            Err(error) => {
                return Err(error.context("cannot read the state of the move, which continues"));
            }
        };
        failures = 0;
        let state = now["state"].as_str().unwrap_or_default();
        if now["shard"] == begun["to_shard"] {
            return moved(api, &begun);
        }
        let ended = state == "here" && now["shard"] == begun["from_shard"];
        if ended && now["epoch"].as_u64() >= begun["epoch"].as_u64() {
            bail!(
                "the move failed, and the group stays in {}: see the log of the node that leads shard {}",
                begun["from"].as_str().unwrap_or_default(),
                begun["from_shard"],
            );
        }
        if last != state {
            note!("group {group}: {state}");
            last = state.to_owned();
        }
        tokio::time::sleep(POLL).await;
    }
}

fn moved(api: &AdminClient, begun: &Value) -> anyhow::Result<()> {
    if api.json {
        return json_lines(begun);
    }
    let word = |what: &str| begun[what].as_str().unwrap_or_default().to_owned();
    out!(
        "group {} has moved to {} (from {})",
        word("group"),
        word("to"),
        word("from")
    )
}
