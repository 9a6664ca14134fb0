//! `key create`, `key ls` and `key revoke`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_node_admin::access::Role;
use folkmoot_node_admin::api_keys;
use folkmoot_ops::api::keys::{KeyDetails, KeyList, KeyName, NewKey, RevokedKey};
use folkmoot_ops::{AdminClient, Reply, find_group};
use serde::Deserialize;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::{adopt, views};

const KEYS: &[Column<KeyDetails>] = &[
    ("name", |row| table::text(&row.name)),
    ("scopes", |row| table::text(&row.scopes)),
    ("role", |row| table::text(&row.role)),
    ("person", |row| table::text(&row.user)),
    ("groups", |row| table::text(&row.groups)),
    ("made by", |row| table::text(&row.made_by)),
    ("created", |row| table::text(&row.created)),
    ("expires", |row| table::text(&row.expires)),
    ("paused", |row| table::text(&row.paused)),
];

pub(super) fn command() -> Command {
    let name = || Arg::new("name").required(true).help("Name of the key");
    let scopes = api_keys::scopes();
    Command::new("key")
        .about("Keys with which application servers use the HTTP API, and scripts the admin API")
        .subcommand_required(true)
        .subcommand(Command::new("ls").about("List all"))
        .subcommand(
            Command::new("create")
                .about("Create a key, and print its secret once")
                .arg(name().long("name").help(
                    "Name of the key. Users see it as the author of what the application does",
                ))
                .arg(
                    Arg::new("scope")
                        .long("scope")
                        .required_unless_present("role")
                        .value_delimiter(',')
                        .action(ArgAction::Append)
                        .value_parser(clap::builder::PossibleValuesParser::new(scopes))
                        .help("What the key allows, separated by commas. `messages` contains `read`, `post`, `as` (act as a user) and `direct` (also in direct chats). `metrics` is for Prometheus"),
                )
                .arg(
                    Arg::new("role")
                        .long("role")
                        .conflicts_with_all(["scope", "group"])
                        .value_parser(clap::builder::PossibleValuesParser::new(Role::ALL.map(Role::name)))
                        .help("Create a key for a script that runs commands with this role. The script sets FOLKMOOT_KEY"),
                )
                .arg(
                    Arg::new("group")
                        .long("group")
                        .action(ArgAction::Append)
                        .help("Limit the scopes to this group, given by id or name; up to 50 times [default: all groups]"),
                )
                .arg(
                    Arg::new("expires")
                        .long("expires")
                        .value_parser(views::seconds)
                        .help("How long the key works, such as 12h or 90d [default: until you revoke it]"),
                ),
        )
        .subcommand(
            Command::new("revoke")
                .about("Revoke a key: all nodes refuse it within seconds, and what it has created pauses")
                .arg(name()),
        )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => {
            views::list(api, "/v1/keys", "keys", |list: KeyList| list.keys, KEYS).await
        }
        Some(("create", args)) => create(api, args).await,
        Some(("revoke", args)) => {
            let name = views::text(args, "name");
            let reply = revoke(api, name).await?;
            if api.json {
                return json_lines(&reply.json);
            }
            out!("revoked the key {name}")?;
            adopt::print_paused(reply.body.paused.as_ref())
        }
        _ => bail!("unknown command"),
    }
}

async fn revoke(api: &AdminClient, name: &str) -> anyhow::Result<Reply<RevokedKey>> {
    let name = name.to_owned();
    api.submit("/v1/keys/revoke", &KeyName { name }).await
}

/// The secret of a `CreatedKey`. It is shown only once, so no other field may make the answer
/// unreadable.
#[derive(Deserialize)]
struct Secret {
    key: String,
}

async fn create(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let scopes = args.get_many::<String>("scope").into_iter().flatten();
    let scopes = scopes.cloned().collect();
    let mut groups = Vec::new();
    for group in args.get_many::<String>("group").into_iter().flatten() {
        groups.push(find_group(api, group).await?.to_string());
    }
    let name = views::text(args, "name");
    let request = NewKey {
        name: name.to_owned(),
        scopes,
        role: args.get_one::<String>("role").cloned(),
        groups,
        seconds: args.get_one::<u64>("expires").copied(),
    };
    let reply = api.submit::<Secret>("/v1/keys", &request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", reply.body.key)?;
    note!("Keep this secret: the cluster cannot show it again");
    Ok(())
}
