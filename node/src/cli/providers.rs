//! The commands under `provider`.

use std::collections::BTreeMap;

use anyhow::Context;
use clap::{Args, Subcommand};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::providers::{
    AttachedProvider, ClientAuth, DetachedProvider, PasswordRule, ProviderAttachment,
    ProviderChange, ProviderDetachment, ProviderList, ProviderPeople, ProviderRemoval,
    ProviderSettings, RemovedProvider,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::output::{json_lines, json_or_text, note, out};
use super::table::{self, Column};
use super::views::{PERSON_HELP, list, seconds};

const PROVIDERS: &[Column<ProviderSettings>] = &[
    ("name", |row| table::text(&row.name)),
    ("label", |row| table::text(&row.label)),
    ("issuer", |row| table::text(&row.issuer)),
    ("client id", |row| table::text(&row.client_id)),
    ("realm", |row| table::text(&row.realm)),
    ("redirect URI", |row| table::text(&row.redirect_uri)),
];

const NAME_HELP: &str = "Name of the provider: small letters, digits and hyphens";
const LOSS_HELP: &str =
    "Proceed although this pauses the keys, hooks and bots whose creators lose the necessary role";

/// OpenID Connect providers at which people sign in
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all providers
    Ls,
    /// Add a provider, or change the settings that you pass
    Set(Box<SetFlags>),
    /// Remove a provider. Its sessions and the roles from its groups end. The accounts stay, but
    /// need another provider or a password link
    #[group(skip)]
    Rm {
        #[arg(help = NAME_HELP)]
        name: String,
        #[arg(long, help = LOSS_HELP)]
        accept_loss: bool,
    },
    /// Link a person's identity at a provider to an existing account. The account's password then
    /// stops working, unless the person is an owner
    #[group(skip)]
    Attach {
        #[arg(help = NAME_HELP)]
        name: String,
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// The person's id at the provider, as `folkmoot user show` prints it
        sub: String,
        /// If another account has this id, unlink the id from that account, which keeps its
        /// messages
        #[arg(long)]
        take: bool,
    },
    /// Unlink a provider from an account, whose password then works again. If the person signs in
    /// through the provider, they get a new account
    #[group(skip)]
    Detach {
        #[arg(help = NAME_HELP)]
        name: String,
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
    },
    /// Set who may use a password. With `owners`, all others are signed out, and need a provider
    #[group(skip)]
    Passwords {
        #[arg(id = "for", value_name = None, value_parser = ["owners", "everybody"])]
        people: String,
    },
}

#[derive(Args)]
#[group(skip)]
pub(super) struct SetFlags {
    #[arg(help = NAME_HELP)]
    name: String,
    /// Address of the provider, exactly as in the `iss` claim of its tokens
    #[arg(long, value_name = None)]
    issuer: Option<String>,
    /// Id of this cluster at the provider
    #[arg(long, value_name = None)]
    client_id: Option<String>,
    /// Name of the provider on its button [default: NAME]
    #[arg(long, value_name = None)]
    label: Option<String>,
    /// Claim with the name that others see, until the person chooses one [default: name]
    #[arg(long, value_name = None)]
    name_claim: Option<String>,
    /// Claim with the URL of a picture. For a person who never had a picture, the node downloads
    /// the picture if the URL is public or the provider's; "" for none [default: picture]
    #[arg(long, value_name = None)]
    picture_claim: Option<String>,
    #[arg(long, value_name = None)]
    #[arg(
        help = "Claim with the groups for --allow and --role. In any claim name, a dot selects a \
        field of a nested object; field names may contain dots too, as in \
        resource_access.chat.example.org.roles [default: groups]"
    )]
    roles_claim: Option<String>,
    /// Claim with an id of a person that never changes, such as oid; `email` and other names are
    /// refused [default: sub]
    #[arg(long, value_name = None)]
    subject_claim: Option<String>,
    #[arg(long, value_name = None)]
    #[arg(
        help = "Page that ends the session at the provider when a person signs out \
        of the app; `off` for none; \"\" for the default [default: its end_session_endpoint]"
    )]
    sign_out_url: Option<String>,
    /// Use the accounts of this realm. A realm is the set of accounts of a current or former
    /// provider; `provider ls` shows it
    #[arg(long, value_name = None)]
    realm: Option<String>,
    /// File with the client's secret; - reads it from standard input
    #[arg(long, value_name = "FILE")]
    client_secret_file: Option<String>,
    /// Scopes to ask for, separated by commas. With `email`, operators can find people by their
    /// address. Some providers send groups only with the scope `groups` [default: openid,profile]
    #[arg(long, value_delimiter = ',')]
    scope: Option<Vec<String>>,
    /// Members of this group have this role in the console; can be repeated; "" for none
    #[arg(long, value_name = "GROUP=ROLE")]
    role: Option<Vec<String>>,
    /// Only members of this group may sign in; can be repeated; "" for no such limit. With '*',
    /// every user of the provider gets an account, which at a public provider means anybody
    /// [default: people who have an account, an invitation or a group of --role]
    #[arg(long, value_name = "GROUP")]
    allow: Option<Vec<String>>,
    /// Confirm that people keep their ids when the issuer, client id or subject claim changes.
    /// Accounts, sessions and roles stay. If an id then belongs to somebody else, that person gets
    /// the account
    #[arg(long, conflicts_with = "realm")]
    same_people: bool,
    /// The opposite of --same-people: everybody gets a new account, even disabled people. The
    /// sessions and roles from the provider end
    #[arg(long, conflicts_with_all = ["realm", "same_people"])]
    other_people: bool,
    /// Time, such as 1h, within which people are signed out if the provider no longer confirms
    /// them, or if they have left the groups of --allow: 5s to 30d, or `off` [default: 1h]
    #[arg(long, value_name = "TIME", value_parser = seconds_or_off)]
    recheck: Option<u64>,
    #[arg(long, value_name = None, value_parser = ["auto", "post"])]
    #[arg(
        help = "How the node sends the client secret; `post` forces client_secret_post, whichever methods the provider lists [default: auto]"
    )]
    client_auth: Option<String>,
    #[arg(long, help = LOSS_HELP)]
    accept_loss: bool,
}

