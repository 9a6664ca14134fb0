//! `key create`, `key ls` and `key revoke`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_api::Scope;
use serde_json::json;

use super::output::{json_lines, note, out};
use super::table::Column;
use super::views;
use folkmoot_ops::AdminClient;

const KEYS: &[Column] = &[
    ("name", "name"),
    ("scopes", "scopes"),
    ("created", "created"),
];

pub(super) fn command() -> Command {
    let name = || Arg::new("name").required(true).help("Name of the key");
    let scopes = Scope::ALL.iter().map(|scope| scope.name());
    Command::new("key")
        .about("Keys with which application servers use the HTTP API")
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
                        .required(true)
                        .value_delimiter(',')
                        .action(ArgAction::Append)
                        .value_parser(clap::builder::PossibleValuesParser::new(scopes))
                        .help("What the key allows, separated by commas. `messages` contains `read`, `post`, `as` (act as a user) and `direct` (also in direct chats)"),
                ),
        )
        .subcommand(
            Command::new("revoke")
                .about("Revoke a key: all nodes refuse it within seconds")
                .arg(name()),
        )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => views::list(api, "/v1/keys", "keys", KEYS).await,
        Some(("create", args)) => create(api, args).await,
        Some(("revoke", args)) => {
            let name = views::text(args, "name");
            let answer = api
                .post("/v1/keys/revoke", &json!({ "name": name }))
                .await?;
            match api.json {
                true => json_lines(&answer),
                false => out!("revoked the key {name}"),
            }
        }
        _ => bail!("unknown command"),
    }
}

async fn create(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let scopes: Vec<&String> = args.get_many("scope").into_iter().flatten().collect();
    let body = json!({ "name": views::text(args, "name"), "scopes": scopes });
    let answer = api.post("/v1/keys", &body).await?;
    if api.json {
        return json_lines(&answer);
    }
    out!("{}", answer["key"].as_str().unwrap_or_default())?;
    note!("Keep this secret: the cluster cannot show it again");
    Ok(())
}
