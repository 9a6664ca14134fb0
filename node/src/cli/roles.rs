//! `role ls`, `role set` and `role remove`.

use anyhow::bail;
use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_node_admin::access::Role;
use folkmoot_ops::AdminClient;
use serde_json::{Value, json};

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::{self, person};

const ROLES: &[Column] = &[
    ("role", "role"),
    ("name", "name"),
    ("id", "user"),
    ("disabled", "disabled"),
    ("from provider", "provider"),
    ("passkeys for the console", "passkeys"),
];

pub(super) fn commands(listing: Command) -> Command {
    let role = Arg::new("role")
        .required(true)
        .value_parser(PossibleValuesParser::new(Role::ALL.map(Role::name)))
        .help("An owner may do everything. An operator runs the nodes, a moderator looks after people and groups, and an auditor reads what they did");
    let accept_loss = Arg::new("accept_loss")
        .long("accept-loss")
        .action(ArgAction::SetTrue)
        .help("Revoke the keys with a role that the person has made as an owner");
    listing
        .subcommand(
            Command::new("set")
                .about("Give a person a role, in place of the one that they have")
                .args([person(), role, accept_loss.clone()]),
        )
        .subcommand(
            Command::new("remove")
                .about("Take a person's role away: their console and their laptops lose it at once")
                .args([person(), accept_loss]),
        )
        .subcommand(
            Command::new("passkey")
                .about("Let only passkeys open the console. Turning it on ends other sign-ins, and the keys of laptops")
                .arg(Arg::new("state").required(true).value_parser(["on", "off"])),
        )
        .subcommand(
            Command::new("passkey-link")
                .about("Make the link with which a person allows their first passkey for the console")
                .arg(person()),
        )
}

async fn require_passkey(api: &AdminClient, required: bool) -> anyhow::Result<()> {
    let answer = api
        .post("/v1/roles/passkey", &json!({ "required": required }))
        .await?;
    if api.json {
        return json_lines(&answer);
    }
    if !required {
        return out!("passwords and providers open the console too");
    }
    out!("only passkeys open the console")?;
    let without = table::text(&answer["without_passkey"]);
    if !without.is_empty() {
        note!("These people have none yet, and need `folkmoot role passkey-link`: {without}");
    }
    Ok(())
}

async fn passkey_link(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let path = format!("{}/passkey-link", views::person_path(args));
    let answer = api.post(&path, &json!({})).await?;
    if api.json {
        return json_lines(&answer);
    }
    out!("{}", table::text(&answer["link"]))?;
    note!(
        "Give this link only to that person. They add a passkey in the app's settings, and then open it. It works once, for a day"
    );
    Ok(())
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (args, role) = match args.subcommand() {
        Some(("ls", _)) => return views::list(api, "/v1/roles", "roles", ROLES).await,
        Some(("set", args)) => (args, views::text(args, "role")),
        Some(("remove", args)) => (args, "none"),
        Some(("passkey", args)) => {
            return require_passkey(api, views::text(args, "state") == "on").await;
        }
        Some(("passkey-link", args)) => return passkey_link(api, args).await,
        _ => bail!("unknown command"),
    };
    let person = views::text(args, "person");
    let accept_loss = args.get_flag("accept_loss");
    let request = json!({ "user": person, "role": role, "accept_loss": accept_loss });
    let answer = api.post("/v1/roles", &request).await?;
    // Older nodes do not say.
    match answer.get("namesakes").map(Value::as_array) {
        Some(None) => note!(
            "Warning: others may have the name {person} too, and their roles have not changed: see `folkmoot user ls`"
        ),
        Some(Some(others)) if !others.is_empty() => {
            let others = table::text(&answer["namesakes"]);
            note!(
                "Warning: the name {person} also fits {others}, whose role has not changed. If you meant that account, undo this and give its id"
            );
        }
        _ => {}
    }
    let returns = &answer["returns"];
    let mut until = "now";
    if returns.is_object() {
        until = "until their next sign-in or recheck";
        let [role, group, provider] =
            ["role", "group", "provider"].map(|field| table::text(&returns[field]));
        note!(
            "Warning: the group {group} at the provider {provider} gives {person} the role {role} back. To end that, take them out of the group there, change `--role` with `folkmoot provider set {provider}`, or run `folkmoot user disable`"
        );
    }
    if api.json {
        return json_lines(&answer);
    }
    let revoked = answer["revoked_keys"].as_array();
    if revoked.is_some_and(|keys| !keys.is_empty()) {
        let keys = table::text(&answer["revoked_keys"]);
        note!("These keys are revoked: {keys}");
    }
    let keys = table::text(&answer["remaining_keys"]);
    if !keys.is_empty() {
        note!(
            "{person} has made these keys with a role, which work until `folkmoot key revoke`: {keys}"
        );
    }
    let user = table::text(&answer["user"]);
    match role {
        "none" => out!("{person} ({user}) has no role {until}"),
        role => out!("{person} ({user}) has the role {role} {until}"),
    }
}
