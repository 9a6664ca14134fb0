//! `role ls`, `role set` and `role remove`.

use anyhow::bail;
use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_node_admin::access::Role;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::roles::{
    ChangedPasskeyRule, ChangedRole, NewRole, PasskeyLink, PasskeyRule, RoleHolder, RoleList,
};

use super::adopt;
use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::{self, person};

const ROLES: &[Column<RoleHolder>] = &[
    ("role", |row| table::text(&row.role)),
    ("name", |row| table::text(&row.name)),
    ("id", |row| table::text(&row.user)),
    ("disabled", |row| table::text(&row.disabled)),
    ("from provider", |row| table::text(&row.provider)),
    ("passkeys for the console", |row| table::text(&row.passkeys)),
];

pub(super) fn commands(listing: Command) -> Command {
    let role = Arg::new("role")
        .required(true)
        .value_parser(PossibleValuesParser::new(Role::ALL.map(Role::name)))
        .help("An owner may do everything. An operator runs the nodes, a moderator looks after people and groups, and an auditor reads what they did");
    let accept_loss = Arg::new("accept_loss")
        .long("accept-loss")
        .action(ArgAction::SetTrue)
        .help("Pause the keys, hooks and bots that the person could no longer create");
    listing
        .subcommand(
            Command::new("set")
                .about("Give a person a role, in place of the one that they have")
                .args([person(), role, accept_loss.clone(), adopt::flag()]),
        )
        .subcommand(
            Command::new("remove")
                .about("Take a person's role away: their console and their laptops lose it at once")
                .args([person(), accept_loss, adopt::flag()]),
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
    let request = PasskeyRule { required };
    let reply = api
        .submit::<ChangedPasskeyRule>("/v1/roles/passkey", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    if !required {
        return out!("passwords and providers open the console too");
    }
    out!("only passkeys open the console")?;
    let without = table::text(&reply.body.without_passkey);
    if !without.is_empty() {
        note!("These people have none yet, and need `folkmoot role passkey-link`: {without}");
    }
    Ok(())
}

async fn passkey_link(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let path = format!("{}/passkey-link", views::person_path(args));
    let reply = api.submit::<PasskeyLink>(&path, &()).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", table::text(&reply.body.link))?;
    note!(
        "Give this link only to that person. They add a passkey in the app's settings, and then open it. It works once, for a day"
    );
    Ok(())
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (args, role) = match args.subcommand() {
        Some(("ls", _)) => {
            let rows = |list: RoleList| list.roles;
            return views::list(api, "/v1/roles", "roles", rows, ROLES).await;
        }
        Some(("set", args)) => (args, views::text(args, "role")),
        Some(("remove", args)) => (args, "none"),
        Some(("passkey", args)) => {
            return require_passkey(api, views::text(args, "state") == "on").await;
        }
        Some(("passkey-link", args)) => return passkey_link(api, args).await,
        _ => bail!("unknown command"),
    };
    let person = views::text(args, "person");
    let request = NewRole {
        user: person.to_owned(),
        role: role.to_owned(),
        accept_loss: args.get_flag("accept_loss"),
        adopt: args.get_flag("adopt"),
    };
    let reply = api.submit::<ChangedRole>("/v1/roles", &request).await?;
    let changed = &reply.body;
    match &changed.namesakes {
        None => note!(
            "Warning: others may have the name {person} too, and their roles have not changed: see `folkmoot user ls`"
        ),
        Some(others) if !others.is_empty() => {
            let others = table::text(others);
            note!(
                "Warning: the name {person} also fits {others}, whose role has not changed. If you meant that account, undo this and give its id"
            );
        }
        _ => {}
    }
    let mut until = "now";
    if let Some(returns) = &changed.returns {
        until = "until their next sign-in or recheck";
        let role = returns.role.name();
        let (group, provider) = (table::text(&returns.group), table::text(&returns.provider));
        note!(
            "Warning: the group {group} at the provider {provider} gives {person} the role {role} back. To end that, take them out of the group there, change `--role` with `folkmoot provider set {provider}`, or run `folkmoot user disable`"
        );
    }
    if api.json {
        return json_lines(&reply.json);
    }
    let keys = table::text(&changed.revoked_keys);
    if !keys.is_empty() {
        note!("These keys are revoked: {keys}");
    }
    adopt::print_adopted(changed.adopted.as_ref())?;
    adopt::print_paused(changed.paused.as_ref())?;
    let user = table::text(&changed.user);
    match role {
        "none" => out!("{person} ({user}) has no role {until}"),
        role => out!("{person} ({user}) has the role {role} {until}"),
    }
}
