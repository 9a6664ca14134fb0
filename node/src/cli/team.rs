//! `team` and `kind`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ops::{AdminClient, find_group};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;

const GROUPS: &[Column] = &[("group", "id"), ("name", "name"), ("members", "members")];
const TEAM_GROUPS: &[Column] = &[
    ("group", "id"),
    ("name", "name"),
    ("members", "members"),
    ("only for the provider's group", "provider_group"),
];
const KINDS: &[Column] = &[
    ("kind", "kind"),
    ("default", "default"),
    ("reaches", "reach"),
    ("may", "may"),
];

fn list_flag(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name).long(name).value_name("LIST").help(help)
}

/// The items of a flag with commas. `None`: it is not given.
fn list<'a>(args: &'a ArgMatches, name: &str) -> Option<Vec<&'a str>> {
    let items = args.get_one::<String>(name)?.split(',').map(str::trim);
    Some(items.filter(|item| !["", "none"].contains(item)).collect())
}

fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn command() -> Command {
    let group = Arg::new("group").required(true).help("Its id or name");
    let set = Command::new("set")
        .about(
            "Turn the team on, or change it. Colleagues then find each other and all open groups",
        )
        .arg(
            Arg::new("name")
                .long("name")
                .help("The name that the app shows"),
        )
        .arg(list_flag(
            "off",
            "What nobody can use: packets, nearby; or `none`",
        ))
        .arg(
            Arg::new("yes")
                .long("yes")
                .action(ArgAction::SetTrue)
                .help("Turn it on although open groups become visible"),
        );
    let add = Command::new("add-group")
        .about("Add all colleagues to a group, except its former members")
        .arg(group.clone())
        .arg(
            Arg::new("provider_group")
                .long("provider-group")
                .value_name("NAME")
                .help("Only those who sign in with this group of a provider"),
        )
        .arg(
            Arg::new("yes")
                .long("yes")
                .action(ArgAction::SetTrue)
                .help("Also if a closed group may have forgotten former members"),
        );
    Command::new("team")
        .about("The people of the cluster as colleagues")
        .subcommand_required(true)
        .subcommands([
            Command::new("show").about("Show the team and its groups"),
            set,
            Command::new("off").about("Turn the team off. Members stay in its groups"),
            add,
            Command::new("remove-group")
                .about("Let no further colleagues join a group by themselves")
                .arg(group),
        ])
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let team = match args.subcommand() {
        Some(("show", _)) => api.get("/v1/team").await?,
        Some(("set", args)) => {
            let name = args.get_one::<String>("name");
            if !args.get_flag("yes")
                && name.is_some()
                && api.get("/v1/team").await?["name"].is_null()
            {
                warn_of_open_groups(api).await?;
            }
            let body = json!({ "name": name, "off": list(args, "off") });
            api.post("/v1/team", &body).await?
        }
        Some(("off", _)) => api.post("/v1/team/off", &json!({})).await?,
        Some(("add-group", args)) => {
            let group = find_group(api, text(args, "group")).await?.to_string();
            let body = json!({
                "group": group,
                "provider_group": text(args, "provider_group"),
                "confirmed": args.get_flag("yes"),
            });
            api.post("/v1/team/groups", &body).await?
        }
        Some(("remove-group", args)) => {
            let group = find_group(api, text(args, "group")).await?;
            let path = format!("/v1/team/groups/{group}/remove");
            api.post(&path, &json!({})).await?
        }
        _ => bail!("unknown command"),
    };
    if api.json {
        return json_lines(&team);
    }
    if team["name"].is_null() {
        return out!("there is no team");
    }
    out!("team: {}", table::text(&team["name"]))?;
    if !rows(&team["off"]).is_empty() {
        out!("turned off: {}", table::text(&team["off"]))?;
    }
    match rows(&team["groups"]) {
        [] => out!("colleagues join no group by themselves"),
        groups => table::print(TEAM_GROUPS, groups),
    }
}

/// Fails if a team would show groups that so far only those could find who knew their id.
async fn warn_of_open_groups(api: &AdminClient) -> anyhow::Result<()> {
    let preview = api.get("/v1/team/preview").await?;
    let open = rows(&preview["open_groups"]);
    if open.is_empty() && preview["more"] == false {
        return Ok(());
    }
    match api.json {
        true => json_lines(&preview)?,
        false => table::print(GROUPS, open)?,
    }
    if preview["more"] == true {
        note!("The cluster may have further open groups.");
    }
    bail!(
        "nothing has changed: all colleagues would find these open groups, and could join them. Close those that are private, then repeat the command with --yes"
    )
}

pub(super) fn kind_commands(listing: Command) -> Command {
    let name = Arg::new("kind").required(true).help("Name of the kind");
    listing.subcommands([
        Command::new("set")
            .about("Add or change a kind. A new one has only what you name")
            .arg(name.clone())
            .arg(list_flag("reach", "The kinds that its users can find, write to, add and befriend; `*`: all; or `none`"))
            .arg(list_flag("may", "Of create, join, invite, rename and directory; or `none`")),
        Command::new("default")
            .about("Give this kind to all users who have none")
            .arg(name.clone()),
        Command::new("remove")
            .about("Remove a kind: its users lose its rights, and keep their groups. A built-in one gets its usual rights back")
            .arg(name),
    ])
}

pub(super) async fn run_kind(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let path = |args: &ArgMatches| {
        let name = utf8_percent_encode(text(args, "kind"), NON_ALPHANUMERIC);
        format!("/v1/kinds/{name}")
    };
    let answer = match args.subcommand() {
        Some(("ls", _)) => api.get("/v1/kinds").await?,
        Some(("set", args)) => {
            let body = json!({ "reach": list(args, "reach"), "may": list(args, "may") });
            api.post(&path(args), &body).await?
        }
        Some((action @ ("default" | "remove"), args)) => {
            let path = format!("{}/{action}", path(args));
            api.post(&path, &json!({})).await?
        }
        _ => bail!("unknown command"),
    };
    match api.json {
        true => json_lines(&answer["kinds"]),
        false => table::print(KINDS, rows(&answer["kinds"])),
    }
}