fn seconds_or_off(text: &str) -> Result<u64, String> {
    match text {
        "off" => Ok(0),
        text => seconds(text).map_err(|help| format!("{help}, or `off`")),
    }
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => {
            let rows = |all: ProviderList| all.providers;
            list(api, "/v1/providers", "providers", rows, PROVIDERS).await
        }
        Action::Set(flags) => set(api, change(*flags)?).await,
        Action::Rm { name, accept_loss } => {
            let accept_loss = Some(accept_loss);
            let path = format!("/v1/providers/{name}/remove");
            let done = format!("removed the provider {name}");
            act::<RemovedProvider>(api, &path, &ProviderRemoval { accept_loss }, &done).await
        }
        Action::Attach {
            name,
            person: user,
            sub,
            take,
        } => {
            let request = ProviderAttachment { user, sub, take };
            let path = format!("/v1/providers/{name}/attach");
            act::<AttachedProvider>(api, &path, &request, "attached the provider").await
        }
        Action::Detach { name, person } => {
            let path = format!("/v1/providers/{name}/detach");
            let request = ProviderDetachment { user: person };
            act::<DetachedProvider>(api, &path, &request, "detached the provider").await
        }
        Action::Passwords { people } => {
            let done = match people.as_str() {
                "owners" => "only owners sign in with a password",
                _ => "everybody may sign in with a password",
            };
            act::<PasswordRule>(api, "/v1/passwords", &PasswordRule { people }, done).await
        }
    }
}

/// Submits `request`, then prints the JSON response with `--json`, or else the text `done`.
async fn act<T: DeserializeOwned>(
    api: &AdminClient,
    path: &str,
    request: &(impl Serialize + Sync),
    done: &str,
) -> anyhow::Result<()> {
    let reply = api.submit::<T>(path, request).await?;
    json_or_text(api.json, &reply.json, done)
}

async fn set(api: &AdminClient, change: ProviderChange) -> anyhow::Result<()> {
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

/// Converts the flags to a request that changes only the settings that they name.
fn change(flags: SetFlags) -> anyhow::Result<ProviderChange> {
    let filled = |mut values: Vec<String>| {
        values.retain(|value| !value.is_empty());
        values
    };
    let (roles, secret_file) = (flags.role.map(filled), flags.client_secret_file);
    let same = flags.same_people.then_some(ProviderPeople::Same);
    let other = flags.other_people.then_some(ProviderPeople::Other);
    Ok(ProviderChange {
        name: flags.name,
        label: flags.label,
        issuer: flags.issuer,
        client_id: flags.client_id,
        roles: roles.as_deref().map(group_roles).transpose()?,
        client_secret: secret_file.as_deref().map(read_secret).transpose()?,
        client_auth: flags.client_auth.map(|way| match way.as_str() {
            "post" => ClientAuth::Post,
            _ => ClientAuth::Auto,
        }),
        scopes: flags.scope.map(filled),
        subject_claim: flags.subject_claim,
        name_claim: flags.name_claim,
        picture_claim: flags.picture_claim,
        roles_claim: flags.roles_claim,
        allow: flags.allow.map(filled),
        recheck_seconds: flags
            .recheck
            .map(|seconds| u32::try_from(seconds).unwrap_or(u32::MAX)),
        sign_out_url: flags.sign_out_url,
        people: same.or(other),
        realm: flags.realm,
        accept_loss: flags.accept_loss,
    })
}

fn group_roles(pairs: &[String]) -> anyhow::Result<BTreeMap<String, String>> {
    let mut roles = BTreeMap::new();
    for pair in pairs {
        // Split at the last `=`, because the name of a group may contain one.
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
