//! `key create`, `key ls` and `key revoke`.

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use folkmoot_node_admin::access::Role;
use folkmoot_node_admin::api_keys;
use folkmoot_ops::api::keys::{KeyDetails, KeyList, KeyName, NewKey, RevokedKey};
use folkmoot_ops::{AdminClient, find_group};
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

/// API keys: for application servers (HTTP API) and for scripts (admin API)
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all API keys
    Ls,
    /// Create a key, and print its secret once
    Create(CreateFlags),
    /// Revoke a key: all nodes refuse it within seconds, and the credentials that it has created
    /// are paused
    #[group(skip)]
    Revoke {
        /// Name of the key
        #[arg(value_name = None)]
        name: String,
    },
}

#[derive(Args)]
#[group(skip)]
pub(super) struct CreateFlags {
    /// Name of the key. Users see it as the author of what the application does
    #[arg(long, value_name = None)]
    name: String,
    /// What the key allows, separated by commas. `messages` contains `read`, `post`, `as` (act as a
    /// user) and `direct` (also in direct chats). `metrics` is for Prometheus
    #[arg(long, value_name = None, required_unless_present = "role")]
    #[arg(value_delimiter = ',', value_parser = PossibleValuesParser::new(api_keys::scopes()))]
    scope: Vec<String>,
    #[arg(
        help = "Create a key for a script that runs commands with this role. The \
        script sets FOLKMOOT_KEY"
    )]
    #[arg(long, value_name = None, conflicts_with_all = ["scope", "group"])]
    #[arg(value_parser = PossibleValuesParser::new(Role::ALL.map(Role::name)))]
    role: Option<String>,
    /// Limit the scopes to this group, given by id or name; can be repeated for up to 50 groups
    /// [default: all groups]
    #[arg(long, value_name = None)]
    group: Vec<String>,
    /// How long the key works, such as 12h or 90d [default: until you revoke it]
    #[arg(long, value_name = None, value_parser = views::seconds)]
    expires: Option<u64>,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => views::list(api, "/v1/keys", "keys", |list: KeyList| list.keys, KEYS).await,
        Action::Create(flags) => create(api, flags).await,
        Action::Revoke { name } => {
            let request = KeyName { name: name.clone() };
            let reply = api
                .submit::<RevokedKey>("/v1/keys/revoke", &request)
                .await?;
            if api.json {
                return json_lines(&reply.json);
            }
            out!("revoked the key {name}")?;
            adopt::print_paused(reply.body.paused.as_ref())
        }
    }
}

/// Only the secret of a `CreatedKey`. The secret is shown only once, so a change in any other field
/// must not make the response unreadable.
#[derive(Deserialize)]
struct Secret {
    key: String,
}

async fn create(api: &AdminClient, flags: CreateFlags) -> anyhow::Result<()> {
    let mut groups = Vec::new();
    for group in &flags.group {
        groups.push(find_group(api, group).await?.to_string());
    }
    let request = NewKey {
        name: flags.name,
        scopes: flags.scope,
        role: flags.role,
        groups,
        seconds: flags.expires,
    };
    let reply = api.submit::<Secret>("/v1/keys", &request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", reply.body.key)?;
    note!("Keep this secret: the cluster cannot show it again");
    Ok(())
}
