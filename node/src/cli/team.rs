//! `team` and `kind`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ops::api::common::GroupName;
use folkmoot_ops::api::team::{
    GroupOfTeam, KindChange, KindList, KindOfUsers, NewTeamGroup, TeamChange, TeamDetails,
    TeamPreview,
};
use folkmoot_ops::{AdminClient, Reply, find_group};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;

const GROUPS: &[Column<GroupName>] = &[
    ("group", |row| table::text(&row.id)),
    ("name", |row| table::text(&row.name)),
    ("members", |row| table::text(&row.members)),
];
const TEAM_GROUPS: &[Column<GroupOfTeam>] = &[
    ("group", |row| table::text(&row.group.id)),
    ("name", |row| table::text(&row.group.name)),
    ("members", |row| table::text(&row.group.members)),
    ("only for the provider's group", |row| {
        table::text(&row.provider_group)
    }),
];
const KINDS: &[Column<KindOfUsers>] = &[
    ("kind", |row| table::text(&row.kind)),
    ("default", |row| table::text(&row.default)),
    ("reaches", |row| table::text(&row.reach)),
    ("may", |row| table::text(&row.may)),
];

fn list_flag(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name).long(name).value_name("LIST").help(help)
}

/// The items of a flag with commas. `None`: it is not given.
fn list(args: &ArgMatches, name: &str) -> Option<Vec<String>> {
    let items = args.get_one::<String>(name)?.split(',').map(str::trim);
    let items = items.filter(|item| !["", "none"].contains(item));
    Some(items.map(str::to_owned).collect())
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
                .help("Only members of this provider group join. A user who leaves the provider group is removed from the chat group"),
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
    let reply: Reply<TeamDetails> = match args.subcommand() {
        Some(("show", _)) => api.read("/v1/team", &[]).await?,
        Some(("set", args)) => {
            let name = args.get_one::<String>("name");
            if !args.get_flag("yes")
                && name.is_some()
                && api
                    .read::<TeamDetails>("/v1/team", &[])
                    .await?
                    .body
                    .name
                    .is_none()
            {
                warn_of_open_groups(api).await?;
            }
            let body = TeamChange {
                name: name.cloned(),
                off: list(args, "off"),
            };
            api.submit("/v1/team", &body).await?
        }
        Some(("off", _)) => api.submit("/v1/team/off", &()).await?,
        Some(("add-group", args)) => {
            let group = find_group(api, text(args, "group")).await?.to_string();
            let body = NewTeamGroup {
                group,
                provider_group: text(args, "provider_group").to_owned(),
                confirmed: args.get_flag("yes"),
            };
            api.submit("/v1/team/groups", &body).await?
        }
        Some(("remove-group", args)) => {
            let group = find_group(api, text(args, "group")).await?;
            let path = format!("/v1/team/groups/{group}/remove");
            api.submit(&path, &()).await?
        }
        _ => bail!("unknown command"),
    };
    if api.json {
        return json_lines(&reply.json);
    }
    let team = reply.body;
    if team.name.is_none() {
        return out!("there is no team");
    }
    out!("team: {}", table::text(&team.name))?;
    if !team.off.is_empty() {
        out!("turned off: {}", table::text(&team.off))?;
    }
    match team.groups.as_slice() {
        [] => out!("colleagues join no group by themselves"),
        groups => table::print(TEAM_GROUPS, groups),
    }
}

/// Fails if a team would show groups that so far only those could find who knew their id.
async fn warn_of_open_groups(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<TeamPreview>("/v1/team/preview", &[]).await?;
    let TeamPreview { open_groups, more } = reply.body;
    if open_groups.is_empty() && !more {
        return Ok(());
    }
    match api.json {
        true => json_lines(&reply.json)?,
        false => table::print(GROUPS, &open_groups)?,
    }
    if more {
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
    let reply: Reply<KindList> = match args.subcommand() {
        Some(("ls", _)) => api.read("/v1/kinds", &[]).await?,
        Some(("set", args)) => {
            let body = KindChange {
                reach: list(args, "reach"),
                may: list(args, "may"),
            };
            api.submit(&path(args), &body).await?
        }
        Some((action @ ("default" | "remove"), args)) => {
            let path = format!("{}/{action}", path(args));
            api.submit(&path, &()).await?
        }
        _ => bail!("unknown command"),
    };
    match api.json {
        true => json_lines(&reply.json["kinds"]),
        false => table::print(KINDS, &reply.body.kinds),
    }
}
