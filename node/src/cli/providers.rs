//! The commands under `provider`.

use std::collections::BTreeMap;

use anyhow::{Context, bail};
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::providers::{
    AttachedProvider, ClientAuth, DetachedProvider, PasswordRule, ProviderAttachment,
    ProviderChange, ProviderDetachment, ProviderList, ProviderPeople, ProviderRemoval,
    ProviderSettings, RemovedProvider,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::{list, person, seconds, text};

const PROVIDERS: &[Column<ProviderSettings>] = &[
    ("name", |row| table::text(&row.name)),
    ("label", |row| table::text(&row.label)),
    ("issuer", |row| table::text(&row.issuer)),
    ("client id", |row| table::text(&row.client_id)),
    ("realm", |row| table::text(&row.realm)),
    ("redirect URI", |row| table::text(&row.redirect_uri)),
];

/// The settings that are one text: the field, its flag and the help.
const TEXTS: [(&str, &str, &str); 9] = [
    (
        "issuer",
        "issuer",
        "Address of the provider, exactly as its tokens name it",
    ),
    (
        "client_id",
        "client-id",
        "Id of this cluster at the provider",
    ),
    (
        "label",
        "label",
        "Name of the provider on its button [default: NAME]",
    ),
    (
        "name_claim",
        "name-claim",
        "Claim with the name that others see, until the person chooses one [default: name]",
    ),
    (
        "picture_claim",
        "picture-claim",
        "Claim with the address of a picture, which the node copies from a public address or from the provider for a person who never had one; \"\" for none [default: picture]",
    ),
    (
        "roles_claim",
        "roles-claim",
        "Claim with the groups for --allow and --role. In all claims, dots lead into objects, whose keys may have dots too: resource_access.chat.example.org.roles [default: groups]",
    ),
    (
        "subject_claim",
        "subject-claim",
        "Claim with an id of a person that never changes, such as oid; `email` and other names are refused [default: sub]",
    ),
    (
        "sign_out_url",
        "sign-out-url",
        "Page that ends the session at the provider when a person signs out of the app; `off` for none; \"\" for the default [default: its end_session_endpoint]",
    ),
    (
        "realm",
        "realm",
        "Give its people the accounts of this realm, which a provider has or had",
    ),
];

pub(super) fn commands(provider: Command) -> Command {
    let name = Arg::new("name")
        .required(true)
        .value_name("NAME")
        .help("Name of the provider: small letters, digits and hyphens");
    let several = |field: &'static str, flag: &'static str, value: &'static str| {
        let arg = Arg::new(field).long(flag).value_name(value);
        arg.action(ArgAction::Append)
    };
    let accept_loss = Arg::new("accept_loss")
        .long("accept-loss")
        .action(ArgAction::SetTrue)
        .help("Pause the keys, hooks and bots whose creators lose the necessary role");
    let set = Command::new("set")
        .about("Add a provider, or change the settings that you name")
        .arg(name.clone())
        .args(TEXTS.map(|(field, flag, help)| Arg::new(field).long(flag).help(help)))
        .arg(
            Arg::new("secret_file")
                .long("client-secret-file")
                .value_name("FILE")
                .help("File with the client's secret; - reads it from standard input"),
        )
        .arg(several("scopes", "scope", "SCOPE").value_delimiter(',').help(
            "Scopes to ask for, separated by commas. With `email`, operators can find people by their address. Some providers send groups only with `groups` [default: openid,profile]",
        ))
        .arg(several("roles", "role", "GROUP=ROLE").help(
            "Members of this group have this role in the console; can be repeated; \"\" for none",
        ))
        .arg(several("allow", "allow", "GROUP").help(
            "Only members of this group may sign in; can be repeated; \"\" for no such limit. With '*', everybody whom the provider knows gets an account: at a public provider, that is anybody [default: people who have an account, an invitation or a group of --role]",
        ))
        .args(further_settings())
        .arg(accept_loss.clone());
    let remove = Command::new("rm")
        .about("Remove a provider, and so end its sessions and the roles from its groups. The accounts stay, and need another provider or a password link")
        .args([name.clone(), accept_loss]);
    let sub = Arg::new("sub")
        .required(true)
        .value_name("SUB")
        .help("The person's id at the provider, as `folkmoot user show` prints it");
    let take = Arg::new("take")
        .long("take")
        .action(ArgAction::SetTrue)
        .help("Take it from the account that has it, which keeps its messages");
    let attach = Command::new("attach")
        .about("Let a person of a provider sign in to an existing account. Its password then stops working, unless it belongs to an owner")
        .args([name.clone(), person(), sub, take]);
    let detach = Command::new("detach")
        .about("Take a provider from an account, whose password then works again. At the provider, the person counts as a newcomer")
        .args([name, person()]);
    let who = Arg::new("for")
        .required(true)
        .value_parser(["owners", "everybody"]);
    let passwords = Command::new("passwords")
        .about("Say who may use a password. With `owners`, all others are signed out, and need a provider")
        .arg(who);
    provider.subcommands([set, remove, attach, detach, passwords])
}

fn further_settings() -> [Arg; 4] {
    let choice = |flag: &'static str| {
        Arg::new(flag)
            .long(flag)
            .action(ArgAction::SetTrue)
            .conflicts_with("realm")
    };
    let seconds_or_off = |text: &str| match text {
        "off" => Ok(0),
        text => seconds(text).map_err(|help| format!("{help}, or `off`")),
    };
    [
        choice("same-people").help("With another issuer, client id or subject claim: people have the ids that they had, and keep their accounts, sessions and roles. If an id names somebody else, they get that account"),
        choice("other-people").conflicts_with("same-people").help("Everybody gets a new account, also people who are disabled. The sessions and roles from the provider end"),
        Arg::new("recheck").long("recheck").value_name("TIME").value_parser(seconds_or_off)
            .help("Sign out within this time, such as 1h, whom the provider no longer knows, or who has left the groups of --allow: 5s to 30d, or `off` [default: 1h]"),
        Arg::new("client_auth").long("client-auth").value_parser(["auto", "post"])
            .help("How the secret travels; `post` is client_secret_post, whatever the provider lists [default: auto]"),
    ]
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => {
            let rows = |all: ProviderList| all.providers;
            list(api, "/v1/providers", "providers", rows, PROVIDERS).await
        }
        Some(("set", args)) => set(api, args).await,
        Some(("rm", args)) => {
            let (name, accept_loss) = (text(args, "name"), Some(args.get_flag("accept_loss")));
            let path = format!("/v1/providers/{name}/remove");
            let done = format!("removed the provider {name}");
            act::<RemovedProvider>(api, &path, &ProviderRemoval { accept_loss }, &done).await
        }
        Some(("attach", args)) => {
            let request = ProviderAttachment {
                user: text(args, "person").to_owned(),
                sub: text(args, "sub").to_owned(),
                take: args.get_flag("take"),
            };
            let path = format!("/v1/providers/{}/attach", text(args, "name"));
            act::<AttachedProvider>(api, &path, &request, "attached the provider").await
        }
        Some(("detach", args)) => {
            let path = format!("/v1/providers/{}/detach", text(args, "name"));
            let user = text(args, "person").to_owned();
            let request = ProviderDetachment { user };
            act::<DetachedProvider>(api, &path, &request, "detached the provider").await
        }
        Some(("passwords", args)) => {
            let people = text(args, "for").to_owned();
            let done = match people.as_str() {
                "owners" => "only owners sign in with a password",
                _ => "everybody may sign in with a password",
            };
            act::<PasswordRule>(api, "/v1/passwords", &PasswordRule { people }, done).await
        }
        _ => bail!("unknown command"),
    }
}

async fn act<T: DeserializeOwned>(
    api: &AdminClient,
    path: &str,
    request: &(impl Serialize + Sync),
    done: &str,
) -> anyhow::Result<()> {
    let reply = api.submit::<T>(path, request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{done}")
}

async fn set(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let change = change(args)?;
    let reply = api
        .submit::<ProviderSettings>("/v1/providers", &change)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    if change.recheck_seconds.is_some_and(|seconds| seconds > 0) {
        note!("People who signed in without --recheck must sign in once more within that time");
    }
    let provider = reply.body;
    out!("Enter these addresses at the provider {}:", provider.name)?;
    out!("  redirect after sign-in:   {}", provider.redirect_uri)?;
    out!(
        "  redirect after sign-out:  {}",
        provider.post_logout_redirect_uri
    )?;
    out!(
        "  back-channel logout:      {}",
        provider.backchannel_logout_uri
    )
}

/// The settings that the command names.
fn change(args: &ArgMatches) -> anyhow::Result<ProviderChange> {
    let one = |field: &str| args.get_one::<String>(field).cloned();
    let several = |field: &str| -> Option<Vec<String>> {
        let values = args.get_many::<String>(field)?;
        Some(values.filter(|value| !value.is_empty()).cloned().collect())
    };
    let recheck = args.get_one::<u64>("recheck");
    let same = args.get_flag("same-people").then_some(ProviderPeople::Same);
    let other = (args.get_flag("other-people")).then_some(ProviderPeople::Other);
    Ok(ProviderChange {
        name: text(args, "name").to_owned(),
        label: one("label"),
        issuer: one("issuer"),
        client_id: one("client_id"),
        roles: several("roles").as_deref().map(group_roles).transpose()?,
        client_secret: one("secret_file").as_deref().map(read_secret).transpose()?,
        client_auth: one("client_auth").map(|way| match way.as_str() {
            "post" => ClientAuth::Post,
            _ => ClientAuth::Auto,
        }),
        scopes: several("scopes"),
        subject_claim: one("subject_claim"),
        name_claim: one("name_claim"),
        picture_claim: one("picture_claim"),
        roles_claim: one("roles_claim"),
        allow: several("allow"),
        recheck_seconds: recheck.map(|seconds| u32::try_from(*seconds).unwrap_or(u32::MAX)),
        sign_out_url: one("sign_out_url"),
        people: same.or(other),
        realm: one("realm"),
        accept_loss: args.get_flag("accept_loss"),
    })
}

fn group_roles(pairs: &[String]) -> anyhow::Result<BTreeMap<String, String>> {
    let mut roles = BTreeMap::new();
    for pair in pairs {
        // The name of a group may contain this sign.
        let parts = pair.rsplit_once('=');
        let (group, role) = parts.with_context(|| format!("--role {pair}: write GROUP=ROLE"))?;
        roles.insert(group.to_owned(), role.to_owned());
    }
    Ok(roles)
}

fn read_secret(path: &str) -> anyhow::Result<String> {
    let secret = match path {
        "-" => std::io::read_to_string(std::io::stdin()),
        path => std::fs::read_to_string(path),
    };
    let secret = secret.with_context(|| format!("--client-secret-file {path}"))?;
    Ok(secret.trim().to_owned())
}
